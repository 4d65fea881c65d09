//! Senders: nothing is lost, order is kept within a topic, and no topic waits for another, whatever the
//! order of reads, reports, doubts and crashes.

use super::Model;
use malote_core::relay::{Cursor, Ranges, SendScheduler, Window};
use proptest::prelude::*;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

const TOPICS: [&str; 3] = ["a", "b", "c"];
const SHARE: usize = 4;

fn topic(seq: i64) -> &'static str {
    TOPICS[(seq % 3) as usize]
}

/// A relay without I/O, and the topics that it sends to.
struct Relay {
    scheduler: SendScheduler,
    max_senders: usize,
    /// What was handed over and has no report, by sender.
    in_flight: BTreeMap<usize, VecDeque<i64>>,
    /// What is on the topics, with repetitions.
    log: Vec<i64>,
    stored: Cursor,
}

impl Relay {
    fn new(max_senders: usize, share: usize) -> Self {
        let scheduler = SendScheduler::resume(Cursor::default(), max_senders, share);
        Self { scheduler, max_senders, in_flight: BTreeMap::new(), log: Vec::new(), stored: Cursor::default() }
    }

    fn read(&mut self, db: &Model, limit: usize, tail: bool, again: usize) -> usize {
        let window = self.scheduler.window(limit, tail, again);
        let shown = db.show(&window);
        let rows: Vec<(i64, Option<usize>)> =
            shown.iter().map(|at| (*at, Some(self.scheduler.sender(topic(*at))))).collect();
        let decision = self.scheduler.observe(db.ended_below(), &rows, &window);
        assert!(decision.again <= again, "{} rows go again, {again} may", decision.again);
        for ((at, sender), _) in rows.iter().zip(&decision.go).filter(|row| *row.1) {
            self.in_flight.entry(sender.expect("a lane")).or_default().push_back(*at);
        }
        for sender in self.in_flight.values() {
            assert!(sender.len() <= SHARE.max(self.share()), "more than its share: {sender:?}");
        }
        decision.go.iter().filter(|go| **go).count()
    }

    fn share(&self) -> usize {
        if self.max_senders == 1 { 100_000 } else { SHARE }
    }

    fn report(&mut self, sender: usize, count: usize) {
        let Some(queue) = self.in_flight.get_mut(&sender) else { return };
        let done: Vec<i64> = queue.drain(..count.min(queue.len())).collect();
        self.log.extend(&done);
        self.scheduler.stored(sender, &done);
    }

    /// Leaves a sender's rows unconfirmed, although `count` of them have reached the topic.
    fn doubt(&mut self, sender: usize, count: usize) {
        let Some(queue) = self.in_flight.remove(&sender) else { return };
        self.log.extend(queue.iter().take(count));
        self.scheduler.close_in_doubt(sender);
    }

    fn save(&mut self, db: &mut Model) {
        let ticket = self.scheduler.ask_bound();
        let bound = db.xid();
        self.scheduler.bound(ticket, bound);
        self.stored = self.scheduler.cursor();
    }

    fn crash(&mut self, count: usize) {
        for queue in std::mem::take(&mut self.in_flight).values() {
            self.log.extend(queue.iter().take(count));
        }
        self.scheduler = SendScheduler::resume(self.stored.clone(), self.max_senders, SHARE);
    }

    /// Reads and reports until nothing moves, except in this topic.
    fn drain(&mut self, db: &mut Model, stalled: Option<&str>) {
        for _ in 0..6 {
            loop {
                let mut moved = self.read(db, 50, true, 1_000);
                let stalled = stalled.map(|topic| self.scheduler.sender(topic));
                for sender in self.in_flight.keys().copied().collect::<Vec<_>>() {
                    if Some(sender) != stalled {
                        self.scheduler.open(sender);
                        moved += self.in_flight[&sender].len();
                        self.report(sender, usize::MAX);
                    }
                }
                if moved == 0 {
                    break;
                }
            }
            self.save(db);
        }
    }

    /// The index of each row's first occurrence in the log.
    fn first(&self) -> BTreeMap<i64, usize> {
        let mut first = BTreeMap::new();
        for (place, at) in self.log.iter().enumerate() {
            first.entry(*at).or_insert(place);
        }
        first
    }
}

#[derive(Clone, Debug)]
enum Act {
    Begin,
    Write(usize),
    End(usize, bool),
    Read(usize, bool, usize),
    Save,
    Report(usize, usize),
    Doubt(usize, usize),
    Open(usize),
    Slow(usize),
    Crash(usize),
}

fn act() -> impl Strategy<Value = Act> {
    prop_oneof![
        2 => Just(Act::Begin),
        6 => (0usize..8).prop_map(Act::Write),
        3 => (0usize..8, prop::bool::weighted(0.8)).prop_map(|(i, c)| Act::End(i, c)),
        6 => (1usize..9, prop::bool::weighted(0.8), 0usize..6).prop_map(|(n, t, a)| Act::Read(n, t, a)),
        2 => Just(Act::Save),
        4 => (0usize..3, 1usize..6).prop_map(|(l, n)| Act::Report(l, n)),
        1 => (0usize..3, 0usize..6).prop_map(|(l, n)| Act::Doubt(l, n)),
        2 => (0usize..3).prop_map(Act::Open),
        1 => (0usize..3).prop_map(Act::Slow),
        1 => (0usize..4).prop_map(Act::Crash),
    ]
}

