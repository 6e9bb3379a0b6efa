"""Makes ordinary functions tasks, whose calls a type checker can check. docs/guides/python.md is the guide."""

from __future__ import annotations

import dataclasses
import functools
import inspect
import os
import sys
from collections.abc import Callable, Coroutine, Mapping
from datetime import datetime, timedelta
from types import MappingProxyType
from typing import TYPE_CHECKING, Any, Generic, Literal, ParamSpec, TypeVar, overload

from ._handler import Handler, RunningJob, current_job
from ._kinds import by_kind, is_async
from ._submission import Submission
from ._task_values import TaskValues
from ._types import Job, Receipt, Result

if TYPE_CHECKING:
    from ._client import Client

_P = ParamSpec("_P")
_R = TypeVar("_R")
_MAX_KIND = 200  # bytes
_TASK_OPTIONS = ("kind", "headers", "run_at", "start_by", "deadline", "timeout", "max_attempts", "priority", "group", "lane", "unique_key")


class Tasks:
    """The tasks of one Producer. Pass it to serve. Without a client, the variable WORKPULL_URL names the Producer."""

    def __init__(self, client: Client | None = None) -> None:
        self._kinds: dict[str, Callable[..., object]] = {}
        if client is not None:
            if not hasattr(type(client), "_async_client"):
                raise TypeError(f"the client of Tasks is {type(client).__name__}; wanted a workpull.Client, as in Tasks(Client(url))")
            self.client = client

    @functools.cached_property
    def client(self) -> Client:
        """The client that submits the tasks. A test can assign a FakeClient."""
        from ._client import Client  # a worker may need none

        if not (url := os.environ.get("WORKPULL_URL")):
            raise RuntimeError("the variable WORKPULL_URL is not set; wanted the Producer's address in it, such as http://mails, "
                               "or a client, as in Tasks(Client(url))")
        return Client(url)

    @property
    def running(self) -> RunningJob:
        """The job whose task has led to this call. Unlike current_job, it raises a RuntimeError outside a job."""
        if not (job := current_job()):
            raise RuntimeError("no job is running here; wanted the task submitted or run with workpull.testing, and tasks.running read "
                               "in its own thread")
        return job

    @property
    def kinds(self) -> Mapping[str, Callable[..., object]]:
        """The tasks by their kinds. To serve other handlers too, call by_kind({**tasks.kinds, "other": handler})."""
        return MappingProxyType(self._kinds)

    @overload
    def task(self, function: Callable[_P, Coroutine[Any, Any, _R]], /) -> AsyncTask[_P, _R]: ...  # type: ignore[misc]

    @overload
    def task(self, function: Callable[_P, _R], /) -> Task[_P, _R]: ...

    @overload
    def task(self, *, kind: str | None = None, headers: Mapping[str, str] | None = None, run_at: timedelta | None = None,
             start_by: timedelta | None = None, deadline: timedelta | None = None, timeout: timedelta | float | None = None,
             max_attempts: int | None = None, priority: Literal["high", "normal", "low"] | None = None, group: str | None = None,
             lane: str | None = None, unique_key: str | None = None) -> Decorator: ...

    def task(self, function: Any = None, **options: Any) -> Any:
        """Make a function a task. Its kind defaults to the function's name. The other options are those of Job, for each of its jobs."""
        if unknown := options.keys() - _TASK_OPTIONS:
            raise TypeError(f"a task has no option {min(unknown)!r}; wanted only {', '.join(_TASK_OPTIONS)}")
        decorator = Decorator(self, Job(**options))
        return decorator if function is None else decorator(function)

    def __call__(self, job: RunningJob) -> object:
        """Run a job as the task of its kind."""
        return self._workpull_handler()(job)

    def _workpull_handler(self) -> Handler:
        if not self._kinds:
            raise TypeError("there is no task; wanted the modules with the tasks imported first")
        return by_kind(self._kinds)


class Decorator:
    """Makes a function a task with some options."""

    def __init__(self, tasks: Tasks, options: Job) -> None:
        self._tasks, self._options = tasks, options

    @overload
    def __call__(self, function: Callable[_P, Coroutine[Any, Any, _R]], /) -> AsyncTask[_P, _R]: ...  # type: ignore[misc]

    @overload
    def __call__(self, function: Callable[_P, _R], /) -> Task[_P, _R]: ...

    def __call__(self, function: Any, /) -> Any:
        if not callable(function):
            raise TypeError(f"task got {function!r:.100}; wanted a function, or only options with their names, such as kind")
        kind, known = getattr(function, "__name__", "") if self._options.kind is None else self._options.kind, self._tasks._kinds
        if not kind:
            raise ValueError(f"the task {function!r:.100} has no name; wanted one as the option kind")
        options = dataclasses.replace(self._options, kind=kind)
        if Submission(dataclasses.replace(options, json=None)).header["kind"] != kind or len(kind.encode()) > _MAX_KIND:
            raise ValueError(f"the kind is {kind!r:.210}; wanted at most {_MAX_KIND} bytes, without outer spaces")
        if kind in known:
            raise ValueError(f"two tasks have the kind {kind!r}; wanted another name for one, as in @tasks.task(kind=...)")
        declared: Any = AsyncTask if is_async(function) else Task
        known[kind] = declared(self._tasks, TaskValues(kind, function), options)
        return known[kind]


