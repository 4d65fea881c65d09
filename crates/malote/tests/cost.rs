//! What a message costs: SQL statements and allocations. Counts, so that a slow machine does not matter. Whoever changes a
//! figure here has made every message dearer, or cheaper.
#![allow(missing_docs)]

extern crate fixtures as common;

use common::*;
use malote::{
    Outbox, Outcome, Runtime, Service, Timing, postgres,
    saga::{Answer, Saga, Sagas, step},
    sqlite::Sqlite,
    with,
};
use malote_core::{ProcessId, Store};
use malote_testkit::servers;
use sqlx::{Executor as _, PgPool, postgres::PgPoolOptions};
use stats_alloc::{INSTRUMENTED_SYSTEM, Region, StatsAlloc};
use std::{
    alloc::System,
    fmt::Debug,
    ops::RangeInclusive,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
};
use tokio::sync::Mutex;
use tracing::{Event, Subscriber, level_filters::LevelFilter};
use tracing_subscriber::{
    Layer,
    filter::Targets,
    layer::{Context, SubscriberExt},
};
use uuid::Uuid;

/// On SQLite and the embedded log, of one question after the other: outbox, relay, log, inbox, handler; and the same again for the answer.
const ALONE: f64 = 17.0;
/// Of each of two thousand that were asked together.
const TOGETHER: f64 = 2.1;
/// On PostgreSQL, of a transaction that writes a row and an event, with what makes its connection ready for the next one.
const PUBLISHED: f64 = 4.0;
/// On PostgreSQL, of a message that comes alone, changes a row and causes an event, on the connection of the one before it.
const HANDLED: i64 = 8;
/// The same if its connection comes from the pool, and is cleaned on its way back.
const HANDLED_AFTER_A_PAUSE: i64 = 10;
/// Of each of two thousand such messages that came together.
const HANDLED_TOGETHER: f64 = 1.15;
/// On PostgreSQL, the most that a transaction runs for all its saga messages: three for commands, four for answers.
const SAGAS: f64 = 7.0;
/// How far a count may be off: which messages share a statement depends on how the tasks interleave.
const TOLERANCE: RangeInclusive<f64> = 0.75..=1.5;

/// Allocations for each of the two thousand questions with its answer.
const ALLOCATED_TOGETHER: f64 = 260.0;
/// For each of the two thousand messages that are handled on PostgreSQL, from their outbox on.
const ALLOCATED_HANDLED: f64 = 140.0;
/// Most of them are a message's own, so they vary less.
const ALLOCATED_TOLERANCE: RangeInclusive<f64> = 0.85..=1.2;

/// Nothing is polled, saved or acknowledged by the clock, so the counts do not grow on a slow machine.
const QUIET: Timing = Timing {
    observer_poll: HOUR,
    backlog_poll: HOUR,
    timer_poll: HOUR,
    saga_poll: HOUR,
    pause_poll: HOUR,
    retry_poll: HOUR,
    outbox_poll: HOUR,
    release_cache: HOUR,
    cursor_save: HOUR,
    ack_interval: HOUR,
    offset_check: HOUR,
    identity_poll: HOUR,
    identity_lease: HOUR.saturating_mul(3),
    ..Timing::QUICK
};

#[global_allocator]
static ALLOCATOR: &StatsAlloc<System> = &INSTRUMENTED_SYSTEM;

/// The tests take turns: what counts for one is heard by all.
static COUNTING: Mutex<()> = Mutex::const_new(());

#[derive(Clone, Default)]
struct Statements(Arc<AtomicU64>);

impl<S: Subscriber> Layer<S> for Statements {
    fn on_event(&self, _: &Event<'_>, _: Context<'_, S>) {
        self.0.fetch_add(1, Ordering::Relaxed);
    }
}

impl Statements {
    /// Counts from now on, in all threads.
    fn listen() -> Self {
        let statements = Self::default();
        let targets = Targets::new()
            .with_target("sqlx::query", LevelFilter::DEBUG)
            .with_target("malote_sqlite::embedded::statements", LevelFilter::DEBUG);
        tracing::subscriber::set_global_default(
            tracing_subscriber::registry().with(statements.clone().with_filter(targets)),
        )
        .unwrap();
        statements
    }

