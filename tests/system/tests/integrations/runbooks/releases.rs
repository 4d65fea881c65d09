//! The scenarios for `docs/operating/releases.md`.

use super::{
    scene::{Scene, Setup, until_at_least},
    services::{FIXED, KEYS, Role},
};
use crate::common::wait_until;
use checker::journal::{
    Expected::{AtMostOnce, Never, Once, OnceUnordered},
    Sent,
};
use system_tests::Transport;

const UNHANDLED: &str = "malote.parked WHERE class = 'unhandled'";

async fn replace(scene: &mut Scene<'_>, role: Role) {
    scene.stop_consumer().await;
    scene.deploy("mail", role, 1).await;
}

async fn until_none(scene: &Scene<'_>, rows: &str) {
    let count = async || scene.consumer.number(&format!("SELECT count(*) FROM {rows}")).await;
    wait_until(&format!("{rows} is empty"), count, |count| *count == 0).await;
}

pub async fn rollback(setup: &Setup) {
    let mut scene = Scene::start(setup, "Free the keys after a rollback", Role::Publisher).await;
    scene.deploy("mail", Role::Consumer, 1).await;
    scene.until_flowing().await;
    replace(&mut scene, Role::OldConsumer).await;
    until_at_least(&scene.consumer, UNHANDLED, KEYS).await;
    assert!(scene.run("status").await.contains("malote consumer give-up"));
    scene.run("consumer give-up").await;
    scene.until_flowing().await;
    until_at_least(&scene.consumer, "malote.dead", KEYS).await;
    replace(&mut scene, Role::Consumer).await;
    let status = scene.malote(&["status", "--check"], 1).await;
    assert!(status.contains("--type order.paid.v1 --class unhandled --force-stale"), "{status}");
    scene.run("dead redrive").await;
    let restored = scene.sent().await;
    let expected = |event: &Sent| match &*event.kind {
        _ if event.n >= restored => AtMostOnce,
        "order.paid.v1" => OnceUnordered,
        _ => Once,
    };
    scene.until_consistent("handled", expected).await;

    scene.runbook = "Remove a handler for good";
    replace(&mut scene, Role::OldConsumer).await;
    until_at_least(&scene.consumer, UNHANDLED, KEYS).await;
    scene.run("consumer give-up").await;
    until_none(&scene, "malote.parked").await;
    scene.run("dead discard").await;
    scene.finish(|event| if event.kind == "order.placed.v1" { Once } else { expected(event) }).await;
    until_none(&scene, "malote.dead").await;
    scene.malote(&["verify"], 0).await;
    scene.assert_audited(&["give-up"]).await;
}

pub async fn stopped_worker(setup: &Setup) {
    let mut scene = Scene::start(setup, "Run a web process and a worker", Role::Publisher).await;
    scene.deploy("mail", Role::Consumer, 1).await;
    scene.until_flowing().await;
    scene.stop_consumer().await;
    let earlier = if matches!(setup.transport, Transport::Embedded) { "600000" } else { "interval '10 minutes'" };
    let outage = format!("UPDATE malote.release SET since = since - {earlier}, seen_at = seen_at - {earlier}");
    scene.consumer.execute(&outage).await.unwrap();
    scene.deploy("mail", Role::OldConsumer, 1).await;
    until_at_least(&scene.consumer, "malote.missed_type", 1).await;
    replace(&mut scene, Role::Consumer).await;
    until_at_least(&scene.consumer, "malote.incident", 1).await;
    let status = scene.malote(&["status", "--check"], 1).await;
    let since = status.split_whitespace().skip_while(|word| *word != "--since").nth(1).expect("a replay line");
    scene.run_with("replay", &[("2026-03-02T09:00:00Z", since)], 0).await;
    scene.run("resolve").await;
    scene.finish(|event| if event.kind == "order.paid.v1" { OnceUnordered } else { Once }).await;
}

pub async fn unanswered_command(setup: &Setup) {
    let mut scene = Scene::start(setup, "Restore a command's handler", Role::Coordinator).await;
    scene.write(FIXED, "");
    scene.deploy("mail", Role::Participant, 1).await;
    until_at_least(&scene.shop, "malote.saga WHERE status = 'completed'", 1).await;
    scene.stop_consumer().await;
    let earlier = if matches!(setup.transport, Transport::Embedded) { "600000" } else { "interval '10 minutes'" };
    scene.consumer.execute(&format!("UPDATE malote.release SET seen_at = seen_at - {earlier}")).await.unwrap();
    scene.deploy("mail", Role::ParticipantWithoutInvoice, 1).await;
    until_at_least(&scene.consumer, UNHANDLED, 3).await;
    let status = scene.run_with("status --check", &[], 1).await;
    assert!(status.contains("sends invoice.v1, which mail") && status.contains("no longer answers"), "{status}");
    assert!(scene.run_with("verify", &[], 1).await.contains("invoice.v1"));

    replace(&mut scene, Role::Participant).await;
    scene.finish(|command| if command.kind == "refund.v1" { Never } else { Once }).await;
    scene.run("verify").await;
    assert!(!scene.malote(&["status"], 0).await.contains("no longer answers"));
}

pub async fn moved_command(setup: &Setup) {
    const COMPLETED: &str = "malote.saga WHERE status = 'completed'";
    const INVOICES: &str = "handled WHERE n % 3 = 1";
    let mut scene = Scene::start(setup, "Move a command to another service", Role::Coordinator).await;
    scene.write(FIXED, "");
    scene.deploy("mail", Role::Participant, 1).await;
    until_at_least(&scene.shop, COMPLETED, 3).await;
    scene.run("pause shop").await;
    scene.until_shop_paused().await;
    let before = scene.shop.number("SELECT count(*) FROM malote.outbox WHERE type = 'invoice.v1'").await;
    until_at_least(&scene.consumer, INVOICES, before).await;
    replace(&mut scene, Role::ParticipantWithoutInvoice).await;
    until_at_least(&scene.consumer, "malote.release", 2).await;
    scene.run("consumer give-up").await;

    let billing = scene.add_service("billing").await;
    scene.run("pause billing").await;
    scene.deploy_added("billing", Role::ParticipantForInvoice).await;
    until_at_least(&billing, "malote.declaration", 1).await;
    let preview = scene.malote(&["consumer", "seek", "billing", "--to", "now", "--dry-run"], 0).await;
    assert!(preview.contains("To skip a command, name it with --type"), "{preview}");
    for command in ["consumer seek", "resume billing", "resume shop"] {
        scene.run(command).await;
    }
    scene.finish(|command| if command.kind == "charge.v1" { Once } else { AtMostOnce }).await;
    let sagas = scene.sent().await / 3;
    until_at_least(&scene.shop, COMPLETED, sagas).await;
    assert_eq!(billing.number(&format!("SELECT count(*) FROM {INVOICES}")).await, sagas - before);
    assert!(!scene.malote(&["status"], 0).await.contains("both answer"));
    scene.run("verify").await;
}
