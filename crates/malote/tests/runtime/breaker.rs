//! A circuit breaker tells an outage from bad messages.

use crate::common::*;
use malote::{Budget, Failure, IdempotencyKey, Outcome, Service, Timing, Transaction, Transport, retry::Policy, with};
use malote_core::internal::diagnosis::{Severity, Snapshot, diagnose};
use std::{
    ops::Range,
    sync::{Arc, Mutex},
    time::Duration,
};

on_each_store!(
    a_handler_rides_out_an_outage,
    an_effect_rides_out_an_outage,
    bad_messages_do_not_shut_out_good_ones,
    bad_messages_become_dead_letters_while_others_succeed,
    an_open_breaker_stops_no_other_handler,
    a_permanent_failure_is_a_dead_letter_during_an_outage,
    an_outage_of_a_few_keys_uses_no_further_attempts,
    failing_retries_leave_the_budget_to_other_handlers,
    deferrals_open_no_breaker,
    without_a_breaker_every_failure_counts,
    successful_retries_are_not_capped_by_the_budget,
);

const KEYS: i64 = 200;
const PARKED: &str = "SELECT count(*) FROM malote.parked";
const SUSPENDED: &str = "SELECT count(*) FROM malote.parked WHERE class = 'suspended' AND begun = 0";
const DEAD: &str = "SELECT count(*) FROM malote.dead";
const DONE: &str = "SELECT count(*) FROM malote.inbox WHERE consumer = 'worker' AND state = 'done'";
/// An open breaker makes no probe.
const NO_PROBES: Timing = Timing { probe_interval: HOUR, ..Timing::QUICK };

type Script = fn(i64) -> Option<Failure>;

/// Fails for the numbers that the test chooses.
#[derive(Clone)]
struct Provider {
    failure: Arc<Mutex<Script>>,
    calls: Log<i64>,
}

struct Scene<S> {
    store: S,
    log: Arc<dyn Transport>,
    provider: Provider,
}

fn down(_: i64) -> Option<Failure> {
    Some(Failure::retry("the provider is down"))
}

async fn call(ping: Ping, _: IdempotencyKey, provider: &Provider) -> Outcome<Ping> {
    provider.calls.add(ping.n);
    provider.failure.lock().unwrap()(ping.n).map_or(Ok(ping), Err)
}

async fn handle<T: Transaction>(ping: Ping, tx: &mut T, provider: &Provider) -> Outcome<Pong> {
    reply(call(ping, IdempotencyKey(String::new()), provider).await?, tx).await
}

impl<S: TestStore> Fixture for Scene<S> {
    async fn create() -> Option<Self> {
        let provider = Provider { failure: Arc::new(Mutex::new(down)), calls: Log::default() };
        Some(Self { store: S::fresh("worker").await?, log: log().await, provider })
    }
}

impl<S: TestStore> Scene<S> {
    fn handler(&self) -> Service<S> {
        Service::new("worker", self.store.clone(), self.log.clone()).on(with(self.provider.clone(), handle::<S::Tx>))
    }

    fn effect(&self) -> Service<S> {
        let service = Service::new("worker", self.store.clone(), self.log.clone());
        service.effect(with(self.provider.clone(), call), reply::<S::Tx>)
    }

    fn fail(&self, failure: Script) {
        *self.provider.failure.lock().unwrap() = failure;
    }

    /// Delivers pings, each with a key of its own.
    async fn deliver(&self, numbers: Range<i64>) {
        deliver(&self.log, numbers.map(|n| ping(&format!("k{n}"), n))).await;
    }

    async fn until_calls(&self, more: usize) {
        let before = self.provider.calls.all().len();
        self.provider.calls.until(|calls| calls.len() >= before + more).await;
    }

