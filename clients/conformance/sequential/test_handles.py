"""What a saga's handle returns from `wait` and `read_many`, and which signals it sends."""

import re
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from uuid import uuid4

import pytest

from harness.process import wait_for
from sequential.sagas import Handle, Refused, Sagas
from sequential.versions import Step, Version

CONFIRM = Step("confirm", waits=True)
VERSIONS = [
    Version("trip", 1, [Step("a", when=True), CONFIRM, Step("z")]),
    Version("trip", 2, [Step("b", "a", when=True), CONFIRM, Step("z")]),
    Version("failing", 1, [Step("a")]),
    Version("unreadable", 1, [CONFIRM]),
]


@pytest.fixture
def trips(sagas: Sagas) -> Handle:
    return sagas.handle("trip", 2)


def start_until_confirm(sagas: Sagas, version: int = 2) -> str:
    """Returns the key of a new trip, once it waits for its signal."""
    key = sagas.start("trip", version)
    wait_for("the step confirm", lambda: "confirm" in [it["step"] for it in sagas.world.read("trip", key)["waiting"]])
    return key


def progress(instance: dict[str, Any] | None) -> tuple[str, list[str]]:
    assert instance
    return instance["status"], instance["passed"]


def test_a_wait_returns_the_instance_of_a_saga_that_has_completed(sagas: Sagas, trips: Handle) -> None:
    key = sagas.start("trip", 1)
    trips.signal(key, id=key)
    wait_for("the saga to complete", lambda: sagas.world.read("trip", key)["status"] == "completed")
    assert trips.wait(key) == {
        "id": sagas.world.read("trip", key)["id"],
        "version": 1,
        "status": "completed",
        "reason": "",
        "state": {"id": key, "stops": ["x", "y", "x"], "note": "first", "seats": 5},
        "waiting": [],
        "passed": ["b", "confirm", "z"],
    }


@pytest.mark.parametrize("step", [None, "z"])
def test_a_wait_ends_with_a_compensated_saga_and_has_its_reason(sagas: Sagas, trips: Handle, step: str | None) -> None:
    key = sagas.start("trip", 2, "2 b")
    instance = trips.wait(key, step=step)
    assert progress(instance) == ("compensated", [])
    assert instance and "declined" in instance["reason"]


def test_a_wait_lasts_until_a_saga_has_started_and_ended(trips: Handle) -> None:
    key = str(uuid4())
    with ThreadPoolExecutor(1) as pool:
        waiting = pool.submit(trips.wait, key)
        trips.start(key)
        trips.wait(key, step="b")
        trips.signal(key, id=key)
        assert progress(waiting.result()) == ("completed", ["b", "confirm", "z"])


@pytest.mark.parametrize("within_ms", [0, 30])
def test_an_expired_wait_returns_the_running_instance(sagas: Sagas, trips: Handle, within_ms: int) -> None:
    instance = trips.wait(start_until_confirm(sagas), within_ms)
    assert progress(instance) == ("running", ["b"])
    assert instance and instance["waiting"] == ["confirm"]


@pytest.mark.parametrize("within_ms", [0, 30])
def test_an_expired_wait_returns_nothing_for_an_unknown_key(trips: Handle, within_ms: int) -> None:
    assert trips.wait("unknown", within_ms) is None


def test_an_expired_wait_logs_why_the_saga_has_not_advanced(sagas: Sagas) -> None:
    key = sagas.start("failing", 1, spoils=True)
    wait_for("an attempt to fail", lambda: sagas.world.has_failed("failing.a", key))
    instance = sagas.handle("failing", 1).wait(key, 0)
    assert instance
    [warning] = [line for line in sagas.world.application.log().splitlines() if instance["id"] in line]
    assert re.search(r"has expired: \w", warning)


@pytest.mark.parametrize("version", [1, 2])
def test_a_wait_for_a_step_takes_the_handles_name_for_it(sagas: Sagas, trips: Handle, version: int) -> None:
    assert progress(trips.wait(sagas.start("trip", version), step="b")) == ("running", ["b"])


def test_a_wait_for_a_step_ends_if_the_step_is_left_out(sagas: Sagas, trips: Handle) -> None:
    key = sagas.start("trip", 2, "2 b.when")
    assert progress(trips.wait(key, step="b")) == ("running", ["b"])
    assert sagas.called(key) == ["2 b.when"]


