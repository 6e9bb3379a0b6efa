"""Decodes a pydantic model. pydantic reads each fraction as a float, and does not say what it has left out."""

from __future__ import annotations

import dataclasses
import functools
import json
from collections import deque
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from . import _hints
from ._fit import Decoder, Fit, Number, as_float, as_parsed, place
from ._handler import Undecodable


class _Digits(Number):
    """A float whose str has the digits that were sent. From that, pydantic makes a Decimal, unless it is reading JSON."""

    def __str__(self) -> str:
        return self.text


def model(hint: Any, in_union: bool) -> Decoder:
    # The encoder writes a field's name, and not its alias.
    options = {"by_name": True} if "by_name" in _hints.signature(hint.model_validate_json).parameters else {}

    def from_json(value: object, **more: bool) -> object:
        return hint.model_validate_json(json.dumps(value), **options, **more)  # its strict mode takes times only from JSON

    def validate(value: object) -> object:
        has_decimal, is_strict = _traits(hint)
        if not has_decimal or not _loses_digits(value):
            return from_json(value)
        if is_strict:
            from_json(value)
        return hint.model_validate(_with_digits(value), strict=False, **options)

    def decode(value: Any, at: str, fit: Fit) -> object:
        if isinstance(value, dict):
            fit.known.update(place(at, key) for key in value.keys() & {path[0] for path, _ in _fields(hint)})
        try:
            made = validate(value)
        except Undecodable:
            raise
        except ValueError as error:
            fit.refused_choices.update(place(at, str(each["loc"][0])) for each in getattr(error, "errors", list)()
                                       if each["type"] in ("literal_error", "enum") and len(each["loc"]) == 1)
            raise Undecodable(f"{at} is no valid {hint.__name__}: {error}") from None
        _compare(made, value, at, fit)
        if in_union:
            try:
                from_json(value, strict=True)
            except ValueError:
                fit.conversions += 1
        return made

    return decode


@functools.cache
def _traits(hint: Any) -> tuple[bool, bool]:
    """Return whether a model has a Decimal at any depth, and whether any part of it is strict."""
    parts, seen = [getattr(hint, "__pydantic_core_schema__", {})], set()
    has_decimal = is_strict = False
    for part in parts:  # the list grows
        if isinstance(part, (Mapping, list, tuple)) and id(part) not in seen:
            seen.add(id(part))
            if isinstance(part, Mapping):
                has_decimal, is_strict = has_decimal or part.get("type") == "decimal", is_strict or part.get("strict") is True
                part = [each for key, each in part.items() if key != "strict_schema"]
            parts += part
    return has_decimal, is_strict


def _loses_digits(value: object) -> bool:
    """Return whether a value has a number whose digits pydantic cannot get back from a float, such as 10.50."""
    if isinstance(value, (dict, list)):
        return any(map(_loses_digits, value.values() if isinstance(value, dict) else value))
    return isinstance(value, Number) and (value.text != repr(value) or value.is_integer())


def _with_digits(value: Any) -> object:
    if isinstance(value, dict):
        return {key: _with_digits(each) for key, each in value.items()}
    if isinstance(value, list):
        return [_with_digits(each) for each in value]
    return _Digits(value.text) if _loses_digits(value) else as_parsed(value)


@functools.cache
def _fields(hint: Any) -> list[tuple[list[Any], str]]:
    """Return the paths of keys and indexes in a body, each with the name of its field."""
    return [(getattr(alias, "path", [alias]), name) for name, info in getattr(hint, "model_fields", {}).items()
            for alias in (name, *getattr(info.validation_alias, "choices", [info.validation_alias]))]


def _compare(made: Any, value: Any, at: str, fit: Fit) -> None:
    """Note how a value fits what pydantic has made of it."""
    if getattr(made, "__pydantic_root_model__", False):
        made = made.root
    if type(value) in (int, Number) and isinstance(made, float):
        fit.conversions += type(value) is int
        as_float(value, at)
    elif isinstance(value, list) and isinstance(made, (list, tuple, deque)) and len(made) == len(value):
        for i, (part, each) in enumerate(zip(made, value)):
            _compare(part, each, f"{at}[{i}]", fit)
    elif isinstance(value, dict) and (parts := _parts(made, value, at, fit)) is not None:
        for key, each in value.items():
            (fit.known if key in parts else fit.ignored).add(place(at, key))
            _compare(parts.get(key), each, place(at, key), fit)


def _parts(made: Any, value: dict[str, object], at: str, fit: Fit) -> Mapping[str, object] | None:
    """Return what each key of an object has become, or None if a validator has made something else of the object."""
    if hasattr(made, "model_fields_set"):
        fit.defaults += len(type(made).model_fields.keys() - made.model_fields_set)
        fit.conversions += len(made.model_extra or ())
        parts = dict(made.model_extra or {})
        for path, name in _fields(made.__class__):
            if len(path) == 1:
                parts[path[0]] = getattr(made, name)
                continue
            parts.setdefault(path[0], None)
            with suppress(LookupError, TypeError):
                sent: Any = value
                for key in path:
                    sent = sent[key]
                _compare(getattr(made, name), sent, functools.reduce(place, path, at), fit)
        return parts
    if dataclasses.is_dataclass(made):
        return {each.name: getattr(made, each.name, None) for each in dataclasses.fields(made)}
    if isinstance(made, Mapping):  # its keys may have become numbers or dates
        return dict(zip(value, made.values())) if len(made) == len(value) and made.keys() != value.keys() else made
    return None
