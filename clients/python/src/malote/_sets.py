"""Gives the sets in a constant one order, whatever the process's hash seed and Pydantic's version."""

from collections import deque
from collections.abc import Iterator, Mapping
from contextlib import suppress
from copy import deepcopy
from dataclasses import fields, is_dataclass
from datetime import timedelta
from decimal import Decimal
from typing import Any
from uuid import UUID

from pydantic import BaseModel
from pydantic.json_schema import GenerateJsonSchema
from pydantic_core import to_json

_UNSEEDED: list[object] = [kind.__hash__ for kind in (int, float, Decimal, UUID, timedelta)]


class StableSchema(GenerateJsonSchema):
    def get_default_value(self, schema: Any) -> Any:
        return in_stable_order(super().get_default_value(schema))

    def encode_default(self, dft: Any) -> Any:
        # later versions of Pydantic sort every set; in earlier ones, a set of numbers keeps its stored order
        if isinstance(dft, set | frozenset) and _is_seeded(dft):
            dft = list(dft)
            with suppress(TypeError):
                dft = sorted(dft)
        return super().encode_default(dft)


def has_set(value: object) -> bool:
    return any(_sets(value))


def in_stable_order[T](value: T) -> T:
    """Copies a value whose order depends on the seed. A set of numbers keeps the order that stored documents have."""
    copies: dict[int, object] = {}
    for found in _sets(value):
        if _is_seeded(found):
            items = sorted(deepcopy(list(found), copies), key=lambda item: to_json(item, serialize_unknown=True))
            copies[id(found)] = _ordered(set if isinstance(found, set) else frozenset, items)
    return deepcopy(value, copies) if copies else value


def _ordered(base: type, items: list[object]) -> object:
    """It remains a set, as the serializer of a model's field expects."""
    return type(base.__name__, (base,), {"__iter__": lambda _: iter(items)})(items)


def _sets(value: object) -> Iterator[set[object] | frozenset[object]]:
    """Yields inner sets first."""
    for child in _children(value):
        yield from _sets(child)
    if isinstance(value, set | frozenset) and len(value) > 1:
        yield value


def _is_seeded(value: object) -> bool:
    children = _children(value)
    return any(map(_is_seeded, children)) if children else type(value).__hash__ not in _UNSEEDED


def _children(value: object) -> list[object]:
    if isinstance(value, Mapping):
        return list(value.values())
    if isinstance(value, BaseModel):
        return [member for _, member in value]
    if is_dataclass(value) and not isinstance(value, type):
        return [getattr(value, field.name, None) for field in fields(value)]
    return list(value) if isinstance(value, list | tuple | set | frozenset | deque) else []
