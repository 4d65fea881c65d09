use super::{comparison::MAX_ABSENT, *};
use crate::{
    delivery::{PartitionLag, inbox::Arrival, positions::ONLY_FOR},
    event::{Envelope, EventType, Reaction},
    operate::actions::SkipEnd,
    relay::exchange::Row,
    routing::topology::{self, ServiceTopology, Topology},
    store::{Extent, InboxEntry, OutboxEntry, Period, ReleaseRow, rows::Written},
};
use chrono::{DateTime, TimeDelta, Utc};
use proptest::prelude::*;
use std::time::Duration;
use uuid::Uuid;

const NOTICE: &str = "malote.saga.given-up.v1";

fn hours_ago(hours: i64) -> DateTime<Utc> {
    DateTime::UNIX_EPOCH + TimeDelta::days(20_000) - TimeDelta::hours(hours)
}

fn extent(high: i64) -> Extent {
    Extent { now: hours_ago(0), high, sequence: i64::MAX, first: Some((1, hours_ago(1))), ..Extent::default() }
}

/// Event `id`, written an hour ago at position `seq`.
fn entry(seq: i64, id: u128) -> OutboxEntry {
    let (created_at, payload) = (hours_ago(1), Some(Default::default()));
    let written = Written { id: Uuid::from_u128(id), kind: "paid".into(), topic: None, key: None, created_at, payload };
    OutboxEntry {
        row: Row::of(seq, written.envelope(seq, None, || Ok("shop".into()))),
        created_at,
        refused: false,
        has_default_source: false,
    }
}

fn changed(mut entry: OutboxEntry, change: impl FnOnce(&mut Envelope)) -> OutboxEntry {
    change(entry.row.envelope.as_mut().unwrap());
    entry
}

fn copy(seq: i64, id: u128, consumer: &str) -> OutboxEntry {
    changed(entry(seq, id), |envelope| envelope.headers.push((ONLY_FOR.into(), consumer.into())))
}

/// The inbox row of an event: its first, or its own where another source has the id.
fn admitted(entry: &OutboxEntry, is_first: bool, state: &str) -> InboxEntry {
    let envelope = entry.row.envelope.as_ref().unwrap();
    let rows = Arrival::of(envelope).places();
    let row = if is_first { rows[0] } else { rows[rows.len() - 1] };
    InboxEntry { row, source: Some(envelope.source.clone()), state: state.into() }
}

fn release(consumer: &str, types: &[&str], since: i64, seen: i64) -> ReleaseRow {
    let types = types.iter().map(|&kind| kind.to_owned()).collect();
    ReleaseRow { consumer: consumer.into(), types, since: hours_ago(since), seen_at: hours_ago(seen) }
}

fn declared(name: &str, kind: &str, topic: &str) -> Topology {
    let consumes = EventType { name: kind.into(), topic: topic.into() };
    let routes = vec![topology::Route { consumes, by: Reaction::Handler, emits: Vec::new() }];
    Topology { services: vec![ServiceTopology { name: name.into(), routes, ..ServiceTopology::default() }] }
}

fn found(topology: &Topology, releases: &[ReleaseRow]) -> Vec<Consumer> {
    consumers(topology, &[ConsumerStore { index: 0, service: "ledger", extent: &extent(0), releases }])
}

fn ledger() -> Vec<Consumer> {
    found(&Topology::default(), &[release("ledger", &["paid"], 1000, 0)])
}

fn compare(consumers: Vec<Consumer>, high: i64, rows: Vec<OutboxEntry>, inbox: &[InboxEntry], at: CatchUp) -> Report {
    let mut comparison = Comparison::new(consumers, 3);
    let outbox = comparison.add_outbox("shop", &extent(high), Period::default());
    for lookup in comparison.plan(outbox, rows) {
        comparison.record(lookup, inbox.to_vec(), |_| at);
    }
    comparison.finish(Vec::new(), Vec::new())
}

