//! The console's API, tokens and notifications, over HTTP.

mod access;
mod failure_details;
mod notifications;
mod schemathesis;
mod search;

use crate::common::{
    api::{Api, expect, token, troubled},
    *,
};
use malote::{postgres::Postgres, sqlite::Sqlite};
use malote_testkit::wait::wait_until;
use serde_json::{Value, json};

#[tokio::test(flavor = "multi_thread")]
async fn a_script_reads_and_repairs_on_sqlite() {
    Box::pin(read_and_repair::<Sqlite>()).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_script_reads_and_repairs_on_postgres() {
    Box::pin(read_and_repair::<Postgres>()).await;
}

async fn read_and_repair<S: TestStore>() {
    let Some(cli) = Box::pin(troubled::<S>()).await else { return };
    let api = Api::start(&cli, "--users users --mask n").await;
    lists_match_the_command(&cli, &api).await;
    filters_select(&api).await;
    payloads_need_their_right_and_are_masked(&cli, &api).await;
    actions_are_audited(&api).await;
}

async fn lists_match_the_command(cli: &Cli, api: &Api) {
    let sorted = |mut rows: Vec<Value>| {
        rows.sort_by_key(Value::to_string);
        rows
    };
    for action in ["pause", "resume"] {
        let request = json!({"service": "ledger", "consumer": "ledger", "reason": "repair"});
        let of_type = json!({"service": "ledger", "consumer": "ledger", "type": "moved.v1", "reason": "repair"});
        for (request, done) in [(&of_type, 1), (&of_type, 0), (&request, 1), (&request, 0)] {
            assert_eq!(api.post(200, &format!("/consumers/{action}"), request).await["done"], done);
        }
    }
    let same_name = ["parked", "outbox", "scheduled", "audit"].map(|name| (name, name));
    for (path, command) in [("dead-letters", "dead list"), ("sagas", "saga list")].into_iter().chain(same_name) {
        let expected = sorted(items(&cli.json(command)).cloned().collect());
        assert!(expected.len() > 1, "{command}");
        for limit in [2, 3] {
            assert_eq!(sorted(api.all(&format!("/{path}?limit={limit}")).await), expected, "{path} by {limit}");
        }
    }
    let (status, expected) = (api.get(200, "/status").await, cli.json("status"));
    assert_eq!(status["check"], "critical");
    assert!(status["services"][0].as_object().unwrap().keys().eq(expected[0].as_object().unwrap().keys()));
    assert_eq!(api.all("/incidents?limit=1").await, [0, 1].map(|n| expected[n]["incidents"][0].clone()));
    assert_eq!(api.get(200, "/flow?id=dead/1").await["moments"], cli.json("show dead/1")["moments"]);
}

async fn filters_select(api: &Api) {
    let groups = api.get(200, "/failures").await;
    assert_eq!(column(&groups["items"], "stands"), ["given_up", "stuck", "retried"]);
    for (group, path) in items(&groups["items"]).zip(["dead-letters", "sagas", "parked"]) {
        let members = api.all(&format!("/{path}?limit=1&cause={}", group["cause_name"].as_str().unwrap())).await;
        assert_eq!(group["count"], members.len(), "{path}");
    }
    assert_eq!(api.all("/dead-letters?by=ledger&class=final&key=dead/2").await.len(), 1);
    assert_eq!(api.all("/parked?by=ledger&key=parked-1").await.len(), 2);
    // no declared filter is ignored
    let document = api.get(200, "/openapi.json").await;
    for path in ["/dead-letters", "/parked", "/outbox", "/sagas", "/audit"] {
        for name in column(&document["paths"][path]["get"]["parameters"], "name") {
            let value = match name.as_str() {
                "service" | "limit" | "cursor" => continue,
                "since" => "9999-12-31T23:59:59Z",
                "until" => "0000-01-01T00:00:00Z",
                "class" => "conflict",
                "status" => "abandoned",
                "pending" => "true&service=ledger",
                _ => "4294967295",
            };
            assert!(api.all(&format!("{path}?{name}={value}")).await.is_empty(), "{path}: {name}");
        }
    }
}

async fn payloads_need_their_right_and_are_masked(cli: &Cli, api: &Api) {
    let path = "/flow?id=dead/1&payload=true";
    let flow = api.get(200, path).await;
    let payload = items(&flow["moments"]).find_map(|moment| moment["payload"].as_str()).unwrap();
    assert_eq!(serde_json::from_str::<Value>(payload).unwrap(), json!({"key": "dead/1", "n": "•••"}));
    expect(403, api.request("GET", path).bearer_auth(token(cli, "actor", "act,administer"))).await;
}

async fn actions_are_audited(api: &Api) {
    for (service, action, count) in [
        ("ledger", "retry", 2),
        ("ledger", "redrive", 3),
        ("ledger", "replay", 6),
        ("ledger", "resolve", 1),
        ("order", "resolve", 1),
        ("order", "saga_retry", 2),
    ] {
        let request = json!({"service": service, "action": action, "select": {"all": true}, "reason": action});
        assert_eq!(api.post(200, "/actions/preview", &request).await["count"], count, "{action}");
        let run = api.run(&request).await;
        assert!(run["state"] == "finished" && run["done"] == count, "{run}");
        let audit = api.all(&format!("/audit?service={service}&actor=bot")).await;
        // a saga action is audited when its service executes it
        assert!(action == "saga_retry" || audit.iter().any(|entry| entry["reason"] == action), "{action}: {audit:?}");
    }
    assert_eq!(api.get(200, "/status?max_stuck=2&max_age=1h").await["check"], "ok");
    assert_eq!(api.get(200, "/status?max_stuck=2&max_age=0s").await["check"], "critical");
}

fn discard_all() -> Value {
    json!({"service": "a", "action": "discard", "select": {"all": true}, "reason": "obsolete"})
}

#[tokio::test]
async fn a_large_preview_reports_how_the_run_would_end() {
    let cli = Cli::on_file();
    cli.sql(
        "a.db",
        "WITH RECURSIVE s (n) AS (VALUES (1) UNION ALL SELECT n + 1 FROM s WHERE n < 10002)
         INSERT INTO malote_dead (by, what, topic, reason, attempts, record_headers, first_at, last_at)
         SELECT 'consumer a', n, 't', 'why', 1, '[]', 0, 0 FROM s",
    );
    let (api, mut request) = (Api::start(&cli, "--users users").await, discard_all());
    for (limit, state) in [(10_002, "finished"), (10_001, "limited")] {
        request["limit"] = json!(limit);
        let preview = api.post(200, "/actions/preview", &request).await;
        assert_eq!(json!([preview["state"], preview["count"], preview["unchecked"]]), json!([state, limit, 2]));
    }
}

#[tokio::test]
async fn a_stopped_run_continues_within_the_bound_of_its_preview() {
    let cli = Cli::on_file();
    cli.sql(
        "a.db",
        "WITH RECURSIVE s (n) AS (VALUES (1) UNION ALL SELECT n + 1 FROM s WHERE n < 500)
         INSERT INTO malote_dead (by, what, topic, key, reason, attempts, record_headers, first_at, last_at)
         SELECT 'consumer a', n, 't', n, 'postgres://app:canary@db', 1, '[]', 0, 0 FROM s",
    );
    let (api, mut request) = (Api::start(&cli, "--users users").await, discard_all());
    request["continuation"] = api.post(200, "/actions/preview", &request).await["continuation"].take();
    cli.add_dead_letter("a.db", "newer");
    request["rate"] = json!(1);
    let started = api.request("POST", "/actions").bearer_auth(&api.token).json(&request).send().await.unwrap();
    let path = started.headers()["location"].to_str().unwrap().strip_prefix("/ops/api/v1").unwrap();
    wait_until("the run progresses", async || api.get(200, path).await, |run| run["done"] != 0).await;
    let stopped = api.post(200, &format!("{path}/stop?wait_seconds=30"), &json!({})).await;
    assert_eq!(stopped["state"], "stopped");
    let mut request = stopped["request"].clone();
    (request["continuation"], request["reason"]) = (stopped["continuation"].clone(), json!("the rest"));
    request["rate"] = json!(1_000_000);
    assert_eq!(api.run(&request).await["done"], stopped["remaining"]);
    assert_eq!(column(&cli.json("dead list"), "key"), ["newer"]);
}

#[tokio::test]
async fn a_mistake_is_refused_and_changes_nothing() {
    let cli = Cli::on_file();
    ["one", "two"].iter().for_each(|key| cli.add_dead_letter("a.db", key));
    let api = Api::start(&cli, "--users users").await;
    for (field, value) in [
        ("select", json!({"topic": "t", "kye": "one"})),
        ("select", json!({"topic": "t", "key": null})),
        ("select", json!({"topic": "t", "key": ""})),
        ("select", json!({"topic": "t", "ids": []})),
        ("select", json!({"topic": "t", "definition": "purchase"})),
        ("select", json!({"since": "-99999-01-01T00:00:00Z"})),
        ("select", json!({"all": true, "key": "one"})),
        ("select", json!({})),
        ("select", json!([true])),
        ("key", json!("one")),
        ("dry_run", json!(true)),
        ("continuation", Value::Null),
        ("limit", json!(0)),
        ("reason", json!(" ")),
    ] {
        let mut request = discard_all();
        request[field] = value;
        api.post(400, "/actions", &request).await;
    }
    api.post(400, "/actions?dry_run=true", &discard_all()).await;
    api.post(413, "/actions", &json!({"reason": "x".repeat(256 << 10)})).await;
    api.post(404, "/consumers/pause", &json!({"service": "a", "consumer": "b", "reason": "typo"})).await;
    api.post(404, "/consumers/pause", &json!({"service": "a", "consumer": "a", "type": "t", "reason": "typo"})).await;
    api.post(405, "/status", &json!({})).await;
    let next = api.get(200, "/dead-letters?limit=1").await["next"].take();
    for query in
        ["kye=one", "key=", "key=a&key=b", "limit=0", "cursor=x", &format!("cursor={}", next.as_str().unwrap())]
    {
        api.get(400, &format!("/outbox?{query}")).await;
    }
    for path in ["/outbox?service=b", "/dead", "/actions/1", "/flow?id=three", "/%ff"] {
        api.get(404, path).await;
    }
    assert_eq!((rows(&cli.json("dead list")), api.get(200, "/actions").await), (2, json!({"items": []})));
}

#[tokio::test]
async fn an_unreadable_service_is_never_reported_as_empty() {
    let cli = Cli::new(&[("malote.toml", "services.a.store = 'a.db'\nservices.b.store = 'b.db'")]).migrated(&["a.db"]);
    let api = Api::start(&cli, "--users users").await;
    for path in ["/status", "/failures"] {
        assert_eq!(column(&api.get(200, path).await["unreadable"], "service"), ["b"]);
    }
    assert_eq!(api.get(200, "/status").await["check"], "unknown");
    api.get(503, "/dead-letters").await;
    api.get(503, "/flow?id=payment").await;
    api.get(200, "/dead-letters?service=a").await;
}
