"""Submits jobs to a Workpull producer, and fetches their results. docs/reference/clients.md has the rules."""

from typing import TYPE_CHECKING

from ._client import Client
from ._types import BatchError, Job, JobInfo, Receipt, RefusedError, Result, UnavailableError, WorkpullError

__all__ = ["AsyncClient", "BatchError", "Client", "Job", "JobInfo", "Receipt", "RefusedError", "Result", "UnavailableError",
           "WorkpullError"]

if TYPE_CHECKING:
    from ._async_client import AsyncClient
else:
    def __getattr__(name: str) -> object:
        # asyncio and aiohttp take longer to import than all the rest.
        if name == "AsyncClient":
            from ._async_client import AsyncClient
            return AsyncClient
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
