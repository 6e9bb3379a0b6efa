"""Is only checked, by mypy and by pyright. Each comment expects an error, and both fail if there is none."""
# pyright: strict, reportUnnecessaryTypeIgnoreComment=error

from dataclasses import dataclass
from datetime import timedelta

import workpull

tasks = workpull.Tasks()


@dataclass
class Size:
    width: int


@tasks.task(max_attempts=3)
def resize(path: str, *, width: int) -> Size:
    return Size(width)


@tasks.task
async def fetch(url: str) -> list[str]:
    return [url]


async def right() -> tuple[Size, Size, Size, list[str], list[str], list[str], workpull.Job]:
    workpull.serve(tasks)
    later = resize.with_options(run_at=timedelta(seconds=5), priority="low")
    return (resize("a.png", width=3), resize.submit("a.png", width=3).result(), later.submit(path="a.png", width=3).result(60),
            await fetch("u"), fetch.submit("u").result(), await (await fetch.submit_async("u")).result_async(), later.job("a", width=1))


async def wrong(result: workpull.Result) -> None:
    resize.submit("a.png")  # type: ignore[call-arg]
    resize.submit("a.png", width="3")  # type: ignore[arg-type]
    resize.submit("a.png", width=3, hight=4)  # type: ignore[call-arg]
    resize.with_options(tag="t").submit(7, width=3)  # type: ignore[arg-type]
    resize.with_options(tga="t")  # type: ignore[call-arg]
    resize.with_options(priority="urgent")  # type: ignore[arg-type]
    resize.job("a.png", 3)  # type: ignore[misc]
    resize(7, width=3)  # type: ignore[arg-type]
    resize.submit("a.png", width=3).result().hight  # type: ignore[attr-defined]
    resize.value_of(result).hight  # type: ignore[attr-defined]
    await fetch.submit_async(7)  # type: ignore[arg-type]
    fetch.submit("u").result().append(7)  # type: ignore[arg-type]
    tasks.task(max_atempts=3)  # type: ignore[call-overload]
    workpull.Job(json=1, knid="mail")  # type: ignore[call-arg]
