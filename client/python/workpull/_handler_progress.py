"""Takes a handler's reports of progress to the event loop, which sends them to the agent."""

from __future__ import annotations

import asyncio
import re
from collections.abc import Callable
from contextlib import suppress

from ._mask import mask

_INTERVAL = 0.25  # seconds; the agent passes on one report a second
_MAX_TEXT = 1024  # characters; the agent keeps 1 KiB
_CONTROL = re.compile("[\x00-\x1f\x7f-\x9f]")
_SURROGATE = re.compile("[\ud800-\udfff]")  # as in the name of a file that is not UTF-8


class ProgressBuffer:
    """Holds the latest report of one job, and sends at most one in each interval. Any thread may call put."""

    def __init__(self, loop: asyncio.AbstractEventLoop, send: Callable[[bytes], bool]) -> None:
        """send gets a report as the value of a header. It returns False if it must be called again later."""
        self._loop, self._send = loop, send
        self._latest = 0.0, ""
        self._scheduled = False

    def put(self, fraction: float, text: str) -> None:
        self._latest = fraction, text
        if not self._scheduled:
            self._scheduled = True
            with suppress(RuntimeError):  # the loop is closed
                self._loop.call_soon_threadsafe(self._loop.call_later, _INTERVAL, self._flush)

    def _flush(self) -> None:
        self._scheduled = False  # first, so that a report from now on is sent later
        fraction, text = self._latest
        text = _SURROGATE.sub("\ufffd", _CONTROL.sub(" ", mask(text[:2 * _MAX_TEXT])[:_MAX_TEXT]))
        if not self._send(f"{fraction} {text}".encode()):
            self._loop.call_later(_INTERVAL, self._flush)
