"""The rules of the calls, for Client and AsyncClient.

A call is a generator that does no I/O. It yields each request, each pause and each wait for its turn, and its client carries them out.
"""

import base64
import http.client
import math
import random
import ssl
import time
from collections.abc import Callable, Collection, Generator, Iterable, Mapping
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from typing import Any, TypeVar, cast
from urllib.parse import quote, urlencode

from . import _worker_job
from ._answer import TEMPORARY, Answer, Temporary, parse, refusal_in
from ._arguments import (Bound, check_search, check_selection, check_value, entry_path, format_duration, format_run_at, job_path,
                         lane_path, parse_duration, to_seconds)
from ._pending import describe
from ._request import SLOW_TRANSFER, Request
from ._submission import Submission, batches, entry_of
from ._tracing import current_trace
from ._turns import Turn, Turns
from ._types import (BatchError, Counts, Erasure, Held, IdTakenError, Job, JobInfo, JobOutcome, Log, Periodic, Receipt, RefusedError,
                     Result, Stats, Status, Timeline, UnavailableError, WorkpullError)

_RESULT_WAIT = 20  # seconds
_LAST_LOOK = 1  # seconds before its time limit at which result learns the job's state; at most half of the call's time
_FROZEN = 1  # seconds; an attempt that outlasts its time-out by so much shows that this process was frozen
_FIRST_TIMEOUT = 12  # seconds; a producer answers a small job within 10
_POLL_RATE = 200  # requests a second, for all results that a client cannot wait for
_TURN = 0.002  # seconds of computing, after which an event loop gets a turn
_PAGE = "1000"  # jobs; a producer allows no more
_T = TypeVar("_T")


@dataclass
class Pause:
    seconds: float
    between_polls: bool = False  # it may end when the call can have its request held


Outcome = Answer | dict[str, Any] | Exception | None  # of a step
Steps = Generator[Request | Pause | Turn, Any, _T]
# The items of a page, and the argument after of the next page. That is empty for the first page, and after the last.
Page = Steps[tuple[list[_T], str]]
_WITH_FINISHED = ("confirmed", "dropped", "all")


def counted_states(query: Mapping[str, str]) -> list[str]:
    finished = query.keys() - {"state"} == {"tag"} or query.get("state", "all" if query.keys() & {"from", "to"} else "") in _WITH_FINISHED
    return [*Held.__annotations__, *(["confirmed", "dropped"] if finished else [])]


def advance(steps: Steps[Any], outcome: Outcome) -> Request | Pause | Turn:
    """Give a call the outcome of its last step, and return the next. StopIteration has the call's value."""
    return steps.throw(outcome) if isinstance(outcome, Exception) else steps.send(outcome)


