"""A handler's second thread cuts in before each line that holds or flushes an event."""

import sys
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from contextvars import copy_context
from itertools import count
from threading import Event, Lock
from types import FrameType
from typing import Any
from uuid import UUID

import pytest
from shop import Confirmed, Placed, Tx, deliver_batch

from malote import Service
from malote._database import run


class SignallingLock:
    def __init__(self, blocked: Event) -> None:
        self._lock, self._blocked = Lock(), blocked

    def __enter__(self) -> None:
        if not self._lock.acquire(blocking=False):
            self._blocked.set()
            self._lock.acquire()

    def __exit__(self, *_: object) -> None:
        self._lock.release()


def interleave(first: Callable[[], None], second: Callable[[], None], line: int, stopped: Event) -> bool:
    """Pauses `first` until `second` has ended or waits for a lock. Returns whether `first` has that many lines."""
    lines, context, previous = count(), copy_context(), sys.gettrace()
    started: list[Future[None]] = []

    def trace(frame: FrameType, event: str, _: object) -> Any:
        if event == "line" and next(lines) == line:
            stopped.clear()
            started.append(threads.submit(context.run, second))
            started[0].add_done_callback(lambda _: stopped.set())
            assert stopped.wait(60)
        return trace if frame.f_code.co_name in ("add", "close", "flush", "lock") else None

    with ThreadPoolExecutor() as threads:
        sys.settrace(trace)
        try:
            first()
        finally:
            sys.settrace(previous)
    for future in started:
        future.result()
    return bool(started)


@pytest.mark.parametrize(
    ("first", "second"),
    [
        ("publish", "publish"),
        ("publish", "SHOW work_mem"),
        ("SHOW work_mem", "publish"),
        ("SHOW work_mem", "SAVEPOINT s"),
    ],
)
def test_threads_lose_no_held_event(
    service: Service[Tx], db: Tx, monkeypatch: pytest.MonkeyPatch, first: str, second: str
) -> None:
    stopped = Event()
    monkeypatch.setattr("malote._fast_path.Lock", lambda: SignallingLock(stopped), raising=False)
    ids: list[UUID] = []
    line, was_reached = -1, False

    @service.on(Placed, emits=[Confirmed])
    def confirm(event: Placed, tx: Tx) -> None:
        nonlocal was_reached

        def do(step: str) -> None:
            if step == "publish":
                ids.append(service.publish(tx, Confirmed()))
            else:
                tx.execute(step)

        if not ids:
            vars(tx)["lock"] = SignallingLock(stopped)
            do("publish")
            was_reached = interleave(lambda: do(first), lambda: do(second), line, stopped)
            if was_reached and second == "SAVEPOINT s":
                do("ROLLBACK TO s")

    # later batches take the fast path
    run(deliver_batch(service, db))
    for line in count():
        ids.clear()
        run(deliver_batch(service, db))
        written = db.execute("SELECT DISTINCT id FROM malote.outbox WHERE id = ANY (%s)", [ids]).fetchall()
        assert len(written) == len(ids), line
        if not was_reached:
            break
    assert line > 10, "no event was held"
