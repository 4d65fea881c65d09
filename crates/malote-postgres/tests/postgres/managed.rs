//! The application's own pool, a role without DDL privileges, migration scripts and rotating passwords.

use crate::common::{Relay, execute, migrated, publish, scalar, sealer};
use malote_core::Store;
use malote_postgres::Postgres;
use malote_testkit::{servers, wait::wait_until};
use sqlx::{AssertSqlSafe, Executor, postgres::PgPoolOptions};
use std::process::Command;

#[tokio::test]
async fn an_applications_pool_keeps_its_settings() {
    let Some(url) = servers::fresh_database("store") else { return };
    let hook = "SET default_transaction_isolation = serializable; SET search_path = ''; SET datestyle = 'SQL, DMY'";
    let pool = PgPoolOptions::new().max_connections(1);
    let pool = pool.after_connect(move |new, _| Box::pin(async move { new.execute(hook).await.map(drop) }));
    let pool = pool.connect(&url).await.unwrap();
    let all = "SELECT pg_backend_pid() || string_agg(name || setting, ',' ORDER BY name) FROM pg_settings WHERE source = 'session'";
    let settings = async || sqlx::query_scalar::<_, String>(all).fetch_one(&pool).await.unwrap();
    let before = settings().await;
    let store = Postgres::from_pool(pool.clone()).await.unwrap();
    store.migrate().await.unwrap();
    publish(&store, "a", 1).await;
    let mut relay = Relay::start(&store).await;
    relay.drain().await;
    assert_eq!(relay.keys(), ["a"]);
    store.upkeep(&relay.save().await).await.unwrap();
    drop((relay, store));
    assert_eq!(settings().await, before);
}

#[tokio::test]
async fn functions_of_another_role_go_to_the_tables_owner() {
    let Some(server) = servers::Postgres::start_or_skip() else { return };
    let admin = Postgres::connect(&server.url("postgres")).await.unwrap();
    execute(&admin, "CREATE ROLE app LOGIN; GRANT CREATE ON DATABASE postgres TO app").await;
    let app = Postgres::connect(&server.url("postgres").replace("postgres@", "app@")).await.unwrap();
    let script = Postgres::migration_sql("malote", 0).unwrap();
    execute(&app, script.split_once("\n-- 15: ").unwrap().0).await;
    execute(&admin, "ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC").await;
    admin.migrate().await.unwrap();
    execute(
        &app,
        "SELECT malote.create_inbox_partition('2020-02-02'), malote.create_outbox_partition(1e15::int8, 2e15::int8, 0)",
    )
    .await;
    let as_superuser = "SELECT count(*) FROM pg_proc WHERE prosecdef AND pronamespace = 'malote'::regnamespace \
                        AND proowner <> 'app'::regrole";
    assert_eq!(scalar::<i64>(&admin, as_superuser).await, 0);
}

#[tokio::test]
async fn tables_without_their_migration_rows_name_the_cause_and_the_fix() {
    let Some(store) = crate::common::open().await else { return };
    crate::common::execute(&store, "DELETE FROM malote.migration").await;
    let error = store.migrate().await.unwrap_err().to_string();
    assert!(error.contains("schema-only dump"), "{error}");
    crate::common::execute(&store, "DROP SCHEMA malote CASCADE").await;
    assert!(store.migrate().await.unwrap() > 0);
}

#[tokio::test]
async fn the_script_has_the_effect_of_migrate() {
    let Some(url) = servers::fresh_database("store") else { return };
    let Some(scripted) = servers::fresh_database("store") else { return };
    let store = Postgres::builder(&scripted).schema("Shop").connect().await.unwrap();
    let gap = store.pool().execute(AssertSqlSafe(Postgres::migration_sql("Shop", 3).unwrap())).await;
    assert!(gap.is_err());
    for from in [0, 0, 3] {
        execute(&store, &Postgres::migration_sql("Shop", from).unwrap()).await;
    }
    assert_eq!(store.migrate().await.unwrap(), 0);
    migrated(Postgres::builder(&url).schema("Shop")).await;
    let dump = |url: &str| {
        let dump = Command::new(servers::postgres_program("pg_dump").unwrap()).args(["-s", url]).output().unwrap();
        let is_stable = |part: &&str| !part.contains("restrict ");
        String::from_utf8(dump.stdout).unwrap().split("\n\n").filter(is_stable).collect::<String>()
    };
    assert!(dump(&url).contains("drop_partition"));
    assert_eq!(dump(&scripted), dump(&url));
}

#[tokio::test]
async fn migrations_keep_the_saga_indexes_that_were_built_concurrently_unless_invalid() {
    const INDEXES: &str = "indexrelid::regclass::text IN ('malote.operation_reference', 'malote.saga_idle')";
    let (_, section) = include_str!("../../../../docs/upgrading.md").split_once("# Large saga tables\n").unwrap();
    let statements = section.split_once("```sql\n").unwrap().1.split_once(";\n```").unwrap().0;
    for is_valid in [true, false] {
        let Some(url) = servers::fresh_database("store") else { return };
        let store = Postgres::connect(&url).await.unwrap();
        execute(&store, Postgres::migration_sql("malote", 0).unwrap().split_once("\n-- 36: ").unwrap().0).await;
        let mut session = store.pool().acquire().await.unwrap();
        for statement in statements.split(';') {
            session.execute(statement).await.unwrap();
        }
        let list = async |column: &str| {
            let sql =
                format!("SELECT ARRAY(SELECT {column}::text FROM pg_index WHERE {INDEXES} AND indisvalid ORDER BY 1)");
            scalar::<Vec<String>>(&store, &sql).await
        };
        let (ids, definitions) = (list("indexrelid").await, list("pg_get_indexdef(indexrelid)").await);
        execute(&store, &format!("UPDATE pg_index SET indisvalid = {is_valid} WHERE {INDEXES}")).await;
        store.migrate().await.unwrap();
        assert_eq!((ids.len(), list("indexrelid").await == ids), (2, is_valid));
        assert_eq!(list("pg_get_indexdef(indexrelid)").await, definitions);
    }
}

