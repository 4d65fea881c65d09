//! Fairness when calls are slow: no lane, partition or retry starves another.

use super::fixture::*;
use crate::common::*;
use malote::{Message, Outcome, Service, Transaction, inspect::Filter, retry::Policy, with};
use malote_testkit::conformance::messages::act;
use malote_testkit::faults::{Fate, Faulty};
use std::{sync::Arc, time::Duration};

on_each_store!(
    lanes_take_turns_call_by_call,
    a_record_that_came_twice_is_called_once,
    a_retry_that_hangs_holds_up_its_own_key_only,
    no_more_retries_are_under_way_than_may_be,
    a_call_that_fails_before_others_is_made_once,
    what_a_call_came_to_is_written_in_its_own_time,
    a_slow_partition_holds_up_no_other,
    any_number_of_calls_may_be_under_way,
    what_ends_during_an_acknowledgement_holds_nothing_up,
);

/// Records are open until they are acknowledged, and a partition with many open ones is held.
async fn what_ends_during_an_acknowledgement_holds_nothing_up<S: TestStore>(mut scene: Scene<S>) {
    let faulty = Faulty::new(scene.log, |_| Fate::Pass);
    let gate = faulty.gate.clone();
    scene.log = Arc::new(faulty);
    let provider = Provider::holding(0..10);
    let running = scene.start(scene.caller(&provider).batch(10)).await;
    let keys = (0..).map(|n| format!("k{n}")).filter(|key| partition_of(key) == 0);
    ask(&scene.asker, (0..11).zip(keys).map(|(n, key)| ping(&key, n))).await;
    provider.until_begun(9).await;
    gate.set_open(false);
    provider.release(0);
    gate.until_met().await;
    provider.release_all();
    let done = "select count(*) from malote.inbox where consumer = 'caller'";
    scene.caller.until_count(done, 10).await;
    gate.set_open(true);
    provider.until_begun(10).await;
    running.stop().await;
}

async fn any_number_of_calls_may_be_under_way<S: TestStore>() {
    for at_once in [0, usize::MAX] {
        let Some(scene) = Scene::<S>::create().await else { return };
        let running = scene.start(scene.caller(&Provider::default()).effects_at_once(at_once)).await;
        scene.ask((0..3).map(|n| ping(&format!("k{n}"), n))).await;
        scene.heard.until(|all| all.len() == 3).await;
        running.stop().await;
    }
}

async fn lanes_take_turns_call_by_call<S: TestStore>(scene: Scene<S>) {
    let provider = Provider::holding(0..4);
    let running = scene.start(scene.caller(&provider).effects_at_once(1)).await;
    scene.ask((0..4).map(|n| ping("slow", n))).await;
    provider.until_begun(0).await;
    provider.release(0);
    provider.until_begun(1).await;
    scene.ask([ping("other", 9)]).await;
    scene.mark(["other"], []).await; // a batch later: it stands in line by now
    for n in 1..4 {
        provider.release(n);
    }
    scene.heard.until(|all| all.len() == 5).await;
    running.stop().await;
    assert_eq!(provider.begun.all(), [0, 1, 9, 2, 3]);
    assert_eq!(provider.peak(), 1);
}

async fn a_record_that_came_twice_is_called_once<S: TestStore>(scene: Scene<S>) {
    let provider = Provider::holding([0]);
    let running = scene.start(scene.caller(&provider)).await;
    scene.ask([ping("k", 0)]).await;
    provider.until_begun(0).await;
    // as a relay does that did not hear whether it was taken
    let envelopes: Vec<_> = (1..3).map(|n| sealed(&ping("k", n))).collect();
    deliver_envelopes(&scene.log, envelopes.iter().chain(&envelopes).cloned()).await;
    scene.ask([ping(&neighbour("k"), 9)]).await;
    provider.release(0);
    scene.heard.until(|all| all.len() == 4).await;
    running.stop().await;
    let mut begun = provider.begun.all();
    begun.sort_unstable();
    assert_eq!(begun, [0, 1, 2, 9]);
}

async fn a_retry_that_hangs_holds_up_its_own_key_only<S: TestStore>(scene: Scene<S>) {
    let provider = Provider::default();
    provider.fail([1, 2]);
    let running = scene.start(scene.caller(&provider)).await;
    scene.ask([ping("hangs", 1)]).await;
    provider.until_begun(1).await;
    scene.caller.until_count("select count(*) from malote.parked where attempts > 0", 1).await;
    // its next attempt hangs
    provider.hold([1]);
    provider.until_blocked(1).await;
    scene.ask([ping("other", 2), ping("other", 3)]).await;
    provider.until_begun_times(2, 2).await;
    provider.mend();
    scene.heard(3).await;
    assert_eq!(numbers(&scene.heard.all()), [2, 3]);
    provider.release_all();
    scene.heard(1).await;
    running.stop().await;
}

