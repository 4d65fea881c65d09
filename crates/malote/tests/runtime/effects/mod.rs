//! Calls to the outside run concurrently with other messages, and in order within their key.

mod batch;
mod fairness;
mod outage;
mod rebalance;
mod shared;
mod suspects;

pub use crate::common::scenarios::effects as fixture;

use self::fixture::*;
use crate::common::scenarios::killed;
use crate::common::*;
use malote::{Message, Service, with};

on_each_store!(
    a_slow_call_holds_up_its_own_key_only,
    what_comes_behind_a_call_waits_for_it,
    nothing_is_acknowledged_past_a_call_under_way,
    no_more_than_a_batch_is_open,
    no_more_calls_are_under_way_than_may_be,
    a_stop_begins_no_more_calls,
);

async fn a_slow_call_holds_up_its_own_key_only<S: TestStore>(scene: Scene<S>) {
    let provider = Provider::holding([0]);
    let running = scene.start(scene.caller(&provider)).await;
    ask(&scene.asker, [ping("slow", 0)]).await;
    provider.until_begun(0).await;
    for n in 1..=8 {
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
    let running = start_with(CANCEL_AT_STOP, scene.runtime(scene.caller(&provider))).await;
    ask(&scene.asker, [ping("slow", 1)]).await;
    provider.until_begun(1).await;
    for (n, key) in (2..5).zip(neighbours("slow")) {
        ask(&scene.asker, [ping(&key, n)]).await;
        scene.heard(n).await;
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
    for (n, key) in (1..=20).zip(neighbours("slow")) {
        ask(&scene.asker, [ping(&key, n)]).await;
        // one that is not held up tells how far the other might have come
        seen.until(|all| all.len() > n as usize).await;
    }
    let begun = provider.begun.all();
    assert!(begun.len() <= 10, "{begun:?}");
    provider.release_all();
    scene.done.until(|all| all.len() == 21).await;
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
    let caller = || scene.caller(&provider).effects_at_once(1);
    let running = scene.start(caller()).await;
    ask(&scene.asker, [ping("slow", 0)]).await;
    provider.until_begun(0).await;
    let mut keys = neighbours("slow");
    ask(&scene.asker, [ping(&keys.next().unwrap(), 1), ping("slow", 2)]).await;
    publish(&scene.asker, [tick_of(&keys.next().unwrap(), 3)]).await;
    scene.done(3).await;
    let release_after_the_stop = async {
        // the relay gives its lease back once the stop has begun
        let leads =
            async || scene.caller.status().await.unwrap().relays.iter().any(|relay| relay.lease_seconds.is_some());
        wait_until("the relay has stopped", leads, |leads| !leads).await;
        provider.release(0);
    };
    tokio::join!(running.stop(), release_after_the_stop);
    assert_eq!(provider.begun.all(), [0], "the others had not begun");
    provider.release_all();
    let running = scene.start(caller()).await;
    scene.done.until(|all| all.len() == 4).await;
    running.stop().await;
    let slow: Vec<i64> = scene.done.all().into_iter().filter(|n| n % 2 == 0).collect();
    assert_eq!(slow, [0, 2], "in the order of their key");
}
