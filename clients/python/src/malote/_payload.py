"""Reads a payload from the forms in which the sidecar sends it."""

import re
from base64 import b64decode
from dataclasses import dataclass

from ._errors import Reject

_TOKEN = re.compile(rb'"[^"\\]*(?:\\.[^"\\]*)*"|[][{}]')
_JSON_TYPE = re.compile(r"[^;]*[/+]json\s*(;|$)", re.IGNORECASE)


@dataclass(frozen=True, repr=False)
class Encoded:
    """The member `data_base64`."""

    text: str


def as_json(data: object) -> object:
    if isinstance(data, Encoded):
        raise Reject("the payload is not JSON; to receive its bytes, derive the message's class from malote.Bytes")
    return data


def as_bytes(data: object, content_type: str) -> bytes:
    if isinstance(data, bytes):
        return data
    if isinstance(data, Encoded):
        return b64decode(data.text)
    if isinstance(data, str) and not _JSON_TYPE.match(content_type):
        return data.encode()
    # a short binary record can pass for one, and the sidecar has dropped the bytes that look like white space
    raise Reject("the payload was read as a JSON scalar, so bytes may be lost; its producer must set a content type")


def json_texts(body: bytes, level: int) -> list[bytes | None]:
    """For each event at that depth of the body, the text of its `data` if that is an object or an array."""
    texts: list[bytes | None] = []
    depth, start, previous = 0, None, b""
    for token in _TOKEN.finditer(body):
        if token[0] in b"[{":
            if depth == level:
                start = token.start() if previous == b'"data"' else None
            depth += 1
            if depth == level:
                texts.append(None)
        elif token[0] in b"]}":
            depth -= 1
            if depth == level and start is not None:
                texts[-1] = body[start : token.end()]
        previous = token[0]
    return texts
