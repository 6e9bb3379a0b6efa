"""A pull loop, or a plain HTTP server, that posts a line of log and fails. job_logs_test.go runs it."""
import os
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, HTTPServer
from urllib.request import urlopen

LINE = "Grüße from postgres://app:hunter2@db/shop".encode()


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        urlopen(self.headers["Workpull-Progress-Url"] + "/log", LINE).close()
        self.send_error(500)


while agent := os.environ.get("WORKPULL_AGENT_URL"):
    with suppress(OSError), urlopen(agent + "/v1/next") as job:
        if job.status == 200:
            for route in ("log", "reject"):
                urlopen(f"{agent}/v1/attempts/{job.headers['Workpull-Token']}/{route}", LINE if route == "log" else b"no disk").close()
HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
