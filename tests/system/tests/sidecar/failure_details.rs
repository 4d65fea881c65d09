//! The message and stack of an exception appear only where the payload does.

use crate::scene::{Call, Scene};
use axum::{http::StatusCode, response::IntoResponse};
use malote_testkit::wait::wait_until;
use serde_json::{Value, json};

const MESSAGE: &str = "canary ✗\0\u{1b}[2J";
const PARKED: &str = "SELECT what FROM malote.parked WHERE failure_detail IS NOT NULL";
const DEAD: &str = "SELECT what FROM malote.dead WHERE failure_detail IS NOT NULL";

fn raise(call: Call, stack: &str) {
    let headers = [("malote-error", "TypeError"), ("content-type", "application/vnd.malote.failure+json")];
    let body = json!({"message": MESSAGE, "stack": stack}).to_string();
    assert!(call.respond.send((StatusCode::INTERNAL_SERVER_ERROR, headers, body).into_response()).is_ok());
}

fn output(scene: &Scene, command: &str) -> String {
    let output = scene.malote(&Vec::from_iter(command.split(' ')));
    assert!(output.status.success(), "{command}: {output:?}");
    String::from_utf8(output.stdout).unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn details_are_shown_and_erased_with_the_payload() {
    let settings = "sidecar.limits.ping.first_backoff = '1h'\nsidecar.limits.ping.max_backoff = '1h'";
    let Some(mut scene) = Scene::start_with(&["--failure-details", "--attempts", "2"], Some(settings)).await else {
        return;
    };
    scene.ping([0]).await;
    let call = scene.next().await;
    assert_eq!(call.header("malote-failure-details"), "1");
    raise(call, "canary.py:1");
    scene.until_rows(PARKED, 1).await;
    output(&scene, "retry --key k --reason test --yes");
    raise(scene.next().await, "canary.py:2");
    scene.until_rows(DEAD, 1).await;

    let text = output(&scene, "dead show 1 --payload");
    assert!(text.contains("canary ✗") && text.contains("canary.py:2") && !text.contains(['\0', '\u{1b}']), "{text}");
    let letter: Value = serde_json::from_str(&output(&scene, "dead show 1 --payload --json")).unwrap();
    assert_eq!(letter["failure_detail"]["message"], MESSAGE);

    let row = scene.until_rows("SELECT (to_jsonb(d) - 'failure_detail')::text FROM malote.dead d", 1).await.concat();
    for public in [row, output(&scene, "dead show 1"), output(&scene, "dead show 1 --json"), scene.fleet.logs()] {
        assert!(public.contains("TypeError") && !public.contains("canary"), "{public}");
    }
    output(&scene, "erase k --reason test --yes");
    scene.until_rows(DEAD, 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn by_default_details_are_neither_requested_nor_stored() {
    let Some(mut scene) = Scene::start(&["--attempts", "1"]).await else { return };
    scene.ping(0..2).await;
    let call = scene.next().await;
    assert!(!call.headers.contains_key("malote-failure-details"));
    raise(call, "canary.py:1");
    assert_eq!(scene.handle(200).await, 1);
    assert!(!output(&scene, "dead show 1 --payload").contains("canary"));
}

#[tokio::test(flavor = "multi_thread")]
async fn details_that_cannot_be_stored_stop_nothing() {
    let Some(mut scene) = Scene::start(&["--failure-details", "--attempts", "1"]).await else { return };
    scene.execute("ALTER TABLE malote.dead ADD CHECK (failure_detail IS NULL)").await;
    scene.ping(0..2).await;
    raise(scene.next().await, "canary.py:1");
    assert_eq!(scene.handle(200).await, 1);
    scene.until_rows("SELECT reason FROM malote.dead", 1).await;
    let log = wait_until("the log warns", async || scene.fleet.logs(), |log| log.contains("were not stored")).await;
    assert!(!log.contains("canary"), "{log}");
}
