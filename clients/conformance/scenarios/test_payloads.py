"""A handler receives exactly what was sent, or does not run."""

import pytest

from harness.jobs import Job
from harness.system import NOTHING, ONCE, System


@pytest.mark.parametrize("number", [2**53 - 1, 2**53 + 1, 2**63 - 1, 1 - 2**63])
def test_a_large_integer_is_exact_or_refused(system: System, number: int) -> None:
    job = Job("write", "publish", number=number)
    if system.deliver(job) == ("dead", NOTHING):
        assert abs(number) > 2**53
    else:
        assert [entry["number"] for entry in system.entries(job)] == [number]
        assert [event["payload"] for event in system.published(job)] == [job.result]


@pytest.mark.parametrize("fields", [{}, {"number": None}, {"number": "private"}, {"number": 4111.25}], ids=str)
def test_an_invalid_payload_is_rejected_without_its_values(system: System, fields: dict[str, object]) -> None:
    job = Job("write")
    del job.payload["number"]
    job.payload |= fields
    assert system.deliver(job) == ("dead", NOTHING)
    [(_, response)] = system.exchanges(job)
    assert "number" in response.headers["malote-reject"]
    assert not [value for value in ("private", "4111.25", job.key) if value in repr(response)]


def test_unknown_fields_are_ignored_up_to_the_size_of_an_event(system: System) -> None:
    job = Job("write", "publish")
    # the characters straddle the chunks in which a server reads the body
    job.payload["added"] = "✓" * 300_000
    assert system.deliver(job) == ("done", ONCE)
