# mypy: disable-error-code="import, misc"
"""What kombu sees of a Producer."""

from __future__ import annotations

import secrets
import socket
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from celery import current_app
from kombu.common import Broadcast
from kombu.transport import TRANSPORT_ALIASES, base, virtual
from kombu.utils.url import maybe_sanitize_url

from .._handler import current_job
from .._types import IdTakenError
from . import _control, _message, _startup
from ._broker import Broker, kombu_errors, refusal, warn_once
from ._worker import Worker

_MAILBOX = ".pidbox"  # ends the names of the exchanges and queues of remote control

TRANSPORT_ALIASES.setdefault("workpull", "workpull.celery:Transport")  # for connections that are made of the URL alone


class Channel(virtual.Channel):
    """Publishes tasks as jobs. Acknowledgements have no effect, because a job lasts until its task has ended."""

    body_encoding = None
    from_transport_options = ()

    def prepare_queue_arguments(self, arguments: dict[str, Any], **options: Any) -> Any:
        return base.to_rabbitmq_queue_arguments(arguments, **options)

    def queue_declare(self, queue: str = "", passive: bool = False, **options: Any) -> Any:
        if not queue.endswith(_MAILBOX):
            arguments = options.get("arguments") or {}
            _startup.check_queue(queue, options.get("auto_delete") or options.get("exclusive"), arguments)
            if not passive:
                self.connection.top_priorities[queue] = arguments.get("x-max-priority")
        declared = super().queue_declare(queue, passive, **options)
        with kombu_errors():
            return declared._replace(message_count=_control.length(self.connection.broker, queue)) if passive else declared

    def _purge(self, queue: str) -> int:
        with kombu_errors():
            return 0 if queue.endswith(_MAILBOX) else _control.purge(self.connection.broker, queue)

    def basic_get(self, queue: str, **_: Any) -> None:
        raise refusal(f"taking messages from the queue {queue!r} without a worker", "a pool that runs `celery worker`")

    def basic_publish(self, message: dict[str, Any], exchange: str, routing_key: str, **_: Any) -> None:
        message["properties"]["delivery_info"] = {"exchange": exchange, "routing_key": routing_key}
        with kombu_errors():
            if "task" in message["headers"]:
                for queue in self._queues_of(exchange, routing_key) if exchange else [routing_key]:
                    self._submit(message, queue)
            elif exchange.endswith(_MAILBOX):
                _control.run(self.connection.broker, message)
            elif exchange != current_app.conf.event_exchange:
                raise refusal("messages other than tasks of protocol 2", "task_protocol = 2, and another broker for messages of your own")
            elif not routing_key.startswith("worker."):  # each worker sends those, whatever its settings
                warn_once("events are dropped, so Flower and `celery events` show nothing; Workpull's dashboard and history have the tasks")

    def _submit(self, message: dict[str, Any], queue: str) -> None:
        broker: Broker = self.connection.broker
        priority = broker.priority(int(message["properties"]["priority"] or 0), self.connection.top_priorities.get(queue))
        task_id, job = str(message["headers"]["id"]), current_job()
        if suffix := _message.fixed_suffix.get():
            with suppress(IdTakenError):
                broker.client.submit(_message.to_job(message, queue, priority, _message.prefix_of(task_id) + suffix))
            return
        if job and _message.task_id_of(job.id) == task_id:
            with suppress(IdTakenError):  # an earlier run of the job has published one too
                if not broker.client.submit(_message.to_job(message, queue, priority, _message.successor_of(job.id))).known:
                    return
        broker.client.submit(_message.to_job(message, queue, priority, _message.prefix_of(task_id) + secrets.token_hex(4)))

    def _queues_of(self, exchange: str, routing_key: str) -> list[str]:
        """A broker has the bindings that the workers have declared. Here they come from the application's settings."""
        for queue in list(current_app.amqp.queues.values()):
            if queue.name not in self.connection.top_priorities and not isinstance(queue, Broadcast):
                queue(self).declare()
        if not (queues := sorted(self._lookup(exchange, routing_key))):
            raise refusal(f"a Broadcast or a route without a queue (exchange {exchange!r}, routing key {routing_key!r})",
                          "a queue in task_queues with that binding")
        if len(queues) > 1:
            _message.fixed_suffix.set("")
        return queues

    def basic_consume(self, queue: str, no_ack: bool, callback: Callable[[Any], None], consumer_tag: str, **options: Any) -> None:
        if not queue.endswith(_MAILBOX):
            if not (worker := _startup.worker_of(self.connection.client)) or queue not in worker.app.amqp.queues:
                raise refusal(f"a consumer of the queue {queue!r} other than Celery's worker", "another broker for that consumer")
            self.connection.feed(worker)
            worker.attach(lambda message: callback(self.Message(message, channel=self)))
        super().basic_consume(queue, True, callback, consumer_tag, **options)

    def basic_cancel(self, consumer_tag: str) -> None:
        was_consuming = consumer_tag in self._consumers
        super().basic_cancel(consumer_tag)
        if was_consuming and not self._consumers and (worker := self.connection.worker):
            worker.detach()

    def basic_ack(self, *_: Any, **__: Any) -> None:
        pass

    basic_reject = basic_ack


class Transport(virtual.Transport):
    """The value of the setting broker_transport."""

    Channel = Channel
    driver_type = driver_name = "workpull"
    can_parse_url = True
    connection_errors = (ConnectionError,)
    # Without fanout, a worker starts no mailbox, so it neither gossips nor mingles.
    implements = virtual.Transport.implements.extend(asynchronous=True)

    def __init__(self, client: Any, **options: Any) -> None:
        super().__init__(client, **options)
        self.broker = Broker(client)
        self.top_priorities: dict[str, int | None] = {}  # of the declared queues
        self.worker: Worker | None = None  # if this is the connection of its consumer
        self._loop: Any = None  # a pool of greenlets has none

    def as_uri(self, uri: str, include_password: bool = False, mask: str = "**") -> Any:
        return uri if include_password else maybe_sanitize_url(uri, mask)

    def establish_connection(self) -> Any:
        self.broker.reach()
        return super().establish_connection()

    def register_with_event_loop(self, connection: Any, loop: Any) -> None:
        self._loop = loop

    def feed(self, worker: Worker) -> None:
        self.worker = worker
        if self._loop:
            self._loop.add_reader(worker.inbox.fileno(), worker.inbox.run)

    def drain_events(self, connection: Any, timeout: float | None = None) -> None:
        """Without a worker, this collects the replies to a command. They are all there, so it does not wait."""
        if self.worker and self.worker.inbox.wait(timeout):
            return self.worker.inbox.run()
        for queue, callback in list(self._callbacks.items()):
            if reply := _control.take_reply(queue):
                callback(reply)
                return
        raise socket.timeout
