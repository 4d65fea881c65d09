//! A relay that freezes loses its lease. When it wakes it changes nothing, and what it still sends has no effect.
//!
//! Two processes of the payment service; the embedded log is kept locked while the leader hands rows over, so that
//! they are in its producer's queue when it is frozen.

use crate::support::{Storage, eventually};
use malote::{Outbox, Outcome, Runtime, Service, ServiceStore, Transaction, inspect::Inspect, postgres, sqlite};
use malote_testkit::fleet::Fleet;
use serde::{Deserialize, Serialize};
use sqlx::{AssertSqlSafe, Connection, SqliteConnection};
use std::{ops::Range, path::Path, sync::Arc, time::Duration};
use tokio::sync::oneshot;

/// Long enough for a busy machine to renew it in time.
const LEASE: Duration = Duration::from_secs(2);
/// Which process it is.
const FROZEN: usize = 0;
const LEADS: &str = "this process now publishes the outbox";
/// Rows that are written at a time.
const ROWS: i64 = 40;

/// One step of several that belong to a key.
#[derive(Serialize, Deserialize)]
struct Step {
    key: String,
    n: i64,
}
malote::event!(Step = "step.v1"; key = |event| event.key);

/// Writes steps of four keys in one transaction; with an unreadable row behind them, if wanted.
async fn write<S: ServiceStore>(store: &S, steps: Range<i64>, unreadable: bool) {
    let mut tx = Outbox::new("payment", store.clone()).begin().await.unwrap();
    let mut seal = |n: i64| {
        let step = Step { key: format!("k{}", n % 4), n };
        tx.sealer().seal(malote::Message::of(&step).unwrap()).unwrap()
    };
    let mut rows: Vec<_> = steps.map(&mut seal).collect();
    if unreadable {
        rows.push(malote::Envelope { topic: "no topic!".into(), ..seal(-1) });
    }
    tx.append(rows).await.unwrap();
    tx.commit().await.unwrap();
}

/// The relay's row, all but the time at which its lease ends.
#[derive(Clone, Debug, PartialEq)]
struct Cursor {
    leader: Option<uuid::Uuid>,
    epoch: i64,
    high: i64,
    gaps: u64,
}

async fn cursor<S: ServiceStore>(store: &S) -> Cursor {
    let relay = Inspect::status(store).await.unwrap().relays.remove(0);
    Cursor { leader: relay.incarnation, epoch: relay.epoch, high: relay.high, gaps: relay.gaps }
}

/// A service that writes down, in its own database, what took effect.
struct Listener(sqlite::Sqlite);

async fn take(step: Step, tx: &mut sqlite::Tx) -> Outcome {
    sqlx::query("INSERT INTO steps (key, n) VALUES ($1, $2)").bind(step.key).bind(step.n).execute(&mut **tx).await?;
    Ok(())
}

impl Listener {
    async fn open(folder: &Path) -> Self {
        let store = sqlite::Sqlite::open(folder.join("listener.db").to_str().unwrap()).await.unwrap();
        store.migrate().await.unwrap();
        let mut tx = Outbox::new("listener", store.clone()).begin().await.unwrap();
        let steps = "CREATE TABLE steps (id INTEGER PRIMARY KEY AUTOINCREMENT, key TEXT, n INTEGER)";
        sqlx::query(steps).execute(&mut *tx).await.unwrap();
        tx.commit().await.unwrap();
        Self(store)
    }

    async fn effects(&self) -> Vec<(String, i64)> {
        sqlx::query_as("SELECT key, n FROM steps ORDER BY id").fetch_all(self.0.pool()).await.unwrap()
    }

    async fn until_effects(&self, count: i64) {
        eventually("what was written takes effect", async || self.effects().await.len() as i64 >= count).await;
    }
}

async fn number(file: &Path, query: &str) -> i64 {
    let mut log = SqliteConnection::connect(&format!("sqlite://{}", file.display())).await.unwrap();
    sqlx::query_scalar(AssertSqlSafe(query.to_owned())).fetch_one(&mut log).await.unwrap()
}

const RECORDS: &str =
    "SELECT count(*) FROM record r JOIN partition p ON p.id = r.at >> 40 JOIN topic t ON t.id = p.topic
                        WHERE t.name = 'step.v1'";
const UNHANDLED: &str =
    "SELECT coalesce(sum(p.next - a.next), 0) FROM assignment a JOIN partition p ON p.id = a.partition
                           JOIN consumer_group g ON g.id = a.consumer_group WHERE g.name = 'listener'";

