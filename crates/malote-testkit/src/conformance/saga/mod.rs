//! Sagas as a store keeps them: each change once, over the one that was read, and never forgotten too early.

mod acts;
mod found;
mod operations;

pub use self::{acts::*, found::*, operations::*};

use super::{
    retention::prune,
    store::{WallClock, sealer},
    support::{race, rolled_back},
};
use chrono::TimeDelta;
use malote_core::{
    Clock, Prune, Sealer, ServiceStore, TraceContext, Transaction,
    saga::{
        Answered, Direction, Entry, EntryKind, Leg, LegId, Loaded, LogRow, SagaChange, SagaFilter, Sent, Status,
        StepRequest, StepState, Stored,
    },
};
use std::{collections::BTreeSet, time::Duration};
use uuid::Uuid;

/// Longer than anything here is old.
pub(super) const LONG: Duration = Duration::from_secs(365 * 24 * 3600);
/// How many try the same at once.
pub(super) const MANY: usize = 8;

/// A saga with nothing behind it.
pub(super) fn instance(definition: &str, version: u32, status: Status) -> Stored {
    Stored {
        id: Uuid::now_v7(),
        definition: definition.into(),
        version,
        state: "{}".into(),
        status,
        heading: Direction::Do,
        on_request: false,
        reason: None,
        legs: Vec::new(),
        entries: 1,
        revision: 0,
    }
}

/// A line of a history.
pub(super) fn entry(n: u64, what: EntryKind) -> Entry {
    Entry { n, what, leg: None, direction: None, attempt: None, envelope: None, reason: None, actor: None }
}

pub(super) fn leg(id: &str, state: StepState) -> Leg {
    Leg {
        id: LegId::from(id.to_owned()),
        state,
        doing: StepRequest { asks: 1, ..StepRequest::default() },
        undoing: None,
    }
}

pub(super) async fn insert<S: ServiceStore>(store: &S, instance: &Stored) -> bool {
    let mut tx = store.begin(sealer()).await.unwrap();
    let log: Vec<Entry> = (1..=instance.entries).map(|n| entry(n, EntryKind::Started)).collect();
    let made = store.insert_saga(&mut tx, instance, &log).await.unwrap();
    tx.commit().await.unwrap();
    made
}

async fn load<S: ServiceStore>(store: &S, id: Uuid) -> Loaded {
    rolled_back(store, async |tx| store.load_saga(tx, id).await).await
}

async fn present<S: ServiceStore>(store: &S, id: Uuid) -> Stored {
    match load(store, id).await {
        Loaded::Present(instance) => *instance,
        other => panic!("{other:?}"),
    }
}

/// Changes it in a transaction of its own, with one more entry.
async fn save<S: ServiceStore>(store: &S, mut instance: Stored, what: EntryKind) -> bool {
    let mut tx = store.begin(sealer()).await.unwrap();
    instance.entries += 1;
    let saved = store.save_saga(&mut tx, &instance, &[entry(instance.entries, what)]).await.unwrap();
    if saved {
        tx.commit().await.unwrap()
    } else {
        tx.rollback().await.unwrap()
    }
    saved
}

/// Changes the status of a stored saga.
pub(super) async fn set_status<S: ServiceStore>(store: &S, id: Uuid, status: Status) {
    let instance = Stored { status, ..present(store, id).await };
    assert!(save(store, instance, EntryKind::Done).await);
}

