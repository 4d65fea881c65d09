//! `malote.publish()`, for programs in any language.

use crate::common::{execute, open, outbox, scalar};
use sqlx::Executor;

/// The first two as a driver sends them that writes its parameters into the statement.
#[tokio::test]
async fn a_payload_is_kept_as_it_is_given() {
    let Some(store) = open().await else { return };
    let json = r#"{"path": "C:\\temp\\new", "n": 9007199254740993,  "s": "é\u0000"}"#;
    let calls = format!(
        r#"SELECT malote.publish('a.v1', '{json}', key => 'k');
          SELECT malote.publish('a.v1', '{json}'::json, 'k', 'as', '{{"tenant": "x"}}')"#,
    );
    execute(&store, &calls).await;
    sqlx::query("SELECT malote.publish($1, $2)").bind("a.v1").bind(json).execute(store.pool()).await.unwrap();
    let plain = r#"SELECT malote.publish('note.v1', 'C:\temp', headers => '{"datacontenttype": "text/plain"}')"#;
    execute(&store, plain).await;

    let rows = outbox(&store).await;
    let read: Vec<_> = rows.iter().map(|row| row.envelope.as_ref().unwrap()).collect();
    assert!(read[..3].iter().all(|event| event.payload == json), "{rows:?}");
    assert_eq!((&*read[0].key, &*read[1].topic, &*read[1].headers[0].0), ("k", "as", "tenant"));
    assert_eq!((&read[3].payload[..], &*read[3].content_type), (&br"C:\temp"[..], "text/plain"));
}

#[tokio::test]
async fn what_is_no_json_is_refused_where_it_is_written() {
    let Some(store) = open().await else { return };
    let refused = store.pool().execute("SELECT malote.publish('a.v1', 'no json')").await;
    assert!(refused.is_err_and(|error| error.to_string().contains("json")));
}

/// Drivers such as tokio-postgres ask the server for the types, and cannot bind a JSON value as text. An overload for text
/// headers would take this call.
#[tokio::test]
async fn an_untyped_headers_parameter_is_json() {
    let Some(store) = open().await else { return };
    let describe = "PREPARE call AS SELECT malote.publish($1, $2, $3, $4, $5); CREATE TABLE described AS \
                    SELECT parameter_types::text[] AS types FROM pg_prepared_statements WHERE name = 'call'";
    execute(&store, describe).await;
    let types: Vec<String> = scalar(&store, "SELECT types FROM described").await;
    assert_eq!(types, ["text", "text", "text", "text", "json"]);
}
