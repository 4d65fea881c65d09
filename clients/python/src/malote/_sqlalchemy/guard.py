"""Keeps the writes of a SQLAlchemy session within one transaction on one connection."""

from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from weakref import WeakKeyDictionary

from sqlalchemy import Connection, Engine, ExceptionContext, event
from sqlalchemy.exc import DBAPIError, InvalidRequestError
from sqlalchemy.orm import Session, SessionTransaction, SessionTransactionOrigin, scoped_session

from .._errors import UsageError
from .._locks import LockWatch, lock_watch
from .._statements import ENDED, EndDetector, is_write
from .internals import connections

BY_THREAD = (
    "this session is scoped by thread, but an ASGI request uses several threads; "
    "write on the route's tx, or pass as session= a dependency that yields a new Session"
)
_COMMIT = "malote commits this session; replace commit() with flush(), also in the functions that you call"
_SECOND_CONNECTION = (
    "the session writes on a second connection, which would commit apart from malote's; "
    "pass the engine of your writes as engine=, and use another session for another database"
)

_lock_watches: WeakKeyDictionary[Connection, LockWatch] = WeakKeyDictionary()


class _AlreadyBegun(UsageError, InvalidRequestError):
    """The application may catch SQLAlchemy's class."""


@contextmanager
def guard(session: Session, engine: Engine, *, is_outermost: bool, may_commit: bool) -> Iterator[None]:
    detector, seen = EndDetector(), set[Connection]()
    earlier, original_begin = set(connections(session)), session.begin
    savepoint, has_tried_commit = session.get_nested_transaction(), False
    locks = lock_watch.get()

    def listen(target: object, name: str, listener: Callable[..., None]) -> None:
        event.listen(target, name, listener)
        listeners.callback(event.remove, target, name, listener)

    def watch(_session: object, _transaction: object, connection: Connection) -> None:
        if connection not in seen | earlier:
            seen.add(connection)
            listen(connection, "before_cursor_execute", check)

    def check(connection: Connection, _cursor: object, statement: str, *_: object) -> None:
        if connection.engine is engine:
            if locks:
                _lock_watches[connection] = locks
            if detector.has_ended(connection.connection.driver_connection):
                raise UsageError(ENDED)
        elif is_write(statement):
            raise UsageError(_SECOND_CONNECTION)

    def refuse_commit(_session: object) -> None:
        nonlocal has_tried_commit
        if session.get_nested_transaction() is savepoint:
            has_tried_commit = True
            raise UsageError(_COMMIT)

    def begin(nested: bool = False) -> SessionTransaction:
        if not nested:
            raise _AlreadyBegun("a transaction is already begun by malote; remove begin(), or use begin_nested()")
        return original_begin(nested=True)

    # SQLAlchemy has this event only for a whole engine
    if not event.contains(engine, "handle_error", _note_error):
        event.listen(engine, "handle_error", _note_error)
    with ExitStack() as listeners:
        # no event precedes SQLAlchemy's own error
        if vars(session).setdefault("begin", begin) is begin:
            listeners.callback(delattr, session, "begin")
        for connection in earlier:
            listen(connection, "before_cursor_execute", check)
        listen(session, "after_begin", watch)
        if not may_commit:
            listen(session, "before_commit", refuse_commit)
        yield
        if has_tried_commit:
            raise UsageError(_COMMIT)
        session.flush()
        if is_outermost and any(_has_written(other) for other in seen if other.engine is not engine):
            raise UsageError(_SECOND_CONNECTION)


def _note_error(context: ExceptionContext) -> None:
    if context.connection is not None and (locks := _lock_watches.get(context.connection)):
        locks.note(context.original_exception)


def seal(session: Session) -> None:
    """A closed session would otherwise take a new connection, and never commit."""
    session.info["malote.is_sealed"] = True
    event.listen(session, "after_transaction_create", _refuse_late_use)


def unseal(session: Session) -> bool:
    """Returns whether it was sealed."""
    return bool(session.info.pop("malote.is_sealed", False))


def _refuse_late_use(session: Session, transaction: SessionTransaction) -> None:
    if session.info.get("malote.is_sealed") and transaction.origin is SessionTransactionOrigin.AUTOBEGIN:
        transaction.close()
        raise UsageError("this transaction has ended; later work needs its own session")


@contextmanager
def refuse_stray_writes(proxy: scoped_session[Session]) -> Iterator[None]:
    """Fails a call that leaves writes on its thread's session, where malote would not commit them."""
    # earlier writes may belong to another request
    had_writes = proxy.registry.has() and _has_writes(proxy())
    yield
    if not had_writes and proxy.registry.has() and _has_writes(proxy()):
        proxy.remove()
        raise UsageError(BY_THREAD)


def _has_writes(session: Session) -> bool:
    is_pending = session.new or session.deleted or any(map(session.is_modified, session.dirty))
    return bool(is_pending) or any(map(_has_written, connections(session)))


def _has_written(connection: Connection) -> bool:
    """Finds the writes that a statement's text does not show."""
    if connection.dialect.name == "postgresql" and connection.in_transaction() and not connection.invalidated:
        # an aborted transaction commits nothing
        with suppress(DBAPIError):
            return connection.exec_driver_sql("SELECT txid_current_if_assigned()").scalar() is not None
    return False