    fn take_count(&self) -> f64 {
        self.0.swap(0, Ordering::Relaxed) as f64
    }
}

fn as_expected(what: &str, cost: f64, expected: f64) {
    println!("{cost:.1} statements {what}");
    let is_expected = TOLERANCE.contains(&(cost / expected));
    assert!(is_expected, "{cost:.1} statements {what}, and {expected} were expected");
}

/// Each partition is taken into custody once. Here and below, each ping ends in an entry of `done`.
async fn warm_up<T: Clone + Debug>(asker: &Sqlite, done: &Log<T>) {
    ask(asker, (0..100).map(|n| ping(&format!("k{n}"), n))).await;
    done.until(|all| all.len() >= 100).await;
}

/// The statements for a ping that comes alone. `statements` counts those run since it was last called.
async fn measure_alone<T: Clone + Debug>(asker: &Sqlite, done: &Log<T>, statements: impl Fn() -> f64) -> f64 {
    statements();
    for n in 0..40 {
        let before = done.all().len();
        ask(asker, [ping(&format!("k{n}"), n)]).await;
        done.until(|all| all.len() > before).await;
    }
    statements() / 40.0
}

/// The statements and the allocations for each of many pings that come together.
async fn measure_together<T: Clone + Debug>(asker: &Sqlite, done: &Log<T>, statements: impl Fn() -> f64) -> (f64, f64) {
    let before = done.all().len();
    statements();
    let since = Region::new(ALLOCATOR);
    ask(asker, (0..2_000).map(|n| ping(&format!("k{}", n % 100), n))).await;
    done.until(|all| all.len() >= before + 2_000).await;
    let allocations = (since.change().allocations + since.change().reallocations) as f64 / 2_000.0;
    (statements() / 2_000.0, allocations)
}

fn allocated_as_expected(cost: f64, expected: f64) {
    assert!(ALLOCATED_TOLERANCE.contains(&(cost / expected)), "{cost:.0} allocations, and {expected} were expected");
}

#[tokio::test]
async fn a_message_costs_as_many_statements_as_before() {
    let _alone = COUNTING.lock().await;
    let statements = Statements::listen();
    let (a, b) = (Sqlite::fresh("asker").await.unwrap(), Sqlite::fresh("answerer").await.unwrap());
    let (log, asked, heard) = (log().await, Log::default(), Log::default());
    let asker = Service::new("asker", a.clone(), log.clone()).emits::<Ping>();
    let runtime = Runtime::new()
        .with(asker.on(with(heard.clone(), hear)))
        .with(Service::new("answerer", b, log).on(with(asked.clone(), answer)));
    let running = start_with(QUIET, runtime).await;
    warm_up(&a, &heard).await;
    let alone = measure_alone(&a, &heard, || statements.take_count()).await;
    let (together, allocations) = measure_together(&a, &heard, || statements.take_count()).await;
    running.stop().await;
    as_expected("for a question and its answer", alone, ALONE);
    as_expected("for each of many questions and its answer", together, TOGETHER);
    allocated_as_expected(allocations, ALLOCATED_TOGETHER);
}

/// A PostgreSQL server that counts its statements.
struct CountingServer(servers::Postgres);

impl CountingServer {
    fn start() -> Option<Self> {
        let server = servers::Postgres::builder().setting("shared_preload_libraries", "pg_stat_statements");
        let server = server.start_or_skip()?;
        server.psql("postgres", "CREATE EXTENSION pg_stat_statements").unwrap();
        Some(Self(server))
    }

    fn take_count(&self) -> f64 {
        let take_count = "SELECT sum(calls) FROM pg_stat_statements; SELECT pg_stat_statements_reset()";
        self.0.psql("postgres", take_count).unwrap().lines().next().unwrap().parse().unwrap()
    }
}

async fn credit(ping: Ping, tx: &mut postgres::Tx, handled: &Log<Ping>) -> Outcome<Pong> {
    let credit = "UPDATE account SET balance = balance + 1 WHERE name = $1";
    sqlx::query(credit).bind(&ping.key).execute(&mut **tx).await?;
    handled.add(ping.clone());
    Ok(Pong { key: ping.key, n: ping.n })
}

