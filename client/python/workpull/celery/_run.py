# mypy: disable-error-code="import, misc"
"""Follows one task through Celery's worker, and turns its end into the answer to its job."""

from __future__ import annotations

import itertools
import threading
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import Any

from billiard.einfo import ExceptionInfo
from celery import signals
from celery.exceptions import Ignore, Retry, TaskRevokedError, Terminated, WorkerLostError
from celery.utils.serialization import get_pickled_exception

from .. import _checkpoint
from .._handler import DEAD, SNOOZED, Answer, RunningJob, _text, running
from ._logs import Logs
from ._server import Reply

DONE = Answer(200, content_type="")
LOST = "the worker's pod was lost after the task had started, and a task without acks_late does not run again"
_PROPERTY = "workpull"  # of a message; Celery passes it to the task's process, and not to a retry
_LAST_WAIT = 60  # seconds

_numbers = itertools.count(1)
_runs: dict[int, Run] = {}
logs: dict[int, Logs] = {}  # by the id of their worker


def failed(reason: str) -> Answer:
    return Answer(DEAD, reason.encode(errors="replace"), drop="failed")


CANCELED = Answer(DEAD, b"the task is revoked or has expired", drop="canceled")


def again(job: RunningJob, reason: str) -> Answer:
    """Return the answer for a failure after which the job must run again. It never makes the job dead."""
    return Answer(SNOOZED, retry_after=_LAST_WAIT) if job.last_attempt else Answer(500, reason.encode(errors="replace"))


def describe(error: BaseException) -> str:
    return f"{type(error).__name__}: {_text(error)}".removesuffix(": ")


class Run:
    """One job at a worker. Celery calls it from the consumer's thread, and from those of a pool of threads."""

    request: Any = None  # once Celery has made it
    marked = False  # this run has marked the job as started
    lost = False  # an earlier run has started the task
    ended = False
    instead: Answer | None = None  # the answer if the task is terminated
    _passed = _requeued = False  # to the pool, and by a rejection

    def __init__(self, job: RunningJob, reply: Reply, worker: int, slot: int, release: Callable[[Run], None]) -> None:
        self.job, self.slot, self.number = job, slot, next(_numbers)
        self._reply, self._worker, self._release, self._lock = reply, worker, release, threading.Lock()
        logs[worker].begin(slot, self.number)
        _runs[self.number] = self

    def end(self, answer: Answer) -> None:
        with self._lock:
            if self.ended:
                return
            self.ended = True
        if answer.status != 200 and (keep := self.job._keep_log) and (text := logs[self._worker].read(self.slot)):
            keep(text)
        del _runs[self.number]
        self._release(self)
        self._reply(answer)

    def give_back(self, answer: Answer) -> None:
        """End a run whose task is not in the pool yet, so that the next run counts as the first."""
        with self._lock:
            if self._passed or self.ended:
                return
            self._passed = True  # nothing passes it now
        if self.marked:
            with suppress(OSError, RuntimeError):  # the agent has ended
                _checkpoint.send(self.job._progress_url, b"null")
        self.end(answer)

    def deliver(self, message: dict[str, Any], consume: Callable[[dict[str, Any]], None]) -> None:
        """Give the message to Celery's consumer. If that makes no request of it, it has logged why."""
        names = self._worker, self.slot, self.number, self.job.id, self.job.attempt
        message["properties"] |= {"delivery_tag": self.number, _PROPERTY: names}
        token = running.set(_logging_job(*names))
        try:
            consume(message)
        finally:
            running.reset(token)

    def follow(self, request: Any) -> None:
        """Wrap the methods of the instance, because a task can have its own class of requests."""
        self.request = request
        request.execute_using_pool = partial(self._execute, request.execute_using_pool)
        request.on_success = partial(self._after, request.on_success, self._of_success)
        request.on_failure = partial(self._after, request.on_failure, self._of_failure)
        request.on_timeout = partial(self._after, request.on_timeout, self._of_timeout)
        request.reject = partial(self._reject, request.reject)

    def _execute(self, execute: Callable[..., Any], *args: Any, **kwargs: Any) -> Any:
        with self._lock:
            given_back, self._passed = self._passed or self.ended, True
        if not given_back and not self.lost:
            token = running.set(None)  # a process that the pool forks now does not belong to the job
            try:
                return execute(*args, **kwargs)
            finally:
                running.reset(token)
        if not given_back:
            try:
                raise WorkerLostError(LOST)
            except WorkerLostError:
                self.request.on_failure(ExceptionInfo())  # as after the loss of a process
        raise TaskRevokedError(self.request.id)  # the worker then frees the place in its pool

    def _after(self, method: Callable[..., Any], answer_of: Callable[..., Answer | None], *args: Any, **kwargs: Any) -> Any:
        """Answer when Celery has stored the outcome. on_success calls on_failure for a task that has raised an exception."""
        try:
            result = method(*args, **kwargs)
        except BaseException as error:
            self.end(again(self.job, describe(error)) if self.lost else failed(describe(error)))
            raise
        if not self.ended and (answer := answer_of(*args, **kwargs)):
            self.end(answer)
        return result

    def _reject(self, reject: Callable[..., None], requeue: bool = False) -> None:
        self._requeued |= requeue and not self.request.acknowledged
        reject(requeue=requeue)

    def _of_success(self, outcome: tuple[Any, Any, float | None], **_: Any) -> Answer:
        """The pool gevent reports a terminated task as a success without a running time."""
        return DONE if outcome[2] is not None else self.instead or CANCELED

    def _of_timeout(self, soft: bool, timeout: float) -> Answer | None:
        return None if soft else self._failure(f"TimeLimitExceeded: the hard time limit of {timeout} s")

    def _of_failure(self, info: Any, *_: Any, return_ok: bool = False, **__: Any) -> Answer:
        error = info.exception
        error = get_pickled_exception(error.exc if type(error).__name__ == "ExceptionWithTraceback" else error)
        if isinstance(error, Terminated) or self.instead:
            return self.instead or CANCELED
        if isinstance(error, Ignore) or isinstance(error, Retry) and self.job.kind == "celery.chord_unlock":  # that is how it waits
            return DONE
        if self._requeued and return_ok:  # the task has asked for it
            return Answer(SNOOZED, retry_after=1)
        return self._failure(describe(error))

    def _failure(self, reason: str) -> Answer:
        return again(self.job, reason) if self._requeued else failed(reason)


def _logging_job(worker: int, slot: int, number: int, id: str, attempt: int) -> RunningJob:
    job = RunningJob(id=id, attempt=attempt)
    job._keep_log = partial(logs[worker].write, slot, number)
    return job


def _names_in(request: Any) -> Any:
    return (getattr(request, "properties", None) or {}).get(_PROPERTY)


@signals.task_received.connect
def _received(request: Any, **_: Any) -> None:
    if run := _runs.get(request.message.delivery_tag):
        run.follow(request)


@signals.task_revoked.connect
def _revoked(request: Any, terminated: bool, **_: Any) -> None:
    """A terminated task has ended only when its process says so."""
    if (names := _names_in(request)) and (run := _runs.get(names[2])):
        if terminated:
            run.instead = run.instead or CANCELED
        else:
            run.end(CANCELED)


@signals.task_prerun.connect
def _before_task(task: Any, **_: Any) -> None:
    if (names := _names_in(task.request)) and names[0] in logs:
        running.set(_logging_job(*names))


@signals.task_postrun.connect
def _after_task(task: Any, **_: Any) -> None:
    if _names_in(task.request):
        running.set(None)
