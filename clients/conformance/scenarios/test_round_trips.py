"""Rule 3: what is published reads back."""

from harness.jobs import Job
from harness.system import NOTHING, Changes, System
from scenarios.test_sagas import results


def test_a_value_that_would_change_is_refused(system: System) -> None:
    job = Job("write", "publish_unreadable")
    assert (system.post("/plain", job).status, system.changes(job)) == (500, NOTHING)


def test_a_deferred_reply_for_another_key_is_refused(system: System) -> None:
    command = Job("write", number=0)
    assert system.deliver(command, "command") == ("done", Changes(1, []))
    other, own = Job(f"send_reply:{command.key}"), Job("send_reply", key=command.key)
    assert (system.post("/plain", other).status, system.changes(other)) == (500, NOTHING)
    assert (system.post("/plain", own).status, results(system, own)) == (204, ["sent"])


def test_a_reply_is_deferred_before_the_schema_can_compare_its_key(system: System) -> None:
    system.db.execute("ALTER FUNCTION malote.reply_later_checked RENAME TO absent")
    try:
        system.application.restart()
        assert system.deliver(Job("write", number=0), "command") == ("done", Changes(1, []))
    finally:
        system.db.execute("ALTER FUNCTION malote.absent RENAME TO reply_later_checked")
    test_a_deferred_reply_for_another_key_is_refused(system)
