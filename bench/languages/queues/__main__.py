"""Puts a load on the job queue that BENCH_QUEUE names. ../driver.go describes the commands."""

import os
import sys
import time
from collections.abc import Iterator
from importlib import import_module
from itertools import count

from . import DIR

queue = import_module("." + os.environ["BENCH_QUEUE"], __package__)
CALL, SECONDS = os.environ["BENCH_CALL"], float(os.environ["BENCH_SECONDS"])
CALLERS, BATCH, JOBS = (int(os.environ["BENCH_" + name]) for name in ("CALLERS", "BATCH", "JOBS"))


class Load:
    """Numbers the jobs, gives each its payload, and counts those that are accepted."""

    def __init__(self) -> None:
        with open(DIR + "/payloads") as file:
            self.texts = file.read().split()
        self.numbers = count(0, BATCH)
        self.sent = [0] * CALLERS

    def text(self, n: int) -> str:
        return self.texts[n % len(self.texts)]

    def turns(self, caller: int, seconds: float, jobs: int) -> Iterator[int]:
        """Yield the number of each call's first job, until the time has passed and the caller has sent that many more jobs."""
        end, wanted = time.perf_counter() + seconds, self.sent[caller] + jobs
        while self.sent[caller] < wanted or time.perf_counter() < end:
            yield next(self.numbers)
            self.sent[caller] += BATCH

    def call(self, turns: Iterator[int]) -> None:
        for n in turns:
            if CALL == "many":
                queue.submit_many(n, [self.text(each) for each in range(n, n + BATCH)])
            elif CALL == "submit":
                queue.submit(n, self.text(n))
            elif queue.call(n, self.text(n)) != self.text(n):
                raise RuntimeError(f"the result of job {n} is not its payload")

    async def call_async(self, turns: Iterator[int]) -> None:
        for n in turns:
            await queue.submit_async(n, self.text(n))


def measure() -> None:
    import asyncio
    from concurrent.futures import ThreadPoolExecutor

    load, threads, loop = Load(), ThreadPoolExecutor(CALLERS), asyncio.new_event_loop()

    def run(seconds: float, jobs: int) -> None:
        turns = [load.turns(caller, seconds, jobs) for caller in range(CALLERS)]
        if CALL == "async":
            loop.run_until_complete(asyncio.gather(*(loop.create_task(load.call_async(each)) for each in turns)))
        elif CALLERS > 1:
            list(threads.map(load.call, turns))
        else:
            load.call(turns[0])

    run(SECONDS / 5, 1)
    warm = sum(load.sent)
    input("ready\n")
    begun = time.perf_counter()
    run(SECONDS, max(JOBS, 1))
    input(f"{sum(load.sent) - warm} {time.perf_counter() - begun}\n")
    print(sum(load.sent), flush=True)
    os._exit(0)  # some clients would warn of their open connections


match sys.argv[1]:
    case "measure":
        measure()
    case "fill":
        backlog = Load()
        backlog.call(backlog.turns(0, 0, JOBS))
    case "once":
        with open(DIR + "/payloads") as payloads:
            queue.submit(0, payloads.readline().strip())
    case "held":
        print(queue.held())
    case "work":
        queue.work()
