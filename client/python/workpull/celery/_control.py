# mypy: disable-error-code="import"
"""Answers Celery's remote control in the caller's process. It works with a pool at zero, which has no worker to ask."""

from __future__ import annotations

import hashlib
from collections import deque
from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime
from typing import Any

from celery.platforms import signals
from celery.utils.functional import maybe_list
from kombu import serialization
from kombu.matcher import match

from .._types import IdTakenError, Job, RefusedError, Status
from ._broker import Broker, refusal
from ._message import MAX_ATTEMPTS, QUEUE_HEADER, task_id_of

# The kinds of the jobs that are no tasks. While a revocation is unfinished, no job of its task starts.
REVOCATION, BEAT = "celery.revoke", "celery.beat"

_replies: dict[str, deque[dict[str, Any]]] = {}  # by their queue; kombu may collect them on another connection


def revocation_key(task_id: str) -> str:
    return f"{REVOCATION}:{hashlib.sha256(task_id.encode()).hexdigest()[:32]}"


def signal_id(job_id: str) -> str:
    """Return the id of the job whose group names the signal with which another job's task is to be terminated."""
    return f"{REVOCATION}:{job_id}"


def run(broker: Broker, message: dict[str, Any]) -> None:
    """This process has just serialized the command, so any format is safe. The replies have the same, as those of workers do."""
    content_type = message["content-type"]
    command = serialization.loads(message["body"], content_type, message["content-encoding"], accept={content_type})
    method, arguments = command["method"], command["arguments"]
    if method in ("revoke", "terminate"):
        ids = [str(each) for each in maybe_list(arguments["task_id"]) or ()]
        _revoke(broker, ids)
        if method == "terminate" or arguments.get("terminate"):
            _terminate(broker, set(ids), signals.signum(arguments.get("signal") or "TERM"))
    elif method not in ("ping", "active", "query_task"):
        raise refusal(f"the control command {method}", "revoke, terminate, ping, active, query_task or purge")
    if to := command.get("reply_to"):
        answers = ({node: _answer(method, arguments, tasks)} for node, tasks in _nodes(broker, command))
        _replies[f"{to['routing_key']}.{to['exchange']}"] = deque(
            {"content-type": content_type, "content-encoding": encoding, "body": body, "headers": {"ticket": command["ticket"]},
             "properties": {"delivery_tag": ""}}
            for _, encoding, body in (serialization.dumps(each, serialization.registry.type_to_name[content_type]) for each in answers))


def take_reply(queue: str) -> dict[str, Any] | None:
    if not (replies := _replies.get(queue)):
        _replies.pop(queue, None)
        return None
    return replies.popleft()


def _answer(method: str, arguments: dict[str, Any], tasks: list[dict[str, Any]]) -> object:
    if method == "query_task":
        return {task["id"]: ["active", task] for task in tasks if task["id"] in maybe_list(arguments["ids"])}
    return tasks if method == "active" else {"ok": "pong" if method == "ping" else "tasks flagged as revoked"}


def _nodes(broker: Broker, command: dict[str, Any]) -> Iterator[tuple[str, list[dict[str, Any]]]]:
    """Yield the pods that a command is for, with their running tasks. The Producer answers for pools at zero."""
    status, pods = broker.client.status(), dict[str, list[dict[str, Any]]]()
    for slot in status["workers"]:
        if not slot.get("suspended"):
            tasks = pods.setdefault(pod := str(slot.get("pod") or slot.get("host")), [])
            if (id := task_id_of(slot.get("running", ""))) and slot.get("kind") not in (REVOCATION, BEAT):
                tasks.append({"id": id, "name": slot.get("kind"), "type": slot.get("kind"), "hostname": f"celery@{pod}",
                              "time_start": _seconds(slot.get("started"))})
    nodes = {f"celery@{pod}": tasks for pod, tasks in pods.items()}
    if names := command.get("destination"):
        yield from ((name, pods[pod]) for name in names if (pod := name.rpartition("@")[2]) in pods)
    elif command.get("pattern") and command.get("matcher"):
        yield from ((name, tasks) for name, tasks in nodes.items() if match(name, command["pattern"], command["matcher"]))
    elif nodes:
        yield from nodes.items()
    elif not all(lane.get("noPool") for lane in status["lanes"]):
        yield f"workpull@{broker.host}", []


def _seconds(time: str | None) -> float | None:
    return datetime.fromisoformat(time[:19] + "+00:00").timestamp() if time else None


def _revocation(task_id: str, **options: Any) -> Job:
    return Job(kind=REVOCATION, body=task_id, priority="high", max_attempts=MAX_ATTEMPTS, **options)


def _revoke(broker: Broker, task_ids: list[str]) -> None:
    broker.client.submit_many([_revocation(each, unique_key=revocation_key(each)) for each in task_ids])


def _terminate(broker: Broker, task_ids: set[str], signal: int) -> None:
    for slot in broker.client.status()["workers"]:
        if (task_id := task_id_of(job_id := slot.get("running", ""))) in task_ids:
            if signal != signals.signum("TERM"):
                with suppress(IdTakenError):  # a job is canceled only once
                    broker.client.submit(_revocation(task_id, id=signal_id(job_id), group=str(int(signal))))
            try:
                broker.client.cancel(job_id)
            except RefusedError as error:
                if error.status != 409:  # it has just succeeded
                    raise


def _lane_of(status: Status, queue: str) -> str | None:
    return next((lane["name"] for lane in status["lanes"] if queue in (lane["name"], *lane.get("aliases", ()))), None)


def length(broker: Broker, queue: str) -> int:
    """Return the waiting jobs of a queue's lane. The counts of the status may lack a task that was just published."""
    return broker.client.count(lane=_lane_of(broker.client.status(), queue) or "default")["waiting"]


def purge(broker: Broker, queue: str) -> int:
    """Cancel the waiting tasks of a queue. A lane can have other jobs too, so this reads each one's header."""
    client, purged = broker.client, 0
    lane = _lane_of(client.status(), queue)
    for job in client.list(state="waiting", **({"lane": lane} if lane else {})):
        try:
            if job.get("kind") != BEAT and (client.like(job["id"]).headers or {}).get(QUEUE_HEADER) == queue:
                purged += client.get(job["id"])["state"] == "waiting" and client.cancel(job["id"]) == "dropped"
        except RefusedError as error:
            if error.status not in (404, 409, 410):  # it has ended meanwhile
                raise
    return purged
