"""The part of HTTP that the agent speaks. http.server cannot watch a connection while its request runs."""

from __future__ import annotations

import asyncio
import json
from datetime import datetime
from functools import partial
from http import HTTPStatus
from typing import Protocol, cast

from ._connection import limit_reads
from ._handler import BROKEN, Answer, RunningJob
from ._handler_log import LogBuffer
from ._handler_progress import ProgressBuffer

_MAX_HEAD, _MAX_BODY = 1 << 20, 64 << 20  # bytes; both are above what a producer accepts
_PREFIX = "workpull-header-"
_OFFER = "Keep-Alive: workpull\r\n"  # an idle connection stays open until the server ends, and a close stops a job
_INFORMATION = b"HTTP/1.1 102 Processing\r\n%s: %s\r\n\r\n"
_STATUS_LINES = {status.value: f"HTTP/1.1 {status.value} {status.phrase}\r\n" for status in HTTPStatus}
_STATUS_LINES[BROKEN] = f"{_STATUS_LINES[500]}Workpull-Broken: true\r\n"


class Owner(Protocol):
    """Is told what happens on connections."""

    def opened(self, connection: Connection) -> None: ...
    def received(self, connection: Connection, job: RunningJob) -> None: ...
    def canceled(self, connection: Connection) -> None: ...
    def closed(self, connection: Connection) -> None: ...


class Connection(asyncio.Protocol):
    """Carries one job at a time. It stays open until the answer, because the agent keeps the job's slot that long."""

    transport: asyncio.Transport

    def __init__(self, owner: Owner) -> None:
        self._owner = owner
        self._buffer = bytearray()
        self._head: _Head | None = None  # of the request whose body is arriving
        self._busy = self._last = False
        self._answers = 0
        self._logging: tuple[RunningJob, LogBuffer] | None = None

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self.transport = cast(asyncio.Transport, transport)
        self._loop = asyncio.get_running_loop()
        limit_reads(transport)
        self._owner.opened(self)

    def data_received(self, data: bytes) -> None:
        if self._busy:  # the agent sends nothing before the answer
            self._last = True
            return
        self._buffer += data
        try:
            self._head = self._head or _Head.take(self._buffer)
        except ValueError as error:
            self._last = True
            return self.answer(Answer(400, str(error).encode()))
        if not self._head or len(self._buffer) < self._head.length:
            return
        head, body = self._head, bytes(self._buffer)
        self._head, self._busy = None, True
        self._last |= head.last or len(body) > head.length
        self._buffer.clear()
        if head.method == "POST":
            job = head.job(body[:head.length])
            if not self._answers:  # the agent may not know this server yet
                self.transport.write(f"HTTP/1.1 102 Processing\r\n{_OFFER}\r\n".encode())
            if "workpull-progress-url" in head.fields:  # an earlier agent would fail the job after 1 MiB of reports
                job._progress_url = head.fields["workpull-progress-url"]
                job._send_progress = ProgressBuffer(self._loop, partial(self._inform, b"Workpull-Progress", self._answers)).put
                self._logging = job, (log := LogBuffer(self._loop, job, partial(self._inform, b"Workpull-Log", self._answers)))
                job._keep_log = log.put
            self._owner.received(self, job)
        else:  # a readyPath, or a probe
            self.answer(Answer(200 if head.method in ("GET", "HEAD") else 405))

    def eof_received(self) -> bool:
        self._last = True
        self._owner.canceled(self)
        return self._busy

    def connection_lost(self, _: Exception | None) -> None:
        self._owner.canceled(self)
        self._owner.closed(self)

    def _inform(self, header: bytes, answers: int, report: bytes) -> bool:
        """Send a report unless its job, which came after so many answers, has ended. Return False while the agent does not read."""
        if answers == self._answers and not self.transport.is_closing():
            if self.transport.get_write_buffer_size():
                return False
            if report:
                self.transport.write(_INFORMATION % (header, report))
        return True

    def _end_log(self, failed: bool) -> None:
        if self._logging:
            (job, log), self._logging = self._logging, None
            job._keep_log = None
            if failed and (text := log.take()) and not self.transport.is_closing():
                self.transport.write(_INFORMATION % (b"Workpull-Log", text))
            log.clear()

    def answer(self, answer: Answer, uninterrupted: bool = False) -> None:
        self._busy = False
        self._answers += 1
        self._end_log(failed=answer.status != 200 or not uninterrupted)
        if self.transport.is_closing():
            return
        head = f"{_STATUS_LINES[answer.status]}{_OFFER}Content-Length: {len(answer.body)}\r\n"
        if answer.content_type:
            head += f"Content-Type: {answer.content_type}\r\n"
        if answer.retry_after:
            head += f"Retry-After: {answer.retry_after}\r\n"
        if answer.result_error:
            head += f"Workpull-Result-Error: {answer.result_error}\r\n"
        if answer.drop:
            head += f"Workpull-Drop: {answer.drop}\r\n"
        if uninterrupted:
            head += "Workpull-Uninterrupted: true\r\n"
        if self._last:
            head += "Connection: close\r\n"
        self.transport.write(head.encode() + b"\r\n" + answer.body)
        if self._last:
            self.transport.close()

    def is_idle(self) -> bool:
        """Whether the last answer is sent in full, and another request may come."""
        return not (self._busy or self.transport.is_closing() or self.transport.get_write_buffer_size())

    def close_when_idle(self) -> None:
        self._last = True
        if not self._busy:
            self.transport.close()


