//! A service's database, of either kind.

use crate::{Invalid, Result, settings::Common};
use malote::{
    Class, IdempotencyStore, Outbox, ServiceStore, Store, StoreError, chain, retry::Backoff, sqlite::Sqlite,
    store_url::StoreUrl,
};
use std::{error::Error, future::Future, path::Path, time::Duration};

/// A store that can be opened with a schema, and closed.
pub trait Database: ServiceStore + IdempotencyStore {
    /// A connection for queries.
    type Reader: Send;

    /// Takes a connection for queries outside a handler. Drop it before taking another.
    fn reader(&self) -> impl Future<Output = Result<Self::Reader, StoreError>> + Send;

    /// Opens it, and brings malote's tables and the service's own up to date. `schema` may be run again at any time, by
    /// any number of processes.
    fn open(location: &str, schema: &'static str) -> impl Future<Output = Result<Self, StoreError>> + Send;

    /// Closes it gracefully.
    fn close(self) -> impl Future<Output = ()> + Send;
}

/// Wraps the error of a service's own query; the store classifies it.
pub fn failed<S: Store>(db: &S, doing: &str, error: impl Error + Send + Sync + 'static) -> StoreError {
    StoreError { doing: doing.into(), class: db.classify(&error), source: error.into() }
}

impl Database for Sqlite {
    type Reader = sqlx::pool::PoolConnection<sqlx::Sqlite>;

    async fn reader(&self) -> Result<Self::Reader, StoreError> {
        self.pool().acquire().await.map_err(|error| failed(self, "taking a connection", error))
    }

    async fn open(location: &str, schema: &'static str) -> Result<Self, StoreError> {
        let db = Sqlite::open(location).await?;
        db.migrate().await?;
        let mut tx = Outbox::new("schema", db.clone()).begin().await?;
        let made = sqlx::raw_sql(schema).execute(&mut *tx).await;
        made.map_err(|error| failed(&db, "making the service's tables", error))?;
        tx.commit().await?;
        Ok(db)
    }

    async fn close(self) {
        Sqlite::close(&self).await;
    }
}

#[cfg(feature = "postgres")]
impl Database for malote::postgres::Postgres {
    type Reader = malote::postgres::Tx;

    /// Behind a pooler in transaction mode, a statement with parameters needs a transaction.
    async fn reader(&self) -> Result<Self::Reader, StoreError> {
        Outbox::new("reader", self.clone()).begin().await
    }

    async fn open(location: &str, schema: &'static str) -> Result<Self, StoreError> {
        let db = Self::connect(location).await?;
        db.migrate().await?;
        let may_create = "SELECT WHERE has_schema_privilege(current_schema(), 'CREATE')";
        let may_create = sqlx::raw_sql(may_create).execute(db.pool()).await;
        if may_create.map_err(|error| failed(&db, "reading the role's privileges", error))?.rows_affected() == 0 {
            tracing::info!("this role may not create tables; using the service's existing ones");
            return Ok(db);
        }
        // two `CREATE TABLE IF NOT EXISTS` at once may collide. Statements that are sent together are one transaction
        let lock = "SELECT pg_advisory_xact_lock(hashtextextended('schema', 0))";
        let schema = format!("{lock}; SET LOCAL client_min_messages = warning; {schema}");
        let made = sqlx::raw_sql(sqlx::AssertSqlSafe(schema)).execute(db.pool()).await;
        made.map_err(|error| failed(&db, "making the service's tables", error))?;
        Ok(db)
    }

    async fn close(self) {}
}

/// Opens a service's database, retrying for as long as the error is transient.
///
/// # Errors
/// The setting that says where it is.
pub async fn open<S: Database>(service: &str, schema: &'static str, settings: &Common) -> Result<S, Invalid> {
    let (location, is_file) = (settings.place(service), !matches!(settings.store, Some(StoreUrl::Postgres(_))));
    let mut attempt = 0;
    loop {
        let error = match S::open(&location, schema).await {
            Ok(db) => return Ok(db),
            Err(error) => error,
        };
        // with a file only a lock is transient
        let is_transient = error.class == Class::Conflict || (!is_file && error.class != Class::Final);
        if !is_transient {
            let setting = if settings.store.is_some() { "MALOTE_STORE" } else { "MALOTE_DATA" };
            return Err(match is_file {
                true => unusable(setting, &Sqlite::path_of(&location), chain(&error)),
                false => Invalid::new(setting, format!("{service}: {}", chain(&error))),
            });
        }
        attempt += 1;
        let wait = Backoff { first: Duration::from_millis(200), most: Duration::from_secs(5) }.wait(attempt, 1.0);
        tracing::warn!(service, "the database is not there yet, next try in {wait:?}: {}", chain(&error));
        tokio::time::sleep(wait).await;
    }
}

/// A file that cannot be used. SQLite says of most of them only that it is "unable to open" them.
pub fn unusable(setting: &str, file: &Path, why: String) -> Invalid {
    let hint = match file.parent().map(|folder| folder.metadata()) {
        _ if file.is_dir() => ": it is a folder, and a file is expected",
        Some(Err(_)) if file.parent() != Some(Path::new("")) => ": its folder is not there",
        _ => ": can this user write to it, and to its folder?",
    };
    Invalid::new(setting, format!("{} cannot be used{hint} ({why})", file.display()))
}
