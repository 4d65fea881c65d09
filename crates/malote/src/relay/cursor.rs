//! The cursor in the store, and the lease that is renewed when it is saved.

use super::{
    reads::is_full,
    store_task::{STORE_ANSWERS, StoreTask, in_time},
};
use malote_core::{
    Lease, SaveOutcome, Store, StoreError,
    relay::{Cursor, SendScheduler, Ticket},
};
use std::time::Duration;
use tokio::time::Instant;

/// Between two saves while rows flow: what was sent in between is sent again if this process dies.
const SAVE_EVERY: Duration = Duration::from_millis(250);
/// The same before the first save, and while too many gaps block reading.
const URGENT_SAVE: Duration = Duration::from_millis(25);

/// The cursor as the store has it.
pub(super) struct StoredCursor {
    pub(super) saving: StoreTask<Save>,
    pub(super) stored: Cursor,
    /// Whether the relay has come further.
    pub(super) dirty: bool,
    lease: Lease,
    lasts: Duration,
    last_save: Instant,
    saved_before: bool,
    /// Until when nobody else can have the lease, by this process's own steady clock.
    ours_until: Instant,
}

/// A save that was asked for.
pub(super) struct Save {
    ticket: Ticket,
    cursor: Cursor,
    asked: Instant,
    outcome: Result<SaveOutcome, StoreError>,
}

impl StoredCursor {
    /// Under a lease that was asked for at `asked`.
    pub(super) fn new(stored: Cursor, lease: &Lease, lasts: Duration, asked: Instant) -> Self {
        Self {
            saving: StoreTask::none(),
            stored,
            dirty: false,
            lease: lease.clone(),
            lasts,
            last_save: Instant::now(),
            saved_before: false,
            ours_until: asked + lasts,
        }
    }

    /// Whether nobody else can have the lease now.
    pub(super) fn is_ours(&self, now: Instant) -> bool {
        now < self.ours_until
    }

    /// When to save if nothing else happens.
    pub(super) fn next_save(&self, scheduler: &SendScheduler) -> Instant {
        let half = self.lasts / 2;
        // a relay that dies soon after each start gets on, too; and only a save can close gaps
        let waits = !self.saved_before || is_full(scheduler);
        let wait = match self.dirty || scheduler.wants_bound() {
            true if waits => URGENT_SAVE,
            true => SAVE_EVERY,
            false => half,
        };
        self.last_save + wait.min(half)
    }

    /// Saves, if it is time to; at the end as soon as there is anything to save.
    pub(super) fn save_if_due<S: Store>(
        &mut self,
        now: Instant,
        at_the_end: bool,
        scheduler: &mut SendScheduler,
        store: &S,
    ) {
        let is_due = now >= self.next_save(scheduler).min(self.ours_until);
        if !self.saving.is_none() || !(is_due || at_the_end && (self.dirty || scheduler.wants_bound())) {
            return;
        }
        let (ticket, cursor, asked) = (scheduler.ask_bound(), scheduler.cursor(), Instant::now());
        (self.dirty, self.saved_before, self.last_save) = (false, true, asked);
        let (store, lease, lasts) = (store.clone(), self.lease.clone(), self.lasts);
        self.saving.begin(async move {
            let outcome = in_time("saving the cursor", STORE_ANSWERS, store.save(&lease, &cursor, lasts)).await;
            Save { ticket, cursor, asked, outcome }
        });
    }

    /// Takes in what came of a save.
    pub(super) fn was_saved(&mut self, save: Save, scheduler: &mut SendScheduler) -> Result<SaveOutcome, StoreError> {
        let Save { ticket, cursor, asked, outcome } = save;
        match &outcome {
            Ok(SaveOutcome::Kept { bound }) => {
                scheduler.bound(ticket, *bound);
                (self.stored, self.ours_until) = (cursor, asked + self.lasts);
            }
            Ok(SaveOutcome::Fenced) | Err(_) => scheduler.unasked(ticket),
        }
        outcome
    }
}
