//! A look takes no longer the worse things stand.

use crate::common::{execute, open};
use malote_core::inspect::{Inspect, Status};

/// As a replica, for which no foreign key is checked: that would take most of the time.
const FILL: &str = "SET LOCAL session_replication_role = replica;
    INSERT INTO malote.lane (consumer, topic, key, held) SELECT 'ledger', 't', n::text, true FROM generate_series(1, 3) n;
    INSERT INTO malote.parked (consumer, topic, key, what, header_names, header_values, parked_at)
    SELECT 'ledger', 't', (n % 3 + 1)::text, n::text, '{}', '{}', malote.clock() - n * interval '1 second' FROM generate_series(1, 100500) n;
    INSERT INTO malote.dead (by, what, topic, reason, attempts, header_names, header_values)
    SELECT b.by, n::text, 't', '', 1, '{}', '{}' FROM (VALUES ('consumer ledger'), ('relay ledger')) b (by), generate_series(1, 100500) n;
    INSERT INTO malote.scheduled (id, due_at, type, topic, key, headers, payload)
    SELECT gen_random_uuid(), 'infinity', 't', 't', 'k', '{}', '' FROM generate_series(1, 100500) n;
    ANALYZE";

#[tokio::test]
async fn what_there_may_be_any_number_of_is_counted_up_to_a_limit() {
    let Some(store) = open().await else { return };
    execute(&store, FILL).await;
    let status = store.status().await.unwrap();
    let more = Status::COUNTED + 1;
    let [ledger] = &*status.consumers else { panic!("{:?}", status.consumers) };
    assert_eq!((ledger.parked_messages, ledger.parked_keys, ledger.held_keys, ledger.dead), (more, 3, 3, more));
    assert_eq!((status.relay_dead, status.scheduled), (more, more));
    assert!(ledger.oldest_parked_seconds.is_some_and(|age| age > 100_499.0), "{ledger:?}");
}

/// For whoever looks with `psql`: what was refused is not published, and waits for nobody.
#[tokio::test]
async fn the_view_of_the_outbox_tells_what_was_refused() {
    let Some(store) = open().await else { return };
    let rows = "SELECT malote.publish('x.v1', '{}') FROM generate_series(1, 3); UPDATE malote.outbox SET refused = true WHERE seq = 1;
                INSERT INTO malote.relay (name, high) VALUES ('ledger', 2)";
    execute(&store, rows).await;
    let statuses = "SELECT published, refused FROM malote.outbox_status ORDER BY seq";
    let statuses: Vec<(bool, bool)> = sqlx::query_as(statuses).fetch_all(store.pool()).await.unwrap();
    assert_eq!(statuses, [(false, true), (true, false), (false, false)]);
}

/// A statement that is compiled each time costs a second of a processor, and there are several a second. A server process
/// that has compiled anything has the compiler loaded.
#[cfg(target_os = "linux")]
#[tokio::test]
async fn neither_a_look_nor_the_relay_has_its_statements_compiled() {
    let Some((_server, store)) = crate::common::open_alone().await else { return };
    let mut relay = crate::common::Relay::start(&store).await;
    relay.drain().await;
    store.status().await.unwrap();
    let pids = "SELECT pid FROM pg_stat_activity WHERE datname = current_database()";
    let pids: Vec<i32> = sqlx::query_scalar(pids).fetch_all(store.pool()).await.unwrap();
    assert!(pids.len() > 1, "the relay has connections of its own");
    // a session may have ended meanwhile
    let loaded: Vec<_> =
        pids.iter().filter_map(|pid| std::fs::read_to_string(format!("/proc/{pid}/maps")).ok()).collect();
    assert!(loaded.len() > 1, "the sessions cannot be inspected");
    assert!(loaded.iter().all(|maps| !maps.contains("llvmjit")), "the server compiled a statement");
}
