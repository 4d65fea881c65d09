//! A service on a store that malote does not ship: it has only the required methods, and so no `internal()`.

use crate::{common::*, effects::fixture::*};
use malote::{
    Class, DeadLetter, Failure, HandlerLimits, Message, Outbox, Outcome, Runtime, Service, ServiceStore, StoreError,
    Transaction,
    saga::{Answer, Command, Never, Saga, Sagas, Status, step},
    with,
};
use malote_core::{
    Admission, Attempted, ClaimDue, Due, Fired, Lane, LaneState, Lease, LeaseOutcome, Parked, ParkingStore, ProcessId,
    Prune, Pruned, Read, RetentionStore, SaveOutcome, Sealer, Store, TimerStore, ToPark,
    inspect::{self, *},
    relay::{Cursor, Window},
    saga::{
        ActionOutcome, Entry, Loaded, LogRow, OpenAction, OperationId, OperationState, Outline, RequestedAction,
        SagaAction, SagaFilter, SagaRow, SagaStore, Stored,
    },
};
use serde::{Deserialize, Serialize};
use std::{error::Error, time::Duration};
use uuid::Uuid;

on_each_store!(
    duplicates_are_handled_once,
    a_failed_call_is_retried_before_the_rest_of_its_key,
    a_dead_letter_is_redriven,
    a_limit_delays_only_its_own_type,
    a_saga_completes,
);

const PARKED: &str = "SELECT count(*) FROM malote.parked";

#[derive(Clone)]
struct Custom<S>(S);

macro_rules! delegate {
    ($port:ident: $($name:ident($($argument:ident: $type:ty),*) -> $result:ty;)+) => {$(
        async fn $name(&self, $($argument: $type),*) -> Result<$result, StoreError> {
            $port::$name(&self.0, $($argument),*).await
        }
    )+};
}

macro_rules! delegate_boxed {
    ($($name:ident($($argument:ident: $type:ty),*) -> $result:ty;)+) => {$(
        fn $name<'a>(&'a self, $($argument: $type),*) -> InspectFuture<'a, $result> {
            Inspect::$name(&self.0, $($argument),*)
        }
    )+};
}

impl<S: ServiceStore> Store for Custom<S> {
    type Tx = S::Tx;

