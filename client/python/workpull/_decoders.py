"""Decodes a job's body into the type that its handler names. A value arrives as it was sent, or is refused."""

from __future__ import annotations

import dataclasses
import functools
import itertools
import math
import re
import types
import typing
from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum
from pathlib import Path
from typing import Any
from uuid import UUID

from . import _hints
from ._fit import Decoder, Fit, Number, as_decimal, as_float, as_parsed, mismatch, place, show
from ._handler import RunningJob, Undecodable, parse_body
from ._models import model
from ._unions import union

_TIME = re.compile(r"(\d{4}-\d\d-\d\d[Tt ]\d\d:\d\d:\d\d)(?:[.,](\d+))?(?:([+-]\d\d)(?::?(\d\d(?::\d\d)?))?)?", re.ASCII)
_DURATION = re.compile(r"(-)?P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?)?", re.ASCII)


def _time(text: str) -> datetime:
    """Rewrite a time for Python 3.10, which needs three or six decimals, and a zone such as +01:00."""
    text = text.replace("Z", "+00:00")
    if match := _TIME.fullmatch(text.replace("z", "+00:00")):
        seconds, decimals, zone_hours, zone_rest = match.groups("")
        text = f"{seconds}.{decimals[:6]:0<6}" + (zone_hours and f"{zone_hours}:{zone_rest or '00'}")
    return datetime.fromisoformat(text)


def _duration(text: str) -> timedelta:
    if not (match := _DURATION.fullmatch(text)) or text[-1] in "PT":
        raise ValueError(text)
    sign, days, hours, minutes, seconds = match.groups("0")
    duration = timedelta(days=int(days), hours=int(hours), minutes=int(minutes), microseconds=int(Decimal(seconds) * 10**6))
    return -duration if sign == "-" else duration


# What a type wants, the types of JSON that it takes, and its conversion. The first of those types is the one that it is sent as.
_SCALARS: dict[object, tuple[str, tuple[type, ...], Callable[[Any], object]]] = {
    str: ("a string", (str,), str),
    int: ("an integer", (int,), int),
    bool: ("true or false", (bool,), bool),
    type(None): ("null", (type(None),), lambda _: None),
    datetime: ("a time in ISO 8601", (str,), _time),
    date: ("a date in ISO 8601", (str,), date.fromisoformat),
    time: ("a time of day in ISO 8601", (str,), time.fromisoformat),
    timedelta: ("a duration in ISO 8601, such as PT90S", (str,), _duration),
    Decimal: ("a decimal number", (str, int, Number, float), as_decimal),
    UUID: ("a UUID", (str,), UUID),
    Path: ("a path", (str,), Path),
}
_ARRAYS = list, Sequence, tuple, set, frozenset


def body_decoder(hint: Any, names: _hints.Names) -> Callable[[RunningJob], object]:
    """Raise a TypeError for a type that JSON cannot carry, so that it is refused before the first job."""
    decoders = Decoders()
    decode = decoders.of(hint, names)
    return lambda job: decode(parse_body(job, decoders.parse_float), "the body", Fit())


