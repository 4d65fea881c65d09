"""Keeps payloads out of logs. A driver's error can quote parameters, rows and invalid input."""

from collections.abc import Iterator
from contextlib import contextmanager

from ._database import sqlstate

_DRIVERS = ("psycopg", "asyncpg", "pg8000", "sqlalchemy.exc", "sqlalchemy.dialects", "django.db.utils")
# the SQLSTATEs whose primary messages name only objects
_WITHOUT_VALUES = ("08", "23", "25", "28", "2D", "3", "40", "425", "427", "428", "42P", "53", "54", "55", "57")


@contextmanager
def own_statement() -> Iterator[None]:
    """Strips the error of one of malote's statements in place, because the application's server may log it."""
    try:
        yield
    except Exception as raised:
        error: BaseException | None = raised
        while error and _is_from_driver(error):
            # SQLAlchemy prints `params`, and asyncpg `detail`
            vars(error).update({name: () for name in ("params", "detail") if name in vars(error)}, _malote_own=True)
            if error.args:
                first, *others = str(error.args[0]).split("\n")
                error.args = ("\n".join([first, *(line for line in others if line.startswith("HINT: "))]),)
            error = error.__cause__
        raise


def redact(error: BaseException, parents: tuple[BaseException, ...] = ()) -> BaseException:
    """Returns the error, or a copy to log if it involves a database error, whose text any wrapper may repeat."""
    if any(error is parent for parent in parents):
        return error
    cause = error.__cause__ or error.__context__
    members = getattr(error, "exceptions", ()) if hasattr(error, "subgroup") else ()
    related = [*members, cause] if cause else [*members]
    copies = [redact(each, (*parents, error)) for each in related]
    if copies == related and not _is_from_driver(error):
        return error
    kind = type(error)
    copy: BaseException = type(kind.__name__, (Exception,), {"__module__": kind.__module__})(_summary(error))
    if members:
        copy = error.derive(copies[: len(members)])  # type: ignore[attr-defined]
    copy.__cause__ = copies[-1] if cause else None
    return copy.with_traceback(error.__traceback__)


def _is_from_driver(error: BaseException) -> bool:
    return hasattr(error, "sqlstate") or any(kind.__module__.startswith(_DRIVERS) for kind in type(error).__mro__)


def _summary(error: BaseException) -> str:
    # SQLAlchemy appends the error that broke a session
    line = str(error).partition("\n")[0].partition("Original exception")[0].partition("due to an exception")[0]
    if type(error).__module__.startswith("malote."):
        return line
    if not _is_from_driver(error):
        return "(message withheld)"
    if not (state := sqlstate(error)):
        kinds = {kind.__name__ for kind in type(error).__mro__}
        is_safe = kinds & {"OperationalError", "TimeoutError", "InvalidRequestError", "TransactionManagementError"}
        return line if is_safe else "(message withheld)"
    diagnosis = getattr(error, "diag", error)
    # a trigger can raise any text with any SQLSTATE
    is_raised = "exec_stmt_raise" in (getattr(diagnosis, f"{side}source_function", "") for side in ("", "server_"))
    is_original = not (error.__cause__ and _is_from_driver(error.__cause__))
    is_safe_text = hasattr(error, "_malote_own") if is_raised else is_original and state.startswith(_WITHOUT_VALUES)
    names = ((part, getattr(diagnosis, f"{part}_name", None)) for part in ("table", "column", "constraint"))
    facts = ", ".join([f"SQLSTATE {state}", *(f"{part} {name}" for part, name in names if name)])
    return f"{line} ({facts})" if is_safe_text else facts
