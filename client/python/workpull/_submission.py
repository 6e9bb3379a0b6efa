"""Encodes jobs, alone and as the lines of batches."""

import base64
import copy
import dataclasses
import os
import re
import time
from collections.abc import Iterator, Mapping
from datetime import datetime, timedelta
from typing import Any

from . import _worker_job
from ._arguments import check_headers, check_new_id, check_value, format_duration, format_time, to_seconds
from ._json import encode
from ._types import Job, Receipt, RefusedError, WorkpullError, refusal

_BATCH_JOBS, _BATCH_BYTES = 1000, 512 << 10
_FINISHED = "the id belongs to a job that has finished, so nothing runs; wanted a new id for each run, or a unique key in its place"
_NOT_IN_ENTRY = {"id": "each run gets its own", "run_at": "cron or every gives the times", "unique_key": "its runs have one already"}


class Submission:
    """A checked and encoded job, and what a call has learned about it."""

    def __init__(self, job: Job, trace: dict[str, str] | None = None) -> None:
        if not isinstance(job, Job):
            raise TypeError(f"a job must be a workpull.Job, not {type(job).__name__}")
        if (job.json is ...) == (job.body is None):
            raise ValueError("a job needs exactly one of json and body")
        if job.body is None:
            self.kind, self.body, content_type = "json", encode(job.json), "application/json"
        elif isinstance(job.body, str):
            self.kind, self.body, content_type = "text", job.body.encode(), "text/plain; charset=utf-8"
        elif isinstance(job.body, (bytes, bytearray, memoryview)):
            self.kind, self.body, content_type = "base64", bytes(job.body), ""
        else:
            raise TypeError("body must be str or bytes; use json for other values")
        if job.max_attempts is not None and type(job.max_attempts) is not int:
            raise TypeError("max_attempts must be an int")
        self.id = new_job_id() if job.id is None else check_new_id(job.id)
        self.content_type = check_value("content_type", job.content_type or content_type)
        self.header = check_headers(job.headers)
        if job.kind is not None and (not (kind := check_value("kind", job.kind)) or self.header.setdefault("kind", kind) != kind):
            raise ValueError(f"the kind is {job.kind!r:.100}; wanted one that is not empty, and no other in the headers")
        options = {
            "runAt": format_time("run_at", job.run_at),
            "startBy": format_time("start_by", job.start_by),
            "deadline": format_time("deadline", job.deadline),
            "timeout": None if job.timeout is None else format_duration(to_seconds("timeout", job.timeout)),
            "maxAttempts": job.max_attempts,
            "priority": None if job.priority is None else check_value("priority", job.priority),
            "group": None if job.group is None else check_value("group", job.group),
            "lane": None if job.lane is None else check_value("lane", job.lane),
            "uniqueKey": None if job.unique_key is None else check_value("unique_key", job.unique_key),
            "tag": None if job.tag is None else check_value("tag", job.tag),
            "after": None if job.after is None else check_value("after", job.after),
        }
        self.options: dict[str, Any] = {name: value for name, value in options.items() if value is not None}
        self.trace = trace or {}  # the headers of the caller's span
        self.worker_job = _worker_job.submitter(job.tag) if job.tag else ""
        self.in_doubt = False  # an earlier request may have created the job
        self.outcome: Receipt | WorkpullError | None = None

    def headers(self) -> dict[str, str]:
        headers = {"workpull-" + re.sub("(?=[A-Z])", "-", name).lower(): str(value) for name, value in self.options.items()}
        headers |= {"workpull-header-" + name: value for name, value in self.header.items()}
        if self.content_type:
            headers["content-type"] = self.content_type
        return headers | self.trace | _worker_job.header([self.worker_job])

    def line(self) -> bytes:
        return self.encoded({"id": self.id})

    def encoded(self, own: Mapping[str, str]) -> bytes:
        """Return one line of JSON with the job's body, headers and options, and with some further fields."""
        fields = encode({**own, "contentType": self.content_type, "header": self.header, **self.options})[:-1]
        if self.kind == "base64":
            return b'%s,"base64":"%s"}\n' % (fields, base64.b64encode(self.body))
        return b'%s,"%s":%s}\n' % (fields, self.kind.encode(), self.body if self.kind == "json" else encode(self.body.decode()))

    def receipt(self, reply: Mapping[str, Any]) -> Receipt:
        known, warnings = bool(reply.get("known")) and not self.in_doubt, tuple(reply.get("warnings") or ())
        if known and reply["state"] in ("confirmed", "dropped", "dead"):
            warnings += (_FINISHED,)
        return Receipt(id=self.id, state=reply["state"], known=known, warnings=warnings, replaced=reply.get("replaced"),
                       kept=reply.get("kept"), comparison="same" if known else None)

    @property
    def missing(self) -> bool:
        """Whether the job is refused. A refusal that shows the job does not count, because that job exists and has ended."""
        return isinstance(self.outcome, WorkpullError) and not (isinstance(self.outcome, RefusedError) and self.outcome.job)

    def fail(self, error: WorkpullError) -> None:
        """Give the job a copy of the error, with its own id, unless it is decided."""
        if not self.outcome:
            self.outcome = own = copy.copy(error)
            own.__cause__, own.id = error.__cause__, self.id


