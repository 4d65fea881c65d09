from contextlib import nullcontext, suppress
from typing import Any
from uuid import uuid4

import psycopg
import pytest
from psycopg_pool import AsyncConnectionPool
from pydantic import BaseModel, Field
from shop import Confirmed, Order, Placed, Tx, orders, store
from sqlalchemy import NullPool, create_engine, make_url
from sqlalchemy.ext.asyncio import async_sessionmaker, create_async_engine
from sqlalchemy.orm import scoped_session, sessionmaker

from malote import AsyncService, Command, Pending, Refuse, Saga, Service, UsageError, sqlalchemy
from malote.psycopg import AsyncDatabase
from malote.saga import reply
from malote.testing import Outcome, deliver


class Bin(BaseModel):
    bin: str = Field(alias="binId")


class LabelledBin(Bin):
    label: str = ""


class Reserve(Placed, Command, type="stock.reserve.v1", topic="stock.v2", result=Bin): ...


class Release(Command, type="stock.v1.release", key="order"):
    order: str = "o1"


REFUSED = Outcome([], [], Reserve.refused("sold out"))


def refuse(*_: object) -> None:
    raise Refuse("sold out")


def test_replies_are_derived_from_the_type_and_the_topic(service: Service[Tx]) -> None:
    service.answer(Reserve)(lambda command, tx: Bin(binId="b7"))
    service.answer(Release)(lambda command, tx: tx.execute("DELETE FROM orders"))
    assert [(each["done"], each["refused"], each["reply_topic"]) for each in service.declaration()["answers"]] == [
        ("stock.reserve.done.v1", "stock.reserve.refused.v1", "stock.replies.v2"),
        ("stock.v1.release.done", "stock.v1.release.refused", "stock.v1.release.replies"),
    ]
    assert deliver(service, Reserve()).reply == Reserve.done(Bin(binId="b7"))
    assert deliver(service, Release()).reply == Release.done()


def test_a_reason_is_copied_only_on_request() -> None:
    class State(BaseModel):
        order: str
        reason: str = ""

    steps = Saga("s", 1, State).step(Reserve).step(Release, refused={"reason": reply.reason}).document()["steps"]
    assert [step.get("refused") for step in steps] == [None, {"reason": "reply.reason"}]


@pytest.mark.parametrize("is_nested", [False, True])
@pytest.mark.parametrize("adapter", ["pool", "psycopg", "psycopg2", "scoped"])
def test_refuse_rolls_back_and_replies_once(service: Any, url: str, db: Tx, adapter: str, is_nested: bool) -> None:
    begin: Any = service._database.adapter._pool.connection
    if adapter != "pool":
        address = make_url(url).set(drivername=f"postgresql+{adapter.replace('scoped', 'psycopg')}")
        sessions = sessionmaker(create_engine(address, poolclass=NullPool))
        service = Service("shop", sqlalchemy.Database(scoped_session(sessions) if adapter == "scoped" else sessions))
        service.emits(Confirmed)
        begin = sessions.begin

    def reserve(command: Reserve, tx: Any) -> None:
        for order in ("flushed", "pending"):
            service.publish(tx, Confirmed())
            store(Placed(order=order), tx) if adapter == "pool" else tx.add(Order(id=order))
        refuse()

    service.answer(Reserve)(reserve)
    with begin() if is_nested else nullcontext() as outer:
        assert deliver(service, Reserve(), outer, id=(id := uuid4())) == REFUSED
    assert deliver(service, Reserve(), id=id).is_duplicate
    assert orders(db) == []


@pytest.mark.anyio
@pytest.mark.parametrize("adapter", ["pool", "psycopg", "asyncpg"])
async def test_refuse_rolls_back_an_async_handler(url: str, db: Tx, adapter: str) -> None:
    async with AsyncConnectionPool(url, min_size=1, open=False) as pool:
        service: AsyncService[Any] = AsyncService("shop", AsyncDatabase(pool))
        if adapter != "pool":
            engine = create_async_engine(make_url(url).set(drivername=f"postgresql+{adapter}"), poolclass=NullPool)
            service = AsyncService("shop", sqlalchemy.AsyncDatabase(async_sessionmaker(engine)))
        service.emits(Confirmed)

        @service.answer(Reserve)
        async def reserve(command: Reserve, tx: Any) -> None:
            await tx.execute("INSERT INTO orders VALUES ('a')") if adapter == "pool" else tx.add(Order(id="a"))
            await service.publish(tx, Confirmed())
            refuse()

        assert await deliver(service, Reserve()) == REFUSED
    assert orders(db) == []


def test_a_handler_can_refuse_after_a_sql_error(service: Service[Tx], db: Tx) -> None:
    @service.answer(Reserve)
    def reserve(command: Reserve, tx: Tx) -> None:
        with suppress(psycopg.IntegrityError):
            tx.execute("INSERT INTO orders VALUES ('a'), ('a')")
        refuse()

    assert deliver(service, Reserve()) == REFUSED


def test_a_returned_refusal_commits(service: Service[Tx], db: Tx) -> None:
    @service.answer(Reserve)
    def reserve(command: Reserve, tx: Tx) -> object:
        store(command, tx)
        return Reserve.refused("sold out")

    assert (deliver(service, Reserve()), orders(db)) == (REFUSED, ["o1"])


def test_an_effect_refuses_or_answers_later(service: Service[Tx], db: Tx) -> None:
    service.effect(Reserve, refuse)(lambda command, result, tx: store(command, tx))
    service.effect(Release, lambda command, key: key)(lambda command, result, tx: Pending("later"))
    assert (deliver(service, Reserve()), orders(db)) == (REFUSED, [])
    with db.transaction(force_rollback=True):
        assert deliver(service, Release(), db).reply is None
        assert service.send_reply(db, "later", Release.done()) == "sent"


@pytest.mark.parametrize(
    ("command", "returned", "message"),
    [
        (Reserve, None, "needs the result Bin"),
        (Reserve, LabelledBin(binId="b7"), "would lose label"),
        (Release, False, "has no result"),
        (Release, Reserve.refused("why"), "has no result"),
        (Release, Refuse("why"), "raise it"),
    ],
)
def test_a_wrong_result_fails(service: Service[Tx], command: type[Command], returned: object, message: str) -> None:
    service.answer(command)(lambda command, tx: returned)
    with pytest.raises(UsageError, match=message):
        deliver(service, command())


def test_the_two_forms_do_not_mix(service: Service[Tx]) -> None:
    handler: Any = refuse
    service.on(Confirmed)(handler)
    service.answer(Placed, done=Confirmed)(handler)
    for message, fix in [(Confirmed(), "raise Reject"), (Placed(), "return a reply")]:
        with pytest.raises(UsageError, match=fix):
            deliver(service, message)
    with pytest.raises(UsageError, match="remove done"):
        service.answer(Reserve, done=Confirmed, refused=Placed)(handler)
    with pytest.raises(UsageError, match="must be a Message"):

        class Both(Release, type="both", done=Confirmed): ...
