"""The values and errors of the clients' calls."""

import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any, Literal, TypedDict

Comparison = Literal["same", "different", "notCompared"]


@dataclass(frozen=True, kw_only=True)
class Job:
    """A job to submit, with either json or body. A datetime needs a zone. A timedelta counts from the job's arrival."""

    json: Any = ...  # None is JSON's null
    body: str | bytes | None = None
    id: str | None = None
    content_type: str | None = None
    headers: Mapping[str, str] | None = None
    run_at: datetime | timedelta | None = None
    deadline: datetime | timedelta | None = None
    timeout: timedelta | float | None = None  # of each attempt; a number is seconds
    max_attempts: int | None = None
    priority: Literal["high", "normal", "low"] | None = None
    group: str | None = None
    lane: str | None = None  # without it, the header kind decides


@dataclass(frozen=True, kw_only=True)
class Receipt:
    """An accepted job. known means that the id had the same job before the call."""

    id: str
    state: str
    known: bool = False
    warnings: tuple[str, ...] = ()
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
    deadline: str
    timeout: str
    maxAttempts: int
    priority: str
    group: str
    kind: str
    lane: str  # absent for the lane default
    worker: str
    pod: str
    result: str
    received: str
    accepted: str
    started: str
    due: str
    confirmed: str


class Counts(TypedDict):
    """The numbers of unfinished and dead jobs in each state."""

    scheduled: int
    waiting: int
    running: int
    delayed: int
    dead: int


class _Totals(Counts):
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
    noPool: bool
    paused: bool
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
    """The id belongs to other work: a job with another body, kind or group. The submitted job does not run, so give it a new id."""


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
for _class in (Job, Receipt, Result, JobInfo, Progress, Counts, KindStatus, LaneStatus, Status,
               WorkpullError, RefusedError, IdTakenError, UnavailableError, BatchError):
    _class.__module__ = __package__ or __name__
