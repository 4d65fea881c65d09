"""A Psycopg connection that works only during one transaction.

A lease is an instance of the connection's class, and shares its attributes. Unlike a proxy, it passes Psycopg's
isinstance checks, and its cursors refer to it, so they end with it.
"""

from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager
from contextvars import ContextVar
from functools import cache
from inspect import iscoroutine
from typing import Any

from psycopg import AsyncConnection, Connection
from psycopg.pq import TransactionStatus

from ._database import run
from ._errors import UsageError
from ._fast_path import may_overtake
from ._locks import noted, noting
from ._statements import ENDED

_overtakes = ContextVar("malote.overtakes", default=False)


@contextmanager
def lease(connection: Any) -> Iterator[Any]:
    tx: Any = object.__new__(_lease_class(connection.__class__))
    tx.__dict__, tx._malote_original, tx._malote_held = vars(connection), connection, None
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
async def _flush_and_lock(tx: Any) -> AsyncIterator[None]:
    await tx._malote_held.flush(tx)
    async with vars(tx)["lock"]:
        yield


@cache
def _lease_class(base: Any) -> type:
    is_async = issubclass(base, AsyncConnection)

    def execute_blocking(tx: Any, query: Any, *args: Any, **kwargs: Any) -> Any:
        with _announcing(tx, query):
            return base.execute(tx, query, *args, **kwargs)

    async def execute_async(tx: Any, query: Any, *args: Any, **kwargs: Any) -> Any:
        with _announcing(tx, query):
            return await base.execute(tx, query, *args, **kwargs)

    class Lease(base):  # type: ignore[misc]
        __slots__ = ("_malote_held", "_malote_original")

        @property
        def pgconn(self) -> Any:
            return original(self).pgconn

        # a subclass's own method may run further statements
        if base.execute in (Connection.execute, AsyncConnection.execute):
            execute = execute_async if is_async else execute_blocking

        @property
        def lock(self) -> Any:
            # Psycopg takes it before every statement. Only `execute` shows the text, so any other may be a savepoint.
            if self._malote_held and self._malote_held.is_open and not _overtakes.get():
                if is_async:
                    return _flush_and_lock(self)
                run(self._malote_held.flush(self))
            return vars(self)["lock"]

        def wait(self, *args: Any, **kwargs: Any) -> Any:
            # Every statement passes here, under the connection's lock.
            if self.pgconn.transaction_status == TransactionStatus.IDLE:
                raise UsageError(ENDED)
            with noting():
                result = original(self).wait(*args, **kwargs)
            return noted(result) if iscoroutine(result) else result

        def __repr__(self) -> str:
            return f"<transaction on {self._malote_original!r}>"

        def __del__(self) -> None:
            """The connection stays open."""

    return Lease
