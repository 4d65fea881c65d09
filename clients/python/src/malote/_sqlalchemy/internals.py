"""Every use of SQLAlchemy's private attributes. `test_sqlalchemy_internals.py` fails if a version lacks one."""

from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from typing import Any

from sqlalchemy import Connection, Engine, QueuePool
from sqlalchemy.orm import InstanceState, Session, SessionTransaction


def max_overflow(pool: QueuePool) -> int:
    """Is negative for an unbounded pool."""
    return pool._max_overflow


def binds(session: Session) -> set[Engine | Connection]:
    # public since SQLAlchemy 2.1
    return set((getattr(session, "binds", None) or getattr(session, "_Session__binds", {})).values())


def is_flushing(session: Session) -> bool:
    return session._flushing


@contextmanager
def flushing(session: Session, value: bool) -> Iterator[None]:
    previous, session._flushing = session._flushing, value
    try:
        yield
    finally:
        session._flushing = previous


def was_flushed(session: Session, state: InstanceState[Any]) -> bool:
    """Whether the transaction has updated the object's row."""
    transaction = session.get_transaction()
    return transaction is not None and state in transaction._dirty


def is_in_begin_block(session: Session) -> bool:
    """Whether `with session.begin()` is running. If its transaction has ended, SQLAlchemy refuses another."""
    return session._trans_context_manager is not None


def forget_begin_block(session: Session) -> None:
    session._trans_context_manager = None


def connections(session: Session) -> dict[Connection, bool]:
    """Returns the transaction's connections, each with whether the session's commit reaches it."""
    transaction = session.get_transaction()
    entries = transaction._connections.values() if transaction else ()
    return {connection: commits for connection, _, commits, _ in entries}


def before_each_use(
    transaction: SessionTransaction, hook: Callable[[Engine | Connection, Mapping[str, Any]], Mapping[str, Any]]
) -> None:
    """Whenever the session asks for a connection, `hook` gets the execution options, and returns those to pass on."""

    def connect(bind: Engine | Connection, execution_options: Mapping[str, Any] | None) -> Connection:
        return type(transaction)._connection_for_bind(transaction, bind, hook(bind, execution_options or {}))

    vars(transaction)["_connection_for_bind"] = connect


def replace_options(connection: Connection, options: Any) -> None:
    """Takes an earlier result of `get_execution_options`."""
    connection._execution_options = options


def after_begin_listeners(session: Session) -> list[Callable[..., object]]:
    return list(session.dispatch.after_begin)


def is_characteristic(connection: Connection, option: str) -> bool:
    """Whether an execution option is set on the driver's connection, as the isolation level is."""
    dialect: Any = connection.dialect
    return option in dialect.connection_characteristics
