//! The OpenTelemetry backend: propagates trace contexts, records spans, and exports them by OTLP.

use super::log;
use malote_core::{Envelope, TraceContext, Tracer};
use opentelemetry::{
    Context, KeyValue, global,
    global::BoxedSpan,
    propagation::{Extractor, Injector, TextMapPropagator},
    trace::{Span as _, SpanKind, TraceContextExt, Tracer as _, TracerProvider as _},
};
use opentelemetry_sdk::{
    Resource, metrics::SdkMeterProvider, propagation::TraceContextPropagator, trace::SdkTracerProvider,
};
use std::sync::{
    Arc,
    atomic::{AtomicBool, Ordering},
};
use tracing_opentelemetry::OpenTelemetrySpanExt;
use tracing_subscriber::{EnvFilter, Layer};

mod endpoint;
mod meter;

use endpoint::Signal;

static TRACING_ENABLED: AtomicBool = AtomicBool::new(false);

/// Flushes telemetry and shuts the exporters down when dropped.
pub struct Guard {
    traces: Option<SdkTracerProvider>,
    metrics: Option<SdkMeterProvider>,
}

impl Drop for Guard {
    fn drop(&mut self) {
        if let Some(Err(error)) = self.traces.take().map(|provider| provider.shutdown()) {
            eprintln!("traces: the last spans could not be exported: {error}");
        }
        if let Some(Err(error)) = self.metrics.take().map(|provider| provider.shutdown()) {
            eprintln!("metrics: the last values could not be exported: {error}");
        }
    }
}

/// Initialises logs, metrics and traces. Call it once, inside the async runtime, and keep the guard until exit.
///
/// Logs go to standard error (`RUST_LOG`, `info` by default; `MALOTE_LOG=json` for JSON lines).
/// [`metrics::installed`](super::metrics::installed) renders the metrics.
///
/// If `OTEL_EXPORTER_OTLP_ENDPOINT` (or `…_TRACES_ENDPOINT`, `…_METRICS_ENDPOINT`) is set, traces and metrics are
/// exported by OTLP over gRPC, with TLS for `https://`. `OTEL_METRICS_EXPORTER=none` exports traces only. Invalid
/// variables are reported on standard error.
pub fn init(service: &str) -> Guard {
    let resource = Resource::builder().with_service_name(service.to_owned()).build();
    let traces = Signal::Traces.endpoint().and_then(|endpoint| provider(resource.clone(), &endpoint));
    let spans = traces.as_ref().map(|p| {
        global::set_tracer_provider(p.clone());
        TRACING_ENABLED.store(true, Ordering::Release);
        // spans are exported at info whatever the log shows
        tracing_opentelemetry::layer().with_tracer(p.tracer("malote")).with_filter(EnvFilter::new("info"))
    });
    log::begin(spans);
    Guard { traces, metrics: meter::init(resource) }
}

fn provider(resource: Resource, endpoint: &str) -> Option<SdkTracerProvider> {
    match endpoint::configure(endpoint, opentelemetry_otlp::SpanExporter::builder().with_tonic()).build() {
        Ok(exporter) => {
            Some(SdkTracerProvider::builder().with_batch_exporter(exporter).with_resource(resource).build())
        }
        Err(error) => {
            eprintln!("traces: cannot be exported, going on without: {error}");
            None
        }
    }
}

struct TraceExtractor(TraceContext);

impl Extractor for TraceExtractor {
    fn get(&self, key: &str) -> Option<&str> {
        match key {
            "traceparent" => Some(&self.0.parent),
            "tracestate" => self.0.state.as_deref(),
            _ => None,
        }
    }
    fn keys(&self) -> Vec<&str> {
        vec!["traceparent", "tracestate"]
    }
}

#[derive(Default)]
struct TraceInjector {
    parent: Option<String>,
    state: Option<String>,
}

