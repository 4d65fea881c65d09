"""Django. A handler runs in `atomic()`, and its transaction is the database connection."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import wraps
from typing import Any, TypeVar, cast

from asgiref.sync import async_to_sync, iscoroutinefunction
from django import views
from django.db import DEFAULT_DB_ALIAS, connections, transaction
from django.db.backends.base.base import BaseDatabaseWrapper
from django.http import HttpRequest, HttpResponse, RawPostDataException
from django.urls import Resolver404, resolve
from django.utils.deprecation import MiddlewareMixin

from ._database import run
from ._endpoint import respond
from ._errors import UsageError
from ._http import MAX_BODY_BYTES, Request, Response, buffer, form_body, is_same_path
from ._idempotency import Caller, run_once
from ._service import Service

View = TypeVar("View", bound=Callable[..., Any])


class Database:
    """For a Service. `using` is an alias in the setting DATABASES."""

    def __init__(self, using: str = DEFAULT_DB_ALIAS) -> None:
        self._using = using

    @contextmanager
    def transaction(self, outer: BaseDatabaseWrapper | None) -> Iterator[BaseDatabaseWrapper]:
        with transaction.atomic(self._using):
            yield connections[self._using]
            # with needs_rollback set, atomic() would roll back without an exception
            connections[self._using].validate_no_broken_transaction()

    def query(self, tx: BaseDatabaseWrapper, sql: str, *args: str | None) -> Any:
        with tx.cursor() as cursor:
            cursor.execute(sql, args)
            return cursor.fetchone()[0]

    def connection(self, tx: Any) -> object | None:
        # `tx` may be the proxy django.db.connection
        return tx.connection if getattr(tx, "alias", None) == self._using and not tx.get_autocommit() else None


def middleware(service: Service[Any], path: str = "/events") -> type[MiddlewareMixin]:
    """Returns the middleware that answers the sidecar. List it first in MIDDLEWARE, before the checks for browsers."""

    class Events(MiddlewareMixin):
        def __init__(self, get_response: Callable[..., Any]) -> None:
            super().__init__(get_response)
            _check_unused(path.strip("/"))

        def process_request(self, request: HttpRequest) -> HttpResponse | None:
            if not is_same_path(request.path_info, path):
                return None
            # unlike `body`, read() is not subject to DATA_UPLOAD_MAX_MEMORY_SIZE
            return _response(run(respond(service, _request(request, request.read(MAX_BODY_BYTES + 1)))))

    return Events


def _check_unused(path: str) -> None:
    for url in (f"/{path}", f"/{path}/"):
        with suppress(Resolver404):
            # a catch-all pattern does not count
            if resolve(url).route.strip("^/?$") == path:
                raise UsageError(f"the endpoint would hide the view at {url}; pass another path= to middleware()")


def _user(request: HttpRequest) -> Caller:
    return getattr(getattr(request, "user", None), "pk", None)


def _check_default_caller(request: HttpRequest, caller: Caller) -> None:
    """Raises if the client was authenticated as someone else, whose response other clients could then replay."""
    user = getattr(request, "user", None)
    has_user = user is not None and getattr(user, "is_authenticated", True)
    is_authenticated = has_user or getattr(request, "auth", None) is not None
    if _user(request) not in (caller, None) or (caller is None and is_authenticated):
        raise UsageError(
            "request.user.pk did not identify the client before the view ran; "
            "put @idempotent below the decorator that authenticates or on the view's method, or pass caller="
        )


def idempotent(
    service: Service[BaseDatabaseWrapper], *, caller: Callable[[HttpRequest], Caller] = _user
) -> Callable[[View], View]:
    """Runs a view in `atomic()`, once for each Idempotency-Key and caller. The default caller is `request.user`."""

    def decorate(view: View) -> View:
        blocking_view = async_to_sync(view) if iscoroutinefunction(view) else view

        @wraps(view)
        def wrapper(*args: Any, **kwargs: Any) -> Any:
            request = args[1] if isinstance(args[0], views.View) else args[0]
            content, identity = _request(request, _body(request)), caller(request)
            own: Any = None

            async def route(_: object) -> Response:
                nonlocal own
                own = blocking_view(*args, **kwargs)
                if caller is _user:
                    _check_default_caller(request, identity)
                if hasattr(request, "parser_context"):
                    # Django REST framework sets the renderer only after the view has returned
                    own = request.parser_context["view"].finalize_response(request, own)
                if hasattr(own, "render"):
                    own = own.render()
                body = bytes(buffer(bytearray(), own))
                if own.streaming:
                    own.streaming_content = [body]
                return Response(own.status_code, list(own.items()), body)

            other = run(run_once(service, content, identity, route))
            return _response(other) if other else own

        # wraps() copies the marks of an async class-based view
        wrapper.__dict__ = {
            name: value for name, value in vars(wrapper).items() if not name.startswith("_is_coroutine")
        }
        return cast("View", wrapper)

    return decorate


def _body(request: Any) -> bytes:
    is_rest = hasattr(request, "parser_context")
    if not ((is_rest or request.method == "POST") and request.content_type.startswith("multipart/form-data")):
        try:
            return bytes(request.body)
        except RawPostDataException:
            if not is_rest or request.FILES:
                raise
            # Django REST framework has parsed it, for a permission or a CSRF check
            return repr(request.data).encode()
    return form_body(request.POST.lists(), ((name, file) for name, files in request.FILES.lists() for file in files))


def _request(request: HttpRequest, body: bytes) -> Request:
    return Request(request.method or "", request.get_full_path(), request.headers, body)


def _response(response: Response) -> HttpResponse:
    return HttpResponse(response.body, status=response.status, headers=dict(response.headers))
