//! Event types that this process has no handler for. They belong to another release of the service, or to other
//! services.
//!
//! ```text
//!   handled here ──────────────────────────────▶ handled
//!   another release of the service handles it ─▶ parked, and claimed by a process that has the handler
//!   none does ─────────────────────────────────▶ skipped (retired.rs); or given up, if it was parked
//! ```
//!
//! Each process announces its types before it takes its first message. The types of other releases are looked up when
//! an unknown one arrives, and cached briefly, so that skipping foreign messages is cheap. A new release waits for
//! those caches to expire.

use super::{
    Consumer,
    execute::{ExecutionError, HandlerError},
    message::RoutedMessage,
};
use crate::relay::this_process;
use malote_core::{
    ClaimDue, Class, Due, Parked, Release, ServiceStore, StoreError, chain,
    inspect::{ConsumerProcess, RetryLimits, UnhandledType},
    internal::applies_limits,
    wire,
};
use std::{
    ops::ControlFlow,
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

/// How often this process announces its types.
pub(crate) const ANNOUNCE_INTERVAL: Duration = Duration::from_secs(60);
/// When a message that waits for another release is checked again: that release may be gone by then.
pub(super) const RECHECK_AFTER: Duration = Duration::from_secs(600);

/// What this process knows of the releases of its service.
#[derive(Default)]
pub(super) struct Releases(Mutex<ReleaseCache>);

#[derive(Default)]
struct ReleaseCache {
    releases: Vec<Release>,
    fetched: Option<Instant>,
    /// When this process last announced its types.
    announced: Option<Instant>,
    /// When it last claimed unhandled messages.
    claimed: Option<Instant>,
}

impl Releases {
    fn known(&self) -> MutexGuard<'_, ReleaseCache> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl ReleaseCache {
    fn is_fresh(&self, ttl: Duration) -> bool {
        self.fetched.is_some_and(|fetched| fetched.elapsed() < ttl)
    }
}

/// Whether `every` has passed since `last`; if so, resets `last`.
pub(super) fn is_due(last: &mut Option<Instant>, every: Duration) -> bool {
    let due = last.is_none_or(|last| last.elapsed() >= every);
    if due {
        *last = Some(Instant::now());
    }
    due
}

impl<S: ServiceStore> Consumer<S> {
    /// Announces this process's types, and waits until other releases have seen them. Breaks on shutdown.
    pub(super) async fn announce_release(&self) -> ControlFlow<()> {
        self.retry_store(|| Box::pin(self.record_release())).await?;
        self.retry_store(|| Box::pin(self.refresh_releases())).await?;
        if let Err(error) = Box::pin(self.exchange_former_types()).await {
            let why = chain(&error);
            tracing::warn!(service = %self.service.name, "skipped messages of retired types may go unreported: {why}");
        }
        self.record_retry_limits().await;
        // after this time, all processes know of a release
        let propagation = self.timing().release_cache * 2;
        let (own, mut age, mut others) = (Release::id(&self.service.types()), propagation, false);
        for release in &self.releases.known().releases {
            match Release::id(&release.types) == own {
                true => age = release.age,
                false => others |= release.silent < Release::AT_WORK,
            }
        }
        if others && age < propagation {
            let known = self.stop.run_until_cancelled(tokio::time::sleep(propagation - age)).await;
            return known.map_or(ControlFlow::Break(()), ControlFlow::Continue);
        }
        ControlFlow::Continue(())
    }

    async fn record_release(&self) -> Result<(), ExecutionError> {
        self.service.store.note_release(&self.service.name, &self.service.types()).await?;
        if let Err(error) = Box::pin(self.record_process()).await {
            tracing::debug!(service = %self.service.name, "could not record this process's host and pid: {}", chain(&error));
        }
        Ok(())
    }

    /// Lists this process for operators, and removes those that have stopped reporting.
    async fn record_process(&self) -> Result<(), StoreError> {
        let (store, now, this) = (&self.service.store, self.now(), this_process());
        let process = ConsumerProcess { host: this.host, pid: this.pid, seen: now };
        let own = [process.setting(), applies_limits(&process)];
        store.keep_settings(&own[0].0, &own).await?;
        for (name, seen) in store.settings(ConsumerProcess::PREFIX).await? {
            if seen < (now - 3 * ANNOUNCE_INTERVAL).timestamp() {
                store.keep_settings(&name, &[]).await?;
            }
        }
        Ok(())
    }

    /// Informational, for operators.
    async fn record_retry_limits(&self) {
        let (name, limits) = (&self.service.name, self.service.retry_limits());
        if let Err(error) = self.service.store.keep_settings(&RetryLimits::prefix_of(name), &limits).await {
            tracing::debug!(service = %name, "could not record the retry limits: {}", chain(&error));
        }
    }

    /// Reloads the releases, unless the cache is fresh.
    pub(super) async fn refresh_releases(&self) -> Result<(), ExecutionError> {
        if self.releases.known().is_fresh(self.timing().release_cache) {
            return Ok(());
        }
        let fetched = Some(Instant::now());
        let releases = self.service.store.releases(&self.service.name).await?;
        self.former_types.add(&releases);
        let mut known = self.releases.known();
        (known.releases, known.fetched) = (releases, fetched);
        Ok(())
    }

    /// Whether some release of this service handles the message, according to the cache.
    pub(super) fn is_ours(&self, message: &RoutedMessage<'_, S>) -> bool {
        let Some(kind) = message.unhandled() else { return true };
        Release::handle_on(&self.releases.known().releases, Some(&message.lane.topic), kind)
    }

    /// The failure of a parked message that has no handler here. It becomes a dead letter only if a fresh cache shows
    /// that no release handles it.
    pub(super) fn lacks_handler(&self, message: &RoutedMessage<'_, S>) -> Option<HandlerError> {
        let kind = message.unhandled()?;
        let known = self.releases.known();
        let given_up = known.is_fresh(self.timing().release_cache)
            && !Release::handle_on(&known.releases, Some(&message.lane.topic), kind);
        Some(match given_up {
            true => HandlerError::new(Class::Final, &format!("{} has no handler for {kind}", self.service.name)),
            false => HandlerError::unhandled(kind),
        })
    }

    /// Whether a claim would find nothing to retry, and have nothing to announce.
    pub(super) fn can_skip_claim(&self) -> bool {
        let is_announced = self.releases.known().announced.is_some_and(|at| at.elapsed() < ANNOUNCE_INTERVAL);
        is_announced && self.service.work.is_idle(self.timing().retry_poll, |work| work.retries)
    }

    /// Every few seconds, claims messages that other processes had no handler for. `None` if there are none.
    pub(super) async fn claim_unhandled(&self, ask: &ClaimDue) -> Result<Option<Due>, ExecutionError> {
        let (claim, announce) = {
            let mut known = self.releases.known();
            (is_due(&mut known.claimed, self.timing().retry_poll), is_due(&mut known.announced, ANNOUNCE_INTERVAL))
        };
        if announce {
            self.record_release().await?;
        }
        if !claim {
            return Ok(None);
        }
        let due = self.service.store.claim_unhandled(&self.service.name, &self.claimable_types().await?, ask).await?;
        if due.heads.is_empty() {
            return Ok(None);
        }
        // there may be more, unless a pattern has matched only the types of another topic, which are parked again
        let has_route = |Parked { lane, record, .. }: &Parked| {
            wire::decode(&lane.topic, record)
                .is_ok_and(|event| self.engine.route(Some(&lane.topic), &event.kind).is_some())
        };
        if due.heads.iter().any(has_route) {
            self.releases.known().claimed = None;
        }
        Ok(Some(Due { next: Some(Duration::ZERO), ..due }))
    }

    /// This release's types, and the parked ones that its patterns match.
    async fn claimable_types(&self) -> Result<Vec<String>, StoreError> {
        let mut types = self.service.types();
        if self.engine.routes.has_patterns() {
            for UnhandledType { consumer, kind, .. } in self.service.store.unhandled().await? {
                if *consumer == *self.service.name && !types.contains(&kind) && self.engine.route(None, &kind).is_some()
                {
                    types.push(kind);
                }
            }
        }
        Ok(types)
    }
}
