//! Retention and compaction, also beside a long transaction.

use super::{Fixture, TOPIC};
use malote_core::{Transport, inspect::Severity, relay::Cursor};
use malote_testkit::{conformance::transport::*, wait::wait_until};

impl Fixture {
    /// Lets days pass for the segments, and applies retention until nothing is due.
    async fn pass_days(&self, days: u32) {
        let earlier = |column| format!("{column} = {column} - interval '{days} days'");
        self.execute(&format!("UPDATE log.segment SET {}, {}", earlier("opened_at"), earlier("sealed_at"))).await;
        let due = "SELECT count(*) FROM log.segment s WHERE sealed_at < now() - interval '7 days' \
                   AND NOT EXISTS (SELECT FROM log.blocking_group) OR sealed_at IS NULL AND opened_at < now() - interval '3.5 days' \
                   AND EXISTS (SELECT FROM log.segment WHERE opened_at IS NULL)";
        // the log's own task may be at it, too
        let retain = async || {
            self.log.retain().await.unwrap();
            self.count(due).await
        };
        wait_until("retention has run", retain, |due| *due == 0).await;
    }

    async fn records(&self) -> i64 {
        self.count("SELECT count(*) FROM log.record").await
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_ring_turns_beside_an_old_snapshot_and_offsets_continue() {
    let Some(fixture) = Fixture::new().await else { return };
    let mut snapshot = fixture.admin.begin_with("BEGIN ISOLATION LEVEL REPEATABLE READ").await.unwrap();
    sqlx::query("SELECT pg_current_xact_id()").execute(&mut *snapshot).await.unwrap();
    let mut member = join(&fixture.log, "g", &[TOPIC]).await;
    for round in 0..9 {
        fixture.publish(round * 10..round * 10 + 10).await;
        fixture.drain("g", member.as_mut(), 10).await;
        fixture.pass_days(4).await;
        assert_eq!(fixture.records().await, (round as i64 + 1).min(2) * 10, "round {round}");
    }
    fixture.pass_days(8).await;
    assert_eq!(fixture.count("SELECT sum(pg_relation_size(relid))::int8 FROM pg_partition_tree('log.batch')").await, 0);
    fixture.publish(90..91).await;
    for member in [&mut member, &mut join(&fixture.log, "new", &[TOPIC]).await] {
        assert_eq!(take(member.as_mut(), 1, &Features::default()).await[0].place.offset, 90);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_group_with_a_backlog_blocks_retention_and_is_named() {
    let Some(fixture) = Fixture::new().await else { return };
    join(&fixture.log, "retired", &[TOPIC]).await.close().await;
    let mut member = join(&fixture.log, "live", &[TOPIC]).await;
    for round in 0..6 {
        fixture.publish(round..round + 1).await;
        fixture.drain("live", member.as_mut(), 1).await;
        fixture.pass_days(8).await;
    }
    assert_eq!(fixture.records().await, 6);
    let findings = fixture.log.doctor("live", &[], &[]).await.unwrap();
    let warnings: Vec<_> = findings.iter().filter(|finding| finding.grade > Severity::Fine).map(|f| &f.says).collect();
    assert!(
        matches!(warnings[..], [says] if says.contains("\"retired\"") && !says.contains("\"live\"")),
        "{warnings:?}"
    );

    assert!(fixture.log.forget_group("live").await.unwrap_err().to_string().contains("live members"));
    assert!(fixture.log.forget_group("retired").await.unwrap());
    assert!(!fixture.log.forget_group("retired").await.unwrap());
    fixture.pass_days(0).await;
    assert_eq!(fixture.records().await, 3, "those of the last segment");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dump_postpones_retention_and_blocks_no_append() {
    let Some(fixture) = Fixture::new().await else { return };
    fixture.publish(0..1).await;
    fixture.pass_days(4).await;
    let mut dump = fixture.admin.begin().await.unwrap();
    sqlx::query("LOCK malote_log.batch IN ACCESS SHARE MODE").execute(&mut *dump).await.unwrap();
    fixture.execute("UPDATE log.segment SET sealed_at = sealed_at - interval '8 days'").await;
    assert_eq!(fixture.log.retain().await.unwrap(), 0);
    fixture.publish(1..2).await;
    assert!(fixture.log.status().await.unwrap().findings[0].says.contains("pg_dump"));
    dump.rollback().await.unwrap();
    fixture.pass_days(0).await;
    assert_eq!(fixture.records().await, 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn compaction_keeps_offsets_leases_and_checkpoints() {
    let Some(fixture) = Fixture::new().await else { return };
    let (mut member, producer) = (join(&fixture.log, "g", &[TOPIC]).await, fixture.log.producer(1).await.unwrap());
    let cursor = |high| Cursor { high, gaps: [(1, 1)].into_iter().collect() };
    for round in 0..2 {
        fixture.publish(round..round + 1).await;
        fixture.drain("g", member.as_mut(), 1).await;
        producer.save(&cursor(round as i64 + 5)).await.unwrap();
    }
    fixture
        .execute(
            "INSERT INTO log.heartbeat SELECT member, -n, '-infinity' FROM log.heartbeat, generate_series(1, 25000) n;
             INSERT INTO log.group_offset SELECT DISTINCT consumer_group, partition, epoch, -n, 0, false
               FROM log.group_offset, generate_series(1, 25000) n;
             INSERT INTO log.checkpoint SELECT 1, 1, -n, 0, '{}' FROM generate_series(1, 25000) n",
        )
        .await;
    let rows = "SELECT (SELECT count(*) FROM log.heartbeat) + (SELECT count(*) FROM log.group_offset) + (SELECT count(*) FROM log.checkpoint)";
    let compact = async || {
        fixture.log.retain().await.unwrap();
        fixture.count(rows).await
    };
    wait_until("one row of each is left", compact, |rows| *rows == 3).await;
    let status = fixture.log.status().await.unwrap();
    assert_eq!((status.groups[0].members, status.groups[0].backlog), (1, 0));
    assert_eq!(fixture.log.producer(1).await.unwrap().checkpoint(), Some(&cursor(6)));
}

#[tokio::test(flavor = "multi_thread")]
async fn publishing_and_consuming_update_no_row() {
    let Some(fixture) = Fixture::new().await else { return };
    let (mut member, producer) = (join(&fixture.log, "g", &[TOPIC]).await, fixture.log.producer(1).await.unwrap());
    let forbid = "CREATE FUNCTION forbid() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE ''a dead row''; END';
        DO $$ DECLARE name text; BEGIN
            FOR name IN SELECT tablename FROM pg_tables WHERE schemaname = 'malote_log' AND tablename <> 'batch' LOOP
                EXECUTE format('CREATE TRIGGER forbid BEFORE UPDATE OR DELETE ON log.%I FOR EACH ROW EXECUTE FUNCTION forbid()', name);
            END LOOP;
        END $$";
    fixture.execute(forbid).await;
    for round in 0..3 {
        fixture.publish(round..round + 1).await;
        fixture.drain("g", member.as_mut(), 1).await;
        assert!(producer.save(&Cursor { high: round as i64, ..Cursor::default() }).await.unwrap());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_topic_that_a_running_group_no_longer_reads_can_be_forgotten() {
    let Some(fixture) = Fixture::new().await else { return };
    join(&fixture.log, "g", &[TOPIC, "kept"]).await.close().await;
    let _member = join(&fixture.log, "g", &["kept"]).await;
    fixture.publish(0..1).await;
    for _ in 0..2 {
        fixture.pass_days(8).await;
    }
    assert!(fixture.log.status().await.unwrap().findings[0].says.contains("\"g\" in things"));
    assert!(fixture.log.forget_topic("g", "kept").await.is_err());
    assert!(fixture.log.forget_topic("g", TOPIC).await.unwrap());
    fixture.pass_days(0).await;
    assert_eq!((fixture.records().await, fixture.count("SELECT count(*) FROM log.assignment").await), (0, 4));
}

#[tokio::test(flavor = "multi_thread")]
async fn offsets_continue_after_a_dump_that_lacks_a_sealed_segment() {
    let Some(fixture) = Fixture::new().await else { return };
    fixture.publish(0..3).await;
    fixture.pass_days(4).await;
    fixture.execute("TRUNCATE log.batch_0").await;
    fixture.publish(3..4).await;
    assert_eq!(fixture.count("SELECT min(first) FROM log.batch").await, 3);
}
