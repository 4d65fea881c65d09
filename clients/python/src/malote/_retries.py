"""Finds a decorator that would retry a handler inside the handler's transaction."""

import warnings
from collections.abc import Callable
from typing import Any

_LIBRARIES = {"backoff", "retrying", "stamina", "tenacity"}
# the last is how contextlib applies `atomic` as a decorator
_SAVEPOINTS = {"atomic", "begin_nested", "transaction", "_recreate_cm"}


def _may_take_savepoint(names: set[str]) -> bool:
    if "on_commit" in names:
        # there, `transaction` is Django's module
        names.discard("transaction")
    return not names.isdisjoint(_SAVEPOINTS)


def warn_of_retry(function: Callable[..., Any], type: str) -> None:
    library = None
    layer: Any = function
    while hasattr(layer, "__globals__"):
        # `__module__` is that of the wrapped function
        package = layer.__globals__.get("__name__", "").partition(".")[0]
        if package in _LIBRARIES:
            library = package
        elif _may_take_savepoint(set(layer.__code__.co_names)):
            library = None
        layer = getattr(layer, "__wrapped__", None)
    if library:
        warnings.warn(
            f"{library} retries the handler of {type} inside its transaction, so the writes of every attempt commit; "
            "remove the decorator, since malote retries, or put the handler's body in a savepoint",
            stacklevel=1,
        )
