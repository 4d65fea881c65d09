//! `sql/current` defines what the migrations create. The crate's README says how to change both.

use malote_postgres::{Log, Postgres};
use malote_testkit::servers;
use sha2::{Digest, Sha256};
use sqlx::{AssertSqlSafe, Connection, Executor, PgConnection};
use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    path::{Path, PathBuf},
};

/// The folders of `sql/current`, with their schemas.
const STORE: (&str, &str) = ("store", "malote");
const LOG: (&str, &str) = ("log", "malote_log");

/// Only then does a grant to `PUBLIC` on a function show.
const REVOKE_EXECUTE: &str = "ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC";

const ADVICE: &str = "Edit sql/current, and run scripts/migration, which copies functions and privileges into the open \
                      migration. Write every other change, and each DROP, there by hand. MIGRATIONS must list that migration.";

type Objects = BTreeMap<String, String>;

fn path(in_sql: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("sql").join(in_sql)
}

fn read(in_sql: &str) -> String {
    fs::read_to_string(path(in_sql)).unwrap_or_else(|error| panic!("sql/{in_sql}: {error}"))
}

/// The SQL files of a folder, if it exists, as sorted paths within `sql`.
fn files(folder: &str) -> Vec<String> {
    let entries = path(folder).read_dir().into_iter().flatten();
    let names = BTreeSet::from_iter(entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()));
    names.iter().filter(|name| name.ends_with(".sql")).map(|name| format!("{folder}/{name}")).collect()
}

async fn execute(connection: &mut PgConnection, sql: &str) {
    connection.execute(AssertSqlSafe(sql)).await.unwrap_or_else(|error| panic!("{sql}: {error}"));
}

/// Runs a file as `migrate` would: without its comment lines, and in this schema.
async fn run(connection: &mut PgConnection, schema: &str, file: &str) {
    let text = read(file);
    let lines = Vec::from_iter(text.lines().filter(|line| !line.starts_with("--")));
    let sql = lines.join("\n").replace("malote.", &format!("\"{schema}\"."));
    connection.execute(AssertSqlSafe(sql)).await.unwrap_or_else(|error| panic!("sql/{file}: {error}"));
}

async fn install(connection: &mut PgConnection, (part, schema): (&str, &str)) {
    let file = |name: &str| format!("current/{part}/{name}");
    let functions = [files(&file("internal")), files(&file("public"))].concat();
    execute(connection, &format!("BEGIN; CREATE SCHEMA {schema}; SET LOCAL check_function_bodies = off")).await;
    // the tables' defaults call the clock
    let first = ["current/existing.sql".into(), file("internal/clock.sql"), file("tables.sql")];
    for file in first.iter().chain(&functions).chain(&["views.sql", "triggers.sql", "privileges.sql"].map(file)) {
        run(connection, schema, file).await;
    }
    // an upgrade runs them over existing functions, and now their bodies can be checked
    execute(connection, "COMMIT").await;
    for file in &functions {
        run(connection, schema, file).await;
    }
}

async fn describe(connection: &mut PgConnection, schema: &str) -> Objects {
    let query = sqlx::query_as(include_str!("current_schema.sql")).bind(schema);
    query.fetch_all(connection).await.unwrap().into_iter().collect()
}

/// One entry for each object that differs, with the first line that does.
fn differences(current: &Objects, migrated: &Objects) -> Vec<String> {
    let describe = |name: &String| match (current.get(name), migrated.get(name)) {
        (Some(_), None) => Some(format!("{name}: only in sql/current")),
        (None, Some(_)) => Some(format!("{name}: only in the migrations")),
        (Some(current), Some(migrated)) if current != migrated => {
            let common = current.lines().zip(migrated.lines()).take_while(|(one, other)| one == other).count();
            let [current, migrated] = [current, migrated].map(|text| text.lines().nth(common).unwrap_or("").trim());
            Some(format!("{name}: differs\n    sql/current: {current}\n    migrations:  {migrated}"))
        }
        _ => None,
    };
    BTreeSet::from_iter(current.keys().chain(migrated.keys())).into_iter().filter_map(describe).collect()
}

async fn empty_database() -> Option<(String, PgConnection)> {
    let url = servers::fresh_database("current")?;
    let connection = PgConnection::connect(&url).await.unwrap();
    Some((url, connection))
}

async fn assert_equal_to_migrations(part: (&str, &str), migrate: impl AsyncFn(&str)) {
    let Some((url, mut connection)) = empty_database().await else { return };
    let drop_schema = format!("DROP SCHEMA {} CASCADE", part.1);
    for defaults in ["", REVOKE_EXECUTE] {
        execute(&mut connection, defaults).await;
        install(&mut connection, part).await;
        let current = describe(&mut connection, part.1).await;
        execute(&mut connection, &drop_schema).await;
        migrate(&url).await;
        let found = differences(&current, &describe(&mut connection, part.1).await).join("\n");
        assert!(
            found.is_empty(),
            "sql/current/{} and its migrations differ. {defaults}\n\n{found}\n\n{ADVICE}",
            part.0
        );
        execute(&mut connection, &drop_schema).await;
    }
}

