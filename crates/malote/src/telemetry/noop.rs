//! Telemetry of a build without the feature `otel`: nothing is exported.

use super::log;
use tracing_subscriber::layer::Identity;

/// Does nothing. With the `otel` feature, it flushes telemetry when dropped.
pub struct Guard(());

/// Initialises logs and, with the feature `metrics-prometheus`, metrics. Call it once.
///
/// Logs go to standard error (`RUST_LOG`, `info` by default; `MALOTE_LOG=json` for JSON lines). Exporting traces and
/// metrics needs the feature `otel`.
pub fn init(_service: &str) -> Guard {
    log::begin(None::<Identity>);
    #[cfg(feature = "metrics-prometheus")]
    if let Err(taken) = super::metrics::install() {
        eprintln!("telemetry: {taken}");
    }
    Guard(())
}
