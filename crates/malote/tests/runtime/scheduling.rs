//! Concurrency, limits for one type, fairness between keys, the buffer, and clean stops.

use crate::{common::*, effects::fixture::*};
use malote::{
    Envelope, HandlerLimits, IdempotencyKey, Message, Outbox, Outcome, Runtime, Service, Timing, Transaction, When,
    postgres::Postgres, retry::Policy, with,
};
use std::time::{Duration, Instant};

on_each_store!(
    retries_count_against_the_concurrency_of_their_type,
    a_rate_spaces_first_attempts_and_retries,
    a_limited_type_holds_up_no_other_type_of_its_topic,
    waiting_for_a_limit_does_not_use_up_the_time_limit,
    a_slow_key_holds_up_no_other_key_of_its_partition,
    the_buffer_bounds_what_is_received,
    a_stop_waits_for_a_running_call,
    a_parked_message_delays_the_deadline_of_its_key,
);

const PARKED: &str = "SELECT count(*) FROM malote.parked";
const SPILL: Timing = Timing { spill_after: Duration::ZERO, ..Timing::QUICK };

fn distinct(numbers: std::ops::Range<i64>) -> impl Iterator<Item = Ping> {
    numbers.map(|n| ping(&format!("k{n}"), n))
}

async fn call_in_transaction<T: Transaction>(ping: Ping, tx: &mut T, provider: &Provider) -> Outcome<Pong> {
    reply(call(ping, IdempotencyKey(String::new()), provider).await?, tx).await
}

/// Far fewer messages than fill a transaction, each of which arrives while the others block.
#[tokio::test(flavor = "multi_thread")]
async fn waiting_messages_get_transactions_up_to_the_limit() {
    let Some(store) = Postgres::fresh("worker").await else { return };
    let (log, provider) = (log().await, Provider::holding(0..10));
    let service = Service::new("worker", store.clone(), log.clone()).handlers_at_once(6).retry(quick());
    let timing = Timing { handler_wait: Duration::from_millis(1), ..Timing::QUICK };
    let running = serve_with(timing, service.on(with(provider.clone(), call_in_transaction))).await;
    for n in 0..10 {
        deliver(&log, distinct(n..n + 1)).await;
        provider.until_begun(n.min(5)).await;
    }
    provider.release_all();
    store.until_count("SELECT count(*) FROM malote.inbox", 10).await;
    running.stop().await;
    assert_eq!(provider.peak(), 6);
}

async fn retries_count_against_the_concurrency_of_their_type<S: TestStore>(scene: Scene<S>) {
    let provider = Provider::default();
    provider.fail([0]);
    let running = scene.start(scene.caller(&provider).limit::<Ping>(HandlerLimits::default().concurrency(2))).await;
    scene.ask(distinct(0..1)).await;
    scene.caller.until_count(PARKED, 1).await;
    provider.hold(0..10);
    provider.until_blocked(0).await;
    scene.ask(distinct(1..10)).await;
    provider.begun.until(|all| all.iter().any(|n| *n > 0)).await;
    provider.mend();
    provider.release_all();
    scene.heard.until(|all| all.len() == 10).await;
    running.stop().await;
    assert_eq!(provider.peak(), 2);
}

/// A slow machine can only lower the rate.
async fn a_rate_spaces_first_attempts_and_retries<S: TestStore>(scene: Scene<S>) {
    let (provider, begun) = (Provider::default(), Instant::now());
    provider.fail(0..4);
    let limits = HandlerLimits::default().rate(10, Duration::from_secs(1));
    let running = scene.start(scene.caller(&provider).limit::<Ping>(limits)).await;
    scene.ask(distinct(0..8)).await;
    scene.heard.until(|all| all.len() == 4).await;
    let calls = provider.begun.until(|all| all.len() >= 16).await.len();
    assert!(calls as f64 <= 1.0 + begun.elapsed().as_secs_f64() * 10.0, "{calls} calls in {:?}", begun.elapsed());
    provider.mend();
    scene.heard.until(|all| all.len() == 8).await;
    running.stop().await;
}

async fn a_limited_type_holds_up_no_other_type_of_its_topic<S: TestStore>(scene: Scene<S>) {
    let provider = Provider::default();
    let caller = scene.caller(&provider).batch(10).limit::<Ping>(HandlerLimits::default().rate(1, HOUR));
    let running = start_with(SPILL, scene.runtime(caller)).await;
    // it waits for a tick behind them
    scene.ask(neighbours("k").zip(0..40).map(|(key, n)| ping(&key, n))).await;
    running.stop().await;
    assert!(provider.begun.all().len() <= 1);
    assert_eq!(scene.caller.count("SELECT count(*) FROM malote.parked WHERE attempts > 0").await, 0);
}

async fn waiting_for_a_limit_does_not_use_up_the_time_limit<S: TestStore>(scene: Scene<S>) {
    let provider = Provider::default();
    let caller = || scene.caller(&provider).retry(Policy::default().backoff(HOUR, HOUR)).without_circuit_breaker();
    let limited = caller().batch(10).limit::<Ping>(HandlerLimits::default().rate(1, HOUR));
    let running = start_with(SPILL, scene.runtime(limited)).await;
    scene.ask(neighbours("k").zip(0..40).map(|(key, n)| ping(&key, n))).await;
    running.stop().await;
    scene.caller.advance_clock(48 * HOUR).await;
    let pending = 40 - provider.begun.all().len() as i64;
    provider.fail(0..40);
    let running = scene.start(caller()).await;
    scene.caller.until_count("SELECT count(*) FROM malote.parked WHERE attempts > 0", pending).await;
    running.stop().await;
}

