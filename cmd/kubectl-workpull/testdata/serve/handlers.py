"""The handlers of serve_test.go. With the argument "async" they are coroutines. handlers.mjs has the same kinds."""

from __future__ import annotations

import asyncio
import enum
import functools
import hashlib
import inspect
import multiprocessing
import os
import signal
import sys
import threading
import time
from array import array
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from types import MappingProxyType
from typing import Any, Literal

import workpull
from workpull import RunningJob

ASYNC = sys.argv[1:] == ["async"]
everyone = threading.Barrier(int(os.environ.get("WORKPULL_CONCURRENCY", 1)))


class Color(enum.Enum):
    RED = "red"


@dataclass
class Mail:
    to: str
    at: datetime | None = None
    color: Color = Color.RED
    form: Literal["text", "html"] = "text"
    replies: list[Mail] = field(default_factory=list)


class Model:
    """Has the methods of a pydantic model."""

    def model_dump(self, mode: str) -> object:
        return {"mode": mode}


def describe(job: RunningJob) -> object:
    return {"id": job.id, "attempt": job.attempt, "hasToken": job.token != "", "contentType": job.content_type,
            "headers": job.headers, "trace": job.trace, "sha256": hashlib.sha256(job.body).hexdigest()}


def throw(error: BaseException, _: RunningJob) -> None:
    raise error


def fail(_: RunningJob) -> None:
    raise TypeError("no café") from OSError("no water")


def snooze(job: RunningJob) -> None:
    raise workpull.Snooze(timedelta(hours=1))


def mail(_: RunningJob, body: Mail) -> object:
    return {"to": body.to}


class Copy:
    async def __call__(self, _: RunningJob, body: Mail) -> Mail:
        return body


def hang(job: RunningJob) -> None:
    try:
        print(job.id, "started")
        while True:
            time.sleep(3600 if threading.current_thread() is threading.main_thread() else 0.01)
    finally:
        print(job.id, "stopped")


async def hang_async(job: RunningJob) -> None:
    try:
        print(job.id, "started")
        await asyncio.sleep(3600)
    finally:
        print(job.id, "stopped")


def lock(job: RunningJob) -> None:
    """Is canceled while it takes a lock, and must give it back."""
    def slowly(word: str) -> None:
        time.sleep(0.05)
        print(job.id, word)

    def take() -> None:
        print(job.id, "started")
        while not job._cancellation.is_set():
            time.sleep(0.01)
        slowly("taken")
    take()
    try:
        pass
    finally:
        slowly("released")
    while True:
        time.sleep(0.01)


def ignore(job: RunningJob) -> str:
    """Notices the cancellation, and goes on until a file has the job's id."""
    job.canceled  # from here on, it is not interrupted
    print(job.id, "started")
    while not job.canceled and not os.path.exists(job.id):
        time.sleep(0.01)
    print(job.id, "noticed")
    while not os.path.exists(job.id):
        time.sleep(0.01)
    return "finished"


def progress(job: RunningJob) -> None:
    text = job.text.replace("\ufffd", "\udcff")
    for i in range(10_000):
        job.set_progress((i + 1) / 10_000, text)
    job.set_progress(50)
    while not os.path.exists(job.id):
        time.sleep(0.05)


def meet(_: RunningJob) -> None:
    everyone.wait()


def fork(job: RunningJob) -> object:
    child = multiprocessing.get_context("fork").Process(target=signal.pause)
    child.start()
    child.terminate()
    child.join()
    with multiprocessing.get_context("fork").Pool(1) as pool:
        return [child.exitcode, pool.apply(RunningJob.json, [job])]


async def exit_in_task(_: RunningJob) -> None:
    async def leave() -> None:
        sys.exit(3)
    await asyncio.create_task(leave())


def offloaded(function: Any) -> Any:
    return (lambda job: asyncio.to_thread(function, job)) if ASYNC else function


dispatch = workpull.by_kind({
    "describe": describe,
    "json": lambda job: job.json(),
    "text": lambda job: job.text,
    "bytes": lambda job: job.body,
    "image": lambda job: workpull.Result(body=job.body, content_type="image/png"),
    "common": lambda _: {"set": {1}, "map": MappingProxyType({"a": 1}), "floats": array("f", [0.5])},
    "model": lambda _: [Model()],
    "function": lambda _: fail,
    "nan": lambda _: [float("nan")],
    "fail": fail,
    "odd": lambda _: sys.exit(3),
    "dead": functools.partial(throw, workpull.Dead("no such user")),
    "silent": functools.partial(throw, workpull.Dead()),
    "snooze": snooze,
    "mail": mail,
    "copy": Copy(),
    "hang": hang_async if ASYNC else hang,
    "lock": lock,
    "ignore": offloaded(ignore),
    "progress": offloaded(progress),
    "meet": offloaded(meet),
    "crash": lambda job: os._exit(1) if job.attempt == 1 else "survived",
    "fork": fork,
    "exit-in-task": exit_in_task,
    "main": lambda _: threading.current_thread() is threading.main_thread(),
})


async def dispatch_async(job: RunningJob) -> object:
    value = dispatch(job)
    return await value if inspect.isawaitable(value) else value


print("running on python3", sys.version)
workpull.serve(dispatch_async if ASYNC else dispatch)
print("serve has returned")
