"""Reads a payload from the forms in which the sidecar sends it."""

from base64 import b64decode
from dataclasses import dataclass

from ._errors import Reject


@dataclass(frozen=True, repr=False)
class Encoded:
    """The member `data_base64`."""

    text: str


def as_json(data: object) -> object:
    if data == b"":  # an event without data
        return {}
    if isinstance(data, Encoded):
        raise Reject("the payload is not JSON; to receive its bytes, derive the message's class from malote.Bytes")
    return data


def as_bytes(data: object) -> bytes:
    if isinstance(data, Encoded):
        return b64decode(data.text)
    if isinstance(data, bytes):
        return data
    raise Reject("the sidecar did not send the payload as bytes; update its declaration file")
