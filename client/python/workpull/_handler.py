"""What a handler gets, and what its return value or exception means."""

from __future__ import annotations

import dataclasses
import json
import logging
import math
import re
import sys
import threading
from collections.abc import Callable
from contextlib import suppress
from contextvars import ContextVar
from datetime import datetime, timedelta, timezone
from time import monotonic
from typing import Any, NamedTuple, SupportsFloat

from . import _json, _location
from ._mask import mask, mask_record, members
from ._types import Result

_log = logging.getLogger("workpull")
_log.addFilter(mask_record)

_MAX_REASON = 4000  # characters; the agent keeps 1 KiB
_MAX_CAUSES = 4
_MAX_CHECKPOINT = 4096  # bytes
_MAX_SNOOZE = 10**9  # seconds; the agent warns of more than a day

DEAD, SNOOZED, UNAVAILABLE = 422, 429, 503
BROKEN = 590  # is sent as 500 with a header

# After these errors, every further call of CUDA in the process fails.
_STICKY = re.compile(r"(?is)cuda.{0,200}?(device-side assert|illegal (memory access|instruction)|misaligned address|"
                     r"unspecified launch failure|uncorrectable (ECC|NVLink)|invalid program counter|hardware stack error)|"
                     r"cuda_?error_?(assert|illegal_?(address|instruction)|misaligned_?address|launch_?fail|ecc_?uncorrectable)")


def due_time(id: str) -> datetime | None:
    """Read the time from an id such as digest@2027-03-01T01:00:00Z."""
    if match := re.fullmatch(r"(?a)[\w.:-]+@(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d+))?Z", id):
        with suppress(ValueError):
            return datetime.fromisoformat(f"{match[1]}.{match[2] or '':0<6.6}").replace(tzinfo=timezone.utc)
    return None


class Dead(Exception):
    """Raise it if the job can never succeed. The job is dead at once, with this text as its reason."""

    _workpull_status = DEAD


class Snooze(Exception):
    """Raise it to run the job again after a time from 1 s to 24 h. That spends no attempt."""

    _workpull_status = SNOOZED

    def __init__(self, seconds: float | timedelta) -> None:
        if isinstance(seconds, timedelta):
            seconds = seconds.total_seconds()
        if not isinstance(seconds, (int, float)) or math.isnan(seconds):
            raise TypeError(f"{type(self).__name__} got {seconds!r}; wanted seconds or a timedelta")
        super().__init__(seconds)
        self.seconds = seconds


class Unavailable(Snooze):
    """Like Snooze, for a cause that affects all jobs, such as a database that is down. The worker also takes no jobs for that time."""

    _workpull_status = UNAVAILABLE

    def __init__(self, seconds: float | timedelta = 5) -> None:
        super().__init__(seconds)


class Broken(Exception):
    """Raise it if this process can run no further job. The worker restarts once its other jobs have ended, and the job is retried."""

    _workpull_status = BROKEN


class Canceled(BaseException):
    """Interrupts a plain handler whose job is canceled, has timed out or moves. `except Exception` lets it pass."""


class Undecodable(Dead, ValueError):
    """The body is not what the handler wants."""


class Failure(Exception):
    """Fails the attempt with exactly this text, and without a traceback."""


class _Cancellation:
    """Like threading.Event, which takes longer to make than a short job takes to run."""

    _is_set = False

    def is_set(self) -> bool:
        return self._is_set

    def set(self) -> None:
        self._is_set = True
        self._event().set()

    def wait(self, seconds: float) -> bool:
        return self._event().wait(seconds)

    def _event(self) -> threading.Event:
        event: threading.Event = vars(self).get("event") or vars(self).setdefault("event", threading.Event())
        return event


