//! The cursor in the store, and the lease that is renewed when it is saved.

use super::{
    Position,
    leader::End,
    reads::is_full,
    store_task::{STORE_TIMEOUT, StoreTask, with_deadline},
};
use malote_core::{
    Lease, SaveOutcome, Store, StoreError, chain,
    internal::Producer,
    outage::Outage,
    relay::{Cursor, SendScheduler, Ticket},
};
use std::{sync::Arc, time::Duration};
use tokio::time::Instant;

/// The interval before the first save, and while too many gaps block reading.
const URGENT_SAVE: Duration = Duration::from_millis(25);

/// The cursor as the store has it.
pub(super) struct StoredCursor {
    pub(super) saving: StoreTask<Save>,
    pub(super) stored: Cursor,
    /// Whether the relay has advanced since the last save.
    pub(super) dirty: bool,
    producer: Option<Arc<dyn Producer>>,
    checkpoint_outage: Outage,
    lease: Lease,
    lease_ttl: Duration,
    /// The save interval while rows flow.
    save_every: Duration,
    last_save: Instant,
    saved_before: bool,
    /// Until when the lease is certain, by this process's monotonic clock.
    ours_until: Instant,
}

/// A finished save.
pub(super) struct Save {
    ticket: Ticket,
    cursor: Cursor,
    asked: Instant,
    checkpoint_failure: Option<String>,
    /// `None` if the session with the log has ended.
    outcome: Result<Option<SaveOutcome>, StoreError>,
}

impl StoredCursor {
    /// Under a lease that was asked for at `asked`.
    pub(super) fn new(
        stored: Cursor,
        producer: Option<Arc<dyn Producer>>,
        lease: &Lease,
        lease_ttl: Duration,
        save_every: Duration,
        asked: Instant,
    ) -> Self {
        Self {
            saving: StoreTask::none(),
            stored,
            dirty: false,
            producer,
            checkpoint_outage: Outage::NONE,
            lease: lease.clone(),
            lease_ttl,
            save_every,
            last_save: Instant::now(),
            saved_before: false,
            ours_until: asked + lease_ttl,
        }
    }

    /// Whether the lease is still certain.
    pub(super) fn is_ours(&self, now: Instant) -> bool {
        now < self.ours_until
    }

    /// When to save if nothing else happens.
    pub(super) fn next_save(&self, scheduler: &SendScheduler) -> Instant {
        let half = self.lease_ttl / 2;
        // an early save lets a relay in a crash loop make progress; and only a save can close gaps
        let waits = !self.saved_before || is_full(scheduler);
        let wait = match self.dirty || scheduler.wants_bound() {
            true if waits => URGENT_SAVE,
            true => self.save_every,
            false => half,
        };
        self.last_save + wait.min(half)
    }

    /// Starts a save if one is due or, `at_the_end`, if there is anything to save.
    pub(super) fn save_if_due<S: Store>(
        &mut self,
        now: Instant,
        at_the_end: bool,
        scheduler: &mut SendScheduler,
        position: &Position<S>,
    ) {
        let is_due = now >= self.next_save(scheduler).min(self.ours_until);
        if !self.saving.is_none() || !(is_due || at_the_end && (self.dirty || scheduler.wants_bound())) {
            return;
        }
        let (ticket, cursor, asked) = (scheduler.ask_bound(), scheduler.cursor(), Instant::now());
        (self.dirty, self.saved_before, self.last_save) = (false, true, asked);
        let (position, lease, lease_ttl) = (position.clone(), self.lease.clone(), self.lease_ttl);
        let (producer, stored) = (self.producer.clone(), self.stored.clone());
        let anchor = *position.anchor();
        self.saving.begin(async move {
            let mut checkpoint_failure = None;
            let cursor = match producer {
                None => cursor,
                Some(producer) => {
                    match tokio::time::timeout(lease_ttl / 4, producer.save_anchored(&cursor, anchor)).await {
                        Ok(Ok(true)) => cursor,
                        Ok(Ok(false)) => return Save { ticket, cursor, asked, checkpoint_failure, outcome: Ok(None) },
                        // the stored cursor must not pass the checkpoint, so only the lease is renewed
                        failed => {
                            let why = failed.map_or("the log does not answer".into(), |saved| {
                                saved.err().map(|e| chain(&e)).unwrap_or_default()
                            });
                            checkpoint_failure = Some(why);
                            stored
                        }
                    }
                }
            };
            let outcome =
                with_deadline("saving the cursor", STORE_TIMEOUT, position.save(&lease, &cursor, lease_ttl)).await;
            Save { ticket, cursor, asked, checkpoint_failure, outcome: outcome.map(Some) }
        });
    }

    /// Applies the outcome of a save. Returns why the relay must stop leading, if it must.
    pub(super) fn was_saved(&mut self, save: Save, scheduler: &mut SendScheduler) -> Result<Option<End>, StoreError> {
        let Save { ticket, cursor, asked, checkpoint_failure, outcome } = save;
        let now = std::time::Instant::now();
        match checkpoint_failure {
            Some(why) if self.checkpoint_outage.failed(now).is_some() => {
                tracing::warn!("the relay's cursor is not saved until its checkpoint can be written: {why}");
            }
            Some(_) => {}
            None => _ = self.checkpoint_outage.recovered(now),
        }
        if let Ok(Some(SaveOutcome::Kept { bound })) = outcome {
            scheduler.bound(ticket, bound);
            (self.stored, self.ours_until) = (cursor, asked + self.lease_ttl);
            return Ok(None);
        }
        scheduler.cancel_bound(ticket);
        Ok(Some(outcome?.map_or(End::SessionEnded, |_| End::Fenced)))
    }
}