async fn a_slow_key_holds_up_no_other_key_of_its_partition<S: TestStore>(scene: Scene<S>) {
    const QUEUE: i64 = 400;
    let provider = Provider::holding(0..QUEUE);
    let running = start_with(SPILL, scene.runtime(scene.caller(&provider).batch(10))).await;
    ask(&scene.asker, (0..QUEUE).map(|n| ping("slow", n)).chain([ping(&neighbour("slow"), -1)])).await;
    // one call ends at each look, until the queue has moved to its lane
    let released = std::cell::Cell::new(0);
    let parked = async || {
        provider.until_begun(released.get()).await;
        provider.release(released.replace(released.get() + 1));
        scene.caller.count(PARKED).await
    };
    wait_until("the queue is parked", parked, |parked| *parked > 0).await;
    scene.heard(-1).await;
    assert!(released.get() < QUEUE / 2);
    provider.release_all();
    let heard = numbers(&scene.heard.until(|all| all.len() as i64 == QUEUE + 1).await);
    running.stop().await;
    assert_eq!(Vec::from_iter(heard.into_iter().filter(|n| *n >= 0)), Vec::from_iter(0..QUEUE));
    assert_eq!(provider.begun.all().len() as i64, QUEUE + 1);
}

/// Every message that is received gets a call at once.
async fn the_buffer_bounds_what_is_received<S: TestStore>(scene: Scene<S>) {
    const MESSAGES: i64 = 60;
    let provider = Provider::holding(0..MESSAGES);
    let large = |ping: Ping| {
        let payload = format!(r#"{{"key": "{}", "n": {}{}}}"#, ping.key, ping.n, " ".repeat(900_000));
        Envelope { payload: payload.into(), ..sealed(&ping) }
    };
    deliver_envelopes(&scene.log, distinct(0..MESSAGES).map(large)).await;
    let running = scene.start(scene.caller(&provider).effects_at_once(100).buffer_bytes(1 << 20)).await;
    for count in 1..=MESSAGES as usize {
        provider.release(provider.begun.until(|all| all.len() >= count).await[count - 1]);
        scene.heard.until(|all| all.len() == count).await;
    }
    running.stop().await;
    // the log reads up to 12 MiB ahead
    assert!(provider.peak() <= 17, "{} messages in memory", provider.peak());
}

/// The call outlasts the whole time that tasks have to stop.
async fn a_stop_waits_for_a_running_call<S: TestStore>(scene: Scene<S>) {
    let (provider, grace) = (Provider::holding([0]), Duration::from_secs(2));
    let running = serve_with(Timing { grace, ..Timing::QUICK }, scene.caller(&provider)).await;
    deliver(&scene.log, distinct(0..1)).await;
    provider.until_blocked(0).await;
    let mut stopping = Box::pin(running.stop());
    assert!(tokio::time::timeout(grace, &mut stopping).await.is_err(), "it has stopped during the call");
    provider.release_all();
    stopping.await;
}

async fn a_parked_message_delays_the_deadline_of_its_key<S: TestStore>(scene: Scene<S>) {
    const SCHEDULED: &str = "SELECT count(*) FROM malote.scheduled";
    let provider = Provider::default();
    provider.fail([0, 1]);
    let running = scene.start(scene.caller(&provider).retry(Policy::default().backoff(HOUR * 99, HOUR * 99))).await;
    scene.ask(distinct(0..2)).await;
    scene.caller.until_count(PARKED, 2).await;
    let mut tx = Outbox::new("caller", scene.caller.clone()).begin().await.unwrap();
    // on another topic, and the free key last
    for n in 0..3 {
        let deadline = Message::of(&Pong { key: format!("k{n}"), n }).unwrap();
        let deadline = tx.sealer().seal(deadline).unwrap();
        tx.schedule(When::After(Duration::ZERO), deadline).await.unwrap();
    }
    tx.commit().await.unwrap();
    scene.heard(2).await;
    assert_eq!(scene.caller.count(SCHEDULED).await, 2);
    assert_eq!(scene.caller.status().await.unwrap().scheduled_late_seconds, None);
    scene.caller.execute("DELETE FROM malote.parked WHERE key = 'k0'").await;
    scene.heard(0).await;
    assert_eq!(scene.caller.count(SCHEDULED).await, 1);
    scene.caller.advance_clock(Duration::from_secs(600)).await;
    scene.heard(1).await;
    running.stop().await;
}

#[tokio::test]
async fn a_limit_for_a_type_without_a_handler_is_refused() {
    let store = malote::sqlite::Sqlite::fresh("worker").await.unwrap();
    let service = Service::new("worker", store, log().await).limit::<Ping>(HandlerLimits::default().concurrency(1));
    let error = Runtime::new().with(service).run_until(async {}).await.unwrap_err();
    assert!(error.to_string().contains("limits ping.v1, which has no handler"), "{error}");
}
