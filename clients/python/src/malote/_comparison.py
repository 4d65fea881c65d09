"""Compares a value with what is written for it, and with what is read back."""

import math
from collections import deque
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import fields, is_dataclass
from typing import Any

from pydantic import BaseModel
from pydantic_core import to_json

from ._errors import UsageError
from ._tables import is_table, typed_fields

MASK = "**********"
"""What Pydantic writes for a secret."""
NARROWED = ", without its further fields; convert it, or declare a union with a discriminator"
"""Ends the description of a change that is also Pydantic's way to hide fields."""


def refuse_loss(value: object, written: object, owner: str) -> None:
    """Compares a value with its JSON, in which Pydantic masks secrets and writes null for infinity."""
    if isinstance(value, BaseModel):
        # a set of models has no form in Python mode
        with suppress(TypeError):
            value = value.model_dump(warnings=False)
    if isinstance(value, dict) and isinstance(written, dict):
        value, written = list(value.values()), list(written.values())
    if isinstance(value, list | tuple | set | frozenset) and isinstance(written, list):
        for item, written_item in zip(value, written, strict=False):
            refuse_loss(item, written_item, owner)
    elif written == MASK and hasattr(value, "get_secret_value"):
        raise UsageError(f"a secret in {owner} would be sent as asterisks; use str, or a serializer that reveals it")
    elif written is None and isinstance(value, float) and not math.isfinite(value):
        raise UsageError(f"a number in {owner} is not finite, and would be sent as null")


def changes(sent: Any, read: Any, path: str, *, in_values: bool) -> Iterator[str]:
    """Names fields, never values. A value that arrives as its JSON form, such as a UUID in `Any`, has not changed."""
    if sent == read or isinstance(sent, Iterator):
        return
    members, read_members = _members(sent), _members(read)
    pairs: list[tuple[str, object, object]] = []
    if members is not None and read_members is not None:
        names = f"{path} would arrive as {type(read).__name__} instead of {type(sent).__name__}"
        if not (isinstance(sent, type(read)) or isinstance(read, type(sent))):
            yield f"{names}; give the union a discriminator"
        elif members.keys() - read_members.keys():
            yield names + NARROWED
        declared = getattr(type(sent), "__pydantic_fields__", dict.fromkeys(members))
        for name, value in members.items():
            # Pydantic does not validate a default, so it may have another spelling than when it is read
            is_default = value is getattr(declared.get(name), "default", ...)
            if name in read_members and not (is_default and type(value) is not type(read_members[name])):
                pairs.append((name if name in declared else "*", value, read_members[name]))
    elif isinstance(sent, Mapping) and isinstance(read, Mapping) and len(sent) == len(read):
        # a TypedDict is read in the order of its fields
        values = [read[key] for key in sent] if sent.keys() == read.keys() else read.values()
        pairs = [("*", *pair) for pair in zip(sent.values(), values, strict=True)]
    elif isinstance(sent, list | tuple | deque) and isinstance(read, list | tuple | deque) and len(sent) == len(read):
        pairs = [("*", *pair) for pair in zip(sent, read, strict=True)]
    elif isinstance(sent, bytes) and isinstance(read, str):
        return
    elif in_values and _json(sent) != _json(read):
        yield f"{path} would arrive with another value; check its type, validators and serializers"
    for name, one, other in pairs:
        yield from changes(one, other, f"{path}.{name}", in_values=in_values)


def _members(value: Any) -> dict[str, object] | None:
    """Without the fields that are excluded on purpose."""
    if isinstance(value, BaseModel):
        members = {name: getattr(value, name) for name in type(value).model_fields if hasattr(value, name)}
        members |= value.model_extra or {}
        if is_table(type(value)):
            members |= typed_fields(value)
    elif is_dataclass(value):
        members = {field.name: getattr(value, field.name, None) for field in fields(value)}
    else:
        return None
    for name, field in getattr(type(value), "__pydantic_fields__", {}).items():
        if name in members and (field.exclude or (field.exclude_if and field.exclude_if(members[name]))):
            members[name] = None
    return members


def _json(value: object) -> object:
    if isinstance(value, set | frozenset | list | tuple):
        return sorted(to_json(item, serialize_unknown=True, bytes_mode="hex") for item in value)
    return to_json(value, serialize_unknown=True, bytes_mode="hex")