    /// On default settings, the outage outlasts the policy's attempts and its time limit, and spans a restart.
    async fn ride_out(&self, service: fn(&Self) -> Service<S>, events: i64) {
        let pings = |numbers: Range<i64>| numbers.map(|n| ping(&format!("k{}", n % KEYS), n));
        let running = serve_with(NO_PROBES, service(self)).await;
        deliver(&self.log, pings(0..KEYS)).await;
        self.store.until_count(SUSPENDED, KEYS).await;
        let calls = self.provider.calls.all().len();
        for part in Vec::from_iter(KEYS..events).chunks(events as usize / 5) {
            deliver(&self.log, pings(part[0]..part[part.len() - 1] + 1)).await;
            self.store.until_count(PARKED, part[part.len() - 1] + 1).await;
            self.store.advance_clock(6 * HOUR).await;
            self.store.until_count(&format!("SELECT count(*) FROM malote.lane WHERE due_at <= {}", S::NOW), 0).await;
            self.store.until_count(SUSPENDED, KEYS).await;
        }
        assert_eq!(self.provider.calls.all().len(), calls, "calls without a probe");
        let findings = findings(&self.store).await;
        let is_expected = |(summary, severity): &(String, Severity)| {
            summary.starts_with("the circuit breaker of ping.v1 has suspended 200 keys, the oldest for 1d")
                && summary.ends_with(": the provider is down")
                && *severity == Severity::Critical
        };
        assert!(findings.iter().any(is_expected), "{findings:?}");
        running.stop().await;

        let attempts = self.store.count("SELECT CAST(sum(attempts) AS bigint) FROM malote.parked").await;
        let running = serve(service(self)).await;
        self.until_calls(25).await;
        assert_eq!(self.store.count("SELECT CAST(sum(attempts) AS bigint) FROM malote.parked").await, attempts);
        self.fail(|_| None);
        for (key, numbers) in read_pongs(&self.log, events as usize).await {
            assert_eq!(numbers, Vec::from_iter((key[1..].parse().unwrap()..events).step_by(KEYS as usize)));
        }
        running.stop().await;
        assert_eq!([self.store.count(DONE).await, self.store.count(DEAD).await], [events, 0]);
    }
}

async fn findings(store: &impl TestStore) -> Vec<(String, Severity)> {
    let services = vec![malote::snapshot::read_service("worker", store).await.unwrap()];
    let findings = diagnose(&Snapshot { services, ..Snapshot::default() });
    findings.into_iter().map(|finding| (finding.summary, finding.severity)).collect()
}

/// `MALOTE_OUTAGE_EVENTS` raises it.
fn events() -> i64 {
    std::env::var("MALOTE_OUTAGE_EVENTS").map_or(1_000, |events| events.parse().unwrap())
}

async fn a_handler_rides_out_an_outage<S: TestStore>(scene: Scene<S>) {
    Box::pin(scene.ride_out(Scene::handler, events())).await;
}

async fn an_effect_rides_out_an_outage<S: TestStore>(scene: Scene<S>) {
    Box::pin(scene.ride_out(Scene::effect, events())).await;
}

/// The good ones arrive while the breaker is open, and more bad ones follow them.
async fn bad_messages_do_not_shut_out_good_ones<S: TestStore>(scene: Scene<S>) {
    scene.fail(|n| if (1_000..2_000).contains(&n) { None } else { down(n) });
    let running = serve_with(NO_PROBES, scene.handler()).await;
    scene.deliver(0..1_000).await;
    scene.store.until_count(PARKED, 1_000).await;
    scene.deliver(1_000..2_010).await;
    scene.store.until_count(PARKED, 2_010).await;
    running.stop().await;
    let running = serve(scene.handler()).await;
    scene.store.until_count(DONE, 1_000).await;
    running.stop().await;
}

async fn bad_messages_become_dead_letters_while_others_succeed<S: TestStore>(scene: Scene<S>) {
    scene.fail(|n| if n < 50 { down(n) } else { None });
    let running = serve(scene.handler().retry(soon().attempts(3))).await;
    scene.deliver(0..50).await;
    wait_until("the breaker is open", async || scene.store.count(SUSPENDED).await, |count| *count > 0).await;
    let next = std::cell::Cell::new(50);
    let dead = async || {
        let n = next.replace(next.get() + 1);
        scene.deliver(n..n + 1).await;
        scene.store.count(DEAD).await
    };
    wait_until("the bad ones are dead letters", dead, |dead| *dead == 50).await;
    scene.store.until_count(DONE, next.get() - 50).await;
    running.stop().await;
}

async fn an_open_breaker_stops_no_other_handler<S: TestStore>(scene: Scene<S>) {
    let heard = Log::default();
    let running = serve_with(NO_PROBES, scene.effect().on(with(heard.clone(), hear::<S::Tx>))).await;
    scene.deliver(0..KEYS).await;
    scene.store.until_count(SUSPENDED, KEYS).await;
    let pong = malote::Message::of(&Pong { key: "k0".into(), n: 7 }).unwrap();
    publish(&scene.store, [pong]).await;
    assert_eq!(numbers(&heard.until(|all| !all.is_empty()).await), [7]);
    running.stop().await;
}

