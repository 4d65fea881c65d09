import pytest
from shop import Confirmed, Order, Placed, Tx, orders
from sqlalchemy import NullPool, create_engine, make_url, text
from sqlalchemy.exc import DBAPIError
from sqlalchemy.ext.asyncio import AsyncSession, async_sessionmaker, create_async_engine
from sqlalchemy.orm import sessionmaker

from malote import AsyncService, Service, UsageError
from malote.sqlalchemy import AsyncDatabase, Database
from malote.testing import deliver


@pytest.mark.parametrize("driver", ["psycopg", "psycopg2"])
def test_a_session_in_autocommit_mode_cannot_publish(url: str, driver: str) -> None:
    address = make_url(url).set(drivername=f"postgresql+{driver}")
    sessions = sessionmaker(create_engine(address, isolation_level="AUTOCOMMIT", poolclass=NullPool))
    service = Service("shop", Database(sessions))
    service.emits(Confirmed)
    with sessions.begin() as tx, pytest.raises(UsageError, match="autocommit"):
        service.publish(tx, Confirmed())


@pytest.mark.anyio
@pytest.mark.parametrize("driver", ["psycopg", "asyncpg"])
@pytest.mark.parametrize("is_nested", [False, True])
async def test_no_flush_commits_after_a_rollback_statement(url: str, db: Tx, driver: str, is_nested: bool) -> None:
    address = make_url(url).set(drivername=f"postgresql+{driver}")
    sessions = async_sessionmaker(create_async_engine(address, poolclass=NullPool))
    service = AsyncService("shop", AsyncDatabase(sessions))

    @service.on(Placed)
    async def confirm(event: Placed, tx: AsyncSession) -> None:
        await tx.execute(text("ROLLBACK"))
        tx.add(Order(id=event.order))

    async with sessions() as outer:
        with pytest.raises((UsageError, DBAPIError)):
            await deliver(service, Placed(), outer if is_nested else None)
    assert orders(db) == []
