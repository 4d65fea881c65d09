"""Keeps the writes of a SQLAlchemy session within one transaction on one connection."""

from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress

from sqlalchemy import Connection, Engine, event
from sqlalchemy.exc import DBAPIError
from sqlalchemy.orm import Session

from ._errors import UsageError
from ._statements import ENDED, EndDetector, is_write

_SECOND_CONNECTION = (
    "the session writes on a second connection, which would commit apart from malote's; "
    "pass the engine of your writes as engine=, and use another session for another database"
)


@contextmanager
def guard(session: Session, engine: Engine, *, is_outermost: bool) -> Iterator[None]:
    detector, seen = EndDetector(), set[Connection]()

    def listen(target: object, name: str, listener: Callable[..., None]) -> None:
        event.listen(target, name, listener)
        listeners.callback(event.remove, target, name, listener)

    def watch(_session: object, _transaction: object, connection: Connection) -> None:
        if connection not in seen:
            seen.add(connection)
            listen(connection, "before_cursor_execute", check)

    def check(connection: Connection, _cursor: object, statement: str, *_: object) -> None:
        if connection.engine is engine:
            if detector.has_ended(connection.connection.driver_connection):
                raise UsageError(ENDED)
        elif is_write(statement):
            raise UsageError(_SECOND_CONNECTION)

    with ExitStack() as listeners:
        listen(session, "after_begin", watch)
        yield
        session.flush()
        if is_outermost and any(_has_written(other) for other in seen if other.engine is not engine):
            raise UsageError(_SECOND_CONNECTION)


def _has_written(connection: Connection) -> bool:
    """Finds the writes that a statement's text does not show."""
    if connection.dialect.name == "postgresql" and connection.in_transaction() and not connection.invalidated:
        # an aborted transaction commits nothing
        with suppress(DBAPIError):
            return connection.exec_driver_sql("SELECT txid_current_if_assigned()").scalar() is not None
    return False