#[test]
fn an_absent_event_is_missing_only_if_nothing_else_explains_it() {
    let none = Counts::default();
    let old = |entry| changed(entry, |envelope| envelope.time = hours_ago(24 * 7));
    let cases = [
        (entry(1, 1), CatchUp::Done, Counts { missing: 1, ..none }, Outcome::Missing),
        (entry(1, 1), CatchUp::Behind, Counts { pending: 1, ..none }, Outcome::Pending),
        (entry(1, 1), CatchUp::Unknown, Counts { unknown: 1, ..none }, Outcome::Unknown),
        (entry(2, 1), CatchUp::Done, Counts { pending: 1, ..none }, Outcome::Pending),
        (OutboxEntry { refused: true, ..entry(1, 1) }, CatchUp::Done, Counts { refused: 1, ..none }, Outcome::Complete),
        (old(entry(1, 1)), CatchUp::Done, Counts { too_old: 1, ..none }, Outcome::Complete),
        (copy(1, 1, "ledger"), CatchUp::Done, Counts { missing: 1, ..none }, Outcome::Missing),
        (copy(1, 1, "mail"), CatchUp::Done, none, Outcome::Complete),
        (
            changed(entry(1, 1), |envelope| envelope.content_type = "application/cloudevents+json".into()),
            CatchUp::Done,
            none,
            Outcome::Complete,
        ),
    ];
    for (n, (row, catch_up, counts, outcome)) in cases.into_iter().enumerate() {
        let report = compare(ledger(), 1, vec![row], &[], catch_up);
        assert_eq!((report.total, report.outcome), (counts, outcome), "case {n}");
        assert!(outcome != Outcome::Complete || !report.notes.is_empty(), "case {n} is explained");
    }
}

#[test]
fn an_event_is_found_by_source_and_id() {
    let (ours, theirs) = (entry(1, 1), changed(entry(1, 1), |envelope| envelope.source = "other".into()));
    let total = |inbox: &[InboxEntry]| compare(ledger(), 1, vec![ours.clone()], inbox, CatchUp::Done).total;
    let first = admitted(&theirs, true, "done");
    assert_eq!(total(std::slice::from_ref(&first)).missing, 1);
    assert_eq!(total(&[first.clone(), admitted(&ours, false, "dead")]).dead, 1);
    assert_eq!(total(&[InboxEntry { source: None, ..first }]).handled, 1, "0.1.0 stored no source");
}

#[test]
fn an_unanswered_command_is_missing_even_if_it_is_stored_or_unread() {
    let mut consumers = found(&Topology::default(), &[release("ledger", &["x"], 9, 0)]);
    consumers[0].add_unanswered("paid", Some(hours_ago(9)));
    for (state, missing) in
        [(None, 1), (Some("parked"), 1), (Some("dead"), 1), (Some("done"), 0), (Some("discarded"), 0)]
    {
        let inbox = Vec::from_iter(state.map(|state| admitted(&entry(1, 1), true, state)));
        let report = compare(consumers.clone(), 1, vec![entry(1, 1)], &inbox, CatchUp::Behind);
        assert_eq!((report.total.missing, report.repairs.len()), (missing, usize::from(state.is_none())), "{state:?}");
    }
}

#[test]
fn a_command_that_nothing_answers_or_needs_is_neither_pending_nor_missing() {
    let mut consumers = found(&Topology::default(), &[release("ledger", &["paid"], 9, 0)]);
    for (is_command, pending) in [(false, 1), (true, 0)] {
        consumers[0].commands.extend(is_command.then(|| "paid".to_owned()));
        consumers[0].add_obsolete(&["paid"].into());
        let total = compare(consumers.clone(), 1, vec![entry(1, 1)], &[], CatchUp::Behind).total;
        assert_eq!((total.pending, total.missing), (pending, 0));
    }
}

#[test]
fn a_command_from_before_the_end_of_its_skip_is_not_replayed() {
    for (consumer, ended, is_command, is_missing) in
        [("ledger", 0, true, false), ("ledger", 2, true, true), ("ledger", 0, false, true), ("mail", 0, true, true)]
    {
        let (mut consumers, millis) = (ledger(), hours_ago(ended).timestamp_millis());
        let end = SkipEnd { consumer: consumer.into(), kind: "paid".into(), millis, ..SkipEnd::default() };
        consumers[0].commands.extend(is_command.then(|| "paid".to_owned()));
        consumers[0].add_skip_ends(&[end]);
        let report = compare(consumers, 1, vec![entry(1, 1)], &[], CatchUp::Done);
        assert_eq!((report.total.missing > 0, report.repairs.len()), (is_missing, usize::from(is_missing)));
        assert!(is_missing || !report.unknown.is_empty());
    }
}

