"""An application in the Producer's namespace. It submits jobs one at a time with the Python client.

It talks to the test through files in the folder of records:

  plan.jsonl     the jobs, each with the second at which it is due
  calls.jsonl    a line for each submission that has returned
  resubmit       a time in ns; the jobs that were accepted since then are submitted again, and the file is removed
  stop           ends the load
  states.json    the outcome of each job, written last

Port 8000 repeats the test's requests at the intake, which does not admit the test itself.
"""

import base64
import contextlib
import json
import os
import signal
import threading
import time
import urllib.error
import urllib.request
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import ThreadingTCPServer
from typing import Any

import workpull

RECORDS = Path("/records")
URL, TOKEN_FILE = os.environ["JOBS_URL"], os.environ.get("JOBS_TOKEN_FILE")
PADDING = base64.b64encode(os.urandom(750_000)).decode()
CUSTOMERS = 20
FINISH_SECONDS = 300


class Forwarder(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.forward(urllib.request.Request(URL + self.path))

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        content_type = self.headers.get("Content-Type", "application/x-ndjson")
        self.forward(urllib.request.Request(URL + self.path, body, {"Content-Type": content_type}))

    def forward(self, request: urllib.request.Request) -> None:
        if TOKEN_FILE:
            request.add_header("Authorization", "Bearer " + Path(TOKEN_FILE).read_text())
        try:
            with urllib.request.urlopen(request, timeout=2) as answer:
                status, body = answer.status, answer.read()
        except urllib.error.HTTPError as refusal:
            status, body = refusal.code, refusal.read()
        except OSError as error:
            status, body = 502, str(error).encode()
        with contextlib.suppress(ConnectionError):  # the test has stopped waiting
            self.send_response_only(status)
            self.end_headers()
            self.wfile.write(body)


def job_of(plan: dict[str, Any]) -> workpull.Job:
    work = {"sleep": plan["sleep"], "result": plan["id"], "pad": PADDING[:plan["bytes"]]}
    return workpull.Job(id=plan["id"], json=work, group=f"customer-{plan['number'] % CUSTOMERS}")


def submit_load(client: workpull.Client) -> list[str]:
    """Submit the planned jobs until the test says stop, and return the ids of the accepted ones."""
    accepted: list[tuple[int, dict[str, Any]]] = []
    start, resubmit = time.monotonic(), RECORDS / "resubmit"
    with open(RECORDS / "plan.jsonl") as plans, open(RECORDS / "calls.jsonl", "w", buffering=1) as calls:
        for plan in map(json.loads, plans):
            time.sleep(max(0, start + plan["at"] - time.monotonic()))
            if (RECORDS / "stop").exists():
                break
            if resubmit.exists():
                since = int(resubmit.read_text())
                receipts = [client.submit(job_of(old)) for at, old in accepted if at >= since]
                print(f"of {len(receipts)} resubmitted jobs, {sum(not r.known for r in receipts)} were new", flush=True)
                resubmit.unlink()
            began, error = time.time_ns(), ""
            try:
                client.submit(job_of(plan))
                accepted.append((time.time_ns(), plan))
            except workpull.WorkpullError as failure:
                error = str(failure)
            print(json.dumps({"job": plan["id"], "from": began, "to": time.time_ns(), "error": error}), file=calls)
    return [plan["id"] for _, plan in accepted]


def outcome(client: workpull.Client, id: str, limit: float) -> str:
    try:
        result = client.result(id, timeout=max(5, limit - time.monotonic())).text
    except workpull.RefusedError as refusal:
        return refusal.job["state"] if refusal.job else "unknown"
    except (workpull.WorkpullError, TimeoutError):
        return "unfinished"
    return "confirmed" if result == id else f"confirmed with the result {result!r}"


def main() -> None:
    signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
    threading.Thread(target=ThreadingTCPServer(("", 8000), Forwarder).serve_forever).start()
    with workpull.Client(URL, token_file=TOKEN_FILE) as client:
        while not (RECORDS / "plan.jsonl").exists():
            time.sleep(0.1)
        ids = submit_load(client)
        limit = time.monotonic() + FINISH_SECONDS
        (RECORDS / "states.new").write_text(json.dumps({id: outcome(client, id, limit) for id in ids}))
        (RECORDS / "states.new").rename(RECORDS / "states.json")


if __name__ == "__main__":
    main()
