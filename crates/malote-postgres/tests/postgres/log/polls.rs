//! A poll reads only the partitions that have changed, and misses none.

use super::{Fixture, TOPIC, builder};
use malote_testkit::{conformance::transport::*, servers, wait::wait_until};

/// Appends to the first partition without a notification.
const APPEND: &str =
    "SELECT malote_log.append(malote_log.incarnation(), '{1}', '{1}', '{1}', '{1}', '{k}', '{\"\"}', '{p}')";

const REQUEST_POLL: &str = "SELECT pg_notify(uid::text, '') FROM log.topic WHERE id = 1";

/// The median number of buffers that a poll reads, while one of a member's topics has new records.
async fn buffers_per_poll(server: &servers::Postgres, topics: usize) -> i64 {
    let fixture = Fixture::at(server.create_database(&format!("topics_{topics}")).unwrap()).await;
    fixture.execute("CREATE EXTENSION pg_stat_statements").await;
    let others = Vec::from_iter((1..topics).map(|n| format!("topic{n}")));
    let names = Vec::from_iter(others.iter().map(String::as_str).chain([TOPIC]));
    let (mut member, mut rounds) = (join(&fixture.log, "g", &names).await, Vec::new());
    let compiled = "SELECT count(*) FROM pg_stat_statements WHERE jit_functions > 0";
    assert_eq!(fixture.count(compiled).await, 0, "a statement on tables without statistics was compiled");
    fixture.execute("ANALYZE").await;
    for _ in 0..9 {
        fixture.execute("SELECT pg_stat_statements_reset()").await;
        sqlx::query(APPEND).execute(&fixture.admin).await.unwrap();
        fixture.execute(REQUEST_POLL).await;
        fixture.drain("g", member.as_mut(), 1).await;
        let buffers = "SELECT (sum(shared_blks_hit + shared_blks_read) / sum(calls))::int8 FROM pg_stat_statements WHERE query ~ '[.]poll'";
        rounds.push(fixture.count(buffers).await);
    }
    member.close().await;
    rounds.sort_unstable();
    rounds[rounds.len() / 2]
}

#[tokio::test(flavor = "multi_thread")]
async fn topics_without_new_records_add_nothing_to_a_poll() {
    let server = servers::Postgres::builder().setting("shared_preload_libraries", "pg_stat_statements");
    let Some(server) = server.start_or_skip() else { return };
    let (few, many) = (buffers_per_poll(&server, 2).await, buffers_per_poll(&server, 200).await);
    // the indexes have one more level
    assert!(many <= few + 10, "{many} buffers with 200 topics, {few} with 2");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_poll_finds_an_append_that_commits_after_a_later_one() {
    let Some(fixture) = Fixture::new().await else { return };
    let polling = builder(&format!("{}?pooler=transaction", fixture.url)).connect().await.unwrap();
    let mut member = join(&polling, "g", &[TOPIC, "other"]).await;
    let mut late = fixture.admin.begin().await.unwrap();
    sqlx::query(APPEND).execute(&mut *late).await.unwrap();
    publish(&fixture.log, numbers("other", 0..1)).await;
    take(member.as_mut(), 1, &Features::default()).await;
    late.commit().await.unwrap();
    assert_eq!(take(member.as_mut(), 1, &Features::default()).await[0].place.topic, TOPIC);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_poll_finds_an_append_whose_change_was_compacted() {
    let Some(fixture) = Fixture::new().await else { return };
    let mut member = join(&fixture.log, "g", &[TOPIC, "other"]).await;
    publish(&fixture.log, numbers("other", 0..1)).await;
    take(member.as_mut(), 1, &Features::default()).await;
    sqlx::query(APPEND).execute(&fixture.admin).await.unwrap();
    fixture
        .execute("INSERT INTO log.change SELECT (1e15 + n)::text::xid8, '{2}' FROM generate_series(1, 10000) n")
        .await;
    let compact = async || {
        fixture.log.retain().await.unwrap();
        fixture.count("SELECT count(partitions) FROM log.change").await
    };
    wait_until("the changes are deleted", compact, |rows| *rows == 0).await;
    fixture.execute(REQUEST_POLL).await;
    assert_eq!(take(member.as_mut(), 1, &Features::default()).await[0].place.topic, TOPIC);
}
