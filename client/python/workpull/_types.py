"""The values and errors of the clients' calls."""

import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any, Literal, TypedDict

Comparison = Literal["same", "different", "notCompared"]


@dataclass(frozen=True, kw_only=True)
class Job:
    """A job to submit, with either json or body. A datetime needs a zone. A timedelta counts from the job's arrival.

    The job of a periodic entry needs no body. Its start_by and deadline are timedeltas that count from each due time.
    """

    json: Any = ...  # None is JSON's null
    body: str | bytes | None = None
    kind: str | None = None  # chooses the handler's function and the lane; it travels as the header "kind"
    id: str | None = None
    content_type: str | None = None
    headers: Mapping[str, str] | None = None
    run_at: datetime | timedelta | None = None
    start_by: datetime | timedelta | None = None  # no attempt starts later, and a running one goes on
    deadline: datetime | timedelta | None = None  # also stops a running attempt
    timeout: timedelta | float | None = None  # of each attempt; a number is seconds
    max_attempts: int | None = None
    priority: Literal["high", "normal", "low"] | None = None
    group: str | None = None
    lane: str | None = None  # without it, the kind decides
    unique_key: str | None = None  # the job replaces a waiting one with this key, and waits for a running one
    tag: str | None = None  # names a set of jobs
    after: str | None = None  # a tag; the job waits until all jobs with it have ended


@dataclass(frozen=True, kw_only=True)
class Receipt:
    """An accepted job. known means that the id had the same job before the call."""

    id: str
    state: str
    known: bool = False
    warnings: tuple[str, ...] = ()
    replaced: str | None = None  # the id of the waiting job with the same unique key, if this job has taken its place
    kept: str | None = field(default=None, compare=False)  # the id of an earlier unfinished job with that key that stays; no part of ==
    comparison: Comparison | None = field(default=None, compare=False)  # "same" if known, and no part of ==


@dataclass(frozen=True, kw_only=True)
class Result:
    """What a handler returned. Both fields are empty if it returned nothing."""

    body: bytes
    content_type: str

    @property
    def text(self) -> str:
        """The body, decoded as UTF-8."""
        return self.body.decode()

    def json(self) -> Any:
        """Parse the body as JSON."""
        return json.loads(self.body)


@dataclass(frozen=True, kw_only=True)
class JobOutcome(Result):
    """One job of a tag, with its result. The body is empty unless the job is confirmed, and its handler returned something."""

    id: str
    state: str
    detail: str = ""
    kind: str = ""
    reason: str = ""  # the last error of a dead or delayed job
    replaced_by: str = ""  # the id of the job that has replaced this one
    result_error: str = ""  # why the result of a confirmed job is missing, although its handler returned one

    def json(self) -> Any:
        """Parse the body as JSON. Raise a ValueError that names the job if it has no result."""
        if not self.body:
            raise ValueError(f"job {self.id!r} is {self.state}, and has no result: {self.result_error or self.reason}".removesuffix(": "))
        return super().json()


class _Named(TypedDict):
    id: str
    state: str


class _Fraction(TypedDict):
    fraction: float


class Progress(_Fraction, total=False):
    """The latest report of a running job's handler. The fraction is from 0 to 1, and an empty text is absent."""

    text: str


class JobInfo(_Named, total=False):
    """A job's fields, as the producer sends them. Only id and state are always present. Times are in RFC 3339."""

    detail: str
    canceling: bool
    attempt: int
    progress: Progress
    interruptions: int
    reason: str
    failures: list[dict[str, Any]]
    runAt: str
    startBy: str
    deadline: str
    timeout: str
    maxAttempts: int
    priority: str
    group: str
    kind: str
    lane: str  # absent for the lane default
    uniqueKey: str
    replacedBy: str  # the id of the job that has replaced this one
    keptFor: str  # the lane for which it leaves the free slots
    tag: str
    set: int  # numbers the set of that tag to which the job belongs
    after: str
    worker: str
    pod: str
    revision: str  # of the pool's template under which a finished job ran last
    result: str
    resultError: str
    received: str
    accepted: str
    started: str
    due: str
    ended: str  # when it was confirmed or dropped, or has died
    confirmed: str


class _Kind(TypedDict):
    kind: str  # scheduled, waiting, running, backoff, snoozed, dead or unknown


_Span = TypedDict("_Span", {"from": str, "to": str}, total=False)


class Step(_Kind, _Span, total=False):
    """One wait, run or pause of a job. It has no "to" while it goes on. Only a run has the other fields."""

    attempt: int
    outcome: str  # succeeded, failed, dead, snoozed, interrupted or canceled
    reason: str
    pod: str
    revision: str
    hasLog: bool


class _Steps(_Named):
    steps: list[Step]


class Timeline(_Steps, total=False):
    """How a job has spent its time. state and detail name the cause of its end."""

    detail: str
    replacedBy: str


class _Output(TypedDict):
    attempt: int
    time: str
    text: str


class Log(_Output, total=False):
    """The end of a failed attempt's output."""

    pod: str


class _Erased(TypedDict):
    changed: int  # jobs
    entries: int  # periodic entries
    keptEntries: list[str]  # those of the Producer's manifest, which stay


