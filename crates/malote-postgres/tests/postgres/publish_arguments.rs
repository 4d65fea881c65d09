//! `malote.publish()` honours or reports every argument.

use crate::common::{execute, migrated, open, outbox, scalar};
use malote_core::wire;
use malote_postgres::Postgres;
use malote_testkit::servers;
use serde_json::{Value, json};
use sqlx::{AssertSqlSafe, Executor, PgPool};
use std::process::Command;
use uuid::Uuid;

pub const STRICT_MODE: &str = "INSERT INTO malote.declaration (service, id, release, strict_mode, content, emits) \
                               VALUES ('shop', gen_random_uuid(), gen_random_uuid(), true, '{}', '{}')";

pub async fn call(store: &Postgres, arguments: &str) -> Result<Uuid, String> {
    let query = sqlx::query_scalar(AssertSqlSafe(format!("SELECT malote.publish({arguments})")));
    query.fetch_one(store.pool()).await.map_err(|error| error.to_string())
}

/// The server's messages for each call. sqlx has no access to warnings.
pub fn messages(url: &str, calls: impl IntoIterator<Item = String>) -> Vec<String> {
    let mut psql = Command::new(servers::postgres_program("psql").unwrap());
    for arguments in calls {
        psql.args(["-c", &format!("SELECT malote.publish({arguments})"), "-c", r"\warn END"]);
    }
    let output = psql.args(["-X", url]).env("PGCLIENTENCODING", "UTF8").output().unwrap();
    String::from_utf8(output.stderr).unwrap().split_terminator("END\n").map(str::to_owned).collect()
}

#[tokio::test]
async fn a_mistake_is_a_warning_and_in_strict_mode_an_error() {
    let Some(url) = servers::fresh_database("mistakes") else { return };
    let store = migrated(Postgres::builder(&url)).await;
    let lines = include_str!("publish_arguments.tsv").lines().filter(|line| !line.starts_with('#'));
    let cases: Vec<[&str; 3]> = lines.map(|line| Vec::from_iter(line.split('\t')).try_into().unwrap()).collect();
    let binary = r#"headers => '{"datacontenttype": "application/protobuf"}'"#;
    for level_of_mistake in ["WARNING", "ERROR"] {
        let calls = cases.iter().map(|[.., arguments]| format!("'a.v1', {}", arguments.replace("BINARY", binary)));
        let (messages, mut published) = (messages(&url, calls), 0);
        assert_eq!(messages.len(), cases.len(), "{messages:?}");
        for ([kind, expected, arguments], message) in cases.iter().zip(messages) {
            let is_expected = match *kind {
                "valid" => message.is_empty(),
                "mistake" => message.starts_with(level_of_mistake) && message.contains("HINT"),
                _ => message.starts_with("ERROR"),
            };
            assert!(is_expected && message.contains(expected) && !message.contains("secret"), "{arguments}: {message}");
            published += i64::from(!message.starts_with("ERROR"));
        }
        let rows = "SELECT (SELECT count(*) FROM malote.outbox) + (SELECT count(*) FROM malote.scheduled)";
        assert_eq!(scalar::<i64>(&store, rows).await, published);
        execute(&store, &format!("TRUNCATE malote.outbox, malote.scheduled, malote.given_id; {STRICT_MODE}")).await;
    }
}

/// The checks are written in SQL, and the delivery in Rust.
#[tokio::test]
async fn every_header_that_strict_mode_accepts_reaches_the_consumer() {
    let Some(store) = open().await else { return };
    execute(&store, STRICT_MODE).await;
    let names = "id source type time specversion partitionkey sequence data datacontenttype correlationid causationid \
                 traceparent tracestate subject data_base64 content-type maloteonlyfor malotegivenid é";
    let trace = format!("00-{}-{}-01", "a".repeat(32), "b".repeat(16));
    let time = "2026-05-04T10:11:12.000000Z";
    let values = json!(["", " ", "k", "é\n", "1.0", trace, time, "x".repeat(4097), 7, 0.1, true, [1], {"a": "b"}]);
    let mut accepted = 0;
    for name in names.split(' ').flat_map(|name| [name.to_owned(), name.to_uppercase(), format!("_{name}")]) {
        for value in values.as_array().unwrap() {
            if call(&store, &format!("'a.v1', '{{}}', 'k', headers => '{}'", json!({&name: value}))).await.is_err() {
                continue;
            }
            accepted += 1;
            let sent = outbox(&store).await.remove(0).envelope.unwrap();
            execute(&store, "DELETE FROM malote.outbox; DELETE FROM malote.given_id").await;
            let given = value.as_str().map_or_else(|| Value::to_string(value), str::to_owned);
            let received = wire::decode("a.v1", &wire::encode(&sent)).unwrap();
            // a sidecar's request has these, except the empty ones
            let forwarded = wire::encode(&received).headers;
            let has = |header: &str| !given.is_empty() && forwarded.contains(&(header.into(), given.clone().into()));
            let has_arrived = match &*name.to_lowercase().replace(['_', '-'], "") {
                "id" => has("ce_malotegivenid"),
                "datacontenttype" => has("content-type"),
                "time" => wire::time(&given) == Some(received.time),
                "traceparent" | "tracestate" if given.is_empty() => received.trace.is_none(),
                attribute => has(&format!("ce_{attribute}")),
            };
            assert!(has_arrived, "{name}: {value} is not in {forwarded:?}");
        }
    }
    assert!(accepted > 200, "{accepted}");
}

