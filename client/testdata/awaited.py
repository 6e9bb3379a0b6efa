"""Awaits many results, and submits other jobs meanwhile. awaited_test.go starts the worker after the line on stdout."""

import asyncio
import resource
import statistics
import sys
import time

from workpull import AsyncClient, Job

client, results, seconds = AsyncClient(sys.argv[1], request_timeout=3600, retry_for=0), int(sys.argv[2]), int(sys.argv[3])


async def submit_for(seconds: float) -> str:
    delays: list[float] = []
    began, used = time.monotonic(), time.process_time()
    while len(delays) < 3 or time.monotonic() < began + seconds:
        due = time.monotonic() + seconds / 300
        await asyncio.sleep(seconds / 300)
        await client.submit(Job(body="other"))
        delays.append(1000 * (time.monotonic() - due))  # with the time for which the loop was busy
    load = (time.process_time() - used) / (time.monotonic() - began)
    return f"median {statistics.median(delays):.1f} ms, longest {max(delays):.0f} ms, {load:.0%} of a core"


async def main() -> None:
    resource.setrlimit(resource.RLIMIT_NOFILE, (1024, 1024))
    ids = [f"job-{number}" for number in range(results)]
    await client.submit_many(Job(id=id, body=id) for id in ids)
    alone = await submit_for(seconds / 3)
    awaited = asyncio.gather(*map(client.result, ids))
    for _ in range(0 if seconds else results):  # the test lets each call begin; a measurement includes that time
        await asyncio.sleep(0)
    print(f"a submission alone: {alone}; with {results} results awaited: {await submit_for(seconds)}", flush=True)
    began = time.monotonic()
    assert [result.text for result in await awaited] == ids
    print(f"the worker ran the jobs, and all results arrived, in {time.monotonic() - began:.1f} s", file=sys.stderr)


asyncio.run(main())
