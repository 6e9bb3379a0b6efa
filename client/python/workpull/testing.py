"""Tests handlers, and code that submits jobs, without a producer. Bodies and results pass through the real encoder."""

from __future__ import annotations

import asyncio
import builtins
import contextvars
import dataclasses
import inspect
from collections.abc import AsyncIterator, Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta
from typing import Literal, cast

from ._arguments import check_selection, format_run_at
from ._async_client import AsyncClient
from ._call import Call, Hook, await_out, in_context, run_out
from ._client import Client
from ._handler import CANCELED, Answer, RunningJob
from ._kinds import as_handler
from ._submission import Submission
from ._types import BatchError, Counts, Job, JobInfo, Receipt, RefusedError, Result, Status, WorkpullError, refusal

__all__ = ["FakeAsyncClient", "FakeClient", "Outcome", "cancel", "run", "run_async"]

_State = Literal["confirmed", "failed", "dead", "snoozed", "unavailable", "canceled"]
_PRIORITIES = ("high", "normal", "low")
_STATES: dict[int, _State] = {200: "confirmed", 422: "dead", 429: "snoozed", 500: "failed", 503: "unavailable"}


@dataclasses.dataclass(frozen=True, kw_only=True)
class Outcome:
    """How one attempt has ended."""

    state: _State
    result: Result | None = None  # as a client gets it; None unless the job is confirmed and its result could be encoded
    reason: str = ""  # why the attempt has failed, or why the result could not be encoded
    error: BaseException | None = None  # what the handler or the hook has raised
    seconds: int = 0  # of a job that is snoozed or unavailable


def run(handler: Callable[..., object], job: Job | RunningJob, *, around: Hook | None = None) -> Outcome:
    """Run one attempt as serve does. To choose its number or make it the last, pass a RunningJob.

    A plain function runs in this thread, so it sees the test's database transaction. An async one gets a new event loop.
    """
    attempt, context = _Attempt(handler, job, around), contextvars.copy_context()
    if not context.run(attempt.begin):
        if asyncio._get_running_loop():
            with ThreadPoolExecutor(1) as thread:
                thread.submit(lambda: asyncio.run(in_context(context, attempt.finish()))).result()
        else:
            asyncio.run(in_context(context, attempt.finish()))
    return attempt.outcome


async def run_async(handler: Callable[..., object], job: Job | RunningJob, *, around: Hook | None = None) -> Outcome:
    """Like run, in the running event loop."""
    attempt, context = _Attempt(handler, job, around), contextvars.copy_context()
    if not context.run(attempt.begin):
        await in_context(context, attempt.finish())
    return attempt.outcome


def cancel(job: RunningJob) -> None:
    """Make job.canceled true, and let job.sleep raise Canceled. The handler is not interrupted otherwise."""
    job._cancellation.set()


class _Attempt:
    def __init__(self, handler: Callable[..., object], job: Job | RunningJob, around: Hook | None) -> None:
        self._handler, self._job = as_handler(handler), job if isinstance(job, RunningJob) else _received(Submission(job))
        self._call, self._job._learned = Call(self._job, around), False

    def begin(self) -> bool:
        """Call the handler, and return whether the attempt has ended. Otherwise finish must follow."""
        try:
            self._call.enter()
            value = run_out(self._handler(self._job))
        except BaseException as error:
            return self._end(self._call.raised(error))
        if inspect.isawaitable(value):
            self._awaited = value
            return False
        return self._end(self._call.returned(value))

    async def finish(self) -> None:
        try:
            value = await await_out(self._awaited)
        except BaseException as error:
            self._end(self._call.raised(error))
            if isinstance(error, asyncio.CancelledError) and not self._job._cancellation.is_set():  # the test itself is canceled
                raise
        else:
            self._end(self._call.returned(value))

    def _end(self, answer: Answer) -> bool:
        if self._job._disturbed or answer is CANCELED:
            self.outcome = Outcome(state="canceled", error=self._call.error)
        elif answer.status != 200:
            self.outcome = Outcome(state=_STATES[answer.status], reason=answer.body.decode(), error=self._call.error,
                                   seconds=answer.retry_after)
        else:
            result = Result(body=answer.body, content_type=answer.content_type if answer.body else "")
            self.outcome = Outcome(state="confirmed", result=None if answer.result_error else result, reason=answer.result_error)
        return True


