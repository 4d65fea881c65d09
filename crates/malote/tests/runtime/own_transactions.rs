//! Publishing, scheduling and starting sagas in a transaction on the application's own pool.

use crate::common::*;
use malote::{
    Causation, Envelope, Outbox, Outcome, Received, Service, TraceContext, Transaction, When,
    postgres::{Builder, Grants, Postgres},
    saga::{Answer, Never, Saga, Sagas, Status, step},
    sqlite::Sqlite,
    with,
};
use malote_testkit::servers;
use serde::{Deserialize, Serialize};
use sqlx::{AssertSqlSafe, PgPool, SqlitePool, postgres::PgPoolOptions};
use std::time::Duration;
use uuid::Uuid;

pub const TRACE: &str = "0af7651916cd43dd8448eb211c80319c";

/// A store, and the application's pool on the same database.
struct App<S, P>(S, P);

impl Fixture for App<Sqlite, SqlitePool> {
    async fn create() -> Option<Self> {
        let (store, path) = Sqlite::shared("own").await?;
        Some(Self(store, SqlitePool::connect(&path).await.unwrap()))
    }
}

impl Fixture for App<Postgres, PgPool> {
    async fn create() -> Option<Self> {
        let pool = PgPool::connect(&Postgres::shared("own").await?.1).await.unwrap();
        Some(Self(Postgres::from_pool(pool.clone()).await.unwrap(), pool))
    }
}

/// Runs as a new role with these grants.
async fn pool_with_grants(owner: &PgPool, grants: Grants) -> PgPool {
    let role = servers::unique("role");
    let script = format!("CREATE ROLE {role}; {}", grants.sql(&role, None).unwrap());
    sqlx::raw_sql(AssertSqlSafe(script)).execute(owner).await.unwrap();
    let pool = PgPoolOptions::new().after_connect(move |connection, _| {
        let set = sqlx::query(AssertSqlSafe(format!("SET ROLE {role}")));
        Box::pin(async move { set.execute(connection).await.map(drop) })
    });
    pool.connect_with((*owner.connect_options()).clone()).await.unwrap()
}

pub async fn receive<T: Transaction>(ping: Received<Ping>, _: &mut T, log: &Log<Envelope>) -> Outcome {
    log.add(ping.envelope);
    Ok(())
}

/// Runs a service that relays and receives pings.
pub async fn serve_receiver<S: TestStore>(store: &S) -> (Running, Log<Envelope>) {
    let received = Log::default();
    (serve(asker(store, &log().await).on(with(received.clone(), receive::<S::Tx>))).await, received)
}

/// Waits for `count` events, and returns the ids of all.
async fn ids(received: &Log<Envelope>, count: usize) -> Vec<Uuid> {
    received.until(|all| all.len() >= count).await.iter().map(|event| event.id).collect()
}

#[derive(Serialize, Deserialize)]
struct Reserve(i64);
#[derive(Serialize, Deserialize)]
struct Reserved(i64);
malote::event!(Reserve = "reserve.v1", Reserved = "reserved.v1"; key = |message| message.0);
malote::command!(Reserve => Reserved | Never);

async fn reserve<T: Transaction>(Reserve(n): Reserve, _: &mut T, log: &Log<i64>) -> Outcome<Answer<Reserve>> {
    log.add(n);
    Ok(Ok(Reserved(n)))
}

