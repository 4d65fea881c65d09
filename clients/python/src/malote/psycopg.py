"""Psycopg 3. A handler's transaction is a connection from the pool."""

from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, contextmanager, nullcontext
from typing import Any

from psycopg import AsyncConnection, Connection
from psycopg.pq import TransactionStatus
from psycopg.rows import scalar_row
from psycopg_pool import AsyncConnectionPool, ConnectionPool


class Database:
    """For a Service. The application opens and closes the pool."""

    def __init__(self, pool: ConnectionPool[Any]) -> None:
        self._pool = pool

    @contextmanager
    def transaction(self, outer: Connection[Any] | None) -> Iterator[Connection[Any]]:
        with nullcontext(outer) if outer else self._pool.connection() as tx, tx.transaction():
            yield tx

    def query(self, tx: Connection[Any], sql: str, *args: str | None) -> Any:
        with tx.cursor(row_factory=scalar_row) as cursor:
            return cursor.execute(sql, args).fetchone()

    def connection(self, tx: object) -> object | None:
        return tx if isinstance(tx, Connection) and _is_transactional(tx) else None


class AsyncDatabase:
    """For an AsyncService. The application opens and closes the pool."""

    def __init__(self, pool: AsyncConnectionPool[Any]) -> None:
        self._pool = pool

    @asynccontextmanager
    async def transaction(self, outer: AsyncConnection[Any] | None) -> AsyncIterator[AsyncConnection[Any]]:
        async with nullcontext(outer) if outer else self._pool.connection() as tx, tx.transaction():
            yield tx

    async def query(self, tx: AsyncConnection[Any], sql: str, *args: str | None) -> Any:
        async with tx.cursor(row_factory=scalar_row) as cursor:
            await cursor.execute(sql, args)
            return await cursor.fetchone()

    async def connection(self, tx: object) -> object | None:
        return tx if isinstance(tx, AsyncConnection) and _is_transactional(tx) else None


def _is_transactional(tx: Connection[Any] | AsyncConnection[Any]) -> bool:
    return not tx.autocommit or tx.info.transaction_status != TransactionStatus.IDLE
