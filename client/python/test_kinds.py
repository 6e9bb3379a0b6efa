"""Tests how by_kind reads types and times, which differs between versions of Python. `make test-clients` reaches every case."""

import json
import os
import sys
import textwrap
import types
import unittest
from datetime import date
from typing import Any
from unittest.mock import patch

from workpull import Dead, RunningJob, by_kind, serve

IMPORTS = """
import functools, os
from dataclasses import dataclass, field
from datetime import date, datetime
from decimal import Decimal
from enum import Enum
from typing import *
"""
POSTPONED = "from __future__ import annotations"
# The first lines with which a module may annotate with unknown names.
LAZY = [POSTPONED, ""] if sys.version_info >= (3, 14) else [POSTPONED]
DAY, TEXT = date(2030, 1, 2), "2030-01-02"


def load(source: str, first: str = "", name: str = "application") -> Any:
    """Make a module from a text, whose syntax may be too new for the oldest Python."""
    module = sys.modules[name] = types.ModuleType(name)
    exec(first + IMPORTS + textwrap.dedent(source), vars(module))
    return module


def taking(hint: str, definitions: str = "", first: str = "") -> Any:
    return load(f"{textwrap.dedent(definitions)}\ndef handle(job, body: {hint}): return body", first).handle


def run(function: Any, body: object) -> Any:
    return by_kind({"a": function})(RunningJob(headers={"kind": "a"}, body=json.dumps(body).encode()))


class TimesTest(unittest.TestCase):
    def test_every_fraction_and_zone(self) -> None:
        fractions = {"": 0, ".000": 0, ".1": 100000, ".01": 10000, ".123": 123000, ".1234": 123400, ".12345": 123450, ".123456": 123456,
                     ".1234567": 123456, ".00000001": 0, ".999999999": 999999, ",5": 500000}
        zones = {"": "", "Z": "+00:00", "z": "+00:00", "-00:00": "+00:00", "+05:45": "+05:45", "-08": "-08:00", "-0330": "-03:30",
                 "+00:53:28": "+00:53:28"}
        cases = {f"{TEXT}{separator}07:50:01{fraction}{zone}": f"{TEXT}T07:50:01.{microseconds:06}{offset}"
                 for separator in "Tt " for fraction, microseconds in fractions.items() for zone, offset in zones.items()}
        cases["0001-01-01T00:00:00Z"] = "0001-01-01T00:00:00.000000+00:00"
        cases[TEXT + "T07:50Z"] = TEXT + "T07:50:00.000000+00:00"
        cases[TEXT] = TEXT + "T00:00:00.000000"
        for text, read in zip(cases, run(taking("list[datetime]"), list(cases)), strict=True):
            self.assertEqual(read.isoformat(timespec="microseconds"), cases[text], text)

    def test_an_invalid_time_makes_the_job_dead(self) -> None:
        for text in "", "infinity", "2030-02-30T07:50:01.1Z", TEXT + "T07:50:01.1+24", TEXT + "T07:50:01.1Z BC", 7:
            with self.subTest(text):
                self.assertRaisesRegex(Dead, "wanted a time in ISO 8601", run, taking("datetime"), text)


PAYMENTS = """
@dataclass
class Card: n: int
@dataclass
class Refund: n: int; reason: str
@dataclass
class Gift: n: int; note: str = ""
@dataclass
class Twin: n: int
@dataclass
class Wide: n: int | str
@dataclass
class Put: kind: Literal["put"]; n: int
@dataclass
class Drop: reason: str; kind: Literal["drop"]; n: int
@dataclass
class Left: next: "Left | Right | None"; left: int = 0
@dataclass
class Right: next: "Left | Right | None"; right: int = 0
class Color(Enum): RED = "red"
"""


