//! Event types that this process has no handler for. They belong to another release of the service, or to other
//! services.
//!
//! ```text
//!   handled here ──────────────────────────────▶ handled
//!   another release of the service is awaited ─▶ parked, and claimed by a process that has the handler
//!   that release is given up ──────────────────▶ a dead letter, which does not hold its key
//!   none is awaited ───────────────────────────▶ skipped (retired.rs); or a dead letter, if it was parked
//! ```
//!
//! [`routing::Releases::fate`] decides. Each process announces its types before it takes its first message. The types of other releases are looked up when
//! an unknown one arrives, and cached briefly, so that skipping foreign messages is cheap. A new or returning release
//! waits for those caches to expire.

use super::{
    Consumer,
    execute::{ExecutionError, HandlerError},
    message::RoutedMessage,
};
use crate::{identity::this_process, saga::FIRST};
use malote_core::{
    ClaimDue, Due, Parked, Release, ServiceStore, StoreError, chain,
    inspect::{ConsumerProcess, RetryLimits, UnhandledType},
    internal::{
        applies_limits,
        operator::Operator,
        routing::{self, Fate, Presence, Role, StoredRelease, UnhandledMessage},
    },
    saga::Address,
    wire,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::ControlFlow,
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

/// How often this process announces its types.
pub(crate) const ANNOUNCE_INTERVAL: Duration = Duration::from_secs(60);
/// An older cache, as after a failed read, makes no dead letter.
const MAX_CACHE_AGE: Duration = Duration::from_secs(10);

/// What this process knows of the releases of its service.
#[derive(Default)]
pub(super) struct Releases(Mutex<ReleaseCache>);

#[derive(Default)]
struct ReleaseCache {
    releases: Vec<StoredRelease>,
    fetched: Option<Instant>,
    /// When this process last announced its types.
    announced: Option<Instant>,
    /// When it last claimed unhandled messages.
    claimed: Option<Instant>,
    /// When the handlers of skipped commands returned, in Unix milliseconds.
    skip_ends: BTreeMap<String, i64>,
    /// The functions that this process has left to another saga version. It would claim their messages in vain.
    outdated: BTreeSet<String>,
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
        if let Err(error) = Box::pin(self.record_commands()).await {
            let why = chain(&error);
            tracing::warn!(service = %self.service.name, "a later release may skip commands that it has no handler for: {why}");
        }
        self.record_retry_limits().await;
        // after this time, all processes know of a release
        let propagation = self.timing().release_cache * 2;
        let (own, mut age, mut others) = (Release::id(&self.service.types()), propagation, false);
        for StoredRelease { release, returned, .. } in &self.releases.known().releases {
            match Release::id(&release.types) == own {
                true => age = returned.unwrap_or(release.age),
                false => others |= release.silent < Release::AT_WORK,
            }
        }
        if others && age < propagation {
            let known = self.stop.run_until_cancelled(tokio::time::sleep(propagation - age)).await;
            known.map_or(ControlFlow::Break(()), ControlFlow::Continue)?;
        }
        self.retry_store(|| Box::pin(self.report_missed_types())).await
    }

    async fn record_release(&self) -> Result<(), ExecutionError> {
        self.service.store.note_release(&self.service.name, &self.service.types()).await?;
        if let Err(error) = Box::pin(self.record_process()).await {
            tracing::debug!(service = %self.service.name, "could not record this process's host and pid: {}", chain(&error));
        }
        Box::pin(self.record_presence(Presence::Running)).await;
        Ok(())
    }

    fn command_types(&self) -> Vec<String> {
        let commands = self.service.routes.iter().filter(|(_, registration)| registration.is_command());
        let mut commands = Vec::from_iter(commands.map(|(key, _)| key.clone()));
        commands.sort_unstable();
        commands
    }

    /// Takes back the commands that an operator had given up with `--skip`. Breaks on shutdown.
    pub(super) async fn end_skips(&self) -> ControlFlow<()> {
        let Some(store) = self.service.store.internal() else { return ControlFlow::Continue(()) };
        let (types, commands) = (self.service.types(), self.command_types());
        let reopen = async || Ok(Operator::new(store).reopen_skips(&self.service.name, &types).await?);
        self.retry_store(|| Box::pin(reopen())).await?;
        if !commands.is_empty() {
            let end = async || Ok(Operator::new(store).end_skips(&self.service.name, &commands).await?);
            let ends = self.retry_store(|| Box::pin(end())).await?;
            self.releases.known().skip_ends = ends;
        }
        ControlFlow::Continue(())
    }

    /// The failure of a saga's command that was sent before its skipped handler returned. A redrive overrides it.
    pub(super) fn precedes_return(&self, message: &RoutedMessage<'_, S>) -> Option<HandlerError> {
        message.route.filter(|route| route.is_command && !message.is_redriven())?;
        let event = message.envelope()?;
        let end = *self.releases.known().skip_ends.get(&event.kind)?;
        (event.time.timestamp_millis() < end && matches!(Address::of(event), Ok(Some(_)))).then(HandlerError::moved)
    }

    /// Stores which of this release's types are commands, unless that is known.
    async fn record_commands(&self) -> Result<(), StoreError> {
        let own = Release::id(&self.service.types());
        let commands = self.command_types();
        let is_own =
            |of: &StoredRelease| Release::id(&of.release.types) == own && of.commands.as_ref() == Some(&commands);
        let is_stored = self.releases.known().releases.iter().any(is_own);
        match self.service.store.internal() {
            Some(store) if !is_stored => store.save_commands(&self.service.name, own, &commands).await,
            _ => Ok(()),
        }
    }

    /// Lists this process for operators, and removes those that have stopped reporting.
    async fn record_process(&self) -> Result<(), StoreError> {
        let (store, now, this) = (&self.service.store, self.now(), this_process());
        let process = ConsumerProcess { host: this.host, pid: this.pid, seen: now };
        let own =
            [process.setting(), applies_limits(&process), malote_core::internal::formats::applies_formats(&process)];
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
        let releases = self.read_releases().await?;
        self.former_types.add(&releases);
        let mut known = self.releases.known();
        (known.releases, known.fetched) = (releases, fetched);
        Ok(())
    }

    async fn read_releases(&self) -> Result<Vec<StoredRelease>, StoreError> {
        let (store, name) = (&self.service.store, &*self.service.name);
        if let Some(store) = store.internal() {
            return store.stored_releases(Some(name)).await;
        }
        let stored = |release| StoredRelease {
            consumer: name.to_owned(),
            release,
            commands: None,
            resumed: None,
            returned: None,
            given_up: Default::default(),
        };
        Ok(store.releases(name).await?.into_iter().map(stored).collect())
    }

    /// `None` for a message that has a handler here.
    fn as_unhandled<'m>(&self, message: &'m RoutedMessage<'_, S>) -> Option<UnhandledMessage<'m>> {
        let (kind, event, topic) = (message.unhandled()?, message.envelope()?, &*message.lane.topic);
        let has_moved = || self.service.foreign_commands.iter().any(|of| of.name == kind && of.topic == topic);
        let role = match Address::of(event) {
            Ok(Some(_)) if has_moved() => Role::Moved,
            Ok(Some(_)) if event.headers.iter().any(|(name, _)| name == FIRST) => Role::Command,
            Ok(Some(_)) => Role::OfSaga,
            _ => Role::Event,
        };
        Some(UnhandledMessage { topic, kind, role })
    }

    /// What becomes of a message without a handler here, according to the cache.
    fn fate(&self, message: &RoutedMessage<'_, S>) -> Option<Fate> {
        let message = self.as_unhandled(message)?;
        Some(routing::Releases::of(&self.releases.known().releases, &self.service.name).fate(message))
    }

    pub(super) fn is_unwanted(&self, message: &RoutedMessage<'_, S>) -> bool {
        self.as_unhandled(message).is_some_and(|message| {
            routing::Releases::of(&self.releases.known().releases, &self.service.name).is_unwanted(message)
        })
    }

    /// Whether the message is meant for some release of this service.
    pub(super) fn is_ours(&self, message: &RoutedMessage<'_, S>) -> bool {
        self.fate(message) != Some(Fate::Skip)
    }

    /// The failure of a message that is not skipped, and has no handler here.
    pub(super) fn lacks_handler(&self, message: &RoutedMessage<'_, S>) -> Option<HandlerError> {
        let (kind, fate) = (message.unhandled()?, self.fate(message)?);
        let is_fresh = self.releases.known().is_fresh(self.timing().release_cache.max(MAX_CACHE_AGE));
        Some(match fate {
            Fate::Park(wait) => HandlerError::unhandled(kind, wait),
            _ if !is_fresh => HandlerError::unhandled(kind, MAX_CACHE_AGE),
            Fate::DeadLetter | Fate::Skip => HandlerError::no_handler(&self.service.name, kind),
        })
    }

    /// The failure of a message that calls a function of a saga version that this process cannot run.
    pub(super) fn lacks_version(&self, kind: &str, version: u32, wait: Duration) -> HandlerError {
        self.releases.known().outdated.insert(kind.to_owned());
        HandlerError::unhandled(&format!("{kind} in version {version} of its saga"), wait)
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
            // a process that was frozen returns without a start
            Box::pin(self.report_missed_types()).await?;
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
        let known = self.releases.known();
        types.retain(|kind| !known.outdated.contains(kind));
        Ok(types)
    }
}
