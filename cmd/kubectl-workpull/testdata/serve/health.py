"""A worker whose health server answers everything. It calls serve only when the file "connected" exists."""

import os
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer

import workpull


class Health(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.send_response(200)
        self.end_headers()

    do_POST = do_GET


def handle(job: workpull.RunningJob) -> str:
    print("serve has a job")
    return f"ran {job.id}"


threading.Thread(target=HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Health).serve_forever, daemon=True).start()
print("healthy on", os.environ["PORT"])
while not os.path.exists("connected"):
    time.sleep(0.02)
workpull.serve(handle)
