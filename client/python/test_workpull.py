"""Tests what only the Python client has. ../cases_test.go has the cases of all clients."""

import ast
import http.client
import json
import os
import pickle
import select
import socket
import subprocess
import sys
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from datetime import datetime, timedelta
from graphlib import TopologicalSorter
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from importlib.metadata import requires, version
from importlib.resources import files
from importlib.util import resolve_name
from pathlib import Path
from typing import Any, get_type_hints
from unittest import mock
from uuid import UUID

from workpull import BatchError, Client, Job, RefusedError, WorkpullError


class Server(ThreadingHTTPServer):
    request_queue_size = 64
    last: "Handler"


class Handler(BaseHTTPRequestHandler):
    """Knows every job, and reports the client's port as its pod."""

    protocol_version, disable_nagle_algorithm, used = "HTTP/1.1", True, False
    server: Server

    def do_GET(self) -> None:
        self.server.last, self.body = self, self.rfile.read(int(self.headers.get("Content-Length", 0)))
        id = self.path.replace("=", "/").split("/")[-1]
        if id == "race" and self.used:
            self.close_connection = True
        elif "endless" in self.path:
            with suppress(OSError):
                self.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
                while not select.select([self.connection], [], [], 0.01)[0]:  # until the client hangs up
                    self.wfile.write(b"x")
            self.close_connection = True
        elif id == "huge":
            self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 67108865\r\n\r\n")
        elif id.startswith(("whole", "split")):
            body = json.dumps({"id": id, "state": "waiting"}).encode()
            answer = b"HTTP/1.1 200 X\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body)
            if id.startswith("split"):
                self.wfile.write(answer[:-9])
                select.select([self.connection], [], [], 0.02)  # so that the client probably reads the parts one by one
                answer = answer[-9:]
            self.wfile.write(answer)
        elif id == "echo":
            self.reply(401, [self.path, self.headers["Authorization"]])
        elif id == "batch":
            self.reply(409, {"id": "a", "state": "dead", "error": "it is dead", "wanted": "a redrive"})
        else:
            self.reply(200, {"id": id, "state": "waiting", "known": True, "sameBody": True, "pod": str(self.client_address[1])})
        self.used = True

    do_POST = do_GET

    def reply(self, status: int, value: object) -> None:
        body = json.dumps(value).encode()
        self.wfile.write(b"HTTP/1.1 %d X\r\nContent-Length: %d\r\n\r\n%s" % (status, len(body), body))


