"""Calls the tasks of proj.py, whose worker runs in local mode."""

import os
import signal
import subprocess
import time
import unittest
import uuid
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from pathlib import Path
from urllib.parse import quote
from urllib.request import Request, urlopen

from celery import chain, chord, group
from celery.exceptions import ImproperlyConfigured, NotRegistered, TaskRevokedError, TimeLimitExceeded, WorkerLostError
from kombu import Connection
from kombu.common import Broadcast
from kombu.exceptions import OperationalError

import proj
import workpull
from proj import app

URL = Path("url").read_text()
client = workpull.Client(URL)
WAIT = 60


def eventually(find):
    until = time.monotonic() + WAIT
    while not (found := find()):
        assert time.monotonic() < until, f"line {find.__code__.co_firstlineno} did not become true"
        time.sleep(0.05)
    return found


def notes(*start):
    lines = Path("notes").read_text().splitlines() if Path("notes").exists() else []
    return [line.split()[len(start):] for line in lines if line.split()[:len(start)] == list(start)]


def jobs(result, count=1):
    """Return the finished jobs of a task, the oldest first."""
    def finished():
        found = list(client.list(prefix=result.id, state="all"))
        return len(found) == count and all(job["state"] in ("confirmed", "dropped") for job in found) and found[::-1]
    return eventually(finished)


def ends(result, count=1):
    return [job.get("detail", job["state"]) for job in jobs(result, count)]


def started(result, times=1):
    return eventually(lambda: notes("started", result.id)[times - 1:])[0]


def release(result):
    Path("go-" + result.id).touch()


def run_now(job_id):
    urlopen(Request(f"{URL}/v1/jobs/{quote(job_id)}/redrive", method="POST")).close()


class Case(unittest.TestCase):
    def tearDown(self):
        self.assertEqual(client.status()["dead"], 0)

    def pause(self, lane):
        client.pause_lane(lane)
        self.addCleanup(client.resume_lane, lane)


