"""A model's fields, as they appear in JSON."""

from contextlib import suppress
from dataclasses import dataclass, is_dataclass
from enum import Enum
from functools import cached_property
from types import NoneType, UnionType
from typing import Annotated, Any, Literal, Union, get_args, get_origin, get_type_hints

from pydantic import AliasChoices, BaseModel, RootModel
from pydantic.json_schema import JsonSchemaMode
from typing_extensions import is_typeddict

from .._errors import UsageError
from .._sets import StableSchema
from ._kinds import CONVERTED, CONVERTERS

# Any other factory, such as uuid4, could change the document at each start.
_EMPTY: dict[object, object] = {list: [], set: [], tuple: [], dict: {}}


@dataclass(frozen=True)
class Field:
    attribute: str | None
    """Its Python name; None for a computed field."""
    kind: str
    is_nullable: bool
    is_required: bool
    default: object
    """The constant default as JSON, or None."""
    needs_null: bool
    """It accepts null, and an absent value does not mean null."""

    @property
    def takes_replies(self) -> bool:
        """A generated scalar, such as an ID or a time, is no placeholder for a reply's value."""
        is_placeholder = self.default is not None or (not self.is_required and self.kind in ("array", "object"))
        return self.is_nullable or is_placeholder


def fields_of(model: type[BaseModel], mode: JsonSchemaMode) -> dict[str, Field]:
    root = model.model_json_schema(mode=mode, schema_generator=StableSchema)
    attributes = {member(model, name, mode)[0]: name for name in model.model_fields}
    fields = {}
    for name, schema in _resolve(root, root).get("properties", {}).items():
        attribute, kinds = attributes.get(name), _kinds(schema, root)
        info = model.model_fields[attribute] if attribute else None
        default = schema.get("default", info and _EMPTY.get(info.default_factory))
        kind, *others = kinds - {"null"} - ({"integer"} if "number" in kinds else set()) or {"any"}
        is_null_by_default = info is not None and info.default is None
        is_nullable = "null" in kinds or is_null_by_default
        needs_null = is_nullable and not is_null_by_default
        is_required = not info or info.is_required()
        fields[name] = Field(attribute, "any" if others else kind, is_nullable, is_required, default, needs_null)
    return fields


def member(annotation: Any, name: str, mode: JsonSchemaMode) -> tuple[str, Any]:
    """Returns the JSON name and the type of an attribute, or of a collection's item. An unknown type is None."""
    origin = get_origin(annotation)
    arguments = [each for each in get_args(annotation) if each not in (NoneType, ...)]
    if origin in (Annotated, Union, UnionType):
        return member(arguments[0] if origin is Annotated or len(arguments) == 1 else None, name, mode)
    if origin:
        return name, arguments[-1] if arguments and (origin is not tuple or len(arguments) == 1) else None
    if not (isinstance(annotation, type) and issubclass(annotation, BaseModel)):
        return name, _hint(annotation, name) if is_dataclass(annotation) or is_typeddict(annotation) else None
    if issubclass(annotation, RootModel):
        return member(annotation.model_fields["root"].annotation, name, mode)
    if computed := annotation.model_computed_fields.get(name):
        getter: Any = computed.wrapped_property
        returned = _hint(getter.func if isinstance(getter, cached_property) else getter.fget, "return")
        return computed.alias or name, _marked(returned, annotation, name, [])
    if not (info := annotation.model_fields.get(name)):
        raise UsageError(f"{annotation.__name__} has no field {name!r}; it has {', '.join(annotation.model_fields)}")
    alias = info.serialization_alias if mode == "serialization" else info.validation_alias
    choices = alias.choices if isinstance(alias, AliasChoices) else [alias or name]
    if not isinstance(choices[0], str):
        raise UsageError(f"{annotation.__name__}.{name} has an AliasPath, which a saga cannot follow")
    return choices[0], _marked(info.annotation, annotation, name, info.metadata)


def _hint(owner: Any, name: str) -> Any:
    # a forward reference may name a local class
    with suppress(NameError, TypeError):
        return get_type_hints(owner, include_extras=True).get(name)
    return None


def _marked(annotation: Any, model: type[BaseModel], name: str, metadata: list[Any]) -> Any:
    """Marks a field's type if a serializer, a validator or a setting may give its JSON another."""
    decorators = model.__pydantic_decorators__
    hooks: list[Any] = [*decorators.field_serializers.values(), *decorators.field_validators.values()]
    is_converted = (
        any(isinstance(each, CONVERTERS) for each in metadata)
        or any({name, "*"} & set(hook.info.fields) and hook.info.mode != "after" for hook in hooks)
        or decorators.model_serializers
        or model.model_config.keys() & {"json_encoders", "ser_json_temporal", "ser_json_timedelta"}
    )
    return Annotated[annotation, CONVERTED] if annotation and is_converted else annotation


def choices_of(annotation: Any) -> list[object]:
    """Returns the values of an Enum or a Literal, which may be optional; for any other type, none."""
    origin, arguments = get_origin(annotation), [each for each in get_args(annotation) if each is not NoneType]
    if (origin in (Union, UnionType) and len(arguments) == 1) or CONVERTED in arguments:
        return choices_of(arguments[0])
    if origin:
        return arguments if origin is Literal else []
    return list(annotation) if isinstance(annotation, type) and issubclass(annotation, Enum) else []


def _resolve(schema: dict[str, Any], root: dict[str, Any]) -> dict[str, Any]:
    return dict(root["$defs"][schema["$ref"].removeprefix("#/$defs/")]) if "$ref" in schema else schema


def _kinds(schema: dict[str, Any], root: dict[str, Any]) -> set[str]:
    schema = _resolve(schema, root)
    if choices := schema.get("anyOf") or schema.get("oneOf"):
        return {kind for choice in choices for kind in _kinds(choice, root)}
    kind = schema.get("type", ["any", "null"] if None in schema.get("enum", [None]) else "any")
    return set(kind) if isinstance(kind, list) else {kind}
