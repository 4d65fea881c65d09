//! Each usual column type in each role: the value reaches the record unchanged, and the row is marked.

use super::rows;
use crate::common::{execute, open, scalar};
use malote_core::{ClaimSource, RawRecord, wire};
use malote_postgres::{Adopted, Adoption, Layout, Postgres};
use std::time::Duration;

const TYPES: &str = "CREATE EXTENSION citext; CREATE EXTENSION hstore;
    CREATE TYPE word AS ENUM ('new', 'sent', 'Placed'); CREATE DOMAIN word_domain AS word;
    CREATE DOMAIN short AS varchar(40) CHECK (VALUE <> ''); CREATE DOMAIN shorter AS short;
    CREATE DOMAIN document AS jsonb; CREATE DOMAIN moment AS timestamptz; CREATE DOMAIN flag AS boolean";
const UUID: &str = "6f1c1bd2-0c55-4f0e-9d0f-2f4f0a3f7a11";

/// Creates an outbox in which `column` has another definition, and inserts a row for each of its values.
async fn create(store: &Postgres, column: &str, definition: &str, values: &[&str]) {
    let rows = values.iter().map(|value| format!("INSERT INTO outbox ({column}) VALUES ({value});"));
    let create = format!(
        "DROP TABLE IF EXISTS outbox;
         CREATE TABLE outbox (id serial, aggregate_id text DEFAULT 'k', event_type text DEFAULT 't',
             payload json DEFAULT '{{}}', created_at timestamptz DEFAULT now(), published_at timestamptz, extra int);
         ALTER TABLE outbox DROP {column}, ADD {column} {definition}; {}",
        rows.collect::<String>()
    );
    execute(store, &create).await;
}

fn usual() -> Adoption {
    Adoption::of(Layout::published_at("outbox"))
}

/// Claims and marks all rows, and returns their records.
async fn publish(store: &Postgres, adoption: Adoption, case: &str) -> Vec<RawRecord> {
    let source: Adopted = adoption.open(store).await.unwrap_or_else(|error| panic!("{case}: {error}"));
    let (claimed, found) = source.claim_each(100, &Default::default()).await.unwrap().expect("our turn");
    source.mark(claimed, &(0..found.len()).collect::<Vec<_>>()).await.unwrap_or_else(|error| panic!("{case}: {error}"));
    assert!(rows(&source).await.is_empty(), "{case}: the rows are marked");
    found.iter().map(|(_, row)| wire::encode(row.as_ref().unwrap_or_else(|why| panic!("{case}: {why}")))).collect()
}

fn header<'r>(record: &'r RawRecord, name: &str) -> Option<&'r str> {
    let mut all = record.headers.iter().filter(|(other, _)| other == name);
    let first = all.next().map(|(_, value)| str::from_utf8(value).unwrap());
    assert!(all.next().is_none(), "{name} is there twice");
    first
}

async fn open_with_types() -> Option<Postgres> {
    let store = open().await?;
    execute(&store, TYPES).await;
    Some(store)
}

#[tokio::test]
async fn ids_keys_types_and_single_headers_arrive_unchanged() {
    let Some(store) = open_with_types().await else { return };
    for (kind, value) in [
        ("uuid", UUID),
        ("smallint", "7"),
        ("integer", "-2147483648"),
        ("bigint", "9007199254740993"),
        ("numeric(30)", "123456789012345678901234567890"),
        ("text", "Ünï \"cödé\", {a}\\"),
        ("varchar(40)", " a "),
        ("char(26)", "01ARZ3NDEKTSV4RRFFQ69G5FAV"),
        ("citext", "MiXed"),
        ("word", "Placed"),
        ("shorter", "nested"),
    ] {
        for (column, name) in
            [("id", "id"), ("aggregate_id", "ce_partitionkey"), ("event_type", "ce_type"), ("extra", "X-Y")]
        {
            let case = format!("{column} {kind}");
            create(&store, column, kind, &[&format!("'{value}'")]).await;
            let records = publish(&store, usual().topic("all").header("X-Y", "extra"), &case).await;
            assert_eq!(header(&records[0], name), Some(value), "{case}");
            assert!(column != "aggregate_id" || records[0].key.as_deref() == Some(value.as_bytes()), "{case}");
        }
    }
}

