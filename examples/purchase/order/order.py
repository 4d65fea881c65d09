"""The order service: starts and signals the saga, and records each order's outcome."""

import os
from typing import Annotated
from uuid import uuid4

import uvicorn
from fastapi import Depends, FastAPI, HTTPException, Request
from fastapi.responses import JSONResponse
from psycopg import Connection
from psycopg_pool import NullConnectionPool
from pydantic import BaseModel, Field

import messages as m
from malote import NotFound, Service
from malote.fastapi import idempotent, mount
from malote.psycopg import Database
from saga import Purchase, purchase
from steps import change_status

# connects for each request; a busy service would use a ConnectionPool
pool = NullConnectionPool(os.environ["DATABASE_URL"], timeout=5, open=False)
service = Service("order", Database(pool))
purchases = service.saga(purchase)
app = FastAPI()
mount(app, service)


class NewOrder(BaseModel):
    items: list[m.Line] = Field(min_length=1, max_length=50)
    card: str = Field(pattern=r"^tok_\w{1,60}$")
    address: str = Field(pattern=r"^[^\x00-\x1f]{1,200}$")


@app.post("/orders", status_code=202)
def place(new: NewOrder, tx: Annotated[Connection, Depends(idempotent(service))]) -> dict[str, str]:
    """The order, its saga and the response commit together."""
    rows = tx.execute("SELECT sku, price FROM products WHERE sku = ANY(%s)", [[item.sku for item in new.items]])
    prices: dict[str, int] = dict(rows.fetchall())
    if len(prices) < len(new.items):
        raise HTTPException(422, "an item is unknown or repeated")
    order, amount = str(uuid4()), sum(prices[item.sku] * item.quantity for item in new.items)
    tx.execute("INSERT INTO orders (id, amount) VALUES (%s, %s)", [order, amount])
    for item in new.items:
        tx.execute("INSERT INTO order_lines VALUES (%s, %s, %s)", [order, item.sku, item.quantity])
    purchases.start(tx, Purchase(order=order, lines=new.items, amount=amount, card=new.card, address=new.address))
    return {"id": order}


@app.get("/orders/{order}")
def show(order: str) -> dict[str, object]:
    with pool.connection() as tx:
        saga = purchases.read(tx, order)
        row = tx.execute("SELECT status, reason FROM orders WHERE id = %s", [order]).fetchone()
    if row is None:
        raise HTTPException(404, "no such order")
    progress = {"saga": saga.status, "waiting": saga.waiting} if saga else {}
    return {"status": row[0], "reason": row[1], **progress}


def decide(decision: m.Approved | m.Rejected) -> dict[str, str]:
    with pool.connection() as tx:
        is_running = purchases.signal(tx, decision.order, decision)
    # after the commit, so that the history also has a late decision
    if not is_running:
        raise HTTPException(409, "the purchase has ended")
    return {"id": decision.order}


@app.post("/orders/{order}/approve", status_code=202)
def approve(order: str) -> dict[str, str]:
    return decide(m.Approved(order=order))


@app.post("/orders/{order}/reject", status_code=202)
def reject(order: str) -> dict[str, str]:
    return decide(m.Rejected(order=order))


@app.post("/orders/{order}/cancel", status_code=202)
def cancel(order: str) -> dict[str, str]:
    with pool.connection() as tx:
        if not purchases.cancel(tx, order, "cancelled by the customer"):
            raise HTTPException(409, "the purchase has ended, or its capture has begun")
    return {"id": order}


@app.exception_handler(NotFound)
def not_found(request: Request, error: NotFound) -> JSONResponse:
    return JSONResponse({"detail": "no such order"}, 404)


@app.get("/health")
def health() -> str:
    return "ok"


@service.on(m.PurchaseCompensated)
def close(event: m.PurchaseCompensated, tx: Connection) -> None:
    status = "REJECTED" if event.reason in ("DECLINED", "NOT_CAPTURED") else "CANCELLED"
    change_status(tx, event.order, "PENDING", status, event.reason)


if __name__ == "__main__":
    with pool:
        uvicorn.run(app, port=int(os.environ["PORT"]), log_level="warning")
