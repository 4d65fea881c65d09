"""Each private attribute of SQLAlchemy that malote uses exists, and means what malote assumes."""

from collections.abc import Iterator, Mapping
from typing import Any

import pytest
from shop import Base, Order
from sqlalchemy import Engine, QueuePool, create_engine, event, inspect
from sqlalchemy.exc import InvalidRequestError
from sqlalchemy.orm import Session

from malote._sqlalchemy import internals


@pytest.fixture
def engine() -> Iterator[Engine]:
    engine = create_engine("sqlite://")
    Base.metadata.create_all(engine)
    yield engine
    engine.dispose()


@pytest.mark.parametrize("overflow", [-1, 0, 3])
def test_a_pool_tells_its_overflow(overflow: int) -> None:
    pool = create_engine("sqlite://", poolclass=QueuePool, max_overflow=overflow).pool
    assert isinstance(pool, QueuePool)
    assert internals.max_overflow(pool) == overflow


def test_a_session_tells_its_binds(engine: Engine) -> None:
    assert (internals.binds(Session(binds={Order: engine})), internals.binds(Session())) == ({engine}, set())


def test_a_flush_is_seen_and_can_be_feigned(engine: Engine) -> None:
    with Session(engine) as session:
        seen = []
        event.listen(session, "after_flush", lambda *_: seen.append(internals.is_flushing(session)))
        session.add(Order(id="a"))
        with internals.flushing(session, True), pytest.raises(InvalidRequestError, match="already flushing"):
            session.flush()
        session.flush()
        assert (seen, internals.is_flushing(session)) == ([True], False)


def test_a_transaction_tells_which_objects_it_has_updated(engine: Engine) -> None:
    with Session(engine) as session:
        changed, unchanged = Order(id="a"), Order(id="b")
        session.add_all([changed, unchanged])
        session.commit()
        changed.id = "c"
        session.flush()
        assert [internals.was_flushed(session, inspect(order)) for order in (changed, unchanged)] == [True, False]


def test_a_forgotten_begin_block_allows_another_transaction(engine: Engine) -> None:
    with Session(engine) as session:
        assert not internals.is_in_begin_block(session)
        with session.begin():
            session.rollback()
            assert internals.is_in_begin_block(session)
            with pytest.raises(InvalidRequestError, match="closed transaction"):
                session.connection()
            internals.forget_begin_block(session)
            session.connection()


@pytest.mark.parametrize(("mode", "commits"), [("rollback_only", False), ("control_fully", True)])
def test_a_transaction_tells_which_connections_it_commits(engine: Engine, mode: Any, commits: bool) -> None:
    with engine.connect() as connection, Session(connection, join_transaction_mode=mode) as session:
        connection.begin()
        assert internals.connections(session) == {}
        session.connection()
        assert internals.connections(session) == {connection: commits}


def test_each_use_of_a_connection_is_seen(engine: Engine) -> None:
    seen = []

    def hook(bind: object, options: Mapping[str, Any]) -> Mapping[str, Any]:
        seen.append(dict(options))
        return {}

    with Session(engine) as session:
        internals.before_each_use(session.begin(), hook)
        connection = session.connection(execution_options={"a": 1})
        session.add(Order(id="a"))
        session.flush()
        assert (seen[:2], connection.get_execution_options()) == ([{"a": 1}, {}], {})


def test_execution_options_can_be_restored(engine: Engine) -> None:
    with engine.connect() as connection:
        initial = connection.get_execution_options()
        internals.replace_options(connection.execution_options(a=1), initial)
        assert connection.get_execution_options() == {}


def test_a_session_tells_its_listeners() -> None:
    session, seen = Session(), list[object]()
    event.listen(session, "after_begin", lambda *args: seen.extend(args))
    for listener in internals.after_begin_listeners(session):
        listener(1, 2, 3)
    assert seen == [1, 2, 3]


def test_a_dialect_tells_which_options_reach_the_driver(engine: Engine) -> None:
    with engine.connect() as connection:
        assert internals.is_characteristic(connection, "isolation_level")
        assert not internals.is_characteristic(connection, "schema_translate_map")
