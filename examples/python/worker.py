"""A worker that greets the name in each job. It needs Python 3.9 or later, and no packages.

A job is an HTTP request with a body such as {"name": "Ann", "seconds": 20}. Replace handle() with your own work.
"""

import contextlib
import json
import logging
import os
import selectors
import signal
import socket
import socketserver
import sys
from http.server import BaseHTTPRequestHandler


def handle(job):
    """Runs one job, in its own thread. A return confirms the job, and an exception fails the attempt.

    The returned value is the job's result, as JSON. None is no result.
    """
    logging.info("job %s attempt %d started", job.id, job.attempt)
    try:
        body = json.loads(job.body)
    except ValueError as error:
        raise Invalid(f"the body is not JSON: {error}") from error
    if not isinstance(body, dict) or not isinstance(body.get("name"), str) or not body["name"]:
        raise Invalid("the job has no name")
    seconds = body.get("seconds", 0)
    if type(seconds) not in (int, float) or not 0 <= seconds <= 86400:
        raise Invalid("seconds must be a number from 0 to 86400")

    # If the job cannot run yet, for example because of a rate limit: raise Snooze(60)

    if job.cancelled(wait=seconds):  # stands in for real work
        logging.info("job %s attempt %d cancelled", job.id, job.attempt)
        return
    logging.info("Hello, %s!", body["name"])
    logging.info("job %s attempt %d done", job.id, job.attempt)
    return {"greeting": f"Hello, {body['name']}!"}


class Invalid(Exception):
    """The job can never succeed. It is dead at once."""


class Snooze(Exception):
    """The job runs again after 1 to 86400 whole seconds. No attempt is spent."""

    def __init__(self, seconds):
        self.seconds = seconds


class Job:
    def __init__(self, request):
        self._connection = request.connection
        # http.server decodes headers as Latin-1, but clients send UTF-8.
        self.headers = {k.lower(): v.encode("latin-1").decode(errors="replace") for k, v in request.headers.items()}
        self.id = self.headers.get("workpull-id", "")
        self.attempt = int(self.headers.get("workpull-attempt", 1))
        self.body = request.rfile.read(int(self.headers.get("content-length", 0)))

    def cancelled(self, wait=0):
        """Reports whether the agent has closed the connection, or closes it within `wait` seconds."""
        with selectors.DefaultSelector() as selector:
            # The agent sends nothing more before the answer, so only a closed connection is readable.
            selector.register(self._connection, selectors.EVENT_READ)
            return bool(selector.select(wait))


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"  # Keeps the connection for the next job. Each answer then needs a Content-Length.
    disable_nagle_algorithm = True  # Otherwise an answer's body waits 40 ms behind its header.

    def handle(self):
        # The agent has closed the connection: the job is canceled, or runs again.
        with contextlib.suppress(ConnectionError):
            super().handle()

    def do_POST(self):
        try:
            result = handle(Job(self))
            text = "" if result is None else json.dumps(result)
        except Invalid as error:
            self.answer(422, str(error))
        except Snooze as snooze:
            self.answer(429, retry_after=snooze.seconds)
        except Exception as error:
            logging.exception("job %s failed", self.headers["Workpull-Id"])
            self.answer(500, f"{type(error).__name__}: {error}")
        else:
            self.answer(200, text, "application/json")

    def answer(self, status, text="", content_type="text/plain", retry_after=None):
        body = text.encode(errors="replace")
        self.send_response_only(status)
        if retry_after is not None:
            self.send_header("Retry-After", retry_after)
        self.send_header("Content-Type", content_type)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)


# Not http.server.ThreadingHTTPServer: it looks up the host's name at the start, which can take many seconds.
class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    daemon_threads = True
    request_queue_size = socket.SOMAXCONN  # The default of 5 is too small for jobs that arrive together.


if __name__ == "__main__":
    # Unlike print, logging flushes each line and does not mix the lines of threads.
    logging.basicConfig(stream=sys.stdout, level=logging.INFO, format="%(message)s")
    # SIGTERM comes after the last job. This handler makes the exit status 0.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    with Server(("127.0.0.1", int(os.environ.get("PORT", 8080))), Handler) as server:
        server.serve_forever()
