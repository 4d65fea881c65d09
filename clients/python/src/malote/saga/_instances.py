"""Starts, signals, cancels and reads sagas in the caller's transaction, and waits for them outside one."""

import asyncio
import json
import logging
import re
import time
from collections.abc import Awaitable, Callable, Coroutine, Iterable
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from decimal import Decimal
from typing import TYPE_CHECKING, Any, Literal, get_args
from uuid import UUID

from pydantic import BaseModel, TypeAdapter, ValidationError
from pydantic_core import to_jsonable_python

from .._database import OptionalFunction, apart, run, transact
from .._errors import WAITS_IN_TRANSACTION, UsageError
from .._handler import must_await
from .._message import Message, dump, encode_for_saga, routing, validate
from .._transaction import is_in_transaction
from .._validated import Validated
from ._arguments import EndStatus
from ._builder import Saga
from ._options import Duration, milliseconds
from ._special import CONDITION_PREFIX, WHEN
from ._states import state_schema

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
class Instance[S: BaseModel]:
    id: UUID
    version: int
    status: Status
    reason: str | None
    state: S | None
    """None if no state is stored, or if it does not match the model, as that of another version may not."""
    state_json: str | None
    waiting: list[Waiting]
    passed: list[str] = field(default_factory=list, compare=False)
    """The steps that are done, skipped or left out, in order, but no refused optional step.

    A renamed step has its new name. Empty once the saga has turned back.
    """


_READ_MANY = """SELECT json_agg(malote.read_saga(%s::text, %s::text, k) ORDER BY n)::text
    FROM json_array_elements_text(%s::text::json) WITH ORDINALITY AS keys (k, n)"""
_FIRST_PAUSE, _LONGEST_PAUSE = 0.01, 0.25
_EXPLANATION_INTERVAL = 60
_WAITING = TypeAdapter(list[Waiting])
_UUID = "[0-9a-fA-F]{32}|U|[{]U[}]|urn:uuid:U".replace("U", "[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}")


def encode_state[S: BaseModel](saga: Saga[S], state: S) -> str:
    model = saga.state
    if type(state) is not model:
        raise UsageError(f"the saga's state must be of the class {model.__name__}, not {type(state).__name__}")
    # Pydantic validates neither assignments nor model_copy
    decode_exactly(model, dump(state))
    return encode_for_saga(state, is_handled=saga._messages.is_state_read)


def decode_exactly[S: BaseModel](model: type[S], text: str) -> S:
    return validate(model, json.dumps(_load_exactly(text)))


def decode_state[S: BaseModel](saga: Saga[S], text: str, validated: Validated | None = None) -> S:
    """Omits the results of conditions, also those of another version."""
    data, own = _load_exactly(text), saga._messages.state_fields
    if isinstance(data, dict):
        data = {name: data[name] for name in data if name in own or not name.startswith(CONDITION_PREFIX)}
    return validate(saga.state, json.dumps(data), validated)


def _load_exactly(text: str) -> object:
    """Pydantic would round a JSON number to a float on its way to a Decimal."""

    def parse_float(digits: str) -> float | str:
        return float(digits) if Decimal(repr(float(digits))) == Decimal(digits) else digits

    return json.loads(text, parse_float=parse_float)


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


def _document_for_start(saga: Saga[Any], is_lower: bool) -> str:
    """Adds the state's type in a comment, which the tables of 0.5.0 ignore."""
    comment = {"$comment": {"state": schema, "is_lower": is_lower}} if (schema := state_schema(saga)) else {}
    return json.dumps(saga.document() | comment, ensure_ascii=False, separators=(",", ":"))


