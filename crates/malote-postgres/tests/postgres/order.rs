//! Every committed row is sent, in an order that each aggregate has gone through.

use crate::common::{
    Changed, LEASE, Relay, changed, execute, open_alone, open_alone_with, pass, publish, publishing, scalar, sealer,
    stop_clock, until_blocked,
};
use malote_core::{Store, relay::Cursor};
use malote_postgres::{Postgres, Tx};
use malote_testkit::wait::wait_until;
use sqlx::Executor;
use std::{collections::HashMap, time::Duration};
use uuid::Uuid;

/// T1 takes a position and waits, T2 commits: both are sent.
#[tokio::test]
async fn a_late_commit_is_sent() {
    let Some((_server, store)) = open_alone().await else { return };
    let mut relay = Relay::start(&store).await;
    let hidden = publishing(&store, "hidden", 1).await;
    publish(&store, "visible", 1).await;
    sent_after_all(&mut relay, hidden).await;
}

/// A rolled-back position, a savepoint's, and the numbers that a failed statement used up: none stays open.
#[tokio::test]
async fn what_was_rolled_back_is_closed() {
    let Some((_server, store)) = open_alone().await else { return };
    let mut relay = Relay::start(&store).await;
    publishing(&store, "rolled back", 1).await.rollback().await.unwrap();
    drop(publishing(&store, "dropped", 1).await);
    let mut tx = publishing(&store, "kept", 1).await;
    let undone = tx.attempt(async |tx| {
        tx.publish(changed("undone", 1)).await.unwrap();
        Err::<(), ()>(())
    });
    assert_eq!(undone.await.unwrap(), Err(()));
    tx.publish(changed("kept", 2)).await.unwrap();
    tx.commit().await.unwrap();
    relay.drain().await;
    assert_eq!(relay.keys(), ["kept", "kept"]);
    assert_eq!(relay.save().await.high, 5);
}

/// The highest id that a snapshot knows of is lower than that of a running transaction that began after
/// the last one to complete; so it bounds nothing.
#[tokio::test]
async fn the_snapshot_xmax_is_no_bound() {
    let Some((_server, store)) = open_alone().await else { return };
    let mut relay = Relay::start(&store).await;
    // the writer of the visible row has its id first, and its position last
    let mut visible = store.begin(sealer()).await.unwrap();
    visible.execute("SELECT pg_current_xact_id()").await.unwrap();
    let hidden = publishing(&store, "hidden", 1).await;
    visible.publish(changed("visible", 1)).await.unwrap();
    visible.commit().await.unwrap();
    sent_after_all(&mut relay, hidden).await;
}

/// The id of a transaction that was given out before the gap's holder got its own bounds nothing.
#[tokio::test]
async fn a_bound_is_younger_than_the_read() {
    let Some((_server, store)) = open_alone().await else { return };
    let mut relay = Relay::start(&store).await;
    relay.save().await;
    let hidden = publishing(&store, "hidden", 1).await;
    publish(&store, "visible", 1).await;
    sent_after_all(&mut relay, hidden).await;
}

async fn sent_after_all(relay: &mut Relay, hidden: Tx) {
    relay.step().await;
    assert_eq!(relay.keys(), ["visible"]);
    relay.try_to_close_gaps().await;
    hidden.commit().await.unwrap();
    relay.drain().await;
    assert_eq!(relay.keys(), ["visible", "hidden"]);
}

/// Whoever has a position had a transaction id before: or a writer between the two would be unknown to
/// every snapshot, and its gap be closed.
#[tokio::test]
async fn the_id_comes_before_the_position() {
    let Some((_server, store)) = open_alone().await else { return };
    // stands for a writer that the scheduler stops while the defaults of its row are evaluated
    let wait = "CREATE FUNCTION wait() RETURNS uuid LANGUAGE plpgsql VOLATILE AS \
                'BEGIN PERFORM pg_advisory_xact_lock(7); RETURN gen_random_uuid(); END'";
    execute(&store, wait).await;
    // A sequence takes an id itself when it writes to the log, once in 32 numbers; not now.
    publish(&store, "first", 1).await;
    let mut gate = store.begin(sealer()).await.unwrap();
    gate.execute("SELECT pg_advisory_lock(7)").await.unwrap();

    let slow = tokio::spawn({
        let pool = store.pool().clone();
        let insert = "INSERT INTO malote.outbox (id, type, key, payload) VALUES (wait(), 'x.v1', 'slow', '{}')";
        async move { pool.execute(insert).await.map(drop) }
    });
    until_blocked(&store, 1).await;
    publish(&store, "fast", 1).await;

    let mut relay = Relay::start(&store).await;
    relay.step().await;
    relay.try_to_close_gaps().await;
    gate.execute("SELECT pg_advisory_unlock(7)").await.unwrap();
    slow.await.unwrap().unwrap();
    relay.drain().await;
    assert_eq!(relay.keys(), ["first", "fast", "slow"]);
}