/// `publish_in` and its siblings are inherent methods of each store's outbox, so these tests cannot be generic.
macro_rules! scenarios {
    ($module:ident: $S:ty, $P:ty, $begin:literal) => {
        mod $module {
            use super::*;

            tests_in!(on_own_pool:
                an_event_commits_and_rolls_back = super::an_event_commits_and_rolls_back,
                scheduling_and_cancelling_commit_and_roll_back = super::scheduling_and_cancelling_commit_and_roll_back,
                a_saga_starts_once_and_ends = super::a_saga_starts_once_and_ends,
                an_event_keeps_its_cause = super::an_event_keeps_its_cause,
                an_event_begins_and_ends_a_flow = super::an_event_begins_and_ends_a_flow,
                malotes_transaction_is_an_executor = super::malotes_transaction_is_an_executor
            );

            async fn an_event_commits_and_rolls_back(App(store, pool): App<$S, $P>) {
                let ((running, received), outbox) = (serve_receiver(&store).await, Outbox::new("asker", store.clone()));
                let mut tx = pool.begin_with($begin).await.unwrap();
                outbox.publish_in(&mut tx, ping("k", 1)).await.unwrap();
                tx.rollback().await.unwrap();

                let mut tx = pool.begin_with($begin).await.unwrap();
                let too_large = outbox.publish_in(&mut tx, ping(&"k".repeat(1_000_000), 2)).await;
                assert_eq!(too_large.unwrap_err().class, malote::Class::Final);
                let id = outbox.publish_in(&mut tx, ping("k", 3)).await.unwrap();
                tx.commit().await.unwrap();

                assert_eq!(ids(&received, 1).await, [id]);
                let event = received.all().remove(0);
                assert_eq!((&*event.source, &*event.key), ("asker", "k"));
                assert_eq!(event.open::<Ping>().unwrap(), ping("k", 3));
                running.stop().await;
            }

            pub async fn scheduling_and_cancelling_commit_and_roll_back(App(store, pool): App<$S, $P>) {
                let outbox = Outbox::new("asker", store.clone());
                let mut tx = pool.begin_with($begin).await.unwrap();
                outbox.schedule_in(&mut tx, ping("k", 0), Duration::ZERO).await.unwrap();
                tx.rollback().await.unwrap();

                let mut tx = pool.begin_with($begin).await.unwrap();
                let cancelled = outbox.schedule_in(&mut tx, ping("k", 1), Duration::ZERO).await.unwrap();
                let due = outbox.schedule_in(&mut tx, ping("k", 2), When::At(Default::default())).await.unwrap();
                let later = outbox.schedule_in(&mut tx, ping("k", 3), HOUR).await.unwrap();
                let never = outbox.schedule_in(&mut tx, ping("k", 4), Duration::MAX).await.unwrap();
                tx.commit().await.unwrap();

                let mut tx = pool.begin_with($begin).await.unwrap();
                assert!(outbox.cancel_in(&mut tx, due).await.unwrap());
                tx.rollback().await.unwrap();
                let mut tx = pool.begin_with($begin).await.unwrap();
                assert!(outbox.cancel_in(&mut tx, cancelled).await.unwrap());
                assert!(!outbox.cancel_in(&mut tx, cancelled).await.unwrap());
                tx.commit().await.unwrap();

                let (running, received) = serve_receiver(&store).await;
                assert_eq!(ids(&received, 1).await, [due]);
                let mut tx = pool.begin_with($begin).await.unwrap();
                for (id, is_waiting) in [(due, false), (later, true), (never, true)] {
                    assert_eq!(outbox.cancel_in(&mut tx, id).await.unwrap(), is_waiting);
                }
                // the running timer finds it, too
                let soon = outbox.schedule_in(&mut tx, ping("k", 5), Duration::from_millis(1)).await.unwrap();
                tx.commit().await.unwrap();
                assert_eq!(ids(&received, 2).await, [due, soon]);
                running.stop().await;
            }

            pub async fn a_saga_starts_once_and_ends(App(store, pool): App<$S, $P>) {
                let saga = Saga::named("buy", 1).step(step("reserve", |n: &i64| Reserve(*n)).pivot());
                let (sagas, reserved) = (Sagas::new("shop", store.clone()).define(saga), Log::default());
                let shop = Service::new("shop", store, log().await).sagas(sagas.clone());
                let reserve = reserve::<<$S as malote::Store>::Tx>;
                let (running, id) = (serve(shop.command(with(reserved.clone(), reserve))).await, Uuid::now_v7());

                let mut tx = pool.begin_with($begin).await.unwrap();
                assert!(sagas.start_in(&mut tx, "buy", id, &1).await.unwrap());
                assert!(sagas.start_in(&mut tx, "sell", id, &1).await.is_err());
                tx.rollback().await.unwrap();
                assert!(sagas.find(id).await.unwrap().is_none());

                let mut tx = pool.begin_with($begin).await.unwrap();
                assert!(sagas.start_in(&mut tx, "buy", id, &2).await.unwrap());
                assert!(!sagas.start_in(&mut tx, "buy", id, &3).await.unwrap());
                tx.commit().await.unwrap();
                let status = async || sagas.find(id).await.unwrap().unwrap().status;
                assert_eq!(wait_until("the saga ends", status, |status| status.is_final()).await, Status::Completed);

                let mut tx = pool.begin_with($begin).await.unwrap();
                assert!(!sagas.start_in(&mut tx, "buy", id, &4).await.unwrap());
                tx.commit().await.unwrap();
                running.stop().await;
                assert_eq!(reserved.all(), [2]);
            }

            async fn an_event_keeps_its_cause(App(store, pool): App<$S, $P>) {
                let ((running, received), outbox) = (serve_receiver(&store).await, Outbox::new("asker", store.clone()));
                let trace = TraceContext { parent: format!("00-{TRACE}-b7ad6b7169203331-01"), state: None };
                let (correlation_id, causation_id) = (Some("request 7".to_owned()), Some(Uuid::now_v7()));
                let caused = outbox.with_cause(Causation { correlation_id, causation_id, trace: Some(trace) });
                let mut tx = pool.begin_with($begin).await.unwrap();
                let first = outbox.publish_in(&mut tx, ping("k", 1)).await.unwrap();
                caused.publish_in(&mut tx, ping("k", 2)).await.unwrap();
                caused.schedule_in(&mut tx, ping("k", 3), Duration::ZERO).await.unwrap();
                tx.commit().await.unwrap();

                let events = received.until(|all| all.len() == 3).await;
                assert_eq!(events[0].correlation_id, Some(first.to_string()));
                for event in &events[1..] {
                    assert_eq!(event.correlation_id.as_deref(), Some("request 7"));
                    assert_eq!(event.causation_id, causation_id);
                    assert!(event.trace.as_ref().unwrap().parent.contains(TRACE), "{:?}", event.trace);
                }
                running.stop().await;
            }

            pub async fn an_event_begins_and_ends_a_flow(App(store, pool): App<$S, $P>) {
                let service = asker(&store, &log().await).emits::<Pong>().must_lead_to::<Ping, Pong>(Duration::ZERO);
                let outbox = service.outbox();
                let running = serve(service).await;
                let mut tx = pool.begin_with($begin).await.unwrap();
                outbox.publish_in(&mut tx, ping("rolled back", 0)).await.unwrap();
                tx.rollback().await.unwrap();
                let mut tx = pool.begin_with($begin).await.unwrap();
                outbox.publish_in(&mut tx, ping("answered", 1)).await.unwrap();
                outbox.publish_in(&mut tx, ping("open", 2)).await.unwrap();
                outbox.publish_in(&mut tx, Pong { key: "answered".into(), n: 1 }).await.unwrap();
                tx.commit().await.unwrap();
                assert_eq!(stuck_keys(&store).await, ["open"]);
                running.stop().await;
            }

            async fn malotes_transaction_is_an_executor(App(store, pool): App<$S, $P>) {
                async fn write(ping: Ping, tx: &mut <$S as malote::Store>::Tx) -> Outcome {
                    sqlx::query("INSERT INTO seen VALUES ($1)").bind(ping.n).execute(&mut *tx).await?;
                    let rows: i64 = sqlx::query_scalar("SELECT count(*) FROM seen").fetch_one(&mut *tx).await?;
                    if rows == 1 { Ok(()) } else { Err(malote::Failure::reject("one is enough")) }
                }
                store.execute("CREATE TABLE seen (n bigint)").await;
                malote_test::handler::handle(&store, write, ping("k", 1)).await.unwrap();
                assert!(malote_test::handler::handle(&store, write, ping("k", 2)).await.is_err());
                let seen: Vec<i64> = sqlx::query_scalar("SELECT n FROM seen").fetch_all(&pool).await.unwrap();
                assert_eq!(seen, [1]);
            }
        }
    };
}