impl Injector for TraceInjector {
    fn set(&mut self, key: &str, value: String) {
        match key {
            "traceparent" => self.parent = Some(value),
            "tracestate" if !value.is_empty() => self.state = Some(value),
            _ => {}
        }
    }
}

fn to_context(trace: &TraceContext) -> Context {
    // from an empty context: the current span is not the cause
    TraceContextPropagator::new().extract_with_context(&Context::new(), &TraceExtractor(trace.clone()))
}

fn to_trace_context(context: &Context) -> Option<TraceContext> {
    let mut carrier = TraceInjector::default();
    TraceContextPropagator::new().inject_context(context, &mut carrier);
    carrier.parent.map(|parent| TraceContext { parent, state: carrier.state })
}

pub(super) fn current() -> Option<TraceContext> {
    if !TRACING_ENABLED.load(Ordering::Acquire) {
        return None;
    }
    to_trace_context(&tracing::Span::current().context())
}

pub(super) fn tracer() -> Option<Arc<dyn Tracer>> {
    TRACING_ENABLED.load(Ordering::Acquire).then(|| Arc::new(CreationTracer) as Arc<dyn Tracer>)
}

pub(super) fn continue_from(span: &tracing::Span, trace: Option<&TraceContext>) {
    if TRACING_ENABLED.load(Ordering::Acquire)
        && let Some(trace) = trace
    {
        // fails only for a span that is disabled, and then there is nothing to continue
        let _ = span.set_parent(to_context(trace));
    }
}

pub(super) fn link_to(span: &tracing::Span, trace: Option<&TraceContext>) {
    if TRACING_ENABLED.load(Ordering::Acquire)
        && let Some(trace) = trace
    {
        span.add_link(to_context(trace).span().span_context().clone());
    }
}

fn is_sampled(trace: &TraceContext) -> bool {
    let flags = trace.parent.rsplit('-').next().and_then(|f| u8::from_str_radix(f, 16).ok());
    flags.is_some_and(|f| f & 1 == 1)
}

fn span(
    envelope: &Envelope,
    system: &'static str,
    operation: &'static str,
    kind: SpanKind,
    parent: &Context,
) -> BoxedSpan {
    let tracer = global::tracer("malote");
    let mut attributes = vec![
        KeyValue::new("messaging.system", system),
        KeyValue::new("messaging.operation.name", operation),
        KeyValue::new("messaging.operation.type", operation),
        KeyValue::new("messaging.destination.name", envelope.topic.clone()),
        KeyValue::new("messaging.message.id", envelope.id.to_string()),
        KeyValue::new("malote.service", envelope.source.clone()),
    ];
    if let Some(conversation) = &envelope.correlation_id {
        attributes.push(KeyValue::new("messaging.message.conversation_id", conversation.clone()));
    }
    tracer
        .span_builder(format!("{operation} {}", envelope.topic))
        .with_kind(kind)
        .with_attributes(attributes)
        .start_with_context(&tracer, parent)
}

/// Records the creation of each envelope as a span.
struct CreationTracer;

impl Tracer for CreationTracer {
    fn created(&self, envelope: &Envelope) -> Option<TraceContext> {
        let trace = envelope.trace.as_ref().filter(|t| is_sampled(t))?;
        let mut span = span(envelope, "malote", "create", SpanKind::Producer, &to_context(trace));
        let context = Context::new().with_remote_span_context(span.span_context().clone());
        span.end();
        to_trace_context(&context)
    }
}

pub(super) fn begin_send(envelope: &mut Envelope, system: &'static str) -> Option<BoxedSpan> {
    if !TRACING_ENABLED.load(Ordering::Acquire) {
        return None;
    }
    let trace = envelope.trace.as_ref().filter(|t| is_sampled(t))?;
    let span = span(envelope, system, "send", SpanKind::Client, &to_context(trace));
    envelope.hop = to_trace_context(&Context::new().with_remote_span_context(span.span_context().clone()));
    Some(span)
}