class Decoders:
    """Makes the decoders for one type of body."""

    def __init__(self) -> None:
        self.needs_digits = False  # parsing is faster without them
        self._has_choice = False  # a union needs to know how a record fits
        self._records: dict[type, Decoder] = {}  # a record can contain itself
        self._aliases: list[tuple[object, Decoder]] = []  # not every type can be hashed

    @property
    def parse_float(self) -> Callable[[str], float]:
        return Number if self.needs_digits else float

    def of(self, hint: Any, names: _hints.Names) -> Decoder:
        hint = type(None) if hint is None else hint
        origin, arguments = typing.get_origin(hint) or hint, typing.get_args(hint)
        if isinstance(quoted := getattr(hint, "__forward_arg__", hint), str):
            return self._alias((quoted, id(names), names), lambda: self.of(_hints.resolve(quoted, names), names))
        if _hints.is_alias(hint):
            return self._alias(hint, lambda: self.of(*_hints.of_alias(hint)))
        if hint in (Any, object):
            return lambda value, *_: as_parsed(value) if self.needs_digits else value
        if _is_model(hint):
            self.needs_digits = True
            return model(hint, self._has_choice)
        if _is_record(hint):
            return self._records.get(hint) or self._record(hint)
        if _qualifier(hint):  # before Python 3.11, get_type_hints keeps those of typing_extensions
            return self.of(arguments[0], names)
        if hasattr(hint, "__supertype__"):  # a NewType
            return self.of(hint.__supertype__, names)
        if origin in (typing.Union, types.UnionType):
            return self._union(arguments, names)
        if origin is typing.Literal:
            return _Choice([(each, each) for each in _literals(hint)])
        if isinstance(hint, type(Enum)):
            return _Choice([(each.value, each) for each in typing.cast("type[Enum]", hint)])
        if origin is tuple and arguments and arguments[-1] is not ...:
            return _tuple([self.of(each, names) for each in arguments])
        if origin in _ARRAYS:
            return self._array(arguments[0] if arguments else Any, names, list if origin is Sequence else origin)
        if origin in (dict, Mapping) and (not arguments or _hints.unaliased(_hints.resolve(arguments[0], names)) in (str, Any)):
            return _mapping(self.of(arguments[1] if arguments else Any, names))
        self.needs_digits |= hint in (float, Decimal)
        if hint is float:
            return _float
        if hint in _SCALARS:
            return functools.partial(_scalar, *_SCALARS[hint])
        raise TypeError(f"JSON is not decoded into {hint!r}, except in a pydantic model")

    def _array(self, hint: Any, names: _hints.Names, make: Callable[[Iterable[object]], object]) -> Decoder:
        item = self.of(hint, names)

        def decode(value: Any, at: str, fit: Fit) -> object:
            found = set(map(type, _need(value, at, "an array", list)))
            if hint in (str, int, bool) and found == {hint}:  # long arrays are mostly such, and need no call for each item
                return make(value)
            if hint is float and found == {Number} and not self._has_choice and math.isfinite(sum(value)):
                return make(map(float, value))
            return make(item(each, f"{at}[{i}]", fit) for i, each in enumerate(value))

        return decode

    def _alias(self, key: object, make: Callable[[], Decoder]) -> Decoder:
        """Make the decoder of an alias only once, because it can contain itself."""
        for known, decoder in self._aliases:
            if known == key:
                return decoder
        self._aliases.append((key, lambda value, at, fit: made(value, at, fit)))
        made: Decoder = make()
        return made

    def _union(self, members: tuple[Any, ...], names: _hints.Names) -> Decoder:
        self._has_choice |= len(members) - (type(None) in members) > 1
        decoders = [(_name(each), self.of(each, names)) for each in members]
        for one, other in itertools.permutations(map(_hints.unaliased, members), 2):
            if _hides(one, other):
                raise TypeError(f"JSON cannot tell {_name(other)} from {_name(one)}, so a union needs only one of them, "
                                "or classes with a field that differs, such as a Literal")
        return union(decoders)

    def _record(self, record: Any) -> Decoder:
        """Decode a dataclass or TypedDict. Unknown fields are ignored, because a newer client may send them."""
        def decode(value: Any, at: str, fit: Fit) -> object:
            places = {name: place(at, name) for name in _need(value, at, "an object", dict) if name in fields or self._has_choice}
            if self._has_choice:
                for name, where in places.items():
                    (fit.known if name in written else fit.ignored).add(where)
                fit.defaults += len(fields.keys() - value.keys())
                fit.refused_choices.update(where for name, where in places.items()
                                           if isinstance(choice := fields.get(name), _Choice) and not choice.matches(value[name]))
            if missing := required - value.keys():
                raise Undecodable(f"{at} has no field {show(min(missing))}")
            values = {name: field(value[name], places[name], fit) for name, field in fields.items() if name in value}
            try:
                return record(**values)
            except ValueError as error:
                raise Undecodable(f"{at} is no valid {record.__name__}: {error}") from None

        self._records[record] = decode
        if dataclasses.is_dataclass(record):
            parameters = _hints.signature(typing.cast(type, record)).parameters
            fields = {name: self.of(*_hints.of_field(typing.cast(type, record), name)) for name in parameters}
            required = {name for name, each in parameters.items() if each.default is each.empty}
            written = {*fields, *(each.name for each in dataclasses.fields(record))}
        else:
            # __required_keys__ misses the qualifiers under `from __future__ import annotations`.
            marks = {name: _qualifier(hint) for name, hint in typing.get_type_hints(record, include_extras=True).items()}
            required = {name for name, mark in marks.items() if mark == "Required" or not mark and name in record.__required_keys__}
            fields = {name: self.of(hint, _hints.module_names(record)) for name, hint in typing.get_type_hints(record).items()}
            written = set(fields)
        return decode


def _is_model(hint: Any) -> bool:
    return hasattr(hint, "model_validate_json")


def _is_record(hint: Any) -> bool:
    return isinstance(hint, type) and (dataclasses.is_dataclass(hint) or hasattr(hint, "__required_keys__"))


