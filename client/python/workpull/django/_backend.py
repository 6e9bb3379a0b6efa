# mypy: disable-error-code="import, misc"
"""Submits Django's tasks as jobs, and reads their states and results."""

from __future__ import annotations

import functools
from typing import Any

from django.core.exceptions import ImproperlyConfigured
from django.tasks.backends.base import BaseTaskBackend
from django.tasks.exceptions import TaskResultDoesNotExist
from django.tasks.signals import task_enqueued

from .._arguments import to_seconds
from .._client import Client
from .._types import Job, RefusedError
from . import _declared, _results

_CLIENT_OPTIONS = ("RETRY_FOR", "SSL_CONTEXT", "TOKEN", "TOKEN_FILE")
_OPTIONS = ("URL", "AROUND", "RETRY", *_CLIENT_OPTIONS)
_RETRY_FOR = 20  # seconds; web servers often end a request after 30
_LEAST_TIMEOUT = 5  # seconds for one request

_client = functools.cache(Client)  # Django makes a backend for each thread


class Backend(BaseTaskBackend):
    """A task is a job whose kind is the task's path, and whose body has the arguments."""

    supports_defer = supports_async_task = supports_get_result = supports_priority = True

    def __init__(self, alias: str, params: dict[str, Any]) -> None:
        super().__init__(alias, params)
        where, url = f"TASKS[{alias!r}]['OPTIONS']", self.options.get("URL")
        if unknown := self.options.keys() - _OPTIONS:
            raise ImproperlyConfigured(f"{where} has the key {min(unknown)!r}; wanted only {', '.join(_OPTIONS)}")
        if not url or isinstance(url, dict) and (not self.queues or self.queues - url.keys()):
            raise ImproperlyConfigured(f"{where}['URL'] is {url!r}; wanted a Producer's address, or a dict with one for each of the QUEUES")
        settings = {"retry_for": _RETRY_FOR} | {name.lower(): self.options[name] for name in _CLIENT_OPTIONS if name in self.options}
        try:
            settings["request_timeout"] = max(to_seconds("RETRY_FOR", settings["retry_for"]), _LEAST_TIMEOUT)
            self._clients = {queue: _client(each, **settings) for queue, each in (url if isinstance(url, dict) else {None: url}).items()}
        except (TypeError, ValueError) as error:
            raise ImproperlyConfigured(f"{where} is invalid: {error}") from None

    def validate_task(self, task: Any) -> None:
        super().validate_task(task)
        _declared.note(task)

    def enqueue(self, task: Any, args: Any, kwargs: Any) -> Any:
        self.validate_task(task)
        if _declared.find(task.module_path).func is not task.func:
            raise _declared.ambiguous(task.module_path)
        result = _results.new(task, _results.new_id(task), args, kwargs)
        body = {"args": result.args, "kwargs": result.kwargs, **_results.settings_of(task)}
        self._client_of(task).submit(Job(
            id=result.id, json=body, headers={"kind": task.module_path}, run_at=task.run_after and task.run_after.astimezone(),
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
