//! Migration 28 changes how `derived_id` counts events, but not the ids.

use malote_postgres::Postgres;
use malote_testkit::servers;
use serde_json::json;
use std::{fs, process::Command};

const MIGRATION: &str = include_str!("../../sql/migrations/0028_publish.sql");

/// With it, two runs generate the same ids. `stored` shows all that a call writes, except positions and clock times.
const SETUP: &str = r"
    CREATE SEQUENCE ids;
    CREATE FUNCTION public.gen_random_uuid() RETURNS uuid LANGUAGE sql AS $$ SELECT md5(nextval('ids')::text)::uuid $$;
    CREATE VIEW stored AS SELECT concat(
        ARRAY(SELECT (id, type, topic, md5(key), headers, md5(payload)) FROM malote.outbox ORDER BY seq),
        ARRAY(SELECT (id, type, topic, md5(key), headers, md5(payload), due_at) FROM malote.scheduled ORDER BY id),
        ARRAY(SELECT (hash, event_id, checksum, resolved) FROM malote.given_id ORDER BY hash),
        ARRAY(SELECT (consumer, type, key, event_id, due_at - begun_at) FROM malote.flow ORDER BY 1)) AS stored;";

fn admit(headers: &serde_json::Value) -> String {
    let admission = json!({"id_seed": "s", "id_millis": 1, "lane": "undefined", "headers": headers});
    format!("SET LOCAL malote_admission.current = '{admission}';\n")
}

/// Enough events to fill the list of `derived_id`, with subjects that repeat.
const MANY_EVENTS: &str = "SELECT malote.publish('a.v1', '1', n % 7) FROM generate_series(1, 50) n;\n";

/// Returns the server's messages, and what the script prints with `\warn`.
fn psql(url: &str, script: &str) -> String {
    let file = tempfile::NamedTempFile::new().unwrap();
    fs::write(&file, script).unwrap();
    let mut psql = Command::new(servers::postgres_program("psql").unwrap());
    psql.args(["-Xq", "-v", "ON_ERROR_ROLLBACK=on", "-v", "SHOW_CONTEXT=never", url]);
    let output = psql.env("PGCLIENTENCODING", "UTF8").stdin(file.reopen().unwrap()).output().unwrap();
    String::from_utf8(output.stderr).unwrap()
}

/// Runs each transaction and rolls it back. Returns its messages, results and rows.
fn outcomes(url: &str, transactions: &[String]) -> Vec<String> {
    let mut script = "SET search_path = public, pg_catalog; ALTER SEQUENCE ids RESTART;\n".to_owned();
    for statements in transactions {
        script += &format!("BEGIN;\n{statements}\nTABLE stored \\gset\n\\warn :stored END\nROLLBACK;\n");
    }
    let outcomes = Vec::from_iter(psql(url, &script).split_terminator("END\n").map(str::to_owned));
    assert_eq!(outcomes.len(), transactions.len(), "{:?}", outcomes.last());
    outcomes
}

fn database_before_migration() -> Option<String> {
    let url = servers::fresh_database("equivalence")?;
    let script = Postgres::migration_sql("malote", 0).unwrap();
    let messages = psql(&url, &format!("{}{SETUP}", script.split_once("\n-- 28: ").unwrap().0));
    assert!(!messages.contains("ERROR"), "{messages}");
    Some(url)
}

/// Consumers would drop an event that repeats an id.
#[test]
fn derived_ids_continue_in_a_transaction_that_spans_the_migration() {
    let Some(url) = database_before_migration() else { return };
    let around = |between: &str| [admit(&json!({})).as_str(), MANY_EVENTS, between, MANY_EVENTS].concat();
    let outcomes = outcomes(&url, &[around(""), around(MIGRATION)]);
    assert_eq!(outcomes[0].matches("a.v1").count(), 100);
    assert_eq!(outcomes[0], outcomes[1]);
}
