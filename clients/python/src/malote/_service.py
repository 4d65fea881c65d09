"""A service: its handlers, its declaration and its outbox."""

import hashlib
import inspect
import json
import os
import warnings
from base64 import b64encode
from collections.abc import Awaitable, Callable, Coroutine, Mapping, Sequence
from datetime import datetime, timedelta
from typing import Any, Literal, TypedDict, Unpack, cast, overload
from uuid import UUID

from pydantic import BaseModel

from . import _record_headers, _times, _tracing
from ._attempts import Attempts
from ._command import Command
from ._database import Adapter, AsyncAdapter, BareConnection, Blocking, run, sqlstate
from ._errors import NoHandler, NotFound, UnknownSignal, UsageError
from ._fast_path import HeldEvents
from ._handler import Handler, Incoming, Pending, current, must_await, route_connections
from ._message import (
    Bytes,
    Message,
    encode,
    encode_for_saga,
    key_of,
    note_handled,
    require_json,
    routing,
    schema,
    warn_of_risks,
    without_defaults,
)
from ._retries import warn_of_retry
from ._signature import parse_secrets
from ._transaction import run_transaction
from .saga._builder import Saga
from .saga._functions import Function
from .saga._instances import AsyncSagas, Sagas
from .saga._registration import register
from .saga._states import saga_states
from .saga._versions import Versions

ReplyOutcome = Literal["sent", "duplicate", "compensated"]

_OUTSIDE_ROUTE = (
    "this is not the idempotent route's transaction, so its messages do not commit with the response; "
    "use the route's tx, or pass your session to idempotent() as session="
)

# A delay counts from the database's clock, which also decides when a message is due.
_DUE_AT = "coalesce(%s::text::timestamptz, clock_timestamp() + %s::text::interval)"
_OPTIONS = f"""topic => %s::text,
    headers => coalesce(%s::text, '{{}}')::json, due_at => {_DUE_AT}, id => %s::text"""
_PUBLISH = f"SELECT malote.publish(%s::text, %s::text, %s::text, {_OPTIONS})::text"
_PUBLISH_BYTES = f"SELECT malote.publish(%s::text, decode(%s::text, 'base64'), %s::text, {_OPTIONS})::text"
_PUBLISH_FOR = f"""SELECT malote.publish_for(%s::text::int, %s::text, %s::text, %s::text, %s::text, %s::text::json,
    {_DUE_AT}, %s::text)::text"""
_PUBLISH_BYTES_FOR = f"""SELECT malote.publish_for(%s::text::int, %s::text, decode(%s::text, 'base64'), %s::text,
    %s::text, %s::text::json, {_DUE_AT}, %s::text)::text"""


class HandlerOptions(TypedDict, total=False):
    emits: Sequence[type[Message]]
    """The types that the handler may publish."""
    cannot_fail: bool
    """The handler needs no failure event."""
    start: Literal["earliest", "now"] | datetime
    """Where a new subscription starts. Defaults to "earliest"."""
    projection: str
    """The projection that the handler maintains, which `malote consumer rebuild` may rebuild."""


class EffectOptions(HandlerOptions, total=False):
    done: type[Message]
    refused: type[Message]


class PublishOptions(TypedDict, total=False):
    id: str | UUID
    """The ID of something that may arrive twice, such as a webhook. A repeat publishes nothing."""
    headers: Mapping[str, str]
    """CloudEvents attributes, such as correlationid."""
    record_headers: Mapping[str, str]
    """Headers of the Kafka record, under their exact names, such as tenant-id. The database refuses a reserved name."""


