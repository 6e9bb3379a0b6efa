"""Takes the agent's jobs in a thread of its own, beside Celery's consumer."""

from __future__ import annotations

import asyncio
import functools
import os
import socket
import threading
from collections.abc import Callable
from typing import Protocol

from .._handler import Answer, RunningJob
from .._handler_http import Connection
from .._isolation import keep_loops_by_greenlet
from .._listener import close_in_child, listen

NO_WORKER = Answer(503, b"Celery's worker takes no tasks", retry_after=1)

Reply = Callable[[Answer], None]


class Taker(Protocol):
    def take(self, job: RunningJob, reply: Reply) -> Callable[[], None]:
        """Start a job without blocking, and return what stops it. Any thread may call reply, once."""


class Server:
    """A process has one, although a test may start several workers in it. The latest gets the jobs."""

    def __init__(self, slots: int) -> None:
        self.takers: list[Taker] = []
        self._connections: set[Connection] = set()
        self._stops: dict[Connection, Callable[[], None]] = {}
        self._listener, self._loop = listen(slots), asyncio.new_event_loop()
        keep_loops_by_greenlet()
        os.register_at_fork(after_in_child=lambda: close_in_child(self._listener, self._connections))
        threading.Thread(target=self._run, name="workpull", daemon=True).start()

    def _run(self) -> None:
        self._loop.run_until_complete(self._loop.create_server(lambda: Connection(self), sock=self._listener, backlog=socket.SOMAXCONN))
        self._loop.run_forever()

    def flush(self) -> None:
        """Wait until the replies so far are sent."""
        self._loop.call_soon_threadsafe((sent := threading.Event()).set)
        sent.wait(1)

    def opened(self, connection: Connection) -> None:
        self._connections.add(connection)

    def closed(self, connection: Connection) -> None:
        self._connections.discard(connection)

    def received(self, connection: Connection, job: RunningJob) -> None:
        def reply(answer: Answer) -> None:
            self._loop.call_soon_threadsafe(self._answer, connection, answer)

        for taker in self.takers[-1:]:
            self._stops[connection] = taker.take(job, reply)
            return
        connection.answer(NO_WORKER)

    def _answer(self, connection: Connection, answer: Answer) -> None:
        self._stops.pop(connection, None)
        connection.answer(answer, uninterrupted=True)  # it tells how the task has really ended

    def canceled(self, connection: Connection) -> None:
        if stop := self._stops.pop(connection, None):
            stop()


@functools.cache
def server() -> Server:
    return Server(int(os.environ["WORKPULL_CONCURRENCY"]))