async fn no_more_retries_are_under_way_than_may_be<S: TestStore>(scene: Scene<S>) {
    let provider = Provider::default();
    provider.fail(0..4);
    let running = scene.start(scene.caller(&provider).effects_at_once(2)).await;
    scene.ask([ping("hangs", 0)]).await;
    provider.until_begun(0).await;
    scene.caller.until_count("select count(*) from malote.parked where attempts > 0", 1).await;
    // its next attempt hangs in the one slot that retries may use
    provider.hold([0]);
    provider.until_blocked(0).await;
    scene.ask((1..4).map(|n| ping(&format!("k{n}"), n))).await;
    scene.caller.until_count("select count(*) from malote.parked", 4).await;
    // they are due, and later messages show that the retrier has had its chance
    scene.caller.advance_clock(Duration::from_secs(1)).await;
    for n in 10..20 {
        scene.ask([ping("fresh", n)]).await;
        scene.heard(n).await;
    }
    assert_eq!([1, 2, 3].map(|n| provider.times(n)), [1, 1, 1], "tried again beside the one that hangs");
    provider.mend();
    provider.release_all();
    scene.heard.until(|all| all.len() == 14).await;
    running.stop().await;
}

/// However short the time of a call is.
async fn what_a_call_came_to_is_written_in_its_own_time<S: TestStore>() {
    async fn slowly<T: Transaction>(ping: Ping, _: &mut T) -> Outcome<Pong> {
        tokio::time::sleep(Duration::from_millis(100)).await; // it waits for a row that somebody else has
        Ok(Pong { key: ping.key, n: ping.n })
    }
    let Some(scene) = Scene::<S>::create().await else { return };
    let provider = Provider::default();
    let caller = Service::new("caller", scene.caller.clone(), scene.log.clone())
        .effect(with(provider.clone(), call), slowly::<S::Tx>)
        .on(with(scene.done.clone(), tick::<S::Tx>))
        .retry(quick().deadline(Duration::from_millis(10)));
    let running = scene.start(caller).await;
    scene.ask([ping("k", 0)]).await;
    scene.heard.until(|all| all.len() == 1).await;
    running.stop().await;
    assert_eq!(provider.begun.all(), [0]);
}

/// What follows a handler is claimed several at a time.
async fn a_call_that_fails_before_others_is_made_once<S: TestStore>(scene: Scene<S>) {
    let provider = Provider::default();
    provider.fail([0]);
    let later = Policy::default().backoff(HOUR, HOUR);
    let running = scene.start(scene.caller(&provider).retry(later)).await;
    let (ask, tick) = (|n| Message::of(&ping("k", n)).unwrap(), tick_of("k", 1));
    publish(&scene.asker, [ask(0), tick, ask(2), ask(3)]).await;
    scene.caller.until_count("select count(*) from malote.parked", 4).await;
    provider.mend();
    provider.fail([2]);
    scene.caller.retry_now(&act(), &Filter::default(), false).await.unwrap();
    let failed = "select count(*) from malote.parked where attempts > 0 and (select count(*) from malote.parked) = 2";
    scene.caller.until_count(failed, 1).await;
    running.stop().await;
    assert_eq!(provider.begun.all(), [0, 0, 2]);
}

async fn a_slow_partition_holds_up_no_other<S: TestStore>(scene: Scene<S>) {
    let provider = Provider::holding([0]);
    let running = scene.start(scene.caller(&provider).batch(10)).await;
    scene.ask([ping("slow", 0)]).await;
    provider.until_begun(0).await;
    // far more than may be open at once
    let many = (1..40).map(|n| Message::of(&ping("slow", n)).unwrap());
    publish(&scene.asker, many).await;
    let other = key_of_other_partition("slow");
    for n in 100..112 {
        scene.ask([ping(&other, n)]).await;
        scene.heard(n).await;
    }
    assert!(!numbers(&scene.heard.all()).contains(&0));
    provider.release_all();
    scene.heard.until(|all| all.len() == 52).await;
    running.stop().await;
    let slow: Vec<i64> = numbers(&scene.heard.all()).into_iter().filter(|n| *n < 100).collect();
    assert_eq!(slow, (0..40).collect::<Vec<_>>());
}
