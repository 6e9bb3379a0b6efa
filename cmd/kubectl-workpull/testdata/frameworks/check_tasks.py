"""Uses django.tasks as an application does, beside a pool with one slot. Its argument names the class to run."""

import asyncio
import importlib
import os
import time
import unittest
from datetime import datetime, timedelta
from decimal import Decimal
from pathlib import Path
from unittest import mock
from zoneinfo import ZoneInfo

import django
from django.core.exceptions import ImproperlyConfigured
from django.tasks import TaskResultStatus, default_task_backend, signals
from django.tasks.exceptions import InvalidTask, TaskResultDoesNotExist, TaskResultMismatch
from django.test import override_settings
from django.utils import timezone

import workpull

os.environ["DJANGO_SETTINGS_MODULE"] = "shop.settings"
django.setup()

from shop import elsewhere, tasks  # noqa: E402
from shop.models import Order  # noqa: E402
from workpull.django import Backend, _declared, with_options  # noqa: E402

client = workpull.Client(os.environ["TASKS_URL"])


def until(result, reached=lambda result: result.is_finished):
    while not reached(result):
        time.sleep(0.05)
        result.refresh()
    return result


def signals_of(result):
    return [line.split(" ", 1)[1] for line in Path("signals").read_text().splitlines() if line.startswith(result.id)]


