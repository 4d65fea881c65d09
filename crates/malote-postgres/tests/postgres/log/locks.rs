//! The log takes no lock that a dump, a standby or another process has to wait for.

use super::{Fixture, TOPIC, builder};
use malote_core::Transport;
use malote_testkit::{conformance::transport::*, servers, wait::wait_until};
use std::{collections::BTreeSet, time::Duration};

#[tokio::test(flavor = "multi_thread")]
async fn retention_compaction_and_vacuum_send_no_lock_to_standbys() {
    let Some(server) = servers::Postgres::builder().setting("wal_keep_size", "1GB").start_or_skip() else { return };
    let fixture = Fixture::at(server.url("postgres")).await;
    fixture.execute("CREATE EXTENSION pg_walinspect").await;
    let start = server.psql("postgres", "SELECT pg_current_wal_insert_lsn()").unwrap();
    let fill = "INSERT INTO log.heartbeat SELECT 1, n, now() FROM generate_series(1, 25000) n;
        INSERT INTO log.group_offset SELECT 9, 1, 1, n, 0, false FROM generate_series(1, 25000) n;
        INSERT INTO log.checkpoint SELECT 1, 1, -n, 0, '{}' FROM generate_series(1, 25000) n;
        INSERT INTO log.change SELECT (1e6 + n)::text::xid8, '{1}' FROM generate_series(1, 25000) n";
    fixture.execute(fill).await;
    let mut member = join(&fixture.log, "g", &[TOPIC]).await;
    let toasted: String = std::iter::repeat_with(fastrand::alphanumeric).take(100_000).collect();
    publish(&fixture.log, vec![envelope(TOPIC, "k", toasted)]).await;
    fixture.drain("g", member.as_mut(), 1).await;
    member.close().await;
    fixture.pass_days(8, 0).await;
    assert!(fixture.log.forget_group("g").await.unwrap());
    let tables = "SELECT string_agg('malote_log.' || tablename, ',') FROM pg_tables WHERE schemaname = 'malote_log'";
    server.psql("postgres", &format!("VACUUM {}", server.psql("postgres", tables).unwrap())).unwrap();
    fixture.execute("CHECKPOINT").await;
    let records = format!("pg_get_wal_records_info('{start}', pg_current_wal_flush_lsn())");
    // autovacuum may shorten a catalogue
    let locks = format!(
        "SELECT count(*) FROM {records} WHERE (resource_manager, record_type) = ('Standby', 'LOCK') AND description ~ 'rel \\d{{5}}'"
    );
    assert_eq!(fixture.count(&locks).await, 0);
    fixture.execute("TRUNCATE log.heartbeat; CHECKPOINT").await;
    assert_ne!(fixture.count(&locks).await, 0, "the query finds such a lock");
}

#[tokio::test(flavor = "multi_thread")]
async fn retention_continues_during_a_dump() {
    let Some(fixture) = Fixture::new().await else { return };
    fixture.publish(0..1).await;
    let mut dump = fixture.admin.begin_with("BEGIN ISOLATION LEVEL REPEATABLE READ").await.unwrap();
    for _ in 0..2 {
        assert_eq!(sqlx::query("SELECT FROM malote_log.record").fetch_all(&mut *dump).await.unwrap().len(), 1);
        fixture.pass_days(8, 0).await;
    }
}

/// `statement_timestamp()` is the arrival of the client's last message. A deferred trigger compares it at the commit.
const REQUIRE_ONE_MESSAGE: &str = "
    CREATE FUNCTION one_message() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        IF coalesce(current_setting('test.message', true), '') NOT IN ('', statement_timestamp()::text) THEN
            RAISE 'a lock on % was held across a round trip', TG_TABLE_NAME;
        END IF;
        PERFORM set_config('test.message', statement_timestamp()::text, true);
        RETURN NULL;
    END $$;
    DO $$ DECLARE name text; BEGIN
        FOR name IN SELECT tablename FROM pg_tables WHERE schemaname = 'malote_log' LOOP
            EXECUTE format('CREATE TRIGGER at_once AFTER INSERT OR UPDATE OR DELETE ON log.%1$I EXECUTE FUNCTION one_message();
                            CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT OR UPDATE OR DELETE ON log.%1$I INITIALLY DEFERRED
                               FOR EACH ROW EXECUTE FUNCTION one_message()', name);
        END LOOP;
    END $$";

#[tokio::test(flavor = "multi_thread")]
async fn writes_are_committed_without_a_further_round_trip() {
    for parameters in
        ["", "pooler=transaction", "pooler=transaction&options=-c%20default_transaction_isolation%3Dserializable"]
    {
        let Some(mut fixture) = Fixture::new().await else { return };
        fixture.execute(REQUIRE_ONE_MESSAGE).await;
        let mut tx = fixture.admin.begin().await.unwrap();
        sqlx::query("UPDATE malote_log.log SET is_closed = false").execute(&mut *tx).await.unwrap();
        assert!(tx.commit().await.is_err(), "the triggers work");

        fixture.log = builder(&format!("{}?{parameters}", fixture.url)).connect().await.unwrap();
        let mut member = join(&fixture.log, "g", &[TOPIC, "new"]).await;
        fixture.publish(0..3).await;
        fixture.drain("g", member.as_mut(), 3).await;
        member.close().await;
        fixture.log.set_retention(Duration::from_secs(3600)).await.unwrap();
        fixture.pass_days(1, 0).await;
        fixture.log.set_closed(true).await.unwrap();
        assert!(fixture.log.forget_group("g").await.unwrap());
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn members_that_join_and_leave_at_once_share_all_partitions() {
    let Some(fixture) = Fixture::new().await else { return };
    let mut members = futures::future::join_all((0..12).map(|_| join(&fixture.log, "g", &[TOPIC]))).await;
    futures::future::join_all(members.drain(4..).map(|member| member.close())).await;
    let owners = async || {
        let owners = fixture.log.owners("g", &[TOPIC.into()]).await.unwrap().unwrap();
        BTreeSet::from_iter(owners.into_iter().filter_map(|owner| owner.member))
    };
    wait_until("each has one partition", owners, |owners| owners.len() == 4).await;
}
