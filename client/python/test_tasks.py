"""Tests Tasks with a FakeClient. cmd/kubectl-workpull/guides_test.go runs tasks in local mode."""

from __future__ import annotations

import asyncio
import dataclasses
import functools
import inspect
import logging
import os
import pickle
import unittest
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from enum import Enum
from typing import Any
from unittest import mock
from uuid import UUID

from workpull import Client, Dead, Job, RefusedError, Result, RunningJob, Tasks, by_kind, testing

logging.getLogger("workpull").addHandler(logging.NullHandler())
tasks = Tasks()
NOON = datetime(2027, 3, 1, 12, tzinfo=timezone.utc)


@tasks.task(max_attempts=3, headers={"team": "a"})
def resize(path: str, width: int = 100) -> Size:
    """Makes a picture smaller."""
    if not path:
        raise Dead("no path")
    return Size(width, NOON, Decimal("10.50"))


@dataclass
class Size:
    width: int
    at: datetime
    price: Decimal


@dataclass
class Cube(Size):
    depth: int = 0


@dataclass
class Doubled:
    n: int

    def __post_init__(self) -> None:
        self.n *= 2


apart = Tasks()


@functools.cache
@apart.task
def wrapped() -> None:
    pass


class Color(Enum):
    RED = 1


@tasks.task(kind="pictures.total")
async def total(tag: str) -> int:
    return sum(resize.value_of(each).width for each in tasks.client.outcomes(tag) if each.state == "confirmed")


def echo_of(hint: object) -> Any:
    def echo(value: Any) -> Any:
        return value

    echo.__annotations__ = {} if hint is Any else {"value": hint, "return": hint}
    own = Tasks()
    own.client = testing.FakeClient(own)
    return own.task(echo)