/// With every field that an instance has.
fn rich() -> Stored {
    let sent = Sent {
        kind: "reserve.v1".into(),
        topic: "stock".into(),
        key: "order 7".into(),
        payload: r#"{"amount": 1.10, "name": "\u0000 Ågot \ud83d\udd11"}"#.into(),
    };
    let doing = StepRequest {
        attempt: 2,
        asks: 5,
        failures: 1,
        waited_ms: 1500,
        answer: Some(Answered::Refused),
        timer: Some("do:5:deadline:reserve#porto".into()),
        sent: Some(sent),
    };
    let undoing = Some(StepRequest { attempt: 1, ..doing.clone() });
    let reserve = Leg { undoing, doing, ..leg("reserve#a:b \0", StepState::UndoResting { reason: "no".into() }) };
    Stored {
        version: u32::MAX,
        state: r#"{ "b" : 1.50,  "a": "\u0000\ud83d\udd11",  "b2":[ ] }"#.into(),
        status: Status::Compensating,
        heading: Direction::Undo,
        on_request: true,
        reason: Some("the card was declined \u{1f511}".into()),
        legs: vec![leg("order", StepState::Done), reserve, leg("charge", StepState::Refused { reason: "no".into() })],
        entries: 2,
        ..instance("buy", 1, Status::Running)
    }
}

/// Byte for byte, with its history and the trace in which that was written.
pub async fn an_instance_survives_as_it_was<S: ServiceStore>(store: S) {
    let mut saga = rich();
    let full = Entry {
        n: 2,
        what: EntryKind::TurnedBack,
        leg: Some(LegId::from("reserve#porto".to_owned())),
        direction: Some(Direction::Undo),
        attempt: Some(u32::MAX),
        envelope: Some(Uuid::now_v7()),
        reason: Some("because \u{1f511}".into()),
        actor: Some("ana".into()),
    };
    let parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
    let traced = Sealer { cause: cause(parent), ..sealer() };
    let before = WallClock.now() - TimeDelta::milliseconds(2);
    let mut tx = store.begin(traced).await.unwrap();
    assert!(store.insert_saga(&mut tx, &saga, &[entry(1, EntryKind::LeftOut), full.clone()]).await.unwrap());
    tx.commit().await.unwrap();
    assert_eq!(present(&store, saga.id).await, saga);
    assert_eq!(store.saga(saga.id).await.unwrap().as_ref(), Some(&saga));

    let log = store.saga_log(saga.id).await.unwrap();
    assert!(log.iter().all(|row| row.at >= before && row.at <= WallClock.now() + TimeDelta::milliseconds(2)));
    let plain = |row: &LogRow| (row.trace.clone(), row.entry.clone());
    let trace = Some(parent.to_owned());
    assert_eq!(
        log.iter().map(plain).collect::<Vec<_>>(),
        [(trace.clone(), entry(1, EntryKind::LeftOut)), (trace, full)]
    );

    (saga.state, saga.reason, saga.heading) = ("null".into(), None, Direction::Do);
    saga.legs.truncate(1);
    assert!(save(&store, saga.clone(), EntryKind::Stuck).await);
    (saga.revision, saga.entries) = (1, 3);
    assert_eq!(present(&store, saga.id).await, saga);
    let last = store.saga_log(saga.id).await.unwrap().pop().unwrap();
    assert_eq!((last.trace, last.entry), (None, entry(3, EntryKind::Stuck)));
}

fn cause(parent: &str) -> malote_core::Causation {
    let trace = Some(TraceContext { parent: parent.into(), state: None });
    malote_core::Causation { trace, ..Default::default() }
}

/// A rollback leaves neither the instance nor an entry of its history.
pub async fn a_saga_that_is_rolled_back_is_not_there<S: ServiceStore>(store: S) {
    let saga = instance("buy", 1, Status::Running);
    assert!(rolled_back(&store, async |tx| store.insert_saga(tx, &saga, &[entry(1, EntryKind::Started)]).await).await);
    assert_eq!(load(&store, saga.id).await, Loaded::Absent);
    assert_eq!(store.saga_log(saga.id).await.unwrap(), []);
    assert!(!save(&store, saga.clone(), EntryKind::Done).await, "there is nothing to change");
    assert!(insert(&store, &saga).await);
    let mut tx = store.begin(sealer()).await.unwrap();
    let changed = Stored { status: Status::Stuck, entries: 2, ..saga.clone() };
    assert!(store.save_saga(&mut tx, &changed, &[entry(2, EntryKind::Stuck)]).await.unwrap());
    tx.rollback().await.unwrap();
    assert_eq!(present(&store, saga.id).await, saga);
    assert_eq!(store.saga_log(saga.id).await.unwrap().len(), 1);
}