/// With two statements, a row can commit between the one that would show it and the one that says that
/// its writer has ended.
#[tokio::test]
async fn gaps_and_tail_are_one_snapshot() {
    let Some((_server, store)) = open_alone().await else { return };
    let mut relay = Relay::start(&store).await;
    let late = publishing(&store, "late", 1).await;
    publish(&store, "early", 1).await;
    relay.step().await;
    relay.save().await;

    let reading = tokio::spawn(async move {
        relay.step().await;
        relay
    });
    let pausing = "SELECT count(*) > 0 FROM pg_stat_activity WHERE query LIKE 'SELECT pg_sleep%' AND datname = current_database()";
    wait_until("the read is over, or pauses", || scalar(&store, pausing), |pauses| *pauses || reading.is_finished())
        .await;
    late.commit().await.unwrap();
    let mut relay = reading.await.unwrap();
    relay.drain().await;
    assert_eq!(relay.keys(), ["early", "late"]);
}

/// T1 has the lower id and changes the aggregate last.
#[tokio::test]
async fn the_order_is_the_aggregates_own() {
    let Some((_server, store)) = open_alone().await else { return };
    execute(&store, "CREATE TABLE other (n int); CREATE TABLE aggregate AS SELECT 0 AS version").await;
    let change = "UPDATE aggregate SET version = version + 1 RETURNING version";
    let mut first = store.begin(sealer()).await.unwrap();
    first.execute("INSERT INTO other VALUES (1)").await.unwrap();
    let second = store.begin(sealer()).await.unwrap();
    for mut tx in [second, first] {
        let version: i32 = sqlx::query_scalar(change).fetch_one(&mut *tx).await.unwrap();
        tx.publish(changed("a", version.into())).await.unwrap();
        tx.commit().await.unwrap();
    }
    let mut relay = Relay::start(&store).await;
    relay.drain().await;
    let versions: Vec<i64> = relay.sent.iter().map(|sent| sent.version).collect();
    assert_eq!(versions, [1, 2]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn two_thousand_rows_of_sixteen_writers() {
    rows_of_sixteen_writers(2_000, 12).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "make soak"]
async fn soak_a_hundred_thousand_rows_of_sixteen_writers() {
    rows_of_sixteen_writers(100_000, 60).await;
}

/// Sixteen writers with holds, rollbacks and savepoints, relays that die, and upkeep at work.
async fn rows_of_sixteen_writers(rows: i64, most_at_once: i64) {
    let opened = open_alone_with(|builder| builder.connections(24).keep_outbox(Duration::ZERO));
    let Some((_server, store)) = opened.await else { return };
    stop_clock(&store).await;
    execute(&store, "CREATE TABLE aggregate AS SELECT n AS id, 0::int8 AS version FROM generate_series(0, 199) n")
        .await;
    let mut relay = DyingRelay::start(&store, rows / 8).await;
    let share = rows as usize / 16;
    let writers: Vec<_> =
        (0..16).map(|writer| tokio::spawn(write(store.clone(), writer, share, most_at_once))).collect();
    let send = async || {
        let writing = writers.iter().filter(|writer| !writer.is_finished()).count();
        relay.catch_up().await;
        (writing, relay.current.plan.cursor())
    };
    wait_until("all is written and sent", send, |(writing, cursor)| *writing == 0 && cursor.gaps.is_empty()).await;
    let committed = futures::future::try_join_all(writers).await.unwrap();
    let committed: HashMap<Uuid, i64> = committed.into_iter().flatten().collect();
    assert!(committed.len() >= rows as usize);
    let relay = relay.current;

    let mut first = HashMap::new();
    let mut last_version: HashMap<&str, i64> = HashMap::new();
    for sent in &relay.sent {
        if first.insert(sent.id, sent.seq).is_none() {
            let before = last_version.insert(&sent.key, sent.version).unwrap_or(0);
            assert!(before < sent.version, "{} went from {before} to {}", sent.key, sent.version);
        }
    }
    let lost = committed.keys().filter(|id| !first.contains_key(id)).count();
    assert_eq!(lost, 0, "committed and never sent");
    assert_eq!(first.len(), committed.len(), "sent and never committed");
    assert!(relay.sent.len() > first.len(), "no relay died with rows under way");
}

/// Writes rows until this writer's share is committed; returns their ids with their versions.
async fn write(store: Postgres, writer: u64, share: usize, most_at_once: i64) -> Vec<(Uuid, i64)> {
    let mut dice = fastrand::Rng::with_seed(writer);
    let mut committed = Vec::new();
    while committed.len() < share {
        let (aggregate, rows) = (dice.i32(0..200), dice.i64(1..most_at_once));
        let mut tx = store.begin(sealer()).await.unwrap();
        let mut ids = change_aggregate(&mut tx, aggregate, rows).await;
        if dice.u8(..) < 40 {
            let keep = dice.bool();
            let attempt = tx.attempt(async |tx| {
                let more = change_aggregate(tx, aggregate, 3).await;
                if keep { Ok(more) } else { Err(()) }
            });
            ids.extend(attempt.await.unwrap().unwrap_or_default());
        }
        // an open transaction that later ones overtake
        match dice.u8(..) {
            0..2 => tokio::time::sleep(Duration::from_millis(dice.u64(100..300))).await,
            2..40 => tokio::time::sleep(Duration::from_millis(dice.u64(1..10))).await,
            _ => {}
        }
        match dice.u8(..) {
            0..15 => tx.rollback().await.unwrap(),
            15..25 => drop(tx),
            _ => {
                tx.commit().await.unwrap();
                committed.extend(ids);
            }
        }
    }
    committed
}

/// Changes an aggregate a few times under its lock.
async fn change_aggregate(tx: &mut Tx, aggregate: i32, rows: i64) -> Vec<(Uuid, i64)> {
    let change = "UPDATE aggregate SET version = version + $2 WHERE id = $1 RETURNING version";
    let query = sqlx::query_scalar(change).bind(aggregate).bind(rows);
    let version: i64 = query.fetch_one(&mut **tx).await.unwrap();
    let envelopes: Vec<_> = (version - rows + 1..=version)
        .map(|version| {
            tx.sealer().seal(malote_core::Message::of(&changed(aggregate.to_string(), version)).unwrap()).unwrap()
        })
        .collect();
    let written = envelopes.iter().map(|e| (e.id, e.open::<Changed>().unwrap().version)).collect();
    malote_core::Transaction::append(tx, envelopes).await.unwrap();
    written
}

/// A relay that dies every so many positions: what it sent but did not store is sent again by the next.
struct DyingRelay {
    current: Relay,
    stored: Cursor,
    lifetime: i64,
    dies_at: i64,
    dice: fastrand::Rng,
}

impl DyingRelay {
    async fn start(store: &Postgres, lifetime: i64) -> Self {
        let (current, dice) = (Relay::start(store).await, fastrand::Rng::with_seed(99));
        Self { current, stored: Cursor::default(), lifetime, dies_at: lifetime, dice }
    }

    /// Relays until a read finds nothing.
    async fn catch_up(&mut self) {
        loop {
            let positions = self.current.read(self.dice.usize(1..800)).await;
            let is_due = |seq: &i64| *seq > self.stored.high || self.stored.gaps.contains(*seq);
            assert!(positions.iter().all(is_due), "{positions:?} were sent again behind {:?}", self.stored);
            if positions.last().is_some_and(|last| *last >= self.dies_at) {
                self.die().await;
                continue;
            }
            self.current.plan.settle(&positions);
            if self.current.plan.wants_bound() || self.dice.u8(..) < 20 {
                self.stored = self.current.save().await;
            }
            if positions.is_empty() {
                return;
            }
        }
    }

    /// The next relay takes over when the lease has ended.
    async fn die(&mut self) {
        let store = self.current.store.clone();
        store.upkeep(&self.stored).await.unwrap();
        pass(&store, LEASE).await;
        self.current = Relay::take_up(&store, LEASE, std::mem::take(&mut self.current.sent)).await;
        self.dies_at += self.lifetime;
    }
}
