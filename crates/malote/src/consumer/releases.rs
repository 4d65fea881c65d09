//! Types that this process has no handler for: another release's, or other services' affair.
//!
//! ```text
//!   handled here ──────────────────────────────▶ handled
//!   another release of the service handles it ─▶ parked, and claimed by a process that has the handler
//!   none does ─────────────────────────────────▶ passed over; or given up, if it was parked
//! ```
//!
//! Each process writes down what it handles before it takes its first message. What others handle is looked up when such
//! a type comes, and is good for a moment: passing over what is not ours costs next to nothing. A release that begins
//! beside others waits for longer than that.

use super::{
    Consumer,
    failure::{ExecutionError, HandlerError},
    route::RoutedMessage,
};
use crate::relay::this_process;
use malote_core::{
    ClaimDue, Class, Due, Release, ServiceStore, StoreError, chain,
    inspect::{ConsumerProcess, RetryLimits},
};
use std::{
    ops::ControlFlow,
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

/// How long what is known of the releases is good.
const GOOD: Duration = Duration::from_millis(500);
/// How long it takes until all processes know of a release.
const KNOWN: Duration = Duration::from_secs(1);
/// Between two times of saying what this process handles.
const SAID: Duration = Duration::from_secs(60);
/// Between two looks for what waits for this process.
const LOOK: Duration = Duration::from_secs(3);
/// What waits for another release is looked at by all processes after this: no release may handle it by then.
pub(super) const AGAIN: Duration = Duration::from_secs(600);

/// What this process knows of the releases of its service.
#[derive(Default)]
pub(super) struct Releases(Mutex<Known>);

#[derive(Default)]
struct Known {
    releases: Vec<Release>,
    /// When they were asked for.
    since: Option<Instant>,
    /// When this process last said what it handles.
    said: Option<Instant>,
    /// When it last looked for what waits for it.
    looked: Option<Instant>,
}

impl Releases {
    fn known(&self) -> MutexGuard<'_, Known> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Known {
    fn is_good(&self) -> bool {
        self.since.is_some_and(|since| since.elapsed() < GOOD)
    }
}

/// Whether it is time again.
fn is_due(last: &mut Option<Instant>, every: Duration) -> bool {
    let due = last.is_none_or(|last| last.elapsed() >= every);
    if due {
        *last = Some(Instant::now());
    }
    due
}

impl<S: ServiceStore> Consumer<S> {
    /// Says what this process handles, and waits until those of other releases know. Breaks when told to stop before.
    pub(super) async fn announce_release(&self) -> ControlFlow<()> {
        self.retry_store(|| Box::pin(self.record_release())).await?;
        self.retry_store(|| Box::pin(self.look_for_releases())).await?;
        self.record_retry_limits().await;
        let (own, mut age, mut others) = (Release::id(&self.service.types()), KNOWN, false);
        for release in &self.releases.known().releases {
            match Release::id(&release.types) == own {
                true => age = release.age,
                false => others |= release.silent < Release::AT_WORK,
            }
        }
        if others && age < KNOWN {
            let known = self.stop.run_until_cancelled(tokio::time::sleep(KNOWN - age)).await;
            return known.map_or(ControlFlow::Break(()), ControlFlow::Continue);
        }
        ControlFlow::Continue(())
    }

    async fn record_release(&self) -> Result<(), ExecutionError> {
        self.service.store.note_release(&self.service.name, &self.service.types()).await?;
        if let Err(error) = Box::pin(self.record_process()).await {
            tracing::debug!(service = %self.service.name, "its host and pid could not be recorded: {}", chain(&error));
        }
        Ok(())
    }

    /// Lists this process for operators, and removes those that have stopped reporting.
    async fn record_process(&self) -> Result<(), StoreError> {
        let (store, now, this) = (&self.service.store, self.now(), this_process());
        let own = ConsumerProcess { host: this.host, pid: this.pid, seen: now }.setting();
        store.keep_settings(&own.0, std::slice::from_ref(&own)).await?;
        for (name, seen) in store.settings(ConsumerProcess::PREFIX).await? {
            if seen < (now - 3 * SAID).timestamp() {
                store.keep_settings(&name, &[]).await?;
            }
        }
        Ok(())
    }

    /// For people who look; nothing depends on it.
    async fn record_retry_limits(&self) {
        let (name, limits) = (&self.service.name, self.service.retry_limits());
        if let Err(error) = self.service.store.keep_settings(&RetryLimits::prefix_of(name), &limits).await {
            tracing::debug!(service = %name, "how often it retries could not be written down: {}", chain(&error));
        }
    }

    /// Asks what the releases handle, unless what is known is good.
    pub(super) async fn look_for_releases(&self) -> Result<(), ExecutionError> {
        if self.releases.known().is_good() {
            return Ok(());
        }
        let since = Some(Instant::now());
        let releases = self.service.store.releases(&self.service.name).await?;
        let mut known = self.releases.known();
        (known.releases, known.since) = (releases, since);
        Ok(())
    }

    /// Whether a message that came is for this service, by what was looked up just now.
    pub(super) fn is_ours(&self, message: &RoutedMessage<'_, S>) -> bool {
        let Some(kind) = message.unhandled() else { return true };
        Release::handle(&self.releases.known().releases, kind)
    }

    /// Why a parked message is not tried here, if there is no handler for it. Where it is not known by now whether
    /// another release has one, it waits.
    pub(super) fn lacks_handler(&self, message: &RoutedMessage<'_, S>) -> Option<HandlerError> {
        let kind = message.unhandled()?;
        let known = self.releases.known();
        let given_up = known.is_good() && !Release::handle(&known.releases, kind);
        Some(match given_up {
            true => HandlerError::of_class(Class::Final, &format!("{} has no handler for {kind}", self.service.name)),
            false => HandlerError::unhandled(kind),
        })
    }

    /// Claims what other processes had no handler for, every few seconds; none where nothing waits for this one.
    pub(super) async fn claim_unhandled(&self, ask: &ClaimDue) -> Result<Option<Due>, ExecutionError> {
        let (look, say) = {
            let mut known = self.releases.known();
            (is_due(&mut known.looked, LOOK), is_due(&mut known.said, SAID))
        };
        if say {
            self.record_release().await?;
        }
        if !look {
            return Ok(None);
        }
        let due = self.service.store.claim_unhandled(&self.service.name, &self.service.types(), ask).await?;
        if due.heads.is_empty() {
            return Ok(None);
        }
        // there may be more
        self.releases.known().looked = None;
        Ok(Some(Due { next: Some(Duration::ZERO), ..due }))
    }
}
