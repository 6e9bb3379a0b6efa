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
from typing import Any, TypeVar, cast

from ._answer import Answer, by_name
from ._connection import READ_SIZE, connect, watched
from ._request import CONNECT_TIMEOUT, MAX_ANSWER, MAX_IDLE, Endpoint, Request, check_size

_JUST_USED = 0.005  # seconds; a server is no more likely to close a connection in this time than while a request is on its way
_MAX_HEADS = 16
_T = TypeVar("_T")


class Transport:
    """Sends requests, and keeps their connections. It has no lock, which a fork could copy while it is held."""

    def __init__(self, endpoint: Endpoint) -> None:
        self.endpoint = endpoint
        self.idle: deque[tuple[socket.socket, int, float]] = deque()  # with the process and the time of the last use
        # What http.client has made of recent heads: the status, the headers and the body's length. Parsing a head is a third of
        # the work of a call, and a producer's heads repeat until their Date changes.
        self.heads: dict[bytes, tuple[int, dict[str, str], int]] = {}

    def send(self, request: Request) -> Answer:
        fields, secrets = self.endpoint.fields(request, self.endpoint.current_token())
        head = f"{request.method} {self.endpoint.prefix}{request.path} HTTP/1.1\r\n"
        head += "".join([f"{name}: {value}\r\n" for name, value in fields.items()]) + "\r\n"
        pieces = [head.encode() + request.body] if len(request.body) <= READ_SIZE else [head.encode(), request.body]
        sock = None if request.fresh else self.take()
        request.reused = sock is not None
        request.begin(self.endpoint.timeout)
        try:
            return _Exchange(sock, request).run(self, pieces, secrets)
        except OSError as error:
            if request.found_silence(error):
                self.close()
            raise

    def take(self) -> socket.socket | None:
        """Return an idle connection of this process that is still open."""
        while self.idle:
            try:
                sock, pid, used = self.idle.popleft()
            except IndexError:  # another thread was faster
                break
            if pid == os.getpid() and (idle := time.monotonic() - used) < MAX_IDLE and (idle < _JUST_USED or _is_quiet(sock)):
                return sock
            sock.close()
        return None

    def close(self) -> None:
        while sock := self.take():
            sock.close()


def _is_quiet(sock: socket.socket) -> bool:
    try:
        sock.setblocking(False)
        sock.recv(1)
    except OSError as error:
        return isinstance(error, (BlockingIOError, ssl.SSLWantReadError))
    return False


class _Exchange:
    """One request with a deadline. HTTPConnection bounds only each read, so a slow answer could outlast any limit."""

    def __init__(self, sock: socket.socket | None, request: Request) -> None:
        self.sock, self.request = sock, request

    def run(self, transport: Transport, pieces: list[bytes], secrets: list[str]) -> Answer:
        try:
            if not self.sock:
                self.sock = connect(*transport.endpoint.address, self.request.left(CONNECT_TIMEOUT))
                if context := transport.endpoint.tls():
                    self.sock = secure = context.wrap_socket(
                        self.sock, server_hostname=transport.endpoint.address[0], do_handshake_on_connect=False)
                    self.wait(lambda _: secure.do_handshake(), CONNECT_TIMEOUT)
            is_sent = self.write(pieces)
            answer, stays_open = self.read(transport.heads, secrets)
            if is_sent and stays_open:
                transport.idle.append((self.sock, os.getpid(), time.monotonic()))
                self.sock = None
            return answer
        finally:
            if self.sock:
                self.sock.close()

    def write(self, pieces: list[bytes]) -> bool:
        try:
            for unsent in map(memoryview, pieces):
                while unsent:
                    unsent = unsent[self.wait(lambda sock: sock.send(unsent)):]
        except (ConnectionError, ssl.SSLEOFError):  # an early answer, such as 413, may still be readable
            return False
        return True

    def read(self, heads: dict[bytes, tuple[int, dict[str, str], int]], secrets: list[str]) -> tuple[Answer, bool]:
        """Return the answer, and whether the connection can serve another request."""
        first = self.receive(READ_SIZE)
        head, end, rest = first.partition(b"\r\n\r\n")
        if end and (known := heads.get(head)) and known[2] == len(rest):
            return Answer(known[0], known[1], rest, secrets), True
        with http.client.HTTPResponse(cast(socket.socket, _Reader(first, self.receive))) as response:
            response.begin()
            check_size(response.length or 0)
            check_size(len(body := response.read(MAX_ANSWER + 1)))
        if response.length:
            raise http.client.IncompleteRead(b"")
        headers, stays_open = by_name(response.headers.items()), not response.will_close and response.status >= 200
        if end and stays_open and rest == body and self.request.received == len(first):  # so the head alone tells where the answer ends
            if len(heads) >= _MAX_HEADS:
                heads.clear()
            heads[head] = response.status, headers, len(body)
        return Answer(response.status, headers, body, secrets), stays_open

    def receive(self, most: int) -> bytes:
        data = self.wait(lambda sock: sock.recv(most))
        self.request.received += len(data)
        return data

    def wait(self, operation: Callable[[socket.socket], _T], most: float = math.inf) -> _T:
        assert self.sock
        return watched(self.sock, operation, self.request.left(most))


class _Reader(io.RawIOBase):
    """Gives HTTPResponse the bytes that have arrived, and then the further ones."""

    def __init__(self, first: bytes, receive: Callable[[int], bytes]) -> None:
        self.first, self.receive = io.BytesIO(first), receive

    def makefile(self, mode: str) -> io.BufferedReader:  # all that HTTPResponse needs of a socket
        return io.BufferedReader(self)

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        if count := self.first.readinto(buffer):
            return count
        data = self.receive(min(len(buffer), READ_SIZE))
        buffer[:len(data)] = data
        return len(data)
