"""Treats a job as Django treats a request, if the program has set Django up: no broken connection outlasts it."""

from __future__ import annotations

import asyncio
import functools
import logging
import sys
import threading
import weakref
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from importlib import import_module
from typing import Any

from . import _children
from ._handler import Canceled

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
        if _is_active(connection):
            connection.cancel()


def _is_active(connection: Any) -> bool:
    with suppress(Exception):
        return bool(connection.info.transaction_status == 1)  # in psycopg 2 and 3
    return False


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


class Watch:
    """Knows which job has used a connection last, so that its query can be canceled. psycopg may wait where no exception interrupts it."""

    _user: _children.Children | None = None
    _cleans_up = False

    def __init__(self, connection: Any) -> None:
        self._connection = weakref.ref(connection)
        self._lock = threading.Lock()  # keeps a late request from canceling a later query

    def __call__(self, execute: Any, sql: str, params: Any, many: bool, context: dict[str, Any]) -> Any:
        self.pass_to(_children.current())
        try:
            return execute(sql, params, many, context)
        except Canceled:
            _cancel(context["connection"].connection)
            raise

    def pass_to(self, user: _children.Children | None) -> None:
        with self._lock:
            self._user, self._cleans_up = user, bool(user and user.cleans_up)
        if user:
            user.connections.add(self)

    def is_busy_for(self, user: _children.Children, with_cleanup: bool) -> bool:
        return self._user is user and (with_cleanup or not self._cleans_up) and _is_active(getattr(self._connection(), "connection", None))

    def cancel_for(self, user: _children.Children) -> None:
        def cancel() -> None:
            with self._lock:
                if self._user is user:
                    _cancel(getattr(self._connection(), "connection", None))

        if not self._lock.locked():
            threading.Thread(target=cancel, daemon=True).start()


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