def _time(text: str) -> datetime | None:
    try:
        return datetime.fromisoformat(text.replace("Z", "+00:00"))
    except ValueError:
        return None


class _Head:
    """The request line and the headers."""

    def __init__(self, text: str) -> None:
        first, *lines = text.split("\r\n")
        self.method = first.partition(" ")[0]
        self.fields = {}
        for line in lines:
            name, _, value = line.partition(":")
            self.fields[name.lower()] = value.strip(" \t")
        self.last = not first.endswith(" HTTP/1.1") or self.fields.get("connection", "").lower() == "close"
        length, attempt = self.fields.get("content-length", "0"), self.fields.get("workpull-attempt", "1")
        if "transfer-encoding" in self.fields or not length.isdecimal() or int(length) > _MAX_BODY:
            raise ValueError("the body's length is invalid; wanted a Content-Length of at most 64 MiB")
        if not attempt.isdecimal():
            raise ValueError("Workpull-Attempt is invalid; wanted a number")
        self.length, self.attempt = int(length), int(attempt)

    @classmethod
    def take(cls, buffer: bytearray) -> _Head | None:
        """Remove a complete head from the buffer."""
        end = buffer.find(b"\r\n\r\n", 0, _MAX_HEAD)
        if end < 0:
            if len(buffer) >= _MAX_HEAD:
                raise ValueError("the headers are too large; wanted at most 1 MiB")
            return None
        text = buffer[:end].decode(errors="replace")
        del buffer[:end + 4]
        return cls(text)

    def job(self, body: bytes) -> RunningJob:
        fields = self.fields
        job = RunningJob(
            id=fields.get("workpull-id", ""), attempt=self.attempt, token=fields.get("workpull-token", ""),
            content_type=fields.get("content-type", ""), body=body, last_attempt=fields.get("workpull-last-attempt") == "true",
            after=fields.get("workpull-after", ""), tag=fields.get("workpull-tag", ""), group=fields.get("workpull-group", ""),
            submitted=_time(fields.get("workpull-submitted", "")),
            checkpoint=json.loads(fields["workpull-checkpoint"]) if "workpull-checkpoint" in fields else None,
            headers={name[len(_PREFIX):]: value for name, value in fields.items() if name.startswith(_PREFIX)},
            trace={name: fields[name] for name in ("traceparent", "tracestate") if name in fields})
        if (timeout_at := fields.get("workpull-timeout-at", "")).isdecimal():
            job._timeout_at = float(timeout_at) / 1000
        return job
