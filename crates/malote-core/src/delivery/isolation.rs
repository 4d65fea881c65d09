//! Decides how the messages of a batch share transactions, and isolates the one that fails.
//!
//! First all run together. After a failure they run once more in one transaction, kept apart by savepoints, so that a bad
//! message costs its own failure and its neighbours one or two more runs.
//!
//! ```text
//!   a b c d e f g h     together: d fails, ROLLBACK
//!   a b c|d|e f g h     apart: d is undone and parked or given up, the others stand, COMMIT
//! ```
//!
//! - A COMMIT that fails (a constraint that is checked late) does not tell which message caused it: the batch is split in
//!   halves until that message is alone.
//! - After a conflict with another transaction, or a lost connection, the same messages run again.
//! - If the connection is lost each time after the handlers have run, one message causes it: it ends its connection, or
//!   exceeds a limit of the server. It is found in halves, too.

use crate::failure::retry::Backoff;
use std::{ops::Range, time::Duration};

// its former name; see `former_names.rs`
#[deprecated]
#[doc(hidden)]
pub use self::NextPart as Next;

// its former name; see `former_names.rs`
#[deprecated]
#[doc(hidden)]
pub use TransactionSize as Share;

/// How often the same messages run again at once after conflicts with other transactions.
pub const CONFLICTS: u32 = 5;

/// How often a transaction may be lost after its handlers have run, before one of its messages is blamed.
pub const LOSSES: u32 = 3;

/// The isolation state of one batch. Its members are the messages, by index.
#[derive(Debug)]
pub struct Isolation {
    /// What is left to run, in order; the next one last.
    left: Vec<Range<usize>>,
    /// Whether members are isolated by savepoints.
    apart: bool,
    conflicts: u32,
    /// Lost transactions of the whole batch. From the [`LOSSES`]th on, the run is split in half.
    losses: u32,
    stalls: u32,
}

/// How many messages share a transaction: few at first, then as many as finish quickly. A transaction holds its locks
/// until it ends (on SQLite, the whole store), and is repeated after a stop or crash.
#[derive(Clone, Copy, Debug)]
pub struct TransactionSize(pub usize);

impl TransactionSize {
    /// After a longer transaction, half as many share the next one.
    const LONG: Duration = Duration::from_millis(500);

    /// Returns the next size, after a transaction of `members` messages took this long.
    pub fn after(self, members: usize, took: Duration) -> Self {
        match took {
            _ if took > Self::LONG => Self((members / 2).max(1).min(self.0)),
            _ if took < Self::LONG / 4 && members >= self.0 => Self(self.0.saturating_mul(2)),
            _ => self,
        }
    }
}

impl Default for TransactionSize {
    fn default() -> Self {
        Self(8)
    }
}

/// What to do next with a batch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NextPart {
    /// Run these in one transaction.
    Together(Range<usize>),
    /// Run these in one transaction, isolated from each other by savepoints.
    Apart(Range<usize>),
    /// Nothing is left.
    Done,
}

impl Isolation {
    /// Creates the state for a batch of this size.
    pub fn of(members: usize) -> Self {
        let all = Some(0..members).filter(|all| !all.is_empty());
        Self { left: all.into_iter().collect(), apart: false, conflicts: 0, losses: 0, stalls: 0 }
    }

    /// Returns the next part to run, of at most `max` members.
    pub fn next(&mut self, max: usize) -> NextPart {
        let max = max.max(1);
        if let Some(run) = self.left.pop_if(|run| run.len() > max) {
            let middle = run.start + max;
            self.left.extend([middle..run.end, run.start..middle]);
        }
        match self.left.last() {
            None => NextPart::Done,
            Some(run) if self.apart => NextPart::Apart(run.clone()),
            Some(run) => NextPart::Together(run.clone()),
        }
    }

    /// Records that all members of the current part were handled, parked or dead-lettered.
    pub fn dealt_with(&mut self) {
        self.left.pop();
        (self.conflicts, self.stalls) = (0, 0);
    }

    /// Records that the current part failed. Members that ran together are isolated next, and isolated ones are split
    /// in half. Returns `false` for a single member, which is then the cause.
    pub fn failed(&mut self) -> bool {
        self.conflicts = 0;
        let halve = self.apart || self.left.last().is_some_and(|run| run.len() == 1);
        self.apart = true;
        match self.left.last().cloned() {
            Some(run) if halve && run.len() > 1 => {
                let middle = run.start + run.len() / 2;
                self.left.pop();
                self.left.extend([middle..run.end, run.start..middle]);
                true
            }
            _ => !halve,
        }
    }

    /// Records a conflict with another transaction. The part runs again unchanged, and the [`CONFLICTS`]th conflict
    /// counts as a [failure](Self::failed). Returns `false` for a single member that has reached that limit.
    pub fn conflicted(&mut self) -> bool {
        self.conflicts += 1;
        self.conflicts < CONFLICTS || self.failed()
    }

