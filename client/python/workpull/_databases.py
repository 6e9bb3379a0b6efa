"""Treats a job as Django treats a request, if the program has set Django up: no broken connection outlasts it."""

from __future__ import annotations

import functools
import logging
import sys
import threading
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from importlib import import_module
from typing import Any

from . import _children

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
            if connection.connection is not None and (every or connection.in_atomic_block):
                _discard(db.connections, connection)
        db.close_old_connections()
    except Exception:
        _log.warning("a database connection of Django cannot be closed", exc_info=True)


def _discard(connections: Any, connection: Any) -> None:
    _cancel(connection.connection)
    with suppress(sys.modules["django.db"].Error):
        connection.close()
    if connection.in_atomic_block:  # it would never connect again
        del connections[connection.alias]


def _cancel(connection: Any) -> None:
    """Cancel a running query. PostgreSQL would finish it even on a closed connection, and keep its locks until then."""
    with suppress(Exception):
        if connection.info.transaction_status == 1:  # active, in psycopg 2 and 3
            connection.cancel()


@functools.cache
def _watch_queries() -> None:
    def watch(connection: Any, **_: object) -> None:
        if _run_query not in connection.execute_wrappers:
            connection.execute_wrappers.insert(0, _run_query)  # Django removes the user's wrappers from the end

    import_module("django.db.backends.signals").connection_created.connect(watch, weak=False)
    for connection in sys.modules["django.db"].connections.all():
        watch(connection)


def _run_query(execute: Any, sql: str, params: Any, many: bool, context: dict[str, Any]) -> Any:
    """Let a cancellation end this query, unless it cleans up after one. psycopg may wait where no exception can interrupt it."""
    children, wrapper = _children.current(), context["connection"]
    if wrapper.vendor != "postgresql" or not children or children.job and children.job._learned:
        return execute(sql, params, many, context)
    running, lock = [wrapper.connection], threading.Lock()  # the lock keeps a late request from canceling another query

    def cancel() -> None:
        with lock:
            if running:
                _cancel(running.pop())

    try:
        children.queries.add(cancel)
        return execute(sql, params, many, context)
    finally:
        children.queries.discard(cancel)
        cancel()  # it still runs if an exception has interrupted the wait


@asynccontextmanager
async def thread_for_queries() -> AsyncIterator[None]:
    """Give an async job a thread for the ORM, as a request has. By default, all jobs would share one thread and one connection."""
    asgiref = import_module("asgiref.sync")
    _watch_queries()
    async with asgiref.ThreadSensitiveContext() as context:
        try:
            yield
        finally:
            if context in asgiref.SyncToAsync.context_to_thread_executor:  # the call also waits for a query that is still running
                await asgiref.sync_to_async(close_connections)(every=True)
