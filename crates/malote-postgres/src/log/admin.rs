//! What an operator does with the log; `malote log` calls these.

use super::{Log, retention::blocked_by};
use crate::{sql::Query, store::micros};
use malote_core::{
    TransportError,
    inspect::{Finding, Severity},
};
use serde::Serialize;
use sqlx::{Row, postgres::PgRow};
use std::time::Duration;

/// Retention runs every minute, so a record that has been due for this long is held by something.
pub(super) const OVERDUE_SECONDS: f64 = 600.0;

/// The state of a log.
#[doc(hidden)]
#[derive(Debug, Serialize)]
#[allow(missing_docs)]
pub struct LogStatus {
    pub retention_seconds: u64,
    pub closed: bool,
    pub bytes: i64,
    pub topics: Vec<TopicStatus>,
    pub groups: Vec<GroupStatus>,
    pub findings: Vec<Finding>,
}

#[doc(hidden)]
#[derive(Debug, Serialize)]
#[allow(missing_docs)]
pub struct TopicStatus {
    pub name: String,
    pub partitions: i64,
    pub records: i64,
    pub groups: i64,
}

#[doc(hidden)]
#[derive(Debug, Serialize)]
#[allow(missing_docs)]
pub struct GroupStatus {
    pub name: String,
    pub members: i64,
    pub backlog: i64,
    pub blocks_retention: bool,
}

impl Log {
    /// Sets how long records are kept at least, for all processes. A new log keeps them for 7 days. A record that a group
    /// has not acknowledged is kept in any case.
    ///
    /// # Errors
    /// Fails if the server is unavailable, or the role lacks a privilege.
    pub async fn set_retention(&self, retention: Duration) -> Result<(), TransportError> {
        let update = self.0.database.sql.set_retention.with(&[("{microseconds}", &micros(retention).to_string())]);
        self.0.database.run("setting the log's retention", self.0.database.execute(&update)).await
    }

    /// Deletes a retired group, so that it no longer blocks retention. Returns `false` if it does not exist.
    ///
    /// # Errors
    /// Fails if the group has live members, or the server is unavailable.
    pub async fn forget_group(&self, group: &str) -> Result<bool, TransportError> {
        self.forget(group, None).await
    }

    /// Deletes a group's offsets in a topic that it no longer reads. Returns `false` if it has none.
    ///
    /// # Errors
    /// Fails if live members of the group read the topic, or the server is unavailable.
    pub async fn forget_topic(&self, group: &str, topic: &str) -> Result<bool, TransportError> {
        self.forget(group, Some(topic)).await
    }

    async fn forget(&self, group: &str, topic: Option<&str>) -> Result<bool, TransportError> {
        let (database, doing) = (&self.0.database, format!("deleting the offsets of group {group:?}"));
        let bind = |query: Query| query.bind(group).bind(topic);
        match database.call(&doing, &database.sql.forget_group, bind, |row| row.try_get::<Option<i64>, _>(0)).await? {
            Some(1..) => Err(TransportError::permanent(doing, "live members use them; stop those consumers first")),
            found => Ok(found.is_some()),
        }
    }

    /// Closes or opens the log. A closed log takes no records.
    #[doc(hidden)]
    pub async fn set_closed(&self, closed: bool) -> Result<(), TransportError> {
        let update = self.0.database.sql.set_closed.with(&[("{closed}", &closed.to_string())]);
        self.0.database.run("closing or opening the log", self.0.database.execute(&update)).await
    }

    /// Reads the state of the log, and checks it.
    #[doc(hidden)]
    pub async fn status(&self) -> Result<LogStatus, TransportError> {
        let (database, doing) = (&self.0.database, "reading the log's status");
        let state = self.0.retention_state().await?;
        let topic = |row: &PgRow| {
            Ok(TopicStatus {
                name: row.try_get(0)?,
                partitions: row.try_get(1)?,
                records: row.try_get(2)?,
                groups: row.try_get(3)?,
            })
        };
        let group = |row: &PgRow| {
            let name: String = row.try_get(0)?;
            let blocks_retention = state.blocking.iter().any(|(group, _)| *group == name);
            Ok(GroupStatus { name, members: row.try_get(1)?, backlog: row.try_get(2)?, blocks_retention })
        };
        let tables = |row: &PgRow| Ok((row.try_get(0)?, row.try_get(1)?, row.try_get(2)?));
        let topics = database.query(doing, database.sql.status_topics.query(), topic).await?;
        let groups = database.query(doing, database.sql.status_groups.query(), group).await?;
        let (bytes, expired_for, forbidden): (i64, Option<f64>, Vec<String>) =
            database.query_one(doing, database.sql.status_tables.query().bind(OVERDUE_SECONDS), tables).await?;

        let finding = |grade, what: &str, says: String| Finding { grade, what: what.into(), says };
        let mut findings = vec![match expired_for {
            _ if !state.blocking.is_empty() => finding(Severity::Warning, "log retention", blocked_by(&state.blocking)),
            Some(seconds) => {
                let causes = "no service is running, its role may not DELETE, or deletion has fallen behind";
                let says = format!("expired records have been kept for {:.0} minutes: {causes}", seconds / 60.0);
                finding(Severity::Warning, "log retention", says)
            }
            None => finding(Severity::Fine, "log retention", "no group blocks it".into()),
        }];
        if state.is_closed {
            let says = "the log is closed, and events wait in the outboxes; `malote log open` reopens it";
            findings.push(finding(Severity::Warning, "log", says.into()));
        }
        findings.push(match forbidden.is_empty() {
            true => {
                finding(Severity::Fine, "log privileges", "this role can publish, consume and apply retention".into())
            }
            false => {
                let grant = "GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA";
                let says =
                    format!("a service cannot run with this role; it needs {grant} {}", database.schema().quoted());
                finding(Severity::Warning, "log privileges", says)
            }
        });
        let (retention_seconds, closed) = (state.retention.as_secs(), state.is_closed);
        Ok(LogStatus { retention_seconds, closed, bytes, topics, groups, findings })
    }
}
