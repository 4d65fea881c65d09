//! The documented grants of an application behind a sidecar.

use crate::{
    backup::blocks,
    common::{LEASE, changed, execute, open, scalar, sealer},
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
