"""Saves short plain jobs the two changes of threads between the event loop and the handler."""

from __future__ import annotations

import asyncio
import os
import select
import threading
import time
from collections.abc import Callable

from . import _stacks
from ._connection import READ_SIZE
from ._handler_http import Connection

_TERM = 0.01  # seconds; the loop notices a cancellation, a signal or another connection that much later


class Loan:
    """Stops the event loop for a short term, in which the only handler's thread reads and answers one connection in its place.

    The server's state thus has one user at a time. A job that outlasts the term is watched and answered by the loop, like any other.
    """

    def __init__(self, loop: asyncio.AbstractEventLoop, has_job: Callable[[], bool]) -> None:
        """has_job returns whether a job waits for the handler's thread."""
        self._loop, self._has_job = loop, has_job
        self._turn = threading.Condition(threading.Lock())  # the thread holds it while it does the loop's work
        self._connection: Connection | None = None  # while the loop stands still
        self._fd, self._ends = -1, 0.0
        self._poll = select.poll()

    @staticmethod
    def is_possible(loop: asyncio.AbstractEventLoop) -> bool:
        """uvloop writes only while it runs, a loop in debug mode refuses other threads, and gevent has no threads to change."""
        is_usual = isinstance(loop, asyncio.SelectorEventLoop) and not loop.get_debug()
        return is_usual and hasattr(select, "poll") and not _stacks.current_greenlet()

    def lend(self, connection: Connection, pass_job: Callable[[], None]) -> None:
        """Pass a job to the thread. In the loop, also lend the job's connection, and return when the loan ends."""
        if self._connection or len(asyncio.all_tasks(self._loop)) > 1:  # the tasks that async jobs have left must go on
            return pass_job()
        with self._turn:
            self._fd, self._ends = connection.transport.get_extra_info("socket").fileno(), time.monotonic() + _TERM
            self._poll.register(self._fd, select.POLLIN)
            try:
                self._connection = connection
                pass_job()
                self._turn.wait(_TERM)
            finally:
                self._connection = None
                self._poll.unregister(self._fd)

    def use(self, end_job: Callable[[], None]) -> bool:
        """In the thread, end its job and read the next. Return False if nothing is lent, so that the loop must do that."""
        with self._turn:
            if not (connection := self._connection):
                return False
            end_job()
            while connection.is_idle() and (data := self._read()):
                connection.data_received(data)
                if self._has_job():
                    return True
            self._connection = None
            self._turn.notify()
            return True

    def _read(self) -> bytes:
        """Return nothing at the end of the term or of the connection. The loop then finds the latter itself."""
        try:
            left = self._ends - time.monotonic()
            return os.read(self._fd, READ_SIZE) if left > 0 and self._poll.poll(left * 1000) else b""
        except OSError:
            return b""
