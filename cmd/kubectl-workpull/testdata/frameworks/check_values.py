"""Encodes the values of pandas, NumPy and pydantic, as a body and as a result."""

import unittest
from collections import deque
from datetime import date
from decimal import Decimal
from functools import partial
from typing import Annotated, Literal

import numpy as np
import pandas as pd
import pydantic

from workpull import Job, by_kind, testing

SALES = pd.DataFrame({"country": ["de", "fr", "de"], "year": [1, 1, 2], "value": [1, 2, 3]})
TIME = "2027-03-01T09:00:00.000000001"


class User(pydantic.BaseModel):
    first_name: str = pydantic.Field("", alias="firstName")


class Login(pydantic.BaseModel, extra="forbid"):
    password: pydantic.SecretStr | None = None
    options: pydantic.Json[dict]

    @pydantic.computed_field
    def size(self) -> int:
        return len(self.options)


class Card(pydantic.BaseModel):
    n: int


class Twin(pydantic.BaseModel):
    n: int


class Named(pydantic.BaseModel):
    n: str


class Refund(Card):
    reason: str


class Put(Card):
    kind: Literal["put"] = "put"


class Drop(Refund):
    kind: Literal["drop"] = "drop"


class Line(pydantic.BaseModel, strict=True):
    amount: Decimal = pydantic.Field(alias="Amount", decimal_places=2)
    share: float = 0


class Invoice(pydantic.BaseModel):
    lines: list[Line]
    taxes: dict[int, Decimal | None] = {}


def taking(hint):
    def handle(job, body):
        return repr(body)

    handle.__annotations__["body"] = hint
    return handle


class ModelsTest(unittest.TestCase):
    def test_a_union_has_the_model_that_was_sent(self):
        for one, other in (Card(n=1), Refund(n=1, reason="x")), (Card(n=1), Named(n="1")), (Put(n=1), Drop(n=1, reason="x")):
            for hint in type(one) | type(other), type(other) | type(one):
                for sent in one, other:
                    self.assertEqual(testing.run(taking(hint), Job(json=sent)).result.text, repr(sent))
        newer = Job(json={"kind": "put", "n": 1, "reason": "x"})
        self.assertEqual(testing.run(taking(Put | Drop), newer).result.text, repr(Put(n=1)))
        self.assertIn("would be lost in Card", testing.run(taking(Card | Refund), Job(json={"n": 1, "reason": 7})).reason)
        self.assertRaisesRegex(TypeError, "JSON cannot tell Twin from Card", by_kind, {"a": taking(Card | Twin)})

    def test_a_number_keeps_its_digits(self):
        body = '{"lines": [{"Amount": 99999999999999.99, "share": 0.5}], "taxes": {"19": 10.50}}'
        want = Invoice(lines=[Line(Amount=Decimal("99999999999999.99"), share=0.5)], taxes={19: Decimal("10.50")})
        self.assertEqual(testing.run(taking(Invoice), Job(body=body)).result.text, repr(want))
        self.assertEqual(testing.run(lambda _: want, Job(body="")).result.json()["taxes"], {"19": "10.50"})
        self.assertIn("a float can hold", testing.run(taking(Line), Job(body='{"Amount": 1, "share": 9007199254740993}')).reason)
        self.assertIn("valid number", testing.run(taking(Line), Job(body='{"Amount": 1.50, "share": "1"}')).reason)

    def test_a_number_keeps_its_digits_behind_a_path(self):
        class Order(pydantic.BaseModel):
            first: Decimal = pydantic.Field(validation_alias=pydantic.AliasPath("x", 0))
            share: float = pydantic.Field(0, validation_alias=pydantic.AliasPath("x", 1))
            prices: frozenset[Decimal] = frozenset()

        for number in "99999999999999.99", "10.50", "1.0", "0.1", "1E+400", "1E-7", "123456789012345678901234567890":
            made = testing.run(taking(Order), Job(body=f'{{"x": [{number}], "prices": [{number}]}}')).result.text
            self.assertEqual(made, f"Order(first=Decimal('{number}'), share=0, prices=frozenset({{Decimal('{number}')}}))")
        self.assertIn("a float can hold", testing.run(taking(Order), Job(body='{"x": [1, 9007199254740993]}')).reason)

    def test_a_validator_gets_a_number_once(self):
        seen = []

        class Payment(pydantic.BaseModel):
            amount: Decimal
            rounded: Annotated[Decimal, pydantic.BeforeValidator(lambda v: round(v, 2))]
            day: date

            @pydantic.field_validator("amount", mode="before")
            def german(cls, v):
                return v.replace(".", "").replace(",", ".") if isinstance(v, str) else v

            @pydantic.model_validator(mode="before")
            def positive(cls, d):
                seen.append(d["amount"] > 0)
                return d

        made = testing.run(taking(Payment), Job(body='{"amount": 10.50, "rounded": 1.2340, "day": "2027-03-01"}')).result.text
        self.assertEqual(made, "Payment(amount=Decimal('10.50'), rounded=Decimal('1.23'), day=datetime.date(2027, 3, 1))")
        self.assertEqual(seen, [True])


