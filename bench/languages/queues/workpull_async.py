"""Workpull's AsyncClient."""

from workpull import AsyncClient

from . import URL
from .workpull import job

client = AsyncClient(URL)


async def submit_async(n: int, text: str) -> None:
    await client.submit(job(n, text))
