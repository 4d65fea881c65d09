//! What the tests share.

use chrono::NaiveDate;
use malote_core::{
    Admission, Lease, LeaseOutcome, ProcessId, Read, Row, SaveOutcome, Store,
    relay::{Cursor, CursorTracker, Observation, Ranges, Window},
};
use malote_postgres::{Builder, Postgres, Tx};
use malote_testkit::{
    servers,
    wait::{STALL_LIMIT, wait_until},
};
use serde::{Deserialize, Serialize};
use sqlx::{AssertSqlSafe, Executor, FromRow, postgres::PgRow};
use std::time::Duration;
use tokio::task::JoinHandle;
use uuid::Uuid;

pub use malote_testkit::conformance::store::sealer;

pub const LEASE: Duration = Duration::from_secs(3600);

/// A migrated store on a database of its own.
pub async fn open() -> Option<Postgres> {
    let migrate = async |url| migrated(Postgres::builder(url)).await.pool().close().await;
    let url = servers::migrated_database("store", migrate).await?;
    Some(Postgres::builder(url).connections(24).acquire_timeout(STALL_LIMIT).connect().await.unwrap())
}

pub async fn open_with(configure: impl FnOnce(Builder) -> Builder) -> Option<Postgres> {
    let url = servers::fresh_database("store")?;
    Some(migrated(configure(Postgres::builder(url))).await)
}

/// A migrated store on a server of its own, where no other test's transaction keeps gaps open or old rows alive.
pub async fn open_alone() -> Option<(servers::Postgres, Postgres)> {
    open_alone_with(|builder| builder.connections(24)).await
}

pub async fn open_alone_with(configure: impl FnOnce(Builder) -> Builder) -> Option<(servers::Postgres, Postgres)> {
    // an automatic ANALYZE has a transaction id, too
    let server = servers::Postgres::builder().setting("autovacuum", "off").start_or_skip()?;
    let store = migrated(configure(Postgres::builder(server.url("postgres")))).await;
    Some((server, store))
}

pub async fn migrated(builder: Builder) -> Postgres {
    let store = builder.acquire_timeout(STALL_LIMIT).connect().await.unwrap();
    store.migrate().await.unwrap();
    store
}

pub async fn execute(store: &Postgres, sql: &str) {
    store.pool().execute(AssertSqlSafe(sql.to_owned())).await.unwrap();
}

/// The value of a query that returns one.
pub async fn scalar<T: Send + Unpin>(store: &Postgres, sql: &str) -> T
where
    (T,): for<'r> FromRow<'r, PgRow>,
{
    sqlx::query_scalar(AssertSqlSafe(sql.to_owned())).fetch_one(store.pool()).await.unwrap()
}

/// An open transaction that has published one event.
pub async fn publishing(store: &Postgres, key: &str, version: i64) -> Tx {
    let mut tx = store.begin(sealer()).await.unwrap();
    tx.publish(changed(key, version)).await.unwrap();
    tx
}

pub async fn publish(store: &Postgres, key: &str, version: i64) {
    publishing(store, key, version).await.commit().await.unwrap();
}

/// The first thousand rows of the outbox.
pub async fn outbox(store: &Postgres) -> Vec<Row> {
    store.read(&Window { high: 0, gaps: Ranges::new(), limit: 1_000 }).await.unwrap().rows
}

/// The inbox row of a new event.
pub fn admission(day: NaiveDate) -> Admission {
    Admission { event_id: Uuid::now_v7(), day }
}

/// Runs `work` in a task of its own.
pub fn spawn<F>(store: &Postgres, work: impl FnOnce(Postgres) -> F) -> JoinHandle<F::Output>
where
    F: Future<Output: Send> + Send + 'static,
{
    tokio::spawn(work(store.clone()))
}

/// How many sessions of this database wait for a lock.
pub async fn lock_waiters(store: &Postgres) -> i64 {
    let count = "SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND datname = current_database()";
    scalar(store, count).await
}

/// Waits until so many sessions of this database wait for a lock, or `is_over` says that none will.
pub async fn until_lock_waiters(store: &Postgres, sessions: i64, is_over: impl Fn() -> bool) {
    wait_until("sessions wait for a lock", || lock_waiters(store), |waiters| *waiters >= sessions || is_over()).await;
}

/// Counts the advisory locks of this database.
pub const ADVISORY_LOCKS: &str = "SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' \
    AND database = (SELECT oid FROM pg_database WHERE datname = current_database())";

/// Waits until so many sessions of this database wait for an advisory lock.
pub async fn until_blocked(store: &Postgres, sessions: i64) {
    let waiting = format!("{ADVISORY_LOCKS} AND NOT granted");
    wait_until("sessions wait for an advisory lock", || scalar::<i64>(store, &waiting), |n| *n >= sessions).await;
}

