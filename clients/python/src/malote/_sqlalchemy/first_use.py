"""Lets a handler set up a transaction, such as for its tenant, although malote's opening call has begun it."""

import logging
from collections.abc import Mapping
from functools import cache
from typing import Any

from sqlalchemy import Connection, Engine
from sqlalchemy.orm import Session

from . import guard, internals


def set_up_at_first_use(session: Session, repeat_after_begin: bool | None) -> None:
    """The session's next use of each connection applies its execution options, and may fire `after_begin` again."""
    if repeat_after_begin is None:
        _warn_of_listener(session)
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
        if repeat_after_begin:
            for listener in internals.after_begin_listeners(session):
                if not _is_own(listener):
                    listener(session, transaction, connection)
        return late

    internals.before_each_use(transaction, set_up)


def _is_own(listener: object) -> bool:
    return getattr(listener, "__module__", None) == guard.__name__


def _warn_of_listener(session: Session) -> None:
    if not all(map(_is_own, internals.after_begin_listeners(session))):
        _warn_once()


@cache
def _warn_once() -> None:
    logging.getLogger("malote").warning(
        "after_begin listeners run before the handler, so they cannot see a tenant that it sets; "
        "pass repeat_after_begin=True to the adapter if they must, or False to silence this warning"
    )
