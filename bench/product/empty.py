"""The least that a Python handler can do: one thread confirms each job without a body."""

import os
import socket

with socket.create_server(("127.0.0.1", int(os.environ["PORT"])), backlog=128) as server:
    while True:
        connection, _ = server.accept()
        with connection, connection.makefile("rb") as request:
            if any(line == b"\r\n" for line in request):
                connection.sendall(b"HTTP/1.1 204 No Content\r\n\r\n")
