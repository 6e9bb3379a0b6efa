"""An HTTP handler and a pull handler, without the package. They do what worker.steps describes."""

import os
import sys
import time
from email.message import Message
from http.client import HTTPConnection, HTTPResponse
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def answer(headers: Message, body: bytes) -> tuple[int, str, bytes]:
    """Return the status of an HTTP handler, the route of a pull handler, and the body of both."""
    seen = "".join(f"{headers[name]} " for name in ("Workpull-Id", "Workpull-Attempt", "Content-Type", "Workpull-Header-Kind"))
    return {
        b"fail": (500, "reject", b"upstream failed:\n  connection refused"),
        b"dead": (422, "reject?dead=true", b"no such user"),
        b"snooze": (429, "reject?after=1h", b""),
    }.get(body, (200, "confirm", seen.encode("latin-1") + body))


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if body == b"hold":
            self.rfile.read()  # until the agent hangs up
            return
        status, _, text = answer(self.headers, body)
        self.send_response(status)
        self.send_header("Retry-After", "3600")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)


def ask(method: str, path: str, body: bytes | None = None) -> HTTPResponse:
    while True:
        try:
            agent = HTTPConnection("127.0.0.1", int(os.environ["WORKPULL_PULL_PORT"]))
            agent.request(method, path, body)
            return agent.getresponse()
        except ConnectionRefusedError:
            time.sleep(0.05)


def pull() -> None:
    job = ask("GET", "/v1/next")
    body, attempt = job.read(), f"/v1/attempts/{job.headers['Workpull-Token']}/"
    if body == b"hold":
        while ask("POST", attempt + "heartbeat").status != 410:
            time.sleep(0.05)
    elif job.status == 200:
        _, route, text = answer(job.headers, body)
        ask("POST", attempt + route, text)


while sys.argv[1] == "pull":
    pull()
ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
