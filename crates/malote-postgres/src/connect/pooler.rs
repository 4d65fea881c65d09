//! Detects a pooler in transaction mode.

use sqlx::{ConnectOptions, Connection, Executor, PgConnection, postgres::PgConnectOptions};

/// How often the pooler probe is repeated; other traffic can hide a pooler from a single one.
const POOLER_PROBES: usize = 4;

/// Detects a pooler: two sessions share a backend, or one session sees two. Prepared statements would then be lost or
/// mixed up.
pub(crate) async fn shares_backend(first: &mut PgConnection, options: &PgConnectOptions) -> Result<bool, sqlx::Error> {
    let before = backend(first).await?;
    let (mut second, mut is_shared) = (options.connect().await?, false);
    for _ in 0..POOLER_PROBES {
        second.execute("BEGIN").await?;
        // while `second` holds one server connection, a pooler has to give `first` another
        is_shared = backend(&mut second).await? == before || backend(first).await? != before;
        second.execute("ROLLBACK").await?;
        // PgBouncer reuses the connection that was released last; without this, each would get its own again
        is_shared |= backend(first).await? != before;
        if is_shared {
            break;
        }
    }
    second.close().await?;
    Ok(is_shared)
}

/// The server process behind a session; by the simple protocol, which prepares nothing.
async fn backend(connection: &mut PgConnection) -> Result<i32, sqlx::Error> {
    let row = connection.fetch_one("SELECT pg_backend_pid()").await?;
    sqlx::Row::try_get(&row, 0)
}
