"""A worker of serve that uses Django's ORM."""

import asyncio
import os
import time

import django
from asgiref.sync import async_to_sync, sync_to_async
from django.db import connection, transaction

import workpull

os.environ["DJANGO_SETTINGS_MODULE"] = "shop.settings"
django.setup()

from shop.models import Order  # noqa: E402


def count(job):
    return Order.objects.filter(name=job.text).count()


async def count_async(job):
    return await Order.objects.filter(name=job.text).acount()


async def count_in_thread(job):
    return await asyncio.to_thread(count, job)


def query_forever(job):
    with connection.cursor() as cursor:
        while True:
            cursor.execute("SELECT pg_sleep(0.05)")


def order_slowly(job):
    with transaction.atomic(), connection.cursor() as cursor:
        Order.objects.create(name=job.id)
        cursor.execute("SELECT pg_sleep(2)")


def long(job):
    with connection.cursor() as cursor:
        cursor.execute("INSERT INTO orders (name) SELECT 'long' FROM pg_sleep(600)")


def long_fetch(job):
    with transaction.atomic():
        list(Order.objects.extra(select={"slept": "pg_sleep(600)"}).iterator())


def nested(job):
    time.sleep(1.5)  # the cancellation comes before async_to_sync has a task
    async_to_sync(asyncio.sleep)(1)


def pipeline(job):
    connection.ensure_connection()
    with connection.connection.pipeline(), connection.cursor() as cursor:
        for _ in range(3):
            cursor.execute("SELECT pg_sleep(0.1)")


def count_active(job):
    with connection.cursor() as cursor:
        cursor.execute("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'")
        return cursor.fetchone()[0]


workpull.serve(workpull.by_kind({
    "plain": count, "async": count_async, "thread": count_in_thread, "forever": query_forever, "slow": order_slowly,
    "create": lambda job: Order.objects.create(name=job.id), "active": count_active, "long": long,
    "long-atomic": transaction.atomic(long), "long-async": sync_to_async(long), "long-thread": lambda job: asyncio.to_thread(long, job),
    "long-fetch": long_fetch, "nested": sync_to_async(nested), "pipeline": pipeline,
}))
