//! Calls to the outside run concurrently with other messages, and in order within their key.

mod fairness;
mod fixture;
mod outage;
mod rebalance;
mod suspects;

use self::fixture::*;
use crate::common::*;
use malote::{IdempotencyKey, Message, Outcome, Runtime, Service, retry::Policy, with};
use std::time::Duration;

on_each_store!(
    a_slow_call_holds_up_its_own_key_only,
    what_comes_behind_a_call_waits_for_it,
    nothing_is_acknowledged_past_a_call_under_way,
    no_more_than_a_batch_is_open,
    no_more_calls_are_under_way_than_may_be,
    a_stop_begins_no_more_calls,
);

/// A message that takes its time is no standstill, nor are many of them.
mod standstill {
    use super::*;
    use std::time::Instant;

    /// What was begun, and how long each takes.
    type Pace = (Log<i64>, Duration);

    async fn slow(ping: Ping, _: IdempotencyKey, (begun, takes): &Pace) -> Outcome<Ping> {
        begun.add(ping.n);
        tokio::time::sleep(*takes).await; // the outside takes its time
        Ok(ping)
    }

    async fn slow_handler(ping: Ping, _: &mut malote::sqlite::Tx, pace: &Pace) -> Outcome<Pong> {
        let ping = slow(ping, IdempotencyKey(String::new()), pace).await?;
        Ok(Pong { key: ping.key, n: ping.n })
    }