#[tokio::test]
async fn record_headers_are_sent_under_their_exact_names_beside_the_attributes() {
    let Some(store) = open().await else { return };
    let arguments =
        r#"'a.v1', '{}', 'k', headers => '{"Tenant-Id": "a"} ', record_headers => '{"Tenant-Id": "b", "x": null}'"#;
    call(&store, arguments).await.unwrap();
    let mut headers = wire::encode(&outbox(&store).await.remove(0).envelope.unwrap()).headers;
    let last = headers.split_off(headers.len() - 2);
    assert_eq!(last, [("ce_tenantid".into(), "a".into()), ("Tenant-Id".into(), "b".into())]);
}

#[tokio::test]
async fn every_call_of_an_earlier_release_resolves_to_the_same_function() {
    let Some(url) = servers::fresh_database("overloads") else { return };
    let script = Postgres::migration_sql("malote", 0).unwrap();
    let pool = PgPool::connect(&url).await.unwrap();
    pool.execute(AssertSqlSafe(script.split_once("\n-- 18: ").unwrap().0)).await.unwrap();
    pool.execute(include_str!("publish_overloads.sql")).await.unwrap();
    pool.execute("CREATE VIEW dependent AS SELECT malote.publish('a.v1', '{}')").await.unwrap();

    let store = migrated(Postgres::builder(&url)).await;
    assert!(scalar::<i64>(&store, "SELECT count(function) FROM calls").await > 800);
    for failure in [
        "resolve(arguments) IS DISTINCT FROM function",
        "arguments ~ '=>' AND EXISTS (SELECT FROM unnest('{NULL,NULL::varchar,NULL::uuid,7}'::text[]) AS id \
                                       WHERE resolve(arguments || ', id => ' || coalesce(id, 'NULL')) IS NULL)",
        "arguments ~ '=>' AND resolve(arguments || ', record_headers => NULL') IS NULL",
    ] {
        let failures = format!("SELECT ARRAY(SELECT arguments FROM calls WHERE function IS NOT NULL AND {failure})");
        assert_eq!(scalar::<Vec<String>>(&store, &failures).await, [""; 0]);
    }
    execute(&store, "TABLE dependent").await;
}

#[tokio::test]
async fn events_and_replies_use_the_declared_topic() {
    let Some(store) = open().await else { return };
    // the command's key and trace are invalid, which must not prevent the reply
    let admission = json!({"consumer": "shop", "operation": "o", "address": {}, "key": "undefined", "id_seed": "s",
                           "id_millis": 1, "headers": {"traceparent": "x"}});
    let script = format!(
        r#"{STRICT_MODE}; UPDATE malote.declaration SET emits = '{{"a.v1": ["declared"]}}';
           SELECT malote.publish('a.v1', '1'), malote.publish('a.v1', '1', 'k', due_at => now());
           INSERT INTO malote.operation (consumer, id, topic) VALUES ('shop', 'o', '');
           SET LOCAL malote_admission.current = '{admission}'"#
    );
    for (arguments, cause) in
        [(r#"'"{}"'"#, "encoded twice"), ("'1', ' k'", "outer spaces"), ("'1', 'k', 't'", "topic")]
    {
        let refused =
            store.pool().execute(AssertSqlSafe(format!("{script}; SELECT malote.reply('a.v1', {arguments})")));
        assert!(refused.await.unwrap_err().to_string().contains(cause), "{arguments}");
    }
    execute(&store, &format!("{script}; SELECT malote.reply('a.v1', '1')")).await;
    let topics = ["outbox", "scheduled", "operation"].map(|table| format!("SELECT topic FROM malote.{table}"));
    let topics: Vec<String> = scalar(&store, &format!("SELECT ARRAY({})", topics.join(" UNION ALL "))).await;
    assert_eq!(topics, ["declared"; 4]);
}
