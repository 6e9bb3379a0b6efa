"""Surrounds one call of a handler with its hooks, and turns the call's end into an answer."""

from __future__ import annotations

import asyncio
import contextvars
import inspect
import threading
import types
from collections.abc import AsyncIterator, Awaitable, Callable, Generator
from concurrent.futures import Future
from contextlib import AbstractContextManager, suppress
from typing import Any, cast

from . import _isolation, _tracing
from ._handler import CANCELED, Answer, Canceled, Failure, RunningJob, Snooze, answer_to_error, answer_to_result, running
from ._span import span
from ._worker_job import Caller, caller, own_tag

Hook = Callable[[RunningJob], AbstractContextManager[object]]

_UNDESCRIBED = Answer(500, b"the handler raised an exception that cannot be logged")


class Call:
    """Call enter, then the handler, then returned or raised, all in one context. Call raised also if enter raises."""

    error: BaseException | None = None  # the one that has decided the answer

    def __init__(self, job: RunningJob, around: Hook | None, outermost: bool = True) -> None:
        self._job, self._around, self._outermost = job, around, outermost
        self._entered: list[AbstractContextManager[object]] = []
        self._caller = Caller(job.id, job.tag, job.after)
        if outermost and (job.tag or job.after):
            for name in "tag", "after":
                object.__setattr__(job, name, own_tag(getattr(job, name), self._caller))

    def enter(self) -> None:
        running.set(self._job)
        if self._outermost:
            caller.set(self._caller)
        if self._outermost and (scope := _isolation.begin_job()):
            self._enter(scope)
        if self._outermost and _tracing.is_loaded():
            self._enter(span(self._job))
        if self._around:
            self._enter(self._around(self._job))

    def _enter(self, manager: AbstractContextManager[object]) -> None:
        if not hasattr(manager, "__enter__"):
            raise Failure(f"the hook around has returned {type(manager).__name__}; wanted a context manager that is not async, "
                          "as @contextlib.contextmanager makes one")
        manager.__enter__()
        self._entered.append(manager)

    def returned(self, value: object) -> Answer:
        self._job._returned = True
        try:
            if self._job._disturbed or self._job._in_doubt:  # the attempt does not count, so a hook must not commit it
                raise Canceled
            answer = answer_to_result(self._job, value)
        except BaseException as error:
            return self.raised(error)
        return self._leave(answer)

    def raised(self, error: BaseException) -> Answer:
        self._job._returned = True
        return self._leave(self._answer_to(error))

    def _leave(self, answer: Answer) -> Answer:
        """A hook can replace the outcome with an exception. It cannot hide one, because that would confirm a job that has failed."""
        while self._entered:
            error = self.error
            try:
                self._entered.pop().__exit__(None if error is None else type(error), error, None if error is None else error.__traceback__)
            except BaseException as own:
                if own is not error:
                    answer = self._answer_to(own)
        self._caller.id = ""
        return answer

    def _answer_to(self, error: BaseException) -> Answer:
        if isinstance(error, KeyboardInterrupt) and threading.current_thread() is threading.main_thread():
            raise error
        if self._job._in_doubt and not self._job._disturbed and not isinstance(error, Snooze):
            error = Snooze(1)
        self.error = error
        if self._job._moved:
            return CANCELED
        if self._job._cancellation.is_set() and (self._job._lost or isinstance(error, (Canceled, asyncio.CancelledError))):
            return CANCELED
        try:
            return answer_to_error(self._job, error)
        except Exception:  # for want of memory, or from the user's logging; without an answer, the job would never end
            return _UNDESCRIBED


def run_out(value: object) -> object:
    """Do the work that a function has left in the generator, map or filter that it returns. Work that needs a wait becomes a coroutine."""
    if isinstance(value, (types.GeneratorType, map, filter)) and not inspect.isawaitable(value):
        return list(value)
    if isinstance(value, Future):
        return _result_of(value)
    return _items(value) if isinstance(value, types.AsyncGeneratorType) else value


async def _result_of(future: Future[object]) -> object:
    return await asyncio.wrap_future(future)


async def _items(generator: AsyncIterator[object]) -> list[object]:
    return [item async for item in generator]


async def await_out(work: Awaitable[object]) -> object:
    """Await a function, and also what it returns without an await. The model of an ORM can be an awaitable that returns itself."""
    while (value := run_out(await work)) is not work and hasattr(type(value), "__await__"):
        work = cast("Awaitable[object]", value)
    return value


async def in_context(context: contextvars.Context, coroutine: Any) -> None:
    """Run each step of a coroutine in a context. In Python 3.10, a task can only have a copy of one."""
    @types.coroutine
    def steps() -> Generator[Any, Any, None]:
        step, value = coroutine.send, None
        with suppress(StopIteration):
            while True:
                waited = context.run(step, value)
                try:
                    step, value = coroutine.send, (yield waited)
                except BaseException as error:
                    step, value = coroutine.throw, error

    await steps()
