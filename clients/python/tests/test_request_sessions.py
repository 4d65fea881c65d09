"""What the rest of a request sees of the SQLAlchemy session in which its route runs."""

import asyncio
import threading
from collections.abc import AsyncIterator
from contextvars import ContextVar
from typing import Annotated, Any

import flask
import pytest
from fastapi import BackgroundTasks, Depends, FastAPI, HTTPException, Response
from shop import Order, Placed, Tx, new_key, orders, post
from sqlalchemy import Integer, NullPool, event, make_url
from sqlalchemy.exc import IntegrityError
from sqlalchemy.ext.asyncio import async_scoped_session, async_sessionmaker, create_async_engine
from sqlalchemy.orm import DeclarativeBase, mapped_column, scoped_session, sessionmaker
from test_sqlalchemy import engine_for

import malote.flask
from malote import AsyncService, Service, UsageError
from malote.fastapi import idempotent, mount
from malote.sqlalchemy import AsyncDatabase, Database
from malote.testing import deliver

pytestmark = pytest.mark.anyio


@pytest.fixture
def sessions(url: str, db: Tx) -> Any:
    return async_sessionmaker(
        create_async_engine(make_url(url).set(drivername="postgresql+asyncpg"), poolclass=NullPool)
    )


def serve(service: Any, **options: Any) -> tuple[FastAPI, Any]:
    app = FastAPI()
    mount(app, service)
    return app, Depends(idempotent(service, **options))


@pytest.mark.parametrize("is_shared", [False, True])
async def test_a_tasks_session_is_the_transaction(sessions: Any, db: Tx, is_shared: bool) -> None:
    proxy = async_scoped_session(sessions, asyncio.current_task)
    service = AsyncService("shop", AsyncDatabase(sessions if is_shared else proxy))
    app, transaction = serve(service, session=lambda: proxy if is_shared else None)

    @app.post("/")
    async def place(tx: Annotated[Any, transaction]) -> None:
        tx.add(Order(id="a"))
        proxy.add(Order(id="b"))

    assert ((await post(app, raises=True)).status_code, orders(db)) == (200, ["a", "b"])


@pytest.mark.parametrize("scope", ["default", "thread", "context"])
@pytest.mark.parametrize("form", ["tx", "proxy", "shared"])
async def test_a_scoped_session_commits_or_is_refused(url: str, db: Tx, scope: str, form: str) -> None:
    scopes: Any = {"thread": threading.get_ident, "context": ContextVar("request", default=1).get}
    proxy = scoped_session(sessionmaker(engine_for(url)), scopes.get(scope))
    app, transaction = serve(Service("shop", Database(proxy)), session=lambda: proxy if form == "shared" else None)

    @app.post("/")
    def place(tx: Annotated[Any, transaction]) -> None:
        (tx if form == "tx" else proxy).add(Order(id="a"))

    if form == "tx" or scope == "context":
        assert ((await post(app, raises=True)).status_code, orders(db)) == (200, ["a"])
    else:
        with pytest.raises(UsageError, match="scoped by thread"):
            await post(app, raises=True)


@pytest.mark.parametrize("is_raised", [False, True])
async def test_a_refusal_and_its_replay_keep_the_user_loaded(sessions: Any, db: Tx, is_raised: bool) -> None:
    db.execute("INSERT INTO orders VALUES ('user')")
    users, key = [], new_key()

    async def get_db() -> AsyncIterator[Any]:
        async with sessions() as session:
            users.append(await session.get(Order, "user"))
            yield session

    app, transaction = serve(AsyncService("shop", AsyncDatabase(sessions)), session=get_db)

    @app.post("/", dependencies=[transaction])
    async def place() -> Response:
        if is_raised:
            raise HTTPException(404)
        return Response(status_code=404)

    for _ in range(2):
        assert ((await post(app, key=key)).status_code, users[-1].id) == (404, "user")


@pytest.mark.parametrize(("answer", "status"), [(409, 409), (200, 500)])
async def test_the_application_answers_a_failed_commit(sessions: Any, db: Tx, answer: int, status: int) -> None:
    db.execute("INSERT INTO orders VALUES ('a')")
    app, transaction = serve(AsyncService("shop", AsyncDatabase(sessions)))
    app.exception_handler(IntegrityError)(lambda *_: Response(status_code=answer))

    @app.post("/")
    async def place(tx: Annotated[Any, transaction], tasks: BackgroundTasks) -> None:
        tx.add(Order(id="a"))
        tasks.add_task(db.execute, "DELETE FROM orders")

    assert ((await post(app, raises=status < 500)).status_code, orders(db)) == (status, ["a"])


async def test_a_route_must_await_publish(sessions: Any, db: Tx) -> None:
    service, calls = AsyncService("shop", AsyncDatabase(sessions)), []
    service.emits(Placed)
    app, transaction = serve(service)

    @app.post("/")
    async def place(tx: Annotated[Any, transaction]) -> None:
        tx.add(Order(id="a"))
        calls.append(service.publish(tx, Placed()))

    with pytest.raises(UsageError, match="did not await"):
        await post(app, raises=True)
    calls[0].close()
    assert orders(db) == []


def serve_flask(url: str, view: Any) -> tuple[flask.Flask, Any]:
    app, session = flask.Flask(__name__), scoped_session(sessionmaker(engine_for(url)))
    app.teardown_request(lambda _: session.remove())
    app.route("/", methods=["GET", "POST"])(malote.flask.idempotent(Service("shop", Database(session)))(view))
    return app, session


