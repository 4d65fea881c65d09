"""A handler's `on_commit` callbacks. They run at malote's commit, after the handler and the rest of its batch."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import copy_context
from functools import wraps
from typing import Any

from ._handler import current, logger
from ._redaction import redact


class Callbacks:
    """Those of one transaction."""

    def __init__(self, connection: Any) -> None:
        self._connection, self._register = connection, connection.on_commit
        self._failures: dict[str, Exception] = {}

    def on_commit(self, func: Callable[[], object], robust: bool = False) -> None:
        event = current.get()
        self._register(self._bound(func, event.delivery.id, robust) if event else func, robust)

    def _bound(self, func: Callable[[], object], event: str, robust: bool) -> Callable[[], None]:
        context, tenant = copy_context(), _tenant_of(self._connection)

        @wraps(func)
        def callback() -> None:
            if event in self._failures:
                return
            try:
                with keeping_tenant(self._connection):
                    _set_tenant(self._connection, tenant)
                    context.run(func)
            except Exception as error:
                if robust:
                    raise
                # Django would drop the callbacks of the batch's other events
                self._failures[event] = error

        return callback

    def raise_failure(self) -> None:
        """Raises the first failure, and logs the others."""
        failures = list(self._failures.items())
        for event, error in failures[1:]:
            logger.error("an on_commit callback of event %s failed", event, exc_info=redact(error))
        if failures:
            raise failures[0][1]


def _tenant_of(connection: Any) -> tuple[object, bool] | None:
    """django-tenants keeps the tenant on the connection. Returns the arguments of its `set_tenant`."""
    return (connection.tenant, connection.include_public_schema) if hasattr(connection, "set_tenant") else None


def _set_tenant(connection: Any, tenant: tuple[object, bool] | None) -> None:
    # each call clears caches
    if tenant and tenant != _tenant_of(connection):
        connection.set_tenant(*tenant)


@contextmanager
def keeping_tenant(connection: Any) -> Iterator[None]:
    previous = _tenant_of(connection)
    try:
        yield
    finally:
        _set_tenant(connection, previous)
