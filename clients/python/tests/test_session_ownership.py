"""What becomes of a SQLAlchemy session after malote's transaction, by who owns it."""

from contextlib import nullcontext
from typing import Any

import flask
import pytest
from shop import Order, Placed, Tx, new_key, orders
from sqlalchemy import create_engine, exc, inspect, make_url, select
from sqlalchemy.orm import Session, scoped_session, sessionmaker
from test_sqlalchemy import engine_for

from malote import Service, UsageError
from malote.flask import idempotent
from malote.sqlalchemy import Database
from malote.testing import deliver


def test_a_private_session_refuses_work_after_its_transaction(url: str) -> None:
    service, sessions = Service("shop", Database(sessionmaker(engine_for(url)))), []
    service.on(Placed)(lambda event, tx: sessions.append(tx))
    deliver(service, Placed())
    with pytest.raises(UsageError, match="own session"):
        sessions[0].execute(select(1))


def test_a_private_sessions_objects_stay_readable_after_a_refusal(url: str, db: Tx) -> None:
    db.execute("INSERT INTO orders VALUES ('a')")
    app, loaded = flask.Flask(__name__), list[Order]()

    @app.post("/")
    @idempotent(Service("shop", Database(sessionmaker(engine_for(url)))))
    def refuse(tx: Session) -> tuple[str, int]:
        loaded.extend(tx.scalars(select(Order)))
        return "", 409

    assert (app.test_client().post("/", headers=new_key()).status_code, loaded[0].id) == (409, "a")


@pytest.mark.parametrize("has_begun", [False, True])
def test_a_transaction_closes_a_scoped_session_unless_it_had_begun(url: str, db: Tx, has_begun: bool) -> None:
    session, order = scoped_session(sessionmaker(engine_for(url))), Order(id="a")
    service = Service("shop", Database(session))
    if has_begun:
        session.execute(select(1))
    service.transaction(lambda tx: tx.add(order))
    assert (inspect(order).persistent, orders(db)) == (has_begun, ["a"])
    assert session.scalar(select(1))
    session.remove()


def test_a_callers_transaction_outlasts_a_failed_handler(url: str, db: Tx) -> None:
    sessions = sessionmaker(engine_for(url))
    service = Service("shop", Database(sessions))

    @service.on(Placed)
    def fail(event: Placed, tx: Session) -> None:
        tx.add(Order(id="handler"))
        tx.flush()
        raise KeyError

    with sessions.begin() as outer:
        outer.add(Order(id="caller"))
        with pytest.raises(KeyError):
            deliver(service, Placed(), outer)
    assert orders(db) == ["caller"]


def test_a_factory_that_connects_is_sampled_once(url: str) -> None:
    engine, made = engine_for(url), list[Session]()

    def sessions() -> Session:
        made.append(Session(engine))
        made[-1].execute(select(1))
        return made[-1]

    service, counts = Service("shop", Database(sessions)), []
    service.on(Placed)(lambda event, tx: None)
    for _ in range(2):
        deliver(service, Placed())
        counts.append(len(made))
        assert not any(session.in_transaction() for session in made)
        made.clear()
    assert counts[0] == counts[1] + 2


@pytest.mark.parametrize("overflow", [2, 3])
def test_the_overflow_counts_towards_the_share_of_the_pool(url: str, overflow: int) -> None:
    address = make_url(url).set(drivername="postgresql+psycopg")
    engine = create_engine(address, pool_size=1, max_overflow=overflow, pool_timeout=0)
    first: Service[Any] = Service("first", Database(sessionmaker(engine)))
    second: Service[Any] = Service("second", Database(sessionmaker(engine)))
    first.on(Placed)(lambda event, tx: deliver(second, event))
    second.on(Placed)(lambda event, tx: None)
    # handlers get one of three connections, and two of four
    with pytest.raises(exc.TimeoutError, match="malote's share") if overflow == 2 else nullcontext():
        deliver(first, Placed())
    engine.dispose()
