//! Two releases of a service side by side, on topics that both read: what only one of them handles waits for it.

mod versions;

use self::rollout::{note, *};
use crate::common::{scenarios::rollout, *};
use malote::{
    Failure, Outcome, Timing, Transaction,
    inspect::{Filter, Inspect},
    retry::Policy,
    with,
};
use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

on_each_store!(
    what_only_the_new_release_handles_waits_for_it,
    a_new_release_is_known_before_its_first_message,
    what_the_new_release_has_parked_is_not_given_up_by_the_old,
    what_no_release_handles_is_passed_over,
    what_a_release_that_was_rolled_back_handled_waits_for_it,
    what_the_next_release_does_without_is_given_up,
);

/// Refuses all things until it is mended.
async fn fails<T: Transaction>(thing: Added, tx: &mut T, (handled, mended): &(Handled, Arc<AtomicBool>)) -> Outcome {
    match mended.load(Ordering::Acquire) {
        false => Err(Failure::retry("not yet")),
        true => note(thing, tx, handled).await,
    }
}

/// What is known of other releases is not looked up for each message.
async fn a_new_release_is_known_before_its_first_message<S: TestStore>(rollout: Rollout<S>) {
    let old = serve(rollout.older()).await;
    let new = async {
        let new = serve(rollout.newer()).await;
        rollout.publish(1_000..1_100, added).await;
        new
    };
    let others = async {
        for n in 1.. {
            rollout.publish(-2 * n..-2 * n + 2, foreign).await;
        }
    };
    let new = tokio::select! { new = new => new, () = others => unreachable!() };
    rollout.handled.until(|handled| (1_000..1_100).all(|n| handled.iter().any(|thing| thing.1 == n))).await;
    stop_all([old, new]).await;
    rollout.nothing_is_left().await;
}

async fn what_the_new_release_has_parked_is_not_given_up_by_the_old<S: TestStore>(rollout: Rollout<S>) {
    let mended = Arc::new(AtomicBool::new(false));
    let newer = || {
        let policy = Policy::default().attempts(u32::MAX).backoff(Duration::from_millis(5), Duration::from_millis(50));
        rollout.older().retry(policy).on(with((rollout.handled.clone(), mended.clone()), fails::<S::Tx>))
    };
    let new = serve(newer()).await;
    let old = serve(rollout.older()).await;
    rollout.publish(0..40, added).await;
    rollout.store.until_count("SELECT count(*) FROM malote.parked WHERE error = 'not yet'", 10).await;
    new.stop().await;
    rollout.store.until_count("SELECT count(*) FROM malote.parked WHERE class = 'unhandled'", 10).await;
    mended.store(true, Ordering::Release);
    let new = serve(newer()).await;
    rollout.until_done(40).await;
    in_order(&rollout.handled.all(), 0..40);
    stop_all([old, new]).await;
    rollout.nothing_is_left().await;
}

async fn what_no_release_handles_is_passed_over<S: TestStore>(rollout: Rollout<S>) {
    let old = serve(rollout.older()).await;
    let new = serve(rollout.newer()).await;
    rollout.publish(0..100, foreign).await;
    let known = || (0..100).filter(|n| n % 2 == 0);
    in_order(&rollout.handled.until(|handled| handled.len() >= 50).await, known());
    stop_all([old, new]).await;
    assert_eq!(rollout.store.count("SELECT count(*) FROM malote.inbox").await, 50);
    rollout.nothing_is_left().await;
}

async fn what_a_release_that_was_rolled_back_handled_waits_for_it<S: TestStore>(rollout: Rollout<S>) {
    let old = serve(rollout.older()).await;
    serve(rollout.newer()).await.stop().await;
    rollout.publish(0..20, added).await;
    rollout.store.until_count("SELECT count(*) FROM malote.parked WHERE class = 'unhandled'", 10).await;
    let waits = Inspect::parked(&rollout.store, &Filter::default(), 1).await.unwrap().remove(0);
    assert_eq!((waits.attempts, waits.error.as_deref()), (0, Some("waits for a process that handles thing.added.v1")));
    let new = serve(rollout.newer()).await;
    in_order(&rollout.handled.until(|handled| handled.len() >= 20).await, 0..20);
    stop_all([old, new]).await;
    rollout.nothing_is_left().await;
}

/// Nothing piles up for ever: what was parked meanwhile waits for a person, and what comes is other services' affair.
async fn what_the_next_release_does_without_is_given_up<S: TestStore>(rollout: Rollout<S>) {
    serve(rollout.newer()).await.stop().await;
    let next = || rollout.older().on(with(rollout.handled.clone(), note::<Foreign, S::Tx>));
    let running = serve(next()).await;
    rollout.publish(0..20, added).await;
    rollout.store.until_count("SELECT count(*) FROM malote.parked WHERE class = 'unhandled'", 10).await;
    running.stop().await;
    rollout.store.advance_clock(HOUR).await;
    // a message is given up only while the cached releases are fresh
    let running = serve_with(Timing { release_cache: HOUR, ..Timing::QUICK }, next()).await;
    rollout
        .store
        .until_count("SELECT count(*) FROM malote.dead WHERE reason = 'worker has no handler for thing.added.v1'", 10)
        .await;
    rollout.publish(20..40, added).await;
    rollout.handled.until(|handled| handled.len() >= 20).await;
    running.stop().await;
    assert_eq!(rollout.store.count("SELECT count(*) FROM malote.parked").await, 0);
    rollout.writing.stop().await;
}
