//! A relay takes committed rows from memory only if a read would return the same.

use crate::common::*;
use malote_core::{
    Row, Store, Transaction,
    internal::{Anchor, AnchoredOutbox, Polls},
    relay::Observation,
};
use malote_postgres::Postgres;
use sqlx::{AssertSqlSafe, Executor};
use std::time::Duration;

const INSERT: &str = "INSERT INTO malote.outbox (type, key, payload) VALUES ('t.v1', 'k', '{}')";

#[derive(Debug, PartialEq)]
enum Step {
    Took(Vec<i64>),
    Read(Vec<i64>),
    Fenced,
}
use Step::{Fenced, Read, Took};

struct Leader {
    relay: Relay,
    anchor: Anchor,
    max_age: Duration,
}

impl Leader {
    async fn start(store: &Postgres) -> Self {
        let anchor = store.outbox_state(Anchor::default()).await.unwrap().anchor();
        let mut leader = Self { relay: Relay::start(store).await, anchor, max_age: LEASE };
        assert!(matches!(leader.step().await, Read(_)), "nothing was kept before it led");
        leader
    }

    /// Takes or reads the next rows. Those that it takes must equal the stored ones.
    async fn step(&mut self) -> Step {
        let (store, window) = (&self.relay.store, self.relay.plan.window(100));
        let (rows, step): (Vec<Row>, fn(_) -> _) = match store.take_committed(&window, self.anchor, self.max_age) {
            Some(rows) => {
                let stored = store.read(&window).await.unwrap().rows;
                assert!(
                    rows.iter().map(|row| &row.envelope).eq(stored.iter().take(rows.len()).map(|row| &row.envelope))
                );
                (rows, Took)
            }
            None => match store.read_anchored(&window, self.anchor).await.unwrap() {
                Some(read) => (read.rows, Read),
                None => return Fenced,
            },
        };
        self.anchor.advance(&rows);
        let positions: Vec<i64> = rows.iter().map(|row| row.seq).collect();
        self.relay.plan.observe(&Observation { ended_below: 0, positions: &positions, window: &window });
        step(positions)
    }

    async fn publish_and_step(&mut self) -> Step {
        publish(&self.relay.store, "k", 0).await;
        self.step().await
    }
}

async fn leading() -> Option<(Postgres, Leader)> {
    let store = open().await?;
    let leader = Leader::start(&store).await;
    Some((store, leader))
}

#[tokio::test]
async fn commits_in_any_order_are_taken_once() {
    let Some((store, mut leader)) = leading().await else { return };
    let mut tx = store.begin(sealer()).await.unwrap();
    (&mut tx).execute("SELECT 1").await.unwrap();
    tx.publish_all([changed("a", 1), changed("Zoë", 2)]).await.unwrap();
    publish(&store, "b", 1).await;
    tx.publish(changed("a", 3)).await.unwrap();
    let timer = tx.schedule(changed("a", 4), LEASE).await.unwrap();
    tx.cancel(timer).await.unwrap();
    tx.commit().await.unwrap();
    assert_eq!(leader.step().await, Took(vec![1, 2, 3, 4]));
    assert_eq!(leader.step().await, Took(vec![]));
    assert_eq!(leader.publish_and_step().await, Took(vec![5]));
}

#[tokio::test]
async fn no_row_overtakes_another_writer_or_a_gap() {
    let Some((store, mut leader)) = leading().await else { return };
    execute(&store, INSERT).await;
    assert_eq!(leader.publish_and_step().await, Read(vec![1, 2]));

    let mut other = store.pool().begin().await.unwrap();
    other.execute(INSERT).await.unwrap();
    assert_eq!(leader.publish_and_step().await, Read(vec![4]));
    other.commit().await.unwrap();
    assert_eq!(leader.publish_and_step().await, Read(vec![3, 5]));

    let own = publishing(&store, "k", 0).await;
    assert_eq!(leader.publish_and_step().await, Read(vec![7]));
    own.commit().await.unwrap();
    assert_eq!(leader.publish_and_step().await, Took(vec![6, 8]));
}

#[tokio::test]
async fn a_notification_causes_a_read() {
    let Some((store, mut leader)) = leading().await else { return };
    // listening begins with a wake-up
    store.woken().await;
    assert_eq!(leader.step().await, Read(vec![]));
    publish(&store, "k", 0).await;
    store.woken().await;
    execute(&store, &format!("{INSERT}; NOTIFY \"malote.outbox\"")).await;
    store.woken().await;
    assert_eq!(leader.step().await, Read(vec![1, 2]));
}

#[tokio::test]
async fn rows_that_were_changed_or_undone_are_not_taken() {
    for (sql, left) in [
        (Some("UPDATE malote.outbox SET key = 'other'"), vec![1, 2]),
        (Some("ROLLBACK; BEGIN DEFERRABLE"), vec![2]),
        (None, vec![2]),
    ] {
        let Some((store, mut leader)) = leading().await else { return };
        let mut tx = store.begin(sealer()).await.unwrap();
        tx.set_savepoint().await.unwrap();
        tx.publish(changed("k", 1)).await.unwrap();
        match sql {
            Some(sql) => _ = (&mut tx).execute(sql).await.unwrap(),
            None => tx.undo_to_savepoint().await.unwrap(),
        }
        tx.publish(changed("k", 2)).await.unwrap();
        tx.commit().await.unwrap();
        assert_eq!(leader.step().await, Read(left), "{sql:?}");
    }
}

