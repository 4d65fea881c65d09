"""SQLAlchemy 2, on Psycopg 2 or 3 or asyncpg. A handler's transaction is a session."""

from __future__ import annotations

import asyncio
import inspect
import warnings
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import ExitStack, asynccontextmanager, contextmanager, nullcontext
from copy import copy
from functools import cache, partial
from typing import TYPE_CHECKING, Any

from sqlalchemy import Connection, Engine, QueuePool, TextClause, exc, table, text
from sqlalchemy.orm import Session
from sqlalchemy.util import greenlet_spawn

from ._database import ThreadGuard, as_text
from ._errors import UsageError
from ._redaction import own_statement
from ._session_guard import BY_THREAD, guard, refuse_stray_writes, seal, unseal
from ._session_state import remember
from ._slots import Capacity
from ._statements import ENDED

if TYPE_CHECKING:
    # importing it needs greenlet
    from sqlalchemy.ext.asyncio import AsyncEngine, AsyncSession

_A_WRITE = table("outbox", schema="malote").update()
_JOINED = (
    "the session's connection is already in a transaction, which malote cannot commit; bind the session to the engine, "
    'commit the connection first, or in a test pass join_transaction_mode="create_savepoint"'
)


class _Sessions:
    """Both adapters, in terms of the blocking objects that SQLAlchemy's asyncio classes wrap."""

    _sessions: Callable[[], Any]
    _engine: Engine | None = None
    _shared_session: Any = None
    _makes_new_sessions = False
    _connects_eagerly = False
    _is_for_request = False
    _may_commit = False
    _notes_lock_timeouts = True
    _shares_by_scope = False
    # releasing one would fire the application's after_commit listeners
    _has_route_savepoint = False

    def _idle_session(self) -> Session | None:
        """Samples the factory, which may return one session repeatedly, or one that has already run a statement."""
        if self._connects_eagerly:
            return None
        first, second = _unwrap(self._sessions()), _unwrap(self._sessions())
        self._makes_new_sessions = first is not second
        if first is not second and first.in_transaction():
            self._connects_eagerly = True
            first.close()
            second.close()
        return None if self._connects_eagerly or first.in_transaction() else first

    def _capacity(self) -> Capacity | None:
        try:
            session = self._idle_session()
            pool = session and getattr(self._bind(session), "pool", None)
        except Exception:
            # The engine may depend on a tenant that is not known yet. Any other error recurs in the transaction.
            return None
        if not isinstance(pool, QueuePool) or pool._max_overflow < 0:
            return None
        return Capacity(pool, pool.size() + pool._max_overflow, pool.timeout(), exc.TimeoutError)

    @contextmanager
    def _begin(self, session: Session, is_nested: bool) -> Iterator[None]:
        bind = self._bind(session)
        # the application's session may have begun already, for example to load the user
        has_begun = is_nested or session.in_transaction()
        if self._is_for_request and not has_begun:
            # after a rollback, the application's `with session.begin()` would forbid storing the refusal
            session._trans_context_manager = None
        needs_savepoint = is_nested or (self._is_for_request and _joins_outer_transaction(session, bind))
        if needs_savepoint and not is_nested and self._shared_session and not self._shares_by_scope:
            raise UsageError(_JOINED)
        transaction = session.begin_nested() if needs_savepoint else session.get_transaction() or session.begin()
        is_private = self._makes_new_sessions and not is_nested and not self._shared_session
        try:
            with transaction, guard(session, bind.engine, is_outermost=not is_nested, may_commit=self._may_commit):
                try:
                    yield
                except BaseException:
                    if is_private and self._is_for_request:
                        # the rollback would expire objects that can never be reloaded
                        session.expunge_all()
                    raise
                if has_begun:
                    self._check_active(session)
        finally:
            if is_private:
                seal(session)

    def _for_request(self, may_commit: bool) -> _Sessions:
        adapter = copy(self)
        adapter._is_for_request, adapter._may_commit = True, may_commit
        return adapter

    def _remember(self) -> Callable[[], None]:
        return remember(_unwrap(self._shared_session)) if self._shared_session else lambda: None

    async def _resolve(self, given: Any) -> tuple[Any, Any, ThreadGuard]:
        adapter = copy(self)
        if factory := getattr(self._sessions, "session_factory", None):
            # malote's own tasks and threads must not take a scoped session
            adapter._sessions, adapter._makes_new_sessions = factory, True
        proxy: Any = self._sessions if given is None else given
        if not hasattr(proxy, "session_factory"):
            return adapter, given, nullcontext
        scope = getattr(proxy.registry, "scopefunc", None)
        if isinstance(self, AsyncDatabase) or (scope and scope() == await asyncio.to_thread(scope)):
            adapter._shares_by_scope = given is None
            return adapter, proxy(), nullcontext
        if given is not None:
            raise UsageError(BY_THREAD)
        return adapter, None, partial(refuse_stray_writes, proxy)

    def _can_share(self, session: object) -> bool:
        is_async = inspect.iscoroutinefunction(getattr(session, "commit", None))
        return isinstance(_unwrap(session), Session) and is_async == isinstance(self, AsyncDatabase)

    @asynccontextmanager
    async def _reopen(self, tx: object) -> AsyncIterator[None]:
        session = _unwrap(tx)
        was_sealed = unseal(session)
        try:
            yield
        finally:
            if was_sealed:
                seal(session)
                if session.in_transaction():
                    call: Any = greenlet_spawn if isinstance(self, AsyncDatabase) else asyncio.to_thread
                    await asyncio.shield(call(session.close))

    def _bind(self, session: Session) -> Engine | Connection:
        """Returns where the session sends its writes."""
        if self._engine:
            # a test may have bound the session to a connection
            return session.bind if session.bind and session.bind.engine is self._engine else self._engine
        # SQLAlchemy's recipe for replicas routes by this flag
        was_flushing, session._flushing = session._flushing, True
        try:
            return session.get_bind(mapper=None, clause=_A_WRITE)
        except exc.UnboundExecutionError:
            # private before SQLAlchemy 2.1
            mapping = getattr(session, "binds", None) or getattr(session, "_Session__binds", {})
            binds: set[Engine | Connection] = set(mapping.values())
            if len(binds) != 1:
                raise UsageError("the session has no default engine; pass malote's to the adapter as engine=") from None
            return binds.pop()
        except Exception:
            # a router may expect a mapper in every flush
            session._flushing = False
            return session.get_bind()
        finally:
            session._flushing = was_flushing

    def _connect(self, tx: Session | Connection) -> Connection:
        return tx if isinstance(tx, Connection) else tx.connection({"bind": self._bind(tx)})

    def _query(self, tx: Session | Connection, sql: str, *args: str | None) -> Any:
        if isinstance(tx, Session) and tx._trans_context_manager and not tx.in_transaction():
            raise UsageError(ENDED)
        if isinstance(tx, Session) and not tx._flushing and (tx.new or tx.dirty or tx.deleted):
            self._check_active(tx)
            tx.flush()
        connection = self._connect(tx)
        with own_statement():
            return as_text(connection.scalar(_statement(sql), {f"p{n}": arg for n, arg in enumerate(args)}))

    def _check_active(self, session: Session) -> None:
        """Also raises after a swallowed flush error, for which SQLAlchemy would silently roll back to the savepoint."""
        if not session.in_transaction() or self._identify(session) is None:
            raise UsageError(ENDED)

    def _identify(self, tx: object) -> object | None:
        if not isinstance(tx, Session | Connection):
            return None
        connection = self._connect(tx)
        driver = connection.connection.driver_connection
        # with asyncpg, SQLAlchemy begins at the first statement, and not again after a COMMIT or ROLLBACK in SQL
        is_open = getattr(driver, "is_in_transaction", lambda: not getattr(driver, "autocommit", False))
        if not is_open():
            connection.exec_driver_sql("SELECT 1")
        return driver if is_open() else None


