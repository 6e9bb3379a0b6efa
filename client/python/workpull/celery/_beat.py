# mypy: disable-error-code="import, misc"
"""Makes periodic entries of beat_schedule. Each run publishes its task, so that the application's signals see it."""

from __future__ import annotations

import copy
import hashlib
import re
import threading
import uuid
from datetime import timedelta
from typing import Any

from celery import beat, schedules
from celery.utils.imports import symbol_by_name

from .._handler import SNOOZED, Answer, RunningJob
from .._types import Job, UnavailableError, WorkpullError
from ._broker import Broker, log, refusal
from ._control import BEAT
from ._message import MAX_ATTEMPTS, QUEUE_HEADER, fixed_suffix
from ._run import DONE

_KEEP_EVERY = 300  # seconds; during a rollout, a pod of the old template may have started last
_TRY_AGAIN = 5  # seconds
_WANTED = "a crontab or an interval, or no setting beat_scheduler of Workpull and one pod that runs `celery beat`"


def is_scheduler(app: Any) -> bool:
    name = app.conf.beat_scheduler
    return issubclass(symbol_by_name(name), Scheduler) if not isinstance(name, str) or name.startswith("workpull") else False


class Scheduler(beat.Scheduler):
    """The value of the setting beat_scheduler. A remaining `celery beat` only makes the entries, as each worker does."""

    _entries: Entries | None = None

    def tick(self, *_: Any, **__: Any) -> float:
        self._entries = self._entries or Entries(self.app, Broker(self.app.connection_for_write()), self)
        return self._entries.store()


def _part(name: str, most: int) -> str:
    """Return a name as a part of an entry's name."""
    plain = re.sub(r"(?a)[^\w.-]+", "-", name)
    return name if plain == name and len(name) <= most else f"{plain[:most - 9]}-{hashlib.sha256(name.encode()).hexdigest()[:8]}"


def _field(values: set[int], count: int) -> str:
    return "*" if len(values) == count else ",".join(map(str, sorted(values)))


def _times(name: str, schedule: Any) -> dict[str, Any]:
    """Return the arguments of Client.schedule."""
    if type(schedule) is schedules.schedule and not schedule.relative and not schedule.nowfun:
        if not 1 <= schedule.seconds <= 366 * 86400:
            raise refusal(f"the interval of {schedule.seconds} s of the periodic task {name!r}", "1 s to 366 days")
        return {"every": schedule.run_every}
    if type(schedule) is not schedules.crontab or schedule.nowfun:
        raise refusal(f"the schedule of the periodic task {name!r}, which is solar, custom or relative, or has a nowfun", _WANTED)
    zone = getattr(schedule.tz, "key", None) or getattr(schedule.tz, "zone", None) or str(schedule.tz)
    if not re.fullmatch(r"[\w/+-]+", zone):
        raise refusal(f"the machine's own time zone for the periodic task {name!r}", "a name such as Europe/Berlin in the setting timezone")
    days = _field(schedule.day_of_month, 31)
    weekdays = _field(schedule.day_of_week, 7) if days == "*" else "*"  # cron would run on either, so publish checks the weekday
    fields = _field(schedule.minute, 60), _field(schedule.hour, 24), days, _field(schedule.month_of_year, 12), weekdays
    return {"cron": " ".join(fields), "time_zone": zone}


class Entries:
    """The periodic entries of one application. Without the setting it has none, and removes those of an earlier release."""

    def __init__(self, app: Any, broker: Broker, scheduler: Any = None) -> None:
        self._app, self._client, self._stopped = app, broker.client, threading.Event()
        self._scheduler: Any = scheduler or (Scheduler(app) if is_scheduler(app) else None)
        self._prefix = f"celery:{_part(app.main or 'app', 30)}:"
        self._wanted = {self._prefix + _part(name, 60): (self._job_of(entry), _times(name, entry.schedule))
                        for name, entry in (self._scheduler.schedule if self._scheduler else {}).items()}
        self._keeping: threading.Thread | None = None

    def _job_of(self, entry: Any) -> Job:
        """The run is in the lane of its task, so it wakes the right pool."""
        options = {"queue": getattr(self._app.tasks.get(entry.task), "queue", None), **entry.options}
        queue = self._app.amqp.router.route(options, entry.task, entry.args or (), entry.kwargs)["queue"].name
        expires = entry.options.get("expires")
        return Job(kind=BEAT, body=entry.name, headers={QUEUE_HEADER: queue}, priority="high", max_attempts=MAX_ATTEMPTS,
                   start_by=timedelta(seconds=expires) if isinstance(expires, (int, float)) and expires >= 1 else None)

    def store(self) -> float:
        """Make the producer's entries equal to the application's, and return the seconds until that should be repeated."""
        try:
            for name in {entry["name"] for entry in self._client.list_periodic(self._prefix)} - self._wanted.keys():
                self._client.unschedule(name)
            for name, (job, times) in self._wanted.items():
                self._schedule(name, job, times)
        except WorkpullError as error:
            log.error("the periodic entries of beat_schedule cannot be stored: %s", error)
            return _TRY_AGAIN if isinstance(error, UnavailableError) else _KEEP_EVERY
        return _KEEP_EVERY if self._scheduler else threading.TIMEOUT_MAX

    def _schedule(self, name: str, job: Job, times: dict[str, Any]) -> None:
        try:
            self._client.schedule(name, job, **times)
        except UnavailableError:
            raise
        except WorkpullError as error:  # the others must still run
            log.error("the periodic task %r does not run: %s", job.body, error)

    def keep(self) -> None:
        def repeat(seconds: float) -> None:
            while not self._stopped.wait(seconds):
                seconds = self.store()

        if not self._keeping:
            self._keeping = threading.Thread(target=repeat, args=[self.store()], name="workpull-entries", daemon=True)
            self._keeping.start()

    def stop(self) -> None:
        self._stopped.set()

    def publish(self, job: RunningJob) -> Answer:
        """Publish the task of a run. A repeated run publishes the same job."""
        entry = self._scheduler and job.id.startswith(self._prefix) and self._scheduler.schedule.get(job.text)
        if not entry:  # a rollout brings it, or removes the entry with this run
            return Answer(SNOOZED, retry_after=_TRY_AGAIN)
        schedule, due = entry.schedule, job.due
        if due and isinstance(schedule, schedules.crontab) and len(schedule.day_of_month) < 31:
            if due.astimezone(schedule.tz).isoweekday() % 7 not in schedule.day_of_week:
                return DONE._replace(body=b"skipped, because this is not the weekday of the crontab", content_type="text/plain")
        entry, run_id = copy.copy(entry), uuid.uuid5(uuid.NAMESPACE_URL, job.id)
        entry.options = {"task_id": str(run_id), **entry.options}
        token = fixed_suffix.set(run_id.hex[:8])
        try:
            self._scheduler.apply_async(entry, advance=False)
        finally:
            fixed_suffix.reset(token)
        return DONE._replace(body=entry.options["task_id"].encode(), content_type="text/plain")
