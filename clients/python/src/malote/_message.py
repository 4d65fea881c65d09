"""Message types: their payloads and schemas."""

import json
import warnings
from collections.abc import Callable
from dataclasses import dataclass
from decimal import Decimal
from typing import Any, ClassVar
from weakref import WeakSet

from pydantic import BaseModel, Field, StrictBytes, ValidationError
from pydantic.json_schema import JsonSchemaMode
from pydantic_core import to_jsonable_python

from ._comparison import MASK, NARROWED, changes, refuse_loss
from ._errors import Reject, UsageError
from ._sets import StableSchema, _children, in_stable_order
from ._tables import refuse_expired, restore_types
from ._traits import traits
from ._validated import Validated

Key = str | Callable[[Any], object]
type _Reply = type[Message] | None
type _Result = type[BaseModel] | None


@dataclass(frozen=True)
class Routing:
    type: str = ""
    topic: str | None = None
    key: Key = ""
    done: _Reply = None
    refused: _Reply = None
    keyed_by: str | None = None
    result: _Result = None


class Message(BaseModel):
    """An event, command or reply: `class Placed(Message, type="order.placed.v1", key="order")`.

    `key` names the field that orders messages, or is a function of the message. Subclasses inherit `key` and `topic`.
    `keyed_by` says what the key stands for, and is inherited with it.
    A saga's command names its replies with `done` and `refused`.

    Unknown fields are ignored. Integers are exact, and other producers must send a `Decimal` as a string. A value in an
    `Any` field arrives in its JSON form. A SQLModel class with `table=True` in a message gets a warning, because its
    fields arrive with their types but are not validated. An expired instance of such a class is refused.
    """

    __malote__: ClassVar[Routing] = Routing()

    def __init_subclass__(
        cls,
        *,
        type: str = "",
        topic: str | None = None,
        key: Key = "",
        keyed_by: str | None = None,
        done: _Reply = None,
        refused: _Reply = None,
        **kwargs: Any,
    ) -> None:
        super().__init_subclass__(**kwargs)
        base = cls.__malote__
        keyed_by = keyed_by or (None if key else base.keyed_by)
        cls.__malote__ = Routing(type, topic or base.topic, key or base.key, done, refused, keyed_by)

    @classmethod
    def __pydantic_init_subclass__(cls, **kwargs: Any) -> None:
        key = cls.__malote__.key
        if cls.__malote__.type and not (callable(key) or key in cls.model_fields or hasattr(cls, key)):
            raise UsageError(f"{cls.__name__} needs key=..., with one of its fields: {', '.join(cls.model_fields)}")


class Bytes(Message, key="key"):
    """An event whose payload malote does not parse, such as Avro: `class Scanned(Bytes, type="parcel.scanned.v1")`.

    A subclass adds no fields. Its schema is empty, and it cannot be a saga's command, reply or signal.
    A batch in which a handler publishes one is rolled back, and its events are delivered singly.
    """

    key: str
    data: StrictBytes = Field(repr=False)
    content_type: str
    """Such as application/x-protobuf. An event that was sent without one has application/json."""

    @classmethod
    def __pydantic_init_subclass__(cls, **kwargs: Any) -> None:
        if cls.model_fields.keys() != Bytes.model_fields.keys() or cls.__malote__.key != "key":
            raise UsageError(f"{cls.__name__} is Bytes, so it has only key, data and content_type, and needs no key=")


def require_json(model: type[BaseModel]) -> None:
    if issubclass(model, Bytes):
        raise UsageError(f"{model.__name__} is Bytes, but commands, replies and a saga's messages must be JSON")


_handled: WeakSet[type[Message]] = WeakSet()


def routing(model: type[Message]) -> Routing:
    # `type(message)` of a class
    if isinstance(model, type) and issubclass(model, type):
        raise UsageError("expected an instance of a message, not its class; call the class with its fields")
    if not getattr(model, "__malote__", Routing()).type:
        raise UsageError(f"{model!r} must be a subclass of malote.Message with type=... and key=...")
    return model.__malote__


def key_of(message: Message) -> str:
    key = routing(type(message)).key
    value = to_jsonable_python(key(message) if callable(key) else getattr(message, key))
    if type(value) not in (str, int) or not str(value).strip():
        raise UsageError(f"the key of {type(message).__name__} must be a nonblank string, an integer or a UUID")
    return str(value)


def note_handled(model: type[Message]) -> None:
    _handled.add(model)
    _warn_of_tables(model)


def _warn_of_tables(model: type[BaseModel]) -> None:
    for table in traits(model).tables:
        advice = "which SQLModel does not validate; use a model without table=True"
        warnings.warn(f"{model.__name__} contains {table}, {advice}", stacklevel=1)


