"""An external call has a stable key and runs outside the transaction that records its result."""

import pytest

from harness.jobs import Job
from harness.process import wait_for
from harness.system import ONCE, System


@pytest.mark.parametrize("kind", ["effect", "call"])
def test_an_effect_has_one_key_and_is_recorded_once(system: System, kind: str) -> None:
    keys = []
    for failure in (None, ["write", "raise"]):
        job = Job()
        script = system.control.answer(job, failure, ["write"])
        state, changes = system.deliver(job, kind)
        assert (state, changes.entries) == ("done", 1)
        # unlike the event's ID, the sidecar's key also holds for a repeated command
        request, _ = system.exchanges(job)[0]
        keys.append(request.headers["idempotency-key"])
        assert [call.headers["idempotency-key"] for call in script.calls] == [keys[-1]] * 2
    assert keys[0] != keys[1]


def test_an_effect_is_called_outside_the_transaction(system: System) -> None:
    job = Job()
    script = system.control.block(job, ["write", "publish"])
    system.send(job, "effect")
    script.wait_for_calls(1)
    query = "SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND state ~ 'in transaction'"
    wait_for("all transactions to end", lambda: not system.values(query))
    script.release()
    assert system.outcome(job) == ("done", ONCE)
