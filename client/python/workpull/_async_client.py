"""The client for asyncio."""

import asyncio
import builtins
import os
import ssl
import time
from collections.abc import AsyncGenerator, AsyncIterator, Iterable, Mapping
from datetime import datetime, timedelta
from typing import TypeVar, cast

from ._answer import Answer
from ._calls import Calls, Pause, Steps, advance
from ._request import Endpoint
from ._types import Counts, Job, JobInfo, Receipt, Result, Status

try:
    from ._async_pool import Pool
    _missing = None
except ImportError as error:  # `from workpull import *` must work without aiohttp
    _missing = error

_T = TypeVar("_T")


class AsyncClient:
    """Calls one producer from asyncio, with the settings, calls and errors of Client. It needs aiohttp.

    It can be created before a loop runs. Each loop that uses it has its own connections, which end with the loop.
    Canceling a call cancels no job, and its jobs may be accepted.
    """

    def __init__(self, url: str, *, retry_for: float | timedelta = 120, request_timeout: float | timedelta = 60,
                 headers: Mapping[str, str] | None = None, ssl_context: ssl.SSLContext | None = None,
                 token: str | None = None, token_file: str | os.PathLike[str] | None = None) -> None:
        if _missing:
            raise ImportError(f"workpull.AsyncClient needs aiohttp: {_missing}; run pip install aiohttp", name="aiohttp") from _missing
        self._calls = Calls(retry_for, request_timeout)
        self._endpoint = Endpoint(url, self._calls.timeout, headers, ssl_context, token, token_file)
        self._pools: dict[asyncio.AbstractEventLoop, tuple[Pool, AsyncGenerator[None, None]]] = {}

    async def submit(self, job: Job) -> Receipt:
        """Submit a job, and return when it is accepted."""
        return await self._run(self._calls.submit(job))

    async def submit_many(self, jobs: Iterable[Job]) -> builtins.list[Receipt]:
        """Submit jobs in order, and return their receipts. Raise BatchError unless all are accepted."""
        return await self._run(self._calls.submit_many(jobs))

    async def get(self, id: str) -> JobInfo:
        """Return a job's fields. An unknown id is a RefusedError with the status 404."""
        return await self._run(self._calls.get(id))

    async def result(self, id: str, timeout: float | timedelta | None = None) -> Result:
        """Wait for a job's end, and return its result. A dead or dropped job is a RefusedError with the status 410.

        timeout bounds the whole call, which then raises a TimeoutError that says what the job waits for. The job is not canceled.
        Any number of results can be awaited, and no other call waits for them.
        """
        began, pool = time.monotonic(), await self._pool()
        await pool.new_results.enter()
        with pool.seats.claim() as seat:
            return await self._run(self._calls.result(id, timeout, began, lambda: 0 if seat.done() else len(pool.seats.queue)), seat)

    async def cancel(self, id: str) -> str:
        """Cancel a job. Return its state: "dropped", or "running" until its handler stops."""
        return await self._run(self._calls.cancel(id))

    async def reschedule(self, id: str, run_at: datetime | timedelta) -> JobInfo:
        """Give a scheduled job another time, and return its fields. A job in another state is a RefusedError with the status 409."""
        return await self._run(self._calls.reschedule(id, run_at))

    async def status(self) -> Status:
        """Return the producer's counts, its lanes with their kinds, and its workers."""
        return await self._run(self._calls.status())

    async def count(self, **selection: str) -> Counts:
        """Return the numbers of jobs in each state. The arguments state, prefix, group, kind and lane select the jobs."""
        return await self._run(self._calls.count(selection))

    async def list(self, **selection: str) -> AsyncIterator[JobInfo]:
        """Yield the jobs that are selected as in count, and fetch them in pages as the loop goes on. It needs the role Operate."""
        after = ""
        while True:
            jobs, after = await self._run(self._calls.page(selection, after))
            for job in jobs:
                yield job
            if not after:
                return

    async def cancel_all(self, **selection: str) -> int:
        """Cancel the jobs that are selected as in count, and return their number. It needs a selection, and the role Operate."""
        return await self._run(self._calls.cancel_all(selection))

    async def close(self) -> None:
        """Close the idle connections of the running loop. A later call opens a new one."""
        await (await self._pool()).close()

    async def __aenter__(self: _T) -> _T:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def _pool(self) -> "Pool":
        loop = asyncio.get_running_loop()
        if loop not in self._pools:
            for other in list(self._pools):  # a copy, because other threads add their loops
                if other.is_closed():
                    self._pools.pop(other, None)
            pool = Pool(self._endpoint)
            self._pools[loop] = pool, (life := _life(pool))
            await anext(life)
        return self._pools[loop][0]

    async def _run(self, steps: Steps[_T], seat: "asyncio.Future[bool] | None" = None) -> _T:
        pool = await self._pool()
        outcome: Answer | Exception | None = None
        if seat is None:
            await pool.new_calls.enter()
        while True:
            try:
                step, outcome = advance(steps, outcome), None
            except StopIteration as end:
                return cast(_T, end.value)
            if not isinstance(step, Pause):
                try:
                    outcome = await pool.send(step, pool.calls if seat is None else pool.held if seat.done() else pool.polls)
                except Exception as error:
                    outcome = error
            elif step.between_polls and seat and not seat.done():
                await asyncio.wait([seat], timeout=step.seconds)
            else:
                await asyncio.sleep(step.seconds)


async def _life(pool: "Pool") -> AsyncGenerator[None, None]:
    """Close a pool when its loop ends or its client is dropped. In both cases, asyncio closes a suspended generator."""
    try:
        yield
    finally:
        await pool.close()
