//! A process crashes while it handles a record: what becomes of the record, and of the others.

use crate::common::*;
use malote::{
    Failure, IdempotencyKey, Outcome, Service, Transaction, Transport, inspect::Filter, postgres::Postgres,
    retry::Policy, sqlite::Sqlite, with,
};
use malote_testkit::{
    child::{ChildProcess, say, told},
    faults::Faulty,
};
use std::{collections::BTreeSet, sync::Arc, time::Duration};

on_each_store!(
    a_record_that_kills_its_process_is_set_aside,
    a_record_that_kills_its_process_holds_its_key,
    a_record_that_kills_its_process_holds_its_key_in_a_call,
    a_parked_message_that_kills_takes_no_other_along,
    a_parked_message_that_kills_takes_no_other_along_in_a_single_lane,
    a_parked_message_that_kills_takes_no_other_along_in_a_call,
    what_a_handler_says_is_written_once_whenever_it_dies,
);

/// The ping that crashes a worker.
const POISON: i64 = 13;
const MANY: i64 = 3_000;

/// Answers each ping with one pong, or with many where so many are asked for.
async fn handle<T: Transaction>(ping: Ping, _: &mut T, plan: &String) -> Outcome<Vec<Pong>> {
    match &**plan {
        plan if plan.starts_with("abort") && ping.n == POISON => std::process::abort(),
        "many" => {
            say("begun");
            Ok((0..MANY).map(|n| Pong { key: ping.key.clone(), n }).collect())
        }
        _ => Ok(vec![Pong { key: ping.key, n: ping.n }]),
    }
}

/// The same as a call to the outside.
async fn calls(ping: Ping, _: IdempotencyKey) -> Outcome<Ping> {
    if ping.n == POISON {
        std::process::abort();
    }
    Ok(ping)
}

async fn answers<T: Transaction>(ping: Ping, _: &mut T) -> Outcome<Vec<Pong>> {
    Ok(vec![Pong { key: ping.key, n: ping.n }])
}

fn policy() -> Policy {
    Policy::default().attempts(3).backoff(Duration::from_millis(1), Duration::from_millis(10))
}

async fn worker<S: TestStore>(store: S, log: Arc<dyn Transport>, plan: String) {
    let service = Service::new("worker", store, log).terminal::<Pong>().lease(Duration::from_millis(500));
    let service = service.retry(if plan.ends_with("hold") { policy().hold() } else { policy() });
    let service = match plan.starts_with("call") {
        true => service.effect(calls, answers::<S::Tx>),
        false => service.on(with(plan, handle::<S::Tx>)),
    };
    let running = serve(service).await;
    say("ready");
    // ends with its parent, which kills it
    tokio::time::sleep(Duration::from_secs(600)).await;
    running.stop().await;
}

/// The entry point of a worker process.
#[tokio::test(flavor = "multi_thread")]
async fn child() {
    let Some(words) = told() else { return };
    let [plan, store, log] = &words[..] else { panic!("a plan, a store and a log are expected: {words:?}") };
    let log = log_at(log).await;
    let log: Arc<dyn Transport> = match plan.ends_with("gaps") {
        true => Arc::new(Faulty::none(log).apart(1_000)),
        false => log,
    };
    if store.starts_with("postgres") {
        worker(Postgres::connect(store).await.unwrap(), log, plan.clone()).await;
    } else {
        worker(Sqlite::open(store).await.unwrap(), log, plan.clone()).await;
    }
}

/// A service in this process that sends pings and notes the answers, over a log that workers can open.
struct Client {
    store: Sqlite,
    heard: Log<Pong>,
    running: Running,
    log: String,
}

impl Client {
    async fn open() -> Self {
        let (log, store, heard) = (temp_path("log.db"), Sqlite::fresh("asker").await.unwrap(), Log::default());
        let running =
            serve(asker(&store, &log_at(&log).await).on(with(heard.clone(), hear::<malote::sqlite::Tx>))).await;
        Self { store, heard, running, log }
    }
}