#[test]
fn handlers_count_from_their_first_release_until_they_are_retired() {
    let total = |topology: &Topology, releases: &[ReleaseRow]| {
        let report = compare(found(topology, releases), 1, vec![entry(1, 1)], &[], CatchUp::Done);
        (report.total.missing, report.total.before_handler, report.total.unknown)
    };
    let (none, paid) = (Topology::default(), declared("ledger", "paid", "paid"));
    let (with, without) = (|since, seen| release("ledger", &["paid"], since, seen), release("ledger", &["x"], 5, 0));
    assert_eq!(total(&none, &[with(9, 8), release("ledger", &["paid", "x"], 0, 0)]), (1, 0, 0), "it was down");
    assert_eq!(total(&paid, &[without.clone(), with(0, 0)]), (0, 1, 0), "added later");
    assert_eq!(total(&paid, &[with(9, 5), without.clone()]), (0, 0, 0), "retired");
    assert_eq!(total(&paid, &[without]), (0, 0, 0), "declared, and not deployed yet");
    assert_eq!(total(&paid, &[]), (1, 0, 0), "nothing recorded");
    assert_eq!(
        total(&declared("ledger", "paid", "other"), &[with(9, 0)]),
        (0, 0, 0),
        "on a topic that it does not read"
    );
    assert_eq!(total(&declared("ledger", "x", "x"), &[with(9, 0)]), (1, 0, 0), "an outdated topology");
    assert_eq!(total(&none, &[release("renamed", &["paid"], 900, 800)]), (0, 0, 0));
    assert_eq!(total(&declared("mail", "paid", "paid"), &[]), (0, 0, 1), "without a store");
}

#[test]
fn a_saga_notice_is_expected_at_its_own_coordinator_only() {
    let releases = [release("a", &[NOTICE], 9, 0), release("b", &[NOTICE], 9, 0)];
    let receivers = |topology: &Topology, releases: &[ReleaseRow], topic: &str| {
        let receivers = found(topology, releases).into_iter().filter(|consumer| consumer.receives(NOTICE, topic));
        receivers.map(|consumer| consumer.name).collect::<String>()
    };
    assert_eq!(receivers(&Topology::default(), &releases[..1], "answers"), "a");
    assert_eq!(receivers(&Topology::default(), &releases, "answers"), "");
    assert_eq!(receivers(&Topology::default(), &releases, "b.saga-timer.v1"), "b");
    assert_eq!(receivers(&declared("a", "answer", "answers"), &releases, "answers"), "a");
}

#[test]
fn the_period_is_limited_by_what_the_outbox_keeps() {
    let period = |first, sequence, since: Option<i64>| {
        let period = Period { since: since.map(hours_ago), until: None };
        let summary = OutboxSummary::new("shop", &Extent { first, sequence, ..extent(0) }, period);
        (summary.since.map(|since| (hours_ago(0) - since).num_hours()), summary.truncated)
    };
    assert_eq!(period(Some((1, hours_ago(5))), 9, None), (None, false));
    assert_eq!(period(Some((7, hours_ago(5))), 9, Some(8)), (Some(5), true));
    assert_eq!(period(Some((7, hours_ago(5))), 9, Some(2)), (Some(2), false));
    assert_eq!(period(None, 9, None), (Some(0), true));
    assert_eq!(period(None, 0, None), (None, false));
}

