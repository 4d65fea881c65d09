import json
import math
from collections import deque
from dataclasses import dataclass
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
from enum import Enum
from ipaddress import IPv4Address
from random import Random
from typing import Annotated, Any, cast
from uuid import UUID

import pytest
import sqlmodel
from pydantic import AfterValidator, BaseModel, Field, HttpUrl, Json, PlainSerializer, SecretStr, create_model
from pydantic.alias_generators import to_camel

from malote import Message, Service, UsageError
from malote._message import decode, encode, parse_float
from malote.psycopg import Database


class Card(BaseModel):
    holder: str = "private"


class Credit(Card):
    limit: int = 1


class Voucher(BaseModel):
    holder: str = "private"


class Open(BaseModel, extra="allow"):
    pass


@dataclass
class Point:
    x: float


class Colour(Enum):
    RED = "red"


EXACT: list[object] = [
    *(True, -(2**70), 0.1, 1e19, 5e-324, "é𝄞\0null**********", b"tea", Decimal("1.10"), Decimal("1E+30"), UUID(int=7)),
    *(date(2026, 1, 2), time(1, 2, 3, 4), datetime(2026, 1, 2, tzinfo=timezone(timedelta(hours=-3))), timedelta(-1, 5)),
    *(
        Colour.RED,
        IPv4Address(1),
        HttpUrl("https://shop.invalid/a"),
        Point(0.5),
        Credit(),
        Open.model_validate({"a": 1}),
    ),
]
LOSSY: list[tuple[Any, object]] = [
    *((float, math.inf), (float, math.nan), (Any, -math.inf), (Point, Point(math.inf)), (deque[float], [math.inf])),
    *((Card, Credit()), (Card | Voucher, Voucher()), (Any, {1: "private", "1": "b"}), (SecretStr, "private")),
    (Json[list[int]], "[1]"),
    (Annotated[int, PlainSerializer(lambda euros: euros * 100)], 1),
    (Annotated[str, AfterValidator(lambda name: f"Dr {name}")], "private"),
]
OPTIONS: list[dict[str, object]] = [
    {},
    {"frozen": True},
    {"extra": "forbid"},
    {"extra": "allow"},
    {"use_enum_values": True},
    {"defer_build": True},
    {"alias_generator": to_camel},
    {"ser_json_inf_nan": "constants"},
    {"ser_json_timedelta": "float"},
    {"ser_json_bytes": "base64", "val_json_bytes": "base64"},
]


def service() -> Service[Any]:
    return Service("shop", Database(cast("Any", None)))


def message(field: Any, value: object, is_handled: bool = True, **options: object) -> Message:
    routing = {"type": "sample.v1", "key": lambda _: "k"}
    model = create_model("Sample", __base__=Message, __cls_kwargs__=routing | options, the_value=field)
    if is_handled:
        service().on(model)(lambda event, tx: None)
    return model.model_validate({"the_value": value}, by_name=True)


def nested(random: Random, kind: Any, value: object) -> Message:
    for _ in range(random.randint(0, 3)):
        containers: list[tuple[Any, object]] = [
            (list[kind], [value]),
            (dict[str, kind], {"private": value}),
            (tuple[int, kind], (1, value)),
            (kind | None, value),
        ]
        kind, value = random.choice(containers)
    return message(kind, value, True, **random.choice(OPTIONS))


def test_ordinary_values_read_back_under_any_options() -> None:
    random = Random(1)
    for value in EXACT * 12:
        sent = nested(random, type(value), value)
        read = decode(type(sent), json.loads(encode(sent), parse_float=parse_float))
        assert read.model_dump() == sent.model_dump()


@pytest.mark.parametrize(("kind", "value"), LOSSY)
def test_a_value_that_would_change_is_refused_at_any_depth(kind: Any, value: object) -> None:
    random = Random(2)
    for _ in range(12):
        sent = nested(random, kind, value)
        with pytest.raises(UsageError) as raised:
            encode(sent)
        assert "private" not in str(raised.value)


