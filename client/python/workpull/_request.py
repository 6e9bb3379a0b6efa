"""Describes a producer's endpoint and the requests to it, for both transports."""

import math
import os
import re
import ssl
import time
from collections.abc import Mapping
from dataclasses import dataclass, field
from urllib.parse import quote, urlsplit

from ._arguments import check_headers, check_value
from ._submission import Submission
from ._token import parse_token, read_token
from ._types import WorkpullError
from ._worker_job import is_worker

CONNECT_TIMEOUT = 10  # seconds, for TCP and again for TLS
MAX_IDLE = 60  # seconds; a NAT or a firewall may have silently dropped an older connection
MAX_ANSWER = 64 << 20
SLOW_TRANSFER = 32 << 10  # bytes that add a second to a request's time


@dataclass(repr=False, slots=True)
class Request:
    """One request. Its transport notes here how far it has come."""

    method: str
    path: str
    body: bytes = b""
    headers: Mapping[str, str] = field(default_factory=dict)
    timeout: float = math.inf  # seconds, if less than the client's request_timeout
    limit: float = math.inf  # the monotonic time at which the whole call ends
    fresh: bool = False  # it needs a new connection
    job: Submission | None = None  # the one that it submits, if a batch may carry that instead
    repeated: bool = False  # its job has been sent before, and was not accepted

    reused: bool = False  # its connection has served an earlier request
    received: int = 0  # bytes of the answer
    deadline: float = math.inf

    def begin(self, timeout: float) -> None:
        self.deadline = time.monotonic() + min(self.timeout, timeout) + len(self.body) // SLOW_TRANSFER

    def left(self, most: float = math.inf) -> float:
        """Return for how many seconds the transport may wait, or raise TimeoutError."""
        seconds = min(min(self.deadline + self.received // SLOW_TRANSFER, self.limit) - time.monotonic(), most)
        if seconds <= 0:
            raise TimeoutError("timed out")
        return seconds

    def found_silence(self, error: BaseException) -> bool:
        """Tell whether the peer may be lost. The idle connections may then lead to the same pod."""
        return isinstance(error, TimeoutError) and time.monotonic() < self.limit


def check_size(size: int) -> None:
    if size > MAX_ANSWER:
        raise WorkpullError(f"the answer has more than {MAX_ANSWER} bytes, so it is not from a producer")


class Endpoint:
    """A client's checked settings for requests."""

    def __init__(self, url: str, timeout: float, headers: Mapping[str, str] | None, context: ssl.SSLContext | None,
                 token: str | None, token_file: str | os.PathLike[str] | None) -> None:
        headers = check_headers(headers)
        url = check_value("the URL", str(url).strip())
        if not re.fullmatch(r"(?i)https?://([\w.-]+|\[[0-9a-f:.]+\])(:[0-9]{1,5})?(/[^?#]*)?", url):
            raise ValueError("the URL must have http:// or https:// and a host, and no user, query or fragment")
        if own := headers.keys() & {"connection", "content-length", "content-type", "transfer-encoding"}:
            raise ValueError(f"the client itself sets the header {min(own)}")
        if sum(source is not None for source in (token, token_file, headers.get("authorization"))) > 1:
            raise ValueError("token, token_file and an Authorization header exclude each other")
        self.token = None if token is None else parse_token("the token", token)
        self.token_file = None if token_file is None else os.fspath(token_file)
        parts = urlsplit(url)
        self.scheme, self.context = parts.scheme, context
        self._default: dict[int, ssl.SSLContext] = {}  # by the process that has made it
        self.address = parts.hostname or "", parts.port or (443 if self.scheme == "https" else 80)
        self.prefix, self.timeout = quote(parts.path.rstrip("/"), safe="/%:@!$&'()*+,;="), timeout
        host = (parts.hostname or "").encode("idna").decode()
        host = (f"[{host}]" if ":" in host else host) + (f":{parts.port}" if parts.port else "")
        self.host = host
        self.headers = {"host": host, "user-agent": "workpull-python", "accept-encoding": "identity"} | _worker_pod() | headers
        self.secrets = sorted(re.findall(r"[\w.~-]{4,}", " ".join([parts.path, *headers.values()])), key=len, reverse=True)

    def tls(self) -> ssl.SSLContext | None:
        """Return the context for HTTPS. The first call in each process may read the system's certificates."""
        if self.scheme != "https":
            return None
        if not self.context and os.getpid() not in self._default:  # a server such as gunicorn lets gevent patch ssl after its fork
            self._default = {os.getpid(): ssl.create_default_context()}
        return self.context or self._default[os.getpid()]

    def current_token(self) -> str | None:
        try:
            return self.token if self.token_file is None else read_token(self.token_file)
        except ValueError as error:  # an earlier request of the call may have been sent
            raise WorkpullError(str(error)) from None

    def fields(self, request: Request, token: str | None) -> tuple[dict[str, str], list[str]]:
        """Return all headers of a request, and the secrets that its answer may repeat."""
        length = {"content-length": str(len(request.body))} if request.method in ("POST", "PUT") else {}
        fields = {**self.headers, **request.headers, **length}
        if token:
            return fields | {"authorization": "Bearer " + token}, [token, *self.secrets]
        return fields, self.secrets


def _worker_pod() -> dict[str, str]:
    """Return the header by which a handler names its pod, so that its jobs have room in a full backlog."""
    if not is_worker():
        return {}
    name = os.environ.get("HOSTNAME", "")
    return {"worker-pod": name if re.fullmatch(r"(?a)[\w.-]{1,253}", name) else "unknown"}
