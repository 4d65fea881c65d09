//! Checks that the outbox which a relay reads is still the one that its cursor describes.
//!
//! A cursor is kept twice: in the database, and further ahead in the leader's memory. After a failover or a restore the
//! database is back at an earlier state, and assigns positions again that the leader has passed. So each read and save
//! carries an [`Anchor`], and does nothing unless it still holds:
//!
//! ```text
//!   anchor fails ──▶ drop the cursor in memory ──▶ OutboxState ─┬─ stored cursor fits the rows ──▶ continue from it
//!                                                               └─ it does not ──▶ stop until `malote relay reset`
//! ```

use super::{Window, exchange::Row};
use crate::port::{Columns, FromRow, Unreadable};
use chrono::{DateTime, Utc};
use uuid::Uuid;

/// The highest row that a relay has read, and the server that it came from.
///
/// It holds while the server is the same, the sequence has not gone below the row, and the row exists or is behind the
/// stored cursor. The default always holds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Anchor {
    /// When the server was started: a promoted replica or a restored cluster has another time.
    pub server: Option<DateTime<Utc>>,
    /// The row's position.
    pub seq: i64,
    /// Its event's id; `None` matches any.
    pub id: Option<Uuid>,
}

impl Anchor {
    /// Moves to the last of these rows, if that is higher.
    pub fn advance(&mut self, rows: &[Row]) {
        if let Some(row) = rows.last().filter(|row| row.seq > self.seq) {
            (self.seq, self.id) = (row.seq, row.envelope.as_ref().ok().map(|envelope| envelope.id));
        }
    }
}

/// Whether these are the window's first positions, with none missing. A read that is limited to their number would then return
/// exactly these committed rows, whatever other transactions have done.
pub fn is_prefix_of(window: &Window, positions: impl ExactSizeIterator<Item = i64>) -> bool {
    let wanted = window.gaps.iter().flat_map(|(first, last)| first..=last).chain((window.high..=i64::MAX).skip(1));
    wanted.take(positions.len().min(window.limit)).eq(positions)
}

/// An outbox and its stored cursor.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OutboxState {
    /// See [`Anchor::server`].
    pub server: Option<DateTime<Utc>>,
    /// The stored cursor's high position.
    pub high: i64,
    /// When that was saved; `None` if an earlier release did, or if the clock was ahead.
    pub saved_at: Option<DateTime<Utc>>,
    /// The last position that the sequence has assigned.
    pub last: i64,
    /// The position of the highest row.
    pub top: i64,
    /// Whether a row behind the cursor was written after the cursor was saved.
    pub has_strays: bool,
    /// Whether a relay has stopped, and no operator has reset it.
    pub is_stopped: bool,
    /// Whether the earlier anchor's row is missing or replaced.
    pub lost_anchor: bool,
}

/// Why `malote relay reset` does nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ResetRefusal {
    /// There is nothing to repair.
    #[error("the outbox's positions have not gone back")]
    NotNeeded,
    /// Stray rows cannot be told from published ones.
    #[error("it is not known when the cursor was saved: give --since with a time just before the positions went back")]
    NeedsTime,
}

impl OutboxState {
    /// Why continuing from the stored cursor could skip or reorder events; `None` if it is safe.
    pub fn fault(&self) -> Option<String> {
        let Self { high, last, top, .. } = *self;
        if last < high {
            Some(format!("the outbox's sequence is at {last}, behind the relay's cursor at {high}"))
        } else if last < top {
            Some(format!("the outbox's sequence is at {last}, behind its highest row at {top}"))
        } else if self.has_strays {
            Some(format!("rows were written behind the relay's cursor at {high}"))
        } else {
            self.is_stopped.then(|| "the outbox's sequence was behind the relay's cursor".to_owned())
        }
    }

    /// The time after which a reset takes rows behind the cursor for strays.
    ///
    /// # Errors
    /// If no reset is needed, or the time is neither given nor known.
    pub fn strays_since(&self, given: Option<DateTime<Utc>>) -> Result<DateTime<Utc>, ResetRefusal> {
        self.fault().ok_or(ResetRefusal::NotNeeded)?;
        given.or(self.saved_at).ok_or(ResetRefusal::NeedsTime)
    }

    /// The anchor of a relay that starts at the stored cursor.
    pub fn anchor(&self) -> Anchor {
        Anchor { server: self.server, seq: self.high, id: None }
    }
}

impl FromRow for OutboxState {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        Ok(Self {
            server: row.get("server")?,
            high: row.get("high")?,
            saved_at: row.get("saved_at")?,
            last: row.get("last")?,
            top: row.get("top")?,
            has_strays: row.get("has_strays")?,
            is_stopped: row.get("is_stopped")?,
            lost_anchor: row.get("lost_anchor")?,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_cursor_that_fits_the_rows_is_safe() {
        let fine = OutboxState { high: 5, last: 9, top: 7, ..OutboxState::default() };
        for safe in [fine, OutboxState { last: 5, top: 0, ..fine }, OutboxState { lost_anchor: true, ..fine }] {
            assert_eq!(safe.strays_since(Some(DateTime::UNIX_EPOCH)), Err(ResetRefusal::NotNeeded), "{safe:?}");
        }
        let faulty = [
            OutboxState { last: 4, top: 0, ..fine },
            OutboxState { last: 6, ..fine },
            OutboxState { has_strays: true, ..fine },
            OutboxState { is_stopped: true, ..fine },
        ];
        for state in faulty {
            assert_eq!(state.strays_since(None), Err(ResetRefusal::NeedsTime), "{state:?}");
        }
    }
}