class BaseService[Tx]:
    def __init__(
        self,
        name: str,
        database: AsyncAdapter[Tx],
        *,
        secrets: str | None = None,
        verify_signatures: bool = True,
        batch: int | None = None,
    ) -> None:
        """`secrets` defaults to the environment variable MALOTE_WEBHOOK_SECRETS. `batch` is the default for `on`."""
        if batch is not None and batch < 1:
            raise UsageError("batch must be positive")
        self.name = name
        self._batch = batch
        self._database = database
        secrets = os.environ.get("MALOTE_WEBHOOK_SECRETS", "") if secrets is None else secrets
        self._secrets = parse_secrets(secrets) if verify_signatures else None
        self._attempts = Attempts(name)
        self._handlers: dict[str, Handler] = {}
        self._emitted: dict[str, tuple[type[Message], dict[str, Any]]] = {}
        self._sagas: dict[tuple[str, int], dict[str, Any]] = {}
        self._versions: dict[str, Versions] = {}
        self._own_handlers: dict[tuple[str, str], Handler] = {}
        """By type and version, for the versions of sagas that run their own functions."""
        self._warned: set[tuple[str, int]] = set()
        self._serialized: tuple[bytes, str] | None = None

    def emits(
        self,
        *models: type[Message],
        terminal: bool = False,
        must_lead_to: Sequence[type[Message] | str] = (),
        within: timedelta | None = None,
    ) -> None:
        """Declares types that the service publishes. A terminal type needs no consumer.

        With `must_lead_to` and `within`, a flow is reported unless one of those types follows in that time.

        The service must consume or emit each of those outcomes, and can declare only one set of outcomes for a type. A
        flow stays open while the event that would end it is parked or is a dead letter. If an event's message key is
        over 1,024 bytes, malote opens no flow, and so does not report a missing outcome.
        """
        if bool(must_lead_to) != bool(within):
            raise UsageError("must_lead_to and within must be given together")
        types = [outcome if isinstance(outcome, str) else routing(outcome).type for outcome in must_lead_to]
        outcomes = within and {"types": types, "within": _times.duration(within)}
        for model in models:
            known, entry = self._emitted.setdefault(routing(model).type, (model, {}))
            if known is not model:
                raise UsageError(f"{known.__name__} and {model.__name__} have the same type")
            written = entry.get("schema") or schema(model, "serialization")
            warn_of_risks(model)
            entry.update(_entry(model, schema=written, terminal=terminal, must_lead_to=outcomes))
        self._serialized = None

    def on[M: Message, R](
        self, model: type[M], *, batch: int | None = None, **options: Unpack[HandlerOptions]
    ) -> Callable[[Callable[[M, Tx], R]], Callable[[M, Tx], R]]:
        """Registers `handler(event, tx)`. With `batch`, up to that many events share a transaction.

        A type has one handler. To give a handler several types, stack the decorators.

        The attempt fails if the handler commits, rolls back, or swallows a SQL error without a savepoint. Never send
        COMMIT or ROLLBACK as SQL: the handler's later statements then fail, except for those in the same string. After
        SET LOCAL ROLE, restore the role before you publish or return, or give that role malote's grants.

        The logger `malote` gets an exception's traceback, and the sidecar only the name of its class. A database error
        is logged with its class, SQLSTATE, constraint and stack, but without values.

        In a batch, the handler is called for each event, and the calls share `now()` and SET LOCAL settings, such as
        those for row-level security. A SQLAlchemy session is flushed and emptied after each event. If the batch fails
        or waits for a lock, its events are delivered singly. `batch=1` exempts a handler from the service's default.

        To continue after a SQL error, put the statement in a savepoint, with `tx.transaction()`, `tx.begin_nested()` or
        `atomic()`. The attempt also fails if the handler forgets to await a statement.

        If a handler reports its success to another service with an event, `malote check` expects a second event that
        reports failure. If the handler needs no failure event, pass `cannot_fail=True`.
        """
        return lambda function: self._register(
            model, function, batch=self._batch if batch is None else batch, **options
        )

    @overload
    def answer[C: Command, R](self, model: type[C]) -> Callable[[Callable[[C, Tx], R]], Callable[[C, Tx], R]]: ...  # type: ignore[overload-overlap]

    @overload
    def answer[M: Message, Reply: Message | Pending | Awaitable[Message | Pending]](
        self, model: type[M], *, done: type[Message] | None = None, refused: type[Message] | None = None
    ) -> Callable[[Callable[[M, Tx], Reply]], Callable[[M, Tx], Reply]]: ...

    def answer[M: Message](
        self, model: type[M], *, done: type[Message] | None = None, refused: type[Message] | None = None
    ) -> Any:
        """Registers `handler(command, tx)` for a saga's command. It returns the result or the reply, or `Pending`.

        `done` and `refused` default to those of the command's class.

        If the handler raises `Refuse`, its writes roll back. If it returns a reply, even a refusal, they commit.

        For reply classes of your own, use a `Message` with `done` and `refused`, and return the reply. Replies have the
        command's key. If a reply has the command's key field, `send_reply` refuses another value in it.
        """
        if not (done or routing(model).done):
            raise UsageError(f"{model.__name__} needs done=..., here or on its class")
        done, refused = done or routing(model).done, refused or routing(model).refused
        return lambda function: self._register(model, function, done=done, refused=refused)

    @overload
    def effect[M: Message, T, R](
        self, model: type[M], call: Callable[[M, str], Awaitable[T]], **options: Unpack[EffectOptions]
    ) -> Callable[[Callable[[M, T, Tx], R]], Callable[[M, T, Tx], R]]: ...

    @overload
    def effect[M: Message, T, R](
        self, model: type[M], call: Callable[[M, str], T], **options: Unpack[EffectOptions]
    ) -> Callable[[Callable[[M, T, Tx], R]], Callable[[M, T, Tx], R]]: ...

    def effect[M: Message](
        self, model: type[M], call: Callable[[M, str], Any], **options: Unpack[EffectOptions]
    ) -> Any:
        """Registers `record(message, result, tx)` for the result of `call(message, idempotency_key)`.

        `call` runs before the transaction, and may run again with the same key. With `done`, the message is a command.

        For a command, `record` answers as a handler of `answer` does, and either function can raise `Refuse`.
        """
        replies = without_defaults(done=routing(model).done, refused=routing(model).refused)
        return lambda function: self._register(model, function, call, **{**replies, **options})

    def declaration(self) -> dict[str, Any]:
        """Returns the content of NAME.malote.json, without the nested fields and undos of sagas."""
        return dict(json.loads(self._declaration_and_digest()[0]))

    def _declaration_and_digest(self) -> tuple[bytes, str]:
        if self._serialized is None:
            handlers = [handler for _, handler in sorted(self._handlers.items())]
            # only now are all versions known, whatever their order
            for versions in self._versions.values():
                versions.warn_of_unused_functions(self._warned)
            options = {name: versions.options() for name, versions in sorted(self._versions.items())}
            declaration = without_defaults(
                service=self.name,
                consumes=[handler.declaration for handler in handlers if not handler.replies],
                emits=[entry for _, (_, entry) in sorted(self._emitted.items())],
                answers=[handler.declaration for handler in handlers if handler.replies],
                sagas=[document for _, document in sorted(self._sagas.items())],
                saga_options=without_defaults(**options),
            )
            body = json.dumps(declaration, indent=2).encode() + b"\n"
            self._serialized = body, hashlib.sha256(body).hexdigest()
        return self._serialized

    def _declaration_with_states(self) -> bytes:
        states = saga_states(saga for _, versions in sorted(self._versions.items()) for saga in versions.sagas)
        return json.dumps(self.declaration() | without_defaults(saga_states=states), indent=2).encode() + b"\n"

    def _register[R](
        self,
        model: type[Message],
        function: Callable[..., R],
        call: Callable[..., Any] | None = None,
        *,
        done: type[Message] | None = None,
        refused: type[Message] | None = None,
        emits: Sequence[type[Message]] = (),
        step: Function | None = None,
        **options: object,
    ) -> Callable[..., R]:
        name = routing(model).type
        if name in self._handlers:
            raise UsageError(f"{name} already has a handler")
        if isinstance(self._database, Blocking) and any(map(inspect.iscoroutinefunction, (function, call))):
            raise UsageError(f"the handler of {name} is async, so it needs an AsyncService")
        if refused and (not done or routing(done).topic != routing(refused).topic):
            raise UsageError(f"{name}: refused needs done, and both replies need the same topic")
        if done and issubclass(model, Command) and (done, refused) != (routing(model).done, routing(model).refused):
            raise UsageError(f"{name} is a Command, whose replies are derived; remove done and refused")
        if unknown := options.keys() - (() if done else ("cannot_fail", "start", "projection", "batch")):
            raise UsageError(f"the handler of {name} cannot have the option {min(unknown)}")
        if isinstance(start := options.get("start"), datetime):
            options["start"] = _times.timestamp(start)
        if not done:
            options["emits"] = [routing(emitted).type for emitted in emits]
            options["bytes"] = issubclass(model, Bytes)
        else:
            reply = routing(done)
            options = {"done": reply.type, "refused": refused and routing(refused).type, "reply_topic": reply.topic}
        replies = tuple(filter(None, (done, refused)))
        for exchanged in (model, *replies) if replies else ():
            require_json(exchanged)
        self.emits(*emits, *replies)
        entry = _entry(model, schema=schema(model, "validation"), **options, transactional=step and done and not call)
        note_handled(model)
        if not step or step.takes_transaction:
            warn_of_retry(function, name)
        self._handlers[name] = Handler(model, function, call, replies, entry, step)
        return function

    def _handler(self, name: str, attributes: Mapping[str, str] = {}) -> Handler:
        if own := self._own_handlers.get((name, attributes.get("malotesagaversion", ""))):
            return own
        if name not in self._handlers:
            raise NoHandler(f"{self.name} has no handler for {name!r}; check that the handler's module is imported")
        return self._handlers[name]

    def _model(self, name: str) -> type[Message]:
        if name not in self._emitted:
            raise UsageError(f"{self.name} does not declare {name}; pass its class to emits")
        return self._emitted[name][0]

    async def _check_transaction(self, tx: Tx, *, writes: bool = True) -> Incoming | None:
        """Returns the event that is being handled in `tx`, if any."""
        connection, event = await self._database.connection(tx), current.get()
        if connection is None:
            raise UsageError(
                f"expected a transaction, but this {type(tx).__name__} is not one, or is in autocommit mode; "
                "pass an open transaction (in Django, call this inside atomic(), and not in on_commit)"
            )
        if event is None or event.connection is None:
            route = route_connections.get({}).get(self.name)
            if writes and route is not None and route is not connection:
                warnings.warn(_OUTSIDE_ROUTE, stacklevel=1)
            return None
        if event.connection is not connection:
            raise UsageError("a handler must use the transaction that it was given")
        return event

    async def _publish(
        self,
        tx: Any,
        message: Message,
        when: datetime | timedelta | None,
        id: str | UUID | None = None,
        headers: Mapping[str, str] = {},
        record_headers: Mapping[str, str] = {},
    ) -> UUID:
        route = routing(type(message))
        if self._model(route.type) is not type(message):
            raise UsageError(f"{self.name} declares {route.type} with another class than {type(message).__name__}")
        event = await self._check_transaction(tx)
        # in a handler, the database knows the source and the sidecar's trace
        own = _tracing.headers(only_recorded=True) if event else {"source": self.name, **_tracing.headers()}
        if isinstance(message, Bytes):
            if not message.content_type.strip():
                raise UsageError(f"{type(message).__name__} needs a content_type, such as application/octet-stream")
            headers = {**headers, "datacontenttype": message.content_type}
            sql, in_batch, payload = _PUBLISH_BYTES, _PUBLISH_BYTES_FOR, b64encode(message.data).decode()
        else:
            sql, in_batch, payload = _PUBLISH, _PUBLISH_FOR, encode(message)
        members: dict[str, object] = {**own, **headers}
        if record_headers:
            members[_record_headers.MEMBER] = dict(record_headers)
        attributes = json.dumps(members) if members else None
        args = (route.type, payload, key_of(message), route.topic, attributes, *_times.due(when))
        held: HeldEvents | None = getattr(tx, "_malote_held", None)
        is_plain = when is None and id is None
        if held and is_plain and event and event.position and (derived := held.add(event.position, *args[:5])):
            return derived
        call = (in_batch, str(event.position)) if event and event.position else (sql,)
        return UUID(await self._database.query(tx, *call, *args, None if id is None else str(id)))

    async def _cancel(self, tx: Tx, id: UUID | str) -> bool:
        await self._check_transaction(tx)
        return await self._database.query(tx, "SELECT malote.cancel(%s::text::uuid)::text", str(id)) == "true"

    async def _send_reply(self, tx: Tx, reference: str, reply: Message) -> ReplyOutcome:
        route = routing(type(reply))
        args = reference, route.type, encode_for_saga(reply), route.topic
        return cast("ReplyOutcome", await self._call(tx, "send_reply(%s, %s, %s, %s, %s)", *args))

    async def _call(self, tx: Tx, function: str, *args: str | None) -> str | None:
        """Calls an SQL function whose first argument is the service."""
        await self._check_transaction(tx, writes=not function.startswith("read_"))
        sql = f"SELECT malote.{function.replace('%s', '%s::text')}::text"
        try:
            return await self._database.query(tx, sql, self.name, *args)
        except Exception as error:
            if sqlstate(error) == "P0002":
                # SQLAlchemy's further lines quote the payload
                raise NotFound(str(error).partition("\n")[0]) from None
            if sqlstate(error) == "22023" and " never waits for " in str(error):
                raise UnknownSignal(str(error).partition("\n")[0]) from None
            raise


