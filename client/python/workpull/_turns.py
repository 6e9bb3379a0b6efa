"""Keeps the calls of one client in order if they submit the same unique key. The Go package client does the same."""

import os
import threading
import time
from collections import OrderedDict
from collections.abc import Callable

from ._types import UnavailableError


class Turn:
    """One call. It is sent when the earlier ones with its keys have ended, because any request may have to be repeated."""

    def __init__(self) -> None:
        self.keys: set[str] = set()
        self.behind = 0  # the keys for which it is not the first
        self.began = time.monotonic()
        self.outage: UnavailableError | None = None  # of an earlier call, if this one has waited for all of retry_for
        self.wake: Callable[[], object] = lambda: None  # a client sets this first, and then waits unless behind is 0


class Turns:
    """The unfinished calls with each key, the oldest first."""

    def __init__(self) -> None:
        self._begin()

    def _begin(self) -> None:
        self._lines: dict[str, OrderedDict[Turn, None]] = {}
        self._lock, self._process = threading.RLock(), os.getpid()

    def enter(self, turn: Turn, keys: set[str]) -> None:
        if not keys:
            return
        if self._process != os.getpid():  # the calls of other threads do not go on after a fork
            self._begin()
        with self._lock:
            turn.keys = keys
            for key in keys:
                line = self._lines.setdefault(key, OrderedDict())
                turn.behind += bool(line)
                line[turn] = None

    def leave(self, turn: Turn, error: BaseException | None, retry_for: float) -> None:
        """If a call gives up, so do those that have waited for retry_for. Otherwise each would wait that long for each before it."""
        if not turn.keys:
            return
        with self._lock:
            for key in turn.keys:
                line = self._lines.get(key, OrderedDict())
                was_first = next(iter(line), None) is turn
                line.pop(turn, None)
                if not (following := next(iter(line), None)):
                    self._lines.pop(key, None)
                elif was_first:
                    if isinstance(error, UnavailableError) and time.monotonic() - following.began >= retry_for:
                        following.outage = turn.outage or error
                    following.behind -= 1
                    if not following.behind:
                        following.wake()
