"""Knows which processes and queries belong to which job."""

from __future__ import annotations

import asyncio
import sys
import threading
import weakref
from collections.abc import Callable, Iterable, Mapping
from concurrent.futures import Executor, Future
from contextlib import suppress
from contextvars import ContextVar
from functools import partial
from types import FrameType
from typing import Any

from ._handler import Canceled, RunningJob
from ._processes import Family

_POOL_MODULES = ("concurrent", "multiprocessing", "workpull")
_TIDY_EVERY = 1000  # starters


class Children:
    """What one job has started. The processes that it starts to clean up after its cancellation are a family of their own."""

    def __init__(self, job: RunningJob) -> None:
        self.job: RunningJob | None = job  # until it has ended
        self.pools: list[Pool] = []
        self.connections: set[Watch] = set()  # of Django
        self._families: dict[bool, Family] = {}  # by whether they clean up
        self.task: asyncio.Task[Any] | None = None  # in which an async function runs
        self._starters: set[object] = set()  # what has started a process, and may work for several jobs

    @property
    def cleans_up(self) -> bool:
        """Whether what starts now is taken for a part of the job's clean-up."""
        return bool(self.job and self.job._learned)

    def family(self) -> Family:
        """Return the family of a process that starts now."""
        return self._families.get(self.cleans_up) or self._families.setdefault(self.cleans_up, Family())

    def starter(self) -> object:
        """Return what runs the caller if that may work for several jobs, or None in the function's own thread or task."""
        thread, loop = threading.current_thread(), asyncio._get_running_loop()
        if getattr(thread, "_workpull_children", None) is self:
            return thread
        if loop and (task := asyncio.current_task()) is not self.task:
            return task or loop
        return getattr(submitted, "starter", None)

    def note_start(self) -> None:
        """Note that the caller starts a process."""
        if (starter := self.starter()) is not None:
            self._starters.add(starter)
            if len(self._starters) % _TIDY_EVERY == 0:
                self.may_share()

    def may_share(self) -> bool:
        """Return whether a process comes from a callback, or from a thread, a task or a call that runs on without the function."""
        self._starters -= {each for each in self._starters.copy()
                           if (not each.is_alive() if isinstance(each, threading.Thread) else getattr(each, "done", bool)())}
        return any(not isinstance(each, Future) or self.job and self.job._returned for each in self._starters.copy())

    def all_pools(self) -> list[Pool]:
        return [each for pool in self.pools for each in (pool, *pool.children.all_pools())]

    def _with_own_pools(self) -> list[Children]:
        return [self, *(each for pool in self.pools if pool.is_own() for each in pool.children._with_own_pools())]

    def families(self, with_cleanup: bool) -> list[Family]:
        return [family for each in self._with_own_pools() for cleans_up, family in each._families.copy().items()
                if with_cleanup or not cleans_up]

    def queries(self, with_cleanup: bool) -> list[Callable[[], None]]:
        """Return a function for each running query, which cancels it."""
        return [partial(watch.cancel_for, each) for each in self._with_own_pools() for watch in each.connections.copy()
                if watch.is_busy_for(each, with_cleanup)]

    def release(self) -> None:
        """Let whatever still runs belong to no job."""
        self.job = self.task = None
        self._starters.clear()
        for pool in self.pools:
            pool.children.release()


owner: ContextVar[Children | None] = ContextVar("workpull_children")
submitted = threading.local()  # has the starter of the call in an executor's thread, which may run in another context


def current() -> Children | None:
    """A thread does not inherit context variables, so it belongs to the job that has started it."""
    children: Children | None = owner.get(getattr(threading.current_thread(), "_workpull_children", None))
    return children if children and children.job else None


class Pool:
    """A pool of processes that a job has created. Programs often keep the first job's pool for all jobs, so it may not be the job's own."""

    is_ready = False  # its constructor has returned
    _is_local = False
    _terminating: threading.Thread | None = None

    def __init__(self, pool: Any, job: RunningJob) -> None:
        self.children, self._pool = Children(job), weakref.ref(pool)
        creator = sys._getframe()
        while creator.f_back and str(creator.f_globals.get("__name__")).partition(".")[0] in _POOL_MODULES:
            creator = creator.f_back
        self._creator, self._line = (id(creator), creator.f_code), creator.f_lineno  # the frame itself would keep its variables

    def look_for_creator(self, running: Iterable[FrameType]) -> None:
        """Note whether the function that has created the pool still runs, and has it only in a local variable or in an expression."""
        for frame in running:
            if self.is_ready and (id(frame), frame.f_code) == self._creator:
                kept = self._is_in(frame.f_globals) or self._is_in(getattr(frame.f_locals.get("self"), "__dict__", {}))
                self._is_local = not kept and (frame.f_lineno == self._line or self._is_in(frame.f_locals))

    def _is_in(self, variables: Mapping[str, object]) -> bool:
        return any(each is self._pool() for each in list(variables.values()))

    def is_own(self) -> bool:
        pool = self._pool()
        is_closed = getattr(pool, "_shutdown_thread", False) or getattr(pool, "_state", "") in ("CLOSE", "TERMINATE")
        return self._is_local or pool is None or is_closed

    def is_executor(self) -> bool:
        return isinstance(self._pool(), Executor)

    def terminate(self) -> threading.Thread | None:
        """Keep the job's own multiprocessing.Pool from replacing its processes. Return the thread for that, if this call has started it."""
        if self._terminating or not self.is_own() or self.is_executor() or not (pool := self._pool()):
            return None
        self._terminating = threading.Thread(target=_terminate, args=[pool], daemon=True)
        self._terminating.start()
        return self._terminating


def _terminate(pool: Any) -> None:
    """Terminate a multiprocessing.Pool, and fail its calls. They would otherwise wait forever."""
    pool.terminate()
    for result in list(pool._cache.values()):
        with suppress(Exception):  # it has just ended, or its callback has failed
            result._number_left = 1
            result._set(getattr(result, "_index", 0), (False, Canceled()))


class Watch:
    """Knows which job has used a connection last, so that its query can be canceled. psycopg may wait where no exception interrupts it."""

    _user: Children | None = None
    _cleans_up = False

    def __init__(self, connection: Any) -> None:
        self._connection = weakref.ref(connection)
        self._lock = threading.Lock()  # keeps a late request from canceling a later query

    def __call__(self, execute: Any, sql: str, params: Any, many: bool, context: dict[str, Any]) -> Any:
        self.pass_to(current())
        try:
            return execute(sql, params, many, context)
        except Canceled:
            cancel_query(context["connection"].connection)
            raise

    def pass_to(self, user: Children | None) -> None:
        with self._lock:
            self._user, self._cleans_up = user, bool(user and user.cleans_up)
        if user:
            user.connections.add(self)

    def is_busy_for(self, user: Children, with_cleanup: bool) -> bool:
        return self._user is user and (with_cleanup or not self._cleans_up) and _is_active(getattr(self._connection(), "connection", None))

    def cancel_for(self, user: Children) -> None:
        def cancel() -> None:
            with self._lock:
                if self._user is user:
                    cancel_query(getattr(self._connection(), "connection", None))

        if not self._lock.locked():
            threading.Thread(target=cancel, daemon=True).start()


def cancel_query(connection: Any) -> None:
    """Cancel a running query. PostgreSQL would finish it even on a closed connection, and keep its locks until then."""
    with suppress(Exception):
        if _is_active(connection):
            connection.cancel()


def _is_active(connection: Any) -> bool:
    with suppress(Exception):
        return bool(connection.info.transaction_status == 1)  # in psycopg 2 and 3
    return False
