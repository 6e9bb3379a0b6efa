"""Tests workpull.testing, and with it the encoder and the hook. cmd/kubectl-workpull/serve_test.go runs those behind an agent."""

import asyncio
import contextvars
import importlib
import logging
import pickle
import sys
import unittest
import urllib.request
from collections.abc import AsyncIterator, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import asynccontextmanager, contextmanager
from dataclasses import dataclass
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from typing import Any
from unittest import mock
from uuid import UUID

from workpull import BatchError, Client, Dead, IdTakenError, Job, RefusedError, RunningJob, Snooze, Unavailable, current_job, testing

EMPTY = Job(body="")
inside = contextvars.ContextVar("inside", default=False)
logging.getLogger("workpull").addHandler(logging.NullHandler())


@dataclass
class Order:
    id: UUID
    price: Decimal
    at: datetime
    opens: time
    wait: timedelta
    tags: set[str]


def returning(value: object) -> testing.Outcome:
    return testing.run(lambda _: value, EMPTY)


def raising(error: BaseException, **options: Any) -> testing.Outcome:
    def handle(_: RunningJob) -> None:
        raise error

    return testing.run(handle, EMPTY, **options)


class EncoderTest(unittest.TestCase):
    def test_a_body_arrives_as_it_was_sent(self) -> None:
        order = Order(UUID(int=7), Decimal("0.10"), datetime.now(timezone.utc), time(9, 30), -timedelta(days=2, microseconds=1), {"a"})

        def compare(_: RunningJob, body: Order) -> bool:
            return body == order

        outcome = testing.run(compare, Job(json=order))
        self.assertEqual(outcome.result and outcome.result.text, "true", outcome)

    def test_keys_and_undecodable_text_are_kept(self) -> None:
        for value, want in [({date(2030, 1, 2): [{UUID(int=0): 1, None: 2}]}, '{"2030-01-02":[{"%s":1,"null":2}]}' % UUID(int=0)),
                            ("a\udcff", "a\\udcff"), (timedelta(minutes=10), '"PT600S"'),
                            (set("edcba"), '["a","b","c","d","e"]'), ({1, "a"}, '["a",1]')]:
            result = returning(value).result
            self.assertEqual(result and result.text, want)

    def test_nan_is_null_in_a_result_and_refused_in_a_body(self) -> None:
        value = {"scores": (0.5, float("nan")), date.min: {float("-inf")}, "text": "NaN"}
        result = returning(value).result
        self.assertEqual(result and result.json(), {"scores": [0.5, None], "0001-01-01": [None], "text": "NaN"})
        self.assertRaisesRegex(ValueError, "float", testing.FakeClient().submit, Job(json=value))

    def test_what_json_lacks_costs_only_the_result(self) -> None:
        loop: list[object] = []
        loop.append({date.min: loop})
        for value, reason in [(object(), "type object"), ([b""], "type bytes"), (loop, "contains itself"),
                              ({(1, 2): 3}, "key of the type tuple"), ({date.min: 1, "0001-01-01": 2}, "two keys"),
                              ({1: 1, "1": 2}, "two keys"), ([(n for n in [1])], "generator")]:
            outcome = returning(value)
            self.assertEqual((outcome.state, outcome.result), ("confirmed", None))
            self.assertIn(reason, outcome.reason)
            self.assertRaisesRegex((TypeError, ValueError), reason, testing.FakeClient().submit, Job(json=value))


