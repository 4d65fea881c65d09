//! Tables of somebody else's: what their rows become, in which order, and for whom.

mod assumptions;
mod types;

use crate::common::{execute, open, open_alone, open_alone_with, scalar};
use malote_core::{ClaimExclusions, ClaimSource, ClaimedRow, ReadRow, wire};
use malote_postgres::{Adopted, Adoption, Layout, Mark, Postgres, Topic};
use malote_testkit::wait::wait_until;
use uuid::Uuid;

/// Creates the table `name` with Debezium's columns.
async fn create_debezium(store: &Postgres, name: &str, id: &str, payload: &str) {
    let columns =
        format!("id {id} PRIMARY KEY, aggregatetype text, aggregateid varchar, type varchar, payload {payload}");
    execute(store, &format!("DROP TABLE IF EXISTS {name}; CREATE TABLE {name} ({columns})")).await;
}

/// All rows that can be claimed, which are free again afterwards.
async fn rows(source: &Adopted) -> Vec<ReadRow> {
    let (claimed, rows) = source.claim_each(1000, &ClaimExclusions::default()).await.unwrap().expect("our turn");
    source.mark(claimed, &[]).await.unwrap();
    rows
}

/// Whatever the column's type, the payload comes out as bytes with its media type; many keep JSON in a text.
#[tokio::test]
async fn payloads_are_published_as_bytes_with_their_media_type() {
    let Some(store) = open().await else { return };
    for (kind, literal, bytes, media_type) in [
        ("jsonb", r#""x""#, None, "application/json"),
        ("json", "17", None, "application/json"),
        ("json", r#"{"b":1, "a":1e3}"#, None, "application/json"),
        ("text", r#" {"a": 1}"#, None, "application/json"),
        ("varchar(100)", "[1, 2]", None, "application/json"),
        ("text", "[sic] not json", None, "text/plain; charset=utf-8"),
        ("text", "17", None, "text/plain; charset=utf-8"),
        ("bytea", "\\x7b7d", Some(b"{}"), "application/json"),
        ("bytea", "\\x00ff", Some(b"\0\xff"), "application/octet-stream"),
    ] {
        create_debezium(&store, "outbox", "int", kind).await;
        execute(&store, &format!("INSERT INTO outbox VALUES (1, 'order', 'o', 'placed', '{literal}')")).await;
        let found = rows(&Adopted::open(&store, Layout::debezium("outbox")).await.unwrap()).await;
        let (envelope, bytes) = (found[0].1.as_ref().unwrap(), bytes.map_or(literal.as_bytes(), |bytes| bytes));
        assert_eq!((&envelope.payload[..], &*envelope.content_type), (bytes, media_type), "{kind} {literal}");

        let adoption = Adoption::of(Layout::debezium("outbox")).media_type("application/avro").source("/shop");
        let found = rows(&adoption.open(&store).await.unwrap()).await;
        let envelope = found[0].1.as_ref().unwrap();
        assert_eq!((envelope.content_type.as_str(), envelope.source.as_str()), ("application/avro", "/shop"));
    }
}

/// Debezium's readers look for the table's own id in a header of that name; ours is not changed by it.
#[tokio::test]
async fn a_row_is_published_as_debezium_does_it_and_deleted() {
    let Some(store) = open().await else { return };
    create_debezium(&store, r#""Outbox""#, "varchar", "json").await;
    execute(&store, r#"INSERT INTO "Outbox" VALUES ('17', 'order', 'o1', 'placed', '{}')"#).await;
    let source = Adopted::open(&store, Layout::debezium("Outbox")).await.unwrap();
    let (claimed, found) = source.claim(10, &[]).await.unwrap();
    let (id, envelope) = &found[0];
    assert_eq!((&**id, &*envelope.topic, &*envelope.key), ("17", "outbox.event.order", "o1"));
    let record = wire::encode(envelope);
    let ids: Vec<_> = record.headers.iter().filter(|(name, _)| name == "id").map(|(_, id)| &id[..]).collect();
    assert_eq!(ids, [b"17"]);
    assert_eq!(wire::decode(&envelope.topic, &record).unwrap().id, envelope.id);
    source.mark(claimed, &[0]).await.unwrap();
    assert_eq!(scalar::<i64>(&store, r#"SELECT count(*) FROM "Outbox""#).await, 0);
}

/// An id may be `char(36)`, which is one letter where the length is left out; one that is missing stops no other.
#[tokio::test]
async fn rows_are_marked_by_ids_of_any_type() {
    let Some(store) = open().await else { return };
    for kind in ["char(36)", "varchar(36)", "uuid", "text"] {
        execute(&store, "DROP TABLE IF EXISTS outbox").await;
        let table =
            "(aggregate_id text, event_type text, payload json, created_at timestamptz, published_at timestamptz, id";
        execute(&store, &format!("CREATE TABLE outbox {table} {kind} UNIQUE)")).await;
        let ids = "(NULL), (gen_random_uuid()), (gen_random_uuid())";
        let insert = "INSERT INTO outbox SELECT 'a', 'b', '{}', now(), NULL, id::text::";
        execute(&store, &format!("{insert}{kind} FROM (VALUES {ids}) AS v (id)")).await;
        let source = Adopted::open(&store, Layout::published_at("outbox")).await.unwrap();
        let (claimed, rows) = source.claim_each(10, &ClaimExclusions::default()).await.unwrap().expect("our turn");
        assert_eq!(rows.len(), 2, "{kind}");
        source.mark(claimed, &[0, 1]).await.unwrap();
        assert!(self::rows(&source).await.is_empty(), "{kind}: they are marked");
    }
}

/// Free space is used again, so where a row lies says nothing about when it was written.
#[tokio::test]
async fn rows_come_in_the_order_of_their_column() {
    let Some((_server, store)) = open_alone().await else { return };
    execute(
        &store,
        "CREATE TABLE outbox (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, aggregatetype text DEFAULT 'a', \
                 aggregateid text DEFAULT 'b', type text DEFAULT 'c', payload text, timestamp timestamp DEFAULT now())",
    )
    .await;
    execute(&store, "INSERT INTO outbox (payload) SELECT repeat('x', 500) FROM generate_series(1, 1000)").await;
    execute(&store, "DELETE FROM outbox WHERE id <= 500").await;
    execute(&store, "VACUUM outbox").await;
    execute(&store, "INSERT INTO outbox (payload) SELECT repeat('x', 500) FROM generate_series(1, 300)").await;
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
    // one session, so that it can be told to report its statistics
    let Some((_server, store)) = open_alone_with(|builder| builder.connections(1)).await else { return };
    execute(&store, "CREATE TABLE outbox (id bigint PRIMARY KEY, aggregate_id text, event_type text, payload text, \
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
    execute(&store, "SELECT pg_stat_force_next_flush()").await;
    let count = async |what: &str| {
        let count = format!("SELECT coalesce(sum({what}), 0)::int8 FROM pg_stat_user_tables WHERE relname = 'outbox'");
        scalar::<i64>(&store, &count).await
    };
    wait_until("all is counted", || count("n_tup_upd"), |rows| *rows >= 2_000).await;
    let read = count("idx_tup_fetch + seq_tup_read").await;
    assert!(read < 200_000, "{read} rows were read for 2,000");
}

#[tokio::test]
async fn a_flag_does_instead_of_a_time() {
    let Some(store) = open().await else { return };
    execute(&store, "CREATE TABLE outbox (id int PRIMARY KEY, aggregate_id text, event_type text, payload json, sent boolean); \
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
    create_debezium(&store, "outbox", "int", "json").await;
    execute(&store, "INSERT INTO outbox SELECT n, 'a', 'b', 'c', '{}' FROM generate_series(1, 4) n").await;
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
    create_debezium(&store, "outbox", "int", "json").await;
    let source = Adopted::open(&store, Layout::debezium("outbox")).await.unwrap();
    let warning = async || source.standing().await.unwrap().unwrap().warning;
    assert_eq!(warning().await, None);
    execute(&store, "BEGIN; INSERT INTO outbox VALUES (1, 'a', 'b', 'c', '{}'); DELETE FROM outbox; COMMIT; SELECT pg_stat_force_next_flush()").await;
    let warning = wait_until("the server has counted it", warning, Option::is_some).await.unwrap();
    assert!(warning.contains("remove-after-insert"), "{warning}");
    let stored = malote_core::internal::Evidence::stored_findings(&store).await.unwrap();
    assert_eq!((&*stored[0].kind, &stored[0].summary), ("relay_warning", &warning));
}

/// Claimed by two at once without a row in common, marked, and not claimed again.
#[tokio::test]
async fn a_table_that_exists_already_is_served() {
    let Some(store) = open().await else { return };
    let fill = r#"
        CREATE TABLE outbox (id uuid PRIMARY KEY, aggregate_type text NOT NULL, aggregate_id uuid NOT NULL,
            event_type text NOT NULL, payload jsonb NOT NULL, created_at timestamptz NOT NULL, published_at timestamptz);
        CREATE INDEX ON outbox (created_at) WHERE published_at IS NULL;
        INSERT INTO outbox
        SELECT ('00000000-0000-7000-8000-' || lpad(n::text, 12, '0'))::uuid, 'payment', gen_random_uuid(),
            'payment.received.v1', '{"n": 9007199254740993}', now() + n * interval '1 microsecond'
        FROM generate_series(1, 10) n"#;
    execute(&store, fill).await;
    let source = Adopted::open(&store, Layout::published_at("outbox")).await.unwrap();
    let (first, mine) = source.claim(4, &[]).await.unwrap();
    let (second, theirs) = source.claim(100, &[]).await.unwrap();
    let ids = |rows: &[ClaimedRow]| rows.iter().map(|(_, e)| e.id.as_u128() & 0xff).collect::<Vec<_>>();
    assert_eq!((ids(&mine), ids(&theirs)), (vec![1, 2, 3, 4], vec![5, 6, 7, 8, 9, 0x10]));
    let (id, envelope) = &mine[0];
    assert_eq!(*id, envelope.id.to_string());
    assert_eq!((envelope.topic.as_str(), envelope.kind.as_str()), ("payment.received.v1", "payment.received.v1"));
    assert!(envelope.key.parse::<Uuid>().is_ok());
    assert_eq!(envelope.payload, r#"{"n": 9007199254740993}"#);
    // the second of four was not published; all six of the others were given up
    source.mark(first, &[0, 2, 3]).await.unwrap();
    drop(second);
    let free = async || {
        let (rest, envelopes) = source.claim(100, &[]).await.unwrap();
        source.mark(rest, &[]).await.unwrap();
        ids(&envelopes)
    };
    let left = wait_until("given up rows are free", free, |free| free.len() == 7).await;
    assert_eq!(left, [2, 5, 6, 7, 8, 9, 0x10]);
    let (rest, envelopes) = source.claim(3, &[mine[1].0.clone(), theirs[1].0.clone()]).await.unwrap();
    source.mark(rest, &[]).await.unwrap();
    assert_eq!(ids(&envelopes), [5, 7, 8], "not those that are to wait");
    let (rest, envelopes) = source.claim(100, &[]).await.unwrap();
    source.mark(rest, &(0..envelopes.len()).collect::<Vec<_>>()).await.unwrap();
    assert_eq!(source.claim(100, &[]).await.unwrap().1.len(), 0);
}

/// The error comes at the start and says what is wrong; and a name is never SQL.
#[tokio::test]
async fn a_layout_that_does_not_fit_is_refused() {
    let Some(store) = open().await else { return };
    let tables = "CREATE TABLE other (id int PRIMARY KEY, kind text, payload json);
        CREATE TABLE outbox (id int, aggregate_id text, event_type text, payload jsonb, created_at timestamptz,
            published_at timestamptz, sent int)";
    execute(&store, tables).await;
    let usual = || Layout::published_at("outbox");
    let missing = "no column event_type, aggregate_id, created_at, published_at; it has id, kind, payload";
    for (layout, expected) in [
        (Layout::published_at("outbox; DROP TABLE canary"), "there is no table"),
        (Layout { key: "a\" FROM canary; --".into(), ..usual() }, "has no column"),
        (Layout { mark: Mark::Time("published_at = now()".into()), ..usual() }, "has no column"),
        (Layout::published_at("Inbox"), "no table public.Inbox"),
        (Layout::published_at("other"), missing),
        (Layout { topic: Topic::Column("no_such_column".into()), ..usual() }, "no column no_such_column"),
        (Layout { payload: "created_at".into(), ..usual() }, "the payload is of type"),
        // a number is never NULL for a waiting row, so nothing would ever be published
        (Layout { mark: Mark::Time("sent".into()), ..usual() }, "not a time or a boolean"),
    ] {
        let error = Adopted::open(&store, layout).await.err().expect(expected).to_string();
        assert!(error.contains(expected), "{error}");
    }
}
