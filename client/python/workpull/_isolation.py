"""Keeps jobs apart in the libraries that the program has loaded.

Each job gets a copy of the context variables that were set before serve. That copy still shares the objects in them.
"""

from __future__ import annotations

import asyncio
import decimal
import functools
import sys
import threading
from collections.abc import Callable
from contextlib import AbstractContextManager
from importlib import import_module
from typing import Any

from . import _stacks

_DJANGO_HANDLERS = ("django.core.cache", "caches"), ("django.tasks", "task_backends")


def begin_job() -> AbstractContextManager[object] | None:
    """Give the calling job its own decimal context. Return its scope for Sentry, if that is loaded."""
    decimal.setcontext(decimal.getcontext().copy())
    scope: Callable[[], AbstractContextManager[object]] | None = getattr(sys.modules.get("sentry_sdk"), "isolation_scope", None)
    return scope() if scope else None


def keep_clients_by_thread() -> None:
    """Let Django keep its caches and task backends by thread, as it keeps its database connections. They are not safe to share."""
    for module, name in _DJANGO_HANDLERS:
        handler: Any = getattr(sys.modules.get(module), name, None)
        if not getattr(handler, "thread_critical", True):
            handler.thread_critical, handler._connections = True, import_module("asgiref.local").Local(thread_critical=True)


def start_daemon(name: str, work: Callable[[], None]) -> threading.Thread:
    """Start a thread that does not keep the process alive. Threads that a job starts from it do, as those of the main thread."""
    def run() -> None:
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
