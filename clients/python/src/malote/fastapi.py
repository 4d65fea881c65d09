"""FastAPI: the sidecar's endpoint and idempotent routes."""

from collections.abc import Awaitable, Callable
from typing import Annotated, Any

from fastapi import Depends, FastAPI, Header, Request, routing
from starlette.middleware import Middleware

from . import asgi
from ._database import Tx
from ._http import check_unused
from ._idempotency import Caller
from ._service import BaseService


def mount(app: FastAPI, service: BaseService[Any], path: str = "/events") -> None:
    """Answers the sidecar at `path`, ahead of the middleware added so far, and enables `idempotent`."""

    def events(inner: asgi.App, /) -> asgi.App:
        # routes can be added until the application starts
        check_unused(path, _paths(app))
        return asgi.Events(inner, service, path)

    check_unused(path, _paths(app))
    app.add_middleware(events)
    # innermost, so that compression and CORS apply to each replay anew
    app.user_middleware.append(Middleware(asgi.Idempotency))


def _paths(app: FastAPI) -> list[str]:
    # older versions of FastAPI copy included routes into app.routes
    flatten: Any = getattr(routing, "iter_route_contexts", iter)
    return [route.path for route in flatten(app.routes) if getattr(route, "methods", None)]


async def _anonymous() -> None:
    return None


def idempotent(
    service: BaseService[Tx], *, caller: Callable[..., Caller | Awaitable[Caller]] = _anonymous
) -> Callable[..., Awaitable[Tx]]:
    """Returns a dependency that gives a route its transaction, once for each Idempotency-Key and caller.

    `caller` is a dependency too, so a repeated request is authenticated before it gets the stored response.
    """

    async def transaction(
        request: Request,
        identity: Annotated[Caller, Depends(caller)],
        # only for the OpenAPI document: the database validates the key
        idempotency_key: Annotated[
            str | None, Header(description="Required. A repeat gets the first response.")
        ] = None,
    ) -> Tx:
        return await asgi.idempotent(service, request.scope, identity)

    return transaction