class _Sagas[Tx, S: BaseModel]:
    def __init__(self, service: BaseService[Tx], saga: Saga[S]) -> None:
        self._service, self._saga = service, saga
        self._documents = {is_lower: _document_for_start(saga, is_lower) for is_lower in (False, True)}
        self._unstable = json.dumps(sorted(saga._messages.unstable), ensure_ascii=False)
        self._steps = saga._step_names()
        consequence = f"saga {saga.name} starts without a comparison with its stored document"
        self._checked_start = OptionalFunction("start_checked_saga", consequence)
        self._explained_at: float | None = None

    async def _call(self, tx: Tx, function: str, *args: str | None) -> str | None:
        return await self._service._call(tx, function, self._saga.name, *args)

    async def _start(self, tx: Tx, state: S) -> bool:
        text = encode_state(self._saga, state)
        await self._service._check_transaction(tx)
        if not await self._checked_start.exists(self._service._database, tx):
            return await self._call(tx, "start_saga(%s, %s, %s, %s::int)", text, str(self._saga.version)) == "true"
        is_lower = self._service._versions[self._saga.name].sagas[-1] is not self._saga
        args = self._documents[is_lower], text, self._unstable
        return await self._service._call(tx, "start_checked_saga(%s, %s, %s, %s)", *args) == "true"

    async def _signal(self, tx: Tx, key: Key, signal: Message) -> bool:
        text, kind, payload = _text_of(key), routing(type(signal)).type, encode_for_saga(signal)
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
        text = await self._call(tx, "read_saga(%s, %s, %s)", _text_of(key))
        return None if text is None else self._instance(json.loads(text))

    async def _read_many[K: Key](self, tx: Tx, keys: Iterable[K]) -> dict[K, Instance[S]]:
        if isinstance(keys, Key):
            raise UsageError("read_many needs a list of keys; for one key, use read")
        if not (keys := list(keys)):
            return {}
        service, texts = self._service, json.dumps([_text_of(key) for key in keys], ensure_ascii=False)
        await service._check_transaction(tx, writes=False)
        rows = json.loads(await service._database.query(tx, _READ_MANY, service.name, self._saga.name, texts) or "[]")
        return {key: self._instance(row) for key, row in zip(keys, rows, strict=True) if row}

    async def _wait(
        self, key: Key, within: Duration, step: str | None, sleep: Callable[[float], Awaitable[None]]
    ) -> Instance[S] | None:
        # the rest of a request's time need not be positive, or whole
        seconds = within.total_seconds() if isinstance(within, timedelta) else milliseconds(within) / 1000
        text = _text_of(key)
        if step is not None and step not in self._steps:
            raise UsageError(f"{self._saga.name} has no step {step!r}; it has {', '.join(self._steps)}")
        if is_in_transaction():
            raise UsageError(WAITS_IN_TRANSACTION)
        deadline, pause = time.monotonic() + seconds, _FIRST_PAUSE
        while True:
            row = json.loads(await self._select("read_saga", text) or "null")
            if row and step and "passed" not in row:
                raise UsageError("wait needs a newer schema for step=...; migrate the schema with `malote migrate`")
            is_reached = row and (row["status"] in get_args(EndStatus) or step in self._passed(row))
            if is_reached:
                return self._instance(row)
            if (left := deadline - time.monotonic()) <= 0:
                if row:
                    await self._explain(text, row["id"])
                return self._instance(row) if row else None
            await sleep(min(pause, left))
            pause = min(pause * 2, _LONGEST_PAUSE)

    async def _explain(self, key: str, instance: str) -> None:
        """Logs why a saga has not advanced, at most once in each interval."""
        now = time.monotonic()
        if self._explained_at is not None and now - self._explained_at < _EXPLANATION_INTERVAL:
            return
        # the caller has its result, and an older schema lacks the function
        with suppress(Exception):
            if why := await self._select("explain_wait", key):
                self._explained_at = now
                logging.getLogger("malote").warning(
                    "a wait for saga %s %s has expired: %s", self._saga.name, instance, why
                )

    def _passed(self, row: dict[str, Any]) -> list[str]:
        """Under this version's names, and without the steps of conditions, also those of another version."""
        versions = self._service._versions[self._saga.name]
        names = versions.renamed(row.get("passed", []), row["version"], self._saga.version)
        return [name for name in names if name in self._steps or not name.endswith(WHEN)]

    async def _select(self, function: str, key: str) -> str | None:
        """Calls it in a transaction of its own."""
        args = f"SELECT malote.{function}(%s::text, %s::text, %s::text)::text", self._service.name, self._saga.name, key
        with apart(self._service._database) as database:
            return await transact(database, None, lambda tx: database.query(tx, *args))

    def _instance(self, row: dict[str, Any]) -> Instance[S]:
        messages = self._saga._messages
        validated = Validated(frozenset(messages.state_fields), True, messages.origins)
        try:
            state = decode_state(self._saga, row["state"], validated) if row["state"] else None
        except ValidationError:
            state = None
        waiting = _WAITING.validate_python(row["waiting"])
        summary = UUID(row["id"]), row["version"], row["status"], row["reason"]
        return Instance(*summary, state, row["state"], waiting, self._passed(row))


