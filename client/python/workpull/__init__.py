"""Submits jobs to a Workpull producer, and runs functions as its workers. docs/guides/python.md is the guide."""

from importlib import import_module
from typing import TYPE_CHECKING

from ._client import Client
from ._handler import Canceled, Dead, RunningJob, Snooze, Unavailable, current_job
from ._types import (BatchError, Counts, IdTakenError, Job, JobInfo, JobOutcome, KindStatus, LaneStatus, Periodic, Progress, Receipt,
                     RefusedError, Result, RunOutcome, Status, UnavailableError, WorkpullError)

__all__ = ["AsyncClient", "BatchError", "Canceled", "Client", "Counts", "Dead", "IdTakenError", "Job", "JobInfo", "JobOutcome",
           "KindStatus", "LaneStatus", "Periodic", "Progress", "Receipt", "RefusedError", "Result", "RunOutcome", "RunningJob", "Snooze",
           "Status", "Unavailable", "UnavailableError", "WorkpullError", "by_kind", "current_job", "outside_job", "serve", "serve_async"]

# These modules need asyncio, which takes longer to import than all the rest.
_LAZY = {"AsyncClient": "_async_client", "by_kind": "_kinds", "outside_job": "_spawning", "serve": "_serve", "serve_async": "_serve"}

if TYPE_CHECKING:
    from ._async_client import AsyncClient
    from ._kinds import by_kind
    from ._serve import serve, serve_async
    from ._spawning import outside_job
else:
    def __getattr__(name: str) -> object:
        if name not in _LAZY:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        return getattr(import_module("." + _LAZY[name], __name__), name)
