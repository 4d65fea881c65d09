//! Tables: the troubles that people ask about, and what the story has to say of each.

mod sagas;

use super::*;
use crate::operate::facts::{Event, SagaFacts, ServiceFacts};
use chrono::TimeDelta;
use malote::{
    EventType,
    inspect::{Backlog, DeadRow, FailedAttemptsRow, HandledRow, LaneText, ParkedRow},
    saga::{Direction, Leg, LogRow, Status, Stored},
    topology::{Reaction, Route, ServiceTopology, Topology},
};
use malote_core::{
    Class, FailureRecord, History,
    saga::{Entry, EntryKind, LegId, StepState},
};
use uuid::Uuid;

const KEY: &str = "payment-7";

fn at(seconds: i64) -> DateTime<Utc> {
    DateTime::UNIX_EPOCH + TimeDelta::days(20_000) + TimeDelta::seconds(seconds)
}

fn id(n: u128) -> Uuid {
    Uuid::from_u128(n)
}

fn service(name: &str, routes: &[(&str, &[&str])]) -> ServiceTopology {
    let event = |name: &&str| EventType { name: (*name).into(), topic: (*name).into() };
    let route = |(consumes, emits): &(&str, &[&str])| Route {
        consumes: event(consumes),
        by: Reaction::Handler,
        emits: emits.iter().map(event).collect(),
    };
    ServiceTopology { name: name.into(), routes: routes.iter().map(route).collect(), ..ServiceTopology::default() }
}

/// shop ─received─▶ fraud ─approved─▶ ledger ─settled, failed─▶ shop
fn flow() -> Topology {
    let services = vec![
        service("shop", &[("settled", &[]), ("failed", &[])]),
        service("fraud", &[("received", &["approved"])]),
        service("ledger", &[("approved", &["settled", "failed"])]),
    ];
    Topology { services }
}

fn event(n: u128, source: &str, kind: &str) -> Event {
    Event {
        id: id(n),
        source: source.into(),
        kind: kind.into(),
        topic: kind.into(),
        place: None,
        key: KEY.into(),
        at: at(n as i64),
        correlation: Some(id(1).to_string()),
        causation: (n > 1).then(|| id(n - 1)),
        trace: None,
        saga: None,
        sequence: None,
        published: true,
        payload: None,
        reason: None,
    }
}

fn handled(consumer: &str, n: u128) -> HandledRow {
    HandledRow { consumer: consumer.into(), event: id(n), source: None, state: "done".into(), at: at(n as i64) }
}

fn asked(name: &str, handled: Vec<HandledRow>) -> ServiceFacts {
    ServiceFacts {
        name: name.into(),
        has_inbox: true,
        is_running: Some(true),
        is_published: true,
        handled,
        ..ServiceFacts::default()
    }
}

/// The payment has been approved, and the ledger has it before it.
fn approved() -> Facts {
    Facts {
        name: KEY.into(),
        now: at(62),
        events: vec![event(1, "shop", "received"), event(2, "fraud", "approved")],
        services: vec![asked("shop", vec![]), asked("fraud", vec![handled("fraud", 1)]), asked("ledger", vec![])],
        flow: flow(),
        indexed: true,
    }
}

fn parked(n: u128, key: &str, attempts: u32) -> ParkedRow {
    ParkedRow {
        consumer: "ledger".into(),
        lane: LaneText { topic: "approved".into(), key: key.into() },
        what: id(n).to_string(),
        kind: Some("approved".into()),
        attempts,
        parked_at: at(2),
        due_at: (attempts > 0).then(|| at(72)),
        held: false,
        class: Some("transient".into()),
        error: (attempts > 0).then(|| "the bank is away".into()),
    }
}

fn history(attempts: u32) -> History {
    let mut history = History::default();
    (1..=attempts).for_each(|n| {
        let why = if n == 1 { "a timeout" } else { "the bank is away" };
        history.push(FailureRecord::failed(at(2 + i64::from(n)), n, Class::Transient, why));
    });
    history
}

fn letter(by: &str, n: u128) -> DeadRow {
    DeadRow {
        id: 4,
        by: by.into(),
        what: id(n).to_string(),
        kind: Some("approved".into()),
        topic: "approved".into(),
        key: Some(KEY.into()),
        partition: None,
        offset: None,
        class: "final".into(),
        reason: "no such account".into(),
        attempts: 2,
        history: history(2),
        correlation_id: None,
        trace: None,
        first_at: at(3),
        last_at: at(4),
        holds_key: false,
        newer: 0,
        payload_bytes: None,
    }
}

