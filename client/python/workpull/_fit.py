"""What all decoders of a body share: exact numbers, and the record of how well a type fits, by which a union chooses."""

from __future__ import annotations

import json
import math
from collections.abc import Callable
from dataclasses import dataclass, field
from decimal import Decimal
from typing import Any

from ._handler import Undecodable


class Number(float):
    """A number with a fraction or an exponent, and the digits with which it was sent."""

    __slots__ = ("text",)

    def __init__(self, text: str) -> None:
        self.text = text


@dataclass
class Fit:
    """What decoding has met. A place is written like the body["a"][0]."""

    known: set[str] = field(default_factory=set)  # the places that the type has a field for
    ignored: set[str] = field(default_factory=set)  # the places that it has none for
    defaults: int = 0  # fields that the body lacks
    conversions: int = 0  # values that had another type
    refused_choices: set[str] = field(default_factory=set)  # the places at which a Literal or an enum has ruled the type out
    chosen: dict[tuple[object, str], tuple[object, Fit] | str] = field(default_factory=dict)  # by union and place, for the whole body

    def loss(self) -> tuple[int, int, int]:
        return len(self.ignored), self.defaults, self.conversions

    def add(self, part: Fit) -> None:
        self.known |= part.known
        self.ignored |= part.ignored
        self.defaults += part.defaults
        self.conversions += part.conversions


Decoder = Callable[[Any, str, Fit], Any]  # takes parsed JSON, and its place in the body


def place(at: str, name: str) -> str:
    return f"{at}[{show(name)}]"


def show(value: object) -> str:
    if isinstance(value, (dict, list)):
        return "an object" if isinstance(value, dict) else "an array"
    text = value.text if isinstance(value, Number) else json.dumps(value, ensure_ascii=False)
    return text if len(text) <= 100 else text[:100] + "…"


def mismatch(value: object, at: str, wanted: str) -> Undecodable:
    return Undecodable(f"{at} is {show(value)}; wanted {wanted}")


def as_parsed(value: Any) -> Any:
    """Return a value as the module json parses it."""
    if isinstance(value, dict):
        return {key: as_parsed(each) for key, each in value.items()}
    if isinstance(value, list):
        return [as_parsed(each) for each in value]
    return float(value) if isinstance(value, Number) else value


def as_decimal(value: str | float) -> Decimal:
    return Decimal(value.text if isinstance(value, Number) else str(value))


def as_float(value: float, at: str) -> float:
    """Round a fraction, but neither an integer nor a number beyond the range. JavaScript ends a large float's digits with zeros."""
    if type(value) is float:  # NaN or Infinity
        return value
    made = float(value) if isinstance(value, Number) else float(Decimal(value))
    if math.isinf(made) or isinstance(value, int) and made != value and Decimal(repr(made)) != value:
        raise mismatch(value, at, "a number that a float can hold")
    return made
