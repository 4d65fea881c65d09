"""Flask: the sidecar's endpoint and idempotent views."""

from collections.abc import Callable, Iterable
from functools import cache, wraps
from typing import Any, Concatenate, ParamSpec

import flask
from flask.typing import ResponseReturnValue
from werkzeug.exceptions import HTTPException

from . import wsgi
from ._database import Tx, run
from ._http import MAX_BODY_BYTES, Request, Response, buffer, check_unused, form_body, target
from ._idempotency import Caller, run_once
from ._service import Service

P = ParamSpec("P")


def mount(app: flask.Flask, service: Service[Any], path: str = "/events") -> None:
    """Answers the sidecar at `path`, in an application context and before any request hook."""

    def check() -> None:
        check_unused(path, (rule.rule for rule in app.url_map.iter_rules()))

    check()
    # views can be added until the first request
    check_once = cache(check)

    class Events(wsgi.Events):
        def _respond(self, environ: dict[str, Any], start_response: Callable[..., object]) -> Iterable[bytes]:
            check_once()
            with app.app_context():
                return super()._respond(environ, start_response)

    app.wsgi_app = Events(app.wsgi_app, service, path)  # type: ignore[method-assign]


def idempotent(
    service: Service[Tx], *, caller: Callable[[], Caller] = lambda: None
) -> Callable[[Callable[Concatenate[Tx, P], ResponseReturnValue]], Callable[P, flask.Response]]:
    """Runs a view once for each Idempotency-Key and caller. The view's first argument is its transaction."""

    def decorate(view: Callable[Concatenate[Tx, P], ResponseReturnValue]) -> Callable[P, flask.Response]:
        @wraps(view)
        def wrapper(*args: P.args, **kwargs: P.kwargs) -> flask.Response:
            own = flask.Response()

            async def route(tx: Tx) -> Response:
                nonlocal own
                try:
                    own = flask.make_response(view(tx, *args, **kwargs))
                except HTTPException as aborted:
                    own = flask.make_response(flask.current_app.handle_user_exception(aborted))
                own.set_data(bytes(buffer(bytearray(), own.iter_encoded())))
                return Response(own.status_code, list(own.headers), own.get_data())

            other = run(run_once(service, _request(flask.request), caller(), route))
            return flask.Response(other.body, other.status, other.headers) if other else own

        return wrapper

    return decorate


def _request(request: flask.Request) -> Request:
    request.max_content_length = request.max_content_length or MAX_BODY_BYTES + 1
    is_multipart = request.mimetype == "multipart/form-data"
    body = _form(request) if is_multipart else request.get_data() or _form(request)
    headers = {name.lower(): value for name, value in request.headers}
    return Request(request.method, target(request.root_path + request.path, request.query_string), headers, body)


def _form(request: flask.Request) -> bytes:
    return form_body(request.form.lists(), ((name, file.stream) for name, file in request.files.items(multi=True)))
