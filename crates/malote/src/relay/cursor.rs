//! The cursor in the store, and the lease that is renewed when it is saved.

use super::{
    Position,
    reads::is_full,
    store_task::{STORE_TIMEOUT, StoreTask, with_deadline},
};
use malote_core::{
    Lease, SaveOutcome, Store, StoreError,
    relay::{Cursor, SendScheduler, Ticket},
};
use std::time::Duration;
use tokio::time::Instant;

/// The interval before the first save, and while too many gaps block reading.
const URGENT_SAVE: Duration = Duration::from_millis(25);

/// The cursor as the store has it.
pub(super) struct StoredCursor {
    pub(super) saving: StoreTask<Save>,
    pub(super) stored: Cursor,
    /// Whether the relay has advanced since the last save.
    pub(super) dirty: bool,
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
    outcome: Result<SaveOutcome, StoreError>,
}

impl StoredCursor {
    /// Under a lease that was asked for at `asked`.
    pub(super) fn new(
        stored: Cursor,
        lease: &Lease,
        lease_ttl: Duration,
        save_every: Duration,
        asked: Instant,
    ) -> Self {
        Self {
            saving: StoreTask::none(),
            stored,
            dirty: false,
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
        self.saving.begin(async move {
            let outcome =
                with_deadline("saving the cursor", STORE_TIMEOUT, position.save(&lease, &cursor, lease_ttl)).await;
            Save { ticket, cursor, asked, outcome }
        });
    }

    /// Applies the outcome of a save.
    pub(super) fn was_saved(&mut self, save: Save, scheduler: &mut SendScheduler) -> Result<SaveOutcome, StoreError> {
        let Save { ticket, cursor, asked, outcome } = save;
        match &outcome {
            Ok(SaveOutcome::Kept { bound }) => {
                scheduler.bound(ticket, *bound);
                (self.stored, self.ours_until) = (cursor, asked + self.lease_ttl);
            }
            Ok(SaveOutcome::Fenced) | Err(_) => scheduler.cancel_bound(ticket),
        }
        outcome
    }
}
