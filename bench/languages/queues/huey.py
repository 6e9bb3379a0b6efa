# mypy: disable-error-code="import"
"""Huey. It removes a job from Redis before it runs it."""

from huey import RedisHuey

from . import SLOTS, URL, handle

huey = RedisHuey(url=URL)
task = huey.task()(handle)


def submit(n: int, text: str) -> None:
    task(text)


def submit_many(first: int, texts: list[str]) -> None:
    task.map(texts)


def held() -> object:
    return huey.pending_count()


def work() -> None:
    huey.create_consumer(workers=SLOTS).run()
