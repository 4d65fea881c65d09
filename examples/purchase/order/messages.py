"""The saga's commands, signals and end event. Replies are derived from the commands."""

from typing import Annotated

from pydantic import BaseModel, Field

from malote import Command, Message

INVENTORY, BILLING, SHIPPING = "inventory.commands.v1", "billing.commands.v1", "shipping.commands.v1"

# Python's integers have no limit, but those of the participants do
Cents = Annotated[int, Field(ge=1, le=10**15)]


class Line(BaseModel):
    sku: str = Field(pattern=r"^[a-z0-9-]{1,64}$")
    quantity: int = Field(ge=1, le=1000)


class OrderMessage(Message, key="order"):
    order: str


class Reserve(OrderMessage, Command, type="stock.reserve.v1", topic=INVENTORY):
    lines: list[Line]


class Keep(OrderMessage, Command, type="stock.keep.v1", topic=INVENTORY): ...


class Release(OrderMessage, Command, type="stock.release.v1", topic=INVENTORY): ...


class Authorisation(BaseModel):
    authorisation: str


class Authorise(OrderMessage, Command, type="payment.authorise.v1", topic=BILLING, result=Authorisation):
    amount: Cents
    card: str


class Void(OrderMessage, Command, type="payment.void.v1", topic=BILLING): ...


class Capture(OrderMessage, Command, type="payment.capture.v1", topic=BILLING):
    amount: Cents
    authorisation: str


class Refund(OrderMessage, Command, type="payment.refund.v1", topic=BILLING): ...


class Ship(OrderMessage, Command, type="shipment.request.v1", topic=SHIPPING):
    lines: list[Line]
    address: str


class CancelShipment(OrderMessage, Command, type="shipment.cancel.v1", topic=SHIPPING): ...


class Approved(OrderMessage, type="order.approved.v1"): ...


class Rejected(OrderMessage, type="order.rejected.v1"): ...


class PurchaseCompensated(OrderMessage, type="purchase.compensated.v1"):
    reason: str
