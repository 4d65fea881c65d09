"""The generated sagas, with coroutines."""

import asyncio
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from fastapi import FastAPI
from generated import BOOK, RELEASE, RELEASE_LEG, Booked, Functions, Order, Priced, Release, State, call, sagas, serve
from handles import ReadMany, Signal, Wait, describe, refuse
from jobs import DATABASE_URL
from psycopg import AsyncConnection
from psycopg_pool import AsyncConnectionPool
from versioned import Versions, in_thread

from malote import AsyncService, UsageError
from malote.fastapi import mount
from malote.psycopg import AsyncDatabase


async def insert_priced(order: Order, tx: AsyncConnection) -> Priced:
    [(id,)] = await (await tx.execute(BOOK, order.model_dump())).fetchall()
    return Priced(**await asyncio.to_thread(call, "/do", order, booking=id))


async def insert(order: Order, tx: AsyncConnection) -> Booked:
    return Booked(booking=(await insert_priced(order, tx)).booking)


async def release(release: Release, tx: AsyncConnection) -> None:
    await tx.execute(RELEASE, release.model_dump())
    await asyncio.to_thread(call, "/undo", release)


async def insert_plain(order: Order, tx: AsyncConnection) -> None:
    await insert_priced(order, tx)


async def release_plain(release: Release, tx: AsyncConnection) -> None:
    await tx.execute(RELEASE_LEG, release.model_dump())
    await asyncio.to_thread(call, "/undo", release)


async def book_priced(order: Order, key: str) -> Priced:
    return Priced(**await asyncio.to_thread(call, "/do", order, key=key))


def book(order: Order, key: str) -> Booked:
    """It blocks, so the library must give it a thread."""
    return Booked(**call("/do", order, key=key))


async def refund(release: Release, key: str, effect_key: str) -> None:
    await asyncio.to_thread(call, "/undo", release, key=key, effect_key=effect_key)


pool = AsyncConnectionPool(DATABASE_URL, max_size=10, open=False)
service = AsyncService("generated", AsyncDatabase(pool))
built = sagas(
    plain=Functions(insert_plain, insert_plain, release_plain),
    step=Functions(insert, insert_priced, release),
    effect=Functions(book, book_priced, refund),
)
instances = {saga.name: service.saga(saga, batch=batch) for saga, batch in built}
versions = Versions(service.saga, in_thread)
app = FastAPI()
app.add_exception_handler(UsageError, refuse)
mount(app, service)


@app.post("/start/{saga}", status_code=204)
async def start(saga: str, state: State) -> None:
    await service.transaction(lambda tx: instances[saga].start(tx, state))


@app.post("/versions/{saga}/{version}/{id}", status_code=204)
async def start_version(saga: str, version: int, id: str) -> None:
    trip = versions.new_trip(saga, version, id)
    await service.transaction(lambda tx: versions.handles[saga, version].start(tx, trip))


@app.get("/versions/{saga}/{version}/{id}")
async def passed(saga: str, version: int, id: str) -> list[str]:
    instance = await service.transaction(lambda tx: versions.handles[saga, version].read(tx, id))
    assert instance
    return list(instance.passed)


@app.get("/refusals")
def refusals() -> dict[str, str]:
    return versions.refusals


@app.post("/handles/{saga}/{version}/wait")
async def wait(saga: str, version: int, body: Wait) -> dict[str, Any]:
    instance = await versions.handles[saga, version].wait(body.key, body.within, step=body.step)
    return {"instance": describe(instance) if instance else None}


@app.post("/handles/{saga}/{version}/read-many")
async def read_many(saga: str, version: int, body: ReadMany) -> dict[str, Any]:
    found = await service.transaction(lambda tx: versions.handles[saga, version].read_many(tx, body.keys))
    return {key: describe(instance) for key, instance in found.items()}


@app.post("/handles/{saga}/{version}/signal")
async def signal(saga: str, version: int, body: Signal) -> bool:
    return await service.transaction(lambda tx: versions.handles[saga, version].signal(tx, body.key, body.message))


async def main() -> None:
    asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(24))
    async with pool:
        await serve(app)


asyncio.run(main())