    /// Records that the transaction was lost after its handlers had run. From the [`LOSSES`]th time on, the part is
    /// split in half. Returns `true` for a single member, which is then the cause.
    pub fn lost(&mut self) -> bool {
        self.losses += 1;
        if self.losses < LOSSES {
            return false;
        }
        let single = self.left.last().is_some_and(|run| run.len() == 1);
        if !single {
            (self.apart, self.stalls) = (true, 0);
            self.failed();
        }
        single
    }

    /// Records that the store is unavailable, and returns the wait before the next try. `jitter` is uniform in 0..1.
    pub fn stalled(&mut self, backoff: &Backoff, jitter: f64) -> Duration {
        self.stalls += 1;
        backoff.wait(self.stalls, jitter)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::{prelude::*, test_runner::RngSeed};

    #[test]
    fn after_a_failure_members_are_kept_apart() {
        let mut batch = Isolation::of(8);
        assert_eq!(batch.next(usize::MAX), NextPart::Together(0..8));
        assert!(batch.failed());
        assert_eq!(batch.next(usize::MAX), NextPart::Apart(0..8));
        assert!(batch.stalled(&Backoff::default(), 0.5) > Duration::ZERO);
        assert_eq!(batch.next(usize::MAX), NextPart::Apart(0..8));
        batch.dealt_with();
        assert_eq!(batch.next(usize::MAX), NextPart::Done);
    }

    #[test]
    fn slow_members_share_a_transaction_with_few() {
        let after = |size: TransactionSize, each: Duration| size.after(size.0, each * u32::try_from(size.0).unwrap());
        let (quick, slow) = (Duration::from_micros(100), Duration::from_millis(50));
        let many = (0..6).fold(TransactionSize::default(), |size, _| after(size, quick));
        assert_eq!(many.0, 512);
        assert_eq!(many.after(3, quick).0, 512, "a small one tells nothing");
        let few = (0..20).fold(many, |size, _| after(size, slow));
        assert!((2..=10).contains(&few.0), "{few:?}");
        assert_eq!(few.after(1, Duration::from_secs(9)).0, 1);
    }

    #[test]
    fn parts_hold_every_member_once_in_order_and_grow() {
        let (mut batch, mut parts, mut max) = (Isolation::of(20), Vec::new(), 2);
        while let NextPart::Together(part) | NextPart::Apart(part) = batch.next(max) {
            parts.push(part);
            batch.dealt_with();
            max *= 2;
        }
        assert_eq!(parts, [0..2, 2..6, 6..14, 14..20]);
    }

    #[test]
    fn a_conflict_is_run_again_as_it_was_but_not_for_ever() {
        let mut batch = Isolation::of(4);
        for _ in 1..CONFLICTS {
            assert!(batch.conflicted());
            assert_eq!(batch.next(usize::MAX), NextPart::Together(0..4));
        }
        assert!(batch.conflicted());
        assert_eq!(batch.next(usize::MAX), NextPart::Apart(0..4));
        let mut alone = Isolation::of(1);
        assert_eq!((0..CONFLICTS).filter(|_| alone.conflicted()).count(), 4);
    }

    #[test]
    fn a_transaction_that_is_lost_each_time_has_a_member_to_blame() {
        let (mut batch, mut lost, mut finished) = (Isolation::of(100), 0, Vec::new());
        let blamed = loop {
            match batch.next(usize::MAX) {
                NextPart::Together(run) | NextPart::Apart(run) if run.contains(&70) => {
                    lost += 1;
                    if batch.lost() {
                        break run;
                    }
                }
                NextPart::Together(run) | NextPart::Apart(run) => {
                    finished.extend(run);
                    batch.dealt_with();
                }
                NextPart::Done => unreachable!("one of them is left"),
            }
        };
        assert_eq!((blamed, finished), (70..71, (0..70).collect()));
        assert!(lost <= LOSSES + 7, "{lost} times");
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(17), ..ProptestConfig::default() })]
        /// Whatever fails late, each member is dealt with once, in order, and the bad ones alone.
        #[test]
        fn every_member_is_dealt_with_once_in_order(bad in proptest::collection::vec(any::<bool>(), 0..60)) {
            let (mut batch, mut finished, mut runs) = (Isolation::of(bad.len()), Vec::new(), 0);
            loop {
                runs += 1;
                prop_assert!(runs < 10 * (bad.len() + 1));
                match batch.next(usize::MAX) {
                    NextPart::Done => break,
                    NextPart::Together(run) | NextPart::Apart(run) => {
                        if run.clone().any(|member| bad[member]) && batch.failed() {
                            continue;
                        }
                        finished.extend(run);
                        batch.dealt_with();
                    }
                }
            }
            prop_assert_eq!(finished, (0..bad.len()).collect::<Vec<_>>());
        }
    }
}
