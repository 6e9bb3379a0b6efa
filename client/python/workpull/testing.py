"""Tests handlers, and code that submits jobs, without a producer. Bodies and results pass through the real encoder."""

from __future__ import annotations

import asyncio
import builtins
import contextvars
import dataclasses
import inspect
import json
from collections.abc import AsyncIterator, Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from typing import Literal, cast

from ._arguments import check_selection, entry_path, format_run_at
from ._async_client import AsyncClient
from ._call import Call, Hook, await_out, in_context, run_out
from ._calls import counted_states
from ._client import Client
from ._handler import CANCELED, Answer, RunningJob
from ._kinds import as_handler
from ._submission import Submission, entry_of, join_refusal, with_body
from ._types import BatchError, Counts, Job, JobInfo, JobOutcome, Periodic, Receipt, RefusedError, Result, Status, WorkpullError, refusal

__all__ = ["FakeAsyncClient", "FakeClient", "Outcome", "cancel", "run", "run_async"]

_State = Literal["confirmed", "failed", "dead", "snoozed", "unavailable", "canceled"]
_PRIORITIES = ("high", "normal", "low")
_COMPARED = ("group", "uniqueKey", "tag", "after")  # a known id must repeat these options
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
                      last_attempt=new.options.get("maxAttempts") == 1, after=new.options.get("after", ""),
                      tag=new.options.get("tag", ""))


