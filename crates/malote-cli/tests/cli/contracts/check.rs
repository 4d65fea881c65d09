//! `malote check`, and saga versions that have unfinished instances.

use super::*;
use crate::common::saga::{Orders, buy, purchase};
use malote::postgres::Postgres;
use uuid::Uuid;

on_each_store!(a_version_in_rust_must_stay_until_its_sagas_have_ended);

const SETTINGS: &str =
    "strict_mode = true\nservices.trips.declaration = 'trips.json'\nservices.pay.declaration = 'pay.json'\n";
const WITH_FILE: &str =
    "strict_mode = true\nservices.trips.sagas = ['trip.json']\nservices.pay.declaration = 'pay.json'\n";
const START: &str = r#"SELECT malote.start_saga('trips', 'trip', '{"id": "t1", "cents": 5}')"#;

/// Writes a release whose saga sends the amount as `field`, which the participant requires.
fn release(cli: &Cli, version: u32, field: &str) {
    let properties = json!({ "id": { "type": "string" }, field: { "type": "integer" } });
    let schema = json!({ "type": "object", "properties": properties, "required": ["id", field] });
    let charge = json!({ "send": "charge.v1", "pivot": true, "fields": { "id": "state.id", field: "state.cents" } });
    let saga = json!({
        "saga": "trip", "version": version, "key": "id", "state": { "id": "string", "cents": "integer" },
        "messages": { "charge.v1": { "done": "charged.v1" } }, "steps": [{ "wait": "approved.v1", "within": "2d" }, charge],
    });
    cli.write("trips.json", json!({ "service": "trips", "sagas": [saga] }).to_string());
    let answers = json!([{ "type": "charge.v1", "done": "charged.v1", "schema": schema }]);
    cli.write("pay.json", json!({ "service": "pay", "answers": answers }).to_string());
}

fn trips(more: &str) -> Cli {
    let cli = Cli::new(&[("malote.toml", &format!("{SETTINGS}{more}"))]);
    release(&cli, 1, "cents");
    cli
}

fn edit(cli: &Cli, file: &str, old: &str, new: &str) {
    let text = fs::read_to_string(cli.path(file)).unwrap();
    assert!(text.contains(old), "{old} in {text}");
    cli.write(file, text.replace(old, new));
}

/// The names of the checks that have entries in this list.
fn checks_with(report: &Value, list: &str) -> Vec<String> {
    let checks = items(&report["checks"]).filter(|check| rows(&check[list]) > 0);
    column(&checks.cloned().collect(), "name")
}

/// Version 1 is stored, and has one unfinished saga.
async fn deployed() -> Option<(Cli, Postgres)> {
    let url = migrated_database("trips").await?;
    let cli = trips("services.trips.store = '${TRIPS}'\n").env("TRIPS", &url);
    cli.ends(0, "migrate");
    let store = Postgres::connect(&url).await.unwrap();
    store.run(START).await;
    Some((cli, store))
}

#[test]
fn the_examples_pass_and_the_report_says_what_was_not_checked() {
    for folder in ["", "examples/purchase"] {
        let report = Cli::new(&[]).cd(root().join(folder)).json("check");
        assert_eq!((&report["passed"], &report["complete"]), (&json!(true), &json!(false)));
        assert_eq!(checks_with(&report, "advice"), [""; 0], "{report}");
    }
    let (printed, page) = (trips("").text("check"), fs::read_to_string(root().join("docs/checking.md")).unwrap());
    assert!(page.contains(&format!("$ malote check\n{printed}```")), "{printed}");
    Cli::new(&[]).rejects("check", "no service is described");
}

