//! Stored declarations through deploys and rollbacks, the bounds of the counts, and the topic of an event from SQL.

use crate::common::*;
use malote::{inspect::Inspect, postgres::Postgres};
use malote_core::{
    EventType, Release,
    internal::routing::{Activity, Declaration, Routing, Traffic},
};
use malote_testkit::servers;
use sqlx::{AssertSqlSafe, Executor};
use std::time::Duration;

on_each_store!(
    a_declaration_expires_only_if_another_outlives_it,
    a_running_process_restores_its_declaration,
    a_rollback_to_a_release_without_declarations_hides_the_stored_one,
    counts_add_up_and_their_table_is_bounded,
);

const WEEK: Duration = Duration::from_secs(7 * 24 * 3600);

/// Reads `SERVICE [strict] [TYPE=TOPIC ...]`.
fn declaration(text: &str) -> Declaration {
    let mut declaration = Declaration { strict_mode: text.contains("strict"), ..Declaration::default() };
    declaration.topology.name = text.split(' ').next().unwrap().into();
    let emits = text.split(' ').filter_map(|word| word.split_once('='));
    declaration.topology.emits =
        emits.map(|(name, topic)| EventType { name: name.into(), topic: topic.into() }).collect();
    declaration
}

async fn save(store: &impl Inspect, declaration: &Declaration, is_start: bool) {
    store.internal().unwrap().save_declaration(declaration, is_start).await.unwrap();
}

async fn routing(store: &impl Inspect) -> Routing {
    store.internal().unwrap().routing().await.unwrap()
}

async fn declared(store: &impl Inspect) -> Vec<Declaration> {
    routing(store).await.declared().cloned().collect()
}

async fn a_declaration_expires_only_if_another_outlives_it<S: TestStore>(store: S) {
    let [neighbour, old, new] = ["mail", "shop a=t", "shop b=t"].map(declaration);
    save(&store, &neighbour, true).await;
    save(&store, &old, true).await;
    store.advance_clock(HOUR).await;
    assert!(!routing(&store).await.needs_renewal("shop", old.id()));
    save(&store, &new, true).await;
    assert!(routing(&store).await.needs_renewal("shop", old.id()));
    save(&store, &old, false).await;

    // an outage, after which the new release is rolled back
    store.advance_clock(HOUR).await;
    save(&store, &old, false).await;
    assert_eq!(declared(&store).await, [neighbour.clone(), new, old.clone()]);
    store.advance_clock(Declaration::RENEWAL).await;
    save(&store, &old, false).await;
    assert_eq!(declared(&store).await, [neighbour, old]);
    store.advance_clock(WEEK + HOUR).await;
    assert_eq!(declared(&store).await, []);
}

async fn a_running_process_restores_its_declaration<S: TestStore>(store: S) {
    save(&store, &declaration("asker a=t"), true).await;
    store.advance_clock(HOUR).await;
    let running = serve(asker(&store, &log().await).without_relay().strict_mode()).await;
    let own = declared(&store).await.remove(0);
    assert!(own.strict_mode && own.topology.emits == [EventType::of::<Ping>()], "{own:?}");
    store.advance_clock(2 * WEEK).await;
    wait_until("only its own is left", async || declared(&store).await, |all| all.iter().eq([&own])).await;
    running.stop().await;
}

async fn a_rollback_to_a_release_without_declarations_hides_the_stored_one<S: TestStore>(store: S) {
    let (old, new) = (["a".to_owned()], ["b".to_owned()]);
    save(&store, &Declaration { release: Release::id(&new), ..declaration("shop") }, true).await;
    store.advance_clock(HOUR).await;
    store.note_release("shop", &new).await.unwrap();
    store.note_release("shop", &old).await.unwrap();
    assert_eq!(declared(&store).await.len(), 1);
    store.advance_clock(HOUR).await;
    store.note_release("shop", &old).await.unwrap();
    assert_eq!(declared(&store).await, []);
}

