"""Keeps a blocking effect off the event loop of an AsyncService."""

import asyncio
import inspect
import warnings
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextvars import copy_context
from typing import Any

from ._database import run
from ._dropped import forget

_NEEDS_LOOP = object()


async def call_effect(function: Callable[..., Any], *args: object) -> Any:
    """Returns what the function returns, which may be awaitable."""
    if inspect.iscoroutinefunction(inspect.unwrap(function)):
        return function(*args)

    # as a coroutine, because a future cannot carry StopIteration
    async def call() -> Any:
        try:
            return function(*args)
        except RuntimeError as error:
            if "no running event loop" not in str(error) and "no current event loop" not in str(error):
                raise
            return _NEEDS_LOOP

    # a thread of its own, so that effects that hang cannot use up a pool
    thread, context = ThreadPoolExecutor(1, "malote-effect"), copy_context()
    future = thread.submit(lambda: context.run(run, call()))
    thread.shutdown(wait=False)
    if (result := await asyncio.wrap_future(future)) is not _NEEDS_LOOP:
        return result
    forget()
    warnings.warn(
        "an effect needs the event loop, so it is called again there; declare it with async def", stacklevel=1
    )
    return function(*args)
