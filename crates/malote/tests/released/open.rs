//! Opens what a released version left, and brings it to its end.

use crate::{common::*, service::*, write};
use malote::{
    Event, IdempotencyStore, Runtime, Transport,
    inspect::{AuditInfo, Filter, Redrive, Replay},
    postgres::Postgres,
    saga::Status,
    sqlite::{Embedded, Sqlite},
};
use malote_core::RequestClaim;
use sqlx::{AssertSqlSafe, Connection, SqliteConnection};
use std::{path::Path, sync::Arc, time::Duration};
use uuid::Uuid;

/// What a version left.
pub fn released(version: &str, name: &str) -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/released").join(version).join(name);
    std::fs::read_to_string(path).unwrap()
}

/// A SQLite file from its text; its path.
pub async fn file(name: &str, text: String) -> String {
    let path = temp_path(name);
    let mut connection = SqliteConnection::connect(&format!("sqlite:{path}?mode=rwc")).await.unwrap();
    sqlx::raw_sql(AssertSqlSafe(text)).execute(&mut connection).await.unwrap();
    connection.close().await.unwrap();
    path
}

async fn log_of(text: String) -> Arc<dyn Transport> {
    Arc::new(Embedded::builder().partitions(2).keep(YEARS).open(&file("log.db", text).await).await.unwrap())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sqlite_store_of_0_1_0_is_brought_to_its_end() {
    let path = file("desk.db", released("0.1.0", "sqlite.sql")).await;
    let store = Sqlite::builder().keep_outbox(YEARS).open(&path).await.unwrap();
    in_time(brought_to_its_end(store, log_of(released("0.1.0", "log.sql")).await)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_postgresql_store_of_0_1_0_is_brought_to_its_end() {
    let Some(url) = malote_testkit::servers::fresh_database("desk") else { return };
    let store = Postgres::builder(&url).keep_outbox(YEARS).connect().await.unwrap();
    sqlx::raw_sql(AssertSqlSafe(released("0.1.0", "postgres.sql"))).execute(store.pool()).await.unwrap();
    in_time(brought_to_its_end(store, log_of(released("0.1.0", "log-of-postgres.sql")).await)).await;
}

/// What had not been done is done, once, and nothing else is.
async fn brought_to_its_end<S: Released>(store: S, log: Arc<dyn Transport>) {
    assert!(store.migrate_tables().await > 0, "its tables are older");
    let status = store.status().await.unwrap();
    assert_eq!(
        (status.consumers[0].parked_messages, status.consumers[0].held_keys, status.consumers[0].dead),
        (5, 1, 3)
    );

    let answered = store.claim(&write::request("answered"), &[7; 32], Uuid::now_v7(), LONG).await.unwrap();
    assert_eq!(answered, RequestClaim::Done(write::answer()));
    assert_eq!(store.claim(&write::request("left"), &[7; 32], Uuid::now_v7(), LONG).await.unwrap(), RequestClaim::Won);

    let act = AuditInfo { actor: "rui".into(), reason: "the shelf is open".into() };
    let all = Filter::default();
    let redrive = Redrive { dry: false, per_second: 0, although_newer: true };
    for event in [Parcel::TYPE, Letter::TYPE] {
        let those = Filter { kind: Some(event.into()), ..Filter::default() };
        assert_eq!(store.redrive(&act, &those, redrive).await.unwrap().done, 1);
    }
    // the saga asks again, as a person wanted
    assert_eq!(store.discard(&act, &all, false).await.unwrap().done, 1);
    store.retry_now(&act, &all, false).await.unwrap();

    let desk = Desk::default();
    let running = start(Runtime::new().with(service(&store, &log, &desk))).await;
    for (key, status) in [
        ("completed", Status::Completed),
        ("waits", Status::Completed),
        ("refused", Status::Compensated),
        ("unpaid", Status::Compensated),
    ] {
        let query = format!(
            "SELECT count(*) FROM malote.saga WHERE id = '{}' AND status = '{}'",
            trip_of(key),
            status.as_str()
        );
        store.until_count(&query, 1).await;
    }
    let expected = [
        ("parcel hangs", 40..41),
        ("parcel given up", 20..21),
        ("parcel scheduled", 50..51),
        ("parcel unread", 60..66),
        ("parcel unsent", 70..76),
        ("parcel waits", 10..13),
        ("letter held", 30..32),
        ("book waits", 1..2),
        ("pay waits", 1..2),
        ("free unpaid", 1..2),
    ];
    let mut expected: Vec<String> =
        expected.into_iter().flat_map(|(what, numbers)| numbers.map(move |n| format!("{what} {n}"))).collect();
    expected.sort();
    desk.done.until(|done| done.len() >= expected.len()).await;

    // all that it still keeps is sent again: it is known
    let again = Replay { dry: false, topic: None, consumer: None, most: 10_000, although_forgotten: true };
    assert!(store.replay(&act, &all, again).await.unwrap().done > 20);
    store.until_all_is_read(&log).await;
    running.stop().await;
    let mut done = desk.done.all();
    done.sort();
    assert_eq!(done, expected);
    let status = store.status().await.unwrap();
    assert_eq!((status.outbox.pending, status.consumers.len(), status.open_acts), (0, 0, 0), "{status:#?}");
}

/// A store that was released before.
trait Released: TestStore + IdempotencyStore {
    async fn migrate_tables(&self) -> u32;
    /// Waits until all that was published has been handled.
    async fn until_all_is_read(&self, log: &Arc<dyn Transport>) {
        let topics = ["parcels", "letters", "trip.commands", "trip.replies"].map(str::to_owned);
        loop {
            let unsent = self.status().await.unwrap().outbox.pending;
            let unread = log.unread("desk", &topics).await.unwrap().unwrap();
            if unsent == 0 && unread.is_empty() {
                return;
            }
            tokio::time::sleep(Duration::from_millis(10)).await; // between two looks
        }
    }
}

impl Released for Sqlite {
    async fn migrate_tables(&self) -> u32 {
        self.migrate().await.unwrap()
    }
}

impl Released for Postgres {
    async fn migrate_tables(&self) -> u32 {
        self.migrate().await.unwrap()
    }
}
