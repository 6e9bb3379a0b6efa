"""Encodes the JSON of bodies and of results. A value that JSON cannot hold in full is refused."""

from __future__ import annotations

import dataclasses
import json
from collections.abc import Mapping, Set
from datetime import date, time, timedelta
from decimal import Decimal
from enum import Enum
from pathlib import PurePath
from typing import Any
from uuid import UUID


def encode(value: object, errors: str = "strict") -> bytes:
    """Return the value as JSON in UTF-8, or raise TypeError or ValueError. errors is the rule for lone surrogates."""
    try:
        try:
            text = _encode(value)
        except TypeError:  # the module json has no hook for keys
            text = _encode(_with_plain_keys(value))
    except RecursionError:
        raise ValueError("the value is nested too deeply, or contains itself") from None
    return text.encode(errors=errors)


def _plain(value: Any) -> object:
    """Convert a value that the module json does not know."""
    if not isinstance(value, type):
        if hasattr(value, "model_dump"):  # pydantic
            return value.model_dump(mode="json")
        if dataclasses.is_dataclass(value):
            return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
        names = {each.__name__ for each in type(value).__mro__ if each.__module__.partition(".")[0] == "pandas"}
        if names & {"NaTType", "NAType"}:
            return None
        if names & {"Series", "DataFrame"}:
            return _of_pandas(value)
        if hasattr(value, "tolist"):  # NumPy, PyTorch
            return _of_array(value)
    if isinstance(value, (date, time)):
        return value.isoformat()
    if isinstance(value, timedelta):
        return _duration(value // timedelta(microseconds=1) * 1000 + getattr(value, "nanoseconds", 0))
    if isinstance(value, (Decimal, PurePath, UUID)):
        return str(value)
    if isinstance(value, Enum):
        return value.value
    if isinstance(value, Mapping):
        return dict(value)
    if isinstance(value, Set):
        return list(value)
    raise TypeError(f"JSON has no value of the type {type(value).__name__}")


_encode = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":"), default=_plain).encode


def _duration(nanoseconds: int) -> str:
    """Write a duration as in ISO 8601."""
    seconds, rest = divmod(abs(nanoseconds), 10**9)
    return f"{'-' * (nanoseconds < 0)}PT{seconds}{f'.{rest:09}'.rstrip('.0')}S"


def _of_array(array: Any) -> object:
    """Like tolist, but keep what that drops: the names of fields, and the meaning of times that Python has no type for."""
    dtype = getattr(array, "dtype", None)
    kind, names = getattr(dtype, "kind", ""), getattr(dtype, "names", None)
    if not names and kind not in ("m", "M"):
        if type(plain := array.tolist()) is type(array):  # a long double
            raise TypeError(f"JSON has no value of the type {type(array).__name__}")
        return plain
    if array.ndim:
        return list(array)
    if names:
        return {name: array[name] for name in names}
    if not isinstance(plain := array.tolist(), int):
        return plain
    if kind == "M":
        return str(array)
    if array.dtype != "timedelta64[ns]":
        raise TypeError(f"JSON has no value of the type {array.dtype}")
    return _duration(plain)


def _of_pandas(table: Any) -> object:
    """Convert a Series or a DataFrame. Its labels are kept, unless they only number the rows from 0."""
    index = table.index
    numbered = index.names == [None] and index.dtype.kind in "iu" and index.tolist() == list(range(len(index)))
    if table.ndim == 1 and numbered:
        return table.tolist()
    if table.ndim == 1 and index.nlevels == 1 and index.is_unique:
        return dict(zip(index, table.tolist()))
    if not numbered:
        table = table.reset_index()
    if not table.columns.is_unique:
        raise ValueError("a DataFrame has two columns of one name")
    return table.to_dict(orient="records")


def _with_plain_keys(value: Any) -> object:
    if value is None or isinstance(value, (str, int, float)):
        return value
    if isinstance(value, (list, tuple)):
        return [_with_plain_keys(each) for each in value]
    if not isinstance(value, dict):
        return _with_plain_keys(_plain(value))
    converted: dict[str, object] = {}
    for key, each in value.items():
        if isinstance(plain := _with_plain_keys(key), (dict, list)):
            raise TypeError(f"JSON has no key of the type {type(key).__name__}")
        if (name := plain if isinstance(plain, str) else _encode(plain)) in converted:
            raise ValueError(f"two keys of a dict are both {name!r:.100} in JSON")
        converted[name] = _with_plain_keys(each)
    return converted
