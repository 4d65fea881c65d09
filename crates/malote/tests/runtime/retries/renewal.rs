//! The claim of a retry is short, and is renewed while its process lives.

use crate::common::{scenarios::effects::*, *};
use malote::Timing;
use std::time::Duration;

on_each_store!(a_running_retry_keeps_its_claim_and_a_killed_one_loses_it_soon);

const TIMING: Timing = Timing { claim_lease: Duration::from_secs(1), ..Timing::QUICK };

/// Starts a caller, and waits until it is within the first retry of a call. The handler's deadline is an hour.
async fn retrying<S: TestStore>(scene: &Scene<S>, provider: &Provider) -> Running {
    provider.fail([0]);
    let running = serve_with(TIMING, scene.caller(provider)).await;
    ask(&scene.asker, [ping("k", 0)]).await;
    scene.caller.until_count("SELECT count(*) FROM malote.parked WHERE attempts > 0", 1).await;
    provider.hold([0]);
    provider.until_blocked(0).await;
    running
}

async fn a_running_retry_keeps_its_claim_and_a_killed_one_loses_it_soon<S: TestStore>(scene: Scene<S>) {
    let (asker, provider) = (serve(scene.asker()).await, Provider::default());
    let first = retrying(&scene, &provider).await;
    scene.caller.execute("CREATE TABLE claimed AS SELECT due_at, epoch FROM malote.lane").await;
    let renewed = "SELECT count(*) FROM malote.lane l JOIN claimed c USING (epoch) WHERE l.due_at > c.due_at";
    scene.caller.until_count(renewed, 1).await;

    first.kill();
    let second = serve_with(TIMING, scene.caller(&Provider::default())).await;
    scene.caller.until_count("SELECT count(*) FROM malote.parked", 0).await;
    assert_eq!(scene.done.all(), [0]);
    stop_all([asker, second]).await;
}