#[test]
fn each_mistake_is_reported_once_by_its_check() {
    for (file, old, new, check) in [
        ("trips.json", "state.cents", "state.absent", "sagas"),
        ("pay.json", "cents", "amount", "sagas"),
        ("pay.json", r#""answers""#, r#""consumes":[{"type":"unsent.v1"}],"answers""#, "routing"),
    ] {
        let cli = trips("");
        edit(&cli, file, old, new);
        assert_eq!(checks_with(&cli.json_of(1, "check"), "errors"), [check], "{new}");
    }
    let cli = project("id memo?", "id note?");
    assert_eq!(checks_with(&cli.json_of(1, "check"), "errors"), ["contracts"]);
    cli.prints(1, "check", &["error: [renamed] paid.v1 from fraud to ledger", "[[waivers]]", "Failed: 1 error."]);
}

/// Writes a release whose saga is a file and sends one command.
fn release_with_file(cli: &Cli, version: u32, sends: &str, answers: &[&str]) {
    let saga = json!({
        "saga": "trip", "version": version, "key": "id", "state": { "id": "string" },
        "messages": { sends: { "topic": "commands", "done": format!("done.{sends}") } },
        "steps": [{ "send": sends, "pivot": true, "fields": ["id"] }],
    });
    cli.write("trip.json", saga.to_string());
    let answer = |kind: &&str| json!({ "type": kind, "topic": "commands", "done": format!("done.{kind}") });
    let answers = Vec::from_iter(answers.iter().map(answer));
    cli.write("pay.json", json!({ "service": "pay", "answers": answers }).to_string());
}

#[test]
fn a_participant_may_answer_a_command_that_no_declared_saga_sends() {
    let port = ClosedPort::new();
    let sidecar =
        port.fill("services.pay.store = 'postgres://u@ADDRESS/pay'\nservices.pay.sidecar.to = 'http://ADDRESS/'");
    let cli = Cli::new(&[("malote.toml", &format!("{WITH_FILE}{sidecar}"))]);
    release_with_file(&cli, 1, "charge.v1", &["charge.v1", "debit.v1"]);
    cli.prints(0, "check", &["warning: pay answers debit.v1, which no declared saga sends"]);
    release_with_file(&cli, 1, "charge.v1", &["chrage.v1"]);
    cli.prints(1, "check", &["which has no handler", "did you mean charge.v1?"]);
}

#[tokio::test]
async fn a_rollback_must_serve_the_version_that_starts_by_default() {
    let Some(url) = migrated_database("trips").await else { return };
    let settings = format!("{WITH_FILE}services.trips.store = '${{TRIPS}}'");
    let cli = Cli::new(&[("malote.toml", &settings)]).env("TRIPS", &url);
    release_with_file(&cli, 2, "debit.v1", &["debit.v1"]);
    cli.ends(0, "migrate");
    release_with_file(&cli, 1, "charge.v1", &["charge.v1"]);
    cli.prints(1, "check --store", &["trip version 2 is what `start_saga`", "no service handles debit.v1"]);
    release_with_file(&cli, 1, "charge.v1", &["charge.v1", "debit.v1"]);
    cli.ends(0, "check --store");
    release_with_file(&cli, 3, "charge.v1", &["charge.v1"]);
    cli.ends(0, "check --store");
}

#[test]
fn a_saga_that_has_changed_since_a_commit_needs_a_new_version() {
    let cli = trips("");
    commit(&cli);
    edit(&cli, "trips.json", "2d", "48h");
    cli.ends(0, "check --against main");
    edit(&cli, "trips.json", "48h", "3d");
    cli.prints(1, "check --against main", &["trip version 1: it differs from the document at main"]);
    edit(&cli, "trips.json", r#""version":1"#, r#""version":2"#);
    cli.ends(0, "check --against main");
}

#[test]
fn what_cannot_be_reached_fails_only_if_it_is_required() {
    let port = ClosedPort::new();
    let cli = trips(&port.fill(
        "services.trips.store = '${TRIPS}'\nservices.pay.store = 'postgres://u:canary@ADDRESS/pay'\nservices.pay.sidecar.to = 'http://ADDRESS/'",
    ));
    let printed = cli.text("check");
    for part in ["stores: not checked", "TRIPS", "not checked: pay: ", "whether pay.json is current"] {
        assert!(printed.contains(part) && !printed.contains("canary"), "{part} in {printed}");
    }
    cli.rejects("check --store", "TRIPS");
    assert_eq!(checks_with(&cli.json_of(2, "check --store gone.db"), "unreadable"), ["stores"]);
}

#[tokio::test]
async fn an_unfinished_version_is_checked_against_the_new_participants() {
    let Some((cli, store)) = deployed().await else { return };
    let fails = |line: &str, why: &str| cli.prints(1, line, &["trip version 1 has 1 unfinished saga in trips", why]);
    cli.prints(0, "check --store", &["trips: 0 waiting messages, 1 unfinished saga version"]);
    release(&cli, 1, "amount");
    cli.prints(1, "check", &["trip version 1: it differs from the document stored in trips"]);
    assert!(!cli.text("status").contains("contract check"), "a check without --store writes");

    release(&cli, 2, "amount");
    cli.ends(0, "contracts check");
    fails("check", "pay requires `amount`");
    fails("check --store", "pay requires `amount`");
    cli.prints(0, "status", &["the last contract check had 1 error"]);
    for (old, new, why) in [
        ("charge.v1", "charge.v2", "no service handles charge.v1"),
        ("charged.v1", "charged.v2", "the saga expects charged.v1"),
        (r#""done""#, r#""topic":"moved","done""#, "but moved in pay"),
    ] {
        release(&cli, 2, "cents");
        ["trips.json", "pay.json"].iter().for_each(|file| edit(&cli, file, old, new));
        fails("contracts check --store", why);
    }

    release(&cli, 2, "amount");
    let waiver =
        "[[waivers]]\nproblem = 'unfinished'\nevent = 'charge.v1'\nconsumer = 'pay'\nreason = 'all are charged'";
    edit(&cli, "malote.toml", "${TRIPS}'", &format!("${{TRIPS}}'\n{waiver}"));
    cli.prints(0, "check --store", &["waived: [unfinished]", "all are charged"]);
    edit(&cli, "malote.toml", waiver, "");
    store.run("UPDATE malote.saga SET status = 'completed', ended_at = now()").await;
    cli.prints(0, "check --store", &["0 unfinished saga versions"]);
}

#[tokio::test]
async fn unreadable_sagas_are_never_taken_for_none() {
    let Some((cli, store)) = deployed().await else { return };
    store.run("ALTER TABLE malote.saga_document RENAME TO hidden").await;
    for (code, line) in [(0, "check"), (2, "check --store"), (0, "contracts check --store")] {
        cli.prints(code, line, &["the sagas in trips cannot be read"]);
    }
    store.run("ALTER SCHEMA malote RENAME TO hidden").await;
    cli.prints(0, "check --store", &["not checked: trips: it has no malote tables yet"]);
}

async fn a_version_in_rust_must_stay_until_its_sagas_have_ended<S: TestStore>(cli: Cli, orders: Orders<S>) {
    cli.until("status", |found| rows(&found[0]["saga_versions"]) == 1).await;
    orders.running.stop().await;
    buy(&orders.store, &orders.sagas, Uuid::from_u128(1)).await;
    let errors = |outline: Value| {
        cli.write("flow.json", json!({ "services": [{ "name": "order", "sagas": [outline] }] }).to_string());
        let report = cli.json_of(1, "contracts check flow.json --store");
        column(&report["findings"], "message").join("\n")
    };
    let mut outline = json!(purchase(2).outline());
    assert!(errors(outline.clone()).contains("no service defines it any more"));
    outline["version"] = json!(1);
    let found = errors(outline);
    assert!(
        found.contains(r#""look for fraud" is new"#) && found.contains("no service handles stock.release.v1"),
        "{found}"
    );
}

#[tokio::test]
async fn a_moved_command_needs_a_seek_that_names_it() {
    let Some(old) = migrated_database("trips").await else { return };
    let new = migrated_database("pay").await.unwrap();
    let cli =
        trips("services.trips.store = '${OLD}'\nservices.pay.store = '${NEW}'\n").env("OLD", &old).env("NEW", &new);
    let (old, new) = (Postgres::connect(&old).await.unwrap(), Postgres::connect(&new).await.unwrap());
    let fails =
        || cli.prints(1, "check --store", &["till has answered", "consumer seek pay --type charge.v1 --to now"]);
    old.run("INSERT INTO malote.release (consumer, id, types, commands) VALUES ('till', gen_random_uuid(), '{charge.v1}', '{}')").await;
    old.run("INSERT INTO malote.consumer_offset VALUES ('till', 'charge.v1', 0, NULL, 10, 1, now())").await;
    // so far, it has only listened
    cli.ends(0, "check --store");
    old.run("UPDATE malote.release SET commands = types").await;
    fails();

    new.run("INSERT INTO malote.release (consumer, id, types) VALUES ('pay', gen_random_uuid(), '{charge.v1}')").await;
    new.run("INSERT INTO malote.consumer_offset VALUES ('pay', 'charge.v1', 0, NULL, 0, 0, now())").await;
    new.run(
        "INSERT INTO malote.consumer_seek (consumer, topic, partition, types, origin, target, until, at)
         VALUES ('pay', 'charge.v1', 0, '[]', 0, 10, 10, now())",
    )
    .await;
    fails();
    new.run(r#"UPDATE malote.consumer_seek SET types = '["charge.v1"]'"#).await;
    cli.ends(0, "check --store");
    new.run("ALTER SCHEMA malote RENAME TO hidden").await;
    fails();
}

#[tokio::test]
async fn a_coordinator_keeps_its_name_until_its_sagas_have_ended() {
    let Some((cli, store)) = deployed().await else { return };
    ["malote.toml", "trips.json"].iter().for_each(|file| edit(&cli, file, "trips", "tours"));
    edit(&cli, "malote.toml", "tours.json", "trips.json");
    cli.prints(1, "check --store", &["their coordinator is trips, but tours declares the saga"]);
    cli.complains(2, "migrate", &["none of its sagas may be unfinished"]);
    store.run("UPDATE malote.saga SET status = 'completed', ended_at = now()").await;
    cli.ends(0, "check --store");
}

#[test]
fn a_service_may_listen_to_a_command_that_another_answers() {
    let audit = "services.audit.consumes = [{ type = '*', topic = 'commands' }]";
    let cli = Cli::new(&[("malote.toml", &(WITH_FILE.replace("strict_mode = true", "") + audit))]);
    release_with_file(&cli, 1, "charge.v1", &["charge.v1"]);
    cli.ends(0, "check");
    release_with_file(&cli, 1, "charge.v1", &["debit.v1"]);
    cli.prints(1, "check", &["audit returns nothing"]);
}

#[tokio::test]
async fn a_command_moves_back_only_after_a_seek_and_the_other_handlers_removal() {
    use malote_core::{
        EventType,
        internal::routing::Declaration,
        topology::{Reaction, Route},
    };
    let Some(other) = migrated_database("trips").await else { return };
    let own = migrated_database("pay").await.unwrap();
    let cli = trips("services.trips.store = '${OTHER}'\nservices.pay.store = '${OWN}'\n")
        .env("OTHER", &other)
        .env("OWN", &own);
    let (other, own) = (Postgres::connect(&other).await.unwrap(), Postgres::connect(&own).await.unwrap());
    let fails = |why: &str| {
        cli.prints(1, "check --store", &[why, "consumer seek pay --type charge.v1 --to now"]);
    };
    let audit = |minutes: u32, values: &str| {
        format!(
            "INSERT INTO malote.audit (at, actor, reason, act, target, outcome) VALUES (now() - interval '{minutes} minutes', 'ann', 'move', {values})"
        )
    };
    let seek = "'consumer seek', 'consumer pay', 'seek of charge.v1 to the end, 3 records forward'";
    own.run("INSERT INTO malote.release (consumer, id, types) VALUES ('pay', gen_random_uuid(), '{charge.v1}')").await;
    own.run("INSERT INTO malote.consumer_offset VALUES ('pay', 'charge.v1', 0, NULL, 3, 1, now())").await;

    // the other participant is not listed
    own.run(&audit(50, "'give-up', 'consumer pay, type charge.v1', 'its messages are skipped'")).await;
    fails("pay has given up charge.v1");
    own.run(&audit(40, seek)).await;
    cli.ends(0, "check --store");

    // it has answered since that seek
    other
        .run("INSERT INTO malote.release (consumer, id, types) VALUES ('till', gen_random_uuid(), '{charge.v1}')")
        .await;
    other.run("UPDATE malote.release SET commands = types, seen_at = now() - interval '30 minutes'").await;
    other.run("INSERT INTO malote.consumer_offset VALUES ('till', 'charge.v1', 0, NULL, 10, 1, now())").await;
    fails("till has answered");
    own.run(&audit(20, seek)).await;
    cli.ends(0, "check --store");

    // both are at the end of the topic, and the other still answers
    let mut declaration = Declaration::default();
    let consumes = EventType { name: "charge.v1".into(), topic: "charge.v1".into() };
    declaration.topology.name = "till".into();
    declaration.topology.routes.push(Route { consumes, by: Reaction::Handler, emits: Vec::new() });
    let internal = malote_core::inspect::Inspect::internal(&other).unwrap();
    internal.save_declaration(&declaration, true).await.unwrap();
    other.run("UPDATE malote.release SET seen_at = now()").await;
    own.run("UPDATE malote.consumer_offset SET next_offset = 10").await;
    fails("consumer give-up till --type charge.v1 --skip");
    other.run(r#"UPDATE malote.release SET given_up = '{"charge.v1": "skip"}', given_up_at = seen_at"#).await;
    cli.ends(0, "check --store");
}
