"""A booking that records each step. A row in `bugs` makes that step fail, and the environment selects a release."""

import os
import signal
import subprocess
import threading

import psycopg
import uvicorn
from fastapi import FastAPI
from psycopg import Connection
from psycopg_pool import ConnectionPool
from pydantic import BaseModel, create_model

from malote import Message, Refuse, Saga, Service
from malote.fastapi import mount
from malote.psycopg import Database

URL = os.environ["DATABASE_URL"]
PRICE = os.environ.get("PRICE_FIELD", "cents")


class Trip(BaseModel):
    id: str


class Started(Message, type=os.environ.get("STARTED_TYPE", "started.v1"), key="id"):
    id: str


def record(step: str, trip: Trip, tx: Connection) -> None:
    tx.execute("INSERT INTO steps (trip, step) VALUES (%s, %s)", [trip.id, step])
    if tx.execute("SELECT 1 FROM bugs WHERE step = %s", [step]).fetchone():
        raise RuntimeError("a bug")
    if step == "confirm" and trip.id.startswith("full"):
        raise Refuse("full")
    if step == "confirm" and trip.id.startswith("kills"):
        os.kill(os.getpid(), signal.SIGKILL)
    if step == "confirm" and trip.id.startswith("hangs"):
        print(f"{trip.id} hangs", flush=True)
        threading.Event().wait()


def charge(trip: Trip, key: str) -> None:
    with psycopg.connect(URL, autocommit=True) as provider:
        provider.execute("INSERT INTO calls VALUES (%s, %s)", [trip.id, key])
        provider.execute("SELECT pg_advisory_xact_lock_shared(1)")


State: type[Trip] = create_model("State", __base__=Trip, **{PRICE: (int, 0)})  # type: ignore[call-overload]
booking = Saga("booking", int(os.environ.get("VERSION", "1")), State, key="id")
booking.step(lambda trip, tx: record("hold", trip, tx), name="hold", undo=lambda trip, tx: record("release", trip, tx))
booking.step(lambda trip, tx: record("confirm", trip, tx), name="confirm", within=os.environ.get("WITHIN", "1h"))
booking.effect(charge, pivot=True)

service = Service("trips", Database(ConnectionPool(URL, min_size=1, max_size=8, open=True)))
service.emits(Started, terminal="HAS_CONSUMER" not in os.environ)
bookings = service.saga(booking)
app = FastAPI()
mount(app, service)


@app.post("/trips/{id}")
def book(id: str) -> bool:
    return service.transaction(lambda tx: bookings.start(tx, State(id=id)))


service.transaction(lambda tx: service.publish(tx, Started(id="trips")))
signal.signal(signal.SIGUSR1, lambda *_: print("got SIGUSR1", flush=True))
subprocess.run("true & echo orphan $!", shell=True, check=True)
print(f"application {os.getpid()}, sidecar's URL: {os.environ.get('MALOTE_STORE')}", flush=True)
uvicorn.run(app, port=int(os.environ["PORT"]), access_log=False)
