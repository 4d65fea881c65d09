//! [`LogBuilder`]: the settings of a log.

use super::{Log, LogInner, Settings, database::Database};
use crate::{Builder, url::invalid};
use malote_core::TransportError;
use std::{
    error::Error,
    sync::{Arc, Once},
    time::Duration,
};

/// The default schema.
const SCHEMA: &str = "malote_log";
/// Appends, reads and heartbeats share these. Each subscription has one more, on which it listens.
const CONNECTIONS: u32 = 4;
const MAX_PARTITIONS: u32 = 1024;

/// Settings of a [`Log`]. Retention is a property of the log itself; see [`Log::set_retention`].
#[derive(Clone)]
pub struct LogBuilder {
    connection: Builder,
    settings: Settings,
    /// From the URL.
    schema: Option<String>,
    partitions: Option<String>,
}

impl LogBuilder {
    pub(super) fn new(url: String) -> Self {
        let (place, query) = url.split_once('?').unwrap_or((&url, ""));
        let value = |name: &str| query.split('&').find_map(|pair| pair.strip_prefix(name)).map(str::to_owned);
        let (schema, partitions) = (value("log_schema="), value("partitions="));
        let others = query.split('&').filter(|pair| !pair.starts_with("log_schema=") && !pair.starts_with("partitions="));
        let url = format!("{place}?{}", others.collect::<Vec<_>>().join("&"));
        let connection = Builder::new(url).schema(SCHEMA).connections(CONNECTIONS).for_log();
        let (lease, handover) = (Duration::from_secs(6), Duration::from_secs(60));
        Self { connection, settings: Settings { partitions: 4, lease, handover, largest: 1 << 20 }, schema, partitions }
    }

    /// Sets the schema of the log's tables. Defaults to `malote_log`.
    #[must_use]
    pub fn schema(mut self, name: impl Into<String>) -> Self {
        self.connection = self.connection.schema(name);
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

    /// Connects. [`Log::migrate`] creates the tables.
    ///
    /// # Errors
    /// Fails if the URL or the schema's name is invalid, if the server is unreachable or too old, or if the connection
    /// goes through a pooler in transaction mode and the URL lacks `pooler=transaction`.
    pub async fn connect(self) -> Result<Log, TransportError> {
        let mut settings = self.settings;
        if let Some(count) = self.partitions {
            let wrong = || invalid(format!("the URL parameter partitions must be a number from 1 to {MAX_PARTITIONS}"));
            let count = count.parse().ok().filter(|count| (1..=MAX_PARTITIONS).contains(count));
            settings.partitions = count.ok_or_else(|| TransportError::permanent("connecting to the log", wrong()))?;
        }
        let connection = self.schema.into_iter().fold(self.connection, Builder::schema);
        let database = Database::connect(connection).await?;
        Ok(Log(Arc::new(LogInner { database, settings, topics: Default::default(), retention_task: Once::new() })))
    }
}
