//! Runs the commands of docs/operating/recovery.md as printed, with the roles that it names.

use crate::common::{LEASE, Relay, execute, migrated, publish};
use malote_core::Store;
use malote_postgres::{Grants, Log, Postgres};
use malote_testkit::{
    conformance::transport::{self, Features, acknowledge, ensure, join, numbers, take, texts},
    servers,
    wait::wait_until,
};
use std::{env, process::Command};

const PAGE: &str = include_str!("../../../../docs/operating/recovery.md");

/// The code blocks under a heading.
fn blocks<const N: usize>(page: &'static str, heading: &str) -> [&'static str; N] {
    let section = page.split_once(&format!("\n## {heading}\n")).unwrap().1.split("\n## ").next().unwrap();
    let blocks = section.split("```").skip(1).step_by(2).map(|block| block.split_once('\n').unwrap().1);
    blocks.collect::<Vec<_>>().try_into().unwrap()
}

/// A server with the empty database `shop`, whose owner is no superuser.
fn server() -> Option<servers::Postgres> {
    let builder = servers::Postgres::builder().setting("wal_level", "logical");
    let server = builder.setting("wal_retrieve_retry_interval", "100ms").start_or_skip()?;
    server.psql("postgres", "CREATE ROLE owner LOGIN; CREATE ROLE malote_backup LOGIN").unwrap();
    server.psql("postgres", "CREATE DATABASE shop OWNER owner").unwrap();
    Some(server)
}

fn url(server: &servers::Postgres, role: &str) -> String {
    server.url("shop").replace("postgres@", &format!("{role}@"))
}

