//! The relay's cursor against thousands of schedules of a small model of PostgreSQL's visibility.
#![allow(missing_docs)]

use malote_core::{
    internal::is_prefix_of,
    relay::{Cursor, CursorTracker, Observation, Window},
};
use proptest::{prelude::*, test_runner::RngSeed};
use std::collections::BTreeSet;

mod send_scheduler;

/// Enough of a database: transactions take an id, then positions, then end; a snapshot shows what committed.
#[derive(Default)]
struct Model {
    next_xid: u64,
    next_seq: i64,
    running: Vec<(u64, Vec<i64>)>,
    /// The running transactions of other databases.
    foreign: Vec<u64>,
    horizon: Horizon,
    visible: BTreeSet<i64>,
    /// In the order in which they were committed.
    committed: Vec<Vec<i64>>,
}

/// The query for the id below which this database's transactions have ended. Anything may happen between its steps.
#[derive(Default)]
enum Horizon {
    #[default]
    Unknown,
    /// The running ids, and the next one.
    Snapshot(Vec<u64>),
    Known(u64),
}

impl Model {
    fn xid(&mut self) -> u64 {
        self.next_xid += 1;
        self.next_xid
    }
    fn begin(&mut self) {
        let xid = self.xid();
        self.running.push((xid, Vec::new()));
    }
    fn write(&mut self, which: usize) {
        self.next_seq += 1;
        let seq = self.next_seq;
        if let Some(i) = self.pick(which) {
            self.running[i].1.push(seq);
        }
    }
    fn end(&mut self, which: usize, commit: bool) {
        if let Some(i) = self.pick(which) {
            let (_, rows) = self.running.remove(i);
            if commit {
                self.visible.extend(&rows);
                self.committed.push(rows);
            }
        }
    }
    fn pick(&self, which: usize) -> Option<usize> {
        (!self.running.is_empty()).then(|| which % self.running.len())
    }
    fn snapshot(&self) -> Vec<u64> {
        self.running.iter().map(|r| r.0).chain(self.foreign.iter().copied()).chain([self.next_xid + 1]).collect()
    }
    /// Takes the query's next step. The view of sessions misses the `hidden` newest ones of other databases.
    fn query_horizon(&mut self, hidden: usize) {
        self.horizon = match &self.horizon {
            Horizon::Snapshot(ids) => {
                let shown = &self.foreign[..self.foreign.len().saturating_sub(hidden)];
                let (next, running) = ids.split_last().unwrap();
                Horizon::Known(*running.iter().filter(|id| !shown.contains(id)).min().unwrap_or(next))
            }
            _ => Horizon::Snapshot(self.snapshot()),
        };
    }
    fn ended_below(&self) -> u64 {
        let xmin = self.snapshot().into_iter().min().unwrap();
        if let Horizon::Known(horizon) = self.horizon { xmin.max(horizon) } else { xmin }
    }
    fn show(&self, window: &Window) -> Vec<i64> {
        self.visible
            .iter()
            .copied()
            .filter(|s| *s > window.high || window.gaps.contains(*s))
            .take(window.limit)
            .collect()
    }
}

#[derive(Clone, Debug)]
enum Act {
    Begin,
    BeginForeign,
    EndForeign,
    QueryHorizon(usize),
    Write(usize),
    End(usize, bool),
    Read(usize),
    /// The rows of so many of the latest commits are offered in place of a read.
    HandOver(usize),
    AskBound,
    Settle(usize),
    Crash,
}

fn act() -> impl Strategy<Value = Act> {
    prop_oneof![
        2 => Just(Act::Begin),
        1 => Just(Act::BeginForeign),
        1 => Just(Act::EndForeign),
        4 => (0usize..2).prop_map(Act::QueryHorizon),
        4 => (0usize..8).prop_map(Act::Write),
        2 => (0usize..8, prop::bool::weighted(0.7)).prop_map(|(i, c)| Act::End(i, c)),
        4 => (1usize..6).prop_map(Act::Read),
        3 => (1usize..3).prop_map(Act::HandOver),
        2 => Just(Act::AskBound),
        3 => (1usize..6).prop_map(Act::Settle),
        1 => Just(Act::Crash),
    ]
}

fn read(db: &mut Model, tracker: &mut CursorTracker, limit: usize, sent: &mut Vec<i64>, queue: &mut Vec<i64>) -> usize {
    let window = tracker.window(limit);
    let positions = db.show(&window);
    tracker.observe(&Observation { ended_below: db.ended_below(), positions: &positions, window: &window });
    sent.extend(&positions);
    queue.extend(&positions);
    positions.len()
}

proptest! {
    #![proptest_config(seeded(400))]

    #[test]
    fn every_committed_row_is_sent_and_no_gap_stays(acts in proptest::collection::vec(act(), 0..160)) {
        check_schedule(acts)?;
    }
}

proptest! {
    #![proptest_config(seeded(10_000))]

    #[test]
    #[ignore = "make soak"]
    fn soak_every_committed_row_is_sent_and_no_gap_stays(acts in proptest::collection::vec(act(), 0..160)) {
        check_schedule(acts)?;
    }
}

