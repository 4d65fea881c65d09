"""Adapters that an application writes: from scratch, as a subclass, or around one of malote's."""

from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from typing import Annotated, Any

import psycopg
import pytest
from fastapi import Depends, FastAPI, Response
from psycopg_pool import ConnectionPool, PoolTimeout
from shop import Order, Placed, Tx, new_key, orders, post, store
from sqlalchemy import text
from sqlalchemy.orm import Session, sessionmaker
from test_sqlalchemy import engine_for

import malote.psycopg
import malote.sqlalchemy
from malote import Service, UsageError
from malote.fastapi import idempotent, mount
from malote.testing import deliver

pytestmark = pytest.mark.anyio


class Minimal:
    def __init__(self, url: str) -> None:
        self._url = url

    @contextmanager
    def transaction(self, outer: Tx | None) -> Iterator[Tx]:
        with nullcontext(outer) if outer else psycopg.connect(self._url) as tx, tx.transaction():
            yield tx

    def query(self, tx: Tx, sql: str, *args: str | None) -> Any:
        [(value,)] = tx.execute(sql.encode(), args)
        return value

    def connection(self, tx: object) -> object | None:
        return tx


async def test_three_methods_serve_handlers_and_routes(url: str, db: Tx) -> None:
    app, service = FastAPI(), Service("shop", Minimal(url))
    mount(app, service)
    service.on(Placed)(store)
    deliver(service, Placed())

    @app.post("/{status}")
    def place(status: int, tx: Annotated[Any, Depends(idempotent(service))]) -> Response:
        store(Placed(order=str(status)), tx)
        return Response(status_code=status)

    for status, key in [(201, new_key()), (409, new_key())]:
        assert [(await post(app, f"/{status}", key, raises=True)).status_code for _ in range(2)] == [status] * 2
    assert orders(db) == ["201", "o1"]

    app.post("/shared/", dependencies=[Depends(idempotent(service, session=lambda: db))])(lambda: None)
    with pytest.raises(UsageError, match="session= needs an adapter"):
        await post(app, "/shared/", raises=True)


@pytest.mark.parametrize("is_shared", [False, True])
async def test_a_subclass_encloses_handlers_and_routes(url: str, db: Tx, is_shared: bool) -> None:
    class WithTenant(malote.sqlalchemy.Database):
        @contextmanager
        def transaction(self, outer: Session | None) -> Iterator[Session]:
            with super().transaction(outer) as tx:
                tx.execute(text("SET LOCAL shop.tenant = 't'"))
                yield tx

    def add(tx: Session, name: str) -> None:
        tx.add(Order(id=f"{name} of {tx.scalar(text('SHOW shop.tenant'))}"))

    app, sessions = FastAPI(), sessionmaker(engine_for(url))
    service = Service("shop", WithTenant(sessions))
    mount(app, service)
    service.on(Placed)(lambda event, tx: add(tx, "handler"))

    @app.post("/")
    def place(tx: Annotated[Any, Depends(idempotent(service, session=lambda: shared if is_shared else None))]) -> None:
        assert (tx is shared) == is_shared
        add(tx, "route")

    deliver(service, Placed())
    with sessions() as shared:
        await post(app, raises=True)
    assert orders(db) == ["handler of t", "route of t"]


def test_a_wrapper_that_forwards_attributes_keeps_the_share_of_the_pool(url: str) -> None:
    class Wrapper:
        def __getattr__(self, name: str) -> Any:
            return getattr(malote.psycopg.Database(pool), name)

    with ConnectionPool(url, min_size=2) as pool:
        pool.wait()
        pool.timeout = 0.1
        wrapper: Any = Wrapper()
        first, second = Service[Tx]("first", wrapper), Service[Tx]("second", wrapper)
        first.on(Placed)(lambda event, tx: deliver(second, event))
        second.on(Placed)(lambda event, tx: None)
        with pytest.raises(PoolTimeout, match="malote's share"):
            deliver(first, Placed())