class Tasks(Case):
    """These hold for each pool."""

    def test_result_and_base_class(self):
        result = proj.add.delay(1, 2)
        self.assertEqual(result.get(WAIT), 3)
        job, = jobs(result)
        self.assertEqual((job["state"], job["kind"]), ("confirmed", "proj.add"))
        self.assertEqual(notes("base", "class", result.id), [["3"]])

    def test_an_id_can_be_used_again(self):
        word = str(uuid.uuid4())
        for _ in range(2):
            result = proj.say.apply_async([word], task_id=word)
        self.assertEqual(ends(result, 2), ["confirmed"] * 2)
        self.assertEqual(len(notes(word)), 2)

    def test_an_id_and_a_priority_of_other_types(self):
        word = uuid.uuid4()
        proj.say.apply_async([word], task_id=word, priority="5", ignore_result=True)
        self.assertEqual((ends(app.AsyncResult(str(word))), len(notes(str(word)))), (["confirmed"], 1))

    def test_a_connection_of_the_url_alone(self):
        self.assertIn("transport:workpull", app.bugreport())
        Connection(app.conf.broker_url).ensure_connection(max_retries=0).release()

    def test_a_copy_of_a_job_runs_the_task_again(self):
        word = str(uuid.uuid4())
        client.submit(client.like(jobs(proj.say.delay(word))[0]["id"]))
        eventually(lambda: len(notes(word)) == 2)

    def test_values(self):
        for value, options in [([Decimal("10.50"), uuid.UUID(int=7), b"\xff\n", "\u00e4\n\U0001f600"], {}),
                               ({1, 2}, {"serializer": "pickle"}), ("z" * 3_000_000, {"compression": "zlib"}),
                               (os.urandom(1_000_000), {"serializer": "pickle"})]:
            self.assertEqual(proj.describe.apply_async([value], **options).get(WAIT), [repr(value)[:200], len(repr(value))])
        with self.assertRaisesRegex(OperationalError, "maxJobBytes"):
            proj.describe.delay("z" * 3_000_000)

    def test_routes(self):
        for options, lane, key in [({}, "mails", "mails"), ({"queue": "no_such-Queue"}, None, "no_such-Queue"),
                                   ({"queue": "celery", "exchange": "events", "routing_key": "report.daily"}, "reports", "report.daily")]:
            result = proj.mail.apply_async(**options)
            self.assertEqual(result.get(WAIT)["routing_key"], key)
            self.assertEqual(jobs(result)[0].get("lane"), lane)

    def test_priorities(self):
        self.pause("ranked")
        results = {priority: proj.say.apply_async(["ranked", priority], queue="ranked", priority=priority) for priority in (None, 3, 9)}
        client.resume_lane("ranked")
        self.assertEqual([jobs(result)[0].get("priority", "normal") for result in results.values()], ["low", "normal", "high"])
        self.assertEqual(notes("ranked"), [["9"], ["3"], ["None"]])

    def test_eta(self):
        eta = datetime.now(timezone.utc) + timedelta(seconds=2)
        self.assertGreaterEqual(proj.say.apply_async(eta=eta).get(WAIT), eta.timestamp())
        later = proj.say.apply_async(countdown=3600)
        self.assertEqual(client.count(prefix=later.id)["scheduled"], 1)

    def test_expires(self):
        self.pause("mails")
        late = proj.mail.apply_async(expires=0.1)
        time.sleep(0.2)
        client.resume_lane("mails")
        self.assertRaises(TaskRevokedError, late.get, WAIT)
        self.assertEqual(ends(late), ["canceled"])
        self.assertEqual(notes("revoked", late.id), [["False", "True", "None"]])

    def test_retries(self):
        before = client.status()["rejected"]
        recovers, exhausted = proj.flaky.delay(2), proj.flaky.delay(5)
        self.assertEqual(recovers.get(WAIT), 2)
        self.assertRaises(KeyError, exhausted.get, WAIT)
        self.assertEqual(sorted(ends(recovers, 3)), ["confirmed", "failed", "failed"])
        self.assertEqual(ends(exhausted, 3), ["failed"] * 3)
        self.assertEqual(len(notes("try", exhausted.id)), 3)
        self.assertEqual(client.status()["rejected"] - before, 5)

    def test_a_failure_has_its_reason_timeline_and_own_log(self):
        results = {word: proj.fail.delay(word) for word in ("first", "second")}
        for word, result in results.items():
            self.assertRaises(ValueError, result.get, WAIT)
            job, = jobs(result)
            self.assertEqual(job["detail"], "failed")
            self.assertIn(f"ValueError: {word}", job["reason"])
            last = client.timeline(job["id"])["steps"][-1]
            self.assertEqual((last["kind"], last["outcome"], last["attempt"], last["hasLog"]), ("running", "failed", 1, True))
            text = client.logs(job["id"])[0]["text"]
            self.assertRegex(text, f"(?s)printed.*logged {word} with.*Traceback.*raise ValueError")
            self.assertNotIn("hunter2", text)
            self.assertNotIn("second" if word == "first" else "first", text)

    def test_canvas(self):
        self.assertEqual(chain(proj.add.s(1, 1), proj.add.s(2), proj.add.s(3))().get(WAIT), 7)
        self.assertEqual(group(proj.add.s(n, n) for n in range(20))().get(WAIT), list(range(0, 40, 2)))
        self.assertEqual((chord((proj.add.s(n, n) for n in range(5)), proj.total.s()) | proj.add.s(1))().get(WAIT), 21)
        result = proj.replaced.delay()
        self.assertEqual(result.get(WAIT), 42)
        self.assertEqual(ends(result, 2), ["confirmed"] * 2)

    def test_revoke_a_waiting_task(self):
        self.pause("mails")
        result = proj.mail.delay()
        result.revoke()
        result.revoke()
        client.resume_lane("mails")
        self.assertRaises(TaskRevokedError, result.get, WAIT)
        self.assertEqual(ends(result), ["canceled"])
        self.assertEqual(notes("revoked", result.id), [["False", "False", "None"]])

    def test_revoke_a_later_step_of_a_chain(self):
        last = (proj.hold.s() | proj.say.si("later step"))()
        started(last.parent)
        app.control.revoke(last.id)
        release(last.parent)
        self.assertEqual(ends(last), ["canceled"])
        self.assertEqual((last.parent.get(WAIT), last.state, notes("later", "step")), ("done", "REVOKED", []))

    def test_a_job_lasts_as_long_as_its_task(self):
        result = proj.hold.delay()
        started(result)
        eventually(lambda: client.count(prefix=result.id)["running"])
        (node, tasks), = app.control.inspect().active().items()
        self.assertIn((result.id, "proj.hold"), [(task["id"], task["name"]) for task in tasks])
        self.assertEqual(app.control.inspect().query_task(result.id)[node][result.id][0], "active")
        self.assertEqual(app.control.ping(), [{node: {"ok": "pong"}}])
        self.assertEqual(app.control.ping(destination=["celery@elsewhere"]), [])
        release(result)
        self.assertEqual(ends(result), ["confirmed"])

    def test_requeue(self):
        result = proj.requeue.delay()
        self.assertEqual(result.get(WAIT), "second")
        self.assertEqual(ends(result), ["confirmed"])

    def test_unknown_task(self):
        result = app.send_task("proj.missing")
        self.assertRaises(NotRegistered, result.get, WAIT)
        self.assertIn('unknown kind "proj.missing"', jobs(result)[0]["reason"])

    def test_a_forbidden_serializer(self):
        with app.producer_or_acquire() as producer:
            producer.publish("a", routing_key="celery", content_type="text/plain", headers={"task": "proj.add", "id": "plain"})
        job, = jobs(app.AsyncResult("plain"))
        self.assertEqual(job["detail"], "failed")
        self.assertIn("ContentDisallowed", client.logs(job["id"])[0]["text"])

    def test_purge(self):
        self.pause("default")
        stays, goes = proj.add.apply_async([1, 1], queue="kept"), proj.add.apply_async([1, 1], queue="purged")
        with app.connection_for_write() as connection:
            self.assertGreaterEqual(connection.default_channel.queue_declare("purged", passive=True).message_count, 2)
            self.assertEqual(connection.default_channel.queue_purge("purged"), 1)
        client.resume_lane("default")
        self.assertEqual((ends(stays), ends(goes)), (["confirmed"], ["canceled"]))

    def test_refusals(self):
        for name, call in {"revoke_by_stamped_headers": lambda: app.control.revoke_by_stamped_headers({"a": "b"}),
                           "stats": app.control.inspect().stats, "shutdown": app.control.shutdown,
                           "Broadcast": lambda: proj.add.apply_async([1, 1], queue=Broadcast("all")),
                           "protocol 2": lambda: app.producer_pool.acquire().publish({"a": 1}, routing_key="celery"),
                           "receiver of events": lambda: app.events.Receiver(app.connection()).capture(timeout=1)}.items():
            with self.subTest(name), self.assertRaisesRegex(ImproperlyConfigured, name):
                call()


