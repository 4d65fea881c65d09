//! A failure delays only itself: a real process for each workload of the scheduler's simulation.

use crate::scene::{Call, Scene};
use std::ops::Range;

/// Events from this number on are healthy.
const HEALTHY: i64 = 1_000;
const PARKED: &str = "SELECT what FROM malote.parked";
const DEAD: &str = "SELECT reason FROM malote.dead";

impl Scene {
    async fn commit_and_answer(&self, call: Call) {
        self.admit(&call).await.unwrap().commit().await.unwrap();
        call.answer(200, &[]);
    }

    /// Publishes healthy events, and answers none until all their requests are open. Other requests go to `bad`.
    async fn handle_at_once(&mut self, numbers: Range<i64>, mut bad: impl FnMut(Call)) {
        self.ping_keys(numbers.clone()).await;
        let mut open = Vec::new();
        while open.len() < numbers.clone().count() {
            let call = self.next().await;
            if call.n() >= HEALTHY { open.push(call) } else { bad(call) }
        }
        self.until_rows(&format!("{PARKED} WHERE key::int >= {HEALTHY}"), 0).await;
        for call in open {
            self.commit_and_answer(call).await;
        }
    }

    async fn count(&self, sql: &str) -> usize {
        sqlx::query(sqlx::AssertSqlSafe(sql)).fetch_all(&self.db).await.unwrap().len()
    }

    /// Answers requests with a failure until so many messages are suspended.
    async fn fail_until(&mut self, suspended: usize, status: u16, headers: &[(&'static str, &str)]) {
        while self.count(&format!("{PARKED} WHERE class = 'suspended'")).await < suspended {
            self.next().await.answer(status, headers);
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_failing_tenant_suspends_no_healthy_key() {
    let Some(mut scene) = Scene::in_real_time(&[]).await else { return };
    scene.ping_keys(0..40).await;
    scene.fail_until(20, 500, &[]).await;
    scene.handle_at_once(HEALTHY..HEALTHY + 8, |call| call.answer(500, &[])).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn retry_after_defers_only_its_keys() {
    let Some(mut scene) = Scene::in_real_time(&[]).await else { return };
    scene.ping_keys(0..60).await;
    for status in [429, 503, 409].repeat(20) {
        scene.next().await.answer(status, &[("retry-after", "3600")]);
    }
    scene.handle_at_once(HEALTHY..HEALTHY + 16, |call| panic!("{} is retried early", call.n())).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_type_that_only_gets_retry_after_is_paused_alone() {
    let Some(mut scene) = Scene::start(&["--type", "sms"]).await else { return };
    let throttle = [("retry-after", "1")];
    scene
        .execute("SELECT malote.publish('sms', json_build_object('n', n), n::text) FROM generate_series(1, 100) n")
        .await;
    scene.fail_until(20, 429, &throttle).await;
    scene.handle_at_once(HEALTHY..HEALTHY + 8, |call| call.answer(429, &throttle)).await;
}

/// The first attempts fail late, and their retries hang.
#[tokio::test(flavor = "multi_thread")]
async fn hanging_retries_take_one_slot() {
    let Some(mut scene) = Scene::in_real_time(&["--concurrency", "8"]).await else { return };
    scene.ping_keys(0..6).await;
    let mut hanging = Vec::new();
    while hanging.len() < 6 {
        hanging.push(scene.next().await);
    }
    // the handlers' work
    scene.execute("SELECT pg_sleep(1)").await;
    hanging.drain(..).for_each(|call| call.answer(500, &[]));
    hanging.push(scene.next().await);
    scene.until_rows(PARKED, 6).await;
    scene.execute("UPDATE malote.lane SET due_at = now() WHERE epoch = 0").await;
    for first in [HEALTHY, HEALTHY + 7, HEALTHY + 14] {
        scene.handle_at_once(first..first + 7, |call| panic!("{} is a second retry", call.n())).await;
    }
    scene.until_rows(&format!("{PARKED} WHERE attempts = 1 AND error LIKE '%500%'"), 6).await;
    scene.commit_and_answer(hanging.remove(0)).await;
    for _ in 1..6 {
        scene.handle(200).await;
    }
    scene.until_rows(PARKED, 0).await;
}

/// More than a fetch overtakes it in each partition.
#[tokio::test(flavor = "multi_thread")]
async fn a_slow_request_does_not_pause_its_partition() {
    let Some(mut scene) = Scene::start(&["--at-least-once"]).await else { return };
    scene.ping([0]).await;
    let _slow = scene.next().await;
    scene.ping_keys(0..2_400).await;
    for _ in 0..2_400 {
        scene.next().await.answer(200, &[]);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_flapping_outage_drains_without_dead_letters() {
    let Some(mut scene) = Scene::retrying_soon(&[]).await else { return };
    for round in 1..=3 {
        scene.ping_keys(round * 30..round * 30 + 30).await;
        scene.fail_until(round as usize * 29 + 1, 500, &[]).await;
        scene.handle(200).await;
    }
    for _ in 0..87 {
        scene.handle(200).await;
    }
    scene.until_rows(PARKED, 0).await;
    scene.until_rows(DEAD, 0).await;
}

/// All workers are busy, so a backlog's requests time out.
#[tokio::test(flavor = "multi_thread")]
async fn timeouts_of_all_slots_halve_the_concurrency() {
    let Some(scene) = Scene::start(&["--concurrency", "4", "--timeout", "1s"]).await else { return };
    scene.ping_keys(0..16).await;
    let is_reduced = |log: &String| log.contains("requests time out; sending at most 2");
    malote_testkit::wait::wait_until("the limit is reduced", async || scene.fleet.logs(), is_reduced).await;
}
