//! `malote.publish()`, for programs in any language.

use crate::common::{execute, open, outbox};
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
