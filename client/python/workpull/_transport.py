"""Sends the requests of Client, with blocking sockets."""

import http.client
import io
import math
import os
import socket
import ssl
import time
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from typing import Any, TypeVar, cast

from ._answer import Answer
from ._connection import connect, watched
from ._request import CONNECT_TIMEOUT, MAX_ANSWER, MAX_IDLE, Endpoint, Request, check_size

_T = TypeVar("_T")


class Transport:
    """Sends requests, and keeps their connections. It has no lock, which a fork could copy while it is held."""

    def __init__(self, endpoint: Endpoint) -> None:
        self.endpoint = endpoint
        self.idle: deque[tuple[socket.socket, int, float]] = deque()  # with the process and the time of the last use

    def send(self, request: Request) -> Answer:
        fields, secrets = self.endpoint.fields(request, self.endpoint.current_token())
        head = f"{request.method} {self.endpoint.prefix}{request.path} HTTP/1.1\r\n"
        head += "".join(f"{name}: {value}\r\n" for name, value in fields.items())
        sock = None if request.fresh else self.take()
        request.reused = sock is not None
        request.begin(self.endpoint.timeout)
        try:
            with _Exchange(sock, request) as exchange:
                return exchange.run(self, head.encode() + b"\r\n" + request.body, secrets)
        except OSError as error:
            if request.found_silence(error):
                self.close()
            raise

    def take(self) -> socket.socket | None:
        """Return an idle connection of this process that is still open."""
        with suppress(IndexError):
            while True:
                sock, pid, used = self.idle.popleft()
                if pid == os.getpid() and time.monotonic() - used < MAX_IDLE:
                    try:
                        sock.setblocking(False)
                        sock.recv(1)
                    except OSError as error:
                        if isinstance(error, (BlockingIOError, ssl.SSLWantReadError)):
                            return sock
                sock.close()
        return None

    def close(self) -> None:
        while sock := self.take():
            sock.close()


class _Exchange(io.RawIOBase):
    """One request with a deadline. HTTPConnection bounds only each read, so a slow answer could outlast any limit."""

    def __init__(self, sock: socket.socket | None, request: Request) -> None:
        self.sock, self.request = sock, request

    def run(self, transport: Transport, message: bytes, secrets: list[str]) -> Answer:
        try:
            if not self.sock:
                self.sock = connect(*transport.endpoint.address, self.request.left(CONNECT_TIMEOUT))
                if context := transport.endpoint.tls():
                    self.sock = secure = context.wrap_socket(
                        self.sock, server_hostname=transport.endpoint.address[0], do_handshake_on_connect=False)
                    self.wait(lambda _: secure.do_handshake(), CONNECT_TIMEOUT)
            unsent = memoryview(message)
            with suppress(ConnectionError, ssl.SSLEOFError):  # an early answer, such as 413, may still be readable
                while unsent:
                    unsent = unsent[self.wait(lambda sock: sock.send(unsent)):]
            with http.client.HTTPResponse(cast(socket.socket, self)) as response:
                response.begin()
                check_size(response.length or 0)
                check_size(len(body := response.read(MAX_ANSWER + 1)))
            if response.length:
                raise http.client.IncompleteRead(b"")
            if not response.will_close and not unsent and response.status >= 200:
                transport.idle.append((self.sock, os.getpid(), time.monotonic()))
                self.sock = None
            return Answer(response.status, response.headers.items(), body, secrets)
        finally:
            if self.sock:
                self.sock.close()

    def wait(self, operation: Callable[[socket.socket], _T], most: float = math.inf) -> _T:
        assert self.sock
        return watched(self.sock, operation, self.request.left(most))

    def makefile(self, mode: str) -> io.BufferedReader:  # all that HTTPResponse needs of a socket
        return io.BufferedReader(self)

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        count = self.wait(lambda sock: sock.recv_into(buffer))
        self.request.received += count
        return count
