"""What the protocol needs from a driver.

The protocol is written as coroutines. Over a blocking driver they never suspend, so `run` needs no event loop.
"""

import logging
from collections.abc import AsyncIterator, Awaitable, Callable, Coroutine
from contextlib import AbstractAsyncContextManager, AbstractContextManager, asynccontextmanager, nullcontext
from copy import copy
from typing import Any, Generic, Protocol, TypeVar, cast

from ._errors import UsageError

T = TypeVar("T")
Tx = TypeVar("Tx")
ThreadGuard = Callable[[], AbstractContextManager[None]]


class Adapter(Protocol[Tx]):
    def transaction(self, outer: Tx | None) -> AbstractContextManager[Tx]:
        """Begins a transaction, or a savepoint in `outer`. An exception rolls it back."""

    def query(self, tx: Tx, sql: str, *args: str | None) -> str | None:
        """Flushes pending writes, and returns one text value. The placeholder is %s."""

    def connection(self, tx: object) -> object | None:
        """Identifies the connection of `tx`, or returns None if its statements would commit separately."""


class AsyncAdapter(Protocol[Tx]):
    def transaction(self, outer: Tx | None) -> AbstractAsyncContextManager[Tx]: ...

    async def query(self, tx: Tx, sql: str, *args: str | None) -> str | None: ...

    async def connection(self, tx: object) -> object | None: ...


class BareConnection(Protocol):
    """SQLAlchemy's Connection or AsyncConnection, which can publish in place of a session."""

    @property
    def exec_driver_sql(self) -> object: ...


class Blocking(Generic[Tx]):
    """Presents an Adapter as an AsyncAdapter."""

    def __init__(self, adapter: Adapter[Tx]) -> None:
        self.adapter = adapter

    @asynccontextmanager
    async def transaction(self, outer: Tx | None) -> AsyncIterator[Tx]:
        with self.adapter.transaction(outer) as tx:
            yield tx

    async def query(self, tx: Tx, sql: str, *args: str | None) -> str | None:
        return self.adapter.query(tx, sql, *args)

    async def connection(self, tx: object) -> object | None:
        return self.adapter.connection(tx)


def adapter_of(database: object) -> Any:
    return database.adapter if isinstance(database, Blocking) else database


def on_session(database: AsyncAdapter[Tx], session: Tx) -> AsyncAdapter[Tx]:
    """Returns a copy of the adapter that continues and commits the transaction of the application's session."""
    if not hasattr(adapter_of(database), "_shared_session"):
        raise UsageError("session= needs an adapter of malote.sqlalchemy or malote.psycopg")
    adapter = copy(adapter_of(database))
    if not adapter._can_share(session):
        raise UsageError(
            f"session= must give the kind of session or connection that handlers get, not {type(session).__name__}"
        )
    adapter._shared_session = session
    return _like(database, adapter)


def _like(database: AsyncAdapter[Tx], adapter: Any) -> AsyncAdapter[Tx]:
    return Blocking(adapter) if isinstance(database, Blocking) else cast("AsyncAdapter[Tx]", adapter)


def for_request(database: AsyncAdapter[Tx], *, may_commit: bool) -> AsyncAdapter[Tx]:
    """Returns an adapter that leaves a scoped session open for the rest of the request."""
    adapter = adapter_of(database)
    return _like(database, adapter._for_request(may_commit)) if hasattr(adapter, "_for_request") else database


async def resolve_scope(
    database: AsyncAdapter[Tx], session: Tx | None
) -> tuple[AsyncAdapter[Tx], Tx | None, ThreadGuard]:
    """Resolves a scoped session in an ASGI request's task, because malote's task or thread would get another one.

    Returns the adapter, the session to share, and a guard against writes that are left on a thread's session.
    """
    if not hasattr(adapter_of(database), "_resolve"):
        return database, session, nullcontext
    adapter, session, guard = await adapter_of(database)._resolve(session)
    return _like(database, adapter), session, guard


def has_route_savepoint(database: object) -> bool:
    """Whether a savepoint undoes a refused route. Otherwise, a second transaction stores the refusal."""
    return getattr(adapter_of(database), "_has_route_savepoint", True)


def remember_objects(database: object) -> Callable[[], None]:
    """Returns a function that makes a shared session's objects readable again after a rollback."""
    adapter = adapter_of(database)
    return adapter._remember() if hasattr(adapter, "_remember") else lambda: None


def reopen(database: AsyncAdapter[Tx], tx: Tx) -> AbstractAsyncContextManager[None]:
    """Lets the application use a session after its transaction, if the adapter can."""
    adapter = adapter_of(database)
    return adapter._reopen(tx) if hasattr(adapter, "_reopen") else nullcontext()


def run(coroutine: Coroutine[Any, Any, T]) -> T:
    try:
        coroutine.send(None)
    except StopIteration as stop:
        return cast("T", stop.value)
    coroutine.close()
    raise UsageError("an AsyncService needs an ASGI application")


class _Rollback(Exception):
    pass


async def transact(
    database: AsyncAdapter[Tx],
    outer: Tx | None,
    work: Callable[[Tx], Awaitable[T]],
    commit_if: Callable[[T], bool] = lambda _: True,
) -> T:
    try:
        async with database.transaction(outer) as tx:
            result = await work(tx)
            if not commit_if(result):
                raise _Rollback
            return result
    except _Rollback:
        return result
    # the driver has swallowed an exception, such as psycopg.Rollback
    raise UsageError("the application rolled back malote's transaction")


def sqlstate(error: BaseException | None) -> str | None:
    """An ORM raises its own exception from the driver's."""
    if error is None:
        return None
    return getattr(error, "sqlstate", None) or getattr(error, "pgcode", None) or sqlstate(error.__cause__)


def as_text(value: Any) -> Any:
    """A driver returns bytes for SQL_ASCII, or if it is configured to."""
    return str(value, "utf-8") if isinstance(value, bytes | memoryview) else value


async def finish(database: AsyncAdapter[Tx], tx: Tx, sql: str, *args: str | None) -> str | None:
    """Runs the statement that permits the commit."""
    try:
        return await database.query(tx, sql, *args)
    except Exception as error:
        if sqlstate(error) == "42501" and "malote" in str(error).partition("\n")[0]:
            raise UsageError("after SET ROLE, restore the role before returning, or give it malote's grants") from error
        raise


class OptionalFunction:
    """An SQL function that an older schema lacks. Calling it there would abort the caller's transaction."""

    def __init__(self, name: str, consequence: str) -> None:
        self._sql, self._consequence = f"SELECT (to_regproc('malote.{name}') IS NOT NULL)::text", consequence
        self._exists: bool | None = None

    async def exists(self, database: AsyncAdapter[Tx], tx: Tx) -> bool:
        if not self._exists:
            exists = await database.query(tx, self._sql) == "true"
            if not exists and self._exists is None:
                logging.getLogger("malote").warning("%s; upgrade malote, and run `malote migrate`", self._consequence)
            self._exists = exists
        return self._exists