scenarios!(on_sqlite: Sqlite, SqlitePool, "BEGIN IMMEDIATE");
scenarios!(on_postgres: Postgres, PgPool, "BEGIN");

pub async fn stuck_keys<S: TestStore>(store: &S) -> Vec<String> {
    store.stuck_flows(10).await.unwrap().into_iter().map(|flow| flow.key).collect()
}

mod grants {
    use super::*;

    on_postgres!(the_services_grants_suffice, the_writers_grants_suffice, another_schema_works);

    async fn the_services_grants_suffice() {
        let app = async || {
            let App(_, owner) = App::<Postgres, PgPool>::create().await?;
            let pool = pool_with_grants(&owner, Grants::SERVICE).await;
            Some(App(Postgres::from_pool(pool.clone()).await.unwrap(), pool))
        };
        run_scenarios(app).await;
    }

    async fn another_schema_works() {
        let app = async || {
            let pool = PgPool::connect(&servers::fresh_database("schema")?).await.unwrap();
            let store = Builder::from_pool(pool.clone()).schema("events").connect().await.unwrap();
            store.migrate().await.unwrap();
            Some(App(store, pool))
        };
        run_scenarios(app).await;
    }

    async fn run_scenarios(create: impl AsyncFn() -> Option<App<Postgres, PgPool>>) -> Option<()> {
        Box::pin(on_postgres::scheduling_and_cancelling_commit_and_roll_back(create().await?)).await;
        Box::pin(on_postgres::a_saga_starts_once_and_ends(create().await?)).await;
        Box::pin(on_postgres::an_event_begins_and_ends_a_flow(create().await?)).await;
        Some(())
    }

    async fn the_writers_grants_suffice(App(store, owner): App<Postgres, PgPool>) {
        let service = asker(&store, &log().await).emits::<Pong>().must_lead_to::<Ping, Pong>(Duration::ZERO);
        let outbox = service.outbox();
        serve(service).await.stop().await;
        let writer = pool_with_grants(&owner, Grants::PUBLISHER).await;
        assert!(sqlx::query("SELECT FROM malote.outbox").execute(&writer).await.is_err());

        let mut tx = writer.begin().await.unwrap();
        outbox.publish_in(&mut tx, ping("rust", 1)).await.unwrap();
        sqlx::query("SELECT malote.publish('ping.v1', '{}', 'sql')").execute(&mut *tx).await.unwrap();
        let id = outbox.schedule_in(&mut tx, ping("k", 2), HOUR).await.unwrap();
        assert!(outbox.cancel_in(&mut tx, id).await.unwrap());
        tx.commit().await.unwrap();
        let mut keys = stuck_keys(&store).await;
        keys.sort();
        assert_eq!(keys, ["rust", "sql"]);
    }
}
