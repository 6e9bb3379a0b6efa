"""Shares a bounded number of connections among the calls of an AsyncClient in one event loop."""

import asyncio
import copy
import math
import socket
import ssl
import time
from collections import OrderedDict, deque
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from typing import Any, Generic, TypeVar

from ._answer import Answer, Temporary
from ._async_connection import Connection, within
from ._combiner import Combiner
from ._request import Endpoint, Request
from ._turns import Turns

# Together they take a fifth of the usual 1,024 open files, and a small part of what a producer admits.
# Each poll that is under way takes turns in the loop with a submission, so they are few.
_HELD, _POLLS, _CALLS = 128, 4, 64
_REPEATS = 32  # of the places for calls; the jobs of a full lane must not be ahead of new calls
_STARTS = 16  # calls that begin in one turn of the loop
_T = TypeVar("_T")


class Entrance:
    """Spreads calls that are made at once over several turns of the loop, so that other tasks run between them."""

    def __init__(self) -> None:
        self.entered = 0  # in this turn
        self.queue: deque[asyncio.Future[None]] = deque()

    async def enter(self) -> None:
        loop = asyncio.get_running_loop()
        if not self.entered:
            loop.call_soon(self._next_turn)
        if self.entered < _STARTS:
            self.entered += 1
        else:
            self.queue.append(turn := loop.create_future())
            await turn

    def _next_turn(self) -> None:
        self.entered = 0
        while self.queue and self.entered < _STARTS:
            if not (turn := self.queue.popleft()).cancelled():
                turn.set_result(None)
                self.entered += 1
        if self.entered:
            self.entered = _STARTS  # a new call must not overtake those that have yet to wake up
            asyncio.get_running_loop().call_soon(self._next_turn)


class Places:
    """Gives out a number of places, in the order of the claims."""

    def __init__(self, count: int) -> None:
        self.free = count
        self.queue: OrderedDict[asyncio.Future[bool], None] = OrderedDict()
        self.answered = -math.inf  # when a request in one of the places last got an answer

    @contextmanager
    def claim(self) -> Iterator["asyncio.Future[bool]"]:
        """The future tells whether the claim is granted. Await it only with asyncio.wait, which does not cancel it."""
        place: asyncio.Future[bool] = asyncio.get_running_loop().create_future()
        self.queue[place] = None
        try:
            self._grant()
            yield place
        finally:
            if not place.done():
                del self.queue[place]
            elif place.result():
                self.free += 1
                self._grant()

    def dismiss(self) -> None:
        while self.queue:
            self.queue.popitem(last=False)[0].set_result(False)

    def _grant(self) -> None:
        while self.free and self.queue:
            self.free -= 1
            self.queue.popitem(last=False)[0].set_result(True)


class Pool:
    """Requests for results have places of their own, so that no other call waits behind them.

    A call of result with one of the seats has its requests held by the producer. The others poll until they get a seat.
    """

    def __init__(self, endpoint: Endpoint) -> None:
        self.endpoint = endpoint
        self.seats, self.held, self.polls, self.calls = Places(_HELD), Places(_HELD), Places(_POLLS), Places(_CALLS)
        self.repeats = Places(_REPEATS)
        self.new_results, self.new_calls = Entrance(), Entrance()
        self.combiner = Combiner(lambda request: self.send(request, self.calls), _CALLS)
        self.turns = Turns()
        self.idle: list[Connection] = []
        self.token, self.route = _Blocking(endpoint.current_token), _Blocking(lambda: _find_route(endpoint))

    async def send(self, request: Request, places: Places) -> Answer:
        if not request.repeated:
            return await self._send(request, places)
        with self.repeats.claim() as place:
            await _granted(place, request)
            return await self._send(request, places)

    async def _send(self, request: Request, places: Places) -> Answer:
        with places.claim() as place:
            await _granted(place, request)
            began = time.monotonic()
            request.begin(self.endpoint.timeout)
            try:
                token = self.endpoint.token if self.endpoint.token_file is None else await within(request, self.token.call())
                connection = self.idle.pop() if self.idle else Connection(self.endpoint, self.route.call)
                answer = await connection.exchange(request, token)
            except OSError as error:
                if request.found_silence(error):
                    self._close_idle()
                    if places.answered < began:  # or each request in the queue would wait for its own time-out, in turn
                        places.dismiss()
                        if places is self.calls:
                            self.repeats.dismiss()
                            self.combiner.dismiss()
                raise
            places.answered = time.monotonic()
            if connection.is_open():
                self.idle.append(connection)
            return answer

    async def close(self) -> None:
        self._close_idle()
        self.token.close()
        self.route.close()
        await asyncio.sleep(0)  # a transport closes its socket in the loop's next turn

    def _close_idle(self) -> None:
        while self.idle:
            self.idle.pop().abort()


async def _granted(place: "asyncio.Future[bool]", request: Request) -> None:
    while not place.done():
        await asyncio.wait([place], timeout=None if request.limit == math.inf else request.left())
    if not place.result():
        raise Temporary(TimeoutError("timed out"))


def _find_route(endpoint: Endpoint) -> tuple[list[Any], ssl.SSLContext | None]:
    return socket.getaddrinfo(*endpoint.address, type=socket.SOCK_STREAM), endpoint.tls()


class _Blocking(Generic[_T]):
    """Calls a blocking function in a thread of its own, because the application may have filled the loop's executor.

    Callers share the call that is under way.
    """

    def __init__(self, function: Callable[[], _T]) -> None:
        self.function = function
        self.thread: ThreadPoolExecutor | None = None
        self.running: asyncio.Future[_T] | None = None

    async def call(self) -> _T:
        self.thread = self.thread or ThreadPoolExecutor(1, "workpull")
        if not (shared := self.running) or shared.done():
            self.running = shared = asyncio.get_running_loop().run_in_executor(self.thread, self.function)
            shared.add_done_callback(lambda done: done.cancelled() or done.exception())  # all callers may be gone
        await asyncio.wait([shared])  # which does not cancel it
        if error := shared.exception():
            raise copy.copy(error)  # each caller adds its own job's id
        return shared.result()

    def close(self) -> None:
        if self.thread:
            self.thread.shutdown(wait=False)
            self.thread = None