class ExactnessTest(unittest.TestCase):
    def arrives(self, hint: str, body: str) -> str:
        return repr(by_kind({"a": taking(hint, PAYMENTS)})(RunningJob(headers={"kind": "a"}, body=body.encode())))

    def test_a_union_has_the_member_that_was_sent_in_any_order(self) -> None:
        for one, other, body, want in [
            ("Card", "Refund", '{"n": 1, "reason": "x"}', "Refund(n=1, reason='x')"),
            ("Card", "Refund", '{"n": 1, "reason": "x", "new": 2}', "Refund(n=1, reason='x')"),
            ("Card", "Refund", '{"n": 1}', "Card(n=1)"),
            ("Card", "Gift", '{"n": 1}', "Card(n=1)"),
            ("Card", "Gift", '{"n": 1, "note": ""}', "Gift(n=1, note='')"),
            ("Put", "Drop", '{"kind": "put", "n": 1, "reason": "of a newer client"}', "Put(kind='put', n=1)"),
            ("list[Card]", "list[Refund]", '[{"n": 1, "reason": "x"}]', "[Refund(n=1, reason='x')]"),
            ("list[Card]", "list[Refund]", "[]", "[]"),
            ("float", "int", "7", "7"),
            ("float", "int", "7.0", "7.0"),
            ("float", "int", "9007199254740993", "9007199254740993"),
            ("list[float]", "list[int]", "[7]", "[7]"),
            ("Decimal", "int", "7", "7"),
            ("Decimal", "float", "0.1", "0.1"),
            ("Decimal", "float", "99999999999999.99", "Decimal('99999999999999.99')"),
            ("datetime", "date", f'"{TEXT}"', repr(DAY)),
            ("Literal['a']", "str", '"a"', "'a'"),
        ]:
            for hint in f"Union[{one}, {other}]", f"{other} | {one}":
                with self.subTest(hint, body=body):
                    self.assertEqual(self.arrives(hint, body), want)

    def test_a_body_that_is_in_doubt_is_refused(self) -> None:
        for hint, body, reason in [
            ("Card | Refund", '{"n": 1, "reason": 7}', r'"reason"\] would be lost in Card, and belongs to Refund, but .* is 7'),
            ("Gift | Refund", '{"n": 1, "reason": "x", "note": ""}', "fits both Gift and Refund"),
            ("Card | Wide", '{"n": 1}', "fits both Card and Wide"),
            ("float", "9007199254740993", "is 9007199254740993; wanted a number that a float can hold"),
            ("float", "1e400", "is 1e400; wanted a number that a float can hold"),
        ]:
            with self.subTest(hint, body=body):
                self.assertRaisesRegex(Dead, reason, self.arrives, hint, body)

    def test_members_that_look_alike_are_refused_before_the_first_job(self) -> None:
        for hint in "Card | Twin", "date | str", "str | Decimal", "Color | str", "list[int] | set[int]", "list[Card | dict[str, Any]]":
            with self.subTest(hint):
                self.assertRaisesRegex(TypeError, "JSON cannot tell", by_kind, {"a": taking(hint, PAYMENTS)})

    def test_a_decimal_keeps_its_digits(self) -> None:
        self.assertEqual(self.arrives("list[Decimal]", '[99999999999999.99, 10.50, 1e400, "0.10", 7]'),
                         "[Decimal('99999999999999.99'), Decimal('10.50'), Decimal('1E+400'), Decimal('0.10'), Decimal('7')]")
        self.assertEqual(self.arrives("tuple[float, float]", "[7, 12345678901234567000]"), "(7.0, 1.2345678901234567e+19)")
        self.assertIs(type(run(taking("tuple[Decimal, Any]"), [0.5, {"a": [0.5]}])[1]["a"][0]), float)

    def test_nested_unions_take_no_exponential_time(self) -> None:
        self.assertEqual(self.arrives("Left | Right", '{"right": 1, "next": ' * 40 + "null" + "}" * 40).count("Right("), 40)


