//! On PostgreSQL, the claim of a retry is short, and is renewed while its process lives.

use crate::common::{scenarios::effects::*, *};
use malote::{Timing, postgres::Postgres};
use std::time::Duration;

const TIMING: Timing = Timing { claim_lease: Duration::from_secs(1), ..Timing::QUICK };
/// When the lane is due, in microseconds.
const DUE: &str = "SELECT (extract(epoch FROM due_at) * 1e6)::int8 FROM malote.lane";

/// Starts a caller, and waits until it is within the first retry of a call. The handler's deadline is an hour.
async fn retrying(scene: &Scene<Postgres>, provider: &Provider) -> Running {
    provider.fail([0]);
    let running = serve_with(TIMING, scene.caller(provider)).await;
    ask(&scene.asker, [ping("k", 0)]).await;
    scene.caller.until_count("SELECT count(*) FROM malote.parked WHERE attempts > 0", 1).await;
    provider.hold([0]);
    provider.until_blocked(0).await;
    running
}

#[tokio::test(flavor = "multi_thread")]
async fn a_running_retry_keeps_its_claim_and_a_killed_one_loses_it_soon() {
    let Some(scene) = Scene::<Postgres>::create().await else { return };
    let (asker, provider) = (serve(scene.asker()).await, Provider::default());
    let first = retrying(&scene, &provider).await;
    let claimed = scene.caller.count(DUE).await;
    wait_until("the claim is renewed", async || scene.caller.count(DUE).await, |due| *due > claimed + 1_000_000).await;

    first.kill();
    let second = serve_with(TIMING, scene.caller(&Provider::default())).await;
    scene.caller.until_count("SELECT count(*) FROM malote.parked", 0).await;
    assert_eq!(scene.done.all(), [0]);
    stop_all([asker, second]).await;
}
