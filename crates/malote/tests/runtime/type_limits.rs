//! An operator pauses or limits one type of a running consumer.

use crate::{common::*, effects::fixture::*};
use malote::{
    Message, Service, Timing,
    inspect::{AuditInfo, ConsumerProcess},
    retry::Policy,
};
use malote_core::internal::{Limits, RateLimit, TypeChange, processes_ignoring_limits};

on_each_store!(
    a_paused_type_holds_up_only_its_own_keys,
    a_paused_handler_resumes_in_order,
    a_pause_uses_neither_attempts_nor_the_time_limit,
    a_pause_takes_over_the_messages_of_an_open_circuit_breaker,
    a_backlog_follows_each_change_of_its_limits,
);

const PAUSE: TypeChange = TypeChange::Set(Limits::PAUSED);
const PARKED: &str = "SELECT count(*) FROM malote.parked";
const LIMITED: &str = "SELECT count(*) FROM malote.parked WHERE class = 'limited' AND begun = 0";
const ATTEMPTS: &str = "SELECT CAST(sum(attempts) AS bigint) FROM malote.parked";

async fn change<S: TestStore>(scene: &Scene<S>, kind: &str, change: TypeChange) {
    let audit = AuditInfo { actor: "ana".into(), reason: "repair".into() };
    assert!(scene.caller.internal().unwrap().change_type(&audit, "caller", kind, change, false).await.unwrap());
}

/// Pings of one partition, whose keys take turns.
fn pings(keys: usize, count: i64) -> Vec<Ping> {
    let keys = Vec::from_iter(neighbours("k").take(keys));
    keys.iter().cycle().zip(0..count).map(|(key, n)| ping(key, n)).collect()
}

fn assert_once_and_in_order(mut handled: Vec<i64>, keys: i64, count: i64) {
    let mut expected = Vec::from_iter(0..count);
    handled.retain(|n| *n < count);
    handled.sort_by_key(|n| n % keys);
    expected.sort_by_key(|n| n % keys);
    assert_eq!(handled, expected);
}

/// The backlog exceeds what the consumer keeps in memory, and outlasts a restart.
async fn a_paused_type_holds_up_only_its_own_keys<S: TestStore>(scene: Scene<S>) {
    let (provider, pings) = (Provider::default(), pings(50, 200));
    change(&scene, "ping.v1", PAUSE).await;
    let running = scene.start(scene.caller(&provider).batch(10)).await;
    let messages = pings.iter().map(|ping| Message::of(ping).unwrap());
    scene.mark(["k"], messages.chain([tick_of(&pings[0].key, 200)])).await;
    scene.caller.until_count(PARKED, 201).await;
    running.stop().await;
    assert_eq!((provider.begun.all(), scene.caller.count(ATTEMPTS).await), (vec![], 0));
    let processes = scene.caller.settings(ConsumerProcess::PREFIX).await.unwrap();
    assert!(processes_ignoring_limits(&processes, chrono::Utc::now()).is_empty());

    let running = scene.start(scene.caller(&provider)).await;
    change(&scene, "ping.v1", TypeChange::Resume).await;
    scene.caller.until_count(PARKED, 0).await;
    running.stop().await;
    assert_once_and_in_order(scene.done.all(), 50, 201);
}

async fn a_paused_handler_resumes_in_order<S: TestStore>(scene: Scene<S>) {
    change(&scene, "ping.v1", PAUSE).await;
    let running = scene.start(Service::new("caller", scene.caller.clone(), scene.log.clone()).on(reply::<S::Tx>)).await;
    ask(&scene.asker, pings(5, 50)).await;
    scene.caller.until_count(PARKED, 50).await;
    change(&scene, "ping.v1", TypeChange::Resume).await;
    let heard = scene.heard.until(|all| all.len() >= 50).await;
    running.stop().await;
    assert_once_and_in_order(numbers(&heard), 5, 50);
    assert_eq!(scene.caller.count("SELECT count(*) FROM malote.outbox").await, 50);
}

async fn a_pause_uses_neither_attempts_nor_the_time_limit<S: TestStore>(scene: Scene<S>) {
    let provider = Provider::default();
    provider.fail([0]);
    let running = scene.start(scene.caller(&provider)).await;
    scene.ask(pings(1, 1)).await;
    provider.until_begun_times(0, 2).await;
    change(&scene, "ping.v1", PAUSE).await;
    scene.caller.until_count(LIMITED, 1).await;
    let calls = provider.times(0);
    scene.caller.advance_clock(48 * HOUR).await;
    scene.caller.until_count(&format!("SELECT count(*) FROM malote.lane WHERE due_at <= {}", S::NOW), 0).await;
    scene.caller.until_count(LIMITED, 1).await;
    assert_eq!([provider.times(0), scene.caller.count(ATTEMPTS).await as usize], [calls; 2]);
    change(&scene, "ping.v1", TypeChange::Resume).await;
    provider.until_begun_times(0, calls + 2).await;
    provider.mend();
    scene.heard(0).await;
    running.stop().await;
}

async fn a_pause_takes_over_the_messages_of_an_open_circuit_breaker<S: TestStore>(scene: Scene<S>) {
    let provider = Provider::default();
    provider.fail(0..30);
    let running = scene.start(scene.caller(&provider).retry(Policy::default())).await;
    scene.ask(pings(30, 30)).await;
    scene.caller.until_count("SELECT count(*) FROM malote.parked WHERE class = 'suspended'", 30).await;
    change(&scene, "ping.v1", PAUSE).await;
    scene.caller.until_count(LIMITED, 30).await;
    provider.mend();
    change(&scene, "ping.v1", TypeChange::Resume).await;
    scene.heard.until(|all| all.len() == 30).await;
    running.stop().await;
}

async fn a_backlog_follows_each_change_of_its_limits<S: TestStore>(scene: Scene<S>) {
    let (provider, none) = (Provider::default(), Limits::default());
    let hourly = Limits { rate: Some(RateLimit { messages: 1, period_ms: 3_600_000 }), ..none };
    change(&scene, "ping.v1", TypeChange::Set(hourly)).await;
    let timing = Timing { spill_after: std::time::Duration::ZERO, ..Timing::QUICK };
    let running = start_with(timing, scene.runtime(scene.caller(&provider).batch(20))).await;
    scene.mark(["k"], pings(40, 80).iter().map(|ping| Message::of(ping).unwrap())).await;
    assert!(provider.begun.all().len() <= 1);
    let reached =
        "SELECT count(*) FROM malote.finding WHERE kind = 'type_throttled' AND subject LIKE 'caller ping.v1 on %'";
    scene.caller.until_count(reached, 1).await;
    provider.hold(0..80);
    change(&scene, "ping.v1", TypeChange::Set(Limits { concurrency: Some(2), ..none })).await;
    wait_until("two calls run", async || provider.peak(), |peak| *peak >= 2).await;
    assert_eq!(provider.peak(), 2);
    change(&scene, "ping.v1", TypeChange::RemoveLimits).await;
    wait_until("more calls run", async || provider.peak(), |peak| *peak > 2).await;
    provider.release_all();
    scene.heard.until(|all| all.len() == 80).await;
    running.stop().await;
    assert_once_and_in_order(scene.done.all(), 40, 80);
}