fn run(acts: Vec<Act>, max_senders: usize, stalled: Option<&str>) -> (Model, Relay) {
    let (mut db, mut relay) = (Model::default(), Relay::new(max_senders, SHARE));
    for act in acts {
        match act {
            Act::Begin => db.begin(),
            Act::Write(i) => db.write(i),
            Act::End(i, commit) => db.end(i, commit),
            Act::Read(limit, tail, again) => drop(relay.read(&db, limit, tail, again)),
            Act::Save => relay.save(&mut db),
            Act::Report(sender, n) if stalled.is_none_or(|topic| relay.scheduler.sender(topic) != sender) => {
                relay.report(sender, n)
            }
            Act::Report(..) => {}
            Act::Doubt(sender, n) => relay.doubt(sender, n),
            Act::Open(sender) if relay.in_flight.contains_key(&sender) => relay.scheduler.open(sender),
            Act::Slow(sender) if relay.in_flight.contains_key(&sender) => relay.scheduler.is_slow(sender),
            Act::Open(_) | Act::Slow(_) => {}
            Act::Crash(n) => relay.crash(n),
        }
    }
    while !db.running.is_empty() {
        db.end(0, true);
    }
    (db, relay)
}

/// Rows of a topic whose transactions ended in the order of their positions come in this order.
fn in_order(db: &Model, first: &BTreeMap<i64, usize>) -> Result<(), TestCaseError> {
    let committed: BTreeMap<i64, usize> =
        db.committed.iter().enumerate().flat_map(|(n, rows)| rows.iter().map(move |at| (*at, n))).collect();
    for (earlier, n) in &committed {
        for (later, m) in committed.range(earlier + 1..).filter(|(later, _)| topic(**later) == topic(*earlier)) {
            if n <= m && first.contains_key(later) {
                let before = first.get(earlier).is_some_and(|place| place < &first[later]);
                prop_assert!(before, "{later} came before {earlier}");
            }
        }
    }
    Ok(())
}

proptest! {
    #![proptest_config(super::seeded(200))]

    #[test]
    fn every_row_comes_in_the_order_of_its_topic(
        acts in proptest::collection::vec(act(), 0..150), max_senders in 1usize..4,
    ) {
        check_order(acts, max_senders)?;
    }

    #[test]
    fn a_topic_that_never_answers_holds_up_no_other(acts in proptest::collection::vec(act(), 0..150)) {
        check_silent_topic(acts)?;
    }
}

proptest! {
    #![proptest_config(super::seeded(3_000))]

    #[test]
    #[ignore = "make soak"]
    fn soak_every_row_comes_in_the_order_of_its_topic(
        acts in proptest::collection::vec(act(), 0..150), max_senders in 1usize..4,
    ) {
        check_order(acts, max_senders)?;
    }

    #[test]
    #[ignore = "make soak"]
    fn soak_a_topic_that_never_answers_holds_up_no_other(acts in proptest::collection::vec(act(), 0..150)) {
        check_silent_topic(acts)?;
    }
}

fn check_order(acts: Vec<Act>, max_senders: usize) -> Result<(), TestCaseError> {
    let (mut db, mut relay) = run(acts, max_senders, None);
    (0..3)
        .map(|n| relay.scheduler.sender(TOPICS[n]))
        .collect::<BTreeSet<_>>()
        .into_iter()
        .for_each(|n| relay.scheduler.open(n));
    relay.drain(&mut db, None);
    let first = relay.first();
    prop_assert_eq!(first.keys().copied().collect::<BTreeSet<_>>(), db.visible.clone());
    in_order(&db, &first)?;
    let high = db.visible.last().copied().unwrap_or(0);
    prop_assert_eq!(relay.scheduler.cursor(), Cursor { high, gaps: Ranges::new() });
    Ok(())
}

fn check_silent_topic(acts: Vec<Act>) -> Result<(), TestCaseError> {
    let (mut db, mut relay) = run(acts, 3, Some("a"));
    TOPICS
        .iter()
        .skip(1)
        .map(|topic| relay.scheduler.sender(topic))
        .collect::<Vec<_>>()
        .into_iter()
        .for_each(|n| relay.scheduler.open(n));
    relay.drain(&mut db, Some("a"));
    let first = relay.first();
    let others: BTreeSet<i64> = db.visible.iter().copied().filter(|at| topic(*at) != "a").collect();
    prop_assert!(others.iter().all(|at| first.contains_key(at)), "held up: {:?}", others);
    // it answers at last, after a restart that knows nothing but the cursor
    relay.crash(0);
    relay.drain(&mut db, None);
    let first = relay.first();
    prop_assert_eq!(first.keys().copied().collect::<BTreeSet<_>>(), db.visible.clone());
    in_order(&db, &first)?;
    Ok(())
}