class Calls:
    """The calls of one client."""

    def __init__(self, retry_for: float | timedelta, request_timeout: float | timedelta) -> None:
        self.retry_for, self.timeout = to_seconds("retry_for", retry_for), to_seconds("request_timeout", request_timeout)
        if self.retry_for < 0 or self.timeout <= 0:
            raise ValueError("retry_for must be 0 or more, and request_timeout more than 0")

    def submit(self, job: Job, turns: Turns) -> Steps[Receipt]:
        new, retry, turn, cause = Submission(job, current_trace()), _Retry(self), None, None

        def attempt() -> Steps[Receipt]:
            # A frozen process, or a proxy before a lost pod, keeps its connection alive.
            early = not new.in_doubt and len(new.body) < SLOW_TRANSFER and self.retry_for > _FIRST_TIMEOUT
            path, timeout = "/v1/jobs?id=" + quote(new.id, safe=""), _FIRST_TIMEOUT if early else math.inf
            repeated = retry.failures > 0
            request = Request("POST", path, new.body, new.headers(), timeout, job=None if repeated else new, repeated=repeated)
            answer: Answer | dict[str, Any] = yield from _send(request, [new])
            if isinstance(answer, dict):  # the reply of a batch that has accepted the job
                return new.receipt(answer)
            new.in_doubt |= answer.status >= 500
            return new.receipt(answer.job(new.id))

        try:
            if "uniqueKey" in new.options:
                turn = Turn()
                turns.enter(turn, {new.options["uniqueKey"].strip()})
                yield from _wait_for(turn)
                retry.restart()
            return (yield from retry.run(attempt))
        except WorkpullError as error:
            cause = error
            if isinstance(error, UnavailableError):
                _add_text(error, f"job {new.id!r} may or may not be accepted")
            error.id = new.id
            raise
        finally:
            if turn:
                turns.leave(turn, cause, self.retry_for)

    def submit_many(self, jobs: Iterable[Job], turns: Turns) -> Steps[list[Receipt]]:
        submissions: list[Submission] = []
        share, cause, trace, turn = _Share(), None, current_trace(), Turn()
        try:
            if isinstance(jobs, Collection):  # later calls can begin while these jobs are encoded
                turns.enter(turn, {job.unique_key.strip() for job in jobs if isinstance(job, Job) and isinstance(job.unique_key, str)})
            for job in jobs:
                try:
                    submissions.append(Submission(job))
                except (TypeError, ValueError) as invalid:
                    kind = TypeError if isinstance(invalid, TypeError) else ValueError
                    raise kind(f"the job at index {len(submissions)}: {invalid}") from None
                yield from share.pause()
            if not turn.keys:
                turns.enter(turn, {new.options["uniqueKey"].strip() for new in submissions if "uniqueKey" in new.options})
            try:
                yield from _wait_for(turn)
                for lines in batches(submissions):
                    retry = _Retry(self)
                    yield from retry.run(lambda: _send_batch(lines, trace, retry))
            except WorkpullError as error:
                cause = error
        finally:
            turns.leave(turn, cause, self.retry_for)
        outcomes: list[Any] = []
        for new in submissions:
            if cause:
                new.fail(cause)
            outcomes.append(new.outcome)
            yield from share.pause()
        if failed := [outcome for outcome in outcomes if isinstance(outcome, WorkpullError)]:
            message = f"the submission of {len(failed)} of {len(outcomes)} jobs failed; job {failed[0].id!r}: {failed[0]}"
            raise BatchError(message, outcomes=outcomes) from cause
        return outcomes

    def get(self, id: str) -> Steps[JobInfo]:
        return self._about(id, "GET", "")

    def cancel(self, id: str) -> Steps[str]:
        return (yield from self._about(id, "POST", "/cancel"))["state"]

    def reschedule(self, id: str, run_at: datetime | timedelta) -> Steps[JobInfo]:
        return self._about(id, "POST", "/reschedule", {"workpull-run-at": format_run_at(run_at)})

    def start(self, id: str, token: str, unless: str) -> Steps[str]:
        query = urlencode({"token": token, "unless": unless})
        return str((yield from self._read(f"{job_path(id)}/start?{query}", "start", "POST"))["start"])

    def timeline(self, id: str) -> Steps[Timeline]:
        return cast(Timeline, (yield from self._read(job_path(id) + "/timeline", "steps")))

    def logs(self, id: str) -> Steps[list[Log]]:
        return list((yield from self._read(job_path(id) + "/logs", "logs"))["logs"])

    def like(self, id: str) -> Steps[Job]:
        line = yield from self._read(job_path(id) + "/copy", "base64")
        headers = line.get("header") or {}
        kind = headers.pop("kind", None) or None
        return Job(body=base64.b64decode(line["base64"]), content_type=line.get("contentType"), kind=kind, headers=headers or None,
                   timeout=parse_duration(line.get("timeout", "")) or None, max_attempts=line.get("maxAttempts"),
                   priority=line.get("priority"), group=line.get("group"), lane=line.get("lane"), unique_key=line.get("uniqueKey"),
                   after=line.get("after"))

    def erase(self, id: str) -> Steps[None]:
        yield from self._about(id, "POST", "/erase")

    def erase_all(self, selection: Mapping[str, Bound]) -> Steps[Erasure]:
        if not (query := check_search(selection)):
            raise ValueError("the selection is empty; wanted at least one of group, tag, prefix, kind, lane, from_, to and state")
        erased: Erasure = {"changed": 0, "entries": 0, "keptEntries": []}
        while True:
            part = yield from self._read("/v1/erase?" + urlencode(query), "changed", "POST")
            erased["changed"] += part["changed"]
            erased["entries"] += part.get("entries", 0)
            erased["keptEntries"] += part.get("keptEntries", [])
            if not part.get("next"):
                return cast(Erasure, {**erased, **({"resultsUntil": part["resultsUntil"]} if "resultsUntil" in part else {})})
            query["after"] = part["next"]

    def change_lane(self, lane: str, change: str) -> Steps[None]:
        """change is pause or resume."""
        yield from _about_no_id(self._read(f"{lane_path(lane)}/{change}", "paused", "POST"))

    def status(self) -> Steps[Status]:
        return cast(Status, (yield from self._read("/v1/status", "accepting")))

    def count(self, selection: Mapping[str, Bound]) -> Steps[Counts]:
        query = check_search(selection)
        counts = dict.fromkeys(counted_states(query), 0)
        while True:
            part = yield from self._read("/v1/count?" + urlencode(query), "waiting")
            counts = {state: number + part.get(state, 0) for state, number in counts.items()}
            if not part.get("next"):
                return cast(Counts, counts | ({"since": part["since"]} if "since" in part else {}))
            query["after"] = part["next"]

    def stats(self, by: str | Iterable[str], step: float | timedelta, selection: Mapping[str, Bound]) -> Steps[Stats]:
        query = check_search(selection) | {"step": format_duration(to_seconds("step", step))}
        if fields := by if isinstance(by, str) else ",".join(by):
            query["by"] = fields
        return cast(Stats, (yield from self._read("/v1/stats?" + urlencode(query), "rows")))

    def jobs(self, selection: Mapping[str, Bound], after: str) -> Page[JobInfo]:
        return self._page("/v1/jobs", "jobs", check_search(selection), after)

    def outcomes(self, tag: str, reader: str, after: str) -> Page[JobOutcome]:
        steps = self._page("/v1/outcomes", "outcomes", check_selection({"tag": tag}), after, _worker_job.header([reader]))
        page, after = yield from _about_no_id(steps)
        return [JobOutcome(id=each["id"], state=each["state"], detail=each.get("detail", ""), kind=each.get("kind", ""),
                           reason=each.get("reason", ""), result_error=each.get("resultError", ""), replaced_by=each.get("replacedBy", ""),
                           body=base64.b64decode(each.get("base64", "")), content_type=each.get("contentType", "")) for each in page], after

    def entries(self, prefix: str, after: str) -> Page[Periodic]:
        return self._page("/v1/periodic", "entries", {"prefix": prefix} if check_value("prefix", prefix) else {}, after)

    def schedule(self, name: str, job: Job, cron: str | None, every: float | timedelta | None, time_zone: str | None) -> Steps[Periodic]:
        return cast(Periodic, (yield from self._about_entry("PUT", entry_path(name), "name", entry_of(job, cron, every, time_zone))))

    def unschedule(self, name: str) -> Steps[None]:
        yield from self._about_entry("DELETE", entry_path(name), "name")

    def periodic(self, name: str) -> Steps[Periodic]:
        return cast(Periodic, (yield from self._about_entry("GET", entry_path(name), "name")))

    def run_periodic(self, name: str) -> Steps[str]:
        return str((yield from self._about_entry("POST", entry_path(name) + "/run", "id"))["id"])

    def change_all(self, change: str, selection: Mapping[str, str]) -> Steps[int]:
        """change is cancel or redrive."""
        query, changed = check_selection(selection, may_be_empty=False), 0

        def attempt() -> Steps[dict[str, Any]]:
            nonlocal changed
            answer = yield from _send(Request("POST", f"/v1/{change}?{urlencode(query)}"))
            changed += parse(answer.body).get("changed", 0)  # a 503 counts the changes that are certain
            return answer.having("changed")

        while after := (yield from _Retry(self).run(attempt)).get("next"):
            query["after"] = after
        return changed

    def result(self, id: str, timeout: float | timedelta | None, began: float, pollers: Callable[[], int] = lambda: 0) -> Steps[Result]:
        """pollers is 0 while the call has a connection to wait on. Otherwise it counts the calls that have none."""
        path, wait = job_path(id) + "/result", min(_RESULT_WAIT, self.timeout / 2)
        limit = math.inf if timeout is None else began + to_seconds("timeout", timeout)
        if timeout is not None and to_seconds("timeout", timeout) <= 0:
            raise ValueError("timeout must be more than 0; get tells whether the job has ended")
        look = limit - min(_LAST_LOOK, (limit - began) / 2)
        pending: JobInfo | None = None

        def attempt(retry: _Retry, asked: float, held: float) -> Steps[Result | None]:
            nonlocal pending
            answer = None
            if not retry.failures and not pollers():  # a repeated request is not held, so all its time counts
                try:
                    answer = yield from _send(Request("GET", f"{path}?wait={format_duration(held)}", limit=limit))
                finally:
                    retry.since = min(time.monotonic(), asked + held)
            if answer is None or answer.status == 429 and isinstance(answer.error(), RefusedError):  # too many are waiting
                answer = yield from _send(Request("GET", path, limit=limit))
            if answer.status in (200, 204):
                return answer.result()
            pending = answer.job(id)
            return None

        try:
            while True:
                asked, retry = time.monotonic(), _Retry(self, limit)
                held = min(wait, round(look - asked, 3) + 0.001) if asked < look else wait
                if result := (yield from retry.run(lambda: attempt(retry, asked, held))):
                    return result
                # In a crowd, a call asks less often. But a short job is noticed soon, and so is one that ends before the limit.
                interval = max(min(1, held), min(pollers() / _POLL_RATE, asked - began, (limit - asked) / 2))
                yield from _pause(asked + interval - time.monotonic(), limit, between_polls=True)
        except (TimeoutError, UnavailableError) as error:
            _add_text(error, describe(id, pending))
            raise

    def _read(self, path: str, field: str, method: str = "GET", body: bytes = b"",
              headers: Mapping[str, str] = {}) -> Steps[dict[str, Any]]:
        def attempt() -> Steps[dict[str, Any]]:
            return (yield from _send(Request(method, path, body, {"content-type": "application/json"} if body else headers))).having(field)

        return _Retry(self).run(attempt)

    def _page(self, path: str, field: str, query: dict[str, str], after: str, headers: Mapping[str, str] = {}) -> Page[Any]:
        query = query | {"limit": _PAGE} | ({"after": after} if after else {})
        page = yield from self._read(path + "?" + urlencode(query), field, headers=headers)
        return page[field], page.get("next", "")

    def _about_entry(self, method: str, path: str, field: str, body: bytes = b"") -> Steps[dict[str, Any]]:
        return _about_no_id(self._read(path, field, method, body))

    def _about(self, id: str, method: str, suffix: str, headers: dict[str, str] | None = None) -> Steps[JobInfo]:
        def attempt() -> Steps[JobInfo]:
            return (yield from _send(Request(method, job_path(id) + suffix, headers=headers or {}))).job(id)

        try:
            return (yield from _Retry(self).run(attempt))
        except UnavailableError as error:
            _add_text(error, describe(id, None))
            raise


