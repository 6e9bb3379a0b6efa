"""Takes a job's own output to the agent, which keeps its end if the attempt fails."""

from __future__ import annotations

import asyncio
import functools
import logging
import os
import sys
import threading
from collections.abc import Callable
from contextlib import suppress
from contextvars import ContextVar
from dataclasses import dataclass
from urllib.parse import quote

from ._handler import RunningJob, running, with_job
from ._mask import mask

_INTERVAL = 0.1  # seconds; a process that crashes loses the lines of this time
_KEPT = 16 << 10  # characters; far more than is sent, so that a secret is whole when it is masked
_SENT = 4 << 10


class LogBuffer:
    """Holds the unsent end of one job's output. A short job that succeeds never sends it. Any thread may call put.

    A task that the job has started may go on to work for other jobs. So its lines count only once it has ended.
    """

    __slots__ = ("_loop", "_send", "_job", "_lines", "_size", "_waits")
    _lock = threading.RLock()  # a signal's handler may log

    def __init__(self, loop: asyncio.AbstractEventLoop, job: RunningJob, send: Callable[[bytes], bool]) -> None:
        """send gets the text as the value of a header. It returns False while the agent does not read, and sends no empty text."""
        self._loop, self._job, self._send, self._size, self._waits = loop, job, send, 0, False
        self._lines: list[tuple[asyncio.Task[object] | None, str]] = []

    def put(self, lines: str) -> None:
        try:
            if not (task := asyncio.current_task()):
                return  # a callback of the event loop may serve a connection that all jobs share
        except RuntimeError:
            task = None
        with self._lock:
            self._lines.append((None if task is self._job._task else task, lines := lines[-_KEPT:] + "\n"))
            self._size += len(lines)
            while self._size - len(self._lines[0][1]) >= _KEPT:
                self._size -= len(self._lines.pop(0)[1])
            first, self._waits = not self._waits, True
        if first:
            with suppress(RuntimeError):  # the loop is closed
                self._loop.call_soon_threadsafe(self._loop.call_later, _INTERVAL, self._flush)

    def take(self) -> bytes:
        """Return the unsent text as the value of a header."""
        with self._lock:
            held, self._lines, text = self._lines, [], ""
            for task, lines in held:
                if task and not task.done():
                    self._lines.append((task, lines))
                else:
                    text += lines
            self._size -= len(text)
        return quote(mask(text)[-_SENT:], errors="backslashreplace").encode() if text else b""

    def clear(self) -> None:
        with self._lock:
            self._lines, self._size = [], 0

    def _flush(self) -> None:
        if self._send(b"") and (text := self.take()):
            self._send(text)
        with self._lock:
            self._waits = bool(self._lines)
            if self._waits:
                self._loop.call_later(_INTERVAL, self._flush)


@dataclass(slots=True)
class _Logged:
    """A record on its way from a job to the handlers. One of them may also format records of other jobs that it has held back."""

    record: logging.LogRecord
    job: RunningJob
    kept: bool = False


_logged: ContextVar[_Logged | None] = ContextVar("workpull_record", default=None)
_call_handlers, _format = logging.Logger.callHandlers, logging.Handler.format


@functools.cache
def follow_logging() -> None:
    """Keep what a job's records are formatted to. A handler of our own would change what logging prints, and miss the user's filters."""
    global _call_handlers, _format
    _call_handlers, _format = logging.Logger.callHandlers, logging.Handler.format
    logging.Logger.callHandlers, logging.Handler.format = _call_for_job, _format_for_job  # type: ignore[assignment]
    os.register_at_fork(after_in_child=lambda: setattr(LogBuffer, "_lock", threading.RLock()))  # another thread may have held it


def _call_for_job(self: logging.Logger, record: logging.LogRecord) -> None:
    if not ((job := running.get()) and job._keep_log):
        return _call_handlers(self, record)
    token = _logged.set(_Logged(record, job))
    try:
        _call_handlers(self, record)
    finally:
        _logged.reset(token)


def _format_for_job(self: logging.Handler, record: logging.LogRecord) -> str:
    text, logged = _format(self, record), _logged.get()
    if not logged or logged.record is not record or not isinstance(text, str):
        return text
    if not logged.kept and (keep := logged.job._keep_log):
        logged.kept = True
        keep(text[-_SENT // 2:] if record.name == "workpull" else text)  # a long traceback must leave room for the job's own lines
    return with_job(text, logged.job) if getattr(self, "stream", None) in (sys.stderr, sys.stdout) else text
