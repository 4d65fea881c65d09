//! Events that each change an account and cause the next one, beside the fastest SQL that a person would write for it: five
//! hundred at a time, each kind of change in one statement.

use crate::{
    Fallible,
    fixtures::{BenchStore, Ping, Pong, by_writers, fill, log, ping, start},
    rounds::{self, Row, Unit},
};
use malote::{
    Outbox, Outcome, Runtime, Service, Transport,
    postgres::{Postgres, Tx},
    sqlite::Sqlite,
};
use malote_testkit::servers;
use std::{
    path::Path,
    sync::Arc,
    time::{Duration, Instant},
};
use uuid::Uuid;

const EVENTS: i64 = 50_000;
const ACCOUNTS: i64 = 1_000;
const EACH: i64 = 500;

/// The last position that is taken.
const LAST: &str = "SELECT coalesce(max(seq), 0) FROM malote.outbox";

/// Ids that are known are left out, as the inbox does.
const BY_HAND: &str = "
    WITH came AS (SELECT * FROM unnest($1::uuid[], $2::text[]) AS came (id, account)),
         new AS (INSERT INTO known SELECT id FROM came ON CONFLICT DO NOTHING RETURNING id),
         of_each AS (SELECT account, count(*) AS events FROM came JOIN new USING (id) GROUP BY account),
         changed AS (UPDATE account SET balance = balance + events FROM of_each WHERE name = of_each.account)
    INSERT INTO said (id, account, payload)
    SELECT gen_random_uuid(), account, jsonb_build_object('key', account, 'n', 1) FROM came JOIN new USING (id)";

async fn credit(ping: Ping, tx: &mut Tx) -> Outcome<Pong> {
    sqlx::query("UPDATE account SET balance = balance + 1 WHERE name = $1").bind(&ping.key).execute(&mut **tx).await?;
    Ok(Pong { key: ping.key, n: ping.n })
}

/// The same for all that have gathered.
async fn credit_all(pings: &[Ping], tx: &mut Tx) -> Outcome<Vec<Pong>> {
    let accounts: Vec<&str> = pings.iter().map(|ping| &*ping.key).collect();
    let credit = "UPDATE account SET balance = balance + events
                    FROM (SELECT name, count(*) AS events FROM unnest($1::text[]) AS came (name) GROUP BY name) AS each
                   WHERE account.name = each.name";
    sqlx::query(credit).bind(accounts).execute(&mut **tx).await?;
    Ok(pings.iter().map(|ping| Pong { key: ping.key.clone(), n: ping.n }).collect())
}

/// Who changes the accounts.
#[derive(Clone, Copy)]
enum By {
    Handler,
    BatchHandler,
    Hand,
    /// The handler's statement with no inbox and no event: what no consumer can beat.
    Statement,
}

async fn run(server: &servers::Postgres, files: &Path, by: By) -> Fallible<Duration> {
    let store = Postgres::fresh(server.at(), "bank").await?;
    let create = "CREATE TABLE account (name text PRIMARY KEY, balance bigint NOT NULL) WITH (fillfactor = 50)";
    store.execute(create).await?;
    let fill = format!("INSERT INTO account SELECT 'k' || n, 0 FROM generate_series(0, {ACCOUNTS} - 1) AS n");
    store.execute(&fill).await?;
    let bank = |log| Service::new("bank", store.clone(), log).without_relay();
    match by {
        By::Handler => by_service(&store, files, |log| bank(log).on(credit)).await,
        By::BatchHandler => by_service(&store, files, |log| bank(log).on_batch(credit_all)).await,
        By::Hand => by_hand(store).await,
        By::Statement => by_statement(store).await,
    }
}

async fn by_service(
    store: &Postgres,
    files: &Path,
    bank: impl Fn(Arc<dyn Transport>) -> Service<Postgres>,
) -> Fallible<Duration> {
    let folder = tempfile::tempdir()?;
    let (log, maker) = (log(folder.path()).await?, Sqlite::fresh(files, "maker").await?);
    fill(&log, &maker, (0..EVENTS).map(|n| ping(n % ACCOUNTS, n))).await?;
    let running = start(Runtime::new().with(bank(log)));
    let first = store.until(LAST, 1).await?;
    // to count them all again and again would take the time that is measured
    store.until(LAST, EVENTS).await?;
    let last = store.until("SELECT count(*) FROM malote.outbox", EVENTS).await?;
    running.stop().await?;
    Ok(last - first)
}

async fn by_hand(store: Postgres) -> Fallible<Duration> {
    store.execute("CREATE TABLE known (id uuid PRIMARY KEY)").await?;
    store.execute("CREATE TABLE said (id uuid PRIMARY KEY, account text NOT NULL, payload jsonb NOT NULL)").await?;
    let began = Instant::now();
    for first in (0..EVENTS).step_by(EACH as usize) {
        let ids: Vec<Uuid> = (0..EACH).map(|_| Uuid::now_v7()).collect();
        let accounts: Vec<String> = (first..first + EACH).map(|n| format!("k{}", n % ACCOUNTS)).collect();
        sqlx::query(BY_HAND).bind(ids).bind(accounts).execute(store.pool()).await?;
    }
    Ok(began.elapsed())
}

/// In as many transactions at once as a consumer has, each with accounts of its own.
async fn by_statement(store: Postgres) -> Fallible<Duration> {
    const AT_ONCE: i64 = 4;
    const SHARE: i64 = EACH / AT_ONCE;
    let (outbox, began) = (Outbox::new("bank", store), Instant::now());
    let transaction = move |nth: i64| {
        let outbox = outbox.clone();
        async move {
            let mut tx = outbox.begin().await?;
            for n in nth * SHARE..(nth + 1) * SHARE {
                credit(ping(n % ACCOUNTS, n), &mut tx).await.map_err(|failure| failure.to_string())?;
            }
            Ok(tx.commit().await?)
        }
    };
    by_writers(AT_ONCE, EVENTS / SHARE, transaction).await?;
    Ok(began.elapsed())
}

pub async fn measure(server: &servers::Postgres, files: &Path) -> Fallible<Vec<Row>> {
    let mut rows = Vec::new();
    for (by, what) in [
        (By::Handler, "a handler that changes an account and emits an event"),
        (By::Statement, "that handler's statement alone, with no inbox and no event"),
        (By::BatchHandler, "a batch handler that changes an account and emits an event"),
    ] {
        let samples =
            rounds::alternate(async |malote| run(server, files, if malote { by } else { By::Hand }).await).await?;
        let row = Row::of_times(format!("PostgreSQL: {what}, against hand-written set-based SQL"), &samples);
        rows.push(if matches!(by, By::Statement) { row } else { row.headline(Unit::PerSecond(EVENTS)) });
    }
    Ok(rows)
}
