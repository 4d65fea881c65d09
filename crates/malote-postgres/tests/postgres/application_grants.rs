//! The documented grants of an application behind a sidecar.

use crate::{
    backup::blocks,
    common::{LEASE, changed, execute, open, scalar, sealer},
    session::{BEGIN_REQUEST, FINISH_HANDLER, FINISH_REQUEST, Session, begin_batch, begin_handler, token},
};
use malote_core::{
    Admission, Causation, Lane, Message,
    saga::{Address, Direction, LegId, OperationId},
};
use malote_postgres::tokens::{self, Attempt};
use malote_testkit::servers;
use sqlx::{AssertSqlSafe, Executor};

#[tokio::test]
async fn an_application_admits_publishes_and_replies_with_the_documented_grants() {
    let Some(store) = open().await else { return };
    let [for_events, for_commands] = blocks(include_str!("../../../../docs/other-languages.md"), "Grants");
    let role = servers::unique("role");
    execute(&store, &format!("CREATE ROLE {role}; {}", for_events.replace("malote_app", &role))).await;
    // with a dead letter, admit also counts what overtakes it
    execute(&store, "INSERT INTO malote.lane (consumer, topic, key, dead) VALUES ('shop', 't', 'k', 1)").await;
    let (key, lane) = (tokens::key(&store).await.unwrap(), Lane { topic: "t".into(), key: "k".into() });
    let event = sealer().seal(Message::of(&changed("k", 1)).unwrap()).unwrap();
    let handle = async |parked, address: Option<&Address>| {
        let (cause, is_command) = (Causation::default(), address.is_some());
        let attempt = Attempt {
            consumer: "shop",
            request: 1,
            event: &event,
            lane: &lane,
            parked,
            cause,
            is_command,
            address,
            timeout: LEASE,
        };
        let mut tx = store.pool().begin().await.unwrap();
        tx.execute(AssertSqlSafe(format!("SET LOCAL ROLE {role}"))).await.unwrap();
        let admit = sqlx::query_scalar("SELECT malote.admit($1)").bind(key.token(&attempt).unwrap());
        let is_admitted: bool = admit.fetch_one(&mut *tx).await.unwrap();
        if is_admitted {
            tx.execute("SELECT malote.publish('a.v1', '{}'), malote.publish('a.v1', '{}', 'k', due_at => now())")
                .await
                .unwrap();
        }
        if is_admitted && is_command {
            tx.execute("SELECT malote.reply('b.v1', '{}')").await.unwrap();
        }
        tx.commit().await.unwrap();
        is_admitted
    };
    let park = async || {
        execute(&store, "DELETE FROM malote.scheduled").await;
        let at = scalar(&store, "UPDATE malote.inbox SET state = 'parked' RETURNING at").await;
        Some((Admission { event_id: event.id, day: scalar(&store, "SELECT day FROM malote.inbox").await }, at))
    };
    assert!(handle(None, None).await);
    assert!(!handle(None, None).await);
    assert!(handle(park().await, None).await);

    execute(&store, &for_commands.replace("malote_app", &role)).await;
    let operation = OperationId { saga: event.id, leg: LegId::of("reserve"), direction: Direction::Do, attempt: 1 };
    let address = Address { definition: "order".into(), version: 1, operation, undoes: None };
    assert!(!handle(None, Some(&address)).await);
    assert!(handle(park().await, Some(&address)).await);
}

#[tokio::test]
async fn each_further_function_needs_its_documented_grants_and_no_others() {
    let Some(url) = servers::fresh_database("grants") else { return };
    let store = malote_postgres::Postgres::builder(url).connect().await.unwrap();
    execute(&store, "ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC").await;
    store.migrate().await.unwrap();
    // the oldest functions follow the default privileges
    execute(&store, "GRANT EXECUTE ON FUNCTION malote.clock, malote.publish(text, text, text, text, json) TO PUBLIC")
        .await;
    let publishing = include_str!("../../../../docs/publishing-with-sql.md");
    let [for_events, _] = blocks(include_str!("../../../../docs/other-languages.md"), "Grants");
    let [_, for_requests] = blocks(include_str!("../../../../docs/http.md"), "In SQL");
    let ([_, for_cancel], [example, for_tests]) = (blocks(publishing, "Cancel"), blocks(publishing, "Tests"));
    let (mut db, role) = (Session::of(&store).await, servers::unique("role"));
    db.run(&format!("CREATE ROLE {role}; GRANT USAGE ON SCHEMA malote TO {role}")).await;
    let check = "SET CONSTRAINTS ALL IMMEDIATE";
    let with_key = format!("SELECT {};", token(9, false));
    let (handler, batch) = (begin_handler(1, false), begin_batch([2, 3]));
    for (setup, grants, calls) in [
        ("", for_cancel, "SELECT malote.cancel(gen_random_uuid())".to_owned()),
        ("", for_requests, format!("{BEGIN_REQUEST}; {check}; {FINISH_REQUEST}; {BEGIN_REQUEST}")),
        ("", for_requests, format!("{BEGIN_REQUEST}; SELECT malote.finish_request(500, NULL, NULL)")),
        (with_key.as_str(), for_events, with_key.clone()),
        (with_key.as_str(), for_events, format!("{handler}; {check}; {FINISH_HANDLER}")),
        (
            with_key.as_str(),
            for_events,
            format!("{batch}; SELECT malote.publish_for(2, 'b.v1', '1'); {FINISH_HANDLER}"),
        ),
        (for_events, for_tests, "SELECT malote.test_published(gen_random_uuid())".to_owned()),
        (for_events, for_tests, example.to_owned()),
    ] {
        let script = |grants: &str| {
            format!("BEGIN; {setup} {grants} SET LOCAL ROLE {role}; {calls}; ROLLBACK").replace("malote_app", &role)
        };
        db.fails(&script(""), "permission denied for table").await;
        db.run(&script(grants)).await;
    }
}
