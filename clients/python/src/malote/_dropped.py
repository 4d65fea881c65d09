"""Notices the coroutines that a function drops without awaiting them.

Python reports each through `warnings._warn_unawaited_coroutine`, as soon as its last reference ends and so in the
function's context. Unlike `showwarning`, that hook does not depend on the application's filters. This wraps it.
"""

import asyncio
import gc
import threading
import warnings
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from functools import cache
from typing import Any

_DRIVERS = ("psycopg", "asyncpg", "sqlalchemy", "sqlmodel")
_watch: ContextVar[tuple[object, list[str]] | None] = ContextVar("malote.dropped", default=None)


@contextmanager
def watching(tx: object | None) -> Iterator[list[str]]:
    """Collects the names of the dropped coroutines that would have used `tx`. Without `tx`, any call is work."""
    _install()
    names: list[str] = []
    previous = _watch.set((tx, names))
    try:
        yield names
    finally:
        _watch.reset(previous)


def forget() -> None:
    """For a function that starts again."""
    if watch := _watch.get():
        watch[1].clear()


def _is_work(coroutine: Any, tx: object | None) -> bool:
    if tx is None:
        return coroutine.cr_code is not asyncio.sleep.__code__
    frame = coroutine.cr_frame
    if frame.f_globals.get("__name__", "").partition(".")[0] in _DRIVERS:
        return True
    # an argument is the transaction, or holds it as a repository does
    return any(each is tx for it in frame.f_locals.values() for each in (it, *getattr(it, "__dict__", {}).values()))


@cache
def _install() -> None:
    original: Any = getattr(warnings, "_warn_unawaited_coroutine", None)

    # the collector finds the garbage of any earlier code
    collector = threading.local()

    def warn(coroutine: Any) -> None:
        if (watch := _watch.get()) and not getattr(collector, "runs", False) and _is_work(coroutine, watch[0]):
            watch[1].append(coroutine.__qualname__)
        original(coroutine)

    if original:
        gc.callbacks.append(lambda phase, _: setattr(collector, "runs", phase == "start"))
        vars(warnings)["_warn_unawaited_coroutine"] = warn
