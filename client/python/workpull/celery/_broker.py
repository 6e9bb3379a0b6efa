# mypy: disable-error-code="import"
"""Reads the settings of the broker."""

from __future__ import annotations

import functools
import logging
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, Literal
from urllib.parse import unquote, urlsplit

from celery.exceptions import ImproperlyConfigured
from kombu.exceptions import OperationalError

from .._client import Client
from .._types import RefusedError, UnavailableError, WorkpullError

log = logging.getLogger("workpull.celery")

_RETRY_FOR = 20  # seconds; web servers often end a request after 30
_LEAST_TIMEOUT = 5  # seconds for one request
_OPTIONS = {"priorities", "retry_for", "ssl_context", "token_file"}
_OF_KOMBU = {"callback", "connect_retries_timeout", "errback", "interval_max", "interval_start", "interval_step", "max_retries",
             "retry_errors", "timeout"}
_OF_REDIS_PRIORITIES = {"priority_steps", "queue_order_strategy", "sep"}
_TOP_PRIORITY = 9

_client = functools.cache(Client)  # kombu makes a transport for each connection


def refusal(what: str, wanted: str) -> Exception:
    error: Exception = ImproperlyConfigured(f"Workpull does not support {what}; wanted {wanted}")
    return error


@functools.lru_cache(1000)
def warn_once(message: str) -> None:
    log.warning("%s", message)


@contextmanager
def kombu_errors() -> Iterator[None]:
    """Raise the error that applications expect of a broker. kombu does not repeat it, which could publish a task twice."""
    try:
        yield
    except WorkpullError as error:
        raise OperationalError(str(error)) from error


class Broker:
    """The Producer of a kombu connection."""

    def __init__(self, connection: Any) -> None:
        url, options = urlsplit(connection.hostname or ""), connection.transport_options
        if url.scheme != "workpull" or not url.hostname:
            raise ImproperlyConfigured(f"broker_url has the scheme {url.scheme!r} and the host {url.hostname!r}; "
                                       "wanted a Producer's address, such as workpull://app")
        if connection.alt:
            raise refusal("several broker URLs", "one, because a Producer's address also leads to its standby")
        if isinstance(connection.ssl, dict):
            raise refusal("a dict in broker_use_ssl", 'True, and an "ssl_context" in broker_transport_options')
        self._order = options.get("priorities")
        if self._order not in ("rabbitmq", "redis") and (self._order is not None or options.keys() & _OF_REDIS_PRIORITIES):
            raise ImproperlyConfigured(f'broker_transport_options has "priorities": {self._order!r}; wanted "redis" if 0 is the most '
                                       'urgent of your priorities, or "rabbitmq" if it is the least')
        if unused := options.keys() - _OPTIONS - _OF_KOMBU:
            warn_once(f"these broker_transport_options are for another broker, and have no effect: {', '.join(sorted(unused))}")
        scheme = "https" if connection.ssl or options.get("ssl_context") else "http"
        self.host = url.hostname
        self._new_client = functools.partial(_client, f"{scheme}://{url.netloc.rpartition('@')[2]}{url.path}",
                                             token=url.password and unquote(url.password) or None,
                                             token_file=options.get("token_file"), ssl_context=options.get("ssl_context"))
        self._connect_timeout = connection.connect_timeout or _LEAST_TIMEOUT
        try:
            self.client = self._client_for(options.get("retry_for", _RETRY_FOR))
        except (TypeError, ValueError) as error:
            raise ImproperlyConfigured(f"broker_url or broker_transport_options is invalid: {error}") from None

    def _client_for(self, seconds: float) -> Client:
        return self._new_client(retry_for=seconds, request_timeout=max(seconds, _LEAST_TIMEOUT))

    def reach(self) -> None:
        """Raise a ConnectionError unless the producer answers. A refusal is an answer."""
        try:
            self._client_for(self._connect_timeout).periodic("celery")
        except RefusedError:
            pass
        except UnavailableError as error:
            raise ConnectionError(str(error)) from None
        except WorkpullError as error:
            raise OperationalError(str(error)) from None

    def priority(self, number: int, top: int | None) -> Literal["high", "normal", "low"]:
        """Map a task's priority to that of a job. top is the x-max-priority of its queue."""
        if self._order == "redis":
            return "high" if number < 3 else "normal" if number < 6 else "low"
        if not number:
            return "low" if top or self._order else "normal"
        if not (top or self._order):
            warn_once('a higher priority is taken to be more urgent, as on RabbitMQ; set "priorities" in broker_transport_options '
                      'to "rabbitmq", or to "redis" if 0 is the most urgent')
        return "high" if 2 * number > (top or _TOP_PRIORITY) else "normal"
