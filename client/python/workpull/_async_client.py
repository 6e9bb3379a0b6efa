"""The client for asyncio."""

import asyncio
import builtins
import os
import ssl
import time
from collections.abc import AsyncGenerator, AsyncIterator, Callable, Iterable, Mapping
from datetime import datetime, timedelta
from functools import partial
from typing import TypeVar, cast

from ._arguments import Bound
from ._calls import Calls, Outcome, Page, Pause, Steps, advance
from ._request import Endpoint
from ._turns import Turn
from ._types import Counts, Erasure, Job, JobInfo, JobOutcome, Log, Periodic, Receipt, Result, Stats, Status, Timeline
from ._worker_job import reader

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
        """Submit a job, and return when it is accepted. Concurrent calls share requests, and those with one key keep their order."""
        return await self._run(self._calls.submit(job, (await self._pool()).turns))

    async def submit_many(self, jobs: Iterable[Job]) -> builtins.list[Receipt]:
        """Submit jobs in order, and return their receipts. Raise BatchError unless all are accepted.

        Of several jobs with one unique key, the last wins. A job with after is sent when the earlier jobs with that tag are
        accepted, and is refused if one of them is.
        """
        return await self._run(self._calls.submit_many(jobs, (await self._pool()).turns))

    async def get(self, id: str) -> JobInfo:
        """Return a job's fields. An unknown id is a RefusedError with the status 404."""
        return await self._run(self._calls.get(id))

    async def result(self, id: str, timeout: float | timedelta | None = None) -> Result:
        """Wait for a job's end, and return its result. A dead, dropped or replaced job is a RefusedError with the status 410.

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

    async def count(self, **selection: Bound) -> Counts:
        """Return the numbers of jobs in each state. The arguments state, prefix, group, kind, lane and tag select the jobs.

        from_ and to select those that were accepted, last ran or ended between two times. Each is a datetime, or a timedelta
        before now. With them, or with the state all, finished jobs count too.
        """
        return await self._run(self._calls.count(selection))

    async def stats(self, *, by: str | Iterable[str] = (), step: float | timedelta = 0, **selection: Bound) -> Stats:
        """Sum up the selected finished jobs, by any of kind, lane and revision, and by steps of time. It needs the role of list."""
        return await self._run(self._calls.stats(by, step, selection))

    def list(self, **selection: Bound) -> AsyncIterator[JobInfo]:
        """Yield the jobs that are selected as in count, and fetch them in pages. Without a tag, it needs the role Operate."""
        return self._items(partial(self._calls.jobs, selection))

    def outcomes(self, tag: str, *, join: str | None = None) -> AsyncIterator[JobOutcome]:
        """Yield each job of a tag with its state and result, in the order of their acceptance. It does not wait for unfinished jobs.

        A running join gets the jobs that it has waited for. A handler that does not use serve passes its job's id as join.
        """
        return self._items(partial(self._calls.outcomes, tag, reader(tag, join)))

    async def cancel_all(self, **selection: str) -> int:
        """Cancel the jobs that are selected as in count, but not by times, and return their number. It needs a tag or the role Operate."""
        return await self._run(self._calls.change_all("cancel", selection))

    async def redrive_all(self, **selection: str) -> int:
        """Like cancel_all, but run the selected dead jobs again. With the state delayed or scheduled, run those jobs now."""
        return await self._run(self._calls.change_all("redrive", selection))

    async def timeline(self, id: str) -> Timeline:
        """Return the waits, runs and pauses of a job, with each failure and the cause of its end."""
        return await self._run(self._calls.timeline(id))

    async def logs(self, id: str) -> builtins.list[Log]:
        """Return the end of the output of each failed attempt, the oldest first. It needs the role Operate."""
        return await self._run(self._calls.logs(id))

    async def like(self, id: str) -> Job:
        """Return a job with the body, headers and options of an earlier one, but without its id, times and tag.

        A body that is no longer kept is a RefusedError with the status 410. It needs the role Operate.
        """
        return await self._run(self._calls.like(id))

    async def erase(self, id: str) -> None:
        """Cancel a job if it is unfinished, and remove its body, result, logs and summary. It needs the role Operate."""
        await self._run(self._calls.erase(id))

    async def erase_all(self, **selection: Bound) -> Erasure:
        """Erase the jobs that are selected as in count, in all states by default. With group, also remove its periodic entries."""
        return await self._run(self._calls.erase_all(selection))

    async def pause_lane(self, lane: str) -> None:
        """Let no further job of a lane start until resume_lane, also after a restart of the producer. It needs the role Operate."""
        await self._run(self._calls.change_lane(lane, "pause"))

    async def resume_lane(self, lane: str) -> None:
        """End the pause of pause_lane. A lane in the Producer's spec.pausedLanes is a RefusedError with the status 409."""
        await self._run(self._calls.change_lane(lane, "resume"))

    async def schedule(self, name: str, job: Job, *, cron: str | None = None, every: float | timedelta | None = None,
                       time_zone: str | None = None) -> Periodic:
        """Create or replace the periodic entry with a name, and return it. It needs either cron or every. The zone of cron defaults to UTC.

        An entry keeps its next time while its schedule stays, so a program can call this at each start.
        The job must have no id, run_at or unique_key. An entry of the Producer's manifest is a RefusedError with the status 409.
        """
        return await self._run(self._calls.schedule(name, job, cron, every, time_zone))

    async def unschedule(self, name: str) -> None:
        """Remove a periodic entry and its waiting run. It also succeeds if there is no such entry."""
        await self._run(self._calls.unschedule(name))

    async def periodic(self, name: str) -> Periodic:
        """Return a periodic entry. An unknown name is a RefusedError with the status 404."""
        return await self._run(self._calls.periodic(name))

    def list_periodic(self, prefix: str = "") -> AsyncIterator[Periodic]:
        """Yield the periodic entries whose names begin with a prefix."""
        return self._items(partial(self._calls.entries, prefix))

    async def run_periodic(self, name: str) -> str:
        """Make a run of a periodic entry now, and return the id of that job. The entry's next time stays."""
        return await self._run(self._calls.run_periodic(name))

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

    async def _items(self, page: Callable[[str], Page[_T]]) -> AsyncIterator[_T]:
        after = ""
        while True:
            items, after = await self._run(page(after))
            for item in items:
                yield item
            if not after:
                return

    async def _run(self, steps: Steps[_T], seat: "asyncio.Future[bool] | None" = None) -> _T:
        pool = await self._pool()
        outcome: Outcome = None
        if seat is None:
            await pool.new_calls.enter()
        try:
            while True:
                try:
                    step, outcome = advance(steps, outcome), None
                except StopIteration as end:
                    return cast(_T, end.value)
                if isinstance(step, Turn):
                    step.wake = (ready := asyncio.Event()).set
                    await ready.wait()
                elif not isinstance(step, Pause):
                    try:
                        places = pool.calls if seat is None else pool.held if seat.done() else pool.polls
                        outcome = await (pool.combiner.submit(step, step.job) if step.job else pool.send(step, places))
                    except Exception as error:
                        outcome = error
                elif step.between_polls and seat and not seat.done():
                    await asyncio.wait([seat], timeout=step.seconds)
                else:
                    await asyncio.sleep(step.seconds)
        finally:
            steps.close()  # a canceled call gives up its turn


async def _life(pool: "Pool") -> AsyncGenerator[None, None]:
    """Close a pool when its loop ends or its client is dropped. In both cases, asyncio closes a suspended generator."""
    try:
        yield
    finally:
        await pool.close()
