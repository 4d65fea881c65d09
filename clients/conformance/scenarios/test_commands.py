"""A saga's command commits with one reply. The kind `call` is a command with an effect."""

import pytest

from harness.jobs import Job
from harness.process import wait_for
from harness.system import NOTHING, Changes, System

ACCEPTED = Changes(1, ["job.accepted.v1"])


@pytest.mark.parametrize("kind", ["command", "call"])
@pytest.mark.parametrize(("number", "reply"), [(1, "job.accepted.v1"), (-1, "job.refused.v1")])
def test_a_command_commits_with_its_reply(system: System, kind: str, number: int, reply: str) -> None:
    job = Job("ask", number=number)
    system.control.answer(job, ["write"])
    assert system.deliver(job, kind) == ("done", Changes(1, [reply]))
    [event] = system.published(job)
    assert (event["topic"], event["key"], event["payload"]) == ("replies", job.key, job.result)
    assert event["headers"]["malotesagaoperation"] == f"{job.id}:do:1:step"


def test_a_repeated_command_gets_the_stored_reply(system: System) -> None:
    job = Job("write", "ask")
    system.control.answer(job, ["raise"], [])
    assert system.deliver(job, "command") == ("done", ACCEPTED)
    # until the sidecar has settled the retry, a repeat would merge with it
    parked = "SELECT 1 FROM malote.parked WHERE event_id = %s"
    wait_for("the end of the retry", lambda: not system.values(parked, job.id))
    repeat = Job(key=job.key)
    repeat.payload = job.payload
    address = {"malotesagaid": job.id, "malotesagaoperation": f"{job.id}:do:1:step"}
    assert system.deliver(repeat, "command", **address) == ("done", NOTHING)
    assert system.changes(job) == Changes(1, ["job.accepted.v1"] * 2)


def test_a_command_after_its_compensation_is_not_executed(system: System) -> None:
    job, undo = Job("write"), Job("write")
    address = {"malotesagaid": job.id, "malotesagaoperation": f"{job.id}:undo:1:step"}
    assert system.deliver(undo, "undo", **address, malotesagaundoes=f"{job.id}:do:1:step") == ("done", ACCEPTED)
    assert system.deliver(job, "command") == ("done", NOTHING)
