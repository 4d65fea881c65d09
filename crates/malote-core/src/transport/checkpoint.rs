//! Detects that a log has lost records which it had acknowledged to a relay.
//!
//! A relay writes its cursor to the log as a *checkpoint* before it saves that cursor in its own database. The
//! checkpoint follows the records, so a log that has the checkpoint has the records too. A stored cursor that covers
//! more than the checkpoint therefore proves a loss, and the difference is what to send again.
//!
//! Conversely, a checkpoint that covers rows which the outbox lacks proves that the relay's database has lost commits.

use super::Publisher;
use crate::{
    port::{BoxFuture, TransportError},
    relay::{
        Cursor,
        anchor::{Anchor, OutboxState},
    },
};

/// One relay's session with a log. It ends when the log's server restarts, or the log is restored.
pub trait Producer: Send + Sync {
    /// The last checkpoint when the session began.
    fn checkpoint(&self) -> Option<&Cursor>;
    /// The highest row that had been read at that checkpoint; the default if it is unknown.
    fn anchor(&self) -> Anchor;
    /// Creates a publisher that stores nothing once the session has ended.
    fn publisher(&self) -> Box<dyn Publisher>;
    /// Writes a checkpoint. Returns `false` if the session has ended.
    fn save_anchored<'a>(&'a self, cursor: &'a Cursor, anchor: Anchor) -> BoxFuture<'a, Result<bool, TransportError>>;
    /// The same before any row has been read.
    fn save<'a>(&'a self, cursor: &'a Cursor) -> BoxFuture<'a, Result<bool, TransportError>> {
        self.save_anchored(cursor, Anchor::default())
    }
}

/// Whether the outbox has lost rows that the checkpoint covers. `outbox` was read with the checkpoint's anchor.
///
/// A stored cursor behind the checkpoint proves nothing, since a relay can crash between the two writes. Nor does a
/// missing row at `checkpoint.high`, which may be the position of a transaction that was rolled back.
pub fn is_behind_checkpoint(outbox: &OutboxState, checkpoint: &Cursor) -> bool {
    outbox.high < checkpoint.high && (outbox.last < checkpoint.high || outbox.lost_anchor)
}

/// The cursor from which to publish again; `None` if the checkpoint covers everything that `stored` does.
pub fn rewind(stored: &Cursor, checkpoint: &Cursor) -> Option<Cursor> {
    let high = stored.high.min(checkpoint.high);
    let mut gaps = stored.gaps.clone();
    gaps.extend(&checkpoint.gaps);
    let rewound = Cursor { high, gaps: gaps.up_to(high) };
    (rewound != *stored).then_some(rewound)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::relay::Ranges;
    use proptest::{prelude::*, test_runner::RngSeed};

    /// `published[n]` is position n + 1.
    fn cursor(published: &[bool]) -> Cursor {
        let high = published.iter().rposition(|is| *is).map_or(0, |at| at as i64 + 1);
        let mut gaps = Ranges::default();
        (1..high).filter(|at| !published[*at as usize - 1]).for_each(|at| gaps.insert(at, at));
        Cursor { high, gaps }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(5), ..ProptestConfig::default() })]
        #[test]
        fn exactly_the_lost_positions_are_sent_again(positions in proptest::collection::vec(any::<(bool, bool)>(), 0..9)) {
            let (stored, kept): (Vec<bool>, Vec<bool>) = positions.iter().copied().unzip();
            let rewound = rewind(&cursor(&stored), &cursor(&kept));
            prop_assert_eq!(rewound.is_some(), positions.contains(&(true, false)));
            let from = rewound.unwrap_or_else(|| cursor(&stored));
            for (at, (stored, kept)) in (1..).zip(positions) {
                prop_assert_eq!(at <= from.high && !from.gaps.contains(at), stored && kept);
            }
        }
    }
}
