# mypy: disable-error-code="import"
"""Runs a job as the task that it names, with Django's signals."""

from __future__ import annotations

import inspect
import os
import socket
from typing import Any

from asgiref.sync import async_to_sync, iscoroutinefunction, sync_to_async
from django.db import InterfaceError, OperationalError
from django.tasks import TaskContext, TaskResultStatus
from django.tasks.exceptions import InvalidTask
from django.tasks.signals import task_finished, task_started
from django.utils import timezone
from django.utils.json import normalize_json

from .. import _json
from .._call import Call, Hook, await_out, run_out
from .._handler import BROKEN, DEAD, SNOOZED, UNAVAILABLE, Canceled, Dead, Failure, RunningJob, meaning, report_lost_result
from .._mask import cause_of
from . import _declared, _results

_MAX_CAUSES = 10
# The codes of a connection that is refused or has ended. OperationalError also stands for deadlocks, time-outs and missing tables.
_POSTGRESQL_CODES = "08", "53300", "57P"
_MYSQL_CODES = 1040, 1053, 1152, 1927, 2002, 2003, 2005, 2006, 2013, 2055, 4031


def handle(backend: Any, around: Hook | None, job: RunningJob, in_thread: bool = True) -> object:
    """Without in_thread, the queries of an async task run in the calling thread."""
    try:
        task = _declared.find(job.kind)
    except InvalidTask as error:  # a rollout may bring it
        raise Failure(str(error)) from None
    try:
        body = _body_of(job)
        result = _results.new(_results.with_settings(task, body, backend.alias), job.id, body["args"], body["kwargs"])
    except InvalidTask as error:  # a rollout may bring its queue
        raise Failure(f"the task is invalid in this worker: {error}") from None
    except (AttributeError, KeyError, TypeError, ValueError) as error:
        raise Dead(f"the body is invalid: {error!r}; wanted none, or an object with the array args and the object kwargs") from None
    run = _Attempt(backend, around, job, result).run
    return sync_to_async(run)() if in_thread and iscoroutinefunction(task.func) else run()


def _body_of(job: RunningJob) -> dict[str, Any]:
    """A person who writes a periodic entry may leave out args, kwargs or the whole body. Other names are then probably arguments."""
    given = job.json() if job.body else {}
    body: dict[str, Any] = {"args": [], "kwargs": {}, **given}
    if not {"args", "kwargs"} <= given.keys() and (unknown := given.keys() - {"args", "kwargs"}):
        raise ValueError(f"unknown field {min(unknown)!r:.100}")
    if not isinstance(body["args"], list) or not isinstance(body["kwargs"], dict):
        raise TypeError("args is no array, or kwargs is no object")
    return body


def _lost_connection(error: BaseException | None) -> bool:
    """Return whether an exception, or one that has led to it, says that Django has lost or cannot reach its database."""
    for _ in range(_MAX_CAUSES):
        if error is None:
            break
        if isinstance(error, (InterfaceError, OperationalError)):
            driver = error.__cause__ or error
            if driver.args and isinstance(code := driver.args[0], int) and code > 0:
                return code in _MYSQL_CODES
            if state := getattr(driver, "sqlstate", None) or getattr(driver, "pgcode", None):
                return str(state).startswith(_POSTGRESQL_CODES)
            return type(driver).__module__ != "sqlite3"  # no server has answered
        error = cause_of(error)
    return False


class _Attempt:
    """The hook and the signals run in the thread of the task's queries, as middleware does around an async view."""

    _unencodable: Exception | None = None

    def __init__(self, backend: Any, around: Hook | None, job: RunningJob, result: Any) -> None:
        self._sender, self._around, self._job, self._result = type(backend), around, job, result
        self._retries = backend.options.get("RETRY")
        now, worker_ids = timezone.now(), ["unknown"] * (job.attempt - 1) + [os.environ.get("HOSTNAME") or socket.gethostname()]
        _results.update(result, status=TaskResultStatus.RUNNING, started_at=now, last_attempted_at=now, worker_ids=worker_ids)

    def run(self) -> object:
        call = Call(self._job, self._around, outermost=False)  # here the hook sees the task's own exception
        try:
            call.enter()
            task_started.send(self._sender, task_result=self._result)
            self._keep(self._call_task())
        except BaseException as error:
            call.raised(error)
        else:
            call.returned(None)
        if self._job._disturbed:
            raise Canceled
        status = call.error and meaning(call.error)[0]
        if call.error and status in (SNOOZED, UNAVAILABLE, BROKEN):
            raise call.error
        retried = (self._retries or _lost_connection(call.error)) and status != DEAD
        if not call.error or not retried or self._job.last_attempt:
            self._finish(call.error or self._unencodable)
        if call.error:
            raise (Failure if retried else Dead)(_results.reason_of(call.error)) from call.error
        return _results.stored(self._result)

    def _call_task(self) -> object:
        if self._job._disturbed:
            raise Canceled
        result = self._result
        context = [TaskContext(task_result=result)] if result.task.takes_context else []
        value = run_out(result.task.func(*context, *normalize_json(result.args), **normalize_json(result.kwargs)))  # with copies
        return async_to_sync(self._await)(value) if inspect.iscoroutine(value) else value

    async def _await(self, work: Any) -> object:
        if self._job._disturbed:  # a cancellation reaches this task only from here on
            work.close()
            raise Canceled
        self._job._awaited = work
        return await await_out(work)

    def _keep(self, value: object) -> None:
        """For Django, a task has failed if its return value cannot be encoded. Its job is done, so that no redrive repeats the work."""
        self._job._returned = True
        try:
            _json.encode_result(value := normalize_json(value))
            _results.update(self._result, _return_value=value)
        except Exception as error:
            self._unencodable = error
            report_lost_result(self._job, error)

    def _finish(self, error: BaseException | None) -> None:
        _results.update(self._result, status=TaskResultStatus.FAILED if error else TaskResultStatus.SUCCESSFUL, finished_at=timezone.now(),
                        errors=[_results.error_of(error)] if error else [])
        if not error:
            task_finished.send_robust(self._sender, task_result=self._result)
            return
        try:
            raise error
        except BaseException:  # the receivers read the exception from here
            task_finished.send_robust(self._sender, task_result=self._result)
