"""Chooses a handler by the job's header "kind", and decodes the body into the type that the handler names."""

from __future__ import annotations

import dataclasses
import functools
import inspect
import json
import re
import types
import typing
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum
from pathlib import Path
from typing import Any
from uuid import UUID
from weakref import WeakKeyDictionary

from . import _hints
from ._handler import Failure, Handler, RunningJob, Undecodable

_Decoder = Callable[[Any, str], Any]  # takes parsed JSON, and its place in the body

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


_SCALARS: dict[object, tuple[str, tuple[type, ...], Callable[[Any], object]]] = {
    str: ("a string", (str,), str),
    int: ("an integer", (int,), int),
    float: ("a number", (int, float), float),
    bool: ("true or false", (bool,), bool),
    type(None): ("null", (type(None),), lambda _: None),
    datetime: ("a time in ISO 8601", (str,), _time),
    date: ("a date in ISO 8601", (str,), date.fromisoformat),
    time: ("a time of day in ISO 8601", (str,), time.fromisoformat),
    timedelta: ("a duration in ISO 8601, such as PT90S", (str,), _duration),
    Decimal: ("a decimal number", (str, int, float), lambda value: Decimal(str(value))),
    UUID: ("a UUID", (str,), UUID),
    Path: ("a path", (str,), Path),
}


def by_kind(handlers: Mapping[str, Callable[..., object]]) -> Handler:
    """Return a handler that calls the plain or async function for the job's header "kind". Another kind fails the attempt.

    A function takes the job, and optionally its JSON body. The annotation of that second parameter is the body's type,
    such as a dataclass, a TypedDict or a pydantic model. A body that does not fit makes the job dead.
    """
    if not handlers or not all(isinstance(kind, str) and kind for kind in handlers):
        raise TypeError("by_kind needs at least one kind, and each must be a str that is not empty")
    known = {kind: _with_body(f"the handler of the kind {_show(kind)} is invalid", function) for kind, function in handlers.items()}
    wanted = "wanted one of " + ", ".join(map(_show, sorted(known)))

    def dispatch(job: RunningJob) -> object:
        if not (kind := job.headers.get("kind")):
            raise Failure(f'the job has no header "kind"; {wanted}')
        if kind not in known:
            raise Failure(f"unknown kind {_show(kind)}; {wanted}")
        return known[kind](job)

    _async_kinds[dispatch] = frozenset(kind for kind, function in handlers.items() if is_async(function))
    return dispatch


_async_kinds: WeakKeyDictionary[Handler, frozenset[str]] = WeakKeyDictionary()  # functools.wraps would copy an attribute


def async_kinds(handler: Handler) -> frozenset[str]:
    """Return the kinds whose functions are async, if by_kind has made the handler."""
    return _async_kinds.get(handler, frozenset()) if inspect.isfunction(handler) else frozenset()


def is_async(function: Callable[..., object]) -> bool:
    return inspect.iscoroutinefunction(function) or inspect.iscoroutinefunction(type(function).__call__)


def as_handler(function: Callable[..., object]) -> Handler:
    """Return a function of the job alone. If the function needs a second argument, that is the decoded body."""
    try:
        with suppress(ValueError):  # some functions in C have no signature
            _hints.signature(function, follow_wrapped=False).bind(None)
        return function
    except TypeError:
        handle = _with_body("the handler cannot be called with a job", function)

    async def handle_async(job: RunningJob) -> object:
        return await typing.cast(typing.Awaitable[object], handle(job))

    return handle_async if is_async(function) else handle


def _with_body(invalid: str, function: Callable[..., object]) -> Handler:
    try:
        if not (parameter := _body_parameter(_hints.signature(function))):
            return function
        decode = _Decoders().of(*_hints.of_parameter(function, parameter))
    except (AttributeError, NameError) as error:
        raise TypeError(f"{invalid}: {error}; wanted the body's types defined in the module, and not under TYPE_CHECKING") from None
    except (RecursionError, TypeError) as error:
        raise TypeError(f"{invalid}: {error}; wanted a function of (job) or (job, body)") from None

    optional = parameter.default is not parameter.empty

    def handle(job: RunningJob) -> object:
        if optional and not job.body:
            return function(job)
        try:
            body = decode(job.json(), "the body")
        except RecursionError:
            raise Undecodable("the body is nested too deeply") from None
        return function(job, body)

    return handle


def _body_parameter(signature: inspect.Signature) -> inspect.Parameter | None:
    """Return the second parameter, unless it has a default and no annotation, as in `lambda job, n=n`."""
    for second in list(signature.parameters.values())[1:2]:
        positional = second.kind in (second.POSITIONAL_ONLY, second.POSITIONAL_OR_KEYWORD)
        if positional and (second.default is second.empty or second.annotation is not second.empty):
            signature.bind(None, None)
            return second
    signature.bind(None)
    return None


def _show(value: object) -> str:
    if isinstance(value, (dict, list)):
        return "an object" if isinstance(value, dict) else "an array"
    text = json.dumps(value, ensure_ascii=False)
    return text if len(text) <= 100 else text[:100] + "…"


