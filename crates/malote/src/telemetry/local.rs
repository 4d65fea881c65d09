//! Telemetry of a build without the feature `otel`: nothing is exported.

use super::log;
use tracing_subscriber::layer::Identity;

/// Does nothing. With the `otel` feature, it flushes telemetry when dropped.
pub struct Guard(());

/// Logs to standard error (`RUST_LOG`, `info` by default; `MALOTE_LOG=json` for a JSON object a line), and records metrics
/// where the feature `metrics-prometheus` is on. With the feature `otel` it also exports traces and metrics. Call it once.
pub fn init(_service: &str) -> Guard {
    log::begin(None::<Identity>);
    #[cfg(feature = "metrics-prometheus")]
    if let Err(taken) = super::metrics::install() {
        eprintln!("telemetry: {taken}");
    }
    Guard(())
}