class Service[Tx](BaseService[Tx]):
    """A service on a blocking driver. Under ASGI, its handlers run in threads.

    The endpoint answers 401 unless a request is signed with one of `secrets`. `verify_signatures=False` accepts
    unsigned requests.

    Handlers use at most three quarters of the pool, and together with idempotent routes all but one connection. Further
    ones wait without a connection, for up to the pool's timeout. With five connections or more, a backlog therefore
    always leaves one to idempotent routes.

    Nothing interrupts a handler when the sidecar times out or the server cancels its request. Until the handler
    returns, this process defers other attempts at its event. If such handlers hold the handlers' whole share of the
    pool, or all 64 threads under ASGI, the endpoint answers 503. malote cannot count the threads of a WSGI server.

    A `tx` cannot be used after its transaction has ended, unless it belongs to the application: a scoped or shared
    session, or Django's connection.

    `batch` is the default batch size of the service's event handlers.
    """

    def __init__(
        self,
        name: str,
        database: Adapter[Tx],
        *,
        secrets: str | None = None,
        verify_signatures: bool = True,
        batch: int | None = None,
    ) -> None:
        """`secrets` defaults to the environment variable MALOTE_WEBHOOK_SECRETS. `batch` is the default for `on`."""
        if inspect.iscoroutinefunction(database.query):
            raise UsageError("an AsyncDatabase needs an AsyncService")
        super().__init__(name, Blocking(database), secrets=secrets, verify_signatures=verify_signatures, batch=batch)

    def transaction[R](self, function: Callable[[Tx], R]) -> R:
        """Runs `function(tx)` in a new transaction, and returns its result after the commit."""
        return cast("R", run(run_transaction(self._database, function)))

    def publish(self, tx: Tx | BareConnection, message: Message, **options: Unpack[PublishOptions]) -> UUID:
        """Publishes the message if `tx` commits, and returns its ID. A repeated `id` publishes nothing.

        Raises UsageError for an undeclared type, a pool, an engine, autocommit, or a transaction other than the running
        handler's. It also works in a Django signal, in SQLAlchemy's flush hooks, and on SQLAlchemy's `Connection`.

        The payload is read back, so validators run again. A value that would arrive changed or be rejected is refused:
        infinity, a masked secret, a subclass with further fields, the wrong member of a union, or an invalid
        assignment. A class with its own validators, serializers or aliases may be meant only for writing. Unless this
        process also handles that class, it gets a warning instead, except for infinity and secrets. So does a subclass
        whose further fields are dropped.
        """
        return run(self._publish(tx, message, None, **options))

    def schedule(
        self, tx: Tx | BareConnection, message: Message, when: datetime | timedelta, **options: Unpack[PublishOptions]
    ) -> UUID:
        """Publishes the message at a time or after a delay, and returns the ID for `cancel`.

        A datetime must be aware. The rules of `publish` apply.
        """
        return run(self._publish(tx, message, when, **options))

    def cancel(self, tx: Tx, id: UUID | str) -> bool:
        """Cancels a scheduled message. Returns False if it has fired or is unknown."""
        return run(self._cancel(tx, id))

    def send_reply(self, tx: Tx, reference: str, reply: Message) -> ReplyOutcome:
        """Answers a pending command if `tx` commits. Raises NotFound for an unknown reference.

        For a command such as `BookCourier`, the reply is `BookCourier.done()` or `BookCourier.refused(reason)`. For a
        function step, use the same methods of `saga.messages(STEP)`.
        """
        return run(self._send_reply(tx, reference, reply))

    def saga[S: BaseModel](
        self, saga: Saga[S], *, own_functions: bool = False, batch: int | None = None
    ) -> Sagas[Tx, S]:
        """Declares a saga for the sidecar to coordinate, and returns the access to its instances.

        With `own_functions`, this version's instances run its functions instead of those of the highest version.
        With `batch`, a transactional step of up to that many instances shares a transaction under a backlog.

        By default, an instance runs the function of the highest registered version that has its step. A lower version
        whose functions have other code gets one warning, when the declaration is first requested. `own_functions`
        covers steps, undos, conditions and the end function, with their own types. A later version may then drop an
        undo, but a step needs a new name to become an effect, or the reverse.

        The service's default `batch` does not apply to steps.
        """
        return Sagas(self, register(self, saga, own_functions, batch))


