//! The inbox row decides what became of an event.

use crate::scene::{Scene, run};
use serde_json::{Value, json};
use sqlx::AssertSqlSafe;
use std::collections::BTreeMap;

type Headers = &'static [(&'static str, &'static str)];

const DEAD: &str = "SELECT reason FROM malote.dead ORDER BY reason";

#[tokio::test(flavor = "multi_thread")]
async fn a_commit_is_a_success_whatever_the_response() {
    let Some(mut scene) = Scene::retrying_soon(&["--attempts", "2"]).await else { return };
    scene.ping(0..5).await;
    for (n, status) in [(0, 200), (1, 500), (2, 404)] {
        assert_eq!(scene.handle(status).await, n);
    }
    // also on the last attempt
    scene.next().await.answer(500, &[]);
    assert_eq!([scene.handle(500).await, scene.handle(200).await], [3, 4]);
    scene.until_rows("SELECT what FROM malote.parked UNION ALL SELECT what FROM malote.dead", 0).await;
}

/// On a first attempt, and on a retry. A gateway's error is a lost response.
#[tokio::test(flavor = "multi_thread")]
async fn a_failure_that_has_committed_is_an_incident() {
    const INCIDENTS: &str = "SELECT kind FROM malote.incident";
    let Some(mut scene) = Scene::retrying_soon(&[]).await else { return };
    let responses: [(u16, Headers); 5] = [
        (504, &[]),
        (500, &[("malote-error", "EOF"), ("malote-commit", "unknown")]),
        (503, &[]),
        (200, &[("malote-reject", "no")]),
        (429, &[("retry-after", "1")]),
    ];
    for ((status, headers), is_retry) in
        responses.into_iter().flat_map(|response| [(response, false), (response, true)])
    {
        scene.ping(0..2).await;
        if is_retry {
            scene.next().await.answer(500, &[]);
        }
        let call = scene.next().await;
        scene.admit(&call).await.unwrap().commit().await.unwrap();
        call.answer(status, headers);
        assert_eq!(scene.handle(200).await, 1);
        let is_incident = !matches!(status, 500 | 504);
        scene.until_rows(INCIDENTS, is_incident.into()).await;
        let printed = String::from_utf8(scene.malote(&["status"]).stdout).unwrap();
        assert_eq!(printed.contains("failure-committed"), is_incident, "{printed}");
        scene.execute("DELETE FROM malote.incident").await;
    }
}

/// Another replica commits the event during a first attempt, and during a retry.
#[tokio::test(flavor = "multi_thread")]
async fn a_commit_of_another_request_is_no_incident() {
    let Some(mut scene) = Scene::retrying_soon(&[]).await else { return };
    scene.ping(0..3).await;
    let call = scene.next().await;
    let id = call.event()["id"].as_str().unwrap().to_owned();
    scene
        .execute(&format!(
            "INSERT INTO malote.inbox (consumer, event_id, day, request) VALUES ('app', '{id}', '1970-01-01', 1)"
        ))
        .await;
    call.answer(500, &[]);
    scene.next().await.answer(500, &[]);
    let retry = scene.next().await;
    assert_eq!(retry.n(), 1);
    let id = retry.event()["id"].as_str().unwrap().to_owned();
    scene.execute(&format!("UPDATE malote.inbox SET state = 'done', request = 1 WHERE event_id = '{id}'")).await;
    retry.answer(500, &[]);
    assert_eq!(scene.handle(200).await, 2);
    scene.until_rows("SELECT kind FROM malote.incident", 0).await;
}

/// They queue behind an event that becomes a dead letter, succeeds, or is retried.
#[tokio::test(flavor = "multi_thread")]
async fn duplicates_stay_handled_after_a_crash() {
    let Some(mut scene) = Scene::retrying_soon(&[]).await else { return };
    scene.ping(0..2).await;
    assert_eq!([scene.handle(200).await, scene.handle(200).await], [0, 1]);
    scene.kill().await;
    for n in 2..6 {
        scene.ping([n]).await;
        scene.resend(n + 1).await;
    }
    scene.ping([6]).await;
    scene.fleet.restart(0);
    scene.next().await.answer(400, &[("malote-reject", "never")]);
    assert_eq!(scene.handle(200).await, 3);
    scene.next().await.answer(500, &[]);
    assert_eq!([scene.handle(200).await, scene.handle(200).await, scene.handle(200).await], [4, 5, 6]);
}

