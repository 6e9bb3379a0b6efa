"""Tests the parts of serve that need no agent. cmd/kubectl-workpull/serve_test.go has the rest."""

from __future__ import annotations

import http.client
import importlib
import logging
import multiprocessing.connection
import multiprocessing.resource_tracker
import os
import socket
import subprocess
import sys
import tempfile
import threading
import unittest
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from typing import TypedDict
from unittest import mock

from workpull import Dead, RunningJob, _spawning, by_kind, testing
from workpull._interruption import may_interrupt

verdicts: dict[str, tuple[bool, bool]] = {}


def call(handler: Callable[[], object]) -> None:
    handler()


class Here:
    """Notes whether its caller may be interrupted without spare_taking, and with it."""

    def __init__(self, name: str) -> None:
        frame = sys._getframe()
        verdicts[name] = may_interrupt(frame, call.__code__, False), may_interrupt(frame, call.__code__, True)

    def close(self) -> None:
        Here("close")


@contextmanager
def transaction() -> Iterator[None]:
    Here("begin")
    yield
    Here("commit")


def work() -> None:
    Here("work")
    Here("before try")
    try:
        Here("try")
    finally:
        Here("finally")
    if not Here("condition before try"):
        return
    try:
        raise OSError
    except OSError:
        Here("retry")
    finally:
        pass
    with suppress(OSError):
        try:
            raise OSError
        except OSError:
            Here("rollback")
            raise
    with closing(Here("head of with")), transaction():
        Here("with")
    importlib.import_module("imported_by_a_job")


class InterruptionTest(unittest.TestCase):
    def test_spares_cleanups_imports_and_what_a_thread_takes(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "imported_by_a_job.py").write_text(f"import {__name__} as test\ntest.Here('import')")
            sys.path.append(folder)
            try:
                pass
            finally:  # what lies below the handler does not count
                call(work)
        self.assertEqual(verdicts, {
            **dict.fromkeys(["work", "try", "retry", "with"], (True, True)),
            **dict.fromkeys(["before try", "condition before try", "head of with", "begin"], (True, False)),
            **dict.fromkeys(["finally", "rollback", "commit", "close", "import"], (False, False))})


class RunTest(unittest.TestCase):
    def test_a_failure_that_cannot_be_logged_is_answered(self) -> None:
        def exhausted(_: object) -> bool:
            raise MemoryError

        logging.getLogger("workpull").addFilter(exhausted)
        self.addCleanup(logging.getLogger("workpull").removeFilter, exhausted)
        outcome = testing.run(exhausted, RunningJob())
        self.assertEqual((outcome.state, outcome.reason), ("failed", "the handler raised an exception that cannot be logged"))


WORKER = """
import asyncio, socket, sys, threading, time, workpull
from workpull import _handler_http, _handler_loan, _serve

def note_reader(connection, data, receive=_handler_http.Connection.data_received):
    global reader
    reader = threading.current_thread().name
    receive(connection, data)

def hang(job):
    print("hanging", flush=True)
    time.sleep(3600)

async def leave_a_task(job):
    global left
    left = asyncio.create_task(asyncio.Event().wait())

_handler_http.Connection.data_received, _handler_loan._TERM = note_reader, float(sys.argv[1])
_serve.listen = lambda slots: socket.socket(fileno=int(sys.argv[2]))
workpull.serve(workpull.by_kind({"reader": lambda job: reader, "echo": lambda job: job.body, "hang": hang, "leave": leave_a_task,
                                 "await": lambda job: asyncio.sleep(0.001, "awaited")}))
"""


