# mypy: disable-error-code="import, misc"
"""Celery on Redis or on Workpull. It stores results only in the rows that need them."""

from celery import Celery, chord

from . import HANDLER, LANES, OPTION, SLOTS, URL, handle, lane

app = Celery(broker=URL, backend=URL if HANDLER == "echo" or OPTION == "tags" else None)
app.conf.update(task_default_queue=LANES[0], task_queues={name: {} for name in LANES})
if URL.startswith("http"):
    app.conf.update(broker_url=URL.replace("http", "workpull"), broker_transport="workpull.celery:Transport")
task = app.task(handle)


def submit(n: int, text: str) -> None:
    task.apply_async([text], queue=lane(n))


def submit_many(first: int, texts: list[str]) -> None:
    if OPTION == "tags":
        chord(task.s(text) for text in texts[1:])(task.si(texts[0]))
        return
    with app.producer_or_acquire() as producer:
        for n, text in enumerate(texts, first):
            task.apply_async([text], queue=lane(n), producer=producer)


def call(n: int, text: str) -> object:
    return task.apply_async([text], queue=lane(n)).get()


def held() -> object:
    from redis import Redis
    redis = Redis.from_url(URL)
    return sum(redis.llen(name) for name in LANES) + len(redis.keys("celery-taskset-meta-*.s"))  # each chord has such a key


def work() -> None:
    app.worker_main(["--quiet", "worker", "--pool", "prefork" if SLOTS > 1 else "solo", "--concurrency", str(SLOTS),
                     "--without-mingle", "--without-gossip", "--without-heartbeat"])
