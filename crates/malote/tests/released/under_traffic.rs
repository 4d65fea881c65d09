//! The upgrade from each release ends while that release's requests publish, start sagas and store responses, and none fails.

use crate::release::*;
use malote::postgres::Postgres;
use malote_testkit::wait::{STALL_LIMIT, wait_until};
use sqlx::{AssertSqlSafe, Connection, Executor, PgConnection};
use std::sync::{
    Arc,
    atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed},
};
use tokio::task::JoinSet;

const CLIENTS: usize = 6;
/// Makes the clients' transactions overlap, so that no table is ever idle.
const WORK: &str = "SELECT pg_sleep(0.01 + random() / 50)";

/// The order in which a request's transaction locks its tables.
#[derive(Clone, Copy)]
enum Order {
    /// As `begin_request()` does.
    RequestFirst,
    /// As the Rust edge does, which claims the request in an earlier transaction.
    RequestLast,
}

#[derive(Clone, Copy)]
enum Upgrade {
    Migrator,
    /// As a migration tool applies it.
    ScriptInOneTransaction,
}

/// The statements of one request, with `KEY` for its key. They are those of the release, which has one of each pair of names.
fn request(release: Release, order: Order) -> Vec<String> {
    let (statements, steps) = (release.text("postgres-statements.sql"), release.text("postgres-steps.tsv"));
    let fill = |names: [&str; 2], arguments: &str| {
        let (_, rest) = names.iter().find_map(|name| statements.split_once(&format!("-- {name}\n"))).unwrap();
        let arguments = Vec::from_iter(arguments.split('\t'));
        let statement = rest.lines().next().unwrap().to_owned();
        arguments.iter().enumerate().rfold(statement, |sql, (n, value)| sql.replace(&format!("${}", n + 1), value))
    };
    let step = |names: [&str; 2]| {
        let step = steps.lines().find(|step| names.contains(&step.split('\t').next().unwrap())).unwrap();
        let arguments = step.splitn(4, '\t').last().unwrap();
        fill(names, &arguments.replace("md5('s')", "md5('KEY')").replace("md5('1')", "md5('KEY')"))
    };
    let claim = fill(["claim_request", "claim"], "'KEY'::bytea\t''\t'traffic'\t'KEY'\t''\tmd5('KEY')::uuid\t6e7");
    let respond = fill(["store_response", "finish"], "'KEY'::bytea\tmd5('KEY')::uuid\t201\t'[]'\t''");
    let (start, publish) = (step(["insert_saga"; 2]), step(["append_outbox", "append"]));
    let [begin, work, commit] = ["BEGIN DEFERRABLE", WORK, "COMMIT"].map(str::to_owned);
    match order {
        Order::RequestFirst => vec![begin, claim, work, start, publish, respond, commit],
        Order::RequestLast => vec![claim, begin, publish, start, work, respond, commit],
    }
}

#[derive(Default)]
struct Traffic {
    answered: AtomicUsize,
    is_over: AtomicBool,
}

async fn send_requests(url: String, client: usize, statements: Vec<String>, traffic: Arc<Traffic>) {
    let mut connection = PgConnection::connect(&url).await.unwrap();
    for n in (0..).take_while(|_| !traffic.is_over.load(Relaxed)) {
        for statement in &statements {
            connection.execute(AssertSqlSafe(statement.replace("KEY", &format!("{client}-{n}")))).await.unwrap();
        }
        traffic.answered.fetch_add(1, Relaxed);
    }
}

async fn upgrades(release: Release, order: Order, upgrade: Upgrade) {
    let Some(url) = release.postgres_database().await else { return };
    let store = Postgres::connect(&url).await.unwrap();
    let counts = "SELECT ARRAY[(SELECT count(*) FROM malote.saga), (SELECT count(*) FROM malote.outbox),
                               (SELECT count(*) FROM malote.idempotency WHERE status IS NOT NULL)]";
    let rows = async || sqlx::query_scalar::<_, Vec<i64>>(counts).fetch_one(store.pool()).await.unwrap();
    let before = rows().await;

    let (traffic, statements) = (Arc::new(Traffic::default()), request(release, order));
    let clients = (0..CLIENTS).map(|client| send_requests(url.clone(), client, statements.clone(), traffic.clone()));
    let clients = JoinSet::from_iter(clients);
    let further_requests = async || {
        let enough = traffic.answered.load(Relaxed) + 2 * CLIENTS;
        wait_until("requests are answered", async || traffic.answered.load(Relaxed), |count| *count >= enough).await;
    };
    further_requests().await;
    let upgraded = async {
        match upgrade {
            Upgrade::Migrator => drop(store.migrate().await.unwrap()),
            Upgrade::ScriptInOneTransaction => {
                let script = Postgres::migration_sql("malote", 0).unwrap();
                store.pool().execute(AssertSqlSafe(script)).await.unwrap();
            }
        }
    };
    tokio::time::timeout(STALL_LIMIT, upgraded).await.expect("the upgrade ends");
    further_requests().await;
    traffic.is_over.store(true, Relaxed);
    clients.join_all().await;

    assert_eq!(store.migrate().await.unwrap(), 0);
    let answered = traffic.answered.load(Relaxed) as i64;
    assert_eq!(rows().await, Vec::from_iter(before.iter().map(|rows| rows + answered)));
}

macro_rules! tests {
    ($($name:ident: $release:ident,)+) => {$(
        mod $name {
            use super::*;

            #[tokio::test(flavor = "multi_thread")]
            async fn the_migrator_gets_its_locks() {
                upgrades($release, Order::RequestFirst, Upgrade::Migrator).await;
                upgrades($release, Order::RequestLast, Upgrade::Migrator).await;
            }

            #[tokio::test(flavor = "multi_thread")]
            async fn the_script_aborts_no_request() {
                upgrades($release, Order::RequestFirst, Upgrade::ScriptInOneTransaction).await;
                upgrades($release, Order::RequestLast, Upgrade::ScriptInOneTransaction).await;
            }
        }
    )+};
}

tests! {
    from_0_1_0: V0_1_0,
    from_0_2_0: V0_2_0,
    from_0_3_0: V0_3_0,
    from_0_4_0: V0_4_0,
    from_0_5_0: V0_5_0,
}
