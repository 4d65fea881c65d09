"""Signatures, and requests that must not reach a handler."""

from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from datetime import timedelta

import pytest

from harness.jobs import Job
from harness.system import NEW_SECRET, NOTHING, OLD_SECRET, ONCE, UNKNOWN_SECRET, System, signed
from harness.web import Request


def with_header(name: str, value: str) -> Callable[[Request], Request]:
    return lambda request: replace(request, headers=signed(request).headers | {name: value})


INVALID: dict[str, Callable[[Request], Request]] = {
    "unsigned": lambda request: request,
    "unknown_secret": lambda request: signed(request, UNKNOWN_SECRET),
    "expired": lambda request: signed(request, age=timedelta(hours=1)),
    "future": lambda request: signed(request, age=timedelta(hours=-1)),
    "changed_body": lambda request: replace(signed(request), body=request.body + b" "),
    "changed_id": with_header("webhook-id", "other"),
    "malformed_signature": with_header("webhook-signature", "v1 v1, v1,é v1,AA=="),
    "malformed_timestamp": with_header("webhook-timestamp", "NaN"),
}


@pytest.mark.parametrize("mistake", INVALID)
def test_an_invalid_signature_gets_401(system: System, mistake: str) -> None:
    job = Job("write")
    for request in (system.event_request(job), system.batch_request([job])):
        response = system.request(INVALID[mistake](request))
        assert (response.status, response.headers.get("malote-error"), system.changes(job)) == (401, None, NOTHING)


def test_both_secrets_of_a_rotation_are_accepted(system: System) -> None:
    for secret in (OLD_SECRET, NEW_SECRET):
        job = Job("write", "publish")
        assert (system.request(signed(system.event_request(job), secret)).status, system.changes(job)) == (204, ONCE)


def test_without_a_secret_nothing_is_accepted(system: System) -> None:
    request = system.event_request(Job("write"))
    with system.application.restarted(MALOTE_WEBHOOK_SECRETS=""):
        assert [system.request(sent).status for sent in (request, signed(request))] == [401, 401]


def test_a_type_without_a_handler_is_not_acknowledged(system: System) -> None:
    job = Job()
    response = system.request(signed(system.event_request(job, "unknown")))
    assert (response.status, response.headers.get("malote-error")) == (500, "NoHandler")
    assert system.values("SELECT state FROM malote.inbox WHERE event_id = %s", job.id) == []


def test_a_request_without_a_token_changes_nothing(system: System) -> None:
    job = Job("write")
    request = system.event_request(job)
    del request.headers["malote-attempt"]
    assert system.request(signed(request)).status >= 400
    assert system.changes(job) == NOTHING


@pytest.mark.parametrize("body", [b"", b"{", b"null", b"[1]", b'{"type": []}'])
def test_a_malformed_body_gets_an_error(system: System, body: bytes) -> None:
    assert system.request(signed(replace(system.event_request(Job()), body=body))).status >= 400


def test_a_body_is_limited_to_8_mib(system: System) -> None:
    job = Job("write", "publish")
    request = system.event_request(job)
    # a server may close the connection before it has read the body
    with suppress(ConnectionError):
        assert system.request(signed(replace(request, body=request.body.ljust((8 << 20) + 1)))).status == 413
    assert system.changes(job) == NOTHING
    assert system.request(signed(replace(request, body=request.body.ljust(8 << 20)))).status == 204
    assert system.changes(job) == ONCE
