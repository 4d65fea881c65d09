"""Lets a handler set up a transaction, such as for its tenant, although malote's opening call has begun it."""

from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from sqlalchemy import Connection, Engine, event
from sqlalchemy.orm import Session, SessionTransaction

from .._statements import is_write
from . import guard, internals


class _NotRepeatable(Exception):
    pass


def set_up_at_first_use(session: Session) -> None:
    """The session's next use of each connection applies its execution options, and fires `after_begin` again."""
    transaction = session.get_nested_transaction() or session.get_transaction()
    if transaction is None:
        return
    unused = {connection.engine: connection for connection in internals.connections(session)}
    for connection in unused.values():
        # the previous event of a batch may have chosen another schema
        initial = vars(transaction).setdefault("_malote_options", {})
        internals.replace_options(connection, initial.setdefault(connection, connection.get_execution_options()))

    def set_up(bind: Engine | Connection, options: Mapping[str, Any]) -> Mapping[str, Any]:
        if (connection := unused.pop(bind.engine, None)) is None:
            return options
        # it is too late for the isolation level and its like, so SQLAlchemy gets them and warns
        late = {name: options[name] for name in options if internals.is_characteristic(connection, name)}
        if timely := {name: options[name] for name in options if name not in late}:
            connection.execution_options(**timely)
        _repeat_after_begin(session, transaction, connection)
        return late

    internals.before_each_use(transaction, set_up)


def _repeat_after_begin(session: Session, transaction: SessionTransaction, connection: Connection) -> None:
    """Settings can be repeated, but a listener stops where it would write a second time."""

    def refuse_write(_connection: object, _cursor: object, statement: str, *_: object) -> None:
        if is_write(statement) or statement.lstrip().upper().startswith("CREATE"):
            raise _NotRepeatable

    listeners = internals.after_begin_listeners(session)
    # the usual case, in which only the guard listens
    if all(getattr(listener, "__module__", None) == guard.__name__ for listener in listeners):
        return
    event.listen(connection, "before_cursor_execute", refuse_write)
    try:
        for listener in listeners:
            with suppress(_NotRepeatable):
                listener(session, transaction, connection)
    finally:
        event.remove(connection, "before_cursor_execute", refuse_write)
