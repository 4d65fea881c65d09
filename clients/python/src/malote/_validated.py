"""Reads the values that the application has validated before, although a rule that reads the clock now fails them.

A copy of the model's core schema lacks the bounds of dates, and ignores the errors of the application's validators.
It still checks and converts each type.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from pydantic import BaseModel, ValidationError
from pydantic_core import SchemaValidator, core_schema

from ._traits import _is_custom, _nodes

Node = dict[str, Any]
_TIMES = ("date", "datetime")
_BOUNDS = ("now_op", "gt", "ge", "lt", "le")
_NOT_SCHEMAS = ("default", "metadata", "serialization", "config", "function", "expected", "members")
_FAILURES = (ValueError, AssertionError)


@dataclass(frozen=True)
class Validated:
    fields: frozenset[str]
    """By their JSON names."""
    is_whole: bool
    """Whether a rule of the whole model has passed too."""
    origins: Mapping[str, Sequence[type[BaseModel]]] | None
    """The models that may have validated each field, and under "" the whole. None trusts every rule."""

    def retry(self, model: type[BaseModel], error: ValidationError, validate: Callable[[SchemaValidator], Any]) -> Any:
        """Relaxes only what has failed, so that another field's union keeps its choice."""
        names = {name: field.serialization_alias or name for name, field in model.model_fields.items()}
        allowed, relaxed = self.fields | ({""} if self.is_whole else set()), set[str]()
        while True:
            places = (str(problem["loc"][0]) if problem["loc"] else "" for problem in error.errors())
            if not (failed := {names.get(place, place) for place in places} & allowed - relaxed):
                raise error
            relaxed |= failed
            try:
                return validate(_Relaxation(model, relaxed, self.origins).validator())
            except ValidationError as remaining:
                error = remaining


class _Relaxation:
    def __init__(
        self, model: type[BaseModel], fields: set[str], origins: Mapping[str, Sequence[type[BaseModel]]] | None
    ) -> None:
        self._fields, self._origins = fields, origins
        self._root: Node = dict(model.__pydantic_core_schema__)
        self._originals = {node["ref"]: node for node in self._root.get("definitions", ())}
        self._copies: dict[str, Any] = {}

    def validator(self) -> SchemaValidator:
        root = self._copy(self._root["schema"] if self._originals else self._root, "")
        definitions = [*self._originals.values(), *self._copies.values()]
        return SchemaValidator(core_schema.definitions_schema(root, definitions))

    def _copy(self, node: Any, field: str) -> Any:
        """`field` is the top-level field that the node belongs to."""
        if type(node) in (list, tuple):
            return type(node)(self._copy(part, field) for part in node)
        if not isinstance(node, dict):
            return node
        if not isinstance(kind := node.get("type"), str):
            return {name: self._copy(part, field) for name, part in node.items()}
        if kind == "definition-ref":
            return self._reference(node["schema_ref"], field)
        if kind == "model-fields" and not field:
            return node | {"fields": {name: self._field(name, part) for name, part in node["fields"].items()}}
        omitted = ("ref", *(_BOUNDS if kind in _TIMES else ()))
        copy = {
            name: part if name in _NOT_SCHEMAS else self._copy(part, field)
            for name, part in node.items()
            if name not in omitted
        }
        is_excused = bool(rule := _rule(node)) and self._excuses(rule, node, field)
        if kind in ("model", "dataclass"):
            return _class(copy, is_excused)
        return _lenient(copy) if is_excused else copy

    def _field(self, name: str, node: Node) -> Any:
        written = node.get("serialization_alias", name)
        return self._copy(node, written) if written in self._fields else node

    def _reference(self, original: str, field: str) -> object:
        if (name := f"{original}/{field}") not in self._copies:
            # a type can refer to itself
            self._copies[name] = None
            self._copies[name] = self._copy(self._originals[original], field) | {"ref": name}
        return core_schema.definition_reference_schema(name)

    def _excuses(self, rule: object, node: Node, field: str) -> bool:
        """A validator that gets no time, and may never have seen the value, fails for another reason than the clock."""
        if field not in self._fields:
            return False
        if self._origins is None or any(part["type"] in _TIMES for part in self._parts(node, set())):
            return True
        schemas = [dict(model.__pydantic_core_schema__) for model in self._origins.get(field, ())]
        return bool(schemas) and all(rule in map(_rule, _nodes(schema)) for schema in schemas)

    def _parts(self, node: Node, seen: set[str]) -> Iterator[Node]:
        for part in _nodes(node):
            yield part
            if (name := part.get("schema_ref")) and name not in seen:
                seen.add(name)
                yield from self._parts(self._originals[name], seen)


def _rule(node: Node) -> object:
    """Returns the application's function that the node calls. Pydantic's own functions convert types."""
    if node["type"] in ("model", "dataclass"):
        return node.get("post_init") and getattr(node["cls"], _post_init(node))
    if node["type"] in ("function-before", "function-after", "function-wrap") and _is_custom(node["function"]):
        function = node["function"]["function"]
        return getattr(function, "__func__", function)
    return None


def _post_init(node: Node) -> str:
    return "model_post_init" if node["type"] == "model" else "__post_init__"


def _lenient(node: Node) -> Node:
    def validate(value: object, *others: Any) -> object:
        with suppress(*_FAILURES):
            return node["function"]["function"](value, *others)
        return others[0](value) if node["type"] == "function-wrap" else value

    return node | {"function": node["function"] | {"function": validate}}


class _Blank:
    """Stands in for a model, because Pydantic would use the class's own validator instead of the schema."""

    __slots__ = ("__dict__", "__pydantic_extra__", "__pydantic_fields_set__", "__pydantic_private__")


def _class(node: Node, is_excused: bool) -> Any:
    cls, is_model = node["cls"], node["type"] == "model"

    def finish(value: Any) -> object:
        if is_model:
            blank, value = value, cls.__new__(cls)
            for name in _Blank.__slots__:
                if hasattr(blank, name):
                    object.__setattr__(value, name, getattr(blank, name))
        if node.get("post_init"):
            with suppress(*(_FAILURES if is_excused else ())):
                getattr(value, _post_init(node))(*[None] * is_model)
        return value

    # `generic_origin` admits instances of the class, and also keeps Pydantic from using a dataclass's validator
    schema: Any = {name: part for name, part in node.items() if name not in ("post_init", "custom_init")}
    return core_schema.no_info_after_validator_function(
        finish, schema | {"cls": _Blank if is_model else cls, "generic_origin": cls}
    )
