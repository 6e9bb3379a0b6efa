# mypy: disable-error-code="import, misc"
"""A backend for tests. It needs no producer, and has joins, unique keys and periodic entries."""

from __future__ import annotations

from functools import partial
from typing import Any

from django.tasks import DEFAULT_TASK_QUEUE_NAME
from django.utils.module_loading import import_string

from .._types import JobInfo
from ..testing import FakeClient
from . import _worker
from ._backend import Backend

__all__ = ["FakeBackend"]


class _Client(FakeClient):
    def get(self, id: str) -> JobInfo:
        info = super().get(id)
        if info["state"] == "dead":  # a result has its errors from these
            info["failures"] = [{"attempt": 1, "time": None, "reason": info.get("reason", "")}]
        return info


_clients: dict[str, _Client] = {}  # by alias, because Django makes a backend for each thread


class FakeBackend(Backend):
    """Keeps the tasks of all queues in one FakeClient, until run_all. Of the options, only AROUND has an effect."""

    def run_all(self) -> list[Any]:
        """Run the tasks that wait, also those that they enqueue, and return their results. A task sees the test's transaction."""
        client = self.client()
        ended = {job.id for job in client.jobs if client.get(job.id)["state"] in ("confirmed", "dropped", "dead")}
        client.run_all()
        return [self.get_result(job.id) for job in client.jobs if job.id not in ended]

    def clear(self) -> None:
        """Forget all tasks and entries. Call it before each test."""
        _clients.pop(self.alias, None)

    def client(self, queue_name: str = DEFAULT_TASK_QUEUE_NAME) -> FakeClient:
        if self.alias not in _clients:
            around = self.options.get("AROUND")
            _clients[self.alias] = _Client(partial(_worker.handle, self, around and import_string(around), in_thread=False))
        return _clients[self.alias]

    def _connect(self) -> None:
        pass

    def _producers(self) -> dict[str | None, Any]:
        return {None: self.client()}
