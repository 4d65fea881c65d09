import asyncio
import json
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta
from types import SimpleNamespace
from typing import Annotated, Any
from uuid import uuid4

import pytest
from fastapi import Depends, FastAPI
from httpx import ASGITransport, AsyncClient
from market import CART, CART_JSON, Cart, new, pay
from psycopg_pool import AsyncConnectionPool
from shop import Placed, Tx, new_key, orders
from sqlalchemy import create_engine, text
from sqlalchemy.orm import scoped_session, sessionmaker

from malote import AsyncService, Saga, Service, UsageError
from malote.fastapi import idempotent, mount
from malote.psycopg import AsyncDatabase
from malote.saga import Instance, Sagas
from malote.sqlalchemy import Database
from malote.testing import deliver, store_sagas

SAGA = new().step(pay, when=lambda cart: True).sleep("1s")
STATE = json.dumps(CART_JSON | {"when:pay": True})
ROW = {"id": str(uuid4()), "version": 1, "status": "running", "reason": None, "state": STATE, "waiting": []}


class Script:
    """An adapter that returns its rows in turn, and a clock that advances only in pauses."""

    def __init__(self) -> None:
        self.rows: list[object] = []
        self.pauses: list[float] = []
        self.is_open = False

    @contextmanager
    def transaction(self, outer: object) -> Iterator[object]:
        self.is_open = True
        yield self
        self.is_open = False

    def query(self, tx: object, sql: str, *args: str | None) -> str | None:
        row = self.rows.pop(0)
        return json.dumps(row) if row else None

    def connection(self, tx: object) -> object:
        return tx

    def sleep(self, seconds: float) -> None:
        assert not self.is_open
        self.pauses.append(seconds)


@pytest.fixture
def script(monkeypatch: pytest.MonkeyPatch) -> Script:
    script = Script()
    clock = SimpleNamespace(sleep=script.sleep, monotonic=lambda: round(sum(script.pauses), 6))
    monkeypatch.setattr("malote.saga._instances.time", clock)
    return script


def reading(script: Script, *rows: object) -> Sagas[object, Cart]:
    script.rows = list(rows)
    return Service("shop", script).saga(SAGA)


@pytest.mark.parametrize("status", ["completed", "compensated", "abandoned"])
@pytest.mark.parametrize("step", [None, "pay"])
def test_an_end_stops_the_wait(script: Script, status: str, step: str | None) -> None:
    rows = [ROW | {"status": each, "passed": []} for each in ("running", "stuck", "compensating", status)]
    instance = reading(script, None, *rows).wait("c1", "3s", step=step)
    assert instance
    assert (instance.status, instance.state) == (status, CART)


def test_a_passed_step_stops_the_wait(script: Script) -> None:
    rows = [ROW | {"passed": passed} for passed in (["pay.when"], ["pay.when", "pay"])]
    instance = reading(script, *rows).wait("c1", "3s", step="pay")
    assert instance
    assert instance.passed == ["pay"]
    assert instance == Instance(instance.id, 1, "running", None, CART, STATE, [])


@pytest.mark.parametrize(("version", "name", "today"), [(1, "a", "c"), (2, "b", "c"), (3, "a", "a"), (4, "b", "b")])
def test_a_renamed_step_is_passed_under_its_new_name(script: Script, version: int, name: str, today: str) -> None:
    service = Service("shop", script)
    carts = service.saga(new(3).step(pay, name="c", renamed_from="b").sleep("1s", name="a"))
    service.saga(new(2).step(pay, name="b", renamed_from="a"))
    script.rows = [ROW | {"version": version, "passed": [f"{name}.when", name]}] * 2
    instance = carts.wait("c1", "10ms", step="c")
    assert instance
    assert (instance.passed, len(script.pauses)) == ([today], 0 if today == "c" else 1)


def test_the_last_read_is_at_the_limit(script: Script) -> None:
    instance = reading(script, *[ROW] * 8, ROW | {"status": "stuck"}).wait("c1", "1s")
    assert instance
    assert (instance.status, instance.passed) == ("stuck", [])
    assert script.pauses == pytest.approx([0.01, 0.02, 0.04, 0.08, 0.16, 0.25, 0.25, 0.19])
    assert reading(script, None).wait("c1", timedelta(microseconds=-1)) is None


