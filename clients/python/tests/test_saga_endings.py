from collections.abc import Callable
from typing import Any
from uuid import uuid4

import pytest
from market import CART, FIELDS, Cart, new, pay, send
from psycopg_pool import AsyncConnectionPool
from pydantic import BaseModel, FutureDate
from shop import Confirmed, Tx, orders

from malote import AsyncService, Refuse, Saga, Service, UsageError
from malote.psycopg import AsyncDatabase
from malote.saga import Ending
from malote.testing import Scenario, check_saga, deliver

pytestmark = pytest.mark.usefixtures("outside_the_repository")


def close(cart: Cart, ending: Ending, tx: Tx) -> object:
    assert cart == CART
    tx.execute("INSERT INTO orders VALUES (%s)", [f"{ending.status}: {ending.reason}"])
    if ending.status == "abandoned":
        raise Refuse("no")
    return Confirmed()


def test_it_is_an_event_that_the_service_consumes(service: Service[Tx]) -> None:
    saga = Saga("my cart", 1, Cart, key="id").step(pay).on_end(close).on_end("completed", Confirmed)
    service._batch = 10
    service.saga(saga)
    declaration, document = service.declaration(), saga.document()
    assert document["on_end"]["function"] == {"publish": "my-cart.on-end", "fields": FIELDS}
    assert document["messages"]["my-cart.on-end"] == {"topic": "my-cart.on-end"}
    [consumed] = declaration["consumes"]
    assert (consumed["type"], consumed.keys()) == ("my-cart.on-end", {"type", "topic", "schema"})
    assert "my-cart.on-end" in [entry["type"] for entry in declaration["emits"]]
    check_saga(saga)
    assert Scenario(saga, CART).done(pay).run().published == [Confirmed()]


def test_it_commits_once_and_cannot_refuse(service: Service[Tx], db: Tx) -> None:
    service.saga(saga := new().step(pay).on_end(close))
    event, id = saga.messages(close).command(CART, Ending("compensated", "full")), uuid4()
    assert deliver(service, event, id=id).published == []
    assert deliver(service, event, id=id).is_duplicate
    with pytest.raises(UsageError, match="cannot refuse"):
        deliver(service, saga.messages("on-end").command(CART, Ending("abandoned")))
    assert orders(db) == ["compensated: full"]


def test_time_does_not_invalidate_its_state(service: Service[Tx]) -> None:
    class Stay(BaseModel, strict=True, extra="forbid"):
        id: str
        day: FutureDate

    seen: list[object] = []
    service.saga(Saga("stay", 1, Stay, key="id").on_end(lambda stay, ending, tx: seen.append((stay.day.year, ending))))
    send(service, "stay.on-end", {"id": "c1", "day": "2020-01-01", "malote_status": "completed", "malote_reason": None})
    assert seen == [(2020, Ending("completed"))]


@pytest.mark.anyio
async def test_an_async_function_publishes(url: str) -> None:
    async with AsyncConnectionPool(url, min_size=1, open=False) as pool:
        shop = AsyncService("shop", AsyncDatabase(pool))
        shop.emits(Confirmed)
        shop.saga(saga := new().on_end(lambda cart, ending, tx: shop.publish(tx, Confirmed(order=cart.id))))
        outcome = await deliver(shop, saga.messages("on-end").command(CART, Ending("completed")))
        assert outcome.published == [Confirmed(order="c1")]


@pytest.mark.parametrize(
    ("mistake", "message"),
    [
        (lambda saga: saga.on_end(pay), r"\(state, ending, tx\)"),
        (lambda saga: saga.on_end(close).on_end(close), "already has a function"),
        (lambda saga: saga.on_end("completed", close), "only a function"),
        (lambda saga: saga.on_end(Confirmed), "needs a status"),
        (lambda saga: saga.on_end(close).step(pay, name="on-end"), "another name"),
        (lambda saga: saga.sleep("1s", name="on-end").on_end(close).document(), "another name"),
        (lambda saga: saga.on_end(close).messages(close).done(), "has no reply"),
    ],
)
def test_a_mistake_raises_when_the_saga_is_built(mistake: Callable[[Any], object], message: str) -> None:
    with pytest.raises(UsageError, match=message):
        mistake(new())
