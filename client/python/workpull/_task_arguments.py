"""Compares an argument of a task with what a worker would make of it."""

from __future__ import annotations

import dataclasses
import numbers
from collections.abc import Mapping, Sequence
from typing import Any

from . import _json
from ._fit import show

_PLAIN = {str, int, float, bool, type(None)}
_SOURCES: dict[type, type] = {dict: Mapping, list: Sequence, tuple: Sequence, str: str, int: numbers.Real, float: numbers.Real}


def require_same(sent: Any, arrived: Any, at: str) -> None:
    """Raise a TypeError if a value would change, or lose its type because no annotation names that."""
    is_record = dataclasses.is_dataclass(sent) or hasattr(sent, "model_dump")
    if not (type(sent) is type(arrived) if is_record else isinstance(sent, _SOURCES.get(type(arrived), object))):
        raise TypeError(f"{at} is of the type {type(sent).__name__}, and would arrive as {type(arrived).__name__}; "
                        "wanted an annotation with its own type")
    if type(arrived) in (list, tuple) and set(map(type, sent)) <= _PLAIN and list(sent) == list(arrived):
        return
    if (parts := _parts(sent)) is not None and (others := _parts(arrived)) is not None and (is_record or type(arrived) in _SOURCES):
        if lost := [key for key in parts if key not in others]:
            raise TypeError(f"{at} would lose its key {lost[0]!r:.100}; wanted only strings as keys, and none that its type lacks")
        for key, part in parts.items():
            if type(part) not in _PLAIN or part != others[key]:
                require_same(part, others[key], f"{at}[{show(key)}]")
    elif (type(sent) is type(arrived) or type(arrived) in _PLAIN) and sent != arrived and _json.encode(sent) != _json.encode(arrived):
        raise TypeError(f"{at} would arrive with another value; wanted no field that is left out, and no validator that changes it twice")


def _parts(value: Any) -> Mapping[Any, object] | None:
    if dataclasses.is_dataclass(value):
        return {each.name: getattr(value, each.name) for each in dataclasses.fields(value) if each.init or each.compare}
    if isinstance(value, Mapping) or hasattr(value, "model_dump"):
        return dict(value)
    return dict(enumerate(value)) if isinstance(value, (list, tuple)) else None
