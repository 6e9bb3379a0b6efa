"""Logs for the event loop, in a job's context. A slow handler of the log would otherwise stop all jobs."""

from __future__ import annotations

import functools
import logging
import queue
import threading
from collections.abc import Callable
from contextlib import suppress
from contextvars import Context
from typing import Any

_log = logging.getLogger("workpull")

_MAX_WAITING = 100  # records; later ones are dropped, because each keeps the variables of its job


def _put(log: Callable[..., None], context: Context, message: str, *args: object, **options: Any) -> None:
    with suppress(queue.Full, RuntimeError):  # the system allows no more threads
        _records().put_nowait(functools.partial(context.copy().run, log, message, *args, **options))


error, warning = functools.partial(_put, _log.error), functools.partial(_put, _log.warning)


@functools.cache
def _records() -> queue.Queue[Callable[[], object]]:
    def write() -> None:
        while True:
            with suppress(Exception):  # from the user's logging
                records.get()()

    records: queue.Queue[Callable[[], object]] = queue.Queue(_MAX_WAITING)
    threading.Thread(target=write, name="workpull-log", daemon=True).start()
    return records
