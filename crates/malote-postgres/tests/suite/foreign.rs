//! Rows that others write: into malote's table, or in a table of their own.

use crate::common::{changed, migrated, open, sealer};
use malote_core::{
    ClaimSource, ClaimedRow, Read, Store,
    relay::{Ranges, Window},
};
use malote_postgres::{Adopted, Layout, Mark, Postgres, Topic};
use malote_testkit::servers;
use sqlx::{Executor, PgConnection, pool::PoolConnection};
use uuid::Uuid;

async fn read(store: &Postgres) -> Read {
    store.read(&Window { high: 0, gaps: Ranges::new(), limit: 100 }).await.unwrap()
}

/// Anybody may write to the outbox; what cannot be read stops nothing behind it.
#[tokio::test]
async fn rows_of_other_programs_are_read() {
    let Some(store) = open().await else { return };
    let insert = r#"
        INSERT INTO malote.outbox (type, key, payload) VALUES ('a.v1', 'k', '{}');
        INSERT INTO malote.outbox (type, topic, aggregate_id, headers, payload)
            VALUES ('b.v1', 'bs', 'agg', '{"source":"php","time":"2026-01-02T03:04:05Z","x":"y"}', '{}');
        INSERT INTO malote.outbox (type, headers, payload) VALUES ('c.v1', '{"source":1,"count":5,"is":true,"no":null}', '{}');
        INSERT INTO malote.outbox (type, headers, payload) VALUES ('d.v1', '[]', '{}');
        INSERT INTO malote.outbox (type, headers, payload) VALUES ('e.v1', '{"time":"yesterday"}', '{}');
        INSERT INTO malote.outbox (type, topic, payload) VALUES ('f.v1', 'not a topic', '{}');
        INSERT INTO malote.outbox (type, payload) VALUES ('g.v1', convert_to(repeat('x', 1000001), 'UTF8'))"#;
    store.pool().execute(insert).await.unwrap();
    let mut tx = store.begin(sealer()).await.unwrap();
    tx.publish(changed("behind", 1)).await.unwrap();
    tx.commit().await.unwrap();

    let rows = read(&store).await.rows;
    let envelope = |n: usize| rows[n].envelope.as_ref().unwrap();
    let database: String = sqlx::query_scalar("SELECT current_database()").fetch_one(store.pool()).await.unwrap();
    assert_eq!((envelope(0).topic.as_str(), envelope(0).key.as_str(), &envelope(0).source), ("a.v1", "k", &database));
    assert_eq!(
        (envelope(1).topic.as_str(), envelope(1).key.as_str(), envelope(1).source.as_str()),
        ("bs", "agg", "php")
    );
    assert_eq!(envelope(1).time.to_rfc3339(), "2026-01-02T03:04:05+00:00");
    assert_eq!(envelope(1).headers, [("x".to_owned(), "y".to_owned())]);
    assert_eq!(envelope(2).source, "1");
    assert_eq!(envelope(2).headers, [("count".to_owned(), "5".to_owned()), ("is".to_owned(), "true".to_owned())]);
    assert!(rows[3..7].iter().all(|bad| bad.envelope.as_ref().is_err_and(|why| !why.is_empty())));
    assert_eq!(envelope(7).key, "behind");
}

/// What an ORM writes where nothing was set, and what says more than it has to.
#[tokio::test]
async fn a_blank_key_is_none_and_any_text_names_a_cause() {
    let Some(store) = open().await else { return };
    let insert = r#"
        INSERT INTO malote.outbox (type, key, aggregate_id, payload) VALUES ('a.v1', '', 'agg', '{}');
        INSERT INTO malote.outbox (type, key, headers, payload)
            VALUES ('b.v1', ' ', '{"time":"2026-05-04T10:11","causationid":"order-7","source":" "}', '{}')"#;
    store.pool().execute(insert).await.unwrap();
    let rows = read(&store).await.rows;
    assert_eq!(rows[0].envelope.as_ref().unwrap().key, "agg");
    let (last, database) = (rows[1].envelope.as_ref().unwrap(), sqlx::query_scalar("SELECT current_database()"));
    let database: String = database.fetch_one(store.pool()).await.unwrap();
    assert_eq!((last.key.clone(), &last.source), (last.id.to_string(), &database));
    assert_eq!(last.time.to_rfc3339(), "2026-05-04T10:11:00+00:00");
    assert_eq!(last.headers, [("causationid".to_owned(), "order-7".to_owned())]);
}

