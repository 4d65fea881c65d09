//! The scenarios for `docs/operating/repairs.md`.

use super::{
    scene::{Scene, Setup, until_at_least},
    services::{FIXED, KEYS, Role, STUCK_SAGAS, saga_id},
};
use checker::journal::Expected::{AtMostOnce, Never, Once, OnceUnordered};

/// Six keys are held by dead letters and six are parked, while their queues grow.
pub async fn failed_messages(setup: &Setup) {
    let mut scene = Scene::start(setup, "Erase a key", Role::Publisher).await;
    scene.deploy("mail", Role::Faulty, 2).await;
    until_at_least(&scene.consumer, "malote.dead", 6).await;
    until_at_least(&scene.consumer, "malote.parked WHERE attempts > 0", 6).await;
    until_at_least(&scene.consumer, "malote.parked WHERE key = 'customer-7'", 3).await;
    scene.write(FIXED, "");
    scene.run("erase").await;
    let erased = scene.sent().await;

    scene.runbook = "Retry parked messages";
    assert!(scene.run("parked").await.contains("customer-"));
    scene.run("retry").await;

    scene.runbook = "Discard dead letters";
    assert!(scene.run("dead list").await.contains("customer-5"));
    scene.run("dead discard").await;

    scene.runbook = "Redrive dead letters";
    assert!(scene.run("dead list").await.contains("the template is missing"));
    scene.run("dead redrive").await;
    assert_eq!(scene.consumer.number("SELECT count(*) FROM malote.dead").await, 4);
    scene.run("dead redrive").await;

    scene
        .finish(|event| match (event.n, &*event.key) {
            (5, _) => Never,
            (n, "customer-7") if n < 3 * KEYS => Never,
            (n, "customer-7") if n < erased => AtMostOnce,
            _ => Once,
        })
        .await;
    scene.assert_audited(&["erase", "retry", "discard", "redrive"]).await;
}

pub async fn replay(setup: &Setup) {
    let mut scene = Scene::start(setup, "Replay lost events", Role::Publisher).await;
    scene.deploy("mail", Role::Consumer, 1).await;
    scene.until_flowing().await;
    scene.stop_consumer().await;
    scene.until_more_published().await;
    scene.until_more_published().await;
    scene.remove_records().await;
    let removed = scene.sent().await;
    scene.deploy("mail", Role::Consumer, 1).await;
    until_at_least(&scene.consumer, "malote.incident", 1).await;
    scene.until_flowing().await;

    scene.run_with("status --check", &[], 1).await;
    assert!(scene.run_with("verify", &[], 1).await.contains("malote replay"));
    scene.run("replay").await;
    scene.run("verify").await;
    scene.run("resolve").await;
    scene.finish(|event| if event.n < removed { OnceUnordered } else { Once }).await;
    scene.assert_audited(&["replay", "resolve"]).await;
}

pub async fn stuck_sagas(setup: &Setup) {
    let mut scene = Scene::start(setup, "Resolve stuck sagas", Role::Coordinator).await;
    scene.deploy("mail", Role::Participant, 1).await;
    until_at_least(&scene.shop, "malote.saga WHERE status = 'stuck'", STUCK_SAGAS).await;
    let listed = scene.run("saga list").await;
    for (n, action) in (0..).zip(["saga skip", "saga compensate", "saga abandon"]) {
        let id = saga_id(n).to_string();
        assert!(listed.contains(&id), "{listed}");
        scene.run_with(action, &[("ID", &id), ("JSON", "0")], 0).await;
    }
    scene.write(FIXED, "");
    scene.run("saga retry").await;

    scene
        .finish(|command| match (command.n / 3, &*command.kind) {
            (_, "charge.v1") | (3.., "invoice.v1") | (1, "refund.v1") => Once,
            _ => Never,
        })
        .await;
    for (status, count) in [("completed", scene.sent().await / 3 - 2), ("compensated", 1), ("abandoned", 1)] {
        until_at_least(&scene.shop, &format!("malote.saga WHERE status = '{status}'"), count).await;
    }
    scene.assert_audited(&["skip", "compensate", "abandon", "retry"]).await;
}
