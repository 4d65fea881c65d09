"""A decorator that retries a handler runs inside the handler's transaction."""

import warnings
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import update_wrapper
from types import FunctionType
from typing import Any

import pytest
from shop import Placed, Tx, store

from malote import Saga, Service


def decorated(module: str, function: Callable[..., Any]) -> Any:
    """Returns a wrapper that seems to be defined in `module`."""
    return update_wrapper(FunctionType((lambda *args: None).__code__, {"__name__": module}), function)


@pytest.mark.parametrize("module", ["tenacity", "tenacity.asyncio", "backoff._sync", "stamina._core"])
def test_a_retried_handler_or_step_is_reported(service: Service[Tx], module: str) -> None:
    def hold(order: Placed, tx: Tx) -> None: ...

    with pytest.warns(UserWarning, match="every attempt"):
        service.on(Placed)(decorated("tracing", decorated(module, store)))
    with pytest.warns(UserWarning, match="every attempt"):
        service.saga(Saga("retried", 1, Placed, key="order").step(decorated(module, hold)))


def test_a_retry_may_enclose_a_savepoint_or_an_effect(service: Service[Tx]) -> None:
    def in_savepoint(order: Placed, tx: Tx) -> None:
        with tx.transaction():
            store(order, tx)

    def in_atomic(order: Placed, tx: Tx) -> None: ...

    def charge(order: Placed, key: str) -> None: ...

    @contextmanager
    def atomic() -> Iterator[None]:
        yield

    saga = Saga("safe", 1, Placed, key="order").step(decorated("tenacity", atomic()(in_atomic)))
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        service.on(Placed)(decorated("tenacity", in_savepoint))
        service.saga(saga.effect(decorated("tenacity", charge), pivot=True))
