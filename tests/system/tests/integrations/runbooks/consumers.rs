//! The scenarios for `docs/operating/consumers.md`.

use super::{
    scene::{Scene, Setup, until_at_least},
    services::{KEYS, MIXED_KEYS, Role},
};
use checker::journal::{
    Expected::{AtMostOnce, Never, Once, OnceUnordered},
    Sent,
};

fn is_placed(event: &Sent) -> bool {
    event.kind == "order.placed.v1"
}

/// A new consumer starts from now. Its next release adds a type, and gets that type's history.
pub async fn start(setup: &Setup) {
    let mut scene = Scene::start(setup, "Start from now or from a time", Role::Publisher).await;
    let before = scene.until_more_published().await;
    scene.deploy("mail", Role::NewConsumer, 1).await;
    let after = scene.unsent().await;
    scene.until_flowing().await;

    scene.run("pause").await;
    scene.stop_consumer().await;
    let paused = scene.sent().await;
    scene.deploy("mail", Role::Consumer, 1).await;
    scene.run("consumer seek").await;
    scene.run("resume").await;
    scene
        .finish(|event| match (event.n, is_placed(event)) {
            (n, true) if n < before => Never,
            (n, true) if n < after => AtMostOnce,
            (n, false) if n < paused && n % KEYS < MIXED_KEYS => OnceUnordered,
            _ => Once,
        })
        .await;
    scene.malote(&["verify"], 0).await;
}

pub async fn seek(setup: &Setup) {
    let mut scene = Scene::start(setup, "List consumers", Role::Publisher).await;
    scene.deploy("mail", Role::Consumer, 2).await;
    until_at_least(&scene.consumer, &format!("handled WHERE n < {KEYS}"), KEYS).await;
    assert!(scene.run("consumer list").await.contains("running"));
    assert!(scene.run("consumer list").await.contains("orders"));

    scene.runbook = "Move the position";
    scene.run("pause").await;
    scene.until_paused().await;
    let skipped = scene.sent().await..scene.until_more_published().await;
    scene.run("consumer seek").await;
    let moved = scene.sent().await;
    scene.until_more_published().await;
    scene.run("resume").await;
    scene
        .finish(|event| match event.n {
            n if skipped.contains(&n) => Never,
            n if (KEYS..moved).contains(&n) => AtMostOnce,
            _ => Once,
        })
        .await;
    scene.malote(&["verify"], 0).await;
    scene.assert_audited(&["pause", "seek", "resume"]).await;
}

/// The consumer's other handler shares the projection's topic, and must repeat nothing.
pub async fn rebuild(setup: &Setup) {
    let mut scene = Scene::start(setup, "Rebuild a projection", Role::Publisher).await;
    scene.deploy("reports", Role::Projection, 2).await;
    until_at_least(&scene.consumer, "totals", 3 * MIXED_KEYS).await;
    scene.run("pause").await;
    scene.run("consumer rebuild").await;
    scene.consumer.execute("DELETE FROM totals").await.unwrap();
    scene.run("resume").await;
    scene.run("consumer list").await;
    scene.finish(|event| if is_placed(event) { Never } else { Once }).await;
    scene.until_consistent("totals", |event| if is_placed(event) { Once } else { Never }).await;
    scene.assert_audited(&["rebuild"]).await;
}

pub async fn rename_and_retire(setup: &Setup) {
    let mut scene = Scene::start(setup, "Rename a consumer", Role::Publisher).await;
    scene.deploy("mail", Role::Consumer, 1).await;
    scene.until_flowing().await;
    scene.stop_consumer().await;
    scene.run("consumer rename").await;
    scene.deploy("mailer", Role::Consumer, 1).await;
    scene.until_flowing().await;

    scene.runbook = "Retire a consumer";
    scene.stop_consumer().await;
    scene.until_more_published().await;
    scene.run_with("consumer retire", &[("mail", "mailer")], 0).await;
    assert!(scene.malote(&["consumer", "list"], 0).await.contains("retired"));
    // it continues from its position
    scene.deploy("mailer", Role::Consumer, 1).await;
    scene.finish(|_| Once).await;
    scene.assert_audited(&["rename", "retire"]).await;
}

pub async fn pause_and_throttle(setup: &Setup) {
    let mut scene = Scene::start(setup, "Pause or throttle a type", Role::Publisher).await;
    scene.deploy("mail", Role::Consumer, 2).await;
    scene.run("pause").await;
    scene.until_logged("the type is paused").await;
    // every second event of a mixed key has the paused type
    let (mixed, blocked) = (format!("handled WHERE n % {KEYS} < {MIXED_KEYS}"), scene.sent().await + KEYS);
    until_at_least(&scene.consumer, "malote.parked", 5 * MIXED_KEYS).await;
    scene.until_flowing().await;
    assert!(scene.run("status").await.contains("order.placed.v1"));
    scene.run("consumer limit").await;
    assert_eq!(scene.consumer.number(&format!("SELECT count(*) FROM {mixed} AND n >= {blocked}")).await, 0);
    assert_eq!(scene.consumer.number("SELECT count(*) FROM malote.parked WHERE attempts > 0").await, 0);

    scene.run("resume").await;
    scene.until_logged("the type is limited").await;
    scene.until_reached(&mixed, blocked + KEYS).await;
    scene.run("consumer limit").await;
    scene.finish(|_| Once).await;
    scene.assert_audited(&["pause", "limit", "resume"]).await;
}
