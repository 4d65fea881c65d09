"""Deferred replies, and the calls that start, signal, cancel and read a saga."""

import pytest

from harness.jobs import Job
from harness.process import wait_for
from harness.system import NOTHING, Changes, System, signed


def results(system: System, job: Job) -> list[str]:
    return [entry["key"] for entry in system.entries(job)]


def wait_for_status(system: System, job: Job, status: str) -> None:
    query = "SELECT malote.read_saga('conformance', 'job', %s) ->> 'status'"
    wait_for(f"the status {status}", lambda: system.values(query, job.key) == [status])


@pytest.mark.parametrize("kind", ["command", "call"])
def test_a_deferred_reply_is_sent_once(system: System, kind: str) -> None:
    command = Job("ask", number=0)
    system.control.answer(command, ["write"])
    assert system.deliver(command, kind) == ("done", Changes(1, []))
    assert system.post("/plain", Job("send_reply", "raise", key=command.key)).status == 500
    webhook = Job("send_reply", "send_reply", key=command.key)
    assert system.post("/plain", webhook).status == 204
    assert results(system, webhook) == ["sent", "duplicate"]
    [reply] = system.published(webhook)
    assert (reply["topic"], reply["key"], reply["payload"]) == ("replies", command.key, webhook.result)
    assert reply["headers"]["malotesagaoperation"] == f"{command.id}:do:1:step"


def test_a_saga_starts_once_and_completes_after_its_signal(system: System) -> None:
    job = Job("read_saga", "start_saga", "start_saga", "read_saga")
    assert system.post("/plain", Job("start_saga", "raise", key=job.key)).status == 500
    system.deliver(job)
    assert results(system, job) == ["none", "true", "false", "running 7"]
    signal, late = Job("signal_saga", key=job.key, number=2**53 + 1), Job("signal_saga", "read_saga", key=job.key)
    system.deliver(signal)
    wait_for_status(system, job, "completed")
    system.post("/plain", late)
    assert results(system, signal) + results(system, late) == ["true", "false", f"completed {2**53 + 1}"]
    [end] = [event for event in system.published(job) if event["type"] == "job.done.v1"]
    assert (end["topic"], end["key"], end["payload"]) == ("results", job.key, job.result | {"number": 2**53 + 1})


def test_a_definition_that_differs_from_the_stored_one_does_not_start(system: System) -> None:
    job, edit = Job("write", "start_saga"), "UPDATE malote.saga_document SET document = replace(document, %s, %s)"
    # a library must not rely on an earlier comparison
    assert system.post("/plain", Job("start_saga")).status == 204
    system.db.execute(edit, ['"1h"', '"2h"'])
    try:
        assert system.post("/plain", job).status == 500
    finally:
        system.db.execute(edit, ['"2h"', '"1h"'])
    assert system.changes(job) == NOTHING
    assert system.post("/plain", job).status == 204
    assert results(system, job) == [job.key, "true"]


def test_a_saga_starts_before_the_schema_can_compare_it(system: System) -> None:
    job = Job("start_saga")
    system.db.execute("ALTER FUNCTION malote.start_checked_saga RENAME TO absent")
    try:
        system.application.restart()
        assert system.post("/plain", job).status == 204
    finally:
        system.db.execute("ALTER FUNCTION malote.absent RENAME TO start_checked_saga")
    assert results(system, job) == ["true"]
    test_a_definition_that_differs_from_the_stored_one_does_not_start(system)


def test_a_cancelled_saga_is_compensated(system: System) -> None:
    job = Job("start_saga", "cancel_saga")
    system.post("/plain", job)
    wait_for_status(system, job, "compensated")
    system.post("/plain", job)
    assert results(system, job) == ["true", "true", "false", "false"]


@pytest.mark.parametrize("step", ["send_reply", "signal_saga", "cancel_saga"])
def test_an_unknown_reference_or_key_is_not_found(system: System, step: str) -> None:
    job = Job("write", step)
    assert system.request(signed(system.event_request(job))).headers["malote-error"] == "NotFound"
    assert system.changes(job) == NOTHING
