//! What is given up: why, what becomes of its key, and how a person has it tried again.

use super::*;
use malote::inspect::{Act, Redrive};

on_each_store!(
    a_key_can_be_held_until_a_person_decides,
    a_key_that_is_held_at_once_tells_why,
    ac_014_an_endless_error_is_cut,
    ac_047_a_redrive_after_newer_events_asks_first,
);

async fn a_key_can_be_held_until_a_person_decides<S: TestStore>() {
    let bench = Bench::default();
    bench.fail([0]);
    let Some((a, b, running, _)) = at_work::<S>(quick().hold(), &bench).await else { return };
    ask(&a, (0..3).map(|n| ping("k", n)).chain([ping("other", 9)])).await;
    bench.done.until(|all| all.len() == 1).await;
    b.until_count("select count(*) from malote.dead", 1).await;
    assert_eq!(b.count("select count(*) from malote.parked").await, 2);
    bench.mend();
    let act = act("it is mended");
    let done = b.redrive(&act, &Filter::default(), Redrive { dry: false, per_second: 0, although_newer: false }).await;
    assert_eq!(done.unwrap().done, 1);
    let all = bench.done.until(|all| all.len() == 4).await;
    running.stop().await;
    assert_eq!(numbers(&all).iter().filter(|n| **n != 9).collect::<Vec<_>>(), [&0, &1, &2], "the held one first");
}

async fn a_key_that_is_held_at_once_tells_why<S: TestStore>() {
    let bench = Bench::default();
    bench.fail([0]);
    let Some((a, b, running, _)) = at_work::<S>(quick().attempts(1).hold(), &bench).await else { return };
    ask(&a, (0..3).map(|n| ping("k", n))).await;
    b.until_count("select count(*) from malote.dead", 1).await;
    b.until_count("select count(*) from malote.parked", 2).await;
    let dead = b.dead(&Filter::default(), 10).await.unwrap();
    assert!(dead[0].reason.contains("0 fails") && dead[0].class == "transient", "{dead:?}");
    assert!(dead[0].attempts == 1 && dead[0].holds_key, "{dead:?}");
    running.stop().await;
    assert!(bench.done.all().is_empty());
}

fn act(reason: &str) -> Act {
    Act { actor: "tester".into(), reason: reason.into() }
}

async fn talks<T: Transaction>(ping: Ping, _: &mut T, bench: &Bench) -> Outcome<Pong> {
    match bench.fails(&ping) {
        true => Err(Failure::reject(format!("a{}", "🦀".repeat(512 << 10)))),
        false => Ok(Pong { key: ping.key, n: ping.n }),
    }
}

async fn ac_014_an_endless_error_is_cut<S: TestStore>() {
    let (Some(a), Some(b)) = (S::fresh("asker").await, S::fresh("worker").await) else { return };
    let (log, bench) = (log().await, Bench::default());
    bench.fail([0]);
    let worker = Service::new("worker", b.clone(), log.clone()).on(with(bench.clone(), talks::<S::Tx>)).retry(quick());
    let running = start(Runtime::new().with(asker(&a, &log, &bench)).with(worker)).await;
    ask(&a, (0..2).map(|n| ping("k", n))).await;
    bench.done.until(|all| all.len() == 1).await;
    running.stop().await;
    let dead = b.dead(&Filter::default(), 10).await.unwrap();
    assert!(dead[0].reason.starts_with("a🦀") && dead[0].reason.len() <= 2048, "{} bytes", dead[0].reason.len());
}

async fn ac_047_a_redrive_after_newer_events_asks_first<S: TestStore>() {
    let bench = Bench::default();
    bench.fail([2]);
    let Some((a, b, running, _)) = at_work::<S>(quick(), &bench).await else { return };
    ask(&a, [ping("k", 1), ping("k", 2)]).await;
    b.until_count("select count(*) from malote.dead", 1).await;
    ask(&a, [ping("k", 3)]).await;
    bench.done.until(|all| all.len() == 2).await;
    bench.mend();
    let how = Redrive { dry: false, per_second: 0, although_newer: false };
    let stale = b.redrive(&act("try it"), &Filter::default(), how).await.unwrap();
    assert_eq!((stale.done, stale.refused.len()), (0, 1));
    assert!(stale.refused[0].stale, "{stale:?}");
    assert_eq!(b.count("select count(*) from malote.dead").await, 1);
    let refused = &b.audit(10).await.unwrap()[0];
    assert!(refused.act == "redrive" && refused.outcome.contains("stale"), "{refused:?}");
    let done = b.redrive(&act("I know"), &Filter::default(), Redrive { although_newer: true, ..how }).await.unwrap();
    assert_eq!(done.done, 1);
    let all = bench.done.until(|all| all.len() == 3).await;
    running.stop().await;
    assert_eq!(numbers(&all), [1, 3, 2]);
}
