"""The handlers of serve_test.go. With the argument "async" they are coroutines. handlers.mjs has the same kinds."""

from __future__ import annotations

import asyncio
import contextvars
import enum
import functools
import hashlib
import inspect
import multiprocessing
import os
import signal
import subprocess
import sys
import threading
import time
from array import array
from collections.abc import Iterator
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from types import MappingProxyType
from typing import Any, Literal

import workpull
from workpull import RunningJob

ASYNC = sys.argv[1:] == ["async"]
everyone = threading.Barrier(int(os.environ.get("WORKPULL_CONCURRENCY", 1)))
hook_of = contextvars.ContextVar("hook_of", default="")
shared_pool = ProcessPoolExecutor(1, multiprocessing.get_context("fork"))  # starts its process in the first job that uses it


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


def wait_for_file(job: RunningJob) -> None:
    print(job.id, "started")
    while not os.path.exists(job.id):
        time.sleep(0.01)


def late(job: RunningJob) -> str:
    """Outlasts its time-out where it is not interrupted."""
    try:
        return "finished"
    finally:
        wait_for_file(job)


@functools.cache
def first_jobs_pool() -> ProcessPoolExecutor:
    pool = ProcessPoolExecutor(1, multiprocessing.get_context("fork"))
    return pool


def spawn(job: RunningJob) -> None:
    def start(fate: str, how: str, script: str = "echo $$; exec sleep 600", **options: Any) -> subprocess.Popen[str]:
        process = subprocess.Popen(["sh", "-c", script], stdout=subprocess.PIPE, text=True, **options)
        assert process.stdout
        print(f"process {int(process.stdout.readline())} {fate}: {how}")
        return process

    start("ends", "a grandchild without variables", "env -i sleep 600 & echo $!; wait")
    start("ends", "in a session of its own", start_new_session=True)
    if sys.platform == "linux":
        start("ends", "an orphan", "sleep 600 & echo $!").wait()
    with ThreadPoolExecutor() as threads:
        threads.submit(start, "ends", "from a thread").result()
    forked = multiprocessing.get_context("fork").Process(target=signal.pause)
    forked.start()
    print(f"process {forked.pid} ends: multiprocessing")
    print(f"process {shared_pool.submit(os.getpid).result()} stays: a shared pool")
    print(f"process {first_jobs_pool().submit(os.getpid).result()} stays: a pool that a job has created for all")
    own_pool = ProcessPoolExecutor(1, multiprocessing.get_context("fork"))
    print(f"process {own_pool.submit(os.getpid).result()} ends: the job's own pool")
    if sys.platform == "linux":
        orphan = own_pool.submit(subprocess.getoutput, "sleep 600 >/dev/null 2>&1 & echo $!").result()
        print(f"process {orphan} ends: an orphan of that pool")
    workpull.outside_job(start, "stays", "outside_job", "echo $$; exec cat", stdin=os.pipe()[0])
    try:
        waited = start("ends", "the job waits for it", "trap '' TERM; echo $$; exec sleep 600" if ASYNC else "echo $$; exec sleep 600")
        print(job.id, "started")
        waited.wait()
    finally:
        subprocess.run(["sh", "-c", f"sleep 0.3; echo {job.id} has cleaned up"])


def last(job: RunningJob) -> object:
    if not job.last_attempt:
        raise OSError
    return {"attempt": job.attempt}


def generator(_: RunningJob) -> Iterator[int]:
    yield 1


def hooked(_: RunningJob) -> object:
    return [hook_of.get(), (job := workpull.current_job()) and job.id]


async def hooked_async(job: RunningJob) -> object:
    await asyncio.sleep(0)
    return hooked(job)


@contextmanager
def hook(job: RunningJob) -> Iterator[None]:
    before = hook_of.set(job.id)
    try:
        yield
    except TypeError:
        if job.headers.get("hook") == "replace":
            raise workpull.Dead("by the hook")
        if job.headers.get("hook") != "hide":
            raise
    finally:
        hook_of.reset(before)  # fails in another context


def unavailable(_: RunningJob) -> None:
    raise workpull.Unavailable(7) from OSError("the database is down")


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
    "late": late,
    "spawn": offloaded(spawn),
    "last": last,
    "generator": generator,
    "hooked": hooked,
    "hooked-async": hooked_async,
    "unavailable": unavailable,
    "exit-in-task": exit_in_task,
    "main": lambda _: threading.current_thread() is threading.main_thread(),
})


async def dispatch_async(job: RunningJob) -> object:
    value = dispatch(job)
    return await value if inspect.isawaitable(value) else value


print("running on python3", sys.version)
signal.signal(signal.SIGTERM, lambda *_: print("the earlier handler of SIGTERM has run"))
workpull.serve(dispatch_async if ASYNC else dispatch, around=hook)
print("serve has returned")
