"""The sidecar's endpoint, for any WSGI application."""

from collections.abc import Callable, Iterable
from http import HTTPStatus
from typing import Any

from ._database import run
from ._endpoint import respond
from ._http import MAX_BODY_BYTES, Request, is_same_path
from ._service import Service


class Events:
    """Middleware that answers the sidecar at `path`, and passes other requests to `app`."""

    def __init__(self, app: Callable[..., Iterable[bytes]], service: Service[Any], path: str = "/events") -> None:
        self._app, self._service, self._path = app, service, path

    def __call__(self, environ: dict[str, Any], start_response: Callable[..., object]) -> Iterable[bytes]:
        if not is_same_path(environ.get("PATH_INFO", ""), self._path):
            return self._app(environ, start_response)
        return self._respond(environ, start_response)

    def _respond(self, environ: dict[str, Any], start_response: Callable[..., object]) -> Iterable[bytes]:
        headers = {name[5:].replace("_", "-").lower(): environ[name] for name in environ if name.startswith("HTTP_")}
        request = Request(environ["REQUEST_METHOD"], self._path, headers, _body(environ))
        response = run(respond(self._service, request, occupies_worker=True))
        start_response(f"{response.status} {HTTPStatus(response.status).phrase}", response.headers)
        return [response.body]


def _body(environ: dict[str, Any]) -> bytes:
    limit, length, body = MAX_BODY_BYTES + 1, environ.get("CONTENT_LENGTH", ""), bytearray()
    if not environ.get("wsgi.input_terminated"):
        limit = min(limit, int(length) if length.isdecimal() else 0)
    while len(body) < limit and (chunk := environ["wsgi.input"].read(min(limit - len(body), 1 << 16))):
        body += chunk
    return bytes(body)
