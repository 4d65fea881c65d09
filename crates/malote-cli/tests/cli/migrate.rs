//! `malote migrate`, on both stores.

use crate::common::{relay::Relay, *};
use malote::postgres::Postgres;
use malote_testkit::servers;
use sqlx::{AssertSqlSafe, Connection, Executor, PgConnection};
use std::{fs, process::Stdio};

#[test]
fn it_makes_the_tables_of_a_file_and_may_be_repeated() {
    let cli = Cli::new(&[]);
    let (_, err) = cli.ends(2, "status --store ledger.db");
    assert!(err.contains("no such file (relative to ") && !cli.path("ledger.db").exists(), "{err}");
    let steps = fs::read_dir(root().join("crates/malote-sqlite/sql/migrations")).expect("there").count();
    let taken = format!("{steps} migrations applied");
    for (store, taken) in
        [("ledger.db", format!(", {taken}")), ("sqlite:ledger.db", "".into()), ("ledger.db", "".into())]
    {
        let out = cli.text(&format!("migrate --store {store}"));
        assert_eq!(out, format!("ledger: malote's tables are up to date{taken}\n"));
    }
    // what was changed was changed once
    let acts = cli.json("audit --store ledger.db");
    assert!(rows(&acts) == 1 && acts[0]["act"] == "migrate" && acts[0]["outcome"] == *taken, "{acts:?}");
    let file = fs::read(cli.path("ledger.db")).expect("readable");
    assert!(file.windows(13).any(|bytes| bytes == b"malote_outbox"));
}

#[test]
fn it_makes_the_tables_of_a_database() {
    let Some(url) = servers::fresh_database("cli") else { return };
    let cli = Cli::new(&[]).env("MALOTE_STORE", url);
    let both = [0; 2].map(|_| cli.command("migrate").spawn().expect("starts"));
    for mut one in both {
        assert!(one.wait().expect("ends").success());
    }
    cli.ends(0, "migrate");
}

#[tokio::test]
async fn a_migration_that_waits_names_the_lock_and_the_session() {
    let Some(url) = servers::fresh_database("cli") else { return };
    let cli = Cli::new(&[]);
    let mut session = PgConnection::connect(&format!("{url}?application_name=report")).await.expect("connected");
    let pid: i32 = sqlx::query_scalar("SELECT pg_backend_pid()").fetch_one(&mut session).await.expect("read");
    for (script, next) in [("migrate --sql", "\n-- 39: "), ("log migrate --sql", "\n-- 6: ")] {
        let released = cli.text(script).split_once(next).expect("a migration").0.to_owned();
        session.execute(AssertSqlSafe(released)).await.expect("applied");
    }
    let another_migration = "SELECT pg_advisory_xact_lock(hashtextextended('malote migration other', 0))";
    let holder = format!("which is blocked by process {pid} (role ");
    let (store, log) = (format!("migrate --store {url}"), format!("log migrate --transport {url}"));
    let impatient = format!("{store}?options=-c%20deadlock_timeout%3D50 --schema other");
    for (command, lock, warning) in [
        (&store, "TABLE malote.saga", format!("waits for the ACCESS EXCLUSIVE lock on malote.saga, {holder}")),
        (&log, "TABLE malote_log.blocking_group", format!("lock on malote_log.blocking_group, {holder}")),
        (&impatient, another_migration, format!("waits for another migration of the schema other, in process {pid}")),
    ] {
        session.execute(AssertSqlSafe(format!("BEGIN; {lock}"))).await.expect("locked");
        let mut migration = Relay::spawn(cli.command(command).stdout(Stdio::null()));
        let line = migration.logs(&warning);
        assert!(line.starts_with("warning: the migration of database "), "{line}");
        assert_eq!(line.contains("application report, idle in transaction"), warning.contains(&holder), "{line}");
        session.execute("COMMIT").await.expect("released");
        assert_eq!(exit_code(&mut migration.child), Some(0), "{}", migration.log());
    }
}

#[tokio::test]
async fn after_its_script_nothing_needs_ddl() {
    const FORBID_DDL: &str =
        "CREATE FUNCTION refuse() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'DDL'; END $$;
        CREATE EVENT TRIGGER refuse ON ddl_command_start EXECUTE FUNCTION refuse()";
    let Some(url) = servers::fresh_database("cli") else { return };
    // it does not connect
    let cli = Cli::new(&[]).env("MALOTE_STORE", ClosedPort::new().fill("postgres://u@ADDRESS/d"));
    let psql = |code, script: &str| {
        cli.write("script.sql", script);
        let mut psql = cli.program(servers::postgres_program("psql").expect("installed"));
        ended(&psql.args(["-Xq", "-v", "ON_ERROR_STOP=1", "-f", "script.sql", &url]).output().expect("starts"), code);
    };
    let [all, rest] = ["", "--from 11"].map(|from| cli.text(&format!("migrate --sql --schema shop {from}")));
    // the later migrations alone are refused; they complete the schema of an earlier release
    psql(3, &rest);
    psql(0, all.split_once("\n-- 12: ").expect("a migration").0);
    for script in [&rest, &all, FORBID_DDL] {
        psql(0, script);
    }

    let store = Postgres::builder(&url).schema("shop").connect().await.expect("connected");
    assert_eq!(store.migrate().await.expect("only reads"), 0);
    psql(0, "SELECT shop.publish('moved.v1', '{}')");
    assert_eq!(rows(&cli.json(&format!("outbox --store {url} --schema shop"))), 1);
    cli.rejects("migrate --sql --from 999", "999");
}

/// `scripts/recipes migrations` applies it with the real tools.
#[tokio::test]
async fn a_single_statement_migrates_store_and_log_and_keeps_the_lock_timeout() {
    let Some(url) = servers::fresh_database("cli") else { return };
    let script = Cli::new(&[]).text("migrate --sql --with-log --single-statement");
    assert_eq!(String::from_iter(script.matches([':', '%', '?', ';'])), ";");
    let store = Postgres::connect(&url).await.expect("connected");
    let check = "DO $$ BEGIN ASSERT current_setting('lock_timeout') = '7min'; END $$";
    let all = format!("BEGIN; SET LOCAL lock_timeout = '7min'; {script} {script} {check}; COMMIT");
    sqlx::raw_sql(sqlx::AssertSqlSafe(all)).execute(store.pool()).await.expect("applied");
    assert_eq!(store.migrate().await.expect("only reads"), 0);
    let log = malote::postgres::Log::builder(&url).connect().await.expect("connected");
    assert_eq!(log.migrate().await.expect("only reads"), 0);
}

#[test]
fn it_says_what_is_wrong_without_the_password() {
    let cli = Cli::new(&[("text.db", "this is no database, whatever its name says, and long enough to be looked at")]);
    let closed = ClosedPort::new();
    for (store, expected) in [
        ("mysql://u:canary@ADDRESS/d", "postgres://"),
        ("postgres://u:canary@[/d", "postgres://user:password@host"),
        ("postgres://u:canary@ADDRESS/d", "connecting to PostgreSQL"),
        ("no/such/folder/x.db", "no/such/folder/x.db"),
        ("text.db", "text.db"),
    ] {
        cli.rejects(&format!("migrate --store {}", closed.fill(store)), expected);
    }
}