def test_an_expired_wait_logs_its_cause_once(service: Service[Tx], caplog: pytest.LogCaptureFixture) -> None:
    carts, cart = service.saga(SAGA), CART.model_copy(update={"id": str(uuid4())})
    store_sagas(service)
    service.transaction(lambda tx: carts.start(tx, cart))
    for _ in range(2):
        assert carts.wait(cart.id, "1ms")
    assert caplog.text.count("has expired: no sidecar relays") == 1


def test_mistakes_are_refused(script: Script) -> None:
    with pytest.raises(UsageError, match=r"it has pay, sleep$"):
        reading(script).wait("c1", "3s", step="pay.when")
    with pytest.raises(UsageError, match="duration"):
        reading(script).wait("c1", 3)  # type: ignore[arg-type]
    with pytest.raises(UsageError, match="migrate the schema"):
        reading(script, ROW).wait("c1", "3s", step="pay")
    with pytest.raises(UsageError, match="list of keys"):
        reading(script).read_many(script, "c1")


def test_many_keys_take_one_statement(script: Script) -> None:
    assert reading(script).read_many(script, []) == {}
    assert list(reading(script, [ROW, None, ROW]).read_many(script, iter([3, 2, 1]))) == [3, 1]


def test_a_handler_and_a_transaction_cannot_wait(service: Service[Tx]) -> None:
    carts = service.saga(SAGA)
    service.on(Placed)(lambda event, tx: carts.wait("c1", "3s"))
    with pytest.raises(UsageError, match="after the commit"):
        deliver(service, Placed())
    with pytest.raises(UsageError, match="after the commit"):
        service.transaction(lambda tx: carts.wait("c1", "3s"))


def test_a_scoped_session_is_left_alone(url: str, db: Tx) -> None:
    engine = create_engine(url.replace("postgres:", "postgresql+psycopg:"))
    session = scoped_session(sessionmaker(engine))
    service = Service("shop", Database(session))
    carts = service.saga(Saga("scoped", 1, Cart, key="id").sleep("1s"))
    store_sagas(service)
    service.transaction(lambda tx: carts.start(tx, CART))
    session.execute(text("INSERT INTO orders VALUES ('uncommitted')"))
    assert {"c1": carts.wait("c1", timedelta())} == carts.read_many(session(), ["c1", "c2"])
    session.remove()
    engine.dispose()
    assert orders(db) == []


@pytest.mark.anyio
async def test_an_async_service_reads_waits_and_cancels(url: str, monkeypatch: pytest.MonkeyPatch) -> None:
    paused = asyncio.Event()

    async def pause(seconds: float) -> None:
        paused.set()
        await asyncio.Future()

    monkeypatch.setattr("malote.saga._instances.asyncio", SimpleNamespace(sleep=pause))
    async with AsyncConnectionPool(url, min_size=1, open=False) as pool:
        service = AsyncService("shop", AsyncDatabase(pool))
        carts, key = service.saga(Saga("waited", 1, Cart, key="id").sleep("1s")), 'ç"1'
        await store_sagas(service)
        await service.transaction(lambda tx: carts.start(tx, Cart(id=key)))
        waiting = asyncio.create_task(carts.wait(key, "1h"))
        await paused.wait()
        # the pool has one connection
        instances = await service.transaction(lambda tx: carts.read_many(tx, ["unknown", key]))
        assert {name: each.state for name, each in instances.items()} == {key: Cart(id=key)}
        assert await carts.wait(key, timedelta()) == instances[key]
        waiting.cancel()
        with pytest.raises(asyncio.CancelledError):
            await waiting


@pytest.mark.anyio
@pytest.mark.parametrize("method", ["GET", "POST"])
async def test_an_idempotent_route_cannot_wait(url: str, method: str) -> None:
    async with AsyncConnectionPool(url, min_size=1, open=False) as pool:
        service, app = AsyncService("shop", AsyncDatabase(pool)), FastAPI()
        carts = service.saga(SAGA)
        mount(app, service)

        @app.api_route("/", methods=[method])
        async def place(tx: Annotated[Any, Depends(idempotent(service))]) -> None:
            await carts.wait("c1", "3s")

        async with AsyncClient(transport=ASGITransport(app), base_url="http://shop.test") as client:
            with pytest.raises(UsageError, match="after the commit"):
                await client.request(method, "/", headers=new_key())
