//! [`LogBuilder`]: the settings of a log.

use super::{Log, LogInner, Settings, database::Database, migrate::script};
use crate::{Builder, sql::identifier::Identifier, url::invalid};
use malote_core::TransportError;
use std::{
    error::Error,
    sync::{Arc, Once},
    time::Duration,
};

/// The default schema.
const SCHEMA: &str = "malote_log";
const MAX_PARTITIONS: u32 = 1024;

/// Settings of a [`Log`]. Retention is a property of the log itself; see [`Log::set_retention`].
#[derive(Clone)]
pub struct LogBuilder {
    connection: Builder,
    settings: Settings,
    schema: String,
    url_schema: Option<String>,
    url_partitions: Option<String>,
}

impl LogBuilder {
    pub(super) fn new(url: String) -> Self {
        let url = crate::url::connection_string::to_url(&url).unwrap_or(url);
        let (place, query) = url.split_once('?').unwrap_or((&url, ""));
        let value = |name: &str| query.split('&').find_map(|pair| pair.strip_prefix(name)).map(str::to_owned);
        let (url_schema, url_partitions) = (value("log_schema="), value("partitions="));
        let others =
            query.split('&').filter(|pair| !pair.starts_with("log_schema=") && !pair.starts_with("partitions="));
        let url = format!("{place}?{}", others.collect::<Vec<_>>().join("&"));
        let connection = Builder::new(url).for_log();
        let (lease, handover) = (Duration::from_secs(6), Duration::from_secs(60));
        Self {
            connection,
            settings: Settings { partitions: 4, lease, handover, largest: 1 << 20 },
            schema: SCHEMA.into(),
            url_schema,
            url_partitions,
        }
    }

    /// Sets the schema of the log's tables. Defaults to `malote_log`.
    #[must_use]
    pub fn schema(mut self, name: impl Into<String>) -> Self {
        self.schema = name.into();
        self
    }

    /// Sets the partition count of new topics, from 1 to 1024. Defaults to 4. An existing topic keeps its own.
    #[must_use]
    pub fn partitions(mut self, partitions: u32) -> Self {
        self.settings.partitions = partitions.clamp(1, MAX_PARTITIONS);
        self
    }

    /// Sets the session timeout of a group member, which sends three heartbeats in that time. Defaults to 6 s.
    #[must_use]
    pub fn lease(mut self, lease: Duration) -> Self {
        self.settings.lease = lease.clamp(Duration::from_millis(30), Duration::from_secs(24 * 3600));
        self
    }

    /// Sets how long a member with unacknowledged records may keep a partition that was reassigned. Defaults to 60 s.
    #[must_use]
    pub fn handover(mut self, handover: Duration) -> Self {
        self.settings.handover = handover;
        self
    }

    /// Sets the size limit of a record: its key, headers and payload together. Defaults to 1 MiB; at most 64 MiB.
    #[must_use]
    pub fn largest_record(mut self, bytes: usize) -> Self {
        self.settings.largest = bytes.min(64 << 20);
        self
    }

    /// Sets a callback for a password or token that changes, as [`Builder::password_provider`] does for a store.
    #[must_use]
    pub fn password_provider<F, E>(mut self, provide: impl Fn() -> F + Send + Sync + 'static) -> Self
    where
        F: Future<Output = Result<String, E>> + Send + 'static,
        E: Into<Box<dyn Error + Send + Sync>>,
    {
        self.connection = self.connection.password_provider(provide);
        self
    }

    /// Fails immediately if the server refuses connections. By default, connecting is retried for 10 s.
    #[must_use]
    pub fn at_once(mut self, yes: bool) -> Self {
        self.connection = self.connection.at_once(yes);
        self
    }

    /// Returns the log's migrations as a script for `psql` or a migration tool, without connecting. The script skips those
    /// that were applied. `malote log migrate --sql` prints the same.
    ///
    /// # Errors
    /// Fails if the schema's name is invalid.
    pub fn migration_sql(&self) -> Result<String, TransportError> {
        let schema = Identifier::new("the schema", self.url_schema.as_ref().unwrap_or(&self.schema));
        Ok(script(&schema.map_err(|problem| TransportError::permanent("writing the migration script", problem))?))
    }

    /// Connects. [`Log::migrate`] creates the tables.
    ///
    /// # Errors
    /// Fails if the URL or the schema's name is invalid, if the server is unreachable or too old, or if the connection
    /// goes through a pooler in transaction mode and the URL lacks `pooler=transaction`.
    pub async fn connect(self) -> Result<Log, TransportError> {
        let mut settings = self.settings;
        if let Some(count) = self.url_partitions {
            let wrong = || invalid(format!("the URL parameter partitions must be a number from 1 to {MAX_PARTITIONS}"));
            let count = count.parse().ok().filter(|count| (1..=MAX_PARTITIONS).contains(count));
            settings.partitions = count.ok_or_else(|| TransportError::permanent("connecting to the log", wrong()))?;
        }
        let connection = self.connection.schema(self.url_schema.unwrap_or(self.schema));
        let database = Database::connect(connection).await?;
        Ok(Log(Arc::new(LogInner {
            database,
            settings,
            topics: Default::default(),
            receipts: Default::default(),
            retention_task: Once::new(),
        })))
    }
}