class FakeClient(Client):
    """Takes the place of a Client, and keeps the jobs in memory. It runs a job once, and ignores times, priorities and groups.

    A job runs when its result is asked for, or in run_all. Both need the handler. A job with after lets the other jobs run
    until its tag has ended. A periodic entry makes a run only in run_periodic.
    A job is in the lane that it names, and otherwise in the lane default.
    """

    def __init__(self, handler: Callable[..., object] | None = None, *, around: Hook | None = None) -> None:
        self.submitted: list[Job] = []  # each new job, as it was given
        self.jobs: list[RunningJob] = []  # the same jobs, as a handler gets them
        self._handler, self._around = handler, around
        self._by_id: dict[str, RunningJob] = {}
        self._options: dict[str, dict[str, str]] = {}
        self._outcomes: dict[str, Outcome | None] = {}  # None while the job runs
        self._replaced: set[str] = set()
        self._latest: dict[str, str] = {}  # the id of the last job with each unique key
        self._entries: dict[str, tuple[Job, Periodic]] = {}

    def run_all(self) -> builtins.list[Outcome]:
        """Run the jobs that have not run, also those that they submit, and return their outcomes."""
        return [self._attempt(job) for job in self._ready_jobs()]

    def submit(self, job: Job) -> Receipt:
        return self._add(job, Submission(job))

    def submit_many(self, jobs: Iterable[Job]) -> builtins.list[Receipt]:
        outcomes: list[Receipt | WorkpullError] = []
        refused_tags: set[str] = set()
        for job, new in [(job, Submission(job)) for job in jobs]:
            try:
                if job.after in refused_tags:
                    raise join_refusal(job.after)
                outcomes.append(self._add(job, new))
            except RefusedError as error:
                error.id = new.id
                outcomes.append(error)
                if job.tag and not error.job:
                    refused_tags.add(job.tag)
        if len(receipts := [each for each in outcomes if isinstance(each, Receipt)]) < len(outcomes):
            raise BatchError(f"the submission of {len(outcomes) - len(receipts)} of {len(outcomes)} jobs failed", outcomes=outcomes)
        return receipts

    def get(self, id: str) -> JobInfo:
        if id not in self._by_id:
            raise refusal(404, f"job {id!r} is unknown", "the id of a submitted job")
        options, outcome = self._options[id], self._outcomes.get(id)
        fields = {"id": id, "state": "running" if id in self._outcomes else "waiting", "kind": self._by_id[id].headers.get("kind"),
                  "lane": None if options.get("lane") == "default" else options.get("lane"),
                  "detail": "replaced" if id in self._replaced else None} | {name: options.get(name) for name in _COMPARED}
        if outcome and outcome.state in ("failed", "dead"):
            fields |= {"state": "dead", "reason": outcome.reason}
        elif outcome:
            fields["state"] = {"confirmed": "confirmed", "canceled": "dropped"}.get(outcome.state, "delayed")
        return cast(JobInfo, {name: value for name, value in fields.items() if value is not None})

    def result(self, id: str, timeout: float | timedelta | None = None) -> Result:
        for job in self._jobs_for(id):
            self._attempt(job)
        info, outcome = self.get(id), self._outcomes.get(id)
        if id in self._replaced:
            raise refusal(410, f"job {id!r} was replaced by a later job with its unique key", "the outcome of that job", info)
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
        states = [info["state"] for info in self._selected(selection)]
        return cast(Counts, {state: states.count(state) for state in counted_states(selection)})

    def list(self, **selection: str) -> Iterator[JobInfo]:
        return (info for info in self._selected(selection) if "state" in selection or info["state"] not in ("confirmed", "dropped"))

    def outcomes(self, tag: str) -> Iterator[JobOutcome]:
        for info in self._selected({"tag": tag}):
            outcome = self._outcomes.get(info["id"]) or Outcome(state="canceled")
            result = outcome.result or Result(body=b"", content_type="")
            yield JobOutcome(id=info["id"], state=info["state"], detail=info.get("detail", ""), kind=info.get("kind", ""),
                             reason=info.get("reason", ""), result_error=outcome.reason if outcome.state == "confirmed" else "",
                             body=result.body, content_type=result.content_type)

    def cancel_all(self, **selection: str) -> int:
        return len([self.cancel(info["id"]) for info in self.list(**check_selection(selection, may_be_empty=False))])

    def redrive_all(self, **selection: str) -> int:
        selected = self._selected({"state": "dead"} | check_selection(selection, may_be_empty=False))
        return len([self._outcomes.pop(info["id"]) for info in selected if info["state"] in ("dead", "delayed")])

    def schedule(self, name: str, job: Job, *, cron: str | None = None, every: float | timedelta | None = None,
                 time_zone: str | None = None) -> Periodic:
        entry_path(name)
        sent = json.loads(entry_of(job, cron, every, time_zone))
        fields = {name: value for name, value in (sent["header"] | sent).items() if name in ("cron", "every", "timeZone", "kind", "lane")}
        self._entries[name] = job, cast(Periodic, {"name": name, "lane": "default", "skipped": 0} | fields)
        return self.periodic(name)

    def unschedule(self, name: str) -> None:
        entry_path(name)
        self._entries.pop(name, None)
        if run := self._waiting_with("periodic:" + name):
            self.cancel(run)

    def periodic(self, name: str) -> Periodic:
        if name not in self._entries:
            raise refusal(404, f"the periodic entry {name!r} is unknown", "the name of an entry")
        return self._entries[name][1].copy()

    def list_periodic(self, prefix: str = "") -> Iterator[Periodic]:
        return (self.periodic(name) for name in sorted(self._entries) if name.startswith(prefix))

    def run_periodic(self, name: str) -> str:
        self.periodic(name)
        due = datetime.now(timezone.utc)
        while (id := f"{name}@{due:%Y-%m-%dT%H:%M:%S.%f}Z") in self._by_id:
            due += timedelta(microseconds=1)
        return self.submit(dataclasses.replace(with_body(self._entries[name][0]), id=id, unique_key="periodic:" + name)).id

    def close(self) -> None:
        pass

    def _selected(self, selection: dict[str, str]) -> builtins.list[JobInfo]:
        wanted = check_selection(selection)
        prefix = wanted.pop("prefix", "")
        return [info for info in map(self.get, self._by_id) if info["id"].startswith(prefix)
                and all(info.get(name, "default" if name == "lane" else None) == value for name, value in wanted.items())]

    def _waiting_with(self, key: str | None) -> str | None:
        id = self._latest.get(key or "")
        return id if id and self.get(id)["state"] in ("waiting", "delayed") else None

    def _is_ready(self, id: str) -> bool:
        after = self._by_id[id].after
        return id not in self._outcomes and not (after and any(info["state"] != "dead" for info in self.list(tag=after)))

    def _ready_jobs(self) -> Iterator[RunningJob]:
        """Yield each job when it can run. The caller runs it before it takes the next."""
        while any(map(self._is_ready, self._by_id)):
            yield from (job for job in self.jobs if self._is_ready(job.id))

    def _jobs_for(self, id: str) -> Iterator[RunningJob]:
        """Like _ready_jobs, up to one job."""
        others = self._ready_jobs()
        while self.get(id)["state"] == "waiting" and self._handler:
            if self._is_ready(id):
                yield self._by_id[id]
            elif other := next(others, None):
                yield other
            else:
                return

    def _add(self, job: Job, new: Submission) -> Receipt:
        if new.options.get("priority", "normal").lower() not in _PRIORITIES:
            raise refusal(400, f"the priority is {job.priority!r}", "high, normal or low")
        if job.after and job.after == job.tag:
            raise refusal(400, f"the job has the tag {job.tag!r} that it waits for, so it would never run", "another tag")
        if not (first := self._by_id.get(new.id)):
            if replaced := self._waiting_with(job.unique_key):
                self.cancel(replaced)
                self._replaced.add(replaced)
            if job.unique_key:
                self._latest[job.unique_key] = new.id
            self._by_id[new.id] = _received(new)
            self._options[new.id] = new.options
            self.submitted.append(job)
            self.jobs.append(self._by_id[new.id])
            return Receipt(id=new.id, state="waiting", replaced=replaced)
        info = self.get(new.id)
        same_options = all(info.get(name) == new.options.get(name) for name in _COMPARED)
        if (first.body, first.headers.get("kind")) != (new.body, new.header.get("kind")) or not same_options:
            error = refusal(409, f"the id {new.id!r} belongs to a job with another body, kind, group, key or tag", "a new id for new work")
        elif info["state"] in ("dead", "dropped") and new.id not in self._replaced:
            error = refusal(409, f"job {new.id!r} is {info['state']}", "a new id", info)
            error.comparison = "same"
        else:
            return new.receipt({**info, "known": True})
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
        for job in client._jobs_for(id):
            client._outcomes[job.id] = await run_async(client._begin(job), job, around=client._around)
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

    async def redrive_all(self, **selection: str) -> int:
        return self._client.redrive_all(**selection)

    async def outcomes(self, tag: str) -> AsyncIterator[JobOutcome]:
        for outcome in self._client.outcomes(tag):
            yield outcome

    async def schedule(self, name: str, job: Job, *, cron: str | None = None, every: float | timedelta | None = None,
                       time_zone: str | None = None) -> Periodic:
        return self._client.schedule(name, job, cron=cron, every=every, time_zone=time_zone)

    async def unschedule(self, name: str) -> None:
        self._client.unschedule(name)

    async def periodic(self, name: str) -> Periodic:
        return self._client.periodic(name)

    async def list_periodic(self, prefix: str = "") -> AsyncIterator[Periodic]:
        for entry in self._client.list_periodic(prefix):
            yield entry

    async def run_periodic(self, name: str) -> str:
        return self._client.run_periodic(name)

    async def close(self) -> None:
        pass