fn told(facts: &Facts) -> Story {
    tell(facts, &plain_command)
}

fn commands(story: &Story) -> Vec<&str> {
    story.acts.iter().map(|act| act.command.as_str()).collect()
}

#[test]
fn what_was_handled_has_ended() {
    let mut facts = approved();
    facts.events.push(event(3, "ledger", "settled"));
    facts.services[0].handled.push(handled("shop", 3));
    let story = told(&facts);
    assert_eq!((story.stands, story.pending.len(), story.acts.len()), (FlowState::Ended, 0, 0), "{story:?}");
    assert_eq!(story.headline, "ended with settled from ledger, after 2.0s");
    let moments: Vec<_> =
        story.moments.iter().map(|one| format!("{} {} {}", one.service, one.what, one.about)).collect();
    let expected =
        ["shop published received", "fraud handled received", "fraud published approved", "ledger published settled"];
    assert_eq!(moments[..4], expected);
    assert!(story.notes.is_empty(), "{:?}", story.notes);
}

#[test]
fn what_nobody_has_handled_is_pending_and_the_rest_is_expected() {
    let story = told(&approved());
    assert_eq!(story.stands, FlowState::UnderWay);
    assert_eq!(story.headline, "ledger has not handled approved yet, 1m after it was written");
    let expected: Vec<_> = story.expected.iter().map(Expected::says).collect();
    assert_eq!(
        expected,
        ["ledger handles approved, and publishes settled or failed", "shop handles settled or failed"]
    );
    assert_eq!(commands(&story), ["malote status --service ledger"]);
}

#[test]
fn why_nobody_has_handled_it_is_told() {
    let mut facts = approved();
    let backlog = Backlog { consumer: "ledger".into(), messages: 300, oldest_seconds: 90.0 };
    facts.services[2].backlogs = vec![backlog];
    let behind = told(&facts).headline;
    assert!(behind.ends_with("written: it has a backlog of 300 messages, the oldest for 1m 30s"), "{behind}");
    (facts.services[2].is_running, facts.services[2].is_published) = (Some(false), false);
    facts.services[2].process = Some("process 7 on rack-2".into());
    let stopped = told(&facts);
    assert!(stopped.headline.ends_with("or is frozen; the last one was process 7 on rack-2"), "{stopped:?}");
    assert!(stopped.acts[0].meaning.contains("restart"), "{:?}", stopped.acts);
    // what a service has written may be published by a process that handles nothing
    facts.services[2].is_published = true;
    let relayed = told(&facts).headline;
    assert!(relayed.ends_with("running, only its relay (process 7 on rack-2)"), "{relayed}");
}

#[test]
fn a_failing_message_is_told_with_its_attempts_and_the_command_that_helps() {
    let mut facts = approved();
    facts.services[2].parked = vec![parked(2, KEY, 5), parked(9, KEY, 0)];
    let failed_attempts = FailedAttemptsRow { consumer: "ledger".into(), what: id(2).to_string(), history: history(5) };
    facts.services[2].failed_attempts = vec![failed_attempts];
    let story = told(&facts);
    assert_eq!((story.stands, story.pending.len()), (FlowState::Retrying, 1));
    let pending = &story.pending[0];
    assert_eq!((pending.attempts, pending.next_at, pending.behind.len()), (5, Some(at(72)), 1));
    assert_eq!(pending.first_reason.as_deref(), Some("a timeout"));
    assert_eq!(pending.reason.as_deref(), Some("the bank is away"));
    assert_eq!(
        story.headline,
        "ledger has been failing on approved for 1m, 5 attempts so far, next in 10s: the bank is away"
    );
    assert_eq!(commands(&story), [format!("malote retry --key {KEY} --service ledger --reason TEXT")]);
    let failures = story.moments.iter().filter(|one| one.what == "failed");
    let failures: Vec<_> = failures.filter_map(|one| one.detail.as_deref()).collect();
    assert_eq!(failures, ["attempt 1: a timeout", "attempt 5, 3 attempts between: the bank is away"]);
}

#[test]
fn what_was_just_redriven_waits_for_an_attempt() {
    let mut facts = approved();
    facts.services[2].parked = vec![parked(2, KEY, 0)];
    let headline = told(&facts).headline;
    assert!(headline.starts_with("ledger has approved waiting for another attempt"), "{headline}");
}

