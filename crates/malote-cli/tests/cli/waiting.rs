//! Sagas that wait: how operators see them, signal them, and are not alarmed by them.

use crate::common::{
    api::{Api, expect, token},
    saga::{Charged, Declined, Looked, NoStock, Sent, until},
    *,
};
use chrono::{TimeDelta, Utc};
use malote::{
    Clock as _, Outbox, Runtime, Service, SystemClock, Transaction as _,
    postgres::Postgres,
    saga::{Saga, Sagas, Status, id_for_key, sleep, wait_for},
};
use malote_core::internal::document::Document;
use serde_json::{Value, json};
use uuid::Uuid;

on_each_store!(
    each_outcome_of_a_signal_is_reported,
    a_saga_is_idle_only_after_its_earliest_deadline,
    the_api_sends_signals_with_permission,
);

const WHY: &str = "--reason 'by phone' --yes --wait 60";

fn id(key: &str) -> Uuid {
    id_for_key("checkout", key)
}

fn payload() -> String {
    json!({"order": Uuid::nil(), "note": "no", "card": "card-canary"}).to_string()
}

fn signal(key: &str, kind: &str) -> String {
    format!("saga signal {key} --signal {kind} --payload '{}'", payload())
}

/// The command knows the store as `ledger`, which is not the coordinator's name.
async fn coordinator<S: TestStore>(cli: &Cli, store: &S, sagas: &Sagas<S>) -> Running {
    let service = Service::new("order", store.clone(), log(cli.folder()).await).sagas(sagas.clone());
    let running = Box::pin(start(Runtime::new().with(service))).await;
    cli.until("status", |found| rows(&found[0]["saga_versions"]) == 1).await;
    running
}

async fn checkouts<S: TestStore>(store: &S, keys: &[&str]) -> Sagas<S> {
    let saga = Saga::<String>::named("checkout", 1)
        .parallel(|both| {
            both.step(wait_for::<String, Charged>("payment", 48 * HOUR).refused_by::<Declined>())
                .step(wait_for::<String, Looked>("review", 3 * HOUR).refused_by::<NoStock>().optional())
        })
        .step(sleep::<String>("cool off", 24 * HOUR))
        .step(wait_for::<String, Sent>("delivery", 48 * HOUR));
    let sagas = Sagas::new("order", store.clone()).define(saga);
    for key in keys {
        let mut tx = Outbox::new("order", store.clone()).begin().await.unwrap();
        assert!(sagas.start(&mut tx, "checkout", id(key), key).await.unwrap());
        tx.commit().await.unwrap();
    }
    sagas
}

fn assert_nothing_internal(cli: &Cli, key: &str) {
    let views = [format!("show {key}"), format!("saga show {key}"), "saga list".into(), "audit".into()];
    for line in views.iter().flat_map(|line| [line.clone(), format!("{line} --json")]) {
        let shown = cli.text(&line);
        assert!(
            !["malote.saga", "saga-timer", "@signal", "canary"].iter().any(|it| shown.contains(it)),
            "{line}: {shown}"
        );
    }
}

