# mypy: allow-untyped-defs, allow-untyped-calls, no-check-untyped-defs
"""Tests batch handlers. CASES names the file of cases that all languages share."""

import asyncio
import json
import logging
import os
import sys
import threading
import time
import unittest
from unittest import mock

import workpull
from workpull import Broken, Dead, RunningJob, Snooze
from workpull.testing import cancel, run, run_async

logging.disable()


def scripted(jobs):
    bodies = [job.text for job in jobs]
    for body, error in {"raise": ValueError("bad input"), "doom": Dead("bad input"), "snooze": Snooze(1), "break": Broken("gone")}.items():
        if body in bodies:
            raise error
    if "none" in bodies or "short" in bodies:
        return None if "none" in bodies else [1]
    return [{"error": ValueError("bad input"), "dead": Dead("bad input")}.get(job.text, job.id) for job in jobs]


class Batches(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        asyncio.get_running_loop().set_debug(False)

    async def follow(self, case, is_async):
        bodies, calls = [body for body, (count, _) in case["jobs"].items() for _ in range(count)], []

        def plain(jobs):
            calls.append(len(jobs))
            return scripted(jobs)

        async def coroutine(jobs):
            return plain(jobs)

        handler = workpull.batched(size=case.get("size", len(bodies)), wait=case.get("wait", 3600), split=case.get("split", True),
                                   key=(lambda job: job.body) if "keyed" in case else None)(coroutine if is_async else plain)
        jobs = [RunningJob(id=str(n), body=body.encode(), last_attempt=body == "once") for n, body in enumerate(bodies)]
        for job, outcome in zip(jobs, await asyncio.gather(*(run_async(handler, job) for job in jobs)), strict=True):
            self.assertEqual(outcome.state, case["jobs"][job.text][1])
            if outcome.state == "confirmed":
                self.assertEqual(outcome.result.text, "" if job.text == "none" else job.id)
        self.assertEqual(len(calls), case.get("calls", len(calls)))

    async def test_shared_cases(self):
        with open(os.environ["CASES"]) as file:
            cases = json.load(file)["cases"]
        for case in cases:
            for is_async in False, True:
                with self.subTest(case["name"], is_async=is_async):
                    await self.follow(case, is_async)

    async def test_a_call_is_stopped_only_when_all_its_jobs_are(self):
        began, ended = threading.Event(), threading.Event()

        def plain(jobs):
            try:
                while jobs[0].id == "first":
                    began.set()
                    time.sleep(0.001)
            finally:
                ended.set()

        async def coroutine(jobs):
            try:
                began.set()
                await asyncio.sleep(3600 if jobs[0].id == "first" else 0)
            finally:
                ended.set()

        for function in plain, coroutine:
            began.clear()
            ended.clear()
            handler = workpull.batched(size=2, wait=3600)(function)
            jobs = [RunningJob(id=id) for id in ("first", "last", "waiting")]
            tasks = [asyncio.create_task(run_async(handler, job)) for job in jobs]
            await asyncio.to_thread(began.wait)
            for n in 2, 0, 1:
                self.assertFalse(ended.is_set())
                cancel(jobs[n])
                tasks[n].cancel()
                self.assertEqual((await tasks[n]).state, "canceled")
            self.assertTrue(ended.is_set())
            later = await asyncio.gather(*(run_async(handler, RunningJob()) for _ in range(2)))
            self.assertEqual([each.state for each in later], ["confirmed"] * 2)

    async def test_no_job_waits_for_a_function_that_hangs(self):
        began, returns = threading.Event(), threading.Event()
        handler, hung = workpull.batched(size=1)(lambda jobs: began.set() or returns.wait()), RunningJob()
        task = asyncio.create_task(run_async(handler, hung))
        await asyncio.to_thread(began.wait)
        cancel(hung)
        task.cancel()
        self.assertEqual((await run_async(handler, RunningJob())).state, "snoozed")
        returns.set()
        await task

    def test_a_size_above_the_concurrency_is_refused(self):
        with mock.patch.dict(os.environ, WORKPULL_CONCURRENCY="8"), self.assertRaisesRegex(ValueError, "concurrency of 32"):
            workpull.batched(size=16)

    def test_a_fatal_error_of_cuda_breaks_the_process(self):
        def state(error):
            def handler(job):
                raise error
            return run(handler, RunningJob()).state

        fatal = "CUDA error: device-side assert triggered\nCUDA kernel errors might be asynchronously reported at some other API call"
        self.assertEqual(state(RuntimeError(fatal)), "failed", "no library for GPUs is loaded")
        with mock.patch.dict(sys.modules, torch=sys):
            self.assertEqual(state(RuntimeError(fatal)), "broken")
            self.assertEqual(state(RuntimeError("CUDA out of memory. Tried to allocate 2.00 GiB")), "failed")
            self.assertEqual(state(ValueError(f"cannot parse the prompt {fatal!r}")), "failed")


unittest.main()