/// From here on the database's clock stands still, until it is moved: its beginning is an hour ago.
pub async fn stop_clock(store: &Postgres) {
    let stand = "CREATE TABLE standing (at timestamptz NOT NULL); \
                 INSERT INTO standing VALUES (clock_timestamp() - interval '1 hour'); \
                 CREATE OR REPLACE FUNCTION malote.clock() RETURNS timestamptz LANGUAGE sql VOLATILE PARALLEL SAFE \
                 AS 'SELECT at FROM public.standing'";
    execute(store, stand).await;
}

pub async fn pass(store: &Postgres, time: Duration) {
    let move_on = "UPDATE standing SET at = at + $1 * interval '1 second'";
    sqlx::query(move_on).bind(time.as_secs_f64()).execute(store.pool()).await.unwrap();
}

/// An aggregate's change; the version is the aggregate's own.
#[derive(Serialize, Deserialize)]
pub struct Changed {
    pub aggregate: String,
    pub version: i64,
}

malote_core::event!(Changed = "aggregate.changed.v1"; key = |event| event.aggregate);

pub fn changed(aggregate: impl Into<String>, version: i64) -> Changed {
    Changed { aggregate: aggregate.into(), version }
}

/// What a relay has sent.
#[derive(Clone, Debug)]
pub struct Sent {
    pub seq: i64,
    pub id: Uuid,
    pub key: String,
    pub version: i64,
}

/// A minimal relay: a cursor tracker and a lease. What it reads counts as sent at once.
pub struct Relay {
    pub store: Postgres,
    pub plan: CursorTracker,
    pub lease: Lease,
    pub lasts: Duration,
    pub sent: Vec<Sent>,
}

impl Relay {
    pub async fn start(store: &Postgres) -> Self {
        Self::take_up(store, LEASE, Vec::new()).await
    }

    /// Takes the lease, which has to be free, and goes on where the cursor stands.
    pub async fn take_up(store: &Postgres, lasts: Duration, sent: Vec<Sent>) -> Self {
        let taken = store.take_lease("relay", ProcessId(Uuid::now_v7()), lasts).await.unwrap();
        let LeaseOutcome::Mine { lease, cursor, .. } = taken else { panic!("{taken:?}") };
        Self { store: store.clone(), plan: CursorTracker::resume(cursor), lease, lasts, sent }
    }

    /// Reads once, and returns the positions found, sorted. They are still to be settled.
    pub async fn read(&mut self, limit: usize) -> Vec<i64> {
        let window = self.plan.window(limit);
        let Read { ended_below, rows, .. } = self.store.read(&window).await.unwrap();
        let mut positions: Vec<i64> = rows.iter().map(|row| row.seq).collect();
        self.plan.observe(&Observation { ended_below, positions: &positions, window: &window });
        for row in rows {
            let envelope = row.envelope.unwrap();
            let version = envelope.open::<Changed>().map_or(0, |changed| changed.version);
            self.sent.push(Sent { seq: row.seq, id: envelope.id, key: envelope.key, version });
        }
        positions.sort_unstable();
        positions
    }

    /// Reads and settles all that it shows.
    pub async fn step(&mut self) -> usize {
        let positions = self.read(1_000).await;
        self.plan.settle(&positions);
        positions.len()
    }

    /// Stores the cursor, which bounds the gaps that were seen.
    pub async fn save(&mut self) -> Cursor {
        let ticket = self.plan.ask_bound();
        let cursor = self.plan.cursor();
        match self.store.save(&self.lease, &cursor, self.lasts).await.unwrap() {
            SaveOutcome::Kept { bound } => self.plan.bound(ticket, bound),
            SaveOutcome::Fenced => panic!("fenced"),
        }
        cursor
    }

    /// Asks for bounds and reads several times. Gaps of running transactions have to stay open.
    pub async fn try_to_close_gaps(&mut self) {
        for _ in 0..5 {
            self.save().await;
            self.step().await;
        }
    }

    /// Sends what there is and closes what can be closed, until no gap is left.
    pub async fn drain(&mut self) {
        let send = async || {
            while self.step().await > 0 {
                self.save().await;
            }
            if !self.plan.gaps().is_empty() {
                self.save().await;
            }
            self.plan.gaps().clone()
        };
        wait_until("no gap is open", send, Ranges::is_empty).await;
    }

    pub fn keys(&self) -> Vec<&str> {
        self.sent.iter().map(|sent| sent.key.as_str()).collect()
    }
}
