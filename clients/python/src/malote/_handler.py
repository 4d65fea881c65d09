"""Runs a handler in its transaction."""

import inspect
import json
import logging
import time
from collections.abc import Awaitable, Callable, Coroutine, Iterator, Mapping, Sequence
from contextlib import contextmanager, nullcontext
from contextvars import ContextVar
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, NamedTuple

from . import _tracing
from ._attempts import Attempt
from ._command import Command, refusal, values_of
from ._database import AsyncAdapter, Blocking, finish, hooks_of, sqlstate, transact
from ._dropped import watching
from ._errors import Refuse, UsageError
from ._fast_path import HeldEvents, Opening
from ._isolation import isolated
from ._locks import give_way_if_timed_out, giving_way
from ._message import Bytes, Message, decode, encode_for_saga, routing
from ._offloading import call_effect
from ._payload import as_bytes, as_json
from ._pending import Deferral, reply_keys
from ._slots import capacity_of, take_slot
from ._validated import Validated

if TYPE_CHECKING:
    from .saga._functions import Function

# CASE fixes the order of the calls
_REPLY_AND_FINISH = """SELECT CASE WHEN malote.reply(%s::text, %s::text, NULL::text, %s::text) IS NOT NULL
    THEN malote.finish_handler()::text END"""
_FINISH_WITH_REPLIES = "SELECT malote.finish_with_replies(%s::text::json)::text"
_RECORD_PENDING = "SELECT malote.record_pending(%s::text, %s::text, %s::text, %s::text)::text"
_REPLY_LATE = "SELECT malote.reply_late(%s::text, %s::text, %s::text, %s::text)::text"

logger = logging.getLogger("malote")


class RefusalWithheld(Exception):
    """The database takes no refusal of an effect while an earlier attempt may still succeed."""


class NeedsOwnTransaction(Exception):
    """A member of a batch has refused or deferred its reply. The sidecar sends the members singly."""


@dataclass(frozen=True)
class Delivery:
    """The envelope of a message."""

    id: str
    type: str
    key: str
    attributes: Mapping[str, str]
    """All CloudEvents attributes, such as source, time, correlationid and the publisher's headers."""
    record_headers: Mapping[str, str] = field(default_factory=dict)
    """The Kafka record's own headers, such as tenant-id. Events that the handler publishes do not inherit them."""


@dataclass
class Incoming:
    delivery: Delivery
    data: object
    token: str | None
    trace: Mapping[str, str]
    idempotency_key: str = ""
    position: int | None = None
    """Its place in a batch, from 1."""
    connection: object | None = None
    """Set while its handler runs."""
    calls: list[Coroutine[Any, Any, object]] = field(default_factory=list)
    """The statements and calls of the service that its handler has to await."""
    queued: float = 0
    """The seconds for which it waited for a slot in the pool."""
    attempt: Attempt | None = None
    """Set on the first event of a sidecar's request, and of each later step of its run."""
    followers: list[Incoming] = field(default_factory=list)
    """The later steps of its run."""


current: ContextVar[Incoming | None] = ContextVar("malote", default=None)
route_calls: ContextVar[list[Coroutine[Any, Any, object]]] = ContextVar("malote.route_calls")
route_connections: ContextVar[dict[str, object]] = ContextVar("malote.route_connections")
"""The connection of the running idempotent route, by service; None if it stores no response, as for GET.

A request's tasks and threads share the dictionary.
"""


def delivery() -> Delivery:
    """Returns the envelope of the message that is being handled."""
    if (incoming := current.get()) is None:
        raise UsageError("delivery() was called outside a handler")
    return incoming.delivery


def must_await[T](call: Coroutine[Any, Any, T]) -> Coroutine[Any, Any, T]:
    if (event := current.get()) and event.connection is not None:
        event.calls.append(call)
    elif (calls := route_calls.get(None)) is not None:
        # a task can outlive its request, so the list must not grow
        calls[:] = [*filter(is_unstarted, calls), call]
    return call


def is_unstarted(call: Coroutine[Any, Any, object]) -> bool:
    return inspect.getcoroutinestate(call) == inspect.CORO_CREATED


@dataclass(frozen=True)
class Pending:
    """A command's handler returns it to commit without a reply. `send_reply` answers later, by the reference.

    The reference has 1 to 255 bytes, and must be unique among the service's pending operations. A compensation can
    return `Pending` too, if the provider's work cannot be cancelled yet.
    """

    reference: str


class _Input(NamedTuple):
    arguments: list[Any]
    before: list[Any]
    """For a saga's function, a copy of the arguments."""
    validated: Validated | None


