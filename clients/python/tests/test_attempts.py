"""Attempts that outlast the sidecar's patience."""

import asyncio
import json
import threading
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import asynccontextmanager
from contextvars import ContextVar
from typing import Any
from uuid import uuid4

import pytest
from httpx import ASGITransport, AsyncClient
from psycopg_pool import AsyncConnectionPool, ConnectionPool
from pydantic import BaseModel
from shop import Placed, Tx

from malote import AsyncService, Pending, Refuse, Reject, Saga, Service, asgi
from malote.psycopg import AsyncDatabase, Database
from malote.testing import deliver

pytestmark = pytest.mark.anyio


class Bill(BaseModel):
    order: str
    receipt: str | None = None


class Gate:
    """A function that blocks until it is opened."""

    def __init__(self) -> None:
        self._entered, self.opened = threading.Semaphore(0), threading.Event()

    def __call__(self, message: Any, _: object) -> None:
        self._entered.release()
        assert self.opened.wait(10)

    async def entered(self) -> None:
        assert await asyncio.to_thread(self._entered.acquire, timeout=10)


@pytest.fixture
def gate() -> Iterator[Gate]:
    yield (gate := Gate())
    gate.opened.set()


class Sidecar:
    def __init__(self, service: Any, db: Tx) -> None:
        app: Any = None
        self.client = AsyncClient(transport=ASGITransport(asgi.Events(app, service)), base_url="http://shop.test")
        self._db = db

    def token(self, type: str) -> str:
        sql = "SELECT malote.test_token('shop', %s, %s, 'o1', %s)"
        [(token,)] = self._db.execute(sql, [uuid4(), type, type.startswith("bill.")])
        return str(token)

    def post(self, key: str, type: str = "order.placed.v1", **headers: str) -> asyncio.Task[Any]:
        headers = {name.replace("_", "-"): value for name, value in headers.items()}
        headers = {"idempotency-key": key, "malote-attempt": self.token(type), **headers}
        body = {"type": type, "data": {"order": "o1"}}
        return asyncio.create_task(self.client.post("/events", json=body, headers=headers))


@asynccontextmanager
async def shop(url: str, is_async: bool = False) -> AsyncIterator[Any]:
    """Its handlers have two connections."""
    if is_async:
        async with AsyncConnectionPool(url, min_size=1, max_size=4, open=False) as async_pool:
            yield AsyncService("shop", AsyncDatabase(async_pool), verify_signatures=False)
    else:
        with ConnectionPool(url, min_size=1, max_size=4) as pool:
            yield Service("shop", Database(pool), verify_signatures=False)


def answer(response: Any) -> tuple[int, str | None]:
    return response.status_code, response.headers.get("malote-error")


def billing(charge: Callable[[Any, str], object], **options: Any) -> Saga[Bill]:
    return Saga("bill", 1, Bill, key="order").effect(charge, name="charge", pivot=True, **options)


@pytest.fixture
def replace(db: Tx) -> Iterator[Callable[[str, str | None], None]]:
    """Replaces or removes one of malote's SQL functions."""
    with db.transaction():
        db.execute("CREATE SCHEMA original")
    names = []

    def move(name: str, source: str, target: str) -> None:
        query = "SELECT oid::regprocedure::text FROM pg_proc WHERE pronamespace = %s::regnamespace AND proname = %s"
        for (function,) in db.execute(query, [source, name]):
            db.execute(f"ALTER FUNCTION {function} SET SCHEMA {target}")

    def replace(name: str, body: str | None) -> None:
        names.append(name)
        move(name, "malote", "original")
        if body:
            signature = f"malote.{name}(text, text, text, text) RETURNS boolean"
            db.execute(f"CREATE FUNCTION {signature} LANGUAGE plpgsql AS $$ BEGIN {body}; RETURN true; END $$")

    yield replace
    for name in names:
        db.execute(f"DROP FUNCTION IF EXISTS malote.{name}")
        move(name, "original", "malote")
    db.execute("DROP SCHEMA original")


@pytest.mark.parametrize("is_async", [False, True])
async def test_a_cancelled_request_keeps_its_key_while_its_function_runs(
    url: str, db: Tx, gate: Gate, is_async: bool
) -> None:
    recorded = threading.Event()
    async with shop(url, is_async) as service:
        service.effect(Placed, gate)(lambda event, result, tx: recorded.set())
        sidecar = Sidecar(service, db)
        first = sidecar.post("k")
        await gate.entered()
        first.cancel()
        await asyncio.wait([first])
        second = await sidecar.post("k")
        assert answer(second) == (409, "AttemptRunning")
        assert 1 <= int(second.headers["retry-after"]) <= 60
        gate.opened.set()
        assert await asyncio.to_thread(recorded.wait, 10)
        while (response := await sidecar.post("k")).status_code == 409:
            pass
        assert response.status_code == 204


