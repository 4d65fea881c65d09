"""A rollback expires a session's objects, which a closed or async session cannot reload."""

from collections.abc import Callable
from contextlib import suppress
from copy import deepcopy

from sqlalchemy import event
from sqlalchemy.orm import Session
from sqlalchemy.orm.attributes import instance_state, set_committed_value

from .internals import was_flushed

_LOADED = "malote.loaded"


def remember(session: Session) -> Callable[[], None]:
    """Call the result after the rollback. An open session could write stale values, so they await its close."""
    loaded = {}
    for state in map(instance_state, session.identity_map.values()):
        # a flush forgets which attributes it has written
        if not was_flushed(session, state):
            names = state.unmodified.intersection(state.dict, state.mapper.column_attrs.keys())
            # a column's type may not support copies
            with suppress(Exception):
                loaded[state] = deepcopy({name: state.dict[name] for name in names})

    def after_rollback() -> None:
        _restore_keys(session)
        if _LOADED not in session.info:
            event.listen(session, "persistent_to_detached", _restore_columns)
            event.listen(session, "after_commit", lambda committed: committed.info[_LOADED].clear())
        session.info[_LOADED] = loaded

    return after_rollback


def _restore_columns(session: Session, instance: object) -> None:
    # it may have been collected
    if instance is not None:
        for name, value in session.info[_LOADED].pop(instance_state(instance), {}).items():
            if name not in vars(instance):
                set_committed_value(instance, name, value)


def _restore_keys(session: Session) -> None:
    for instance in session.identity_map.values():
        state = instance_state(instance)
        for column, value in zip(state.mapper.primary_key, state.identity or (), strict=True):
            if (name := state.mapper.get_property_by_column(column).key) not in state.dict:
                set_committed_value(instance, name, value)
