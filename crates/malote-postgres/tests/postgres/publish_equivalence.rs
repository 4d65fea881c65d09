//! Migration 28 changes only the cost of `malote.publish()`.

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

const CONFIGURATIONS: [&str; 6] = [
    r#"declaration VALUES ('shop', gen_random_uuid(), gen_random_uuid(), false, '{}', '{"a.v1": ["t"]}')"#,
    r#"declaration VALUES ('bank', gen_random_uuid(), gen_random_uuid(), true, '{}', '{"a.v1": ["a.v1"]}')"#,
    "setting VALUES ('topic-defaults-to-type', 1), ('header-id-may-repeat', 1)",
    r#"setting VALUES ('flow:["shop","a.v1",["b.v1"]]', 1e12)"#,
    r#"setting VALUES ('flow:["shop","a.v1",["a.v1"]]', 2e12)"#,
    r#"setting VALUES ('flow:["bank","q\"",["b.v1"]]', 3e12)"#,
];

/// Each argument's values, separated by `|`. The first is the ordinary one.
const ARGUMENTS: [(&str, &str); 7] = [
    ("type", r#"'a.v1'|'b.v1'|'a'|'q"'|'é'|' '|NULL"#),
    ("payload", r#"'{"n": 1}'|'[1]'::jsonb|'1'::bytea|'"{}"'|'{'|''|'\xff'::bytea|NULL"#),
    ("key", "'k'|'other'|7|NULL|''|' '|'undefined'|'é'|repeat('k', 1025)"),
    ("topic", "NULL|'t'|'a.v1'|'..'|'a b'"),
    ("due_at", "NULL|'2100-01-01Z'|'1970-02-01Z'|'infinity'"),
    ("id", "NULL|'i'|'018f0000-0000-7000-8000-000000000001'|''"),
    ("headers", r#"'{}'|NULL|'null'|' { } '|'[]'|'"{}"'|'{}'::jsonb"#),
];
const HEADER_NAMES: &str =
    "tenant|source|Source|correlationid|Correlation-ID|causationid|traceparent|tracestate|id|time|datacontenttype";
const HEADER_VALUES: &str = r#""x"|"shop"|""|"undefined"|"é\n"|"\u0000"|null|7|{"a": null}"#;

struct Generator(fastrand::Rng);

impl Generator {
    fn any<'a>(&mut self, values: &'a str) -> &'a str {
        self.0.choice(Vec::from_iter(values.split('|'))).unwrap()
    }

    fn usual<'a>(&mut self, values: &'a str) -> &'a str {
        if self.0.u8(..4) == 0 { self.any(values) } else { values.split('|').next().unwrap() }
    }

    fn call(&mut self) -> String {
        let mut arguments = ARGUMENTS.map(|(name, values)| format!("{name} => {}", self.usual(values)));
        if self.0.u8(..3) == 0 {
            let headers =
                (0..self.0.u8(1..4)).map(|_| format!(r#""{}": {}"#, self.any(HEADER_NAMES), self.any(HEADER_VALUES)));
            arguments[6] = format!("headers => '{{{} }} '", Vec::from_iter(headers).join(", "));
        }
        publish(&arguments.join(", "))
    }

    fn admission(&mut self) -> String {
        let mut headers = json!({});
        for name in ["source", "correlationid", "causationid", "traceparent", self.usual("tracestate|id|time")] {
            if self.0.u8(..4) > 0 {
                headers[name] = self.usual("shop|| |undefined|é\n\u{1}\\|a\": \"b\", ").into();
            }
        }
        admit(&headers)
    }

    /// Sets up the database and the admission, and then makes `calls`.
    fn transaction(&mut self, calls: &str) -> String {
        let configurations = CONFIGURATIONS.iter().filter(|_| self.0.u8(..3) == 0);
        let inserts = Vec::from_iter(configurations.map(|rows| format!("INSERT INTO malote.{rows};\n"))).concat();
        let admission = if self.0.bool() { self.admission() } else { String::new() };
        format!("{inserts}{admission}{calls}")
    }
}

fn admit(headers: &serde_json::Value) -> String {
    let admission = json!({"id_seed": "s", "id_millis": 1, "lane": "undefined", "headers": headers});
    format!("SET LOCAL malote_admission.current = '{admission}';\n")
}

fn publish(arguments: &str) -> String {
    format!("\\unset id\nSELECT malote.publish({arguments}) AS id \\gset\n\\warn :SQLSTATE :id\n")
}

/// Enough events to fill the list of `derived_id`, with subjects that repeat.
const MANY_EVENTS: &str = "SELECT malote.publish('a.v1', '1', n % 7) FROM generate_series(1, 50) n;\n";

fn transactions() -> Vec<String> {
    let mut generator = Generator(fastrand::Rng::with_seed(28));
    let admitted = admit(&json!({"source": "shop", "correlationid": "c"}));
    let mut all = vec![
        format!("{admitted}{MANY_EVENTS}"),
        format!("INSERT INTO malote.{};\n{}", CONFIGURATIONS[5], publish(r#"'q"', '1', 'k', 't'"#)),
    ];
    for _ in 0..300 {
        let calls: String = (0..5).map(|_| generator.call()).collect();
        all.push(generator.transaction(&calls));
    }
    let listed = include_str!("publish_arguments.tsv").lines().filter(|line| !line.starts_with('#'));
    for line in listed.filter(|line| !line.contains("BINARY") && !line.contains("now()")) {
        all.push(generator.transaction(&publish(&format!("'a.v1', {}", line.rsplit('\t').next().unwrap()))));
    }
    // around the size limit, and the bounds below which the size is not computed
    for (payload, text) in [(899_999, 39_800), (899_999, 50_000), (999_000, 1), (999_500, 1)] {
        let call = |key: usize| publish(&format!("'a.v1', repeat('1', {payload}), repeat('k', {key})"));
        all.extend([call(text), admit(&json!({"tracestate": "t".repeat(text)})) + &call(1)]);
    }
    all
}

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

#[test]
fn results_messages_rows_and_privileges_are_those_of_the_previous_migration() {
    let Some(url) = database_before_migration() else { return };
    let mut transactions = transactions();
    let functions = "SELECT array_agg((oid, proowner, proacl, prosecdef, proconfig) ORDER BY oid) AS functions \
                     FROM pg_proc WHERE pronamespace = 'malote'::regnamespace \\gset\n\\warn :functions";
    transactions.push(functions.into());
    let before = outcomes(&url, &transactions);
    for (outcome, at_least) in [("\n00000 ", 500), ("WARNING", 100), ("ERROR", 100), ("the limit is", 4)] {
        assert!(before.concat().matches(outcome).count() >= at_least, "too few cases with {outcome}");
    }
    assert_eq!(psql(&url, MIGRATION), "");
    for ((statements, before), after) in transactions.iter().zip(before).zip(outcomes(&url, &transactions)) {
        assert_eq!(before, after, "{statements}");
    }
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