#[test]
fn a_long_silence_of_one_topic_takes_little_room_and_repeats_nothing_of_the_others() {
    const ROWS: i64 = 6_000;
    let (mut db, mut relay) = (Model::default(), Relay::new(3, SHARE));
    db.visible.extend(1..=ROWS);
    db.next_seq = ROWS;
    relay.drain(&mut db, Some("a"));
    assert_eq!(relay.log.len() as i64, ROWS / 3 * 2, "each row of the others once");
    let cursor = relay.scheduler.cursor();
    assert!(cursor.gaps.parts() <= 1_000, "{} parts", cursor.gaps.parts());
    assert!((1..=ROWS).filter(|at| topic(*at) == "a").all(|at| at > cursor.high || cursor.gaps.contains(at)));
    relay.drain(&mut db, None);
    assert_eq!(relay.log.len() as i64, ROWS, "and when it answers, each of its own once");
    let own: Vec<i64> = relay.log.iter().copied().filter(|at| topic(*at) == "a").collect();
    assert!(own.is_sorted());
}

/// A sender that holds rows in more ranges than are kept has them merged over the rows of others, which are read again
/// with its own: those that are under way still have no report, and a crash must find them.
#[test]
fn what_is_read_again_beside_held_rows_stays_under_way() {
    const ROWS: i64 = 4_000;
    let mut scheduler = SendScheduler::resume(Cursor::default(), 2, ROWS as usize);
    let senders = [scheduler.sender("b"), scheduler.sender("a")];
    let rows_of = |window: &Window| -> Vec<(i64, Option<usize>)> {
        let shown = (1..=ROWS).filter(|at| *at > window.high || window.gaps.contains(*at));
        shown.map(|at| (at, Some(senders[(at % 2) as usize]))).collect()
    };
    scheduler.close_in_doubt(senders[1]);
    for again in [0, ROWS as usize] {
        let window = scheduler.window(ROWS as usize, again == 0, again);
        scheduler.observe(1, &rows_of(&window), &window);
        let cursor = scheduler.cursor();
        let is_open = |at| at > cursor.high || cursor.gaps.contains(at);
        assert!((1..=ROWS).all(is_open), "nothing has a report, and the cursor is {cursor:?}");
        scheduler.open(senders[1]);
    }
}

#[test]
fn after_a_doubt_little_goes_at_first_and_more_with_each_success() {
    let (mut db, mut relay) = (Model::default(), Relay::new(1, 1_000));
    relay.scheduler.resize(1_000);
    db.visible.extend(1..=2_000);
    let sender = relay.scheduler.sender("a");
    assert_eq!(relay.read(&db, 2_000, true, 0), 1_000);
    relay.doubt(sender, 0);
    assert_eq!(relay.read(&db, 2_000, false, 2_000), 0, "it is shut");
    relay.scheduler.open(sender);
    assert_eq!(relay.read(&db, 2_000, false, 0), 0, "there is no budget");
    let mut batches = Vec::new();
    while relay.scheduler.has_ready(2_000) {
        batches.push(relay.read(&db, 2_000, false, 2_000));
        relay.report(sender, usize::MAX);
    }
    assert_eq!(batches, [16, 32, 64, 128, 256, 512, 992]);
}

#[test]
fn one_that_keeps_up_is_waited_for_and_one_that_does_not_is_not() {
    let (mut db, mut relay) = (Model::default(), Relay::new(3, SHARE));
    db.visible.extend(1..=100);
    relay.read(&db, 12, true, 0);
    let (a, b) = (relay.scheduler.sender("a"), relay.scheduler.sender("b"));
    assert!(!relay.scheduler.has_room(12), "all are full");
    relay.report(b, 4);
    assert!(!relay.scheduler.has_room(12), "the others are waited for");
    let slow: Vec<usize> = relay.scheduler.waited_for().collect();
    assert!(slow.contains(&a) && !slow.contains(&b));
    slow.into_iter().for_each(|sender| relay.scheduler.is_slow(sender));
    assert!(relay.scheduler.has_room(12), "but not for ever");
    relay.report(a, 4);
    assert!(relay.scheduler.waited_for().all(|sender| sender != a), "it has caught up, and nothing is under way");
}

/// Reports free the sender's room during a read that does not include its held rows.
#[test]
fn a_new_row_does_not_overtake_held_rows() {
    let mut scheduler = SendScheduler::resume(Cursor::default(), 3, SHARE);
    let (sender, last) = (scheduler.sender("topic"), SHARE as i64 + 1);
    let window = scheduler.window(1_000, true, 0);
    let go = scheduler.observe(0, &Vec::from_iter((1..=last).map(|at| (at, Some(sender)))), &window).go;
    let sent = Vec::from_iter(1..=go.iter().filter(|go| **go).count() as i64);
    assert!(!sent.is_empty() && !sent.contains(&last));
    let window = scheduler.window(1_000, true, 0);
    scheduler.stored(sender, &sent);
    assert_eq!(scheduler.observe(0, &[(last + 1, Some(sender))], &window).go, [false]);
}
