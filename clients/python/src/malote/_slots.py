"""Limits malote's share of a connection pool. A transaction waits for its slot before it takes a connection."""

import asyncio
import threading
from collections import OrderedDict
from concurrent.futures import Future, wait
from contextlib import ExitStack

from ._attempts import Attempt
from ._database import Capacity, hooks_of

_HANDLERS = "_malote_handlers"


class _Semaphore:
    """A fair semaphore that threads and event loops can share."""

    def __init__(self) -> None:
        self._lock, self._limit = threading.Lock(), 0
        self._holders: set[Future[None]] = set()
        self._waiters: OrderedDict[Future[None], None] = OrderedDict()

    def request(self, limit: int) -> Future[None]:
        ticket: Future[None] = Future()
        with self._lock:
            # a pool can be resized
            self._limit, self._waiters[ticket] = limit, None
            self._grant()
        return ticket

    def release(self, ticket: Future[None]) -> None:
        with self._lock:
            self._waiters.pop(ticket, None)
            self._holders.discard(ticket)
            self._grant()

    def _grant(self) -> None:
        while self._waiters and len(self._holders) < self._limit:
            ticket, _ = self._waiters.popitem(last=False)
            self._holders.add(ticket)
            ticket.set_result(None)


def capacity_of(database: object) -> Capacity | None:
    return hooks_of(database)._capacity()


async def take_slot(
    capacity: Capacity | None, *, may_block: bool, is_handler: bool = False, attempt: Attempt | None = None
) -> ExitStack:
    """Closing the result frees the slot."""
    if capacity is None:
        return ExitStack()
    # Handlers queue among themselves first, so a backlog is never ahead of a route.
    limits = {_HANDLERS: min(capacity.size * 3 // 4, capacity.size - 2)} if is_handler else {}
    # The last connection serves the transactions that also query the pool.
    limits["_malote_transactions"] = capacity.size - 1
    with ExitStack() as slot:
        for name, limit in limits.items():
            # on the pool, where other services and other copies of this package find it
            semaphore = vars(capacity.pool).setdefault(name, _Semaphore())
            ticket = semaphore.request(max(1, limit))
            slot.callback(semaphore.release, ticket)
            if ticket.done():
                continue
            if may_block:
                wait([ticket], capacity.timeout)
            else:
                await asyncio.wait([asyncio.wrap_future(ticket)], timeout=capacity.timeout)
            if not ticket.done():
                raise capacity.timeout_error(f"malote's share of the pool was in use for {capacity.timeout} seconds")
        if attempt:
            slot.enter_context(attempt.holding(vars(capacity.pool)[_HANDLERS], max(1, limits[_HANDLERS])))
        return slot.pop_all()