class ValuesTest(unittest.TestCase):
    def test_nothing_is_dropped(self):
        for value, want in [
            (SALES.value, [1, 2, 3]),
            (SALES.groupby("country").value.sum(), {"de": 4, "fr": 2}),
            (SALES[SALES.year == 2].value, {"2": 3}),
            (pd.Series([0.9, 0.1, 0.5], [309, 101, 205], name="score").sort_values(), {"101": 0.1, "205": 0.5, "309": 0.9}),
            (pd.Series([7, 7, 5]).value_counts(), {"7": 2, "5": 1}),
            (pd.Series({2027: 1}), {"2027": 1}),
            (pd.Series([1], index=pd.PeriodIndex(["2027-03"], freq="M")), {"2027-03": 1}),
            (SALES[:1].groupby(["country", "year"]).year.count(), [{"country": "de", "year": 1, "value": 1}]),
            (SALES.set_index("country").year[::2], [{"country": "de", "year": 1}, {"country": "de", "year": 2}]),
            (SALES[:1].groupby(["country", "year"]).value.sum(), [{"country": "de", "year": 1, "value": 1}]),
            (SALES[:1], [{"country": "de", "year": 1, "value": 1}]),
            (SALES[:1].set_index("country", drop=False), [{"country": "de", "year": 1, "value": 1}]),
            ([SALES.value.to_dict().values(), range(2), deque("a")], [[1, 2, 3], [0, 1], ["a"]]),
            (pd.Series([1], index=pd.to_datetime(["2027-03-01"])), {"2027-03-01T00:00:00": 1}),
            (pd.Series(pd.to_datetime([TIME, None])), [TIME, None]),
            (pd.Series([1, None], dtype="Int64"), [1, None]),
            (pd.Timedelta("1.000000001s"), "PT1.000000001S"),
            (np.array([TIME, "NaT"], "datetime64[ns]"), [TIME, None]),
            (np.array([["2027-03-01"]], "datetime64[D]"), [["2027-03-01"]]),
            (np.array([-90_500_000_000], "timedelta64[ns]"), ["-PT90.5S"]),
            (np.array([(1, 0.5)], [("id", int), ("score", float)]), [{"id": 1, "score": 0.5}]),
            ({np.int64(1): np.float32(0.5), date(2027, 3, 1): np.bool_(True)}, {"1": 0.5, "2027-03-01": True}),
        ]:
            with self.subTest(want):
                self.assertEqual(testing.run(partial(lambda value, _: value, value), Job(body="")).result.json(), want)
                self.assertEqual(testing.run(lambda job: job.body, Job(json=value)).result.json(), want)

    def test_nan_is_null_in_a_result(self):
        value = [pd.DataFrame({"a": [1.5, None]}), np.array([np.inf], np.float32), SALES[:1].value.describe()[["std"]]]
        self.assertEqual(testing.run(lambda _: value, Job(body="")).result.json(), [[{"a": 1.5}, {"a": None}], [None], {"std": None}])

    def test_the_rest_is_refused(self):
        for value in SALES[["year", "year"]], np.array([1j]), np.longdouble(1), {np.int64(1): 0, "1": 0}:
            with self.subTest(value):
                outcome = testing.run(partial(lambda value, _: value, value), Job(body=""))
                self.assertEqual((outcome.state, outcome.result, bool(outcome.reason)), ("confirmed", None, True))
                self.assertRaises((TypeError, ValueError), testing.FakeClient().submit, Job(json=value))

    def test_a_model_with_an_alias_arrives(self):
        def greet(job, user: User):
            return user.first_name

        self.assertEqual(testing.run(greet, Job(json=User(firstName="Ann"))).result.text, "Ann")

    def test_a_body_is_written_for_its_class_and_a_result_for_an_api(self):
        def echo(job, login: Login):
            return login

        self.assertEqual(testing.run(echo, Job(json=Login(options="{}"))).result.json(), {"password": None, "options": {}, "size": 0})
        self.assertRaisesRegex(ValueError, "a secret in Login", testing.run, echo, Job(json=[Login(password="a", options="{}")]))


unittest.main()
