"""An exception's message and stack, for a sidecar that asks for them."""

import json
import traceback
from types import TracebackType

MEDIA_TYPE = "application/vnd.malote.failure+json"
# even with every character escaped, the body fits into the 64 KiB that the sidecar reads
_MAX_MESSAGE, _MAX_STACK = 2000, 8000
# the packages through which a handler is called
_CALLERS = {"malote", "anyio", "asgiref", "asyncio", "concurrent", "contextlib", "django", "psycopg", "sqlalchemy"}


def encode(error: Exception) -> bytes:
    frames = _from_application(error.__traceback__)
    try:
        message, stack = str(error), "".join(traceback.format_exception(type(error), error, frames))
    except Exception:
        message, stack = "(the exception cannot be printed)", "".join(traceback.format_tb(frames))
    details = {"message": _shorten(message, _MAX_MESSAGE), "stack": _shorten(stack, _MAX_STACK)}
    return json.dumps(details, ensure_ascii=False).encode(errors="replace")


def _from_application(frames: TracebackType | None) -> TracebackType | None:
    """Skips to the application's first frame. A failure outside the application keeps all frames."""
    first = frames
    while first and str(first.tb_frame.f_globals.get("__name__")).partition(".")[0] in _CALLERS:
        first = first.tb_next
    return first or frames


def _shorten(text: str, limit: int) -> str:
    half = limit // 2
    return text if len(text) <= limit else f"{text[: half - 1]}…{text[-half:]}"