#[tokio::test]
async fn the_stores_migrations_create_its_current_schema() {
    let migrate = async |url: &str| _ = Postgres::connect(url).await.unwrap().migrate().await.unwrap();
    Box::pin(assert_equal_to_migrations(STORE, migrate)).await;
}

#[tokio::test]
async fn the_logs_migrations_create_its_current_schema() {
    let migrate = async |url: &str| _ = Log::builder(url).connect().await.unwrap().migrate().await.unwrap();
    Box::pin(assert_equal_to_migrations(LOG, migrate)).await;
}

#[tokio::test]
async fn the_comparison_names_a_changed_object_of_each_kind() {
    let Some((_, mut connection)) = empty_database().await else { return };
    let setup = "CREATE SCHEMA s; SET search_path = s; CREATE TABLE t (a int, b text); CREATE TABLE p (a int) PARTITION BY LIST (a);
                 CREATE TABLE p1 PARTITION OF p DEFAULT; CREATE INDEX i ON t (a); CREATE VIEW v AS SELECT 1; CREATE SEQUENCE q;
                 CREATE FUNCTION f(n int = 1) RETURNS int LANGUAGE sql AS 'SELECT 1';
                 CREATE TRIGGER g BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger()";
    execute(&mut connection, setup).await;
    let before = describe(&mut connection, "s").await;
    for (change, expected) in [
        ("CREATE TABLE u ()", "table u: only in sql/current"),
        ("ALTER TABLE t SET (toast.vacuum_truncate = off)", "table t: differs"),
        ("ALTER TABLE t REPLICA IDENTITY FULL", "table t: differs"),
        ("ALTER TABLE p DETACH PARTITION p1", "table p1: differs"),
        ("ALTER TABLE t DROP b", "column t.b: only in the migrations"),
        ("ALTER TABLE t DROP a, ADD a int", "column t.a: differs"),
        ("ALTER TABLE t ALTER a TYPE bigint", "column t.a: differs"),
        ("ALTER TABLE t ALTER a SET NOT NULL", "column t.a: differs"),
        ("ALTER TABLE t ALTER a SET DEFAULT 1", "column t.a: differs"),
        ("ALTER TABLE t ADD CONSTRAINT c CHECK (a > 0)", "constraint c on t: only"),
        ("DROP INDEX i; CREATE INDEX i ON t (a) WHERE a > 0", "index i: differs"),
        ("ALTER SEQUENCE q CACHE 2", "sequence q: differs"),
        ("ALTER TABLE t DISABLE TRIGGER g", "trigger g on t: differs"),
        ("CREATE OR REPLACE VIEW v AS SELECT 2", "view v: differs"),
        (
            "CREATE OR REPLACE FUNCTION f(n int = 1) RETURNS int LANGUAGE sql AS 'SELECT 2'",
            "function f(integer): differs",
        ),
        (
            "CREATE OR REPLACE FUNCTION f(n int = 2) RETURNS int LANGUAGE sql AS 'SELECT 1'",
            "function f(integer): differs",
        ),
        ("ALTER FUNCTION f SECURITY DEFINER", "function f(integer): differs"),
        ("ALTER FUNCTION f SET jit = off", "function f(integer): differs"),
        ("ALTER FUNCTION f OWNER TO pg_monitor", "owner of function f(integer): differs"),
        ("ALTER TABLE t OWNER TO pg_monitor", "owner of table t: differs"),
        ("REVOKE EXECUTE ON FUNCTION f FROM PUBLIC", "privileges on function f(integer): differs"),
        ("GRANT SELECT ON t TO PUBLIC", "privileges on table t: differs"),
        ("COMMENT ON COLUMN t.a IS 'x'", "comment on table column s.t.a: only"),
        ("INSERT INTO t VALUES (1)", "rows of t: differs"),
        ("CREATE TYPE e AS ENUM ()", "type s.e: only"),
        ("CREATE POLICY y ON t USING (true)", "policy y on s.t: only"),
    ] {
        execute(&mut connection, &format!("BEGIN; {change}")).await;
        let found = differences(&describe(&mut connection, "s").await, &before);
        assert!(found.iter().any(|line| line.starts_with(expected)), "{change}: {found:#?}");
        execute(&mut connection, "ROLLBACK").await;
    }
}

