"""Submits jobs to a Workpull producer, and runs functions as its workers. docs/guides/python.md is the guide."""

from importlib import import_module
from typing import TYPE_CHECKING

from . import _claim
from ._types import (BatchError, Counts, Erasure, IdTakenError, Job, JobInfo, JobOutcome, KindStatus, LaneStatus, Log, Periodic, Progress,
                     Receipt, RefusedError, Result, RunOutcome, Stats, StatsRow, Status, Step, Timeline, UnavailableError, WorkpullError)

__all__ = ["AsyncClient", "AsyncTask", "BatchError", "Broken", "Canceled", "Client", "Counts", "Dead", "Erasure", "IdTakenError", "Job",
           "JobInfo", "JobOutcome", "KindStatus", "LaneStatus", "Log", "Periodic", "Progress", "Receipt", "RefusedError", "Result",
           "RunOutcome", "RunningJob", "Snooze", "Stats", "StatsRow", "Status", "Step", "Submitted", "Submitter", "Task", "Tasks",
           "Timeline", "Unavailable", "UnavailableError", "WorkpullError", "batched", "by_kind", "current_job", "outside_job", "serve",
           "serve_async"]

# A client needs neither asyncio nor logging, and a worker needs no http.client. Importing them is most of a program's start.
_LAZY = {"AsyncClient": "_async_client", "Client": "_client", "by_kind": "_kinds", "outside_job": "_spawning", "serve": "_serve",
         "serve_async": "_serve", "batched": "_batched",
         **dict.fromkeys(["AsyncTask", "Submitted", "Submitter", "Task", "Tasks"], "_tasks"),
         **dict.fromkeys(["Broken", "Canceled", "Dead", "RunningJob", "Snooze", "Unavailable", "current_job"], "_handler")}

if TYPE_CHECKING:
    from ._async_client import AsyncClient
    from ._batched import batched
    from ._client import Client
    from ._handler import Broken, Canceled, Dead, RunningJob, Snooze, Unavailable, current_job
    from ._kinds import by_kind
    from ._serve import serve, serve_async
    from ._spawning import outside_job
    from ._tasks import AsyncTask, Submitted, Submitter, Task, Tasks
else:
    def __getattr__(name: str) -> object:
        if name not in _LAZY:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        if _LAZY[name] == "_serve":  # a framework may have loaded a module that the first import did not lead to
            _claim.make(certain=False)
        return globals().setdefault(name, getattr(import_module("." + _LAZY[name], __name__), name))

    def __dir__() -> list[str]:
        return sorted({*globals(), *_LAZY})

_claim.make_unless_plain()