@dataclass(frozen=True)
class Handler:
    model: type[Message]
    function: Callable[..., Any]
    call: Callable[..., Any] | None
    replies: tuple[type[Message], ...]
    declaration: dict[str, Any]
    step: Function | None = None
    deferral: Deferral = field(default_factory=Deferral)
    opening: Opening = field(default_factory=Opening)

    async def handle[Tx](self, database: AsyncAdapter[Tx], events: Sequence[Incoming], outer: Tx | None = None) -> bool:
        """Returns whether the events were admitted."""
        try:
            with hooks_of(database)._keeping_tenant():
                return await self._run(database, events, outer)
        except Refuse as refuse:
            if self.step and not self.step.is_step:
                raise UsageError(f"{self.step.type} raised Refuse, but {self.step.kind} cannot refuse") from None
            if not (self.step or self._is_derived):
                raise UsageError(
                    f"the handler of {self.model.__name__} raised Refuse, which only answers a Command or a function "
                    f"step; {'return a reply' if self.replies else 'raise Reject'} instead"
                ) from None
            if events[0].position:
                raise NeedsOwnTransaction from None
            reply = refusal(self.model, str(refuse))

        # A refused step is not compensated, so its writes have rolled back, and the admission with them.
        async def work(tx: Tx) -> bool:
            if await self.opening.admit(database, tx, [events[0].token], False, True) is None:
                return False
            await self._reply(database, tx, reply, encode_for_saga(reply))
            return True

        return await _transact(database, events, outer, work)

    @property
    def _is_derived(self) -> bool:
        return bool(self.replies) and issubclass(self.model, Command)

    @property
    def _is_function_effect(self) -> bool:
        return bool(self.step and self.call)

    async def _run[Tx](self, database: AsyncAdapter[Tx], events: Sequence[Incoming], outer: Tx | None) -> bool:
        first = events[0]
        step = self.step
        if first.position and (self.call or (self.replies and not step)):
            raise UsageError("commands and effects cannot be handled in batches")
        inputs = [self._read(event) for event in events]
        results = []
        if self.call:
            keys = [first.idempotency_key, *(self.step.further_keys(first.delivery.attributes) if self.step else ())]
            with _handling(first):
                results.append(await _invoke(database, first, self.call, *inputs[0].arguments, *keys))

        async def work(tx: Tx) -> bool:
            tokens = [event.token for event in events]
            admissions = await self.opening.admit(database, tx, tokens, bool(first.position), bool(self.replies))
            if admissions is None:
                return False
            held = None
            if len(admissions) > 1 and self.opening.may_hold and hasattr(tx, "_malote_held"):
                held = tx._malote_held = HeldEvents(database, admissions, self.opening)
            replies = []
            for event, (arguments, before, validated) in zip(events, inputs, strict=True):
                # A lone event keeps its tenant until the commit.
                tenant = hooks_of(database)._keeping_tenant() if event.position else nullcontext()
                with _handling(event, await database.connection(tx)), tenant:
                    hooks_of(database)._hand_over(tx)
                    given = tx if not step or step.takes_transaction else None
                    call = _invoke(database, event, self.function, *arguments, *results, tx=given)
                    if event.position:
                        call = _as_member(database, tx, call)
                    reply = await (isolated(call) if step and event.position else call)
                give_way_if_timed_out()
                reply = self._as_reply(reply, before, arguments, validated)
                if type(reply) in self.replies:
                    payload = self._encode(reply, before, validated)
                    if not event.position:
                        await self._reply(database, tx, reply, payload)
                        return True
                    replies.append([routing(type(reply)).type, payload, routing(type(reply)).topic])
                elif event.position and self.replies:
                    raise NeedsOwnTransaction
                else:
                    await self._end_without_reply(database, tx, arguments[0], reply)
            if replies:
                await finish(database, tx, _FINISH_WITH_REPLIES, json.dumps(replies, ensure_ascii=False))
            elif not (held and await held.finish(tx)):
                await finish(database, tx, "SELECT malote.finish_handler()::text")
            return True

        may_reply_late = bool(first.attempt) and self._is_function_effect
        # Only the reply is left, and must not queue behind handlers that hang.
        is_admitted = await _transact(database, events, outer, work, is_handler=not may_reply_late)
        if not is_admitted and may_reply_late:
            arguments, before, validated = inputs[0]
            reply = self._as_reply(results[0], before, arguments, validated)
            done = routing(self.replies[0])
            if isinstance(reply, Pending):
                await _reply_late(database, first, _RECORD_PENDING, reply.reference, done.type, done.topic)
            elif type(reply) is self.replies[0]:
                payload = self._encode(reply, before, validated)
                await _reply_late(database, first, _REPLY_LATE, done.type, payload, done.topic)
        return is_admitted

    def _read(self, event: Incoming) -> _Input:
        if issubclass(self.model, Bytes):
            content_type = event.delivery.attributes.get("datacontenttype", "application/json")
            message = self.model(key=event.delivery.key, data=as_bytes(event.data), content_type=content_type)
            return _Input([message], [], None)
        data = as_json(event.data)
        if not self.step:
            return _Input([decode(self.model, data)], [], None)
        validated = self.step.validated(event.delivery.attributes, data)
        arguments = self.step.arguments(data, validated)
        return _Input(arguments, self.step.snapshot(arguments), validated)

    def _encode(self, reply: Message, before: list[Any], validated: Validated | None) -> str:
        return encode_for_saga(
            reply, self.step.passed_through(validated, before[0], values_of(reply)) if self.step else None
        )

    async def _reply[Tx](self, database: AsyncAdapter[Tx], tx: Tx, reply: Message, payload: str) -> None:
        route = routing(type(reply))
        try:
            await finish(database, tx, _REPLY_AND_FINISH, route.type, payload, route.topic)
        except Exception as error:
            if self._is_function_effect and type(reply) is routing(self.model).refused and sqlstate(error) == "55006":
                raise RefusalWithheld from None
            raise

    def _as_reply(self, returned: Any, before: list[Any], after: list[Any], validated: Validated | None) -> Any:
        if isinstance(returned, Refuse):
            raise UsageError(f"the handler of {self.model.__name__} returned Refuse; raise it instead")
        if self.step:
            return self.step.reply(returned, before, after, validated)
        is_reply = isinstance(returned, Pending) or type(returned) in self.replies
        return after[0].done(returned) if self._is_derived and not is_reply else returned

    async def _end_without_reply[Tx](self, database: AsyncAdapter[Tx], tx: Tx, command: Message, reply: Any) -> None:
        if isinstance(reply, Pending):
            if not self.replies:
                raise UsageError(f"the handler of {self.model.__name__} returned Pending, but answers no command")
            keys = {} if self.step else reply_keys(command, self.replies)
            await self.deferral.store(database, tx, reply.reference, keys)
        elif self.replies:
            expected = " or ".join(model.__name__ for model in self.replies)
            raise UsageError(f"the handler of {self.model.__name__} must return {expected}, not {type(reply).__name__}")
        elif isinstance(reply, Message):
            raise UsageError(f"the handler of {self.model.__name__} returned a message; publish it instead")


