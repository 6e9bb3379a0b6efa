"""Tells what an answer means, and whether it is from a producer."""

import json
from collections.abc import Mapping
from typing import Any, cast

from ._submission import Submission
from ._types import JobInfo, RefusedError, Result, WorkpullError, refusal

TEMPORARY = (429, 502, 503, 504)


class Temporary(Exception):
    """A failure after which the request is repeated."""

    def __init__(self, cause: Exception, retry_after: float = 0) -> None:
        super().__init__(cause.error if isinstance(cause, RefusedError) else str(cause))
        self.cause, self.retry_after = cause, retry_after


class Answer:
    """A whole HTTP response. Its errors show none of the secrets."""

    def __init__(self, status: int, headers: Mapping[str, str], body: bytes, secrets: list[str]) -> None:
        """headers is a result of by_name."""
        self.status, self.headers, self.body, self.secrets = status, headers, body, secrets

    def job(self, id: str) -> JobInfo:
        if self.status >= 300 or not _names(reply := parse(self.body), id):
            raise self.failure()
        return cast(JobInfo, reply)

    def result(self) -> Result:
        if self.headers.get("content-encoding", "").strip().lower() not in ("", "identity"):  # a producer sends none
            raise WorkpullError("a gateway has compressed the answer; wanted one that follows Accept-Encoding: identity")
        return Result(body=self.body, content_type=self.headers.get("content-type", ""))

    def having(self, field: str) -> dict[str, Any]:
        """Return an object that must have a field. Otherwise the JSON of another server would count as no jobs."""
        reply = parse(self.body)
        if self.status == 503 and reply.get("accepting"):  # a status without counts
            raise Temporary(WorkpullError(reply["accepting"]), self.retry_after())
        if self.status >= 300 or field not in reply:
            raise self.failure()
        return reply

    def is_batch(self) -> bool:
        return self.headers.get("content-type", "").partition(";")[0].strip().lower() == "application/x-ndjson"

    def lines(self, jobs: list[Submission]) -> tuple[list[dict[str, Any]], Exception | None]:
        """Return the replies to the lines that the producer has read, and a failure unless those are all."""
        if not self.is_batch():
            return [], self.failure()
        *replies, totals = [parse(line) for line in self.body.splitlines()] or [{}]
        if not totals or "line" in totals or not all(replies):
            return [], Temporary(WorkpullError("the answer is incomplete"), self.retry_after())
        if not 0 < len(replies) <= len(jobs) or len(replies) < len(jobs) and not totals.get("unreadFrom"):
            return [], self.failure()
        for number, (new, reply) in enumerate(zip(jobs, replies), 1):
            status = reply.get("status")
            valid = isinstance(status, int) and (_names(reply, new.id) if status < 300 else _refuses(reply))
            if not valid or reply.get("line") != number:
                return [], self.failure()
        if totals.get("unreadFrom"):  # the last reply stands for the rest, as after a slow upload
            return replies[:-1], Temporary(WorkpullError(replies[-1].get("error")), self.retry_after())
        return replies, None

    def lacks_route(self) -> bool:
        if self.status not in (404, 405) or not _refuses(reply := parse(self.body)):
            return False
        return self.status == 405 or reply["error"].startswith("path ")

    def error(self) -> WorkpullError:
        if self.lacks_route():
            return WorkpullError("the producer has no such route: check the URL's path, or upgrade the producer")
        if self.status >= 400 and _refuses(reply := parse(self.body)):
            return refusal_in(self.status, reply)
        if self.status == 431:
            return WorkpullError("the request's id, options and headers are too large (431); wanted at most 64 KiB in all")
        text = self.headers.get("location", "").partition("?")[0] or self.body.decode(errors="replace")
        for secret in self.secrets:  # an error page can repeat the request's path and headers
            text = text.replace(secret, "***")
        return WorkpullError(f"a server that is no producer answered {self.status}: {' '.join(text[:1000].split())[:100]!r}")

    def failure(self) -> Exception:
        error = self.error()
        no_pod = self.status == 500 and not isinstance(error, RefusedError)  # as some proxies say it
        return Temporary(error, self.retry_after()) if self.status in TEMPORARY or no_pod else error

    def retry_after(self) -> float:
        seconds = self.headers.get("retry-after", "").strip()
        return float(seconds) if seconds.isdecimal() else 0


def by_name(headers: list[tuple[str, str]]) -> dict[str, str]:
    return {name.lower(): value for name, value in reversed(headers)}  # the first of a name counts


def parse(text: bytes) -> dict[str, Any]:
    try:
        value = json.loads(text.decode())
    except (ValueError, RecursionError):
        return {}
    return value if isinstance(value, dict) else {}


def _names(reply: dict[str, Any], id: str) -> bool:
    return reply.get("id") == id and isinstance(reply.get("state"), str)


def _refuses(reply: dict[str, Any]) -> bool:
    return all(isinstance(reply.get(name), str) and reply[name] for name in ("error", "wanted"))


def refusal_in(status: int, reply: dict[str, Any]) -> RefusedError:
    job = cast(JobInfo, {name: value for name, value in reply.items() if name not in ("error", "wanted", "line", "status")})
    return refusal(status, reply["error"], reply["wanted"], job if job.get("state") else None)