@pytest.mark.parametrize("step", ["unknown", "a", "b.when"], ids=["unknown", "a former name", "a condition"])
def test_a_wait_refuses_a_name_that_is_not_one_of_its_steps(trips: Handle, step: str) -> None:
    with pytest.raises(Refused, match=f"has no step .?{re.escape(step)}"):
        trips.wait("unknown", 0, step)


def test_read_many_omits_unknown_keys_and_gives_each_other_key_its_instance(sagas: Sagas, trips: Handle) -> None:
    first = sagas.start("trip", 1)
    second = sagas.start("trip", 2)
    of_another_saga = sagas.start("unreadable", 1)
    found = trips.read_many("unknown", second, 'não, "{x}" \\', of_another_saga, first)
    summary = {key: (instance["state"]["id"], instance["version"]) for key, instance in found.items()}
    assert summary == {first: (first, 1), second: (second, 2)}


def test_read_many_accepts_a_repeated_key(sagas: Sagas, trips: Handle) -> None:
    first = sagas.start("trip", 2)
    second = sagas.start("trip", 2)
    found = trips.read_many(first, first, second, first)
    assert {key: instance["state"]["id"] for key, instance in found.items()} == {first: first, second: second}


def test_read_many_returns_each_spelling_of_a_key_as_it_was_given(sagas: Sagas, trips: Handle) -> None:
    key = sagas.start("trip", 2)
    spellings = [key, "{" + key.upper() + "}"]
    found = trips.read_many(*spellings)
    assert {given: instance["state"]["id"] for given, instance in found.items()} == dict.fromkeys(spellings, key)


@pytest.mark.parametrize("keys", [[], ["unknown"]], ids=["no keys", "an unknown key"])
def test_read_many_can_find_nothing(trips: Handle, keys: list[str]) -> None:
    assert trips.read_many(*keys) == {}


def test_read_many_and_wait_return_the_same_instance(sagas: Sagas, trips: Handle) -> None:
    key = start_until_confirm(sagas, version=1)
    instance = trips.read_many(key)[key]
    assert progress(instance) == ("running", ["b"])
    assert instance == trips.wait(key, 0)


def test_an_instance_is_returned_without_a_state_that_does_not_fit_its_type(sagas: Sagas) -> None:
    key = str(uuid4())
    sagas.world.start_unchecked("unreadable", {"id": key, "stops": [{"not": "text"}]})
    instance = sagas.handle("unreadable", 1).read_many(key)[key]
    assert (instance["status"], instance["state"]) == ("running", None)


def test_a_signal_with_the_key_of_another_saga_is_refused(sagas: Sagas, trips: Handle) -> None:
    key = sagas.start("trip", 2)
    with pytest.raises(Refused, match="differs from the key of the saga"):
        trips.signal(key, id=sagas.start("trip", 2))


@pytest.mark.parametrize(("key", "id"), [("trip-one", "TRIP-ONE"), ("trip-two", "triptwo"), ("7", "07")])
def test_a_signal_must_spell_a_key_exactly_if_that_is_text(trips: Handle, key: str, id: str) -> None:
    trips.start(key)
    with pytest.raises(Refused, match="differs from the key of the saga"):
        trips.signal(key, id)
    assert trips.signal(key, id=key)


@pytest.mark.parametrize("form", ["{upper}", "{hex}", "{{{key}}}", "urn:uuid:{key}"])
def test_a_signal_may_spell_a_uuid_in_another_way(sagas: Sagas, trips: Handle, form: str) -> None:
    def spell(key: str) -> str:
        return form.format(key=key, upper=key.upper(), hex=key.replace("-", ""))

    first, second = sagas.start("trip", 2), sagas.start("trip", 2)
    assert trips.signal(first, id=spell(first))
    assert trips.signal(spell(second), id=second)


def test_a_signal_needs_no_field_for_the_key(sagas: Sagas, trips: Handle) -> None:
    key = sagas.start("trip", 2)
    assert trips.signal(key, id=None)
    assert progress(trips.wait(key)) == ("compensated", [])