class Processes(Case):
    """These need the pool prefork."""

    def test_time_limits(self):
        soft, hard = proj.hold.apply_async(soft_time_limit=1), proj.hold.apply_async(time_limit=1)
        self.assertEqual(soft.get(WAIT), "soft")
        self.assertRaises(TimeLimitExceeded, hard.get, WAIT)
        self.assertEqual((ends(soft), ends(hard)), (["confirmed"], ["failed"]))
        self.assertIn("holding " + hard.id, client.logs(jobs(hard)[0]["id"])[0]["text"])

    def test_a_task_that_has_started_does_not_expire(self):
        result = proj.hold.apply_async(expires=8)
        started(result)
        time.sleep(8)
        release(result)
        self.assertEqual(result.get(WAIT), "done")

    def test_a_crash_costs_one_task(self):
        neighbour = proj.hold.delay()
        started(neighbour)
        result = proj.crash.delay()
        self.assertRaises(WorkerLostError, result.get, WAIT)
        self.assertIn("last words", client.logs(jobs(result)[0]["id"])[0]["text"])
        release(neighbour)
        self.assertEqual((neighbour.get(WAIT), len(notes("started", neighbour.id))), ("done", 1))

    def test_terminate(self):
        for name in (None, "SIGKILL"):
            result = proj.hold_late.delay()
            started(result)
            eventually(lambda: client.count(prefix=result.id)["running"])
            result.revoke(terminate=True, signal=name)
            self.assertRaises(TaskRevokedError, result.get, WAIT)
            self.assertEqual(ends(result), ["canceled"])
            self.assertEqual(notes("revoked", result.id), [["True", "False", "9" if name else "15"]])

    def test_canceling_the_job_terminates_the_task(self):
        result = proj.hold.delay()
        started(result)
        client.cancel(next(client.list(prefix=result.id))["id"])
        self.assertRaises(TaskRevokedError, result.get, WAIT)
        self.assertEqual(ends(result), ["canceled"])

    def test_the_lanes_time_out_ends_the_task_for_good(self):
        result = proj.hold_late.apply_async(queue="short")
        self.assertRaises(TaskRevokedError, result.get, WAIT)
        self.assertEqual((ends(result), len(notes("started", result.id))), (["failed"], 1))

    def test_a_rate_limit_occupies_no_slot(self):
        results = [proj.limited.delay() for _ in range(6)]
        eventually(lambda: client.count(kind="proj.limited")["delayed"] >= 3)
        first, second = sorted(result.get(WAIT) for result in results)[:2]
        self.assertGreater(second - first, 2)


