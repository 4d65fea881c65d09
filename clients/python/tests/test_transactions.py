from contextlib import suppress
from typing import Any

import psycopg
import pytest
from psycopg_pool import AsyncConnectionPool
from shop import Confirmed, Placed, Tx, orders, store

from malote import AsyncService, Service, UsageError
from malote.psycopg import AsyncDatabase
from malote.testing import deliver


def test_a_transaction_commits_or_raises(service: Service[Tx], db: Tx) -> None:
    def swallow(tx: Tx) -> None:
        store(Placed(order="o2"), tx)
        with suppress(psycopg.IntegrityError):
            store(Placed(), tx)

    service.transaction(lambda tx: store(Placed(), tx))
    with pytest.raises(psycopg.errors.InFailedSqlTransaction):
        service.transaction(swallow)
    service.on(Placed)(lambda event, tx: service.transaction(swallow))
    with pytest.raises(UsageError, match="that it was given"):
        deliver(service, Placed())
    assert orders(db) == ["o1"]


@pytest.mark.anyio
async def test_a_transaction_must_await_its_calls(url: str, db: Tx) -> None:
    async def forget(tx: Any) -> object:
        return service.publish(tx, Confirmed())

    async with AsyncConnectionPool(url, min_size=1, open=False) as pool:
        service = AsyncService("shop", AsyncDatabase(pool))
        service.emits(Confirmed)
        id = await service.transaction(lambda tx: service.publish(tx, Confirmed()))
        assert db.execute("SELECT FROM malote.outbox WHERE id = %s", [id]).rowcount == 1
        with pytest.raises(UsageError, match="did not await"):
            await service.transaction(forget)