/// Who holds gaps open is told by process, or by the name of a prepared transaction; also where it is in another
/// database, as no gap is closed before it has ended.
#[tokio::test]
async fn holders_of_gaps_are_named() {
    let Some(server) = servers::Postgres::start_or_skip() else { return };
    let store = migrated(Postgres::builder(server.create_database("store").unwrap())).await;
    let other = migrated(Postgres::builder(server.create_database("other").unwrap())).await;
    let mut holder = other.begin(sealer()).await.unwrap();
    holder.publish(changed("a", 1)).await.unwrap();
    let pid: i32 = sqlx::query_scalar("SELECT pg_backend_pid()").fetch_one(&mut *holder).await.unwrap();
    let insert = "BEGIN; INSERT INTO malote.outbox (type, payload) VALUES ('a.v1', '{}')";
    let mut connection = store.pool().acquire().await.unwrap();
    connection.execute(insert).await.unwrap();
    connection.execute("PREPARE TRANSACTION 'payment 7'").await.unwrap();

    let holders = store.gap_holders().await.unwrap();
    assert_eq!(holders.len(), 2, "{holders:?}");
    assert!(holders[0].contains(&format!("process {pid} ")), "the oldest first: {holders:?}");
    assert!(holders[1].contains("prepared transaction 'payment 7'"), "{holders:?}");
    holder.rollback().await.unwrap();
    connection.execute("ROLLBACK PREPARED 'payment 7'").await.unwrap();
    assert_eq!(store.gap_holders().await.unwrap(), [""; 0]);
}

/// The reading statements.
const READS: [&str; 2] = ["read", "read_bounded"];

/// One of them as it is put together where there are gaps.
fn statement(read: &str) -> String {
    let text = |file: &str| file.lines().filter(|line| !line.starts_with("--")).collect::<Vec<_>>().join("\n");
    let tail = text(include_str!("../../sql/read_tail.sql"));
    let mut rows = text(include_str!("../../sql/read_gaps.sql")).replace("{tail}", &tail);
    if read == "read_bounded" {
        rows = text(include_str!("../../sql/read_bounded.sql")).replace("{rows}", &rows);
    }
    text(include_str!("../../sql/read_outbox.sql")).replace("{rows}", &rows)
}

/// A connection with 100,000 rows in the outbox, on which they are prepared.
async fn reader(store: &Postgres) -> PoolConnection<sqlx::Postgres> {
    let fill =
        "INSERT INTO malote.outbox (type, key, payload) SELECT 't.v1', n::text, '{}' FROM generate_series(1, 100000) n";
    store.pool().execute(fill).await.unwrap();
    let mut connection = store.pool().acquire().await.unwrap();
    connection.execute("SET enable_seqscan = off; SET enable_bitmapscan = off").await.unwrap();
    for read in READS {
        let prepare = format!("PREPARE {read} (int8, int8[], int8[], int8, int8) AS {}", statement(read));
        connection.execute(sqlx::AssertSqlSafe(prepare)).await.unwrap();
    }
    connection
}

/// How a read went, with these arguments.
async fn explain(connection: &mut PgConnection, read: &str, arguments: &str) -> Vec<String> {
    let explain = format!("EXPLAIN (ANALYZE, COSTS OFF, TIMING OFF) EXECUTE {read} ({arguments}, {})", Read::BYTES);
    let plan = sqlx::query_scalar(sqlx::AssertSqlSafe(explain)).persistent(false);
    plan.fetch_all(connection).await.unwrap()
}

