"""The kinds of views in Flask and its API layers."""

from collections.abc import Callable
from typing import Any
from uuid import uuid4

import flask_restful
import flask_smorest
import pytest
from flask import Flask, Response, abort, jsonify, redirect
from flask.views import MethodView
from marshmallow import Schema, fields
from psycopg import connect
from shop import Order, Placed, Tx, new_key, orders, store
from sqlalchemy import NullPool, create_engine, make_url
from sqlalchemy.orm import scoped_session, sessionmaker

from malote import Service, UsageError
from malote.flask import idempotent
from malote.sqlalchemy import Database

OrderSchema = Schema.from_dict({"order": fields.Str()})


def place(tx: Tx, order: str) -> str:
    store(Placed(order=order), tx)
    return order


def method(app: Flask, service: Service[Tx]) -> None:
    class Orders(MethodView):
        @idempotent(service)
        async def post(self, tx: Tx, order: str) -> Any:
            return jsonify(place(tx, order)), 201

    app.add_url_rule("/<order>", view_func=Orders.as_view("orders"))


def whole_class(app: Flask, service: Service[Tx]) -> None:
    class Orders(MethodView):
        def get(self, order: str) -> str:
            return order

        def post(self, tx: Tx, order: str) -> Any:
            return jsonify(place(tx, order)), 201

    Orders.decorators = [idempotent(service)]
    app.add_url_rule("/<order>", view_func=Orders.as_view("orders"))
    assert app.test_client().get("/a").text == "a"


def restful(app: Flask, service: Service[Tx]) -> None:
    class Orders(flask_restful.Resource):
        def post(self, tx: Tx, order: str) -> Any:
            return place(tx, order), 201

    Orders.method_decorators = [idempotent(service)]
    flask_restful.Api(app).add_resource(Orders, "/<order>")


@pytest.mark.parametrize("define", [method, whole_class, restful])
def test_each_kind_of_view_runs_once(service: Service[Tx], db: Tx, define: Callable[..., None]) -> None:
    app, key = Flask(__name__), new_key()
    define(app, service)
    responses = [app.test_client().post("/a", headers=key) for _ in range(2)]
    assert ([(each.status_code, each.json) for each in responses], orders(db)) == ([(201, "a")] * 2, ["a"])


def test_smorest_serializes_inside_the_transaction(service: Service[Tx], db: Tx) -> None:
    smorest: Any = flask_smorest
    app, key, blueprint = Flask(__name__), new_key(), smorest.Blueprint("orders", __name__)
    app.config.update(TESTING=True, API_TITLE="shop", API_VERSION="1", OPENAPI_VERSION="3.0.2")

    def create(self: MethodView, tx: Tx, data: dict[str, str]) -> Placed:
        return Placed(order=place(tx, data["order"]))

    arguments, response = blueprint.arguments(OrderSchema), blueprint.response(201, OrderSchema)

    @blueprint.route("/")
    class Orders(MethodView):
        post = arguments(idempotent(service)(response(create)))
        put = arguments(response(idempotent(service)(create)))

    smorest.Api(app).register_blueprint(blueprint)
    for _ in range(2):
        assert app.test_client().post("/", json={"order": "a"}, headers=key).json == {"order": "a"}
    with pytest.raises(UsageError, match="above"):
        app.test_client().put("/", json={"order": "b"}, headers=key)
    assert orders(db) == ["a"]


def test_an_abort_that_becomes_a_redirect_commits_nothing(service: Service[Tx], db: Tx) -> None:
    app, key = Flask(__name__), new_key()
    app.register_error_handler(403, lambda _: redirect("/card"))
    app.post("/")(idempotent(service)(lambda tx: abort(403, place(tx, "a"))))
    for _ in range(2):
        response = app.test_client().post("/", headers=key)
        assert (response.status_code, "idempotency-replayed" in response.headers, orders(db)) == (302, False, [])


def test_a_view_shares_the_applications_connection(service: Service[Tx], db: Tx, url: str) -> None:
    app = Flask(__name__)
    with connect(url) as own:
        own.execute("SELECT 1")
        app.post("/")(idempotent(service, session=lambda: own)(lambda tx: place(own, "a")))
        assert (app.test_client().post("/", headers=new_key()).text, orders(db)) == ("a", ["a"])


@pytest.mark.parametrize("status", [201, 303])
def test_an_abort_with_a_success_commits(service: Service[Tx], db: Tx, status: int) -> None:
    app, key = Flask(__name__), new_key()
    app.post("/")(idempotent(service)(lambda tx: abort(Response(place(tx, "a"), status))))
    for _ in range(2):
        assert (app.test_client().post("/", headers=key).status_code, orders(db)) == (status, ["a"])


@pytest.mark.parametrize("view", [lambda tx: abort(403), lambda tx: 1 / 0])
def test_a_hidden_failure_is_logged(service: Service[Tx], view: Any, caplog: pytest.LogCaptureFixture) -> None:
    app = Flask(__name__)
    app.register_error_handler(Exception, lambda _: redirect("/card"))
    app.post("/")(idempotent(service)(view))
    app.test_client().post("/", headers=new_key())
    assert caplog.text.count("rolled back") == 1


@pytest.mark.parametrize("status", [200, 402])
def test_a_hooks_writes_commit_only_with_a_first_success(url: str, db: Tx, status: int) -> None:
    engine = create_engine(make_url(url).set(drivername="postgresql+psycopg"), poolclass=NullPool)
    app, key, session = Flask(__name__), new_key(), scoped_session(sessionmaker(engine))
    app.before_request(lambda: session.add(Order(id=uuid4().hex)))
    app.teardown_request(lambda _: session.remove())
    app.post("/")(idempotent(Service("shop", Database(session)))(lambda tx: ("", status)))
    requests = ("a", key), ("a", key), ("b", key), ("a", None)
    statuses = [app.test_client().post("/", data=body, headers=each).status_code for body, each in requests]
    assert (statuses, len(orders(db))) == ([status, status, 422, 400], int(status == 200))
