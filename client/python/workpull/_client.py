"""The client whose calls block."""

import builtins
import os
import ssl
import time
from collections.abc import Iterable, Iterator, Mapping
from datetime import datetime, timedelta
from typing import TypeVar, cast

from ._answer import Answer
from ._calls import Calls, Pause, Steps, advance
from ._request import Endpoint
from ._transport import Transport
from ._types import Counts, Job, JobInfo, Receipt, Result, Status

_T = TypeVar("_T")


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

    def submit(self, job: Job) -> Receipt:
        """Submit a job, and return when it is accepted."""
        return self._run(self._calls.submit(job))

    def submit_many(self, jobs: Iterable[Job]) -> builtins.list[Receipt]:
        """Submit jobs in order, and return their receipts. Raise BatchError unless all are accepted."""
        return self._run(self._calls.submit_many(jobs))

    def get(self, id: str) -> JobInfo:
        """Return a job's fields. An unknown id is a RefusedError with the status 404."""
        return self._run(self._calls.get(id))

    def result(self, id: str, timeout: float | timedelta | None = None) -> Result:
        """Wait for a job's end, and return its result. A dead or dropped job is a RefusedError with the status 410.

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

    def count(self, **selection: str) -> Counts:
        """Return the numbers of jobs in each state. The arguments state, prefix, group, kind and lane select the jobs."""
        return self._run(self._calls.count(selection))

    def list(self, **selection: str) -> Iterator[JobInfo]:
        """Yield the jobs that are selected as in count, and fetch them in pages as the loop goes on. It needs the role Operate."""
        after = ""
        while True:
            jobs, after = self._run(self._calls.page(selection, after))
            yield from jobs
            if not after:
                return

    def cancel_all(self, **selection: str) -> int:
        """Cancel the jobs that are selected as in count, and return their number. It needs a selection, and the role Operate."""
        return self._run(self._calls.cancel_all(selection))

    def close(self) -> None:
        """Close the idle connections. A later call opens a new one."""
        self._http.close()

    def __enter__(self: _T) -> _T:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _run(self, steps: Steps[_T]) -> _T:
        outcome: Answer | Exception | None = None
        while True:
            try:
                step, outcome = advance(steps, outcome), None
            except StopIteration as end:
                return cast(_T, end.value)
            if isinstance(step, Pause):
                time.sleep(step.seconds)
                continue
            try:
                outcome = self._http.send(step)
            except Exception as error:
                outcome = error
