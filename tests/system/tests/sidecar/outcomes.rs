//! `must_lead_to` behind a sidecar.

use crate::scene::{Scene, run};

const OPEN: &str = "SELECT key FROM malote.flow WHERE ended_at IS NULL ORDER BY key";
const ASK: &str = "SELECT malote.publish('ask', '{}', 'k')";

/// Begins flows for the keys `k` and `other`, which are overdue at once.
async fn start(options: &[&str]) -> Option<Scene> {
    let settings = "consumes = [{ type = 'ping' }]
                    emits = [{ type = 'ask', must_lead_to = { types = ['ping'], within = '0s' } }]";
    let scene = Scene::start_with(options, Some(settings)).await?;
    scene.until_rows("SELECT name FROM malote.setting WHERE name LIKE 'flow:%'", 1).await;
    scene.execute(&format!("{ASK}, malote.publish('ask', '{{}}', 'other')")).await;
    assert_eq!(scene.until_rows(OPEN, 2).await, ["k", "other"]);
    Some(scene)
}

/// As another service would: `publish` in this database would itself end the flow.
async fn send_outcome(scene: &Scene) {
    scene
        .execute(
            r#"INSERT INTO malote.outbox (id, type, key, payload) VALUES (gen_random_uuid(), 'ping', 'k', '{"n": 1}')"#,
        )
        .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_flow_ends_with_the_commit_of_its_outcome() {
    let Some(mut scene) = start(&[]).await else { return };
    for (index, handler) in [
        "SELECT malote.admit('TOKEN')",
        "SELECT malote.begin_handler('TOKEN'); SELECT malote.finish_handler()",
        r#"SELECT malote.begin_batch('["TOKEN"]'); SELECT malote.finish_handler()"#,
    ]
    .into_iter()
    .enumerate()
    {
        send_outcome(&scene).await;
        let call = scene.next().await;
        // the previous call is recorded, and the flow that began during it is still open
        scene.until_rows(OPEN, 2).await;
        let mut tx = scene.db.begin().await.unwrap();
        run(&mut tx, &handler.replace("TOKEN", call.header("malote-attempt"))).await.unwrap();
        tx.commit().await.unwrap();
        // the sidecar has no response yet, as after a crash
        assert_eq!(scene.until_rows(OPEN, 1).await, ["other"], "{handler}");
        scene.until_rows("SELECT key FROM malote.flow WHERE ended_at IS NOT NULL", index + 1).await;
        scene.execute(ASK).await;
        call.answer(200, &[]);
    }
    scene.until_rows("SELECT key FROM malote.stuck_flow", 2).await;
    let mut tx = scene.db.begin().await.unwrap();
    assert!(run(&mut tx, "SELECT malote.end_flows('0.e30=')").await.unwrap_err().contains("not from a sidecar"));
}

#[tokio::test(flavor = "multi_thread")]
async fn without_admission_a_flow_ends_with_the_response() {
    let Some(mut scene) = start(&["--at-least-once"]).await else { return };
    send_outcome(&scene).await;
    scene.next().await.answer(200, &[]);
    assert_eq!(scene.until_rows(OPEN, 1).await, ["other"]);
}