class Default(unittest.TestCase):
    def test_a_result(self):
        enqueued = []
        signals.task_enqueued.connect(receive := lambda task_result, **_: enqueued.append(task_result))
        result = tasks.add.enqueue(1, b=2)
        signals.task_enqueued.disconnect(receive)
        self.assertEqual((enqueued, result.status, result.attempts), ([result], TaskResultStatus.READY, 0))
        self.assertLess(len(result.id), 64)
        self.assertRaisesRegex(ValueError, "not finished", lambda: result.return_value)
        self.assertEqual((until(result).return_value, result.attempts, result.errors), (3, 1, []))
        self.assertTrue(result.enqueued_at <= result.started_at <= result.finished_at <= timezone.now())
        self.assertEqual(signals_of(result), ["started RUNNING None", "finished SUCCESSFUL None"])
        self.assertEqual(tasks.add.get_result(result.id), result)
        self.assertEqual(default_task_backend.get_result(result.id), result)
        self.assertRaises(TaskResultMismatch, tasks.large.get_result, result.id)
        for unknown in "nothing", "", 7, "0" + "f" * 7 + result.id[8:]:
            self.assertRaises(TaskResultDoesNotExist, default_task_backend.get_result, unknown)

    def test_the_context_and_the_arguments(self):
        result = until(tasks.describe.using(priority=9).enqueue((1, b"a"), name={2: "Zoë"}))
        self.assertEqual(result.return_value, [1, result.id, "RUNNING", 9, [[1, "a"]], {"name": {"2": "Zoë"}}])
        for value in timezone.now(), Decimal("10.50"):
            self.assertRaises(TypeError, tasks.add.enqueue, value)

    def test_async(self):
        async def use():
            result = await tasks.order_async.aenqueue("async")
            while not result.is_finished:
                await result.arefresh()
            return result.return_value

        self.assertEqual(asyncio.run(use()), "async")
        result = until(tasks.fail_async.enqueue())
        self.assertIs(result.errors[0].exception_class, OSError)
        self.assertEqual(signals_of(result), ["started RUNNING None", "finished FAILED <class 'OSError'>"])
        self.assertEqual(until(tasks.loop_id.enqueue()).return_value, until(tasks.loop_id.enqueue()).return_value)

    def test_a_canceled_async_task_stops(self):
        result = tasks.hang_async.enqueue("stopped")
        while not Path("signals").exists() or not signals_of(result):
            time.sleep(0.05)
        client.cancel(result.id)
        self.assertEqual((until(result).status, signals_of(result)), (TaskResultStatus.FAILED, ["started RUNNING None"]))

    def test_two_functions_of_one_path_are_refused(self):
        for each in tasks.purge_now, tasks.purge_dry:
            self.assertRaisesRegex(InvalidTask, "a name of its own", each.enqueue)

    def test_a_result_comes_from_the_producer_of_its_queue(self):
        urls = {"default": "http://127.0.0.1:1", "bulk": os.environ["TASKS_URL"]}
        entry = {"BACKEND": "workpull.django.Backend", "QUEUES": list(urls), "OPTIONS": {"URL": urls, "RETRY_FOR": 0}}
        with override_settings(TASKS={"default": entry}):
            result = tasks.add.using(queue_name="bulk", run_after=timezone.now() + timedelta(days=1)).enqueue(1)
            self.assertEqual(tasks.add.get_result(result.id).task.queue_name, "bulk")

    def test_an_exception_is_final(self):
        result = until(tasks.order_and_fail.enqueue("failed"))
        self.assertEqual((result.status, result.attempts, len(result.errors)), (TaskResultStatus.FAILED, 1, 1))
        self.assertIs(result.errors[0].exception_class, KeyError)
        self.assertRegex(result.errors[0].traceback, "(?s)^Traceback.*in order_and_fail.*KeyError: 'no café'$")
        self.assertTrue(result.started_at and result.last_attempted_at and result.finished_at)
        self.assertEqual(Order.objects.filter(name="failed").count(), 1)

    def test_a_lost_connection_is_retried(self):
        for how in "unreachable", "ended", "wrapped":
            self.assertEqual(until(tasks.lose_the_database.enqueue(how)).return_value, 2, how)
        result = until(tasks.lose_the_database.enqueue("slow"))
        self.assertEqual((result.status, result.attempts, client.get(result.id)["state"]), (TaskResultStatus.FAILED, 1, "dead"))
        self.assertIs(result.errors[0].exception_class, django.db.OperationalError)

    def test_a_secret_is_masked(self):
        self.assertIn("OSError: cannot reach postgres://shop:***@db", until(tasks.leak.enqueue("hunter")).errors[0].traceback)

    def test_a_return_value_that_is_not_kept(self):
        result = until(tasks.order_and_return_it.enqueue("returned"))
        self.assertEqual((result.status, result.errors[0].exception_class), (TaskResultStatus.FAILED, TypeError))
        self.assertEqual((client.get(result.id)["state"], Order.objects.filter(name="returned").count()), ("confirmed", 1))
        result = until(tasks.large.enqueue())
        self.assertEqual(result.status, TaskResultStatus.SUCCESSFUL)
        self.assertRaisesRegex(ValueError, "more than 8388608 bytes", lambda: result.return_value)

    def test_an_id_of_the_caller(self):
        once = with_options(tasks.add, id="sum/1")
        result = until(once.enqueue(1, 2))
        self.assertEqual((result.id, result.return_value, tasks.add.get_result("sum/1").return_value), ("sum/1", 3, 3))
        with self.assertLogs("workpull") as logs:
            self.assertEqual([until(once.enqueue(1, 2)).started_at for _ in range(2)], [result.started_at] * 2)
        self.assertRegex("".join(logs.output), r"\AWARNING:workpull:task shop.tasks.add: the id belongs to a job that has finished[^:]*\Z")
        self.assertRaises(workpull.IdTakenError, once.enqueue, 1, 3)
        with mock.patch.object(workpull.Client, "get", return_value={"id": "sum/1", "state": "confirmed"}):  # as after a restart
            self.assertEqual(tasks.add.get_result("sum/1").return_value, 3)

    def test_a_time_out_and_a_number_of_attempts(self):
        result = until(with_options(tasks.hang_async, timeout=timedelta(seconds=1), max_attempts=1).enqueue("timed out"))
        self.assertEqual((result.status, result.attempts), (TaskResultStatus.FAILED, 1))
        self.assertIn("timed out after 1s", result.errors[0].traceback)

    def test_a_start_by_time(self):
        at = (timezone.now() + timedelta(days=1)).replace(microsecond=0)
        result = with_options(tasks.add.using(run_after=at), start_by=at + timedelta(hours=1)).enqueue(1)
        self.assertEqual(datetime.fromisoformat(client.get(result.id)["startBy"]), at + timedelta(hours=1))

    def test_a_crash_is_repeated(self):
        self.assertEqual(until(tasks.crash_once.enqueue()).return_value, 2)

    def test_priorities_and_run_after(self):
        blocking = until(tasks.wait_for.enqueue("go"), lambda result: result.status == TaskResultStatus.RUNNING)
        self.assertEqual(blocking.attempts, 1)
        later = tasks.add.using(run_after=timezone.now() + timedelta(seconds=2), priority=100).enqueue(1)
        low, normal, high = (tasks.add.using(priority=priority).enqueue(1) for priority in (-5, 0, 5))
        Path("go").touch()
        self.assertLess(until(high).started_at, until(normal).started_at)
        self.assertLess(normal.started_at, until(low).started_at)
        self.assertGreaterEqual(until(later).started_at, later.task.run_after)

    def test_a_canceled_task(self):
        result = tasks.add.using(run_after=timezone.now() + timedelta(days=1)).enqueue(1)
        client.cancel(result.id)
        self.assertEqual((until(result).status, result.errors[0].exception_class), (TaskResultStatus.FAILED, workpull.WorkpullError))

    def test_only_tasks_run(self):
        self.assertEqual(until(elsewhere.greet.enqueue()).return_value, "hello")
        for path in "shop.tasks.undeclared", "shop.script.main", "os.abort", "shop.tasks.add.func", "shop.tasks.os", "..x", "":
            job = workpull.Job(json={"args": [], "kwargs": {}}, headers={"kind": path}, max_attempts=1)
            self.assertRaisesRegex(workpull.RefusedError, "is not declared as a task", client.result, client.submit(job).id)
        self.assertFalse(os.path.exists("trapped"))
        job = workpull.Job(json=[1], headers={"kind": "shop.tasks.add"})
        self.assertRaisesRegex(workpull.RefusedError, "422: the body is invalid", client.result, client.submit(job).id)

    def test_a_moved_task(self):
        with mock.patch.object(type(tasks.add), "module_path", "shop.old.total"), mock.patch.object(_declared, "find", lambda _: tasks.add):
            id = tasks.add.enqueue(1, 2).id  # as the code before the move does
        _declared.known.pop("shop.old.total")
        client.result(id)
        importlib.import_module("shop.old")
        self.assertEqual(tasks.add.get_result(id).return_value, 3)

    def test_snoozes_in_a_task_group(self):
        results = [tasks.call_in_a_group.enqueue(f"called-{calls}", calls) for calls in (1, 2)]
        self.assertEqual([until(each).return_value for each in results], [1, 1])

    def test_a_traceback_ends_its_line(self):
        self.assertRegex(until(tasks.fail_async.enqueue()).errors[0].traceback, r"OSError: no water\n\Z")

    def test_invalid_options(self):
        for options in {}, {"URL": "tasks"}, {"URL": {"other": "http://a"}}, {"URL": "http://a", "RETRIES": 3}:
            self.assertRaisesRegex(ImproperlyConfigured, "OPTIONS", Backend, "default", {"OPTIONS": options})


