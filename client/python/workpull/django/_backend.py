# mypy: disable-error-code="import, misc"
"""Submits Django's tasks as jobs, and reads their states and results."""

from __future__ import annotations

import functools
from typing import Any

from django.core.exceptions import ImproperlyConfigured
from django.tasks import DEFAULT_TASK_QUEUE_NAME
from django.tasks.backends.base import BaseTaskBackend
from django.tasks.exceptions import TaskResultDoesNotExist
from django.tasks.signals import task_enqueued

from .._arguments import to_seconds
from .._client import Client
from .._types import Job, RefusedError
from . import _declared, _results

_CLIENT_OPTIONS = ("URL", "SSL_CONTEXT", "TOKEN", "TOKEN_FILE")  # each can be a dict with a value for each queue
_OPTIONS = (*_CLIENT_OPTIONS, "AROUND", "RETRY", "RETRY_FOR")
_RETRY_FOR = 20  # seconds; web servers often end a request after 30
_LEAST_TIMEOUT = 5  # seconds for one request

_client = functools.cache(Client)  # Django makes a backend for each thread


class Backend(BaseTaskBackend):
    """A task is a job whose kind is the task's path, and whose body has the arguments."""

    supports_defer = supports_async_task = supports_get_result = supports_priority = True

    def __init__(self, alias: str, params: dict[str, Any]) -> None:
        super().__init__(alias, params)
        where = f"TASKS[{alias!r}]['OPTIONS']"
        if unknown := self.options.keys() - _OPTIONS:
            raise ImproperlyConfigured(f"{where} has the key {min(unknown)!r}; wanted only {', '.join(_OPTIONS)}")
        try:
            self._clients = {queue: self._new_client(queue) for queue in self.queues or [None]}  # without QUEUES, any name is allowed
        except (TypeError, ValueError) as error:
            raise ImproperlyConfigured(f"{where} is invalid: {error}") from None

    def _new_client(self, queue: str | None) -> Client:
        settings = {name.lower(): self._option(name, queue) for name in _CLIENT_OPTIONS}
        if not settings["url"]:
            raise ValueError("a URL is missing; wanted a Producer's address, such as http://tasks")
        retry_for = to_seconds("RETRY_FOR", self.options.get("RETRY_FOR", _RETRY_FOR))
        return _client(**settings, retry_for=retry_for, request_timeout=max(retry_for, _LEAST_TIMEOUT))

    def _option(self, name: str, queue: str | None) -> Any:
        """The errors quote no value, because it may be a token."""
        if not isinstance(value := self.options.get(name), dict):
            return value
        if queue is None:
            raise ValueError(f"{name} is a dict, but QUEUES is empty; wanted the names of the queues in QUEUES")
        if queue not in value:
            raise ValueError(f"{name} lacks the queue {queue!r}; wanted one value, or a dict with one for each of the QUEUES")
        return value[queue]

    def validate_task(self, task: Any) -> None:
        super().validate_task(task)
        _declared.note(task)

    def enqueue(self, task: Any, args: Any, kwargs: Any) -> Any:
        self.validate_task(task)
        if _declared.find(task.module_path).func is not task.func:
            raise _declared.ambiguous(task.module_path)
        result = _results.new(task, _results.new_id(task), args, kwargs)
        body = {"args": result.args, "kwargs": result.kwargs, **_results.settings_of(task)}
        # Unlike the option lane, this header may name a lane that the Producer lacks.
        queue = {} if task.queue_name == DEFAULT_TASK_QUEUE_NAME else {"django-queue": task.queue_name}
        self._client_of(task).submit(Job(
            id=result.id, json=body, headers={"kind": task.module_path} | queue, run_at=task.run_after and task.run_after.astimezone(),
            priority="high" if task.priority > 0 else "low" if task.priority < 0 else None))
        task_enqueued.send(type(self), task_result=result)
        return result

    def get_result(self, result_id: str) -> Any:
        if not (task := _results.task_of(result_id, self)):
            raise TaskResultDoesNotExist(f"{result_id!r:.100} is not the id of a task that this process has imported, in one of its QUEUES")
        try:
            return _results.of_job(task, self._client_of(task).get(result_id), self._client_of(task))
        except RefusedError as error:
            if error.status != 404:
                raise
        raise TaskResultDoesNotExist(f"the task {result_id} is unknown, or its result has expired")

    def _client_of(self, task: Any) -> Client:
        return self._clients[None if None in self._clients else task.queue_name]
