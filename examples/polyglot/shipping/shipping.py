"""The shipping service of examples/orders: a participant of the order saga."""

import os
from uuid import UUID, uuid5

import uvicorn
from fastapi import FastAPI
from psycopg import Connection
from psycopg_pool import NullConnectionPool
from pydantic import BaseModel

from malote import Message, Service
from malote.fastapi import mount
from malote.psycopg import Database


class Command(Message, topic="shipping.commands.v1", key="order"):
    order: UUID


class Reply(Message, topic="order.replies.v1", key="order"):
    order: UUID


class Line(BaseModel):
    sku: str
    quantity: int


class RequestShipment(Command, type="shipment.request.v1"):
    lines: list[Line]
    address: str


class ShipmentRequested(Reply, type="shipment.requested.v1"):
    shipment: UUID


class ShipmentRefused(Reply, type="shipment.refused.v1"):
    why: str


class CancelShipment(Command, type="shipment.cancel.v1"):
    pass


class ShipmentCancelled(Reply, type="shipment.cancelled.v1"):
    pass


class AlreadyDispatched(Reply, type="shipment.already-dispatched.v1"):
    why: str


class RequestReturn(Command, type="shipment.return.v1"):
    pass


class ReturnRequested(Reply, type="shipment.return-requested.v1"):
    pass


class ReturnRefused(Reply, type="shipment.return-refused.v1"):
    why: str


# connects for each command; a busy service would use a ConnectionPool
pool = NullConnectionPool(os.environ["DATABASE_URL"], timeout=5, open=False)
service = Service("shipping", Database(pool))
app = FastAPI()
mount(app, service)


def lock_status(tx: Connection, order: UUID) -> str | None:
    row = tx.execute("SELECT status FROM shipments WHERE order_id = %s FOR UPDATE", [str(order)]).fetchone()
    return row[0] if row else None


@service.answer(RequestShipment, done=ShipmentRequested, refused=ShipmentRefused)
def request(command: RequestShipment, tx: Connection) -> ShipmentRequested | ShipmentRefused:
    order, shipment, status = command.order, uuid5(command.order, "shipment"), lock_status(tx, command.order)
    if command.address.startswith("Nowhere") or status in ("CANCELLED", "RETURNING"):
        return ShipmentRefused(order=order, why="it cannot be delivered")
    if status is None:
        row = [order, shipment, command.address]
        tx.execute("INSERT INTO shipments (order_id, id, address) VALUES (%s, %s, %s)", row)
        for line in command.lines:
            tx.execute("INSERT INTO shipment_lines VALUES (%s, %s, %s)", [order, line.sku, line.quantity])
    return ShipmentRequested(order=order, shipment=shipment)


@service.answer(CancelShipment, done=ShipmentCancelled, refused=AlreadyDispatched)
def cancel(command: CancelShipment, tx: Connection) -> ShipmentCancelled | AlreadyDispatched:
    """A compensation: if it has overtaken its command, there is nothing to undo."""
    if lock_status(tx, command.order) in ("DISPATCHED", "RETURNING"):
        return AlreadyDispatched(order=command.order, why="the carrier has taken it")
    tx.execute("UPDATE shipments SET status = 'CANCELLED' WHERE order_id = %s", [str(command.order)])
    return ShipmentCancelled(order=command.order)


@service.answer(RequestReturn, done=ReturnRequested, refused=ReturnRefused)
def take_back(command: RequestReturn, tx: Connection) -> ReturnRequested | ReturnRefused:
    if lock_status(tx, command.order) not in ("DISPATCHED", "RETURNING"):
        return ReturnRefused(order=command.order, why="it was not dispatched")
    tx.execute("UPDATE shipments SET status = 'RETURNING' WHERE order_id = %s", [str(command.order)])
    return ReturnRequested(order=command.order)


@app.get("/health")
def health() -> str:
    return "ok"


if __name__ == "__main__":
    with pool:
        uvicorn.run(app, port=int(os.environ["PORT"]), log_level="warning")
