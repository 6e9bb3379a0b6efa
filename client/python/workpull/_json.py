"""Encodes the JSON of bodies and of results. A value that JSON cannot hold in full is refused."""

from __future__ import annotations

import dataclasses
import json
import math
import re
import sys
from collections import Counter, deque
from collections.abc import Callable, Mapping, Set, ValuesView
from datetime import date, datetime, time, timedelta
from enum import Enum
from types import CoroutineType
from typing import Any

_KEY_OF_ANOTHER_TYPE = re.compile(r'"(?:-?\d[\d.e+-]*|true|false|null)":')
_LONG = 8000  # characters
_ESCAPES = [(each.encode(), json.dumps(each)[1:-1].encode()) for each in ("\\", '"', *map(chr, range(32)))]
_MASK = '"**********"'  # what pydantic writes for a secret
_WRITTEN_AS_TEXT = ("uuid", "UUID"), ("decimal", "Decimal"), ("pathlib", "PurePath")  # by name, because their modules are slow to import


class NotAwaited(TypeError):
    """The value has a coroutine that has not started."""


def encode(value: object) -> bytes:
    """Return a body as JSON in UTF-8, or raise TypeError or ValueError. A model is written so that its class can read it."""
    return _quoted(value.encode()) if type(value) is str and len(value) > _LONG else _BODIES.text(value).encode()


def _quoted(text: bytes) -> bytes:
    """Write a string as the module json does. That looks at each character, and these searches are five times as fast."""
    for character, escape in _ESCAPES:
        if character in text:
            text = text.replace(character, escape)
    return b'"%s"' % text


def encode_result(value: object) -> bytes:
    """Like encode, but NaN and infinities are null. A model is written as for an API, with computed fields and masked secrets."""
    return _RESULTS.text(value).encode(errors="backslashreplace")


class _Encoder:
    def __init__(self, dump_model: Callable[[Any], object], nan_is_null: bool) -> None:
        self._dump_model, self._nan_is_null = dump_model, nan_is_null
        self._encode = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":"), default=self._plain).encode

    def text(self, value: object) -> str:
        try:
            try:
                text = self._encode(value)
            except (TypeError, ValueError):  # the module json has no hook for keys or for NaN
                text = self._encode(self._converted(value))
            if _KEY_OF_ANOTHER_TYPE.search(text, 0, text.rfind(":") + 1):
                _check_keys(text)
        except RecursionError:
            raise ValueError("the value is nested too deeply, or contains itself") from None
        return text

    def _plain(self, value: Any) -> object:
        return self._dump_model(value) if hasattr(value, "model_dump") and not isinstance(value, type) else _plain(value)

    def _converted(self, value: Any) -> object:
        if self._nan_is_null and isinstance(value, float) and not math.isfinite(value):
            return None
        if value is None or isinstance(value, (str, int, float)):
            return value
        if isinstance(value, (list, tuple)):
            return [self._converted(each) for each in value]
        if not isinstance(value, dict):
            return self._converted(self._plain(value))
        pairs = []
        for key, each in value.items():
            if isinstance(plain := self._converted(key), (dict, list)):
                raise TypeError(f"JSON has no key of the type {type(key).__name__}")
            pairs.append((plain if isinstance(plain, str) else self._encode(plain), self._converted(each)))
        return _as_dict(pairs)


def _as_dict(pairs: list[tuple[str, object]]) -> dict[str, object]:
    if len(members := dict(pairs)) < len(pairs):
        (name, _), = Counter(name for name, _ in pairs).most_common(1)
        raise ValueError(f"two keys of a dict are both {name!r:.100} in JSON")
    return members


_check_keys = json.JSONDecoder(object_pairs_hook=_as_dict, parse_int=len, parse_float=len).decode


def _dump_for_handler(model: Any) -> object:
    dumped = model.model_dump(mode="json", round_trip=True)
    if _MASK in json.dumps(dumped) and _has_secret(model.model_dump(round_trip=True)):
        raise ValueError(f"a secret in {type(model).__name__} would arrive as {_MASK}; wanted a serializer that reveals it, or no secret")
    return dumped


def _has_secret(value: object) -> bool:
    if isinstance(value, (dict, list, tuple, Set)):
        return any(map(_has_secret, value.values() if isinstance(value, dict) else value))
    return hasattr(value, "get_secret_value")


_BODIES = _Encoder(_dump_for_handler, nan_is_null=False)
_RESULTS = _Encoder(lambda model: model.model_dump(mode="json"), nan_is_null=True)


def _plain(value: Any) -> object:
    """Convert a value that the module json does not know."""
    if type(value) is datetime:  # the most common one; subclasses, such as that of pandas, are looked at below
        return value.isoformat()
    if not isinstance(value, type):
        if dataclasses.is_dataclass(value):
            return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
        names = {each.__name__ for each in type(value).__mro__ if each.__module__.partition(".")[0] == "pandas"}
        if names & {"NaTType", "NAType"}:
            return None
        if names & {"Interval", "Period"}:
            return str(value)
        if names & {"Series", "DataFrame"}:
            return _of_pandas(value)
        if hasattr(value, "tolist"):  # NumPy, PyTorch
            return _of_array(value)
    if isinstance(value, (date, time)):
        return value.isoformat()
    if isinstance(value, timedelta):
        return _duration(value // timedelta(microseconds=1) * 1000 + getattr(value, "nanoseconds", 0))
    if any(isinstance(value, getattr(sys.modules.get(module), name, ())) for module, name in _WRITTEN_AS_TEXT):
        return str(value)
    if isinstance(value, Enum):
        return value.value
    if isinstance(value, Mapping):
        return dict(value)
    if isinstance(value, (ValuesView, deque, range)):
        return list(value)
    if isinstance(value, Set):
        try:  # a set's own order differs between processes, so a repeated submission would count as other work
            return sorted(value)
        except TypeError:
            return sorted(value, key=repr)
    if isinstance(value, CoroutineType) and value.cr_frame and not value.cr_await and not value.cr_running:
        raise NotAwaited("JSON has no value of the type coroutine; an await may be missing")
    raise TypeError(f"JSON has no value of the type {type(value).__name__}")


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
    """Convert a Series or a DataFrame. Its labels are kept, unless they have no name and count from 0."""
    index = table.index
    numbered = index.names == [None] and index.dtype.kind in "iu" and index.tolist() == list(range(len(index)))
    if table.ndim == 1 and numbered:
        return table.tolist()
    if table.ndim == 1 and index.nlevels == 1 and index.is_unique:
        return dict(zip(index, table.tolist()))
    if table.ndim == 1 and table.name in (None, *index.names):
        table = table.rename("value")
    if not numbered:
        if index.name is not None and table.ndim == 2 and index.name in table.columns and table[index.name].tolist() == index.tolist():
            return _of_pandas(table.reset_index(drop=True))  # a column has the labels already
        table = table.reset_index()
    if not table.columns.is_unique:
        raise ValueError("a DataFrame has two columns of one name")
    return table.to_dict(orient="records")