/// A shell with the page's variables.
struct Shell {
    folder: tempfile::TempDir,
    variables: [(&'static str, String); 5],
}

impl Shell {
    fn new(old: &servers::Postgres, new: &servers::Postgres) -> Self {
        let variables = [
            ("BACKUP_URL", url(old, "malote_backup")),
            ("OWNER_URL", url(old, "owner")),
            ("NEW_URL", url(new, "owner")),
            ("OLD_ADMIN_URL", old.url("shop")),
            ("NEW_ADMIN_URL", new.url("shop")),
        ];
        Self { folder: tempfile::tempdir().unwrap(), variables }
    }

    #[track_caller]
    fn run(&self, script: &str) -> String {
        let pg_dump = servers::postgres_program("pg_dump").unwrap();
        let path = format!("{}:{}", pg_dump.parent().unwrap().display(), env::var("PATH").unwrap());
        let mut shell = Command::new("sh");
        shell.args(["-ec", script]).current_dir(&self.folder).env("PATH", path).envs(self.variables.clone());
        let output = shell.output().unwrap();
        assert!(output.status.success(), "{script}{}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).unwrap()
    }

    #[track_caller]
    fn as_owner(&self, sql: &str) {
        std::fs::write(self.folder.path().join("script.sql"), sql).unwrap();
        self.run(r#"psql -X -v ON_ERROR_STOP=1 -f script.sql "$OWNER_URL""#);
    }
}

async fn open(server: &servers::Postgres) -> (Postgres, Log) {
    let log = Log::builder(url(server, "owner")).partitions(1).lease(LEASE).connect().await.unwrap();
    log.migrate().await.unwrap();
    (migrated(Postgres::builder(url(server, "owner"))).await, log)
}

/// Leaves one published and one pending event in the outbox, and one read and one unread record in the log.
async fn fill((store, log): &(Postgres, Log)) {
    publish(store, "published", 0).await;
    let mut relay = Relay::start(store).await;
    relay.drain().await;
    store.upkeep(&relay.save().await).await.unwrap();
    store.release_lease(&relay.lease).await.unwrap();
    publish(store, "pending", 0).await;
    ensure(log, &["things"]).await;
    transport::publish(log, numbers("things", 0..1)).await;
    let mut member = join(log, "readers", &["things"]).await;
    let read = take(member.as_mut(), 1, &Features::default()).await;
    acknowledge(member.as_mut(), &read).await;
    member.close().await;
    transport::publish(log, numbers("things", 1..2)).await;
}

/// Both schemas continue from the state that [`fill`] has left.
async fn assert_continues(server: &servers::Postgres) {
    let (store, log) = open(server).await;
    publish(&store, "new", 0).await;
    let mut relay = Relay::start(&store).await;
    relay.drain().await;
    assert_eq!(relay.keys(), ["pending", "new"]);
    ensure(&log, &["things", "others"]).await;
    transport::publish(&log, numbers("things", 2..3)).await;
    let mut member = join(&log, "readers", &["things"]).await;
    assert_eq!(texts(&take(member.as_mut(), 2, &Features::default()).await), ["000001", "000002"]);
    member.close().await;
}

/// The migrations of both schemas, up to these versions.
fn script_until(store: u32, log: u32) -> String {
    let scripts =
        [(Postgres::migration_sql("malote", 0).unwrap(), store), (Log::builder("").migration_sql().unwrap(), log)];
    scripts.map(|(script, last)| script.split(&format!("\n-- {}: ", last + 1)).next().unwrap().to_owned()).concat()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_role_survives_every_migration() {
    let Some(server) = server() else { return };
    let shell = Shell::new(&server, &server);
    let ([all_data, defaults, all_tables], [dump, _, _]) = (blocks(PAGE, "A backup role"), blocks(PAGE, "Back up"));
    let reset = || {
        server.psql("postgres", "DROP DATABASE shop WITH (FORCE)").unwrap();
        server.psql("postgres", "CREATE DATABASE shop OWNER owner").unwrap();
    };
    for setup in [defaults.to_owned(), script_until(1, 1) + all_tables] {
        for migration_tool in [String::new(), script_until(999, 999)] {
            shell.as_owner(&(setup.clone() + &migration_tool));
            fill(&open(&server).await).await;
            shell.run(dump);
            reset();
        }
    }
    server.psql("shop", all_data).unwrap();
    fill(&open(&server).await).await;
    shell.run(dump);
}

#[tokio::test(flavor = "multi_thread")]
async fn no_migration_gives_the_token_key_to_a_viewer_or_undoes_a_revoke() {
    let Some(server) = server() else { return };
    let shell = Shell::new(&server, &server);
    let ([_, _, all_tables], [dump, _, _]) = (blocks(PAGE, "A backup role"), blocks(PAGE, "Back up"));
    // version 16 has no saga documents or differences
    let viewer = Grants::VIEWER
        .sql("malote_viewer", None)
        .unwrap()
        .replace("saga_document", "saga")
        .replace("difference", "saga");
    shell.as_owner(&(script_until(16, 1) + all_tables + "GRANT SELECT ON ALL TABLES IN SCHEMA malote TO PUBLIC"));
    server.psql("shop", &format!("CREATE ROLE malote_viewer; {viewer}")).unwrap();
    // as 0.3.0 left it
    shell.as_owner(&(script_until(17, 1) + "REVOKE ALL ON malote.token_key FROM malote_backup"));
    open(&server).await;
    for role in ["malote_viewer", "malote_backup"] {
        let can_read = format!("SELECT has_table_privilege('{role}', 'malote.token_key', 'SELECT')");
        assert_eq!(server.psql("shop", &can_read).unwrap(), "f", "{role}");
    }
    shell.as_owner(all_tables);
    shell.run(dump);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dump_is_restored_elsewhere_and_in_place() {
    let Some((old, new)) = server().zip(server()) else { return };
    let shell = Shell::new(&old, &new);
    let ([_, defaults, _], [elsewhere, clean, dropping]) = (blocks(PAGE, "A backup role"), blocks(PAGE, "Restore"));
    let dumps @ [dump, _, _] = blocks(PAGE, "Back up");
    shell.as_owner(&format!("{defaults} CREATE TABLE orders (id serial PRIMARY KEY); {}", script_until(17, 1)));
    shell.run(dump);
    fill(&open(&old).await).await;
    // the dump is older than the last migrations
    shell.run(dropping);
    fill(&open(&old).await).await;

    shell.run(&dumps.concat());
    shell.run(elsewhere);
    assert_continues(&new).await;
    assert_continues(&old).await;
    for restore in [clean, &clean.replace("backup.dump", "backup.dir"), dropping] {
        shell.run(restore);
        assert_continues(&old).await;
    }
    // the grants were restored too
    shell.run(dump);
    let standby = servers::Postgres::builder().setting("hot_standby_feedback", "on").standby_of(&old).unwrap();
    Shell::new(&standby, &new).run(&dumps.concat());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_database_moves_by_logical_replication() {
    let Some((old, new)) = server().zip(server()) else { return };
    let shell = Shell::new(&old, &new);
    let [subscribe, is_copied, stop, is_current, finish] = blocks(PAGE, "Move with logical replication");
    let [_, _, all_tables] = blocks(PAGE, "A backup role");
    let both = open(&old).await;
    execute(&both.0, all_tables).await;
    shell.run(subscribe);
    wait_until("the tables are copied", async || shell.run(is_copied), |output| output == "t\n").await;
    fill(&both).await;
    drop(both);
    shell.run(stop);
    wait_until("the subscriber is current", async || shell.run(is_current), |output| output == "t\n").await;
    shell.run(finish);
    assert_continues(&new).await;
}
