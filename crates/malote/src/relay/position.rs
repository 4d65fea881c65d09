//! Checks the relay's position against the database; see [`malote_core::internal::Anchor`].

use super::{RelayError, signer::Signer};
use malote_core::{
    Lease, Read, Row, SaveOutcome, Store, StoreError, chain,
    inspect::Inspect,
    internal::{Anchor, Incident, IncidentKind, InternalStore, NotifyRange, OutboxState, Polls},
    relay::{Cursor, Window},
};
use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

/// Older rows are read, because somebody may have changed them.
const MAX_HANDOVER_AGE: Duration = Duration::from_secs(1);

/// A store, and how far this process has read its outbox. Clones share the anchor, so that it outlives a relay's restart.
#[derive(Clone)]
pub(crate) struct Position<S> {
    store: S,
    inspect: fn(&S) -> Option<&dyn Inspect>,
    anchor: Arc<Mutex<Anchor>>,
    /// The stored cursor's position when this process last reported lost commits.
    reported: Arc<Mutex<Option<i64>>>,
    signer: Signer,
}

impl<S: Store> Position<S> {
    /// Without an internal store, only the sequence is checked, when a lease begins.
    pub(crate) fn new(store: S, inspect: fn(&S) -> Option<&dyn Inspect>) -> Self {
        Self { store, inspect, anchor: Arc::default(), reported: Arc::default(), signer: Signer::default() }
    }

    pub(super) fn internal(&self) -> Option<&dyn InternalStore> {
        (self.inspect)(&self.store)?.internal()
    }

    pub(super) fn is_listening(&self) -> bool {
        self.internal().and_then(|store| store.polls()).is_some_and(Polls::is_listening)
    }

    /// See [`Polls::take_committed`].
    pub(super) fn take_committed(&self, window: &Window) -> Option<Vec<Row>> {
        let anchor = *self.anchor();
        self.internal()?.polls()?.take_committed(window, anchor, MAX_HANDOVER_AGE)
    }

    /// `None` if the request fails, which must not stop publishing.
    pub(super) async fn request_notifications(&self) -> Option<NotifyRange> {
        let range = self.internal()?.polls()?.request_notifications().await;
        range.inspect_err(|error| tracing::warn!("the relay keeps polling at short intervals: {}", chain(error))).ok()
    }

    pub(super) async fn setting(&self, name: &str) -> Result<Option<i64>, StoreError> {
        let Some(store) = (self.inspect)(&self.store) else { return Ok(None) };
        Ok(store.settings(name).await?.into_iter().find(|(found, _)| found == name).map(|(_, value)| value))
    }

    /// Records an incident, if the store keeps them.
    pub(super) async fn record(&self, kind: IncidentKind, service: &str, detail: String) -> Result<(), StoreError> {
        let Some(store) = self.internal() else { return Ok(()) };
        store.record_incident(&Incident::new(kind, service, detail)).await
    }

    /// Anchors a new lease at its cursor, with the sequence at `last`. False if the cursor is out of date already.
    pub(super) async fn resume(&self, service: &str, cursor: &Cursor, last: i64) -> Result<bool, RelayError> {
        let high = cursor.high;
        self.signer.forget_key();
        let Some(store) = self.internal() else {
            let fault = format!("the outbox's sequence is at {last}, behind the relay's cursor at {high}");
            return if last < high { Err(RelayError::PositionsWentBack(fault)) } else { Ok(true) };
        };
        let state = self.report_lost_commits(store, service).await?;
        if let Some(fault) = state.fault() {
            // stored, because the sequence passes the cursor again as rows are written
            if !state.is_stopped {
                store.record_incident(&Incident::new(IncidentKind::OutboxStopped, service, fault.clone())).await?;
            }
            return Err(RelayError::PositionsWentBack(fault));
        }
        *self.anchor() = state.anchor();
        Ok(state.high == high)
    }

    /// Another process leads. It cannot know what this one had read.
    pub(super) async fn stand_by(&self, service: &str) -> Result<(), StoreError> {
        let has_read = self.anchor().seq > 0;
        match self.internal().filter(|_| has_read) {
            Some(store) => self.report_lost_commits(store, service).await.map(drop),
            None => Ok(()),
        }
    }

    /// Records an incident if the anchor's row is lost, and drops the anchor.
    async fn report_lost_commits(&self, store: &dyn InternalStore, service: &str) -> Result<OutboxState, StoreError> {
        let anchor = *self.anchor();
        let state = store.outbox_state(anchor).await?;
        if state.lost_anchor && state.fault().is_none() {
            let detail = format!(
                "the database has lost commits: the relay had read the outbox up to position {}, and continues after {}. \
                 Events of the lost transactions may have been published",
                anchor.seq, state.high
            );
            tracing::error!(%service, "{detail}");
            store.record_incident(&Incident::new(IncidentKind::OutboxRewound, service, detail)).await?;
            *self.reported() = Some(state.high);
        }
        *self.anchor() = Anchor::default();
        Ok(state)
    }

    /// Notes the rows of a read, before the cursor covers them.
    pub(super) fn advance(&self, rows: &[Row]) {
        self.anchor().advance(rows);
    }

    /// `None` if the database has gone back, or is another.
    pub(super) async fn read(&self, window: &Window) -> Result<Option<Read>, StoreError> {
        let anchor = *self.anchor();
        match self.internal() {
            Some(store) => store.read_anchored(window, anchor).await,
            None => self.store.read(window).await.map(Some),
        }
    }

    /// See [`Signer::sign`].
    pub(super) async fn sign(&self, rows: &mut [Row]) {
        if let Some(store) = self.internal() {
            self.signer.sign(store, rows).await;
        }
    }

    /// Also fenced if the database has gone back, or is another.
    pub(super) async fn save(
        &self,
        lease: &Lease,
        cursor: &Cursor,
        lasts: Duration,
    ) -> Result<SaveOutcome, StoreError> {
        let anchor = *self.anchor();
        match self.internal() {
            Some(store) => store.save_anchored(lease, cursor, lasts, anchor).await,
            None => self.store.save(lease, cursor, lasts).await,
        }
    }

    pub(super) fn reported(&self) -> MutexGuard<'_, Option<i64>> {
        self.reported.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn anchor(&self) -> MutexGuard<'_, Anchor> {
        self.anchor.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
