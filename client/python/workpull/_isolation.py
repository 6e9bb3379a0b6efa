"""Keeps jobs apart in the libraries that the program has loaded.

Each job gets a copy of the context variables that were set before serve. That copy still shares the objects in them.
"""

from __future__ import annotations

import asyncio
import decimal
import functools
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from contextvars import ContextVar
from typing import Any

from . import _stacks

_DJANGO_HANDLERS = ("django.core.cache", "caches"), ("django.tasks", "task_backends")
_of_thread = threading.local()
_clients: ContextVar[dict[str, Any]] = ContextVar("workpull_clients")
_spare: list[dict[str, Any]] = []


def begin_job() -> AbstractContextManager[object] | None:
    """Give the calling job its own decimal context. Return its scope for Sentry, if that is loaded."""
    decimal.setcontext(decimal.getcontext().copy())
    scope: Callable[[], AbstractContextManager[object]] | None = getattr(sys.modules.get("sentry_sdk"), "isolation_scope", None)
    return scope() if scope else None


class _ByUser:
    """Keeps the objects of one of Django's handlers for each thread, and for each async job."""

    def _all(self) -> dict[str, object]:
        found: dict[str, object] = _clients.get(_of_thread.__dict__).setdefault(str(id(self)), {})
        return found

    def __getattr__(self, alias: str) -> object:
        if alias not in (found := self._all()):
            raise AttributeError(alias)
        return found[alias]

    def __setattr__(self, alias: str, client: object) -> None:
        self._all()[alias] = client

    def __delattr__(self, alias: str) -> None:
        self._all().pop(alias, None)


def keep_clients_apart() -> None:
    """Django keeps its caches and task backends in the context, so jobs would share them or make new ones. They are not safe to share."""
    for module, name in _DJANGO_HANDLERS:
        handler: Any = getattr(sys.modules.get(module), name, None)
        if not isinstance(getattr(handler, "_connections", _ByUser()), _ByUser):
            handler._connections = _ByUser()


@contextmanager
def lent_clients() -> Iterator[None]:
    """Lend an async job the caches of an earlier one. The jobs of the event loop cannot use those of its thread."""
    _clients.set(lent := _spare.pop() if _spare else {})
    try:
        yield
    finally:
        _spare.append(lent)


def start_daemon(name: str, work: Callable[[], None]) -> threading.Thread:
    """Start a thread that does not keep the process alive. Threads that a job starts from it do, as those of the main thread."""
    def run() -> None:
        if not _stacks.current_greenlet():  # gevent would wait forever for the idle threads of an executor
            vars(thread)["_daemonic"] = False  # a running thread reads this only to pass it on
        work()

    thread = threading.Thread(target=run, name=name, daemon=True)
    thread.start()
    return thread


@functools.cache
def keep_loops_by_greenlet() -> None:
    """With gevent, all threads are greenlets of one system thread, so each job would seem to run inside the server's event loop."""
    if not _stacks.current_greenlet():
        return

    def switch(event: str, greenlets: tuple[Any, Any]) -> None:
        origin, target = greenlets
        origin._workpull_loop = asyncio._get_running_loop()
        asyncio._set_running_loop(getattr(target, "_workpull_loop", None))
        if earlier:
            earlier(event, greenlets)

    earlier = sys.modules["greenlet"].settrace(switch)
