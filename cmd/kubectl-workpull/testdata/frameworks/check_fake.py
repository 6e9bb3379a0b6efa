"""Tests the backend for tests, also with the guide's own test, which frameworks_django_test.go saves as printed_test.py."""

import os
import unittest

import django
from django.tasks import TaskResultStatus, default_task_backend as backend, task
from django.test import TestCase, override_settings

os.environ["DJANGO_SETTINGS_MODULE"] = "shop.settings"
django.setup()

from printed_test import CountTest  # noqa: E402, F401
from shop import counting, tasks  # noqa: E402
from shop.models import Order  # noqa: E402


@task
def duplicate(pk):
    Order.objects.create(pk=pk)


class FakeTest(TestCase):
    def setUp(self):
        backend.clear()

    def test_a_task_waits_and_then_sees_the_transaction(self):
        result = tasks.order_async.enqueue("tea")
        self.assertEqual((result.status, backend.get_result(result.id).status), (TaskResultStatus.READY, TaskResultStatus.READY))
        self.assertEqual([(each.id, each.args, each.return_value) for each in backend.run_all()], [(result.id, ["tea"], "tea")])
        self.assertEqual([order.name for order in Order.objects.all()], ["tea"])
        self.assertEqual(backend.run_all(), [])

    def test_a_failure_has_its_exception(self):
        tasks.order_and_fail.enqueue("coffee")
        with self.assertLogs("django.tasks"):
            failed, = backend.run_all()
        self.assertEqual((failed.status, failed.errors[0].exception_class), (TaskResultStatus.FAILED, KeyError))

    def test_a_failed_query_breaks_no_other_task(self):
        duplicate.enqueue(Order.objects.create(name="first").pk)
        tasks.order_async.enqueue("tea")
        with self.assertLogs("django.tasks"):
            self.assertEqual([each.status for each in backend.run_all()], [TaskResultStatus.FAILED, TaskResultStatus.SUCCESSFUL])

    def test_a_key_replaces_a_task(self):
        first, last = counting.count_soon(7, "one"), counting.count_soon(7, "one two")
        self.assertEqual([each.return_value for each in backend.run_all()], [2])
        first.refresh()
        self.assertIn(last.id, first.errors[0].traceback)

    def test_an_entry_runs_its_task(self):
        backend.schedule("cleanup", tasks.cleanup, kwargs={"days": 1}, cron="0 3 * * *")
        run = backend.client().run_periodic("cleanup")
        self.assertEqual([(each.id, each.return_value) for each in backend.run_all()], [(run, 1)])
        backend.unschedule("cleanup")
        self.assertEqual(list(backend.client().list_periodic()), [])

    def test_the_options_of_the_real_backend_stay(self):
        options = {"URL": {"default": "http://a", "billing": "http://b"}, "AROUND": "shop.tasks.hook"}
        with override_settings(TASKS={"default": {"BACKEND": "workpull.django.testing.FakeBackend", "QUEUES": ["default", "billing"],
                                                  "OPTIONS": options}}):
            tasks.order_and_fail.using(queue_name="billing").enqueue("coffee")
            total = counting.count_document(["a b"])
            with self.assertLogs("django.tasks"):
                backend.run_all()
            total.refresh()
        self.assertEqual((total.return_value, Order.objects.count()), (2, 0))


unittest.main()