async def _transact[Tx](
    database: AsyncAdapter[Tx],
    events: Sequence[Incoming],
    outer: Tx | None,
    work: Callable[[Tx], Awaitable[bool]],
    *,
    is_handler: bool = True,
) -> bool:
    capacity, began = capacity_of(database) if outer is None else None, time.monotonic()
    try:
        may_block, attempt = isinstance(database, Blocking), events[0].attempt if is_handler else None
        slot = await take_slot(capacity, may_block=may_block, is_handler=is_handler, attempt=attempt)
    finally:
        events[0].queued += time.monotonic() - began
    with slot, giving_way() if len(events) > 1 else nullcontext():
        return await transact(database, outer, work, commit_if=bool)


async def _as_member[Tx, T](database: AsyncAdapter[Tx], tx: Tx, call: Awaitable[T]) -> T:
    """Runs a handler of a batch, and then the adapter's hook, such as a flush."""
    result = await call
    await hooks_of(database)._end_event(tx)
    return result


async def _reply_late[Tx](database: AsyncAdapter[Tx], event: Incoming, sql: str, *arguments: str | None) -> None:
    """Records a success or a deferral for which the sidecar no longer waits."""

    async def work(tx: Tx) -> bool:
        await database.query(tx, sql, event.token, *arguments)
        return True

    try:
        await _transact(database, [event], None, work, is_handler=False)
    except Exception as error:
        if sqlstate(error) != "42883":
            raise
        message = "the late success of %s %s is not recorded; upgrade malote, and run `malote migrate`"
        logger.warning(message, event.delivery.type, event.delivery.id)


@contextmanager
def _handling(event: Incoming, connection: object | None = None) -> Iterator[None]:
    previous, event.connection = current.set(event), connection
    try:
        with _tracing.span(f"{'call' if connection is None else 'process'} {event.delivery.type}", event.trace):
            yield
    finally:
        event.connection = None
        current.reset(previous)


async def _invoke(
    database: object, event: Incoming, function: Callable[..., Any], *args: object, tx: object = None
) -> Any:
    """`tx` becomes the last argument."""
    args = args if tx is None else (*args, tx)
    dropped: list[str] = []
    if isinstance(database, Blocking):
        result = function(*args)
    else:
        with watching(tx) as dropped:
            result = await call_effect(function, *args) if event.connection is None else function(*args)
            if inspect.isawaitable(result):
                result = await result
    # each of these would commit the inbox row without the work
    if inspect.isawaitable(result) or inspect.isgenerator(result) or inspect.isasyncgen(result):
        raise UsageError(f"the handler of {event.delivery.type} returned a {type(result).__name__} without running it")
    if any(inspect.getcoroutinestate(call) != inspect.CORO_CLOSED for call in event.calls):
        dropped.append("publish, a statement, or another call")
    if dropped:
        raise UsageError(f"the handler of {event.delivery.type} did not await {dropped[0]}")
    return result