def _received(new: Submission) -> RunningJob:
    return RunningJob(id=new.id, body=new.body, content_type=new.content_type, headers=dict(new.header),
                      trace={name: new.header[name] for name in ("traceparent", "tracestate") if name in new.header},
                      last_attempt=new.options.get("maxAttempts") == 1)


class FakeClient(Client):
    """Takes the place of a Client, and keeps the jobs in memory. It runs a job once, and ignores times, priorities and groups.

    A job runs when its result is asked for, or in run_all. Both need the handler.
    A job is in the lane that it names, and otherwise in the lane default.
    """

    def __init__(self, handler: Callable[..., object] | None = None, *, around: Hook | None = None) -> None:
        self.submitted: list[Job] = []  # each new job, as it was given
        self.jobs: list[RunningJob] = []  # the same jobs, as a handler gets them
        self._handler, self._around = handler, around
        self._by_id: dict[str, RunningJob] = {}
        self._options: dict[str, dict[str, str]] = {}
        self._outcomes: dict[str, Outcome | None] = {}  # None while the job runs

    def run_all(self) -> builtins.list[Outcome]:
        """Run the jobs that have not run, also those that they submit, and return their outcomes."""
        return [self._attempt(job) for job in self.jobs if job.id not in self._outcomes]

    def submit(self, job: Job) -> Receipt:
        return self._add(job, Submission(job))

    def submit_many(self, jobs: Iterable[Job]) -> builtins.list[Receipt]:
        outcomes: list[Receipt | WorkpullError] = []
        for job, new in [(job, Submission(job)) for job in jobs]:
            try:
                outcomes.append(self._add(job, new))
            except RefusedError as error:
                outcomes.append(error)
        if len(receipts := [each for each in outcomes if isinstance(each, Receipt)]) < len(outcomes):
            raise BatchError(f"the submission of {len(outcomes) - len(receipts)} of {len(outcomes)} jobs failed", outcomes=outcomes)
        return receipts

    def get(self, id: str) -> JobInfo:
        if id not in self._by_id:
            raise refusal(404, f"job {id!r} is unknown", "the id of a submitted job")
        options, outcome = self._options[id], self._outcomes.get(id)
        fields = {"id": id, "state": "running" if id in self._outcomes else "waiting", "kind": self._by_id[id].headers.get("kind"),
                  "group": options.get("group"), "lane": None if options.get("lane") == "default" else options.get("lane")}
        if outcome and outcome.state in ("failed", "dead"):
            fields |= {"state": "dead", "reason": outcome.reason}
        elif outcome:
            fields["state"] = {"confirmed": "confirmed", "canceled": "dropped"}.get(outcome.state, "delayed")
        return cast(JobInfo, {name: value for name, value in fields.items() if value is not None})

    def result(self, id: str, timeout: float | timedelta | None = None) -> Result:
        if self.get(id)["state"] == "waiting" and self._handler:
            self._attempt(self._by_id[id])
        info, outcome = self.get(id), self._outcomes.get(id)
        if not outcome or info["state"] == "delayed":
            raise TimeoutError(f"job {id!r} is {info['state']}" + ("" if self._handler else "; wanted a FakeClient with a handler"))
        if not outcome.result:
            raise refusal(410, f"job {id!r} is {info['state']}, and has no result: {outcome.reason}", "a job with a result", info)
        return outcome.result

    def cancel(self, id: str) -> str:
        if (state := self.get(id)["state"]) == "confirmed":
            raise refusal(409, f"job {id!r} is confirmed", "a job that has not ended", self.get(id))
        cancel(self._by_id[id])
        if state != "running":
            self._outcomes[id] = Outcome(state="canceled")
        return self.get(id)["state"]

    def reschedule(self, id: str, run_at: datetime | timedelta) -> JobInfo:
        format_run_at(run_at)
        if (info := self.get(id))["state"] != "waiting":
            raise refusal(409, f"job {id!r} is {info['state']}", "a scheduled job", info)
        return info

    def status(self) -> Status:
        raise NotImplementedError("a FakeClient has no status; wanted count, or a mock of status")

    def count(self, **selection: str) -> Counts:
        states = [info["state"] for info in self.list(**selection)]
        return cast(Counts, {state: states.count(state) for state in Counts.__annotations__})

    def list(self, **selection: str) -> Iterator[JobInfo]:
        wanted = check_selection(selection)
        prefix = wanted.pop("prefix", "")
        for info in [self.get(id) for id in self._by_id if id.startswith(prefix)]:
            shown = "state" in wanted or info["state"] not in ("confirmed", "dropped")
            if shown and all(info.get(name, "default" if name == "lane" else None) == value for name, value in wanted.items()):
                yield info

    def cancel_all(self, **selection: str) -> int:
        return len([self.cancel(info["id"]) for info in self.list(**check_selection(selection, may_be_empty=False))])

    def close(self) -> None:
        pass

    def _add(self, job: Job, new: Submission) -> Receipt:
        if new.options.get("priority", "normal").lower() not in _PRIORITIES:
            raise refusal(400, f"the priority is {job.priority!r}", "high, normal or low")
        if not (first := self._by_id.get(new.id)):
            self._by_id[new.id] = _received(new)
            self._options[new.id] = new.options
            self.submitted.append(job)
            self.jobs.append(self._by_id[new.id])
            return Receipt(id=new.id, state="waiting")
        info = self.get(new.id)
        if (first.body, first.headers.get("kind"), info.get("group")) != (new.body, new.header.get("kind"), new.options.get("group")):
            error = refusal(409, f"the id {new.id!r} belongs to a job with another body, kind or group", "a new id for new work")
        elif info["state"] in ("dead", "dropped"):
            error = refusal(409, f"job {new.id!r} is {info['state']}", "a new id", info)
            error.comparison = "same"
        else:
            return new.receipt({**info, "known": True, "sameBody": True})
        error.id = new.id
        raise error

    def _attempt(self, job: RunningJob) -> Outcome:
        self._outcomes[job.id] = outcome = run(self._begin(job), job, around=self._around)
        return outcome

    def _begin(self, job: RunningJob) -> Callable[..., object]:
        """Note that a job runs, and return the handler."""
        if not self._handler:
            raise TypeError("this FakeClient has no handler; wanted FakeClient(handler)")
        self._outcomes[job.id], job.last_attempt = None, True
        return self._handler