class Database(_Sessions):
    """For a Service. Takes a sessionmaker, or a scoped_session such as Flask-SQLAlchemy's `db.session`.

    `engine` has malote's schema. By default, it is the one to which a session sends its writes.
    """

    def __init__(self, sessions: Callable[[], Session], *, engine: Engine | None = None) -> None:
        if not callable(sessions):
            warnings.warn("handlers need a factory of sessions, such as sessionmaker(engine)", stacklevel=2)
        self._sessions, self._engine = sessions, engine

    @contextmanager
    def transaction(self, outer: Session | None) -> Iterator[Session]:
        given = outer or self._shared_session
        session = _unwrap(given or self._sessions())
        stays_open = given or session.in_transaction() or (self._is_for_request and not self._makes_new_sessions)
        with nullcontext() if stays_open else session, self._begin(session, outer is not None):
            yield session

    def query(self, tx: Session, sql: str, *args: str | None) -> Any:
        return self._query(_unwrap(tx), sql, *args)

    def connection(self, tx: object) -> object | None:
        return None if hasattr(tx, "run_sync") else self._identify(_unwrap(tx))


class AsyncDatabase(_Sessions):
    """For an AsyncService. Takes an async_sessionmaker, and `engine` as `Database` does."""

    def __init__(self, sessions: Callable[[], AsyncSession], *, engine: AsyncEngine | None = None) -> None:
        if not callable(sessions):
            warnings.warn("handlers need a factory of sessions, such as async_sessionmaker(engine)", stacklevel=2)
        self._sessions, self._engine = sessions, engine.sync_engine if engine else None

    @asynccontextmanager
    async def transaction(self, outer: AsyncSession | None) -> AsyncIterator[AsyncSession]:
        given = outer or self._shared_session
        async with nullcontext(given) if given else self._sessions() as session:
            stack = ExitStack()
            await greenlet_spawn(stack.enter_context, self._begin(_unwrap(session), outer is not None))
            try:
                yield session
            except BaseException as error:
                await greenlet_spawn(stack.__exit__, type(error), error, error.__traceback__)
                raise
            await greenlet_spawn(stack.close)

    async def query(self, tx: AsyncSession, sql: str, *args: str | None) -> Any:
        return await greenlet_spawn(self._query, _unwrap(tx), sql, *args)

    async def connection(self, tx: Any) -> object | None:
        return await greenlet_spawn(self._identify, _unwrap(tx))


def _joins_outer_transaction(session: Session, bind: Engine | Connection) -> bool:
    """Whether the session's rollback, but not its commit, would end a transaction around it, such as a test's."""
    if not isinstance(bind, Connection) or not bind.in_transaction():
        return False
    session.connection({"bind": bind})
    transaction: Any = session.get_transaction()
    _, _, commits, _ = transaction._connections[bind]
    return not commits


@cache
def _statement(sql: str) -> TextClause:
    return text(sql % tuple(f"(:p{n})" for n in range(sql.count("%s"))))


def _unwrap(tx: Any) -> Any:
    """Returns the Session or Connection behind a scoped or asyncio object."""
    if hasattr(tx, "session_factory"):
        tx = tx()
    return getattr(tx, "sync_session", None) or getattr(tx, "sync_connection", tx)
