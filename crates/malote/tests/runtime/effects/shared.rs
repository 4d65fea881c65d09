//! Results of calls that end together share a transaction. The tests run on one thread, so all of them join it.

use super::fixture::*;
use crate::common::*;
use malote::{Class, Failure, Outcome, Service, StoreError, Timing, postgres::Postgres, sqlite::Sqlite, with};
use std::time::Duration;

const CALLS: i64 = 8;
/// The results that cannot be recorded the first time: a failure, a conflict, and a statement that fails.
const BAD: [i64; 3] = [CALLS + 2, CALLS + 4, CALLS + 5];
pub(super) const TOGETHER: Timing = Timing { effect_group_wait: HOUR, ..Timing::QUICK };

/// Holds all calls until each has begun, and returns when their results are committed.
pub(super) async fn call_together<S: TestStore>(scene: &Scene<S>, provider: &Provider, keys: std::ops::Range<i64>) {
    provider.hold(keys.clone());
    ask(&scene.asker, keys.clone().map(|n| ping(&format!("k{n}"), n))).await;
    provider.begun.until(|all| keys.clone().all(|n| all.contains(&n))).await;
    provider.release_all();
    scene.heard.until(|all| all.len() as i64 == keys.end).await;
}

async fn record_or_fail<T: RawSql>(ping: Ping, tx: &mut T, done: &Log<i64>) -> Outcome<Pong> {
    let is_first = !done.all().contains(&ping.n);
    done.add(ping.n);
    tx.run(format!("insert into recorded values ({})", ping.n)).await?;
    match ping.n - CALLS {
        -3 | 2 if is_first => Err(Failure::retry("not now")),
        4 if is_first => {
            Err(StoreError { doing: "recording".into(), class: Class::Conflict, source: "no".into() }.into())
        }
        5 if is_first => Err(Failure::retry(tx.run("select missing".into()).await.unwrap_err().to_string())),
        _ => reply(ping, tx).await,
    }
}

async fn only_the_first_result_that_fails_repeats_other_calls<S: TestStore>() {
    let Some(scene) = Scene::<S>::create().await else { return };
    scene.caller.execute("create table recorded (n int)").await;
    let provider = Provider::default();
    let caller = Service::new("caller", scene.caller.clone(), scene.log.clone()).retry(quick());
    let caller = caller.effect(with(provider.clone(), call), with(scene.done.clone(), record_or_fail::<S::Tx>));
    let running = start_with(TOGETHER, scene.runtime(caller.on(with(scene.done.clone(), tick::<S::Tx>)))).await;
    call_together(&scene, &provider, 0..CALLS).await;
    call_together(&scene, &provider, CALLS..2 * CALLS).await;
    running.stop().await;
    for n in 0..2 * CALLS {
        match n < CALLS {
            // the first failure finds no savepoints
            true => assert!(provider.times(n) <= 2, "calls of {n}"),
            false => assert_eq!(provider.times(n), 1 + usize::from(BAD.contains(&n)), "calls of {n}"),
        }
        assert_eq!(scene.caller.count(&format!("select count(*) from recorded where n = {n}")).await, 1);
    }
}

#[tokio::test]
async fn only_the_first_result_that_fails_repeats_other_calls_on_sqlite() {
    Box::pin(only_the_first_result_that_fails_repeats_other_calls::<Sqlite>()).await;
}

#[tokio::test]
async fn only_the_first_result_that_fails_repeats_other_calls_on_postgres() {
    Box::pin(only_the_first_result_that_fails_repeats_other_calls::<Postgres>()).await;
}

/// Takes two hours for each of the second round of results.
async fn record_slowly<T: RawSql>(ping: Ping, tx: &mut T, clock: &TxClock) -> Outcome<Pong> {
    clock.advance(if ping.n < CALLS { Duration::ZERO } else { 2 * HOUR });
    tx.run(format!("insert into recorded values ({}, txid_current())", ping.n / CALLS)).await?;
    reply(ping, tx).await
}

#[tokio::test]
async fn results_share_a_transaction_while_they_are_quick_to_record() {
    let Some(scene) = Scene::<Postgres>::create().await else { return };
    scene.caller.execute("create table recorded (round int, tx int8)").await;
    let (provider, clock) = (Provider::default(), TxClock::default());
    let caller = Service::new("caller", scene.caller.clone(), scene.log.clone()).retry(quick());
    let caller =
        caller.effect(with(provider.clone(), call), with(clock.clone(), record_slowly::<malote::postgres::Tx>));
    let caller = caller.on(with(scene.done.clone(), tick::<malote::postgres::Tx>));
    let running = start_with(Timing { effect_group_wait: HOUR, ..clock.timing() }, scene.runtime(caller)).await;
    for (round, transactions) in [(0, 1), (1, 1), (2, CALLS)] {
        Box::pin(call_together(&scene, &provider, round * CALLS..(round + 1) * CALLS)).await;
        // a savepoint would give its rows another xmin
        let count = format!("select count(distinct (tx, xmin::text)) from recorded where round = {round}");
        assert_eq!(scene.caller.count(&count).await, transactions, "round {round}");
    }
    running.stop().await;
}