/// Each statement by each kind of plan.
fn ways() -> impl Iterator<Item = (&'static str, &'static str)> {
    let modes = ["force_custom_plan", "force_generic_plan"];
    modes.into_iter().flat_map(|mode| READS.map(|read| (mode, read)))
}

/// How many rows a line of a plan had.
fn rows(line: &str) -> Option<f64> {
    line.split("rows=").nth(1)?.split(' ').next()?.parse().ok()
}

/// The plan of the reading statement: walks along the key, whatever the statistics say.
#[tokio::test]
async fn reading_walks_along_the_key() {
    let Some(store) = open().await else { return };
    let mut connection = reader(&store).await;
    for analysed in [false, true] {
        if analysed {
            connection.execute("ANALYZE malote.outbox").await.unwrap();
        }
        for (mode, read) in ways() {
            connection.execute(sqlx::AssertSqlSafe(format!("SET plan_cache_mode = {mode}"))).await.unwrap();
            let plan = explain(&mut connection, read, "50000, '{1,7,40000}', '{3,7,40001}', 1000").await;
            let text = plan.join("\n");
            let walks = |line: &&String| line.contains("Seq Scan") && !line.contains("never executed");
            assert_eq!(plan.iter().filter(walks).count(), 0, "{text}");
            let longest_sort = plan.iter().filter(|line| line.contains("->  Sort")).filter_map(|line| rows(line));
            assert!(longest_sort.fold(0.0, f64::max) <= 6.0, "only rows found in gaps are sorted: {text}");
        }
    }
}

/// A long transaction among others leaves thousands of gaps, and fills them at once.
#[tokio::test]
async fn reading_looks_into_no_more_gaps_than_it_shows() {
    let Some(store) = open().await else { return };
    let mut connection = reader(&store).await;
    let ends = |last: i64| (0..1000).map(|gap| (gap * 100 + last).to_string()).collect::<Vec<_>>().join(",");
    let arguments = format!("100000, '{{{}}}', '{{{}}}', 1000", ends(1), ends(90));
    for (mode, read) in ways() {
        connection.execute(sqlx::AssertSqlSafe(format!("SET plan_cache_mode = {mode}"))).await.unwrap();
        let plan = explain(&mut connection, read, &arguments).await;
        let gaps = plan.iter().find(|line| line.contains("Function Scan on")).and_then(|line| rows(line));
        assert!(gaps.is_some_and(|gaps| gaps < 50.0), "{}", plan.join("\n"));
    }
}

async fn adopted(store: &Postgres, payload: &str) -> Adopted {
    let create = format!(
        "CREATE TABLE outbox (id UUID PRIMARY KEY, aggregate_type TEXT NOT NULL, aggregate_id UUID NOT NULL, event_type TEXT NOT NULL, \
         payload {payload} NOT NULL, created_at TIMESTAMPTZ NOT NULL DEFAULT now(), published_at TIMESTAMPTZ); \
         CREATE INDEX idx_outbox_unpublished ON outbox (created_at) WHERE published_at IS NULL"
    );
    store.pool().execute(sqlx::AssertSqlSafe(create)).await.unwrap();
    Adopted::open(store, Layout::published_at("outbox")).await.unwrap()
}

async fn insert(store: &Postgres, rows: i64) {
    let insert = "INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload, created_at) \
                  SELECT ('00000000-0000-7000-8000-' || lpad(n::text, 12, '0'))::uuid, 'payment', gen_random_uuid(), 'payment.received.v1', \
                  '{\"n\": 9007199254740993}', now() + n * interval '1 microsecond' FROM generate_series(1, $1) n";
    sqlx::query(insert).bind(rows).execute(store.pool()).await.unwrap();
}