@dataclasses.dataclass(kw_only=True, eq=False)
class RunningJob:
    """One run of a job. A test of a handler can make one, as in RunningJob(body=b"{}")."""

    id: str = ""  # the same in every run
    attempt: int = 1
    token: str = ""  # a later run has the greater one
    content_type: str = ""
    headers: dict[str, str] = dataclasses.field(default_factory=dict)  # as submitted, with names in lower case
    trace: dict[str, str] = dataclasses.field(default_factory=dict)  # traceparent and tracestate, if the client sent them
    body: bytes = dataclasses.field(default=b"", repr=False)
    last_attempt: bool = False  # a failure leaves the job no attempt
    after: str = ""  # the tag that the job has waited for
    tag: str = ""  # its own tag
    group: str = ""
    submitted: datetime | None = None  # when the producer received the job, or the due time of a periodic run
    checkpoint: Any = dataclasses.field(default=None, repr=False)  # what this or an earlier run has last saved

    def __post_init__(self) -> None:
        self._cancellation = _Cancellation()
        self._stops_itself = False
        self._learned = False  # the function has seen the cancellation, or was interrupted
        self._lost = False  # one of its processes or queries was ended
        self._in_doubt = False  # the end of another job has ended a process that may have worked for this one
        self._returned = False  # it has returned or raised, so nothing may interrupt what follows
        self._awaited: object = None  # the function's coroutine, if it runs in a task of its own
        self._task: object = None  # that of an async function
        self._timeout_at = math.inf  # a Unix time
        self._send_progress: Callable[[float, str], None] | None = None
        self._progress_url = ""
        self._moved = False  # it goes on at another worker
        self._keep_log: Callable[[str], None] | None = None  # while the attempt runs

    def __reduce__(self) -> tuple[Any, ...]:
        """A copy in another process has the fields. It is never canceled, and its progress is not sent."""
        return RunningJob, (), {field.name: getattr(self, field.name) for field in dataclasses.fields(self)}

    @property
    def kind(self) -> str:
        """The job's kind, which travels as the header "kind". It is empty if the job has none."""
        return self.headers.get("kind", "")

    @property
    def due(self) -> datetime | None:
        """The time in UTC for which this run of a periodic entry was due. It is None for other jobs."""
        return due_time(self.id)

    @property
    def text(self) -> str:
        """The body, decoded as UTF-8. Another body raises a ValueError, which makes the job dead."""
        try:
            return str(self.body, "utf-8").removeprefix("\ufeff")
        except ValueError as error:
            raise Undecodable(f"the body is not UTF-8: {error}") from None

    def json(self) -> Any:
        """Parse the body as JSON. Another body raises a ValueError, which makes the job dead."""
        return parse_body(self, float)

    @property
    def canceled(self) -> bool:
        """Whether the job is canceled or has timed out. A plain handler that has read this is not interrupted."""
        self._stops_itself = True
        return self._notice(self._cancellation.is_set())

    def _notice(self, canceled: bool) -> bool:
        self._learned |= canceled
        return canceled

    @property
    def _disturbed(self) -> bool:
        """Whether the function may have stopped early, so that its answer does not count."""
        return self._learned or self._lost

    def sleep(self, seconds: float) -> None:
        """Sleep in a plain handler. Unlike time.sleep in a thread, it raises Canceled at once."""
        before, self._stops_itself = self._stops_itself, True
        if self._notice(self._cancellation.wait(seconds)):
            raise Canceled
        self._stops_itself = before

    def log(self, *values: object) -> None:
        """Print values to stderr with the job's id. If the attempt fails, the history keeps the last 4 KiB, with secrets masked.

        The module logging needs no such call.
        """
        text = mask(" ".join(map(str, values)))
        if keep := self._keep_log:
            keep(text)
        with suppress(Exception):  # a broken log must not fail the job
            sys.stderr.write(with_job(text, self) + "\n")

    def save(self, value: object) -> None:
        """Store the job's position, as JSON of up to 4 KiB. A later run finds it in checkpoint. Call it after each durable step.

        If the worker's pod should leave, this raises Canceled. The job then goes on elsewhere, and uses no attempt.
        """
        text = json.dumps(value, ensure_ascii=False, allow_nan=False, separators=(",", ":")).encode()
        if len(text) > _MAX_CHECKPOINT:
            raise ValueError(f"the checkpoint has more than {_MAX_CHECKPOINT} bytes; wanted a position, or the address of larger state")
        object.__setattr__(self, "checkpoint", json.loads(text))
        if self._progress_url:
            from ._checkpoint import send  # it imports http.client, which most workers do not need

            self._moved |= not send(self._progress_url, text)
        if self._notice(self._moved):
            raise Canceled

    def set_progress(self, fraction: SupportsFloat, text: str = "") -> None:
        """Report how far the job has come, as a fraction from 0 to 1 and a text of up to 1 KiB.

        Clients see the latest report while the attempt runs. The call is cheap, and any thread may make it.
        A report with another fraction is ignored, and logged as a warning.
        """
        try:
            number = float(fraction)
        except Exception:  # the libraries of arrays have their own errors
            number = math.nan
        if not (0 <= number <= 1 and isinstance(text, str)):
            if _progress_warnings.due():
                _log.warning("job %r: the report of progress (%.40r, %.40r) is ignored; wanted a number from 0 to 1, "
                             "such as 0.5 for 50%%, and a string", self.id, fraction, text)
        elif self._send_progress:
            self._send_progress(number, text)


