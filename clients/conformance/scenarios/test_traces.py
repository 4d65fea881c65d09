"""One trace spans the request, the event and its handler."""

from harness.jobs import Job
from harness.system import ONCE, System


def test_a_handler_continues_the_trace_of_its_event(system: System) -> None:
    job = Job("write", "publish")
    assert system.deliver(job, traceparent=job.traceparent, tracestate="suite=1") == ("done", ONCE)
    assert system.entries(job)[0]["trace"] == job.trace
    headers = system.published(job)[0]["headers"]
    assert job.trace in headers["traceparent"]
    assert headers["tracestate"] == "suite=1"


def test_an_event_carries_the_current_trace(system: System) -> None:
    job = Job("publish")
    assert system.post("/plain", job, traceparent=job.traceparent).status == 204
    assert job.trace in system.published(job)[0]["headers"]["traceparent"]