/// All have read the same revision; half of them want to end it, the others to go on. One is written, the others
/// are told, and the history has each transition once.
pub async fn of_all_that_read_a_revision_one_writes<S: ServiceStore>(store: S) {
    let saga = instance("buy", 1, Status::Running);
    assert!(insert(&store, &saga).await);
    let mut winners = Vec::new();
    for round in 1..=10 {
        let read = present(&store, saga.id).await;
        assert_eq!((read.revision, read.entries), (round - 1, round));
        let racers = (0..MANY).map(|n| {
            let (status, what) =
                [(Status::Completed, EntryKind::Completed), (Status::Running, EntryKind::Asked)][n % 2];
            let (store, mine) = (store.clone(), Stored { status, state: n.to_string(), ..read.clone() });
            async move { save(&store, mine, what).await.then_some(n) }
        });
        let won: Vec<usize> = race(racers).await.into_iter().flatten().collect();
        let [winner] = won[..] else { panic!("{won:?} won round {round}") };
        winners.push(winner);
        let now = present(&store, saga.id).await;
        assert_eq!((now.state, now.status.is_final()), (winner.to_string(), winner % 2 == 0));
    }
    let log = store.saga_log(saga.id).await.unwrap();
    assert_eq!(log.iter().map(|row| row.entry.n).collect::<Vec<_>>(), (1..=11).collect::<Vec<_>>());
    let ends: Vec<bool> = log[1..].iter().map(|row| row.entry.what == EntryKind::Completed).collect();
    assert_eq!(ends, winners.iter().map(|n| n % 2 == 0).collect::<Vec<_>>());
}

/// Loading a saga locks it until the transaction ends, so no save fails.
pub async fn those_who_change_a_saga_take_turns<S: ServiceStore>(store: S) {
    let saga = Stored { state: "0".into(), ..instance("buy", 1, Status::Running) };
    assert!(insert(&store, &saga).await);
    let increment = |store: S, id| async move {
        for _ in 0..5 {
            let mut tx = store.begin(sealer()).await.unwrap();
            let Loaded::Present(mut saga) = store.load_saga(&mut tx, id).await.unwrap() else { panic!("it is there") };
            saga.state = (saga.state.parse::<u32>().unwrap() + 1).to_string();
            saga.entries += 1;
            let saved = store.save_saga(&mut tx, &saga, &[entry(saga.entries, EntryKind::Asked)]).await.unwrap();
            assert!(saved, "in vain");
            tx.commit().await.unwrap();
        }
    };
    race((0..MANY).map(|_| increment(store.clone(), saga.id))).await;
    let now = present(&store, saga.id).await;
    let turns = MANY as u64 * 5;
    assert_eq!((now.state, now.revision, now.entries), (turns.to_string(), turns, turns + 1));
}

