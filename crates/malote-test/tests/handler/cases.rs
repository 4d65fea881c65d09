use super::{Db, Tx, open};
use futures::FutureExt;
use malote_core::{Envelope, Failure, Outcome, Received, Transaction, event, with};
use malote_test::handler::{envelope, handle, handle_batch, handle_envelope, record};
use serde::{Deserialize, Serialize};
use std::{
    panic::{AssertUnwindSafe, catch_unwind},
    time::Duration,
};
use tempfile::TempDir;

#[derive(Serialize, Deserialize)]
struct Asked(String);
#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Noted(String);
event!(Asked = "asked.v1", Noted = "noted.v1"; key = |event| event.0);

async fn run(sql: &'static str, tx: &mut Tx) -> Outcome {
    sqlx::query(sql).execute(&mut **tx).await?;
    Ok(())
}

async fn fresh() -> Option<(Db, TempDir)> {
    let folder = tempfile::tempdir().expect("a folder");
    let db = open(folder.path()).await?;
    db.migrate().await.expect("migrates");
    let table = "CREATE TABLE notes (id TEXT PRIMARY KEY CHECK (id <> ''),
        parent TEXT REFERENCES notes DEFERRABLE INITIALLY DEFERRED)";
    assert!(record(&db, run, table).await.expect("created").is_empty());
    Some((db, folder))
}

async fn notes(db: &Db) -> Vec<String> {
    sqlx::query_scalar("SELECT id FROM notes ORDER BY id").fetch_all(db.pool()).await.expect("readable")
}

/// Writes a row, and ends as it is asked to.
async fn note(Asked(how): Asked, tx: &mut Tx) -> Outcome<Noted> {
    sqlx::query("INSERT INTO notes (id) VALUES ($1)").bind(&how).execute(&mut **tx).await?;
    match &*how {
        "reject" => return Err(Failure::reject("never")),
        "defer" => return Err(Failure::defer(Duration::from_secs(1), "later")),
        "io" => return Err(std::io::Error::other("away").into()),
        "blank key" => return Ok(Noted(String::new())),
        "constraint" => run("UPDATE notes SET id = ''", tx).await?,
        "late constraint" => run("UPDATE notes SET parent = 'nobody'", tx).await?,
        "more" => {
            tx.publish(Noted("published".into())).await?;
            tx.schedule(Noted("scheduled".into()), Duration::from_secs(60)).await?;
            tx.begin_attempt().await?;
            tx.publish(Noted("undone".into())).await?;
            tx.end_attempt(false).await?;
        }
        _ => {}
    }
    Ok(Noted(how))
}

#[tokio::test]
async fn changes_commit_and_each_call_returns_its_own_events() {
    let Some((db, _folder)) = fresh().await else { return };
    assert_eq!(handle(&db, note, Asked("a".into())).await.expect("handled").only::<Noted>().0, "a");
    let published = handle(&db, note, Asked("more".into())).await.expect("handled");
    assert_eq!(published.all::<Noted>(), [Noted("published".into()), Noted("more".into())]);
    assert!(published.all::<Asked>().is_empty());
    assert!(catch_unwind(|| published.only::<Noted>()).is_err(), "there are two");
    assert_eq!(notes(&db).await, ["a", "more"]);
}

#[tokio::test]
async fn a_failure_rolls_back_and_says_what_the_runtime_would_do() {
    let Some((db, _folder)) = fresh().await else { return };
    for (how, expected) in [
        ("reject", "Reject(never)"),
        ("defer", "Defer(later)"),
        ("io", "Retry(away)"),
        ("blank key", "Reject(the key"),
        ("constraint", "Reject("),
        ("late constraint", "Retry(commit"),
    ] {
        let failure = handle(&db, note, Asked(how.into())).await.expect_err(how);
        assert!(format!("{failure:?}").starts_with(expected), "{how}: {failure:?}");
        assert!(notes(&db).await.is_empty(), "{how}");
    }
}

#[tokio::test]
async fn the_event_is_read_from_its_envelope() {
    async fn source(asked: Received<Asked>, _: &mut Tx) -> Outcome<Noted> {
        Ok(Noted(asked.envelope.source))
    }
    let Some((db, _folder)) = fresh().await else { return };
    let asked = Envelope { source: "shop".into(), ..envelope(Asked("a".into())) };
    let published = handle_envelope(&db, source, &asked).await.expect("handled");
    assert_eq!(published.only::<Noted>().0, "shop");
    assert_eq!(published.envelopes()[0].causation_id, Some(asked.id));

    let unreadable = handle_envelope(&db, source, &Envelope { payload: "7".into(), ..asked }).await;
    assert!(matches!(unreadable, Err(Failure::Reject(_))), "{unreadable:?}");
    let other_type = AssertUnwindSafe(handle(&db, source, Noted("a".into())));
    assert!(other_type.catch_unwind().await.is_err());
}

#[tokio::test]
async fn a_batch_needs_a_result_for_each_event() {
    async fn first(events: &[Asked], _: &mut Tx, most: &usize) -> Outcome<Vec<Noted>> {
        Ok(events.iter().take(*most).map(|asked| Noted(asked.0.clone())).collect())
    }
    let Some((db, _folder)) = fresh().await else { return };
    // more than one read of the outbox
    let keys = || (0..1001).map(|number| number.to_string());
    let published = handle_batch(&db, with(1001, first), keys().map(Asked)).await.expect("handled");
    assert_eq!(published.all::<Noted>(), keys().map(Noted).collect::<Vec<_>>());
    let short = handle_batch(&db, with(1, first), keys().map(Asked)).await;
    assert!(matches!(short, Err(Failure::Reject(_))), "{short:?}");
}
