import traceback
from typing import Any
from uuid import uuid4

import pytest
from shop import Base, Confirmed, Order, Placed, Tx, deliver_batch, orders
from sqlalchemy import Connection, Engine, NullPool, create_engine, event, make_url, text
from sqlalchemy.exc import DBAPIError, SAWarning
from sqlalchemy.ext.asyncio import AsyncSession, async_sessionmaker, create_async_engine
from sqlalchemy.orm import Session, sessionmaker
from sqlalchemy.util import await_only

from malote import AsyncService, Service, UsageError
from malote._database import run
from malote._http import Request, Response
from malote._idempotency import run_once
from malote._sqlalchemy import first_use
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


def engine_for(url: str) -> Engine:
    return create_engine(make_url(url).set(drivername="postgresql+psycopg"), poolclass=NullPool)


@pytest.mark.parametrize(
    "sql", ["SELECT '(update x)' FROM orders", "/* a */ INSERT INTO orders VALUES ('b')", "SELECT lo_create(0)"]
)
def test_a_second_connection_may_only_read(url: str, db: Tx, sql: str) -> None:
    primary, replica = engine_for(url), engine_for(url)

    class Routing(Session):
        def get_bind(self, *args: Any, **kwargs: Any) -> Engine:
            return primary if self._flushing else replica

    service = Service("shop", Database(sessionmaker(class_=Routing)))

    @service.on(Placed, emits=[Confirmed])
    def confirm(event: Placed, tx: Session) -> None:
        tx.add(Order(id="a"))
        tx.execute(text(sql))
        service.publish(tx, Confirmed())

    if "FROM" in sql:
        assert (deliver(service, Placed()).published, orders(db)) == ([Confirmed()], ["a"])
    else:
        with pytest.raises(UsageError, match="second connection"):
            deliver(service, Placed())
        assert orders(db) == []


def test_several_binds_need_the_engine(url: str, db: Tx) -> None:
    def handle(database: Database, order: str) -> None:
        service = Service("shop", database)
        service.on(Placed)(lambda event, tx: tx.add(Order(id=order)))
        deliver(service, Placed())

    engine = engine_for(url)
    several = sessionmaker(binds={Order: engine, Base: engine_for(url)})
    handle(Database(sessionmaker(binds={Base: engine})), "a")
    handle(Database(several, engine=engine), "b")
    with pytest.raises(UsageError, match="engine="):
        handle(Database(several), "c")
    assert orders(db) == ["a", "b"]


def test_a_test_can_supply_its_own_session(url: str, db: Tx) -> None:
    with engine_for(url).connect() as connection:
        connection.begin()
        session = Session(connection, join_transaction_mode="create_savepoint")
        service = Service("shop", Database(lambda: session))
        service.on(Placed)(lambda event, tx: tx.add(Order(id=event.order)))
        for order in "ab":
            deliver(service, Placed(order=order))
            assert session.get(Order, order)
    assert orders(db) == []


@pytest.mark.parametrize("hook", ["before_flush", "after_flush", "after_insert"])
def test_a_flush_hook_can_publish(url: str, db: Tx, hook: str) -> None:
    sessions, is_of_mapper = sessionmaker(engine_for(url)), hook == "after_insert"
    service = Service("shop", Database(sessions))
    service.on(Placed, emits=[Confirmed])(lambda event, tx: tx.add(Order(id="a")))

    @event.listens_for(Order if is_of_mapper else sessions, hook, once=True)
    def publish(*args: Any) -> None:
        service.publish(args[is_of_mapper], Confirmed())

    assert deliver(service, Placed()).published == [Confirmed()]


@pytest.mark.anyio
async def test_an_async_service_publishes_in_a_hook_and_on_a_connection(url: str, db: Tx) -> None:
    engine = create_async_engine(make_url(url).set(drivername="postgresql+asyncpg"), poolclass=NullPool)
    service, private = AsyncService("shop", AsyncDatabase(async_sessionmaker(engine))), uuid4().hex
    service.on(Placed, emits=[Confirmed])(lambda event, tx: tx.add(Order(id="a")))
    event.listen(Order, "after_insert", lambda _, tx, order: await_only(service.publish(tx, Confirmed())), once=True)
    assert (await deliver(service, Placed())).published == [Confirmed()]
    async with engine.connect() as connection:
        await service.publish(connection, Confirmed())
        await connection.execute(text("SET TRANSACTION READ ONLY"))
        with pytest.raises(DBAPIError, match="read-only") as raised:
            await service.publish(connection, Confirmed(order=private))
    assert private not in "".join(traceback.format_exception(raised.value))


