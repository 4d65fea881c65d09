"""A record has headers under their exact names, beside its CloudEvents attributes."""

import json
from dataclasses import replace
from typing import Any

import pytest

from harness.jobs import Job
from harness.process import wait_for
from harness.system import NOTHING, System, signed
from harness.web import Request

HEADERS = {"tenant-id": 'ação "1"', "Tenant-Id": "other", "__TypeId__": "com.example.Order", "__proto__": "", "id": "7"}


def forward(headers: dict[str, str]) -> str:
    return f"forward:{json.dumps(headers)}"


def received(system: System, job: Job, count: int = 1) -> list[dict[str, str]]:
    wait_for("the handler of the forwarded job", lambda: len(system.entries(job)) >= count)
    return [json.loads(entry["key"]) for entry in system.entries(job)]


def post(system: System, request: Request, *attributes: object) -> int:
    """Gives each event its attribute, unless that is None."""
    body: Any = json.loads(request.body)
    for event, attribute in zip(body if isinstance(body, list) else [body], attributes, strict=True):
        if attribute is not None:
            event["maloterecordheaders"] = attribute
    return system.request(signed(replace(request, body=json.dumps(body).encode()))).status


def test_record_headers_reach_a_handler_through_the_sidecar(system: System) -> None:
    plain, handled = Job(forward(HEADERS)), Job(forward(HEADERS))
    assert system.post("/plain", plain).status == 204
    system.send(handled)
    assert [received(system, job) for job in (plain, handled)] == [[HEADERS], [HEADERS]]


@pytest.mark.parametrize("name", ["", "ce_id", "Content-Type"])
def test_a_reserved_name_is_refused(system: System, name: str) -> None:
    job = Job("write", forward({name: "a"}))
    assert (system.post("/plain", job).status, system.changes(job)) == (500, NOTHING)


def test_record_headers_are_not_inherited(system: System) -> None:
    job = Job("write_record_headers", forward({}))
    assert post(system, system.event_request(job), json.dumps(HEADERS)) == 204
    assert received(system, job, 2) == [HEADERS, {}]
    assert "maloterecordheaders" not in system.published(job)[0]["headers"]


def test_an_effect_gets_record_headers(system: System) -> None:
    job = Job()
    system.control.answer(job, ["write_record_headers"])
    assert post(system, system.event_request(job, "effect"), json.dumps(HEADERS)) == 204
    assert received(system, job) == [HEADERS]


def test_a_malformed_attribute_gives_no_record_headers(system: System) -> None:
    for attribute in ["", "{", "null", '"text"', '["a"]', '{"a": 1, "b": null}', "[" * 100_000, 7, {"a": "b"}]:
        job = Job("write_record_headers")
        assert post(system, system.event_request(job), attribute) == 204
        assert received(system, job) == [{}]


@pytest.mark.batches
def test_each_event_of_a_batch_has_its_own_record_headers(system: System) -> None:
    jobs = [Job("write_record_headers") for _ in range(3)]
    assert post(system, system.batch_request(jobs), json.dumps(HEADERS), None, '{"a": "b"}') == 204
    assert [received(system, job) for job in jobs] == [[HEADERS], [{}], [{"a": "b"}]]


@pytest.mark.batches
def test_a_batch_publishes_record_headers(system: System) -> None:
    # after a first batch, a library holds events back for the fast path
    for _ in range(2):
        given = [{}, HEADERS, {}, {"a": "b"}]
        jobs = [Job(forward(headers)) for headers in given]
        assert system.request(signed(system.batch_request(jobs))).status == 204
        assert [received(system, job) for job in jobs] == [[headers] for headers in given]
