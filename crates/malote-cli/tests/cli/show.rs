//! `malote show`: somebody who knows only an id finds what is wrong and what helps, on both stores.

use crate::common::*;
use malote::{Message, Outbox, Store as _, Transaction as _};
use malote_console::index::Index;
use malote_core::{Expectation, IdempotencyStore, RequestKey, StoredResponse};
use malote_testkit::wait::wait_until;
use serde::{Deserialize, Serialize};
use serde_json::json;
use sqlx::{Connection as _, Executor as _, PgConnection};
use std::time::Duration;
use uuid::Uuid;

on_each_store!(
    what_does_not_move_is_told_with_the_command_that_helps,
    a_request_is_found_by_its_key_with_the_reason_of_the_refusal,
    a_beginning_is_enough_where_only_one_has_it,
    old_events_are_found_beside_a_busy_key_however_their_headers_are_written,
);

async fn what_does_not_move_is_told_with_the_command_that_helps<S: TestStore>(cli: Cli, ledger: Ledger<S>) {
    let running = ledger.start(attempts(2)).await;
    ledger.books.fail(|_| true, bank_is_away);
    ledger.publish(&[moved("payment-7", 1), moved("payment-7", 2)]).await;
    cli.until_rows("parked", 2).await;

    let story = cli.json("show payment-7");
    let pending = &story["pending"][0];
    assert_eq!(story["stands"], "retrying", "{story:#}");
    assert_eq!([&pending["attempts"], &pending["behind"]], [&json!(1), &json!(["moved.v1"])], "{story:#}");
    assert_eq!(pending["reason"], "the bank is away");
    let command = story["acts"][0]["command"].as_str().expect("a command");
    cli.prints(0, "show payment-7", &[command, "1 attempt so far", "1 message queued behind it"]);

    // what is proposed works as it stands there
    ledger.books.mend();
    ended(&cli.shell(&format!("{command} --yes")), 0);
    ledger.until_handled(&[moved("payment-7", 1), moved("payment-7", 2)]).await;
    cli.until_rows("parked", 0).await;
    let story = cli.json("show payment-7");
    assert_eq!((story["stands"].as_str(), rows(&story["pending"])), (Some("ended"), 0), "{story:#}");
    let moments = story["moments"].as_array().expect("some");
    let at = |what: &str| moments.iter().position(|one| one["what"] == what);
    let (failed, acted, handled) = (at("failed"), at("acted"), at("handled"));
    assert!(failed.is_some() && failed < acted && acted < handled, "its failures are not forgotten: {story:#}");
    assert_eq!(moments[failed.unwrap_or_default()]["detail"], "attempt 1: the bank is away");
    running.stop().await;
}

#[derive(Serialize, Deserialize)]
struct Refused {
    payment: String,
    reason: String,
}

malote::event!(Refused = "refused.v1"; key = |event| event.payment);

/// Who asked for it may know no more than that.
async fn a_request_is_found_by_its_key_with_the_reason_of_the_refusal<S: TestStore + IdempotencyStore>(
    cli: Cli,
    Ledger { store, .. }: Ledger<S>,
) {
    let request = RequestKey { caller: "shop".into(), scope: "POST /payments".into(), key: "cart 7".into() };
    let owner = Uuid::now_v7();
    store.claim(&request, &[0; 32], owner, Duration::from_secs(60)).await.expect("claimed");
    let refused = Refused { payment: "payment-7".into(), reason: "the card was declined".into() };
    let answer = json!({"payment": "payment-7", "status": "received"}).to_string();
    let answer = StoredResponse { status: 202, headers: Vec::new(), body: answer.into() };
    let mut tx = Outbox::new("ledger", store.clone()).begin().await.expect("begun");
    let refused = tx.sealer().seal(Message::of(&refused).expect("fit")).expect("sealed");
    tx.append(vec![refused]).await.expect("written");
    assert!(store.finish(&mut tx, &request, owner, &answer).await.expect("answered"));
    tx.commit().await.expect("committed");

    let text = cli.text("show 'cart 7'");
    assert!(text.starts_with("payment-7: ") && text.contains("POST /payments"), "{text}");
    assert!(text.contains("the card was declined") && !text.contains(r#"{"payment""#), "{text}");
}

async fn a_beginning_is_enough_where_only_one_has_it<S: TestStore>(cli: Cli, ledger: Ledger<S>) {
    ledger.publish(&[moved("order-17", 1), moved("order-18", 2), moved("parcel-1", 3)]).await;
    let story = cli.json("show par");
    assert_eq!([&story["id"], &story["pending"][0]["why"]], ["parcel-1", "unpublished"], "{story:#}");
    let event = story["moments"][0]["event"].as_str().expect("an id").to_owned();
    assert_eq!(cli.json(&format!("show {event}"))["moments"][0]["event"], event.as_str());
    cli.complains(2, "show order-1", &["order-17, order-18"]);
    cli.complains(2, "show nobody", &["no ID or key has this prefix"]);
    cli.ends(2, "show ''");
}

/// A payment whose event counts as published and was never handled; `ledger` runs, and `console.db` is an empty index.
async fn lost_payment() -> Cli {
    let flow = r#"{"services": [{"name": "ledger", "emits": [{"type": "moved.v1", "topic": "moved.v1"}], "routes": [
        {"consumes": {"type": "moved.v1", "topic": "moved.v1"}, "by": "handler"}]}]}"#;
    let (cli, ledger) = on_sqlite().await;
    cli.write("flow.json", flow);
    cli.write("malote.toml", "flows = ['flow.json']");
    Index::open(&cli.path("console.db")).expect("made");
    let expected = Expectation { consumer: "ledger".into(), begins: "moved.v1".into(), ends: Vec::new(), within: HOUR };
    ledger.store.expect(expected);
    // far from the outbox's latest rows
    let later = (0..210).map(|n| moved(&format!("later-{n}"), n));
    ledger.publish(&Vec::from_iter([moved("payment-7", 1)].into_iter().chain(later))).await;
    let published = "UPDATE malote_outbox SET created_at = created_at - 60000;
        INSERT INTO malote_relay (name, incarnation, epoch, expires_at, high)
        SELECT 'ledger', '00000000-0000-7000-8000-000000000001', 1, now + 3600000, 211 FROM malote_clock";
    cli.sql("ledger.db", published);
    cli
}

