"""Describes the states' types, in which the sidecar compares the nested fields of a saga's versions."""

import json
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import fields, is_dataclass
from typing import Any

from pydantic import BaseModel

from .._sets import StableSchema, _children
from ._builder import Saga
from ._fields import _EMPTY, Field, _resolve
from ._functions import do_nothing

_Json = dict[str, Any]
_GENERATED = "x-malote-generated"
_SUBSCHEMAS = ("items", "prefixItems", "additionalProperties", "anyOf", "oneOf", "allOf")
_BY_NAME = ("properties", "patternProperties", "$defs")


def saga_states(sagas: Iterable[Saga[Any]]) -> dict[str, dict[str, _Json]]:
    states: dict[str, dict[str, _Json]] = {}
    for saga in sagas:
        if schema := (state_schema(saga) or {}) | _real_undos(saga) | _nullable_fields(saga):
            states.setdefault(saga.name, {})[str(saga.version)] = schema
    return states


def _real_undos(saga: Saga[Any]) -> _Json:
    """A document does not tell them from the empty ones."""
    undos = [function for function in saga._messages.functions.values() if function._is_undo]
    return {"x-malote-undos": sorted(undo.type for undo in undos if undo.run is not do_nothing)} if undos else {}


def _nullable_fields(saga: Saga[Any]) -> _Json:
    """A document states no default for them."""
    described = {name: _default(field) for name, field in saga._messages.state_fields.items() if field.is_nullable}
    return {"x-malote-nullable": described} if described and saga._messages.functions else {}


def _default(field: Field) -> _Json:
    if field.default is not None or not field.needs_null:
        # JSON has no infinity
        with suppress(ValueError):
            return {"default": json.dumps(field.default, allow_nan=False)}
    return {"required": True}


def state_schema(saga: Saga[Any]) -> _Json | None:
    with suppress(Exception):
        return _nested_schema(saga.state) if saga._messages.functions else None
    # a type without a schema is not compared, and the check warns of that
    return {"type": "object"}


def _nested_schema(state: type[BaseModel]) -> _Json | None:
    root = _structure(state.model_json_schema(schema_generator=_StoredSchema))
    json.dumps(root, allow_nan=False)
    is_nested = any(_has_properties(field, root, set()) for field in _subschemas(_resolve(root, root)))
    return root if is_nested else None


class _StoredSchema(StableSchema):
    """What a read accepts, under the names that are written."""

    def _get_alias_name(self, field: Any, name: str) -> str:
        return str(field.get("serialization_alias", name))

    def get_default_value(self, schema: Any) -> Any:
        return _EMPTY.get(schema.get("default_factory"), super().get_default_value(schema))

    def default_schema(self, schema: Any) -> _Json:
        factory = schema.get("default_factory")
        if (factory and factory not in _EMPTY) or _has_generated_part(schema.get("default")):
            return {**self.generate_inner(schema["schema"]), _GENERATED: True}
        return super().default_schema(schema)


def _has_generated_part(default: object) -> bool:
    """A default such as `Address()` contains what that class's factories have returned in this process."""
    factories: list[Any] = []
    if isinstance(default, BaseModel):
        unset = type(default).model_fields.keys() - default.model_fields_set
        factories = [type(default).model_fields[name].default_factory for name in unset]
    elif is_dataclass(default):
        factories = [field.default_factory for field in fields(default)]
    return any(callable(it) and it not in _EMPTY for it in factories) or any(
        map(_has_generated_part, _children(default))
    )


def _structure(schema: Any) -> Any:
    """Drops examples, limits and the like, which may differ between processes."""
    if not isinstance(schema, dict):
        return [_structure(each) for each in schema] if isinstance(schema, list) else schema
    kept = {word: schema[word] for word in ("type", "$ref", "default") if word in schema}
    if not kept.get("$ref", "#/").startswith("#/"):
        raise ValueError("the schema is not self-contained")
    kept |= {word: _structure(schema[word]) for word in _SUBSCHEMAS if word in schema}
    kept |= {word: {name: _structure(it) for name, it in schema[word].items()} for word in _BY_NAME if word in schema}
    generated = [name for name, it in schema.get("properties", {}).items() if isinstance(it, dict) and _GENERATED in it]
    if required := sorted({*schema.get("required", ()), *generated}):
        kept["required"] = required
    return kept


def _subschemas(schema: _Json) -> Iterator[_Json]:
    named = [list(schema.get(word, {}).values()) for word in ("properties", "patternProperties")]
    for group in (*named, *map(schema.get, _SUBSCHEMAS)):
        yield from (it for it in (group if isinstance(group, list) else [group]) if isinstance(it, dict))


def _has_properties(schema: _Json, root: _Json, seen: set[str]) -> bool:
    if reference := schema.get("$ref"):
        return reference not in seen and _has_properties(_resolve(schema, root), root, seen | {reference})
    return bool(schema.get("properties")) or any(_has_properties(it, root, seen) for it in _subschemas(schema))
