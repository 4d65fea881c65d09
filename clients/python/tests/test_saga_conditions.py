from collections.abc import Callable
from typing import Any

import pytest
from market import CART, FIELDS, Cart, new, pay
from psycopg_pool import AsyncConnectionPool
from shop import Placed, Tx

from malote import AsyncService, Command, Pending, Refuse, Service, Undo, UsageError
from malote.psycopg import AsyncDatabase
from malote.saga import state
from malote.testing import Scenario, check_saga, deliver

pytestmark = pytest.mark.usefixtures("outside_the_repository")


class Ship(Command, type="parcel.ship.v1", key="id"):
    id: str


def has_lines(cart: Cart) -> bool:
    return bool(cart.lines)


async def is_large(cart: Cart) -> bool:
    return len(cart.lines) > 5


def refuse(cart: Cart) -> bool:
    raise Refuse("no")


def test_a_condition_is_a_step_before_its_stage() -> None:
    saga = new().step(Ship, when=has_lines, nothing_to_undo=True)
    saga.parallel(lambda group: group.step(pay, when=has_lines).wait_for(Placed, within="1h", when=has_lines))
    document = saga.sleep("1s", when=lambda cart: cart.note is None).document()
    assert document["steps"][0] == {
        "name": "parcel.ship.v1.when",
        "send": "cart.parcel.ship.v1.when",
        "fields": FIELDS,
        "done": {"when:parcel:ship:v1": "reply.holds"},
        "stuck_on_failure": True,
        "nothing_to_undo": True,
    }
    assert document["steps"][1]["when"] == {"path": "state.when:parcel:ship:v1", "eq": True}
    assert document["state"]["when:parcel:ship:v1"] == "boolean?"
    names = [step.get("name") for step in document["steps"][2:]]
    assert names == ["pay.when", "order.placed.v1.when", None, "sleep.when", None]
    check_saga(saga)


def test_it_has_the_limits_of_a_function_step_only() -> None:
    limits: dict[str, Any] = {"when": has_lines, "within": "5s", "retry": {"attempts": 2}, "nothing_to_undo": True}
    saga = new().step(pay, **limits).effect(lambda cart, key: None, name="call", **limits).step(Ship, **limits)
    saga.wait_for(Placed, within="1h", when=has_lines)
    found = [(step.get("within"), step.get("retry")) for step in saga.document()["steps"][::2]]
    assert found == [("5s", {"attempts": 2})] * 2 + [(None, None)] * 2
    check_saga(saga)


@pytest.mark.parametrize(("cart", "waiting"), [(CART, ["pay"]), (Cart(id="c2"), [])])
def test_its_result_decides_and_stays_out_of_the_state(service: Service[Tx], cart: Cart, waiting: list[str]) -> None:
    service.saga(saga := new().step(pay, when=has_lines))
    answer = deliver(service, saga.messages(has_lines).command(cart)).reply
    assert answer == saga.messages("pay.when").done({"holds": bool(waiting)})
    result = Scenario(saga, cart).done("pay.when", {"holds": bool(waiting)}).run()
    assert (result.waiting, result.state) == (waiting, cart)


@pytest.mark.filterwarnings("ignore:coroutine")
@pytest.mark.parametrize(
    ("when", "message"),
    [
        (lambda cart: cart.lines, "True or False, not a list"),
        (lambda cart: None, "True or False"),
        (lambda cart: Pending("p"), "True or False"),
        (lambda cart: state.id == "c1", "True or False"),
        (lambda cart: is_large(cart), "coroutine"),
        (lambda cart: bool(cart.lines.pop()), "only a copy"),
        (refuse, "a condition cannot refuse"),
    ],
)
def test_any_other_outcome_fails_the_attempt(service: Service[Tx], when: Any, message: str) -> None:
    service.saga(saga := new().step(pay, when=when))
    with pytest.raises(UsageError, match=message):
        deliver(service, saga.messages("pay.when").command(CART))


@pytest.mark.anyio
@pytest.mark.filterwarnings("ignore:coroutine")
async def test_an_async_condition_must_be_awaited(url: str, service: Service[Tx]) -> None:
    saga = new().step(pay, when=is_large).sleep("1s", when=lambda cart: not is_large(cart))
    async with AsyncConnectionPool(url, min_size=1, open=False) as pool:
        shop = AsyncService("shop", AsyncDatabase(pool))
        shop.saga(saga)
        step = saga.messages(is_large)
        assert (await deliver(shop, step.command(CART))).reply == step.done({"holds": False})
        with pytest.raises(UsageError, match="did not await is_large"):
            await deliver(shop, saga.messages("sleep.when").command(CART))
    with pytest.raises(UsageError, match="AsyncService"):
        service.saga(saga)


@pytest.mark.parametrize(
    ("mistake", "message"),
    [
        (lambda saga: saga.step(pay, when=pay), r"needs a function of \(state\)"),
        (lambda saga: saga.step(pay, undo=Undo(pay, when=has_lines)), "decide in the undo's function"),
        (lambda saga: saga.step(pay, name="a" * 56, when=has_lines), "pass a short name"),
        (lambda saga: saga.step(pay, when=has_lines).step(pay, name="pay.when"), "another name"),
    ],
)
def test_a_mistake_raises_when_the_saga_is_built(mistake: Callable[[Any], object], message: str) -> None:
    with pytest.raises(UsageError, match=message):
        mistake(new())