@pytest.mark.parametrize("resource", ["pool", "threads"])
@pytest.mark.parametrize("later_headers", [{"malote_timeout": "0"}, {"malote_timeout": "600000"}, {}])
async def test_overdue_attempts_that_hold_all_capacity_are_reported(
    url: str,
    db: Tx,
    gate: Gate,
    resource: str,
    later_headers: dict[str, str],
    monkeypatch: pytest.MonkeyPatch,
    caplog: pytest.LogCaptureFixture,
) -> None:
    async with shop(url) as service:
        if resource == "pool":
            service.on(Placed)(gate)
        else:
            monkeypatch.setattr(asgi, "_MAX_THREADS", 2)
            service.effect(Placed, gate)(lambda event, result, tx: None)
        sidecar, running = Sidecar(service, db), []
        for key, headers in [("a", {"malote_timeout": "0"}), ("b", later_headers)]:
            assert (await sidecar.client.head("/events")).status_code == 200
            running.append(sidecar.post(key, **headers))
            await gate.entered()
        answers = [answer(await sidecar.client.head("/events")), answer(await sidecar.post("a"))]
        if later_headers.get("malote_timeout") == "0":
            assert (answers, len(caplog.records)) == ([(503, "CapacityExhausted")] * 2, 1)
        else:
            assert answers == [(200, None), (409, "AttemptRunning")]
        gate.opened.set()
        assert [(await each).status_code for each in running] == [204, 204]
        assert (await sidecar.client.head("/events")).status_code == 200


@pytest.mark.parametrize("is_async", [False, True])
@pytest.mark.parametrize("outcome", ["success", "pending", "refusal", "old schema"])
async def test_only_a_late_success_is_recorded(
    url: str, db: Tx, replace: Any, is_async: bool, outcome: str, caplog: pytest.LogCaptureFixture
) -> None:
    receipts = ["first", "private"]

    def charge(bill: Bill, key: str) -> object:
        if outcome == "refusal":
            raise Refuse("declined")
        receipt = receipts.pop(0)
        return Pending(receipt) if outcome == "pending" and not receipts else {"receipt": receipt}

    record = "INSERT INTO orders VALUES (json_build_array($1, $2, $3::json, $4))"
    replace("reply_late", None if outcome == "old schema" else record)
    replace("record_pending", record.replace("::json", ""))
    async with shop(url, is_async) as service:
        service.saga(billing(charge, changes=["receipt"]))
        sidecar = Sidecar(service, db)
        token = sidecar.token("bill.charge")
        for _ in range(2):
            assert (await sidecar.post("k", "bill.charge", malote_attempt=token)).status_code == 204
    late = {
        "success": [[token, "bill.charge.done", {"receipt": "private"}, "bill.replies"]],
        "pending": [[token, "private", "bill.charge.done", "bill.replies"]],
    }
    assert [json.loads(row) for (row,) in db.execute("SELECT id FROM orders")] == late.get(outcome, [])
    assert ("malote migrate" in caplog.text, "private" in caplog.text) == (outcome == "old schema", False)


async def test_only_an_effects_refusal_is_withheld(
    url: str, db: Tx, replace: Any, caplog: pytest.LogCaptureFixture
) -> None:
    def refuse(bill: Bill, _: object) -> None:
        raise Refuse("declined")

    replace("reply", "RAISE object_in_use")
    async with shop(url) as service:
        service.saga(billing(refuse).step(refuse))
        sidecar = Sidecar(service, db)
        response = await sidecar.post("k", "bill.charge")
        assert (answer(response), response.headers["retry-after"]) == ((409, "RefusalWithheld"), "10")
        assert [record.exc_info for record in caplog.records] == [None]
        assert answer(await sidecar.post("k", "bill.refuse")) == (500, "ObjectInUse")


