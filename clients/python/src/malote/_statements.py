"""Recognizes statements that would commit apart from malote's transaction."""

import re
from typing import Any

ENDED = "the application ended malote's transaction; do not commit, roll back or close it: flush, or use a savepoint"

_INERT = re.compile(r"""--[^\n]*|/\*.*?\*/|'[^']*'|"[^"]*["]""", re.DOTALL)
_WRITE = re.compile(r"(^|[;()])\s*(INSERT\s+INTO|UPDATE\s|DELETE\s+FROM|MERGE\s+INTO|TRUNCATE\s+\w)", re.IGNORECASE)


def is_write(sql: str) -> bool:
    """Does not see what a function writes."""
    return bool(_WRITE.search(_INERT.sub(lambda found: " " if found[0][0] in "-/" else "_", sql)))


class EndDetector:
    """Notices a COMMIT or ROLLBACK statement by the driver's status, without a round trip."""

    def __init__(self) -> None:
        # a driver begins only with the first statement
        self._was_open = False

    def has_ended(self, connection: Any) -> bool:
        """Call it before each statement, with a connection of asyncpg or Psycopg."""
        if hasattr(connection, "is_in_transaction"):
            is_open = connection.is_in_transaction()
        else:
            is_open = getattr(getattr(connection, "info", None), "transaction_status", None) != 0
        self._was_open |= is_open
        return self._was_open and not is_open
