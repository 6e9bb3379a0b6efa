"""The function of the batch handler, which takes a backlog without any queue."""

import os

from . import BATCH_SIZE, DIR, handle_batch

_BACKLOG = DIR + "/backlog"


def submit_many(first: int, texts: list[str]) -> None:
    with open(_BACKLOG, "ab") as file:
        file.write(b"." * len(texts))


def work() -> None:
    for left in range(os.path.getsize(_BACKLOG), 0, -BATCH_SIZE):
        handle_batch(range(min(left, BATCH_SIZE)))