class Sagas[Tx, S: BaseModel](_Sagas[Tx, S]):
    """The instances of a saga, by business key. Each change takes effect if `tx` commits."""

    def start(self, tx: Tx, state: S) -> bool:
        """Returns False if a saga with the state's key exists. Fails if the stored document of this version differs."""
        return run(self._start(tx, state))

    def signal(self, tx: Tx, key: Key, signal: Message) -> bool:
        """Returns False if the signal can no longer be used, as after a different one. A repeat returns True.

        Raises NotFound for an unknown key.
        """
        return run(self._signal(tx, key, signal))

    def cancel(self, tx: Tx, key: Key, reason: str | None = None) -> bool:
        """Requests compensation. Returns False if it is known to be too late. Raises NotFound for an unknown key."""
        return run(self._cancel(tx, key, reason))

    def read(self, tx: Tx, key: Key) -> Instance[S] | None:
        """Returns None for an unknown key."""
        return run(self._read(tx, key))

    def read_many[K: Key](self, tx: Tx, keys: Iterable[K]) -> dict[K, Instance[S]]:
        """Reads them with one statement, and omits unknown keys."""
        return run(self._read_many(tx, keys))

    def wait(self, key: Key, within: Duration, *, step: str | None = None) -> Instance[S] | None:
        """Waits until the saga ends or passes `step`, at most for `within`. Then returns what `read` would.

        Call it after the start has committed. It polls in transactions of its own.

        It holds no connection between its reads. It raises UsageError in a handler, a step, an idempotent route,
        `service.transaction` or Django's `atomic()`. With an AsyncService, cancelling its task ends the wait.

        If the time limit passes while a step cannot be delivered, the logger `malote` gets the cause.

        After the time limit, check the result's `status` or `passed`. The list `passed` includes the steps that were
        left out because their condition was false, and is empty once the saga compensates.
        """

        async def sleep(seconds: float) -> None:
            time.sleep(seconds)  # noqa: ASYNC251

        return run(self._wait(key, within, step, sleep))


class AsyncSagas[Tx, S: BaseModel](_Sagas[Tx, S]):
    """Like `Sagas`, for an AsyncService."""

    def start(self, tx: Tx, state: S) -> Coroutine[Any, Any, bool]:
        return must_await(self._start(tx, state))

    def signal(self, tx: Tx, key: Key, signal: Message) -> Coroutine[Any, Any, bool]:
        return must_await(self._signal(tx, key, signal))

    def cancel(self, tx: Tx, key: Key, reason: str | None = None) -> Coroutine[Any, Any, bool]:
        return must_await(self._cancel(tx, key, reason))

    def read(self, tx: Tx, key: Key) -> Coroutine[Any, Any, Instance[S] | None]:
        return must_await(self._read(tx, key))

    def read_many[K: Key](self, tx: Tx, keys: Iterable[K]) -> Coroutine[Any, Any, dict[K, Instance[S]]]:
        return must_await(self._read_many(tx, keys))

    def wait(self, key: Key, within: Duration, *, step: str | None = None) -> Coroutine[Any, Any, Instance[S] | None]:
        return must_await(self._wait(key, within, step, asyncio.sleep))
