//! An operator pauses one of the types that a sidecar's pattern matches.

use crate::scene::Scene;

#[tokio::test(flavor = "multi_thread")]
async fn a_paused_type_gets_no_request_while_the_rest_of_its_pattern_does() {
    let Some(mut scene) = Scene::start(&["--type", "mail.*=ping"]).await else { return };
    let operate = |scene: &Scene, command: &[&str]| {
        let output = scene.malote(&[command, &["app", "--type", "mail.bulk", "--reason", "test", "--yes"]].concat());
        assert!(output.status.success(), "{output:?}");
    };
    operate(&scene, &["pause", "--force"]);
    let has_paused = async || scene.fleet.logs().contains("the type is paused");
    malote_testkit::wait::wait_until("the sidecar has seen the pause", has_paused, |seen| *seen).await;
    for (n, kind, key) in [(0, "mail.bulk", "a"), (1, "mail.urgent", "a"), (2, "mail.urgent", "b")] {
        scene.execute(&format!(r#"SELECT malote.publish('{kind}', '{{"n": {n}}}', '{key}', topic => 'ping')"#)).await;
    }
    assert_eq!(scene.handle(200).await, 2);
    scene.until_rows("SELECT type FROM malote.parked WHERE attempts = 0", 2).await;
    assert!(!scene.has_request());
    operate(&scene, &["consumer", "limit", "--concurrency", "1"]);
    operate(&scene, &["resume"]);
    assert_eq!([scene.handle(200).await, scene.handle(200).await], [0, 1]);
}
