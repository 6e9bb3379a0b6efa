"""Sends the concurrent submissions of an AsyncClient as batches. The Go package internal/httpapi does the same."""

import asyncio
import contextvars
import math
import time
from collections import deque
from collections.abc import Awaitable, Callable, Iterable
from dataclasses import dataclass
from typing import Any

from . import _worker_job
from ._answer import Answer, Temporary
from ._request import Request
from ._submission import Submission

_HEADER = "workpull-combine"
_MAX_LINES, _MAX_BYTES = 128, 64 << 10  # of a combined batch, as in the Go package internal/joboption
_MAX_LINE = 8 << 10  # bytes; a larger job gains little
_MAX_BATCHES = 8  # under way; a producer takes 32 from all its clients
_BUSY = 2  # while so many requests are under way, submissions wait until one ends
_WAIT = 0.002  # seconds after which they go anyway
_FAILURE_PAUSE = 60  # seconds in which nothing is combined after a whole batch has failed, as at a gateway without its route

Reply = dict[str, Any]


@dataclass(repr=False, slots=True)
class _Waiter:
    request: Request
    job: Submission
    line: bytes
    context: contextvars.Context | None  # the caller's, if the job has a trace
    reply: "asyncio.Future[Reply | None]"  # None sends the job alone, because only a request of its own gets the exact refusal
    batch: "asyncio.Task[None] | None" = None


class Combiner:
    """Combines the submissions of one event loop, if the producer offers that. The jobs of a batch have the same trace context."""

    def __init__(self, send: Callable[[Request], Awaitable[Answer]], connections: int) -> None:
        self._send, self._connections = send, connections
        self._offered: bool | None = None  # None until a request has ended
        self._paused_until = -math.inf
        self._alone = 0  # requests under way
        self._batches: dict[asyncio.Task[None], int] = {}  # those under way, each with the number of callers that still wait for it
        self._waiting: deque[_Waiter] = deque()
        self._due: asyncio.Handle | None = None
        self._trace: dict[str, str] = {}  # of the latest submission

    async def submit(self, request: Request, job: Submission) -> Answer | Reply:
        """Return the answer to a job's request, or the reply of a batch that has accepted the job."""
        is_named = job.worker_job not in ("", _worker_job.NO_JOB)  # the name would apply to the jobs of other callers
        if not is_named and self._has_company(job) and len(job.body) <= _MAX_LINE and len(line := job.line()) <= _MAX_LINE:
            context = contextvars.copy_context() if job.trace else None
            if reply := await self._wait(_Waiter(request, job, line, context, asyncio.get_running_loop().create_future())):
                return reply
        self._alone += 1
        try:
            answer = await self._send(request)
            if answer.status < 300:
                self._offered = _HEADER in answer.headers
            return answer
        finally:
            self._alone -= 1
            self._ended()

    def dismiss(self) -> None:
        """Fail the attempts of the submissions that wait, because the producer is silent."""
        _fail(self._waiting)
        self._waiting.clear()

    def _has_company(self, job: Submission) -> bool:
        same_trace, self._trace = job.trace == self._trace, job.trace
        if self._offered is None:  # it would wait for a connection anyway, and the first answer may have the offer
            return self._alone >= self._connections
        return same_trace and bool(self._alone or self._batches or self._waiting) and self._may_combine()

    def _may_combine(self) -> bool:
        return bool(self._offered) and time.monotonic() >= self._paused_until

    async def _wait(self, waiter: _Waiter) -> Reply | None:
        self._waiting.append(waiter)
        if self._offered and not self._due:  # the calls of this turn of the loop can join in either case
            loop, is_busy = asyncio.get_running_loop(), self._alone + len(self._batches) >= _BUSY
            self._due = loop.call_later(_WAIT, self._flush) if is_busy else loop.call_soon(self._flush)
        try:
            return await waiter.reply
        except asyncio.CancelledError:
            if (batch := waiter.batch) and batch in self._batches:
                self._batches[batch] -= 1
                if not self._batches[batch]:
                    batch.cancel()
            raise

    def _ended(self) -> None:
        self._offered = bool(self._offered)
        if self._waiting and (not self._due or self._alone + len(self._batches) < _BUSY):
            self._flush()

    def _flush(self) -> None:
        if self._due:
            self._due.cancel()
            self._due = None
        while self._waiting and (len(self._batches) < _MAX_BATCHES or not self._may_combine()):
            waiters = self._take()
            if len(waiters) == 1 or not self._may_combine():
                _send_alone(waiters)
            elif waiters:
                self._start(waiters)

    def _take(self) -> list[_Waiter]:
        """Remove the oldest submissions that fit one batch. A canceled one is dropped."""
        taken: list[_Waiter] = []
        size, worker_job = 0, None  # all jobs with a tag have the same
        while self._waiting and len(taken) < _MAX_LINES:
            waiter = self._waiting[0]
            if not waiter.reply.done():
                if (size := size + len(waiter.line)) > _MAX_BYTES or taken and waiter.job.trace != taken[0].job.trace:
                    break
                if "tag" in waiter.job.options:
                    if worker_job not in (None, waiter.job.worker_job):
                        break
                    worker_job = waiter.job.worker_job
                taken.append(waiter)
            self._waiting.popleft()
        return taken

    def _start(self, waiters: list[_Waiter]) -> None:
        def end(batch: "asyncio.Task[None]") -> None:
            del self._batches[batch]
            _send_alone(waiters)
            self._ended()

        # An instrumented aiohttp takes a request's trace from the context, and no job may get that of an unrelated caller.
        context = waiters[0].context or contextvars.Context()
        batch: asyncio.Task[None] = context.run(lambda: asyncio.create_task(self._exchange(waiters)))
        self._batches[batch] = len(waiters)
        batch.add_done_callback(end)
        for waiter in waiters:
            waiter.batch = batch

    async def _exchange(self, waiters: list[_Waiter]) -> None:
        """Give the accepted jobs their replies."""
        jobs, body = [waiter.job for waiter in waiters], b"".join([waiter.line for waiter in waiters])
        headers = {"content-type": "application/x-ndjson", _HEADER: "true", **jobs[0].trace}
        headers |= _worker_job.header(job.worker_job for job in jobs)
        try:
            answer = await self._send(Request("POST", "/v1/batch", body, headers, waiters[0].request.timeout))
        except Temporary:  # it was not sent, because the producer is silent
            return _fail(waiters)
        except Exception as error:
            self._note_failure(jobs)
            if isinstance(error, TimeoutError):  # a request of their own would have taken as long, so this is the jobs' attempt
                _fail(waiters)
            return
        if replies := answer.lines(jobs)[0]:
            self._offered = _HEADER in answer.headers
        if len(replies) < len(jobs) and (answer.status != 429 or answer.is_batch()):
            self._note_failure(jobs[len(replies):])
        for waiter, reply in zip(waiters, replies):
            waiter.job.in_doubt |= reply["status"] >= 500
            waiter.request.repeated = reply["status"] >= 300
            if reply["status"] < 300 and not waiter.reply.done():
                waiter.reply.set_result(reply)

    def _note_failure(self, unanswered: list[Submission]) -> None:
        self._paused_until = time.monotonic() + _FAILURE_PAUSE
        for job in unanswered:
            job.in_doubt = True


def _send_alone(waiters: list[_Waiter]) -> None:
    for waiter in waiters:
        if not waiter.reply.done():
            waiter.reply.set_result(None)


def _fail(waiters: Iterable[_Waiter]) -> None:
    for waiter in waiters:
        if not waiter.reply.done():
            waiter.reply.set_exception(Temporary(TimeoutError("timed out")))
