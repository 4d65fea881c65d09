//! Databases that are copied from a migrated one, which is several times cheaper than migrating each.

use sqlx::{AssertSqlSafe, Connection, Executor, PgConnection};

use crate::servers::{self, unique};
use crate::wait::wait_until;

/// Like [`fresh_database`](servers::fresh_database), with malote's tables. `migrate` creates them in the database at
/// the URL that it is given, and closes its connections. It is called once in a test run.
///
/// # Panics
/// If the server refuses.
pub async fn migrated_database(prefix: &str, migrate: impl AsyncFnOnce(String)) -> Option<String> {
    let server = servers::postgres()?;
    let template = unique::shared_name("template");
    let mut admin = PgConnection::connect(&server.admin_url()).await.unwrap();
    admin.execute("SELECT pg_advisory_lock(hashtext('malote test template'))").await.unwrap();
    let is_complete = sqlx::query_scalar("SELECT NOT datallowconn FROM pg_database WHERE datname = $1").bind(&template);
    let is_complete: Option<bool> = is_complete.fetch_optional(&mut admin).await.unwrap();
    if is_complete.is_none() {
        admin.execute(AssertSqlSafe(format!("CREATE DATABASE {template}"))).await.unwrap();
    }
    if is_complete != Some(true) {
        migrate(server.url(&template)).await;
        admin.execute(AssertSqlSafe(format!("ALTER DATABASE {template} ALLOW_CONNECTIONS false"))).await.unwrap();
        let count = "SELECT count(*) FROM pg_stat_activity WHERE datname = $1";
        let sessions = async || sqlx::query_scalar(count).bind(&template).fetch_one(&mut admin).await.unwrap();
        wait_until("the template is unused", sessions, |sessions: &i64| *sessions == 0).await;
    }
    admin.execute("SELECT pg_advisory_unlock_all()").await.unwrap();
    // half the work of the default strategy, which writes every page to the log too
    let name = unique(prefix);
    let copy = format!("CREATE DATABASE \"{name}\" TEMPLATE {template} STRATEGY FILE_COPY");
    admin.execute(AssertSqlSafe(copy)).await.unwrap();
    admin.close().await.unwrap();
    Some(server.url(&name))
}
