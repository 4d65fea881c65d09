//! The cursor of one relay: rows read, rows in flight, and open gaps.

use super::{Cursor, Ranges};

/// The most bounds that are tracked separately, however long a transaction keeps gaps open.
const MAX_BOUNDS: usize = 100;

/// Tracks the cursor of a relay while it holds its lease. The caller reports reads and delivery reports; the tracker
/// does no I/O.
#[derive(Clone, Debug)]
pub struct CursorTracker {
    /// The highest position read.
    high: i64,
    /// Gaps below `high` that wait for a bound.
    unbound: Ranges,
    /// Gaps whose bound is being asked for.
    asked: Option<Ranges>,
    /// Gaps with their bound, in the order in which they were bounded.
    bounded: Vec<(u64, Ranges)>,
    /// Rows that were read and have no report yet.
    outstanding: Ranges,
}

/// What to read next: the rows in `gaps` and those above `high`, merged by position, at most `limit`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Window {
    /// Rows above this position are wanted.
    pub high: i64,
    /// Rows at these positions are wanted too.
    pub gaps: Ranges,
    /// The most rows to read.
    pub limit: usize,
}

/// The result of reading a [`Window`] in one statement, and so in one snapshot.
#[derive(Clone, Debug)]
pub struct Observation<'a> {
    /// Every transaction of this database with a smaller id had ended when the snapshot was taken.
    pub ended_below: u64,
    /// The positions it showed, ascending.
    pub positions: &'a [i64],
    /// The window it was asked for.
    pub window: &'a Window,
}

/// Identifies a request for a bound; see [`CursorTracker::ask_bound`].
#[derive(Debug, PartialEq, Eq)]
pub struct Ticket(());

impl CursorTracker {
    /// Resumes from a stored cursor. Every gap gets a fresh bound: bounds are not stored, because transaction ids
    /// restart in a restored database.
    pub fn resume(cursor: Cursor) -> Self {
        Self { high: cursor.high, unbound: cursor.gaps, asked: None, bounded: Vec::new(), outstanding: Ranges::new() }
    }

    /// What to read next. Only one read may be in flight at a time.
    pub fn window(&self, limit: usize) -> Window {
        Window { high: self.high, gaps: self.gaps(), limit }
    }

    /// Records a read. Its rows are now in flight.
    pub fn observe(&mut self, seen: &Observation<'_>) {
        // A read that was cut short says nothing about what lies above its last row.
        let cut = seen.positions.len() >= seen.window.limit;
        let horizon = if cut { seen.positions.last().copied().unwrap_or(self.high) } else { i64::MAX };
        for (from, to) in runs(seen.positions) {
            self.forget(from, to);
            self.outstanding.insert(from, to);
        }
        self.close(seen.ended_below, horizon);
        self.open(seen.positions);
    }

    /// Positions between the rows of the tail are new gaps.
    fn open(&mut self, positions: &[i64]) {
        let tail = positions.partition_point(|at| *at <= self.high);
        for &at in &positions[tail..] {
            self.unbound.insert(self.high + 1, at - 1);
            self.high = at;
        }
    }

    /// Gaps that no running transaction can fill any more, and that this snapshot does not show, are closed.
    fn close(&mut self, ended_below: u64, horizon: i64) {
        for (bound, gaps) in &mut self.bounded {
            if *bound <= ended_below {
                gaps.remove(0, horizon);
            }
        }
        self.bounded.retain(|(_, gaps)| !gaps.is_empty());
    }

    fn forget(&mut self, from: i64, to: i64) {
        self.unbound.remove(from, to);
        if let Some(asked) = &mut self.asked {
            asked.remove(from, to);
        }
        for (_, gaps) in &mut self.bounded {
            gaps.remove(from, to);
        }
    }

    /// Whether some gap still needs a bound.
    pub fn wants_bound(&self) -> bool {
        self.asked.is_none() && !self.unbound.is_empty()
    }

