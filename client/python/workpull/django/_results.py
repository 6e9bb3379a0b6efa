# mypy: disable-error-code="import, misc"
"""Translates between Django's TaskResult and what a producer knows of a job."""

from __future__ import annotations

import dataclasses
import hashlib
import re
import traceback
from datetime import datetime, timezone
from typing import Any

from django.conf import settings
from django.tasks import TaskResult, TaskResultStatus
from django.tasks.base import TaskError
from django.tasks.exceptions import TaskResultDoesNotExist

from .. import _json, _types
from .._client import Client
from .._handler import due_time
from .._mask import mask
from .._submission import new_job_id
from .._types import JobInfo, JobOutcome, RefusedError
from . import _declared

_ID = re.compile(r"([0-9a-f]{8})-([0-9a-f]{4})-[0-9a-f-]{22}-([0-9a-f]{16})([0-9a-f]{8})")
_REASON = re.compile(r"(?:\d{3}: )?(\w+(?:\.[\w<>]+)+):[^\n]*\n(.*)", re.DOTALL)  # as reason_of writes it, after the agent's status
_MAX_WITH_ARGUMENTS = 32 << 10  # bytes; a larger result lacks the arguments, so that they never displace the return value
_NOT_KEPT = "the Producer kept no results when the task ended"
_STATUSES = {"running": TaskResultStatus.RUNNING, "confirmed": TaskResultStatus.SUCCESSFUL, "dead": TaskResultStatus.FAILED,
             "dropped": TaskResultStatus.FAILED}


@dataclasses.dataclass(frozen=True)
class _Missing:
    """Takes the place of a return value that the producer does not have."""

    reason: str


class Result(TaskResult):
    """Does not pass a missing return value off as None."""

    __slots__ = ()

    @property
    def return_value(self) -> Any:
        if isinstance(value := super().return_value, _Missing):
            raise ValueError(f"Task succeeded, but its return value is not kept: {value.reason}")
        return value


def new_id(task: Any) -> str:
    """An id begins with its time, and ends with hashes of the task's path and queue. So the id alone finds the task and its Producer."""
    return f"{new_job_id()}-{_hash(task.module_path)}{_hash(task.queue_name)[:8]}"


def task_of(id: object, backend: Any) -> Any:
    if not isinstance(id, str) or not (match := _ID.fullmatch(id)):
        return None
    _declared.discover()
    path = next((each for each in _declared.paths() if _hash(each) == match[3]), None)
    queue = next((each for each in backend.queues if _hash(each)[:8] == match[4]), None)
    return _declared.find(path).using(backend=backend.alias, queue_name=queue) if path and (queue or not backend.queues) else None


def _hash(path: str) -> str:
    return hashlib.sha256(path.encode()).hexdigest()[:16]


def new(task: Any, id: str, args: Any, kwargs: Any) -> Any:
    match = _ID.fullmatch(id)
    time = datetime.fromtimestamp(int(match[1] + match[2], 16) / 1000, timezone.utc) if match else due_time(id)
    enqueued_at = time and _as_in_django(time)
    return Result(task=task, id=id, status=TaskResultStatus.READY, enqueued_at=enqueued_at, started_at=None, finished_at=None,
                  last_attempted_at=None, args=args, kwargs=kwargs, backend=task.backend, errors=[], worker_ids=[])


def update(result: Any, **fields: object) -> None:
    for name, value in fields.items():
        object.__setattr__(result, name, value)


def settings_of(task: Any) -> dict[str, Any]:
    return {"priority": task.priority, "queue_name": task.queue_name, "run_after": task.run_after and task.run_after.astimezone()}


def with_settings(task: Any, sent: dict[str, Any], backend: str) -> Any:
    """Undo settings_of."""
    given = {"backend": backend, "priority": sent.get("priority"), "queue_name": sent.get("queue_name"),
             "run_after": _time(sent.get("run_after"))}
    changes = {name: value for name, value in given.items() if value is not None and value != getattr(task, name)}
    return task.using(**changes) if changes else task  # a copy is validated again, which takes longer than a short task


def error_of(error: BaseException) -> Any:
    path = f"{type(error).__module__}.{type(error).__qualname__}"
    return TaskError(exception_class_path=path, traceback=mask("".join(traceback.format_exception(error))))


def reason_of(error: BaseException) -> str:
    """Describe a failure so that people can read it in a list of jobs, and of_job can restore it."""
    described = error_of(error)
    summary = traceback.format_exception_only(type(error), error)[0].partition(": ")[2].partition("\n")[0]
    return f"{described.exception_class_path}: {mask(summary)[:200]}\n{described.traceback}"


