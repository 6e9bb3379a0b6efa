# mypy: disable-error-code="import"
"""Makes a job of kombu's message, and the reverse. The job's body is a line of JSON with the headers, and then the message's bytes."""

from __future__ import annotations

import hashlib
from contextvars import ContextVar
from datetime import datetime
from typing import Any, Literal

from celery import current_app
from celery.utils.time import maybe_iso8601, maybe_make_aware
from kombu.utils import json

from .._handler import RunningJob
from .._types import Job

QUEUE_HEADER = "celery-queue"
# Only the loss of a pod and a requeue use up attempts. A lower limit of the Producer would leave a caller waiting for a dead job.
MAX_ATTEMPTS = 25

# Set while a task is published that must be published only once, however often that is tried.
fixed_suffix: ContextVar[str] = ContextVar("workpull_suffix", default="")


def prefix_of(task_id: str) -> str:
    """Return what the ids of a task's jobs begin with. A retry and a replacement publish other work under the task's id."""
    return f"{task_id}:"


def task_id_of(job_id: str) -> str:
    return job_id.rpartition(":")[0]


def successor_of(job_id: str) -> str:
    """Return the id of the retry or the replacement that a job's task publishes. A later run can thus tell whether it has."""
    return prefix_of(task_id_of(job_id)) + hashlib.sha256(job_id.encode()).hexdigest()[:8]


def eta_of(headers: dict[str, Any]) -> datetime | None:
    eta: datetime | None = maybe_iso8601(headers.get("eta"))
    return maybe_make_aware(eta, current_app.timezone) if eta and not eta.tzinfo else eta


def to_job(message: dict[str, Any], queue: str, priority: Literal["high", "normal", "low"], id: str) -> Job:
    headers, body = message["headers"], message["body"]
    envelope = json.dumps({name: value for name, value in message.items() if name != "body"})
    return Job(id=id, kind=headers["task"], headers={QUEUE_HEADER: queue}, run_at=eta_of(headers), max_attempts=MAX_ATTEMPTS,
               body=f"{envelope}\n{body}" if isinstance(body, str) else b"%s\n%s" % (envelope.encode(), body),
               priority=None if priority == "normal" else priority)


def of_job(job: RunningJob) -> dict[str, Any]:
    """Raise a ValueError if the job is no task."""
    envelope, _, body = job.body.partition(b"\n")
    try:
        message: dict[str, Any] = json.loads(envelope)
        if not isinstance(message["headers"]["task"], str) or "id" not in message["headers"]:
            raise TypeError
        message["properties"]["delivery_info"]["redelivered"] = False
    except (KeyError, TypeError, ValueError):
        raise ValueError("the body is no message of Celery; wanted a task that the application has published") from None
    return message | {"body": body}
