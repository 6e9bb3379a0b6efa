"""Encodes jobs, alone and as the lines of batches."""

import base64
import copy
import re
import time
import uuid
from collections.abc import Iterator, Mapping
from typing import Any

from ._arguments import check_headers, check_id, check_value, format_duration, format_time, to_seconds
from ._json import encode
from ._types import Job, Receipt, WorkpullError, refusal

_BATCH_JOBS, _BATCH_BYTES = 1000, 512 << 10


class Submission:
    """A checked and encoded job, and what a call has learned about it."""

    def __init__(self, job: Job) -> None:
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
        self.id = new_job_id() if job.id is None else check_id(job.id)
        self.content_type = check_value("content_type", job.content_type or content_type)
        self.header = check_headers(job.headers)
        options = {
            "runAt": format_time("run_at", job.run_at),
            "deadline": format_time("deadline", job.deadline),
            "timeout": None if job.timeout is None else format_duration(to_seconds("timeout", job.timeout)),
            "maxAttempts": job.max_attempts,
            "priority": None if job.priority is None else check_value("priority", job.priority),
            "group": None if job.group is None else check_value("group", job.group),
            "lane": None if job.lane is None else check_value("lane", job.lane),
        }
        self.options: dict[str, Any] = {name: value for name, value in options.items() if value is not None}
        self.in_doubt = False  # an earlier request may have created the job
        self.outcome: Receipt | WorkpullError | None = None

    def headers(self) -> dict[str, str]:
        headers = {"workpull-" + re.sub("(?=[A-Z])", "-", name).lower(): str(value) for name, value in self.options.items()}
        headers |= {"workpull-header-" + name: value for name, value in self.header.items()}
        return headers | ({"content-type": self.content_type} if self.content_type else {})

    def line(self) -> bytes:
        body = base64.b64encode(self.body) if self.kind == "base64" else self.body
        fields = encode({"id": self.id, "contentType": self.content_type, "header": self.header, **self.options})
        return b'%s,"%s":%s}\n' % (fields[:-1], self.kind.encode(), body if self.kind == "json" else encode(body.decode()))

    def receipt(self, reply: Mapping[str, Any]) -> Receipt:
        if reply.get("known") and not reply.get("sameBody"):  # a producer accepts other work until it is upgraded
            raise refusal(409, f"the id {self.id!r} belongs to a job that is not shown to be the same work", "a new id for new work")
        known, warnings = bool(reply.get("known")) and not self.in_doubt, tuple(reply.get("warnings") or ())
        return Receipt(id=self.id, state=reply["state"], known=known, warnings=warnings, comparison="same" if known else None)

    def fail(self, error: WorkpullError) -> None:
        """Give the job a copy of the error, with its own id, unless it is decided."""
        if not self.outcome:
            self.outcome = own = copy.copy(error)
            own.__cause__, own.id = error.__cause__, self.id


def batches(jobs: list[Submission]) -> Iterator[dict[Submission, bytes]]:
    lines: dict[Submission, bytes] = {}
    size = 0
    for new in jobs:
        line = new.line()
        if lines and (len(lines) == _BATCH_JOBS or size + len(line) > _BATCH_BYTES):
            yield lines
            lines, size = {}, 0
        lines[new], size = line, size + len(line)
    if lines:
        yield lines


def new_job_id() -> str:
    """Returns a UUID of version 7. It begins with the time, which keeps the queue's index fast."""
    now = f"{time.time_ns() // 1_000_000:012x}"
    return f"{now[:8]}-{now[8:]}-7{str(uuid.uuid4())[15:]}"
