//! Traces, [`metrics`] and the log. One trace covers every hop of a message:
//!
//! ```text
//!   POST /payment (SERVER) ─▶ create payment.received.v1 (PRODUCER) ─▶ send … (CLIENT) ─▶ process … (CONSUMER) ─▶ create …
//! ```
//!
//! Creating an envelope records a span whose context is stored in the outbox row (`ce_traceparent`). The relay's send
//! span continues it and puts its own context in the record (`traceparent`), which the consumer's span continues. Names
//! and attributes follow OpenTelemetry's semantic conventions for messaging (v1.38, in development).

use malote_core::{Envelope, TraceContext, Tracer};
use std::sync::Arc;

mod log;
pub mod metrics;
#[cfg(not(feature = "otel"))]
mod noop;
#[cfg(feature = "otel")]
mod otel;
#[cfg(not(feature = "otel"))]
pub use noop::{Guard, init};
#[cfg(feature = "otel")]
pub use otel::{Guard, init};

/// Returns the context of the current span, for propagation.
pub fn current() -> Option<TraceContext> {
    #[cfg(feature = "otel")]
    return otel::current();
    #[cfg(not(feature = "otel"))]
    None
}

/// Returns the tracer for new envelopes, if tracing is on.
pub fn tracer() -> Option<Arc<dyn Tracer>> {
    #[cfg(feature = "otel")]
    return otel::tracer();
    #[cfg(not(feature = "otel"))]
    None
}

/// The span in which `group` handles `envelope`, which continues the envelope's trace. With `others` in the same batch,
/// it links to each of their traces instead.
pub(crate) fn process_span(
    envelope: &Envelope,
    others: &[&Envelope],
    group: &str,
    system: &'static str,
) -> tracing::Span {
    let is_alone = others.is_empty();
    let span = tracing::info_span!(
        "process",
        otel.name = format!("process {}", envelope.topic),
        otel.kind = "consumer",
        messaging.system = system,
        messaging.operation.name = "process",
        messaging.operation.r#type = "process",
        messaging.destination.name = envelope.topic,
        r#type = envelope.kind,
        key = is_alone.then_some(&*envelope.key),
        correlation_id = envelope.correlation_id.as_ref().filter(|_| is_alone),
        messaging.message.id = is_alone.then(|| tracing::field::display(envelope.id)),
        messaging.message.conversation_id = envelope.correlation_id.as_ref().filter(|_| is_alone),
        messaging.batch.message_count = (!is_alone).then(|| others.len() + 1),
        messaging.consumer.group.name = group,
        malote.service = group,
        error.r#type = tracing::field::Empty,
    );
    let trace = |envelope: &Envelope| envelope.hop.clone().or_else(|| envelope.trace.clone());
    match is_alone {
        true => continue_from(&span, trace(envelope).as_ref()),
        false => std::iter::once(&envelope).chain(others).for_each(|envelope| link_to(&span, trace(envelope).as_ref())),
    }
    span
}

/// Links a span to one in another process.
fn link_to(span: &tracing::Span, trace: Option<&TraceContext>) {
    #[cfg(feature = "otel")]
    otel::link_to(span, trace);
    #[cfg(not(feature = "otel"))]
    let _ = (span, trace);
}

/// Makes a span the child of one in another process.
pub(crate) fn continue_from(span: &tracing::Span, trace: Option<&TraceContext>) {
    #[cfg(feature = "otel")]
    otel::continue_from(span, trace);
    #[cfg(not(feature = "otel"))]
    let _ = (span, trace);
}

/// Records the sending of one envelope until it is dropped.
pub(crate) struct Sending(#[cfg(feature = "otel")] Option<opentelemetry::global::BoxedSpan>);

impl Sending {
    /// Starts the span, and stores its context in the envelope.
    pub(crate) fn begin(envelope: &mut Envelope, system: &'static str) -> Self {
        #[cfg(feature = "otel")]
        return Self(otel::begin_send(envelope, system));
        #[cfg(not(feature = "otel"))]
        {
            let _ = (envelope, system);
            Self()
        }
    }

    /// Marks the span as failed.
    pub(crate) fn failed(&mut self, why: &str) {
        #[cfg(feature = "otel")]
        if let Some(span) = &mut self.0 {
            use opentelemetry::trace::{Span as _, Status};
            span.set_status(Status::error(why.to_owned()));
        }
        #[cfg(not(feature = "otel"))]
        let _ = why;
    }
}
