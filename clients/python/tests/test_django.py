from collections.abc import Iterator
from contextlib import suppress
from typing import Any
from uuid import uuid4

import django
import pytest
from asgiref.sync import async_to_sync, sync_to_async
from django.conf import settings
from django.core.management import call_command
from django.db import IntegrityError, connection, models, transaction
from django.http import HttpRequest, HttpResponse
from django.test import AsyncClient, Client, TestCase
from django.urls import path
from django.views import View
from psycopg.conninfo import conninfo_to_dict
from shop import SECRET, Confirmed, Placed, Tx, new_key, orders, sidecar_request

from malote import Service, UsageError
from malote.django import Database, idempotent, middleware
from malote.testing import deliver

settings.configure(
    SECRET_KEY=uuid4().hex,
    ALLOWED_HOSTS=["shop.test"],
    SECURE_SSL_REDIRECT=True,
    ROOT_URLCONF=__name__,
    INSTALLED_APPS=["django.contrib.auth", "django.contrib.contenttypes", "django.contrib.sessions"],
    DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", "ATOMIC_REQUESTS": True}},
    MIDDLEWARE=[
        f"{__name__}.events",
        "django.middleware.security.SecurityMiddleware",
        "django.contrib.sessions.middleware.SessionMiddleware",
        "django.middleware.common.CommonMiddleware",
        "django.middleware.csrf.CsrfViewMiddleware",
        "django.contrib.auth.middleware.AuthenticationMiddleware",
        "django.contrib.auth.middleware.LoginRequiredMiddleware",
    ],
)
django.setup()
service = Service("shop", Database(), secrets=SECRET)
events = middleware(service)


class Order(models.Model):
    id: Any = models.TextField(primary_key=True)

    class Meta:
        app_label = "shop"
        db_table = "orders"


@service.on(Placed, emits=[Confirmed])
def confirm(event: Placed, tx: object) -> None:
    service.publish(connection, Confirmed(order=event.order))
    with suppress(IntegrityError):
        Order(id=event.order).save(force_insert=True)
    if event.order == "rollback":
        transaction.set_rollback(True)


def place(request: HttpRequest) -> HttpResponse:
    confirm(Placed(order=request.POST["order"]), connection)
    return HttpResponse(uuid4().hex, status=int(request.POST["status"]))


class AsyncPlace(View):
    async def post(self, request: HttpRequest) -> HttpResponse:
        return await sync_to_async(place)(request)


urlpatterns = [path("sync", idempotent(service)(place)), path("async", idempotent(service)(AsyncPlace.as_view()))]


@pytest.fixture(scope="module", autouse=True)
def _connect(url: str) -> Iterator[None]:
    options = conninfo_to_dict(url)
    connection.settings_dict.update(NAME=options.pop("dbname"), OPTIONS=options)
    call_command("migrate")
    yield
    connection.close()


def post(path: str, order: str, key: dict[str, str], *, status: int = 201, user: str = "ada") -> Any:
    from django.contrib.auth.models import User

    headers = {"Host": "shop.test", "Origin": "https://shop.test", **key}
    client = Client(enforce_csrf_checks=True, raise_request_exception=False, headers=headers)
    client.force_login(User.objects.get_or_create(username=user)[0])
    token = client.cookies["csrftoken"] = "a" * 32
    return client.post(path, {"order": order, "status": status, "csrfmiddlewaretoken": token}, secure=True)


@pytest.mark.parametrize("server", ["wsgi", "asgi"])
def test_production_settings_do_not_stop_the_sidecar(db: Tx, server: str) -> None:
    send: Any = Client(True).post if server == "wsgi" else async_to_sync(AsyncClient(True).post)
    body, headers = sidecar_request(db, padding="x" * 3_000_000)
    assert send("/events", body, "application/cloudevents+json").status_code == 401
    assert send("/events", body, "application/cloudevents+json", headers=headers).status_code == 204
    assert send("/sync", body, "application/cloudevents+json", headers=headers).status_code == 400
    assert orders(db) == ["o1"]


@pytest.mark.parametrize("order", ["o1", "rollback"])
def test_a_transaction_that_needs_a_rollback_is_never_a_success(db: Tx, order: str) -> None:
    deliver(service, Placed())
    with pytest.raises(transaction.TransactionManagementError):
        deliver(service, Placed(order=order))
    assert [post("/sync", order, new_key(), status=status).status_code for status in (201, 409)] == [500, 409]
    assert orders(db) == ["o1"]


@pytest.mark.parametrize("path", ["/sync", "/async"])
def test_a_view_runs_once_for_each_key_and_user(db: Tx, path: str) -> None:
    key = new_key()
    assert post(path, "a", key).content == post(path, "a", key).content
    assert [post(path, "b", key, user=user).status_code for user in ("ada", "bob")] == [422, 201]
    assert post(path, "c", new_key(), status=402).status_code == 402
    assert orders(db) == ["a", "b"]


def test_publish_needs_an_atomic_block() -> None:
    with pytest.raises(UsageError, match="autocommit"):
        service.publish(connection, Confirmed())


class TestInOneTransaction(TestCase):
    def test_events_and_requests_can_be_repeated(self) -> None:
        for id, key in [(uuid4(), new_key()), (uuid4(), new_key())]:
            assert deliver(service, Placed(order=id.hex), id=id).published == [Confirmed(order=id.hex)]
            assert deliver(service, Placed(order=id.hex), id=id).is_duplicate
            assert [post("/sync", str(id), key).status_code for _ in range(2)] == [201, 201]
        connection.check_constraints()
