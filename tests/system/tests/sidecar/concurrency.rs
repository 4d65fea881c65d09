//! `--concurrency` limits requests. A record in the database does not count.

use crate::scene::{Scene, run};

/// With more keys than are checked ahead.
#[tokio::test(flavor = "multi_thread")]
async fn requests_stay_within_the_limit() {
    const KEYS: i64 = 200;
    let Some(mut scene) = Scene::start(&["--concurrency", "2"]).await else { return };
    scene.ping_keys(0..KEYS).await;
    let mut delivered = Vec::new();
    for _ in 0..KEYS / 2 {
        let calls = [scene.next().await, scene.next().await];
        for call in &calls {
            scene.admit(call).await.unwrap().commit().await.unwrap();
            delivered.push(call.n());
        }
        assert!(!scene.has_request(), "a third request, after {delivered:?}");
        calls.into_iter().for_each(|call| call.answer(200, &[]));
    }
    delivered.sort_unstable();
    assert_eq!(delivered, Vec::from_iter(0..KEYS));
}

/// The application answers before its commit, so the sidecar waits for the inbox row.
#[tokio::test(flavor = "multi_thread")]
async fn a_pending_record_delays_no_other_key() {
    let Some(mut scene) = Scene::start(&["--concurrency", "1"]).await else { return };
    scene.ping([0, 9]).await;
    let call = scene.next().await;
    let tx = scene.admit(&call).await.unwrap();
    call.answer(200, &[]);
    scene.until_blocked().await;
    scene.ping_keys(1..2).await;
    assert_eq!(scene.handle(200).await, 1);
    tx.commit().await.unwrap();
    assert_eq!(scene.handle(200).await, 9);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_locked_duplicate_delays_no_other_key() {
    let Some(mut scene) = Scene::start(&["--concurrency", "1"]).await else { return };
    scene.ping(0..2).await;
    assert_eq!([scene.handle(200).await, scene.handle(200).await], [0, 1]);
    let mut tx = scene.db.begin().await.unwrap();
    run(
        &mut tx,
        "UPDATE malote.inbox SET at = at WHERE event_id = (SELECT id FROM malote.outbox ORDER BY seq LIMIT 1)",
    )
    .await
    .unwrap();
    scene.resend(1).await;
    scene.until_blocked().await;
    scene.ping_keys(2..3).await;
    assert_eq!(scene.handle(200).await, 2);
}

/// The first sidecar has checked the backlog ahead, and its only slot stays in use.
#[tokio::test(flavor = "multi_thread")]
async fn requests_that_wait_for_a_slot_are_handed_over() {
    const KEYS: i64 = 40;
    let Some(mut scene) = Scene::start(&["--concurrency", "1"]).await else { return };
    scene.ping_keys(0..KEYS).await;
    let running = scene.next().await;
    scene.until_rows("SELECT topic FROM malote.custody", 4).await;
    scene.add_sidecar("second");
    let mut delivered = vec![running.n(), scene.handle(200).await];
    scene.admit(&running).await.unwrap().commit().await.unwrap();
    running.answer(200, &[]);
    for _ in 2..KEYS {
        delivered.push(scene.handle(200).await);
    }
    delivered.sort_unstable();
    assert_eq!(delivered, Vec::from_iter(0..KEYS));
    assert!(!scene.fleet.logs().contains("did not stop cleanly"));
}
