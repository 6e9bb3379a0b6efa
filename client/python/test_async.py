"""Tests what only AsyncClient has. ../cases_test.go has the cases of all clients."""

import asyncio
import gc
import json
import logging
import os
import re
import socket
import ssl
import sys
import tempfile
import threading
import time
import unittest
import warnings
from collections.abc import AsyncIterator, Callable, Coroutine, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import asynccontextmanager, suppress
from contextvars import ContextVar
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from unittest import mock

from workpull import AsyncClient, BatchError, Job, UnavailableError, WorkpullError


class Server(ThreadingHTTPServer):
    request_queue_size = 256
    paths: list[str]


class Handler(BaseHTTPRequestHandler):
    """Knows every job, and reports the client's port as its pod. It refuses batches."""

    protocol_version, disable_nagle_algorithm, used = "HTTP/1.1", True, False
    server: Server

    def do_GET(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.paths.append(self.path)
        id = self.path.replace("=", "/").split("/")[-1]
        if id == "race" and self.used:
            self.close_connection = True
        elif id == "huge":
            self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 67108865\r\n\r\n")
        else:
            body = json.dumps({"id": id, "state": "waiting", "known": True, "sameBody": True,
                               "pod": str(self.client_address[1])}).encode()
            self.wfile.write(b"HTTP/1.1 %d X\r\nContent-Length: %d\r\n\r\n%s" % (401 if id == "batch" else 200, len(body), body))
        self.used = True

    do_POST = do_GET

    def handle(self) -> None:
        with suppress(ConnectionError):
            super().handle()


def sockets_to(port: int) -> int:
    """Count the sockets of this process that are connected to a port."""
    count = 0
    for name in os.listdir("/dev/fd"):
        with suppress(OSError):
            sock = socket.socket(fileno=int(name))
            try:
                count += sock.family == socket.AF_INET and sock.getpeername()[1] == port
            finally:
                sock.detach()
    return count


@asynccontextmanager
async def frozen() -> AsyncIterator[tuple[int, "asyncio.Queue[bytes]"]]:
    """Serve a port that never answers. The queue gets the first line of each request."""
    lines: asyncio.Queue[bytes] = asyncio.Queue()
    transports: list[asyncio.BaseTransport] = []

    class Silent(asyncio.Protocol):
        def connection_made(self, transport: asyncio.BaseTransport) -> None:
            self.transport: Any = transport
            transports.append(transport)

        def data_received(self, data: bytes) -> None:
            if data.startswith((b"GET", b"POST")):
                lines.put_nowait(data.partition(b"\r")[0])
                self.transport.pause_reading()

    server = await asyncio.get_running_loop().create_server(Silent, "127.0.0.1", 0, backlog=256)
    try:
        yield server.sockets[0].getsockname()[1], lines
    finally:
        server.close()
        for transport in transports:
            transport.close()
        await asyncio.sleep(0)


def in_loop(test: Callable[[Any], Coroutine[Any, Any, None]]) -> Callable[[Any], None]:
    """Run a test in a new loop. Its time limit only keeps a failure from hanging."""
    return lambda self: asyncio.run(asyncio.wait_for(test(self), 120))


class AsyncClientTest(unittest.TestCase):
    def setUp(self) -> None:
        self.server = Server(("127.0.0.1", 0), Handler)
        self.server.paths = []
        threading.Thread(target=self.server.serve_forever, args=[0.01]).start()
        self.url = f"http://127.0.0.1:{self.server.server_port}"
        self.client = AsyncClient(self.url, retry_for=0, request_timeout=3600)  # before a loop runs
        self.addCleanup(self.server.server_close)
        self.addCleanup(self.server.shutdown)

    def run(self, result: Any = None) -> Any:
        """Fail each test that leaves a warning or a log record, as an unclosed socket or a forgotten task does."""
        def check() -> None:
            del self.client
            gc.collect()
            self.assertEqual([str(warning.message) for warning in caught] + [call.args[0].getMessage() for call in log.call_args_list], [])

        with warnings.catch_warnings(record=True) as caught, mock.patch.object(logging.Logger, "handle") as log:
            warnings.simplefilter("always")
            self.addCleanup(check)
            return super().run(result)

    def test_each_loop_has_connections_that_end_with_it(self) -> None:
        async def ports() -> set[str]:
            return {(await self.client.get(id))["pod"] for id in "abc"}

        for _ in range(3):
            self.assertEqual(len(asyncio.run(ports())), 1)
            self.assertEqual(sockets_to(self.server.server_port), 0)
        with ThreadPoolExecutor(4) as threads:
            self.assertEqual(list(threads.map(lambda _: len(asyncio.run(ports())), range(8))), [1] * 8)

    @in_loop
    async def test_a_closed_or_dropped_client_has_no_connections(self) -> None:
        for _ in range(2):
            async with self.client:
                await self.client.get("a")
            self.assertEqual(sockets_to(self.server.server_port), 0)
        await AsyncClient(self.url).get("a")
        while sockets_to(self.server.server_port):
            await asyncio.sleep(0)
        await AsyncClient(self.url).get("a")  # the loop ends at once

    @in_loop
    async def test_cancellation_leaves_nothing_behind(self) -> None:
        tasks = asyncio.all_tasks()
        async with frozen() as (port, lines):
            client = AsyncClient(f"http://127.0.0.1:{port}", request_timeout=3600)
            for turns in range(24):  # at each step of a request
                call = asyncio.create_task(client.submit(Job(body="")))
                for _ in range(turns):
                    await asyncio.sleep(0)
                call.cancel()
                await asyncio.wait([call])
                self.assertTrue(call.cancelled())
            for id in "first", "again":  # every place is free again
                calls: list[asyncio.Task[Any]] = [asyncio.create_task(client.result(id)) for _ in range(150)]
                calls += [asyncio.create_task(client.get(id)) for _ in range(70)]
                seen: list[bytes] = []
                while len(seen) < 196:
                    seen += [line] if id.encode() in (line := await lines.get()) else []
                self.assertEqual([sum(part in line for line in seen) for part in (b"?wait", b"/result ")], [128, 4])
                for each in calls:
                    each.cancel()
                await asyncio.wait(calls)
            call = asyncio.create_task(client.submit(Job(id="upload", body=bytes(16 << 20))))
            await lines.get()
            call.cancel()
            await asyncio.wait([call])
            self.assertEqual((sockets_to(port), asyncio.all_tasks()), (0, tasks))

    @in_loop
    async def test_calls_that_wait_for_a_connection_fail_with_those_before_them(self) -> None:
        async with frozen() as (port, lines):
            client, clock = AsyncClient(f"http://127.0.0.1:{port}", retry_for=0, request_timeout=60), time.monotonic
            calls = asyncio.gather(*(client.get("a") for _ in range(100)), return_exceptions=True)
            for _ in range(64):
                await lines.get()
            with mock.patch.object(time, "monotonic", lambda: clock() + 60):
                self.assertEqual({type(error) for error in await calls}, {UnavailableError})
            self.assertTrue(lines.empty())

    @in_loop
    async def test_the_time_limit_ends_a_wait_for_a_connection(self) -> None:
        async with frozen() as (port, lines):
            client = AsyncClient(f"http://127.0.0.1:{port}", request_timeout=3600)
            others = asyncio.gather(*(client.result("a") for _ in range(132)))
            for _ in range(132):
                await lines.get()
            with self.assertRaises(TimeoutError):
                await client.result("b", 0.01)
            others.cancel()
            await asyncio.wait([others])
            others.exception()

    @in_loop
    async def test_files_and_names_are_read_outside_the_loop_and_its_executor(self) -> None:
        blocks: dict[str, bool] = {}
        asyncio.get_running_loop().set_default_executor(executor := ThreadPoolExecutor(1))
        executor.shutdown()

        def spy(module: Any, name: str) -> Any:
            def call(*args: Any, **keywords: Any) -> Any:
                blocks[name] = blocks.get(name) or threading.current_thread() is threading.main_thread()
                return real(*args, **keywords)

            real = getattr(module, name)
            return mock.patch.object(module, name, call)

        with tempfile.NamedTemporaryFile("w") as token:
            print("key", file=token, flush=True)
            with spy(ssl, "create_default_context"), spy(socket, "getaddrinfo"), spy(sys.modules["workpull._request"], "read_token"):
                with socket.socket() as closed, self.assertRaises(UnavailableError):
                    closed.bind(("127.0.0.1", 0))
                    await AsyncClient(f"https://127.0.0.1:{closed.getsockname()[1]}", token_file=token.name, retry_for=0).get("a")
        self.assertEqual(blocks, dict.fromkeys(["create_default_context", "getaddrinfo", "read_token"], False))

    @in_loop
    async def test_calls_that_share_a_failure_have_their_own_ids(self) -> None:
        client = AsyncClient(self.url, token_file=os.devnull)
        errors: Any = await asyncio.gather(*(client.submit(Job(id=id, body="")) for id in "abc"), return_exceptions=True)
        self.assertEqual([error.id for error in errors], list("abc"))

    @in_loop
    async def test_other_tasks_run_while_many_jobs_are_encoded(self) -> None:
        def jobs() -> Iterator[Job]:
            asyncio.get_running_loop().call_soon(ran.set)
            for _ in range(100_000):
                yield Job(body="")
                if ran.is_set():
                    return
            self.fail("the loop has had no turn")

        ran = asyncio.Event()
        with self.assertRaises(BatchError):
            await self.client.submit_many(jobs())

    @in_loop
    async def test_other_tasks_run_while_many_calls_begin(self) -> None:
        invalid: list[Callable[[], Coroutine[Any, Any, Any]]] = [lambda: self.client.result(""), lambda: self.client.get("")]
        for call in invalid:  # each fails as soon as it begins
            calls = [asyncio.create_task(call()) for _ in range(100)]
            await asyncio.sleep(0)
            self.assertEqual(sum(each.done() for each in calls), 16)
            calls[50].cancel()
            errors = await asyncio.gather(*calls, return_exceptions=True)
            self.assertEqual(sum(isinstance(error, ValueError) for error in errors), 99)

    @in_loop
    async def test_a_stale_connection_needs_no_retry(self) -> None:
        await self.client.get("a")
        self.assertFalse((await self.client.submit(Job(id="race", body=""))).known, "the lost request may have created the job")

    @in_loop
    async def test_a_huge_answer_is_not_read(self) -> None:
        with self.assertRaisesRegex(WorkpullError, "more than"):
            await self.client.get("huge")


class Held:
    """A request that a test answers when it likes."""

    def __init__(self, head: str, body: bytes, writer: asyncio.StreamWriter, reader: asyncio.StreamReader) -> None:
        self.head, self.writer, self.reader, self.is_batch = head, writer, reader, head.startswith("POST /v1/batch")
        self.ids = [json.loads(line)["id"] for line in body.splitlines()] if self.is_batch else re.findall(r"id=(\S+)", head)

    def accept(self) -> None:
        self.reply(status=202, state="waiting")

    def reply(self, **fields: object) -> None:
        lines = [{"line": number, "id": id, **fields} for number, id in enumerate(self.ids, 1)]
        body = "\n".join(map(json.dumps, [*lines, {"accepted": len(lines)}] if self.is_batch else lines))
        self.writer.write(f"HTTP/1.1 {fields['status']} X\r\nWorkpull-Combine: true\r\nConnection: close\r\n"
                          f"Content-Type: application/x-ndjson\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())


class Holder:
    """A server that offers to combine, and a client of it. combine_python_test.go has the tests with a producer."""

    def __init__(self, retry_for: float = 0) -> None:
        self.retry_for = retry_for

    async def __aenter__(self) -> "Holder":
        self.requests: asyncio.Queue[Held] = asyncio.Queue()
        self.writers: list[asyncio.StreamWriter] = []
        self.calls: dict[str, asyncio.Task[Any]] = {}
        self.server = await asyncio.start_server(self.read, "127.0.0.1", 0, backlog=256)
        url = f"http://127.0.0.1:{self.server.sockets[0].getsockname()[1]}"
        self.client = AsyncClient(url, retry_for=self.retry_for, request_timeout=60)
        return self

    async def __aexit__(self, *_: object) -> None:
        for call in self.calls.values():
            call.cancel()
        await asyncio.gather(*self.calls.values(), return_exceptions=True)
        self.server.close()
        for writer in self.writers:
            writer.close()

    async def read(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.writers.append(writer)
        head = (await reader.readuntil(b"\r\n\r\n")).decode()
        body = await reader.readexactly(sum(map(int, re.findall(r"(?i)content-length: (\d+)", head))))
        self.requests.put_nowait(Held(head, body, writer, reader))

    def submit(self, *ids: str) -> None:
        self.calls |= {id: asyncio.create_task(self.client.submit(Job(id=id, body=""))) for id in ids}

    async def become_busy(self) -> None:
        """Give the client the offer, and a request that gets no answer."""
        self.submit("first")
        (await self.requests.get()).accept()
        await self.calls.pop("first")
        self.submit("unanswered")
        await self.requests.get()

    async def requests_before(self, id: str) -> int:
        """Submit a job, and count the requests that arrive before its own. None of them is answered."""
        self.submit(id)
        count = 0
        while id not in (await self.requests.get()).ids:
            count += 1
        return count


class CombinerTest(unittest.TestCase):
    @in_loop
    async def test_a_canceled_call_ends_alone(self) -> None:
        async with Holder() as holder:
            await holder.become_busy()
            holder.submit(*"abcd")
            asyncio.get_running_loop().call_soon(holder.calls["a"].cancel)
            batch = await holder.requests.get()
            self.assertEqual(batch.ids, list("bcd"))
            holder.calls["b"].cancel()
            await asyncio.wait([holder.calls["b"]])
            batch.accept()
            self.assertEqual([(await holder.calls[id]).id for id in "cd"], list("cd"))

            holder.submit(*"ef")
            batch = await holder.requests.get()
            for id in "ef":
                holder.calls[id].cancel()
            self.assertEqual(await batch.reader.read(), b"", "the last caller ends the request")

    @in_loop
    async def test_a_canceled_call_gives_up_its_turn(self) -> None:
        async with frozen() as (port, requests), AsyncClient(f"http://127.0.0.1:{port}") as client:
            calls = [asyncio.create_task(client.submit(Job(id=id, body="", unique_key="k"))) for id in "abc"]
            self.assertIn(b"id=a ", await requests.get())
            calls[1].cancel()
            other = asyncio.create_task(client.submit(Job(id="other", body="")))
            self.assertIn(b"id=other ", await requests.get())
            calls[0].cancel()
            self.assertIn(b"id=c ", await requests.get())
            for call in calls[2], other:
                call.cancel()
            await asyncio.wait([*calls, other])

    @in_loop
    async def test_a_batch_has_one_trace(self) -> None:
        trace: ContextVar[dict[str, str]] = ContextVar("trace", default={})
        async with Holder() as holder:
            await holder.become_busy()
            with mock.patch("workpull._calls.current_trace", trace.get):
                for name, ids in ("one", "abc"), ("two", "d"), ("", "efg"), ("one", "hij"):
                    trace.set({"traceparent": name} if name else {})
                    holder.submit(*ids)
                requests = [await holder.requests.get() for _ in range(7)]
        traces = {"".join(each.ids): "".join(re.findall(r"traceparent: (\w+)", each.head)) for each in requests}
        self.assertEqual(traces, {"a": "one", "bc": "one", "d": "two", "e": "", "fg": "", "h": "one", "ij": "one"})

    @in_loop
    async def test_a_new_client_combines_the_calls_that_wait_for_its_first_answer(self) -> None:
        async with Holder() as holder:
            holder.submit(*map(str, range(264)))
            alone = [await holder.requests.get() for _ in range(64)]
            for _ in range(264):  # each call begins
                await asyncio.sleep(0)
            for request in alone:
                request.accept()
            self.assertEqual(sorted([len((await holder.requests.get()).ids) for _ in range(2)]), [72, 128])

    @in_loop
    async def test_the_jobs_of_a_full_lane_hold_back_no_new_one(self) -> None:
        async with Holder() as holder:
            await holder.become_busy()
            holder.submit(*map(str, range(100)))
            requests = [await holder.requests.get()]
            while sum(len(each.ids) for each in requests) < 100:
                requests.append(await holder.requests.get())
            for request in requests:
                request.reply(status=429, error="full", wanted="room")
            for _ in range(32):  # the jobs of a batch are now sent alone
                await holder.requests.get()
            self.assertEqual(await holder.requests_before("new"), 0)

    @in_loop
    async def test_retries_hold_back_no_new_job(self) -> None:
        paused: list[float] = []

        def pause(seconds: float, *_: object) -> Iterator[None]:
            paused.append(seconds)
            yield from ()

        async with Holder(retry_for=600) as holder:
            with mock.patch("workpull._calls._pause", pause):
                holder.submit(*map(str, range(64)))
                for request in [await holder.requests.get() for _ in range(64)]:
                    request.reply(status=429, error="full", wanted="room")
                while len(paused) < 64:
                    await asyncio.sleep(0)
                self.assertLessEqual(await holder.requests_before("new"), 32)

    @in_loop
    async def test_a_compressed_answer_is_not_taken_for_a_result(self) -> None:
        async with Holder() as holder:
            result = asyncio.create_task(holder.client.result("a"))
            (await holder.requests.get()).writer.write(b"HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\nContent-Length: 1\r\n\r\nx")
            with self.assertRaisesRegex(WorkpullError, "has compressed the answer"):
                await result

    @in_loop
    async def test_calls_that_wait_for_a_batch_fail_with_those_before_them(self) -> None:
        async with Holder() as holder:
            await holder.become_busy()
            holder.submit(*map(str, range(1200)))
            for _ in range(8):
                await holder.requests.get()
            for _ in range(1200):  # each call begins
                await asyncio.sleep(0)
            clock = time.monotonic
            with mock.patch.object(time, "monotonic", lambda: clock() + 62):
                errors: Any = await asyncio.gather(*holder.calls.values(), return_exceptions=True)
            self.assertEqual({(type(error), error.id) for error in errors}, {(UnavailableError, id) for id in holder.calls})
            self.assertTrue(holder.requests.empty())


if __name__ == "__main__":
    gc.freeze()  # each test ends with a collection
    unittest.main()