class _Share:
    """Interrupts a long computation, so that an event loop can run its other tasks."""

    def __init__(self) -> None:
        self.ends = time.monotonic() + _TURN

    def pause(self) -> Steps[None]:
        if time.monotonic() > self.ends:
            yield Pause(0)
            self.ends = time.monotonic() + _TURN


class _Retry:
    """Repeats one request. limit is the monotonic time at which the whole call ends."""

    def __init__(self, calls: Calls, limit: float = math.inf) -> None:
        self.retry_for, self.timeout, self.limit = calls.retry_for, calls.timeout, limit
        self.restart()

    def restart(self) -> None:
        self.since, self.failures = time.monotonic(), 0

    def run(self, attempt: Callable[[], Steps[_T]]) -> Steps[_T]:
        last: Temporary | None = None  # the limit itself also makes a request fail
        spared = not self.retry_for
        while True:
            began = time.monotonic()
            try:
                return (yield from attempt())
            except Temporary as failure:
                now = time.monotonic()
                late = now - self.since >= self.retry_for
                if late and not spared and now - began > self.timeout + _FROZEN:
                    spared = True  # that failure says nothing about the producer
                elif now < self.limit and (late or failure.retry_after > self.retry_for):
                    raise UnavailableError(f"the producer is unavailable: {failure}") from failure.cause
                last = failure if now < self.limit else last
                pause = max(min(0.1 * 1.2 ** min(self.failures, 20), 1), failure.retry_after)
                yield from _pause(pause * random.SystemRandom().uniform(1, 1.25), self.limit, last)
                self.failures += 1


