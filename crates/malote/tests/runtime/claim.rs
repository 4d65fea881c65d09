//! The relay of an adopted outbox table, which claims rows and marks them as published.

use crate::common::*;
use malote::{
    AdoptedRelay, Service, Transport,
    postgres::{Adopted, Layout, Postgres},
    retry::Backoff,
    with,
};
use malote_testkit::faults::{Fate, Faulty};
use std::{
    collections::HashSet,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};

on_postgres!(
    refused_rows_hold_up_nobody,
    three_replicas_share_the_rows_of_an_adopted_table,
    a_row_without_a_report_of_its_own_is_not_marked,
);

const UNPUBLISHED: &str = "SELECT count(*) FROM outbox WHERE published_at IS NULL";

/// A typical outbox table.
async fn create_table(db: &Postgres) {
    let columns = "id uuid PRIMARY KEY, aggregate_type text NOT NULL, aggregate_id uuid NOT NULL,
        event_type text NOT NULL, payload jsonb NOT NULL, created_at timestamptz NOT NULL DEFAULT now(),
        published_at timestamptz";
    db.execute(&format!("CREATE TABLE outbox ({columns})")).await;
    db.execute("CREATE INDEX idx_outbox_unpublished ON outbox (created_at) WHERE published_at IS NULL").await;
}

/// Pings `from` to `to` of one key, written `age` ago.
async fn insert(db: &Postgres, key: &str, from: i64, to: i64, age: &str) {
    let insert = format!(
        "INSERT INTO outbox (id, aggregate_type, aggregate_id, event_type, payload, created_at)
         SELECT gen_random_uuid(), 'ping', gen_random_uuid(), 'ping.v1', jsonb_build_object('key', '{key}', 'n', n),
                now() - interval '{age}' FROM generate_series({from}, {to}) AS n"
    );
    db.execute(&insert).await;
}

async fn publish_all(db: Postgres, replicas: usize, decide: impl Fn() -> Fate + Send + Sync + 'static) {
    create_table(&db).await;
    let (transport, heard) = (Arc::new(Faulty::new(log().await, move |_| decide())), Log::default());
    let listener = Service::new("listener", Postgres::fresh("listener").await.unwrap(), transport.clone());
    let running = serve(listener.on(with(heard.clone(), note::<malote::postgres::Tx>))).await;
    let mut relays = Vec::new();
    for _ in 0..replicas {
        let source = Adopted::open(&db, Layout::published_at("outbox")).await.unwrap();
        let relay = AdoptedRelay::new(source, transport.clone()).batch(20).idle_poll(Duration::from_millis(50));
        relays.push(Running::task(|stopped| relay.run_until(stopped)));
    }
    insert(&db, "k", 1, 300, "0").await;
    let heard = heard.until(|all: &[Ping]| all.len() >= 300).await;
    db.until_count(UNPUBLISHED, 0).await;
    stop_all(relays).await;
    running.stop().await;
    assert_eq!(heard.iter().map(|p| p.n).collect::<HashSet<_>>().len(), 300);
}

/// The oldest rows are refused, more of them than a batch holds; the others arrive all the same, and
/// in the end the refused ones are left alone.
async fn refused_rows_hold_up_nobody(db: Postgres) {
    create_table(&db).await;
    let (refusals, sent) = (Log::default(), Log::default());
    let (noted, passed) = (refusals.clone(), sent.clone());
    let transport = Faulty::new(log().await, move |envelope| {
        let ping: Ping = serde_json::from_slice(&envelope.payload).unwrap();
        if ping.key == "bad" {
            noted.add(ping.n);
            return Fate::Refuse("not today".into());
        }
        passed.add(ping.n);
        Fate::Pass
    });
    transport.ensure(&["ping.v1".to_owned()]).await.unwrap();
    insert(&db, "bad", 1, 25, "1 hour").await;
    insert(&db, "good", 100, 199, "0").await;
    let transport = Arc::new(transport);
    let start = async |wait: Duration| {
        let source = Adopted::open(&db, Layout::published_at("outbox")).await.unwrap();
        let relay = AdoptedRelay::new(source, transport.clone()).batch(20).idle_poll(Duration::from_millis(50));
        Running::task(|stopped| relay.refused(Backoff { first: wait, most: wait }, 3).run_until(stopped))
    };
    let relay = start(HOUR).await;
    db.until_count(UNPUBLISHED, 25).await;
    relay.stop().await;
    assert_eq!((sent.all().len(), refusals.all().len()), (100, 25), "refused rows wait, and the others pass them");
    // a new relay counts from the start
    let relay = start(Duration::from_millis(1)).await;
    refusals.until(|all: &[i64]| all.len() >= 100).await;
    // were they claimed still, they would be in the batch of these, for they are older
    insert(&db, "good", 200, 219, "0").await;
    sent.until(|all: &[i64]| all.len() == 120).await;
    relay.stop().await;
    let mut refused = refusals.all().split_off(25);
    refused.sort_unstable();
    assert_eq!(refused, (1..=25).flat_map(|n| [n; 3]).collect::<Vec<i64>>(), "each three times");
    assert_eq!(db.count(UNPUBLISHED).await, 25);
}

async fn three_replicas_share_the_rows_of_an_adopted_table(db: Postgres) {
    publish_all(db, 3, || Fate::Pass).await;
}

async fn a_row_without_a_report_of_its_own_is_not_marked(db: Postgres) {
    let count = AtomicUsize::new(0);
    publish_all(db, 1, move || match count.fetch_add(1, Ordering::Relaxed) % 17 {
        5 => Fate::LoseAnswer,
        11 => Fate::Vanish,
        _ => Fate::Pass,
    })
    .await;
}
