"""Decodes a pydantic model. pydantic reads each fraction as a float, and does not say what it has left out."""

from __future__ import annotations

import dataclasses
import functools
import json
from collections import deque
from collections.abc import Mapping, Set
from decimal import Decimal
from typing import Any

from . import _hints
from ._fit import Decoder, Fit, Number, as_decimal, as_float, place
from ._handler import Undecodable


def model(hint: Any, in_union: bool) -> Decoder:
    # The encoder writes a field's name, and not its alias.
    options = {"by_name": True} if "by_name" in _hints.signature(hint.model_validate_json).parameters else {}

    def validate(value: object, **more: bool) -> object:
        return hint.model_validate_json(json.dumps(value), **options, **more)  # its strict mode takes times only from JSON

    def decode(value: Any, at: str, fit: Fit) -> object:
        if isinstance(value, dict):
            fit.known.update(place(at, key) for key in value.keys() & _fields(hint).keys())
        try:
            made = validate(value)
            if (exact := _compare(made, value, at, fit)) != value:
                made = validate(exact)
        except Undecodable:
            raise
        except ValueError as error:
            fit.refused_choices.update(place(at, str(each["loc"][0])) for each in getattr(error, "errors", list)()
                                       if each["type"] in ("literal_error", "enum") and len(each["loc"]) == 1)
            raise Undecodable(f"{at} is no valid {hint.__name__}: {error}") from None
        if in_union:
            try:
                validate(exact, strict=True)
            except ValueError:
                fit.conversions += 1
        return made

    return decode


@functools.cache
def _fields(hint: Any) -> dict[str, str]:
    """Return the name of the field that each key of a body goes to."""
    keys = {}
    for name, info in getattr(hint, "model_fields", {}).items():
        for alias in name, *getattr(info.validation_alias, "choices", [info.validation_alias]):
            keys[getattr(alias, "path", [alias])[0]] = name
    return keys


def _compare(made: Any, value: Any, at: str, fit: Fit) -> object:
    """Note how a value fits what pydantic has made of it. Return the value with a string for each number of a Decimal."""
    if getattr(made, "__pydantic_root_model__", False):
        made = made.root
    if isinstance(value, Number) and isinstance(made, Decimal) and made.as_tuple() != as_decimal(value).as_tuple():
        return value.text
    if type(value) in (int, Number) and isinstance(made, float):
        fit.conversions += type(value) is int
        as_float(value, at)
    elif isinstance(value, list) and isinstance(made, Set) and all(isinstance(each, Decimal) for each in made):
        return [each.text if isinstance(each, Number) else each for each in value]
    elif isinstance(value, list) and isinstance(made, (list, tuple, deque)) and len(made) == len(value):
        return [_compare(part, each, f"{at}[{i}]", fit) for i, (part, each) in enumerate(zip(made, value))]
    elif isinstance(value, dict) and (parts := _parts(made, value, fit)) is not None:
        for key in value:
            (fit.known if key in parts else fit.ignored).add(place(at, key))
        return {key: _compare(parts.get(key), each, place(at, key), fit) for key, each in value.items()}
    return value


def _parts(made: Any, value: dict[str, object], fit: Fit) -> Mapping[str, object] | None:
    """Return what each key of an object has become, or None if a validator has made something else of the object."""
    if hasattr(made, "model_fields_set"):
        fit.defaults += len(type(made).model_fields.keys() - made.model_fields_set)
        fit.conversions += len(made.model_extra or ())
        return {**(made.model_extra or {}), **{key: getattr(made, name) for key, name in _fields(made.__class__).items()}}
    if dataclasses.is_dataclass(made):
        return {each.name: getattr(made, each.name, None) for each in dataclasses.fields(made)}
    if isinstance(made, Mapping):  # its keys may have become numbers or dates
        return dict(zip(value, made.values())) if len(made) == len(value) and made.keys() != value.keys() else made
    return None