def test_a_router_can_expect_a_mapper_in_a_flush(url: str, db: Tx) -> None:
    engine = engine_for(url)

    class Routing(Session):
        def get_bind(self, mapper: Any = None, **kwargs: Any) -> Engine:
            return {Order: engine}[mapper.class_] if self._flushing else engine

    service = Service("shop", Database(sessionmaker(class_=Routing)))
    service.on(Placed)(lambda event, tx: tx.add(Order(id="a")))
    deliver(service, Placed())
    assert orders(db) == ["a"]


@pytest.mark.parametrize("adapter", [Database, AsyncDatabase])
def test_an_engine_in_place_of_a_session_factory_is_reported(adapter: Any) -> None:
    with pytest.warns(UserWarning, match=r"sessionmaker\(engine\)"):
        adapter(create_engine("postgresql+psycopg://"))


def set_tenant(session: Session, _transaction: object, connection: Connection) -> None:
    connection.execute(text("SELECT set_config('shop.tenant', :tenant, true)"), {"tenant": session.info.get("tenant")})


def store_tenant(tenant: str, tx: Session) -> None:
    tx.info["tenant"] = tenant
    tx.execute(text("INSERT INTO orders VALUES (current_setting('shop.tenant'))"))


@pytest.mark.parametrize("way", ["single", "savepoint", "batch", "route"])
def test_after_begin_sees_the_tenant_that_a_handler_sets(url: str, db: Tx, way: str) -> None:
    sessions, tenants = sessionmaker(engine_for(url)), iter("ab")
    event.listen(sessions, "after_begin", set_tenant)
    service = Service("shop", Database(sessions, repeat_after_begin=True))
    service.on(Placed)(lambda event, tx: store_tenant(next(tenants), tx))

    async def route(tx: Session) -> Response:
        store_tenant("a", tx)
        return Response(201)

    if way == "batch":
        run(deliver_batch(service, db))
    elif way == "route":
        run(run_once(service, Request("POST", "/", {"idempotency-key": uuid4().hex}, b""), None, route))
    elif way == "savepoint":
        with sessions.begin() as outer:
            deliver(service, Placed(), outer)
    else:
        deliver(service, Placed())
    assert orders(db) == (["a", "b"] if way == "batch" else ["a"])


@pytest.mark.parametrize("repeat", [None, False])
def test_after_begin_otherwise_fires_once(url: str, caplog: pytest.LogCaptureFixture, repeat: bool | None) -> None:
    sessions, calls = sessionmaker(engine_for(url)), list[object]()
    event.listen(sessions, "after_begin", lambda _, transaction, __: calls.append(transaction))
    service = Service("shop", Database(sessions, repeat_after_begin=repeat))
    service.on(Placed)(lambda event, tx: tx.execute(text("SELECT 1")).close())
    first_use._warn_once.cache_clear()
    deliver(service, Placed())
    assert len(calls) == len(set(calls)) > 0
    assert ("repeat_after_begin" in caplog.text) == (repeat is None)


@pytest.mark.anyio
async def test_a_handler_chooses_the_schema_of_its_own_event(url: str, db: Tx) -> None:
    schema = f"tenant_{uuid4().hex}"
    db.execute(f"CREATE SCHEMA {schema} CREATE TABLE orders (id text)")
    engine = create_async_engine(make_url(url).set(drivername="postgresql+asyncpg"), poolclass=NullPool)
    service, tenants = AsyncService("shop", AsyncDatabase(async_sessionmaker(engine))), iter([schema, None])

    @service.on(Placed)
    async def store(event: Placed, tx: AsyncSession) -> None:
        if tenant := next(tenants):
            await tx.connection(execution_options={"schema_translate_map": {None: tenant}})
        tx.add(Order(id=tenant or "shared"))

    await deliver_batch(service, db)
    assert (orders(db), db.execute(f"TABLE {schema}.orders").fetchall()) == (["shared"], [(schema,)])


def test_an_isolation_level_comes_too_late_and_is_reported(url: str, db: Tx) -> None:
    service = Service("shop", Database(sessionmaker(engine_for(url))))
    service.on(Placed)(lambda event, tx: tx.connection(execution_options={"isolation_level": "SERIALIZABLE"}))
    with pytest.warns(SAWarning, match="execution_options ignored"):
        deliver(service, Placed())
