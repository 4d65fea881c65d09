//! The store port with which a relay checks its cursor against the outbox.

use crate::{
    port::{AuditInfo, InspectFuture},
    relay::{
        Cursor, Window,
        anchor::{Anchor, OutboxState, ResetRefusal},
        exchange::{Lease, Read, SaveOutcome},
    },
};
use chrono::{DateTime, Utc};
use std::time::Duration;

/// The relay's operations that check an [`Anchor`].
pub trait AnchoredOutbox {
    /// Describes the outbox, and tells whether the row of an earlier anchor is lost.
    fn outbox_state(&self, earlier: Anchor) -> InspectFuture<'_, OutboxState>;
    /// Like [`Store::read`](crate::Store::read); `None` if the anchor does not hold.
    fn read_anchored<'a>(&'a self, window: &'a Window, anchor: Anchor) -> InspectFuture<'a, Option<Read>>;
    /// Like [`Store::save`](crate::Store::save). Also fenced if the anchor does not hold, or if there are stray rows.
    fn save_anchored<'a>(
        &'a self,
        lease: &'a Lease,
        cursor: &'a Cursor,
        lasts: Duration,
        anchor: Anchor,
    ) -> InspectFuture<'a, SaveOutcome>;
    /// Lets a stopped relay continue. Advances the sequence past the cursor, and moves the stray rows, and all rows
    /// written after them, to new positions in their order. Returns how many rows it moved.
    ///
    /// A stray row is one behind the cursor that was written after `since`, by default [`OutboxState::saved_at`].
    fn reset_outbox<'a>(
        &'a self,
        audit: &'a AuditInfo,
        since: Option<DateTime<Utc>>,
        dry: bool,
    ) -> InspectFuture<'a, Result<u64, ResetRefusal>>;
}
