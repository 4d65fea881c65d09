//! Retention and compaction, also beside a long transaction.

use super::{Fixture, TOPIC};
use malote_core::{Transport, inspect::Severity, relay::Cursor};
use malote_testkit::{conformance::transport::*, servers, wait::wait_until};
use test_support::log_capture::LogCapture;

impl Fixture {
    /// Makes the records older, and applies retention until `left` of them remain.
    pub(super) async fn pass_days(&self, days: u32, left: i64) {
        self.execute(&format!("UPDATE log.batch SET written_at = written_at - interval '{days} days'")).await;
        // the log's own task may be at it, too
        let retain = async || {
            self.log.retain().await.unwrap();
            self.records().await
        };
        wait_until("retention has run", retain, |records| *records == left).await;
    }

    pub(super) async fn records(&self) -> i64 {
        self.count("SELECT count(*) FROM log.record").await
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn records_expire_beside_an_old_snapshot_and_offsets_continue() {
    let Some(fixture) = Fixture::new().await else { return };
    let mut snapshot = fixture.admin.begin_with("BEGIN ISOLATION LEVEL REPEATABLE READ").await.unwrap();
    sqlx::query("SELECT pg_current_xact_id()").execute(&mut *snapshot).await.unwrap();
    let mut member = join(&fixture.log, "g", &[TOPIC]).await;
    for round in 0..4 {
        fixture.publish(round * 10..round * 10 + 10).await;
        fixture.drain("g", member.as_mut(), 10).await;
        fixture.pass_days(4, 10).await;
    }
    fixture.pass_days(4, 0).await;
    fixture.publish(40..41).await;
    for member in [&mut member, &mut join(&fixture.log, "new", &[TOPIC]).await] {
        assert_eq!(take(member.as_mut(), 1, &Features::default()).await[0].place.offset, 40);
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
    }
    ensure(&fixture.log, &["unread"]).await;
    publish(&fixture.log, numbers("unread", 0..3)).await;
    fixture.pass_days(8, 6).await;
    let findings = fixture.log.doctor("live", &[], &[], None).await.unwrap();
    let warnings: Vec<_> = findings.iter().filter(|finding| finding.grade > Severity::Fine).map(|f| &f.says).collect();
    assert!(
        matches!(warnings[..], [says] if says.contains("\"retired\"") && !says.contains("\"live\"")),
        "{warnings:?}"
    );

    assert!(fixture.log.forget_group("live").await.unwrap_err().to_string().contains("live members"));
    assert!(fixture.log.forget_group("retired").await.unwrap());
    assert!(!fixture.log.forget_group("retired").await.unwrap());
    fixture.pass_days(0, 0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn overdue_records_are_reported_and_deleted_in_steps_up_to_the_first_recent_one() {
    let Some(fixture) = Fixture::new().await else { return };
    // 10,000 rows or 32 MiB make a step; the clock went back after offset 10,100
    let fill = "INSERT INTO log.batch
        SELECT 1, n, n + 1, now() - (n <> 10100)::int * interval '8 days', (n >= 10000)::int << 20, '{k}', '{h}', '{p}'
          FROM generate_series(0, 10109) n";
    fixture.execute(fill).await;
    let finding = async || fixture.log.status().await.unwrap().findings.remove(0);
    assert!(finding().await.says.contains("expired records have been kept"));
    assert_eq!((fixture.log.retain().await.unwrap(), fixture.records().await), (5, 10));
    assert_eq!(finding().await.grade, Severity::Fine);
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
async fn compaction_pauses_while_an_old_snapshot_lasts() {
    let Some(server) = servers::Postgres::builder().setting("autovacuum", "off").start_or_skip() else { return };
    let fixture = Fixture::at(server.url("postgres")).await;
    let mut snapshot = fixture.admin.begin_with("BEGIN ISOLATION LEVEL REPEATABLE READ").await.unwrap();
    sqlx::query("SELECT 1").execute(&mut *snapshot).await.unwrap();
    fixture.execute("DO 'BEGIN FOR i IN 0..100001 LOOP PERFORM pg_current_xact_id(); COMMIT; END LOOP; END'").await;
    let compact = async || {
        fixture.execute("INSERT INTO log.checkpoint (outbox, session) VALUES (1, 1), (1, 1)").await;
        fixture.log.retain().await.unwrap();
        fixture.count("SELECT count(*) FROM log.checkpoint").await
    };
    assert_eq!((compact().await, compact().await), (1, 3));
    snapshot.commit().await.unwrap();
    assert_eq!(compact().await, 1);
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
    fixture.pass_days(8, 1).await;
    assert!(fixture.log.status().await.unwrap().findings[0].says.contains("\"g\" in things"));
    assert!(fixture.log.forget_topic("g", "kept").await.is_err());
    assert!(fixture.log.forget_topic("g", TOPIC).await.unwrap());
    fixture.pass_days(0, 0).await;
    assert_eq!((fixture.records().await, fixture.count("SELECT count(*) FROM log.assignment").await), (0, 4));
}

#[tokio::test(flavor = "multi_thread")]
async fn consoles_block_no_retention_and_their_groups_expire() {
    let Some(fixture) = Fixture::new().await else { return };
    let (log, console) = (&fixture.log, |n: u8| format!("malote-console-{n:012x}"));
    let groups = async || Vec::from_iter(log.status().await.unwrap().groups.into_iter().map(|g| (g.name, g.backlog)));
    // 1 runs and acknowledges nothing, 2 has stopped, and 3 was killed
    let _running = join(log, &console(1), &[TOPIC]).await;
    let mut stopped = join(log, &console(2), &[TOPIC]).await;
    fixture.publish(0..3).await;
    fixture.drain(&console(2), stopped.as_mut(), 3).await;
    stopped.close().await;
    fixture.execute(&format!("SELECT log.join_group(log.incarnation(), '{}', 3, '{{1}}', -1)", console(3))).await;
    fixture.publish(3..5).await;
    fixture.pass_days(4, 5).await;
    assert!(groups().await.contains(&(console(2), 2)), "it can still resume");

    let service = "malote-console-service";
    join(log, service, &[TOPIC]).await.close().await;
    fixture.pass_days(4, 5).await;
    let state = log.log_state().await.unwrap().unwrap();
    assert_eq!(state.blocking, [(service.to_owned(), TOPIC.to_owned())]);
    assert_eq!(Vec::from_iter(state.stopped.iter().map(|of| of.consumer.as_str())), [service]);

    log.forget_group(service).await.unwrap();
    fixture.pass_days(0, 0).await;
    assert_eq!(groups().await, [(console(1), 0)]);
    fixture.publish(5..6).await;
    let mut returned = join(log, &console(2), &[TOPIC]).await;
    assert_eq!(take(returned.as_mut(), 1, &Features::default()).await[0].place.offset, 5);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_console_whose_whole_backlog_expires_reports_it_and_has_none() {
    let Some(fixture) = Fixture::new().await else { return };
    let (log, console, capture) = (&fixture.log, "malote-console-00000000000a", LogCapture::listen());
    let mut member = join(log, console, &[TOPIC]).await;
    fixture.publish(0..3).await;
    let records = take(member.as_mut(), 3, &Features::default()).await;
    let partition = records[0].place.partition;
    member.hold(&[(TOPIC.to_owned(), partition)]);
    fixture.publish(3..5).await;
    fixture.pass_days(8, 0).await;
    member.hold(&[]);
    let loss = format!("{console} {TOPIC} {partition} 3 4");
    wait_until("the loss is logged", async || capture.lines().contains(&loss), |is_logged| *is_logged).await;
    acknowledge(member.as_mut(), &records).await;
    let committed = "SELECT count(*) FROM log.assignment_offset WHERE next = 3";
    wait_until("the offset is committed", async || fixture.count(committed).await, |count| *count == 1).await;
    assert_eq!(log.status().await.unwrap().groups[0].backlog, 0);
    fixture.publish(5..6).await;
    assert_eq!(take(member.as_mut(), 1, &Features::default()).await[0].place.offset, 5);
}
