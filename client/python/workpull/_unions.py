"""Chooses the member of a union that a value was sent as. The order of the members never decides."""

from __future__ import annotations

from ._fit import Decoder, Fit
from ._handler import Undecodable


def union(members: list[tuple[str, Decoder]]) -> Decoder:
    """Take each member with its name."""
    def decode(value: object, at: str, fit: Fit) -> object:
        if (key := (decode, at)) not in fit.chosen:  # each member of an outer union comes here, so the time would be exponential
            try:
                fit.chosen[key] = _choose(members, value, at, fit)
            except Undecodable as cause:
                fit.chosen[key] = str(cause)[:2000]
        if isinstance(chosen := fit.chosen[key], str):
            raise Undecodable(chosen)
        fit.add(chosen[1])
        return chosen[0]

    return decode


def _choose(members: list[tuple[str, Decoder]], value: object, at: str, outer: Fit) -> tuple[object, Fit]:
    fitting: list[tuple[str, object, Fit]] = []
    tried: list[tuple[str, Fit, str]] = []
    for name, member in members:
        fit, cause = Fit(chosen=outer.chosen), ""
        try:
            fitting.append((name, member(value, at, fit), fit))
        except Undecodable as error:
            cause = str(error)
        tried.append((name, fit, cause))
    if not fitting:
        raise Undecodable(", or ".join(cause for _, _, cause in tried))
    best_name, made, best = min(fitting, key=lambda each: each[2].loss())
    for name, other, fit in fitting:
        if other is not made and fit.loss() == best.loss() and repr(other) != repr(made):
            raise Undecodable(f"{at} fits both {best_name} and {name}; wanted a field that tells them apart, such as a Literal")
    for name, fit, cause in tried:
        if (lost := best.ignored & fit.known) and not fit.refused_choices & best.known:
            raise Undecodable(f"{min(lost)} would be lost in {best_name}, and belongs to {name}" + (cause and f", but {cause}"))
    return made, best
