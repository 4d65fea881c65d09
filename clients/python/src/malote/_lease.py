"""A Psycopg connection that works only during one transaction.

A lease is an instance of the connection's class, and shares its attributes. Unlike a proxy, it passes Psycopg's
isinstance checks, and its cursors refer to it, so they end with it.
"""

from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager, nullcontext
from contextvars import ContextVar
from functools import cache
from inspect import iscoroutine
from typing import Any

from psycopg import AsyncConnection, Connection
from psycopg.pq import TransactionStatus

from ._database import run
from ._errors import UsageError
from ._fast_path import HeldEvents, may_overtake
from ._handler import must_await
from ._locks import lock_watch
from ._statements import ENDED

_overtakes = ContextVar("malote.overtakes", default=False)
_has_lock = ContextVar("malote.has_lock", default=False)


@contextmanager
def lease(connection: Any) -> Iterator[Any]:
    tx: Any = object.__new__(_lease_class(connection.__class__))
    tx.__dict__, tx._malote_original, tx._malote_held = vars(connection), connection, None
    tx._malote_watch = lock_watch.get()
    try:
        yield tx
    finally:
        tx._malote_original = tx._malote_held = None


def original(tx: Any) -> Any:
    """Returns the connection behind a lease, and any other connection as it is."""
    if (connection := getattr(tx, "_malote_original", tx)) is None:
        raise UsageError("this transaction has ended; later work, such as a background task, needs its own connection")
    return connection


@contextmanager
def _announcing(tx: Any, query: object) -> Iterator[None]:
    previous = _overtakes.set(tx._malote_held is not None and may_overtake(query))
    try:
        yield
    finally:
        _overtakes.reset(previous)


@asynccontextmanager
async def _lock_and_flush(tx: Any, held: HeldEvents) -> AsyncIterator[None]:
    """Takes the lock once, so that no later call runs between the flush and its statement."""
    async with vars(tx)["lock"]:
        await _flush_under_lock(tx, held)
        yield


@contextmanager
def _lock_and_flush_blocking(tx: Any, held: HeldEvents) -> Iterator[None]:
    """Closes under the lock, so that a thread that finds the holding closed waits for the flush."""
    with vars(tx)["lock"]:
        if held.close():
            run(_flush_under_lock(tx, held))
        yield


async def _flush_under_lock(tx: Any, held: HeldEvents) -> None:
    previous = _has_lock.set(True)
    try:
        await held.flush(tx)
    finally:
        _has_lock.reset(previous)


@cache
def _lease_class(base: Any) -> type:
    is_async = issubclass(base, AsyncConnection)

    def execute_blocking(tx: Any, query: Any, *args: Any, **kwargs: Any) -> Any:
        with _announcing(tx, query):
            return base.execute(tx, query, *args, **kwargs)

    async def execute_async(tx: Any, query: Any, *args: Any, **kwargs: Any) -> Any:
        with _announcing(tx, query):
            return await base.execute(tx, query, *args, **kwargs)

    def execute_awaited(tx: Any, query: Any, *args: Any, **kwargs: Any) -> Any:
        return must_await(execute_async(tx, query, *args, **kwargs))

    class Lease(base):  # type: ignore[misc]
        __slots__ = ("_malote_held", "_malote_original", "_malote_watch")

        @property
        def pgconn(self) -> Any:
            return original(self).pgconn

        # a subclass's own method may run further statements
        if base.execute in (Connection.execute, AsyncConnection.execute):
            execute = execute_awaited if is_async else execute_blocking

        @property
        def lock(self) -> Any:
            if _has_lock.get():
                return nullcontext()
            # Psycopg takes it before every statement. Only `execute` shows the text, so any other may be a savepoint.
            if self._malote_held and self._malote_held.is_open and not _overtakes.get():
                if not is_async:
                    return _lock_and_flush_blocking(self, self._malote_held)
                self._malote_held.close()
                return _lock_and_flush(self, self._malote_held)
            return vars(self)["lock"]

        def wait(self, *args: Any, **kwargs: Any) -> Any:
            # Every statement passes here, under the connection's lock.
            if self.pgconn.transaction_status == TransactionStatus.IDLE:
                raise UsageError(ENDED)
            watch = self._malote_watch
            with watch.noting() if watch else nullcontext():
                result = original(self).wait(*args, **kwargs)
            return watch.noted(result) if watch and iscoroutine(result) else result

        def __repr__(self) -> str:
            return f"<transaction on {self._malote_original!r}>"

        def __del__(self) -> None:
            """The connection stays open."""

    return Lease