class Greenlets(Case):
    def test_terminate(self):
        result = proj.hold.delay()
        started(result)
        eventually(lambda: client.count(prefix=result.id)["running"])
        result.revoke(terminate=True)
        self.assertEqual(ends(result), ["canceled"])


class Losses(Case):
    def kill_pod(self, result):
        pid, parent, _ = started(result)
        os.killpg(os.getpgid(int(pid)), signal.SIGKILL)

    def test_only_a_task_with_acks_late_runs_again(self):
        early, late = proj.hold.apply_async(link_error=proj.on_error.s()), proj.hold_late.delay()
        retried = proj.hold_after_retry.delay()
        namesake = proj.add.apply_async([1, 1], task_id=early.id + ":page2", countdown=3600)
        started(late), started(retried)
        self.kill_pod(early)
        self.assertEqual(started(late, 2)[2], "True")
        release(early), release(late)
        self.assertEqual(late.get(WAIT), "done")
        self.assertRaisesRegex(WorkerLostError, "does not run again", early.get, WAIT)
        client.cancel(next(client.list(prefix=namesake.id))["id"])
        self.assertEqual((sorted(ends(early, 2)), ends(late)), (["canceled", "failed"], ["confirmed"]))
        eventually(lambda: client.count(prefix=retried.id, state="dropped")["dropped"])
        self.assertEqual(retried.state, "PENDING")
        run_now(next(client.list(prefix=retried.id, state="scheduled"))["id"])
        self.assertEqual(retried.get(WAIT), "retried")
        self.assertEqual(len(notes("started", early.id)), 1)
        self.assertEqual(notes("errback", early.id) + notes("failure", early.id), [["WorkerLostError"]] * 2)

    def test_the_producer_is_lost_too(self):
        results = [proj.hold.delay() for _ in range(3)]
        for result in results:
            started(result)
        subprocess.run(["kill", "-9", os.environ["PRODUCER_PID"]], check=True)
        self.kill_pod(results[0])
        for result in results:
            release(result)
            self.assertRaises(WorkerLostError, result.get, WAIT)
            self.assertEqual(len(notes("started", result.id)), 1)