async def test_an_undo_can_take_its_effects_key(url: str, db: Tx, caplog: pytest.LogCaptureFixture) -> None:
    keys = []

    def refund(bill: Bill, key: str, charge_key: str) -> None:
        keys.append(charge_key)

    def release(bill: Bill, key: str, provider: str = "its default") -> None:
        keys.append(provider)

    def call(bill: Bill, key: str) -> None: ...

    saga = Saga("bill", 1, Bill, key="order").effect(call, undo=refund).effect(call, name="hold", undo=release)
    async with shop(url) as service:
        service.saga(saga)
        for undo in (refund, release):
            deliver(service, saga.messages(undo).command(Bill(order="o1")), headers={"maloteeffectkey": "k1"})
        deliver(service, saga.messages(refund).command(Bill(order="o1")))
        assert answer(await Sidecar(service, db).post("k", "bill.call.undo")) == (500, "UsageError")
    assert (keys[:2], len(keys)) == (["k1", "its default"], 3)
    assert "upgrade the sidecar" in caplog.text


@pytest.mark.parametrize("is_async", [False, True])
async def test_an_effects_success_is_recorded_while_hanging_steps_hold_all_slots(
    url: str, db: Tx, gate: Gate, replace: Any, is_async: bool
) -> None:
    async def hang(bill: Bill, tx: object) -> None:
        await asyncio.to_thread(gate, bill, tx)

    replace("reply_late", "INSERT INTO orders VALUES ($2)")
    async with shop(url, is_async) as service:
        service.saga(billing(lambda bill, key: None).step(hang if is_async else gate, name="hang"))
        sidecar = Sidecar(service, db)
        hanging = [sidecar.post(key, "bill.hang") for key in "ab"]
        for _ in hanging:
            await gate.entered()
        token = sidecar.token("bill.charge")
        # the second success is late
        for _ in range(2):
            assert (await sidecar.post("k", "bill.charge", malote_attempt=token)).status_code == 204
        assert db.execute("SELECT id FROM orders").fetchall() == [("bill.charge.done",)]
        gate.opened.set()
        assert [(await each).status_code for each in hanging] == [204, 204]


async def test_a_run_ends_before_a_step_that_is_an_effect_in_this_release(url: str, db: Tx) -> None:
    calls: list[str] = []

    def hold(bill: Bill, tx: object) -> None:
        calls.append("hold")

    def charge(bill: Bill, key: str) -> None:
        calls.append("charge")

    async with shop(url) as service:
        service.saga(Saga("bill", 1, Bill, key="order").step(hold).effect(charge, pivot=True))
        sidecar, data = Sidecar(service, db), {"order": "o1"}
        later = {"type": "bill.charge", "data": data, "maloteattempt": sidecar.token("bill.charge")}
        body = {"type": "bill.hold", "data": data, "maloterun": [later]}
        response = await sidecar.client.post(
            "/events", json=body, headers={"malote-attempt": sidecar.token("bill.hold")}
        )
    assert (response.status_code, calls) == (204, ["hold"])


@pytest.mark.parametrize("is_async", [False, True])
@pytest.mark.parametrize("sagas", [1, 2])
async def test_the_steps_of_a_request_share_no_context_and_the_response_names_a_failed_step(
    url: str, db: Tx, is_async: bool, sagas: int
) -> None:
    tenant: ContextVar[str] = ContextVar("tenant", default="none")
    seen: list[str] = []

    def note(bill: Bill, tx: object) -> None:
        seen.append(tenant.get())
        tenant.set(bill.order)

    async def note_later(bill: Bill, tx: object) -> None:
        note(bill, tx)
        await asyncio.sleep(0)
        assert tenant.get() == bill.order

    def reject(bill: Bill, tx: object) -> None:
        raise Reject("no tariff")

    async with shop(url, is_async) as service:
        step = note_later if is_async else note
        saga = Saga("bill", 1, Bill, key="order").step(step, name="a").step(step, name="b").step(reject, name="c")
        service.saga(saga, batch=2)
        sidecar = Sidecar(service, db)

        def command(name: str, **members: object) -> dict[str, Any]:
            type = f"bill.{name}"
            return {"type": type, "data": {"order": "o1"}, "maloteattempt": sidecar.token(type), **members}

        runs = [command("a", maloterun=[command("b"), command("c")]) for _ in range(sagas)]
        headers = {"malote-attempt": runs[0]["maloteattempt"]}
        response = await sidecar.client.post("/events", json=runs if sagas > 1 else runs[0], headers=headers)
    assert seen == ["none"] * 2 * sagas
    assert (response.status_code, response.headers.get("malote-run-step")) == (422, "2")
