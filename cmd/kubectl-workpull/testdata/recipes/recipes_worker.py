"""The worker of recipes_test.go, which saves the manual's code beside it. A job dies while the file broken-KIND exists."""

import os
import time
from typing import Any

from workpull import Dead, RunningJob, by_kind, serve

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
    pages = [fan_out.count.with_options(id=f"{job.id}-{n}", tag="night").job("two words") for n in range(3)]
    fan_out.tasks.client.submit_many([*pages, fan_out.total.with_options(id=f"{job.id}-total", after="night").job()])
    return len(list(fan_out.tasks.client.outcomes("night")))


kinds = by_kind({**fan_out.tasks.kinds, "webhook": webhook.call_webhook,
                 "hold": hold, "nightly": nightly, "reindex": echo, "mail": echo, "sync": echo, "digest": lambda job: "sent"})


def handle(job: RunningJob) -> Any:
    if os.path.exists(f"broken-{job.kind}"):
        raise Dead("it is broken")
    return kinds(job) if job.kind else job.json()


serve(handle)
