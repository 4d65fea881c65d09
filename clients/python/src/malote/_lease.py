"""A Psycopg connection that works only during one transaction.

A lease is an instance of the connection's class, and shares its attributes. Unlike a proxy, it passes Psycopg's
isinstance checks, and its cursors refer to it, so they end with it.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from inspect import iscoroutine
from typing import Any

from psycopg.pq import TransactionStatus

from ._errors import UsageError
from ._locks import noted, noting
from ._statements import ENDED


@contextmanager
def lease(connection: Any) -> Iterator[Any]:
    tx: Any = object.__new__(_lease_class(connection.__class__))
    tx.__dict__, tx._malote_original = vars(connection), connection
    try:
        yield tx
    finally:
        tx._malote_original = None


def original(tx: Any) -> Any:
    """Returns the connection behind a lease, and any other connection as it is."""
    if (connection := getattr(tx, "_malote_original", tx)) is None:
        raise UsageError("this transaction has ended; later work, such as a background task, needs its own connection")
    return connection


@cache
def _lease_class(base: Any) -> type:
    class Lease(base):  # type: ignore[misc]
        __slots__ = ("_malote_original",)

        @property
        def pgconn(self) -> Any:
            return original(self).pgconn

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
