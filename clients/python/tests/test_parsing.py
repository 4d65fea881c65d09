import json
import time
from base64 import b64encode
from contextlib import suppress
from random import Random
from uuid import UUID, uuid4

import pytest
from pydantic import BaseModel, Field
from shop import Placed, sign

from malote import Message, Reject, UsageError
from malote._endpoint import parse
from malote._http import Request
from malote._message import decode, encode, key_of, schema
from malote._signature import parse_secrets, refusal


class Line(BaseModel, extra="forbid"):
    quantity: int = 1


class Basket(Placed, type="basket.v1"):
    lines: dict[str, Line]


def test_a_signature_holds_for_each_spelling_of_its_secret_and_for_no_changed_request() -> None:
    random = Random(1)
    for _ in range(200):
        secret, body = b64encode(random.randbytes(random.randint(24, 64))).decode(), random.randbytes(9).hex()
        spelling = random.choice(["whsec_", ""]) + random.choice([secret, secret.rstrip("=")])
        secrets = parse_secrets("B" * 32 + random.choice(" ,\n") + spelling)
        headers = sign(body, secret)
        now = int(headers["webhook-timestamp"])
        assert refusal(secrets, headers, body.encode(), now + random.randint(-300, 300)) is None
        assert refusal(secrets, headers, body.encode(), now + random.choice([-301, 301]))
        assert refusal(secrets, headers, body[1:].encode(), now)
        for name in headers:
            assert refusal(secrets, {**headers, name: random.randbytes(3).decode("latin-1")}, body.encode(), now)
    assert "MALOTE_WEBHOOK_SECRETS" in str(refusal([], sign(""), b"", time.time()))


@pytest.mark.parametrize("secret", ["whsec_canary", "canary!" * 8, "canary" * 5 + "AAA"])
def test_a_malformed_secret_is_refused_without_being_quoted(secret: str) -> None:
    with pytest.raises(UsageError) as raised:
        parse_secrets(secret)
    assert "canary" not in str(raised.value)


def test_an_integer_is_exact_or_refused() -> None:
    def read(number: str) -> int:
        body = b'{"type": "t", "data": {"lines": {"a": {"quantity": %b}}}}' % number.encode()
        return decode(Basket, parse(Request("POST", "/", {}, body))[0].data).lines["a"].quantity

    random = Random(2)
    for _ in range(100):
        number = random.choice([1, -1]) * random.getrandbits(random.randint(50, 64))
        assert [read(f"{number}{suffix}") for suffix in ("", ".0", "e0")] == [number] * 3
        with pytest.raises(Reject):
            read(f"{number}.5")


def test_any_json_is_parsed_or_refused() -> None:
    random, values = Random(3), list[object]([None, 1, "t", [], {}])
    for _ in range(300):
        one, other = random.choices(values, k=2)
        values.append(random.choice([[one, other], {"type": one, "id": other}, {"type": "t", "data": one}]))
        with suppress(ValueError):
            assert parse(Request("POST", "/", {}, json.dumps(values[-1]).encode()))[0].delivery.type == "t"


def test_a_rejection_names_neither_values_nor_dictionary_keys() -> None:
    with pytest.raises(Reject) as raised:
        decode(Basket, {"lines": {"private": {"quantity": "private"}}})
    assert str(raised.value) == "invalid payload: lines.*.quantity (int_parsing)"
    assert raised.value.__context__ is None


def test_added_fields_are_allowed_and_defaults_are_always_written() -> None:
    assert decode(Basket, {"lines": {"a": {"added": 1}}}).model_dump()["lines"] == {"a": {"quantity": 1}}
    read, written = schema(Basket, "validation")["$defs"]["Line"], schema(Basket, "serialization")["$defs"]["Line"]
    assert not read.keys() & {"required", "additionalProperties"}
    assert written == {**read, "required": ["quantity"]}


def test_a_strict_message_with_aliases_reads_back() -> None:
    class Strict(Message, type="strict.v1", key="id", strict=True):
        id: UUID = Field(alias="ID")
        type: str = "a field"

    message = Strict(ID=uuid4())
    assert decode(Strict, json.loads(encode(message))) == message
    assert key_of(message) == str(message.id)


@pytest.mark.parametrize("key", ["", "misspelt"])
def test_a_message_type_needs_a_key(key: str) -> None:
    with pytest.raises(UsageError, match="needs key"):

        class Unordered(Message, type="unordered.v1", key=key):
            id: str


@pytest.mark.parametrize("value", [None, " ", True, 1.5, ["a"]])
def test_an_unusable_key_is_refused(value: object) -> None:
    class Keyed(Message, type="keyed.v1", key=lambda _: value):
        pass

    with pytest.raises(UsageError):
        key_of(Keyed())