#[test]
fn a_saga_that_cannot_be_undone_tells_why_not_rather_than_why_it_turned_back() {
    let refund = |state| Leg { id: LegId::of("pay"), state, doing: Default::default(), undoing: None };
    let failed = StepState::UndoFailed { reason: "no refunds".into() };
    for (status, state, expected) in
        [(Status::Stuck, failed, "pay: no refunds"), (Status::Compensated, StepState::Undone, "ana asked for it")]
    {
        let mut saga = with_saga(status, vec![refund(state)], Vec::new()).services.remove(0).sagas.remove(0).saga;
        saga.reason = Some("ana asked for it".into());
        assert_eq!(saga_reason(&saga).as_deref(), Some(expected));
    }
}

#[test]
fn what_was_handled_in_the_end_tells_how_it_failed_before() {
    let mut facts = approved();
    facts.services[2].handled = vec![HandledRow { at: at(9), ..handled("ledger", 2) }];
    let failed_attempts = FailedAttemptsRow { consumer: "ledger".into(), what: id(2).to_string(), history: history(1) };
    facts.services[2].failed_attempts = vec![failed_attempts];
    let story = told(&facts);
    assert_eq!(story.stands, FlowState::Ended);
    let last: Vec<_> = story.moments.iter().rev().take(2).map(|one| (one.what, one.about.as_str())).collect();
    assert_eq!(last, [("handled", "approved"), ("failed", "approved")]);
}

#[test]
fn a_handled_event_tells_how_long_it_waited_and_took() {
    let mut facts = approved();
    facts.services[1].handled[0].at = at(1) + TimeDelta::milliseconds(980);
    facts.services[2].handled = vec![HandledRow { at: at(9), ..handled("ledger", 2) }];
    let timings = |facts: &Facts| told(facts).moments.iter().filter_map(Moment::timing).collect::<Vec<_>>();
    assert_eq!(timings(&facts), ["after 980ms, took 20ms", "after 7.0s"]);
    facts.flow.services[1].routes[0].by = Reaction::Effect;
    assert_eq!(timings(&facts)[0], "after 980ms", "its call was made before");
}

#[test]
fn why_something_was_refused_is_told() {
    let mut facts = approved();
    facts.events.push(Event { reason: Some("the card was declined".into()), ..event(3, "ledger", "failed") });
    facts.services[0].handled.push(handled("shop", 3));
    let story = told(&facts);
    assert_eq!(story.headline, "ended with failed from ledger, after 2.0s: the card was declined");
    assert!(story.moments.iter().any(|one| one.detail.as_deref() == Some("the card was declined")), "{story:?}");
}

/// Whatever the clocks of databases and processes say.
#[test]
fn a_cause_is_told_before_its_effect() {
    let mut facts = approved();
    let approved = Event { at: at(1), id: id(0), ..facts.events[1].clone() };
    facts.events = vec![approved, facts.events[0].clone()];
    for handled_at in [0, 1, 5] {
        facts.services[1].handled[0].at = at(handled_at);
        let moments: Vec<_> = told(&facts).moments.iter().map(|one| format!("{} {}", one.what, one.about)).collect();
        assert_eq!(moments, ["published received", "handled received", "published approved"], "{handled_at}");
    }
}

fn logged(n: u64, second: i64, what: EntryKind, step: Option<&str>, envelope: Option<Uuid>) -> LogRow {
    let (leg, direction, attempt) = (step.map(LegId::of), step.map(|_| Direction::Do), step.map(|_| 1));
    let entry = Entry { n, what, leg, direction, attempt, envelope, reason: None, actor: None };
    LogRow { at: at(second), trace: None, entry }
}

fn with_saga(status: Status, legs: Vec<Leg>, log: Vec<LogRow>) -> Facts {
    let saga = Stored {
        id: id(9),
        definition: "buy".into(),
        version: 1,
        state: String::new(),
        status,
        heading: Direction::Do,
        on_request: false,
        reason: None,
        legs,
        entries: 3,
        revision: 1,
    };
    let mut facts = approved();
    facts.services[0].sagas = vec![SagaFacts { saga, log, outline: None }];
    facts
}

