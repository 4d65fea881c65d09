//! The SQL function `malote.publish()`, from the call to the consumer.

use crate::{
    common::*,
    own_transactions::{TRACE, serve_receiver, stuck_keys},
};
use malote::{
    inspect::{Filter, Inspect as _},
    postgres::Postgres,
    with,
};
use malote_testkit::conformance::transport::{self, Features};
use serde_json::{Map, Value, json};
use sqlx::AssertSqlSafe;
use std::{collections::BTreeSet, time::Duration};
use uuid::Uuid;

on_postgres!(
    every_combination_of_argument_types_is_accepted,
    an_invalid_event_is_refused_with_its_cause,
    an_event_has_a_correlation_id_and_keeps_its_trace,
    an_event_begins_and_ends_a_flow,
    a_given_id_takes_effect_once_even_if_the_publisher_forgets_it,
    whatever_is_accepted_is_delivered,
);

async fn call(store: &Postgres, arguments: &str) -> sqlx::Result<Uuid> {
    sqlx::query_scalar(AssertSqlSafe(format!("SELECT malote.publish({arguments})"))).fetch_one(store.pool()).await
}

async fn every_combination_of_argument_types_is_accepted(store: Postgres) {
    let keys = ["NULL", "'7'", "'7'::varchar", "7", "7::int2", "7::int8", "gen_random_uuid()"];
    let keys: Vec<_> = keys.iter().map(|key| format!(", key => {key}")).chain([String::new()]).collect();
    let mut calls = Vec::new();
    for kind in ["", "::text", "::varchar"] {
        for payload in ["", "::text", "::varchar", "::json", "::jsonb", "::bytea"] {
            for headers in
                ["", ", headers => NULL", ", headers => '{}'", ", headers => '{}'::json", ", headers => '{}'::jsonb"]
            {
                calls.extend(
                    keys.iter()
                        .map(|key| format!("SELECT malote.publish('x.v1'{kind}, '[1]'{payload}{key}{headers});")),
                );
            }
        }
    }
    // as a driver that leaves the types of parameters to the server
    let script = calls.concat() + "PREPARE untyped AS SELECT malote.publish($1, $2, $3, $4, $5)";
    sqlx::raw_sql(AssertSqlSafe(script)).execute(store.pool()).await.unwrap();
    let intact =
        "SELECT count(*) FROM malote.outbox WHERE payload = '[1]' AND (key IS NULL OR key = '7' OR length(key) = 36)";
    assert_eq!(store.count(intact).await, calls.len() as i64);
}

async fn an_invalid_event_is_refused_with_its_cause(store: Postgres) {
    for (arguments, state, cause) in [
        ("' ', '{}', topic => 't'", "22023", "the event type is NULL or blank"),
        ("'a b', '{}'", "22023", "invalid topic name \"a b\""),
        ("'x', NULL", "23502", "the payload is NULL"),
        ("'x', 'secret'", "22P02", "the payload is not valid application/json"),
        ("'x', '{}', headers => '[]'", "22023", "the headers are a JSON array"),
        (r#"'x', '{}', headers => '{"time": "yesterday"}'"#, "22007", "header \"time\" is not a timestamp"),
        ("'x', to_json(repeat('secret', 170000))", "54000", "the limit is 1000000"),
    ] {
        let error = call(&store, arguments).await.unwrap_err().into_database_error().unwrap();
        assert!(error.code().unwrap() == state && error.message().contains(cause), "{arguments}: {error:?}");
        assert!(!format!("{error:?}").contains("secret"), "the payload is quoted: {error:?}");
    }
    assert_eq!(store.count("SELECT count(*) FROM malote.outbox").await, 0);
}

async fn an_event_has_a_correlation_id_and_keeps_its_trace(store: Postgres) {
    let (running, received) = serve_receiver(&store).await;
    let ping = r#"'ping.v1', '{"key": "k", "n": 1}', 'k'"#;
    let first = call(&store, ping).await.unwrap();
    let traceparent = format!("00-{TRACE}-b7ad6b7169203331-01");
    for name in ["correlationid", "Correlation-Id"] {
        let headers = json!({name: "request 7", "traceparent": traceparent, "source": "shop"});
        call(&store, &format!("{ping}, headers => '{headers}'")).await.unwrap();
    }
    let events = received.until(|all| all.len() == 3).await;
    assert_eq!((events[0].id, &events[0].correlation_id), (first, &Some(first.to_string())));
    for event in &events[1..] {
        assert_eq!((event.correlation_id.as_deref(), &*event.source), (Some("request 7"), "shop"));
        assert_eq!(event.trace.as_ref().unwrap().parent, traceparent);
    }
    running.stop().await;
}

async fn an_event_begins_and_ends_a_flow(store: Postgres) {
    let service = async || asker(&store, &log().await).emits::<Pong>();
    serve(service().await.must_lead_to::<Ping, Pong>(Duration::ZERO)).await.stop().await;
    for arguments in ["'ping.v1', '{}', 'answered'", "'ping.v1', '{}', 'open'", "'pong.v1', '{}', 'answered'"] {
        call(&store, arguments).await.unwrap();
    }
    assert_eq!(stuck_keys(&store).await, ["open"]);

    // a release without the rule
    serve(service().await.on(with(Log::default(), hear::<malote::postgres::Tx>))).await.stop().await;
    call(&store, "'ping.v1', '{}', 'untracked'").await.unwrap();
    assert!(!stuck_keys(&store).await.contains(&"untracked".into()));
}

async fn a_given_id_takes_effect_once_even_if_the_publisher_forgets_it(store: Postgres) {
    let (running, received) = serve_receiver(&store).await;
    for id in ["evt_1", "evt_1", "evt_2"] {
        call(&store, &format!(r#"'ping.v1', '{{"key": "k", "n": 1}}', 'k', id => '{id}'"#)).await.unwrap();
        // as after a restore
        sqlx::raw_sql("DELETE FROM malote.given_id").execute(store.pool()).await.unwrap();
    }
    let events = received.until(|all| all.len() >= 2).await;
    assert_eq!(Vec::from_iter(events.iter().map(|event| &*event.headers[0].1)), ["evt_1", "evt_2"]);
    running.stop().await;
}

fn pick<'a>(rng: &mut fastrand::Rng, choices: &[&'a str]) -> &'a str {
    choices[rng.usize(..choices.len())]
}

