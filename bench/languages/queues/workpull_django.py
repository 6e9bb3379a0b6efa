# mypy: disable-error-code="import, misc"
"""Workpull's backend for Django's tasks."""

import django
from django.core.management import call_command
from django.tasks import task

from . import handle

django.setup()


@task
def run(text: str) -> None:
    handle(text)


def submit(n: int, text: str) -> None:
    run.enqueue(text)


def work() -> None:
    call_command("workpull_worker")