async fn each_outcome_of_a_signal_is_reported<S: TestStore>(cli: Cli, store: S) {
    let sagas = checkouts(&store, &["o-1"]).await;
    let running = coordinator(&cli, &store, &sagas).await;
    let awaited = "at \"payment\" for signal card.charged.v1 or card.declined.v1; deadline in 1d 23h";
    assert_eq!(cli.json("scheduled --key o-1")[0]["key"], id("o-1").to_string());
    assert_eq!(rows(&cli.json("scheduled --key other")), 0);
    for view in ["show o-1", "saga show o-1", "saga list"] {
        cli.prints(0, view, &[awaited]);
    }
    cli.prints(0, &format!("{} --dry-run", signal("o-1", "card.declined.v1")), &["would be sent"]);
    for (line, code, outcome) in [
        (signal("o-1", "other.v1"), 3, "invalid"),
        ("saga signal o-1 --signal card.charged.v1".into(), 3, "invalid"),
        (signal("o-1", "parcel.sent.v1"), 0, "kept"),
        (signal("o-1", "parcel.sent.v1"), 3, "duplicate"),
        (signal("o-1", "card.charged.v1"), 0, "applied"),
        (signal("o-1", "card.declined.v1"), 3, "duplicate"),
    ] {
        assert_eq!(cli.json_of(code, &format!("{line} {WHY}"))["outcome"], outcome, "{line}");
    }
    running.stop().await;
    let unheard = format!("{} --reason 'by phone' --yes --wait 0", signal("o-1", "stock.refused.v1"));
    cli.prints(4, &unheard, &["pending", "No process of the service is running"]);
    let running = coordinator(&cli, &store, &sagas).await;
    let saga = cli.until("saga show o-1", |saga| saga["steps"][2]["state"] == "sleeping").await;
    assert_eq!(column(&saga["steps"], "state"), ["done", "refused (optional)", "sleeping", "to come"]);
    assert_eq!(saga["kept_signals"], json!([{"step": "delivery", "type": "parcel.sent.v1"}]));
    cli.prints(3, &format!("{} {WHY}", signal("o-1", "fraud.looked.v1")), &["too late"]);
    cli.prints(
        0,
        "show o-1 --verbose",
        &["in progress", "arrived early", "answered already", "optional step", "continues in 23h"],
    );
    assert_eq!(cli.json("show o-1")["pending"], json!([]));
    assert_nothing_internal(&cli, "o-1");

    cli.ends(0, &format!("saga skip o-1 --step 'cool off' {WHY}"));
    let late = cli.json_of(3, &format!("{} {WHY}", signal("o-1", "parcel.sent.v1")));
    assert_eq!([&late["outcome"], &late["says"]], ["too_late", "too late: the saga is completed"]);
    assert_eq!(column(&cli.json("audit"), "act").iter().filter(|act| *act == "saga signal").count(), 9);
    running.stop().await;
}

async fn set_clock<S: TestStore>(cli: &Cli, store: &S, now: chrono::DateTime<Utc>) -> Cli {
    let function = "CREATE OR REPLACE FUNCTION malote.clock() RETURNS timestamptz LANGUAGE sql";
    let statement = match cli.store().starts_with("postgres") {
        true => format!("{function} AS 'SELECT to_timestamp({})'", now.timestamp()),
        false => sqlite_clock_at(now.timestamp_millis()),
    };
    store.run(&statement).await;
    cli.at(&now.to_rfc3339())
}

async fn a_saga_is_idle_only_after_its_earliest_deadline<S: TestStore>(cli: Cli, store: S) {
    let sagas = checkouts(&store, &["patient", "overdue"]).await;
    let running = coordinator(&cli, &store, &sagas).await;
    // neither change sets a timer: one leaves that of 48 hours, the other also that of 3
    cli.ends(0, &format!("{} {WHY}", signal("patient", "fraud.looked.v1")));
    cli.ends(0, &format!("{} {WHY}", signal("overdue", "parcel.sent.v1")));
    running.stop().await;
    let idle_hours =
        |cli: &Cli| (cli.json("status")[0]["sagas"][0]["oldest_seconds"].as_f64().unwrap() / 3600.0).round();

    let cli = set_clock(&cli, &store, SystemClock.now() + TimeDelta::hours(2)).await;
    assert_eq!((idle_hours(&cli), rows(&cli.json("saga list --older-than 1h"))), (0.0, 0));

    let cli = set_clock(&cli, &store, SystemClock.now() + TimeDelta::hours(5)).await;
    assert_eq!(idle_hours(&cli), 2.0);
    for list in ["saga list --older-than 1h", "saga list --limit 1"] {
        assert_eq!(column(&cli.json(list), "id"), [id("overdue").to_string()], "{list}");
    }
    assert_eq!(cli.json("saga compensate --status running --older-than 1h --dry-run")["done"], 1);
    cli.complains(1, "status --check", &["a scheduled message is"]);
    // only a debug build lets tests set the command's clock
    if cfg!(debug_assertions) {
        cli.prints(0, "show overdue", &["overdue: no coordinator has handled its timer"]);
    }
}

