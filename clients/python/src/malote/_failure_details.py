"""An exception's message and stack, for a sidecar that asks for them."""

import json
import traceback

MEDIA_TYPE = "application/vnd.malote.failure+json"
# even with every character escaped, the body fits into the 64 KiB that the sidecar reads
_MAX_MESSAGE, _MAX_STACK = 2000, 8000


def encode(error: Exception) -> bytes:
    try:
        message, stack = str(error), "".join(traceback.format_exception(error))
    except Exception:
        message, stack = "(the exception cannot be printed)", "".join(traceback.format_tb(error.__traceback__))
    details = {"message": _shorten(message, _MAX_MESSAGE), "stack": _shorten(stack, _MAX_STACK)}
    return json.dumps(details, ensure_ascii=False).encode(errors="replace")


def _shorten(text: str, limit: int) -> str:
    half = limit // 2
    return text if len(text) <= limit else f"{text[: half - 1]}…{text[-half:]}"
