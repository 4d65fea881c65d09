"""In an AsyncService, work is done or the attempt fails."""

import asyncio
import gc
import threading
from collections.abc import AsyncIterator
from typing import Any

import pytest
from psycopg_pool import AsyncConnectionPool
from shop import Placed, Tx, orders
from sqlalchemy import text
from sqlalchemy.ext.asyncio import AsyncSession, async_sessionmaker, create_async_engine

import malote.psycopg
import malote.sqlalchemy
from malote import AsyncService, UsageError, delivery
from malote.testing import deliver

pytestmark = [pytest.mark.anyio, pytest.mark.filterwarnings("ignore:coroutine")]
INSERT = "INSERT INTO orders VALUES ('o1')"


@pytest.fixture(params=["psycopg", "sqlalchemy"])
async def shop(request: pytest.FixtureRequest, url: str) -> AsyncIterator[AsyncService[Any]]:
    if request.param == "psycopg":
        async with AsyncConnectionPool(url, min_size=1, open=False) as pool:
            yield AsyncService("shop", malote.psycopg.AsyncDatabase(pool))
    else:
        engine = create_async_engine("postgresql+asyncpg:" + url.partition(":")[2])
        yield AsyncService("shop", malote.sqlalchemy.AsyncDatabase(async_sessionmaker(engine)))
        await engine.dispose()


def insert(tx: Any) -> Any:
    return tx.execute(text(INSERT) if isinstance(tx, AsyncSession) else INSERT)


class Repository:
    def __init__(self, tx: Any) -> None:
        self.tx = tx

    async def save(self) -> None:
        await insert(self.tx)


async def save(tx: Any) -> None:
    await insert(tx)


def in_def(event: Placed, tx: Any) -> None:
    insert(tx)


async def on_cursor_or_connection(event: Placed, tx: Any) -> None:
    if isinstance(tx, AsyncSession):
        _ = (await tx.connection()).execute(text(INSERT))
    else:
        tx.cursor().execute(INSERT)


async def in_function(event: Placed, tx: Any) -> None:
    _ = save(tx)


async def in_method(event: Placed, tx: Any) -> None:
    _ = Repository(tx).save()


async def in_task(event: Placed, tx: Any) -> None:
    asyncio.gather(insert(tx), return_exceptions=True).cancel()


def in_list(event: Placed, tx: Any) -> object:
    return [insert(tx)]


@pytest.mark.parametrize("handler", [in_def, on_cursor_or_connection, in_function, in_method, in_task, in_list])
async def test_a_statement_must_be_awaited(shop: AsyncService[Any], db: Tx, handler: Any) -> None:
    shop.on(Placed)(handler)
    with pytest.raises(UsageError, match="did not await"):
        await deliver(shop, Placed())
    assert orders(db) == []


async def test_a_transaction_must_await_its_statements(shop: AsyncService[Any]) -> None:
    async def work(tx: Any) -> None:
        insert(tx)

    with pytest.raises(UsageError, match="did not await"):
        await shop.transaction(work)


async def test_a_handler_may_drop_a_coroutine_that_is_no_statement(shop: AsyncService[Any], db: Tx) -> None:
    @shop.on(Placed)
    def store(event: Placed, tx: Any) -> object:
        _ = asyncio.Event().wait()
        return insert(tx)

    await deliver(shop, Placed())
    assert orders(db) == ["o1"]


async def test_an_effect_must_await_its_call(shop: AsyncService[Any]) -> None:
    async def provider() -> None: ...

    def charge(event: Placed, key: str) -> None:
        _ = provider()

    shop.effect(Placed, charge)(lambda event, result, tx: None)
    with pytest.raises(UsageError, match=r"did not await .*provider"):
        await deliver(shop, Placed())


async def test_a_blocking_effect_runs_in_a_thread(shop: AsyncService[Any]) -> None:
    def call(event: Placed, key: str) -> object:
        return threading.current_thread() is threading.main_thread(), delivery().key

    seen: list[object] = []
    shop.effect(Placed, call)(lambda event, result, tx: seen.append(result))
    await deliver(shop, Placed())
    assert seen == [(False, "o1")]


async def test_an_effect_that_needs_the_event_loop_gets_it(shop: AsyncService[Any]) -> None:
    async def provider() -> int:
        return 7

    seen: list[object] = []
    call: Any = shop.effect(Placed, lambda event, key: asyncio.gather(provider()))
    call(lambda event, result, tx: seen.append(result))
    with pytest.warns(UserWarning, match="async def"):
        await deliver(shop, Placed())
    assert seen == [[7]]


async def test_the_garbage_of_earlier_code_does_not_fail_an_effect(shop: AsyncService[Any]) -> None:
    async def earlier() -> None: ...

    # only the collector frees a cycle
    held: list[list[object]] = [[earlier()]]
    held[0].append(held[0])

    async def charge(event: Placed, key: str) -> None:
        held.clear()
        gc.collect()

    shop.effect(Placed, charge)(lambda event, result, tx: None)
    with pytest.warns(RuntimeWarning, match="earlier.* was never awaited"):
        await deliver(shop, Placed())