def stored(result: Any) -> _types.Result:
    """Return the job's result for a task that has returned."""
    kept = {"return_value": result._return_value, "errors": result.errors, "worker_ids": result.worker_ids,
            "started_at": result.started_at.astimezone(), "finished_at": result.finished_at.astimezone(), "path": result.task.module_path,
            **settings_of(result.task)}
    whole = _json.encode_result(kept | {"args": result.args, "kwargs": result.kwargs})
    return _types.Result(body=whole if len(whole) <= _MAX_WITH_ARGUMENTS else _json.encode_result(kept), content_type="application/json")


def of_job(task: Any, info: JobInfo, client: Client) -> Any:
    result, state, failures = new(task, info["id"], [], {}), info["state"], info.get("failures", [])
    pods = {each["attempt"]: each.get("pod") for each in failures} | {info.get("attempt", 1): info.get("pod")}
    attempts = info.get("attempt", 1) - (state not in ("running", "confirmed", "dead"))
    last_failed = failures[-1]["time"] if failures else None
    update(result, enqueued_at=result.enqueued_at or _time(info.get("accepted")))  # an id of with_options has no time
    update(result, status=_STATUSES.get(state, TaskResultStatus.READY), errors=[_error(each.get("reason", "")) for each in failures],
           worker_ids=[pods.get(n) or "unknown" for n in range(1, attempts + 1)],
           started_at=_time(failures[0].get("started", failures[0]["time"]) if failures else info.get("started")),
           last_attempted_at=_time(info.get("started") or last_failed),
           finished_at=_time(last_failed if state == "dead" else info.get("confirmed")))
    if state == "dropped":
        result.errors.append(_dropped(info.get("detail"), info.get("replacedBy")))
    if state == "confirmed":
        try:
            _restore(result, client.result(result.id).json())
        except RefusedError as error:
            if error.status not in (410, 501):
                raise
            if "result" not in info and "its result has expired" in str(error):  # only the history is left
                raise TaskResultDoesNotExist(f"the result of the task {result.id} has expired") from None
            update(result, _return_value=_Missing(str(error)))
        except ValueError:  # the body is empty
            update(result, _return_value=_Missing(_NOT_KEPT))
    return result


def of_outcome(task: Any, outcome: JobOutcome) -> Any:
    result = new(task, outcome.id, [], {})
    update(result, status=_STATUSES.get(outcome.state, TaskResultStatus.READY), errors=[_error(outcome.reason)] if outcome.reason else [])
    if outcome.state == "dropped":
        result.errors.append(_dropped(outcome.detail, outcome.replaced_by))
    elif outcome.body:
        _restore(result, outcome.json())
    elif outcome.state == "confirmed":
        update(result, _return_value=_Missing(outcome.result_error or _NOT_KEPT))
    return result


def _dropped(detail: str | None, replaced_by: str | None) -> Any:
    if replaced_by:
        return _error(f"the job was replaced by the job {replaced_by!r}, which has the same unique key")
    reasons = {"replaced": "the job was replaced by a later one with its unique key", "expired": "the job has expired",
               "canceled": "the job was canceled"}
    return _error(reasons.get(detail or "", "the job was canceled or dropped"))


def _restore(result: Any, kept: dict[str, Any]) -> None:
    update(result, task=with_settings(result.task, kept, result.backend), args=kept.get("args", []), kwargs=kept.get("kwargs", {}),
           status=TaskResultStatus.FAILED if kept["errors"] else TaskResultStatus.SUCCESSFUL, _return_value=kept["return_value"],
           errors=[TaskError(**each) for each in kept["errors"]], worker_ids=kept["worker_ids"], started_at=_time(kept["started_at"]),
           last_attempted_at=_time(kept["started_at"]), finished_at=_time(kept["finished_at"]))


def _error(reason: str) -> Any:
    """A failure without an exception, such as a crash or a time-out, becomes a WorkpullError."""
    match = _REASON.fullmatch(reason)
    return TaskError(exception_class_path=match[1] if match else "workpull.WorkpullError",
                     traceback=match[2].removesuffix("\n") + "\n" if match else reason)  # the agent trims a reason


def _time(text: str | None) -> datetime | None:
    return _as_in_django(datetime.fromisoformat(text)) if text else None


def _as_in_django(time: datetime) -> datetime:
    return time if settings.USE_TZ else time.astimezone().replace(tzinfo=None)