def _name(hint: Any) -> str:
    return str(hint) if typing.get_origin(hint) else getattr(hint, "__name__", str(hint))


def _hides(one: Any, other: Any) -> bool:
    """Whether each value of the other type has the JSON of a value of the one. A union finds further overlaps in the job that has them."""
    origin, arguments = typing.get_origin(one) or one, typing.get_args(one)
    if one is str and isinstance(other, type) and (scalar := _SCALARS.get(other)):
        return other is not str and scalar[1][0] is str
    if isinstance(other, type(Enum)):
        return all(type(each.value) is one for each in typing.cast("type[Enum]", other))
    if origin is list and (typing.get_origin(other) or other) in (tuple, set, frozenset):
        items: tuple[Any, ...] = typing.get_args(other) or (Any,)
        return arguments in ((), (Any,)) or all(each in (arguments[0], ...) for each in items)
    if (fields := _field_types(other)) is None:
        return False
    return origin in (dict, Mapping) and arguments[1:] in ((), (Any,)) or one is not other and _field_types(one) == fields


def _field_types(hint: Any) -> dict[str, Any] | None:
    """Return the fields of a dataclass or a model. A model's constraints can tell it apart, and so can a __post_init__."""
    if _is_model(hint) and hasattr(hint, "__pydantic_decorators__"):
        checks = hint.__pydantic_decorators__
        if not checks.field_validators and not checks.model_validators and not hint.__pydantic_root_model__:
            return {name: (info.annotation, *info.metadata) for name, info in hint.model_fields.items()}
    elif isinstance(hint, type) and dataclasses.is_dataclass(hint) and not hasattr(hint, "__post_init__"):
        return {name: _hints.of_field(hint, name)[:1] for name in _hints.signature(hint).parameters}
    return None


def _literals(hint: Any) -> list[object]:
    """Return the values of a Literal, which may contain aliases of others."""
    if typing.get_origin(hint := _hints.unaliased(hint)) in (typing.Literal, typing.Union):
        return [value for each in typing.get_args(hint) for value in _literals(each)]
    return [None if type(None) is hint else hint]


def _qualifier(hint: Any) -> str:
    """Return "Required" or "NotRequired" for a field of a TypedDict that has one."""
    name = getattr(typing.get_origin(hint), "_name", "")
    if name == "ReadOnly" or typing.get_origin(hint) is typing.Annotated:
        return _qualifier(typing.get_args(hint)[0])
    return name if name in ("Required", "NotRequired") else ""


def _need(value: Any, at: str, wanted: str, *allowed: type) -> Any:
    if type(value) not in allowed:
        raise mismatch(value, at, wanted)
    return value


def _scalar(wanted: str, allowed: tuple[type, ...], convert: Callable[[Any], object], value: Any, at: str, fit: Fit) -> object:
    _need(value, at, wanted, *allowed)
    fit.conversions += type(value) is not allowed[0] or convert is _time and ":" not in str(value)  # a date is read as its midnight
    try:
        return convert(value)
    except (ArithmeticError, ValueError):
        raise mismatch(value, at, wanted) from None


def _float(value: Any, at: str, fit: Fit) -> float:
    made = as_float(_need(value, at, "a number", Number, int, float), at)
    # Rounding is worse than the conversion to a Decimal.
    fit.conversions += 2 * (repr(made) != value.text and as_decimal(made) != as_decimal(value)) if type(value) is Number else 2
    return made


@dataclasses.dataclass(frozen=True)
class _Choice:
    """Decodes a Literal or an enum."""

    choices: list[tuple[object, object]]  # as written, and as meant

    def matches(self, value: object) -> list[object]:
        value = float(value) if isinstance(value, Number) else value
        return [meant for written, meant in self.choices if type(written) is type(value) and written == value]

    def __call__(self, value: object, at: str, _: Fit) -> object:
        if found := self.matches(value):
            return found[0]
        raise mismatch(value, at, "one of " + ", ".join(show(written) for written, _ in self.choices))


def _mapping(item: Decoder) -> Decoder:
    return lambda value, at, fit: {key: item(each, place(at, key), fit) for key, each in _need(value, at, "an object", dict).items()}


def _tuple(items: list[Decoder]) -> Decoder:
    def decode(value: Any, at: str, fit: Fit) -> object:
        if len(_need(value, at, "an array", list)) != len(items):
            raise Undecodable(f"{at} has {len(value)} items; wanted {len(items)}")
        return tuple(item(each, f"{at}[{i}]", fit) for i, (item, each) in enumerate(zip(items, value)))

    return decode
