"""Makes calls with Client, or with AsyncClient if there is an argument. driver_test.go describes the protocol."""

import asyncio
import base64
import contextvars
import json
import re
import ssl
import sys
import threading
from collections import Counter
from collections.abc import Callable
from dataclasses import asdict, replace
from datetime import datetime, timedelta, timezone
from typing import Any

import workpull
from workpull import testing

Object = dict[str, Any]
background: list["asyncio.Task[Object]"] = []
ran: list[Object] = []


def snake(name: str) -> str:
    return re.sub("(?=[A-Z])", "_", name).lower()


def job(fields: Object) -> workpull.Job:
    convert: dict[str, Callable[[Any], Any]] = {
        "base64": base64.b64decode,
        "runAt": lambda seconds: datetime.fromtimestamp(seconds, timezone.utc),
        "startBy": lambda seconds: datetime.fromtimestamp(seconds, timezone.utc),
        "deadline": lambda seconds: datetime.fromtimestamp(seconds, timezone.utc),
        "timeout": lambda seconds: timedelta(seconds=seconds),
    }
    return workpull.Job(**{
        "body" if name in ("text", "base64") else snake(name): convert[name](value) if name in convert else value
        for name, value in fields.items()
    })


async def value(returned: Any) -> Any:
    return await returned if asyncio.iscoroutine(returned) else returned


async def items(listed: Any) -> list[Any]:
    return [each async for each in listed] if sys.argv[1:] else list(listed)


def content(result: workpull.Result) -> Object:
    return {"base64": base64.b64encode(result.body).decode(), "contentType": result.content_type}


def fake() -> testing.FakeClient:
    """Its handler plays a script, as in fake_cases_test.go."""
    runs: Counter[str] = Counter()

    def play(running: workpull.RunningJob) -> str:
        ran.append({"id": running.id})
        runs[running.id] += 1
        script, run = running.json(), runs[running.id]
        for child in script["adds"] if script["onRun"] in (0, run) else ():
            client.submit(job(child))
        if error := {"dead": workpull.Dead(), "snooze": workpull.Snooze(3600)}.get(script["ends"][:run][-1]):
            raise error
        return " ".join(f"{each.id}:{each.state}" for each in client.outcomes(running.after)) if running.after else ""

    client = testing.FakeClient(play)
    return client


def search(selection: Object) -> Object:
    times = {name: datetime.strptime(selection.pop(name), "%Y-%m-%dT%H:%M:%S%z") for name in ("from", "to") if name in selection}
    return selection | ({"from_": datetime.now(timezone.utc) - times.pop("from")} if "from" in times else {}) | times


