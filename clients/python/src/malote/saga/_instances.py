"""Starts, signals, cancels and reads sagas in the caller's transaction."""

import json
import re
from collections.abc import Coroutine
from dataclasses import dataclass
from datetime import datetime
from decimal import Decimal
from typing import TYPE_CHECKING, Any, Generic, Literal
from uuid import UUID

from pydantic import TypeAdapter, ValidationError
from pydantic_core import to_jsonable_python

from .._database import OptionalFunction, Tx, run
from .._errors import UsageError
from .._handler import must_await
from .._message import Message, dump, encode, routing, validate
from .._validated import Validated
from ._builder import S, Saga

if TYPE_CHECKING:
    from .._service import BaseService

Key = str | int | UUID
Status = Literal["running", "compensating", "completed", "compensated", "stuck", "abandoned"]


@dataclass(frozen=True)
class Waiting:
    """A step that waits."""

    step: str
    since: datetime | None = None
    until: datetime | None = None


@dataclass(frozen=True)
class Instance(Generic[S]):
    id: UUID
    version: int
    status: Status
    reason: str | None
    state: S | None
    """None if no state is stored, or if it does not match the model, as that of another version may not."""
    state_json: str | None
    waiting: list[Waiting]


_WAITING = TypeAdapter(list[Waiting])
_UUID = "[0-9a-fA-F]{32}|U|[{]U[}]|urn:uuid:U".replace("U", "[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}")


def encode_state(saga: Saga[S], state: S) -> str:
    model = saga.state
    if type(state) is not model:
        raise UsageError(f"the saga's state must be of the class {model.__name__}, not {type(state).__name__}")
    # Pydantic validates neither assignments nor model_copy
    decode_exactly(model, dump(state))
    return encode(state, is_handled=saga._messages.is_state_read)


def decode_exactly(model: type[S], text: str, validated: Validated | None = None) -> S:
    """Pydantic would round a JSON number to a float on its way to a Decimal."""

    def parse_float(digits: str) -> float | str:
        return float(digits) if Decimal(repr(float(digits))) == Decimal(digits) else digits

    exact = json.dumps(json.loads(text, parse_float=parse_float))
    return validate(model, exact, validated)


def _text_of(key: Key) -> str:
    """Returns the key as the state's JSON has it."""
    value = to_jsonable_python(key, fallback=lambda _: None)
    if type(value) not in (str, int):
        raise UsageError(f"a saga's key must be a string, an integer or a UUID, not {type(key).__name__}")
    return str(value)


def _identity(key: str, kind: str) -> object:
    """Is equal for the spellings of a key that select the same saga in the database."""
    if re.fullmatch(_UUID, key):
        return UUID(key)
    return Decimal(key) if kind == "integer" and re.fullmatch(r"[-+]?\d+(\.\d+)?([eE][-+]?\d\d?)?", key) else key


class _Sagas(Generic[Tx, S]):
    def __init__(self, service: "BaseService[Tx]", saga: Saga[S]) -> None:
        self._service, self._saga = service, saga
        self._document = json.dumps(saga.document(), ensure_ascii=False, separators=(",", ":"))
        self._unstable = json.dumps(sorted(saga._messages.unstable), ensure_ascii=False)
        consequence = f"saga {saga.name} starts without a comparison with its stored document"
        self._checked_start = OptionalFunction("start_checked_saga", consequence)

    async def _call(self, tx: Tx, function: str, *args: str | None) -> str | None:
        return await self._service._call(tx, function, self._saga.name, *args)

    async def _start(self, tx: Tx, state: S) -> bool:
        text = encode_state(self._saga, state)
        await self._service._check_transaction(tx)
        if not await self._checked_start.exists(self._service._database, tx):
            return await self._call(tx, "start_saga(%s, %s, %s, %s::int)", text, str(self._saga.version)) == "true"
        args = self._document, text, self._unstable
        return await self._service._call(tx, "start_checked_saga(%s, %s, %s, %s)", *args) == "true"

    async def _signal(self, tx: Tx, key: Key, signal: Message) -> bool:
        text, kind, payload = _text_of(key), routing(type(signal)).type, encode(signal)
        self._check_key(text, type(signal).__name__, payload)
        return await self._call(tx, "signal_saga(%s, %s, %s, %s, %s)", text, kind, payload) == "true"

    def _check_key(self, key: str, signal: str, payload: str) -> None:
        name, data = self._saga._business_key(), json.loads(payload)
        own, kind = data.get(name) if isinstance(data, dict) else None, self._saga._messages.state_fields[name].kind
        if type(own) in (str, int) and _identity(str(own), kind) != _identity(key, kind):
            raise UsageError(
                f"{signal}.{name} differs from the key of the saga that it is sent to; "
                "pass the same key, or rename the field if it means something else"
            )

    async def _cancel(self, tx: Tx, key: Key, reason: str | None) -> bool:
        return await self._call(tx, "cancel_saga(%s, %s, %s, %s)", _text_of(key), reason) == "true"

    async def _read(self, tx: Tx, key: Key) -> Instance[S] | None:
        if (text := await self._call(tx, "read_saga(%s, %s, %s)", _text_of(key))) is None:
            return None
        row = json.loads(text)
        messages = self._saga._messages
        validated = Validated(frozenset(messages.state_fields), True, messages.origins)
        try:
            state = decode_exactly(self._saga.state, row["state"], validated) if row["state"] else None
        except ValidationError:
            state = None
        waiting = _WAITING.validate_python(row["waiting"])
        return Instance(UUID(row["id"]), row["version"], row["status"], row["reason"], state, row["state"], waiting)


class Sagas(_Sagas[Tx, S]):
    """The instances of a saga, by business key. Each change takes effect if `tx` commits."""

    def start(self, tx: Tx, state: S) -> bool:
        """Returns False if a saga with the state's key exists. Fails if the stored document of this version differs."""
        return run(self._start(tx, state))

    def signal(self, tx: Tx, key: Key, signal: Message) -> bool:
        """Returns False if the signal can no longer be used, as during compensation. A repeat returns True.

        Raises NotFound for an unknown key.
        """
        return run(self._signal(tx, key, signal))

    def cancel(self, tx: Tx, key: Key, reason: str | None = None) -> bool:
        """Requests compensation. Returns False if it is known to be too late. Raises NotFound for an unknown key."""
        return run(self._cancel(tx, key, reason))

    def read(self, tx: Tx, key: Key) -> Instance[S] | None:
        """Returns None for an unknown key."""
        return run(self._read(tx, key))


class AsyncSagas(_Sagas[Tx, S]):
    """Like `Sagas`, for an AsyncService."""

    def start(self, tx: Tx, state: S) -> Coroutine[Any, Any, bool]:
        return must_await(self._start(tx, state))

    def signal(self, tx: Tx, key: Key, signal: Message) -> Coroutine[Any, Any, bool]:
        return must_await(self._signal(tx, key, signal))

    def cancel(self, tx: Tx, key: Key, reason: str | None = None) -> Coroutine[Any, Any, bool]:
        return must_await(self._cancel(tx, key, reason))

    def read(self, tx: Tx, key: Key) -> Coroutine[Any, Any, Instance[S] | None]:
        return must_await(self._read(tx, key))