class LoanTest(unittest.TestCase):
    """With a term of an hour, a test hangs unless the handler's thread wakes the loop for the work that needs it."""

    def start(self, term: float) -> None:
        variables = {**os.environ, "WORKPULL_CONCURRENCY": "1", "PYTHONPATH": os.pathsep.join(sys.path)}
        with socket.create_server(("127.0.0.1", 0)) as listener:
            self.agent = http.client.HTTPConnection("127.0.0.1", listener.getsockname()[1], timeout=120)
            self.worker = subprocess.Popen([sys.executable, "-c", WORKER, str(term), str(listener.fileno())], env=variables,
                                           pass_fds=[listener.fileno()], stdout=subprocess.PIPE, text=True)
        self.addCleanup(self.worker.communicate)
        self.addCleanup(self.worker.kill)
        self.addCleanup(self.agent.close)
        self.connect()

    def connect(self) -> None:
        self.agent.close()
        self.agent.request("GET", "/")  # or the first job would get an answer with the status 102 first
        self.agent.getresponse().read()

    def ask(self, kind: str, body: bytes = b"") -> bytes:
        self.agent.request("POST", "/", body, {"Workpull-Header-Kind": kind})
        return self.agent.getresponse().read()

    def test_the_thread_reads_jobs_until_one_needs_the_loop(self) -> None:
        def readers() -> list[bytes]:
            return [self.ask("reader") for _ in range(3)]

        self.start(3600)
        lent, large = [b"workpull", b"MainThread", b"MainThread"], os.urandom(16 << 20)
        self.assertEqual(readers(), lent)
        self.assertEqual(self.ask("await"), b"awaited")
        self.assertEqual(readers(), lent)
        self.assertTrue(self.ask("echo", large) == large)
        self.connect()
        self.assertEqual(readers(), lent)
        self.ask("leave")
        self.assertEqual(readers(), [b"workpull"] * 3)

    def test_a_job_that_outlasts_the_term_is_canceled_and_sigterm_is_noticed(self) -> None:
        self.start(0.1)
        self.ask("reader")
        self.agent.request("POST", "/", b"", {"Workpull-Header-Kind": "hang"})
        assert self.worker.stdout
        self.assertEqual(self.worker.stdout.readline(), "hanging\n")
        self.agent.sock.shutdown(socket.SHUT_WR)
        self.assertEqual(self.agent.getresponse().read(), b"the job is canceled")
        self.connect()
        self.ask("reader")
        self.worker.terminate()
        self.assertEqual(self.worker.wait(120), 0)


class SlowPath:
    """The path of a program. Popen reads it when its pipes are open, and is then held up for a moment or until a fork."""

    def __init__(self) -> None:
        self.is_read, self.has_forked = threading.Event(), threading.Event()

    def __fspath__(self) -> str:
        if not self.is_read.is_set():
            self.is_read.set()
            self.has_forked.wait(0.2)
        return "echo"


class ForkTest(unittest.TestCase):
    def test_a_program_does_not_wait_for_the_pool_that_another_thread_forks(self) -> None:
        _spawning.install()
        path = SlowPath()
        with ThreadPoolExecutor() as threads:
            output = threads.submit(lambda: subprocess.check_output([path, "of the thread"]))
            path.is_read.wait()
            with multiprocessing.get_context("fork").Pool(1) as pool:
                path.has_forked.set()
                self.assertEqual(output.result(timeout=30), b"of the thread\n")
                self.assertEqual(pool.apply_async(subprocess.check_output, [["echo", "of the pool"]]).get(30), b"of the pool\n")

    def test_the_end_of_a_process_is_seen_beside_the_pool_that_another_thread_forks(self) -> None:
        _spawning.install()
        self.start_beside_a_fork(multiprocessing.get_context("fork").Process(target=int))
        self.start_beside_a_fork(multiprocessing.get_context("spawn").Process(target=int))

    def start_beside_a_fork(self, process: multiprocessing.process.BaseProcess) -> None:
        """A ProcessPoolExecutor learns of a process's end only from its sentinel, which is a pipe."""
        multiprocessing.resource_tracker.ensure_running()
        path, pipe = SlowPath(), os.pipe
        with ThreadPoolExecutor() as threads, mock.patch("os.pipe", lambda: (pipe(), os.fspath(path))[0]):
            started = threads.submit(process.start)
            path.is_read.wait()
            with multiprocessing.get_context("fork").Pool(1):
                path.has_forked.set()
                started.result()
                self.assertTrue(multiprocessing.connection.wait([process.sentinel], timeout=30))
        process.join()


class Mail(TypedDict):
    to: str


if sys.version_info >= (3, 11):
    from typing import NotRequired, Required

    class Cc(TypedDict):
        cc: NotRequired[str]

    class Letter(Cc, total=False):
        to: Required[str]


def run(function: Callable[..., object], body: bytes) -> object:
    return by_kind({"a": function})(RunningJob(headers={"kind": "a"}, body=body))


class KindsTest(unittest.TestCase):
    def test_a_body_with_a_default(self) -> None:
        def send(_: RunningJob, mail: Mail | None = None) -> object:
            return mail

        self.assertEqual(run(send, b'{"to": "ann"}'), {"to": "ann"})
        self.assertIsNone(run(send, b""))
        self.assertEqual(run(lambda _, n=7: n, b"1"), 7)

    if sys.version_info >= (3, 11):
        def test_qualifiers_in_postponed_annotations(self) -> None:
            def send(_: RunningJob, letter: Letter) -> object:
                return letter

            self.assertEqual(run(send, b'{"to": "ann"}'), {"to": "ann"})
            self.assertRaisesRegex(Dead, 'no field "to"', run, send, b'{"cc": "bob"}')


if __name__ == "__main__":
    unittest.main()
