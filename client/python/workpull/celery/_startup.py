# mypy: disable-error-code="import, misc"
"""Prepares a worker at its start, and refuses what cannot work."""

from __future__ import annotations

import os
from collections.abc import Mapping
from typing import Any

from celery import VERSION, concurrency, signals
from celery.backends.rpc import RPCBackend
from celery.exceptions import ImproperlyConfigured
from celery.utils.imports import symbol_by_name
from celery.worker import strategy
from kombu.common import Broadcast
from kombu.transport.base import to_rabbitmq_queue_arguments

from .._handler_log import follow_logging
from ._beat import Entries, Scheduler, is_scheduler
from ._broker import Broker, log, refusal
from ._worker import Worker

_STORAGE_ARGUMENTS = {"x-max-priority", "x-queue-type", "x-queue-mode", "x-queue-version", "x-ha-policy"}  # the others change what happens

_workers: dict[Any, Worker] = {}  # by their controllers

if VERSION < (5, 4):
    raise refusal(f"Celery {VERSION.major}.{VERSION.minor}", "5.4 or later")


def worker_of(connection: Any) -> Worker | None:
    """Return the worker whose consumer has a connection."""
    return next((worker for controller, worker in list(_workers.items())
                 if getattr(getattr(controller, "consumer", None), "connection", None) is connection), None)


def check_queue(name: str, is_temporary: object, arguments: Mapping[str, Any]) -> None:
    if is_temporary:
        raise refusal(f"the temporary queue {name!r}, as of a Broadcast, the result backend rpc:// or a receiver of events",
                      "lasting queues, and a result backend such as Redis or a database")
    if unknown := {name for name, value in arguments.items() if value is not None} - _STORAGE_ARGUMENTS:
        raise refusal(f"the argument {min(unknown)} of the queue {name!r}", "no such argument")


def _broker_of(app: Any) -> Broker | None:
    broker = getattr(app.connection_for_read().transport, "broker", None)
    return broker if isinstance(broker, Broker) else None


def _check_application(app: Any) -> None:
    conf = app.conf
    if str(conf.result_backend).startswith("workpull"):
        raise refusal("a result backend of its own", "the result backend that the application has had")
    if isinstance(app.backend, RPCBackend):
        raise refusal("the result backend rpc://", "one that stores results, such as Redis or a database")
    if conf.task_protocol != 2:
        raise refusal(f"task_protocol {conf.task_protocol}", "2")
    if conf.worker_direct:
        raise refusal("worker_direct", "a lane with a pool of its own, because pods come and go")
    for queue in app.amqp.queues.values():
        if isinstance(queue, Broadcast):
            raise refusal(f"the Broadcast queue {queue.alias!r}", "a queue whose tasks run once, because pods come and go")
        limits = {name: getattr(queue, name) for name in ("expires", "message_ttl", "max_length", "max_length_bytes")}
        check_queue(queue.name, queue.auto_delete or queue.exclusive, to_rabbitmq_queue_arguments(queue.queue_arguments or {}, **limits))
    for name, task in app.tasks.items():
        if symbol_by_name(task.Strategy) is not strategy.default:
            raise refusal(f"the Strategy of the task {name}, as in celery-batches", "Celery's own, or workpull.batched in another pool")


def _check_command(controller: Any) -> None:
    options = controller.options
    if controller.app.amqp.queues._consume_from is not None:
        raise refusal("the options -Q and -X", "`lanes` in the WorkerPool, and a lane for each queue in the Producer")
    if options.get("autoscale"):
        raise refusal("the option --autoscale", "`autoscaling` in the WorkerPool")
    if options.get("beat") and not is_scheduler(controller.app):
        raise refusal("the option --beat, with which each pod would publish each periodic task",
                      'beat_scheduler = "workpull.celery:Scheduler", or one pod that runs `celery beat`')
    if not (slots := os.environ.get("WORKPULL_CONCURRENCY", "")).isdecimal():
        raise refusal("a worker outside a pool", "a pool with `worker: {handler: {http: {}}}`. On your machine, start this command with "
                      "`kubectl workpull dev -- celery -A proj worker`")
    if int(slots) > 1 and concurrency.get_implementation(controller.pool_cls).__module__ == "celery.concurrency.solo":
        raise refusal(f"the pool solo with {slots} slots", "`concurrency: 1` in the WorkerPool")
    if controller.concurrency != int(slots) and (options.get("concurrency") or controller.app.conf.worker_concurrency):
        log.warning("the WorkerPool's `worker.concurrency` of %s replaces Celery's concurrency of %d", slots, controller.concurrency)
    controller.concurrency = int(slots)


@signals.worker_init.connect
def _prepare(sender: Any, **_: Any) -> None:
    try:
        if broker := _broker_of(sender.app):
            _check_application(sender.app)
            _check_command(sender)
            _workers[sender] = Worker(sender, broker, Entries(sender.app, broker))
            follow_logging()
    except ImproperlyConfigured as error:
        raise SystemExit(str(error)) from None  # Celery only logs other exceptions of a receiver


@signals.worker_shutdown.connect
def _close(sender: Any, **_: Any) -> None:
    if worker := _workers.pop(sender, None):
        worker.close()


@signals.beat_init.connect
def _check_beat(sender: Any, **_: Any) -> None:
    if _broker_of(sender.app) and is_scheduler(sender.app) and not isinstance(sender.scheduler, Scheduler):
        raise SystemExit("`celery beat` has another scheduler than the setting beat_scheduler, so it would publish each periodic task a "
                         "second time; wanted that scheduler in the setting, or no option --scheduler")
