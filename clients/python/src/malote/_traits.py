"""What a model's options mean for a round trip through JSON, read from its core schema."""

from collections.abc import Iterator
from dataclasses import dataclass
from functools import lru_cache
from typing import Any, Literal

from pydantic import BaseModel

from ._tables import is_table

_NOT_NULLABLE = {"bool", "int", "float", "decimal", "str", "date", "datetime", "uuid", "enum", "list", "dict", "model"}


@dataclass(frozen=True)
class Traits:
    risks: list[str]
    """Why the class may not read its own JSON, each with the fix."""
    tables: list[str]
    has_serializer: bool
    has_validator: bool
    extra: Literal["allow", "ignore"] | None
    """Overrides `extra="forbid"`, so that a publisher can add fields."""


@lru_cache(maxsize=4096)
def traits(model: type[BaseModel]) -> Traits:
    nodes = list(_nodes(dict(model.__pydantic_core_schema__)))
    configs = [node["config"] for node in nodes if "config" in node]
    extras = {config.get("extra_fields_behavior") for config in configs}
    return Traits(
        risks=[risk for node in nodes for risk in _risks(node)],
        tables=[node["cls"].__name__ for node in nodes if is_table(node.get("cls"))],
        has_serializer=any(_is_custom(node.get("serialization", {})) for node in nodes)
        or any(config.keys() & {"ser_json_temporal", "ser_json_timedelta"} for config in configs),
        has_validator=any(_is_custom(node) or node.get("post_init") or node.get("custom_init") for node in nodes),
        extra=None if "forbid" not in extras else "allow" if "allow" in extras else "ignore",
    )


def _nodes(schema: object) -> Iterator[dict[str, Any]]:
    if isinstance(schema, dict):
        if isinstance(schema.get("type"), str):
            yield schema
            schema = {name: part for name, part in schema.items() if name not in ("default", "metadata")}
        schema = list(schema.values())
    if isinstance(schema, list | tuple):
        for part in schema:
            yield from _nodes(part)


def _is_custom(node: dict[str, Any]) -> bool:
    function = node.get("function")
    module = getattr(function, "__module__", None) or ""
    return callable(function) and not module.startswith("pydantic.")


def _risks(node: dict[str, Any]) -> Iterator[str]:
    config = node.get("config", {})
    if config.get("ser_json_bytes", "utf8") != config.get("val_json_bytes", "utf8"):
        yield "bytes are read in another encoding; set val_json_bytes to the value of ser_json_bytes"
    fields = node["fields"] if node["type"] in ("model-fields", "typed-dict", "dataclass-args") else []
    for name, field in fields.items() if isinstance(fields, dict) else ((field["name"], field) for field in fields):
        if risk := _field_risk(name, field):
            yield f"{name} {risk}"


def _field_risk(name: str, field: dict[str, Any]) -> str | None:
    schema, written = field["schema"], field.get("serialization_alias", name)
    if field.get("serialization_exclude"):
        return None if schema["type"] == "default" else "is excluded but required; give it a default"
    read = field.get("validation_alias", name)
    if read not in (written, [written]) and [written] not in list(read):
        return "is written and read under different names; use alias, or AliasChoices"
    if schema.get("default", ...) is None and schema["schema"]["type"] in _NOT_NULLABLE:
        return "has the default None, which its type refuses; add | None"
    nodes = list(_nodes(schema))
    if any(_is_custom(node.get("serialization", {})) for node in nodes):
        return None
    if any(node["type"] == "is-instance" and hasattr(node["cls"], "get_secret_value") for node in nodes):
        return "holds a secret, which is written as asterisks; use str, or a serializer that reveals it"
    if any(node["type"] == "json" for node in nodes):
        return "is written as a value, but read from a string; remove Json"
    return None
