"""Notes which job starts which process. Python has no hook for that, so serve wraps the functions that start one."""

from __future__ import annotations

import functools
import os
import subprocess
import threading
from collections.abc import Callable
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from contextvars import ContextVar
from multiprocessing.process import BaseProcess
from typing import Any, ParamSpec, TypeVar

from ._processes import HAS_PROC, MARK, Family

_P = ParamSpec("_P")
_T = TypeVar("_T")
_ENV_POSITION = 10  # among the arguments of Popen


class Children:
    """The processes of one job. Those that it starts to clean up after its cancellation are a family of their own."""

    cleaning = False  # the job has learned of its cancellation
    ended = False

    def __init__(self) -> None:
        self.families: dict[bool, Family] = {}  # by the value of cleaning

    def begin_cleaning(self) -> None:
        self.cleaning = True

    def family(self) -> Family:
        return self.families.get(self.cleaning) or self.families.setdefault(self.cleaning, Family())


owner: ContextVar[Children | None] = ContextVar("workpull_children")


def outside_job(function: Callable[_P, _T], /, *args: _P.args, **kwargs: _P.kwargs) -> _T:
    """Call a plain function whose processes stay when the current job is canceled, such as a browser that all jobs share."""
    return _call_for(None, function, *args, **kwargs)


def _call_for(children: Children | None, function: Callable[..., _T], /, *args: Any, **kwargs: Any) -> _T:
    before = owner.set(children)
    try:
        return function(*args, **kwargs)
    finally:
        owner.reset(before)


def _current() -> Children | None:
    """A thread does not inherit context variables, so it belongs to the job that has started it."""
    children: Children | None = owner.get(getattr(threading.current_thread(), "_workpull_children", None))
    return None if children is None or children.ended else children


@functools.cache
def install() -> None:
    _wrap(subprocess.Popen, "__init__", _popen)
    _wrap(os, "system", _system)
    for name in "fork", "forkpty", "posix_spawn", "posix_spawnp":
        _wrap(os, name, _start_process)
    _wrap(BaseProcess, "start", _start_process)
    _wrap(threading.Thread, "start", _note_owner)
    _wrap(ThreadPoolExecutor, "submit", _submit_to_thread)
    _wrap(ProcessPoolExecutor, "__init__", _note_owner)
    _wrap(ProcessPoolExecutor, "submit", _submit_to_process)


def _wrap(holder: object, name: str, wrapper: Callable[..., Any]) -> None:
    if original := getattr(holder, name, None):
        setattr(holder, name, functools.wraps(original)(lambda *args, **kwargs: wrapper(original, *args, **kwargs)))


def _popen(original: Any, process: Any, /, *args: Any, **kwargs: Any) -> None:
    if not (children := _current()):
        original(process, *args, **kwargs)
        return
    family = children.family()
    if HAS_PROC and len(args) <= _ENV_POSITION:
        kwargs["env"] = {**(_environment() if kwargs.get("env") is None else kwargs["env"]), MARK: family.mark}
    try:
        original(process, *args, **kwargs)
    finally:
        if getattr(process, "pid", None):
            family.add(process.pid)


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
    if not _current():
        return original(command)
    code = subprocess.Popen(os.fspath(command), shell=True, close_fds=False, restore_signals=False).wait()
    return code << 8 if code >= 0 else -code


def _start_process(original: Any, /, *args: Any, **kwargs: Any) -> Any:
    """_interruption.py knows this name, so that Canceled cannot come between the start and the note."""
    started = original(*args, **kwargs)
    pid = args[0].pid if started is None else started[0] if isinstance(started, tuple) else started
    if pid and (children := _current()):
        children.family().add(pid)
    return started


def _note_owner(original: Any, created: Any, /, *args: Any, **kwargs: Any) -> Any:
    created._workpull_children = _current()
    return original(created, *args, **kwargs)


def _submit_to_thread(original: Any, executor: Any, function: Any, /, *args: Any, **kwargs: Any) -> Any:
    """Jobs may share these threads, so each call belongs to the job that submits it."""
    if type(executor).__name__ == "InterpreterPoolExecutor":  # it pickles the call
        return original(executor, function, *args, **kwargs)
    return original(executor, functools.partial(_call_for, _current(), function), *args, **kwargs)


def _submit_to_process(original: Any, executor: Any, /, *args: Any, **kwargs: Any) -> Any:
    """This pool starts its processes at the first calls. They belong to the job that has created the pool, if any has."""
    return _call_for(getattr(executor, "_workpull_children", None), original, executor, *args, **kwargs)
