"""Runs handlers in threads or as tasks, and stops them."""

from __future__ import annotations

import asyncio
import contextvars
import inspect
import signal
import sys
import threading
import time
from collections.abc import Awaitable, Callable
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from queue import SimpleQueue
from types import FrameType
from typing import Any, TypeVar, cast

from . import _databases, _isolation, _log_thread, _spawning, _stacks
from ._call import Call, Hook, await_out, in_context, run_out
from ._children import Children, owner
from ._handler import CANCELED, Answer, Canceled, Handler, RunningJob, answer_to_error
from ._handler_http import Connection
from ._handler_loan import Loan
from ._interruption import may_interrupt
from ._kinds import async_kinds, is_async

_T = TypeVar("_T")
_INTERRUPT_AGAIN = 0.02  # seconds
_TRIES_UNTIL_BLOCKED = 25  # after these, the main thread is taken to wait for something that it does not have yet
_OWN_CLEANUP, _OWN_STOP = 1, 10  # seconds in which a canceled function can end its processes; the second if it reads job.canceled
_LAST_CLEANUP = 20  # seconds after which even the processes that a function has started to clean up are ended
_POOL_STOP = 1  # seconds; a pool of multiprocessing hangs if its idle processes are killed while it stops
_LOOK_AGAIN = 0.1  # seconds between two looks for processes
_CLOCK_SLACK = 0.1  # seconds
_MAX_LISTED = 20  # processes in a line of the log
_NOTHING = object()
_offloaded: contextvars.ContextVar[set[Future[Any]]] = contextvars.ContextVar("workpull_offloaded")


class Runner:
    """Runs the jobs of one handler. Only work is called outside the event loop, unless a Loan has stopped that."""

    def __init__(self, handler: Handler, around: Hook | None, loop: asyncio.AbstractEventLoop, concurrency: int) -> None:
        self.handler, self.loop, self._around = handler, loop, around
        # Another callable can still return an awaitable, which then moves from its thread to the loop.
        self.is_async, self._async_kinds = is_async(handler), async_kinds(handler)
        self._context = contextvars.copy_context()
        self._queue: SimpleQueue[Run | None] = SimpleQueue()
        self._threads = self._calls = 0
        self._on_main: Run | None = None
        self._loan: Loan | None = None
        self._runs: set[Run] = set()
        loop.set_default_executor(_Executor(concurrency + 32))
        _spawning.install()
        _isolation.keep_loops_by_greenlet()

    def new_run(self, job: RunningJob, ended: Callable[[Answer, bool], None]) -> Run:
        """When the job's handler has stopped, ended gets the answer, and whether no cancellation has affected that."""
        _isolation.keep_clients_apart()
        self._runs.add(run := Run(job, self._around, self._context.copy(), self.loop, ended, self._runs))
        return run

    def start(self, run: Run, connection: Connection) -> None:
        """Start a job. It may have ended when this returns."""
        if self.is_async or run.job.headers.get("kind") in self._async_kinds:
            return run.start_task(self.handler)
        if self._calls == self._threads:  # threads are kept, and so are their database connections
            try:
                _isolation.start_daemon(f"workpull-{self._threads}", self.work)
            except RuntimeError as error:  # the system allows no more threads
                return run.finish(answer_to_error(run.job, error))
            self._threads += 1
        self._calls += 1
        if self._loan:
            self._loan.lend(connection, partial(self._queue.put, run))
        else:
            self._queue.put(run)

    def use_main_thread(self) -> None:
        """Count the main thread, which must then call work. Only there does a signal interrupt a blocking call."""
        self._threads += 1
        if Loan.is_possible(self.loop):
            self._loan = Loan(self.loop, lambda: self._calls > 0)
        signal.signal(signal.SIGURG, lambda _, frame: self._on_main.raise_if_due(frame) if self._on_main else None)

    def work(self) -> None:
        """Call plain handlers until close."""
        is_main = threading.current_thread() is threading.main_thread()
        while run := self._queue.get():
            if is_main:
                self._on_main = run
            _databases.close_connections()
            outcome: Answer | Awaitable[object] = CANCELED
            with suppress(Canceled):  # it can arrive just after the handler has raised another exception
                outcome = run.context.run(run.call, self.handler)
            _databases.close_connections(every=run.canceled)
            returned = partial(self._returned, run, outcome)
            if not (self._loan and self._loan.use(returned)):
                with suppress(RuntimeError):  # the loop is closed
                    self.loop.call_soon_threadsafe(returned)
            del run, outcome, returned  # an idle thread keeps no body

    def _returned(self, run: Run, outcome: Answer | Awaitable[object]) -> None:
        self._calls -= 1
        run.thread = self._on_main = None
        if isinstance(outcome, Answer):
            run.finish(outcome)
        else:
            run.start_task(outcome)

    def close(self) -> None:
        for _ in range(self._threads):
            self._queue.put(None)


