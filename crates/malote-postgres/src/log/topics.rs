//! Creates topics, and looks up their numbers.

use super::LogInner;
use crate::sql::Query;
use malote_core::TransportError;
use sqlx::{Row, postgres::PgRow};
use std::{
    collections::{BTreeSet, HashMap},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

pub(super) struct Topic {
    pub(super) id: i64,
    /// Its notification channel.
    pub(super) channel: String,
    /// The numbers of its partitions in the log, in order.
    pub(super) partitions: Vec<i64>,
}

/// Topics as one incarnation of the log has them.
#[derive(Default)]
pub(super) struct Catalog {
    pub(super) incarnation: String,
    /// Whether the role may call `append_and_notify`. A grant on all functions does not include it.
    pub(super) has_procedure: bool,
    pub(super) topics: HashMap<String, Arc<Topic>>,
}

/// The names that this process has asked for. They are created again if a restore removes them.
#[derive(Default)]
pub(super) struct Topics(Mutex<BTreeSet<String>>);

impl Topics {
    fn ensured(&self) -> MutexGuard<'_, BTreeSet<String>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl LogInner {
    pub(super) async fn ensure(&self, names: &[String]) -> Result<(), TransportError> {
        self.topics.ensured().extend(names.iter().cloned());
        self.catalog(names).await.map(drop)
    }

    /// Looks topics up. Those that this process has ensured always exist afterwards.
    pub(super) async fn catalog(&self, names: &[String]) -> Result<Catalog, TransportError> {
        let catalog = self.list_topics(names).await?;
        let is_missing = |name: &&String| !catalog.topics.contains_key(*name) && self.topics.ensured().contains(*name);
        let missing: Vec<String> = names.iter().filter(is_missing).cloned().collect();
        if missing.is_empty() {
            return Ok(catalog);
        }
        let bind = |query: Query| query.bind(&missing).bind(self.settings.partitions as i32);
        self.database.call("creating topics", &self.database.sql.create_topics, bind, |_| Ok(())).await?;
        let catalog = self.list_topics(names).await?;
        match missing.iter().find(|name| !catalog.topics.contains_key(*name)) {
            Some(name) => Err(TransportError::transient(format!("creating topic {name:?}"), "it is gone again")),
            None => Ok(catalog),
        }
    }

    async fn list_topics(&self, names: &[String]) -> Result<Catalog, TransportError> {
        let read = |row: &PgRow| {
            let log: (String, bool) = (row.try_get(0)?, row.try_get(5)?);
            let Some(id) = row.try_get(1)? else { return Ok((log, None)) };
            let topic = Topic { id, channel: row.try_get(3)?, partitions: row.try_get(4)? };
            Ok((log, Some((row.try_get(2)?, Arc::new(topic)))))
        };
        let query = self.database.sql.list_topics.query().bind(names);
        let mut catalog = Catalog::default();
        for (log, topic) in self.database.query("reading the log's topics", query, read).await? {
            (catalog.incarnation, catalog.has_procedure) = log;
            catalog.topics.extend(topic.filter(|(_, topic)| !topic.partitions.is_empty()));
        }
        Ok(catalog)
    }
}