class Erasure(_Erased, total=False):
    """What erase_all has removed."""

    resultsUntil: str  # by then the results expire whose jobs the history lacks, and which no selection finds


class _Entry(TypedDict):
    name: str
    lane: str
    skipped: int


class _Run(TypedDict):
    id: str
    outcome: str  # succeeded, failed, dead, expired or canceled
    time: str


class RunOutcome(_Run, total=False):
    """What last happened to a run of a periodic entry."""

    reason: str


class Periodic(_Entry, total=False):
    """A periodic entry, as the producer sends it. running and waiting are the ids of its unfinished runs. Times are in RFC 3339."""

    cron: str
    timeZone: str
    every: str
    manifest: bool
    kind: str
    next: str
    running: str
    waiting: str
    lastOutcome: RunOutcome
    lastSuccess: str
    failingSince: str
    fault: str
    warning: str


class Held(TypedDict):
    """The numbers of unfinished and dead jobs in each state."""

    scheduled: int
    waiting: int
    running: int
    delayed: int
    dead: int


class Counts(Held, total=False):
    """The numbers of jobs in each state. Only a selection of finished jobs, or by tag alone, has confirmed and dropped."""

    confirmed: int
    dropped: int
    since: str  # jobs that have finished before this time are not counted


class Percentiles(TypedDict):
    """The median and the 95th percentile of some times, in seconds."""

    p50: float
    p95: float


class _Sums(TypedDict):
    confirmed: int
    dropped: int
    failures: int  # the failed attempts of these jobs


class StatsRow(_Sums, total=False):
    """The finished jobs that have the same time, kind, lane and revision, as far as they are grouped by these."""

    time: str
    kind: str
    lane: str
    revision: str
    waitingSeconds: Percentiles
    runningSeconds: Percentiles


class _Rows(TypedDict):
    rows: list[StatsRow]


class Stats(_Rows, total=False):
    """The sums of finished jobs. Those that have finished before since are missing."""

    since: str


class _Totals(Held):
    accepted: int
    confirmed: int
    rejected: int


class KindStatus(_Totals):
    """Counts the jobs of one kind in one lane. The kind is empty for the jobs without one."""

    kind: str


class _Lane(_Totals):
    name: str
    kinds: list[KindStatus]


class _Health(TypedDict, total=False):
    blocked: int
    dependent: int
    rateLimit: dict[str, Any]
    oldestSeconds: float
    failingJobs: int
    failingSeconds: float
    failingReason: str
    breakerTripped: bool
    breakerOpen: bool


class LaneStatus(_Lane, _Health, total=False):
    """One lane, as the producer sends it. An optional field is absent while it is false, zero or empty."""

    pools: list[str]
    aliases: list[str]
    dedicated: bool
    removed: bool
    noPool: bool
    paused: bool
    pausedByClient: bool
    pausedByManifest: bool
    concurrency: int


class Status(_Totals, _Health):
    """A producer's status, as the producer sends it. /v1/openapi.json describes further fields."""

    producer: str
    accepting: str  # "yes", or why new jobs are refused
    inFlight: int
    lanes: list[LaneStatus]
    workers: list[dict[str, Any]]


class WorkpullError(Exception):
    """A failed call. id names the job of a failed submission."""

    id: str | None = None


class RefusedError(WorkpullError):
    """The producer would refuse the same request again. job is set if the job's state is the cause."""

    # Pickle passes only the message, and then restores the attributes.
    def __init__(self, message: str, *, status: int = 0, error: str = "", wanted: str = "", job: JobInfo | None = None) -> None:
        super().__init__(message)
        self.status, self.error, self.wanted, self.job = status, error, wanted, job
        self.comparison: Comparison | None = None if status != 409 else "different" if not job else "same" if "known" in job else None


class IdTakenError(RefusedError):
    """The id belongs to other work: a job with another body, kind, group, unique_key, tag or after.

    The submitted job does not run, so give it a new id.
    """


class UnavailableError(WorkpullError):
    """The retries are used up. A submitted job may be accepted, so submit it again with the same id."""


class BatchError(WorkpullError):
    """Not every job has a receipt. outcomes has a receipt or an error for each job, in order and with its id."""

    def __init__(self, message: str, *, outcomes: Iterable[Receipt | WorkpullError] = ()) -> None:
        super().__init__(message)
        self.outcomes = list(outcomes)


def refusal(status: int, error: str, wanted: str, job: JobInfo | None = None) -> RefusedError:
    """Return the error for a refusal. A taken id is the only conflict that shows no job."""
    kind = IdTakenError if status == 409 and not job else RefusedError
    return kind(f"{error}; wanted {wanted}", status=status, error=error, wanted=wanted, job=job)


# Pickles and tracebacks have the public names, which every release knows.
for _class in (Job, Receipt, Result, JobOutcome, JobInfo, Progress, Periodic, RunOutcome, Counts, KindStatus, LaneStatus, Status,
               Stats, StatsRow, Step, Timeline, Log, Erasure,
               WorkpullError, RefusedError, IdTakenError, UnavailableError, BatchError):
    _class.__module__ = __package__ or __name__