def test_a_refusal_leaves_the_session_open(url: str, db: Tx) -> None:
    db.execute("INSERT INTO orders VALUES ('user')")
    app, session = serve_flask(url, lambda tx: flask.abort(404))
    app.before_request(lambda: setattr(flask.g, "user", session.get(Order, "user")))
    app.after_request(lambda response: flask.Response(flask.g.user.id, response.status))
    assert app.test_client().post("/", headers=new_key()).text == "user"


def test_listeners_follow_the_real_commit(url: str, db: Tx) -> None:
    app, session = serve_flask(url, lambda tx: tx.add(Order(id="a")) or "")
    seen = []
    event.listen(session, "after_commit", lambda _: seen.append(orders(db)))
    app.test_client().post("/", headers=new_key())
    assert seen == [["a"]]


def test_an_error_handler_can_commit(url: str, db: Tx) -> None:
    app, session = serve_flask(url, lambda tx: tx.add(Order(id="a")) or flask.abort(403))
    app.register_error_handler(403, lambda _: session.add(Order(id="audit")) or session.commit() or ("", 403))
    key = new_key()
    for _ in range(2):
        assert (app.test_client().post("/", headers=key).status_code, orders(db)) == (403, ["audit"])


def test_a_get_can_commit(url: str, db: Tx) -> None:
    app, _ = serve_flask(url, lambda tx: tx.commit() or "done")
    assert app.test_client().get("/").text == "done"


def test_a_view_can_read_the_stream(url: str) -> None:
    app, _ = serve_flask(url, lambda tx: flask.request.stream.read())
    assert app.test_client().post("/", data="abc", headers=new_key()).text == "abc"


@pytest.mark.parametrize(("call", "fix"), [("begin", "begin_nested"), ("commit", "flush"), ("get_bind", "atomic")])
def test_an_error_names_the_fix(url: str, call: str, fix: str) -> None:
    service = Service("shop", Database(sessionmaker(engine_for(url))))
    service.on(Placed, emits=[Placed])(lambda event, tx: service.publish(getattr(tx, call)(), event))
    with pytest.raises(UsageError, match=fix):
        deliver(service, Placed())


def test_a_shared_sessions_rows_reload_while_it_is_open_and_stay_readable_afterwards(url: str, db: Tx) -> None:
    class Base(DeclarativeBase):
        pass

    class Counter(Base):
        __tablename__ = "counters"
        id = mapped_column(Integer, primary_key=True)
        count = mapped_column(Integer)

    db.execute("CREATE TABLE counters AS SELECT 1 AS id, 0 AS count")
    app, factory = flask.Flask(__name__), sessionmaker(engine_for(url))
    with factory() as session:
        counter = session.query(Counter).one()
        app.register_error_handler(403, lambda _: (str(counter.count), 403))

        once = malote.flask.idempotent(Service("shop", Database(factory)), session=lambda: session)
        app.post("/replayed")(once(lambda tx: ""))

        @app.post("/")
        @once
        def refuse(tx: Any) -> None:
            db.execute("UPDATE counters SET count = 10")
            flask.abort(403)

        assert app.test_client().post("/", headers=new_key()).text == "10"
        for _ in range(2):
            session.refresh(counter)
            app.test_client().post("/replayed", headers={"Idempotency-Key": "counter"})
    assert counter.count == 10


@pytest.mark.parametrize("has_begun", [False, True])
@pytest.mark.parametrize("is_in_test", [False, True])
def test_a_request_does_not_end_a_tests_transaction(url: str, db: Tx, has_begun: bool, is_in_test: bool) -> None:
    app, session = serve_flask(
        url, lambda tx: tx.add(Order(id=flask.request.args["s"])) or ("", flask.request.args["s"])
    )
    app.before_request(lambda: session.get(Order, "absent") if has_begun else None)
    with engine_for(url).connect() as connection:
        session.configure(bind=connection)
        if is_in_test:
            connection.begin()
        for status, key in [(status, new_key()) for status in (200, 404, 201)]:
            assert [app.test_client().post(f"/?s={status}", headers=key).status_code for _ in range(2)] == [status] * 2
        assert sorted(connection.exec_driver_sql("SELECT id FROM orders").scalars()) == ["200", "201"]
    assert orders(db) == ([] if is_in_test else ["200", "201"])


def test_a_success_after_a_rollback_is_a_usage_error(url: str) -> None:
    app, _ = serve_flask(url, lambda tx: tx.rollback() or "")
    app.testing = True
    with pytest.raises(UsageError):
        app.test_client().post("/", headers=new_key())


def test_a_shared_session_that_cannot_commit_is_refused_unless_a_test_asks_for_it(url: str, db: Tx) -> None:
    app, factory = flask.Flask(__name__), sessionmaker(engine_for(url))
    once = malote.flask.idempotent(Service("shop", Database(factory)), session=lambda: session)
    app.post("/")(once(lambda tx: ""))
    with engine_for(url).begin() as connection:
        for mode, status in [("conditional_savepoint", 500), ("create_savepoint", 200)]:
            with factory(bind=connection, join_transaction_mode=mode) as session:
                assert app.test_client().post("/", headers=new_key()).status_code == status