def _wait_for(turn: Turn) -> Steps[None]:
    if turn.behind:
        yield turn
    if turn.outage:
        raise UnavailableError("the producer is unavailable for an earlier call that this one must follow") from turn.outage


def _pause(seconds: float, limit: float, failure: Temporary | None = None, between_polls: bool = False) -> Steps[None]:
    yield Pause(max(0, min(seconds, limit - time.monotonic())), between_polls)
    if time.monotonic() < limit:
        return
    if failure:
        raise TimeoutError(f"no result within the time limit; the last request failed: {failure}") from failure.cause
    raise TimeoutError("no result within the time limit") from None


def _add_text(error: Exception, text: str) -> None:
    error.args = (f"{error}; {text}",)


def _send(request: Request, carries: Iterable[Submission] = ()) -> Steps[Answer]:
    """Make one request. If it is lost, the jobs that it carries are in doubt."""
    while True:
        try:
            answer: Answer = yield request
            return answer
        except ssl.SSLCertVerificationError as error:
            raise WorkpullError(f"the server's certificate is not trusted: {error}; ssl_context can name its CA") from error
        except (OSError, http.client.HTTPException) as error:
            if getattr(error, "reason", None) in ("WRONG_VERSION_NUMBER", "RECORD_LAYER_FAILURE") and not request.reused:
                raise WorkpullError("the server does not speak HTTPS; wanted a URL with http://") from error
            for new in carries:
                new.in_doubt = True
            if not request.reused or request.received or isinstance(error, TimeoutError):
                raise Temporary(error if isinstance(error, OSError) else WorkpullError("the answer is incomplete")) from None
            request = replace(request, fresh=True, reused=False, job=None)  # the server closed the idle connection during the request