def test_an_unvalidated_assignment_is_refused() -> None:
    with pytest.raises(UsageError, match=r"the_value \(int_parsing\)"):
        encode(message(int, 1, is_handled=False).model_copy(update={"the_value": "private"}))


@pytest.mark.filterwarnings("error")
@pytest.mark.parametrize(
    ("field", "value"),
    [
        (dict[str, Any], {"all": EXACT, "set": {3, 1}, "keys": {1: (2,)}}),
        ((int, Field(0, exclude=True)), 1),
        (Annotated[float, PlainSerializer(lambda number: round(number, 2))], 0.123),
        (Annotated[SecretStr, PlainSerializer(lambda secret: secret.get_secret_value())], "a"),
    ],
)
def test_a_deliberate_conversion_is_published(field: Any, value: object) -> None:
    sent = message(field, value)
    service().emits(type(sent))
    assert encode(sent) == sent.model_dump_json()


@pytest.mark.parametrize(
    ("field", "value", "options"),
    [
        ((int, Field(0, serialization_alias="other")), 1, {}),
        ((int, Field(exclude=True)), 1, {}),
        (Json[list[int]], "[1]", {}),
        (bytes, b"tea", {"ser_json_bytes": "hex"}),
    ],
)
def test_a_class_that_only_writes_gets_warnings(field: Any, value: object, options: dict[str, object]) -> None:
    sent = message(field, value, False, **options)
    with pytest.warns(UserWarning, match="may not read back"):
        service().emits(type(sent))
    with pytest.warns(UserWarning, match="if a handler uses the same class"):
        encode(sent)
    with pytest.raises(UsageError):
        encode(message(field, value, True, **options))


@pytest.mark.parametrize("field", [SecretStr | None, (str, None)])
def test_a_field_that_loses_some_values_gets_a_warning(field: Any) -> None:
    with pytest.warns(UserWarning, match="the_value"):
        service().emits(type(message(field, "a")))


@pytest.mark.parametrize("field", [(HttpUrl, "https://shop.invalid"), (Decimal, 0.1), (datetime, "2026-01-02")])
def test_a_default_in_another_spelling_is_published(field: tuple[type, object]) -> None:
    assert json.loads(encode(type(message(field, field[1]))())) == {"the_value": field[1]}


def test_a_publisher_can_hide_the_fields_of_a_subclass() -> None:
    with pytest.warns(UserWarning, match="as Card instead of Credit"):
        assert "limit" not in encode(message(Card, Credit(), is_handled=False))


def test_untyped_bytes_arrive_in_their_json_form() -> None:
    assert "ff" in encode(message(Any, b"\xff", ser_json_bytes="hex", val_json_bytes="hex"))


def test_only_a_model_that_allows_unknown_fields_keeps_them() -> None:
    sent = message(tuple[Open, Card], [{"a": 1}, {}], extra="forbid")
    assert decode(type(sent), {"the_value": [{"a": 1}, {"a": 1}], "a": 1}) == sent


class Row(sqlmodel.SQLModel, table=True):
    id: UUID = sqlmodel.Field(default=UUID(int=7), primary_key=True)
    day: date | None = date(2026, 1, 2)
    price: Decimal = Decimal(1)


def test_a_table_model_arrives_typed() -> None:
    with pytest.warns(UserWarning, match="table=True"):
        sent = message(list[Row], [Row(price=cast("Any", 9.99))])
    [row] = dict(decode(type(sent), json.loads(encode(sent))))["the_value"]
    assert (row.id, row.day, row.price) == (UUID(int=7), date(2026, 1, 2), Decimal("9.99"))


@pytest.mark.parametrize("kind", [Row, Any])
def test_an_expired_row_is_refused(kind: Any) -> None:
    engine, row = sqlmodel.create_engine("sqlite://"), Row()
    Row.metadata.create_all(engine)
    with sqlmodel.Session(engine) as session:
        session.add(row)
        session.commit()
        with pytest.raises(UsageError, match="refresh"):
            encode(message(kind, row, is_handled=False))
    engine.dispose()
