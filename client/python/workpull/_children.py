"""Knows which processes and queries belong to which job."""

from __future__ import annotations

import sys
import threading
import weakref
from collections.abc import Callable, Iterable
from contextvars import ContextVar
from types import FrameType
from typing import Any

from ._handler import RunningJob
from ._processes import Family

_POOL_MODULES = ("concurrent", "multiprocessing", "workpull")


class Children:
    """What one job has started. The processes that it starts to clean up after its cancellation are a family of their own."""

    def __init__(self, job: RunningJob) -> None:
        self.job: RunningJob | None = job  # until it has ended
        self.pools: list[Pool] = []
        self.queries: set[Callable[[], None]] = set()  # each cancels a query that is running
        self._families: dict[bool, Family] = {}  # by whether they clean up

    def family(self) -> Family:
        """Return the family of a process that starts now."""
        cleans_up = bool(self.job and self.job._learned)
        return self._families.get(cleans_up) or self._families.setdefault(cleans_up, Family())

    def families(self, with_cleanup: bool) -> list[Family]:
        owners = [self, *(pool.children for pool in self.pools if pool.is_own())]
        return [family for each in owners for cleans_up, family in list(each._families.items()) if with_cleanup or not cleans_up]

    def release(self) -> None:
        """Let whatever still runs belong to no job."""
        self.job = None
        for pool in self.pools:
            pool.children.release()


owner: ContextVar[Children | None] = ContextVar("workpull_children")


def current() -> Children | None:
    """A thread does not inherit context variables, so it belongs to the job that has started it."""
    children: Children | None = owner.get(getattr(threading.current_thread(), "_workpull_children", None))
    return children if children and children.job else None


class Pool:
    """A pool of processes that a job has created. Programs often keep the first job's pool for all jobs, so it may not be the job's own."""

    _is_local = False
    _terminating: threading.Thread | None = None

    def __init__(self, pool: Any, job: RunningJob) -> None:
        self.children, self._pool = Children(job), weakref.ref(pool)
        creator = sys._getframe()
        while creator.f_back and str(creator.f_globals.get("__name__")).partition(".")[0] in _POOL_MODULES:
            creator = creator.f_back
        self._creator, self._line = (id(creator), creator.f_code), creator.f_lineno  # the frame itself would keep its variables

    def look_for_creator(self, running: Iterable[FrameType]) -> None:
        """Note whether the function that has created the pool still runs, and has it in a local variable or in an expression."""
        for frame in running:
            if (id(frame), frame.f_code) == self._creator:
                self._is_local = frame.f_lineno == self._line or any(each is self._pool() for each in list(frame.f_locals.values()))

    def is_own(self) -> bool:
        pool = self._pool()
        return self._is_local or pool is None or getattr(pool, "_shutdown_thread", False) or getattr(pool, "_state", "RUN") != "RUN"

    def terminate(self) -> threading.Thread | None:
        """Keep the job's own multiprocessing.Pool from replacing its processes. Return the thread for that, if this call has started it."""
        if self._terminating or not self.is_own() or not (terminate := getattr(self._pool(), "terminate", None)):
            return None
        self._terminating = threading.Thread(target=terminate, daemon=True)
        self._terminating.start()
        return self._terminating