async fn a_permanent_failure_is_a_dead_letter_during_an_outage<S: TestStore>(scene: Scene<S>) {
    scene.fail(|n| if n == KEYS { Some(Failure::reject("never")) } else { down(n) });
    let running = serve(scene.effect()).await;
    scene.deliver(0..KEYS).await;
    scene.store.until_count(PARKED, KEYS).await;
    scene.deliver(KEYS..KEYS + 1).await;
    scene.store.until_count(DEAD, 1).await;
    running.stop().await;
    assert_eq!(scene.store.count(PARKED).await, KEYS);
}

async fn an_outage_of_a_few_keys_uses_no_further_attempts<S: TestStore>(scene: Scene<S>) {
    let timing = Timing { breaker_grace_of_few: Duration::ZERO, ..Timing::QUICK };
    scene.deliver(0..3).await;
    let running = serve_with(timing, scene.effect().retry(Policy::default().backoff(HOUR, HOUR))).await;
    scene.store.until_count("SELECT count(*) FROM malote.parked WHERE class = 'suspended'", 3).await;
    let attempts = async || scene.store.count("SELECT CAST(sum(attempts) AS bigint) FROM malote.parked").await;
    let before = attempts().await;
    scene.store.advance_clock(48 * HOUR).await;
    scene.until_calls(10).await;
    assert_eq!(attempts().await, before);
    scene.fail(|_| None);
    scene.store.until_count(DONE, 3).await;
    running.stop().await;
}

/// The budget is not refilled, and all failing retries are due before the other handler's.
async fn failing_retries_leave_the_budget_to_other_handlers<S: TestStore>(scene: Scene<S>) {
    async fn other<T: Transaction>(pong: Pong, _: &mut T, provider: &Provider) -> Outcome<()> {
        provider.failure.lock().unwrap()(pong.n).map_or(Ok(()), Err)
    }
    let service = scene.effect().on(with(scene.provider.clone(), other::<S::Tx>)).without_circuit_breaker();
    let service =
        service.retry(Policy::default().backoff(HOUR, HOUR)).retry_budget(Budget { per_second: 1e-9, burst: 80.0 });
    let running = serve(service).await;
    scene.deliver(0..100).await;
    publish(&scene.store, [malote::Message::of(&Pong { key: "other".into(), n: -1 }).unwrap()]).await;
    scene.store.until_count(PARKED, 101).await;
    scene.fail(|n| if n < 0 { None } else { down(n) });
    scene
        .store
        .execute("UPDATE malote.lane SET due_at = (SELECT max(due_at) FROM malote.lane) WHERE key = 'other'")
        .await;
    scene.store.advance_clock(2 * HOUR).await;
    scene.store.until_count(DONE, 1).await;
    running.stop().await;
}

async fn deferrals_open_no_breaker<S: TestStore>(scene: Scene<S>) {
    scene.fail(|_| Some(Failure::defer(HOUR, "not yet")));
    let running = serve_with(NO_PROBES, scene.effect()).await;
    scene.deliver(0..KEYS).await;
    scene.store.until_count(PARKED, KEYS).await;
    running.stop().await;
    assert_eq!((scene.store.count(SUSPENDED).await, scene.provider.calls.all().len()), (0, KEYS as usize));
}

async fn without_a_breaker_every_failure_counts<S: TestStore>(scene: Scene<S>) {
    let running = serve(scene.effect().retry(soon().attempts(2)).without_circuit_breaker()).await;
    scene.deliver(0..50).await;
    scene.store.until_count(DEAD, 50).await;
    running.stop().await;
}

async fn successful_retries_are_not_capped_by_the_budget<S: TestStore>(scene: Scene<S>) {
    let budget = Budget { per_second: 1e-9, burst: 5.0 };
    let service = scene.handler().retry(Policy::default().backoff(HOUR, HOUR)).retry_budget(budget);
    let running = serve(service.without_circuit_breaker()).await;
    scene.deliver(0..50).await;
    scene.store.until_count(PARKED, 50).await;
    scene.fail(|_| None);
    scene.store.advance_clock(2 * HOUR).await;
    scene.store.until_count(DONE, 50).await;
    running.stop().await;
}

fn soon() -> Policy {
    Policy::default().backoff(Duration::from_millis(5), Duration::from_millis(20))
}
