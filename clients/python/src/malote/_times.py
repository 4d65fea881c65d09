"""Times and durations, as declarations and SQL functions take them."""

from datetime import datetime, timedelta

from ._errors import UsageError


def duration(length: timedelta) -> str:
    return f"{length // timedelta(milliseconds=1)}ms" if length.microseconds else f"{length // timedelta(seconds=1)}s"


def timestamp(time: datetime) -> str:
    if time.utcoffset() is None:
        raise UsageError("the datetime needs a time zone")
    return time.isoformat()


def due(when: datetime | timedelta | None) -> tuple[str | None, str | None]:
    if isinstance(when, timedelta):
        return None, f"{when.total_seconds():f} seconds"
    return None if when is None else timestamp(when), None
