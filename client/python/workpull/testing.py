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
from typing import Any, Literal, cast
from urllib.parse import unquote

from ._arguments import Bound, check_search, check_selection, entry_path, format_run_at
from ._async_client import AsyncClient
from ._call import Call, Hook, await_out, in_context, run_out
from ._calls import counted_states
from ._client import Client
from ._fake_checks import check_schedule, checked_options, demand, expiry, is_ahead, time_of
from ._fake_jobs import FakeJobs, Stored
from ._handler import CANCELED, Answer, RunningJob, current_job
from ._kinds import as_handler
from ._submission import Submission, entry_of, join_refusal, with_body
from ._types import (BatchError, Counts, Erasure, Job, JobInfo, JobOutcome, Log, Periodic, Progress, Receipt, RefusedError, Result, Stats,
                     Status, Timeline, WorkpullError, refusal)
from ._worker_job import reader

__all__ = ["FakeAsyncClient", "FakeClient", "Outcome", "cancel", "run", "run_async"]

_State = Literal["confirmed", "failed", "dead", "snoozed", "unavailable", "broken", "canceled"]
_FINISHED = ("confirmed", "dropped")
_JOB_STATES = {"confirmed": "confirmed", "failed": "dead", "broken": "dead", "dead": "dead", "canceled": "dropped"}
_COMPARED = ("group", "uniqueKey", "tag", "after")  # a known id must repeat these options
_STATES: dict[int, _State] = {200: "confirmed", 422: "dead", 429: "snoozed", 500: "failed", 503: "unavailable", 590: "broken"}


@dataclasses.dataclass(frozen=True, kw_only=True)
class Outcome:
    """How one attempt has ended."""

    state: _State
    result: Result | None = None  # as a client gets it; None unless the job is confirmed and its result could be encoded
    reason: str = ""  # why the attempt has failed, or why the result could not be encoded
    error: BaseException | None = None  # what the handler or the hook has raised
    seconds: int = 0  # of a job that is snoozed or unavailable
    progress: list[Progress] = dataclasses.field(default_factory=list, compare=False)  # each report of the handler
    log: list[str] = dataclasses.field(default_factory=list, compare=False)  # the text of each call of job.log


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
        self._progress: list[Progress] = []
        self._log: list[str] = []
        self._job._send_progress, self._job._keep_log = self._note_progress, self._log.append

    def _note_progress(self, fraction: float, text: str) -> None:
        self._progress.append({"fraction": fraction, "text": text} if text else {"fraction": fraction})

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
        self.outcome = dataclasses.replace(self.outcome, progress=self._progress, log=self._log)
        return True


def _not_modeled(call: str) -> NotImplementedError:
    return NotImplementedError(f"a FakeClient has no {call}; wanted a mock of it")


def _received(new: Submission) -> RunningJob:
    return RunningJob(id=new.id, body=new.body, content_type=new.content_type, headers=dict(new.header),
                      trace={name: new.header[name] for name in ("traceparent", "tracestate") if name in new.header},
                      last_attempt=new.options.get("maxAttempts") == 1, after=new.options.get("after", ""),
                      tag=new.options.get("tag", ""), group=new.options.get("group", ""), submitted=datetime.now(timezone.utc))