#[tokio::test]
async fn a_failed_or_unknown_commit_hands_nothing_over() {
    for is_lost in [false, true] {
        let Some((store, mut leader)) = leading().await else { return };
        let mut tx = store.begin(sealer()).await.unwrap();
        let violate = "CREATE TABLE t (n int UNIQUE INITIALLY DEFERRED); INSERT INTO t VALUES (1), (1)";
        (&mut tx).execute(violate).await.unwrap();
        let pid: i32 = sqlx::query_scalar("SELECT pg_backend_pid()").fetch_one(&mut tx).await.unwrap();
        tx.publish(changed("k", 1)).await.unwrap();
        if is_lost {
            execute(&store, &format!("SELECT pg_terminate_backend({pid}, 30000)")).await;
        }
        tx.commit().await.unwrap_err();
        assert_eq!(leader.publish_and_step().await, Read(vec![2]));
    }
}

#[tokio::test]
async fn the_users_triggers_cause_reads() {
    for (trigger, is_added_later) in [
        ("TRIGGER t AFTER INSERT ON malote.outbox", true),
        ("TRIGGER t AFTER INSERT ON malote.outbox_rest", false),
        ("TRIGGER t AFTER INSERT ON malote.idempotency", false),
        ("CONSTRAINT TRIGGER t AFTER INSERT ON business INITIALLY DEFERRED", false),
    ] {
        let Some((store, mut leader)) = leading().await else { return };
        let create = format!(
            "CREATE TABLE business (); CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql
                 AS $$BEGIN UPDATE malote.outbox SET key = 'other'; RETURN NULL; END$$;
             CREATE {trigger} FOR EACH ROW EXECUTE FUNCTION f()"
        );
        execute(&store, &create).await;
        if !is_added_later {
            store.release_lease(&leader.relay.lease).await.unwrap();
            leader = Leader::start(&store).await;
        }
        assert_eq!(leader.publish_and_step().await, Read(vec![1]), "{trigger}");
    }
}

#[tokio::test]
async fn a_role_that_may_only_insert_still_publishes() {
    let Some((store, mut leader)) = leading().await else { return };
    // a predefined role, so that none has to be dropped
    let role = "pg_signal_backend";
    execute(&store, &format!("GRANT USAGE ON SCHEMA malote TO {role}; GRANT INSERT ON malote.outbox TO {role}")).await;
    let mut tx = store.begin(sealer()).await.unwrap();
    (&mut tx).execute(AssertSqlSafe(format!("SET LOCAL ROLE {role}"))).await.unwrap();
    tx.publish(changed("k", 1)).await.unwrap();
    tx.commit().await.unwrap();
    assert_eq!(leader.step().await, Read(vec![1]));
}

/// Another writer takes the lost position, so the next row still follows the cursor.
#[tokio::test]
async fn a_restore_is_noticed() {
    for was_read in [false, true] {
        let Some((store, mut leader)) = leading().await else { return };
        leader.max_age = if was_read { Duration::ZERO } else { LEASE };
        leader.publish_and_step().await;
        leader.max_age = LEASE;
        execute(
            &store,
            &format!("DELETE FROM malote.outbox; SELECT setval('malote.outbox_seq_seq', 1, false); {INSERT}"),
        )
        .await;
        assert_eq!(leader.publish_and_step().await, Fenced);
    }
}

#[tokio::test]
async fn rows_from_another_server_are_not_taken() {
    let Some((_, mut leader)) = leading().await else { return };
    leader.anchor.server = Some(chrono::DateTime::UNIX_EPOCH);
    assert_eq!(leader.publish_and_step().await, Fenced, "inserted under the former anchor");
    leader.relay.step().await;
    assert_eq!(leader.publish_and_step().await, Fenced, "inserted under this one");
}

#[tokio::test]
async fn rows_are_kept_only_briefly_for_one_leader_and_up_to_a_megabyte() {
    let Some((store, mut leader)) = leading().await else { return };
    let earlier = publishing(&store, "k", 0).await;
    store.release_lease(&leader.relay.lease).await.unwrap();
    leader = Leader::start(&store).await;
    earlier.commit().await.unwrap();
    assert_eq!(leader.step().await, Read(vec![1]));

    // a key counts three times
    for (commits, expected) in [(3, Took(vec![2, 3, 4])), (4, Read(vec![5, 6, 7, 8]))] {
        for _ in 0..commits {
            publish(&store, &"k".repeat(100_000), 0).await;
        }
        assert_eq!(leader.step().await, expected);
    }

    leader.max_age = Duration::ZERO;
    assert_eq!(leader.publish_and_step().await, Read(vec![9]));
    leader.max_age = LEASE;
    store.release_lease(&leader.relay.lease).await.unwrap();
    for seq in [10, 11] {
        assert_eq!(leader.publish_and_step().await, Read(vec![seq]));
    }
}