class Beat(Case):
    def entries(self):
        return {entry["name"].removeprefix("celery:proj:"): entry for entry in client.list_periodic()}

    def test_entries(self):
        entries = eventually(lambda: len(found := self.entries()) == 3 and found)
        self.assertEqual(entries["often"]["every"], "10s")
        first_monday = entries.pop(next(name for name in entries if name.startswith("first-Monday-")))
        self.assertEqual((first_monday["cron"], first_monday["timeZone"]), ("0 8 1,2,3,4,5,6,7 * *", "Europe/Berlin"))
        self.assertEqual((entries["nightly"]["cron"], entries["nightly"]["lane"]), ("0,30 2 * * 1,2,3,4,5", "mails"))

    def test_a_run_wakes_the_pool(self):
        eventually(self.entries)
        eventually(lambda: client.status()["workers"])  # the entries are stored before the worker registers
        eventually(lambda: not client.status()["workers"])
        before = len(notes("tick"))
        self.assertEqual(app.control.ping(), [{"workpull@127.0.0.1": {"ok": "pong"}}])
        self.assertEqual(app.control.inspect().active(), {"workpull@127.0.0.1": []})
        eventually(lambda: len(notes("tick")) > before)

    def test_each_run_publishes_one_task(self):
        beat = subprocess.Popen(["celery", "-A", "proj", "beat", "--max-interval", "1"])
        self.addCleanup(beat.wait)
        self.addCleanup(beat.terminate)
        before = len(notes("tick"))
        eventually(lambda: len(notes("tick")) >= before + 2)
        self.pause("default")
        eventually(lambda: not client.status()["running"])
        runs = client.count(kind="celery.beat", state="confirmed")["confirmed"]
        self.assertEqual(sum(client.count(kind="proj.tick", state="all")[state] for state in ("confirmed", "waiting")), runs)
        self.assertEqual(len(notes("published", "tick")), runs)

    def test_the_weekday_of_a_day_of_the_month(self):
        from workpull.celery._beat import Entries
        from workpull.celery._broker import Broker

        name = next(entry["name"] for entry in client.list_periodic() if "Monday" in entry["name"])
        entries = Entries(app, Broker(app.connection_for_write()))
        for day in (1, 1, 2):  # a Monday, its repetition, and a Tuesday
            entries.publish(workpull.RunningJob(id=f"{name}@2027-02-0{day}T07:00:00Z", body=b"first Monday"))
        self.assertEqual(sum(count for count in client.count(kind="proj.say", state="all").values() if isinstance(count, int)), 1)


class WithoutBeat(Case):
    def test_entries_are_removed(self):
        proj.add.delay(1, 1).get(WAIT)
        eventually(lambda: not list(client.list_periodic()))

    def test_celery_beat_publishes_a_schedule_of_its_own_class(self):
        beat = subprocess.Popen(["celery", "-A", "proj", "beat"])
        eventually(lambda: len(notes("tick", "own")) >= 2)
        beat.terminate()
        beat.wait()
        self.assertEqual(list(client.list_periodic()), [])


class Reported(Case):
    def test_failure(self):
        self.assertEqual(chord((proj.add.s(n, n) for n in range(3)), proj.total.s())().get(WAIT), 6)
        result = proj.fail.delay("reported")
        self.assertRaises(ValueError, result.get, WAIT)
        from django_celery_results.models import TaskResult

        self.assertEqual(TaskResult.objects.get(task_id=result.id).status, "FAILURE")


class Revocations(Case):
    """The worker forgets a revocation after a second."""

    def test_a_revocation_lasts_while_its_task_has_a_job(self):
        scheduled, absent = proj.say.apply_async(["scheduled"], countdown=3600), str(uuid.uuid4())
        app.control.revoke([scheduled.id, absent])
        eventually(lambda: client.count(kind="celery.revoke", state="confirmed")["confirmed"])
        time.sleep(2)
        eventually(lambda: client.count(kind="celery.revoke")["delayed"] == 1)
        run_now(next(client.list(prefix=scheduled.id))["id"])
        self.assertEqual((ends(scheduled), notes("scheduled")), (["canceled"], []))


if __name__ == "__main__":
    unittest.main()
