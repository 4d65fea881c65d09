"""A payload need not be JSON."""

import pytest

from harness.jobs import Job
from harness.system import BATCH, NOTHING, System, signed

ALL = bytes(range(256))
REGISTRY_HEADER = b"\0\0\0\1\xff"
AVRO = REGISTRY_HEADER + b"\x0eprivate"
# no parser would write this text again
JSON = '{"b": 1.10,\n "data": [1e2, "\\u00e9é\\"]}\\\\"], "b": {"data": {}}}'.encode()
EXACT = [
    (ALL, "application/x-protobuf"),
    (b"", "application/x-protobuf"),
    (b" 1", "application/x-protobuf"),
    (AVRO, None),
    # a JSON parser that detects encodings takes these for UTF-32
    (b"\0\0\0\0\x07\x02a", None),
    (b"\0\0\xff\xfe\x07", None),
    ('\ufeff "ação"\0\r\n'.encode(), "text/plain; charset=utf-8"),
    ("ação".encode("latin-1"), "text/plain"),
    (JSON, "application/json"),
    (b"[ ]", "application/x+json"),
    # a handler of JSON would not get what surrounds it
    (b"\xef\xbb\xbf {}\n", "application/json"),
    (REGISTRY_HEADER + b"{}", None),
    # Protobuf's field 4 with the value 49, and its field 1 with a string: both are also JSON, after white space
    (b" 1", None),
    (b'\n"' + b"x" * 33 + b'"', None),
]


def send(system: System, kind: str, payload: bytes, content_type: str | None = None) -> Job:
    job = Job()
    job.key = job.id
    system.send(job, kind, payload, **({"datacontenttype": content_type} if content_type else {}))
    return job


def received(system: System, job: Job) -> tuple[bytes, str]:
    assert system.outcome(job)[0] == "done"
    [entry] = system.entries(job)
    data, _, content_type = entry["key"].partition(" ")
    return bytes.fromhex(data), content_type


def published(system: System, job: Job) -> list[tuple[bytes, str, str]]:
    query = """SELECT payload, headers ->> 'datacontenttype', topic FROM malote.outbox
                WHERE type = 'job.blob.v1' AND key = %s ORDER BY seq"""
    return system.db.execute(query, [job.key]).fetchall()


def test_a_handler_of_bytes_gets_them_exactly(system: System) -> None:
    for payload, content_type in EXACT:
        job = send(system, "bytes", payload, content_type)
        assert received(system, job) == (payload, content_type or "application/json")


@pytest.mark.batches
def test_each_event_of_a_batch_has_its_own_bytes(system: System) -> None:
    with system.db.transaction():
        jobs = [send(system, "bytes", *case) for case in EXACT * 3]
    assert [received(system, job)[0] for job in jobs] == [payload for payload, _ in EXACT * 3]
    exchanges = [pair for job in jobs for pair in system.exchanges(job)]
    assert {response.status for request, response in exchanges if request.headers["content-type"] == BATCH} == {204}


def test_a_handler_of_bytes_rejects_the_json_of_a_sidecar_with_an_outdated_declaration(system: System) -> None:
    job = Job()
    response = system.request(signed(system.event_request(job, "bytes")))
    assert (response.status, system.changes(job)) == (422, NOTHING)
    assert "declaration" in response.headers["malote-reject"]


def test_a_handler_of_json_rejects_bytes_and_names_the_fix(system: System) -> None:
    for content_type in ("application/avro", None):
        job = send(system, "empty", AVRO, content_type)
        assert system.outcome(job) == ("dead", NOTHING)
        reason = system.dead_letter(job)["reason"]
        assert "not JSON" in reason and "bytes" in reason.lower()
        assert "private" not in reason


def test_json_behind_a_schema_registrys_header_arrives_as_json(system: System) -> None:
    job = Job("write")
    system.send(job, "event", REGISTRY_HEADER + job.json())
    assert system.outcome(job)[0] == "done"
    assert [entry["number"] for entry in system.entries(job)] == [7]


def test_an_event_without_data_needs_a_type_without_required_fields(system: System) -> None:
    assert system.outcome(send(system, "empty", b""))[0] == "done"
    job = send(system, "event", b"")
    assert system.outcome(job) == ("dead", NOTHING)


def test_bytes_are_published_exactly_if_the_transaction_commits(system: System) -> None:
    steps = [f"publish_bytes:{ALL.hex()}", "publish_bytes:"]
    handled, plain, failed = Job(*steps), Job(*steps), Job(*steps, "raise")
    assert system.deliver(handled)[0] == "done"
    assert system.post("/plain", plain).status == 204
    assert system.post("/plain", failed).status == 500
    expected = [(data, "application/x-job", "results") for data in (ALL, b"")]
    assert [published(system, job) for job in (handled, plain, failed)] == [expected, expected, []]


@pytest.mark.batches
def test_a_batch_publishes_bytes_exactly_and_in_order(system: System) -> None:
    query = "SELECT type, headers ->> 'causationid' FROM malote.outbox WHERE key = %s ORDER BY seq"
    # after a first batch, a library holds events back for the fast path
    for _ in range(2):
        jobs = [Job("publish", f"publish_bytes:{ALL.hex()}", "publish_bytes:", "publish") for _ in range(2)]
        assert system.request(signed(system.batch_request(jobs))).status == 204
        for job in jobs:
            assert published(system, job) == [(data, "application/x-job", "results") for data in (ALL, b"")]
            expected = [(f"job.{kind}.v1", job.id) for kind in ("done", "blob", "blob", "done")]
            assert system.db.execute(query, [job.key]).fetchall() == expected
