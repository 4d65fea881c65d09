//! A process crashes while it handles a record: what becomes of the record, and of the others.

use crate::common::*;
use malote::{
    Failure, IdempotencyKey, Message, Outcome, Service, Transaction, Transport, inspect::Filter, postgres::Postgres,
    retry::Policy, sqlite::Sqlite, with,
};
use malote_testkit::{
    child::{ChildProcess, told},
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
const MANY: i64 = 500;

/// Answers each ping with one pong, or with many where so many are asked for.
async fn handle<T: Transaction>(ping: Ping, tx: &mut T, (plan, notes): &(String, Notes)) -> Outcome<Vec<Pong>> {
    let many = || (0..MANY).map(|n| Pong { key: ping.key.clone(), n });
    match &**plan {
        plan if plan.starts_with("abort") && ping.n == POISON => std::process::abort(),
        "many" => Ok(many().collect()),
        "many, hang" => {
            let sealed = many().map(|pong| tx.sealer().seal(Message::of(&pong).unwrap()).unwrap()).collect();
            tx.append(sealed).await?;
            notes.add("written");
            std::future::pending().await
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

async fn worker<S: TestStore>(store: S, log: Arc<dyn Transport>, plan: String, notes: Notes) {
    let service = Service::new("worker", store, log).terminal::<Pong>();
    let service = service.retry(if plan.ends_with("hold") { policy().hold() } else { policy() });
    let service = match plan.starts_with("call") {
        true => service.effect(calls, answers::<S::Tx>),
        false => service.on(with((plan, notes), handle::<S::Tx>)),
    };
    serve_until_killed(service).await;
}

/// The entry point of a worker process.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "the entry point of a child process"]
async fn child() {
    let Some(words) = told() else { return };
    let [plan, store, log, notes] = &words[..] else {
        panic!("a plan, a store, a log and notes are expected: {words:?}")
    };
    let log = log_at(log).await;
    let log: Arc<dyn Transport> = match plan.ends_with("gaps") {
        true => Arc::new(Faulty::none(log).apart(1_000)),
        false => log,
    };
    if store.starts_with("postgres") {
        worker(Postgres::connect(store).await.unwrap(), log, plan.clone(), Notes(notes.clone())).await;
    } else {
        worker(Sqlite::open(store).await.unwrap(), log, plan.clone(), Notes(notes.clone())).await;
    }
}

/// A service in this process that sends pings and notes the answers, over a log that workers can open.
struct Client {
    store: Sqlite,
    heard: Log<Pong>,
    running: Running,
    log: String,
    notes: Notes,
}

impl Client {
    async fn open() -> Self {
        let (log, store, heard) = (temp_path("log.db"), Sqlite::fresh("asker").await.unwrap(), Log::default());
        let running =
            serve(asker(&store, &log_at(&log).await).on(with(heard.clone(), hear::<malote::sqlite::Tx>))).await;
        Self { store, heard, running, log, notes: Notes::new() }
    }

    /// Starts a worker after every lease, claim and backoff of earlier ones has run out.
    async fn start_worker<S: TestStore>(&self, plan: &str, (store, url): &(S, String)) -> ChildProcess {
        store.advance_clock(2 * HOUR).await;
        advance_log_clock(&self.log, Duration::from_secs(1)).await;
        ChildProcess::start_with(&[plan, url, &self.log, &self.notes.0])
    }
}

/// Starts workers until one lives to see `done`; returns how many died.
async fn until_one_lives<S: TestStore>(
    plan: &str,
    shared: &(S, String),
    client: &Client,
    done: impl AsyncFn() -> bool,
) -> (u32, ChildProcess) {
    for deaths in 0..8 {
        let mut process = client.start_worker(plan, shared).await;
        let state = async || (process.has_ended(), done().await);
        let (has_ended, _) = wait_until("the worker dies or is done", state, |(ended, done)| *ended || *done).await;
        if !has_ended {
            return (deaths, process);
        }
    }
    panic!("a crash loop");
}

async fn a_record_that_kills_is_set_aside<S: TestStore>(plan: &str) {
    let Some(shared) = S::shared("worker").await else { return };
    let store = &shared.0;
    let client = Client::open().await;
    ask(&client.store, (0..20).map(|n| ping(&format!("k{}", n % 5), n))).await;
    let dead = "select count(*) from malote.dead";
    let (deaths, process) = until_one_lives(plan, &shared, &client, async || store.count(dead).await == 1).await;
    let heard = client.heard.until(|all: &[Pong]| all.len() == 19).await;
    // what was suspect, known or not, has come to its end
    store.until_count("select count(*) from malote.run", 0).await;
    drop(process);
    client.running.stop().await;
    assert!((2..=4).contains(&deaths), "{deaths} deaths");
    let heard: BTreeSet<i64> = heard.iter().map(|pong| pong.n).collect();
    assert_eq!(heard, (0..20).filter(|n| *n != POISON).collect());
    let dead = store.dead(&Filter::default(), 10).await.unwrap();
    assert!(dead[0].reason.contains("crashed") && dead[0].kind.as_deref() == Some("ping.v1"), "{dead:?}");
}

async fn a_record_that_kills_its_process_is_set_aside<S: TestStore>() {
    a_record_that_kills_is_set_aside::<S>("abort").await;
}

/// More offsets lie between its records than a batch may hold records.
#[tokio::test(flavor = "multi_thread")]
async fn a_record_that_kills_its_process_is_set_aside_where_the_log_has_gaps() {
    a_record_that_kills_is_set_aside::<Sqlite>("abort, gaps").await;
}

async fn a_record_that_kills_holds_its_key<S: TestStore>(plan: &str) {
    let Some(shared) = S::shared("worker").await else { return };
    let (store, client) = (&shared.0, Client::open().await);
    // two more of the same key, one of another
    ask(&client.store, [ping("k", POISON), ping("k", 14), ping("k", 15), ping("other", 16)]).await;
    let parked = "select count(*) from malote.parked";
    let (_, process) = until_one_lives(plan, &shared, &client, async || store.count(parked).await == 2).await;
    let heard = client.heard.until(|all: &[Pong]| !all.is_empty()).await;
    drop(process);
    client.running.stop().await;
    assert_eq!(heard.iter().map(|pong| pong.n).collect::<Vec<_>>(), [16]);
    let dead = store.dead(&Filter::default(), 10).await.unwrap();
    assert!(dead.len() == 1 && dead[0].reason.contains("crashed or hung 3 times") && dead[0].holds_key, "{dead:?}");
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
    let refusing = Service::new("worker", store.clone(), log).on(refuses::<S::Tx>).terminal::<Pong>();
    let running = serve(refusing.retry(policy().backoff(HOUR, HOUR))).await;
    ask(&client.store, (7..19).map(|n| ping(&format!("k{}", n % lanes), n))).await;
    store.until_count("select count(*) from malote.parked", 12).await;
    running.stop().await;

    let over = async || store.count("select count(*) from malote.parked").await == 0;
    let (deaths, process) = until_one_lives(plan, &shared, &client, over).await;
    let dead = store.dead(&Filter::default(), 20).await.unwrap();
    assert!(dead.len() == 1 && dead[0].reason.contains("crashed or hung 3 times"), "{dead:#?}");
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
    let Some(shared) = S::shared("worker").await else { return };
    let (store, client) = (&shared.0, Client::open().await);
    let outbox = "select count(*) from malote.outbox";
    ask(&client.store, [ping("k", 0)]).await;

    // killed before the commit
    let mut process = client.start_worker("many, hang", &shared).await;
    client.notes.first("the handler has written its events").await;
    process.kill();
    assert_eq!(store.count(outbox).await, 0);

    // killed as soon as the first event is visible: in the middle of sending, or before the acknowledgement
    let mut process = client.start_worker("many", &shared).await;
    wait_until("an event is committed", async || store.count(outbox).await, |count| *count > 0).await;
    process.kill();

    // the answer to the next ping of the key comes last
    let process = client.start_worker("plain", &shared).await;
    ask(&client.store, [ping("k", MANY)]).await;
    let heard = client.heard.until(|all: &[Pong]| all.last().is_some_and(|pong| pong.n == MANY)).await;
    drop(process);
    client.running.stop().await;
    assert_eq!(numbers(&heard), (0..=MANY).collect::<Vec<_>>(), "each once");
    assert_eq!(store.count(outbox).await, MANY + 1);
}
