"""A batch gives way when it waits for a lock, even if its handler catches that error."""

from collections.abc import Awaitable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar

from ._database import T, sqlstate

_LOCK_TIMEOUT = "55P03"
_timeouts: ContextVar[list[BaseException] | None] = ContextVar("malote.lock_timeouts", default=None)


class BatchLockTimeout(Exception):
    """The sidecar knows this name, and sends the events singly."""


@contextmanager
def giving_way() -> Iterator[None]:
    """Encloses a batch's transaction."""
    previous = _timeouts.set([])
    try:
        yield
    except Exception as error:
        note(error)
        give_way_if_timed_out()
        raise
    finally:
        _timeouts.reset(previous)


def give_way_if_timed_out() -> None:
    if _timeouts.get():
        raise BatchLockTimeout


def note(error: BaseException) -> None:
    """Adapters pass the errors of statements here."""
    if (timeouts := _timeouts.get()) is not None and sqlstate(error) == _LOCK_TIMEOUT:
        timeouts.append(error)


@contextmanager
def noting() -> Iterator[None]:
    try:
        yield
    except Exception as error:
        note(error)
        raise


async def noted(statement: Awaitable[T]) -> T:
    with noting():
        return await statement
