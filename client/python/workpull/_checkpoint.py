"""Sends a job's checkpoints to the agent. It waits for each answer, because that says whether the job must move."""

from __future__ import annotations

import os
import threading
from http.client import HTTPConnection
from urllib.parse import urlsplit

_connections = threading.local()


def send(progress_url: str, value: bytes) -> bool:
    """Return whether the run may go on."""
    url = urlsplit(progress_url)
    if getattr(_connections, "key", None) != (key := (os.getpid(), url.netloc)):
        _connections.key, _connections.open = key, HTTPConnection(url.netloc)
    connection: HTTPConnection = _connections.open
    try:
        connection.request("POST", url.path + "/checkpoint", value)
        response = connection.getresponse()
        text = response.read().decode(errors="replace")
    except BaseException:  # also a cancellation, which leaves the answer unread
        connection.close()
        raise
    if response.status not in (204, 410):
        raise RuntimeError(f"the agent has refused the checkpoint with {response.status}: {text.strip()}")
    return response.status == 204
