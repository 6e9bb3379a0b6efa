"""Treats a job as Django treats a request, if the program has set Django up: no broken connection outlasts it."""

from __future__ import annotations

import asyncio
import functools
import logging
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from importlib import import_module
from typing import Any

from ._children import Watch, cancel_query

_log = logging.getLogger("workpull")


def uses_django() -> bool:
    return hasattr(sys.modules.get("django.db"), "close_old_connections") and sys.modules["django.conf"].settings.configured


def close_connections(every: bool = False) -> None:
    """Close this thread's connections that are broken or older than CONN_MAX_AGE, or every one. It raises no Exception."""
    if not uses_django():
        return
    db = sys.modules["django.db"]
    try:
        _watch_queries()
        for connection in db.connections.all():
            connection.queries_log.clear()  # it grows with DEBUG
            if watch := _watch_of(connection):
                watch.pass_to(None)
            if connection.connection is not None and (every or connection.in_atomic_block):
                _discard(db.connections, connection)
            else:
                connection.close_if_unusable_or_obsolete()
    except Exception:
        _log.warning("a database connection of Django cannot be closed", exc_info=True)


def _discard(connections: Any, connection: Any) -> None:
    cancel_query(connection.connection)
    with suppress(sys.modules["django.db"].Error):
        connection.close()
    if connection.in_atomic_block:  # it would never connect again
        del connections[connection.alias]


@functools.cache
def _watch_queries() -> None:
    def watch(connection: Any, **_: object) -> None:
        if connection.vendor == "postgresql" and not _watch_of(connection):
            connection.execute_wrappers.insert(0, Watch(connection))  # Django removes the user's wrappers from the end

    import_module("django.db.backends.signals").connection_created.connect(watch, weak=False)
    for connection in sys.modules["django.db"].connections.all():
        watch(connection)


def _watch_of(connection: Any) -> Watch | None:
    return next((each for each in connection.execute_wrappers if isinstance(each, Watch)), None)


@asynccontextmanager
async def thread_for_queries() -> AsyncIterator[None]:
    """Give an async job a thread for the ORM, as a request has. By default, all jobs would share one thread and one connection."""
    asgiref = import_module("asgiref.sync")
    _watch_queries()
    async with asgiref.ThreadSensitiveContext() as context:
        try:
            yield
        finally:
            # This also waits for a call that still runs there. sync_to_async would run inside that call, if it is in async_to_sync.
            if thread := asgiref.SyncToAsync.context_to_thread_executor.get(context):
                with suppress(RuntimeError):  # the system allows no more threads, and the job still needs its answer
                    await asyncio.get_running_loop().run_in_executor(thread, close_connections, True)