async fn the_api_sends_signals_with_permission<S: TestStore>(cli: Cli, store: S) {
    let sagas = checkouts(&store, &["o-1", "o-2"]).await;
    let running = coordinator(&cli, &store, &sagas).await;
    let api = Api::start(&cli, "--users users").await;
    let listed = api.get(200, "/sagas").await;
    assert_eq!(column(&listed["items"][0]["waiting"], "for"), ["signal", "signal"]);
    assert!(api.get(200, "/flow?id=o-1").await["sagas"][0]["waiting"][0]["until"].is_string());
    let request = json!({
        "service": listed["items"][0]["service"], "action": "saga_signal", "signal": "card.charged.v1", "payload": payload(),
        "select": {"status": ["running"], "at_step": "payment"}, "reason": "by phone",
    });
    expect(403, api.request("POST", "/actions").bearer_auth(token(&cli, "viewer", "view,payload")).json(&request))
        .await;
    let run: Value = api.post(202, "/actions?wait_seconds=30", &request).await;
    assert_eq!(column(&run["signals"], "outcome"), ["applied", "applied"]);
    assert_eq!(column(&api.get(200, "/audit?actor=bot").await["items"], "reason"), ["by phone", "by phone"]);
    assert!(!std::fs::read_to_string(cli.path("console.log")).unwrap().contains("canary"));
    running.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_document_saga_is_shown_before_its_start_and_with_a_malformed_state() {
    let Some((cli, store)) = set_up::<Postgres>().await else { return };
    let document = r#"{"saga": "checkout", "version": 1, "key": "order", "state": {"order": "integer", "amount": "integer"},
                       "steps": [{"name": "approval", "wait": "approved.v1", "within": "2d"}]}"#;
    let documents = [Document::parse(document).unwrap()];
    store.store_saga_documents("order", &documents).await.unwrap();
    store.run(r#"SELECT malote.start_saga('order', 'checkout', '{"order": 1042, "amount": "canary"}')"#).await;
    cli.prints(0, "saga list --older-than 1ms", &["1042  checkout@1", "for a coordinator to start it"]);
    cli.prints(4, "saga signal 1042 --signal approved.v1 --reason early --yes --wait 0", &["pending"]);
    let shared = format!("services.billing.store = {0}\nservices.order.store = {0}\n", json!(cli.store()));
    Cli::new(&[("malote.toml", shared.as_str())]).prints(0, "saga show 1042", &["checkout"]);
    // a mistyped key is not taken for a prefix
    cli.complains(2, &format!("saga show {}", &id("1042").to_string()[..4]), &["no such saga"]);

    let sagas = Sagas::new("order", store.clone()).define_document(&documents[0]);
    let running = coordinator(&cli, &store, &sagas).await;
    until(&sagas, id("1042"), Status::Stuck).await;
    cli.until("saga show 1042", |saga| rows(&saga["kept_signals"]) == 1).await;
    for view in ["show 1042", "saga show 1042"] {
        cli.prints(0, view, &["amount", "The initial state does not match the document", "saga compensate 1042 "]);
    }
    cli.prints(0, &format!("show {}", id("1042")), &["1042 (checkout): "]);
    assert_eq!(column(&cli.json("saga show 1042")["acts"], "act"), ["skip", "compensate", "abandon"]);
    assert_nothing_internal(&cli, "1042");
    cli.prints(0, &format!("saga compensate 1042 {WHY}"), &["the saga is compensated"]);
    running.stop().await;

    let twin = Document::parse(&document.replace("checkout", "refund")).unwrap();
    store.store_saga_documents("order", &[twin]).await.unwrap();
    store.run(r#"SELECT malote.start_saga('order', 'refund', '{"order": 1042, "amount": 1}')"#).await;
    let argument = malote_console::facts::saga_argument(&store, id("1042"), Some("1042")).await;
    assert_eq!(argument, id("1042").to_string(), "the key is ambiguous");
}