#[tokio::test]
async fn a_message_costs_postgresql_as_many_statements_as_before() {
    let _alone = COUNTING.lock().await;
    let Some(server) = CountingServer::start() else { return };
    let store = postgres::Postgres::connect(&server.0.create_database("bank").unwrap()).await.unwrap();
    store.migrate().await.unwrap();
    store.execute("CREATE TABLE account (name text PRIMARY KEY, balance int NOT NULL)").await;
    // as where the relay is in this process: nobody else is notified
    store.take_lease("outbox", ProcessId(Uuid::now_v7()), HOUR).await.unwrap();
    let outbox = Outbox::new("edge", store.clone());
    let open = async |n: i64| {
        let mut tx = outbox.begin().await.unwrap();
        sqlx::query("INSERT INTO account VALUES ($1, 0)").bind(format!("k{n}")).execute(&mut *tx).await.unwrap();
        tx.publish(ping("k", n)).await.unwrap();
        tx.commit().await.unwrap();
    };
    open(0).await;
    server.take_count();
    for n in 1..=100 {
        open(n).await;
    }
    let published = server.take_count() / 100.0;

    let (log, asker, handled) = (log().await, Sqlite::fresh("asker").await.unwrap(), Log::default());
    let runtime = Runtime::new()
        .with(Service::new("asker", asker.clone(), log.clone()).emits::<Ping>())
        .with(Service::new("bank", store.clone(), log).without_relay().on(with(handled.clone(), credit)));
    let running = start_with(QUIET, runtime).await;
    warm_up(&asker, &handled).await;
    let (in_a_row, after_a_pause) = count_single_messages(&server, &asker, store.pool()).await;
    let (together, allocations) = measure_together(&asker, &handled, || server.take_count()).await;
    running.stop().await;
    as_expected("to publish an event", published, PUBLISHED);
    assert_eq!((in_a_row, after_a_pause), (HANDLED, HANDLED_AFTER_A_PAUSE), "statements to handle a message");
    as_expected("to handle each of many messages", together, HANDLED_TOGETHER);
    allocated_as_expected(allocations, ALLOCATED_HANDLED);
}

/// The statements for a message that follows another, and for one whose connection comes from the pool and returns to it.
async fn count_single_messages(server: &CountingServer, asker: &Sqlite, pool: &PgPool) -> (i64, i64) {
    // the probe for failovers and the replanning follow the clock, not the messages
    const COUNT: &str = "SELECT coalesce(sum(calls), 0)::int8 FROM pg_stat_statements
                          WHERE query !~ 'pg_postmaster_start_time|^DISCARD PLANS'";
    let setup = "SET pg_stat_statements.track = none; CREATE EXTENSION pg_stat_statements";
    let options = PgPoolOptions::new().max_connections(1).idle_timeout(None).max_lifetime(None);
    let observer = options.connect(&server.0.url("bank")).await.unwrap();
    observer.execute(setup).await.unwrap();
    let number = async |query: &'static str| sqlx::query_scalar::<_, i64>(query).fetch_one(&observer).await.unwrap();
    let handle = async |n: i64| {
        observer.execute("SELECT pg_stat_statements_reset()").await.unwrap();
        ask(asker, [ping("single", n)]).await;
        let replies = async || number("SELECT count(*) FROM malote.outbox WHERE key = 'single'").await;
        wait_until("the handler has committed", replies, |replies| *replies > n).await;
    };
    let until_returned = async || {
        let lent = async || i64::from(pool.size()) - pool.num_idle() as i64;
        wait_until("all connections are in the pool", lent, |lent| *lent == 0).await;
    };

    let mut counts = Vec::new();
    for n in 0..21 {
        handle(n).await;
        counts.push(number(COUNT).await);
    }
    counts.sort_unstable();
    until_returned().await;
    handle(21).await;
    until_returned().await;
    (counts[counts.len() / 2], number(COUNT).await)
}

async fn handle_command(Ping { key, n, .. }: Ping, _: &mut postgres::Tx, handled: &Log<()>) -> Outcome<Answer<Ping>> {
    handled.add(());
    Ok(Ok(Pong { key, n }))
}

