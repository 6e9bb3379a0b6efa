# mypy: disable-error-code="import, misc"
"""A backend for tests. It needs no producer, and has joins, unique keys and periodic entries."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from typing import Any

from django.db import connections
from django.tasks import DEFAULT_TASK_QUEUE_NAME
from django.utils.module_loading import import_string

from .._handler import RunningJob
from .._types import JobInfo
from ..testing import FakeClient
from . import _worker
from ._backend import Backend

__all__ = ["FakeBackend"]


class _Client(FakeClient):
    def __init__(self, backend: Backend) -> None:
        around = backend.options.get("AROUND")
        super().__init__(partial(_worker.handle, backend, around and import_string(around), in_thread=False), around=self._apart)
        self.ran: list[str] = []

    def get(self, id: str) -> JobInfo:
        info = super().get(id)
        if info["state"] == "dead":  # a result has its errors from these
            info["failures"] = [{"attempt": 1, "time": None, "reason": info.get("reason", "")}]
        return info

    @contextmanager
    def _apart(self, job: RunningJob) -> Iterator[None]:
        """Keep a task's failed query from breaking the test's transaction."""
        self.ran.append(job.id)
        savepoints = {each: each.savepoint() for each in connections.all(initialized_only=True) if each.in_atomic_block}
        try:
            yield
        finally:
            for connection, savepoint in savepoints.items():
                if connection.needs_rollback:
                    connection.set_rollback(False)
                    connection.savepoint_rollback(savepoint)


_clients: dict[str, _Client] = {}  # by alias, because Django makes a backend for each thread


class FakeBackend(Backend):
    """Keeps the tasks of all queues in one FakeClient, until run_all. Of the options, only AROUND has an effect."""

    def run_all(self) -> list[Any]:
        """Run the tasks that wait, also those that they enqueue, and return their results. A task sees the test's transaction."""
        self.client()
        (client := _clients[self.alias]).ran.clear()
        client.run_all()
        return [self.get_result(id) for id in client.ran]

    def clear(self) -> None:
        """Forget all tasks and entries. Call it before each test."""
        _clients.pop(self.alias, None)

    def client(self, queue_name: str = DEFAULT_TASK_QUEUE_NAME) -> FakeClient:
        if self.alias not in _clients:
            _clients[self.alias] = _Client(self)
        return _clients[self.alias]

    def _connect(self) -> None:
        pass

    def _producers(self) -> dict[str | None, Any]:
        return {None: self.client()}
