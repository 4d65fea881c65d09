"""SQLAlchemy 2, on Psycopg 2 or 3 or asyncpg. A handler's transaction is a session."""

from __future__ import annotations

from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import asynccontextmanager, contextmanager
from functools import cache
from typing import TYPE_CHECKING, Any

from sqlalchemy import TextClause, text
from sqlalchemy.orm import Session, scoped_session

from ._errors import UsageError

if TYPE_CHECKING:
    # importing it needs greenlet
    from sqlalchemy.ext.asyncio import AsyncSession


class Database:
    """For a Service. Takes a sessionmaker, or a scoped_session such as Flask-SQLAlchemy's `db.session`."""

    def __init__(self, sessions: Callable[[], Session]) -> None:
        self._sessions = sessions

    @contextmanager
    def transaction(self, outer: Session | None) -> Iterator[Session]:
        session = outer or self._sessions()
        # a scoped session may have begun already, for example to load the user
        if transaction := session.begin_nested() if outer else session.get_transaction():
            with transaction:
                yield session
                _check_active(session)
        else:
            with session, session.begin():
                yield session

    def query(self, tx: Session, sql: str, *args: str | None) -> Any:
        return _query(tx, sql, *args)

    def connection(self, tx: object) -> object | None:
        return _connection(tx)


class AsyncDatabase:
    """For an AsyncService. Takes an async_sessionmaker."""

    def __init__(self, sessions: Callable[[], AsyncSession]) -> None:
        self._sessions = sessions

    @asynccontextmanager
    async def transaction(self, outer: AsyncSession | None) -> AsyncIterator[AsyncSession]:
        if outer:
            async with outer.begin_nested():
                yield outer
                await outer.run_sync(_check_active)
        else:
            async with self._sessions() as session, session.begin():
                yield session

    async def query(self, tx: AsyncSession, sql: str, *args: str | None) -> Any:
        return await tx.run_sync(_query, sql, *args)

    async def connection(self, tx: Any) -> object | None:
        return await tx.run_sync(_connection) if hasattr(tx, "run_sync") else None


@cache
def _statement(sql: str) -> TextClause:
    return text(sql % tuple(f"(:p{n})" for n in range(sql.count("%s"))))


def _query(session: Session, sql: str, *args: str | None) -> Any:
    if session.new or session.dirty or session.deleted:
        _check_active(session)
        session.flush()
    return session.scalar(_statement(sql), {f"p{n}": arg for n, arg in enumerate(args)})


def _check_active(session: Session) -> None:
    """Also raises after a swallowed flush error, for which SQLAlchemy would silently roll back to the savepoint."""
    if _connection(session) is None:
        raise UsageError("the application ended malote's transaction")


def _connection(tx: object) -> object | None:
    if not isinstance(tx, Session | scoped_session):
        return None
    connection = tx.connection().connection.driver_connection
    # with asyncpg, SQLAlchemy begins at the first statement, and does not begin again after a COMMIT or ROLLBACK in SQL
    is_open = getattr(connection, "is_in_transaction", lambda: not getattr(connection, "autocommit", False))
    if not is_open():
        tx.connection().exec_driver_sql("SELECT 1")
    return connection if is_open() else None