#[test]
fn the_listing_is_capped_and_the_counts_and_the_repair_are_not() {
    let rows = 3 * MAX_ABSENT as i64;
    let written = |seq: i64| hours_ago(1) + TimeDelta::microseconds(seq * 1_500);
    let page = (1..=rows).map(|seq| OutboxEntry { created_at: written(seq), ..entry(seq, seq as u128) });
    let report = compare(ledger(), rows, page.collect(), &[], CatchUp::Done);
    assert_eq!(report.missing.iter().map(|event| event.seq).collect::<Vec<_>>(), [1, 2, 3]);
    let [repair] = &report.repairs[..] else { panic!("{:?}", report.repairs) };
    assert_eq!([report.total.missing, repair.events], [rows as u64; 2]);
    assert!(repair.since <= written(1) && written(rows) < repair.until && repair.most >= rows as u64);
    assert!(!repair.although_forgotten);
}

#[test]
fn a_busy_consumer_catches_up_by_passing_the_first_end_offsets() {
    let lag = |partition, offset, records| PartitionLag { topic: "t".into(), partition, offset, records };
    let watermark = Watermark::of(&[lag(0, 10, 5)]);
    assert_eq!(watermark.catch_up(&[lag(0, 14, 90)]), CatchUp::Behind);
    assert_eq!(watermark.catch_up(&[lag(0, 15, 90), lag(1, 0, 7)]), CatchUp::Done);
    assert_eq!(watermark.catch_up(&[]), CatchUp::Done);

    let recorded = |is_running, oldest: Option<u64>, elapsed| {
        let (oldest, elapsed) = (oldest.map(Duration::from_secs), Duration::from_secs(elapsed));
        CatchUp::recorded(is_running, oldest, elapsed, RECORDING_INTERVAL) == CatchUp::Done
    };
    assert!(recorded(true, None, 20) && recorded(true, Some(19), 20));
    assert!(!recorded(true, None, 19) && !recorded(true, Some(21), 20) && !recorded(false, None, 60));
}

proptest! {
    /// One partition: the relay publishes rows and replayed copies in order, the broker loses some, and the consumer
    /// keeps reading while it is verified.
    #[test]
    fn exactly_the_lost_events_are_missing(
        rows in prop::collection::vec((0..12_u128, any::<bool>()), 0..40),
        (published, mut read) in (0..40_usize, 0..40_usize),
        (page, speed) in (1..9_usize, 1..5_usize),
    ) {
        let published = published.min(rows.len());
        let is_copy = |n: usize| rows[..n].iter().any(|(id, _)| *id == rows[n].0);
        let row = |n: usize| if is_copy(n) { copy(n as i64 + 1, rows[n].0, "ledger") } else { entry(n as i64 + 1, rows[n].0) };
        let mut comparison = Comparison::new(ledger(), usize::MAX);
        let outbox = comparison.add_outbox("shop", &extent(published as i64), Period::default());
        let mut look_up = |comparison: &mut Comparison, lookup| {
            let catch_up = if read >= published { CatchUp::Done } else { CatchUp::Behind };
            read += speed;
            let inbox = (0..read.min(published)).filter(|n| !rows[*n].1).map(|n| admitted(&row(n), true, "done"));
            comparison.record(lookup, inbox.collect(), |_| catch_up);
        };
        for entries in (0..rows.len()).map(row).collect::<Vec<_>>().chunks(page) {
            for lookup in comparison.plan(outbox, entries.to_vec()) {
                look_up(&mut comparison, lookup);
            }
        }
        for _ in 0..=published {
            for lookup in comparison.pending(page) {
                look_up(&mut comparison, lookup);
            }
        }
        let report = comparison.finish(Vec::new(), Vec::new());

        let (mut expected, mut lost) = (Counts::default(), Vec::new());
        for (id, _) in (0..rows.len()).filter(|n| !is_copy(*n)).map(|n| rows[n]) {
            if rows[..published].contains(&(id, false)) {
                expected.handled += 1;
            } else if rows[published..].iter().any(|row| row.0 == id) {
                expected.pending += 1;
            } else {
                expected.missing += 1;
                lost.push(id);
            }
        }
        prop_assert_eq!(report.total, expected);
        prop_assert_eq!(report.missing.iter().map(|event| event.id.as_u128()).collect::<Vec<_>>(), lost);
    }
}

