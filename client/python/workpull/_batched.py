"""Passes several jobs to one call of a function. docs/reference/handlers.md has the rules, which all three languages share."""

from __future__ import annotations

import asyncio
import contextvars
import math
import os
from collections.abc import Awaitable, Callable, Hashable
from dataclasses import dataclass, field
from itertools import islice
from types import TracebackType
from typing import Any

from ._batched_call import BatchCall, FunctionThread
from ._handler import BROKEN, SNOOZED, UNAVAILABLE, Failure, RunningJob, Snooze, _describe, meaning

MAX_SIZE = 1000
_SPLIT_PAUSE = 5  # seconds without splitting, after a search has found no job that succeeds

BatchFunction = Callable[[list[RunningJob]], Any]


def batched(*, size: int, wait: float = 0.02, key: Callable[[RunningJob], Hashable] | None = None,
            split: bool = True) -> Callable[[BatchFunction], Callable[[RunningJob], Awaitable[object]]]:
    """Turn a plain or async function of a list of jobs into a handler. One call runs at a time, while the next batch fills.

    The function returns a result or an exception for each job, in their order, or None if all are done without a result.
    A batch has up to size jobs with the same key, and its first job waits for up to wait seconds for the others.
    If the function raises an exception, it is called again with each half, unless split is False. That repeats its side effects.
    """
    if type(size) is not int or not 1 <= size <= MAX_SIZE:
        raise ValueError(f"size is {size!r}; wanted 1 to {MAX_SIZE} jobs")
    if not isinstance(wait, (int, float)) or not 0 <= wait <= 3600:
        raise ValueError(f"wait is {wait!r}; wanted 0 to 3600 seconds")
    if key is not None and not callable(key):
        raise TypeError(f"key is {type(key).__name__}; wanted a function of a job")
    if (slots := os.environ.get("WORKPULL_CONCURRENCY", "")).isdecimal() and size > int(slots):
        raise ValueError(f"size is {size}, but the worker runs only {slots} jobs at once; wanted spec.worker.concurrency of {2 * size}, "
                         "so that a batch fills while one runs")

    def decorate(function: BatchFunction) -> Callable[[RunningJob], Awaitable[object]]:
        batcher = _Batcher(function, size, wait, split)

        async def handle(job: RunningJob) -> object:
            return await batcher.run(job, key(job) if key else None)

        handle.__name__, handle.__doc__ = getattr(function, "__name__", "handle"), function.__doc__
        return handle

    return decorate


@dataclass(eq=False, slots=True)
class _Member:
    job: RunningJob
    since: float
    outcome: asyncio.Future[object]  # is canceled with the job; an exception is a value here
    traceback: TracebackType | None = None


@dataclass
class _Batcher:
    function: BatchFunction
    size: int
    wait: float
    split: bool
    _waiting: dict[Hashable, dict[_Member, None]] = field(default_factory=dict)
    _thread: FunctionThread = field(default_factory=FunctionThread)
    _task: asyncio.Task[None] | None = None
    _filled: asyncio.Future[None] | None = None
    _call: BatchCall | None = None
    _called: set[_Member] = field(default_factory=set)  # the members of that call whose jobs go on
    _batch: list[_Member] = field(default_factory=list)  # that is being run or split
    _failed_calls: int = 0  # in a row, in one search
    _split_again: float = 0

    async def run(self, job: RunningJob, key: Hashable) -> object:
        loop = asyncio.get_running_loop()
        member, line = _Member(job, loop.time(), loop.create_future()), self._waiting.setdefault(key, {})
        line[member] = None
        if not self._task or self._task.done():
            self._task = contextvars.Context().run(lambda: loop.create_task(self._work(loop)))  # it belongs to no job
        elif len(line) >= self.size and self._filled and not self._filled.done():
            self._filled.set_result(None)
        try:
            outcome = await member.outcome
        except asyncio.CancelledError:
            await self._leave(member, key)
            raise
        if isinstance(outcome, BaseException):
            raise outcome.with_traceback(member.traceback)  # without the frames of the neighbours that have raised it
        return outcome

    async def _leave(self, member: _Member, key: Hashable) -> None:
        """The last member of a call keeps its slot until that has stopped, so a function that hangs counts as a hung handler."""
        if member in (line := self._waiting.get(key, {})):
            del line[member]
            if not line:
                del self._waiting[key]
        elif self._call and member in self._called:
            self._called.remove(member)
            if not self._called:
                await self._call.stop(self._give_back)

    def _give_back(self) -> None:
        """Snooze the jobs that wait for a call which does not stop. Otherwise they would keep the worker from its restart."""
        members = [*self._batch, *(member for line in self._waiting.values() for member in line)]
        self._waiting.clear()
        _answer(members, [Snooze(1)] * len(members))

    async def _work(self, loop: asyncio.AbstractEventLoop) -> None:
        while self._waiting:
            due, key = min(((self._due(line), key) for key, line in self._waiting.items()), key=lambda each: each[0])
            if due > loop.time():
                self._filled = loop.create_future()
                await asyncio.wait([self._filled], timeout=due - loop.time())
                continue
            line = self._waiting[key]
            batch = list(islice(line, self.size))
            for member in batch:
                del line[member]
            if not line:
                del self._waiting[key]
            self._batch, self._failed_calls = batch.copy(), 0
            await self._search([batch], 2 * math.ceil(math.log2(len(batch))) + 4, loop)
            self._batch = []

    def _due(self, line: dict[_Member, None]) -> float:
        return next(iter(line)).since + (self.wait if len(line) < self.size else 0)

    async def _search(self, parts: list[list[_Member]], patience: int, loop: asyncio.AbstractEventLoop) -> None:
        """Call the function with each part, and then split those that have failed. Many failures in a row suggest an outage."""
        for part, error in [(part, await self._try(part)) for part in parts]:
            if error is None:
                continue
            once = [each for each in part if each.job.attempt == 1 and each.job.last_attempt]
            if len(part) == 1 or not self.split:
                _answer(part, [error] * len(part))
                continue
            if self._failed_calls >= patience:
                self._split_again = loop.time() + _SPLIT_PAUSE
            failure = _shared_failure(error, len(part))
            if loop.time() < self._split_again:
                once = part
            _answer(once, [failure] * len(once))
            if rest := [each for each in part if not each.outcome.done()]:
                half = (len(rest) + 1) // 2
                await self._search([rest[:half], rest[half:]], patience, loop)

    async def _try(self, part: list[_Member]) -> BaseException | None:
        """Call the function and answer the members. Return an exception that one of them may have caused."""
        part[:] = [each for each in part if not each.outcome.done()]
        if not part:
            return None
        self._call, self._called = BatchCall(self.function, [each.job for each in part], self._thread), set(part)
        outcomes, error = await self._call.ended
        self._call, self._called = None, set()
        if error is None:
            self._failed_calls, self._split_again = 0, 0
        elif meaning(error)[0] in (SNOOZED, UNAVAILABLE, BROKEN):
            outcomes = [error] * len(part)
        else:
            self._failed_calls += 1
            return error
        _answer(part, outcomes)
        return None


def _shared_failure(error: BaseException, jobs: int) -> Failure:
    """Even Dead only fails the attempt here, because it may be about another job."""
    return Failure(f"its batch of {jobs} jobs has failed: {_describe(error)}")


def _answer(members: list[_Member], outcomes: list[object]) -> None:
    for member, outcome in zip(members, outcomes, strict=True):
        if not member.outcome.done():
            member.traceback = outcome.__traceback__ if isinstance(outcome, BaseException) else None
            member.outcome.set_result(outcome)