/// A timestamp, or nearly one.
fn time(rng: &mut fastrand::Rng) -> String {
    let parts: [&[&str]; 5] = [
        &["2026-05-04", "2026-05-04", "2024-02-29", "2026-02-29", "0001-01-01", "9999-12-31", "\"2026-05-04"],
        &["T", "T", " ", "t"],
        &["10:11", "10:11:12", "23:59:60", "10:11:60", "10:11:12.5", "10:11:12.1234567890123", "24:00:00", "10"],
        &["", "Z", "z", " Z", "+01", "+0100", "-23:59", " +01:00", "GMT", " UTC", "+24:00", " CET"],
        &["", "", "[Europe/Lisbon]", "[", "\"", " ", "\n"],
    ];
    match rng.u8(..6) {
        0 => format!("{}{}", rng.i64(..) >> rng.u8(8..60), pick(rng, &["", ".5", "e3"])),
        _ => parts.iter().map(|choices| pick(rng, choices)).collect(),
    }
}

fn headers(rng: &mut fastrand::Rng) -> Value {
    let names = [
        "source",
        "datacontenttype",
        "correlationid",
        "causationid",
        "traceparent",
        "tracestate",
        "id",
        "type",
        "Time",
        "specversion",
        "partitionkey",
        "Tenant-Id",
        "-",
        "",
        "é",
    ];
    let values = json!([null, "", " ", "\u{a0}", "x", "é\n", "text/plain", "a/b+json", 7, 1e300, true, [], {"a": [1]}]);
    let values = values.as_array().unwrap();
    let mut headers = Map::new();
    for _ in 0..rng.u8(..3) {
        headers.insert(pick(rng, &names).into(), values[rng.usize(..values.len())].clone());
    }
    if rng.bool() {
        headers.insert("time".into(), time(rng).into());
    }
    headers.into()
}

/// The function's checks are written in SQL, and the relay's in Rust.
async fn whatever_is_accepted_is_delivered(store: Postgres) {
    const SEED: u64 = 1;
    const CASES: usize = 1500;
    let (rng, mut accepted) = (&mut fastrand::Rng::with_seed(SEED), BTreeSet::new());
    let publish = async |kind: &str, payload: &str, key: &str, headers: &Value| {
        let call = sqlx::query_scalar::<_, Uuid>("SELECT malote.publish($1, $2, $3, 'any', $4::json)");
        call.bind(kind).bind(payload).bind(key).bind(headers.to_string()).fetch_one(store.pool()).await
    };
    for _ in 0..CASES {
        let kind = pick(rng, &["a.v1", "a.v1", "a b", "é", "a\n", "\u{2003}"]);
        let (payload, key) =
            (pick(rng, &["{}", "{}", "1", "\"é\"", "", "{"]), pick(rng, &["k", "", " ", "\u{85}", "é\n"]));
        accepted.extend(publish(kind, payload, key, &headers(rng)).await);
    }
    assert!((CASES / 4..CASES * 3 / 4).contains(&accepted.len()), "{} were accepted", accepted.len());

    // the largest payload that is accepted beside these headers
    let headers = json!({"source": "shop", "tenant": "é".repeat(50), "tracestate": "a=b", "time": "2026-05-04T10:11Z"});
    let mut size = 1_000_000;
    while let Err(error) = publish("a.v1", &"1".repeat(size), "k", &headers).await.map(|id| accepted.insert(id)) {
        let message = error.into_database_error().unwrap().message().to_owned();
        size -= message.split(' ').find_map(|word| word.parse::<usize>().ok()).unwrap() - 1_000_000;
    }

    let (log, last) = (log().await, Log::default());
    log.ensure(&["any".into()]).await.unwrap();
    ask(&store, [ping("last", 0)]).await;
    let running = serve(asker(&store, &log).on(with(last.clone(), note::<malote::postgres::Tx>))).await;
    last.until(|all| !all.is_empty()).await;
    let dead = store.dead(&Filter::default(), 20).await.unwrap();
    assert_eq!(dead.iter().map(|row| &*row.reason).collect::<Vec<_>>(), [""; 0], "seed {SEED}");
    let mut reader = log.subscribe("reader", &["any".into()]).await.unwrap();
    let deliveries = transport::take(reader.as_mut(), accepted.len(), &Features::default()).await;
    assert_eq!(transport::opened(&deliveries).iter().map(|event| event.id).collect::<BTreeSet<_>>(), accepted);
    reader.close().await;
    running.stop().await;
}
