# mypy: disable-error-code="import"
"""arq. By default, its worker would ask for jobs only twice a second."""

import asyncio
from typing import Any

from arq import ArqRedis, Worker, func

from . import OPTION, SLOTS, URL, handle

redis = ArqRedis.from_url(URL)
loop = asyncio.new_event_loop()


async def submit_async(n: int, text: str) -> None:
    await redis.enqueue_job("task", text, _job_id=f"key-{n}" if OPTION == "keys" else None)


def submit(n: int, text: str) -> None:
    loop.run_until_complete(submit_async(n, text))


def held() -> object:
    return loop.run_until_complete(redis.zcard(redis.default_queue_name))


async def task(_: Any, text: str) -> None:
    handle(text)


def work() -> None:
    asyncio.set_event_loop(loop)
    Worker([func(task, name="task")], redis_pool=redis, max_jobs=SLOTS, poll_delay=0, keep_result=0).run()
