import asyncio
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import Any
from uuid import UUID

import psycopg
import pytest
from psycopg_pool import AsyncConnectionPool, ConnectionPool
from shop import SECRET, Confirmed, Order, Placed, Tx, deliver_batch
from sqlalchemy import NullPool, create_engine
from sqlalchemy.event import listen
from sqlalchemy.orm import Session, sessionmaker

import malote.sqlalchemy
from malote import AsyncService, Service, delivery
from malote._database import run
from malote._locks import BatchLockTimeout
from malote.psycopg import AsyncDatabase, Database


@pytest.mark.anyio
async def test_concurrent_calls_keep_their_order(url: str, db: Tx) -> None:
    ids: list[UUID] = []
    async with AsyncConnectionPool(url, min_size=1, open=False) as pool:
        service = AsyncService("shop", AsyncDatabase(pool), secrets=SECRET)

        @service.on(Placed, emits=[Confirmed])
        async def confirm(event: Placed, tx: Any) -> None:
            headers: list[dict[str, str]] = [{}, {"tenant": "t1"}, {}]
            ids.extend(await asyncio.gather(*(service.publish(tx, Confirmed(), headers=own) for own in headers)))

        # the second takes the fast path
        for _ in range(2):
            await deliver_batch(service, db)
    assert [id for (id,) in db.execute("SELECT id FROM malote.outbox WHERE id = ANY (%s) ORDER BY seq", [ids])] == ids


def test_a_lock_timeout_in_another_thread_ends_the_batch(service: Service[Tx], db: Tx) -> None:
    @service.on(Placed)
    def recover(event: Placed, tx: Tx) -> None:
        with suppress(psycopg.Error), tx.transaction(), ThreadPoolExecutor() as threads:
            threads.submit(lambda: tx.execute("SELECT pg_advisory_xact_lock(7)")).result()

    db.execute("SELECT pg_advisory_lock(7)")
    with pytest.raises(BatchLockTimeout):
        run(deliver_batch(service, db))


@pytest.mark.parametrize(("own", "expected"), [("15ms", "15ms"), ("1s", "20ms"), ("0", "20ms")])
def test_a_stricter_lock_timeout_is_kept(url: str, db: Tx, own: str, expected: str) -> None:
    with ConnectionPool(url, min_size=1, kwargs={"options": f"-c lock_timeout={own}"}) as pool:
        service = Service("shop", Database(pool), secrets=SECRET)

        @service.on(Placed)
        def check(event: Placed, tx: Tx) -> None:
            assert tx.execute("SHOW lock_timeout").fetchone() == (expected,)

        run(deliver_batch(service, db))


def test_each_event_has_its_own_pending_changes_and_cached_rows(url: str, db: Tx) -> None:
    engine = create_engine("postgresql+psycopg:" + url.partition(":")[2], poolclass=NullPool)
    sessions, rows, causes = sessionmaker(engine), [], list[bool]()
    service = Service("shop", malote.sqlalchemy.Database(sessions), secrets=SECRET)
    listen(sessions, "after_flush", lambda session, _: causes.extend(delivery().key == row.id for row in session.new))
    db.execute("INSERT INTO orders VALUES ('last')")

    @service.on(Placed)
    def take(event: Placed, tx: Session) -> None:
        rows.append(tx.get(Order, "last"))
        tx.connection().exec_driver_sql("DELETE FROM orders WHERE id = 'last'")
        tx.add(Order(id=event.order))

    run(deliver_batch(service, db))
    assert ([row and row.id for row in rows], causes) == (["last", None], [True, True])