#[tokio::test(flavor = "multi_thread")]
async fn an_event_that_the_index_lacks_is_shown_with_the_replay_that_repairs_it() {
    let cli = lost_payment().await;
    let story = cli.json("show payment-7");
    assert_eq!([&story["stands"], &story["pending"][0]["why"]], ["under_way", "unhandled"], "{story:#}");
    let note = "the event index lacks 1 published event of this flow, shown from the outboxes instead; the event index is empty";
    assert_eq!(story["notes"], json!([note]));
    let replay = column(&story["acts"], "command").pop().expect("a command");
    assert_eq!(ended(&cli.shell(&format!("{replay} --yes")), 0).0, "1 row replayed\n", "{replay}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_flow_has_not_ended_while_its_service_expects_an_outcome() {
    let cli = lost_payment().await;
    let handled = "INSERT INTO malote_inbox (consumer, event_id, day, state, at, source)
                   SELECT 'ledger', id, date(), 'done', created_at, 'ledger' FROM malote_outbox";
    cli.sql("ledger.db", handled);
    cli.prints(0, "show payment-7", &["payment-7: in progress", "ledger expects an outcome of moved.v1 within"]);
    cli.sql("ledger.db", "UPDATE malote_flow SET due_at = begun_at");
    cli.prints(0, "show payment-7", &["payment-7: needs an operator", "the flow is still open"]);
    cli.sql("ledger.db", "DELETE FROM malote_flow");
    assert_eq!(cli.json("show payment-7")["stands"], "ended");
    cli.sql("ledger.db", "DROP TABLE malote_flow");
    cli.prints(0, "show payment-7", &["ledger may be expecting an outcome"]);
}

async fn old_events_are_found_beside_a_busy_key_however_their_headers_are_written<S: TestStore>(
    cli: Cli,
    ledger: Ledger<S>,
) {
    let table = if cli.store().starts_with("postgres") { "malote.outbox" } else { "malote_outbox" };
    for (key, headers, count) in [
        ("tenant-1", r#"{"correlationid":"import"}"#, 1),
        ("tenant-1", "{}", 1_000),
        ("tenant-2", r#"{"a":"correlationid","b":"","correlationid" : "import"}"#, 1),
        ("tenant-2", "{}", 1),
        ("tenant", r#"{"correlationid": "ros\u00e9\/1"}"#, 1),
        ("decoy", r#"{"a":"correlationid","b":"","correlationid":"hidden","c":"correlationid"}"#, 1),
        ("latest", r#"{"subject":"import"}"#, 200),
    ] {
        let rows = vec![format!("('moved.v1', '{key}', '{headers}', '')"); count].join(",");
        ledger.store.run(&format!("INSERT INTO {table} (type, key, headers, payload) VALUES {rows}")).await;
    }
    for (text, name, events) in [
        ("imp", "import", 202),
        ("tenant-1", "tenant-1", 200),
        ("tenant", "tenant", 1),
        ("hid", "hidden", 1),
        ("ros", "rosé/1", 1),
        ("rosé/", "rosé/1", 1),
    ] {
        let story = cli.json(&format!("show {text}"));
        assert_eq!((story["id"].as_str(), rows(&story["moments"])), (Some(name), events), "{text}");
    }
    cli.complains(2, "show tenant-", &["tenant-1, tenant-2"]);
    cli.complains(2, "show tenant_", &["no ID or key has this prefix"]);
}

const ROWS: i64 = 10_000;

/// A session reports its statistics before it leaves `pg_stat_activity`.
async fn rows_read(db: &mut PgConnection) -> i64 {
    let mut number = async |sql: &'static str| sqlx::query_scalar::<_, i64>(sql).fetch_one(&mut *db).await.unwrap();
    let sessions = "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND usename IS NOT NULL";
    wait_until("the command's sessions have ended", async || number(sessions).await, |count| *count == 1).await;
    number("SELECT sum(seq_tup_read + coalesce(idx_tup_fetch, 0))::int8 FROM pg_stat_user_tables").await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lookup_without_an_index_scans_only_the_outbox_and_at_most_twice() {
    let Some(url) = migrated_database("show").await else { return };
    let (cli, mut db) = (Cli::new(&[]).env("MALOTE_STORE", &url), PgConnection::connect(&url).await.unwrap());
    db.execute(sqlx::AssertSqlSafe(include_str!("show_retained.sql").replace(":rows", &ROWS.to_string())))
        .await
        .unwrap();
    for (text, code, scans) in [
        ("order-7-x", 0, 2),                            // a saga's key
        ("order-8-x", 0, 2),                            // an ordering key
        ("c4ca4238-a0b9-2382-0dcc-509a6f75849b", 0, 2), // an event
        ("cfcd2084-95d5-65ef-66e7-dff9f98764da", 0, 2), // a correlation ID
        ("c4ca4238", 0, 2),
        ("order-8-", 0, 2),
        ("nobody", 2, 1),
    ] {
        let before = rows_read(&mut db).await;
        cli.ends(code, &format!("show {text}"));
        let read = rows_read(&mut db).await - before;
        assert!((1..=scans).contains(&(read / ROWS)), "{text}: {read} rows were read");
    }
}
