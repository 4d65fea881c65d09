"""An attempt does not start in a process where an earlier one with its key still runs."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from harness.jobs import Job
from harness.system import NOTHING, ONCE, System, signed
from harness.web import Response


@pytest.mark.parametrize("kind", ["event", "effect"])
def test_an_attempt_does_not_overlap_a_running_one_with_its_key(system: System, kind: str) -> None:
    # The second attempt has a job of its own, so that a wrong client answers it instead of blocking.
    first, second, other = jobs = [Job("ask") for _ in range(3)]
    blocked = system.control.block(first, ["write", "publish"])
    script = system.control.answer(second, ["write", "publish"])
    system.control.answer(other, ["write", "publish"])

    def attempt(job: Job, key: str) -> Response:
        request = system.event_request(job, kind)
        request.headers["idempotency-key"] = key
        return system.request(signed(request, id=key))

    with ThreadPoolExecutor() as threads:
        running = threads.submit(attempt, first, first.id)
        try:
            blocked.wait_for_calls(1)
            refused = attempt(second, first.id)
            assert attempt(other, other.id).status == 204
        finally:
            blocked.release()
    assert (refused.status, refused.headers.get("malote-error")) == (409, "AttemptRunning")
    assert 1 <= int(refused.headers["retry-after"]) <= 60
    assert (running.result().status, script.calls) == (204, [])
    assert [system.changes(job) for job in jobs] == [ONCE, NOTHING, ONCE]
    assert attempt(second, first.id).status == 204