class TasksTest(unittest.TestCase):
    def setUp(self) -> None:
        self.client = tasks.client = testing.FakeClient(tasks)

    def test_a_call_has_its_arguments_by_name_and_returns_its_type(self) -> None:
        self.assertEqual(resize.submit("a.png", width=3).result(), Size(3, NOON, Decimal("10.50")))
        job, = self.client.jobs
        self.assertEqual((job.kind, job.json(), job.headers["team"]), ("resize", {"path": "a.png", "width": 3}, "a"))
        self.assertEqual(self.client.submitted[0].max_attempts, 3)

    def test_a_task_is_still_its_function(self) -> None:
        self.assertEqual((resize("a").width, resize.__doc__, asyncio.run(total("t"))), (100, "Makes a picture smaller.", 0))
        self.assertEqual(list(inspect.signature(resize).parameters), ["path", "width"])
        self.assertRaisesRegex(RuntimeError, "no job is running", lambda: tasks.running)
        self.assertIs(pickle.loads(pickle.dumps(resize)), resize)
        self.assertEqual(self.client.jobs, [])

    def test_values_arrive_as_they_were_sent(self) -> None:
        cases: Any = ((str | None, ["", None, "é", "null"]), (float, [0.1, 1e300]), (Decimal, [Decimal("99999999999999.99")]),
                      (tuple[int, UUID], [(1, UUID(int=7))]), (set[Color], [{Color.RED}]), (timedelta, [timedelta(-1, 1)]),
                      (dict[str, Size], [{"a": Size(1, NOON, Decimal(2))}]), (bool, [False]), (list[int], [[]]),
                      (Any, [0, "", None, {"a": [1.5, None, True]}, 2**70]))
        for hint, values in cases:
            for value in values:
                with self.subTest(hint=hint, value=value):
                    back = echo_of(hint).submit(value).result()
                    self.assertEqual((back, type(back)), (value, type(value)))

    def test_a_value_that_would_change_is_refused_at_the_call(self) -> None:
        for hint, value, message in ((Any, NOON, "datetime, and would arrive as str"), (Any, {"a": [Decimal(1)]}, r'\["a"\]\[0\] is of'),
                                     (dict[str, Any], {1: 2}, "lose its key 1"), (Any, {1}, "set, and would"), (Any, Color.RED, "Color"),
                                     (Any, Size(1, NOON, Decimal(2)), "as dict"), (Size, Cube(1, NOON, Decimal(2), 3), "Cube, and would"),
                                     (Doubled, Doubled(1), r'\["n"\] would arrive with another value'),
                                     (str, UUID(int=1), "UUID"), (int, "3", "wanted an integer"), (Any, object(), "JSON has no")):
            with self.subTest(value=value), self.assertRaisesRegex(TypeError, f'the call of the task "echo" is invalid: .*{message}'):
                echo_of(hint).submit(value)
        submit: Any = resize.submit
        self.assertRaisesRegex(TypeError, "missing a required argument: 'path'", submit, width=3)
        self.assertRaisesRegex(TypeError, "unexpected keyword argument 'hight'", submit, "a", hight=3)
        self.assertEqual(self.client.jobs, [])

    def test_all_sorts_of_parameters(self) -> None:
        own = Tasks()
        own.client = testing.FakeClient(own)

        @own.task
        def describe(self: int, b: int = 2, /, c: int = 3, *more: Decimal, job: str = "", **rest: datetime) -> str:
            return repr((self, b, c, more, job, rest))

        self.assertEqual(describe.submit(1, c=4).result(), describe(1, c=4))
        self.assertEqual(describe.submit(1, 2, 3, Decimal(4), job="j", at=NOON).result(), describe(1, 2, 3, Decimal(4), job="j", at=NOON))

    def test_a_job_keeps_the_arguments_of_its_call(self) -> None:
        numbers = [1, 2]
        job = echo_of(list[int]).job(numbers)
        numbers.clear()
        self.assertEqual(job.json, {"value": [1, 2]})

    def test_a_generator_takes_the_other_fields_of_a_row(self) -> None:
        own = Tasks()
        own.client = testing.FakeClient(own)

        @own.task
        def prices(name: str, **others: Decimal) -> Iterator[Decimal]:
            yield from others.values()

        self.assertEqual(prices.job("a", b=Decimal(1)).json, {"name": "a", "b": "1"})
        self.assertEqual(next(prices.submit("a", b=Decimal("1.50")).result()), Decimal("1.50"))

    def test_results_that_are_no_json(self) -> None:
        own = Tasks()
        own.client = testing.FakeClient(own)

        @own.task
        def raw(size: int) -> bytes:
            return b"\xff" * size

        @own.task
        def picture() -> Result:
            return Result(body=b"png", content_type="image/png")

        @own.task
        def ratio() -> float:
            return float("nan")

        self.assertEqual((raw.submit(0).result(), raw.submit(2).result()), (b"", b"\xff\xff"))
        self.assertEqual(picture.submit().result(), picture())
        self.assertRaisesRegex(RefusedError, "confirmed, and has no result", ratio.submit().result)
        self.assertRaisesRegex(ValueError, 'does not fit the task "ratio": .*image/png', ratio.value_of, picture())

    def test_a_body_from_elsewhere(self) -> None:
        for body, state, reason in (('{"path":"a"}', "confirmed", ""), ("", "dead", 'no field "path"'), ("[1]", "dead", "wanted an object"),
                                    ('{"path":"a","width":"3"}', "dead", 'the body["width"] is "3"; wanted an integer'),
                                    ('{"path":"a","dry_run":true}', "failed", 'no parameter "dry_run"; wanted only "path", "width"')):
            outcome = testing.run(tasks, Job(kind="resize", body=body))
            self.assertEqual(outcome.state, state)
            self.assertIn(reason, outcome.reason)
        self.assertIn('unknown kind "mial"', testing.run(tasks, Job(kind="mial", body="")).reason)

    def test_every_option_of_a_job_can_be_set(self) -> None:
        options: dict[str, Any] = {"id": "i", "headers": {"x": "y"}, "run_at": NOON, "start_by": NOON, "deadline": NOON, "timeout": 5,
                                   "max_attempts": 1, "priority": "low", "group": "g", "lane": "l", "unique_key": "k",
                                   "tag": "t", "after": "a"}
        self.assertEqual({each.name for each in dataclasses.fields(Job)} - options.keys(), {"json", "body", "content_type", "kind"})
        job = resize.with_options(**options).with_options(group="g").job("a")
        options["headers"]["team"] = "a"
        self.assertEqual(job, Job(kind="resize", json={"path": "a"}, **options))
        self.assertEqual(resize.job("a"), Job(kind="resize", json={"path": "a"}, max_attempts=3, headers={"team": "a"}))

    def test_a_join_reads_typed_outcomes(self) -> None:
        self.client.submit_many(resize.with_options(tag="t").job(path, 4) for path in ("a", "", "c"))
        self.assertEqual(total.with_options(after="t").submit("t").result(), 8)
        done, dead, _ = self.client.outcomes("t")
        self.assertRaisesRegex(ValueError, "is dead, and has no result: no path", resize.value_of, dead)
        self.assertRaisesRegex(ValueError, "has the kind 'resize'; wanted", total.value_of, done)

    def test_a_periodic_entry(self) -> None:
        self.assertEqual(self.client.schedule("nightly", resize.job("a", 7), cron="0 2 * * *")["kind"], "resize")
        self.assertEqual(resize.value_of(self.client.result(self.client.run_periodic("nightly"))).width, 7)

    def test_async_calls(self) -> None:
        async def call() -> int:
            return await (await total.submit_async("t")).result_async()

        self.assertEqual(asyncio.run(call()), 0)

    def test_tasks_are_served_alone_or_beside_other_handlers(self) -> None:
        def other(job: RunningJob) -> bool:
            return tasks.running is job

        client = tasks.client = testing.FakeClient(by_kind({**tasks.kinds, "other": other}))
        self.assertEqual((resize.submit("a").result().width, total.submit("t").result()), (100, 0))
        self.assertIs(client.result(client.submit(Job(kind="other", body="")).id).json(), True)
        self.assertEqual(testing.run(resize, resize.job("")).state, "dead")

    def test_invalid_definitions(self) -> None:
        own = Tasks()
        self.assertRaisesRegex(TypeError, "there is no task", testing.run, own, Job(body=""))
        self.assertRaisesRegex(ValueError, "two tasks have the kind 'resize'", tasks.task(kind="resize"), len)
        self.assertRaisesRegex(ValueError, "wanted at most 200 bytes", own.task(kind="x" * 201), len)
        self.assertRaisesRegex(TypeError, "wanted a function, or only options", own.task, "mail")
        self.assertRaisesRegex(ValueError, "has no name; wanted one as the option kind", own.task, functools.partial(len))
        self.assertRaisesRegex(TypeError, "no option 'retries'; wanted only kind, ", own.task, retries=3)
        self.assertRaisesRegex(TypeError, "a decorator above it", testing.run, apart, Job(body=""))
        self.assertRaisesRegex(TypeError, "wanted a workpull.Client", Tasks, "http://mails")

        @own.task
        def upload(data: bytes) -> None:
            pass

        self.assertRaisesRegex(TypeError, 'the task "upload" is invalid: JSON is not decoded', testing.run, own, Job(body=""))
        self.assertRaisesRegex(TypeError, 'the task "upload" is invalid', upload.job, b"")

    def test_the_client_comes_from_the_environment(self) -> None:
        with mock.patch.dict(os.environ, WORKPULL_URL=""), self.assertRaisesRegex(RuntimeError, "WORKPULL_URL is not set"):
            Tasks().client
        with mock.patch.dict(os.environ, WORKPULL_URL="http://127.0.0.1:1"):
            self.assertIs(type(Tasks().client), Client)

    def test_a_job_has_one_kind(self) -> None:
        for job in Job(kind="", body=""), Job(kind="a", headers={"Kind": "b"}, body=""):
            self.assertRaisesRegex(ValueError, "wanted one that is not empty, and no other", self.client.submit, job)


if __name__ == "__main__":
    unittest.main()
