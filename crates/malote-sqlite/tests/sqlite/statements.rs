//! Statements are compiled once.
//!
//! SQLite looks at the value of a parameter in some places while it compiles (`LIMIT ?`, and in newer releases some
//! `column = ?`), and then compiles the statement anew at each run: ten times the work of running it. `+?` is an
//! expression, and left alone.

use crate::common::store;
use malote_core::{
    chain,
    internal::operator::{Executor, Query},
};
use malote_sqlite::Embedded;
use rusqlite::{Connection, StatementStatus};
use std::path::Path;

/// Scripts of several statements, which seldom run.
const SCRIPTS: &[&str] = &["rename_consumer", "retire_consumer", "detach_store", "request_takeover"];

/// The statements of a folder that are compiled again when their values change.
fn compiled_again(folder: &str, database: &Path) -> Vec<String> {
    let connection = Connection::open(database).unwrap();
    connection.execute_batch("BEGIN").unwrap();
    let (mut again, mut looked) = (Vec::new(), 0);
    for (name, text) in test_support::statements::all(&format!("malote-sqlite/{folder}")) {
        if SCRIPTS.contains(&&*name) {
            continue;
        }
        let mut statement = connection.prepare(&text).unwrap_or_else(|error| panic!("{name}: {error}"));
        for value in 1..4 {
            for parameter in 1..=statement.parameter_count() {
                statement.raw_bind_parameter(parameter, value).unwrap();
            }
            // that some values are refused does not matter
            let _ = statement.raw_query().next();
        }
        looked += 1;
        if statement.get_status(StatementStatus::RePrepare) > 0 {
            again.push(name);
        }
    }
    assert!(looked > 20, "only {looked} statements in {folder}");
    again
}

#[tokio::test]
async fn no_statement_of_the_store_is_compiled_at_each_run() {
    let (folder, store) = store().await;
    store.close().await;
    let file = folder.path().join("service.db");
    assert_eq!(compiled_again("sql", &file), [""; 0]);
}

#[tokio::test]
async fn no_statement_of_the_log_is_compiled_at_each_run() {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("log.db");
    Embedded::open(&file).await.unwrap().close().await;
    assert_eq!(compiled_again("sql/embedded", &file), [""; 0]);
}

#[tokio::test]
async fn an_unknown_statement_is_an_error_whatever_its_name() {
    let (_folder, store) = store().await;
    let mut tx = store.begin_action("testing").await.unwrap();
    for name in ["lock_and_update", "remove_skipped_events"] {
        let error = tx.execute(Query::new(name)).await.unwrap_err();
        assert!(chain(&error).contains(&format!("unknown statement {name}")), "{error:?}");
    }
    // only PostgreSQL needs it
    assert_eq!(tx.execute(Query::new("lock_dead_letters")).await.unwrap(), 0);
}