class Retry(unittest.TestCase):
    def test_an_exception_is_retried(self):
        result = until(tasks.order_and_fail.enqueue("retried"))
        self.assertEqual(([each.exception_class for each in result.errors], result.attempts), ([KeyError] * 2, 2))
        self.assertEqual(signals_of(result), ["started RUNNING None"] * 2 + ["finished FAILED <class 'KeyError'>"])
        self.assertEqual(until(tasks.order_and_return_it.enqueue("once")).status, TaskResultStatus.FAILED)
        self.assertEqual(Order.objects.filter(name="once").count(), 1)


class Hook(unittest.TestCase):
    def test_a_transaction_surrounds_plain_and_async_tasks(self):
        self.assertEqual(until(tasks.order_async.enqueue("kept")).return_value, "kept")
        for each in tasks.order_and_fail_async, tasks.order_and_fail:
            result = until(each.enqueue("undone"))
            self.assertEqual((result.status, result.attempts), (TaskResultStatus.FAILED, 1))
        self.assertEqual(list(Order.objects.values_list("name", flat=True)), ["kept"])

    def test_the_hook_sees_the_exception(self):
        self.assertEqual(until(tasks.connect.enqueue("tried")).status, TaskResultStatus.SUCCESSFUL)


class Threads(unittest.TestCase):
    """The pool has eight slots."""

    def test_each_thread_keeps_a_cache_of_its_own(self):
        pairs = {tuple(until(each).return_value) for each in [tasks.cache_of_thread.enqueue() for _ in range(24)]}
        self.assertEqual((len(pairs), len({cache for _, cache in pairs})), (8, 8))

    def test_async_tasks_reuse_caches_and_share_none(self):
        self.assertEqual(len({until(each).return_value for each in [tasks.cache_of_task.enqueue() for _ in range(24)]}), 8)

    def test_queries_and_event_loops(self):
        results = [tasks.use_loops.enqueue() for _ in range(8)]
        self.assertEqual([until(each).return_value for each in results], [[0, 0, 0]] * 8)
        self.assertEqual(until(tasks.order_async.enqueue("async")).return_value, "async")