def with_job(text: str, job: RunningJob) -> str:
    """Name a job at the end of the first line, or inside a JSON object. Parsers of either kind go on working."""
    if text.startswith('{"') and text.endswith("}"):
        return f'{{"job":{json.dumps(job.id)},"attempt":{job.attempt},{text[1:]}'
    first, *rest = text.partition("\n")
    name = job.id if re.fullmatch(r'[^\s="\\]+', job.id) else json.dumps(job.id)
    return "".join([f"{first} job={name} attempt={job.attempt}", *rest])


def parse_body(job: RunningJob, parse_float: Callable[[str], float]) -> Any:
    text = job.text
    try:
        return json.loads(text, parse_float=None if parse_float is float else parse_float)  # None shares one decoder
    except (ValueError, RecursionError) as error:
        raise Undecodable(f"the body is not JSON: {error}") from None


class _OnceAMinute:
    """Limits a message about a fault that every job can have."""

    _next = -math.inf

    def due(self) -> bool:
        if due := monotonic() >= self._next:
            self._next = monotonic() + 60
        return due


_progress_warnings, _result_errors = _OnceAMinute(), _OnceAMinute()

running: ContextVar[RunningJob | None] = ContextVar("workpull_job", default=None)


def current_job() -> RunningJob | None:
    """Return the job whose handler or hook has led to this call, or None. A filter for logging can use it."""
    return running.get()


Handler = Callable[[RunningJob], object]


class Answer(NamedTuple):
    """An answer to the agent."""

    status: int
    body: bytes = b""
    content_type: str = "text/plain; charset=utf-8"
    retry_after: int = 0  # seconds
    result_error: str = ""  # why a job that is done has no result
    drop: str = ""  # "failed" or "canceled", if the handler has dealt with that end itself


@dataclasses.dataclass(slots=True)
class Exact:
    """A result that is encoded like a body, so that its own type can be made of it again."""

    value: object


CANCELED = Answer(500, b"the job is canceled")
_NO_RESULT = Answer(200, content_type="")


def answer_to_result(job: RunningJob, value: object) -> Answer:
    """Return the answer for a handler that has returned. A value that cannot be encoded costs only the result.

    It raises Dead if the value has work that was never started. A retry would repeat the rest, and a success would hide the loss.
    """
    try:
        if value is None:
            return _NO_RESULT
        if isinstance(value, str):
            return Answer(200, value.encode(errors="backslashreplace"))
        if isinstance(value, (bytes, bytearray, memoryview)):
            return Answer(200, bytes(value), "application/octet-stream")
        if isinstance(value, Result):
            if not isinstance(value.body, bytes) or not value.content_type.isprintable():
                raise TypeError("a Result needs bytes, and a content type of one line")
            return Answer(200, value.body, value.content_type)
        return Answer(200, _json.encode(value.value) if isinstance(value, Exact) else _json.encode_result(value), "application/json")
    except _json.NotAwaited:
        raise Dead("the handler has returned a coroutine inside another value, and that work has not run; wanted an await") from None
    except Exception as error:
        return _NO_RESULT._replace(result_error=report_lost_result(job, error))