class Submitter(Generic[_P, _R]):
    """Submits a task with some options. Arguments that would not arrive as they are raise a TypeError or a ValueError."""

    def __init__(self, tasks: Tasks, values: TaskValues, options: Job) -> None:
        self._tasks, self._values, self._options = tasks, values, options

    @property
    def kind(self) -> str:
        return self._values.kind

    def with_options(self, *, id: str | None = None, headers: Mapping[str, str] | None = None, run_at: datetime | timedelta | None = None,
                     start_by: datetime | timedelta | None = None, deadline: datetime | timedelta | None = None,
                     timeout: timedelta | float | None = None, max_attempts: int | None = None,
                     priority: Literal["high", "normal", "low"] | None = None, group: str | None = None, lane: str | None = None,
                     unique_key: str | None = None, tag: str | None = None, after: str | None = None) -> Submitter[_P, _R]:
        """Return the task with further options of Job. They replace those that it has, and headers are added."""
        given = {name: value for name, value in locals().items() if name != "self" and value is not None}
        if headers:
            given["headers"] = {**(self._options.headers or {}), **headers}
        return Submitter(self._tasks, self._values, dataclasses.replace(self._options, **given))

    def job(self, /, *args: _P.args, **kwargs: _P.kwargs) -> Job:
        """Return the job of a call, for a client's submit_many or schedule."""
        return dataclasses.replace(self._options, json=self._values.body(args, kwargs))

    def submit(self, /, *args: _P.args, **kwargs: _P.kwargs) -> Submitted[_R]:
        """Submit a call, and return when it is accepted."""
        job, client = self.job(*args, **kwargs), self._tasks.client
        return Submitted(client.submit(job), client, self.value_of)

    async def submit_async(self, /, *args: _P.args, **kwargs: _P.kwargs) -> Submitted[_R]:
        """Like submit, for asyncio. It needs aiohttp."""
        job, client = self.job(*args, **kwargs), self._tasks.client
        return Submitted(await client._async_client.submit(job), client, self.value_of)

    def value_of(self, result: Result) -> _R:
        """Return what the function has returned, given a client's result or a join's outcome. Raise a ValueError if it has none."""
        value: _R = self._values.returned(result)
        return value


class _Declared(Submitter[_P, _R]):
    """Takes the place of a function in its module."""

    __qualname__: str

    def __init__(self, tasks: Tasks, values: TaskValues, options: Job) -> None:
        super().__init__(tasks, values, options)
        functools.update_wrapper(self, values.function, updated=())

    def __reduce__(self) -> str:
        return self.__qualname__  # as for a function, so that multiprocessing can call it

    def _workpull_handler(self) -> Handler:
        task: Any = self
        named = getattr(sys.modules.get(self.__module__), getattr(self, "__qualname__", ""), task)
        if named is not task and inspect.unwrap(named, stop=lambda each: each is task) is task:
            raise TypeError(f"the task {self.kind!r} has a decorator above it, which its jobs would skip; wanted task as the top decorator")
        return self._values.handler


class Task(_Declared[_P, _R]):
    """A plain function that can also be submitted."""

    def __call__(self, /, *args: _P.args, **kwargs: _P.kwargs) -> _R:
        """Call the function here, without a job."""
        value: _R = self._values.function(*args, **kwargs)
        return value


class AsyncTask(_Declared[_P, _R]):
    """An async function that can also be submitted."""

    async def __call__(self, /, *args: _P.args, **kwargs: _P.kwargs) -> _R:
        """Call the function here, without a job."""
        value: _R = await self._values.function(*args, **kwargs)
        return value


class Submitted(Generic[_R]):
    """An accepted call of a task."""

    def __init__(self, receipt: Receipt, client: Client, value_of: Callable[[Result], _R]) -> None:
        self.id, self.receipt, self._client, self._value_of = receipt.id, receipt, client, value_of

    def __repr__(self) -> str:
        return f"Submitted(id={self.id!r})"

    def result(self, timeout: float | timedelta | None = None) -> _R:
        """Wait for the job's end, and return what the function has returned. The errors are those of Client.result."""
        return self._value_of(self._client.result(self.id, timeout))

    async def result_async(self, timeout: float | timedelta | None = None) -> _R:
        """Like result, for asyncio."""
        return self._value_of(await self._client._async_client.result(self.id, timeout))
