# mypy: disable-error-code="import"
"""Runs a job as the task that it names, with Django's signals."""

from __future__ import annotations

import inspect
import logging
import os
import socket
from typing import Any

from django.tasks import TaskContext, TaskResultStatus
from django.tasks.exceptions import InvalidTask
from django.tasks.signals import task_finished, task_started
from django.utils import timezone
from django.utils.json import normalize_json

from .. import _json
from .._handler import Dead, Failure, RunningJob, Snooze
from . import _declared, _results

_log = logging.getLogger("workpull")


def handle(backend: Any, job: RunningJob) -> object:
    path = job.headers.get("kind", "")
    if not (task := _declared.find(path)):  # a rollout may bring it
        raise Failure(f"{path!r:.200} is not declared as a task in this worker; wanted the path of a function with @task")
    try:
        body = job.json()
        result = _results.new(_results.with_settings(task, body, backend.alias), job.id, list(body["args"]), dict(body["kwargs"]))
    except InvalidTask as error:  # a rollout may bring its queue
        raise Failure(f"the task is invalid in this worker: {error}") from None
    except (AttributeError, KeyError, TypeError, ValueError) as error:
        raise Dead(f"the body is invalid: {error!r}; wanted an object with args and kwargs, as enqueue sends it") from None
    attempt = _Attempt(backend, job, result)
    return attempt.run_async() if inspect.iscoroutinefunction(task.func) else attempt.run()


class _Attempt:
    """task_finished is sent inside `except`, because its receivers read the exception from there."""

    def __init__(self, backend: Any, job: RunningJob, result: Any) -> None:
        self._sender, self._job, self._result = type(backend), job, result
        self._retries, self._returned = backend.options.get("RETRY"), False
        now, worker_ids = timezone.now(), ["unknown"] * (job.attempt - 1) + [os.environ.get("HOSTNAME") or socket.gethostname()]
        _results.update(result, status=TaskResultStatus.RUNNING, started_at=now, last_attempted_at=now, worker_ids=worker_ids)

    def run(self) -> object:
        task_started.send(self._sender, task_result=self._result)
        try:
            self._succeed(self._call())
        except (Exception, SystemExit) as error:
            self._note(error)
            task_finished.send_robust(self._sender, task_result=self._result)
            return self._fail(error)
        task_finished.send_robust(self._sender, task_result=self._result)
        return _results.stored(self._result)

    async def run_async(self) -> object:
        await task_started.asend(self._sender, task_result=self._result)
        try:
            self._succeed(await self._call())
        except (Exception, SystemExit) as error:
            self._note(error)
            await task_finished.asend_robust(self._sender, task_result=self._result)
            return self._fail(error)
        await task_finished.asend_robust(self._sender, task_result=self._result)
        return _results.stored(self._result)

    def _call(self) -> Any:
        result = self._result
        context = [TaskContext(task_result=result)] if result.task.takes_context else []
        return result.task.func(*context, *normalize_json(result.args), **normalize_json(result.kwargs))  # copies

    def _succeed(self, value: object) -> None:
        self._returned = True
        _json.encode(value := normalize_json(value))
        _results.update(self._result, status=TaskResultStatus.SUCCESSFUL, finished_at=timezone.now(), _return_value=value)

    def _note(self, error: BaseException) -> None:
        """Record the exception that ends the task. If the task will run again, raise what causes that."""
        if isinstance(error, Snooze):
            raise error
        if self._retries and not self._job.last_attempt and not self._returned and not isinstance(error, Dead):
            _log.error("task %s failed in attempt %d", self._job.id, self._job.attempt, exc_info=error)
            raise Failure(_results.reason_of(error)) from error
        _results.update(self._result, status=TaskResultStatus.FAILED, finished_at=timezone.now(), errors=[_results.error_of(error)])

    def _fail(self, error: BaseException) -> object:
        """For Django, a task has failed if its return value cannot be encoded. Its job is done, so that no redrive repeats the work."""
        if self._returned:
            return _results.stored(self._result)
        # A failure of the last attempt, unlike a declaration, lets the producer spare the job in an outage.
        raise (Failure if self._retries and not isinstance(error, Dead) else Dead)(_results.reason_of(error)) from error