    /// Marks the gaps that the next bound will be for. Call it *before* the transaction that yields
    /// the bound begins; gaps that are seen in the meantime are not covered by it.
    pub fn ask_bound(&mut self) -> Ticket {
        let gaps = std::mem::take(&mut self.unbound);
        match &mut self.asked {
            Some(asked) => asked.extend(&gaps),
            None => self.asked = Some(gaps),
        }
        Ticket(())
    }

    /// Gives the asked-for gaps their bound: the id of a transaction that began after [`CursorTracker::ask_bound`].
    pub fn bound(&mut self, _ticket: Ticket, bound: u64) {
        let Some(mut gaps) = self.asked.take().filter(|gaps| !gaps.is_empty()) else { return };
        if self.bounded.len() >= MAX_BOUNDS {
            // a later bound is valid for earlier gaps too
            gaps.extend(&self.bounded.pop().map(|last| last.1).unwrap_or_default());
        }
        self.bounded.push((bound, gaps));
    }

    /// Records that no bound was obtained; the gaps wait for another.
    pub fn cancel_bound(&mut self, _ticket: Ticket) {
        if let Some(gaps) = self.asked.take() {
            self.unbound.extend(&gaps);
        }
    }

    /// The former name of [`cancel_bound`](Self::cancel_bound).
    #[deprecated(note = "is called `cancel_bound`")]
    #[doc(hidden)]
    pub fn unasked(&mut self, ticket: Ticket) {
        self.cancel_bound(ticket);
    }

    /// Settles rows that were published or dead-lettered.
    pub fn settle(&mut self, positions: &[i64]) {
        for (from, to) in runs(positions) {
            self.outstanding.remove(from, to);
        }
    }

    /// Whether the row was read and has no report yet.
    pub(super) fn is_in_flight(&self, at: i64) -> bool {
        self.outstanding.contains(at)
    }

    /// Stops tracking rows that will get no report.
    pub(super) fn take_back(&mut self, rows: &Ranges) {
        self.outstanding.subtract(rows);
    }

    /// Returns the cursor to store. A relay that resumes from it rereads every unconfirmed row.
    pub fn cursor(&self) -> Cursor {
        self.cursor_with(&Ranges::new(), usize::MAX)
    }

    /// Like `cursor`, with `open` unconfirmed too. Unconfirmed rows are merged into at most `parts` ranges, so a
    /// resuming relay may reread some settled ones.
    pub(super) fn cursor_with(&self, open: &Ranges, parts: usize) -> Cursor {
        let mut open = open.clone();
        open.extend(&self.outstanding);
        open.coarsen(parts);
        let (mut high, mut gaps) = (self.high, self.gaps());
        gaps.extend(&open);
        while let Some((from, to)) = gaps.last_part().filter(|last| last.1 == high) {
            gaps.remove(from, to);
            high = from - 1;
        }
        Cursor { high, gaps }
    }

    /// All open gaps.
    pub fn gaps(&self) -> Ranges {
        self.gap_sets().flat_map(Ranges::iter).collect()
    }

    /// The number of ranges that the open gaps form.
    pub fn gap_parts(&self) -> usize {
        self.gap_sets().map(Ranges::parts).sum()
    }

    fn gap_sets(&self) -> impl Iterator<Item = &Ranges> {
        let bounded = self.bounded.iter().map(|(_, gaps)| gaps);
        bounded.chain(&self.asked).chain([&self.unbound])
    }

    /// Whether every row that was read has its report.
    pub fn is_settled(&self) -> bool {
        self.outstanding.is_empty()
    }
}

/// Groups ascending positions into contiguous ranges.
pub(super) fn runs(positions: &[i64]) -> impl Iterator<Item = (i64, i64)> + '_ {
    positions.chunk_by(|a, b| a + 1 == *b).map(|run| (run[0], run[run.len() - 1]))
}