/// Notes the transaction of each result. A result waits while its number is held, or conflicts once if it is failing.
async fn record_on_cue(ping: Ping, tx: &mut malote::postgres::Tx, cues: &Provider) -> Outcome<Pong> {
    tx.run(format!("insert into recorded values ({}, txid_current())", ping.n)).await?;
    reply(call(ping, malote::IdempotencyKey(String::new()), cues).await?, tx).await
}

/// The calls go to the first provider, and the second one gives the cues for their results.
async fn on_cue(effects: usize, timing: Timing) -> Option<(Scene<Postgres>, Running, Provider, Provider)> {
    let scene = Scene::<Postgres>::create().await?;
    scene.caller.execute("create table recorded (n int, tx int8)").await;
    let (provider, cues) = (Provider::default(), Provider::default());
    let caller = Service::new("caller", scene.caller.clone(), scene.log.clone()).retry(quick());
    let caller = caller.effect(with(provider.clone(), call), with(cues.clone(), record_on_cue));
    let caller = caller.on(with(scene.done.clone(), tick::<malote::postgres::Tx>)).effects_at_once(effects);
    let running = start_with(timing, scene.runtime(caller)).await;
    Some((scene, running, provider, cues))
}

/// How many transactions record the next [`CALLS`] results, once all before them are heard.
async fn transactions_of_next_round(scene: &Scene<Postgres>, provider: &Provider, heard: i64) -> i64 {
    scene.heard.until(|all| all.len() as i64 == heard).await;
    Box::pin(call_together(scene, provider, heard..heard + CALLS)).await;
    scene.caller.count(&format!("select count(distinct tx) from recorded where n >= {heard}")).await
}

#[tokio::test]
async fn a_result_that_is_blocked_does_not_stop_all_calls() {
    let Some((scene, running, provider, cues)) = on_cue(4, Timing::QUICK).await else { return };
    cues.hold([0]);
    provider.hold(0..4);
    ask(&scene.asker, (0..5).map(|n| ping(&format!("k{n}"), n))).await;
    provider.begun.until(|all| all.len() >= 4).await;
    provider.release_all();
    cues.until_blocked(0).await;
    ask(&scene.asker, [ping("later", 5)]).await;
    scene.heard(5).await;
    cues.release_all();
    running.stop().await;
}

#[tokio::test]
async fn results_give_way_when_one_waits_for_a_lock() {
    let Some((scene, running, provider, _)) = on_cue(16, TOGETHER).await else { return };
    scene.caller.execute("create unique index on recorded (n)").await;
    let mut application = scene.caller.pool().begin().await.unwrap();
    sqlx::query("insert into recorded values (3)").execute(&mut *application).await.unwrap();
    let release = async {
        scene.heard.until(|all| all.len() as i64 == CALLS - 1).await;
        application.rollback().await.unwrap();
    };
    tokio::join!(Box::pin(call_together(&scene, &provider, 0..CALLS)), release);
    running.stop().await;
    assert!((0..CALLS).all(|n| provider.times(n) <= 2));
}

#[tokio::test]
async fn results_stop_sharing_after_a_conflict() {
    let Some((scene, running, provider, cues)) = on_cue(16, TOGETHER).await else { return };
    cues.fail([1]);
    let mend = async {
        cues.until_begun_times(1, 2).await;
        cues.mend();
    };
    tokio::join!(Box::pin(call_together(&scene, &provider, 0..CALLS)), mend);
    assert_eq!(transactions_of_next_round(&scene, &provider, CALLS).await, CALLS);
    running.stop().await;
}

#[tokio::test]
async fn a_lane_that_ends_while_its_next_message_waits_does_not_stop_sharing() {
    let Some((scene, running, provider, cues)) = on_cue(16, TOGETHER).await else { return };
    provider.fail([0]);
    ask(&scene.asker, [ping("retried", 0)]).await;
    provider.until_begun_times(0, 2).await;
    // while this result is recorded, the next group forms: a message of the busy lane, and a result
    cues.hold([1]);
    ask(&scene.asker, [ping("leader", 1)]).await;
    cues.until_blocked(1).await;
    ask(&scene.asker, [ping("retried", 2), ping(&neighbour("retried"), 3)]).await;
    provider.until_begun(3).await;
    provider.mend();
    scene.heard(0).await;
    cues.release_all();
    assert_eq!(transactions_of_next_round(&scene, &provider, 4).await, 1);
    running.stop().await;
}
