//! Polls an adopted table, and reports its state as metrics and readiness.

use super::AdoptedRelay;
use crate::{
    context::retention::Retention,
    health::{State, supervise::Heartbeat},
    telemetry,
};
use malote_core::{ClaimSource, GivenUpBy, StoreError, TableStatus, internal::diagnosis::Kind};
use std::time::Duration;
use tokio::time::Instant;

const POLL_INTERVAL: Duration = Duration::from_secs(5);
/// How often a warning is repeated.
const WARN_INTERVAL: Duration = Duration::from_secs(600);

impl<C: ClaimSource> AdoptedRelay<C> {
    /// Runs until stopped, or until the store fails.
    pub(crate) async fn watch(&self, service: &str, heartbeat: &Heartbeat) -> Result<(), StoreError> {
        telemetry::metrics::begin(service);
        let mut warned = None::<Instant>;
        while !heartbeat.stop().is_cancelled() {
            let standing = self.source.standing().await?;
            heartbeat.working();
            if let Some(standing) = standing {
                self.record_metrics(service, &standing);
                heartbeat.health().set(&format!("{service} outbox"), outbox_state(&standing));
                if let Some(warning) =
                    standing.warning.filter(|_| warned.is_none_or(|warned| warned.elapsed() > WARN_INTERVAL))
                {
                    tracing::warn!("{warning}");
                    warned = Some(Instant::now());
                }
            }
            heartbeat.stop().run_until_cancelled(heartbeat.idle(tokio::time::sleep(POLL_INTERVAL))).await;
        }
        Ok(())
    }

    fn record_metrics(&self, service: &str, standing: &TableStatus) {
        let name = service.to_owned();
        metrics::counter!("malote_observations_total", "service" => name.clone()).increment(1);
        metrics::gauge!("malote_outbox_pending", "service" => name.clone()).set(standing.pending as f64);
        let oldest = standing.oldest_seconds.unwrap_or(0.0);
        metrics::gauge!("malote_outbox_oldest_age_seconds", "service" => name).set(oldest);
        crate::telemetry::findings::record_finding(service, Kind::RelayWarning, standing.warning.is_some().into());
        let by = GivenUpBy::Relay(self.source.name().to_owned()).to_string();
        metrics::gauge!("malote_dead_letters", "by" => by).set(standing.dead as f64);
    }
}

/// Failing if the oldest unpublished row is older than the limit.
fn outbox_state(standing: &TableStatus) -> State {
    let lag = Retention::default().lag;
    match standing.oldest_seconds {
        Some(age) if age > lag.as_secs_f64() => State::Failing(format!(
            "{} rows are not published, the oldest for {age:.0} s; {lag:?} is the limit",
            standing.pending
        )),
        _ => State::Working,
    }
}
