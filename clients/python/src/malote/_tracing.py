"""Trace propagation, if OpenTelemetry's API is installed."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager

from ._redaction import redact

try:
    from opentelemetry import context, trace
    from opentelemetry.trace.propagation.tracecontext import TraceContextTextMapPropagator
except ImportError:
    IS_INSTALLED = False
else:
    IS_INSTALLED = True
    _tracer = trace.get_tracer("malote")


@contextmanager
def span(name: str, carrier: Mapping[str, str]) -> Iterator[None]:
    if not IS_INSTALLED:
        yield
        return
    parent = TraceContextTextMapPropagator().extract(carrier, context.get_current())
    with _tracer.start_as_current_span(
        name, parent, trace.SpanKind.CONSUMER, record_exception=False, set_status_on_exception=False
    ) as current:
        try:
            yield
        except Exception as error:
            if current.is_recording():
                redacted = redact(error)
                current.record_exception(redacted)
                current.set_status(trace.StatusCode.ERROR, f"{type(error).__name__}: {redacted}")
            raise


def headers(only_recorded: bool = False) -> dict[str, str]:
    carrier: dict[str, str] = {}
    if IS_INSTALLED and (not only_recorded or trace.get_current_span().is_recording()):
        TraceContextTextMapPropagator().inject(carrier)
    return carrier