def batches(jobs: list[Submission]) -> Iterator[dict[Submission, bytes]]:
    """Divide jobs into batches. The caller decides all jobs of a batch before it takes the next.

    A job shares no batch with an earlier one that has its unique key or the tag that it waits for, because that one may have to be
    sent again. A job that waits for the tag of a refused one is refused here.
    """
    batch, refused_tags = _Batch(), set[str]()
    for new in jobs:
        line = new.line()
        if not batch.takes(new, line):
            yield batch.lines
            refused_tags |= {each.options["tag"] for each in batch.lines if each.missing and "tag" in each.options}
            batch = _Batch()
        if (after := new.options.get("after")) not in refused_tags:
            batch.add(new, line)
            continue
        new.fail(join_refusal(after))
        if "tag" in new.options:
            refused_tags.add(new.options["tag"])
    if batch.lines:
        yield batch.lines


def join_refusal(tag: str | None) -> RefusedError:
    return refusal(400, f"the job waits for the tag {tag!r}, and an earlier job with that tag was refused",
                   "this job again, after all jobs with that tag are accepted")


class _Batch:
    def __init__(self) -> None:
        self.lines: dict[Submission, bytes] = {}
        self._size = 0
        self._keys: set[str | None] = set()
        self._tags: set[str | None] = set()

    def takes(self, new: Submission, line: bytes) -> bool:
        depends = new.options.get("uniqueKey", "") in self._keys or new.options.get("after", "") in self._tags
        return not self.lines or not depends and len(self.lines) < _BATCH_JOBS and self._size + len(line) <= _BATCH_BYTES

    def add(self, new: Submission, line: bytes) -> None:
        self.lines[new], self._size = line, self._size + len(line)
        self._keys.add(new.options.get("uniqueKey"))
        self._tags.add(new.options.get("tag"))


def entry_of(job: Job, cron: str | None, every: float | timedelta | None, time_zone: str | None) -> bytes:
    """Return the body of the request that stores a periodic entry."""
    new = Submission(with_body(job))
    if (cron is None) == (every is None):
        raise ValueError("a periodic entry needs exactly one of cron and every")
    for name, why in _NOT_IN_ENTRY.items():
        if getattr(job, name) is not None:
            raise ValueError(f"the job of a periodic entry has the option {name}; wanted none, because {why}")
    for name in "start_by", "deadline":
        if isinstance(getattr(job, name), datetime):
            raise ValueError(f"the {name} of a periodic entry is a datetime; wanted a timedelta, which counts from each due time")
    schedule = {"cron": None if cron is None else check_value("cron", cron),
                "every": None if every is None else format_duration(to_seconds("every", every)),
                "timeZone": None if time_zone is None else check_value("time_zone", time_zone)}
    return new.encoded({name: value for name, value in schedule.items() if value is not None})


def with_body(job: Job) -> Job:
    """Give the job of a periodic entry an empty body if it has none."""
    return dataclasses.replace(job, body=b"") if isinstance(job, Job) and job.json is ... and job.body is None else job


def new_job_id() -> str:
    """Returns a UUID of version 7. It begins with the time, which keeps the queue's index fast."""
    now, rest = f"{time.time_ns() // 1_000_000:012x}", os.urandom(10)
    digits = rest.hex()
    return f"{now[:8]}-{now[8:]}-7{digits[:3]}-{'89ab'[rest[9] % 4]}{digits[3:6]}-{digits[6:18]}"
