"""The worker threads of an ASGI request that has a share of the connection pool.

Starlette runs each `def` route, dependency and validation in one of AnyIO's 40 threads, and all 40 may be waiting for
the request's connection. No option selects a limiter for one request, so this wraps `anyio.to_thread.run_sync`.
Calls from anywhere else pass through unchanged.
"""

import sys
from collections.abc import Callable
from concurrent.futures import Future
from contextlib import nullcontext
from contextvars import ContextVar
from functools import cache, wraps
from typing import Any

from ._database import ThreadGuard


class Workers:
    def __init__(self) -> None:
        self.limiter: object | None = None
        self.guard: ThreadGuard = nullcontext
        self.abandoned: list[Future[None]] = []
        """The calls that were still running when their task was cancelled."""

    def reserve(self) -> None:
        if self.limiter is None and "anyio" in sys.modules:
            from anyio import CapacityLimiter, to_thread

            _install()
            self.limiter = CapacityLimiter(to_thread.current_default_thread_limiter().total_tokens)

    def release(self) -> None:
        self.limiter = None


current_workers: ContextVar[Workers | None] = ContextVar("malote.workers", default=None)


@cache
def _install() -> None:
    from anyio import to_thread

    original = to_thread.run_sync

    @wraps(original)
    async def run_sync(func: Callable[..., Any], *args: Any, **options: Any) -> Any:
        workers = current_workers.get()
        if workers is None or workers.limiter is None:
            return await original(func, *args, **options)
        options["limiter"] = options.get("limiter") or workers.limiter
        finished: Future[None] = Future()

        def call() -> Any:
            if not finished.set_running_or_notify_cancel():
                return None
            try:
                with workers.guard():
                    return func(*args)
            finally:
                finished.set_result(None)

        try:
            return await original(call, **options)
        finally:
            if not finished.cancel() and not finished.done():
                workers.abandoned.append(finished)

    to_thread.run_sync = run_sync  # type: ignore[assignment]
