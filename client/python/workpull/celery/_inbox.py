"""Takes calls from other threads to the thread of Celery's consumer."""

from __future__ import annotations

import select
import socket
from collections import deque
from collections.abc import Callable
from contextlib import suppress


class Inbox:
    """It is readable while it has calls."""

    def __init__(self) -> None:
        self._calls: deque[Callable[[], None]] = deque()
        self._reader, self._writer = socket.socketpair()
        self._reader.setblocking(False)
        self._writer.setblocking(False)

    def fileno(self) -> int:
        return self._reader.fileno()

    def put(self, call: Callable[[], None]) -> None:
        self._calls.append(call)
        with suppress(BlockingIOError):  # it is readable already
            self._writer.send(b"x")

    def wait(self, seconds: float | None) -> bool:
        return bool(select.select([self._reader], [], [], seconds)[0])

    def run(self) -> None:
        with suppress(BlockingIOError):
            self._reader.recv(4096)
        while self._calls:
            self._calls.popleft()()
