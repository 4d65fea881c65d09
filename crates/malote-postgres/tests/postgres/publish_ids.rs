//! `malote.publish()` with a given ID.

use crate::{
    common::{Relay, execute, migrated, open, open_with, outbox, pass, scalar, spawn, stop_clock, until_lock_waiters},
    publish_arguments::{STRICT_MODE, call, messages},
};
use malote_core::{Store, inbox::is_sealed, wire};
use malote_postgres::Postgres;
use malote_testkit::servers;
use serde_json::json;
use sqlx::{AssertSqlSafe, Executor};
use std::{collections::BTreeSet, time::Duration};
use uuid::Uuid;

const UUID: &str = "019b2b8c-7d4a-7e9b-a6c5-0d1e2f3a4b5c";
const EVENTS: &str = "SELECT ARRAY(SELECT id FROM malote.outbox UNION ALL SELECT id FROM malote.scheduled)";

#[tokio::test]
async fn a_repeat_returns_the_first_event_and_writes_nothing() {
    let Some(store) = open().await else { return };
    execute(&store, r#"INSERT INTO malote.setting VALUES ('flow:["shop","a.v1",["b.v1"]]', 1)"#).await;
    let upper = format!("'{}'", UUID.to_uppercase());
    for (text, other) in [("evt_123", "'evt_123'::varchar"), ("7", "7"), (UUID, &upper)] {
        for first in ["", ", due_at => now()"] {
            let id = call(&store, &format!("'a.v1', '1', 'k', id => '{text}'{first}")).await.unwrap();
            assert_eq!(id.to_string() == text, text == UUID);
            execute(&store, "DELETE FROM malote.flow").await;
            for repeat in [
                format!("'1', 'k', id => {other}"),
                format!("'2', 'other', id => '{text}'"),
                format!("'1', 'k', due_at => now(), id => '{text}'"),
                format!("'1', headers => json_build_object('id', {other})"),
                format!("'1', headers => jsonb_build_object('ID', '{text}')"),
            ] {
                assert_eq!(call(&store, &format!("'a.v1', {repeat}")).await, Ok(id), "{repeat}");
            }
            assert_eq!(scalar::<Vec<Uuid>>(&store, EVENTS).await, [id]);
            assert_eq!(scalar::<i64>(&store, "SELECT count(*) FROM malote.flow").await, 0);
            execute(&store, "TRUNCATE malote.outbox, malote.scheduled, malote.given_id").await;
        }
    }
}

#[tokio::test]
async fn a_repeat_with_other_content_is_reported() {
    let Some(url) = servers::fresh_database("repeats") else { return };
    let store = migrated(Postgres::builder(&url)).await;
    let upgraded = "INSERT INTO malote.setting VALUES ('header-id-may-repeat', 1)";
    let (argument, header) = ("id => 'e'", r#"headers => '{"id": "e"}'"#);
    for (setup, id, other_key, events) in [
        ("", header, "WARNING", 1),
        (upgraded, header, "WARNING", 4),
        ("", argument, "WARNING", 1),
        (STRICT_MODE, header, "ERROR", 1),
    ] {
        execute(&store, &format!("TRUNCATE malote.outbox, malote.scheduled, malote.given_id; {setup}")).await;
        let calls = ["'1', 'k'", "'1', 'k'", "'2', 'k'", "'1', 'k', due_at => now()", "'1', 'l'"];
        let messages = messages(&url, calls.map(|rest| format!("'a.v1', {rest}, {id}")));
        let levels = Vec::from_iter(messages.iter().map(|message| message.split(':').next().unwrap()));
        assert_eq!(levels, ["", "", "WARNING", "WARNING", other_key], "{messages:?}");
        assert_eq!(BTreeSet::from_iter(scalar::<Vec<Uuid>>(&store, EVENTS).await).len(), events);
    }
}

#[tokio::test]
async fn a_repeat_is_recognised_after_the_declared_topic_has_changed() {
    let Some(store) = open().await else { return };
    let first = call(&store, "'a.v1', '1', id => 'e'").await.unwrap();
    execute(&store, &format!(r#"{STRICT_MODE}; UPDATE malote.declaration SET emits = '{{"a.v1": ["t"]}}'"#)).await;
    assert_eq!(call(&store, "'a.v1', '1', id => 'e'").await, Ok(first));
}

#[tokio::test]
async fn a_repeat_may_name_or_omit_the_declared_topic() {
    let Some(store) = open().await else { return };
    execute(&store, &format!(r#"{STRICT_MODE}; UPDATE malote.declaration SET emits = '{{"a.v1": ["t"]}}'"#)).await;
    for (first, repeat) in [("id => 'e'", "id => 'e', topic => 't'"), ("id => 'f', topic => 't'", "id => 'f'")] {
        let id = call(&store, &format!("'a.v1', '1', {first}")).await.unwrap();
        assert_eq!(call(&store, &format!("'a.v1', '1', {repeat}")).await, Ok(id));
    }
    assert_eq!(outbox(&store).await.len(), 2);
}

#[tokio::test]
async fn another_source_type_or_topic_makes_another_event() {
    let Some(store) = open().await else { return };
    let events =
        ["'a', '1'", "'b', '1', topic => 'a'", "'a', '1', topic => 't'", r#"'a', '1', headers => '{"source": "s"}'"#];
    for given in ["evt_123", UUID] {
        let mut ids = BTreeSet::new();
        for event in events.repeat(2) {
            ids.insert(call(&store, &format!("{event}, id => '{given}'")).await.unwrap());
        }
        assert_eq!(ids.len(), events.len());
    }
    let rows = outbox(&store).await;
    assert_eq!(rows.len(), 2 * events.len());
    // consumers deduplicate by this hash, so no release may change it
    assert_eq!(rows[3].envelope.as_ref().unwrap().id.to_string(), "3522bbe0-cc30-8cfa-8f4b-62bc117196a3");
    for row in rows {
        let event = wire::decode("a", &wire::encode(&row.envelope.unwrap())).unwrap();
        let given = event.correlation_id.clone().unwrap();
        let record_headers = json!({ "id": given }).to_string();
        assert_eq!(event.headers, [("malotegivenid".into(), given), ("maloterecordheaders".into(), record_headers)]);
        assert!(!is_sealed(&event), "another database may be given the same UUID");
    }
}

#[tokio::test]
async fn after_admit_an_id_holds_across_causes_and_is_never_that_of_its_cause() {
    let Some(store) = open().await else { return };
    for cause in [UUID.parse().unwrap(), Uuid::max()] {
        let admission = json!({"id_seed": cause, "id_millis": 1, "headers": {"source": "shop", "causationid": cause}});
        let publish = format!("SELECT malote.publish('a.v1', '1', id => '{UUID}')");
        execute(&store, &format!("SET LOCAL malote_admission.current = '{admission}'; {publish}")).await;
    }
    let [row] = outbox(&store).await.try_into().unwrap();
    let event = row.envelope.unwrap();
    assert_eq!((&*event.source, event.causation_id), ("shop", UUID.parse().ok()));
    assert_ne!(event.causation_id, Some(event.id));
}

#[tokio::test]
async fn a_concurrent_repeat_is_published_only_if_the_first_rolls_back() {
    let Some(store) = open().await else { return };
    for (commits, key) in [(true, "first"), (false, "second")] {
        let mut tx = store.pool().begin().await.unwrap();
        tx.execute("SELECT malote.publish('a.v1', '1', 'first', id => 'e')").await.unwrap();
        let second = spawn(&store, async |store| call(&store, "'a.v1', '1', 'second', id => 'e'").await);
        until_lock_waiters(&store, 1, || second.is_finished()).await;
        if commits { tx.commit().await } else { tx.rollback().await }.unwrap();
        second.await.unwrap().unwrap();
        assert_eq!(scalar::<Vec<String>>(&store, "SELECT array_agg(key) FROM malote.outbox").await, [key]);
        execute(&store, "TRUNCATE malote.outbox, malote.given_id").await;
    }
}

#[tokio::test]
async fn only_a_role_that_may_publish_can_record_an_id() {
    let Some(store) = open().await else { return };
    let role = servers::unique("role");
    execute(&store, &format!("CREATE ROLE {role}; GRANT USAGE ON SCHEMA malote TO {role}")).await;
    let publish =
        format!("SET LOCAL ROLE {role}; SELECT malote.publish('a.v1', '1', id => 'e') FROM generate_series(1, 2)");
    let refused = store.pool().execute(AssertSqlSafe(&*publish)).await.unwrap_err();
    assert!(refused.to_string().contains("publisher_given_id"), "{refused}");
    execute(&store, &format!("GRANT INSERT ON malote.outbox TO {role}; {publish}")).await;
    assert_eq!(outbox(&store).await.len(), 1);
}

#[tokio::test]
async fn an_id_is_kept_for_30_days_after_its_event_is_due() {
    let Some(store) = open_with(|builder| builder.keep_outbox(Duration::ZERO)).await else { return };
    stop_clock(&store).await;
    call(&store, "'a.v1', '1', id => 'now'").await.unwrap();
    call(&store, "'a.v1', '1', id => 'later', due_at => now() + interval '10 days'").await.unwrap();
    for (days, kept) in [(29, 2), (2, 1), (10, 0)] {
        pass(&store, Duration::from_hours(24 * days)).await;
        call(&store, "'a.v1', '1'").await.unwrap();
        let mut relay = Relay::start(&store).await;
        relay.drain().await;
        store.upkeep(&relay.save().await).await.unwrap();
        assert_eq!(scalar::<i64>(&store, "SELECT count(*) FROM malote.given_id").await, kept);
    }
}
