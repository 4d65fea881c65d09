//! Leases, concurrent appends, and a log that changes under its members.

use super::{Fixture, TOPIC, builder};
use malote_core::{Report, Transport, relay::Cursor};
use malote_testkit::{conformance::transport::*, servers, wait::wait_until};
use std::time::Duration;

#[tokio::test(flavor = "multi_thread")]
async fn concurrent_appends_get_dense_offsets() {
    let Some(fixture) = Fixture::new().await else { return };
    ensure(&fixture.log, &["other"]).await;
    let writers = (0..6).map(async |writer| {
        let log = fixture.open().await;
        for n in 0..20 {
            let mut batch = [TOPIC, "other"].map(|topic| envelope(topic, "k", format!("{writer} {n:02}")));
            batch.rotate_left(writer % 2);
            publish(&log, batch.into()).await;
        }
    });
    let mut member = join(&fixture.log, "g", &[TOPIC]).await;
    let features = Features::default();
    let (_, records) = tokio::join!(futures::future::join_all(writers), take(member.as_mut(), 120, &features));
    assert_eq!(Vec::from_iter(records.iter().map(|record| record.place.offset)), Vec::from_iter(0..120));
    for writer in 0..6 {
        let own: Vec<_> = texts(&records).into_iter().filter(|text| text.starts_with(&format!("{writer} "))).collect();
        assert!(own.len() == 20 && own.is_sorted(), "{own:?}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_expired_member_loses_its_partitions_and_moves_no_offset() {
    let Some(fixture) = Fixture::new().await else { return };
    fixture.publish(0..5).await;
    let mut first = join(&fixture.log, "g", &[TOPIC]).await;
    let stale = take(first.as_mut(), 5, &Features::default()).await;
    // unlike a rebalance, this notifies nobody
    fixture.execute("UPDATE log.assignment SET epoch = epoch + 1").await;
    acknowledge(first.as_mut(), &stale).await;
    assert_eq!(texts(&take(first.as_mut(), 5, &Features::default()).await), texts(&stale));
    assert_eq!(fixture.count("SELECT count(*) FROM log.group_offset").await, 0);

    let watchful = builder(&fixture.url).lease(Duration::from_secs(3)).connect().await.unwrap();
    let mut second = join(&watchful, "g", &[TOPIC]).await;
    let expire = "UPDATE log.heartbeat SET expires_at = '-infinity' WHERE member = (SELECT id FROM log.member ORDER BY joined_at LIMIT 1) \
                  RETURNING member";
    let expired = fixture.count(expire).await;
    let owned = format!("SELECT count(*) FROM log.assignment WHERE owner = {expired}");
    wait_until("its partitions have moved", async || fixture.count(&owned).await, |count| *count == 0).await;
    let features = Features::default();
    // the first joins again, so either may get them
    let again = tokio::select! {
        records = take(second.as_mut(), 1, &features) => records,
        records = take(first.as_mut(), 1, &features) => records,
    };
    assert_eq!(texts(&again), ["0"]);
}

/// What a restore does to the tables, with the connections left open.
const GO_BACK: &str = "DELETE FROM log.batch WHERE first >= 3; DELETE FROM log.group_offset; REINDEX TABLE log.topic";

#[tokio::test(flavor = "multi_thread")]
async fn a_member_reads_the_records_that_replace_lost_ones() {
    let Some(fixture) = Fixture::new().await else { return };
    let mut member = join(&fixture.log, "g", &[TOPIC]).await;
    fixture.publish(0..3).await;
    fixture.publish(3..6).await;
    let lost = take(member.as_mut(), 6, &Features::default()).await;
    fixture.execute(GO_BACK).await;
    // past the offset at which the member was reading
    fixture.publish(10..15).await;
    acknowledge(member.as_mut(), &lost).await;
    assert_eq!(
        texts(&take(member.as_mut(), 8, &Features::default()).await),
        ["0", "1", "2", "10", "11", "12", "13", "14"]
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn a_session_ends_with_the_incarnation_or_a_later_session() {
    let Some(fixture) = Fixture::new().await else { return };
    let cursor = |high| Cursor { high, gaps: [(2, 3)].into_iter().collect() };
    let first = fixture.log.producer(7).await.unwrap();
    assert_eq!(first.checkpoint(), None);
    assert!(first.save(&cursor(5)).await.unwrap());
    let second = fixture.log.producer(7).await.unwrap();
    assert_eq!(second.checkpoint(), Some(&cursor(5)));
    assert!(!first.save(&cursor(4)).await.unwrap(), "a former leader");

    let (mut used, mut unused) = (second.publisher(), second.publisher());
    let one = || vec![envelope(TOPIC, "k", "")];
    assert_eq!(reports(used.as_mut(), one()).await, [Report::Stored]);
    fixture.execute(GO_BACK).await;
    for publisher in [&mut used, &mut unused] {
        assert!(matches!(reports(publisher.as_mut(), one()).await[..], [Report::Unknown(_)]));
    }
    assert!(!second.save(&cursor(9)).await.unwrap());
    assert_eq!(fixture.log.producer(7).await.unwrap().checkpoint(), Some(&cursor(5)));
}

#[tokio::test(flavor = "multi_thread")]
async fn no_record_overtakes_a_failed_append() {
    let Some(fixture) = Fixture::new().await else { return };
    let mut publisher = fixture.log.publisher().await.unwrap();
    for closed in [true, false] {
        fixture.log.set_closed(closed).await.unwrap();
        let reported = reports(publisher.as_mut(), vec![envelope(TOPIC, "k", "")]).await;
        assert!(matches!(&reported[..], [Report::Unknown(why)] if why.contains("closed")), "{reported:?}");
    }
    assert_eq!(fixture.count("SELECT count(*) FROM log.record").await, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_member_continues_after_a_restart_of_the_server() {
    let Some(mut server) = servers::Postgres::start_or_skip() else { return };
    let fixture = Fixture::at(server.url("postgres")).await;
    let mut member = join(&fixture.log, "g", &[TOPIC]).await;
    fixture.publish(0..3).await;
    fixture.drain("g", member.as_mut(), 3).await;
    server.restart(false).unwrap();
    publish(&fixture.open().await, vec![envelope(TOPIC, "k", "after")]).await;
    assert_eq!(texts(&take(member.as_mut(), 1, &Features::default()).await), ["after"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn corrupt_and_missing_batches_stop_no_partition() {
    let Some(fixture) = Fixture::new().await else { return };
    for n in 0..3 {
        fixture.publish(n..n + 1).await;
    }
    fixture.execute("DELETE FROM log.batch WHERE first = 0; UPDATE log.batch SET headers = '{}' WHERE first = 1").await;
    let records = take(join(&fixture.log, "g", &[TOPIC]).await.as_mut(), 2, &Features::default()).await;
    assert_eq!((records[0].place.offset, &*records[0].record.headers[0].0), (1, malote_core::wire::DAMAGED));
    assert_eq!(texts(&records[1..]), ["2"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_join_that_fails_halfway_leaves_no_second_member() {
    let Some(fixture) = Fixture::new().await else { return };
    let mut member = join(&fixture.log, "g", &[TOPIC]).await;
    let fail_once = "CREATE SEQUENCE calls MINVALUE 0;
        CREATE FUNCTION fail_once() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN PERFORM 1 / nextval('public.calls'); RETURN NULL; END$$;
        CREATE TRIGGER fail_once BEFORE UPDATE ON log.assignment EXECUTE FUNCTION fail_once()";
    fixture.execute(fail_once).await;
    fixture.execute("REINDEX TABLE log.topic").await;
    publish(&fixture.log, (0..40).map(|n| envelope(TOPIC, &n.to_string(), "")).collect()).await;
    take(member.as_mut(), 1, &Features::default()).await;
    assert_eq!(fixture.count("SELECT count(*) FROM log.member").await, 1);
}
