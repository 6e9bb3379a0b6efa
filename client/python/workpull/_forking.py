"""Keeps one thread from forking while another starts a program.

A forked process inherits the pipes that subprocess.Popen and multiprocessing have open at that moment. Both read them until every
process has closed them, so one job would wait for as long as another job's pool of processes lives.
"""

from __future__ import annotations

import _thread
import multiprocessing
import os
import threading
import time
from typing import Any, cast

_LONGEST_WAIT = 5  # seconds; a program whose start hangs must not stop all forks
_LOOK_AGAIN = 0.001  # seconds

_new_lock = cast(Any, _thread).RLock  # gevent replaces threading.RLock, but not this class
_gate = _new_lock()  # held during a fork
_starting: dict[object, int] = {}  # the thread of each start of a program that has not returned


def start_program(original: Any, /, *args: Any, **kwargs: Any) -> None:
    """Call a function that starts a program. Any number of these calls can run at once."""
    call = object()
    try:
        with _gate:
            _starting[call] = threading.get_ident()
        original(*args, **kwargs)
    finally:
        _starting.pop(call, None)


def start_process(original: Any, process: Any, /) -> None:
    """Start a process of multiprocessing, which opens a pipe to learn of that process's end."""
    if (getattr(process, "_start_method", None) or multiprocessing.get_start_method()) != "fork":
        return start_program(original, process)
    with _gate:
        original(process)


def fork(original: Any, /) -> Any:
    """Fork when no program is being started. A Popen that forks does not wait, because the start of its program closes the pipes."""
    with _gate:
        until = time.monotonic() + _LONGEST_WAIT
        while _starting and threading.get_ident() not in _starting.copy().values() and time.monotonic() < until:
            time.sleep(_LOOK_AGAIN)
        return original()


def _forget_other_threads() -> None:
    global _gate
    _gate = _new_lock()
    _starting.clear()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_forget_other_threads)
