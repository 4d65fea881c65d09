"""A rollback expires a session's objects, which a closed or async session cannot reload."""

from sqlalchemy.orm import Session
from sqlalchemy.orm.attributes import instance_state, set_committed_value


def restore_keys(session: Session) -> None:
    """Keeps the primary keys readable, as for an access log. Any other value could be stale."""
    for instance in session.identity_map.values():
        state = instance_state(instance)
        for column, value in zip(state.mapper.primary_key, state.identity or (), strict=True):
            if (name := state.mapper.get_property_by_column(column).key) not in state.dict:
                set_committed_value(instance, name, value)
