//! From tables that know no sources to those that do, with a process of the release before that goes on.

use crate::common::{open, sealer};
use malote_core::{Admission, Envelope, Store};
use malote_postgres::Postgres;
use malote_testkit::{conformance::store::message, servers};
use sqlx::{Connection, Executor, PgConnection};
use uuid::Uuid;

const BEFORE: [&str; 5] = [
    include_str!("../../sql/migrations/0001_first.sql"),
    include_str!("../../sql/migrations/0002_waiting.sql"),
    include_str!("../../sql/migrations/0003_sagas.sql"),
    include_str!("../../sql/migrations/0004_begun.sql"),
    include_str!("../../sql/migrations/0005_operating.sql"),
];
/// As the release before has it.
const ADMIT: &str = "
INSERT INTO malote.inbox (consumer, event_id, day)
SELECT $1, e.event_id, e.day
  FROM unnest($2::uuid[], $3::date[]) WITH ORDINALITY AS e (event_id, day, n)
 ORDER BY e.n
ON CONFLICT (consumer, event_id, day) DO NOTHING
RETURNING event_id, day";

/// What another program sends, with an id that has no time in it; and what malote seals.
fn events() -> [Envelope; 2] {
    let sealed = sealer().seal(message("k")).unwrap();
    [Envelope { id: Uuid::from_u128(sealed.id.as_u128() & !(0xf << 76) | 4 << 76), ..sealed.clone() }, sealed]
}

async fn admit_before(old: &mut PgConnection, event: &Envelope) -> bool {
    let row = Admission::of(event);
    let admitted = sqlx::query(ADMIT).bind("ledger").bind([row.event_id]).bind([row.day]).fetch_all(old).await;
    !admitted.unwrap().is_empty()
}

async fn admit(store: &Postgres, event: &Envelope) -> bool {
    let mut tx = store.begin(sealer()).await.unwrap();
    let admitted = store.admit_events(&mut tx, "ledger", &[event]).await.unwrap();
    tx.commit().await.unwrap();
    admitted[0].new
}

#[tokio::test]
async fn two_releases_know_what_the_other_has_handled() {
    let Some(url) = servers::fresh_database("sources") else { return };
    let mut old = PgConnection::connect(&url).await.unwrap();
    let migration = "CREATE SCHEMA malote; CREATE TABLE malote.migration \
                     (version integer PRIMARY KEY, name text NOT NULL, applied_at timestamptz NOT NULL DEFAULT now())";
    old.execute(migration).await.unwrap();
    for (n, step) in BEFORE.into_iter().enumerate() {
        old.execute(step).await.unwrap();
        let record = format!("INSERT INTO malote.migration VALUES ({}, 'before')", n + 1);
        old.execute(sqlx::AssertSqlSafe(record)).await.unwrap();
    }
    let before = events();
    for event in &before {
        assert!(admit_before(&mut old, event).await);
    }
    let store = Postgres::connect(&url).await.unwrap();
    assert!(store.migrate().await.unwrap() > 0);
    for event in &before {
        assert!(!admit(&store, event).await, "handled by the release before: {event:?}");
    }
    for event in &events() {
        assert!(admit(&store, event).await);
        assert!(!admit_before(&mut old, event).await, "handled by this one: {event:?}");
    }
    for event in &events() {
        assert!(admit_before(&mut old, event).await);
        assert!(!admit(&store, event).await, "handled by the release before, beside this one: {event:?}");
    }
}

/// Where they lay with all that has no partition, days could soon not be attached any more.
#[tokio::test]
async fn ids_without_a_time_have_a_partition_of_their_own() {
    let Some(store) = open().await else { return };
    assert!(admit(&store, &events()[0]).await);
    let count = "SELECT (SELECT count(*) FROM malote.inbox_undated), \
                        (SELECT count(*) FROM malote.inbox_rest WHERE day < '1970-01-02')";
    let rows: (i64, i64) = sqlx::query_as(count).fetch_one(store.pool()).await.unwrap();
    assert_eq!(rows, (1, 0));
}