class Recipes(unittest.TestCase):
    """The Producer has the guide's periodic entries, and shop.counting has the guide's tasks."""

    def run_now(self, name):
        return until(default_task_backend.get_result(default_task_backend.client().run_periodic(name)))

    def test_the_entries_of_the_manifest(self):
        first, second = self.run_now("cleanup"), self.run_now("cleanup")
        self.assertNotEqual(first.id, second.id)
        self.assertEqual((first.return_value, self.run_now("deep-cleanup").return_value), (30, 1))
        self.assertEqual(first.enqueued_at, workpull.RunningJob(id=first.id).due)
        self.assertEqual(signals_of(first), ["started RUNNING None", "finished SUCCESSFUL None"])
        self.assertEqual(tasks.cleanup.get_result(first.id), first)
        self.assertRaises(TaskResultMismatch, tasks.add.get_result, first.id)
        self.assertRaises(TaskResultDoesNotExist, default_task_backend.get_result, "cleanup@2020-01-01T00:00:00Z")
        with mock.patch.object(workpull.Client, "get", return_value={"id": first.id, "state": "confirmed"}):  # as after a restart
            self.assertEqual(tasks.cleanup.get_result(first.id).return_value, 30)

    def test_an_entry_from_code(self):
        default_task_backend.schedule("described", tasks.describe, args=(1,), kwargs={"a": b"b"}, every=1)
        while not (run := client.periodic("described").get("lastOutcome")):
            time.sleep(0.05)
        default_task_backend.unschedule("described")
        self.assertEqual(tasks.describe.get_result(run["id"]).return_value, [1, run["id"], "RUNNING", 7, [1], {"a": "b"}])
        self.assertEqual(list(client.list_periodic("described")), [])
        for invalid in tasks.add.using(run_after=timezone.now()), with_options(tasks.add, unique_key="a"):
            self.assertRaisesRegex(ValueError, "periodic entry", default_task_backend.schedule, "invalid", invalid, every=60)

    def test_an_entry_follows_the_setting_time_zone(self):
        for setting, given, want in [("Europe/Berlin", None, "Europe/Berlin"), ("Europe/Berlin", "Asia/Tokyo", "Asia/Tokyo"),
                                     ("UTC", None, "UTC")]:
            with override_settings(TIME_ZONE=setting):
                entry = default_task_backend.schedule("morning", tasks.cleanup, cron="0 8 * * *", time_zone=given)
                default_task_backend.schedule("morning", tasks.cleanup, every=3600)
            self.assertEqual(datetime.fromisoformat(entry["next"]).astimezone(ZoneInfo(want)).hour, 8)
        default_task_backend.unschedule("morning")

    def test_arguments_in_the_wrong_place(self):
        for body in {"days": 1}, {"args": "1"}, {"kwargs": [1]}, None:
            job = workpull.Job(json=body, headers={"kind": "shop.tasks.cleanup"})
            self.assertRaisesRegex(workpull.RefusedError, "422: the body is invalid", client.result, client.submit(job).id)

    def test_a_join(self):
        counting = importlib.import_module("shop.counting")
        join = counting.count_document(["one two", None, "three"])
        tag = join.args[0]
        self.assertEqual(until(join).return_value, 3)
        counted, failed, _ = default_task_backend.get_results(tag)
        self.assertEqual((counted.task.func, counted.args, counted.return_value), (counting.count_words.func, ["one two"], 2))
        self.assertEqual((failed.status, failed.errors[0].exception_class), (TaskResultStatus.FAILED, AttributeError))

    def test_a_unique_key(self):
        later = with_options(tasks.add, unique_key="sum", tag="sums").using(run_after=timezone.now() + timedelta(hours=1))
        first, second = later.enqueue(1), later.enqueue(2)
        self.assertIn(f"was replaced by the job {second.id!r}", until(first).errors[0].traceback)
        self.assertEqual([(each.id, each.status) for each in default_task_backend.get_results("sums")],
                         [(first.id, "FAILED"), (second.id, "READY")])
        self.assertEqual(client.get(importlib.import_module("shop.counting").count_soon(7, "a").id)["uniqueKey"], "count-7")

    def test_another_backend_ignores_the_options(self):
        with override_settings(TASKS={"default": {"BACKEND": "django.tasks.backends.immediate.ImmediateBackend"}}):
            self.assertEqual(with_options(tasks.add, unique_key="sum").enqueue(1, 2).return_value, 3)


unittest.main()
