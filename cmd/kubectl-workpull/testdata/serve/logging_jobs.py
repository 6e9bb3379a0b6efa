"""The handlers of job_logs_test.go. logging_jobs.mjs and logging_jobs.sh do the same."""
import asyncio
import logging
import os
import sys
import time

import workpull

logging.basicConfig(level=logging.INFO, format="%(message)s")
arrivals: "asyncio.Queue[str]" = asyncio.Queue()
shared: list["asyncio.Task[None]"] = []


def begin(job: workpull.RunningJob) -> str:
    """Return the file of the other job, which this one waits for."""
    logging.getLogger("shop").info("%s of %s opens postgres://app:hunter2@db/shop", job.id, job.group)
    logging.debug("hidden")
    assert job.submitted and job.submitted.tzinfo
    open(job.id, "w").close()
    return job.text


def end(job: workpull.RunningJob) -> None:
    job.log(job.id, "ends")
    if job.id == "crash":
        time.sleep(1)
        os._exit(3)
    raise RuntimeError("no disk")


def handle(job: workpull.RunningJob) -> None:
    other = begin(job)
    while not os.path.exists(other):
        time.sleep(0.01)
    end(job)


async def serve_all() -> None:
    while True:
        logging.info("the task of the first job sees %s", await arrivals.get())


async def end_in_a_task(job: workpull.RunningJob) -> None:
    await asyncio.to_thread(end, job)


async def handle_async(job: workpull.RunningJob) -> None:
    other = begin(job)
    if not shared:
        shared.append(asyncio.create_task(serve_all()))
    arrivals.put_nowait(job.id)
    while not os.path.exists(other):
        await asyncio.sleep(0.01)
    await asyncio.sleep(0.3)
    await asyncio.gather(end_in_a_task(job))


workpull.serve(handle_async if sys.argv[1:] else handle)
