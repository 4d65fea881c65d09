//! Processes are killed while their calls are under way. The system tests run this on Kafka.

use super::fixture::*;
use crate::common::*;
use malote::{
    IdempotencyKey, Message, Outcome, Service, Transaction, Transport, postgres::Postgres, sqlite::Sqlite, with,
};
use malote_testkit::child::ChildProcess;
use std::{collections::BTreeMap, sync::Arc, time::Duration};

/// A message becomes a dead letter only if it is in flight at more deaths than this.
const KILLS: i64 = 2;
/// Messages per kill.
const EACH: i64 = 70;

async fn slow_call(ping: Ping, _: IdempotencyKey, notes: &Notes) -> Outcome<Ping> {
    notes.add(ping.n);
    // so that calls overtake each other, and some are under way at the kill
    tokio::time::sleep(Duration::from_millis(ping.n.unsigned_abs() * 7 % 30)).await;
    Ok(ping)
}

/// Handled between the calls, and answered like them.
async fn reply_to_tick<T: Transaction>(tick: Tick, _: &mut T) -> Outcome<Pong> {
    Ok(Pong { key: tick.key, n: tick.n })
}

/// The body of a process that calls until it is killed.
pub async fn run_caller(store: &str, log: Arc<dyn Transport>, notes: &str) {
    async fn run<S: TestStore>(store: S, log: Arc<dyn Transport>, notes: Notes) {
        let caller = Service::new("caller", store, log).effect(with(notes, slow_call), reply::<S::Tx>);
        serve_until_killed(caller.on(reply_to_tick::<S::Tx>)).await;
    }
    match store.starts_with("postgres") {
        true => run(Postgres::connect(store).await.unwrap(), log, Notes(notes.into())).await,
        false => run(Sqlite::open(store).await.unwrap(), log, Notes(notes.into())).await,
    }
}

/// Two processes at a time, the older of which is killed while its calls are under way and replaced by another: each
/// record takes effect once, in the order of its key.
///
/// `start` starts a process that runs [`run_caller`] with a store and notes. `expire` ends a killed one's membership.
pub async fn leave_nothing_behind<S: TestStore>(
    log: Arc<dyn Transport>,
    start: impl Fn(&str, &str) -> ChildProcess,
    expire: impl AsyncFn(),
) {
    let Some((c, url)) = S::shared("caller").await else { return };
    let (a, heard) = (Sqlite::fresh("asker").await.unwrap(), Log::default());
    let asking = serve(hearing_asker(&a, &log, &heard)).await;
    let start = || {
        let notes = Notes::new();
        (start(&url, &notes.0), notes)
    };
    let mut sent: Vec<(String, i64)> = Vec::new();
    let mut newest = start();
    for kill in 0..KILLS {
        let (mut old, notes) = std::mem::replace(&mut newest, start());
        let before = notes.all().len();
        let messages = (kill * EACH..(kill + 1) * EACH).map(|n| {
            let key = format!("k{}", n % 7);
            sent.push((key.clone(), n));
            if n % 3 == 1 { tick_of(&key, n) } else { Message::of(&ping(&key, n)).unwrap() }
        });
        publish(&a, messages).await;
        // it may be that the other one has them all
        let state = async || (notes.all().len() - before, heard.all().len());
        wait_until("the older process is calling", state, |(calls, heard)| *calls >= 10 || *heard >= sent.len()).await;
        old.kill();
        // the relay's lease may have been its
        c.advance_clock(2 * HOUR).await;
        expire().await;
    }
    heard.until(|all| all.len() >= sent.len()).await;
    c.until_count("select count(*) from malote.run", 0).await;
    drop(newest);
    asking.stop().await;
    let by_key = |all: Vec<(String, i64)>| {
        all.into_iter().fold(BTreeMap::<String, Vec<i64>>::new(), |mut keys, (key, n)| {
            keys.entry(key).or_default().push(n);
            keys
        })
    };
    let heard = heard.all().into_iter().map(|pong| (pong.key, pong.n)).collect();
    assert_eq!(by_key(heard), by_key(sent), "each once and in order");
    assert_eq!(c.count("select count(*) from malote.dead").await, 0, "no record is to blame");
}
