//! Metrics: their [definitions](ALL), and export to Prometheus and OpenTelemetry.
//!
//! ```text
//!                                                        ┌──▶ Prometheus' text, for /metrics
//!   counter! gauge! histogram! ──▶ the facade `metrics` ─┤
//!                                                        └──▶ OpenTelemetry ──▶ OTLP
//! ```
//!
//! The library only records. If the application has installed its own recorder, that one receives all metrics; [`ALL`]
//! lists them.

pub(crate) mod messaging;
#[cfg(feature = "metrics-prometheus")]
mod prometheus;
mod table;

#[cfg(feature = "metrics-prometheus")]
pub use prometheus::{CONTENT_TYPE, Metrics, install, installed};
pub use table::{ALL, Kind, Metric, Unit, find};

#[cfg(all(feature = "metrics-prometheus", feature = "otel"))]
pub(in crate::telemetry) use prometheus::install_beside;

/// Initialises a service's counters to zero, because the first sample of a new series does not count as an increase.
pub(crate) fn begin(service: &str) {
    for metric in ALL.iter().filter(|metric| metric.kind == Kind::Counter) {
        if let [label @ ("service" | "consumer")] = *metric.labels {
            metrics::counter!(metric.name, label => service.to_owned()).increment(0);
        }
    }
}

/// Registers the metric descriptions with a recorder before it is installed.
#[cfg(any(feature = "metrics-prometheus", feature = "otel"))]
pub(in crate::telemetry) fn describe(recorder: &impl metrics::Recorder) {
    for Metric { name, kind, unit, help, .. } in ALL {
        let unit = Some(match unit {
            Unit::Count => metrics::Unit::Count,
            Unit::Seconds => metrics::Unit::Seconds,
            Unit::Bytes => metrics::Unit::Bytes,
        });
        match kind {
            Kind::Counter => recorder.describe_counter((*name).into(), unit, (*help).into()),
            Kind::Gauge => recorder.describe_gauge((*name).into(), unit, (*help).into()),
            Kind::Histogram(_) => recorder.describe_histogram((*name).into(), unit, (*help).into()),
        }
    }
}

/// Sets a process's recorder, once.
#[cfg(any(feature = "metrics-prometheus", feature = "otel"))]
pub(in crate::telemetry) fn set(recorder: impl metrics::Recorder + Sync + 'static) -> Result<(), RecorderAlreadySet> {
    metrics::set_global_recorder(recorder).map_err(|_| RecorderAlreadySet)?;
    metrics::gauge!("malote_build_info", "version" => env!("CARGO_PKG_VERSION")).set(1.0);
    Ok(())
}

/// The process already has a metrics recorder.
#[cfg(any(feature = "metrics-prometheus", feature = "otel"))]
#[derive(Debug, thiserror::Error)]
#[error("a recorder of metrics is set already, and this one is not used")]
pub struct RecorderAlreadySet;

// its former name; an alias could not construct it
#[cfg(any(feature = "metrics-prometheus", feature = "otel"))]
#[doc(no_inline)]
pub use RecorderAlreadySet as Taken;