def warn_of_risks(model: type[BaseModel]) -> None:
    _warn_of_tables(model)
    for risk in traits(model).risks:
        warnings.warn(f"{model.__name__} may not read back: {risk}", stacklevel=1)


def dump(message: BaseModel) -> str:
    require_json(type(message))
    # Pydantic's warnings quote values
    text = message.model_dump_json(by_alias=True, warnings=False)
    if "{}" in text:
        refuse_expired(message)
    if MASK in text or "null" in text:
        refuse_loss(message, json.loads(text), type(message).__name__)
    return text


def encode(message: BaseModel, validated: Validated | None = None, *, is_handled: bool = False) -> str:
    """Refuses a message that its class would not read back. One with its own format may be meant only to write."""
    model, text = type(message), dump(message)
    data, known = json.loads(text, parse_float=parse_float, parse_constant=_refuse_constant), traits(model)
    try:
        read = decode(model, data, validated)
        # a serializer may round on purpose
        is_stable = known.has_serializer and (read == message or dump(read) == text)
        found = set(changes(message, read, model.__name__, in_values=not is_stable))
    except Exception as error:
        found = {f"{model.__name__} would be rejected: {error if isinstance(error, Reject) else type(error).__name__}"}
    has_own_format = known.risks or known.has_serializer or known.has_validator
    for change in sorted(found):
        if is_handled or model in _handled or not (has_own_format or change.endswith(NARROWED)):
            raise UsageError("; ".join([change, *known.risks]))
        warnings.warn(f"if a handler uses the same class, {change}", stacklevel=1)
    return text


def encode_for_saga(message: BaseModel, validated: Validated | None = None, *, is_handled: bool = False) -> str:
    """Sorts its sets, since a saga's idempotency keys, its loops and a signal's repeat depend on their order."""
    return encode(in_stable_order(message), validated, is_handled=is_handled)


def _refuse_constant(_: str) -> None:
    raise UsageError('a number is not finite, which JSON cannot express; set ser_json_inf_nan="strings"')


def validate[B: BaseModel](model: type[B], text: str, validated: Validated | None = None) -> B:
    """Keeps unknown fields where a model allows them, and otherwise ignores them."""
    extra = traits(model).extra
    try:
        read = model.model_validate_json(text, extra=extra, by_alias=True)
    except ValidationError as invalid:
        if validated is None:
            raise
        read = validated.retry(model, invalid, lambda relaxed: relaxed.validate_json(text, extra=extra, by_alias=True))
    if extra == "allow":
        _drop_extras(read)
    if traits(model).tables:
        restore_types(read)
    return read


def _drop_extras(value: object) -> None:
    if isinstance(value, BaseModel) and value.model_config.get("extra") != "allow":
        value.model_fields_set.difference_update(value.model_extra or ())
        object.__setattr__(value, "__pydantic_extra__", None)
    for child in _children(value):
        _drop_extras(child)


def decode[B: BaseModel](model: type[B], data: object, validated: Validated | None = None) -> B:
    try:
        # strict models accept a date or a UUID as a string only in JSON mode
        return validate(model, json.dumps(data), validated)
    except ValidationError as invalid:
        errors = invalid.errors()[:10]
    # a location also holds the keys of dictionaries, which are data
    root = schema(model, "validation")
    fields = {name for part in (root, *root.get("$defs", {}).values()) for name in part.get("properties", ())}
    paths = [".".join(str(part) if part in fields else "*" for part in error["loc"]) or "data" for error in errors]
    problems = (f"{path} ({error['type']})" for path, error in zip(paths, errors, strict=True))
    raise Reject(f"invalid payload: {', '.join(problems)}")


def parse_float(text: str) -> float | int | str:
    """Keeps a number such as 9007199254740993.0 from reaching an integer field as a rounded float."""
    if not 2**52 <= abs(float(text)) <= 2**64:
        return float(text)
    exact = Decimal(text)
    return int(exact) if exact == int(exact) else text


class _Schema(StableSchema):
    def field_is_required(self, field: Any, total: bool) -> bool:
        is_always_written = field["type"] != "typed-dict-field" and not field.get("serialization_exclude_if")
        return (self.mode == "serialization" and is_always_written) or super().field_is_required(field, total)

    def field_title_should_be_set(self, schema: Any) -> bool:
        return False


def schema(model: type[BaseModel], mode: JsonSchemaMode) -> dict[str, Any]:
    root = model.model_json_schema(mode=mode, schema_generator=_Schema)
    for part in (root, *root.get("$defs", {}).values()):
        if part.get("additionalProperties") is False:
            del part["additionalProperties"]
    return root


def without_defaults(**members: object) -> dict[str, Any]:
    return {name: value for name, value in members.items() if value}
