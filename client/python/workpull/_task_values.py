"""Turns a task's arguments into a body, and its return value into a result, and back. A body has the arguments by their names."""

from __future__ import annotations

import functools
import inspect
import json
import typing
from collections.abc import Callable, Generator, Iterable, Iterator, Mapping, Sequence
from types import GenericAlias
from typing import Any

from . import _hints, _json
from ._decoders import Decoders
from ._fit import Decoder, Fit, place, show
from ._handler import Exact, Failure, Handler, RunningJob, Undecodable, parse_body
from ._kinds import is_async
from ._task_arguments import require_same
from ._types import JobOutcome, Result

_RAW = bytes, Result  # return types that are no JSON


class TaskValues:
    """Reads a function's annotations only at its first use, because they may name what its module defines later."""

    def __init__(self, kind: str, function: Callable[..., Any]) -> None:
        self.kind, self.function, self._signature = kind, function, _hints.signature(function)

    def body(self, args: Sequence[object], kwargs: Mapping[str, object]) -> dict[str, object]:
        """Return the body of a call, after a trial of what a worker would make of it."""
        types = self._types
        try:
            sent = self._signature.bind(*args, **kwargs).arguments
            if clash := (rest := sent.pop(types.rest, {})).keys() & types.parameters:
                raise TypeError(f"the argument {show(min(clash))} has the name of another parameter; wanted each name once")
            text = _json.encode(sent := sent | rest)
            for name, value in types.arguments(types.parse(text)).items():
                require_same(sent[name], value, place("the body", name))
        except (TypeError, Undecodable) as error:
            raise TypeError(f"the call of the task {show(self.kind)} is invalid: {error}") from None
        copy: dict[str, object] = json.loads(text)  # the caller may change the arguments before it submits the job
        return copy

    @functools.cached_property
    def handler(self) -> Handler:
        types = self._types

        def handle(job: RunningJob) -> object:
            return types.result(self._call(job))

        async def handle_async(job: RunningJob) -> object:
            return types.result(await self._call(job))

        return handle_async if is_async(self.function) else handle

    def returned(self, result: Result) -> Any:
        if isinstance(result, JobOutcome):
            if result.kind != self.kind:
                raise ValueError(f"job {result.id!r} has the kind {result.kind!r}; wanted one of the task {self.kind!r}")
            if result.state != "confirmed" or result.result_error:
                raise ValueError(f"job {result.id!r} is {result.state}, and has no result: {result.result_error or result.reason}"
                                 .removesuffix(": "))
        try:
            return self._types.returned(result)
        except ValueError as error:
            raise ValueError(f"the result does not fit the task {show(self.kind)}: {error}") from None

    def _call(self, job: RunningJob) -> Any:
        try:
            body = parse_body(job, self._types.parse_float) if job.body else {}
            arguments = self._types.arguments(body)
        except RecursionError:
            raise Undecodable("the body is nested too deeply") from None
        if unknown := body.keys() - arguments.keys():  # a rollout may bring that parameter
            raise Failure(f"the task {show(self.kind)} has no parameter {show(min(unknown))}; wanted only {self._types.names}")
        rest = {name: arguments.pop(name) for name in body if name not in self._types.parameters}
        bound = inspect.BoundArguments(self._signature, arguments)  # type: ignore[arg-type]
        bound.apply_defaults()
        return self.function(*bound.args, **bound.kwargs, **rest)

    @functools.cached_property
    def _types(self) -> _Types:
        invalid = f"the task {show(self.kind)} is invalid"
        try:
            return _Types(self.function, self._signature)
        except (AttributeError, NameError) as error:
            raise TypeError(f"{invalid}: {error}; wanted its types defined in the module, and not under TYPE_CHECKING") from None
        except (RecursionError, TypeError) as error:
            raise TypeError(f"{invalid}: {error}; wanted parameters and a return value that JSON can carry") from None


class _Types:
    """The decoders of a function's parameters and of its return value."""

    def __init__(self, function: Callable[..., Any], signature: inspect.Signature) -> None:
        decoders, parameters = Decoders(), signature.parameters.values()
        self.parameters: dict[str, Decoder] = {}
        self.rest, self._others = "", None  # the name and the decoder of a parameter such as **kwargs
        for each in parameters:
            hint, names = _hints.of_annotation(function, each.annotation)
            if each.kind is each.VAR_KEYWORD:
                self.rest, self._others = each.name, decoders.of(hint, names)
            else:
                self.parameters[each.name] = decoders.of(GenericAlias(list, hint) if each.kind is each.VAR_POSITIONAL else hint, names)
        self._required = {each.name for each in parameters
                          if each.default is each.empty and each.kind not in (each.VAR_POSITIONAL, each.VAR_KEYWORD)}
        self.names = ", ".join(map(show, self.parameters)) or "an empty body"
        self._returns, names = _hints.of_annotation(function, signature.return_annotation)
        self._yields = (typing.get_origin(self._returns) or self._returns) in (Generator, Iterable, Iterator)
        if self._yields:
            self._returns = GenericAlias(list, (typing.get_args(self._returns) or (Any,))[0])
        self._result = decoders.of(Any if self._returns in (*_RAW, typing.NoReturn) else self._returns, names)
        self.parse_float = decoders.parse_float

    def parse(self, text: bytes) -> Any:
        return json.loads(text, parse_float=None if self.parse_float is float else self.parse_float)

    def arguments(self, body: object) -> dict[str, Any]:
        if not isinstance(body, dict):
            raise Undecodable(f"the body is {show(body)}; wanted an object with the arguments by their names")
        if missing := self._required - body.keys():
            raise Undecodable(f"the body has no field {show(min(missing))}; wanted {self.names}")
        return {name: decode(value, place("the body", name), Fit()) for name, value in body.items()
                if (decode := self.parameters.get(name, self._others))}

    def result(self, value: object) -> object:
        """Return what the handler returns. As text, an empty string would arrive as None."""
        if self._yields:
            return Exact(list(typing.cast(Iterable[object], value)))
        if isinstance(value, str):
            return value or Exact(value)
        return value if value is None or self._returns in (Any, *_RAW) or inspect.isawaitable(value) else Exact(value)

    def returned(self, result: Result) -> object:
        if self._returns in _RAW:
            return result.body if self._returns is bytes else result
        value: object = result.body or None
        if result.content_type.startswith("application/json"):
            value = self.parse(result.body)
        elif result.content_type.startswith("text/plain"):
            value = result.text
        elif value and self._returns is not Any:
            raise ValueError(f"it has the content type {result.content_type!r}; wanted JSON or text")
        decoded = self._result(value, "the result", Fit())
        return (each for each in decoded) if self._yields else decoded