    /// So many messages that take so long, each within its `deadline`. With the least that a runtime may be told to
    /// wait for a sign of life, a consumer has twice that and a second.
    async fn take_their_time(count: i64, takes: Duration, deadline: Duration, handled: bool) {
        let Some(scene) = Scene::<malote::sqlite::Sqlite>::create().await else { return };
        let begun = Log::default();
        let caller =
            Service::new("caller", scene.caller.clone(), scene.log.clone()).retry(Policy::default().deadline(deadline));
        let pace = (begun.clone(), takes);
        let caller = match handled {
            true => caller.on(with(pace, slow_handler)).terminal::<Pong>(),
            false => caller.effect(with(pace, slow), with(Log::default(), note::<malote::sqlite::Tx>)),
        };
        // all in one batch
        let asker = serve(scene.asker()).await;
        ask(&scene.asker, (0..count).map(|n| ping("k", n))).await;
        scene.asker.until_count(&format!("select count(*) from malote.relay where high = {count}"), 1).await;
        asker.stop().await;
        let running = start(Runtime::new().with(caller).stalled_after(Duration::from_secs(1))).await;
        let began = Instant::now();
        scene.caller.until_count("select count(*) from malote.inbox where state = 'done'", count).await;
        assert!(began.elapsed() > takes * u32::try_from(count).unwrap(), "too short to tell anything");
        running.stop().await;
        assert_eq!(begun.all(), (0..count).collect::<Vec<_>>(), "begun again: it was taken for a standstill");
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn many_calls_of_one_key_are_none() {
        take_their_time(9, Duration::from_secs(1), Duration::from_millis(1_500), false).await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn many_handlers_of_one_batch_are_none() {
        take_their_time(9, Duration::from_secs(1), Duration::from_millis(1_500), true).await;
    }

    /// One transaction writes at a time, and somebody else's takes long.
    #[tokio::test(flavor = "multi_thread")]
    async fn a_turn_that_is_waited_for_is_none() {
        let Some(scene) = Scene::<malote::sqlite::Sqlite>::create().await else { return };
        let caller = scene.caller(&Provider::default()).retry(Policy::default().deadline(Duration::from_millis(100)));
        let running = start(scene.runtime(caller).stalled_after(Duration::from_secs(1))).await;
        let writes = malote::Outbox::new("other", scene.caller.clone()).begin().await.unwrap();
        publish(&scene.asker, [tick_of("k", 1)]).await;
        let end = Instant::now() + Duration::from_secs(4);
        while Instant::now() < end {
            let state = running.health.parts().remove("caller consumer");
            assert!(!matches!(state, Some(malote::State::Failing(_))), "{state:?}");
            tokio::time::sleep(Duration::from_millis(5)).await; // between two looks
        }
        writes.rollback().await.unwrap();
        scene.done(1).await;
        running.stop().await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_call_of_the_whole_deadline_is_none() {
        take_their_time(1, Duration::from_secs(5), Duration::from_secs(6), false).await;
    }
}

async fn a_slow_call_holds_up_its_own_key_only<S: TestStore>(scene: Scene<S>) {
    let provider = Provider::holding([0]);
    let running = scene.start(scene.caller(&provider)).await;
    ask(&scene.asker, [ping("slow", 0)]).await;
    provider.until_begun(0).await;
    for n in 1..=20 {
        ask(&scene.asker, [ping(&format!("key{n}"), n)]).await;
        scene.done(n).await;
    }
    assert!(!scene.done.all().contains(&0));
    provider.release_all();
    scene.done(0).await;
    running.stop().await;
}

async fn what_comes_behind_a_call_waits_for_it<S: TestStore>(scene: Scene<S>) {
    let provider = Provider::holding([1, 3]);
    let running = scene.start(scene.caller(&provider)).await;
    ask(&scene.asker, [ping("slow", 1)]).await;
    provider.until_begun(1).await;
    // what comes last in the partition tells that the others have come
    let (behind, last) = (|n| tick_of("slow", n), neighbours("slow").next().unwrap());
    let call = |key: &str, n| Message::of(&ping(key, n)).unwrap();
    publish(&scene.asker, [behind(2), call("slow", 3), behind(4), call(&last, 9)]).await;
    scene.done(9).await;
    assert_eq!((scene.done.all(), provider.begun.all()), (vec![9], vec![1, 9]));
    provider.release_all();
    scene.done(4).await;
    running.stop().await;
    assert_eq!((scene.done.all(), provider.begun.all()), (vec![9, 1, 2, 3, 4], vec![1, 9, 3]));
}

async fn nothing_is_acknowledged_past_a_call_under_way<S: TestStore>(scene: Scene<S>) {
    let provider = Provider::holding([1]);
    let running = start(scene.runtime(scene.caller(&provider)).grace(Duration::from_millis(100))).await;
    ask(&scene.asker, [ping("slow", 1)]).await;
    provider.until_begun(1).await;
    for (n, key) in (2..5).zip(neighbours("slow")) {
        ask(&scene.asker, [ping(&key, n)]).await;
        scene.done(n).await;
    }
    // the call is cut off
    running.stop().await;
    provider.release_all();
    let running = scene.start(scene.caller(&provider)).await;
    scene.done(1).await;
    running.stop().await;
    let calls = provider.keys.all();
    let keys: Vec<_> = calls.iter().filter(|(n, _)| *n == 1).map(|(_, key)| key).collect();
    assert_eq!(keys.len(), 2);
    assert_eq!(keys[0], keys[1], "the outside knows it again");
    assert_eq!(scene.done.all(), [2, 3, 4, 1], "what was done is not done again");
}

async fn no_more_than_a_batch_is_open<S: TestStore>(scene: Scene<S>, other: S) {
    let provider = Provider::holding([0]);
    let seen = Log::default();
    let witness = Service::new("witness", other, scene.log.clone()).on(with(seen.clone(), note::<S::Tx>));
    let running = start(scene.runtime(scene.caller(&provider).batch(10)).with(witness)).await;
    ask(&scene.asker, [ping("slow", 0)]).await;
    provider.until_begun(0).await;
    for (n, key) in (1..=40).zip(neighbours("slow")) {
        ask(&scene.asker, [ping(&key, n)]).await;
        // one that is not held up tells how far the other might have come
        seen.until(|all| all.len() > n as usize).await;
    }
    let begun = provider.begun.all();
    assert!(begun.len() <= 10, "{begun:?}");
    provider.release_all();
    scene.done.until(|all| all.len() == 41).await;
    running.stop().await;
}

async fn no_more_calls_are_under_way_than_may_be<S: TestStore>(scene: Scene<S>) {
    let provider = Provider::holding([0]);
    let running = scene.start(scene.caller(&provider).effects_at_once(1)).await;
    ask(&scene.asker, [ping("slow", 0)]).await;
    provider.until_begun(0).await;
    let key = neighbours("slow").next().unwrap();
    ask(&scene.asker, [ping(&key, 1)]).await;
    // handlers need no place, and this one comes behind the call
    publish(&scene.asker, [tick_of(&neighbours("slow").nth(1).unwrap(), 2)]).await;
    scene.done(2).await;
    assert_eq!(provider.begun.all(), [0]);
    provider.release_all();
    scene.done(1).await;
    running.stop().await;
    assert_eq!(scene.done.all(), [2, 0, 1]);
}

async fn a_stop_begins_no_more_calls<S: TestStore>(scene: Scene<S>) {
    let provider = Provider::holding([0, 2]);
    let patient = Policy::default().deadline(Duration::from_secs(4));
    let caller = || scene.caller(&provider).effects_at_once(1).retry(patient);
    let running = start(scene.runtime(caller()).grace(LONG)).await;
    ask(&scene.asker, [ping("slow", 0)]).await;
    provider.until_begun(0).await;
    let mut keys = neighbours("slow");
    ask(&scene.asker, [ping(&keys.next().unwrap(), 1), ping("slow", 2)]).await;
    publish(&scene.asker, [tick_of(&keys.next().unwrap(), 3)]).await;
    scene.done(3).await;
    // ends when the call that has begun comes to the end of its time
    running.stop().await;
    assert_eq!(provider.begun.all(), [0], "the others had not begun");
    provider.release_all();
    let running = scene.start(caller()).await;
    scene.done.until(|all| all.len() == 4).await;
    running.stop().await;
    let slow: Vec<i64> = scene.done.all().into_iter().filter(|n| n % 2 == 0).collect();
    assert_eq!(slow, [0, 2], "in the order of their key");
}
