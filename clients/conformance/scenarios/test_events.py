"""An event takes effect once, completely or not at all, and in the order of its key."""

import pytest

from harness.jobs import FAILURES, MARK, Job
from harness.process import pgbouncer
from harness.system import ATTEMPTS, NOTHING, ONCE, System, signed


def test_an_event_commits_with_what_it_publishes(system: System) -> None:
    job = Job("write", "publish", key="ação 🚚 \"'\\ %s $1 ?")
    assert system.deliver(job) == ("done", ONCE)
    [event] = system.published(job)
    assert (event["topic"], event["key"], event["payload"]) == ("results", job.key, job.result)
    expected = {"source": "conformance", "causationid": job.id, "correlationid": f"flow-{job.id}"}
    assert expected.items() <= event["headers"].items()
    assert [response.status for _, response in system.exchanges(job)] == [204]


def test_a_duplicate_does_not_run_the_handler(system: System) -> None:
    job = Job("ask", "write", "publish")
    script = system.control.answer(job)
    system.deliver(job)
    request, _ = system.exchanges(job)[0]
    assert system.request(request).status == 204
    assert (system.changes(job), len(script.calls)) == (ONCE, 1)


def test_a_late_request_changes_nothing(system: System) -> None:
    job = Job("write", "publish", "ask")
    system.control.answer(job, None)
    assert system.deliver(job) == ("dead", NOTHING)
    system.control.answer(job)
    assert [system.request(request).status for request, _ in system.exchanges(job)] == [204] * ATTEMPTS
    assert system.changes(job) == NOTHING


@pytest.mark.parametrize("failure", FAILURES)
def test_a_failed_handler_is_rolled_back_and_retried(system: System, failure: str) -> None:
    job = Job("write", "publish", "ask")
    script = system.control.answer(job, FAILURES[failure], [])
    assert system.deliver(job) == ("done", ONCE)
    _, response = system.exchanges(job)[0]
    assert (response.status, len(script.calls)) == (500, 2)
    assert response.headers.get("malote-error")


@pytest.mark.parametrize("step", ["try:commit", "try:rollback"])
def test_a_swallowed_commit_or_rollback_never_splits_a_handler(system: System, step: str) -> None:
    # a library may refuse the call before it reaches the database, which leaves the transaction intact
    assert system.deliver(Job("write", step, "publish")) in [("dead", NOTHING), ("done", ONCE)]
    assert system.deliver(Job("write", step, "publish", "raise")) == ("dead", NOTHING)


def test_a_handler_can_use_savepoints(system: System) -> None:
    job = Job("sql:SAVEPOINT own", "publish", "sql:ROLLBACK TO own", "write", "publish")
    assert system.deliver(job) == ("done", ONCE)


def test_an_exception_is_reported_by_its_class_only(system: System) -> None:
    job = Job("write", "raise")
    assert system.deliver(job) == ("dead", NOTHING)
    assert "Boom" in system.dead_letter(job)["reason"]
    assert "private detail" not in repr(system.exchanges(job))


def test_a_rejection_is_a_dead_letter_at_once(system: System) -> None:
    job = Job("write", "publish", "reject")
    assert system.deliver(job) == ("dead", NOTHING)
    assert [response.status for _, response in system.exchanges(job)] == [422]
    assert system.dead_letter(job)["reason"].endswith("end")


def test_a_deferral_uses_no_attempt(system: System) -> None:
    job = Job("write", "publish", "ask")
    system.control.answer(job, ["defer"], ["raise"], [])
    assert system.deliver(job) == ("done", ONCE)
    _, response = system.exchanges(job)[0]
    assert (response.status, response.headers.get("retry-after")) == (409, "1")


def test_a_key_keeps_its_order_and_blocks_no_other(system: System) -> None:
    first = Job("ask", "write")
    jobs = [first, *(Job("write", key=first.key) for _ in range(3))]
    script = system.control.block(first, ["raise"], [])
    for job in jobs:
        system.send(job)
    script.wait_for_calls(1)
    assert system.deliver(Job("write", "publish")) == ("done", ONCE)
    script.release()
    system.outcome(jobs[-1])
    assert system.values("SELECT id FROM entry WHERE key = %s ORDER BY n", first.key) == [job.id for job in jobs]


def test_concurrent_handlers_share_no_transaction(system: System) -> None:
    jobs = [Job("write", "ask", "publish", *end) for end in ([], ["reject"], [])]
    for job in jobs:
        script = system.control.block(job)
        system.send(job)
        script.wait_for_calls(1)
    system.control.release_all()
    assert [system.outcome(job) for job in jobs] == [("done", ONCE), ("dead", NOTHING), ("done", ONCE)]
    assert all(event["headers"]["causationid"] == job.id for job in jobs for event in system.published(job))


def test_a_killed_connection_is_replaced(system: System) -> None:
    job = Job("write", MARK, "ask", "publish")
    script = system.control.block(job)
    system.send(job)
    script.wait_for_calls(1)
    [backend] = system.handler_backends()
    assert system.values("SELECT pg_terminate_backend(%s, 60000)", backend) == [True]
    script.release()
    assert system.outcome(job) == ("done", ONCE)


def test_only_a_connection_that_breaks_makes_the_commit_unknown(system: System) -> None:
    for steps, expected in [
        (["sql:INSERT INTO disconnect DEFAULT VALUES"], "unknown"),
        (FAILURES["failed_commit"], None),
        (FAILURES["exception"], None),
    ]:
        response = system.request(signed(system.event_request(Job("write", *steps))))
        assert (response.status, response.headers.get("malote-commit")) == (500, expected), steps


def test_a_crash_after_a_commit_in_the_handler_loses_nothing(system: System) -> None:
    job = Job("write", "ask", "publish")
    script = system.control.block(job, ["try:commit", "ask"], [], after=1)
    system.send(job)
    script.wait_for_calls(2)
    system.application.restart()
    script.release()
    assert system.outcome(job) == ("done", ONCE)


def test_a_transaction_pooler_changes_nothing(system: System) -> None:
    with pgbouncer(system.url) as url, system.application.restarted(DATABASE_URL=url, CONFORMANCE_POOLER="1"):
        test_concurrent_handlers_share_no_transaction(system)
        test_a_duplicate_does_not_run_the_handler(system)
        test_a_failed_handler_is_rolled_back_and_retried(system, "commit")
        if system.has_routes:
            job = Job("write", "publish", number=201)
            assert [system.post("/jobs", job, idempotency_key=job.id).status for _ in range(2)] == [201, 201]
            assert system.changes(job) == ONCE
