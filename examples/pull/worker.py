"""A worker that asks for its jobs, and greets the name in each. It needs Python 3.9 or later, and no packages.

A job has a body such as {"name": "Ann", "seconds": 20}. Replace handle() with your own work.
The program runs one job at a time, so the pool's concurrency is 1.
"""

import http.client
import json
import logging
import os
import signal
import sys
import threading
import time
from urllib.parse import quote, urlsplit

AGENT = urlsplit(os.environ.get("WORKPULL_AGENT_URL", "http://127.0.0.1:8082")).netloc
HEARTBEAT_SECONDS = 5  # An attempt fails after a minute without a heartbeat.
UNREACHABLE = (OSError, http.client.HTTPException)


def handle(job):
    """Runs one job, on the main thread. A return confirms the job, and an exception fails the attempt.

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
    """The job runs again after 1 to 86400 seconds. No attempt is spent."""

    def __init__(self, seconds):
        self.seconds = max(1, round(seconds))  # The agent refuses a negative time.


class Job:
    def __init__(self, headers, body):
        # http.client decodes headers as Latin-1, but clients send UTF-8.
        self.headers = {k.lower(): v.encode("latin-1").decode(errors="replace") for k, v in headers.items()}
        self.id = self.headers["workpull-id"]
        self.attempt = int(self.headers["workpull-attempt"])
        self.body = body
        self._path = "/v1/attempts/" + quote(self.headers["workpull-token"], safe="")
        self._over = threading.Event()

    def cancelled(self, wait=0):
        """Reports whether the attempt is over, or ends within `wait` seconds."""
        return self._over.wait(wait)

    def send_heartbeats(self):
        while not self._over.wait(HEARTBEAT_SECONDS):
            try:
                if call("POST", self._path + "/heartbeat")[0].status == 410:
                    self._over.set()
            except ConnectionRefusedError:
                self._over.set()  # The agent has exited, and its jobs run again.
            except UNREACHABLE as error:
                logging.warning("job %s: cannot send a heartbeat: %r", self.id, error)

    def answer(self, route, text="", content_type="text/plain"):
        if self._over.is_set():
            return  # A handler that has stopped early must not confirm its job.
        self._over.set()
        try:
            response, body = call("POST", f"{self._path}/{route}", text.encode(errors="replace"), content_type)
        except UNREACHABLE as error:
            logging.warning("job %s: cannot answer: %r", self.id, error)
            return
        if response.status != 204:
            logging.warning("job %s: the agent refused the answer: %s", self.id, body.decode().strip())


def call(method, path, body=None, content_type=None):
    """Sends a request to the agent. Unlike urllib and requests, http.client ignores http_proxy."""
    connection = http.client.HTTPConnection(AGENT, timeout=40)  # /v1/next waits for up to 30 s.
    try:
        connection.request(method, path, body, {"Content-Type": content_type} if body else {})
        response = connection.getresponse()
        return response, response.read()
    finally:
        connection.close()


def next_job():
    """Waits for a job. The agent can start later than this program, and can restart."""
    reachable = True
    while True:
        try:
            response, body = call("GET", "/v1/next")
        except UNREACHABLE as error:
            if reachable:
                logging.info("the agent at %s is not running: %s", AGENT, error)
            reachable = False
            time.sleep(0.2)
            continue
        reachable = True
        if response.status == 200:
            return Job(response.headers, body)
        if response.status != 204:
            sys.exit(f"cannot get a job: {response.status} {body.decode(errors='replace')}")


def run(job):
    threading.Thread(target=job.send_heartbeats, daemon=True).start()
    try:
        result = handle(job)
        text = "" if result is None else json.dumps(result)
    except Invalid as error:
        job.answer("reject?dead=true", str(error))
    except Snooze as snooze:
        job.answer(f"reject?after={snooze.seconds}")
    except Exception as error:
        logging.exception("job %s failed", job.id)
        job.answer("reject", f"{type(error).__name__}: {error}")
    except SystemExit:  # SIGTERM can come before a heartbeat has noticed the agent's exit.
        logging.info("job %s attempt %d cancelled", job.id, job.attempt)
        raise
    else:
        job.answer("confirm", text, "application/json")


if __name__ == "__main__":
    # Unlike print, logging flushes each line and does not mix the lines of threads.
    logging.basicConfig(stream=sys.stdout, level=logging.INFO, format="%(message)s")
    # SIGTERM comes after the agent has exited. This handler raises SystemExit, also inside an unfinished job.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    # Load models here. The worker gets no job before its first request.
    while True:
        run(next_job())
