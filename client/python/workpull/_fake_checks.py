"""Refuses for a FakeClient what every producer refuses, and writes options as a producer does."""

import re
from collections.abc import Mapping
from datetime import datetime, timedelta, timezone
from typing import Any

from ._types import refusal

_YEAR = 366 * 86400  # seconds
_CRON_NAMES = ("@hourly", "@daily", "@midnight", "@weekly", "@monthly", "@yearly", "@annually")
_CRON_RANGES = (0, 59), (0, 23), (1, 31), (1, 12), (0, 7)


def demand(holds: object, name: str, value: object, wanted: str) -> None:
    if not holds:
        raise refusal(400, f"{name} is {value!r}", wanted)


def time_of(name: str, text: str) -> str:
    """Return a time in UTC for a time or a duration, as the client has encoded them. Such texts sort by their times."""
    now = datetime.now(timezone.utc)
    at = now + timedelta(seconds=float(text[:-1])) if text.endswith("s") else datetime.fromisoformat(text)
    demand((at - now).total_seconds() <= _YEAR, name, text, "a time at most 366 days ahead")
    return at.isoformat(timespec="microseconds").replace("+00:00", "Z")


def is_ahead(time: str) -> bool:
    return time > time_of("now", "0s")


def expiry(options: Mapping[str, Any]) -> str:
    return str(min(options.get("startBy", "never"), options.get("deadline", "never")))


def checked_options(sent: Mapping[str, Any]) -> dict[str, Any]:
    options = dict(sent)
    for name, value in sent.items():
        if name in ("runAt", "startBy", "deadline"):
            options[name] = time_of(name, value)
        elif name in ("group", "uniqueKey", "tag", "after"):
            demand(0 < len(value.encode()) <= 128, name, value, "1 to 128 bytes of text")
        elif name == "priority":
            options[name] = value.lower()
            demand(options[name] in ("high", "normal", "low"), name, value, "high, normal or low")
        elif name == "maxAttempts":
            demand(1 <= value <= 1000, name, value, "a whole number from 1 to 1000")
        elif name == "timeout":
            demand(1 <= (seconds := float(value[:-1])) <= 168 * 3600, name, value, "a duration from 1s to 168h")
            options[name] = re.sub("^0h(0m)?", "", f"{seconds // 3600:g}h{seconds // 60 % 60:g}m{seconds % 60:g}s")
    key, after = options.get("uniqueKey", ""), options.get("after", "")
    demand(not key.startswith("periodic:"), "uniqueKey", key, 'one that does not begin with "periodic:"')
    demand(after != options.get("tag"), "after", after, "another tag than the job's own, or it would never run")
    demand(not re.fullmatch(r"(\d+(\.\d+)?(ms|s|m|h))+", after), "after", after, "a tag, or a time in run_at")
    demand(expiry(options) > options.get("runAt", ""), "the job's last time to start", expiry(options), "a time after the run-at time")
    return options


def check_schedule(entry: Mapping[str, Any]) -> None:
    if every := entry.get("every"):
        demand(1 <= float(every[:-1]) <= _YEAR, "every", every, "a duration from 1s to 366 days")
        demand("timeZone" not in entry, "timeZone", entry.get("timeZone"), "none, because every follows real time")
    elif (cron := entry["cron"]).lower() not in _CRON_NAMES:
        demand(len(fields := cron.split()) == 5, "cron", cron, "five fields, from the minute to the day of the week")
        for text, (least, most) in zip(fields, _CRON_RANGES):
            numbers = re.findall(r"\d+", re.sub(r"[/#]\d+", "", text))
            demand(all(least <= int(each) <= most for each in numbers), "a field of cron", text, f"numbers from {least} to {most}")
