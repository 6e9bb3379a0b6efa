"""Chooses a handler by the job's header "kind", and gives it the body as the type that it names."""

from __future__ import annotations

import inspect
import typing
from collections.abc import Callable, Mapping
from contextlib import suppress
from weakref import WeakKeyDictionary

from . import _hints
from ._decoders import body_decoder
from ._fit import show
from ._handler import Failure, Handler, RunningJob, Undecodable


def by_kind(handlers: Mapping[str, Callable[..., object]]) -> Handler:
    """Return a handler that calls the plain or async function for the job's header "kind". Another kind fails the attempt.

    A function takes the job, and optionally its JSON body. The annotation of that second parameter is the body's type,
    such as a dataclass, a TypedDict or a pydantic model. A body that does not fit makes the job dead.
    """
    if not handlers or not all(isinstance(kind, str) and kind for kind in handlers):
        raise TypeError("by_kind needs at least one kind, and each must be a str that is not empty")
    known = {kind: _with_body(f"the handler of the kind {show(kind)} is invalid", function) for kind, function in handlers.items()}
    wanted = "wanted one of " + ", ".join(map(show, sorted(known)))

    def dispatch(job: RunningJob) -> object:
        if not (kind := job.kind):
            raise Failure(f'the job has no header "kind"; {wanted}')
        if kind not in known:
            raise Failure(f"unknown kind {show(kind)}; {wanted}")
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
    if handler := _of_tasks(function):
        return handler
    try:
        with suppress(ValueError):  # some functions in C have no signature
            _hints.signature(function, follow_wrapped=False).bind(None)
        return function
    except TypeError:
        handle = _with_body("the handler cannot be called with a job", function)

    async def handle_async(job: RunningJob) -> object:
        return await typing.cast(typing.Awaitable[object], handle(job))

    return handle_async if is_async(function) else handle


def _of_tasks(function: object) -> Handler | None:
    """Return the handler of a task or of a Tasks."""
    make: Callable[[object], Handler] | None = getattr(type(function), "_workpull_handler", None)
    return make(function) if make else None


def _with_body(invalid: str, function: Callable[..., object]) -> Handler:
    if handler := _of_tasks(function):
        return handler
    try:
        if not (parameter := _body_parameter(_hints.signature(function))):
            return function
        decode = body_decoder(*_hints.of_annotation(function, parameter.annotation))
    except (AttributeError, NameError) as error:
        raise TypeError(f"{invalid}: {error}; wanted the body's types defined in the module, and not under TYPE_CHECKING") from None
    except (RecursionError, TypeError) as error:
        raise TypeError(f"{invalid}: {error}; wanted a function of (job) or (job, body)") from None

    optional = parameter.default is not parameter.empty

    def handle(job: RunningJob) -> object:
        if optional and not job.body:
            return function(job)
        try:
            body = decode(job)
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
