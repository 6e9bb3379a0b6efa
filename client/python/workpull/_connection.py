"""Connections that fail within seconds when their peer is lost."""

import itertools
import os
import selectors
import socket
import struct
import sys
import time
from collections.abc import Callable
from contextlib import ExitStack, suppress
from typing import TypeVar

INTERVAL = 1  # seconds between two attempts to connect, and between two looks at a connection
READ_SIZE = 120 << 10  # bytes; glibc would map and unmap a larger buffer for each read
_PEER_SILENCE = 4000  # milliseconds
# These find a lost peer after 2 s + 3 * 1 s, but only while all sent bytes are acknowledged. TCP_KEEPALIVE is the name on macOS.
_TCP_OPTIONS = {"TCP_NODELAY": 1, "TCP_KEEPIDLE": 2, "TCP_KEEPALIVE": 2, "TCP_KEEPINTVL": 1, "TCP_KEEPCNT": 3}
_TCP_INFO = struct.Struct("2xBB52xI")  # Linux's tcpi_retransmits, tcpi_probes and tcpi_last_ack_recv
_T = TypeVar("_T")


def connect(host: str, port: int, timeout: float) -> socket.socket:
    """Begin an attempt each second, with the host's addresses in turn, and return the first that succeeds.

    A Service chooses a pod for each attempt, so only a new one reaches the successor of a lost pod.
    The earlier ones go on, because the network may just be slow.
    """
    targets = socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)
    deadline = time.monotonic() + timeout
    with selectors.DefaultSelector() as attempts, ExitStack() as sockets:
        for count, (family, kind, protocol, _, address) in enumerate(itertools.cycle(targets), 1):
            try:
                sock = sockets.enter_context(socket.socket(family, kind, protocol))
                configure(sock)
                with suppress(BlockingIOError):
                    sock.connect(address)
                attempts.register(sock, selectors.EVENT_WRITE, sock)
            except OSError:
                if count < len(targets):
                    continue
                if not attempts.get_map():
                    raise
            for key, _ in attempts.select(min(INTERVAL, deadline - time.monotonic())):
                attempts.unregister(sock := key.data)
                if not (code := sock.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)):
                    return socket.socket(fileno=sock.detach())
                sock.close()
                if count >= len(targets):
                    if not attempts.get_map():
                        raise OSError(code, os.strerror(code))
                    time.sleep(0.1)  # or refused attempts would follow each other without a pause
            if time.monotonic() >= deadline:
                break
    raise TimeoutError("timed out")


def configure(sock: socket.socket) -> None:
    sock.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    for name, value in _TCP_OPTIONS.items():
        with suppress(AttributeError, OSError):  # not every system has each option
            sock.setsockopt(socket.IPPROTO_TCP, getattr(socket, name), value)
    sock.setblocking(False)


def limit_reads(transport: object) -> None:
    """Make a transport of asyncio read READ_SIZE at a time. Those of other loops have no such attribute, and keep their buffers."""
    if hasattr(transport, "max_size"):
        transport.max_size = READ_SIZE


class Watch:
    """Takes a peer for lost if an acknowledgement is overdue at two looks in a row.

    TCP_USER_TIMEOUT would also end an upload that a busy producer leaves unread.
    """

    looks = 0

    def look(self, sock: socket.socket) -> None:
        """Raise TimeoutError if the peer is lost. Call it once in each INTERVAL."""
        self.looks = self.looks + 1 if _overdue(sock) else 0
        if self.looks == 2:
            sock.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))  # so that the kernel stops sending
            raise TimeoutError("timed out")


def watched(sock: socket.socket, operation: Callable[[socket.socket], _T], timeout: float) -> _T:
    """Wait for an operation. Raise TimeoutError also if the peer is lost."""
    deadline, watch = time.monotonic() + timeout, Watch()
    while (left := deadline - time.monotonic()) > 0:
        if sock.gettimeout() != (seconds := min(left, INTERVAL)):  # setting it is a system call
            sock.settimeout(seconds)
        try:
            return operation(sock)
        except TimeoutError as error:
            if error.errno:  # the kernel has ended the connection
                raise
        watch.look(sock)
    raise TimeoutError("timed out")


def _overdue(sock: socket.socket) -> bool:
    if sys.platform == "linux":
        with suppress(OSError, struct.error):
            retransmits, probes, silence = _TCP_INFO.unpack(sock.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, _TCP_INFO.size))
            return bool((retransmits or probes) and silence >= _PEER_SILENCE)
    return False