class AsyncService[Tx](BaseService[Tx]):
    """A service on an asyncio driver.

    It has the methods and rules of `Service`, takes `async def` handlers, and needs ASGI.

    A handler or step fails if it does not await a statement, or a function that takes `tx` or an object that holds it.
    An effect fails if it drops any coroutine but `asyncio.sleep`. To notice that, malote wraps
    `warnings._warn_unawaited_coroutine`.

    A `def` effect runs in a thread of its own. If it needs the event loop, it gets a warning, and is called again on
    the loop.
    """

    def transaction[R](self, function: Callable[[Tx], Awaitable[R]]) -> Coroutine[Any, Any, R]:
        """Runs `function(tx)` in a new transaction, and returns its result after the commit."""
        return must_await(run_transaction(self._database, function))

    def publish(
        self, tx: Tx | BareConnection, message: Message, **options: Unpack[PublishOptions]
    ) -> Coroutine[Any, Any, UUID]:
        """Publishes the message if `tx` commits, and returns its ID. A repeated `id` publishes nothing.

        The rules of `Service.publish` apply. SQLAlchemy's flush hooks are synchronous, so wrap the call there in
        `sqlalchemy.util.await_only`.
        """
        return must_await(self._publish(tx, message, None, **options))

    def schedule(
        self, tx: Tx | BareConnection, message: Message, when: datetime | timedelta, **options: Unpack[PublishOptions]
    ) -> Coroutine[Any, Any, UUID]:
        """Publishes the message at a time or after a delay, and returns the ID for `cancel`."""
        return must_await(self._publish(tx, message, when, **options))

    def cancel(self, tx: Tx, id: UUID | str) -> Coroutine[Any, Any, bool]:
        """Cancels a scheduled message. Returns False if it has fired or is unknown."""
        return must_await(self._cancel(tx, id))

    def send_reply(self, tx: Tx, reference: str, reply: Message) -> Coroutine[Any, Any, ReplyOutcome]:
        """Answers a pending command if `tx` commits. Raises NotFound for an unknown reference."""
        return must_await(self._send_reply(tx, reference, reply))

    def saga[S: BaseModel](
        self, saga: Saga[S], *, own_functions: bool = False, batch: int | None = None
    ) -> AsyncSagas[Tx, S]:
        """Declares a saga for the sidecar to coordinate, and returns the access to its instances.

        With `own_functions`, this version's instances run its functions instead of those of the highest version.
        With `batch`, a transactional step of up to that many instances shares a transaction under a backlog.
        """
        return AsyncSagas(self, register(self, saga, own_functions, batch))


def _entry(model: type[Message], **members: object) -> dict[str, Any]:
    route = routing(model)
    entry = without_defaults(type=route.type, topic=route.topic, keyed_by=route.keyed_by, **members)
    # `malote check` refuses a missing schema, but not an empty one
    return {**entry, "schema": {}} if issubclass(model, Bytes) else entry
