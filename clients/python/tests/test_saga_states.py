"""The states' types, which the sidecar requests with the declaration."""

import json
from dataclasses import dataclass, field
from typing import Any, NotRequired
from uuid import UUID, uuid4

import pytest
from fastapi import FastAPI
from fastapi.testclient import TestClient
from flask import Flask
from psycopg.errors import ObjectNotInPrerequisiteState
from pydantic import AliasChoices, BaseModel, Field, create_model
from shop import Tx
from typing_extensions import TypedDict

from malote import Saga, Service, fastapi, flask
from malote._database import run
from malote._endpoint import respond
from malote._http import Request
from malote.psycopg import Database

HEADER = {"malote-saga-states": "1"}


class Price(BaseModel):
    price: int


class Tree(BaseModel):
    id: str
    children: list[Tree] = []


def holding(value: Any) -> type[BaseModel]:
    return create_model("State", id=str, value=value)


def service_with(*states: type[BaseModel]) -> Service[Any]:
    service: Service[Any] = Service("shop", Database(None), verify_signatures=False)  # type: ignore[arg-type]
    for version, state in enumerate(states, 1):
        service.saga(Saga("cart", version, state, key="id").on_end(lambda state, ending, tx: None))
    return service


def states_of(service: Service[Any]) -> Any:
    """Also checks that the header changes nothing else."""
    asked, plain = (run(respond(service, Request("GET", "/", headers, b""))) for headers in (HEADER, {}))
    declaration = json.loads(asked.body)
    states = declaration.pop("saga_states", None)
    assert declaration == json.loads(plain.body) == service.declaration()
    assert dict(asked.headers)["Malote-Declaration"] == dict(plain.headers)["Malote-Declaration"]
    return states


def definition_of(model: Any) -> Any:
    return states_of(service_with(holding(list[model])))["cart"]["1"]["$defs"][model.__name__]


def test_a_flat_state_or_a_saga_without_functions_is_not_described() -> None:
    service = service_with(holding(dict[str, list[int]]))
    service.saga(Saga("nap", 1, Tree, key="id").sleep("1s"))
    assert states_of(service) is None


def test_each_version_lists_its_real_undos() -> None:
    state, service = holding(int), service_with()

    def pay(state: Any, tx: Any) -> None: ...

    service.saga(Saga("cart", 1, state, key="id").step(pay))
    service.saga(Saga("cart", 2, state, key="id").step(pay, undo=pay).step(pay, name="ship"))
    assert states_of(service) == {"cart": {"1": {"x-malote-undos": []}, "2": {"x-malote-undos": ["cart.pay.undo"]}}}


def test_the_default_of_each_nullable_field_is_described() -> None:
    class Cart(BaseModel):
        id: str
        note: str | None = None
        ceiling: int | None = 10**20
        ticket: UUID | None = Field(default_factory=uuid4)
        owner: str | None

    described: dict[str, object] = {
        "ceiling": {"default": str(10**20)},
        "ticket": {"required": True},
        "owner": {"required": True},
    }
    described["note"] = {"default": "null"}
    assert states_of(service_with(Cart)) == {"cart": {"1": {"x-malote-nullable": described}}}


def test_each_version_describes_its_own_type() -> None:
    class Cost(BaseModel):
        cost: int

    versions = states_of(service_with(holding(list[Price]), holding(dict[str, Price | Cost]), holding(int)))["cart"]
    assert {version: list(it["$defs"]) for version, it in versions.items()} == {"1": ["Price"], "2": ["Cost", "Price"]}
    variants = versions["2"]["properties"]["value"]["additionalProperties"]["anyOf"]
    assert variants == [{"$ref": "#/$defs/Price"}, {"$ref": "#/$defs/Cost"}]


def test_only_a_constant_is_a_default_and_a_generated_field_is_required() -> None:
    @dataclass
    class Stamp:
        id: UUID = field(default_factory=uuid4)
        tags: list[str] = field(default_factory=list)

    class Label(BaseModel):
        id: UUID = Field(default_factory=uuid4)

    class Notes(TypedDict):
        text: NotRequired[str]

    class Line(BaseModel):
        count: int = Field(1, examples=[str(uuid4())])
        tags: list[str] = Field(default_factory=list)
        words: set[str] = set("fedcba")
        gift: str | None = None
        id: UUID = Field(default_factory=uuid4)
        label: Label = Label()
        made: Label = Field(default_factory=Label)

    line = definition_of(Line)
    defaults = {name: it["default"] for name, it in line["properties"].items() if "default" in it}
    assert defaults == {"count": 1, "tags": [], "words": list("abcdef"), "gift": None}
    assert line["required"] == ["id", "label", "made"]
    assert line["properties"]["count"] == {"type": "integer", "default": 1}
    assert definition_of(Stamp)["required"] == ["id"]
    assert definition_of(Notes) == {"type": "object", "properties": {"text": {"type": "string"}}}


def test_a_recursive_type_refers_to_its_definition() -> None:
    root = states_of(service_with(Tree))["cart"]["1"]
    assert root["$ref"] == root["$defs"]["Tree"]["properties"]["children"]["items"]["$ref"] == "#/$defs/Tree"


def test_a_field_has_its_stored_name() -> None:
    class Line(BaseModel):
        price: int = Field(alias="unitPrice")
        count: int = Field(validation_alias=AliasChoices("quantity", "count"))

    assert list(definition_of(Line)["properties"]) == definition_of(Line)["required"][::-1] == ["unitPrice", "count"]


def test_a_type_without_a_schema_is_opaque(monkeypatch: pytest.MonkeyPatch) -> None:
    broken = holding(Price)
    service = service_with(broken, holding(Price))
    monkeypatch.setattr(broken, "model_json_schema", None)
    versions = states_of(service)["cart"]
    assert versions["1"] == {"type": "object"}
    assert "properties" in versions["2"]


def test_the_header_passes_through_asgi_and_wsgi() -> None:
    asgi, wsgi, service = FastAPI(), Flask(__name__), service_with(Tree)
    fastapi.mount(asgi, service)
    flask.mount(wsgi, service)
    assert "saga_states" in TestClient(asgi).get("/events", headers=HEADER).text
    assert "saga_states" in wsgi.test_client().get("/events", headers=HEADER).text


def test_a_start_compares_the_nested_fields(service: Service[Tx], db: Tx) -> None:
    state = holding(list[Price])
    saga = Saga("cart", 1, state, key="id").on_end(lambda state, ending, tx: None)
    carts = service.saga(saga)

    def start(*stored: str) -> None:
        schema = {"properties": {"value": {"items": {"properties": dict.fromkeys(stored, True)}}}}
        with db.transaction(force_rollback=True):
            db.execute("SELECT malote.test_saga('shop', %s)", [json.dumps(saga.document())])
            db.execute("UPDATE malote.saga_document SET state_schema = %s", [json.dumps(schema)])
            assert carts.start(db, state(id="c1", value=[]))

    start("price")
    with pytest.raises(ObjectNotInPrerequisiteState, match=r"nested field value\[\].price"):
        start()
    # a lower version may have gained a field, but not lost one
    service.saga(Saga("cart", 2, state, key="id").on_end(lambda state, ending, tx: None))
    start()
    with pytest.raises(ObjectNotInPrerequisiteState, match="copy of the earlier type"):
        start("amount")
