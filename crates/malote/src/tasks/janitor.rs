//! The janitor: deletes rows that are past their retention, regardless of load.
//!
//! ```text
//!   now and then ──▶ lease `janitor NAME` ──▶ each kind: small steps, a pause after each ──▶ lease back
//! ```
//!
//! The janitor has its own schedule and budget. One process at a time runs it, fenced by a lease that is renewed
//! between steps. The relay deletes published outbox rows.

use crate::{context::ServiceContext, health::supervise::sleep_in_steps};
use malote_core::{
    Lease, LeaseOutcome, ProcessId, Prune, Pruned, ServiceStore, StoreError, chain,
    internal::{PendingReplies, diagnosis::Kind, text},
};
use std::{ops::ControlFlow, sync::Arc, time::Duration};
use tokio_util::sync::CancellationToken;

/// The interval between rounds doubles while nothing is deleted, up to this multiple of the shortest.
const MAX_SLOWDOWN: u32 = 10;
const ROWS_PER_STEP: u32 = 1_000;
/// Per kind of row, in one round.
const MAX_STEPS: u32 = 200;
/// The pause after each step, so that other transactions get their turn.
const PAUSE: Duration = Duration::from_millis(20);
const LEASE: Duration = Duration::from_secs(30);
/// A deferred reply that has been pending for so long becomes a finding.
const OVERDUE: Duration = Duration::from_secs(7 * 86_400);

/// Cleans up for one service in one process.
pub(crate) struct Janitor<S: ServiceStore> {
    service: Arc<ServiceContext<S>>,
    process_id: ProcessId,
    stop: CancellationToken,
}

/// The result of a round.
#[derive(Default)]
struct Round {
    removed: u64,
    /// Whether some kind had more rows than one round deletes.
    is_behind: bool,
    /// One message per kind of clean-up that failed.
    failures: Vec<String>,
}

impl<S: ServiceStore> Janitor<S> {
    pub(crate) fn new(service: Arc<ServiceContext<S>>, process_id: ProcessId, stop: CancellationToken) -> Self {
        Self { service, process_id, stop }
    }

    /// Runs until stopped, or until the lease cannot be read. Calls `heartbeat` between steps, and `report` once a
    /// round: with the reasons, if something was refused or has failed.
    pub(crate) async fn run(&self, heartbeat: impl Fn(), report: impl Fn(Option<&str>)) -> Result<(), StoreError> {
        let shortest = self.service.settings.timing.janitor_interval;
        let (name, mut interval) = (format!("janitor {}", self.service.name), shortest);
        while !self.stop.is_cancelled() {
            heartbeat();
            let replayable = self.replayable().await;
            let taken = self.service.store.take_lease(&name, self.process_id, LEASE).await?;
            metrics::gauge!("malote_janitor_refused", "service" => self.service.name.to_string())
                .set(if replayable.is_err() { 1.0 } else { 0.0 });
            let mut round = Round::default();
            round.failures.extend(replayable.as_ref().err().map(|why| format!("the inbox is not cleaned up: {why}")));
            if let LeaseOutcome::Mine { lease, .. } = taken {
                let done = self.round(&lease, replayable.ok(), &mut round, &heartbeat).await;
                self.service.store.release_lease(&lease).await?;
                done?;
            }
            report((!round.failures.is_empty()).then(|| round.failures.join("; ")).as_deref());
            let is_idle = round.removed == 0 && round.failures.is_empty();
            interval = if is_idle { (interval * 2).min(shortest * MAX_SLOWDOWN) } else { shortest };
            // jitter, so that the processes of a service do not all come at once
            let wait = if round.is_behind { PAUSE } else { interval.mul_f64(0.75 + fastrand::f64() / 2.0) };
            self.stop.run_until_cancelled(sleep_in_steps(wait, Duration::from_secs(1), &heartbeat)).await;
        }
        Ok(())
    }

    /// The maximum age of a replayed event, or why the inbox must not be pruned.
    async fn replayable(&self) -> Result<Duration, String> {
        let service = &self.service;
        let retries = service.routes.values().map(|entry| entry.policy.unwrap_or(service.settings.retry).within).max();
        let topics = service.topology().topics();
        match service.transport.keeps(&topics).await {
            Ok(keeps) => service.settings.retention.check(keeps, retries.unwrap_or_default()),
            Err(error) => Err(format!("nobody can say how long records are kept: {}", chain(&error))),
        }
    }

    /// Prunes each kind in turn while the lease is held. A kind that fails does not keep the others from their turn.
    async fn round(
        &self,
        lease: &Lease,
        replayable: Option<Duration>,
        round: &mut Round,
        heartbeat: &impl Fn(),
    ) -> Result<(), StoreError> {
        let (store, failures_before) = (&self.service.store, round.failures.len());
        if let Some(max_age) = replayable
            && let Err(error) = store.keep_replayable(max_age).await
        {
            self.record_failure(round, "settings", &error);
        }
        for kind in self.service.settings.retention.prunes(replayable.is_some()) {
            if self.prune(lease, kind, round, heartbeat).await?.is_break() {
                return Ok(());
            }
        }
        if let Err(error) = self.report_pending_replies().await {
            self.record_failure(round, "operations", &error);
        }
        // an alarm fires when no round succeeds
        let succeeded = u64::from(round.failures.len() == failures_before);
        metrics::counter!("malote_janitor_rounds_total", "service" => self.service.name.to_string())
            .increment(succeeded);
        Ok(())
    }