def _send_batch(lines: dict[Submission, bytes], trace: dict[str, str], retry: _Retry) -> Steps[None]:
    """Send the undecided lines once, and note their outcomes. Raise unless all are then decided."""
    jobs = [new for new in lines if not new.outcome]
    body = b"".join(lines[new] for new in jobs)
    headers = {"content-type": "application/x-ndjson"} | trace | _worker_job.header(new.worker_job for new in jobs)
    answer = yield from _send(Request("POST", "/v1/batch", body, headers), jobs)
    if answer.status == 413:
        error = answer.error()
        for new in jobs:
            new.fail(error)
        return
    replies, failure = answer.lines(jobs)
    for new in jobs[len(replies):]:
        new.in_doubt |= answer.status != 429 or answer.is_batch()
    for new, reply in zip(jobs, replies):
        if reply["status"] in TEMPORARY:
            new.in_doubt |= reply["status"] != 429
            failure = failure or Temporary(refusal_in(reply["status"], reply), answer.retry_after())
            continue
        retry.restart()
        if reply["status"] >= 300:
            new.fail(refusal_in(reply["status"], reply))
        else:
            new.outcome = new.receipt(reply)
    if failure:
        raise failure


def _about_no_id(steps: Steps[_T]) -> Steps[_T]:
    """Keep a conflict from looking like one of an id."""
    try:
        return (yield from steps)
    except IdTakenError as conflict:
        refused = RefusedError(str(conflict), status=conflict.status, error=conflict.error, wanted=conflict.wanted)
        refused.comparison = None
        raise refused from None