async fn a_frozen_relay<S: ServiceStore>(storage: &Storage, open: impl AsyncFnOnce(String) -> S) {
    let (folder, lease) = (storage.folder(), LEASE.as_millis().to_string());
    let mut fleet = Fleet::new(folder);
    for (at, name) in ["frozen", "other"].into_iter().enumerate() {
        fleet.add(
            name,
            "/ready",
            storage.launcher(env!("CARGO_BIN_EXE_payments"), "payment", &[("MALOTE_LEASE_MS", &lease)]),
        );
        fleet.ready(at).await;
    }
    let stderr = || std::fs::read_to_string(folder.join("frozen.log")).unwrap_or_default();
    assert_eq!(stderr().matches(LEADS).count(), 1, "the first one leads:\n{}", stderr());
    let (store, log) = (open(storage.location("payment")).await, folder.join("log.db"));

    let listener = Listener::open(folder).await;
    let transport = Arc::new(sqlite::Embedded::open(log.to_str().unwrap()).await.unwrap());
    let runtime = Runtime::new().with(Service::new("listener", listener.0.clone(), transport).on(take));
    let health = runtime.health();
    let (stop, stopped) = oneshot::channel::<()>();
    let running = tokio::spawn(runtime.run_until(stopped));
    health.ready().await;
    write(&store, 0..ROWS, false).await;
    listener.until_effects(ROWS).await;
    let before = cursor(&store).await;

    // nobody can write to the log: what is handed over stays with the producer. The row behind it is dealt with
    // all the same, which shows in the cursor
    let mut lock = SqliteConnection::connect(&format!("sqlite://{}", log.display())).await.unwrap();
    sqlx::query("BEGIN IMMEDIATE").execute(&mut lock).await.unwrap();
    write(&store, ROWS..2 * ROWS, true).await;
    let handed_over = async || {
        let cursor = cursor(&store).await;
        (cursor.high, cursor.gaps) == (2 * ROWS + 1, ROWS.cast_unsigned())
    };
    eventually("the rows are handed over", handed_over).await;
    loop {
        fleet.signal(FROZEN, "STOP");
        // whoever is frozen in the middle of a write holds SQLite's only write lock; and at the beginning of a read,
        // for an instant, one that every other reader needs
        let unlocked = async {
            Outbox::new("payment", store.clone()).begin().await.unwrap().rollback().await.unwrap();
            number(&log, RECORDS).await
        };
        if tokio::time::timeout(LEASE, unlocked).await.is_ok() {
            break;
        }
        fleet.signal(FROZEN, "CONT");
    }
    sqlx::query("ROLLBACK").execute(&mut lock).await.unwrap();

    write(&store, 2 * ROWS..3 * ROWS, false).await;
    listener.until_effects(3 * ROWS).await;
    let all_settled = async || {
        let cursor = cursor(&store).await;
        (cursor.high, cursor.gaps) == (3 * ROWS + 1, 0)
    };
    eventually("another one has published everything", all_settled).await;
    let after = cursor(&store).await;
    assert!(after.epoch > before.epoch && after.leader != before.leader, "{before:?} {after:?}");
    // more than was written if a stalled disk has cost the new leader its lease, too
    let published = number(&log, RECORDS).await;

    fleet.signal(FROZEN, "CONT");
    let fenced = async || {
        let metrics = reqwest::get(format!("{}/metrics", fleet.base(FROZEN))).await.unwrap().text().await.unwrap();
        metrics.lines().any(|line| line == "malote_fenced_total{service=\"payment\"} 1")
    };
    eventually("the one that wakes is fenced, once", fenced).await;
    eventually("its queue is sent", async || number(&log, RECORDS).await == published + ROWS).await;
    eventually("the duplicates are passed over", async || number(&log, UNHANDLED).await == 0).await;
    assert_eq!(cursor(&store).await, after, "it changed the cursor");
    assert!(stderr().contains("another process publishes now") && stderr().matches(LEADS).count() == 1, "{}", stderr());
    let effects = listener.effects().await;
    for key in 0..4 {
        let of_key: Vec<i64> = effects.iter().filter(|step| step.0 == format!("k{key}")).map(|step| step.1).collect();
        assert_eq!(of_key, (key..3 * ROWS).step_by(4).collect::<Vec<_>>(), "each once, and in order");
    }
    drop(stop);
    running.await.unwrap().unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_frozen_relay_changes_nothing_when_it_wakes_sqlite() {
    a_frozen_relay(&Storage::sqlite(), async |path| sqlite::Sqlite::open(&path).await.unwrap()).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_frozen_relay_changes_nothing_when_it_wakes_postgres() {
    let Some(storage) = Storage::postgres(&["payment"]) else { return };
    a_frozen_relay(&storage, async |url| postgres::Postgres::connect(&url).await.unwrap()).await;
}