/// Starts workers until one lives; returns how many died. What they had claimed is due at once.
async fn until_one_lives<S: TestStore>(
    plan: &str,
    (store, url): &(S, String),
    log: &str,
    done: impl AsyncFn() -> bool,
) -> (u32, ChildProcess) {
    let mut deaths = 0;
    loop {
        all_are_due(store).await;
        let mut process = ChildProcess::start_with(&[plan, url, log]);
        let lives = loop {
            if process.has_ended() {
                break false;
            }
            if done().await {
                break true;
            }
            tokio::time::sleep(Duration::from_millis(10)).await; // between two looks
        };
        if lives {
            return (deaths, process);
        }
        deaths += 1;
        assert!(deaths < 8, "a crash loop");
    }
}

/// Whatever is parked may be tried now: its wait is over, and so is the claim of whoever died.
async fn all_are_due<S: TestStore>(store: &S) {
    let due = "(select min(parked_at) from malote.parked)";
    store.execute(&format!("update malote.lane set due_at = {due} where due_at is not null")).await;
}

async fn a_record_that_kills_is_set_aside<S: TestStore>(plan: &str) {
    let Some(shared) = S::shared("worker").await else { return };
    let store = &shared.0;
    let client = Client::open().await;
    ask(&client.store, (0..20).map(|n| ping(&format!("k{}", n % 5), n))).await;
    let dead = "select count(*) from malote.dead";
    let (deaths, process) = until_one_lives(plan, &shared, &client.log, async || store.count(dead).await == 1).await;
    let heard = client.heard.until(|all: &[Pong]| all.len() == 19).await;
    // what was suspect, known or not, has come to its end
    store.until_count("select count(*) from malote.run", 0).await;
    drop(process);
    client.running.stop().await;
    assert!((2..=4).contains(&deaths), "{deaths} deaths");
    let heard: BTreeSet<i64> = heard.iter().map(|pong| pong.n).collect();
    assert_eq!(heard, (0..20).filter(|n| *n != POISON).collect());
    let dead = store.dead(&Filter::default(), 10).await.unwrap();
    assert!(dead[0].reason.contains("died") && dead[0].kind.as_deref() == Some("ping.v1"), "{dead:?}");
}

async fn a_record_that_kills_its_process_is_set_aside<S: TestStore>() {
    a_record_that_kills_is_set_aside::<S>("abort").await;
}

/// More offsets lie between its records than a batch may hold records.
#[tokio::test(flavor = "multi_thread")]
async fn a_record_that_kills_its_process_is_set_aside_where_the_log_has_gaps() {
    in_time(a_record_that_kills_is_set_aside::<Sqlite>("abort, gaps")).await;
}

async fn a_record_that_kills_holds_its_key<S: TestStore>(plan: &str) {
    let Some(shared) = S::shared("worker").await else { return };
    let (store, client) = (&shared.0, Client::open().await);
    // two more of the same key, one of another
    ask(&client.store, [ping("k", POISON), ping("k", 14), ping("k", 15), ping("other", 16)]).await;
    let parked = "select count(*) from malote.parked";
    let (_, process) = until_one_lives(plan, &shared, &client.log, async || store.count(parked).await == 2).await;
    let heard = client.heard.until(|all: &[Pong]| !all.is_empty()).await;
    drop(process);
    client.running.stop().await;
    assert_eq!(heard.iter().map(|pong| pong.n).collect::<Vec<_>>(), [16]);
    let dead = store.dead(&Filter::default(), 10).await.unwrap();
    assert!(dead.len() == 1 && dead[0].reason.contains("died 3 times") && dead[0].holds_key, "{dead:?}");
    assert_eq!(store.count("select count(*) from malote.lane where held and due_at is null").await, 1);
}

async fn a_record_that_kills_its_process_holds_its_key<S: TestStore>() {
    a_record_that_kills_holds_its_key::<S>("abort, hold").await;
}

async fn a_record_that_kills_its_process_holds_its_key_in_a_call<S: TestStore>() {
    a_record_that_kills_holds_its_key::<S>("call, hold").await;
}