class FakeAsyncClient(AsyncClient):
    """Takes the place of an AsyncClient, and needs no aiohttp. It passes each call to a FakeClient, which has the jobs."""

    def __init__(self, client: FakeClient) -> None:
        self._client = client

    async def submit(self, job: Job) -> Receipt:
        return self._client.submit(job)

    async def submit_many(self, jobs: Iterable[Job]) -> builtins.list[Receipt]:
        return self._client.submit_many(jobs)

    async def get(self, id: str) -> JobInfo:
        return self._client.get(id)

    async def result(self, id: str, timeout: float | timedelta | None = None) -> Result:
        client = self._client
        if client.get(id)["state"] == "waiting" and client._handler:
            job = client._by_id[id]
            client._outcomes[id] = await run_async(client._begin(job), job, around=client._around)
        return client.result(id)

    async def cancel(self, id: str) -> str:
        return self._client.cancel(id)

    async def reschedule(self, id: str, run_at: datetime | timedelta) -> JobInfo:
        return self._client.reschedule(id, run_at)

    async def status(self) -> Status:
        return self._client.status()

    async def count(self, **selection: str) -> Counts:
        return self._client.count(**selection)

    async def list(self, **selection: str) -> AsyncIterator[JobInfo]:
        for info in self._client.list(**selection):
            yield info

    async def cancel_all(self, **selection: str) -> int:
        return self._client.cancel_all(**selection)

    async def close(self) -> None:
        pass
