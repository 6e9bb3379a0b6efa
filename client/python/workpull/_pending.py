"""Says what a job waits for. The words are those of the Go package internal/jobtext."""

import math
import re
from collections.abc import Mapping
from typing import Any

_WHY_WAITING = {
    "groupFull": "because its group is at its limit",
    "rateLimited": "because of the rate limit",
    "otherPod": "on a pod that has not failed it",
    "runsAlone": "on a worker without other jobs, because it was in two crashes",
    "heldBack": "until the workers have reported to the restarted producer",
    "childrenFirst": "behind the jobs that handlers have submitted into the full backlog",
    "shortOfTime": "behind later jobs, because it would probably miss its deadline",
    "shortOfMemory": "because failed jobs have used up the producer's memory",
    "queueStalled": "because the queue is full or too slow to store outcomes",
    "noRoom": "because the results of its tag have no more room",
    "laneResting": "because the jobs of its lane keep crashing or pausing workers",
    "lanePaused": "because its lane is paused",
    "slotsKept": "because the free slots are kept for another lane",
    "laneFull": "because its lane is at its limit",
    "noPool": "because no pool serves its lane",
    "keyRunning": "after another job with its unique key",
    "awaitsTag": "after the unfinished jobs of the tag that it waits for",
    "circuitOpen": "because no job succeeds and the circuit breaker holds back its retry",
}


def describe(id: str, job: Mapping[str, Any] | None) -> str:
    """Describe a job that has not ended, in one line that is safe to print. job is the producer's last answer, if there is one."""
    if not job:
        return f"the state of job {id!r} is unknown"
    parts = [f"job {id!r} is {job['state']}{_circumstances(job)}", *job.get("warnings", ())]
    if failures := job.get("failures") or job.get("reason") and [{"attempt": max(1, job.get("attempt", 1) - 1), "reason": job["reason"]}]:
        reason = failures[-1].get("reason", "").removeprefix("500: ")  # that status says only that the handler has failed
        parts.append(f"attempt {failures[-1]['attempt']} failed: {reason}".removesuffix(": "))
    return " ".join("".join(each if each.isprintable() else " " for each in "; ".join(parts)).split())


def _circumstances(job: Mapping[str, Any]) -> str:
    if progress := job.get("progress"):
        percent = math.floor(progress["fraction"] * 100 + 1e-9)  # 0.29 * 100 is below 29
        return f", at {percent}%: {progress.get('text', '')}".removesuffix(": ")
    if why := _WHY_WAITING.get(job.get("detail", "")):
        return f" {why}" if job["state"] == "delayed" else f" to run {why}"
    if job["state"] == "waiting":
        return " for a worker"
    if not (due := re.sub(r"\.\d+", "", job.get("due", ""))):
        return ""
    if job["state"] == "scheduled":
        return f" for {due}"
    return f" until {due}" + (", because its handler has snoozed it" if job.get("detail") == "snoozed" else "")