def report_lost_result(job: RunningJob, error: Exception) -> str:
    """Log that a result cannot be encoded, and return the reason in one line."""
    reason = "".join(each if each.isprintable() else " " for each in _text(error)).strip() or type(error).__name__
    with suppress(Exception):  # from the user's logging
        if _result_errors.due():
            _log.error("job %r is done, but its result cannot be encoded: %s", job.id, reason)
    return reason


def _status(error: BaseException) -> int:
    """Unlike isinstance, this also knows the exceptions of another copy of the package."""
    return getattr(type(error), "_workpull_status", 0) or (BROKEN if _breaks_cuda(error) else 500)


def _breaks_cuda(error: BaseException | None) -> bool:
    """A job's own text can be in any message. So this needs a loaded library for GPUs, and an error of the type that those raise."""
    if not any(name in sys.modules for name in ("torch", "cupy", "jax", "tensorflow", "onnxruntime", "numba", "pycuda", "tensorrt")):
        return False
    for _ in range(_MAX_CAUSES):
        if error is None:
            break
        if not isinstance(error, (ValueError, LookupError, OSError)) and _STICKY.search(_text(error)):
            return True
        error = error.__cause__ or error.__context__
    return False


def _seconds(snooze: Any) -> int:
    return int(math.ceil(min(max(snooze.seconds, 1), _MAX_SNOOZE)))


def meaning(error: BaseException) -> tuple[int, BaseException]:
    """Return the status that an exception asks for, and the member that decides if it is a group.

    One Broken restarts the worker, or else one Dead makes the job dead. A job is snoozed only if no member has failed.
    """
    if not (group := [meaning(each) for each in members(error)]):
        return _status(error), error
    if decided := max((each for each in group if each[0] in (BROKEN, DEAD) or len(group) == 1), key=lambda each: each[0], default=None):
        return decided
    if all(status in (SNOOZED, UNAVAILABLE) for status, _ in group):
        return max(group, key=lambda each: (each[0], _seconds(each[1])))
    return 500, error


def answer_to_error(job: RunningJob, error: BaseException) -> Answer:
    """Return the answer for a handler's exception, and log a failure."""
    status, error = meaning(error)
    if status == SNOOZED:
        return Answer(status, retry_after=_seconds(error))
    if status == UNAVAILABLE:
        cause = error.__cause__ or error.__context__ or error
        return Answer(status, _describe(cause).encode(errors="replace"), retry_after=_seconds(error))
    if status == DEAD:
        reason = _text(error).strip() or "the handler declared the job dead"
    elif isinstance(error, Failure):
        reason = _text(error)
    else:
        reason = _describe(error)
        _log.error("job %r failed in attempt %d", job.id, job.attempt, exc_info=error)
    return Answer(status, reason.encode(errors="replace"))


def _text(error: BaseException) -> str:
    try:
        text = mask(str(error))
    except Exception:
        return ""
    return text if len(text) <= _MAX_REASON else f"{text[:_MAX_REASON // 2]} … {text[-_MAX_REASON // 2:]}"


def _describe(error: BaseException) -> str:
    """Name an exception, its line in the application, and its causes."""
    parts: list[str] = []
    cause: BaseException | None = error
    while cause is not None and len(parts) < _MAX_CAUSES:
        part = f"{type(cause).__name__}: {_text(cause)}".removesuffix(": ")
        parts.append(f"{part} ({line})" if (line := _location.of(cause)) else part)
        cause = next(iter(members(cause)), cause.__cause__)
    return "; caused by ".join(parts)
