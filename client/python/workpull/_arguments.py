"""Checks and formats the arguments of calls. Invalid ones raise TypeError or ValueError."""

import math
import re
from collections.abc import Mapping
from datetime import datetime, timedelta, timezone
from typing import cast
from urllib.parse import quote

_SELECTORS = ("state", "prefix", "group", "kind", "lane", "tag")
_TIMES = ("from_", "to")

Bound = str | datetime | timedelta  # a value of a search


def check_id(id: str) -> str:
    if not isinstance(id, str):
        raise TypeError(f"an id must be a str, not {type(id).__name__}")
    if not id or {b".", b".."} & set(id.encode().split(b"/")):  # encode refuses a lone surrogate
        raise ValueError(f"the id is {id!r}; wanted one that is not empty, and has no path segment '.' or '..'")
    return id


def check_new_id(id: str) -> str:
    """A stored job can have an id with outer spaces, so only a submission refuses it."""
    if check_id(id).strip(" ") != id:
        raise ValueError(f"the id is {id!r}; wanted one without outer spaces, which would not reach the handler")
    return id


def job_path(id: str) -> str:
    return "/v1/jobs/" + quote(check_id(id), safe="")


def entry_path(name: str) -> str:
    if not isinstance(name, str):
        raise TypeError(f"the name of a periodic entry must be a str, not {type(name).__name__}")
    if not re.fullmatch(r"[A-Za-z0-9][A-Za-z0-9._:-]{0,99}", name):
        raise ValueError(f"the name of the periodic entry is {name!r:.110}; "
                         "wanted 1 to 100 letters, digits, dashes, dots, colons or underscores, beginning with a letter or digit")
    return "/v1/periodic/" + name


def lane_path(name: str) -> str:
    if not re.fullmatch(r"[A-Za-z0-9][A-Za-z0-9._-]{0,62}", check_value("the lane", name)):
        raise ValueError(f"the lane is {name!r:.70}; wanted 1 to 63 letters, digits, dashes, dots or underscores")
    return "/v1/lanes/" + name.strip()


def check_value(name: str, value: str) -> str:
    """Check a header's value. The errors do not quote it, because it may be a secret."""
    if not isinstance(value, str):
        raise TypeError(f"{name} must be a str, not {type(value).__name__}")
    if not value.isprintable() and re.search(r"[\x00-\x08\x0a-\x1f\x7f\ud800-\udfff]", value):
        raise ValueError(f"{name} has a control character or a lone surrogate; wanted one line of text")
    return value.strip(" \t")


def check_headers(headers: Mapping[str, str] | None) -> dict[str, str]:
    checked: dict[str, str] = {}
    for name, value in dict(headers).items() if headers else ():
        if not re.fullmatch(r"[\w!#$%&'*+.^`|~-]+", name, re.ASCII) or name.lower() in checked:
            raise ValueError("a header name is invalid or repeated; wanted ASCII letters, digits and hyphens")
        checked[name.lower()] = check_value(f"the header {name}", value)
    return checked


def check_selection(selection: Mapping[str, str], may_be_empty: bool = True, also: tuple[str, ...] = ()) -> dict[str, str]:
    """None is refused, because leaving it out would select more jobs than the caller has meant."""
    for name, value in selection.items():
        if name not in _SELECTORS:
            raise TypeError(f"unknown argument {name!r} in a selection; wanted only {', '.join(_SELECTORS + also)}")
        if not check_value(name, value):
            raise ValueError(f"{name} is empty; wanted a value, or no such argument")
    if selection.get("state") == "all" and not may_be_empty:
        raise ValueError("the state is all, but finished jobs cannot be changed; wanted one state, or none")
    if not selection and not may_be_empty:
        raise ValueError(f"the selection is empty; wanted at least one of {', '.join(_SELECTORS)}")
    return dict(selection)


def check_search(search: Mapping[str, Bound]) -> dict[str, str]:
    """Like check_selection, but it also takes the times from_ and to, which only a call that changes nothing may have."""
    query = check_selection(cast(dict[str, str], {name: value for name, value in search.items() if name not in _TIMES}), also=_TIMES)
    for name in search.keys() & _TIMES:
        value = search[name]
        if not (text := check_value(name, value) if isinstance(value, str) else format_time(name, value)):
            raise ValueError(f"{name} is empty; wanted a datetime, a timedelta before now, or no such argument")
        query[name.rstrip("_")] = text
    return query


def format_run_at(value: datetime | timedelta) -> str:
    if not (text := format_time("run_at", value)):
        raise TypeError("run_at must be a datetime or a timedelta, not None")
    return text


def to_seconds(name: str, value: float | timedelta) -> float:
    if isinstance(value, timedelta):
        return value.total_seconds()
    if not isinstance(value, (int, float)):
        raise TypeError(f"{name} must be seconds or a timedelta, not {type(value).__name__}")
    if math.isnan(value):
        raise ValueError(f"{name} is NaN")
    return value


def parse_duration(text: str) -> float:
    """Return the seconds of a duration of at least a second, as a producer writes it."""
    return sum(float(number) * {"h": 3600, "m": 60, "s": 1}[unit] for number, unit in re.findall(r"([\d.]+)([hms])", text))


def format_duration(seconds: float) -> str:
    return f"{seconds:f}".rstrip("0").rstrip(".") + "s"


def format_time(name: str, value: datetime | timedelta | None) -> str | None:
    if value is None:
        return None
    if isinstance(value, timedelta):
        return format_duration(value.total_seconds())
    if not isinstance(value, datetime):
        raise TypeError(f"{name} must be a datetime or a timedelta, not {type(value).__name__}")
    if value.utcoffset() is None:
        raise ValueError(f"{name} has no time zone; wanted a time such as datetime.now(timezone.utc)")
    return value.astimezone(timezone.utc).isoformat()
