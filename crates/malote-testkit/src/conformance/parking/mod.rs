//! Parked messages: they keep their order, block only their own key, and are claimed by one process at a time.

mod budget;
mod runs;

pub use self::{budget::*, runs::*};

pub(super) use super::messages::{CONSUMER, LONG};

use crate::conformance::{
    messages::act,
    store::sealer,
    support::{rolled_back, until_some},
};
use bytes::Bytes;
use chrono::{DateTime, NaiveDate, Utc};
use malote_core::{
    Admission, AttemptOutcome, Attempted, Budget, ClaimDue, Class, DeadLetter, Due, FailureRecord, GivenUpBy, History,
    Lane, LaneState, Parked, ParkingStore, RawRecord, RetryState, ServiceStore, ToPark, Transaction, inspect::Filter,
};
use std::{
    slice,
    time::{Duration, Instant},
};
use uuid::Uuid;

pub(super) const SHORT: Duration = Duration::from_millis(20);
const NO_LIMIT: Budget = Budget { per_second: 1e6, burst: 1e6 };

pub(super) fn lane(key: &str) -> Lane {
    Lane { topic: "things".into(), key: key.into() }
}

pub(super) fn record(text: &str) -> RawRecord {
    RawRecord {
        key: Some(Bytes::copy_from_slice(text.as_bytes())),
        headers: vec![("ce_id".into(), Bytes::from_static(b"\0\xff"))],
        payload: Some(Bytes::from(format!("{{\"text\":{text:?}}}"))),
    }
}

/// A message to park, identified by `what`.
pub(super) fn parked_message(key: &str, what: &str, setback: Option<RetryState>) -> ToPark {
    let day = NaiveDate::from_ymd_opt(2025, 12, 31).unwrap();
    ToPark {
        lane: lane(key),
        what: what.into(),
        admission: Some(Admission { event_id: Uuid::now_v7(), day }),
        kind: Some("thing.happened.v1".into()),
        record: record(what),
        setback,
    }
}

/// A message that has failed once and is due again.
pub(super) fn due_head(key: &str, what: &str) -> ToPark {
    parked_message(key, what, Some(failed(1, Duration::ZERO)))
}

pub(super) fn failed(attempts: u32, wait: Duration) -> RetryState {
    let mut history = History::default();
    for attempt in 1..=attempts {
        history.push(FailureRecord::failed(DateTime::<Utc>::UNIX_EPOCH, attempt, Class::Transient, "away"));
    }
    RetryState { class: Class::Transient, error: "away".into(), attempts, history, wait }
}

/// The dead letter of a head.
pub(super) fn given_up(head: &Parked) -> Box<DeadLetter> {
    Box::new(DeadLetter {
        by: GivenUpBy::Consumer(head.consumer.clone()),
        what: head.what.clone(),
        admission: head.admission,
        kind: Some("thing.happened.v1".into()),
        topic: head.lane.topic.clone(),
        key: Some(head.lane.key.clone()),
        partition: None,
        offset: None,
        class: Class::Transient,
        reason: "away for too long".into(),
        attempts: head.attempts,
        history: head.history.clone(),
        correlation_id: Some("conversation".into()),
        trace: None,
        record: head.record.clone(),
    })
}

/// Admits the messages and parks them, in one transaction.
pub(super) async fn park<S: ParkingStore>(store: &S, letters: &[ToPark]) {
    let mut tx = store.begin(sealer()).await.unwrap();
    let events: Vec<Admission> = letters.iter().filter_map(|letter| letter.admission).collect();
    assert_eq!(store.admit(&mut tx, CONSUMER, &events).await.unwrap(), vec![true; events.len()]);
    store.park(&mut tx, CONSUMER, letters).await.unwrap();
    tx.commit().await.unwrap();
}

/// Claims `most` lanes for the time `holds`.
pub(super) fn claim_up_to(most: u32, holds: Duration) -> ClaimDue {
    ClaimDue { most, suspect: true, holds, budget: NO_LIMIT }
}

/// Claims as soon as something is due.
pub(super) async fn claim<S: ParkingStore>(store: &S, ask: &ClaimDue) -> Vec<Parked> {
    until_some("a message is due", &(store.clone(), ask.clone()), |(store, ask)| async move {
        Some(store.claim_due(CONSUMER, &ask).await.unwrap().heads).filter(|heads| !heads.is_empty())
    })
    .await
}

/// Claims one head for long.
pub(super) async fn claim_one<S: ParkingStore>(store: &S) -> Parked {
    let mut heads = claim(store, &claim_up_to(1, LONG)).await;
    assert_eq!(heads.len(), 1);
    heads.remove(0)
}