/// Claimed by two at once without a row in common, marked, and not claimed again.
#[tokio::test]
async fn a_table_that_exists_already_is_served() {
    let Some(store) = open().await else { return };
    let source = adopted(&store, "JSONB").await;
    insert(&store, 10).await;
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
    let mut left = Vec::new();
    crate::common::until("given up rows are free", async || {
        let (rest, envelopes) = source.claim(100, &[]).await.unwrap();
        source.mark(rest, &[]).await.unwrap();
        left = ids(&envelopes);
        left.len() == 7
    })
    .await;
    assert_eq!(left, [2, 5, 6, 7, 8, 9, 0x10]);
    let (rest, envelopes) = source.claim(3, &[mine[1].0.clone(), theirs[1].0.clone()]).await.unwrap();
    source.mark(rest, &[]).await.unwrap();
    assert_eq!(ids(&envelopes), [5, 7, 8], "not those that are to wait");
    let (rest, envelopes) = source.claim(100, &[]).await.unwrap();
    source.mark(rest, &(0..envelopes.len()).collect::<Vec<_>>()).await.unwrap();
    assert_eq!(source.claim(100, &[]).await.unwrap().1.len(), 0);
}

/// Whatever the payload's type, it comes out as bytes; and Debezium's columns are known.
#[tokio::test]
async fn payloads_of_all_types_come_out_as_bytes() {
    for (kind, payload) in [
        ("json", r#"{"b":1, "a":1e3}"#),
        ("text", "not json"),
        ("varchar(100)", "x"),
        ("bytea", "\\x00ff"),
        ("jsonb", "{}"),
    ] {
        let Some(store) = open().await else { return };
        let create = format!(
            "CREATE TABLE \"Outbox\" (id varchar PRIMARY KEY, aggregatetype varchar, aggregateid varchar, type varchar, payload {kind})"
        );
        store.pool().execute(sqlx::AssertSqlSafe(create)).await.unwrap();
        let insert = format!("INSERT INTO \"Outbox\" VALUES ('17', 'order', 'o1', 'order.placed', '{payload}')");
        store.pool().execute(sqlx::AssertSqlSafe(insert)).await.unwrap();
        let source = Adopted::open(&store, Layout::debezium("Outbox")).await.unwrap();
        let (claimed, envelopes) = source.claim(10, &[]).await.unwrap();
        let expected: &[u8] = if kind == "bytea" { b"\0\xff" } else { payload.as_bytes() };
        let (id, envelope) = &envelopes[0];
        assert_eq!((id.as_str(), &envelope.payload[..]), ("17", expected), "{kind}");
        assert_eq!((envelope.topic.as_str(), envelope.key.as_str()), ("outbox.event.order", "o1"));
        source.mark(claimed, &[0]).await.unwrap();
        let left: i64 = sqlx::query_scalar("SELECT count(*) FROM \"Outbox\"").fetch_one(store.pool()).await.unwrap();
        assert_eq!(left, 0);
    }
}

/// A setting that does not fit is told at the start, and a name is never SQL.
#[tokio::test]
async fn ac_079_a_layout_that_does_not_fit_is_refused() {
    let Some(store) = open().await else { return };
    drop(adopted(&store, "jsonb").await);
    let layouts = [
        // the payload cannot be a time
        Layout { payload: "created_at".into(), ..Layout::published_at("outbox") },
        Layout { table: "outbox; DROP TABLE canary".into(), ..Layout::published_at("x") },
        Layout { key: "a\" FROM canary; --".into(), ..Layout::published_at("outbox") },
        Layout { mark: Mark::Time("published_at = now()".into()), ..Layout::published_at("outbox") },
        Layout { topic: Topic::Column("no_such_column".into()), ..Layout::published_at("outbox") },
        Layout::published_at("no_such_table"),
    ];
    for layout in layouts {
        assert!(Adopted::open(&store, layout.clone()).await.is_err(), "{layout:?}");
    }
}