class _Decoders:
    """Makes decoders, so that an unsupported type is refused before the first job."""

    def __init__(self) -> None:
        self._records: dict[type, _Decoder] = {}  # a record can contain itself
        self._aliases: list[tuple[object, _Decoder]] = []  # not every type can be hashed

    def of(self, hint: Any, names: _hints.Names) -> _Decoder:
        hint = type(None) if hint is None else hint
        origin, arguments = typing.get_origin(hint) or hint, typing.get_args(hint)
        if isinstance(quoted := getattr(hint, "__forward_arg__", hint), str):
            return self._alias((quoted, id(names), names), lambda: self.of(_hints.resolve(quoted, names), names))
        if _hints.is_alias(hint):  # only the text tells unions apart that differ in their order
            return self._alias((repr(hint), hint), lambda: self.of(*_hints.of_alias(hint)))
        if hint in (Any, object):
            return lambda value, _: value
        if hasattr(hint, "model_validate_json"):  # pydantic; its strict mode takes times only from JSON
            # The encoder writes a field's name, and not its alias.
            options = {"by_name": True} if "by_name" in _hints.signature(hint.model_validate_json).parameters else {}
            return lambda value, at: _construct(lambda: hint.model_validate_json(json.dumps(value), **options), hint, at)
        if isinstance(hint, type) and (dataclasses.is_dataclass(hint) or hasattr(hint, "__required_keys__")):
            return self._records.get(hint) or self._record(hint)
        if _qualifier(hint):  # before Python 3.11, get_type_hints keeps those of typing_extensions
            return self.of(arguments[0], names)
        if hasattr(hint, "__supertype__"):  # a NewType
            return self.of(hint.__supertype__, names)
        if origin in (typing.Union, types.UnionType):
            return _union([self.of(each, names) for each in arguments])
        if origin is typing.Literal:
            return _choice([(each, each) for each in _literals(hint)])
        if isinstance(hint, type(Enum)):
            return _choice([(each.value, each) for each in typing.cast("type[Enum]", hint)])
        if origin is tuple and arguments and arguments[-1] is not ...:
            return _tuple([self.of(each, names) for each in arguments])
        if origin in (list, Sequence, tuple, set, frozenset):
            item, make = self.of(arguments[0] if arguments else Any, names), list if origin is Sequence else origin
            return lambda value, at: make(item(each, f"{at}[{i}]") for i, each in enumerate(_need(value, at, "an array", list)))
        if origin in (dict, Mapping) and (not arguments or _hints.unaliased(_hints.resolve(arguments[0], names)) in (str, Any)):
            item = self.of(arguments[1] if arguments else Any, names)
            return lambda value, at: {key: item(each, f"{at}[{_show(key)}]") for key, each in _need(value, at, "an object", dict).items()}
        if hint in _SCALARS:
            return functools.partial(_scalar, *_SCALARS[hint])
        raise TypeError(f"JSON is not decoded into {hint!r}, except in a pydantic model")

    def _alias(self, key: object, make: Callable[[], _Decoder]) -> _Decoder:
        """Make the decoder of an alias only once, because it can contain itself."""
        for known, decoder in self._aliases:
            if known == key:
                return decoder
        self._aliases.append((key, lambda value, at: made(value, at)))
        made: _Decoder = make()
        return made

    def _record(self, record: Any) -> _Decoder:
        """Decode a dataclass or TypedDict. Unknown fields are ignored, because a newer client may send them."""
        def decode(value: Any, at: str) -> object:
            if missing := required - _need(value, at, "an object", dict).keys():
                raise Undecodable(f"{at} has no field {_show(min(missing))}")
            values = {name: field(value[name], f"{at}[{_show(name)}]") for name, field in fields.items() if name in value}
            return _construct(lambda: record(**values), record, at)

        self._records[record] = decode
        if dataclasses.is_dataclass(record):
            parameters = _hints.signature(typing.cast(type, record)).parameters
            fields = {name: self.of(*_hints.of_field(typing.cast(type, record), name)) for name in parameters}
            required = {name for name, each in parameters.items() if each.default is each.empty}
        else:
            # __required_keys__ misses the qualifiers under `from __future__ import annotations`.
            marks = {name: _qualifier(hint) for name, hint in typing.get_type_hints(record, include_extras=True).items()}
            required = {name for name, mark in marks.items() if mark == "Required" or not mark and name in record.__required_keys__}
            fields = {name: self.of(hint, _hints.module_names(record)) for name, hint in typing.get_type_hints(record).items()}
        return decode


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


def _mismatch(value: object, at: str, wanted: str) -> Undecodable:
    return Undecodable(f"{at} is {_show(value)}; wanted {wanted}")


def _need(value: Any, at: str, wanted: str, *allowed: type) -> Any:
    if type(value) not in allowed:
        raise _mismatch(value, at, wanted)
    return value


def _scalar(wanted: str, allowed: tuple[type, ...], convert: Callable[[Any], object], value: Any, at: str) -> object:
    try:
        return convert(_need(value, at, wanted, *allowed))
    except (ArithmeticError, ValueError):
        raise _mismatch(value, at, wanted) from None


def _construct(make: Callable[[], object], record: type, at: str) -> object:
    try:
        return make()
    except ValueError as error:
        raise Undecodable(f"{at} is no valid {record.__name__}: {error}") from None


def _choice(choices: list[tuple[object, object]]) -> _Decoder:
    def decode(value: Any, at: str) -> object:
        for written, meant in choices:
            if type(written) is type(value) and written == value:
                return meant
        raise _mismatch(value, at, "one of " + ", ".join(_show(written) for written, _ in choices))

    return decode


def _tuple(items: list[_Decoder]) -> _Decoder:
    def decode(value: Any, at: str) -> object:
        if len(_need(value, at, "an array", list)) != len(items):
            raise Undecodable(f"{at} has {len(value)} items; wanted {len(items)}")
        return tuple(item(each, f"{at}[{i}]") for i, (item, each) in enumerate(zip(items, value)))

    return decode


def _union(members: list[_Decoder]) -> _Decoder:
    def decode(value: Any, at: str) -> object:
        causes = []
        for member in members:
            try:
                return member(value, at)
            except Undecodable as cause:
                causes.append(str(cause))
        raise Undecodable(", or ".join(causes))

    return decode