    /// Pending operations are never pruned, so they must not accumulate unnoticed.
    async fn report_pending_replies(&self) -> Result<(), StoreError> {
        let Some(store) = self.service.store.internal() else { return Ok(()) };
        let overdue = store.pending_replies(OVERDUE, ROWS_PER_STEP).await?;
        let is_capped = overdue.iter().map(|pending| pending.count).sum::<u64>() == u64::from(ROWS_PER_STEP);
        let bound = if is_capped { "at least " } else { "" };
        for PendingReplies { consumer, count, age } in overdue {
            let (count, age) = (text::count(count, "operation"), text::age(age.as_secs_f64()));
            let summary = format!("{bound}{count} of {consumer} awaiting a deferred reply, for up to {age}");
            store.save_finding(Kind::PendingReplies, &consumer, &summary, None).await?;
        }
        Ok(())
    }

    /// Breaks if the lease was lost.
    async fn prune(
        &self,
        lease: &Lease,
        kind: Prune,
        round: &mut Round,
        heartbeat: &impl Fn(),
    ) -> Result<ControlFlow<()>, StoreError> {
        for step in 1..=MAX_STEPS {
            heartbeat();
            let pruned = self.service.store.prune(kind, ROWS_PER_STEP, false).await.unwrap_or_else(|error| {
                self.record_failure(round, kind.name(), &error);
                Pruned::default()
            });
            round.removed += pruned.rows;
            if pruned.rows > 0 {
                tracing::debug!(service = %self.service.name, "removed {} rows of {}", pruned.rows, kind.name());
            }
            metrics::counter!("malote_janitor_removed_total", "service" => self.service.name.to_string(), "kind" => kind.name())
                .increment(pruned.rows);
            // a step that finds nothing is too short to need a renewal
            if (pruned.rows > 0 || pruned.more) && !self.renew(lease).await? {
                return Ok(ControlFlow::Break(()));
            }
            round.is_behind |= step == MAX_STEPS && pruned.rows > 0;
            if !pruned.more || self.stop.is_cancelled() {
                break;
            }
            tokio::time::sleep(PAUSE).await;
        }
        Ok(ControlFlow::Continue(()))
    }

    fn record_failure(&self, round: &mut Round, kind: &'static str, error: &StoreError) {
        metrics::counter!("malote_janitor_failures_total", "service" => self.service.name.to_string(), "kind" => kind)
            .increment(1);
        round.failures.push(chain(error));
    }

    /// Renews the lease. It counts as lost if another process held it in between.
    async fn renew(&self, lease: &Lease) -> Result<bool, StoreError> {
        let taken = self.service.store.take_lease(&lease.name, self.process_id, LEASE).await?;
        Ok(matches!(taken, LeaseOutcome::Mine { lease: now, .. } if now.epoch == lease.epoch))
    }
}

#[cfg(all(test, feature = "sqlite"))]
mod tests {
    use super::*;
    use malote_core::{Store as _, inspect::Inspect as _};
    use malote_sqlite::{Embedded, Sqlite};
    use uuid::Uuid;

    /// Another process takes the lease during the first step, and the rest of the round is left to it.
    #[tokio::test]
    async fn a_round_ends_with_its_lease() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = |name: &str| folder.path().join(name).to_str().expect("text").to_owned();
        let store = Sqlite::open(&path("asker.db")).await.expect("opened");
        store.migrate().await.expect("migrated");
        let old = "INSERT INTO malote_idempotency (caller, scope, key, fingerprint, owner, lease_until) \
                   VALUES ('', '', '', x'', '', 0); \
                   INSERT INTO malote_audit (at, actor, act, target, reason, outcome) VALUES (0, '', '', '', '', ''); \
                   CREATE TRIGGER another AFTER DELETE ON malote_idempotency BEGIN \
                   UPDATE malote_relay SET incarnation = 'another', epoch = epoch + 1, expires_at = expires_at * 2; END";
        let mut tx =
            store.begin(crate::outbox::Outbox::new("asker", store.clone()).sealer(Default::default())).await.unwrap();
        sqlx::Executor::execute(&mut *tx, old).await.expect("old rows");
        tx.commit().await.expect("committed");

        let log = Embedded::open(&path("log.db")).await.expect("opened");
        let service = ServiceContext::new("asker", store.clone(), Arc::new(log));
        let janitor = Janitor::new(Arc::new(service), ProcessId(Uuid::now_v7()), CancellationToken::new());
        let taken = store.take_lease("janitor asker", janitor.process_id, LEASE).await.expect("asked");
        let LeaseOutcome::Mine { lease, .. } = taken else { panic!("{taken:?}") };
        janitor.round(&lease, None, &mut Round::default(), &|| ()).await.expect("a round");
        let left = store.audit(10).await.expect("listed");
        assert_eq!(left.len(), 1, "answers went first, and the lease with them");
    }
}
