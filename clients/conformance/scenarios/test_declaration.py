"""The declaration follows from the code. The sidecar of every scenario is configured by it."""

import hashlib
import json
from typing import Any

from jsonschema.validators import validator_for

from harness.jobs import Job
from harness.system import System, signed
from harness.web import Request

OTHER_PAYLOADS = {"job.bytes.v1", "job.blob.v1", "job.empty.v1"}


def entries(system: System, section: str) -> dict[str, dict[str, Any]]:
    return {entry["type"]: entry for entry in json.loads(system.declaration.body)[section]}


def test_the_declaration_lists_the_handlers(system: System) -> None:
    assert json.loads(system.declaration.body)["service"] == "conformance"
    consumes, answers = entries(system, "consumes"), entries(system, "answers")
    assert {name: (entry["topic"], entry.get("batch")) for name, entry in consumes.items()} == {
        "job.event.v1": ("jobs", None),
        "job.effect.v1": ("jobs", None),
        "job.batch.v1": ("batches", 10 if system.has_batches else None),
        "job.bytes.v1": ("batches", 10 if system.has_batches else None),
        "job.empty.v1": ("jobs", None),
    }
    for name in consumes.keys() - OTHER_PAYLOADS:
        assert sorted(consumes[name]["emits"]) == ["job.done.v1", "job.due.v1"]
    assert set(answers) == {"job.command.v1", "job.undo.v1", "job.call.v1"}
    expected = {"topic": "commands", "done": "job.accepted.v1", "refused": "job.refused.v1"}
    for entry in answers.values():
        assert expected.items() <= entry.items()


def test_the_declaration_lists_emitted_types_and_required_outcomes(system: System) -> None:
    emits = entries(system, "emits")
    assert {name: (entry["topic"], entry.get("terminal", False)) for name, entry in emits.items()} == {
        "job.done.v1": ("results", True),
        "job.due.v1": ("results", False),
        "job.blob.v1": ("results", True),
        "job.batch.v1": ("batches", False),
        "job.accepted.v1": ("replies", False),
        "job.refused.v1": ("replies", False),
    }
    assert emits["job.due.v1"]["must_lead_to"] == {"types": ["job.done.v1"], "within": "30s"}


def test_schemas_describe_the_payloads_and_allow_added_fields(system: System) -> None:
    job = Job("write")
    for section, payload in [("consumes", job.payload), ("answers", job.payload), ("emits", job.result)]:
        for name, entry in entries(system, section).items():
            if name in OTHER_PAYLOADS:
                assert (entry["schema"] == {}) == (name != "job.empty.v1")
                continue
            validator = validator_for(entry["schema"])(entry["schema"])
            validator.validate((job.payload if name == "job.batch.v1" else payload) | {"added": 1})
            assert not validator.is_valid(payload | {"key": 1})
            assert not validator.is_valid({})


def test_every_response_has_the_hash_of_the_declaration(system: System) -> None:
    for request, status in [
        (Request("HEAD", "/events"), 200),
        (Request("GET", "/events"), 401),
        (signed(Request("GET", "/events")), 200),
        (signed(system.event_request(Job())), 204),
        (signed(system.event_request(Job("raise"))), 500),
    ]:
        response = system.request(request)
        assert response.status == status
        assert response.headers["malote-declaration"] == hashlib.sha256(system.declaration.body).hexdigest()
