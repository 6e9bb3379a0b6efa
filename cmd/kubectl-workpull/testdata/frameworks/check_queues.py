"""Enqueues tasks in several queues. Its arguments are the addresses of two producers, whose keys are in the folder keys."""

import sys
import unittest

import django
from django.conf import settings
from django.core.exceptions import ImproperlyConfigured
from django.tasks import task, task_backends
from django.test import override_settings

import workpull
from workpull import testing

settings.configure()
django.setup()

from workpull.django import Backend, with_options  # noqa: E402

URLS = {"default": sys.argv[1], "billing": sys.argv[2]}
TOKEN_FILES = {"default": "keys/tasks", "billing": "keys/billing"}


@task
def greet():
    pass


@task
def read_prices():
    pass


def backend(queues, **options):
    return override_settings(TASKS={"default": {"BACKEND": "workpull.django.Backend", "QUEUES": queues, "OPTIONS": options}})


def job_of(result, queue="default"):
    return workpull.Client(URLS[queue], token_file=TOKEN_FILES[queue]).get(result.id)


class Queues(unittest.TestCase):
    def test_a_queue_chooses_its_lane_and_otherwise_the_kind_does(self):
        for queues in ["default", "mails", "no lane", "other"], []:
            with backend(queues, URL=URLS["default"], TOKEN_FILE=TOKEN_FILES["default"]):
                for each, queue, lane in [(greet, "mails", "mails"), (greet, "default", None), (greet, "no lane", None),
                                          (read_prices, "mails", "mails"), (read_prices, "default", "imports"),
                                          (read_prices, "other", "imports")]:
                    job = job_of(each.using(queue_name=queue).enqueue())
                    self.assertEqual((job["kind"], job.get("lane")), (each.module_path, lane), queue)

    def test_each_producer_gets_its_own_token(self):
        with backend(list(URLS), URL=URLS, TOKEN_FILE=TOKEN_FILES):
            for queue in URLS:
                result = greet.using(queue_name=queue).enqueue()
                self.assertEqual(job_of(result, queue)["state"], "waiting")
                self.assertEqual(greet.get_result(result.id).task.queue_name, queue)
        with backend(list(URLS), URL=URLS, TOKEN_FILE=TOKEN_FILES | {"billing": None}), self.assertRaises(workpull.RefusedError) as raised:
            greet.using(queue_name="billing").enqueue()
        self.assertEqual(raised.exception.status, 401)

    def test_a_join_names_itself_only_to_its_own_producer(self):
        def read(_):
            return [each.id for each in task_backends["default"].get_results("t")]

        with backend(list(URLS), URL=URLS, TOKEN_FILE=TOKEN_FILES):
            member = with_options(greet.using(queue_name="billing"), tag="t").enqueue()
            join = with_options(greet.using(queue_name="billing"), after="t").enqueue()
            outcome = testing.run(read, workpull.RunningJob(id=join.id, after="t", headers={"django-queue": "billing"}))
            self.assertEqual(outcome.result and outcome.result.json(), [member.id], outcome)

    def test_a_dict_needs_each_queue(self):
        for queues, problem in (list(URLS), "TOKEN lacks the queue 'billing'"), ([], "TOKEN is a dict, but QUEUES is empty"):
            with self.assertRaisesRegex(ImproperlyConfigured, problem) as raised:
                Backend("default", {"QUEUES": queues, "OPTIONS": {"URL": "http://tasks", "TOKEN": {"default": "secret"}}})
            self.assertNotIn("secret", str(raised.exception))


unittest.main(argv=sys.argv[:1])
