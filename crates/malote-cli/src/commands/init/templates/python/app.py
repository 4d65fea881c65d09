"""A service that stores a greeting for each request, and announces it."""

import os
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Annotated

from fastapi import Depends, FastAPI
from malote import Message, Service
from malote.fastapi import idempotent, mount
from malote.psycopg import Database
from psycopg import Connection
from psycopg_pool import ConnectionPool


# Messages with the same topic and key are handled in order.
class Greeting(Message, topic="greetings", key="name"):
    name: str


class GreetingRequested(Greeting, type="greeting.requested.v1"):
    pass


class GreetingSent(Greeting, type="greeting.sent.v1"):
    text: str


pool = ConnectionPool(os.environ["DATABASE_URL"], min_size=1, max_size=10, open=False)
# Under a backlog, up to 100 events share a transaction.
service = Service("{{name}}", Database(pool), batch=100)
service.emits(GreetingRequested)
service.emits(GreetingSent, terminal=True)


@service.on(GreetingRequested, emits=[GreetingSent], cannot_fail=True)
def greet(event: GreetingRequested, tx: Connection) -> None:
    tx.execute("INSERT INTO greetings (name) VALUES (%s)", [event.name])
    service.publish(tx, GreetingSent(name=event.name, text=f"Hello, {event.name}!"))


def create_tables(tx: Connection) -> None:
    tx.execute("SELECT pg_advisory_xact_lock(1)")  # workers may start at the same time
    tx.execute("CREATE TABLE IF NOT EXISTS greetings (name text NOT NULL)")


@asynccontextmanager
async def lifespan(app: FastAPI) -> AsyncIterator[None]:
    with pool:
        with pool.connection() as tx:
            create_tables(tx)
        yield


app = FastAPI(lifespan=lifespan)
mount(app, service)
Idempotent = Annotated[Connection, Depends(idempotent(service))]


@app.post("/greetings", status_code=202)
def request_greeting(request: GreetingRequested, tx: Idempotent) -> dict[str, str]:
    return {"id": str(service.publish(tx, request))}
