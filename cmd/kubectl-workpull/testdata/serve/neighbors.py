"""The handlers of serve_neighbors_test.go. neighbors.mjs has the same kinds."""

from __future__ import annotations

import asyncio
import contextvars
import decimal
import os
import queue
import subprocess
import threading
import time
from concurrent.futures import Future, ThreadPoolExecutor

import workpull
from workpull import RunningJob

tenant = contextvars.ContextVar("tenant", default="nobody")
conversions: queue.SimpleQueue[tuple[str, Future[str]]] = queue.SimpleQueue()
executor = ThreadPoolExecutor()
decimal.getcontext().prec = 7


def remember(job: RunningJob) -> object:
    if job.text:
        tenant.set(job.text)
        decimal.getcontext().prec = 3
    return tenant.get() if job.text or decimal.getcontext().prec == 7 else "another precision"


def convert(id: str) -> str:
    """Ignores the exit code of its process, which runs until a file has the job's id."""
    script = f"echo {id} converts >&2; until [ -e {id} ]; do sleep 0.05; done; printf whole"
    return subprocess.run(["sh", "-c", script], stdout=subprocess.PIPE, text=True).stdout or "half"


def convert_twice() -> None:
    for _ in range(2):
        id, converted = conversions.get()
        converted.set_result(convert(id))


def share(job: RunningJob) -> None:
    if job.text == "executor":
        executor.submit(convert_twice)
    else:
        threading.Thread(target=convert_twice, daemon=True).start()
    job.sleep(3600)


async def share_async(_: RunningJob) -> None:
    async def convert_for_all() -> None:
        for _ in range(2):
            id, converted = await asyncio.to_thread(conversions.get)
            converted.set_result(await asyncio.to_thread(convert, id))

    await asyncio.shield(asyncio.create_task(convert_for_all()))


def borrow(job: RunningJob) -> str:
    conversions.put((job.id, converted := Future[str]()))
    return converted.result()


def own(job: RunningJob) -> str:
    with ThreadPoolExecutor() as threads:
        return threads.submit(convert, job.id).result()


async def own_async(job: RunningJob) -> None:
    async def run() -> None:
        await (await asyncio.create_subprocess_exec("sh", "-c", f"echo {job.id} converts; exec sleep 600")).wait()

    await asyncio.gather(run())


def wait(job: RunningJob) -> None:
    print(job.id, "started")
    while not os.path.exists(job.id):
        time.sleep(0.01)


def leave_a_thread(_: RunningJob) -> None:
    def finish() -> None:
        while threading.main_thread().is_alive():
            time.sleep(0.01)
        time.sleep(0.1)
        print("the job's thread has finished")

    threading.Thread(target=finish).start()


workpull.serve(workpull.by_kind({"remember": remember, "share": share, "borrow": borrow, "own": own, "own-async": own_async, "wait": wait,
                                 "share-async": share_async, "thread": leave_a_thread}))
