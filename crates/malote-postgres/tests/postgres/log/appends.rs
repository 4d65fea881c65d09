//! An append and its notification take one statement, and so does the read that follows.

use super::{Fixture, TOPIC, builder};
use malote_core::{Report, Transport, relay::Cursor};
use malote_testkit::{conformance::transport::*, servers};

#[tokio::test(flavor = "multi_thread")]
async fn an_append_to_many_partitions_takes_one_statement_and_one_read() {
    let server = servers::Postgres::builder().setting("shared_preload_libraries", "pg_stat_statements");
    let Some(server) = server.start_or_skip() else { return };
    let fixture = Fixture::at(server.url("postgres")).await;
    fixture.execute("CREATE EXTENSION pg_stat_statements").await;
    let topics = [TOPIC, "a", "b", "c", "d", "e"];
    let (mut member, mut rounds) = (join(&fixture.log, "g", &topics).await, Vec::new());
    let calls = async |pattern: &str| {
        let sum = format!("SELECT coalesce(sum(calls), 0)::int8 FROM pg_stat_statements WHERE query ~ '{pattern}'");
        fixture.count(&sum).await
    };
    for _ in 0..5 {
        fixture.execute("SELECT pg_stat_statements_reset()").await;
        publish(&fixture.log, topics.iter().flat_map(|topic| numbers(topic, 0..16)).collect()).await;
        fixture.drain("g", member.as_mut(), 96).await;
        rounds.push([calls("[.]append[(]|^NOTIFY").await, calls("payloads FROM").await, calls("[.]poll").await]);
    }
    rounds.sort_unstable();
    assert_eq!(rounds[2], [0, 1, 0], "statements besides the CALL, reads and polls: {rounds:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_failed_notification_neither_fails_nor_repeats_the_append() {
    // a full queue fails at the commit, as the deferred constraint does
    for timing in ["IMMEDIATE", "DEFERRED"] {
        let Some(fixture) = Fixture::new().await else { return };
        let failing = format!(
            "CREATE SEQUENCE calls; CREATE TABLE queue (n bigint UNIQUE INITIALLY {timing});
             ALTER FUNCTION pg_catalog.pg_notify RENAME TO replaced_notify;
             CREATE FUNCTION pg_catalog.pg_notify(text, text) RETURNS void LANGUAGE sql
                 AS $$INSERT INTO public.queue VALUES (nextval('public.calls')), (0), (0)$$"
        );
        fixture.execute(&failing).await;
        let mut publisher = builder(&fixture.url).connect().await.unwrap().publisher().await.unwrap();
        for n in 0..3 {
            assert_eq!(reports(publisher.as_mut(), numbers(TOPIC, n..n + 1)).await, [Report::Stored], "{timing}");
        }
        assert_eq!((fixture.records().await, fixture.count("SELECT last_value FROM calls").await), (3, 3));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn appends_and_checkpoints_are_synchronous_whatever_the_default() {
    let Some(fixture) = Fixture::new().await else { return };
    for table in ["batch", "checkpoint"] {
        fixture
            .execute(&format!("ALTER TABLE log.{table} ADD CHECK (current_setting('synchronous_commit') = 'on')"))
            .await;
    }
    let log = builder(&format!("{}?options=-c%20synchronous_commit%3Doff", fixture.url)).connect().await.unwrap();
    publish(&log, numbers(TOPIC, 0..1)).await;
    let cursor = Cursor { high: 5, gaps: [(2, 3)].into_iter().collect() };
    assert!(log.producer(7).await.unwrap().save(&cursor).await.unwrap());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_role_that_may_not_call_the_procedure_appends_and_notifies() {
    let (Some(fixture), role) = (Fixture::new().await, servers::unique("service")) else { return };
    let grant = |what| format!("GRANT {what} SCHEMA malote_log TO {role};");
    let grants = ["USAGE ON", "ALL ON ALL TABLES IN", "EXECUTE ON ALL FUNCTIONS IN"].map(grant).concat();
    fixture.execute("REVOKE ALL ON ALL ROUTINES IN SCHEMA malote_log FROM PUBLIC").await;
    fixture.execute(&format!("CREATE ROLE {role} LOGIN; {grants}")).await;
    let log = builder(&format!("{}?user={role}", fixture.url)).connect().await.unwrap();
    let mut member = join(&log, "g", &[TOPIC]).await;
    for n in 0..2 {
        publish(&log, numbers(TOPIC, n..n + 1)).await;
        fixture.drain("g", member.as_mut(), 1).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_large_record_between_small_ones_keeps_its_offset() {
    let Some(fixture) = Fixture::new().await else { return };
    let mut member = join(&fixture.log, "g", &[TOPIC]).await;
    // it is alone in the second batch
    let sent = Vec::from_iter((0..600).map(|n| n.to_string().repeat(if n == 256 { 100_000 } else { 1 })));
    publish(&fixture.log, sent.iter().map(|text| envelope(TOPIC, "k", text.clone())).collect()).await;
    let records = take(member.as_mut(), 600, &Features::default()).await;
    assert!(records.iter().map(|record| record.place.offset).eq(0..600));
    assert!(texts(&records) == sent);
}

#[tokio::test(flavor = "multi_thread")]
async fn end_offsets_that_exceed_a_notification_are_found_by_a_poll() {
    let Some(fixture) = Fixture::new().await else { return };
    let topics = Vec::from_iter((0..30).map(|n| format!("topic{n}")));
    let topics = Vec::from_iter(topics.iter().map(String::as_str));
    let mut member = join(&fixture.log, "g", &topics).await;
    for _ in 0..2 {
        publish(&fixture.log, topics.iter().flat_map(|topic| numbers(topic, 0..16)).collect()).await;
        take(member.as_mut(), 480, &Features::default()).await;
    }
}

/// A timeout is armed during a procedure's own COMMIT, and would end its wait for a synchronous standby.
#[tokio::test(flavor = "multi_thread")]
async fn no_commit_runs_under_a_statement_timeout() {
    let Some(fixture) = Fixture::new().await else { return };
    let at_commit = "CREATE FUNCTION check_commit() RETURNS trigger LANGUAGE plpgsql AS $$
        DECLARE stack text;
        BEGIN
            GET DIAGNOSTICS stack = PG_CONTEXT;
            ASSERT stack NOT LIKE '%append_and_notify%' AND NEW.next <> 3;
            RETURN NULL;
        END $$;
        CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT ON log.batch INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION check_commit()";
    fixture.execute(at_commit).await;
    let append = async |log: &malote_postgres::Log| {
        reports(log.publisher().await.unwrap().as_mut(), vec![envelope(TOPIC, "k", String::new())]).await
            == [Report::Stored]
    };
    assert!(!append(&fixture.log).await, "the trigger detects a procedure's COMMIT");
    let log = builder(&format!("{}?options=-c%20statement_timeout%3D1h", fixture.url)).connect().await.unwrap();
    let mut member = join(&log, "g", &[TOPIC]).await;
    for _ in 0..2 {
        assert!(append(&log).await);
        fixture.drain("g", member.as_mut(), 1).await;
    }
    assert!(!append(&log).await, "a failed commit follows the result row");
}
