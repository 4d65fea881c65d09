"""The generated sagas, with blocking functions."""

import asyncio
from typing import Any

from fastapi import FastAPI
from generated import BOOK, RELEASE, RELEASE_LEG, Booked, Functions, Order, Priced, Release, State, call, sagas, serve
from handles import ReadMany, Signal, Wait, describe, refuse
from jobs import DATABASE_URL
from psycopg import Connection
from psycopg_pool import ConnectionPool
from versioned import Versions

from malote import Service, UsageError
from malote.fastapi import mount
from malote.psycopg import Database


def insert_priced(order: Order, tx: Connection) -> Priced:
    [(id,)] = tx.execute(BOOK, order.model_dump())
    return Priced(**call("/do", order, booking=id))


def insert(order: Order, tx: Connection) -> Booked:
    return Booked(booking=insert_priced(order, tx).booking)


def release(release: Release, tx: Connection) -> None:
    tx.execute(RELEASE, release.model_dump())
    call("/undo", release)


def insert_plain(order: Order, tx: Connection) -> None:
    insert_priced(order, tx)


def release_plain(release: Release, tx: Connection) -> None:
    tx.execute(RELEASE_LEG, release.model_dump())
    call("/undo", release)


def book_priced(order: Order, key: str) -> Priced:
    return Priced(**call("/do", order, key=key))


def book(order: Order, key: str) -> Booked:
    return Booked(booking=book_priced(order, key).booking)


def refund(release: Release, key: str, effect_key: str) -> None:
    call("/undo", release, key=key, effect_key=effect_key)


service = Service("generated", Database(ConnectionPool(DATABASE_URL, max_size=10, open=True)))
built = sagas(
    plain=Functions(insert_plain, insert_plain, release_plain),
    step=Functions(insert, insert_priced, release),
    effect=Functions(book, book_priced, refund),
)
instances = {saga.name: service.saga(saga, batch=batch) for saga, batch in built}
versions = Versions(service.saga)
app = FastAPI()
app.add_exception_handler(UsageError, refuse)
mount(app, service)


@app.post("/start/{saga}", status_code=204)
def start(saga: str, state: State) -> None:
    service.transaction(lambda tx: instances[saga].start(tx, state))


@app.post("/versions/{saga}/{version}/{id}", status_code=204)
def start_version(saga: str, version: int, id: str) -> None:
    trip = versions.new_trip(saga, version, id)
    service.transaction(lambda tx: versions.handles[saga, version].start(tx, trip))


@app.get("/versions/{saga}/{version}/{id}")
def passed(saga: str, version: int, id: str) -> list[str]:
    instance = service.transaction(lambda tx: versions.handles[saga, version].read(tx, id))
    assert instance
    return list(instance.passed)


@app.get("/refusals")
def refusals() -> dict[str, str]:
    return versions.refusals


@app.post("/handles/{saga}/{version}/wait")
def wait(saga: str, version: int, body: Wait) -> dict[str, Any]:
    instance = versions.handles[saga, version].wait(body.key, body.within, step=body.step)
    return {"instance": describe(instance) if instance else None}


@app.post("/handles/{saga}/{version}/read-many")
def read_many(saga: str, version: int, body: ReadMany) -> dict[str, Any]:
    found = service.transaction(lambda tx: versions.handles[saga, version].read_many(tx, body.keys))
    return {key: describe(instance) for key, instance in found.items()}


@app.post("/handles/{saga}/{version}/signal")
def signal(saga: str, version: int, body: Signal) -> bool:
    return service.transaction(lambda tx: versions.handles[saga, version].signal(tx, body.key, body.message))


asyncio.run(serve(app))
