# mypy: disable-error-code="import"
"""RQ. Its usual worker forks for each job, and SimpleWorker does not."""

from redis import Redis
from rq import Queue, SimpleWorker

from . import LANES, SLOTS, URL, handle

redis = Redis.from_url(URL)
queues = [Queue(name, connection=redis) for name in LANES]


def submit(n: int, text: str) -> None:
    queues[0].enqueue(handle, text, result_ttl=0)


def submit_many(first: int, texts: list[str]) -> None:
    for n, queue in enumerate(queues):
        queue.enqueue_many([Queue.prepare_data(handle, [text], result_ttl=0) for text in texts[n::len(queues)]])


def call(n: int, text: str) -> object:
    return queues[0].enqueue(handle, text).latest_result(timeout=60).return_value


def held() -> int:
    return sum(len(queue) for queue in queues)


def work() -> None:
    if SLOTS == 1:
        SimpleWorker(queues, connection=redis).work(logging_level="WARNING")
    else:
        from rq.worker_pool import WorkerPool
        WorkerPool(queues, redis, SLOTS, SimpleWorker).start(burst=False, logging_level="WARNING")
