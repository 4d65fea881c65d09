//! A redrive keeps the order of its key, whatever the sidecar knows of the application's commits.

use crate::scene::Scene;

impl Scene {
    /// Ping 0 is a dead letter, and ping 1 follows it.
    async fn with_dead_letter() -> Option<Self> {
        let mut scene = Self::retrying_soon(&[]).await?;
        scene.ping(0..2).await;
        scene.next().await.answer(400, &[("malote-reject", "not yet")]);
        Some(scene)
    }

    /// Returns the exit code.
    fn redrive(&self, options: &[&str]) -> Option<i32> {
        self.malote(&[&["dead", "redrive", "1", "--reason", "test", "--yes"], options].concat()).status.code()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_later_commit_counts_once() {
    let Some(mut scene) = Scene::with_dead_letter().await else { return };
    scene.ping(2..4).await;
    scene.handle(200).await;
    scene.next().await.answer(500, &[]);
    scene.handle(200).await;
    let last = scene.next().await;
    assert_eq!(scene.until_rows("SELECT passed::text FROM malote.lane", 1).await, ["2"]);
    scene.admit(&last).await.unwrap().commit().await.unwrap();
    last.answer(200, &[]);
    assert_eq!([scene.redrive(&[]), scene.redrive(&["--force-stale"])], [Some(3), Some(0)]);
    assert_eq!(scene.handle(200).await, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_commit_counts_before_the_sidecar_learns_of_it() {
    for is_retry in [false, true] {
        let Some(mut scene) = Scene::with_dead_letter().await else { return };
        if is_retry {
            scene.next().await.answer(500, &[]);
        }
        let call = scene.next().await;
        scene.fleet.kill9(0);
        // a retry's claim expires
        scene.execute("UPDATE malote.lane SET due_at = now() WHERE due_at IS NOT NULL").await;
        scene.admit(&call).await.unwrap().commit().await.unwrap();
        assert_eq!(scene.redrive(&[]), Some(3), "is_retry: {is_retry}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_request_does_not_overtake_a_redrive() {
    let Some(mut scene) = Scene::with_dead_letter().await else { return };
    let later = scene.next().await;
    assert_eq!(scene.redrive(&[]), Some(0));
    let redriven = scene.next().await;
    let admit = sqlx::query("SELECT malote.admit($1)").bind(later.header("malote-attempt"));
    let refused = admit.execute(&mut *scene.db.begin().await.unwrap()).await.unwrap_err();
    assert!(refused.to_string().contains("redriven"), "{refused}");
    later.answer(500, &[]);
    scene.admit(&redriven).await.unwrap().commit().await.unwrap();
    redriven.answer(200, &[]);
    assert_eq!(scene.handle(200).await, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn duplicates_after_a_crash_do_not_count() {
    let Some(mut scene) = Scene::with_dead_letter().await else { return };
    let _cut_off = scene.next().await;
    scene.kill().await;
    scene.resend(1).await;
    scene.ping([2]).await;
    scene.fleet.restart(0);
    assert_eq!(scene.handle(200).await, 1);
    let _last = scene.next().await;
    assert_eq!(scene.until_rows("SELECT passed::text FROM malote.lane", 1).await, ["1"]);
}
