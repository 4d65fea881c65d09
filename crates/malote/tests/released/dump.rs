//! Turns databases into SQL, and back. The console's tests include this file too.

use sqlx::{AssertSqlSafe, Connection, Executor, PgConnection, SqliteConnection};
use std::{fs, path::PathBuf, process::Command};

fn dump(program: &str, args: &[&str]) -> String {
    let output = Command::new(program).args(args).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let text = String::from_utf8(output.stdout).unwrap();
    // what is only for the program that reads it, and what is the server's own
    let is_kept = |line: &&str| {
        line.starts_with("SET check_function_bodies")
            || !["--", "\\", "SET ", "SELECT pg_catalog.set_config"].iter().any(|own| line.starts_with(own))
    };
    text.lines().filter(is_kept).filter(|line| !line.is_empty()).map(|line| format!("{line}\n")).collect()
}

/// A PostgreSQL database.
pub fn database(url: &str) -> String {
    dump("pg_dump", &["--inserts", "--rows-per-insert=100", "--no-owner", "--no-privileges", url])
}

/// A SQLite file, with the numbers by which it is known.
pub fn file(path: &str) -> String {
    let number = |name: &str| format!("SELECT 'PRAGMA {name} = ' || {name} || ';' FROM pragma_{name}");
    // a connection that is closing may hold the lock
    dump("sqlite3", &[path, ".timeout 30000", ".dump", &number("application_id"), &number("user_version")])
}

/// The folder of this version.
pub fn target() -> PathBuf {
    let folder = PathBuf::from(std::env::var_os("MALOTE_RELEASED").expect("MALOTE_RELEASED names a folder"));
    fs::create_dir_all(&folder).unwrap();
    folder
}

/// Writes a dump into that folder, without this machine's names.
pub fn save(file: &str, dump: &str) {
    // processes store their names as PID@HOST, and claims name the database and its client
    let host = whoami::hostname().unwrap();
    let text = dump.replace(&format!("@{host}"), "@host").replace(&format!("(client {host})"), "(client host)");
    let text = text.replace(std::env::temp_dir().to_str().unwrap().trim_end_matches('/'), "/tmp");
    fs::write(target().join(file), text).unwrap();
}

/// Creates the SQLite file at `path` from a dump.
pub async fn restore_file(dump: &str, path: &str) {
    let mut connection = SqliteConnection::connect(&format!("sqlite:{path}?mode=rwc")).await.unwrap();
    connection.execute(AssertSqlSafe(dump)).await.unwrap();
    connection.close().await.unwrap();
}

/// Creates a PostgreSQL database from a dump, and returns its URL; `None` where there is no server.
pub async fn restore_database(dump: &str) -> Option<String> {
    let url = malote_testkit::servers::fresh_database("released")?;
    let mut connection = PgConnection::connect(&url).await.unwrap();
    connection.execute(AssertSqlSafe(dump)).await.unwrap();
    connection.close().await.unwrap();
    Some(url)
}