    fn classify(&self, error: &(dyn Error + Send + Sync + 'static)) -> Class {
        self.0.classify(error)
    }

    async fn woken(&self) {
        self.0.woken().await;
    }

    delegate! { Store:
        begin(sealer: Sealer) -> S::Tx;
        admit(tx: &mut S::Tx, consumer: &str, events: &[Admission]) -> Vec<bool>;
        seen(consumer: &str, events: &[Admission]) -> Vec<bool>;
        set_aside(tx: &mut S::Tx, dead: &DeadLetter) -> ();
        take_lease(name: &str, who: ProcessId, lasts: Duration) -> LeaseOutcome;
        release_lease(lease: &Lease) -> ();
        read(window: &Window) -> Read;
        save(lease: &Lease, cursor: &Cursor, lasts: Duration) -> SaveOutcome;
        upkeep(cursor: &Cursor) -> String;
    }
}

impl<S: ServiceStore> ParkingStore for Custom<S> {
    delegate! { ParkingStore:
        lanes(tx: &mut S::Tx, consumer: &str, lanes: &[Lane]) -> Vec<LaneState>;
        park(tx: &mut S::Tx, consumer: &str, messages: &[ToPark]) -> ();
        hold(tx: &mut S::Tx, dead: &DeadLetter) -> ();
        pass(tx: &mut S::Tx, consumer: &str, lanes: &[Lane]) -> ();
        claim_due(consumer: &str, request: &ClaimDue) -> Due;
        settle(tx: &mut S::Tx, consumer: &str, lanes: &[Attempted<'_>]) -> Option<Vec<Vec<Parked>>>;
        take_custody(consumer: &str, who: ProcessId, partitions: &[(String, i32)]) -> Vec<bool>;
        give_back(consumer: &str, who: ProcessId) -> ();
        runs(consumer: &str, what: &[String]) -> Vec<u32>;
        runs_begin(consumer: &str, what: &[String]) -> Vec<u32>;
        runs_ended(tx: &mut S::Tx, consumer: &str, what: &[String]) -> ();
    }
}

impl<S: ServiceStore> TimerStore for Custom<S> {
    delegate! { TimerStore:
        fire(limit: u32) -> Fired;
    }
}

impl<S: ServiceStore> RetentionStore for Custom<S> {
    delegate! { RetentionStore:
        prune(what: Prune, limit: u32, dry: bool) -> Pruned;
        keep_replayable(max_age: Duration) -> ();
    }
}

impl<S: ServiceStore> SagaStore for Custom<S> {
    delegate! { SagaStore:
        insert_saga(tx: &mut S::Tx, instance: &Stored, log: &[Entry]) -> bool;
        load_saga(tx: &mut S::Tx, id: Uuid) -> Loaded;
        save_saga(tx: &mut S::Tx, instance: &Stored, log: &[Entry]) -> bool;
        define_sagas(outlines: &[Outline]) -> ();
        sagas_under_way() -> Vec<(String, u32, u64)>;
        open_acts(after: i64, limit: u32) -> Vec<i64>;
        take_act(tx: &mut S::Tx, id: i64) -> Option<RequestedAction>;
        answer_act(tx: &mut S::Tx, action: &RequestedAction, outcome: &ActionOutcome) -> ();
        recall(tx: &mut S::Tx, consumer: &str, operation: &OperationId) -> OperationState;
        remember(tx: &mut S::Tx, consumer: &str, operation: &OperationId, reply: &Message) -> ();
        call_off(tx: &mut S::Tx, consumer: &str, operation: &OperationId) -> ();
    }
}

impl<S: ServiceStore> Inspect for Custom<S> {
    delegate_boxed! {
        tables() -> (i64, i64);
        status() -> inspect::Status;
        outbox(filter: &'a Filter, limit: u32) -> Vec<OutboxRow>;
        parked(filter: &'a Filter, limit: u32) -> Vec<ParkedRow>;
        dead(filter: &'a Filter, limit: u32) -> Vec<DeadRow>;
        dead_letter(id: i64) -> Option<(DeadRow, DeadLetter)>;
        scheduled(limit: u32) -> Vec<ScheduledRow>;
        scheduled_of(ids: &'a [Uuid]) -> Vec<ScheduledRow>;
        audit(limit: u32) -> Vec<AuditRow>;
        sagas(filter: &'a SagaFilter, limit: u32) -> Vec<SagaRow>;
        saga_ids(first: Uuid, last: Uuid, limit: u32) -> Vec<Uuid>;
        saga(id: Uuid) -> Option<Stored>;
        saga_log(id: Uuid) -> Vec<LogRow>;
        saga_definitions() -> Vec<Outline>;
        ask_deed(audit: &'a AuditInfo, saga: Uuid, action: &'a SagaAction) -> i64;
        open_deeds(saga: Uuid) -> Vec<OpenAction>;
        deed_outcome(id: i64) -> Option<ActionOutcome>;
        doctor() -> Vec<Finding>;
        redrive(audit: &'a AuditInfo, filter: &'a Filter, how: Redrive) -> Acted;
        discard(audit: &'a AuditInfo, filter: &'a Filter, dry: bool) -> Acted;
        retry_now(audit: &'a AuditInfo, filter: &'a Filter, dry: bool) -> Acted;
        replay(audit: &'a AuditInfo, filter: &'a Filter, how: Replay) -> Acted;
        erase(audit: &'a AuditInfo, key: &'a str, dry: bool) -> Acted;
        note(audit: &'a AuditInfo, name: &'a str, target: &'a str, outcome: &'a str) -> ();
    }
}

fn service<S: TestStore>(scene: &Scene<S>) -> Service<Custom<S>> {
    let store = Custom(scene.caller.clone());
    assert!(store.internal().is_none());
    Service::new("caller", store, scene.log.clone()).retry(quick())
}

/// Calls the provider for pings, and handles ticks.
fn calling<S: TestStore>(scene: &Scene<S>, provider: &Provider) -> Service<Custom<S>> {
    service(scene).effect(with(provider.clone(), call), reply::<S::Tx>).on(with(scene.done.clone(), tick::<S::Tx>))
}

async fn run<S: TestStore>(scene: &Scene<S>, service: Service<Custom<S>>) -> Running {
    start(Runtime::new().with(scene.asker()).with(service)).await
}

async fn duplicates_are_handled_once<S: TestStore>(scene: Scene<S>) {
    let provider = Provider::default();
    let tick = Sealer::new("maker", std::sync::Arc::new(malote::SystemClock)).seal(tick_of("k", 1)).unwrap();
    let events = [sealed(&ping("k", 0)), tick];
    for last in [2, 3] {
        let running = run(&scene, calling(&scene, &provider)).await;
        deliver_envelopes(&scene.log, [&events[..], &events, &[sealed(&ping("k", last))]].concat()).await;
        scene.heard(last).await;
        running.stop().await;
    }
    assert_eq!((provider.begun.all(), scene.done.all()), (vec![0, 2, 3], vec![1]));
    assert_eq!(scene.caller.count("SELECT count(*) FROM malote.outbox").await, 3);
}

async fn a_failed_call_is_retried_before_the_rest_of_its_key<S: TestStore>(scene: Scene<S>) {
    let provider = Provider::default();
    provider.fail([0]);
    let running = run(&scene, calling(&scene, &provider)).await;
    ask(&scene.asker, [ping("k", 0), ping("k", 1), ping("other", 2)]).await;
    scene.heard(2).await;
    provider.until_begun_times(0, 3).await;
    assert_eq!(provider.times(1), 0);
    provider.mend();
    scene.heard(1).await;
    scene.caller.until_count(PARKED, 0).await;
    running.stop().await;
    assert_eq!(numbers(&scene.heard.all()), [2, 0, 1]);
}

async fn reject_once<T: Transaction>(ping: Ping, tx: &mut T, seen: &Log<i64>) -> Outcome<Pong> {
    seen.add(ping.n);
    if seen.all().len() == 1 { Err(Failure::reject("invalid")) } else { reply(ping, tx).await }
}

async fn a_dead_letter_is_redriven<S: TestStore>(scene: Scene<S>) {
    let running = run(&scene, service(&scene).on(with(Log::default(), reject_once::<S::Tx>))).await;
    ask(&scene.asker, [ping("k", 0)]).await;
    scene.caller.until_count("SELECT count(*) FROM malote.dead", 1).await;
    let audit = AuditInfo { actor: "ana".into(), reason: "fixed".into() };
    scene
        .caller
        .redrive(&audit, &Filter::default(), Redrive { dry: false, per_second: 0, although_newer: false })
        .await
        .unwrap();
    scene.heard(0).await;
    running.stop().await;
}

/// The pings fill the consumer's memory, so they are parked. Without `internal()`, no limit can claim them back.
async fn a_limit_delays_only_its_own_type<S: TestStore>(scene: Scene<S>) {
    let provider = Provider::holding([0]);
    let limited = calling(&scene, &provider).batch(4).limit::<Ping>(HandlerLimits::default().concurrency(1));
    let timing = malote::Timing { spill_after: Duration::ZERO, ..malote::Timing::QUICK };
    let running = start_with(timing, Runtime::new().with(scene.asker()).with(limited)).await;
    let pings = neighbours("k").zip(0..12).map(|(key, n)| Message::of(&ping(&key, n)).unwrap());
    publish(&scene.asker, pings.chain([tick_of("k", 99)])).await;
    scene.done(99).await;
    assert!(scene.caller.count(PARKED).await > 0);
    provider.release_all();
    scene.caller.advance_clock(Duration::from_secs(10)).await;
    scene.heard.until(|all| all.len() >= 12).await;
    running.stop().await;
    assert_eq!((provider.begun.all().len(), provider.peak()), (12, 1));
}

#[derive(Serialize, Deserialize)]
struct Reserve(i64);
malote::event!(Reserve = "reserve.v1"; key = |event| event.0);

impl Command for Reserve {
    type Done = Pong;
    type Refused = Never;
}

async fn reserve<T: Transaction>(Reserve(n): Reserve, _: &mut T) -> Outcome<Answer<Reserve>> {
    Ok(Ok(Pong { key: "k".into(), n }))
}

async fn a_saga_completes<S: TestStore>(store: S) {
    let (store, id) = (Custom(store), Uuid::now_v7());
    let step = |name| step(name, |n: &i64| Reserve(*n)).within(HOUR).nothing_to_undo();
    let sagas = Sagas::new("shop", store.clone()).define(Saga::named("two", 1).step(step("one")).step(step("two")));
    let shop = Service::new("shop", store.clone(), log().await).sagas(sagas.clone()).command(reserve::<S::Tx>);
    let running = start(Runtime::new().with(shop)).await;
    let mut tx = Outbox::new("shop", store.clone()).begin().await.unwrap();
    assert!(sagas.start(&mut tx, "two", id, &7_i64).await.unwrap());
    tx.commit().await.unwrap();
    let status = async || sagas.find(id).await.unwrap().map(|saga| saga.status);
    wait_until("the saga is completed", status, |status| *status == Some(Status::Completed)).await;
    running.stop().await;
    assert_eq!(store.0.count("SELECT count(*) FROM malote.scheduled").await, 0);
}
