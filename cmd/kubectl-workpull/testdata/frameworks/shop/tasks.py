import asyncio
import contextlib
import functools
import os
import sys
import threading
import time
import uuid
from unittest import mock

from asgiref.sync import async_to_sync
from django.core.cache import caches
from django.db import connection, transaction
from django.dispatch import receiver
from django.tasks import signals, task

import workpull

from .models import Order


@task
def add(a, b=0):
    return a + b


@task(takes_context=True, priority=7)
def describe(context, *args, **kwargs):
    result = context.task_result
    return [context.attempt, result.id, result.status, result.task.priority, args, kwargs]


@task
def cleanup(days=30):
    return days


@task
async def order_async(name):
    await asyncio.sleep(0)
    return (await Order.objects.acreate(name=name)).name


@task
def order_and_return_it(name):
    return Order.objects.create(name=name)


@task
def order_and_fail(name):
    Order.objects.create(name=name)
    raise KeyError("no café")


@task
async def fail_async():
    raise OSError("no water")


@task(takes_context=True)
def crash_once(context):
    return context.attempt if context.attempt > 1 else os._exit(1)


@task
def wait_for(path):
    while not os.path.exists(path):
        time.sleep(0.01)


@task
def large():
    return "x" * 9_000_000


@task
async def order_and_fail_async(name):
    await Order.objects.acreate(name=name)
    raise asyncio.CancelledError


@task
async def loop_id():
    return id(asyncio.get_running_loop())


@task
async def hang_async(path):
    try:
        await asyncio.sleep(3600)
    finally:
        open(path, "w").close()


@task
def connect(path):
    if not os.path.exists(path):
        open(path, "w").close()
        raise ConnectionError


@task(takes_context=True)
def lose_the_database(context, how):
    """Fails in its first attempt."""
    if context.attempt > 1:
        return context.attempt
    if how == "unreachable":
        with mock.patch.dict(connection.settings_dict, HOST="/nowhere"):
            Order.objects.count()
    try:
        with transaction.atomic(), connection.cursor() as cursor:
            if how == "slow":
                cursor.execute("SET LOCAL statement_timeout = 100; SELECT pg_sleep(3600)")
            cursor.execute("SELECT pg_terminate_backend(pg_backend_pid())")
    except Exception as error:
        if how == "wrapped":
            raise RuntimeError("no report") from error
        raise


@task(takes_context=True)
async def call_in_a_group(context, path, calls):
    """Each call is told to wait, until a file exists."""
    async def call():
        raise workpull.Snooze(1)

    if not os.path.exists(path):
        open(path, "w").close()
        async with asyncio.TaskGroup() as group:
            for _ in range(calls):
                group.create_task(call())
    return context.attempt


@task
def use_loops():
    async def count():
        return await Order.objects.filter(name="none").acount()

    return [Order.objects.filter(name="none").count(), asyncio.run(asyncio.sleep(0.01, 0)), async_to_sync(count)()]


everyone = threading.Barrier(8)


@task
def cache_of_thread():
    everyone.wait(60)
    return [threading.get_ident(), vars(caches["default"]).setdefault("name", str(uuid.uuid4()))]


@task
async def cache_of_task():
    name = vars(caches["default"]).setdefault("name", str(uuid.uuid4()))
    await asyncio.to_thread(everyone.wait, 60)
    return name


@task
def leak(secret):
    raise OSError(f"cannot reach postgres://shop:{secret}@db")


def purge(commit=True):
    return commit


purge_now, purge_dry = task(purge), task(functools.wraps(purge)(lambda: purge(False)))


@contextlib.contextmanager
def hook(job):
    try:
        with transaction.atomic():
            yield
    except ConnectionError as error:
        raise workpull.Unavailable(1) from error


def undeclared():
    open("trapped", "w").close()


@receiver([signals.task_started, signals.task_finished])
def note(signal, task_result, **kwargs):
    with open("signals", "a") as file:
        name = "started" if signal is signals.task_started else "finished"
        print(task_result.id, name, task_result.status, *sys.exc_info()[:1], file=file)