#[tokio::test]
async fn binary_ids_keys_and_types_work() {
    let Some(store) = open().await else { return };
    create(&store, "aggregate_id", "bytea", &[r"'\x00ff10'", "'0x00ff10'"]).await;
    let keys: Vec<_> = publish(&store, usual(), "key").await.into_iter().map(|record| record.key.unwrap()).collect();
    assert_eq!(keys, [&b"\x00\xff\x10"[..], b"0x00ff10"]);
    create(&store, "event_type", "bytea", &["'placed'"]).await;
    assert_eq!(header(&publish(&store, usual(), "type").await[0], "ce_type"), Some("placed"));
    create(&store, "id", "bytea PRIMARY KEY", &[r"'\x00ff'"]).await;
    assert_eq!(header(&publish(&store, usual(), "id").await[0], "id"), Some(r"\x00ff"));
}

#[tokio::test]
async fn payloads_arrive_unchanged_and_null_is_a_tombstone() {
    let Some(store) = open_with_types().await else { return };
    let (json, text) = ("application/json", "text/plain; charset=utf-8");
    for (kind, value, bytes, media_type) in [
        ("json", r#"'{"b":1e3,  "a":2}'"#, &br#"{"b":1e3,  "a":2}"#[..], json),
        ("jsonb", "'null'", b"null", json),
        ("document", "'[9007199254740993]'", b"[9007199254740993]", json),
        ("text", "''", b"", text),
        ("char(3)", "'abc'", b"abc", text),
        ("citext", "'É'", "É".as_bytes(), text),
        ("shorter", "'{}'", b"{}", json),
        ("xml", "'<a b=\"c\"/>'", b"<a b=\"c\"/>", "application/xml"),
        ("bytea", r"'\x00ff'", b"\0\xff", "application/octet-stream"),
        ("oid", "lo_from_bytea(0, '{}')", b"{}", json),
        ("hstore", "'a=>1'", br#"{"a": "1"}"#, json),
        ("int[]", "'{1,2}'", b"[1,2]", json),
    ] {
        create(&store, "payload", kind, &[value, "NULL"]).await;
        let records = publish(&store, usual(), kind).await;
        let found: Vec<_> = records.iter().map(|r| (r.payload.as_deref(), header(r, "content-type"))).collect();
        assert_eq!(found, [(Some(bytes), Some(media_type)), (None, None)], "{kind}");
    }
}

#[tokio::test]
async fn headers_keep_their_names_and_values() {
    let Some(store) = open_with_types().await else { return };
    let object = r#"'{"Tenant-Id": "é\"", "n": 9007199254740993, "none": null, "id": "x", "CE-ID": "x", "Content-Type": "a/b"}'"#;
    let pairs = r#"'[{"Key": "Tenant-Id", "Value": "é\""}, ["n", 9007199254740993], ["content-type", "a/b"]]'"#;
    for (kind, value) in [
        ("json", object),
        ("jsonb", object),
        ("document", object),
        ("text", pairs),
        ("varchar(200)", object),
        ("bytea", &format!("convert_to({object}, 'UTF8')")),
        ("hstore", "hstore(ARRAY['Tenant-Id', 'é\"', 'n', '9007199254740993', 'none', NULL, 'content-type', 'a/b'])"),
        ("text[]", "ARRAY[['Tenant-Id', 'é\"'], ['n', '9007199254740993'], ['content-type', 'a/b']]"),
    ] {
        create(&store, "extra", kind, &[value, "NULL"]).await;
        let records = publish(&store, usual().headers_column("extra"), kind).await;
        let found = ["Tenant-Id", "n", "none", "id", "CE-ID", "content-type"].map(|name| header(&records[0], name));
        assert_eq!(found, [Some("é\""), Some("9007199254740993"), None, Some("1"), None, Some("a/b")], "{kind}");
    }
    create(&store, "extra", "text", &["'not JSON'", r#"'{"a\u0000": "b"}'"#, "''"]).await;
    let found = rows(&usual().headers_column("extra").open(&store).await.unwrap()).await;
    assert_eq!(found.iter().map(|(_, row)| row.is_ok()).collect::<Vec<_>>(), [false, false, true]);
}

#[tokio::test]
async fn a_trace_column_continues_the_trace() {
    let Some(store) = open().await else { return };
    let parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
    let properties = format!("'#Mon Jan 05 10:00:00 UTC 2026\ntraceparent={parent}\ntracestate=a\\=b\n'");
    let json = format!(r#"'{{"traceparent": "{parent}", "tracestate": "a=b"}}'"#);
    create(&store, "extra", "varchar(256)", &[&properties, &json, &format!("'{parent}'"), "'#no span\n'"]).await;
    execute(&store, "ALTER TABLE outbox RENAME extra TO tracingspancontext").await;
    let records = publish(&store, usual(), "trace").await;
    let found: Vec<_> = records.iter().map(|r| (header(r, "traceparent"), header(r, "tracestate"))).collect();
    let both = (Some(parent), Some("a=b"));
    assert_eq!(found, [both, both, (Some(parent), None), (None, None)]);
}

#[tokio::test]
async fn rows_are_ordered_and_dated_by_any_type() {
    let Some(store) = open_with_types().await else { return };
    let (late, early, noon) = ("'2026-01-10 09:00'", "'2026-01-09 09:00'", "2026-01-09T12:00:00.000000Z");
    for (kind, values, time) in [
        ("timestamptz", ["'2026-01-09 12:01Z'", "'2026-01-09 13:00+01'"], Some(noon)),
        ("moment", ["'2026-01-09 12:01Z'", "'2026-01-09 12:00Z'"], Some(noon)),
        ("timestamp(3)", [late, early], Some(noon)),
        ("date", [late, early], Some("2026-01-09T03:00:00.000000Z")),
        ("bigint", ["1767960000001", "1767960000000"], Some(noon)),
        ("integer", ["10", "9"], None),
        ("numeric", ["10.5", "9.5"], None),
        ("double precision", ["10", "9"], None),
        ("text", [late, early], None),
        ("uuid", ["'ffffffff-0c55-4f0e-9d0f-2f4f0a3f7a11'", &format!("'{UUID}'")], None),
    ] {
        create(&store, "created_at", kind, &values).await;
        let adoption = usual().time_zone("America/Sao_Paulo").epoch_unit(Duration::from_millis(1));
        let adoption = if time.is_some() { adoption.time_column("created_at") } else { adoption };
        let records = publish(&store, adoption, kind).await;
        assert_eq!(records.iter().map(|r| header(r, "id").unwrap()).collect::<Vec<_>>(), ["2", "1"], "{kind}");
        assert!(time.is_none() || header(&records[0], "ce_time") == time, "{kind}: {:?}", records[0].headers);
    }
}

#[tokio::test]
async fn times_and_flags_mark_rows() {
    let Some(store) = open_with_types().await else { return };
    let local = "published_at AT TIME ZONE 'Asia/Tokyo' BETWEEN created_at AND now()";
    let epoch = "to_timestamp(published_at / 1000.0) BETWEEN created_at - interval '1 ms' AND now()";
    for (kind, is_marked) in [
        ("timestamptz", "published_at BETWEEN created_at AND now()"),
        ("moment", "published_at BETWEEN created_at AND now()"),
        ("timestamp", local),
        ("date", "published_at >= created_at::date"),
        ("text", "published_at::timestamptz BETWEEN created_at AND now()"),
        ("bigint", epoch),
        ("bigint NOT NULL DEFAULT 0", epoch),
        ("bigint DEFAULT 0", epoch),
        ("boolean", "published_at"),
        ("flag NOT NULL DEFAULT false", "published_at"),
    ] {
        create(&store, "published_at", kind, &["DEFAULT"]).await;
        let adoption = usual().time_zone("Asia/Tokyo").epoch_unit(Duration::from_millis(1));
        assert_eq!(publish(&store, adoption, kind).await.len(), 1, "{kind}");
        assert!(scalar::<bool>(&store, &format!("SELECT {is_marked} FROM outbox")).await, "{kind}");
    }
}

#[tokio::test]
async fn rows_with_a_sentinel_are_pending() {
    let Some(store) = open_with_types().await else { return };
    let times = ["now()", "'-infinity'", "'0001-01-01 00:00+14'", "'1970-01-01 03:00'", "'9999-12-31'", "'infinity'"];
    for (kind, values) in [
        ("timestamptz", &times[..]),
        ("timestamp NOT NULL", &times),
        ("date NOT NULL DEFAULT '0001-01-01'", &times),
        ("moment DEFAULT to_timestamp(0)", &times),
        ("bigint NOT NULL", &["1767960000", "0", "-62135596800"]),
        ("text", &["'2026-01-09T12:00:00Z'", "'0001-01-01T00:00:00Z'", "NULL"]),
    ] {
        create(&store, "published_at", kind, values).await;
        let records = publish(&store, usual().epoch_unit(Duration::from_secs(1)), kind).await;
        let ids: Vec<usize> = records.iter().map(|record| header(record, "id").unwrap().parse().unwrap()).collect();
        assert_eq!(ids, Vec::from_iter(2..=values.len()), "{kind}");
    }
}

#[tokio::test]
async fn statuses_mark_rows_and_other_statuses_stay() {
    let Some(store) = open_with_types().await else { return };
    for (kind, pending, published, other) in [
        ("varchar(20) NOT NULL DEFAULT 'PENDING'", "PENDING", "SENT", "FAILED"),
        ("text CHECK (published_at IN ('it''s {ID}', 'a\\b', 'x'))", "it's {ID}", "a\\b", "x"),
        ("char(1)", "N", "Y", "E"),
        ("word", "new", "sent", "Placed"),
        ("word_domain", "new", "sent", "Placed"),
        ("smallint NOT NULL DEFAULT 0", "0", "2", "-1"),
        ("boolean DEFAULT true", "true", "false", "false"),
        ("text", "NULL", "done", "failed"),
    ] {
        let sql = |value: &str| if value == "NULL" { value.into() } else { format!("'{}'", value.replace('\'', "''")) };
        create(&store, "published_at", kind, &[&sql(pending), &sql(other)]).await;
        execute(&store, "ALTER TABLE outbox ADD sent_at timestamptz").await;
        let records = publish(&store, usual().status([pending], published).published_at_column("sent_at"), kind).await;
        let all = "SELECT array_agg(concat(published_at::text, ' ', sent_at IS NULL) ORDER BY id) FROM outbox";
        let expected = vec![format!("{published} f"), format!("{other} t")];
        assert_eq!((records.len(), scalar::<Vec<String>>(&store, all).await), (1, expected), "{kind}");
    }
}

#[tokio::test]
async fn types_are_routed_to_topics() {
    let Some(store) = open().await else { return };
    let types = ["'Shop.Placed, Shop, Version=1.0'", "'Shop.Paid'", "'Shop.Order+Lost'", "'a_b'", "'axb'"];
    create(&store, "event_type", "text", &types).await;
    let routed =
        || usual().route("Shop.*", "shop").route("Shop.Paid", "paid").route("Shop.P*,*", "placed").route("a_b", "ab");
    for (adoption, rest) in [(routed(), "axb"), (routed().topic("rest"), "rest")] {
        let source = adoption.open(&store).await.unwrap();
        let topics: Vec<_> = rows(&source).await.into_iter().map(|(_, row)| row.unwrap().topic).collect();
        assert_eq!(topics, ["placed", "paid", "shop", "ab", rest]);
        let except = malote_core::ClaimExclusions { ids: Vec::new(), topics: vec!["paid".into(), rest.into()] };
        let (claimed, found) = source.claim_each(10, &except).await.unwrap().unwrap();
        source.mark(claimed, &[]).await.unwrap();
        assert_eq!(found.len(), 3);
    }
}

#[tokio::test]
async fn other_encodings_are_converted_and_invalid_bytes_block_no_other_row() {
    let Some(admin) = open().await else { return };
    let Some(url) = malote_testkit::servers::fresh_database("encoding") else { return };
    let (server, name) = url.rsplit_once('/').unwrap();
    for (encoding, keys, expected) in
        [("LATIN1", ["'é'", "'ß'"], [Ok("é"), Ok("ß")]), ("SQL_ASCII", [r"E'\xe9'", "'é'"], [Err(()), Ok("é")])]
    {
        execute(&admin, &format!("DROP DATABASE {name} WITH (FORCE)")).await;
        execute(&admin, &format!("CREATE DATABASE {name} ENCODING '{encoding}' LOCALE 'C' TEMPLATE template0")).await;
        let store = Postgres::connect(&format!("{server}/{name}")).await.unwrap();
        create(&store, "event_type", "text", &keys).await;
        let found = rows(&usual().topic("all").open(&store).await.unwrap()).await;
        let found: Vec<_> = found.iter().map(|(_, row)| row.as_ref().map(|row| &*row.kind).map_err(drop)).collect();
        assert_eq!(found, expected, "{encoding}");
        store.pool().close().await;
    }
}