/// Predefined roles stand for the owner and a service, so that the test creates none.
#[tokio::test]
async fn an_upgrade_by_a_superuser_sets_the_owner_and_grants_of_new_objects_only() {
    let Some((_, mut connection)) = empty_database().await else { return };
    execute(&mut connection, REVOKE_EXECUTE).await;
    for (part, table, function) in [(STORE, "outbox", "cancel"), (LOG, "member", "append")] {
        install(&mut connection, part).await;
        let schema = part.1;
        let setup = format!(
            "SET search_path = {schema}; ALTER TABLE {table} OWNER TO pg_monitor; ALTER FUNCTION {function} OWNER TO pg_monitor;
             REVOKE ALL ON ALL TABLES IN SCHEMA {schema} FROM PUBLIC; REVOKE ALL ON ALL ROUTINES IN SCHEMA {schema} FROM PUBLIC;
             GRANT INSERT ON ALL TABLES IN SCHEMA {schema} TO pg_checkpoint; GRANT EXECUTE ON FUNCTION {function} TO pg_checkpoint"
        );
        execute(&mut connection, &setup).await;
        let before = describe(&mut connection, schema).await;

        execute(&mut connection, "BEGIN").await;
        run(&mut connection, schema, "current/existing.sql").await;
        let changes = format!(
            "CREATE TABLE added (id int GENERATED ALWAYS AS IDENTITY); CREATE FUNCTION added() RETURNS int RETURN 1;
             ALTER FUNCTION {function} COST 100"
        );
        execute(&mut connection, &changes).await;
        run(&mut connection, schema, &format!("current/{}/privileges.sql", part.0)).await;
        execute(&mut connection, "COMMIT").await;

        let mut after = describe(&mut connection, schema).await;
        assert_eq!([&after["owner of table added"], &after["owner of function added()"]], ["pg_monitor"; 2]);
        let usable = "SELECT has_table_privilege('pg_checkpoint', 'added', 'INSERT'), \
                      has_function_privilege('pg_checkpoint', 'added()', 'EXECUTE')";
        let usable: (bool, bool) = sqlx::query_as(usable).fetch_one(&mut connection).await.unwrap();
        assert_eq!(usable, (true, true), "{schema}");
        after.retain(|name, _| !name.contains("added"));
        assert_eq!(differences(&after, &before), [""; 0]);
    }
}

/// The names of the functions that the files of a folder define.
fn functions(folder: &str) -> BTreeSet<String> {
    let text: String = files(folder).iter().map(|file| read(file)).collect();
    let definitions = text.split("CREATE OR REPLACE FUNCTION malote.").skip(1);
    definitions.map(|definition| definition.split('(').next().unwrap().to_owned()).collect()
}

#[test]
fn the_manual_lists_exactly_the_public_functions() {
    let (_, section) = include_str!("../../../../docs/upgrading.md").split_once("# Public SQL functions\n").unwrap();
    let rows = section.lines().take_while(|line| !line.starts_with('#')).filter(|line| line.starts_with('|'));
    let listed = BTreeSet::from_iter(rows.flat_map(|row| row.split('`').skip(1).step_by(2)).map(str::to_owned));
    let public = functions("current/store/public");
    let unmatched = Vec::from_iter(listed.symmetric_difference(&public));
    assert!(unmatched.is_empty(), "docs/upgrading.md and sql/current/store/public must both have {unmatched:?}");
    assert!(public.is_disjoint(&functions("current/store/internal")));
}

/// It also covers SQLite's migrations, which `scripts/migration` lists in the same way.
#[test]
fn released_migrations_are_unchanged_and_at_most_one_is_open() {
    let sqlite = ("../../malote-sqlite/sql/", "migrations", "store/migrate.rs");
    for (root, folder, module) in [("", "migrations", "migrate/mod.rs"), ("", "log", "log/migrate.rs"), sqlite] {
        let checksums = read(&format!("{root}current/released.sha256"));
        let mut open = files(&format!("{root}{folder}"));
        open.retain(|file| file.contains(&format!("{folder}/0")));
        let list = read(&format!("{root}../src/{module}"));
        for file in &open {
            assert!(list.contains(&file[root.len()..]), "MIGRATIONS in {module} does not list sql/{file}");
        }
        let released = checksums.lines().map(|line| line.split_once("  ").unwrap());
        for (checksum, file) in released.filter(|(_, file)| file.starts_with(folder)) {
            let file = format!("{root}{file}");
            let found: String = Sha256::digest(read(&file)).iter().map(|byte| format!("{byte:02x}")).collect();
            assert!(found == checksum, "sql/{file} is released: restore it, and change the open migration instead");
            open.retain(|other| *other != file);
        }
        assert!(open.len() <= 1, "a release has one migration; merge {open:?}");
    }
}
