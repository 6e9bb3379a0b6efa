"""A Celery application that knows nothing of Workpull. frameworks_celery_test.go writes its settings."""

import logging
import os
import signal
import time
from pathlib import Path

from celery import Celery, Task, signals
from celery.exceptions import Reject, SoftTimeLimitExceeded
from kombu import Exchange, Queue

app = Celery("proj")
app.config_from_object("celeryconfig")
app.conf.update(
    accept_content=["json", "pickle"],
    task_routes={"proj.mail": {"queue": "mails"}},
    task_queues=[Queue("celery"), Queue("ranked", max_priority=10, routing_key="ranked"),
                 Queue("reports", Exchange("events", "topic"), routing_key="report.#")])
log = logging.getLogger(__name__)


def note(*words):
    with open("notes", "a") as file:
        file.write(" ".join(map(str, words)) + "\n")


@signals.task_revoked.connect
def on_revoked(request, terminated, expired, signum, **_):
    note("revoked", request.id, terminated, expired, signum and int(signum))


@signals.task_failure.connect
def on_failure(task_id, exception, **_):
    note("failure", task_id, type(exception).__name__)


@signals.before_task_publish.connect
def on_publish(sender, **_):
    if sender == "proj.tick":
        note("published tick")


class Noting(Task):
    def on_success(self, value, task_id, args, kwargs):
        note("base class", task_id, value)


@app.task(base=Noting)
def add(a, b):
    return a + b


@app.task
def total(numbers):
    return sum(numbers)


@app.task
def describe(value):
    return repr(value)[:200], len(repr(value))


@app.task(bind=True)
def mail(self):
    return self.request.delivery_info


@app.task
def say(*words):
    note(*words)
    return time.time()


@app.task
def tick(word):
    note("tick", word)


@app.task
def fail(word):
    print("printed", word)
    log.warning("logged %s with password=hunter2hunter2", word)
    time.sleep(0.2)
    raise ValueError(word)


@app.task(bind=True, autoretry_for=(KeyError,), max_retries=2, default_retry_delay=0.1)
def flaky(self, failures):
    note("try", self.request.id)
    if self.request.retries < failures:
        raise KeyError("again")
    return self.request.retries


@app.task(bind=True)
def replaced(self):
    return self.replace(add.s(20, 22))


@app.task
def on_error(request, error, traceback):
    note("errback", request.id, type(error).__name__)


def _hold(task):
    note("started", task.request.id, os.getpid(), os.getppid(), task.request.delivery_info["redelivered"])
    log.warning("holding %s", task.request.id)
    try:
        while not Path("go-" + task.request.id).exists():
            time.sleep(0.02)
    except SoftTimeLimitExceeded:
        return "soft"
    return "done"


@app.task(bind=True)
def hold(self):
    return _hold(self)


@app.task(bind=True, acks_late=True)
def hold_late(self):
    return _hold(self)


@app.task(bind=True)
def hold_after_retry(self):
    if self.request.retries:
        return "retried"
    self.retry(countdown=3600, throw=False)
    return _hold(self)


@app.task
def crash():
    log.warning("last words")
    os.kill(os.getpid(), signal.SIGKILL)


@app.task(bind=True, acks_late=True)
def requeue(self):
    if not self.request.delivery_info["redelivered"]:
        raise Reject("later", requeue=True)
    return "second"


@app.task(rate_limit="20/m")
def limited():
    return time.time()