#[tokio::test]
async fn a_rotated_password_reaches_both_pools() {
    let Some(server) = servers::Postgres::start_or_skip() else { return };
    let admin = migrated(Postgres::builder(server.url("postgres"))).await;
    let rules = "host all app 127.0.0.1/32 scram-sha-256\nhost all all 127.0.0.1/32 trust\n";
    std::fs::write(scalar::<String>(&admin, "SHOW hba_file").await, rules).unwrap();
    execute(&admin, "CREATE ROLE app LOGIN SUPERUSER PASSWORD 'one'; SELECT pg_reload_conf()").await;
    let url = server.url("postgres").replace("postgres@", "app@");
    wait_until("it needs a password", async || Postgres::connect(&url).await.is_err(), |needs| *needs).await;
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, "one\n").unwrap();
    let from_file = Postgres::connect(&format!("{url}?password_file={}", file.path().display())).await.unwrap();
    let path = file.path().to_owned();
    let provide = move || std::future::ready(std::fs::read_to_string(&path).map(|text| text.trim().to_owned()));
    let provided = Postgres::builder(&url).password_provider(provide).connect().await.unwrap();
    execute(&admin, "ALTER ROLE app PASSWORD 'two'").await;
    std::fs::write(&file, "two\n").unwrap();
    execute(&admin, "SELECT pg_terminate_backend(pid, 30000) FROM pg_stat_activity WHERE usename = 'app'").await;
    for store in [from_file, provided] {
        let works = async || store.gap_holders().await.is_ok() && store.begin(sealer()).await.is_ok();
        wait_until("it connects again", works, |works| *works).await;
    }
}

#[tokio::test]
async fn the_urls_search_path_reaches_transactions() {
    let Some(url) = servers::fresh_database("store") else { return };
    for way in
        ["schema=shop", "currentSchema=shop", "options=-csearch_path%3Dshop", "search_path=shop&pooler=transaction"]
    {
        let store = Postgres::connect(&format!("{url}?{way}")).await.unwrap();
        let mut tx = store.begin(sealer()).await.unwrap();
        let path: String = sqlx::query_scalar("SHOW search_path").fetch_one(&mut *tx).await.unwrap();
        assert_eq!(path.trim_matches('"'), "shop", "{way}");
    }
}

/// Turns TLS on, with a certificate for `localhost`. Returns the folder of its authority `right.crt`, and of `wrong.crt`.
pub async fn enable_tls(server: &servers::Postgres) -> String {
    let admin = Postgres::connect(&server.url("postgres")).await.unwrap();
    let data: String = scalar(&admin, "SHOW data_directory").await;
    let make = "k='-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes'; set -e
        for ca in right wrong; do openssl req -x509 $k -subj /CN=$ca -keyout $ca.key -out $ca.crt; done
        openssl req $k -subj /CN=db -keyout server.key -out server.csr; echo subjectAltName=DNS:localhost >names
        openssl x509 -req -in server.csr -CA right.crt -CAkey right.key -CAcreateserial -extfile names -out server.crt
        chmod 600 server.key; chown $(ls -nd . | awk '{print $3}') server.*";
    let made = Command::new("sh").args(["-c", make]).current_dir(&data).output().unwrap();
    assert!(made.status.success(), "{made:?}");
    execute(&admin, "ALTER SYSTEM SET ssl = on").await;
    execute(&admin, "SELECT pg_reload_conf()").await;
    let url = format!("{}?sslmode=require", server.url("postgres"));
    wait_until("TLS is on", async || Postgres::connect(&url).await.is_ok(), |is_on| *is_on).await;
    data
}

#[tokio::test]
async fn tls_checks_are_made_or_refused() {
    let Some(server) = servers::Postgres::start_or_skip() else { return };
    let data = enable_tls(&server).await;
    let connect = async |query: &str| {
        let url = format!("{}?{}", server.url("postgres"), query.replace('@', &data));
        Postgres::connect(&url).await.map_or_else(|error| error.to_string(), |_| "connected".into())
    };
    for (query, expected) in [
        ("sslmode=require&sslrootcert=@/right.crt&host=localhost&hostaddr=127.0.0.1", "connected"),
        ("sslmode=require&sslrootcert=@/wrong.crt", "UnknownIssuer"),
        ("sslmode=verify-ca&sslrootcert=@/right.crt", "connected"),
        ("sslmode=verify-ca&sslrootcert=@/wrong.crt", "UnknownIssuer"),
        ("sslmode=verify-full&sslrootcert=@/right.crt", "not valid for name"),
        ("sslrootcert=system", "UnknownIssuer"),
        ("sslmode=require&channel_binding=require", "channel_binding"),
        ("sslmode=require&sslcrl=x", "cannot make"),
    ] {
        let outcome = connect(query).await;
        assert!(outcome.contains(expected), "{query}: {outcome}");
    }
}