class RunTest(unittest.TestCase):
    def test_outcomes(self) -> None:
        for error, want in [(OSError(), ("failed", 0)), (Dead(), ("dead", 0)), (Snooze(60), ("snoozed", 60)),
                            (Unavailable(), ("unavailable", 5))]:
            outcome = raising(error)
            self.assertEqual((outcome.state, outcome.seconds, outcome.error), (*want, error))

    def test_progress(self) -> None:
        outcome = testing.run(lambda job: [job.set_progress(0.5, "half"), job.set_progress(1)], EMPTY)
        self.assertEqual(outcome.progress, [{"fraction": 0.5, "text": "half"}, {"fraction": 1}])

    def test_work_that_a_function_returns_is_done(self) -> None:
        async def one() -> int:
            return 1

        async def forget(_: RunningJob) -> object:
            return asyncio.gather(one())

        async def count(_: RunningJob) -> AsyncIterator[int]:
            yield 1

        for outcome in returning(n for n in [1]), returning(map(int, "1")), testing.run(forget, EMPTY), testing.run(count, EMPTY):
            self.assertEqual(outcome.result and outcome.result.json(), [1], outcome)
        self.assertEqual(returning(map(int, "x")).state, "failed")
        self.addCleanup((forgotten := one()).close)
        self.assertRegex((outcome := returning([forgotten])).state + outcome.reason, "^dead.*wanted an await")

    def test_a_hook_does_not_commit_an_attempt_that_does_not_count(self) -> None:
        committed = []

        @contextmanager
        def commit(_: RunningJob) -> Iterator[None]:
            yield
            committed.append(True)

        testing.cancel(job := RunningJob())
        self.assertEqual((testing.run(lambda job: job.canceled, job, around=commit).state, committed), ("canceled", []))

    def test_a_test_can_be_canceled(self) -> None:
        with self.assertRaises(asyncio.TimeoutError):
            asyncio.run(asyncio.wait_for(testing.run_async(lambda _: asyncio.sleep(3600), EMPTY), 0.01))

    def test_a_canceled_job(self) -> None:
        job = RunningJob()
        testing.cancel(job)
        self.assertEqual(testing.run(lambda job: job.canceled, job).state, "canceled")
        self.assertEqual(testing.run(lambda job: job.sleep(3600), job).state, "canceled")
        self.assertEqual(testing.run(lambda _: None, job).state, "confirmed")

    def test_the_hook_surrounds_an_async_function_and_its_log(self) -> None:
        seen = []

        @contextmanager
        def around(_: RunningJob) -> Iterator[None]:
            before = inside.set(True)
            try:
                yield
            finally:
                inside.reset(before)

        def note(_: object = None) -> bool:
            seen.append((inside.get(), (job := current_job()) and job.id))
            return True

        async def fail(_: RunningJob) -> None:
            await asyncio.sleep(0)
            raise OSError(note())

        logging.getLogger("workpull").addFilter(note)
        self.addCleanup(logging.getLogger("workpull").removeFilter, note)
        self.assertEqual(testing.run(fail, RunningJob(id="a"), around=around).state, "failed")
        self.assertEqual(asyncio.run(testing.run_async(fail, RunningJob(id="a"), around=around)).state, "failed")
        self.assertEqual((seen, current_job()), ([(True, "a")] * 4, None))

    def test_a_hook_that_fails_after_the_function_fails_the_attempt(self) -> None:
        @contextmanager
        def commit(_: RunningJob) -> Iterator[None]:
            yield
            raise OSError("no commit")

        self.assertIn("no commit", testing.run(lambda _: 1, EMPTY, around=commit).reason)

    def test_an_async_hook_is_refused(self) -> None:
        @asynccontextmanager
        async def around(_: RunningJob) -> AsyncIterator[None]:
            yield

        self.assertIn("wanted a context manager that is not async", raising(OSError(), around=around).reason)


class MeaningTest(unittest.TestCase):
    def test_another_copy_of_the_package(self) -> None:
        with mock.patch.dict(sys.modules):
            for name in [each for each in sys.modules if each.startswith("workpull")]:
                del sys.modules[name]
            other = importlib.import_module("workpull")
            errors = other.Dead(), other.Snooze(1), other.Unavailable()
        self.assertIsNot(other.Dead, Dead)
        self.assertEqual([raising(each).state for each in errors], ["dead", "snoozed", "unavailable"])

    if sys.version_info >= (3, 11):
        def test_a_group(self) -> None:
            def of(*members: Exception) -> tuple[str, int]:
                outcome = raising(ExceptionGroup("calls", members))  # noqa: F821
                return outcome.state, outcome.seconds

            self.assertEqual(of(Snooze(1), ExceptionGroup("inner", [Snooze(9), Snooze(2)])), ("snoozed", 9))  # noqa: F821
            self.assertEqual(of(Snooze(9), Unavailable(2)), ("unavailable", 2))
            self.assertEqual(of(Snooze(1), OSError()), ("failed", 0))
            self.assertEqual(of(OSError(), Snooze(1), Dead()), ("dead", 0))