fn check_schedule(acts: Vec<Act>) -> Result<(), TestCaseError> {
    let mut db = Model::default();
    let mut tracker = CursorTracker::resume(Cursor::default());
    let (mut sent, mut queue, mut stored) = (Vec::new(), Vec::new(), Cursor::default());
    for act in acts {
        match act {
            Act::Begin => db.begin(),
            Act::BeginForeign => {
                let xid = db.xid();
                db.foreign.push(xid);
            }
            Act::EndForeign => _ = db.foreign.pop(),
            Act::QueryHorizon(hidden) => db.query_horizon(hidden),
            Act::Write(i) => db.write(i),
            Act::End(i, commit) => db.end(i, commit),
            Act::Read(limit) => {
                read(&mut db, &mut tracker, limit, &mut sent, &mut queue);
            }
            Act::HandOver(commits) => {
                let positions = sorted(db.committed.iter().rev().take(commits).flatten().copied().collect());
                if is_prefix_of(&tracker.window(5), positions.iter().copied()) {
                    let window = tracker.window(positions.len());
                    prop_assert_eq!(&positions, &db.show(&window), "a read would return other rows");
                    tracker.observe(&Observation { ended_below: 0, positions: &positions, window: &window });
                    sent.extend(&positions);
                    queue.extend(&positions);
                }
            }
            Act::AskBound => {
                let ticket = tracker.ask_bound();
                let bound = db.xid();
                tracker.bound(ticket, bound);
                stored = tracker.cursor();
            }
            Act::Settle(n) => {
                let done: Vec<i64> = queue.drain(..n.min(queue.len())).collect();
                tracker.settle(&sorted(done));
            }
            Act::Crash => {
                queue.clear();
                tracker = CursorTracker::resume(stored.clone());
            }
        }
    }
    while !db.running.is_empty() {
        db.end(0, true);
    }
    // the transactions of other databases never end
    for _ in 0..4 {
        db.horizon = Horizon::Snapshot(db.snapshot());
        db.query_horizon(0);
        while read(&mut db, &mut tracker, 5, &mut sent, &mut queue) > 0 {}
        tracker.settle(&sorted(std::mem::take(&mut queue)));
        let ticket = tracker.ask_bound();
        let bound = db.xid();
        tracker.bound(ticket, bound);
    }
    let sent: BTreeSet<i64> = sent.into_iter().collect();
    prop_assert_eq!(&sent, &db.visible);
    prop_assert!(tracker.gaps().is_empty(), "left open: {:?}", tracker.gaps());
    let last = db.visible.last().copied().unwrap_or(0);
    prop_assert_eq!(tracker.cursor(), Cursor { high: last, gaps: Default::default() });
    Ok(())
}

fn seeded(cases: u32) -> ProptestConfig {
    ProptestConfig { cases, rng_seed: RngSeed::Fixed(17), ..ProptestConfig::default() }
}

fn sorted(mut positions: Vec<i64>) -> Vec<i64> {
    positions.sort_unstable();
    positions
}

#[test]
fn a_gap_seen_while_its_bound_is_asked_for_waits_for_the_next() {
    let mut tracker = CursorTracker::resume(Cursor::default());
    let observe = |tracker: &mut CursorTracker, ended_below, positions: &[i64]| {
        let window = tracker.window(10);
        tracker.observe(&Observation { ended_below, positions, window: &window });
    };
    observe(&mut tracker, 1, &[2]);
    let ticket = tracker.ask_bound();
    observe(&mut tracker, 1, &[4]); // sees gap 3 after the asking
    tracker.bound(ticket, 5);
    observe(&mut tracker, 9, &[]);
    assert_eq!(format!("{:?}", tracker.gaps()), "{3}", "gap 1 is closed, gap 3 has no bound yet");
}

#[test]
fn a_read_that_was_cut_short_proves_nothing_about_what_lies_above() {
    let mut tracker = CursorTracker::resume(Cursor { high: 9, gaps: [(1, 1), (5, 5)].into_iter().collect() });
    let ticket = tracker.ask_bound();
    tracker.bound(ticket, 3);
    let window = tracker.window(1);
    tracker.observe(&Observation { ended_below: 3, positions: &[1], window: &window });
    assert_eq!(format!("{:?}", tracker.gaps()), "{5}");
}

#[test]
fn what_is_under_way_is_a_gap_of_the_stored_cursor() {
    let mut tracker = CursorTracker::resume(Cursor::default());
    let window = tracker.window(10);
    tracker.observe(&Observation { ended_below: 1, positions: &[1, 2, 3, 4], window: &window });
    tracker.settle(&[1, 3]);
    assert_eq!(tracker.cursor(), Cursor { high: 3, gaps: [(2, 2)].into_iter().collect() });
    tracker.settle(&[2]);
    assert_eq!(tracker.cursor(), Cursor { high: 3, gaps: Default::default() });
}
