"""The client whose calls block."""

import builtins
import os
import ssl
import threading
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from datetime import datetime, timedelta
from functools import cached_property, partial
from typing import TYPE_CHECKING, Any, TypeVar, cast

from ._arguments import Bound
from ._calls import Calls, Outcome, Page, Pause, Steps, advance
from ._request import Endpoint
from ._transport import Transport
from ._turns import Turn, Turns
from ._types import Counts, Erasure, Job, JobInfo, JobOutcome, Log, Periodic, Receipt, Result, Stats, Status, Timeline
from ._worker_job import reader

if TYPE_CHECKING:
    from ._async_client import AsyncClient

_T = TypeVar("_T")


class _Settings(dict[str, Any]):
    """The arguments of a client. They are not shown, because they may have a token."""

    def __repr__(self) -> str:
        return "<settings>"


class Client:
    """Calls one producer. Threads and forked processes can share it. Numbers for times are seconds.

    token is an API key or a ServiceAccount token. token_file is read for each request, so its token can be rotated.
    A call raises ValueError or TypeError before it sends anything, and WorkpullError afterwards.
    """

    def __init__(self, url: str, *, retry_for: float | timedelta = 120, request_timeout: float | timedelta = 60,
                 headers: Mapping[str, str] | None = None, ssl_context: ssl.SSLContext | None = None,
                 token: str | None = None, token_file: str | os.PathLike[str] | None = None) -> None:
        self._calls = Calls(retry_for, request_timeout)
        self._http = Transport(Endpoint(url, self._calls.timeout, headers, ssl_context, token, token_file))
        self._turns = Turns()
        self._settings = _Settings(url=url, retry_for=retry_for, request_timeout=request_timeout, headers=headers, ssl_context=ssl_context,
                                   token=token, token_file=token_file)

    def submit(self, job: Job) -> Receipt:
        """Submit a job, and return when it is accepted. It is sent after the client's earlier calls with its unique key."""
        return self._run(self._calls.submit(job, self._turns))

    def submit_many(self, jobs: Iterable[Job]) -> builtins.list[Receipt]:
        """Submit jobs in order, and return their receipts. Raise BatchError unless all are accepted.

        Of several jobs with one unique key, the last wins. A job with after is sent when the earlier jobs with that tag are
        accepted, and is refused if one of them is.
        """
        return self._run(self._calls.submit_many(jobs, self._turns))

    def get(self, id: str) -> JobInfo:
        """Return a job's fields. An unknown id is a RefusedError with the status 404."""
        return self._run(self._calls.get(id))

    def result(self, id: str, timeout: float | timedelta | None = None) -> Result:
        """Wait for a job's end, and return its result. A dead, dropped or replaced job is a RefusedError with the status 410.

        timeout bounds the whole call, which then raises a TimeoutError that says what the job waits for. The job is not canceled.
        """
        return self._run(self._calls.result(id, timeout, time.monotonic()))

    def cancel(self, id: str) -> str:
        """Cancel a job. Return its state: "dropped", or "running" until its handler stops."""
        return self._run(self._calls.cancel(id))

    def reschedule(self, id: str, run_at: datetime | timedelta) -> JobInfo:
        """Give a scheduled job another time, and return its fields. A job in another state is a RefusedError with the status 409."""
        return self._run(self._calls.reschedule(id, run_at))

    def status(self) -> Status:
        """Return the producer's counts, its lanes with their kinds, and its workers."""
        return self._run(self._calls.status())

    def count(self, **selection: Bound) -> Counts:
        """Return the numbers of jobs in each state. The arguments state, prefix, group, kind, lane and tag select the jobs.

        from_ and to select those that were accepted, last ran or ended between two times. Each is a datetime, or a timedelta
        before now. With them, or with the state all, finished jobs count too.
        """
        return self._run(self._calls.count(selection))

    def stats(self, *, by: str | Iterable[str] = (), step: float | timedelta = 0, **selection: Bound) -> Stats:
        """Sum up the selected finished jobs, by any of kind, lane and revision, and by steps of time. It needs the role of list."""
        return self._run(self._calls.stats(by, step, selection))

    def list(self, **selection: Bound) -> Iterator[JobInfo]:
        """Yield the jobs that are selected as in count, and fetch them in pages. Without a tag, it needs the role Operate."""
        return self._items(partial(self._calls.jobs, selection))

    def outcomes(self, tag: str, *, join: str | None = None) -> Iterator[JobOutcome]:
        """Yield each job of a tag with its state and result, in the order of their acceptance. It does not wait for unfinished jobs.

        A running join gets the jobs that it has waited for. A handler that does not use serve passes its job's id as join.
        """
        return self._items(partial(self._calls.outcomes, tag, reader(tag, join)))

    def cancel_all(self, **selection: str) -> int:
        """Cancel the jobs that are selected as in count, but not by times, and return their number. It needs a tag or the role Operate."""
        return self._run(self._calls.change_all("cancel", selection))

    def redrive_all(self, **selection: str) -> int:
        """Like cancel_all, but run the selected dead jobs again. With the state delayed or scheduled, run those jobs now."""
        return self._run(self._calls.change_all("redrive", selection))

    def timeline(self, id: str) -> Timeline:
        """Return the waits, runs and pauses of a job, with each failure and the cause of its end."""
        return self._run(self._calls.timeline(id))

    def logs(self, id: str) -> builtins.list[Log]:
        """Return the end of the output of each failed attempt, the oldest first. It needs the role Operate."""
        return self._run(self._calls.logs(id))

    def like(self, id: str) -> Job:
        """Return a job with the body, headers and options of an earlier one, but without its id, times and tag.

        A body that is no longer kept is a RefusedError with the status 410. It needs the role Operate.
        """
        return self._run(self._calls.like(id))

    def erase(self, id: str) -> None:
        """Cancel a job if it is unfinished, and remove its body, result, logs and summary. It needs the role Operate."""
        self._run(self._calls.erase(id))

    def erase_all(self, **selection: Bound) -> Erasure:
        """Erase the jobs that are selected as in count, in all states by default. With group, also remove its periodic entries."""
        return self._run(self._calls.erase_all(selection))

    def pause_lane(self, lane: str) -> None:
        """Let no further job of a lane start until resume_lane, also after a restart of the producer. It needs the role Operate."""
        self._run(self._calls.change_lane(lane, "pause"))

    def resume_lane(self, lane: str) -> None:
        """End the pause of pause_lane. A lane in the Producer's spec.pausedLanes is a RefusedError with the status 409."""
        self._run(self._calls.change_lane(lane, "resume"))

    def schedule(self, name: str, job: Job, *, cron: str | None = None, every: float | timedelta | None = None,
                 time_zone: str | None = None) -> Periodic:
        """Create or replace the periodic entry with a name, and return it. It needs either cron or every. The zone of cron defaults to UTC.

        An entry keeps its next time while its schedule stays, so a program can call this at each start.
        The job must have no id, run_at or unique_key. An entry of the Producer's manifest is a RefusedError with the status 409.
        """
        return self._run(self._calls.schedule(name, job, cron, every, time_zone))

    def unschedule(self, name: str) -> None:
        """Remove a periodic entry and its waiting run. It also succeeds if there is no such entry."""
        self._run(self._calls.unschedule(name))

    def periodic(self, name: str) -> Periodic:
        """Return a periodic entry. An unknown name is a RefusedError with the status 404."""
        return self._run(self._calls.periodic(name))

    def list_periodic(self, prefix: str = "") -> Iterator[Periodic]:
        """Yield the periodic entries whose names begin with a prefix."""
        return self._items(partial(self._calls.entries, prefix))

    def run_periodic(self, name: str) -> str:
        """Make a run of a periodic entry now, and return the id of that job. The entry's next time stays."""
        return self._run(self._calls.run_periodic(name))

    def close(self) -> None:
        """Close the idle connections. A later call opens a new one."""
        self._http.close()

    def __enter__(self: _T) -> _T:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    @cached_property
    def _async_client(self) -> "AsyncClient":
        """A client with the same settings, for the async calls of tasks."""
        from ._async_client import AsyncClient

        return AsyncClient(**self._settings)

    def _items(self, page: Callable[[str], Page[_T]]) -> Iterator[_T]:
        after = ""
        while True:
            items, after = self._run(page(after))
            yield from items
            if not after:
                return

    def _run(self, steps: Steps[_T]) -> _T:
        outcome: Outcome = None
        try:
            while True:
                try:
                    step, outcome = advance(steps, outcome), None
                except StopIteration as end:
                    return cast(_T, end.value)
                if isinstance(step, Pause):
                    time.sleep(step.seconds)
                elif isinstance(step, Turn):
                    step.wake = (ready := threading.Event()).set
                    while step.behind:
                        ready.wait(1)  # Canceled cannot interrupt a thread while it waits
                else:
                    try:
                        outcome = self._http.send(step)
                    except Exception as error:
                        outcome = error
        finally:
            steps.close()  # an interrupted call gives up its turn