class ReasonTest(unittest.TestCase):
    def test_a_failure_in_the_standard_library_has_the_handlers_line(self) -> None:
        def fetch(_: RunningJob) -> None:
            urllib.request.urlopen("nothing://")

        self.assertRegex(testing.run(fetch, EMPTY).reason, rf"^URLError: .*test_testing.py:{fetch.__code__.co_firstlineno + 1}\)$")

    def test_the_innermost_line_of_the_application_counts(self) -> None:
        shop, requests = "/venv/site-packages/shop/", "/usr/lib/python3/dist-packages/requests/api.py"
        for want, paths in {
            "mail.py": ["/app/tasks.py", requests, "/app/mail.py", requests, urllib.request.__file__, "<string>"],
            "tasks.py": [requests, "/app/tasks.py", testing.__file__],
            "installed.py": [shop + "tasks.py", shop + "installed.py", requests],
            "request.py": [urllib.request.__file__],
        }.items():
            handler = eval(compile("lambda job: 1 / 0", paths[-1], "eval"))
            for path in reversed(paths[:-1]):
                handler = eval(compile("lambda job: inner(job)", path, "eval"), {"inner": handler})
            self.assertEqual(testing.run(handler, EMPTY).reason, f"ZeroDivisionError: division by zero ({want}:1)")


