# mypy: disable-error-code="import, misc"
"""Submits Django's tasks as jobs, and reads their states and results."""

from __future__ import annotations

import functools
import logging
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from datetime import timedelta
from typing import Any

from django.conf import settings
from django.core.exceptions import ImproperlyConfigured
from django.tasks import DEFAULT_TASK_QUEUE_NAME
from django.tasks.backends.base import BaseTaskBackend
from django.tasks.exceptions import InvalidTask, TaskResultDoesNotExist
from django.tasks.signals import task_enqueued
from django.utils import timezone
from django.utils.json import normalize_json

from .._arguments import check_new_id, to_seconds
from .._client import Client
from .._handler import current_job, due_time
from .._types import Job, Periodic, RefusedError
from . import _declared, _results
from ._options import options_of

_CLIENT_OPTIONS = ("URL", "SSL_CONTEXT", "TOKEN", "TOKEN_FILE")  # each can be a dict with a value for each queue
_OPTIONS = (*_CLIENT_OPTIONS, "AROUND", "RETRY", "RETRY_FOR")
_RETRY_FOR = 20  # seconds; web servers often end a request after 30
_LEAST_TIMEOUT = 5  # seconds for one request

_client = functools.cache(Client)  # Django makes a backend for each thread


@functools.lru_cache(1000)
def _warn_once(path: str, warning: str) -> None:
    """A TaskResult has no place for the warnings of a receipt."""
    logging.getLogger("workpull").warning("task %s: %s", path, warning)


class Backend(BaseTaskBackend):
    """A task is a job whose kind is the task's path, and whose body has the arguments."""

    supports_defer = supports_async_task = supports_get_result = supports_priority = True

    def __init__(self, alias: str, params: dict[str, Any]) -> None:
        super().__init__(alias, params)
        where = f"TASKS[{alias!r}]['OPTIONS']"
        if unknown := self.options.keys() - _OPTIONS:
            raise ImproperlyConfigured(f"{where} has the key {min(unknown)!r}; wanted only {', '.join(_OPTIONS)}")
        try:
            self._connect()
        except (TypeError, ValueError) as error:
            raise ImproperlyConfigured(f"{where} is invalid: {error}") from None

    def _connect(self) -> None:
        self._clients = {queue: self._new_client(queue) for queue in self.queues or [None]}  # without QUEUES, any name is allowed

    def _producers(self) -> dict[str | None, Client]:
        """Return a client for each URL."""
        return {self._option("URL", queue): client for queue, client in self._clients.items()}

    def _new_client(self, queue: str | None) -> Client:
        options = {name.lower(): self._option(name, queue) for name in _CLIENT_OPTIONS}
        if not options["url"]:
            raise ValueError("a URL is missing; wanted a Producer's address, such as http://tasks")
        retry_for = to_seconds("RETRY_FOR", self.options.get("RETRY_FOR", _RETRY_FOR))
        return _client(**options, retry_for=retry_for, request_timeout=max(retry_for, _LEAST_TIMEOUT))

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
        id = options_of(task).get("id")
        result = _results.new(task, _results.new_id(task) if id is None else check_new_id(id), args, kwargs)
        _results.update(result, enqueued_at=result.enqueued_at or timezone.now())
        for warning in self.client(task.queue_name).submit(self._job_of(task, result.args, result.kwargs, id=result.id)).warnings:
            _warn_once(task.module_path, warning)
        task_enqueued.send(type(self), task_result=result)
        return result

    def schedule(self, name: str, task: Any, args: Sequence[Any] = (), kwargs: Mapping[str, Any] | None = None, *, cron: str | None = None,
                 every: float | timedelta | None = None, time_zone: str | None = None, start_by: timedelta | None = None,
                 deadline: timedelta | None = None) -> Periodic:
        """Run a task periodically, as Client.schedule does with a job. The zone of cron defaults to the setting TIME_ZONE."""
        if cron is not None and time_zone is None and settings.TIME_ZONE != "UTC":  # naming UTC would change a stored entry
            time_zone = settings.TIME_ZONE
        job = self._job_of(task, normalize_json(list(args)), normalize_json(dict(kwargs or {})), start_by=start_by, deadline=deadline)
        return self.client(task.queue_name).schedule(name, job, cron=cron, every=every, time_zone=time_zone)

    def unschedule(self, name: str) -> None:
        """Remove a periodic entry, if there is one."""
        for client in self._producers().values():
            client.unschedule(name)

    def get_result(self, result_id: str) -> Any:
        try:
            check_new_id(result_id)
        except (TypeError, ValueError) as error:
            raise TaskResultDoesNotExist(f"{result_id!r:.100} is not the id of a task: {error}") from None
        task = _results.task_of(result_id, self)  # neither the id of a periodic run nor one of with_options names its task
        for client in [self.client(task.queue_name)] if task else self._producers().values():
            try:
                info = client.get(result_id)
                return _results.of_job(task or self._task_of(client, result_id, info.get("kind")), info, client)
            except RefusedError as error:
                if error.status != 404:
                    raise
        raise TaskResultDoesNotExist(f"the task {result_id} is unknown, or its result has expired")

    def get_results(self, tag: str) -> Iterator[Any]:
        """Yield the result of each task with a tag. They are kept while a task waits for that tag, however long that takes."""
        job, urls = current_job(), self.options.get("URL")
        own = urls.get(job.headers.get("django-queue", DEFAULT_TASK_QUEUE_NAME)) if job and isinstance(urls, dict) else None
        for url, client in self._producers().items():
            join = None if own in (None, url) or not url else ""  # other Producers do not know the running join
            for outcome in client.outcomes(tag, join=join):
                yield _results.of_outcome(self._task_of(client, outcome.id, outcome.kind), outcome)

    def client(self, queue_name: str = DEFAULT_TASK_QUEUE_NAME) -> Client:
        """Return the client of a queue's Producer, for calls such as count and run_periodic."""
        return self._clients[None if None in self._clients else queue_name]

    def _job_of(self, task: Any, args: Any, kwargs: Any, **options: Any) -> Job:
        self.validate_task(task)
        if _declared.find(task.module_path).func is not task.func:
            raise _declared.ambiguous(task.module_path)
        # Unlike the option lane, this header may name a lane that the Producer lacks.
        queue = {} if task.queue_name == DEFAULT_TASK_QUEUE_NAME else {"django-queue": task.queue_name}
        return Job(json={"args": args, "kwargs": kwargs, **_results.settings_of(task)}, kind=task.module_path, headers=queue,
                   run_at=task.run_after and task.run_after.astimezone(),
                   priority="high" if task.priority > 0 else "low" if task.priority < 0 else None, **options_of(task) | options)

    def _task_of(self, client: Client, id: str, kind: str | None) -> Any:
        """Find a task by its job's kind. After a restart, a producer knows the kind of a finished job only from its entry or result."""
        if not kind and due_time(id):
            kind = client.periodic(id.partition("@")[0]).get("kind")
        if not kind:
            with suppress(AttributeError, RefusedError, TimeoutError, ValueError):
                kind = client.get(id)["state"] == "confirmed" and client.result(id).json().get("path") or None
        _declared.discover()
        try:
            return _declared.find(kind or "").using(backend=self.alias)
        except InvalidTask as error:
            raise TaskResultDoesNotExist(f"the job {id} is no task of this process: {error}") from None