/// The first one of several at once begins it; later ones meet it, and when it is gone its tombstone.
pub async fn a_late_start_meets_the_tombstone<S: ServiceStore>(store: S) {
    let saga = instance("buy", 1, Status::Running);
    let racers = (0..MANY).map(|n| {
        let (store, mine) = (store.clone(), Stored { state: n.to_string(), ..saga.clone() });
        async move { insert(&store, &mine).await }
    });
    let began = race(racers).await;
    assert_eq!(began.iter().filter(|began| **began).count(), 1);
    assert_eq!(store.saga_log(saga.id).await.unwrap().len(), 1, "the others have written nothing");

    assert_eq!(prune(&store, Prune::Sagas(Duration::ZERO), 10).await, 0, "it is under way");
    set_status(&store, saga.id, Status::Completed).await;
    assert!(!insert(&store, &saga).await);
    assert_eq!(prune(&store, Prune::Sagas(LONG), 10).await, 0, "it is not old enough");
    let ended = present(&store, saga.id).await;
    assert_eq!(prune(&store, Prune::Sagas(Duration::ZERO), 10).await, 1);

    assert_eq!(load(&store, saga.id).await, Loaded::Tombstone(Status::Completed));
    assert!(!insert(&store, &saga).await, "it has been there");
    assert!(!save(&store, ended, EntryKind::Done).await, "nobody wakes it");
    assert_eq!(load(&store, saga.id).await, Loaded::Tombstone(Status::Completed));
    assert_eq!(store.saga(saga.id).await.unwrap(), None);
    assert_eq!(store.saga_log(saga.id).await.unwrap(), []);
    assert_eq!(store.sagas(&SagaFilter::default(), 10).await.unwrap(), []);
    assert_eq!(store.status().await.unwrap().sagas, []);

    assert_eq!(prune(&store, Prune::Tombstones(LONG), 10).await, 0);
    assert_eq!(prune(&store, Prune::Tombstones(Duration::ZERO), 10).await, 1);
    assert_eq!(load(&store, saga.id).await, Loaded::Absent);
    assert!(insert(&store, &saga).await);
}

/// Only sagas that have ended are pruned, in steps, and each leaves a tombstone.
pub async fn old_sagas_go<S: ServiceStore>(store: S) {
    let mut ids = Vec::new();
    for status in [Status::Running, Status::Compensating, Status::Stuck, Status::Completed, Status::Compensated] {
        for _ in 0..3 {
            let saga = instance("buy", 1, status);
            ids.push((saga.id, status));
            assert!(insert(&store, &saga).await);
        }
    }
    // a person turns one back that had ended
    let (turned, _) = ids[9];
    set_status(&store, turned, Status::Compensating).await;
    assert_eq!(prune(&store, Prune::Tombstones(Duration::ZERO), 2).await, 0);
    assert_eq!(prune(&store, Prune::Sagas(LONG), 2).await, 0);
    assert_eq!(prune(&store, Prune::Sagas(Duration::ZERO), 2).await, 5);
    for (id, status) in ids {
        let expected = status.is_final() && id != turned;
        assert_eq!(load(&store, id).await == Loaded::Tombstone(status), expected);
        assert_eq!(store.saga_log(id).await.unwrap().is_empty(), expected);
    }
    assert_eq!(prune(&store, Prune::Tombstones(Duration::ZERO), 2).await, 5);
    let kept: BTreeSet<Uuid> =
        store.sagas(&SagaFilter::default(), 100).await.unwrap().into_iter().map(|row| row.id).collect();
    assert!(kept.len() == 10 && kept.contains(&turned));
}

/// Results come in the order asked for, and one stale revision fails the whole save.
pub async fn several_instances_are_loaded_and_saved_at_once<S: ServiceStore>(store: S) {
    let [a, absent, b] = [(); 3].map(|()| instance("buy", 1, Status::Running));
    assert!(insert(&store, &a).await && insert(&store, &b).await);
    let change = |of: &Stored, status| SagaChange::of(Box::new(Stored { status, ..of.clone() }), None);
    let loaded = |of: &Stored| Loaded::Present(Box::new(of.clone()));
    let mut tx = store.begin(sealer()).await.unwrap();
    assert_eq!(
        store.load_sagas(&mut tx, &[b.id, absent.id, a.id]).await.unwrap(),
        [loaded(&b), Loaded::Absent, loaded(&a)]
    );
    assert!(store.save_sagas(&mut tx, &[change(&a, Status::Stuck), change(&b, Status::Completed)]).await.unwrap());
    tx.commit().await.unwrap();
    let fresh = present(&store, a.id).await;
    assert_eq!((fresh.status, present(&store, b.id).await.status), (Status::Stuck, Status::Completed));
    let mut tx = store.begin(sealer()).await.unwrap();
    assert!(!store.save_sagas(&mut tx, &[change(&fresh, Status::Running), change(&b, Status::Running)]).await.unwrap());
}