/// Ends an attempt at a head; what follows, at most one, and nothing where the claim was over.
pub(super) async fn settle<S: ParkingStore>(store: &S, head: &Parked, ending: AttemptOutcome) -> Option<Vec<Parked>> {
    settle_all(store, &[Attempted { claimed: slice::from_ref(head), endings: &[ending], most: 1 }]).await?.pop()
}

pub(super) async fn settle_all<S: ParkingStore>(store: &S, lanes: &[Attempted<'_>]) -> Option<Vec<Vec<Parked>>> {
    let mut tx = store.begin(sealer()).await.unwrap();
    let next = store.settle(&mut tx, &lanes[0].claimed[0].consumer, lanes).await.unwrap();
    match &next {
        None => tx.rollback().await.unwrap(),
        Some(_) => tx.commit().await.unwrap(),
    }
    next
}

/// Settles, and expects another head.
pub(super) async fn settle_next<S: ParkingStore>(store: &S, head: &Parked, ending: AttemptOutcome) -> Parked {
    match settle(store, head, ending).await {
        Some(mut next) if next.len() == 1 => next.remove(0),
        other => panic!("another is expected at the head, not {other:?}"),
    }
}

pub(super) async fn settle_last<S: ParkingStore>(store: &S, head: &Parked, ending: AttemptOutcome) {
    let settled = settle(store, head, ending).await;
    assert!(settled.as_ref().is_some_and(Vec::is_empty), "{settled:?}");
}

pub(super) async fn states<S: ParkingStore>(store: &S, consumer: &str, keys: &[&str]) -> Vec<LaneState> {
    let lanes: Vec<Lane> = keys.iter().map(|key| lane(key)).collect();
    rolled_back(store, async |tx| store.lanes(tx, consumer, &lanes).await).await
}

pub(super) async fn nothing_is_due<S: ParkingStore>(store: &S) -> Due {
    let due = store.claim_due(CONSUMER, &claim_up_to(100, LONG)).await.unwrap();
    assert!(due.heads.is_empty(), "{:?}", due.heads);
    due
}

/// A key that failed is busy, for its own consumer; all others are free. Asked in any order, twice too.
pub async fn a_parked_key_is_busy_and_no_other<S: ServiceStore>(store: S) {
    park(&store, &[parked_message("a \"1\" \u{1f511}", "1", Some(failed(1, LONG)))]).await;
    let (busy, free) = (LaneState::Busy, LaneState::Free);
    let keys = ["b", "a \"1\" \u{1f511}", "", "a \"1\" \u{1f511}"];
    assert_eq!(states(&store, CONSUMER, &keys).await, [free, busy, free, busy]);
    assert_eq!(states(&store, "notification", &keys).await, [free; 4]);
    assert_eq!(states(&store, CONSUMER, &[]).await, []);
}

/// The head first, then those behind it in the order in which they came, under one claim; then the key
/// is free.
pub async fn a_lane_keeps_its_order<S: ServiceStore>(store: S) {
    park(&store, &[due_head("a", "1"), parked_message("a", "2", None)]).await;
    park(
        &store,
        &[
            parked_message("a", "3", None),
            parked_message("b", "x", Some(failed(1, LONG))),
            parked_message("a", "4", None),
        ],
    )
    .await;
    let head = claim_one(&store).await;
    assert_eq!((head.what.as_str(), head.attempts), ("1", 2));
    let second = settle_next(&store, &head, AttemptOutcome::Done).await;
    assert_eq!((second.what.as_str(), second.attempts, second.age), ("2", 1, Duration::ZERO));
    let third = settle_next(&store, &second, AttemptOutcome::Done).await;
    let fourth = settle_next(&store, &third, AttemptOutcome::Done).await;
    assert_eq!([third.what.as_str(), fourth.what.as_str()], ["3", "4"]);
    settle_last(&store, &fourth, AttemptOutcome::Done).await;
    assert_eq!(states(&store, CONSUMER, &["a", "b"]).await, [LaneState::Free, LaneState::Busy]);
    assert!(store.status().await.unwrap().consumers.iter().all(|c| c.parked_keys == 1 && c.parked_messages == 1));
}

/// A parked record comes back unchanged, whatever bytes it holds.
pub async fn what_is_parked_survives_byte_for_byte<S: ServiceStore>(store: S) {
    let every_byte = Bytes::from((0..=255).collect::<Vec<u8>>());
    let strange = RawRecord {
        key: Some(every_byte.clone()),
        headers: vec![
            ("a".into(), every_byte.clone()),
            ("a".into(), Bytes::new()),
            ("\u{1f511}'\"\\".into(), every_byte.clone()),
        ],
        payload: Some(Bytes::from(vec![0; 900_000])),
    };
    let bare = RawRecord::default();
    let empty = RawRecord { key: Some(Bytes::new()), headers: Vec::new(), payload: Some(Bytes::new()) };
    for (i, record) in [strange, bare, empty].into_iter().enumerate() {
        let setback = failed(7, Duration::ZERO);
        let sent =
            ToPark { record, admission: None, kind: None, ..parked_message("k", &format!("place {i}"), Some(setback)) };
        park(&store, std::slice::from_ref(&sent)).await;
        let head = claim_one(&store).await;
        assert_eq!((&head.lane, head.consumer.as_str(), &head.what), (&sent.lane, CONSUMER, &sent.what));
        assert_eq!((head.attempts, head.admission, head.record == sent.record), (8, None, true));
        assert_eq!(head.history, failed(7, Duration::ZERO).history);
        settle_last(&store, &head, AttemptOutcome::Done).await;
    }
}

/// A rollback leaves neither the message nor its lane.
pub async fn a_park_that_is_rolled_back_leaves_nothing<S: ServiceStore>(store: S) {
    rolled_back(&store, async |tx| store.park(tx, CONSUMER, &[due_head("a", "1")]).await).await;
    assert_eq!(states(&store, CONSUMER, &["a"]).await, [LaneState::Free]);
    assert_eq!(nothing_is_due(&store).await.next, None);
}

/// They are known, so a redelivery does nothing; and each is one row however often it is parked.
pub async fn two_of_one_key_that_come_again_are_known<S: ServiceStore>(store: S) {
    let both = [due_head("a", "1"), parked_message("a", "2", None)];
    park(&store, &both).await;
    let events: Vec<Admission> = both.iter().filter_map(|letter| letter.admission).collect();
    let mut tx = store.begin(sealer()).await.unwrap();
    assert_eq!(store.admit(&mut tx, CONSUMER, &events).await.unwrap(), [false, false]);
    store.park(&mut tx, CONSUMER, &both).await.unwrap();
    tx.commit().await.unwrap();
    assert_eq!(store.parked(&Filter::default(), 100).await.unwrap().len(), 2);
    let head = claim_one(&store).await;
    let second = settle_next(&store, &head, AttemptOutcome::Done).await;
    settle_last(&store, &second, AttemptOutcome::Done).await;
    assert_eq!(store.seen(CONSUMER, &events).await.unwrap(), [true, true]);
}

/// A lane that is claimed is left out, not waited for; when the claim ends it is worth asking again.
pub async fn a_claimed_lane_is_left_out<S: ServiceStore>(store: S) {
    park(&store, &[due_head("a", "1"), due_head("b", "2")]).await;
    let first = claim(&store, &claim_up_to(1, LONG)).await;
    let second = claim(&store, &claim_up_to(10, LONG)).await;
    assert_eq!((first.len(), second.len()), (1, 1));
    assert_ne!(first[0].lane, second[0].lane);
    let next = nothing_is_due(&store).await.next.expect("claims run out");
    assert!(next > LONG / 2 && next <= LONG, "{next:?}");
}

/// An expired claim cannot settle its message, with any outcome.
pub async fn a_claim_that_is_over_changes_nothing<S: ServiceStore>(store: S) {
    park(&store, &[due_head("a", "1"), parked_message("a", "2", None)]).await;
    let old = claim(&store, &claim_up_to(1, SHORT)).await.remove(0);
    let new = claim_one(&store).await;
    assert_eq!((old.n, &old.what), (new.n, &new.what));
    let dead = |hold| AttemptOutcome::Dead { dead: given_up(&old), hold };
    for ending in [AttemptOutcome::Done, AttemptOutcome::Again(failed(9, Duration::ZERO)), dead(false), dead(true)] {
        assert!(settle(&store, &old, ending).await.is_none());
    }
    assert!(store.dead(&Filter::default(), 10).await.unwrap().is_empty());
    let second = settle_next(&store, &new, AttemptOutcome::Done).await;
    assert!(settle(&store, &old, AttemptOutcome::Done).await.is_none(), "nor what comes after it");
    settle_last(&store, &second, AttemptOutcome::Done).await;
    assert!(settle(&store, &second, AttemptOutcome::Done).await.is_none(), "nor twice");
}

/// A head leaves its lane only if the attempt's transaction commits.
pub async fn a_settling_that_is_rolled_back_leaves_the_head<S: ServiceStore>(store: S) {
    park(&store, &[due_head("a", "1")]).await;
    let head = claim(&store, &claim_up_to(1, SHORT)).await.remove(0);
    let mut tx = store.begin(sealer()).await.unwrap();
    let lane = Attempted { claimed: &[head], endings: &[AttemptOutcome::Done], most: 1 };
    assert!(store.settle(&mut tx, CONSUMER, &[lane]).await.unwrap().is_some());
    tx.rollback().await.unwrap();
    assert_eq!(claim_one(&store).await.what, "1");
}

/// A failed head is due again after its wait, by the database's clock, with its attempts and history.
pub async fn a_head_is_put_off<S: ServiceStore>(store: S) {
    park(&store, &[due_head("a", "1"), parked_message("a", "2", None)]).await;
    let head = claim_one(&store).await;
    let (wait, from) = (Duration::from_millis(150), Instant::now());
    settle_last(&store, &head, AttemptOutcome::Again(failed(2, wait))).await;
    let head = claim_one(&store).await;
    assert!(from.elapsed() >= wait, "it was tried after {:?}", from.elapsed());
    assert_eq!((head.what.as_str(), head.attempts), ("1", 3));
    assert_eq!(head.history, failed(2, wait).history);
    assert!(head.age >= wait, "its first failure was {:?} ago", head.age);
    settle_last(&store, &head, AttemptOutcome::Again(failed(3, LONG))).await;
    let wait = nothing_is_due(&store).await.next.unwrap();
    assert!(wait > LONG / 2 && wait <= LONG, "{wait:?}");
}

/// The dead letter is kept with all that happened; the key goes on, and what is handled in it is counted.
pub async fn after_a_dead_letter_the_key_goes_on<S: ServiceStore>(store: S) {
    park(&store, &[due_head("a", "1"), parked_message("a", "2", None)]).await;
    let head = claim_one(&store).await;
    let second = settle_next(&store, &head, AttemptOutcome::Dead { dead: given_up(&head), hold: false }).await;
    assert_eq!(second.what, "2");
    settle_last(&store, &second, AttemptOutcome::Done).await;
    assert_eq!(states(&store, CONSUMER, &["a", "b"]).await, [LaneState::Passing, LaneState::Free]);
    let mut tx = store.begin(sealer()).await.unwrap();
    store.pass(&mut tx, CONSUMER, &[lane("a"), lane("b"), lane("a")]).await.unwrap();
    store.pass(&mut tx, "notification", &[lane("a")]).await.unwrap();
    tx.commit().await.unwrap();

    let rows = store.dead(&Filter::default(), 10).await.unwrap();
    assert_eq!(rows.len(), 1);
    let (row, dead) = store.dead_letter(rows[0].id).await.unwrap().expect("it is there");
    assert_eq!((row.what.as_str(), row.attempts, row.newer, row.holds_key), ("1", 2, 3, false));
    assert_eq!(
        (dead.by, dead.key, dead.admission),
        (GivenUpBy::Consumer(CONSUMER.into()), Some("a".into()), head.admission)
    );
    assert_eq!(
        (dead.history, dead.class, dead.correlation_id),
        (head.history, Class::Transient, Some("conversation".into()))
    );
    assert!(dead.record == head.record && row.first_at <= row.last_at);
    assert_eq!(store.seen(CONSUMER, head.admission.as_slice()).await.unwrap(), [true], "people decide, nobody else");
}

/// Nothing of a held key is due, and new messages queue behind it.
pub async fn a_key_may_stay_held<S: ServiceStore>(store: S) {
    park(&store, &[due_head("a", "1"), parked_message("a", "2", None)]).await;
    let head = claim_one(&store).await;
    settle_last(&store, &head, AttemptOutcome::Dead { dead: given_up(&head), hold: true }).await;
    assert_eq!(states(&store, CONSUMER, &["a"]).await, [LaneState::Busy]);
    park(&store, &[parked_message("a", "3", None)]).await;
    assert_eq!(nothing_is_due(&store).await.next, None);
    let rows = store.parked(&Filter::default(), 10).await.unwrap();
    assert_eq!(rows.iter().map(|row| row.what.as_str()).collect::<Vec<_>>(), ["2", "3"]);
    assert!(rows.iter().all(|row| row.held && row.due_at.is_none()));
    let status = store.status().await.unwrap();
    assert_eq!((status.consumers[0].held_keys, status.consumers[0].dead), (1, 1));
    assert!(store.dead(&Filter::default(), 10).await.unwrap()[0].holds_key);
}

/// A message that was never parked can hold its key, until its dead letter is discarded.
pub async fn a_key_may_be_held_at_once<S: ServiceStore>(store: S) {
    let message = parked_message("a", "1", None);
    let mut tx = store.begin(sealer()).await.unwrap();
    store.admit(&mut tx, CONSUMER, message.admission.as_slice()).await.unwrap();
    store.hold(&mut tx, &given_up(&never_parked(&message))).await.unwrap();
    tx.commit().await.unwrap();
    assert_eq!(states(&store, CONSUMER, &["a"]).await, [LaneState::Busy]);
    park(&store, &[parked_message("a", "2", None)]).await;
    assert_eq!(nothing_is_due(&store).await.next, None);
    assert!(store.dead(&Filter::default(), 10).await.unwrap()[0].holds_key);
    assert_eq!(store.discard(&act(), &Filter::default(), false).await.unwrap().done, 1);
    assert_eq!(claim_one(&store).await.what, "2");
}

/// A message as a head, for those that were given up at once.
fn never_parked(message: &ToPark) -> Parked {
    Parked {
        lane: message.lane.clone(),
        consumer: CONSUMER.into(),
        n: 0,
        epoch: 0,
        holds: LONG,
        what: message.what.clone(),
        admission: message.admission,
        attempts: 1,
        begun: 1,
        age: Duration::ZERO,
        history: History::default(),
        record: message.record.clone(),
    }
}

/// One that is set aside at its first attempt counts, too, and once however often that is done.
pub async fn a_key_with_a_letter_that_was_set_aside_is_passing<S: ServiceStore>(store: S) {
    let message = parked_message("a", "1", None);
    let head = never_parked(&message);
    for _ in 0..2 {
        let mut tx = store.begin(sealer()).await.unwrap();
        store.admit(&mut tx, CONSUMER, message.admission.as_slice()).await.unwrap();
        store.set_aside(&mut tx, &given_up(&head)).await.unwrap();
        tx.commit().await.unwrap();
    }
    assert_eq!(states(&store, CONSUMER, &["a"]).await, [LaneState::Passing]);
    assert_eq!(store.discard(&act(), &Filter::default(), false).await.unwrap().done, 1);
    assert_eq!(states(&store, CONSUMER, &["a"]).await, [LaneState::Free]);
}

/// Many rounds of one that settles and one that comes behind: the one that comes is handled by itself,
/// or is parked and found.
pub async fn what_goes_behind_a_running_head_is_not_lost<S: ServiceStore>(store: S) {
    park(&store, &[due_head("a", "1")]).await;
    let head = claim_one(&store).await;
    park(&store, &[parked_message("a", "2", None)]).await;
    let second = settle_next(&store, &head, AttemptOutcome::Done).await;
    assert_eq!(second.what, "2");
    settle_last(&store, &second, AttemptOutcome::Done).await;

    for round in 0..20 {
        let key = format!("race {round}");
        park(&store, &[due_head(&key, &format!("{round} head"))]).await;
        let head = claim_one(&store).await;
        let coming = tokio::spawn(come(store.clone(), key.clone(), format!("{round} behind")));
        let settled = settle(&store, &head, AttemptOutcome::Done).await;
        let parked = coming.await.unwrap();
        match settled {
            Some(next) if !next.is_empty() => settle_last(&store, &next[0], AttemptOutcome::Done).await,
            _ if parked => {
                let found = claim_one(&store).await;
                assert_eq!(found.lane.key, key);
                settle_last(&store, &found, AttemptOutcome::Done).await;
            }
            _ => {}
        }
        assert_eq!(states(&store, CONSUMER, &[&key]).await, [LaneState::Free]);
    }
    assert!(store.parked(&Filter::default(), 10).await.unwrap().is_empty());
}

/// A message as a consumer takes it: behind the lane when that is busy. Says whether it was parked.
async fn come<S: ParkingStore>(store: S, key: String, what: String) -> bool {
    let message = parked_message(&key, &what, None);
    let mut tx = store.begin(sealer()).await.unwrap();
    store.admit(&mut tx, CONSUMER, message.admission.as_slice()).await.unwrap();
    let state = store.lanes(&mut tx, CONSUMER, std::slice::from_ref(&message.lane)).await.unwrap()[0];
    if state == LaneState::Busy {
        store.park(&mut tx, CONSUMER, &[message]).await.unwrap();
    }
    tx.commit().await.unwrap();
    state == LaneState::Busy
}
