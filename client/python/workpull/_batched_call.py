"""Runs one call of a batch function, and stops it."""

from __future__ import annotations

import asyncio
import inspect
import sys
import threading
import time
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from functools import cached_property
from typing import Any

from . import _databases
from ._call import await_out, run_out
from ._handler import Canceled, Failure, RunningJob
from ._interruption import may_interrupt
from ._kinds import is_async

_INTERRUPT_AGAIN, _OVERDUE = 0.02, 1  # seconds


class FunctionThread:
    """The one thread of a plain function, which starts with its first call."""

    @cached_property
    def executor(self) -> ThreadPoolExecutor:
        return ThreadPoolExecutor(1, "workpull-batches")


class BatchCall:
    """ended gets an outcome for each job, or else the function's exception."""

    _thread: int | None = None  # while a plain function runs and can be interrupted
    _awaits = _stopping = False

    def __init__(self, function: Callable[[list[RunningJob]], Any], jobs: list[RunningJob], thread: FunctionThread) -> None:
        self._lock, self._count = threading.Lock(), len(jobs)
        loop = asyncio.get_running_loop()
        # The thread starts before the event loop turns to the answers of the last call.
        started = None if is_async(function) else loop.run_in_executor(thread.executor, self._call, function, jobs)
        self.ended = loop.create_task(self._run(function, jobs, started))

    async def _run(self, function: Any, jobs: list[RunningJob],
                   started: asyncio.Future[Any] | None) -> tuple[list[object], BaseException | None]:
        try:
            value, error = await started if started else (function(jobs), None)
            if error:
                return [], error
            if inspect.isawaitable(value):
                self._awaits = True
                value = await await_out(value)
            return self._outcomes(value), None
        except BaseException as raised:
            return [], raised

    def _call(self, function: Any, jobs: list[RunningJob]) -> tuple[object, BaseException | None]:
        try:
            _databases.close_connections()
            try:
                self._thread = threading.get_ident()
                return run_out(function(jobs)), None
            finally:
                with self._lock:
                    self._thread = None
                _databases.close_connections(every=self._stopping)
        except BaseException as error:
            return None, error

    def _outcomes(self, value: Any) -> list[object]:
        if value is None:
            return [None] * self._count
        is_list = hasattr(value, "__len__") and hasattr(value, "__getitem__") and not isinstance(value, (str, bytes, Mapping))
        if is_list and len(value) == self._count:
            return list(value)
        got = f"{len(value)} results" if is_list else type(value).__name__
        reason = f"the function has returned {got} for a batch of {self._count} jobs; wanted a list with an element for each"
        return [Failure(reason)] * self._count

    async def stop(self, overdue: Callable[[], None]) -> None:
        """Interrupt the function once, and wait until it has ended. If that takes long, keep calling overdue."""
        self._stopping, told, began = True, False, time.monotonic()
        while not self.ended.done():
            if time.monotonic() - began > _OVERDUE:
                overdue()
            told = told or (self.ended.cancel() if self._awaits else self._interrupt())
            await asyncio.wait([self.ended], timeout=_INTERRUPT_AGAIN)

    def _interrupt(self) -> bool:
        import ctypes  # few programs need it

        with self._lock:
            if self._thread is None or not (frame := sys._current_frames().get(self._thread)):
                return False
            if frame.f_code is BatchCall._call.__code__ or not may_interrupt(frame, BatchCall._call.__code__, spare_taking=True):
                return False
            return bool(ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(self._thread), ctypes.py_object(Canceled)))
