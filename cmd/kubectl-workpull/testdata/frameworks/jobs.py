"""The functions of frameworks_test.go. jobs.mjs has the same kinds. A program that imports this module serves them."""

import asyncio
import logging
import multiprocessing
import os
import subprocess
import time
from concurrent.futures import ProcessPoolExecutor

import sentry_sdk

import workpull


def ffmpeg(job):
    """Return a command that never ends. Before that, report how many of them run."""
    output = os.path.abspath(job.id + ".wav")
    print(job.id, "finds", subprocess.run(["pgrep", "-c", "-f", output], capture_output=True, text=True).stdout.strip())
    return ["ffmpeg", "-nostdin", "-loglevel", "error", "-re", "-f", "lavfi", "-i", "anullsrc", "-y", output]


def before_try(job):
    subprocess.run(ffmpeg(job))
    try:
        print(job.id, "uploads half a file")
    finally:
        pass


def in_pool(job):
    with multiprocessing.get_context("fork").Pool(1) as pool:
        pool.map(subprocess.run, [ffmpeg(job)])


def in_pool_without_with(job):
    pool = multiprocessing.get_context("fork").Pool(2)
    try:
        pool.map(os.system, [" ".join(ffmpeg(job))])
    finally:
        pool.close()
        pool.join()


def as_orphan(job):
    multiprocessing.get_context("spawn").Process(target=os.system, args=[" ".join(ffmpeg(job)) + " &"]).start()
    hang_here(job)


async def in_executor(job):
    with ProcessPoolExecutor(1, multiprocessing.get_context("fork")) as pool:
        await asyncio.get_running_loop().run_in_executor(pool, subprocess.run, ffmpeg(job))


async def in_asyncio(job):
    await (await asyncio.create_subprocess_exec(*ffmpeg(job))).wait()


def fail(job):
    if job.text:
        sentry_sdk.set_user({"id": job.text})
    logging.info("about to fail")
    raise OSError("no water")


async def fail_async(job):
    await asyncio.sleep(0)
    fail(job)


def hang_here(job):
    while True:
        time.sleep(0.01)


kinds = {
    "run": lambda job: subprocess.run(ffmpeg(job), check=True),
    "shell": lambda job: subprocess.Popen(" ".join(ffmpeg(job)) + " | cat", shell=True, stdout=subprocess.PIPE).communicate(),
    "system": lambda job: os.system(" ".join(ffmpeg(job))),
    "before-try": before_try,
    "pool": in_pool,
    "open-pool": in_pool_without_with,
    "offloaded-pool": lambda job: asyncio.to_thread(in_pool, job),
    "executor": in_executor,
    "orphan": as_orphan,
    "async": in_asyncio,
    "fail": fail,
    "fail-async": fail_async,
    "hang": hang_here,
    "unencodable": lambda job: object(),
    "done": lambda job: None,
}
handler = workpull.by_kind(kinds)