class FakeClientTest(unittest.TestCase):
    def test_without_a_handler(self) -> None:
        client, job = testing.FakeClient(), Job(id="a", json={"at": date.min}, priority="low")
        self.assertFalse(client.submit(job).known)
        self.assertTrue(client.submit_many([job])[0].known)
        for other in Job(id="a", json=1), Job(id="a", json=job.json, headers={"kind": "b"}), Job(id="a", json=job.json, group="b"):
            self.assertRaises(IdTakenError, client.submit, other)
        self.assertEqual((client.submitted, client.jobs[0].json()), ([job], {"at": "0001-01-01"}))
        self.assertRaisesRegex(TimeoutError, "with a handler", client.result, "a")
        self.assertEqual(client.cancel("a"), "dropped")
        self.assertRaises(BatchError, client.submit_many, [job])
        self.assertRaisesRegex(RefusedError, "unknown", client.get, "b")

    def test_with_a_handler(self) -> None:
        async def count_down(job: RunningJob) -> float:
            if job.json():
                client.submit(Job(json=job.json() - 1))
            return float(2 / job.json())

        client = testing.FakeClient(count_down)
        fake = testing.FakeAsyncClient(client)
        self.assertEqual(asyncio.run(fake.result(asyncio.run(fake.submit(Job(json=2))).id)).json(), 1)
        self.assertEqual([each.state for each in client.run_all()], ["confirmed", "failed"])
        self.assertRaisesRegex(RefusedError, "is dead.*ZeroDivisionError", client.result, client.jobs[-1].id)

    def test_selections(self) -> None:
        client = testing.FakeClient()
        client.submit_many([Job(id="a1", body="", headers={"kind": "mail"}, lane="mails"), Job(id="a2", body=""), Job(id="b", body="")])
        self.assertEqual(list(client.list(kind="mail")), [{"id": "a1", "state": "waiting", "kind": "mail", "lane": "mails"}])
        self.assertRaisesRegex(RefusedError, "is waiting", client.reschedule, "b", timedelta(hours=1))
        self.assertEqual(client.cancel_all(lane="default", prefix="a"), 1)
        self.assertRaisesRegex(RefusedError, "is dropped", client.reschedule, "a2", timedelta(hours=1))
        self.assertEqual([each["id"] for each in client.list(state="dropped")], ["a2"])
        counts = asyncio.run(testing.FakeAsyncClient(client).count())
        self.assertEqual(counts, {"scheduled": 0, "waiting": 2, "running": 0, "delayed": 0, "dead": 0})

    def test_a_result_does_not_wait_for_its_time(self) -> None:
        client = testing.FakeClient(lambda job: job.json())
        self.assertEqual(client.result(client.submit(Job(json=1, run_at=timedelta(hours=1))).id).json(), 1)

    def test_joins(self) -> None:
        def handle(job: RunningJob) -> object:
            if job.after:
                return [each.json() if each.state == "confirmed" else each.state for each in client.outcomes(job.after)]
            if job.json():
                client.submit(Job(json=job.json() - 1, tag="t"))
            return 2 / job.json()

        def jobs() -> testing.FakeClient:
            new = testing.FakeClient(handle)
            new.submit_many([Job(json=2, tag="t"), Job(id="join", body="", after="t")])
            return new

        client = jobs()
        self.assertEqual(asyncio.run(testing.FakeAsyncClient(client).result("join")).json(), [1, 2, "dead"])
        client = jobs()
        self.assertEqual([each.state for each in client.run_all()], ["confirmed", "confirmed", "failed", "confirmed"])
        self.assertEqual([client.count(tag="t").get(state) for state in ("confirmed", "dead", "dropped")], [2, 1, 0])
        self.assertRaisesRegex(ValueError, "is dead, and has no result: ZeroDivisionError", list(client.outcomes("t"))[-1].json)
        self.assertEqual((client.redrive_all(tag="t"), len(client.run_all())), (1, 1))
        self.assertRaisesRegex(BatchError, "2 of 2", client.submit_many, [Job(id="join", json=1, tag="u"), Job(json=1, after="u")])

    def test_a_tag_names_its_job_in_another_thread(self) -> None:
        def handle(job: RunningJob) -> object:
            with ThreadPoolExecutor() as threads:
                if job.after:
                    return threads.submit(lambda: [each.id for each in client.outcomes(job.after)]).result()
                if job.id == "parent" and not repaired:
                    raise Dead("not yet")
                if job.id == "parent":
                    threads.submit(client.submit, Job(id="child", json=1, tag=job.tag)).result()
            self.assertIs(type(pickle.loads(pickle.dumps(job.tag))), str)
            return None

        client, repaired = testing.FakeClient(handle), False
        client.submit_many([Job(id="parent", json=1, tag="t"), Job(json=1, after="t")])
        client.run_all()
        repaired = True
        client.redrive_all(tag="t")
        self.assertEqual(client.result(client.submit(Job(json=1, after="t")).id).json(), ["parent", "child"])

    def test_periodic_entries(self) -> None:
        client = testing.FakeClient(lambda job: job.due and job.due.tzname())
        entry = client.schedule("sync", Job(headers={"kind": "sync"}), every=15)
        self.assertEqual(entry, {"name": "sync", "every": "15s", "kind": "sync", "lane": "default", "skipped": 0})
        self.assertEqual((list(client.list_periodic()), client.run_all()), ([entry], []))
        self.assertEqual(client.result(client.run_periodic("sync")).text, "UTC")
        waiting = client.run_periodic("sync")
        client.unschedule("sync")
        self.assertEqual(client.get(waiting)["state"], "dropped")
        self.assertRaisesRegex(RefusedError, "unknown", client.run_periodic, "sync")

    def test_the_due_time_is_in_the_id(self) -> None:
        for fraction, want in ("", 0), (".5", 500000), (".123456789", 123456):
            self.assertEqual(RunningJob(id=f"a:b@2027-03-01T01:00:00{fraction}Z").due, datetime(2027, 3, 1, 1, 0, 0, want, timezone.utc))
        for id in "", "ann@example.com", "a@2027-13-01T01:00:00Z", "2027-03-01T01:00:00Z":
            self.assertIsNone(RunningJob(id=id).due)

    def test_a_selection_never_loses_an_argument(self) -> None:
        for client in testing.FakeClient(), Client("http://127.0.0.1:1", retry_for=0):
            self.assertRaisesRegex(TypeError, "group must be a str", client.cancel_all, kind="mail", group=None)
            self.assertRaisesRegex(ValueError, "group is empty", client.cancel_all, kind="mail", group="")
            self.assertRaisesRegex(TypeError, "unknown argument 'queue'", client.cancel_all, kind="mail", queue="a")
            self.assertRaisesRegex(ValueError, "the selection is empty", client.cancel_all)


if __name__ == "__main__":
    unittest.main()
