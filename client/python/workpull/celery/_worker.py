# mypy: disable-error-code="import"
"""Decides what a job means for Celery's worker. Calls to the producer have threads, so that the consumer never waits for one."""

from __future__ import annotations

import math
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from typing import Any

from celery import states
from celery.backends.base import DisabledBackend
from celery.utils.collections import AttributeDict
from celery.utils.time import rate
from celery.worker import control, state

from .._handler import DEAD, SNOOZED, Answer, RunningJob
from .._types import RefusedError, UnavailableError, WorkpullError
from . import _message, _run
from ._beat import Entries
from ._broker import Broker, log
from ._control import BEAT, REVOCATION, revocation_key, signal_id
from ._inbox import Inbox
from ._logs import Logs
from ._run import CANCELED, DONE, LOST, Run, again, describe, failed
from ._server import NO_WORKER, Reply, server

_THREADS = 32
_CLOCK_SLACK = 0.1  # seconds
_EARLY = 5  # seconds for which a task may wait for its eta in a slot, because clocks differ
_LOOK_AGAIN = 3600  # seconds after which a revocation asks again whether its task has a job
_NOT_HELD = Answer(SNOOZED, retry_after=1)


class _Pace:
    """Lets the tasks that exceed a rate_limit wait in the queue. In Celery's own bucket, they would occupy all slots."""

    _admitted = _promised = -math.inf  # the times up to which the limit is used

    def wait(self, interval: float) -> int:
        now = time.monotonic()
        if self._admitted < now + 1:
            self._admitted = max(self._admitted, now) + interval
            return 0
        self._promised = max(self._promised + interval, self._admitted)
        return math.ceil(self._promised - now)


