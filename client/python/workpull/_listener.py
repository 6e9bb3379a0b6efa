"""Opens the port on which the agent sends jobs."""

from __future__ import annotations

import os
import socket
from collections.abc import Iterable
from contextlib import suppress

from . import _claim
from ._handler_http import Connection


def listen(slots: int) -> socket.socket:
    _allow_connections(slots)
    own_port = _claim.make()
    variable = "WORKPULL_SERVE_PORT" if own_port else "PORT"
    port = os.environ.get(variable, "")
    if not (port.isdecimal() and 0 < int(port) < 65536):
        raise RuntimeError(f'the variable {variable} is "{port}"; wanted a port, which a pool with `worker: {{handler: {{http: {{}}}}}}` '
                           "sets. On your machine, start this program with `kubectl workpull dev -- python3 worker.py`")
    try:
        listener = socket.create_server(("127.0.0.1", int(port)), backlog=socket.SOMAXCONN)
    except OSError as error:
        wanted = "that port left to serve" if own_port else "no other server on PORT, such as one for health checks"
        raise RuntimeError(f"cannot listen on port {port}: {os.strerror(error.errno or 0)}; wanted {wanted}, "
                           'and with multiprocessing, serve under `if __name__ == "__main__":`') from None
    listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)  # connections inherit it
    return listener


def close_in_child(listener: socket.socket, connections: Iterable[Connection]) -> None:
    """With the sockets, a forked child would hide a crash of its parent."""
    sockets = [listener, *(connection.transport.get_extra_info("socket") for connection in connections)]
    with open(os.devnull) as null:
        for number in {each.fileno() for each in sockets} - {-1}:
            os.dup2(null.fileno(), number, inheritable=False)  # the socket's object still closes that number


def _allow_connections(slots: int) -> None:
    """Each slot has a connection, and many systems allow a process only 1,024 files unless it asks for more."""
    import resource  # Windows lacks it

    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    if 0 <= soft < 4 * slots:
        with suppress(OSError, ValueError):
            resource.setrlimit(resource.RLIMIT_NOFILE, (soft + 2 * slots if hard < 0 else min(hard, soft + 2 * slots), hard))
