"""Serves a function as the HTTP handler of a pool. docs/guides/python.md has the rules."""

from __future__ import annotations

import asyncio
import io
import os
import signal
import socket
import sys
import threading
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import Any

from ._call import Hook
from ._handler import Answer, RunningJob
from ._handler_http import Connection
from ._handler_log import follow_logging
from ._handler_run import Run, Runner
from ._isolation import start_daemon
from ._kinds import as_handler
from ._listener import close_in_child, listen

_EXIT_GRACE = 3  # seconds that canceled handlers have after SIGTERM
_ANY_CONCURRENCY = 10_000  # without the agent's variable


def serve(handler: Callable[..., object], *, around: Hook | None = None) -> None:
    """Call a plain or async function with each job, and return after SIGTERM. Jobs arrive only from this call on.

    The returned value is the job's result: str is text, bytes are kept, None is no result, and the rest is JSON.
    An exception fails the attempt, except Snooze, Unavailable, Dead and Broken. A second parameter gets the body, as with by_kind.

    around takes a job and returns a context manager. That surrounds the function, the encoding of its result and the log of its error.
    """
    if asyncio._get_running_loop():
        raise RuntimeError("serve cannot run inside an event loop; wanted `await workpull.serve_async(handler)`")
    loop = asyncio.new_event_loop()
    server = _Server(handler, around, loop)
    if server.concurrency == 1 and not server.runner.is_async and _on_main_thread():
        server.runner.use_main_thread()
        thread = start_daemon("workpull", partial(_run_loop, loop, server))
        server.runner.work()
        thread.join()
    else:
        _run_loop(loop, server)
    loop.close()
    server.pass_on_sigterm()


async def serve_async(handler: Callable[..., object], *, around: Hook | None = None) -> None:
    """Like serve, in the running event loop. It replaces the loop's default executor with one that has a thread for each job."""
    server = _Server(handler, around, asyncio.get_running_loop())
    await server.run()
    server.pass_on_sigterm()


def _run_loop(loop: asyncio.AbstractEventLoop, server: _Server) -> None:
    serving = loop.create_task(server.run())
    while not serving.done():
        with suppress(SystemExit):  # from a task of a handler, which gets the exception too
            loop.run_until_complete(serving)
    if left := [task for task in asyncio.all_tasks(loop) if task.cancel()]:
        loop.run_until_complete(asyncio.wait(left, timeout=_EXIT_GRACE))


def _on_main_thread() -> bool:
    return threading.current_thread() is threading.main_thread()


class _Server:
    """Admits jobs, and ends after SIGTERM."""

    def __init__(self, function: Callable[..., object], around: Hook | None, loop: asyncio.AbstractEventLoop) -> None:
        handler = as_handler(function)
        if around is not None and not callable(around):
            raise TypeError(f"around is {type(around).__name__}; wanted a function that takes a job and returns a context manager")
        concurrency = os.environ.get("WORKPULL_CONCURRENCY", "")
        self.concurrency = concurrency.isdecimal() and int(concurrency) or _ANY_CONCURRENCY
        self._listener, self._loop = listen(self.concurrency if concurrency else 0), loop
        self.runner = Runner(handler, around, loop, self.concurrency)
        self._connections: set[Connection] = set()
        self._runs: dict[Connection, Run] = {}
        self._ids: set[str] = set()
        self._stopping, self._changed = asyncio.Event(), asyncio.Event()
        if isinstance(sys.stdout, io.TextIOWrapper):  # each print appears at once, and in one piece
            sys.stdout.reconfigure(line_buffering=True, write_through=False)
        follow_logging()
        self._has_signal = _on_main_thread()
        # asyncio has no public way to ask for a loop's handler.
        self._earlier: tuple[Any, Any] = getattr(loop, "_signal_handlers", {}).get(signal.SIGTERM), signal.getsignal(signal.SIGTERM)
        if self._has_signal:
            loop.add_signal_handler(signal.SIGTERM, self._stopping.set)
        # A child that is terminated before _leave_to_parent would otherwise stop this server.
        os.register_at_fork(before=lambda: signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM]),
                            after_in_parent=_unblock_sigterm, after_in_child=self._leave_to_parent)

    async def run(self) -> None:
        try:
            listening = await self._loop.create_server(lambda: Connection(self), sock=self._listener, backlog=socket.SOMAXCONN)
            try:
                await self._stopping.wait()
            finally:
                listening.close()
                for connection in self._connections:
                    connection.close_when_idle()
            await self._drain()
        finally:
            for run in self._runs.values():
                run.cancel()
            self.runner.close()
            if self._has_signal and _on_main_thread():
                self._loop.remove_signal_handler(signal.SIGTERM)

    def pass_on_sigterm(self) -> None:
        """Call the handler that SIGTERM had before. That happens after the last job, because it may close what jobs use."""
        of_loop, of_process = self._earlier
        if not self._has_signal or not self._stopping.is_set():
            return
        with suppress(KeyboardInterrupt, SystemExit):  # the code after serve must still run
            if of_loop and not self._loop.is_closed():
                of_loop._run()
            elif callable(of_process):
                of_process(signal.SIGTERM, sys._getframe())

    async def _drain(self) -> None:
        """Wait for the jobs. In a pod they are already canceled, because the agent exits before the SIGTERM."""
        limit = None
        while self._runs or self._connections:
            if not limit and self._runs and all(run.canceled for run in self._runs.values()):
                limit = self._loop.call_later(_EXIT_GRACE, self._abandon)
            self._changed.clear()
            await self._changed.wait()
        if limit:
            limit.cancel()

    def _abandon(self) -> None:
        """End the process, because its jobs now run elsewhere."""
        with suppress(OSError):  # not by logging, whose lock a hung handler may hold
            os.write(2, f"exiting, although the handlers of these jobs have not stopped: {sorted(self._ids)}\n".encode())
        os._exit(1)

    def opened(self, connection: Connection) -> None:
        self._connections.add(connection)
        if self._stopping.is_set():
            connection.close_when_idle()

    def received(self, connection: Connection, job: RunningJob) -> None:
        # An agent that has restarted does not know the handlers that still run.
        if len(self._runs) >= self.concurrency:
            return connection.answer(Answer(503, b"the handlers of earlier jobs have not stopped", retry_after=1))
        if job.id and job.id in self._ids:
            return connection.answer(Answer(429, b"an earlier run of the job has not stopped", retry_after=1))
        self._runs[connection] = run = self.runner.new_run(job, partial(self._ended, connection))
        self._ids.add(job.id)
        self.runner.start(run, connection)

    def _ended(self, connection: Connection, answer: Answer, uninterrupted: bool) -> None:
        self._ids.discard(self._runs.pop(connection).job.id)
        connection.answer(answer, uninterrupted)
        self._changed.set()

    def canceled(self, connection: Connection) -> None:
        if run := self._runs.get(connection):
            run.cancel()
            self._changed.set()

    def closed(self, connection: Connection) -> None:
        self._connections.discard(connection)
        self._changed.set()

    def _leave_to_parent(self) -> None:
        """Run in a forked child, such as one of multiprocessing."""
        close_in_child(self._listener, self._connections)
        if self._has_signal:
            self._has_signal = False
            signal.set_wakeup_fd(-1)
            signal.signal(signal.SIGTERM, signal.SIG_DFL)
        _unblock_sigterm()


def _unblock_sigterm() -> None:
    signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGTERM])
