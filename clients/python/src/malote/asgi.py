"""The sidecar's endpoint and idempotent routes, for any ASGI application on asyncio."""

import asyncio
from collections import deque
from collections.abc import Awaitable, Callable, Coroutine, MutableMapping
from concurrent.futures import Future, ThreadPoolExecutor
from contextvars import copy_context
from typing import Any

from ._database import T, Tx, run
from ._endpoint import respond
from ._errors import UsageError
from ._http import MAX_BODY_BYTES, Request, Response, buffer, is_same_path, target
from ._idempotency import Caller, run_once
from ._service import BaseService, Service

Scope = MutableMapping[str, Any]
Event = MutableMapping[str, Any]
Receive = Callable[[], Awaitable[Event]]
Send = Callable[[Event], Awaitable[None]]
App = Callable[[Scope, Receive, Send], Awaitable[None]]

_MAX_THREADS = 64


class Events:
    """Middleware that answers the sidecar at `path`. Put it outside all other middleware."""

    def __init__(self, app: App, service: BaseService[Any], path: str = "/events") -> None:
        self._app, self._service, self._path = app, service, path
        self._threads = ThreadPoolExecutor(_MAX_THREADS, "malote-handler")

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        path = scope.get("path", "").removeprefix(scope.get("root_path", "").rstrip("/") + "/")
        if scope["type"] != "http" or not is_same_path(path, self._path):
            await self._app(scope, receive, send)
        elif request := await _Reader(scope, receive).request():
            work = respond(self._service, request)
            # a probe must not queue behind busy handlers
            await _send(send, await (_start(self._service, self._threads, work) if request.method == "POST" else work))


class Idempotency:
    """Middleware that commits the transaction of `idempotent` with the response. Put it inside all other middleware."""

    def __init__(self, app: App) -> None:
        self._app = app
        self._threads = ThreadPoolExecutor(_MAX_THREADS, "malote-request")

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] != "http":
            await self._app(scope, receive, send)
            return
        exchange = scope["malote.exchange"] = _Exchange(_Reader(scope, receive), send, self._threads)
        try:
            await self._app(scope, exchange.reader.receive, exchange.send)
        except _Answered:
            pass
        finally:
            await exchange.close()
        if exchange.replacement:
            await _send(send, exchange.replacement)


async def idempotent(service: BaseService[Tx], scope: Scope, caller: Caller = None) -> Tx:
    """Returns the route's transaction. For a repeated or invalid request it raises, and `Idempotency` responds."""
    exchange: _Exchange | None = scope.get("malote.exchange")
    if exchange is None:
        raise UsageError("an idempotent route needs malote.fastapi.mount(), or the middleware malote.asgi.Idempotency")
    return await exchange.begin(service, caller)


class _Answered(Exception):
    """Leaves a route that must not run."""


class _Reader:
    """Reads a request's body, which the application may also read before or afterwards."""

    def __init__(self, scope: Scope, receive: Receive) -> None:
        self._scope, self._receive = scope, receive
        self._unread: deque[Event] = deque()
        self._body, self._is_complete = bytearray(), False

    async def receive(self) -> Event:
        return self._unread.popleft() if self._unread else await self._read()

    async def _read(self) -> Event:
        event = await self._receive()
        if event["type"] == "http.request" and not self._is_complete:
            self._body += event.get("body", b"")
            self._is_complete = not event.get("more_body") or len(self._body) > MAX_BODY_BYTES
        return event

    async def request(self) -> Request | None:
        """Returns None if the client has disconnected."""
        while not self._is_complete:
            self._unread.append(await self._read())
            if self._unread[-1]["type"] == "http.disconnect":
                return None
        scope, headers = self._scope, dict[str, str]()
        for name, value in _headers(scope):
            headers[name] = f"{headers[name]}, {value}" if name in headers else value
        return Request(scope["method"], target(scope["path"], scope["query_string"]), headers, bytes(self._body))


class _Exchange:
    """Runs `run_once` beside a route: lends the route its transaction, and withholds the response until the commit."""

    def __init__(self, reader: _Reader, send: Send, threads: ThreadPoolExecutor) -> None:
        self.reader, self._send, self._threads = reader, send, threads
        self.replacement: Response | None = None
        self._transaction: asyncio.Future[Response | None] | None = None
        self._response: Future[Response] = Future()
        self._head: Event = {}
        self._body = bytearray()

    async def begin(self, service: BaseService[Tx], caller: Caller) -> Tx:
        if self._transaction:
            raise UsageError("idempotent() was used twice in one request; share one dependency")
        if (request := await self.reader.request()) is None:
            self.replacement = Response(400)
            raise _Answered
        lent: Future[Tx] = Future()

        async def route(tx: Tx) -> Response:
            lent.set_result(tx)
            return (
                self._response.result() if isinstance(service, Service) else await asyncio.wrap_future(self._response)
            )

        transaction = self._transaction = _start(service, self._threads, run_once(service, request, caller, route))
        outcomes: list[asyncio.Future[Any]] = [transaction, asyncio.wrap_future(lent)]
        await asyncio.wait(outcomes, return_when=asyncio.FIRST_COMPLETED)
        if lent.done():
            return lent.result()
        self._transaction = None
        self.replacement = transaction.result()
        raise _Answered

    async def send(self, event: Event) -> None:
        if self.replacement:
            return
        if self._transaction is None or event["type"] not in ("http.response.start", "http.response.body"):
            await self._send(event)
        elif event["type"] == "http.response.start":
            self._head, self._body = event, bytearray()
        else:
            buffer(self._body, [event.get("body", b"")])
            if not event.get("more_body"):
                # commit here, because background tasks run before the application returns
                response = Response(self._head["status"], _headers(self._head), bytes(self._body))
                self._response.set_result(response)
                await asyncio.shield(self._transaction)
                await _send(self._send, response)

    async def close(self) -> None:
        """Rolls back if the route has not responded."""
        if self._transaction:
            if not self._response.done():
                self._response.set_exception(UsageError("the route ended without a response"))
            await asyncio.shield(asyncio.gather(self._transaction, return_exceptions=True))


def _start(service: BaseService[Any], threads: ThreadPoolExecutor, work: Coroutine[Any, Any, T]) -> asyncio.Future[T]:
    if not isinstance(service, Service):
        return asyncio.ensure_future(work)
    # A transaction keeps its thread, so that its commit never queues behind requests that wait for its connection.
    context = copy_context()
    return asyncio.wrap_future(threads.submit(lambda: context.run(run, work)))


def _headers(source: Scope | Event) -> list[tuple[str, str]]:
    return [(name.decode("latin-1").lower(), value.decode("latin-1")) for name, value in source.get("headers", ())]


async def _send(send: Send, response: Response) -> None:
    headers = [(name.lower().encode("latin-1"), value.encode("latin-1")) for name, value in response.headers]
    await send({"type": "http.response.start", "status": response.status, "headers": headers})
    await send({"type": "http.response.body", "body": response.body})
