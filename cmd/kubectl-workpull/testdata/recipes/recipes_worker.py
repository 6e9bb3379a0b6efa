"""The worker of recipes_test.go, which saves the manual's code beside it. A job dies while the file broken-KIND exists."""

import os
import time
from typing import Any
from unittest import mock

from workpull import Dead, Job, RunningJob, by_kind, serve

with mock.patch("workpull.serve"):
    import fan_out
import webhook


def hold(job: RunningJob) -> None:
    """Occupy a slot until a file has the job's id as its name."""
    while not os.path.exists(job.id):
        time.sleep(0.01)


def echo(job: RunningJob, body: Any) -> Any:
    return body


def nightly(job: RunningJob) -> int:
    """Submit three pages with a fixed tag, and their total. Return how many outcomes this run reads itself."""
    pages = [Job(id=f"{job.id}-{n}", json="two words", headers={"kind": "count"}, tag="night") for n in range(3)]
    fan_out.jobs.submit_many([*pages, Job(id=f"{job.id}-total", json={}, headers={"kind": "total"}, after="night")])
    return len(list(fan_out.jobs.outcomes("night")))


kinds = by_kind({"split": fan_out.split, "count": fan_out.count, "total": fan_out.total, "webhook": webhook.call_webhook,
                 "hold": hold, "nightly": nightly, "reindex": echo, "mail": echo, "sync": echo, "digest": lambda job: "sent"})


def handle(job: RunningJob) -> Any:
    kind = job.headers.get("kind", "")
    if os.path.exists(f"broken-{kind}"):
        raise Dead("it is broken")
    return kinds(job) if kind else job.json()


serve(handle)
