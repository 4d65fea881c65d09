//! Messages on their way through a store, moved by hand as a consumer and its retrier move them.

use super::{
    parking::{claim_one, claim_up_to, settle},
    store::{WallClock, message, sealer},
};
use malote_core::{
    Admission, AttemptOutcome, Class, Clock, DeadLetter, Envelope, FailureRecord, GivenUpBy, History, Lane, LaneState,
    Parked, RetryState, ServiceStore, Store, ToPark, Transaction,
    inspect::{AuditInfo, DeadRow, Filter, Redrive},
    wire,
};
use std::time::Duration;

/// Who handles them.
pub const CONSUMER: &str = "ledger";
/// Longer than any test takes.
pub const LONG: Duration = Duration::from_secs(600);
/// A redrive without conditions.
pub const AT_ONCE: Redrive = Redrive { dry: false, per_second: 0, although_newer: false };

/// An operator and a reason.
pub fn act() -> AuditInfo {
    AuditInfo { actor: "ana".into(), reason: "the bank is back".into() }
}

/// A filter that matches everything.
pub fn all() -> Filter {
    Filter::default()
}

/// A filter for one key.
pub fn of_key(key: &str) -> Filter {
    Filter { key: Some(key.into()), ..Filter::default() }
}

/// An event of a key, with an attribute of its own.
pub fn envelope(key: &str) -> Envelope {
    let mut envelope = sealer().seal(message(key)).unwrap();
    envelope.headers.push(("dataschema".into(), "https://example.org/thing".into()));
    envelope
}

/// The lane of an event.
pub fn lane(envelope: &Envelope) -> Lane {
    Lane { topic: envelope.topic.clone(), key: envelope.key.clone() }
}

/// An event as it is parked.
pub fn to_park(envelope: &Envelope, setback: Option<RetryState>) -> ToPark {
    ToPark {
        lane: lane(envelope),
        what: envelope.id.to_string(),
        admission: Some(Admission::of(envelope)),
        kind: Some(envelope.kind.clone()),
        record: wire::encode(envelope),
        setback,
    }
}

/// A failed attempt after those that the history tells of.
pub fn failed(history: &History, attempts: u32, why: &str) -> RetryState {
    let mut history = history.clone();
    history.push(FailureRecord::failed(WallClock.now(), attempts, Class::Transient, why));
    RetryState { class: Class::Transient, error: why.into(), attempts, history, wait: Duration::ZERO }
}

/// The dead letter of an event.
pub fn letter(by: GivenUpBy, envelope: &Envelope, history: History, attempts: u32, why: &str) -> DeadLetter {
    DeadLetter {
        by,
        what: envelope.id.to_string(),
        admission: Some(Admission::of(envelope)),
        kind: Some(envelope.kind.clone()),
        topic: envelope.topic.clone(),
        key: Some(envelope.key.clone()),
        partition: Some(3),
        offset: Some(17),
        class: Class::Final,
        reason: why.into(),
        attempts,
        history,
        correlation_id: envelope.correlation_id.clone(),
        trace: Some("00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01".into()),
        record: wire::encode(envelope),
    }
}

/// Admits an event to the inbox, and returns whether it is new.
pub async fn admit<S: Store>(store: &S, tx: &mut S::Tx, envelope: &Envelope) -> bool {
    store.admit(tx, CONSUMER, &[Admission::of(envelope)]).await.unwrap() == [true]
}

/// Handles an event as a consumer does, or parks it if its key is busy.
pub async fn deliver<S: ServiceStore>(store: &S, envelope: &Envelope) -> LaneState {
    let mut tx = store.begin(sealer()).await.unwrap();
    assert!(admit(store, &mut tx, envelope).await);
    let state = store.lanes(&mut tx, CONSUMER, &[lane(envelope)]).await.unwrap()[0];
    match state {
        LaneState::Busy => store.park(&mut tx, CONSUMER, &[to_park(envelope, None)]).await.unwrap(),
        LaneState::Passing => store.pass(&mut tx, CONSUMER, &[lane(envelope)]).await.unwrap(),
        LaneState::Free => {}
    }
    tx.commit().await.unwrap();
    state
}

/// Makes an event a dead letter at its first attempt.
pub async fn dies<S: ServiceStore>(store: &S, envelope: &Envelope, why: &str) {
    let mut history = History::default();
    history.push(FailureRecord::failed(WallClock.now(), 1, Class::Final, why));
    let mut tx = store.begin(sealer()).await.unwrap();
    assert!(admit(store, &mut tx, envelope).await);
    let dead = letter(GivenUpBy::Consumer(CONSUMER.into()), envelope, history, 1, why);
    store.set_aside(&mut tx, &dead).await.unwrap();
    tx.commit().await.unwrap();
}

/// Parks an event after one transient failure.
pub async fn waits<S: ServiceStore>(store: &S, envelope: &Envelope, wait: Duration) {
    let mut tx = store.begin(sealer()).await.unwrap();
    assert!(admit(store, &mut tx, envelope).await);
    let setback = RetryState { wait, ..failed(&History::default(), 1, "away") };
    store.park(&mut tx, CONSUMER, &[to_park(envelope, Some(setback))]).await.unwrap();
    tx.commit().await.unwrap();
}

/// Claims all heads that are due.
pub async fn claim<S: ServiceStore>(store: &S) -> Vec<Parked> {
    store.claim_due(CONSUMER, &claim_up_to(100, LONG)).await.unwrap().heads
}

/// Claims one head as soon as it is due.
pub async fn head<S: ServiceStore>(store: &S) -> Parked {
    claim_one(store).await
}

/// Makes a claimed head a dead letter; `hold` blocks its key.
pub async fn gives_up<S: ServiceStore>(store: &S, head: &Parked, why: &str, hold: bool) {
    let envelope = wire::decode(&head.lane.topic, &head.record).unwrap();
    let setback = failed(&head.history, head.attempts, why);
    let by = GivenUpBy::Consumer(CONSUMER.into());
    let dead = Box::new(letter(by, &envelope, setback.history, head.attempts, why));
    settle(store, head, AttemptOutcome::Dead { dead, hold }).await;
}

/// The dead letters.
pub async fn dead<S: ServiceStore>(store: &S, filter: &Filter) -> Vec<DeadRow> {
    store.dead(filter, 100).await.unwrap()
}

/// Handles all that is due and what is parked behind it, and returns the ids in that order.
pub async fn handled<S: ServiceStore>(store: &S) -> Vec<String> {
    let mut keys = Vec::new();
    let mut heads = claim(store).await;
    while let Some(head) = heads.pop() {
        keys.push(head.what.clone());
        heads.extend(settle(store, &head, AttemptOutcome::Done).await.expect("nobody else claims it"));
    }
    keys
}
