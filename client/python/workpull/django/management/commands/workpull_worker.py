# mypy: disable-error-code="import, misc"
"""The command of a pool's container."""

from __future__ import annotations

import logging
from argparse import ArgumentParser
from functools import partial
from typing import Any

from django.core.management.base import BaseCommand, CommandError
from django.db import connections
from django.tasks import DEFAULT_TASK_BACKEND_ALIAS, task_backends
from django.utils.module_loading import import_string

from .... import _claim
from ...._mask import mask_record
from ...._serve import serve
from ... import Backend, _declared, _worker


class Command(BaseCommand):
    help = "Runs the tasks that a Workpull pool gives to this worker, until SIGTERM."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("--backend", default=DEFAULT_TASK_BACKEND_ALIAS, help="the entry of TASKS (default: %(default)s)")

    def handle(self, *args: Any, **options: Any) -> None:
        _claim.make()  # a module of tasks may start a server
        alias = options["backend"]
        if alias not in task_backends or not isinstance(backend := task_backends[alias], Backend):
            raise CommandError(f"TASKS[{alias!r}] is not for Workpull; wanted an entry whose BACKEND is 'workpull.django.Backend'")
        around = backend.options.get("AROUND")
        logging.getLogger("django.tasks").addFilter(mask_record)  # Django logs each task that has failed
        _declared.discover()
        connections.close_all()
        serve(partial(_worker.handle, backend, around and import_string(around)))
