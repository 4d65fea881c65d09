//! Traces, [`metrics`] and the log. One trace covers every hop of a message:
//!
//! ```text
//!   POST /payment (SERVER) ─▶ create payment.received.v1 (PRODUCER) ─▶ send … (CLIENT) ─▶ process … (CONSUMER) ─▶ create …
//! ```
//!
//! Creating an envelope records a span whose context is stored in the outbox row (`ce_traceparent`). The relay's send
//! span continues it and puts its own context in the record (`traceparent`), which the consumer's span continues. Names
//! and attributes follow OpenTelemetry's semantic conventions for messaging (v1.38, in development).
//!
//! An application with its own subscriber, OpenTelemetry provider and recorder does not call [`init`]. It enables the
//! feature `otel-propagation`, uses `opentelemetry` 0.33 and `tracing-opentelemetry` 0.34, and passes its
//! `PrometheusBuilder` through `metrics::configure`.

use malote_core::{Envelope, TraceContext, Tracer};
use std::sync::Arc;

pub(crate) mod findings;
mod log;
pub mod metrics;
#[cfg(not(feature = "otel"))]
mod noop;
#[cfg(feature = "otel")]
mod otel;
#[cfg(feature = "otel-propagation")]
pub(crate) mod spans;
#[cfg(not(feature = "otel"))]
pub use noop::{Guard, init};
#[cfg(feature = "otel")]
pub use otel::{Guard, init};

/// Returns the context of the current span, if it has a valid one. Needs the feature `otel-propagation` or `otel`.
pub fn current() -> Option<TraceContext> {
    #[cfg(feature = "otel-propagation")]
    return spans::current();
    #[cfg(not(feature = "otel-propagation"))]
    None
}

/// Returns the tracer for new envelopes. Needs the feature `otel-propagation` or `otel`.
pub fn tracer() -> Option<Arc<dyn Tracer>> {
    #[cfg(feature = "otel-propagation")]
    return Some(spans::tracer());
    #[cfg(not(feature = "otel-propagation"))]
    None
}

/// The span in which `group` handles `envelope`, which continues the envelope's trace. With `others` in the same batch,
/// it links to each of their traces instead.
///
/// Its fields precede every line that a handler logs, so whatever only traces need is an attribute instead.
pub(crate) fn process_span(
    envelope: &Envelope,
    others: &[&Envelope],
    group: &str,
    system: &'static str,
) -> tracing::Span {
    let is_alone = others.is_empty();
    let span = tracing::info_span!(
        "process",
        malote.service = group,
        r#type = envelope.kind,
        key = is_alone.then_some(&*envelope.key),
        correlation_id = envelope.correlation_id.as_ref().filter(|_| is_alone),
        otel.kind = tracing::field::Empty,
        error.r#type = tracing::field::Empty,
    );
    #[cfg(feature = "otel-propagation")]
    spans::describe_process(&span, envelope, others, group, system);
    #[cfg(not(feature = "otel-propagation"))]
    let _ = system;
    span
}

/// Records the sending of one envelope until it is dropped.
pub(crate) struct Sending(#[cfg(feature = "otel-propagation")] Option<opentelemetry::global::BoxedSpan>);

impl Sending {
    /// Starts the span, and stores its context in the envelope.
    pub(crate) fn begin(envelope: &mut Envelope, system: &'static str) -> Self {
        #[cfg(feature = "otel-propagation")]
        return Self(spans::begin_send(envelope, system));
        #[cfg(not(feature = "otel-propagation"))]
        {
            let _ = (envelope, system);
            Self()
        }
    }

    /// Marks the span as failed.
    pub(crate) fn failed(&mut self, why: &str) {
        #[cfg(feature = "otel-propagation")]
        if let Some(span) = &mut self.0 {
            use opentelemetry::trace::{Span as _, Status};
            span.set_status(Status::error(why.to_owned()));
        }
        #[cfg(not(feature = "otel-propagation"))]
        let _ = why;
    }
}
