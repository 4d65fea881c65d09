"""A message is published, scheduled or cancelled only with its transaction."""

import pytest

from harness.jobs import Job
from harness.process import wait_for
from harness.system import NOTHING, ONCE, System


def test_an_event_exists_only_if_its_transaction_commits(system: System) -> None:
    committed, failed = Job("write", "publish"), Job("write", "publish", "raise")
    assert (system.post("/plain", committed).status, system.changes(committed)) == (204, ONCE)
    assert (system.post("/plain", failed).status, system.changes(failed)) == (500, NOTHING)
    [event] = system.published(committed)
    assert (event["topic"], event["key"], event["headers"]["source"]) == ("results", committed.key, "conformance")


@pytest.mark.parametrize("step", ["publish_on_pool", "publish_undeclared"])
def test_a_mistaken_publish_is_refused(system: System, step: str) -> None:
    job = Job("write", step)
    assert (system.post("/plain", job).status, system.changes(job)) == (500, NOTHING)
    assert system.deliver(job) == ("dead", NOTHING)


def test_a_handler_cannot_publish_in_another_transaction(system: System) -> None:
    assert system.deliver(Job("write", "publish_elsewhere")) == ("dead", NOTHING)


def cancel(system: System, id: str, *steps: str) -> list[str]:
    job = Job(f"cancel:{id}", *steps)
    system.deliver(job)
    return [entry["key"] for entry in system.entries(job)]


def test_a_scheduled_message_waits_and_can_be_cancelled(system: System) -> None:
    job = Job("schedule:3600")
    [before] = system.values("SELECT now()")
    system.deliver(job)
    [entry] = system.entries(job)
    # the application may use its own clock
    query = """SELECT due_at BETWEEN %s + interval '59 min' AND now() + interval '61 min'
                 FROM malote.scheduled WHERE id = %s"""
    assert cancel(system, entry["key"], "reject") == []
    assert system.values(query, before, entry["key"]) == [True]
    assert cancel(system, entry["key"]) == ["true"]
    assert system.values(query, before, entry["key"]) == []
    assert cancel(system, entry["key"]) == ["false"]
    assert system.published(job) == []


def test_a_due_message_is_published_once(system: System) -> None:
    job = Job("schedule:0")
    assert system.post("/plain", job).status == 204
    wait_for("the due message", lambda: system.published(job))
    assert cancel(system, system.entries(job)[0]["key"]) == ["false"]
    [event] = system.published(job)
    assert (event["type"], event["topic"], event["payload"]) == ("job.due.v1", "results", job.result)
