"""One connection of an AsyncClient. aiohttp speaks HTTP on it, and it notices a lost peer as those of Client do."""

import asyncio
import errno
import http.client
import itertools
import math
import socket
import ssl
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Coroutine
from contextlib import suppress
from typing import Any, TypeVar

import aiohttp
from aiohttp.client_proto import ResponseHandler
from aiohttp.http import HttpProcessingError
from yarl import URL

from ._answer import Answer, by_name
from ._connection import INTERVAL, Watch, configure, limit_reads
from ._request import CONNECT_TIMEOUT, MAX_IDLE, Endpoint, Request, check_size

_ATTEMPTS = 3  # sockets of a connection that is being opened; all connections together stay below 1,024 files
_PIECE = 256 << 10  # bytes that are copied and encrypted in one turn of the loop
_T = TypeVar("_T")
_SESSION: dict[str, Any] = {
    "connector_owner": False, "timeout": aiohttp.ClientTimeout(total=None), "auto_decompress": False,
    "skip_auto_headers": ("Accept", "Content-Type"),
}
if not aiohttp.__version__.startswith("3.8."):  # which has a fixed limit of 8 KiB
    _SESSION["max_field_size"] = 64 << 10  # bytes of a header, as for Client


class _NotConnected(Exception):
    """Carries the error of an attempt to connect through aiohttp, which would replace it."""


class Connection(aiohttp.BaseConnector):
    """A connector with at most one socket, so that the socket of each request is known."""

    def __init__(self, endpoint: Endpoint, route: Callable[[], Awaitable[tuple[list[Any], ssl.SSLContext | None]]]) -> None:
        super().__init__(keepalive_timeout=MAX_IDLE)
        self.endpoint, self.route = endpoint, route
        self.transport: asyncio.Transport | None = None
        self.sock: socket.socket | None = None
        self.request: Request | None = None
        self.opening_ends = math.inf  # the monotonic deadline of TCP's or TLS's handshake
        self.unsent = 0  # bytes of the body
        self.timer: asyncio.TimerHandle | None = None  # for the next look at a request
        self.timed_out = False
        self.session = aiohttp.ClientSession(connector=self, cookie_jar=aiohttp.DummyCookieJar(), **_SESSION)

    def __del__(self, *_: object) -> None:
        """The pool closes the socket, so aiohttp has nothing to warn of."""

    @property
    def closed(self) -> bool:
        """A session warns at its end unless its connector is closed. Between two requests, it holds nothing."""
        return self.request is None

    def is_open(self) -> bool:
        return self.transport is not None and not self.transport.is_closing()

    def abort(self) -> None:
        """Close at once. aiohttp would wait until a peer that may be lost has read everything."""
        if self.transport:
            with suppress(AttributeError):  # Python 3.11 raises it for a TLS transport that is closed already
                self.transport.abort()
        self.transport = self.sock = None

    async def exchange(self, request: Request, token: str | None) -> Answer:
        """Make a request, until its time is over or its peer is lost. The connection stays open only after an answer."""
        if request.fresh:
            self.abort()
        self.request, request.reused, self.timed_out = request, self.is_open(), False
        try:
            self._watch(request, Watch())
            return await self._exchange(request, token)
        except BaseException:
            self.abort()
            raise
        finally:
            self.request = None
            if self.timer:
                self.timer.cancel()

    def _watch(self, request: Request, watch: Watch) -> None:
        def look() -> None:
            try:
                if self.sock:
                    watch.look(self.sock)
                self._watch(request, watch)
            except TimeoutError:
                self.timed_out = True
                self.abort()  # which ends aiohttp's wait

        self.timer = asyncio.get_running_loop().call_later(request.left(INTERVAL), look)

    async def _exchange(self, request: Request, token: str | None) -> Answer:
        fields, secrets = self.endpoint.fields(request, token)
        url = URL(f"{self.endpoint.scheme}://{self.endpoint.host}{self.endpoint.prefix}{request.path}", encoded=True)
        data = self._pieces(request.body) if len(request.body) > _PIECE else request.body or None
        try:
            async with self.session.request(request.method, url, data=data, headers=fields, allow_redirects=False) as response:
                body = await _read(response, request)
        except _NotConnected as failed:
            raise failed.args[0] from None
        except (OSError, aiohttp.ClientError, HttpProcessingError) as error:  # aiohttp's texts have the URL, which may be a secret
            if self.timed_out or getattr(error, "errno", None) == errno.ETIMEDOUT:
                raise TimeoutError("timed out") from None
            raise ConnectionError("the connection was lost") if isinstance(error, OSError) else http.client.HTTPException() from None
        if self.timed_out:  # an answer without a length seems to end with its connection
            raise TimeoutError("timed out")
        if self.unsent or not self.is_open():  # after an early answer, such as 413
            self.abort()
        headers = [(name.decode("latin-1"), value.decode("latin-1")) for name, value in response.raw_headers]
        return Answer(response.status, by_name(headers), body, secrets)

    def _pieces(self, body: bytes) -> AsyncIterator[bytes]:
        async def pieces() -> AsyncIterator[bytes]:
            for start in range(0, len(body), _PIECE):
                piece = body[start:start + _PIECE]
                self.unsent -= len(piece)
                yield piece
                await asyncio.sleep(0)  # a fast peer never fills the socket's buffer

        self.unsent = len(body)
        return pieces()

    async def _create_connection(self, *_: object, **__: object) -> ResponseHandler:
        """aiohttp documents this method as the one that a connector overrides."""
        assert self.request
        self.abort()
        self.request.reused = False
        try:
            self.opening_ends = math.inf
            protocol = await within(self.request, self._open(), lambda: -math.inf if self.timed_out else self.opening_ends)
            if self.timed_out:  # just as the connection opened, and nothing watches the request any more
                raise TimeoutError("timed out")
            return protocol
        except OSError as error:
            raise _NotConnected(error) from None

    async def _open(self) -> ResponseHandler:
        loop = asyncio.get_running_loop()
        targets, context = await self.route()
        self.opening_ends = time.monotonic() + CONNECT_TIMEOUT
        self.sock = await _connect(targets)
        self.opening_ends = time.monotonic() + CONNECT_TIMEOUT
        transport, protocol = await loop.create_connection(
            lambda: ResponseHandler(loop), sock=self.sock, ssl=context, server_hostname=self.endpoint.address[0] if context else None)
        limit_reads(transport)
        self.transport, self.sock = transport, transport.get_extra_info("socket")
        return protocol