class FakeClient(Client):
    """Takes the place of a Client, and keeps the jobs in memory. It follows a producer's rules for ids, unique keys, tags and joins.

    A job runs when its result is asked for, or in run_all. Both need the handler. It gets one attempt. A scheduled job runs when no
    other can, without a wait. Priorities, groups, time-outs and deadlines have no effect. A periodic entry makes a run only in
    run_periodic. A job is in the lane that it names, and otherwise in the lane default.
    """

    def __init__(self, handler: Callable[..., object] | None = None, *, around: Hook | None = None) -> None:
        self.submitted: list[Job] = []  # each new job, as it was given
        self.jobs: list[RunningJob] = []  # the same jobs, as a handler gets them
        self._handler, self._around = handler, around
        self._store, self._async_client = FakeJobs(), FakeAsyncClient(self)
        self._entries: dict[str, tuple[Job, Periodic]] = {}

    def run_all(self) -> builtins.list[Outcome]:
        """Run the jobs that have not run, also those that they submit, and return their outcomes."""
        return [self._attempt(stored) for stored in iter(self._next, None)]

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
        stored = self._find(id)
        fields = {"id": id, "state": stored.state, "kind": stored.job.kind, **stored.options,
                  "resultError" if stored.state == "confirmed" else "reason": stored.reason,
                  "detail": stored.state == "dropped" and ("replaced" if stored.replaced_by else "canceled"),
                  "replacedBy": stored.replaced_by}
        return cast(JobInfo, {name: value for name, value in fields.items() if value and (name, value) != ("lane", "default")})

    def result(self, id: str, timeout: float | timedelta | None = None) -> Result:
        for other in self._jobs_for(id):
            self._attempt(other)
        stored, info = self._find(id), self.get(id)
        if stored.replaced_by:
            raise refusal(410, f"job {id!r} was replaced by the job {stored.replaced_by!r}", "the outcome of that job", info)
        if stored.state not in (*_FINISHED, "dead"):
            raise TimeoutError(f"job {id!r} is {stored.state}" + ("" if self._handler else "; wanted a FakeClient with a handler"))
        if not stored.result:
            raise refusal(410, f"job {id!r} is {stored.state}, and has no result: {stored.reason}", "a job with a result", info)
        return stored.result

    def cancel(self, id: str) -> str:
        if (stored := self._find(id)).state == "confirmed":
            raise refusal(409, f"job {id!r} is confirmed", "a job that has not ended", self.get(id))
        cancel(stored.job)
        if stored.state != "running":
            self._store.move(stored, "dropped")
        return stored.state

    def reschedule(self, id: str, run_at: datetime | timedelta) -> JobInfo:
        at, stored = time_of("runAt", format_run_at(run_at)), self._find(id)
        if stored.state != "scheduled":
            raise refusal(409, f"job {id!r} is {stored.state}", "a scheduled job", self.get(id))
        stored.options["runAt"] = at
        self._store.move(stored, "scheduled" if is_ahead(at) else "waiting")
        return self.get(id)

    def status(self) -> Status:
        raise NotImplementedError("a FakeClient has no status; wanted count, or a mock of status")

    def stats(self, *, by: str | Iterable[str] = (), step: float | timedelta = 0, **selection: Bound) -> Stats:
        raise NotImplementedError("a FakeClient keeps no times; wanted count, or a mock of stats")

    def timeline(self, id: str) -> Timeline:
        raise _not_modeled("timeline")

    def logs(self, id: str) -> builtins.list[Log]:
        raise _not_modeled("logs")

    def like(self, id: str) -> Job:
        raise _not_modeled("like")

    def erase(self, id: str) -> None:
        raise _not_modeled("erase")

    def erase_all(self, **selection: Bound) -> Erasure:
        raise _not_modeled("erase_all")

    def pause_lane(self, lane: str) -> None:
        raise _not_modeled("pause_lane")

    def resume_lane(self, lane: str) -> None:
        raise _not_modeled("resume_lane")

    def count(self, **selection: Bound) -> Counts:
        query = check_search(selection)
        by_tag = query.keys() - {"state"} == {"tag"} and query.get("state") != "all"
        latest = {each.job.id for each in self._store.members(query.get("tag", ""))}
        states = [info["state"] for info in self._selected(query) if info["state"] not in _FINISHED or not by_tag or info["id"] in latest]
        return cast(Counts, {state: states.count(state) for state in counted_states(query)})

    def list(self, **selection: Bound) -> Iterator[JobInfo]:
        return (info for info in self._selected(check_search(selection)) if "state" in selection or info["state"] not in _FINISHED)

    def outcomes(self, tag: str, *, join: str | None = None) -> Iterator[JobOutcome]:
        check_selection({"tag": tag})
        if join and join not in self._store.by_id:
            raise refusal(409, f"job {join!r} is unknown", "the id of a running join")
        if len(sets := self._store.sets_read(tag, unquote(reader(tag, join)))) > 1:
            raise refusal(409, f"joins of several sets of the tag {tag!r} are running", "the id of the join that reads")
        for stored in self._store.members(tag, next(iter(sets), None)):
            info, result = self.get(stored.job.id), stored.result or Result(body=b"", content_type="")
            yield JobOutcome(id=info["id"], state=info["state"], detail=info.get("detail", ""), kind=info.get("kind", ""),
                             reason=info.get("reason", ""), result_error=info.get("resultError", ""), replaced_by=stored.replaced_by,
                             body=result.body, content_type=result.content_type)

    def cancel_all(self, **selection: str) -> int:
        canceled = [self.cancel(info["id"]) for info in self.list(**check_selection(selection, may_be_empty=False))]
        if selection.keys() == {"tag"}:
            self._store.close(selection["tag"])
        return len(canceled)

    def redrive_all(self, **selection: str) -> int:
        selected = self._selected({"state": "dead"} | check_selection(selection, may_be_empty=False))
        redriven = [self._find(info["id"]) for info in selected if info["state"] in ("dead", "delayed", "scheduled")]
        for stored in redriven:
            stored.reason = ""
            self._store.move(stored, "waiting")
        return len(redriven)

    def schedule(self, name: str, job: Job, *, cron: str | None = None, every: float | timedelta | None = None,
                 time_zone: str | None = None) -> Periodic:
        entry_path(name)
        check_schedule(sent := json.loads(entry_of(job, cron, every, time_zone)))
        checked_options(Submission(with_body(job)).options)
        fields = {name: value for name, value in (sent["header"] | sent).items() if name in ("cron", "every", "timeZone", "kind", "lane")}
        self._entries[name] = job, cast(Periodic, {"name": name, "lane": "default", "skipped": 0} | fields)
        return self.periodic(name)

    def unschedule(self, name: str) -> None:
        entry_path(name)
        self._entries.pop(name, None)
        for stored in self._store.by_id.values():
            if stored.key == "periodic:" + name and stored.state in ("waiting", "delayed"):
                self._store.move(stored, "dropped")

    def periodic(self, name: str) -> Periodic:
        if name not in self._entries:
            raise refusal(404, f"the periodic entry {name!r} is unknown", "the name of an entry")
        return self._entries[name][1].copy()

    def list_periodic(self, prefix: str = "") -> Iterator[Periodic]:
        return (self.periodic(name) for name in sorted(self._entries) if name.startswith(prefix))

    def run_periodic(self, name: str) -> str:
        self.periodic(name)
        due = datetime.now(timezone.utc)
        while (id := f"{name}@{due:%Y-%m-%dT%H:%M:%S.%f}Z") in self._store.by_id:
            due += timedelta(microseconds=1)
        new = Submission(job := dataclasses.replace(with_body(self._entries[name][0]), id=id))
        new.worker_job, key = "", "periodic:" + name
        return self._accept(dataclasses.replace(job, unique_key=key), new, checked_options(new.options) | {"uniqueKey": key}).id

    def close(self) -> None:
        pass

    def _selected(self, selection: dict[str, str]) -> builtins.list[JobInfo]:
        if selection.keys() & {"from", "to"}:
            raise NotImplementedError("a FakeClient keeps no times; wanted a selection without from_ and to")
        wanted = {name: value for name, value in selection.items() if (name, value) != ("state", "all")}
        prefix = wanted.pop("prefix", "")
        return [info for info in map(self.get, self._store.by_id) if info["id"].startswith(prefix)
                and all(info.get(name, "default" if name == "lane" else None) == value for name, value in wanted.items())]

    def _find(self, id: str) -> Stored:
        if id not in self._store.by_id:
            raise refusal(404, f"job {id!r} is unknown", "the id of a submitted job")
        return self._store.by_id[id]

    def _next(self) -> Stored | None:
        """Return a job that can run. If there is none, time passes until the next scheduled one."""
        jobs = self._store.by_id.values()
        while not (ready := next(filter(self._store.is_ready, jobs), None)):
            if not (scheduled := [each for each in jobs if each.state == "scheduled"]):
                break
            self._store.move(min(scheduled, key=lambda each: str(each.options["runAt"])), "waiting")
        return ready

    def _jobs_for(self, id: str) -> Iterator[Stored]:
        """Yield a job when it can run, and before it others. The caller runs each before it takes the next."""
        if (wanted := self._find(id)).state == "scheduled" and self._handler:
            self._store.move(wanted, "waiting")
        while wanted.state == "waiting" and self._handler and (stored := wanted if self._store.is_ready(wanted) else self._next()):
            yield stored

    def _add(self, job: Job, new: Submission) -> Receipt:
        try:
            options = checked_options(new.options)
            return self._repeat(first, new, options) if (first := self._store.by_id.get(new.id)) else self._accept(job, new, options)
        except RefusedError as error:
            error.id = new.id
            raise

    def _accept(self, job: Job, new: Submission, options: dict[str, Any]) -> Receipt:
        demand(not new.id.startswith("workpull:"), "the id", new.id, 'one that does not begin with "workpull:"')
        demand(is_ahead(expiry(options)), "the job's last time to start", expiry(options), "a time in the future")
        stored = Stored(_received(new), options, state := "scheduled" if is_ahead(options.get("runAt", "")) else "waiting")
        lonely = stored.job.after and not self._store.members(stored.job.after)
        replaced, kept = self._store.add(stored, unquote(new.worker_job))
        self.submitted.append(job)
        self.jobs.append(stored.job)
        warnings = (f"no job has the tag {job.after!r}, so this job waits for nothing",) if lonely else ()
        return Receipt(id=new.id, state=state, replaced=replaced, kept=kept, warnings=warnings)

    def _repeat(self, first: Stored, new: Submission, options: dict[str, Any]) -> Receipt:
        times = [each["runAt"] for each in (first.options, options) if "runAt" in each]
        differs = any(first.options.get(name) != options.get(name) for name in _COMPARED) or len(times) == 1 and is_ahead(times[0])
        if differs or (first.job.body, first.job.headers.get("kind")) != (new.body, new.header.get("kind")):
            raise refusal(409, f"the id {new.id!r} belongs to a job with another body, kind, group, key, tag or time", "a new id")
        of_fan_out = current_job() and (first.job.tag or first.job.after)
        if first.state in ("dead", "dropped") and not first.replaced_by and not of_fan_out:
            error = refusal(409, f"job {new.id!r} is {first.state}", "a new id", self.get(new.id))
            error.comparison = "same"
            raise error
        return new.receipt({"state": first.state, "known": True})

    def _attempt(self, stored: Stored) -> Outcome:
        return self._end(stored, run(self._begin(stored), stored.job, around=self._around))

    def _begin(self, stored: Stored) -> Callable[..., object]:
        """Note that a job runs, and return the handler."""
        if not self._handler:
            raise TypeError("this FakeClient has no handler; wanted FakeClient(handler)")
        stored.state, stored.job.last_attempt = "running", True
        return self._handler

    def _end(self, stored: Stored, outcome: Outcome) -> Outcome:
        stored.reason, stored.result = outcome.reason, outcome.result
        self._store.move(stored, _JOB_STATES.get(outcome.state, "delayed"))
        return outcome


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
        for stored in client._jobs_for(id):
            client._end(stored, await run_async(client._begin(stored), stored.job, around=client._around))
        return client.result(id)

    async def cancel(self, id: str) -> str:
        return self._client.cancel(id)

    async def reschedule(self, id: str, run_at: datetime | timedelta) -> JobInfo:
        return self._client.reschedule(id, run_at)

    async def status(self) -> Status:
        return self._client.status()

    async def stats(self, *, by: str | Iterable[str] = (), step: float | timedelta = 0, **selection: Bound) -> Stats:
        return self._client.stats(by=by, step=step, **selection)

    async def timeline(self, id: str) -> Timeline:
        return self._client.timeline(id)

    async def logs(self, id: str) -> builtins.list[Log]:
        return self._client.logs(id)

    async def like(self, id: str) -> Job:
        return self._client.like(id)

    async def erase(self, id: str) -> None:
        self._client.erase(id)

    async def erase_all(self, **selection: Bound) -> Erasure:
        return self._client.erase_all(**selection)

    async def pause_lane(self, lane: str) -> None:
        self._client.pause_lane(lane)

    async def resume_lane(self, lane: str) -> None:
        self._client.resume_lane(lane)

    async def count(self, **selection: Bound) -> Counts:
        return self._client.count(**selection)

    async def list(self, **selection: Bound) -> AsyncIterator[JobInfo]:
        for info in self._client.list(**selection):
            yield info

    async def cancel_all(self, **selection: str) -> int:
        return self._client.cancel_all(**selection)

    async def redrive_all(self, **selection: str) -> int:
        return self._client.redrive_all(**selection)

    async def outcomes(self, tag: str, *, join: str | None = None) -> AsyncIterator[JobOutcome]:
        for outcome in self._client.outcomes(tag, join=join):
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
