"""The fraud service: approves or rejects each payment."""

import os
import zlib
from typing import Annotated

import uvicorn
from fastapi import FastAPI
from psycopg import Connection
from psycopg_pool import NullConnectionPool
from pydantic import Field

from malote import Message, Service
from malote.fastapi import mount
from malote.psycopg import Database


class Payment(Message, key="id", serialize_by_alias=True):
    id: str
    amount: Annotated[int, Field(ge=-(2**63), le=2**63 - 1)]
    payer: Annotated[str, Field(alias="from")]
    payee: Annotated[str, Field(alias="to")]


class Received(Payment, type="payment.received.v1"):
    pass


class Approved(Payment, type="payment.approved.v1"):
    pass


class Rejected(Payment, type="payment.rejected.v1"):
    reason: str


# connects for each event; a busy service would use a ConnectionPool
pool = NullConnectionPool(os.environ["DATABASE_URL"], timeout=5, open=False)
service = Service("fraud", Database(pool))
app = FastAPI()
mount(app, service)


@service.on(Received, emits=[Approved, Rejected])
def decide(payment: Received, tx: Connection) -> None:
    # a stand-in for a risk score; the same payment always gets the same decision
    approved = zlib.crc32(payment.id.encode()) % 100 < 70
    tx.execute("INSERT INTO decisions VALUES (%s, %s)", [payment.id, approved])
    fields = payment.model_dump()
    service.publish(tx, Approved(**fields) if approved else Rejected(**fields, reason="RISK"))


@app.get("/health")
def health() -> str:
    return "ok"


if __name__ == "__main__":
    with pool:
        uvicorn.run(app, port=int(os.environ["PORT"]), log_level="warning")