class Run:
    """One call of a handler."""

    thread: int | None = None  # while a plain handler runs
    _greenlet: Any = None  # which gevent has made of that thread
    _awaited: Awaitable[object] | None = None  # while an async handler runs
    _task: asyncio.Task[None] | None = None
    _interrupted, _tries = False, 0
    _told_of_processes = False
    _thrown_at: FrameType | None = None  # where the thread was when it was sent Canceled
    _answer: asyncio.Future[Answer] | None = None  # of a canceled job, which waits for its processes

    def __init__(self, job: RunningJob, around: Hook | None, context: contextvars.Context, loop: asyncio.AbstractEventLoop,
                 ended: Callable[[Answer, bool], None], running: set[Run]) -> None:
        self.job, self.context, self._loop, self._ended, self._running = job, context, loop, ended, running
        self._call, self._children = Call(job, around), Children(job)
        self._lock = threading.Lock()  # keeps the thread in this job while it is interrupted

    @property
    def canceled(self) -> bool:
        return self.job._cancellation.is_set()

    def finish(self, answer: Answer) -> None:
        """Take the answer of a handler that has stopped."""
        self._call.error = self._thrown_at = None  # their frames refer to this run
        if self._answer:
            self._answer.set_result(answer)
        else:
            self._end(answer)

    def _end(self, answer: Answer) -> None:
        self._running.discard(self)
        self._children.release()
        self._ended(answer, not self.job._disturbed)

    def cancel(self) -> None:
        if self.canceled:
            return
        self._answer = self._loop.create_future()
        frames = _stacks.of_awaitable(self.job._awaited or self._awaited) or _stacks.below(self._frame(), Run.call.__code__)
        if frames and time.time() >= self.job._timeout_at - _CLOCK_SLACK:  # it is logged now, because the function may never stop
            error = TimeoutError("the job has timed out here").with_traceback(_stacks.as_traceback(frames))
            _log_thread.error(self.context, "job %r timed out in attempt %d", self.job.id, self.job.attempt, exc_info=error)
        if pools := self._children.all_pools():
            frames += _stacks.of_process()
        for pool in pools:
            pool.look_for_creator(frames)
        for family in self._children.families(with_cleanup=False):
            family.find()  # before the function ends a child, and so hides its descendants
        self.job._cancellation.set()
        if self._task and self._awaited and not self.job._returned:
            for pool in pools:
                if pool.is_executor() and pool.is_own():  # the end of its `with` would wait for the processes, and block the loop
                    pool.children.family().end()
            self._note_interruption()
            self._task.cancel()
        self._keep_interrupting()
        self._ending = self._loop.create_task(self._end_children(self._answer))

    async def _end_children(self, answer: asyncio.Future[Answer]) -> None:
        """End the job's queries and processes, first those that keep the function from stopping. The answer waits for all of them."""
        began, grace = time.monotonic(), _OWN_STOP if self.job._stops_itself else _OWN_CLEANUP
        while not answer.done():
            waited = time.monotonic() - began
            last = waited >= _LAST_CLEANUP
            due = last or waited >= grace and (self.job._disturbed or not self.job._returned)  # a hook may finish an attempt that counts
            for cancel in self._children.queries(last) if due or self._interrupted else ():
                self._note_loss()
                with suppress(RuntimeError):  # the system allows no more threads
                    cancel()
            if due and any(family.find() for family in self._children.families(last)):
                self._note_loss()
                await self._end_processes(last)
            if (self.job._lost or self._children.pools) and self._interrupted and self._thrown_at:
                _stacks.wake(self._thrown_at, self._frame())  # a pool of multiprocessing would wait for its results forever
                self._thrown_at = None
            await asyncio.wait([answer], timeout=_LOOK_AGAIN)
        counts = answer.result().status == 200 and not self.job._disturbed  # its processes stay, as after any success
        for cancel in () if counts else self._children.queries(with_cleanup=True):  # in a thread that the job has left behind
            with suppress(RuntimeError):
                cancel()
        while not counts and await self._end_processes(with_cleanup=True):
            await asyncio.sleep(_LOOK_AGAIN)
        self._end(answer.result())

    def _note_loss(self) -> None:
        if not self.job._returned:
            self.job._lost = True
            self._interrupt(spare_taking=False)  # it must not go on with what a killed child has left

    async def _end_processes(self, with_cleanup: bool) -> bool:
        """Signal the processes, and return whether one was still running."""
        if self._children.may_share() and any(family.find() for family in self._children.families(with_cleanup)):
            for run in self._running - {self}:
                run._doubt(self.job)
        for pool in self._children.all_pools():
            with suppress(RuntimeError):  # the system allows no more threads
                if thread := pool.terminate():
                    await asyncio.to_thread(thread.join, _POOL_STOP)
        found = [name for family in self._children.families(with_cleanup) for name in family.end()]
        if found and not self._told_of_processes:
            self._told_of_processes = True
            _log_thread.warning(self.context, "job %r is canceled or has timed out, so its processes are ended: %s; start a process that "
                                "other jobs need with workpull.outside_job", self.job.id, ", ".join(found[:_MAX_LISTED]))
        return bool(found)

    def _doubt(self, canceled: RunningJob) -> None:
        """Let this job run again, whatever its function returns."""
        if not self.job._returned and not self.job._in_doubt:
            self.job._in_doubt = True
            _log_thread.warning(self.context, "job %r will run again, because a process that may work for it is ended with job %r; start "
                                "a thread or a task that jobs share with workpull.outside_job", self.job.id, canceled.id)

    def call(self, handler: Handler) -> Answer | Awaitable[object]:
        value = _NOTHING
        try:
            owner.set(self._children)
            self._call.enter()
            try:
                self._greenlet, self.thread = _stacks.current_greenlet(), threading.get_ident()
                self.raise_if_due(None)
                value = run_out(handler(self.job))
            finally:
                with self._lock:
                    self.thread = None
            awaitable = inspect.isawaitable(value)  # a Canceled that is on its way arrives in this call at the latest
        except BaseException as error:
            if value is _NOTHING or not isinstance(error, Canceled):
                return self._call.raised(error)
            self.thread, self._interrupted, self.job._learned = None, False, False  # the handler had already returned
            awaitable = inspect.isawaitable(value)
        return cast("Awaitable[object]", value) if awaitable else self._call.returned(value)

    def raise_if_due(self, frame: FrameType | None) -> None:
        """Raise Canceled in the handler's own thread, at most once."""
        if self.canceled and self._interruptible() and may_interrupt(frame, Run.call.__code__, self._tries < _TRIES_UNTIL_BLOCKED):
            self._note_interruption()
            raise Canceled

    def _interruptible(self) -> bool:
        return self.thread is not None and not (self._interrupted or self.job._stops_itself or self.job._returned)

    def _note_interruption(self) -> None:
        self._interrupted = self.job._learned = True

    def _frame(self) -> FrameType | None:
        if (thread := self.thread) is None:
            return None
        frame: FrameType | None = self._greenlet.gr_frame if self._greenlet else sys._current_frames().get(thread)
        return frame

    def _keep_interrupting(self) -> None:
        if self._interruptible():
            self._interrupt(spare_taking=True)
            self._loop.call_later(_INTERRUPT_AGAIN, self._keep_interrupting)

    def _interrupt(self, spare_taking: bool) -> None:
        import ctypes  # a program that only submits jobs does not need it

        with self._lock:
            if (thread := self.thread) is None or not self._interruptible():
                return
            if self._greenlet:
                sys.modules["gevent"].get_hub().loop.run_callback(self._interrupt_greenlet, spare_taking)
            elif thread == threading.main_thread().ident:
                self._tries += 1
                signal.pthread_kill(thread, signal.SIGURG)  # repeated, because one just before a blocking call does not end it
            else:
                throw, arguments = ctypes.pythonapi.PyThreadState_SetAsyncExc, (ctypes.c_ulong(thread), ctypes.py_object(Canceled))
                place = _place_of(thread)
                # The thread can move while its place is judged.
                if may_interrupt(place[0], Run.call.__code__, spare_taking) and _place_of(thread) == place and self._interruptible():
                    self._note_interruption()
                    throw(*arguments)
                    self._thrown_at = place[0]

    def _interrupt_greenlet(self, spare_taking: bool) -> None:
        """Run in gevent's hub, while the handler waits."""
        if self._interruptible() and may_interrupt(self._frame(), Run.call.__code__, spare_taking):
            self._note_interruption()
            self._greenlet.throw(Canceled)

    def start_task(self, work: Handler | Awaitable[object]) -> None:
        """Run an async handler, or what a plain one has returned."""
        if sys.version_info >= (3, 11):
            self._task = self._loop.create_task(self._await(work), context=self.context)
        else:
            self._task = self._loop.create_task(in_context(self.context, self._await(work)))

    async def _await(self, work: Handler | Awaitable[object]) -> None:
        offloaded: set[Future[Any]] = set()
        _offloaded.set(offloaded)
        self._children.task = self.job._task = asyncio.current_task()
        owner.set(self._children)
        if _databases.uses_django():
            with _isolation.lent_clients():
                async with _databases.thread_for_queries():
                    answer = await self._answer_of(work)
        else:
            answer = await self._answer_of(work)
        if self.canceled:
            # Canceling a task does not stop what it has passed to asyncio.to_thread.
            await asyncio.gather(*map(asyncio.wrap_future, offloaded.copy()), return_exceptions=True)
        self.finish(answer)

    async def _answer_of(self, work: Any) -> Answer:
        try:
            if not inspect.isawaitable(work):
                self._call.enter()
                work = work(self.job)
            self._awaited = work = await_out(work)
            if self.canceled and self._task:
                self._note_interruption()
                self._task.cancel()
            value = await work
        except BaseException as error:
            if isinstance(error, GeneratorExit) and self._loop.is_closed():
                raise
            self._awaited, answer = None, self._call.raised(error)
        else:
            self._awaited, answer = None, self._call.returned(value)
        if self.canceled:
            with suppress(asyncio.CancelledError):  # still pending if the handler never waited
                await asyncio.sleep(0)
        return answer


def _place_of(thread: int) -> tuple[FrameType, int]:
    frame = sys._current_frames()[thread]
    return frame, frame.f_lasti


class _Executor(ThreadPoolExecutor):
    """The executor of asyncio.to_thread. It notes each call in the job that makes it."""

    def submit(self, fn: Callable[..., _T], /, *args: Any, **kwargs: Any) -> Future[_T]:
        future = super().submit(_between_cleanups, fn, *args, **kwargs)
        if (offloaded := _offloaded.get(None)) is not None:
            offloaded.add(future)
            future.add_done_callback(offloaded.discard)
        return future


def _between_cleanups(function: Callable[..., _T], /, *args: Any, **kwargs: Any) -> _T:
    _databases.close_connections()
    try:
        return function(*args, **kwargs)
    finally:
        _databases.close_connections()
