"""What the tests of elements, conditions, endings and versions share."""

import json
from typing import Any
from uuid import uuid4

from pydantic import BaseModel, PositiveInt

from malote import Saga
from malote._database import run
from malote._handler import Delivery
from malote.testing import Outcome, _deliver


class Line(BaseModel):
    sku: str
    count: PositiveInt = 1


class Cart(BaseModel, extra="allow"):
    """It would keep any field that reached it."""

    id: str
    lines: list[Line] = []
    holds: dict[str, str] = {}
    note: str | None = None


TEA = Line(sku="tea")
CART = Cart(id="c1", lines=[TEA, TEA])
CART_JSON = json.loads(CART.model_dump_json())
FIELDS = {"id": "state.id", "lines": "state.lines", "holds": "state.holds", "note": "state.note?"}


def new(version: int = 1) -> Saga[Cart]:
    return Saga("cart", version, Cart, key="id")


def pay(cart: Cart, tx: object) -> None: ...


def send(service: Any, type: str, data: object, **attributes: str) -> Outcome:
    """Delivers a payload as the coordinator writes it."""
    return run(_deliver(service, Delivery(str(uuid4()), type, "c1", attributes), data, None))