class Worker:
    """Feeds one WorkController."""

    def __init__(self, controller: Any, broker: Broker, entries: Entries) -> None:
        self.app, self.inbox = controller.app, Inbox()
        self._controller, self._client, self._entries = controller, broker.client, entries
        self._consume: Callable[[dict[str, Any]], None] | None = None
        self._threads = ThreadPoolExecutor(_THREADS, "workpull")
        self._free, self._runs = list(range(controller.concurrency)), dict[str, Run]()
        self._paces, self._pacing = dict[str, _Pace](), threading.Lock()
        _run.logs[id(self)] = Logs(controller.concurrency)

    def attach(self, consume: Callable[[dict[str, Any]], None]) -> None:
        """Take jobs from now on. Celery calls it for each queue."""
        if not self._consume:
            self._consume = consume
            self._entries.keep()  # first, because a pod that only tries its template may leave as soon as it is ready
            server().takers.append(self)

    def detach(self) -> None:
        """Take no more jobs, and return those that are not in the pool yet."""
        if self._consume:
            self._consume = None
            server().takers.remove(self)
            for run in list(self._runs.values()):
                run.give_back(NO_WORKER)

    def close(self) -> None:
        self.detach()
        self._entries.stop()
        if server.cache_info().currsize:
            server().flush()

    def take(self, job: RunningJob, reply: Reply) -> Callable[[], None]:
        if job.id in self._runs or not self._free:  # an agent that has restarted does not know the tasks that still run
            reply(Answer(SNOOZED if self._free else 503, b"earlier tasks have not ended", retry_after=1))
            return lambda: None
        run = self._runs[job.id] = Run(job, reply, id(self), self._free.pop(), self._release)
        self._aside(self._admit, run)
        return partial(self._aside, self._stop, run)

    def _release(self, run: Run) -> None:
        del self._runs[run.job.id]
        self._free.append(run.slot)

    def _aside(self, step: Callable[..., None], run: Run) -> None:
        try:
            self._threads.submit(self._guarded, step, run)
        except RuntimeError:  # the process is ending
            run.give_back(NO_WORKER)

    def _in_consumer(self, step: Callable[..., None], run: Run, *args: Any) -> None:
        self.inbox.put(partial(self._guarded, step, run, *args))

    def _guarded(self, step: Callable[..., None], run: Run, *args: Any) -> None:
        try:
            if not run.ended:
                step(run, *args)
        except Exception as error:
            log.exception("job %r has met an error outside its task", run.job.id)
            run.give_back(again(run.job, describe(error)))

    def _admit(self, run: Run) -> None:
        job = run.job
        if job.kind == REVOCATION:
            return self._keep_revoked(run)
        if job.kind == BEAT:
            return self._in_consumer(self._publish, run)
        try:
            message = _message.of_job(job)
        except ValueError as error:
            return run.end(Answer(DEAD, str(error).encode()))
        headers, task = message["headers"], self.app.tasks.get(message["headers"]["task"])
        if task and job.checkpoint is None and (wait := self._wait_for_rate(task)):
            return run.end(Answer(SNOOZED, retry_after=wait))
        if not (start := self._start(run, str(headers["id"]))):
            return run.end(_NOT_HELD)
        run.marked, run.lost = start == "first", start == "again" and bool(task) and not task.acks_late
        message["properties"]["delivery_info"]["redelivered"] = start == "again"
        if run.lost and self._has_successor(job):  # the caller waits for that one
            return run.end(failed(LOST))
        if (eta := _message.eta_of(headers)) and eta.timestamp() > time.time() + _EARLY:  # someone has redriven or rescheduled the job
            headers["eta"] = None
        self._in_consumer(self._deliver, run, message, start == "forbidden")

    def _publish(self, run: Run) -> None:
        run.end(self._entries.publish(run.job))

    def _wait_for_rate(self, task: Any) -> int:
        if self._controller.disable_rate_limits or not (limit := rate(task.rate_limit)):
            return 0
        with self._pacing:
            return self._paces.setdefault(task.name, _Pace()).wait(1 / limit)

    def _start(self, run: Run, task_id: str) -> str | None:
        """Ask until the producer answers. Giving up could leave a mark, for which the task would count as lost."""
        while not run.ended:
            try:
                return self._client._run(self._client._calls.start(run.job.id, run.job.token, revocation_key(task_id)))
            except UnavailableError:
                time.sleep(1)
            except RefusedError as error:
                if error.status != 409:
                    raise
                break
        return None

    def _has_successor(self, job: RunningJob) -> bool:
        try:
            return bool(self._client.get(_message.successor_of(job.id)))
        except RefusedError as error:
            if error.status != 404:
                raise
            return False

    def _jobs_of(self, task_id: str) -> int:
        counts = self._client.count(prefix=_message.prefix_of(task_id))
        return counts["scheduled"] + counts["waiting"] + counts["running"] + counts["delayed"]

    def _deliver(self, run: Run, message: dict[str, Any], revoked: bool) -> None:
        headers = message["headers"]
        if not self._consume:
            return run.give_back(NO_WORKER)
        if revoked:
            state.revoked.add(headers["id"])
        if run.lost:
            known = _state_of(self.app.tasks[headers["task"]].backend, headers["id"])
            if known in states.READY_STATES:  # only the answer to the job was lost
                return run.end(DONE if known == states.SUCCESS else CANCELED if known == states.REVOKED else failed(LOST))
            headers["eta"] = headers["expires"] = None
        run.deliver(message, self._consume)
        if not run.request:
            registered = headers["task"] in self.app.tasks
            run.end(failed("Celery has rejected the message" if registered else f'NotRegistered: unknown kind "{run.job.kind}"'))

    def _keep_revoked(self, run: Run) -> None:
        """A revocation lasts for as long as in Celery's workers, and then for as long as its task has a job."""
        task_id, submitted = run.job.text, run.job.submitted
        if (left := state.REVOKE_EXPIRES - (time.time() - submitted.timestamp() if submitted else math.inf)) > 0:
            return self._in_consumer(self._revoke, run, task_id, math.ceil(left))
        run.end(Answer(SNOOZED, retry_after=_LOOK_AGAIN) if self._jobs_of(task_id) else DONE)

    def _revoke(self, run: Run, task_id: str, seconds: int) -> None:
        if _state_of(self.app.backend, task_id) not in states.READY_STATES:  # Celery 5.6 stores the state, and this job may be late
            control.revoke(AttributeDict(app=self.app, consumer=self._controller.consumer), task_id)
        run.end(Answer(SNOOZED, retry_after=seconds))

    def _stop(self, run: Run) -> None:
        """The agent has closed the job's connection. The job is canceled or has timed out, or the pod is losing it."""
        instead, signal = None, None
        if time.time() >= run.job._timeout_at - _CLOCK_SLACK:
            instead = failed("the job has timed out, so its task was terminated")
        else:
            with suppress(WorkpullError):
                if (info := self._client.get(run.job.id)).get("canceling") or info["state"] == "dropped":
                    instead = CANCELED
                    signal = int(self._client.get(signal_id(run.job.id)).get("group", 0))
        self._in_consumer(self._terminate, run, instead, signal)

    def _terminate(self, run: Run, instead: Answer | None, signal: int | None) -> None:
        run.give_back(instead or NO_WORKER)
        if run.ended or not run.request:
            return
        if not instead and not run.request.task.acks_late:  # it goes on, as after the loss of a broker's connection
            return
        try:
            if instead:
                run.request.terminate(self._controller.pool, signal)
            else:
                run.request.cancel(self._controller.pool)
            run.instead = instead or NO_WORKER
        except NotImplementedError:
            log.warning("job %r should stop, but this pool cannot terminate a task", run.job.id)


def _state_of(backend: Any, task_id: str) -> str | None:
    return None if isinstance(backend, DisabledBackend) else str(backend.get_state(task_id))