#[tokio::test]
async fn steps_of_many_sagas_share_their_statements() {
    let _alone = COUNTING.lock().await;
    let Some(server) = CountingServer::start() else { return };
    let store = postgres::Postgres::connect(&server.0.create_database("shop").unwrap()).await.unwrap();
    store.migrate().await.unwrap();
    let ask = |name| step(name, |n: &i64| ping(&format!("k{n}"), *n)).within(HOUR).nothing_to_undo();
    let sagas = Sagas::new("shop", store.clone()).define(Saga::named("two", 1).step(ask("one")).step(ask("two")));
    let mut tx = Outbox::new("shop", store.clone()).begin().await.unwrap();
    for n in 0..200_i64 {
        sagas.start(&mut tx, "two", Uuid::now_v7(), &n).await.unwrap();
    }
    tx.commit().await.unwrap();
    server.take_count();
    let handled = Log::default();
    let shop =
        Service::new("shop", store.clone(), log().await).sagas(sagas).command(with(handled.clone(), handle_command));
    let running = serve(shop).await;
    handled.until(|all| all.len() >= 400).await;
    store.until_count("SELECT count(*) FROM malote.saga WHERE status = 'completed'", 200).await;
    running.stop().await;
    // how many messages share a transaction depends on the machine; how many statements it has does not
    let calls = |of: &str| {
        let calls = format!("SELECT sum(calls) FROM pg_stat_statements WHERE query ~ '{of}'");
        server.0.psql("postgres", &calls).unwrap().trim().parse::<f64>().unwrap()
    };
    let of_sagas = calls(
        r"NO KEY UPDATE OF s|INTO .malote.\.(saga_log|operation|scheduled)|AS (wanted|cancelled)|xact_lock.*unnest",
    );
    let each = of_sagas / calls(r"FROM .malote.\.admit_batch");
    assert!((2.0..=SAGAS).contains(&each), "{each:.1} statements about sagas in each transaction");
}

/// `runtime/idle.rs` counts the statements.
#[tokio::test]
async fn ten_times_as_many_waiting_sagas_add_no_memory_and_few_idle_reads() {
    const POLLS: &str = "SELECT coalesce(sum(calls), 0)::int8 FROM pg_stat_statements WHERE query ~ 'AS open_acts'";
    const PAGES: &str = "SELECT sum((shared_blks_hit + shared_blks_read) / calls)::int8 FROM pg_stat_statements
                          WHERE calls > 0 AND query ~ 'saga|scheduled'";
    let _alone = COUNTING.lock().await;
    let Some(server) = CountingServer::start() else { return };
    let store = postgres::Postgres::connect(&server.0.url("postgres")).await.unwrap();
    store.migrate().await.unwrap();
    let saga = Saga::named("order", 1).step(malote::saga::wait_for::<String, Ping>("approval", HOUR));
    let (sagas, log, mut costs) = (Sagas::new("shop", store.clone()).define(saga), log().await, Vec::new());
    for (added, total) in [("10000", 10_000), ("90000", 100_000)] {
        store.execute(&include_str!("common/waiting_sagas.sql").replace("{count}", added)).await;
        store.execute("VACUUM ANALYZE malote.saga, malote.scheduled").await;
        server.take_count();
        let memory = Region::new(ALLOCATOR);
        let timing = Timing { observer_poll: std::time::Duration::from_millis(1), ..Timing::QUICK };
        let running = serve_with(timing, Service::new("shop", store.clone(), log.clone()).sagas(sagas.clone())).await;
        wait_until("the observer has polled", async || store.count(POLLS).await, |polls| *polls >= 40).await;
        let change = memory.change();
        costs.push((store.count(PAGES).await, change.bytes_allocated.saturating_sub(change.bytes_deallocated)));
        running.stop().await;
        for _ in 0..2 {
            let status = malote_core::internal::Polls::overview(&store, 1).await.unwrap().status;
            assert_eq!((status.sagas[0].count, status.scheduled), (total, total));
        }
    }
    println!("pages per poll and bytes in use, with 10,000 and 100,000 sagas: {costs:?}");
    let [(few_pages, few_bytes), (pages, bytes)] = costs[..] else { unreachable!() };
    // their IDs alone would take more
    assert!(pages < 3 * few_pages && bytes < few_bytes + 1_000_000, "{costs:?}");
}
