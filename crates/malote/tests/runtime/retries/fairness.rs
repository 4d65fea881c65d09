//! Fairness among parked keys, and the retry budget.

use super::*;
use malote::Budget;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};

on_each_store!(
    bad_rows_do_not_starve_fresh_ones,
    what_waits_behind_one_key_keeps_no_other_waiting,
    what_is_slow_behind_one_key_keeps_no_other_waiting,
    a_budget_is_shared_by_all_processes,
);

async fn bad_rows_do_not_starve_fresh_ones<S: TestStore>(scene: Scene<S>) {
    // more than a batch, and more than one claim takes
    const BAD: i64 = 140;
    let policy = Policy::default().attempts(u32::MAX).backoff(Duration::from_millis(1), Duration::from_millis(50));
    let worker =
        scene.worker(policy).without_circuit_breaker().batch(50).retry_budget(Budget { per_second: 1e6, burst: 1e6 });
    let running = scene.start(worker, 0..BAD).await;
    ask(&scene.asker, (0..BAD).map(|n| ping(&format!("bad{n}"), n))).await;
    scene.store.until_count("select count(*) from malote.parked", BAD).await;
    ask(&scene.asker, (BAD..BAD + 150).map(|n| ping(&format!("good{n}"), n))).await;
    scene.script.done.until(|all| all.len() == 150).await;
    // and among the bad ones, each has its turn
    scene.store.until_count("select count(*) from malote.parked where attempts > 2", BAD).await;
    running.stop().await;
}

/// The number of the one message of the key `other`.
const OTHER: i64 = -1;

/// A worker with a long queue behind one key. Its messages are slow until the other key is handled.
#[derive(Clone)]
struct LongQueue {
    script: Script,
    clock: TxClock,
    takes: Duration,
    /// Whether the other key is mended as soon as the queue moves.
    mends: bool,
    other_is_done: Arc<AtomicBool>,
}

async fn slow_for_one_key<T: Transaction>(ping: Ping, tx: &mut T, queue: &LongQueue) -> Outcome<Pong> {
    let done = work(ping, tx, &queue.script).await?;
    if done.n == OTHER {
        queue.other_is_done.store(true, SeqCst);
    } else if !queue.other_is_done.load(SeqCst) {
        if queue.mends {
            queue.script.mend();
        }
        queue.clock.advance(queue.takes);
        // real time passes too, because the other key's backoff has to run out
        tokio::time::sleep(queue.takes.min(Duration::from_millis(50))).await;
    }
    Ok(done)
}

impl<S: TestStore> Scene<S> {
    /// Parks `length` messages of one key behind a first one that fails.
    async fn start_long_queue(&self, length: i64, takes: Duration, mends: bool) -> Running {
        let (clock, other_is_done) = Default::default();
        let queue = LongQueue { script: self.script.clone(), clock, takes, mends, other_is_done };
        let timing = queue.clock.timing();
        let worker = self.service().on(with(queue, slow_for_one_key::<S::Tx>)).retry(quick().attempts(u32::MAX));
        self.script.fail([0, OTHER]);
        let running = start_with(timing, Runtime::new().with(self.asker()).with(worker)).await;
        ask(&self.asker, (0..length).map(|n| ping("long", n))).await;
        self.store.until_count("select count(*) from malote.parked", length).await;
        running
    }

    async fn park_other(&self) {
        ask(&self.asker, [ping("other", OTHER)]).await;
        self.store.until_count("select count(*) from malote.parked where key = 'other'", 1).await;
    }

    async fn other_is_not_last(&self, length: i64) {
        self.script.done.until(|all| all.len() as i64 == length + 1).await;
        let tried = self.script.tried.all();
        let at = |n: i64| tried.iter().rposition(|ping| ping.n == n);
        assert!(at(OTHER) < at(length - 1), "{:?} of {}", at(OTHER), tried.len());
    }
}

/// Each message is quick, but together they take longer than a key waits for its next attempt.
async fn what_waits_behind_one_key_keeps_no_other_waiting<S: TestStore>(scene: Scene<S>) {
    let running = scene.start_long_queue(500, Duration::from_millis(2), true).await;
    scene.park_other().await;
    scene.script.failing.lock().unwrap().remove(&0);
    scene.other_is_not_last(500).await;
    running.stop().await;
}

/// The other key arrives, fails and is retried while the slow queue is being handled.
async fn what_is_slow_behind_one_key_keeps_no_other_waiting<S: TestStore>(scene: Scene<S>) {
    let running = scene.start_long_queue(500, Duration::from_millis(600), false).await;
    scene.script.failing.lock().unwrap().remove(&0);
    scene.script.tried.until(|all| all.iter().any(|ping| ping.n == 2)).await;
    scene.park_other().await;
    scene.script.mend();
    scene.other_is_not_last(500).await;
    running.stop().await;
}

async fn a_budget_is_shared_by_all_processes<S: TestStore>(scene: Scene<S>) {
    const KEYS: i64 = 40;
    scene.script.fail(0..KEYS);
    let policy = Policy::default().attempts(u32::MAX).backoff(Duration::from_millis(1), Duration::from_millis(1));
    // a token an hour, so only the test refills it
    let budget = Budget { per_second: 1.0 / HOUR.as_secs_f64(), burst: 20.0 };
    // four of them, as four processes would be
    let mut workers = Vec::new();
    for _ in 0..4 {
        workers.push(serve(scene.worker(policy).without_circuit_breaker().retry_budget(budget)).await);
    }
    deliver(&scene.log, (0..KEYS).map(|n| ping(&format!("k{n}"), n))).await;
    scene.store.until_count("select count(*) from malote.parked", KEYS).await;
    let retries = "select cast(sum(attempts - 1) as bigint) from malote.parked";
    scene.store.until_count(retries, 20).await;
    scene.store.advance_clock(5 * HOUR).await;
    scene.store.until_count(retries, 25).await;
    stop_all(workers).await;
    assert_eq!(scene.store.count(retries).await, 25);
}
