"""Trace propagation, if OpenTelemetry's API is installed."""

from collections.abc import Mapping
from contextlib import AbstractContextManager, nullcontext

try:
    from opentelemetry import context, trace
    from opentelemetry.trace.propagation.tracecontext import TraceContextTextMapPropagator
except ImportError:
    IS_INSTALLED = False
else:
    IS_INSTALLED = True
    _tracer = trace.get_tracer("malote")


def span(name: str, carrier: Mapping[str, str]) -> AbstractContextManager[object]:
    if not IS_INSTALLED:
        return nullcontext()
    parent = TraceContextTextMapPropagator().extract(carrier, context.get_current())
    return _tracer.start_as_current_span(name, parent, trace.SpanKind.CONSUMER)


def headers(only_recorded: bool = False) -> dict[str, str]:
    carrier: dict[str, str] = {}
    if IS_INSTALLED and (not only_recorded or trace.get_current_span().is_recording()):
        TraceContextTextMapPropagator().inject(carrier)
    return carrier
