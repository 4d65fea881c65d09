"""Keeps a session's objects readable after a rollback, which expires them. A closed or async session cannot reload."""

from collections.abc import Callable

from sqlalchemy.ext.mutable import Mutable
from sqlalchemy.orm import Session
from sqlalchemy.orm.attributes import instance_state, set_committed_value
from sqlalchemy.orm.collections import collection_adapter


def remember(session: Session) -> Callable[[], None]:
    """Returns a function that restores the loaded attributes, except those that a rollback may change."""
    transaction, loaded = session.get_transaction(), []
    for instance in session.identity_map.values():
        state = instance_state(instance)
        names, relationships = state.unmodified, state.mapper.relationships
        if transaction and state in transaction._dirty:
            # a flush forgets which attributes it has written
            names &= {state.mapper.get_property_by_column(column).key for column in state.mapper.primary_key}
        for name, value in state.dict.items():
            is_stored = name in state.mapper.column_attrs or name in relationships
            if is_stored and name in names and not isinstance(value, Mutable):
                is_collection = hasattr(value, "_sa_adapter")
                loaded.append((instance, name, list(collection_adapter(value)) if is_collection else value))

    def restore() -> None:
        for instance, name, value in loaded:
            if name not in vars(instance):
                set_committed_value(instance, name, value)

    return restore
