"""Workpull's Client and serve."""

import workpull
from workpull import Client, Job

from . import BATCH_SIZE, HANDLER, OPTION, URL, handle, handle_batch, lane

client = Client(URL)


def job(n: int, text: str) -> Job:
    if OPTION == "lanes":
        return Job(json=text, lane=lane(n))
    return Job(json=text, unique_key=f"key-{n}") if OPTION == "keys" else Job(json=text)


def submit(n: int, text: str) -> None:
    client.submit(job(n, text))


def submit_many(first: int, texts: list[str]) -> None:
    if OPTION == "tags":
        tag = f"tag-{first}"
        client.submit_many([*(Job(json=text, tag=tag) for text in texts[1:]), Job(json=texts[0], after=tag)])
    else:
        client.submit_many(job(n, text) for n, text in enumerate(texts, first))


def call(n: int, text: str) -> str:
    return client.result(client.submit(job(n, text)).id).text


def plain(_: object, text: str) -> str | None:
    return handle(text)


async def coroutine(_: object, text: str) -> None:
    handle(text)


def work() -> None:
    if HANDLER == "batch":
        workpull.serve(workpull.batched(size=BATCH_SIZE)(handle_batch))
    else:
        workpull.serve(coroutine if HANDLER == "async" else plain)
