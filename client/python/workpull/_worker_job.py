"""Names the job whose handler makes a request. The producer then knows the set of a new job, and which sets a join reads."""

import os
from collections.abc import Iterable
from contextvars import ContextVar
from dataclasses import dataclass
from urllib.parse import quote

NO_JOB = "-"


@dataclass(slots=True)
class Caller:
    """A running job. Its id is empty once the attempt has ended, because a task can outlive it."""

    id: str
    tag: str
    after: str


caller: ContextVar[Caller | None] = ContextVar("workpull_caller", default=None)


class OwnTag(str):
    """A running job's tag, or the tag that it has waited for. It names that job in any thread or task that it is passed to."""

    of: Caller

    def __reduce__(self) -> tuple[type[str], tuple[str]]:
        return str, (str(self),)


def own_tag(tag: str, of: Caller) -> str:
    if not tag:
        return tag
    own = OwnTag(tag)
    own.of = of
    return own


def is_worker() -> bool:
    """Every handler's environment has one of the two variables."""
    return bool(os.environ.get("WORKPULL_CONCURRENCY") or os.environ.get("WORKPULL_JOB_ID"))


def _running(tag: str) -> Caller | None:
    """Return the job that uses a tag, or None in a program that is no worker."""
    if isinstance(tag, OwnTag) and tag.of.id:
        return tag.of
    if (own := caller.get()) or not is_worker():
        return own
    return Caller(*(os.environ.get("WORKPULL_JOB_" + name, "") for name in ("ID", "TAG", "AFTER")))


def submitter(tag: str) -> str:
    """Return the header's value for a job with a tag. It is empty in a worker that cannot tell its job."""
    if (own := _running(tag)) and not own.id:
        return ""
    return escape(own.id) if own and own.tag == tag.strip() else NO_JOB


def reader(tag: str, join: str | None) -> str:
    """Return the header's value for the outcomes of a tag."""
    if join is None:
        join = own.id if (own := _running(tag)) and isinstance(tag, str) and own.after == tag.strip() else ""
    if not isinstance(join, str):
        raise TypeError(f"join must be a job's id, not {type(join).__name__}")
    return escape(join)


def escape(id: str) -> str:
    return "%2D" if id == NO_JOB else quote(id, safe="")


def header(values: Iterable[str]) -> dict[str, str]:
    """Return the header of a request with these values. A job's name also suits the jobs of other tags."""
    value = max(values, key=lambda each: (each not in ("", NO_JOB), each), default="")
    return {"worker-job": value} if value else {}
