"""Notes which job starts which process. Python has no hook for that, so serve wraps the functions that start one."""

from __future__ import annotations

import asyncio
import functools
import inspect
import multiprocessing.pool
import os
import subprocess
import sys
import threading
from collections.abc import Awaitable, Callable, Iterator
from concurrent.futures import Future, ProcessPoolExecutor, ThreadPoolExecutor
from contextlib import contextmanager
from multiprocessing.process import BaseProcess
from typing import Any, ParamSpec, TypeVar, cast

from . import _forking, _stacks
from ._children import Children, Pool, current, owner, submitted
from ._processes import HAS_PROC, MARK, Family
from ._worker_job import caller

_P = ParamSpec("_P")
_T = TypeVar("_T")
_ENV_POSITION = 10  # among the arguments of Popen
_SHARING_MODULES = ("anyio.to_process", "joblib.externals.loky", "loky")  # they share processes, and stop an interrupted call


def outside_job(function: Callable[_P, _T], /, *args: _P.args, **kwargs: _P.kwargs) -> _T:
    """Call a plain or async function whose processes stay when the current job is canceled, such as a browser that all jobs share."""
    with _outside():
        value = function(*args, **kwargs)
    return cast(_T, _await_outside(value)) if inspect.iscoroutine(value) else value


async def _await_outside(work: Awaitable[_T]) -> _T:
    with _outside():
        return await work


@contextmanager
def _outside() -> Iterator[None]:
    owned, named = owner.set(None), caller.set(None)
    try:
        yield
    finally:
        owner.reset(owned)
        caller.reset(named)


def _call_for(children: Children | None, function: Callable[..., _T], /, *args: Any, **kwargs: Any) -> _T:
    before = owner.set(children)
    try:
        return function(*args, **kwargs)
    finally:
        owner.reset(before)


def _family() -> Family | None:
    """Return the family of a process that the caller starts."""
    if not (children := current()):
        return None
    callers = (str(frame.f_globals.get("__name__")) for frame in _stacks.below(sys._getframe(), None))
    if any(name.startswith(_SHARING_MODULES) for name in callers):
        return None
    children.note_start()
    return children.family()


@functools.cache
def install() -> None:
    _wrap(subprocess.Popen, "__init__", _forking.start_program)
    _wrap(BaseProcess, "start", _forking.start_process)
    for name in "fork", "forkpty":
        _wrap(os, name, _forking.fork)
    _wrap(subprocess.Popen, "__init__", _popen)
    _wrap(os, "system", _system)
    for name in "fork", "forkpty", "posix_spawn", "posix_spawnp":
        _wrap(os, name, _start_process)
    _wrap(BaseProcess, "start", _start_process)
    _wrap(threading.Thread, "start", _start_thread)
    _wrap(ThreadPoolExecutor, "submit", _submit_to_thread)
    _wrap(multiprocessing.pool.Pool, "__init__", _create_pool)
    _wrap(ProcessPoolExecutor, "__init__", _create_pool)
    _wrap(ProcessPoolExecutor, "submit", _submit_to_process)


def _wrap(holder: object, name: str, wrapper: Callable[..., Any]) -> None:
    if original := getattr(holder, name, None):
        wrapped = functools.wraps(original)(lambda *args, **kwargs: wrapper(original, *args, **kwargs))
        if holder is os:  # pickle looks for it there, and posix has the original
            wrapped.__module__ = "os"
        setattr(holder, name, wrapped)


def _popen(original: Any, process: Any, /, *args: Any, **kwargs: Any) -> None:
    if not (family := _family()):
        original(process, *args, **kwargs)
        return
    if HAS_PROC and len(args) <= _ENV_POSITION:
        kwargs["env"] = _marked(kwargs.get("env"), family)
    try:
        original(process, *args, **kwargs)
    finally:
        if getattr(process, "pid", None):
            family.add(process.pid)


def _marked(variables: Any, family: Family) -> dict[Any, Any]:
    return {**(_environment() if variables is None else variables), MARK: family.mark}


def _environment() -> dict[str, str]:
    """Return what a child inherits. os.environ lacks the variables that C code or os.putenv has set."""
    import ctypes

    try:
        entries = ctypes.POINTER(ctypes.c_char_p).in_dll(ctypes.pythonapi, "environ")
    except ValueError:  # a static build has no symbols
        return dict(os.environ)
    variables: dict[str, str] = {}
    count = 0
    while entries and (entry := entries[count]) is not None:
        name, _, value = os.fsdecode(entry).partition("=")
        variables.setdefault(name, value)
        count += 1
    variables.pop("", None)
    return variables


def _system(original: Any, /, command: Any) -> Any:
    if not current():
        return original(command)
    code = subprocess.Popen(os.fspath(command), shell=True, close_fds=False, restore_signals=False).wait()
    return code << 8 if code >= 0 else -code


def _start_process(original: Any, /, *args: Any, **kwargs: Any) -> Any:
    """_interruption.py knows this name, so that Canceled cannot come between the start and the note."""
    if not (family := _family()):
        return original(*args, **kwargs)
    if len(args) == 3:  # posix_spawn
        args = (*args[:2], _marked(args[2], family))
    elif args:
        args[0]._workpull_mark = _Mark(family.mark)
    started = original(*args, **kwargs)
    if pid := args[0].pid if started is None else started[0] if isinstance(started, tuple) else started:
        family.add(pid)
    else:
        _set_mark(family.mark)
    return started


def _set_mark(mark: str) -> None:
    os.environ[MARK] = mark


class _Mark:
    """Marks the process of multiprocessing that unpickles it."""

    def __init__(self, mark: str) -> None:
        self._mark = mark

    def __reduce__(self) -> tuple[Any, ...]:
        return _set_mark, (self._mark,)


def _start_thread(original: Any, thread: Any, /, *args: Any, **kwargs: Any) -> Any:
    thread._workpull_children = current()
    return original(thread, *args, **kwargs)


def _create_pool(original: Any, pool: Any, /, *args: Any, **kwargs: Any) -> None:
    if not (children := current()) or not (job := children.job):
        original(pool, *args, **kwargs)
        return
    children.pools.append(noted := Pool(pool, job))
    pool._workpull_children = noted.children
    _call_for(noted.children, original, pool, *args, **kwargs)
    noted.is_ready = True


def _submit_to_thread(original: Any, executor: Any, function: Any, /, *args: Any, **kwargs: Any) -> Any:
    """Jobs may share these threads, so they belong to no job, and each call belongs to the job that submits it."""
    if type(executor).__name__ == "InterpreterPoolExecutor":  # it pickles the call
        return original(executor, function, *args, **kwargs)
    children, ended = current(), Future[None]()
    starter = children and children.starter()
    if starter is None and not asyncio._get_running_loop():  # a plain function may leave the call behind, to serve all jobs
        starter = ended

    def call(*args: Any, **kwargs: Any) -> Any:
        submitted.starter = starter
        try:
            return _call_for(children, function, *args, **kwargs)
        finally:
            submitted.starter = None
            ended.set_result(None)

    return _call_for(None, original, executor, call, *args, **kwargs)


def _submit_to_process(original: Any, executor: Any, /, *args: Any, **kwargs: Any) -> Any:
    """This pool starts its processes at the first calls. They belong to the pool, and not to the job that calls."""
    return _call_for(getattr(executor, "_workpull_children", None), original, executor, *args, **kwargs)
