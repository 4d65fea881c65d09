//! The endpoint's state: an outage of all events, overload, and a wrong configuration.

use crate::scene::Scene;
use malote_testkit::wait::wait_until;
use std::collections::BTreeSet;

const DEAD: &str = "SELECT reason FROM malote.dead";
const SUSPENDED: &str = "SELECT error FROM malote.parked WHERE class = 'suspended'";

impl Scene {
    /// Answers every request with `status` until so many events are suspended.
    async fn fail_until_suspended(&mut self, status: u16, events: i64) {
        loop {
            self.next().await.answer(status, &[]);
            let suspended = sqlx::query_scalar("SELECT count(*) FROM malote.parked WHERE class = 'suspended'");
            if suspended.fetch_one(&self.db).await.ok() == Some(events) {
                return;
            }
        }
    }

    async fn handle_all(&mut self, events: usize) {
        let mut handled = BTreeSet::new();
        while handled.len() < events {
            assert!(handled.insert(self.handle(200).await));
        }
        self.until_rows("SELECT what FROM malote.parked", 0).await;
    }
}

/// On default settings. The outage outlasts the time limit of the retry policy. `MALOTE_OUTAGE_EVENTS` raises its size.
#[tokio::test(flavor = "multi_thread")]
async fn an_outage_of_all_events_makes_no_dead_letters() {
    let Some(mut scene) = Scene::start(&[]).await else { return };
    let events: i64 = std::env::var("MALOTE_OUTAGE_EVENTS").map_or(200, |events| events.parse().unwrap());
    scene.ping_keys(0..40).await;
    scene.fail_until_suspended(500, 40).await;
    let publish = "malote.publish('ping', json_build_object('n', n), (n % 40)::text)";
    scene.execute(&format!("SELECT {publish} FROM generate_series(40, {events} - 1) n")).await;
    scene.until_rows("SELECT what FROM malote.parked", events as usize).await;
    let clock = "FUNCTION malote.clock() RETURNS timestamptz LANGUAGE sql";
    scene.execute(&format!("CREATE OR REPLACE {clock} AS $$SELECT clock_timestamp() + interval '2 days'$$")).await;
    for _ in 0..3 {
        scene.next().await.answer(500, &[]);
    }
    let status = String::from_utf8(scene.malote(&["status"]).stdout).unwrap();
    assert!(
        status.contains("circuit breaker of ping has suspended 40 keys") && status.contains("answered 500"),
        "{status}"
    );
    scene.until_ready_is(200).await;
    let mut next = Vec::from_iter(0..40);
    for _ in 0..events {
        let n = scene.handle(200).await;
        assert_eq!(std::mem::replace(&mut next[n as usize % 40], n + 40), n);
    }
    scene.until_rows("SELECT what FROM malote.parked", 0).await;
    scene.until_rows(DEAD, 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_endpoint_that_refuses_every_event_is_not_ready() {
    let Some(mut scene) = Scene::start(&["--attempts", "2"]).await else { return };
    scene.ping_keys(0..3).await;
    for call in [scene.next().await, scene.next().await, scene.next().await] {
        call.answer(404, &[]);
    }
    scene.fail_until_suspended(404, 3).await;
    scene.until_ready_is(503).await;
    let is_reported = |line: &str| line.contains("misconfigured") && line.contains("check the path in --to");
    wait_until("the log names the cause", async || scene.fleet.logs(), |log| log.lines().any(is_reported)).await;
    assert!(scene.until_rows(SUSPENDED, 3).await.iter().all(|error| error.contains("404")));
    scene.handle_all(3).await;
    scene.until_ready_is(200).await;
    scene.until_rows(DEAD, 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn dead_letters_are_grouped_by_the_error_that_the_application_names() {
    let Some(mut scene) = Scene::start(&["--attempts", "1"]).await else { return };
    scene.ping_keys(0..3).await;
    for error in ["E1: no account 7", "E2: no account 7", "E1: no account 8"] {
        scene.next().await.answer(500, &[("malote-error", error)]);
    }
    scene.until_rows(DEAD, 3).await;
    let groups = scene.malote(&["dead", "list", "--group", "--json"]).stdout;
    let groups: Vec<serde_json::Value> = serde_json::from_slice(&groups).unwrap();
    let counts = groups.iter().map(|group| (group["reason"].to_string().contains("E1"), group["count"].as_u64()));
    assert_eq!(BTreeSet::from_iter(counts), [(true, Some(2)), (false, Some(1))].into());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_request_that_waited_for_a_worker_halves_the_default_concurrency() {
    let Some(mut scene) = Scene::start(&[]).await else { return };
    scene.ping([0]).await;
    let call = scene.next().await;
    let mut tx = scene.admit(&call).await.unwrap();
    // the time that the response does not account for
    sqlx::query("SELECT pg_sleep(0.25)").execute(&mut *tx).await.unwrap();
    tx.rollback().await.unwrap();
    call.answer(409, &[("malote-elapsed", "0"), ("retry-after", "3600")]);
    let reduction = "wait for the application's workers or pool; sending at most 8";
    wait_until("the log reports the reduction", async || scene.fleet.logs(), |log| log.contains(reduction)).await;
}

/// The request timeout of the other types is an hour.
#[tokio::test(flavor = "multi_thread")]
async fn a_type_has_its_own_timeout_and_retry_policy() {
    let settings = "[services.app.sidecar.limits.ping]\ntimeout = '200ms'\nattempts = 1";
    let Some(mut scene) = Scene::start_with(&[], Some(settings)).await else { return };
    scene.ping([0]).await;
    let _unanswered = scene.next().await;
    assert_eq!(scene.until_rows("SELECT attempts::text FROM malote.dead", 1).await, ["1"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_grace_period_ends_a_request_without_counting_it() {
    let Some(mut scene) = Scene::start(&["--grace", "1s"]).await else { return };
    scene.ping([0]).await;
    let _unanswered = scene.next().await;
    scene.fleet.signal(0, "TERM");
    let exit = wait_until("the sidecar has stopped", async || scene.fleet.exit_status(0), Option::is_some).await;
    assert!(exit.unwrap().success());
    scene.until_rows("SELECT what FROM malote.parked", 0).await;
    scene.fleet.restart(0);
    assert_eq!(scene.handle(200).await, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn status_reports_an_application_that_is_overloaded_or_down() {
    const FINDINGS: &str = "SELECT kind FROM malote.finding";
    let Some(mut scene) = Scene::start(&[]).await else { return };
    scene.ping([0]).await;
    scene.next().await.answer(429, &[("retry-after", "3600")]);
    scene.until_rows("SELECT what FROM malote.parked", 1).await;
    scene.stop_listening().await;
    scene.until_rows(FINDINGS, 2).await;
    let status = String::from_utf8(scene.malote(&["status"]).stdout).unwrap();
    assert!(
        status.contains("answered 429") && status.contains("for ping") && status.contains("the application task of"),
        "{status}"
    );
    scene.listen().await;
    scene.ping_keys(1..2).await;
    scene.handle(200).await;
    scene.until_rows(FINDINGS, 0).await;
}