async def run(clients: dict[str, Any], call: Object) -> Object:
    key = repr([call.get(name) for name in ("url", "token", "tokenFile")])
    if key not in clients and call.get("fake"):
        clients[key] = fake()
    elif key not in clients:
        settings = {snake(name): call[name] for name in ("retryFor", "requestTimeout", "headers", "token", "tokenFile") if name in call}
        if "caFile" in call:
            settings["ssl_context"] = ssl.create_default_context(cafile=call["caFile"])
        clients[key] = (workpull.AsyncClient if sys.argv[1:] else workpull.Client)(call["url"], **settings)
    client, jobs = clients[key], map(job, call["jobs"] or [])
    match call["method"]:
        case "submit":
            got = await value(client.submit(next(jobs)))
            plain = workpull.Receipt(id=got.id, state=got.state, known=got.known, warnings=got.warnings)
            assert got == plain or got.replaced  # as a released program may
            return asdict(got)
        case "gather":  # only for AsyncClient
            ends = await asyncio.gather(*map(client.submit, jobs), return_exceptions=True)
            return {"jobs": [failure(each) if isinstance(each, Exception) else asdict(each) for each in ends]}
        case "runAll":
            ran.clear()
            client.run_all()
            return {"jobs": ran}
        case "submitMany":
            return {"jobs": [asdict(receipt) for receipt in await value(client.submit_many(jobs))]}
        case "get":
            return dict(await value(client.get(call["id"])))
        case "result":
            return content(await value(client.result(call["id"], call.get("limit"))))
        case "cancel":
            return {"state": await value(client.cancel(call["id"]))}
        case "reschedule":
            return dict(await value(client.reschedule(call["id"], datetime.fromtimestamp(call["runAt"], timezone.utc))))
        case "status":
            return {"lanes": (await value(client.status()))["lanes"]}
        case "count":
            return {"counts": await value(client.count(**search(call["selection"])))}
        case "list":
            return {"jobs": await items(client.list(**search(call["selection"])))}
        case "stats":
            return dict(await value(client.stats(by=["kind", "lane"], step=timedelta(hours=1000), **search(call["selection"]))))
        case "outcomes":
            return {"jobs": [{"id": each.id, "state": each.state, "detail": each.detail, "kind": each.kind, "reason": each.reason}
                             | content(each) for each in await items(client.outcomes(call["id"], join=call.get("join")))]}
        case "redriveAll":
            return {"changed": await value(client.redrive_all(**call["selection"]))}
        case "schedule":
            periodic, schedule = next(jobs), {snake(name): each for name, each in call["schedule"].items()}
            if "start_by" in schedule:
                periodic = replace(periodic, start_by=timedelta(seconds=schedule.pop("start_by")))
            if "deadline" in schedule:
                periodic = replace(periodic, deadline=timedelta(seconds=schedule.pop("deadline")))
            return {"entries": [await value(client.schedule(call["id"], periodic, **schedule))]}
        case "periodic":
            return {"entries": [await value(client.periodic(call["id"]))]}
        case "listPeriodic":
            return {"entries": await items(client.list_periodic(call["id"]))}
        case "unschedule":
            await value(client.unschedule(call["id"]))
            return {}
        case "runPeriodic":
            return {"id": await value(client.run_periodic(call["id"]))}
        case "cancelAll":
            return {"changed": await value(client.cancel_all(**call["selection"]))}
        case "timeline":
            return dict(await value(client.timeline(call["id"])))
        case "logs":
            return {"logs": await value(client.logs(call["id"]))}
        case "submitLike":
            return asdict(await value(client.submit(await value(client.like(call["id"])))))
        case "eraseAll":
            return {"changed": (await value(client.erase_all(**search(call["selection"]))))["changed"]}
        case "erase" | "pauseLane" | "resumeLane":
            await value(getattr(client, snake(call["method"]))(call["id"]))
            return {}
    raise LookupError(call["method"])


def failure(error: Exception) -> Object:
    outcome: Object = {"error": "other", "message": str(error), "id": getattr(error, "id", None)}
    if isinstance(error, workpull.RefusedError):
        fields: Object = dict(error.job or {})
        outcome.update(error="refused", status=error.status, wanted=error.wanted, state=fields.get("state"), reason=fields.get("reason"))
        outcome.update(comparison=error.comparison, idTaken=isinstance(error, workpull.IdTakenError))
    elif isinstance(error, workpull.BatchError):
        outcome.update(error="batch", jobs=[failure(each) if isinstance(each, Exception) else asdict(each) for each in error.outcomes])
    elif isinstance(error, workpull.UnavailableError):
        outcome.update(error="unavailable")
    elif isinstance(error, TimeoutError):
        outcome.update(error="limit")
    return outcome


async def answer(clients: dict[str, Any], call: Object) -> Object:
    try:
        return await run(clients, call)
    except (workpull.WorkpullError, TimeoutError, ValueError, NotImplementedError) as error:
        return failure(error)


async def in_place(clients: dict[str, Any], call: Object) -> Object:
    """Make a call in the background, in a handler, after a handler, or plainly."""
    if call.get("background"):
        if sys.argv[1:]:
            background.append(asyncio.create_task(answer(clients, call)))
        else:
            threading.Thread(target=asyncio.run, args=[answer(clients, call)], daemon=True).start()
        return {}
    if "handler" not in call:
        return await answer(clients, call)
    if call.get("late"):
        contexts: list[contextvars.Context] = []
        await testing.run_async(lambda _: contexts.append(contextvars.copy_context()), job(call["handler"]))
        return await contexts[0].run(lambda: asyncio.create_task(answer(clients, call)))
    ended = await testing.run_async(lambda _: answer(clients, call), job(call["handler"]))
    assert ended.result, ended
    return dict(ended.result.json())


async def main() -> None:
    clients: dict[str, Any] = {}
    while line := await asyncio.to_thread(sys.stdin.buffer.readline):
        print(json.dumps(await in_place(clients, json.loads(line))), flush=True)


asyncio.run(main())