async def within(request: Request, work: Coroutine[Any, Any, _T], ends: Callable[[], float] = lambda: math.inf) -> _T:
    """Await work until a request's time is over, or until a monotonic time that may change. asyncio.wait_for can lose a cancellation."""
    task = asyncio.create_task(work)
    task.add_done_callback(lambda done: done.cancelled() or done.exception())  # the caller may be gone
    try:
        while not (await asyncio.wait([task], timeout=request.left(min(INTERVAL, ends() - time.monotonic()))))[0]:
            pass
    except BaseException:
        if task.cancel():
            await asyncio.wait([task], timeout=INTERVAL)
        raise
    return task.result()


async def _read(response: aiohttp.ClientResponse, request: Request) -> bytes:
    request.received = 1  # for the head
    length = response.headers.get("Content-Length", "")
    check_size(int(length) if length.isdecimal() else 0)
    pieces, size = [], 0
    while piece := await response.content.readany():
        check_size(size := size + len(piece))
        pieces.append(piece)
        request.received += len(piece)
    return b"".join(pieces)


async def _connect(targets: list[Any]) -> socket.socket:
    """Connect as _connection.connect does. Only the first attempt and the newest ones go on."""
    attempts: list[asyncio.Task[socket.socket]] = []
    try:
        for count, target in enumerate(itertools.cycle(targets), 1):
            if len(attempts) == _ATTEMPTS:
                _abandon(attempts.pop(1))
            attempts.append(asyncio.create_task(_attempt(*target)))
            for ended in (await asyncio.wait(attempts, timeout=INTERVAL, return_when=asyncio.FIRST_COMPLETED))[0]:
                attempts.remove(ended)
                if not ended.exception() or count >= len(targets) and not attempts:
                    return ended.result()
                if count >= len(targets):
                    await asyncio.sleep(0.1)  # or refused attempts would follow each other without a pause
        raise OSError("the host has no address")
    finally:
        for attempt in attempts:
            _abandon(attempt)


async def _attempt(family: int, kind: int, protocol: int, _: str, address: Any) -> socket.socket:
    sock = socket.socket(family, kind, protocol)
    try:
        configure(sock)
        await asyncio.get_running_loop().sock_connect(sock, address)
    except BaseException:
        sock.close()
        raise
    return sock


def _abandon(attempt: "asyncio.Task[socket.socket]") -> None:
    def close(_: object) -> None:
        if not attempt.cancelled() and not attempt.exception():
            attempt.result().close()

    attempt.cancel()
    attempt.add_done_callback(close)
