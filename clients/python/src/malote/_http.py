"""Requests and responses, independent of any framework."""

import hashlib
import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import quote_from_bytes

from ._errors import UsageError

MAX_BODY_BYTES = 8 << 20


@dataclass
class Request:
    method: str
    target: str
    headers: Mapping[str, str]
    """Found by their lowercase names."""
    body: bytes
    """May be truncated anywhere after MAX_BODY_BYTES."""


@dataclass
class Response:
    status: int
    headers: list[tuple[str, str]] = field(default_factory=list)
    body: bytes = b""
    is_failure: bool = False
    """Whether the route has failed, whatever the status says. Nothing then commits, and nothing is stored."""


def target(path: str, query: bytes) -> str:
    encoded = quote_from_bytes(path.encode(), "/:@!$&'()*+,;=")
    return f"{encoded}?{query.decode('latin-1')}" if query else encoded


def is_same_path(one: str, other: str) -> bool:
    return one.strip("/") == other.strip("/")


def check_unused(path: str, routes: Iterable[str]) -> None:
    for route in routes:
        if is_same_path(route, path):
            raise UsageError(f"the endpoint would hide the route {route}; pass another path= to mount()")


def form_body(fields: Iterable[tuple[str, object]], files: Iterable[tuple[str, Any]]) -> bytes:
    """Stands in for the body of a form, which a CSRF check may have consumed."""
    parts = list(fields)
    for name, file in files:
        digest = hashlib.sha256()
        while chunk := file.read(1 << 16):
            digest.update(chunk)
        file.seek(0)
        parts.append((name, digest.hexdigest()))
    return json.dumps(parts).encode() if parts else b""


def buffer(body: bytearray, chunks: Iterable[bytes]) -> bytearray:
    """Appends to the body of a response, which is sent only after the commit."""
    for chunk in chunks:
        body += chunk
        if len(body) > MAX_BODY_BYTES:
            raise UsageError("the response of an idempotent route is too large to store")
    return body