async fn counts_add_up_and_their_table_is_bounded<S: TestStore>(store: S) {
    let add = async |activity, types: Vec<usize>| {
        let row = |n| Traffic {
            service: "shop".into(),
            activity,
            event: EventType { name: format!("{n:04}\0'é"), topic: "t".into() },
            events: 2,
            is_undeclared: false,
            first: 2 * HOUR,
            last: HOUR,
        };
        store.internal().unwrap().save_traffic("shop", &Vec::from_iter(types.into_iter().map(row))).await.unwrap();
        routing(&store).await.traffic
    };
    add(Activity::Skipped, (0..Traffic::MAX_ROWS).collect()).await;
    let rows = add(Activity::Skipped, vec![0, Traffic::MAX_ROWS]).await;
    assert_eq!((rows.len(), rows[0].events, rows[1].events), (Traffic::MAX_ROWS, 4, 2));
    assert!(HOUR <= rows[0].last && rows[0].last < rows[0].first, "{:?}", rows[0]);
    add(Activity::Received, vec![0]).await;
    store.advance_clock(WEEK).await;
    let rows = add(Activity::Published, vec![0]).await;
    assert_eq!(Vec::from_iter(rows.iter().map(|row| row.activity)), [Activity::Published, Activity::Received]);
}

/// Stores these declarations, and returns the topic or the error for the type `a`.
async fn topic(store: &Postgres, role: &str, declarations: &[&str], given: Option<&str>) -> String {
    store.execute("DELETE FROM malote.declaration").await;
    for text in declarations {
        save(store, &declaration(text), true).await;
    }
    let mut tx = store.pool().begin().await.unwrap();
    tx.execute(AssertSqlSafe(format!("SET LOCAL ROLE {role}"))).await.unwrap();
    let topic = sqlx::query_scalar("SELECT malote.declared_topic('a', $1)").bind(given).fetch_one(&mut *tx).await;
    topic.unwrap_or_else(|error| error.as_database_error().unwrap().message().replace("event type \"a\" ", ""))
}

#[tokio::test]
async fn a_role_without_table_privileges_gets_the_declared_topic() {
    let Some(store) = Postgres::fresh("shop").await else { return };
    let role = servers::unique("role");
    store.execute(&format!("CREATE ROLE {role}")).await;
    store.execute(&format!("GRANT USAGE ON SCHEMA malote TO {role}")).await;
    let table: [(&[&str], _, _); 13] = [
        (&[], None, "a"),
        (&["shop a=t"], None, "t"),
        (&["shop a=t"], Some("u"), "u"),
        (&["shop b=t"], None, "a"),
        (&["shop strict"], None, "a"),
        (&["shop strict b=t"], None, "is not declared"),
        (&["shop strict a=t"], Some("u"), "is not declared on topic \"u\""),
        (&["shop strict a=t a=u"], None, "is declared on several topics"),
        (&["shop strict a=t", "shop strict a=u"], None, "u"),
        (&["shop strict a=t", "shop strict a=u"], Some("t"), "t"),
        (&["shop a=t", "mail a=u"], None, "a"),
        (&["shop strict b=t", "mail c=t"], None, "a"),
        (&["shop strict b=t", "mail strict"], None, "a"),
    ];
    for (declarations, given, expected) in table {
        assert_eq!(topic(&store, &role, declarations, given).await, expected, "{declarations:?} {given:?}");
    }
    store.execute("INSERT INTO malote.release (consumer, id, types) VALUES ('earlier', gen_random_uuid(), '{}')").await;
    assert_eq!(topic(&store, &role, &["shop strict b=t"], None).await, "a");
}

#[tokio::test]
async fn an_outbox_from_before_declarations_keeps_its_default_topic_outside_strict_mode() {
    let Some(store) = Postgres::fresh("shop").await else { return };
    store.execute("SELECT malote.publish('a', '{}')").await;
    store.execute("DROP FUNCTION malote.declared_topic, malote.is_strict_mode").await;
    store.execute("DROP TABLE malote.declaration, malote.traffic").await;
    store.execute("DELETE FROM malote.migration WHERE name = 'declarations'").await;
    store.migrate().await.unwrap();
    assert_eq!(topic(&store, "NONE", &["shop a=t"], None).await, "a");
    assert_eq!(topic(&store, "NONE", &["shop strict a=t"], None).await, "t");
}