class AliasesTest(unittest.TestCase):
    def check(self, definitions: str, hint: str, body: object, want: object, wrong: object) -> None:
        for first in "", POSTPONED:
            with self.subTest(definitions, hint=hint, first=first):
                handle = taking(hint, definitions, first)
                self.assertEqual(run(handle, body), want)
                self.assertRaisesRegex(Dead, "wanted|has no field", run, handle, wrong)

    def test_assigned_aliases(self) -> None:
        self.check("Days = list['date']", "Days", [TEXT], [DAY], [1])
        self.check("Key = str", "dict['Key', tuple[date, None]]", {"a": [TEXT, None]}, {"a": (DAY, None)}, {"a": [TEXT, 1]})
        self.check("T = TypeVar('T'); Many = list[T]", "Many[date]", [TEXT], [DAY], [1])
        self.check("Tree = Union[date, List['Tree']]", "Tree", [[[[TEXT]]]], [[[[DAY]]]], [[[[1]]]])
        self.check("Tree = date | list['Tree']\nclass A(TypedDict): a: Tree", "A", {"a": [[[TEXT]]]}, {"a": [[[DAY]]]}, {"a": [[[1]]]})

    if sys.version_info >= (3, 12):
        def test_type_statements(self) -> None:
            self.check("type Id = int", "Id", 7, 7, "7")
            self.check("type A = B | None; type B = Annotated['date', []]", "list[A]", [TEXT, None], [DAY, None], [1])
            self.check("type Key = Name; type Name = str", "dict[Key, date]", {"a": TEXT}, {"a": DAY}, {"a": 1})
            self.check("type A = Literal['a']", "list[Literal[A, 'b']]", ["a", "b"], ["a", "b"], ["c"])

        def test_generic_aliases(self) -> None:
            self.check("type Same[T] = T", "tuple[Same[Same[date]], Same[None]]", [TEXT, None], (DAY, None), [TEXT, 1])
            self.check("type Map[V, K] = dict[K, tuple[V, ...]]", "Map[date, str]", {"a": [TEXT]}, {"a": (DAY,)}, {"a": [1]})
            self.check("type Many[T] = list[T]", "Many", [TEXT, 1], [TEXT, 1], 1)
            self.check("type A[T] = list[T]", "tuple[A[date | None], A[str | None]]", [[TEXT], [TEXT]], ([DAY], [TEXT]), [[1], []])
            self.check("type A[T] = list['T | None'] | Literal['all']", "A[date]", [TEXT, None], [DAY, None], "some")

        def test_recursive_aliases(self) -> None:
            self.check("type Tree[T] = T | list[Tree[T]]", "Tree[date]", [TEXT, [[TEXT]]], [DAY, [[DAY]]], [[[1]]])
            self.check("type A[X, Y] = X | list[A[Y, X]]", "A[date, int]", [1, [TEXT]], [1, [DAY]], [TEXT])
            self.check("type A = date | B\nclass B(TypedDict): a: A", "A", {"a": {"a": TEXT}}, {"a": {"a": DAY}}, {"a": {}})

        def test_an_alias_has_the_names_of_its_own_module(self) -> None:
            load("Item = date; type Items = list['Item']", name="library")
            self.check("import library; Item = int", "library.Items", [TEXT], [DAY], [1])

        def test_an_unusable_alias_is_refused_before_the_first_job(self) -> None:
            for alias, cause in {"A = Missing": "Missing", "A = dict[int, int]": "not decoded", "A[*Ts] = tuple[*Ts]": "not decoded",
                                 "A[T] = T | list[A[list[T]]]": "recursion"}.items():
                with self.subTest(alias):
                    self.assertRaisesRegex(TypeError, "is invalid: .*" + cause, by_kind, {"a": taking("A", "type " + alias)})

    if sys.version_info >= (3, 13):
        def test_defaults_of_parameters(self) -> None:
            self.check("type A[X = date, Y = list[X]] = tuple[X, Y]", "A", [TEXT, [TEXT]], (DAY, [DAY]), [TEXT, [1]])

        def test_a_qualifier_inside_another(self) -> None:
            self.check("class A(TypedDict): a: ReadOnly[Annotated[NotRequired[date], 1]]", "A", {}, {}, {"a": 1})


class UnknownNamesTest(unittest.TestCase):
    def test_a_handler_needs_only_the_type_of_its_body(self) -> None:
        for first in LAZY:
            for function in load("""
                def plain(job: Missing, body: list[date] = [], pool: os.missing.Pool | None = None) -> Missing[int]: return body
                class Service:
                    def __call__(self, job: Missing, body: list[date] = []) -> Missing: return body
                wrapped = functools.wraps(plain)(lambda *values: plain(*values))
                functions = plain, wrapped, functools.partial(plain, pool=1), Service(), Service().__call__
            """, first).functions:
                with self.subTest(function, first=first), patch.dict(os.environ, PORT=""):
                    self.assertEqual(run(function, [TEXT]), [DAY])
                    self.assertRaisesRegex(RuntimeError, "PORT", serve, function)  # it checks the handler before the port

    def test_a_dataclass_needs_only_the_types_of_its_arguments(self) -> None:
        for first in LAZY:
            load("Day = date\n@dataclass\nclass Base: day: Day", first, "library")
            mail = run(taking("Mail", """
                import library
                @dataclass
                class Mail(library.Base):
                    Count = int
                    pool: ClassVar[Missing]
                    socket: Missing = field(init=False)
                    count: Count = 0
                    reply: Mail | None = None
            """, first), {"day": TEXT, "reply": {"day": TEXT, "count": 2}})
            self.assertEqual((mail.reply.day, mail.reply.count), (DAY, 2))

    def test_a_dataclass_without_type_checks_takes_any_value(self) -> None:
        self.assertEqual(run(taking("A", "@no_type_check\n@dataclass\nclass A: a: 'Missing'"), {"a": 1}).a, 1)

    def test_an_unknown_type_of_a_body_is_refused_before_the_first_job(self) -> None:
        for first in LAZY:
            for hint in "Missing", "list[Missing] | None", "os.Missing", "A", "B":
                with self.subTest(hint, first=first):
                    handle = taking(hint, "@dataclass\nclass A: a: Missing\nclass B(TypedDict): b: Missing", first)
                    self.assertRaisesRegex(TypeError, "'Missing'.*TYPE_CHECKING", by_kind, {"a": handle})

    if sys.version_info >= (3, 15):
        def test_a_lazy_import(self) -> None:
            for first in LAZY:
                source = "lazy from datetime import date as Day\n@dataclass\nclass A: day: Day"
                self.assertEqual(run(taking("Day", source, first), TEXT), DAY)
                self.assertEqual(run(taking("A", source, first), {"day": TEXT}).day, DAY)


if __name__ == "__main__":
    unittest.main()
