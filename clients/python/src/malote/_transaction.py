"""A transaction that the application begins, outside handlers and idempotent routes."""

import inspect
from collections.abc import Callable
from typing import Any

from ._database import AsyncAdapter, Blocking, Tx, transact
from ._errors import UsageError
from ._handler import current, is_unstarted, route_calls


async def run_transaction(database: AsyncAdapter[Tx], function: Callable[[Tx], Any]) -> Any:
    if (event := current.get()) and event.connection is not None:
        raise UsageError("a handler must use the transaction that it was given")

    async def work(tx: Tx) -> Any:
        result = function(tx)
        if inspect.isawaitable(result):
            if isinstance(database, Blocking):
                raise UsageError("the transaction's function is async, so it needs an AsyncService")
            result = await result
        if any(map(is_unstarted, route_calls.get())):
            raise UsageError("the transaction did not await publish, a statement, or another call")
        # after a swallowed SQL error, COMMIT would roll back silently
        await database.query(tx, "SELECT ''")
        return result

    calls = route_calls.set([])
    try:
        return await transact(database, None, work)
    finally:
        route_calls.reset(calls)
