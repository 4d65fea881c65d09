//! Each kind of role, in a database that also has the log, and revokes `EXECUTE` from `PUBLIC`.

use crate::{
    common::{Relay, execute, migrated, publish},
    session::{BEGIN_REQUEST, FINISH_HANDLER, FINISH_REQUEST, Session, begin_batch, begin_handler, token},
};
use malote_core::inspect::Inspect;
use malote_postgres::{Grants, Log, Postgres};
use malote_testkit::{
    conformance::transport::{self, Features, ensure, join, numbers, take},
    servers,
};

/// Returns the database's URL, and its owner's store.
pub async fn without_public_execute() -> Option<(String, Postgres)> {
    let url = servers::fresh_database("grants")?;
    let store = Postgres::connect(&url).await.unwrap();
    execute(&store, "ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC").await;
    store.migrate().await.unwrap();
    Some((url, store))
}

pub async fn create_role(owner: &Postgres, grants: Grants) -> String {
    let role = servers::unique("role");
    execute(owner, &format!("CREATE ROLE {role}; {}", grants.sql(&role, None).unwrap())).await;
    role
}

const PUBLISH: &str = "SELECT malote.publish('a.v1', '{}'), malote.publish('a.v1', '{}'::json),
    malote.publish('a.v1', '{}'::jsonb), malote.publish('a.v1', '{}', 'k', id => 'e1'),
    malote.cancel(malote.publish('a.v1', '{}', 'k', due_at => now()))";
const FAST_PATH: &str = "
    SELECT malote.begin_event(malote.test_token('shop', id, 'a.v1', 'k'), 'shop', 'a.v1', 60000, 1, id, current_date, 'test', 'k')
      FROM gen_random_uuid() AS id;
    SELECT malote.finish_with_event('b.v1', 'b.v1', gen_random_uuid(), 'k', '{}', '{}')";
const DEAD_LETTER: &str = "INSERT INTO malote.dead (by, what, topic, reason, attempts, header_names, header_values)
    VALUES ('relay shop', 'x', 't', 'why', 1, '{}', '{}')";

#[tokio::test]
async fn restricted_roles_can_make_their_calls_and_cannot_read_more() {
    let Some((_, owner)) = without_public_execute().await else { return };
    let mut db = Session::of(&owner).await;
    db.run(&format!("SELECT {}", token(9, false))).await;
    let command = format!("{}; SELECT malote.reply('b.v1', '1'); {FINISH_HANDLER}", begin_handler(1, true));
    let batch = format!("{}; SELECT malote.publish_for(2, 'b.v1', '1'); {FINISH_HANDLER}", begin_batch([2, 3]));
    let request = format!("{BEGIN_REQUEST}; {FINISH_REQUEST}");
    let cases: [(Grants, &[&str], &[&str]); 5] = [
        (Grants::PUBLISHER, &[PUBLISH], &["outbox", "scheduled", "token_key"]),
        (
            Grants::APPLICATION,
            &[PUBLISH, FAST_PATH, &command, &batch, &request],
            &["outbox", "parked", "dead", "audit"],
        ),
        (Grants::TESTS, &["SELECT malote.test_published(gen_random_uuid())"], &["dead", "audit"]),
        (Grants::TABLE_RELAY, &[DEAD_LETTER], &["outbox", "token_key"]),
        (Grants::VIEWER, &["TABLE malote.saga_document"], &["token_key", "idempotency"]),
    ];
    for (grants, calls, hidden) in cases {
        let begin = format!("BEGIN; SET LOCAL ROLE {}", create_role(&owner, grants).await);
        for call in calls {
            db.run(&format!("{begin}; {call}; COMMIT")).await;
        }
        for table in hidden.iter().chain(&["store_identity"]) {
            db.fails(&format!("{begin}; TABLE malote.{table}"), "permission denied for table").await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_service_uses_the_store_and_the_log_and_a_viewer_sees_both() {
    let Some((url, owner)) = without_public_execute().await else { return };
    Log::builder(&url).connect().await.unwrap().migrate().await.unwrap();
    let url_for = async |grants: Grants| format!("{url}?options=-crole%3D{}", create_role(&owner, grants).await);

    let store = migrated(Postgres::builder(url_for(Grants::SERVICE).await)).await;
    publish(&store, "a", 1).await;
    assert_eq!(Relay::start(&store).await.step().await, 1);
    Inspect::status(&Postgres::connect(&url_for(Grants::VIEWER).await).await.unwrap()).await.unwrap();

    let log = Log::builder(url_for(Grants::LOG).await).connect().await.unwrap();
    assert_eq!(log.migrate().await.unwrap(), 0);
    ensure(&log, &["t"]).await;
    transport::publish(&log, numbers("t", 0..1)).await;
    take(join(&log, "g", &["t"]).await.as_mut(), 1, &Features::default()).await;
    Log::builder(url_for(Grants::LOG_VIEWER).await).connect().await.unwrap().status().await.unwrap();
}
