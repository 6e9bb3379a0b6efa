"""Looks at the stack of a handler from outside."""

from __future__ import annotations

import asyncio
import sys
import threading
from contextlib import suppress
from types import CodeType, FrameType, TracebackType
from typing import Any


def current_greenlet() -> Any:
    """Return the running greenlet if gevent has replaced threads, and otherwise None."""
    monkey = sys.modules.get("gevent.monkey")
    return sys.modules["gevent"].getcurrent() if monkey and monkey.is_module_patched("threading") else None


def below(frame: FrameType | None, caller: CodeType | None) -> list[FrameType]:
    """Return the frames from the one that caller has called, or from the first, to this one."""
    frames = []
    while frame and frame.f_code is not caller:
        frames.append(frame)
        frame = frame.f_back
    return frames[::-1]


def of_awaitable(awaited: Any) -> list[FrameType]:
    """Return the frames of a coroutine, and of those that it awaits."""
    frames = []
    while awaited is not None:
        if isinstance(awaited, asyncio.Task):
            awaited = awaited.get_coro()
        if frame := getattr(awaited, "cr_frame", None) or getattr(awaited, "gi_frame", None):
            frames.append(frame)
        awaited = getattr(awaited, "cr_await", None) or getattr(awaited, "gi_yieldfrom", None)
    return frames


def of_process() -> list[FrameType]:
    """Return the frames of all threads, and of the running loop's tasks."""
    stacks = [*(below(top, None) for top in sys._current_frames().values()), *map(of_awaitable, asyncio.all_tasks())]
    return [frame for stack in stacks for frame in stack]


def as_traceback(frames: list[FrameType]) -> TracebackType | None:
    traceback = None
    for frame in reversed(frames):
        traceback = TracebackType(traceback, frame, frame.f_lasti, frame.f_lineno or 0)
    return traceback


def wake(sent_at: FrameType, now: FrameType | None) -> None:
    """End a thread's wait for an event, a queue or a future, if it has not moved since it was sent an exception."""
    if now is sent_at and now.f_code is threading.Condition.wait.__code__:
        with suppress(KeyError, RuntimeError):  # it does not wait yet, or any more
            now.f_locals["waiter"].release()
