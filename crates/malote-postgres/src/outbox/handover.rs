//! Rows that this process has committed, kept for its own relay so that it need not read them (docs/design/outbox.md).
//!
//! ```text
//!   ticket ──▶ INSERT checks the anchor, returns positions ──▶ COMMIT ──▶ offer ──▶ take ──▶ the rows, or "read the outbox"
//! ```
//!
//! Discarding rows is always safe: they are in the outbox.

use crate::store::Inner;
use malote_core::{
    Envelope, Row,
    internal::{Anchor, is_prefix_of},
    relay::Window,
};
use sqlx::Row as _;
use std::{
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};

/// The limit for each transaction, and for all committed rows together.
const MAX_BYTES: usize = 1 << 20;
/// How often a store that publishes looks for the user's triggers.
const CHECK_INTERVAL: Duration = Duration::from_secs(10);

/// Rows as a read would return them.
#[derive(Default)]
pub(crate) struct Inserted {
    rows: Vec<Row>,
    bytes: usize,
    /// When the first insert was sent.
    since: Option<Instant>,
}

impl Inserted {
    pub(crate) fn new(rows: Vec<Row>, ticket: Ticket) -> Self {
        Self { rows, bytes: ticket.bytes, since: Some(ticket.at) }
    }

    /// `None` if both together are too large.
    pub(crate) fn merge(mut self, other: Self) -> Option<Self> {
        self.rows.extend(other.rows);
        self.bytes += other.bytes;
        self.since = self.since.into_iter().chain(other.since).min();
        (self.bytes <= MAX_BYTES).then_some(self)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }
}

/// Lets an insert keep its rows, if the anchor holds.
#[derive(Clone, Copy)]
pub(crate) struct Ticket {
    pub(crate) anchor: Anchor,
    at: Instant,
    bytes: usize,
}

#[derive(Default)]
pub(crate) struct Handover(Mutex<State>);

#[derive(Default)]
struct State {
    /// The highest row known to be committed, and when the leading relay first asked for rows.
    leader: Option<(Anchor, Instant)>,
    /// The commits since the last take; `None` if the rows of one are unknown.
    committed: Option<Inserted>,
    /// The result of `check_handover`.
    is_allowed: bool,
    checked: Option<Instant>,
    /// Whether a transaction has published since that check.
    is_used: bool,
}

impl Handover {
    /// `None` if these events will be read anyway.
    pub(crate) fn ticket(&self, envelopes: &[Envelope]) -> Option<Ticket> {
        let bytes = envelopes.iter().map(Envelope::size).sum();
        let mut state = self.lock();
        state.is_used = true;
        let (anchor, _) = state.leader.filter(|_| state.is_allowed && bytes <= MAX_BYTES)?;
        Some(Ticket { anchor, at: Instant::now(), bytes })
    }

    /// Records a commit, with its rows if they are known.
    pub(crate) fn offer(&self, inserted: Option<Inserted>) {
        let state = &mut *self.lock();
        let (earlier, Some((anchor, began))) = (state.committed.take(), &mut state.leader) else { return };
        // an earlier leader's anchor proves nothing to this one
        let Some(inserted) = inserted.filter(|inserted| inserted.since >= Some(*began)) else { return };
        anchor.advance(&inserted.rows);
        state.committed = earlier.and_then(|earlier| earlier.merge(inserted));
    }

    /// See [`Polls::take_committed`](malote_core::internal::Polls::take_committed).
    pub(crate) fn take(&self, window: &Window, mut anchor: Anchor, max_age: Duration) -> Option<Vec<Row>> {
        let mut state = self.lock();
        let began = state.leader.filter(|(known, _)| known.server == anchor.server).map(|(_, began)| began);
        let rows = state.committed.replace(Inserted::default()).and_then(|Inserted { mut rows, since, .. }| {
            rows.sort_unstable_by_key(|row| row.seq);
            let is_fresh = began.is_some() && since.is_none_or(|since| since.elapsed() < max_age);
            (is_fresh && is_prefix_of(window, rows.iter().map(|row| row.seq))).then_some(rows)
        });
        anchor.advance(rows.as_deref().unwrap_or_default());
        state.leader = Some((anchor, began.unwrap_or_else(Instant::now)));
        rows
    }

    /// Follows the relay's anchor after a read.
    pub(crate) fn was_read(&self, rows: &[Row]) {
        if let Some((anchor, _)) = &mut self.lock().leader {
            anchor.advance(rows);
        }
    }

    /// Keeps nothing until a relay asks for rows again.
    pub(crate) fn stop(&self) {
        let mut state = self.lock();
        (state.leader, state.committed) = (None, None);
    }

    pub(crate) fn is_check_due(&self) -> bool {
        let state = self.lock();
        state.is_used && state.checked.is_none_or(|checked| checked.elapsed() >= CHECK_INTERVAL)
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Inner {
    /// Looks for triggers and rules that could change a row after its insert. A failure only makes the relay read.
    pub(crate) async fn check_handover(&self) {
        let rows = self.control_query(self.sql.check_handover.query()).await;
        let is_allowed = rows.and_then(|rows| rows.first().ok_or(sqlx::Error::RowNotFound)?.try_get::<bool, _>(0));
        let is_allowed = is_allowed.inspect_err(|error| tracing::debug!(%error, "could not check for triggers"));
        let mut state = self.wake.handover.lock();
        (state.is_allowed, state.checked, state.is_used) = (is_allowed.unwrap_or(false), Some(Instant::now()), false);
    }
}
