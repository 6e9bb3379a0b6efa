"""Runs handlers in threads or as tasks, and stops them."""

from __future__ import annotations

import asyncio
import contextvars
import inspect
import signal
import sys
import threading
from collections.abc import Awaitable, Callable
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from queue import SimpleQueue
from types import FrameType
from typing import Any, TypeVar

from ._handler import CANCELED, Answer, Canceled, Handler, RunningJob, answer_to_error, answer_to_result
from ._interruption import may_interrupt

_T = TypeVar("_T")
_INTERRUPT_AGAIN = 0.02  # seconds
_TRIES_UNTIL_BLOCKED = 25  # after these, the main thread is taken to wait for something that it does not have yet
_UNDESCRIBED = Answer(500, b"the handler raised an exception that cannot be logged")
_offloaded: contextvars.ContextVar[set[Future[Any]]] = contextvars.ContextVar("workpull_offloaded")


class Runner:
    """Runs the jobs of one handler. Only work is called outside the event loop."""

    def __init__(self, handler: Handler, loop: asyncio.AbstractEventLoop, concurrency: int) -> None:
        self.handler, self.loop = handler, loop
        # Another callable can still return an awaitable, which then moves from its thread to the loop.
        self.is_async = inspect.iscoroutinefunction(handler) or inspect.iscoroutinefunction(type(handler).__call__)
        self._context = contextvars.copy_context()
        self._queue: SimpleQueue[Run | None] = SimpleQueue()
        self._threads = self._calls = 0
        self._on_main: Run | None = None
        loop.set_default_executor(_Executor(concurrency + 32))

    def start(self, job: RunningJob, ended: Callable[[Answer], None]) -> Run:
        """Start a job. ended is called later, when the handler has stopped."""
        run = Run(job, self.loop, ended)
        if self.is_async:
            run.start_task(lambda: self.handler(job))
            return run
        # Threads are kept, and so are their database connections.
        if self._calls == self._threads:
            threading.Thread(target=self.work, name=f"workpull-{self._threads}", daemon=True).start()
            self._threads += 1
        self._calls += 1
        self._queue.put(run)
        return run

    def use_main_thread(self) -> None:
        """Count the main thread, which must then call work. Only there does a signal interrupt a blocking call."""
        self._threads += 1
        signal.signal(signal.SIGURG, lambda _, frame: self._on_main.raise_if_due(frame) if self._on_main else None)

    def work(self) -> None:
        """Call plain handlers until close."""
        is_main = threading.current_thread() is threading.main_thread()
        while run := self._queue.get():
            if is_main:
                self._on_main = run
            outcome: Answer | Awaitable[object] = CANCELED
            with suppress(Canceled):  # it can arrive just after the handler has returned
                outcome = self._context.copy().run(run.call, self.handler)
            with suppress(RuntimeError):  # the loop is closed
                self.loop.call_soon_threadsafe(self._returned, run, outcome)
            del run, outcome  # an idle thread keeps no body

    def _returned(self, run: Run, outcome: Answer | Awaitable[object]) -> None:
        self._calls -= 1
        run.thread = self._on_main = None
        if isinstance(outcome, Answer):
            run.ended(outcome)
        else:
            run.start_task(lambda: outcome)

    def close(self) -> None:
        for _ in range(self._threads):
            self._queue.put(None)


class Run:
    """One call of a handler."""

    def __init__(self, job: RunningJob, loop: asyncio.AbstractEventLoop, ended: Callable[[Answer], None]) -> None:
        self.job, self.ended, self._loop = job, ended, loop
        self.thread: int | None = None  # while a plain handler runs
        self._lock = threading.Lock()  # keeps the thread in this job while it is interrupted
        self._interrupted, self._tries = False, 0
        self._task: asyncio.Task[None] | None = None
        self._awaiting = False

    @property
    def canceled(self) -> bool:
        return self.job._cancellation.is_set()

    def cancel(self) -> None:
        if self.canceled:
            return
        self.job._cancellation.set()
        if self._task and self._awaiting:
            self._task.cancel()
        self._interrupt()

    def call(self, handler: Handler) -> Answer | Awaitable[object]:
        try:
            try:
                self.thread = threading.get_ident()
                self.raise_if_due(None)
                value = handler(self.job)
            finally:
                with self._lock:
                    self.thread = None
            return value if inspect.isawaitable(value) else answer_to_result(self.job, value)
        except BaseException as error:
            return self._answer_to(error)

    def raise_if_due(self, frame: FrameType | None) -> None:
        """Raise Canceled in the handler's own thread, at most once."""
        if self.canceled and self._interruptible() and may_interrupt(frame, Run.call.__code__, self._tries < _TRIES_UNTIL_BLOCKED):
            self._interrupted = True
            raise Canceled

    def _interruptible(self) -> bool:
        return self.thread is not None and not self._interrupted and not self.job._stops_itself

    def _interrupt(self) -> None:
        import ctypes  # a program that only submits jobs does not need it

        with self._lock:
            if (thread := self.thread) is None or not self._interruptible():
                return
            if thread == threading.main_thread().ident:
                self._tries += 1
                signal.pthread_kill(thread, signal.SIGURG)  # repeated, because one just before a blocking call does not end it
            else:
                throw, arguments = ctypes.pythonapi.PyThreadState_SetAsyncExc, (ctypes.c_ulong(thread), ctypes.py_object(Canceled))
                place = _place_of(thread)
                # The thread can move while its place is judged.
                if may_interrupt(place[0], Run.call.__code__, spare_taking=True) and _place_of(thread) == place and self._interruptible():
                    throw(*arguments)
                    self._interrupted = True
        self._loop.call_later(_INTERRUPT_AGAIN, self._interrupt)

    def start_task(self, begin: Callable[[], Any]) -> None:
        self._task = self._loop.create_task(self._await(begin))

    async def _await(self, begin: Callable[[], Any]) -> None:
        offloaded: set[Future[Any]] = set()
        _offloaded.set(offloaded)
        self._awaiting = True
        if self.canceled and self._task:
            self._task.cancel()
        try:
            answer = answer_to_result(self.job, await begin())
        except BaseException as error:
            answer = self._answer_to(error)
        self._awaiting = False
        if self.canceled:
            with suppress(asyncio.CancelledError):  # still pending if the handler never waited
                await asyncio.sleep(0)
            # Canceling a task does not stop what it has passed to asyncio.to_thread.
            await asyncio.gather(*map(asyncio.wrap_future, offloaded.copy()), return_exceptions=True)
        self.ended(answer)

    def _answer_to(self, error: BaseException) -> Answer:
        if isinstance(error, GeneratorExit) and self._loop.is_closed():
            raise error
        if isinstance(error, KeyboardInterrupt) and threading.current_thread() is threading.main_thread():
            raise error
        if self.canceled and isinstance(error, (Canceled, asyncio.CancelledError)):
            return CANCELED
        try:
            return answer_to_error(self.job, error)
        except Exception:  # for want of memory, or from the user's logging; without an answer, the job would never end
            return _UNDESCRIBED


def _place_of(thread: int) -> tuple[FrameType, int]:
    frame = sys._current_frames()[thread]
    return frame, frame.f_lasti


class _Executor(ThreadPoolExecutor):
    """The executor of asyncio.to_thread. It notes each call in the job that makes it."""

    def submit(self, fn: Callable[..., _T], /, *args: Any, **kwargs: Any) -> Future[_T]:
        future = super().submit(fn, *args, **kwargs)
        if (offloaded := _offloaded.get(None)) is not None:
            offloaded.add(future)
            future.add_done_callback(offloaded.discard)
        return future
