//! Partitions move from one process to another while calls are under way, and processes die.

use super::{fixture::*, killed};
use crate::common::*;
use malote::{
    Message, Transport,
    inspect::Filter,
    partition,
    postgres::Postgres,
    retry::Policy,
    sqlite::{Embedded, Sqlite},
};
use malote_testkit::{
    child::{self, ChildProcess},
    conformance::messages::act,
};
use std::{sync::Arc, time::Duration};

on_each_store!(what_another_process_parked_is_not_passed, a_hand_over_waits_only_for_running_calls);

async fn a_hand_over_waits_only_for_running_calls<S: TestStore>(_: S) {
    // one of any three partitions moves, and one stays
    for busy in 0..3 {
        for stops_early in [false, true] {
            let store = S::fresh("caller").await.unwrap();
            let calls = Box::pin(scenarios::hand_over::scale_out(store, log().await, busy, stops_early)).await;
            assert_eq!(calls, 1, "the running call was repeated");
        }
    }
}

/// A log of two partitions, which are handed over at once.
async fn log_of_two() -> Arc<dyn Transport> {
    let builder = Embedded::builder().partitions(2).lease(HOUR).handover(Duration::from_millis(100));
    Arc::new(builder.open(temp_path("log.db")).await.unwrap())
}

/// A key of a partition.
fn key_in(partition: u32, name: &str) -> String {
    (0..).map(|n| format!("{name}{n}")).find(|key| partition::of_key(key.as_bytes(), 2) == partition).unwrap()
}

/// Says this of each partition, with its number × 100 added, and then a mark; waits for the marks.
async fn publish_with_marks<S: TestStore>(store: &S, partitions: &[u32], n: i64, mark: i64, ticks: &Log<i64>) {
    let at = |partition: u32| i64::from(partition) * 100;
    let sent = partitions.iter().flat_map(|&p| {
        let sent = Message::of(&ping(&key_in(p, "k"), at(p) + n)).unwrap();
        [sent, tick_of(&key_in(p, "mark"), at(p) + mark)]
    });
    publish(store, sent).await;
    for &p in partitions {
        ticks.until(|all| all.contains(&(at(p) + mark))).await;
    }
}

/// One process calls, and its partition moves to another, which calls too. The first one's call fails late,
/// and is parked: what comes behind it in the other process has to wait for it.
async fn what_another_process_parked_is_not_passed<S: TestStore>(a: S, c: S) {
    let (log, heard) = (log_of_two().await, Log::default());
    let both = [0, 1, 2, 100, 101, 102];
    let (old, new) = (Provider::holding(both), Provider::holding(both));
    let (old_ticks, new_ticks) = (Log::default(), Log::default());
    let policy = Policy::default().attempts(9).backoff(HOUR, HOUR).deadline(HOUR);
    let asking = serve(hearing_asker(&a, &log, &heard)).await;
    let first = serve(caller(&c, &log, &old, &old_ticks).retry(policy)).await;
    publish_with_marks(&a, &[0, 1], 0, 50, &old_ticks).await;
    old.until_begun(0).await;
    old.until_begun(100).await;
    publish_with_marks(&a, &[0, 1], 1, 51, &old_ticks).await;
    let second = serve(caller(&c, &log, &new, &new_ticks).retry(policy)).await;
    let begun = new.begun.until(|all| !all.is_empty()).await;
    let moved = (begun[0] / 100) as u32;
    let at = begun[0];
    publish(&a, [Message::of(&ping(&key_in(moved, "k"), at + 2)).unwrap()]).await;
    // what they both call comes to an end in the old one first
    old.fail([at]);
    old.release(at);
    c.until_count("select count(*) from malote.inbox where state = 'parked'", 1).await;
    old.mend();
    new.release_all();
    old.release_all();
    c.until_count("select count(*) from malote.inbox where state = 'parked'", 3).await;
    c.retry_now(&act(), &Filter::default(), false).await.unwrap();
    let of_partition = |all: &[Pong]| numbers(all).into_iter().filter(|n| n / 100 == at / 100).collect::<Vec<_>>();
    let all = heard.until(|all| of_partition(all).len() == 3).await;
    assert_eq!(of_partition(&all), [at, at + 1, at + 2], "in the order of their key");
    stop_all([first, second, asking]).await;
}

/// The entry point of a process that calls until it is killed.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "the entry point of a child process"]
async fn child() {
    let Some(words) = child::told() else { return };
    let [store, notes, log] = &words[..] else { panic!("a store, notes and a log are expected: {words:?}") };
    killed::run_caller(store, log_at(log).await, notes).await;
}

async fn the_killed_leave_nothing_behind<S: TestStore>() {
    let log = temp_path("log.db");
    let start = |store: &str, notes: &str| ChildProcess::start_with(&[store, notes, &log]);
    let expire = async || {
        advance_log_clock(&log, Duration::from_secs(1)).await;
        // until the survivor has renewed its lease, a new member would take it for dead too
        let mut file = connect_to_log(&log).await;
        let members = "SELECT count(*) FROM member JOIN consumer_group AS g ON g.id = consumer_group \
                       WHERE g.name = 'caller'";
        let members = async || sqlx::query_scalar::<_, i64>(members).fetch_one(&mut file).await.unwrap();
        wait_until("the killed member has expired", members, |members| *members < 2).await;
    };
    killed::leave_nothing_behind::<S>(log_at(&log).await, start, expire).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_killed_leave_nothing_behind_on_sqlite() {
    the_killed_leave_nothing_behind::<Sqlite>().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_killed_leave_nothing_behind_on_postgres() {
    the_killed_leave_nothing_behind::<Postgres>().await;
}