#[test]
fn a_loss_from_before_a_subscription_was_corrected_or_became_a_pattern_is_missing() {
    for (former, current, missing) in [("paid", "p*=paid", 1), ("Paid", "paid", 1), ("sent", "*=paid", 0)] {
        let releases = [release("ledger", &[former], 1000, 1), release("ledger", &[current], 0, 0)];
        let report = compare(found(&Topology::default(), &releases), 1, vec![entry(1, 1)], &[], CatchUp::Done);
        assert_eq!((report.total.missing, report.total.before_handler), (missing, 1 - missing), "{former}");
    }
}

#[test]
fn a_command_is_repeated_if_two_participants_have_executed_it() {
    let releases = [release("new", &["paid"], 2, 0), release("old", &["paid"], 9, 5), release("old", &["x"], 5, 0)];
    for (participants, state, outcome) in
        [(2, "done", Outcome::Repeated), (1, "done", Outcome::Complete), (2, "discarded", Outcome::Complete)]
    {
        let mut consumers = found(&Topology::default(), &releases);
        for consumer in consumers.iter_mut().rev().take(participants) {
            consumer.commands.insert("paid".into());
        }
        let inbox = [admitted(&entry(1, 1), true, state)];
        let report = compare(consumers, 2, vec![entry(1, 1), copy(2, 1, "new")], &inbox, CatchUp::Done);
        assert_eq!((report.outcome, report.total.arrived()), (outcome, 1), "{participants} {state}");
        let is_noted = report.notes.iter().any(|note| note.contains("new and old have executed paid (1 command)"));
        assert_eq!(is_noted, outcome == Outcome::Repeated);
    }
}

/// `new` got the handler after the commands were sent, and `old` is retired.
fn after_a_move() -> Vec<Consumer> {
    let mut consumers = found(&Topology::default(), &[release("new", &["paid"], 0, 0)]);
    consumers.push(Consumer::retired("old"));
    for consumer in &mut consumers {
        consumer.commands.insert("paid".into());
    }
    consumers
}

/// Compares more commands than are kept. Only the second consumer has them, if there is a `state`.
fn compare_commands(consumers: Vec<Consumer>, state: Option<&str>) -> Report {
    let rows = Vec::from_iter((1..=2 * MAX_ABSENT as i64).map(|seq| entry(seq, seq as u128)));
    let mut comparison = Comparison::new(consumers, 3);
    let outbox = comparison.add_outbox("shop", &extent(rows.len() as i64), Period::default());
    for page in rows.chunks(70) {
        for lookup in comparison.plan(outbox, page.to_vec()) {
            let state = state.filter(|_| lookup.consumer == 1);
            let inbox = page.iter().filter_map(|row| Some(admitted(row, true, state?)));
            comparison.record(lookup, inbox.collect(), |_| CatchUp::Done);
        }
    }
    comparison.finish(Vec::new(), Vec::new())
}

#[test]
fn a_command_that_no_participant_has_is_unknown() {
    for participants in [1, 2] {
        let report = compare_commands(after_a_move()[..participants].to_vec(), None);
        let counts = Counts { unknown: 2 * MAX_ABSENT as u64, ..Counts::default() };
        assert_eq!((report.outcome, report.total), (Outcome::Unknown, counts));
        assert!(report.unknown[0].reason.contains("no listed participant has executed (paid)"));
        assert!(report.repairs.is_empty() && report.notes.is_empty(), "no replay is suggested");
    }
}

#[test]
fn a_command_is_excused_if_a_former_participant_has_it_or_may_have_forgotten_it() {
    for state in ["done", "parked", "dead", "discarded"] {
        assert_eq!(compare_commands(after_a_move(), Some(state)).outcome, Outcome::Complete, "{state}");
    }
    let mut pruned = after_a_move();
    pruned[1].horizon = hours_ago(0);
    assert_eq!(compare_commands(pruned, None).outcome, Outcome::Complete);

    let mut listening = after_a_move();
    listening[1].also_listened = std::mem::take(&mut listening[1].commands);
    assert_eq!(compare_commands(listening, Some("done")).outcome, Outcome::Complete);
}

#[test]
fn a_command_in_a_backlog_is_pending() {
    let report = compare(after_a_move(), 1, vec![entry(1, 1)], &[], CatchUp::Behind);
    assert_eq!(report.outcome, Outcome::Pending);
}
