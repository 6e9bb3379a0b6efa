"""Treats a job as Django treats a request, if the program has set Django up: no broken connection outlasts it."""

from __future__ import annotations

import logging
import sys
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from importlib import import_module
from typing import Any

_log = logging.getLogger("workpull")


def uses_django() -> bool:
    return hasattr(sys.modules.get("django.db"), "close_old_connections") and sys.modules["django.conf"].settings.configured


def close_connections(every: bool = False) -> None:
    """Close this thread's connections that are broken or older than CONN_MAX_AGE, or every one. It raises no Exception."""
    if not uses_django():
        return
    db = sys.modules["django.db"]
    try:
        if not every:
            db.close_old_connections()
            return
        for connection in db.connections.all():
            if connection.connection is not None:
                _discard(db.connections, connection)
    except Exception:
        _log.warning("a database connection of Django cannot be closed", exc_info=True)


def _discard(connections: Any, connection: Any) -> None:
    with suppress(Exception):  # PostgreSQL would finish an interrupted query, and keep its locks until then
        if connection.connection.info.transaction_status == 1:  # active, in psycopg 2 and 3
            connection.connection.cancel()
    with suppress(sys.modules["django.db"].Error):
        connection.close()
    if connection.in_atomic_block:  # it would never connect again
        del connections[connection.alias]


@asynccontextmanager
async def thread_for_queries() -> AsyncIterator[None]:
    """Give an async job a thread for the ORM, as a request has. By default, all jobs would share one thread and one connection."""
    asgiref = import_module("asgiref.sync")
    async with asgiref.ThreadSensitiveContext() as context:
        try:
            yield
        finally:
            if context in asgiref.SyncToAsync.context_to_thread_executor:  # the call also waits for a query that is still running
                await asgiref.sync_to_async(close_connections)(every=True)
