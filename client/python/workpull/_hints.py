"""Reads annotations one at a time, because the others may name types that are imported only for a type checker."""

from __future__ import annotations

import functools
import inspect
import sys
import types
import typing
from collections.abc import Callable
from typing import Any

Names = dict[str, Any]  # in which a quoted type is looked up

# From Python 3.14 on, reading annotations evaluates them. With these options, an unknown name is no error.
_SIGNATURE_OPTIONS: dict[str, Any] = {}
_ANNOTATION_OPTIONS: dict[str, Any] = {}
if sys.version_info >= (3, 14):
    from annotationlib import Format

    _SIGNATURE_OPTIONS["annotation_format"] = _ANNOTATION_OPTIONS["format"] = Format.FORWARDREF


def signature(function: Callable[..., object], follow_wrapped: bool = True) -> inspect.Signature:
    return inspect.signature(function, follow_wrapped=follow_wrapped, **_SIGNATURE_OPTIONS)


def resolve(annotation: Any, names: Names) -> Any:
    """Evaluate quoted types, and remove Annotated. The quotes stay where an alias names itself, and in list["X"] on Python 3.10."""
    return typing.get_type_hints(types.SimpleNamespace(__annotations__={"it": annotation}), names, {})["it"]


def module_names(definition: Any) -> Names:
    return getattr(inspect.getmodule(definition), "__dict__", {})


def of_annotation(function: Any, annotation: Any) -> tuple[Any, Names]:
    if annotation is inspect.Signature.empty:
        return Any, {}
    while isinstance(function, functools.partial):
        function = function.func
    names = getattr(inspect.unwrap(function), "__globals__", None) or module_names(function)
    return resolve(annotation, names), names


def of_field(record: type, name: str) -> tuple[Any, Names]:
    if getattr(record, "__no_type_check__", False):
        return Any, {}
    for owner in record.__mro__:
        if name in (own := inspect.get_annotations(owner, **_ANNOTATION_OPTIONS)):
            names = {**vars(owner), **module_names(owner)}  # in `date: date = None`, the type is the module's
            return resolve(own[name], names), names
    return Any, {}


def is_alias(hint: Any) -> bool:
    """Recognize what a `type` statement defines, and its equivalent in typing_extensions."""
    return type(typing.get_origin(hint) or hint).__name__ == "TypeAliasType"


def of_alias(hint: Any) -> tuple[Any, Names]:
    """Return the type that an alias stands for. A parameter without an argument is its default, or Any."""
    alias = typing.get_origin(hint) or hint
    names = {**module_names(alias), **{each.__name__: each for each in alias.__type_params__}}
    given = dict(zip(alias.__type_params__, typing.get_args(hint)))
    for each in alias.__type_params__[len(given):]:
        has_default = hasattr(each, "has_default") and each.has_default()
        given[each] = _substitute(each.__default__, given, names) if has_default else Any
    return _substitute(alias.__value__, given, names), names


def unaliased(hint: Any) -> Any:
    return unaliased(of_alias(hint)[0]) if is_alias(hint) else hint


def _substitute(annotation: Any, given: dict[Any, Any], names: Names) -> Any:
    def replace(hint: Any) -> Any:
        origin, arguments = typing.get_origin(hint), typing.get_args(hint)
        if isinstance(hint, str):
            return replace(resolve(hint, names))
        if isinstance(hint, typing.TypeVar):
            return given.get(hint, hint)
        if parameters := getattr(hint, "__pydantic_generic_metadata__", {}).get("parameters"):
            return hint[tuple(given.get(each, each) for each in parameters)]
        if not origin or not arguments or origin is typing.Literal:
            return hint
        replaced = tuple(map(replace, arguments)) if len(arguments) > 1 else replace(arguments[0])
        return typing.Union[replaced] if origin in (typing.Union, types.UnionType) else origin[replaced]

    hint = resolve(annotation, names)
    return replace(hint) if given else hint
