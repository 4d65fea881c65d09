"""The generated sagas, with coroutines."""

import asyncio
from concurrent.futures import ThreadPoolExecutor

from fastapi import FastAPI
from generated import BOOK, RELEASE, RELEASE_LEG, Booked, Functions, Order, Priced, Release, State, call, sagas, serve
from jobs import DATABASE_URL
from psycopg import AsyncConnection
from psycopg_pool import AsyncConnectionPool
from versioned import in_thread, new_trip, versions

from malote import AsyncService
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
versioned = {(saga.name, saga.version): service.saga(saga, own_functions=own) for saga, own in versions(in_thread)}
app = FastAPI()
mount(app, service)


@app.post("/start/{saga}", status_code=204)
async def start(saga: str, state: State) -> None:
    await service.transaction(lambda tx: instances[saga].start(tx, state))


@app.post("/versions/{saga}/{version}/{id}", status_code=204)
async def start_version(saga: str, version: int, id: str) -> None:
    await service.transaction(lambda tx: versioned[saga, version].start(tx, new_trip(id)))


@app.get("/versions/{saga}/{version}/{id}")
async def passed(saga: str, version: int, id: str) -> list[str]:
    instance = await service.transaction(lambda tx: versioned[saga, version].read(tx, id))
    assert instance
    return list(instance.passed)


async def main() -> None:
    asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(24))
    async with pool:
        await serve(app)


asyncio.run(main())
