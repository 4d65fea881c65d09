//! Dead letters: their reason, what happens to their key, and redrive.

use super::*;
use malote::inspect::Redrive;
use malote_testkit::conformance::messages::{AT_ONCE, act};

on_each_store!(
    a_key_can_be_held_until_a_person_decides,
    a_key_that_is_held_at_once_tells_why,
    an_endless_error_is_cut,
    a_redrive_after_newer_events_asks_first,
);

async fn a_key_can_be_held_until_a_person_decides<S: TestStore>(scene: Scene<S>) {
    let running = scene.start(scene.worker(quick().hold()), [0]).await;
    ask(&scene.asker, (0..3).map(|n| ping("k", n)).chain([ping("other", 9)])).await;
    scene.script.done.until(|all| all.len() == 1).await;
    scene.store.until_count("select count(*) from malote.dead", 1).await;
    assert_eq!(scene.store.count("select count(*) from malote.parked").await, 2);
    scene.script.mend();
    let done = scene.store.redrive(&act(), &Filter::default(), AT_ONCE).await;
    assert_eq!(done.unwrap().done, 1);
    let all = scene.script.done.until(|all| all.len() == 4).await;
    running.stop().await;
    assert_eq!(numbers(&all).iter().filter(|n| **n != 9).collect::<Vec<_>>(), [&0, &1, &2], "the held one first");
}

async fn a_key_that_is_held_at_once_tells_why<S: TestStore>(scene: Scene<S>) {
    let running = scene.start(scene.worker(quick().attempts(1).hold()), [0]).await;
    ask(&scene.asker, (0..3).map(|n| ping("k", n))).await;
    scene.store.until_count("select count(*) from malote.dead", 1).await;
    scene.store.until_count("select count(*) from malote.parked", 2).await;
    let dead = scene.store.dead(&Filter::default(), 10).await.unwrap();
    assert!(dead[0].reason.contains("0 fails") && dead[0].class == "transient", "{dead:?}");
    assert!(dead[0].attempts == 1 && dead[0].holds_key, "{dead:?}");
    running.stop().await;
    assert!(scene.script.done.all().is_empty());
}

async fn rejects_at_length<T: Transaction>(ping: Ping, _: &mut T, script: &Script) -> Outcome<Pong> {
    match script.fails(&ping) {
        true => Err(Failure::reject(format!("a{}", "🦀".repeat(512 << 10)))),
        false => Ok(Pong { key: ping.key, n: ping.n }),
    }
}

async fn an_endless_error_is_cut<S: TestStore>(scene: Scene<S>) {
    let worker = scene.service().on(with(scene.script.clone(), rejects_at_length::<S::Tx>)).retry(quick());
    let running = scene.start(worker, [0]).await;
    ask(&scene.asker, (0..2).map(|n| ping("k", n))).await;
    scene.script.done.until(|all| all.len() == 1).await;
    running.stop().await;
    let dead = scene.store.dead(&Filter::default(), 10).await.unwrap();
    assert!(dead[0].reason.starts_with("a🦀") && dead[0].reason.len() <= 2048, "{} bytes", dead[0].reason.len());
}

async fn a_redrive_after_newer_events_asks_first<S: TestStore>(scene: Scene<S>) {
    let running = scene.start(scene.worker(quick()), [2]).await;
    ask(&scene.asker, [ping("k", 1), ping("k", 2)]).await;
    scene.store.until_count("select count(*) from malote.dead", 1).await;
    ask(&scene.asker, [ping("k", 3)]).await;
    scene.script.done.until(|all| all.len() == 2).await;
    scene.script.mend();
    let stale = scene.store.redrive(&act(), &Filter::default(), AT_ONCE).await.unwrap();
    assert_eq!((stale.done, stale.refused.len()), (0, 1));
    assert!(stale.refused[0].stale, "{stale:?}");
    assert_eq!(scene.store.count("select count(*) from malote.dead").await, 1);
    let refused = &scene.store.audit(10).await.unwrap()[0];
    assert!(refused.act == "redrive" && refused.outcome.contains("stale"), "{refused:?}");
    let done =
        scene.store.redrive(&act(), &Filter::default(), Redrive { although_newer: true, ..AT_ONCE }).await.unwrap();
    assert_eq!(done.done, 1);
    let all = scene.script.done.until(|all| all.len() == 3).await;
    running.stop().await;
    assert_eq!(numbers(&all), [1, 3, 2]);
}
