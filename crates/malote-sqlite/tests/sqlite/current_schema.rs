//! `sql/current/tables.sql` defines what the migrations create. The crate's README says how to change both.

use crate::common::store;
use rusqlite::Connection;
use std::collections::BTreeSet;

/// Every line of every definition, without comments and spacing, after its object's name. A table has a line for each column and
/// constraint, because `ADD COLUMN` formats its own.
fn describe(connection: &Connection) -> BTreeSet<String> {
    let mut query = connection.prepare("SELECT type, name, sql FROM sqlite_schema WHERE sql IS NOT NULL").unwrap();
    let objects = query.query_map([], |row| <(String, String, String)>::try_from(row)).unwrap();
    let mut lines = BTreeSet::new();
    for (kind, name, sql) in objects.map(Result::unwrap) {
        let code = Vec::from_iter(sql.lines().map(|line| line.split("--").next().unwrap())).join(" ");
        let words = Vec::from_iter(code.replace('(', " ( ").replace(')', " ) ").split_whitespace().map(str::to_owned));
        let text = words.join(" ").replace(" ,", ",");
        let parts = if kind == "table" { text.split(", ").collect() } else { vec![text.as_str()] };
        lines.extend((1..).zip(parts).map(|(n, part)| format!("{kind} {name}, part {n}: {part}")));
        if kind == "table" {
            let count = format!("SELECT count(*) FROM {name}");
            let rows: i64 = connection.query_row(&count, [], |row| row.get(0)).unwrap();
            if rows > 0 && name != "malote_migration" && name != "sqlite_sequence" {
                lines.insert(format!("table {name}: {rows} rows"));
            }
        }
    }
    lines
}

#[tokio::test]
async fn the_migrations_create_the_current_schema() {
    let (folder, store) = store().await;
    store.close().await;
    let migrated = describe(&Connection::open(folder.path().join("service.db")).unwrap());
    let connection = Connection::open_in_memory().unwrap();
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/sql/current/tables.sql");
    connection.execute_batch(&std::fs::read_to_string(path).unwrap()).unwrap();
    let current = describe(&connection);
    assert!(
        current == migrated,
        "only in sql/current/tables.sql: {:#?}\nonly in the migrations: {:#?}\nMake each change in that file and in the open \
         migration, which migrate.rs must list.",
        Vec::from_iter(current.difference(&migrated)),
        Vec::from_iter(migrated.difference(&current)),
    );
}