async fn refuses<T: Transaction>(_: Ping, _: &mut T) -> Outcome<Vec<Pong>> {
    Err(Failure::retry("not yet"))
}

/// Twelve messages wait in so many lanes. Where there are six, the one over which a process dies is the second of its
/// lane, so it is tried with the second ones of the others; in a single one it is far behind.
async fn a_parked_message_that_kills_goes_alone<S: TestStore>(plan: &str, lanes: i64) {
    let Some(shared) = S::shared("worker").await else { return };
    let (store, client) = (&shared.0, Client::open().await);
    let log = log_at(&client.log).await;
    let hour = Duration::from_secs(3600);
    let refusing = Service::new("worker", store.clone(), log).on(refuses::<S::Tx>).terminal::<Pong>();
    let running = serve(refusing.retry(policy().backoff(hour, hour))).await;
    ask(&client.store, (7..19).map(|n| ping(&format!("k{}", n % lanes), n))).await;
    store.until_count("select count(*) from malote.parked", 12).await;
    running.stop().await;

    let over = async || store.count("select count(*) from malote.parked").await == 0;
    let (deaths, process) = until_one_lives(plan, &shared, &client.log, over).await;
    let dead = store.dead(&Filter::default(), 20).await.unwrap();
    assert!(dead.len() == 1 && dead[0].reason.contains("died 3 times"), "{dead:#?}");
    let heard = client.heard.until(|all: &[Pong]| all.len() == 11).await;
    drop(process);
    client.running.stop().await;
    // a handler runs first in the transaction of the one before it, which had been counted, where there is time; a call
    // never does
    assert!((3..=if plan == "abort" { 4 } else { 3 }).contains(&deaths), "{deaths} deaths");
    let heard: BTreeSet<i64> = heard.iter().map(|pong| pong.n).collect();
    assert_eq!(heard, (7..19).filter(|n| *n != POISON).collect());
}

async fn a_parked_message_that_kills_takes_no_other_along<S: TestStore>() {
    a_parked_message_that_kills_goes_alone::<S>("abort", 6).await;
}

async fn a_parked_message_that_kills_takes_no_other_along_in_a_single_lane<S: TestStore>() {
    a_parked_message_that_kills_goes_alone::<S>("abort", 1).await;
}

async fn a_parked_message_that_kills_takes_no_other_along_in_a_call<S: TestStore>() {
    a_parked_message_that_kills_goes_alone::<S>("call", 6).await;
}

async fn what_a_handler_says_is_written_once_whenever_it_dies<S: TestStore>() {
    let Some((store, url)) = S::shared("worker").await else { return };
    let client = Client::open().await;
    ask(&client.store, [ping("k", 0)]).await;
    let inbox = "select count(*) from malote.inbox";
    for death in 0..3 {
        if store.count(inbox).await > 0 {
            break;
        }
        let mut process = ChildProcess::start_with(&["many", &url, &client.log]);
        let mut process = tokio::task::spawn_blocking(move || {
            while process.hear().is_some_and(|line| line != "begun") {}
            process
        })
        .await
        .unwrap();
        // in the middle of writing or of sending them; the last time when the first one can be seen
        tokio::time::sleep(Duration::from_millis(fastrand::u64(..30))).await;
        while death == 2 && store.count("select count(*) from malote.outbox").await == 0 {
            tokio::task::yield_now().await;
        }
        process.kill();
    }
    let process = ChildProcess::start_with(&["plain", &url, &client.log]);
    store.until_count(inbox, 1).await;
    let written = usize::try_from(store.count("select count(*) from malote.outbox").await).unwrap();
    client.heard.until(|all: &[Pong]| all.len() >= written).await;
    drop(process);
    client.running.stop().await;
    let heard = client.heard.all();
    let different: BTreeSet<i64> = heard.iter().map(|pong| pong.n).collect();
    assert_eq!(heard.len(), different.len(), "each once");
    let ids = store.count("select count(distinct id) from malote.outbox").await;
    assert_eq!(ids, store.count("select count(*) from malote.outbox").await);
    assert!(ids == MANY || ids == 1, "{ids}");
}