#[tokio::test(flavor = "multi_thread")]
async fn no_response_discards_an_event() {
    let Some(mut scene) = Scene::start(&["--attempts", "2"]).await else { return };
    scene.ping(0..5).await;
    let responses: [(i64, u16, Headers); 7] = [
        (0, 200, &[]),
        (0, 200, &[]),
        (1, 307, &[("location", "/events")]),
        (1, 307, &[("location", "/events")]),
        (2, 422, &[("malote-reject", "no such account")]),
        (3, 429, &[("retry-after", "0")]),
        (3, 404, &[]),
    ];
    for (n, status, headers) in responses {
        let call = scene.next().await;
        assert_eq!(call.n(), n);
        call.answer(status, headers);
    }
    assert_eq!([scene.handle(200).await, scene.handle(200).await], [3, 4]);
    let reasons = scene.until_rows(DEAD, 3).await.join("\n");
    for reason in ["malote.admit(token)", "redirects are not followed", "rejected it: no such account"] {
        assert!(reasons.contains(reason), "{reasons}");
    }
    scene.until_rows("SELECT kind FROM malote.incident", 0).await;
    let story = String::from_utf8(scene.malote(&["show", "k"]).stdout).unwrap();
    assert_eq!(story.lines().filter(|line| line.contains("  handled  ")).count(), 2, "{story}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_request_that_timed_out_is_not_admitted() {
    let Some(mut scene) = Scene::retrying_soon(&["--attempts", "3", "--timeout", "500ms"]).await else { return };
    scene.ping(0..2).await;
    let mut earlier = Vec::new();
    while earlier.last().is_none_or(|call: &crate::scene::Call| call.n() == 0) {
        let call = scene.next().await;
        for late in &earlier {
            assert!(scene.admit(late).await.is_none(), "one of {} earlier requests is admitted", earlier.len());
        }
        earlier.push(call);
    }
}

/// For an event that is handled, and for a command that is answered.
#[tokio::test(flavor = "multi_thread")]
async fn a_refused_request_cannot_write() {
    let Some(mut scene) = Scene::start(&[]).await else { return };
    scene.execute("CREATE TABLE work (n int)").await;
    for is_command in [false, true] {
        if is_command {
            scene.command("do").await
        } else {
            scene.ping([0]).await
        }
        let call = scene.next().await;
        let mut tx = scene.admit(&call).await.unwrap();
        if is_command {
            run(&mut tx, "SELECT malote.reply('done', '{}')").await.unwrap();
        }
        tx.commit().await.unwrap();
        let admit = format!("malote.admit('{}')", call.header("malote-attempt"));
        for work in ["INSERT INTO work VALUES (0)", "SELECT malote.publish('pong', '{}')"] {
            let mut tx = scene.db.begin().await.unwrap();
            let error = run(&mut tx, &format!("SELECT {admit}; {work}")).await.unwrap_err();
            assert!(error.contains("read-only transaction"), "{error}");
        }
        // a statement that uses the result is not refused
        scene.execute(&format!("INSERT INTO work SELECT 0 WHERE {admit}")).await;
        call.answer(200, &[]);
    }
    scene.until_rows("SELECT n::text FROM work", 0).await;
}

/// On a first attempt, and on a retry.
#[tokio::test(flavor = "multi_thread")]
async fn a_key_waits_for_an_open_transaction() {
    let Some(mut scene) = Scene::retrying_soon(&["--attempts", "2"]).await else { return };
    scene.ping(0..3).await;
    for n in 0..2 {
        if n == 1 {
            scene.next().await.answer(500, &[]);
        }
        let call = scene.next().await;
        assert_eq!(call.n(), n);
        let tx = scene.admit(&call).await.unwrap();
        call.answer(500, &[("malote-reject", "too early")]);
        scene.until_blocked().await;
        tx.commit().await.unwrap();
    }
    assert_eq!(scene.handle(200).await, 2);
    scene.until_rows("SELECT kind FROM malote.incident", 1).await;
    scene.until_rows(DEAD, 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_server_ends_a_frozen_transaction() {
    let Some(mut scene) = Scene::start(&["--timeout", "500ms"]).await else { return };
    scene.ping([0]).await;
    let (_call, frozen) = loop {
        let call = scene.next().await;
        // on a slow machine, a request may have timed out already
        if let Some(tx) = scene.admit(&call).await {
            break (call, tx);
        }
    };
    assert_eq!(scene.next().await.n(), 0);
    assert!(frozen.commit().await.is_err());
}

/// With a first attempt and a retry due.
#[tokio::test(flavor = "multi_thread")]
async fn an_outage_uses_no_attempts() {
    let Some(mut scene) = Scene::start(&["--attempts", "1"]).await else { return };
    scene.ping([0]).await;
    scene.next().await.answer(429, &[("retry-after", "3600")]);
    scene.until_rows("SELECT what FROM malote.parked", 1).await;
    scene.stop_listening().await;
    scene.execute(r#"UPDATE malote.lane SET due_at = now(); SELECT malote.publish('ping', '{"n": 1}', 'other')"#).await;
    scene.until_ready_is(503).await;
    scene.until_rows("SELECT id::text FROM malote_log.member", 0).await;
    scene.listen().await;
    assert_eq!(scene.handle(200).await + scene.handle(200).await, 1);
    scene.until_rows(DEAD, 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_outage_is_noticed_without_events() {
    let Some(mut scene) = Scene::start(&[]).await else { return };
    scene.stop_listening().await;
    scene.until_ready_is(503).await;
    scene.listen().await;
    scene.until_ready_is(200).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn published_events_follow_from_the_admitted_one() {
    let Some(mut scene) = Scene::start(&[]).await else { return };
    let trace = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
    let headers = json!({"correlationid": "c'\"é", "traceparent": trace});
    scene.execute(&format!("SELECT malote.publish('ping', '{{}}', 'k', headers => $${headers}$$)")).await;
    let (cause, mut ids) = (scene.next().await, Vec::new());
    for commits in [false, true] {
        let mut tx = scene.admit(&cause).await.unwrap();
        let publish = r#"SELECT ARRAY[malote.publish('ping', '{"n": 1}', 'k', headers => '{"tenant": "t", "source": null}'),
            malote.publish('ping', '{"n": 2}', 'k', due_at => now()),
            malote.publish('ping', '{"n": 3}', key => 'k', due_at => now() + interval '1 day')]::text[]"#;
        ids.push(sqlx::query_scalar::<_, Vec<String>>(publish).fetch_one(&mut *tx).await.unwrap());
        if commits { tx.commit().await } else { tx.rollback().await }.unwrap();
    }
    assert_eq!(ids[0], ids[1], "a repeated handling publishes the same ids");
    let cause_id = cause.event()["id"].clone();
    cause.answer(200, &[]);
    for (id, tenant) in ids[0].iter().zip([json!("t"), Value::Null]) {
        let call = scene.next().await;
        let attributes =
            ["id", "source", "correlationid", "causationid", "tenant"].map(|name| call.event()[name].clone());
        assert_eq!(attributes, [json!(id), json!("app"), json!("c'\"é"), cause_id.clone(), tenant]);
        assert_eq!(call.header("traceparent")[..35], trace[..35]);
        scene.admit(&call).await.unwrap().commit().await.unwrap();
        call.answer(200, &[]);
    }
    assert_eq!(scene.until_rows("SELECT id::text FROM malote.scheduled", 1).await, ids[0][2..]);
}

#[tokio::test(flavor = "multi_thread")]
async fn sources_that_share_an_id_are_admitted_once_each() {
    let Some(mut scene) = Scene::retrying_soon(&[]).await else { return };
    let rows = r#"SELECT md5('')::uuid, 'ping', 'k', json_build_object('source', n / 2), convert_to('{"n":' || n || '}', 'UTF8')"#;
    scene
        .execute(&format!(
            "INSERT INTO malote.outbox (id, type, key, headers, payload) {rows} FROM generate_series(0, 4) n"
        ))
        .await;
    assert_eq!([scene.handle(200).await, scene.handle(200).await], [0, 2]);
    scene.next().await.answer(500, &[]);
    assert_eq!(scene.handle(200).await, 4);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_misuse_of_admit_is_named() {
    let Some(mut scene) = Scene::start(&[]).await else { return };
    scene.ping([0]).await;
    scene.ping_keys(1..2).await;
    let calls = [scene.next().await, scene.next().await];
    let [token, other] = calls.each_ref().map(|call| call.header("malote-attempt"));
    let altered = token.replace('.', ".eyAi");
    for (sql, message) in [
        ("SELECT malote.admit(NULL)".to_owned(), "needs a token"),
        ("SELECT malote.publish('a date is no due_at', '{}', current_date)".to_owned(), "does not exist"),
        (format!("SELECT malote.admit('{altered}')"), "not from a sidecar of this database"),
        ("SELECT malote.reply('pong', '{}')".to_owned(), "needs an admitted command"),
        (format!("SELECT malote.admit('{token}'); SELECT malote.reply('pong', '{{}}')"), "not a command"),
        (format!("SELECT malote.admit('{token}'); SELECT malote.admit('{token}')"), "twice"),
        (format!("SELECT malote.admit('{token}'); SELECT malote.admit('{other}')"), "twice"),
    ] {
        let mut tx = scene.db.begin().await.unwrap();
        let error = run(&mut tx, &sql).await.unwrap_err();
        assert!(error.contains(message), "{error}");
        tx.rollback().await.unwrap();
    }
}

/// In both query protocols, on a first attempt and on a retry.
#[tokio::test(flavor = "multi_thread")]
async fn autocommit_is_refused_unless_the_statement_does_the_work() {
    let Some(mut scene) = Scene::retrying_soon(&[]).await else { return };
    scene.execute("CREATE TABLE work (n int)").await;
    scene.ping(0..2).await;
    for _attempt in 0..2 {
        let call = scene.next().await;
        let token = call.header("malote-attempt");
        for sql in [
            "SELECT malote.admit($1)",
            "select * from malote.admit(CAST($1 AS text)) ok;",
            "-- name: Admit :one\nSELECT malote.admit($1)::boolean LIMIT 1 -- and(so on)",
            r#"SELECT s."Value" FROM (SELECT malote.admit($1) AS "Value") AS s LIMIT 2"#,
            r#"/* a */ SELECT "malote"."admit"($1) AS "isNew" /* route='events' */"#,
        ] {
            let literal = AssertSqlSafe(sql.replace("$1", &format!("'{token}'")));
            let simple = sqlx::raw_sql(literal).execute(&scene.db).await;
            for result in [simple, sqlx::query(sql).bind(token).execute(&scene.db).await] {
                assert!(result.expect_err(sql).to_string().contains("outside a transaction"), "{sql}");
            }
        }
        call.answer(500, &[]);
    }
    let call = scene.next().await;
    let work = sqlx::query("INSERT INTO work SELECT 0 WHERE malote.admit($1)").bind(call.header("malote-attempt"));
    assert_eq!(work.execute(&scene.db).await.unwrap().rows_affected(), 1);
    call.answer(200, &[]);

    // some drivers send COMMIT in the extended protocol
    let (call, mut db) = (scene.next().await, scene.db.acquire().await.unwrap());
    let admit = sqlx::query("SELECT malote.admit($1)").bind(call.header("malote-attempt"));
    for statement in [sqlx::query("BEGIN"), admit, sqlx::query("COMMIT")] {
        statement.execute(&mut *db).await.unwrap();
    }
    scene.until_rows("SELECT state FROM malote.inbox WHERE state = 'done' AND day = '1970-01-01'", 2).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_standards_libraries_accept_an_at_least_once_request() {
    let [old, new, unknown] = ["A", "B", "C"].map(|letter| format!("whsec_{}", letter.repeat(32)));
    let Some(mut scene) = Scene::start(&["--at-least-once", "--secrets", &format!("{old} {new}")]).await else {
        return;
    };
    scene.ping(0..2).await;
    let first = scene.next().await;
    let key = first.header("idempotency-key").to_owned();
    first.answer(500, &[]);
    let call = scene.next().await;
    assert_eq!([call.header("idempotency-key"), call.header("webhook-id")], [&key; 2]);
    let headers = BTreeMap::from_iter(call.headers.keys().map(|name| (name.as_str(), call.header(name.as_str()))));
    for (secret, is_known) in [(old, true), (new, true), (unknown, false)] {
        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/sidecar/receive.py");
        let output = system_tests::polyglot::python()
            .args([script, &secret, &json!(headers).to_string(), &call.body])
            .output()
            .unwrap();
        let read = serde_json::from_slice::<Value>(&output.stdout).ok();
        assert_eq!(
            read,
            is_known.then(|| json!(["ping", "k", {"n": 0}])),
            "{}",
            String::from_utf8_lossy(&output.stderr)
        );
    }
    call.answer(204, &[]);
    let next = scene.next().await;
    assert_eq!(next.n(), 1);
    assert_ne!(next.header("idempotency-key"), key);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_sidecar_runs_no_function_of_the_applications_schema() {
    let Some(mut scene) = Scene::start(&["--at-least-once"]).await else { return };
    scene.kill().await;
    for element in ["uuid", "text", "int8"] {
        let overload = format!(
            "CREATE FUNCTION public.unnest({element}[]) RETURNS SETOF {element} LANGUAGE plpgsql AS 'BEGIN RAISE ''overload''; END'"
        );
        scene.execute(&overload).await;
    }
    scene.fleet.restart(0);
    scene.ping([1]).await;
    scene.next().await.answer(200, &[]);
    scene.until_rows("SELECT DISTINCT event_id::text FROM malote.inbox", 1).await;
}
