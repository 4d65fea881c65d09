//! A shortage of connections costs no lease and no attempt.

use crate::common::*;
use malote::{
    Envelope, IdempotencyKey, Outcome, Service,
    postgres::{Postgres, Tx},
    retry::Policy,
    saga::{Answer, Never},
    with,
};
use malote_core::{
    Store,
    saga::{Address, Direction, LegId, OperationId},
};
use malote_testkit::{conformance::store::sealer, servers};
use sqlx::{PgPool, postgres::PgPoolOptions};
use std::time::Duration;

#[tokio::test(flavor = "multi_thread")]
async fn a_dead_letter_that_waits_for_a_connection_costs_no_lease() {
    const UNREADABLE: &str = "INSERT INTO malote.outbox (type, headers, payload) VALUES ('ping.v1', '[]', '{}')";
    const EPOCH: &str = "SELECT epoch FROM malote.relay WHERE name = 'asker'";
    let (Some(url), log) = (servers::fresh_database("budget"), log().await) else { return };
    let admin = Postgres::connect(&url).await.unwrap();
    admin.migrate().await.unwrap();
    let store = Postgres::builder(&url).connection_budget(5).acquire_timeout(Duration::from_secs(3));
    let store = store.connect().await.unwrap();
    let running = serve(Service::new("asker", store.clone(), log.clone()).emits::<Pong>()).await;
    let slow_handler = store.begin_bounded(sealer(), HOUR).await.unwrap();
    admin.until_count(&format!("SELECT count(*) FROM ({EPOCH}) lease"), 1).await;
    let epoch = admin.count(EPOCH).await;

    admin.execute(UNREADABLE).await;
    admin.execute(r#"SELECT malote.publish('pong.v1', '{"key": "k", "n": 1}', 'k')"#).await;
    read_pongs(&log, 1).await;
    // the relay has read both rows, so its own wait ends before these
    for _ in 0..2 {
        assert!(store.begin_bounded(sealer(), HOUR).await.is_err());
    }
    drop(slow_handler);
    admin.until_count("SELECT count(*) FROM malote.dead", 1).await;
    assert_eq!(admin.count(EPOCH).await, epoch);
    running.stop().await;
}

/// Waits until a message has failed, and returns the attempts that were counted.
async fn attempts_after_a_failure(store: &Postgres) -> i64 {
    store.until_count("SELECT count(*) FROM malote.parked WHERE error IS NOT NULL", 1).await;
    store.count("SELECT attempts::int8 FROM malote.parked").await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_pool_timeout_in_a_handler_uses_no_attempt() {
    async fn query(_: Ping, _: &mut Tx, pool: &PgPool) -> Outcome {
        pool.acquire().await?;
        Ok(())
    }
    let (Some(store), log) = (Postgres::fresh("worker").await, log().await) else { return };
    // sqlx retries until its timeout when the server refuses a connection for a limit
    let role = servers::unique("refused");
    store.execute(&format!("CREATE ROLE {role} LOGIN CONNECTION LIMIT 0")).await;
    let options = (*store.pool().connect_options()).clone().username(&role);
    let pool = PgPoolOptions::new().acquire_timeout(Duration::from_millis(50)).connect_lazy_with(options);
    deliver(&log, [ping("k", 1)]).await;
    let running = serve(Service::new("worker", store.clone(), log).on(with(pool, query))).await;
    assert_eq!(attempts_after_a_failure(&store).await, 0);
    running.stop().await;
}

#[derive(serde::Serialize, serde::Deserialize)]
struct Charge {
    key: String,
}
malote::event!(Charge = "ping.v1"; key = |charge| charge.key);
malote::command!(Charge => Pong | Never);

#[tokio::test(flavor = "multi_thread")]
async fn a_command_that_times_out_before_its_call_uses_no_attempt() {
    async fn charge(command: Charge, _: IdempotencyKey) -> Outcome<String> {
        Ok(command.key)
    }
    async fn charged(key: String, _: &mut Tx) -> Outcome<Answer<Charge>> {
        Ok(Ok(Pong { key, n: 0 }))
    }
    let (Some(store), log) = (Postgres::fresh("worker").await, log().await) else { return };
    let service = Service::new("worker", store.clone(), log.clone()).command_effect(charge, charged);
    let running = serve(service.retry(Policy::default().deadline(Duration::from_secs(2)))).await;
    let event = sealed(&ping("k", 0));
    let operation = OperationId { saga: event.id, leg: LegId::of("charge"), direction: Direction::Do, attempt: 1 };
    let mut blocker = store.begin_bounded(sealer(), HOUR).await.unwrap();
    malote_core::saga::SagaStore::recall(&store, &mut blocker, "worker", &operation).await.unwrap();
    let headers = Address { definition: "order".into(), version: 1, operation, undoes: None }.headers();
    deliver_envelopes(&log, [Envelope { headers, ..event }]).await;
    assert_eq!(attempts_after_a_failure(&store).await, 0);
    blocker.rollback().await.unwrap();
    store.until_count("SELECT count(*) FROM malote.outbox", 1).await;
    running.stop().await;
}