#[test]
fn a_step_waits_since_it_was_asked_and_is_stuck_since_it_failed_last() {
    let log = [(3, EntryKind::Asked), (5, EntryKind::Failed), (6, EntryKind::Asked), (8, EntryKind::Failed)];
    let failed = StepState::Unknown { reason: "no answer".into() };
    for (status, state, since) in [(Status::Running, StepState::Resting, 3), (Status::Stuck, failed, 8)] {
        let leg = Leg { id: LegId::of("pay"), state, doing: Default::default(), undoing: None };
        let log = log.iter().zip(1..).map(|((second, what), n)| logged(n, *second, *what, Some("pay"), None));
        let story = told(&with_saga(status, vec![leg], log.collect()));
        assert_eq!(story.pending.iter().find(|one| one.what == "pay").map(|one| one.since), Some(at(since)));
    }
}

/// They are written after the command that they lead to, in the same transaction.
#[test]
fn a_saga_begins_before_it_asks() {
    let log = vec![
        logged(1, 3, EntryKind::Started, None, None),
        logged(2, 3, EntryKind::Done, Some("write it down"), None),
        logged(3, 3, EntryKind::Asked, Some("pay"), Some(id(1))),
    ];
    let facts = with_saga(Status::Running, Vec::new(), log);
    let moments: Vec<_> = told(&facts).moments.iter().map(|one| format!("{} {}", one.what, one.about)).collect();
    assert_eq!(moments[..3], ["started buy", "done write it down", "published received"]);
}

#[test]
fn a_key_that_cannot_be_typed_is_named_by_its_event() {
    let mut facts = approved();
    for (key, chosen) in [("it's", "--key \"it's\"".to_owned()), ("a\u{1b}[2J", format!("--event {}", id(2)))] {
        facts.services[2].parked = vec![parked(2, key, 1)];
        assert_eq!(commands(&told(&facts)), [format!("malote retry {chosen} --service ledger --reason TEXT")]);
    }
}

#[test]
fn a_dead_letter_needs_a_person_and_comes_first() {
    let mut facts = approved();
    facts.events.push(event(3, "fraud", "received"));
    facts.services[2].dead = vec![letter("consumer ledger", 2)];
    let story = told(&facts);
    assert_eq!((story.stands, story.pending[0].why), (FlowState::NeedsPerson, PendingReason::GivenUp));
    assert_eq!(story.headline, "ledger gave up on approved 58s ago, after 2 attempts: no such account");
    assert_eq!(commands(&story)[0], "malote dead redrive 4 --service ledger --reason TEXT");
}

#[test]
fn what_has_not_left_its_service_is_the_relays_affair() {
    let mut facts = approved();
    facts.events[1].published = false;
    let story = told(&facts);
    assert_eq!(story.headline, "fraud wrote approved 1m ago and has not published it");
    assert_eq!(commands(&story), ["malote relay --service fraud"]);
    assert_eq!(story.expected[0].service, "ledger");
    facts.services[1].is_published = false;
    let headline = "fraud wrote approved 1m ago and has not published it: no process publishes its events";
    assert_eq!(told(&facts).headline, headline);
}

#[test]
fn nothing_is_said_of_what_cannot_be_known() {
    // the ledger's database does not answer
    let mut facts = approved();
    facts.services[2] = ServiceFacts { name: "ledger".into(), silent: Some("away".into()), ..ServiceFacts::default() };
    let story = told(&facts);
    assert!(story.pending.is_empty() && story.notes[0].contains("ledger") && story.notes[0].contains("away"));
    assert_eq!(story.headline, "cannot confirm that ledger has handled approved");
    // the inboxes have forgotten
    let mut facts = approved();
    facts.now = at(30 * 86_400);
    assert_eq!(told(&facts).stands, FlowState::Unknown);
    // nothing is kept of it
    facts.events.clear();
    assert_eq!(told(&facts).stands, FlowState::Unknown);
    // nothing says who should handle it
    let facts = Facts { flow: Topology::default(), ..approved() };
    assert_eq!(told(&facts).stands, FlowState::Unknown);
    // what followed shows that it was handled
    let mut facts = approved();
    facts.events.push(event(3, "ledger", "other"));
    facts.flow.services[2].emits.push(EventType { name: "other".into(), topic: "other".into() });
    assert_eq!(told(&facts).stands, FlowState::Ended);
    // there is no index
    facts.indexed = false;
    assert!(told(&facts).notes[0].contains("malote console"));
}