class ClientTest(unittest.TestCase):
    def setUp(self) -> None:
        self.server = Server(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.server.serve_forever, args=[0.01]).start()
        url = f"http://127.0.0.1:{self.server.server_port}/secret-path"
        self.client = Client(url, retry_for=0, request_timeout=3600, headers={"Authorization": "Bearer secret-key"})
        for cleanup in self.server.server_close, self.server.shutdown, self.client.close:
            self.addCleanup(cleanup)

    def test_the_package_has_types(self) -> None:
        self.assertTrue(files("workpull").joinpath("py.typed").is_file())
        self.assertEqual(get_type_hints(Job)["id"], str | None)

    def test_the_package_has_its_version_and_its_extra(self) -> None:
        self.assertEqual(version("workpull"), "1.2.3rc1")
        self.assertEqual(requires("workpull"), ['aiohttp>=3.8,<4; extra == "async"', 'celery>=5.4,<6; extra == "celery"'])

    def test_only_the_async_client_needs_aiohttp(self) -> None:
        program = "import sys, workpull; print('workpull._async_client' in sys.modules); from workpull import *; AsyncClient('http://jobs')"
        ended = subprocess.run([sys.executable, "-S", "-c", program], capture_output=True, text=True)
        self.assertEqual(ended.stdout, "False\n")
        self.assertIn("ImportError: workpull.AsyncClient needs aiohttp", ended.stderr)

    def test_invalid_arguments_send_nothing(self) -> None:
        cases: list[tuple[type[Exception], str, dict[str, Any]]] = [
            (ValueError, "exactly one", {}),
            (ValueError, "exactly one", {"json": None, "body": ""}),
            (ValueError, "JSON", {"json": [float("nan")]}),
            (ValueError, "zone", {"body": "", "run_at": datetime(2030, 1, 1)}),
            (ValueError, "id", {"body": "", "id": ""}),
            (ValueError, "surrogate", {"body": "", "id": "\ud800"}),
            (TypeError, "use json", {"body": {}}),
            (TypeError, "id", {"body": "", "id": 7}),
            (TypeError, "deadline", {"body": "", "deadline": 60}),
            (TypeError, "header a", {"body": "", "headers": {"a": 1}}),
        ]
        for kind, message, fields in cases:
            with self.subTest(fields):
                self.assertRaisesRegex(kind, message, self.client.submit, Job(**fields))
                self.assertRaisesRegex(kind, message, self.client.submit_many, [Job(body=""), Job(**fields)])
        self.assertRaisesRegex(ValueError, "more than 0", self.client.result, "a", 0)
        self.assertFalse(hasattr(self.server, "last"))

    def test_none_and_durations_are_encoded(self) -> None:
        self.client.submit(Job(json=None, run_at=timedelta(0), deadline=timedelta(days=100), timeout=1.5))
        self.assertEqual(self.server.last.body, b"null")
        sent = [self.server.last.headers["Workpull-" + name] for name in ("Run-At", "Deadline", "Timeout")]
        self.assertEqual(sent, ["0s", "8640000s", "1.5s"])

    def test_a_long_string_is_encoded_as_by_the_module_json(self) -> None:
        text = "".join(map(chr, range(9000))) + "\\n🎉"
        self.client.submit(Job(json=text))
        self.assertEqual(self.server.last.body, json.dumps(text, ensure_ascii=False).encode())
        self.assertRaisesRegex(ValueError, "surrogate", self.client.submit, Job(json=text + "\ud800"))

    def test_a_result_is_decoded(self) -> None:
        result = self.client.result("a")
        self.assertEqual(json.dumps(result.json()), result.text)

    def test_threads_get_their_own_answers(self) -> None:
        ids = [str(i) for i in range(200)]
        with ThreadPoolExecutor(8) as threads:
            jobs = list(threads.map(self.client.get, ids))
        self.assertEqual([job["id"] for job in jobs], ids)
        self.assertLessEqual(len({job["pod"] for job in jobs}), 8)

    def test_a_head_is_parsed_once_and_its_body_is_read_in_full(self) -> None:
        with mock.patch.object(http.client, "parse_headers", wraps=http.client.parse_headers) as parse:
            self.assertEqual([self.client.get(id)["id"] for id in "abc"], list("abc"))
        self.assertEqual(parse.call_count, 3 + 1, "the server parses each request")
        for id in "whole-1", "split-1", "split-2", "whole-2":  # their heads are the same
            self.assertEqual(self.client.get(id), {"id": id, "state": "waiting"})

    def test_a_generated_id_is_a_uuid_of_version_7(self) -> None:
        for _ in range(20):
            id = self.client.submit(Job(body="")).id
            self.assertEqual((str(UUID(id)), UUID(id).version), (id, 7))

    def test_a_forked_process_has_its_own_connection(self) -> None:
        port = self.client.get("a")["pod"]
        if (child := os.fork()) == 0:
            try:
                os._exit(self.client.get("b")["pod"] == port)
            finally:
                os._exit(2)
        self.assertEqual(os.waitpid(child, 0)[1], 0)
        self.assertEqual(self.client.get("c")["pod"], port)

    def test_a_stale_connection_needs_no_retry(self) -> None:
        self.client.get("a")
        self.server.last.connection.shutdown(socket.SHUT_RDWR)
        self.client.get("a")
        self.assertFalse(self.client.submit(Job(id="race", body="")).known, "the lost request may have created the job")

    def test_the_time_limit_ends_an_answer_that_keeps_arriving(self) -> None:
        self.assertRaises(TimeoutError, self.client.result, "endless", 0.1)

    def test_a_huge_answer_is_not_read(self) -> None:
        self.assertRaisesRegex(WorkpullError, "more than", self.client.get, "huge")

    def test_errors_have_no_secrets(self) -> None:
        with self.assertRaisesRegex(WorkpullError, "401.*echo") as caught:
            self.client.get("echo")
        self.assertNotIn("secret", str(caught.exception))

    def test_a_token_is_not_empty_and_is_not_shown(self) -> None:
        with self.assertRaisesRegex(ValueError, "the token is empty"):
            Client("http://jobs", token="")
        client = Client("http://jobs", token="secret")
        self.assertNotIn("secret", repr([client, vars(client)]))

    def test_errors_can_be_pickled(self) -> None:
        with self.assertRaises(BatchError) as caught:
            self.client.submit_many(Job(id=id, body="") for id in "ab")
        error = pickle.loads(pickle.dumps(caught.exception))
        self.assertEqual(str(error), str(caught.exception))
        self.assertEqual([(type(each), each.id, each.status) for each in error.outcomes], [(RefusedError, id, 409) for id in "ab"])
        self.assertNotIn(b"workpull._", pickle.dumps([error, Job(body="")]), "an earlier release lacks the private modules")


class ImportsTest(unittest.TestCase):
    def test_a_program_imports_only_what_its_part_needs(self) -> None:
        for name, needless in ("Client", {"asyncio", "decimal", "logging", "uuid"}), ("serve", {"email", "http.client"}):
            program = f"import sys; from workpull import {name}; print(*sys.modules)"
            self.assertEqual(needless & set(subprocess.check_output([sys.executable, "-S", "-c", program], text=True).split()), set())

    def test_a_frozen_caller_makes_one_more_attempt(self) -> None:
        def frozen(*_: object) -> None:
            clock.return_value += takes
            raise TimeoutError

        for retry_for, takes, attempts in (120, 130, 2), (60, 60, 1), (0, 130, 1):
            with mock.patch("time.monotonic", return_value=0) as clock, mock.patch("workpull._transport.Transport.send") as send:
                send.side_effect = frozen
                self.assertRaisesRegex(WorkpullError, "is unavailable", Client("http://127.0.0.1", retry_for=retry_for).get, "a")
            self.assertEqual(send.call_count, attempts)

    def test_the_imports_form_no_cycle(self) -> None:
        """Imports in functions and under TYPE_CHECKING count too."""
        root = Path(str(files("workpull")))
        paths = {".".join(path.relative_to(root.parent).with_suffix("").parts): path for path in root.rglob("*.py")}
        graph: TopologicalSorter[str] = TopologicalSorter()
        for module, path in paths.items():
            package, module = module.rpartition(".")[0], module.removesuffix(".__init__")
            for node in ast.walk(ast.parse(path.read_bytes())):
                if isinstance(node, ast.Import):
                    graph.add(module, *(each.name for each in node.names))
                elif isinstance(node, ast.ImportFrom):
                    source = resolve_name("." * node.level + (node.module or ""), package)
                    graph.add(module, *(name if (name := f"{source}.{each.name}") in paths else source for each in node.names))
        graph.prepare()


if __name__ == "__main__":
    unittest.main()
