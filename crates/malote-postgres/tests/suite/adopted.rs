//! Tables of somebody else's: what their rows become, in which order, and for whom.

use crate::common::open;
use malote_core::{ClaimExclusions, ClaimSource, ReadRow, wire};
use malote_postgres::{Adopted, Adoption, Layout, Mark, Postgres};
use sqlx::{AssertSqlSafe, Executor};

async fn run(store: &Postgres, sql: &str) {
    store.pool().execute(AssertSqlSafe(sql.to_owned())).await.unwrap();
}

/// All rows that can be claimed, which are free again afterwards.
async fn rows(source: &Adopted) -> Vec<ReadRow> {
    let (claimed, rows) = source.claim_each(1000, &ClaimExclusions::default()).await.unwrap().expect("our turn");
    source.mark(claimed, &[]).await.unwrap();
    rows
}

/// What the column holds is said, whatever its type; many keep JSON in a text.
#[tokio::test]
async fn payloads_are_called_what_they_are() {
    let Some(store) = open().await else { return };
    for (kind, payload, expected) in [
        ("jsonb", r#""x""#, "application/json"),
        ("json", "17", "application/json"),
        ("text", r#" {"a": 1}"#, "application/json"),
        ("varchar(100)", "[1, 2]", "application/json"),
        ("text", "[sic] not json", "text/plain; charset=utf-8"),
        ("text", "17", "text/plain; charset=utf-8"),
        ("bytea", "\\x7b7d", "application/json"),
        ("bytea", "\\x00ff", "application/octet-stream"),
    ] {
        run(&store, "DROP TABLE IF EXISTS outbox").await;
        let table = "CREATE TABLE outbox (id int PRIMARY KEY, aggregatetype text, aggregateid text, type text, payload";
        run(&store, &format!("{table} {kind})")).await;
        run(&store, &format!("INSERT INTO outbox VALUES (1, 'order', 'o', 'placed', '{payload}')")).await;
        let found = rows(&Adopted::open(&store, Layout::debezium("outbox")).await.unwrap()).await;
        assert_eq!(found[0].1.as_ref().unwrap().content_type, expected, "{kind} {payload}");
        let told = Adoption::of(Layout::debezium("outbox")).media_type("application/avro").source("/shop");
        let found = rows(&told.open(&store).await.unwrap()).await;
        let envelope = found[0].1.as_ref().unwrap();
        assert_eq!((envelope.content_type.as_str(), envelope.source.as_str()), ("application/avro", "/shop"));
    }
}

/// Debezium's readers look for the id in a header of that name; ours is not changed by it.
#[tokio::test]
async fn the_tables_own_id_goes_out_as_debezium_has_it() {
    let Some(store) = open().await else { return };
    run(
        &store,
        "CREATE TABLE outbox (id text PRIMARY KEY, aggregatetype text, aggregateid text, type text, payload json)",
    )
    .await;
    run(&store, "INSERT INTO outbox VALUES ('17', 'order', 'o', 'placed', '{}')").await;
    let found = rows(&Adopted::open(&store, Layout::debezium("outbox")).await.unwrap()).await;
    let envelope = found[0].1.as_ref().unwrap();
    let record = wire::encode(envelope);
    let ids: Vec<_> = record.headers.iter().filter(|(name, _)| name == "id").map(|(_, id)| &id[..]).collect();
    assert_eq!(ids, [b"17"]);
    assert_eq!(wire::decode(&envelope.topic, &record).unwrap().id, envelope.id);
}

/// An id may be `char(36)`, which is one letter where the length is left out; one that is missing stops no other.
#[tokio::test]
async fn rows_are_marked_by_ids_of_any_type() {
    let Some(store) = open().await else { return };
    for kind in ["char(36)", "varchar(36)", "uuid", "text"] {
        run(&store, "DROP TABLE IF EXISTS outbox").await;
        let table =
            "(aggregate_id text, event_type text, payload json, created_at timestamptz, published_at timestamptz, id";
        run(&store, &format!("CREATE TABLE outbox {table} {kind} UNIQUE)")).await;
        let ids = "(NULL), (gen_random_uuid()), (gen_random_uuid())";
        let insert = "INSERT INTO outbox SELECT 'a', 'b', '{}', now(), NULL, id::text::";
        run(&store, &format!("{insert}{kind} FROM (VALUES {ids}) AS v (id)")).await;
        let source = Adopted::open(&store, Layout::published_at("outbox")).await.unwrap();
        let (claimed, rows) = source.claim_each(10, &ClaimExclusions::default()).await.unwrap().expect("our turn");
        assert_eq!(rows.len(), 2, "{kind}");
        source.mark(claimed, &[0, 1]).await.unwrap();
        assert!(self::rows(&source).await.is_empty(), "{kind}: they are marked");
    }
}

/// A number tells nothing to who looks for an empty column: no row would ever be published.
#[tokio::test]
async fn a_number_is_no_sign_of_publishing() {
    let Some(store) = open().await else { return };
    let table = "CREATE TABLE outbox (id int, aggregate_id text, event_type text, payload json, created_at timestamptz, sent int)";
    run(&store, table).await;
    let layout = Layout { mark: Mark::Time("sent".into()), ..Layout::published_at("outbox") };
    let refused = Adopted::open(&store, layout).await.err().expect("refused");
    assert!(format!("{refused:?}").contains("a time or a boolean"), "{refused:?}");
}

/// Free space is used again, so where a row lies says nothing about when it was written.
#[tokio::test]
async fn rows_come_in_the_order_of_their_column() {
    let Some(store) = open().await else { return };
    run(
        &store,
        "CREATE TABLE outbox (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, aggregatetype text DEFAULT 'a', \
                 aggregateid text DEFAULT 'b', type text DEFAULT 'c', payload text, timestamp timestamp DEFAULT now())",
    )
    .await;
    run(&store, "INSERT INTO outbox (payload) SELECT repeat('x', 500) FROM generate_series(1, 1000)").await;
    run(&store, "DELETE FROM outbox WHERE id <= 500").await;
    run(&store, "VACUUM outbox").await;
    run(&store, "INSERT INTO outbox (payload) SELECT repeat('x', 500) FROM generate_series(1, 300)").await;
    for column in ["id", "timestamp"] {
        let layout = Layout { order: Some(column.into()), ..Layout::debezium("outbox") };
        let found = rows(&Adopted::open(&store, layout).await.unwrap()).await;
        let ids: Vec<i64> = found.iter().map(|(id, _)| id.parse().unwrap()).collect();
        assert!(ids.len() == 800 && ids[..500].is_sorted(), "by {column}: {:?}", &ids[..10]);
    }
}

/// One statement after the other fills a table, and a batch is read along the index, however many dead letters there are.
#[tokio::test]
async fn a_claim_reads_no_more_than_it_takes() {
    let Some(store) = open().await else { return };
    run(&store, "CREATE TABLE outbox (id bigint PRIMARY KEY, aggregate_id text, event_type text, payload text, \
                 created_at timestamptz, published_at timestamptz); \
                 INSERT INTO outbox SELECT n, 'a', 'b', 'c', now() + n * interval '1 ms' FROM generate_series(1, 50000) n; \
                 CREATE INDEX ON outbox (created_at) WHERE published_at IS NULL; \
                 INSERT INTO malote.skipped (by, id) SELECT 'relay public.outbox', n::text FROM generate_series(1, 300) n; \
                 ANALYZE")
        .await;
    let source = Adopted::open(&store, Layout::published_at("outbox")).await.unwrap();
    for _ in 0..20 {
        let (claimed, rows) = source.claim(100, &[]).await.unwrap();
        source.mark(claimed, &(0..rows.len()).collect::<Vec<_>>()).await.unwrap();
    }
    // the server counts a little later
    let count = async |what: &str| {
        let count = format!("SELECT coalesce(sum({what}), 0)::int8 FROM pg_stat_user_tables WHERE relname = 'outbox'");
        sqlx::query_scalar::<_, i64>(AssertSqlSafe(count)).fetch_one(store.pool()).await.unwrap()
    };
    crate::common::until("all is counted", async || count("n_tup_upd").await == 2_000).await;
    let read = count("idx_tup_fetch + seq_tup_read").await;
    assert!(read < 200_000, "{read} rows were read for 2,000");
}

#[tokio::test]
async fn a_flag_does_instead_of_a_time() {
    let Some(store) = open().await else { return };
    run(&store, "CREATE TABLE outbox (id int PRIMARY KEY, aggregate_id text, event_type text, payload json, sent boolean); \
                 INSERT INTO outbox VALUES (1, 'a', 'b', '{}', false), (2, 'a', 'b', '{}', NULL), (3, 'a', 'b', '{}', true)")
        .await;
    let layout = Layout { order: Some("id".into()), mark: Mark::Time("sent".into()), ..Layout::published_at("outbox") };
    let source = Adopted::open(&store, layout).await.unwrap();
    let (claimed, found) = source.claim(10, &[]).await.unwrap();
    assert_eq!(found.len(), 2);
    source.mark(claimed, &[0, 1]).await.unwrap();
    assert_eq!(rows(&source).await.len(), 0);
}

#[tokio::test]
async fn one_relay_at_a_time_has_its_turn() {
    let Some(store) = open().await else { return };
    run(
        &store,
        "CREATE TABLE outbox (id int PRIMARY KEY, aggregatetype text, aggregateid text, type text, payload json); \
                 INSERT INTO outbox SELECT n, 'a', 'b', 'c', '{}' FROM generate_series(1, 4) n",
    )
    .await;
    let layout = || Layout { order: Some("id".into()), ..Layout::debezium("outbox") };
    let (one, other) = (Adoption::of(layout()).one_at_a_time(), Adoption::of(layout()).one_at_a_time());
    let (one, other) = (one.open(&store).await.unwrap(), other.open(&store).await.unwrap());
    let (claimed, found) = one.claim_each(2, &ClaimExclusions::default()).await.unwrap().expect("its turn");
    assert_eq!(found.len(), 2);
    assert!(other.claim_each(2, &ClaimExclusions::default()).await.unwrap().is_none());
    one.mark(claimed, &[0, 1]).await.unwrap();
    assert_eq!(rows(&other).await.len(), 2);
}

/// As Debezium's extension for Quarkus does it unless told otherwise.
#[tokio::test]
async fn a_table_that_only_shows_deletes_is_told() {
    let Some(store) = open().await else { return };
    run(
        &store,
        "CREATE TABLE outbox (id int PRIMARY KEY, aggregatetype text, aggregateid text, type text, payload json)",
    )
    .await;
    let source = Adopted::open(&store, Layout::debezium("outbox")).await.unwrap();
    let warning = async || source.standing().await.unwrap().unwrap().warning;
    assert_eq!(warning().await, None);
    run(&store, "BEGIN; INSERT INTO outbox VALUES (1, 'a', 'b', 'c', '{}'); DELETE FROM outbox; COMMIT").await;
    crate::common::until("the server has counted it", async || {
        warning().await.is_some_and(|told| told.contains("remove-after-insert"))
    })
    .await;
}

#[tokio::test]
async fn what_is_missing_is_named() {
    let Some(store) = open().await else { return };
    run(&store, "CREATE TABLE outbox (id int PRIMARY KEY, kind text, payload json)").await;
    let error = async |layout| Adopted::open(&store, layout).await.err().expect("refused").to_string();
    let told = error(Layout::published_at("outbox")).await;
    assert!(told.contains("no column event_type, aggregate_id, created_at, published_at"), "{told}");
    assert!(told.contains("it has id, kind, payload"), "{told}");
    assert!(error(Layout::published_at("Outbox")).await.contains("no table public.Outbox"));
}
