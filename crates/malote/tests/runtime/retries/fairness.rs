//! Fairness among parked keys, and the retry budget.

use super::*;
use malote::Budget;

on_each_store!(
    bad_rows_do_not_starve_fresh_ones,
    what_waits_behind_one_key_keeps_no_other_waiting,
    what_is_slow_behind_one_key_keeps_no_other_waiting,
    a_budget_is_shared_by_all_processes,
);

async fn bad_rows_do_not_starve_fresh_ones<S: TestStore>(scene: Scene<S>) {
    let policy = Policy::default().attempts(10_000).backoff(Duration::from_millis(1), Duration::from_millis(50));
    let worker = scene.worker(policy).batch(100).retry_budget(Budget { per_second: 1e6, burst: 1e6 });
    let running = scene.start(worker, 0..300).await;
    ask(&scene.asker, (0..300).map(|n| ping(&format!("bad{n}"), n))).await;
    scene.store.until_count("select count(*) from malote.parked", 300).await;
    ask(&scene.asker, (300..1300).map(|n| ping(&format!("good{n}"), n))).await;
    scene.script.done.until(|all| all.len() == 1000).await;
    // and among the bad ones, each has its turn
    let turns = |all: &[Ping]| {
        let mut turns = [0; 300];
        all.iter().filter(|ping| ping.n < 300).for_each(|ping| turns[ping.n as usize] += 1);
        turns
    };
    scene.script.tried.until(|all| turns(all).iter().all(|turns| *turns > 2)).await;
    running.stop().await;
}

/// When the first of those that wait is handled, all that fails is mended. The others take longer together than any key
/// waits for its next attempt.
async fn mends<T: Transaction>(ping: Ping, tx: &mut T, script: &Script) -> Outcome<Pong> {
    match ping.n {
        0 => {}
        1 => script.mend(),
        _ => tokio::time::sleep(Duration::from_millis(1)).await,
    }
    work(ping, tx, script).await
}

async fn what_waits_behind_one_key_keeps_no_other_waiting<S: TestStore>(scene: Scene<S>) {
    let (last, other) = (1_000, 1_001);
    let policy = Policy { attempts: 100_000, ..quick() };
    let worker = scene.service().on(with(scene.script.clone(), mends::<S::Tx>)).retry(policy);
    let running = scene.start(worker, [0, other]).await;
    ask(&scene.asker, (0..=last).map(|n| ping("long", n)).chain([ping("other", other)])).await;
    scene.store.until_count("select count(*) from malote.parked", last + 2).await;
    scene.script.failing.lock().unwrap().remove(&0);
    scene.script.done.until(|all| all.len() as i64 == last + 2).await;
    running.stop().await;
    let tried = scene.script.tried.all();
    let at = |n: i64| tried.iter().rposition(|ping| ping.n == n);
    assert!(at(other) < at(last), "{:?} of {}", at(other), tried.len());
}

/// Takes its time with what goes well of one key.
async fn slow_for_one_key<T: Transaction>(ping: Ping, tx: &mut T, script: &Script) -> Outcome<Pong> {
    let slow = ping.key == "slow";
    let done = work(ping, tx, script).await?;
    if slow {
        tokio::time::sleep(Duration::from_millis(600)).await; // as a slow handler does
    }
    Ok(done)
}

async fn what_is_slow_behind_one_key_keeps_no_other_waiting<S: TestStore>(scene: Scene<S>) {
    let policy = Policy { attempts: 100_000, ..quick() };
    let worker = scene.service().on(with(scene.script.clone(), slow_for_one_key::<S::Tx>)).retry(policy);
    let running = scene.start(worker, [0, 100]).await;
    ask(&scene.asker, (0..15).map(|n| ping("slow", n))).await;
    scene.store.until_count("select count(*) from malote.parked", 15).await;
    scene.script.failing.lock().unwrap().remove(&0);
    scene.script.tried.until(|all| all.iter().any(|ping| ping.n == 2)).await;
    ask(&scene.asker, [ping("other", 100)]).await;
    scene.store.until_count("select count(*) from malote.parked where key = 'other'", 1).await;
    scene.script.mend();
    let done = scene.script.done.until(|all| all.len() == 16).await;
    running.stop().await;
    assert_ne!(numbers(&done).last(), Some(&100), "{:?}", numbers(&done));
}

async fn a_budget_is_shared_by_all_processes<S: TestStore>(scene: Scene<S>) {
    scene.script.fail(0..200);
    let policy = Policy::default().attempts(10_000).backoff(Duration::from_millis(1), Duration::from_millis(1));
    let (rate, burst) = (50.0, 20.0);
    let worker = || scene.worker(policy).retry_budget(Budget { per_second: rate, burst });
    // four of them, as four processes would be
    let mut workers = Vec::new();
    for _ in 0..4 {
        workers.push(serve(worker()).await);
    }
    let running = serve(scene.asker()).await;
    ask(&scene.asker, (0..200).map(|n| ping(&format!("k{n}"), n))).await;
    scene.store.until_count("select count(*) from malote.parked", 200).await;
    let (began, before) = (Instant::now(), scene.script.tried.all().len());
    scene.script.tried.until(|all| all.len() > before + 400).await;
    let (made, within) = ((scene.script.tried.all().len() - before) as f64, began.elapsed().as_secs_f64());
    stop_all(workers).await;
    running.stop().await;
    // what each worker had claimed when the count began comes on top
    let claimed = 4.0 * 16.0;
    assert!(made <= claimed + burst + rate * (within + 0.5), "{made} attempts in {within:.1} s");
}
