//! Runs retention and compaction in the background; `sql/current/log/internal/retention.sql` has the rules.

use super::{Log, LogInner};
use malote_core::{TransportError, chain};
use sqlx::{Row, postgres::PgRow};
use std::{convert::identity, sync::Weak, time::Duration};

/// The bounds of the interval, which is otherwise a tenth of the retention.
const SHORTEST_INTERVAL: Duration = Duration::from_secs(1);
const LONGEST_INTERVAL: Duration = Duration::from_secs(60);

pub(super) struct RetentionState {
    pub(super) retention: Duration,
    pub(super) is_closed: bool,
    /// The groups that have yet to read expired records, each with the topic.
    pub(super) blocking: Vec<(String, String)>,
}

impl Log {
    /// Deletes expired records that no group needs, and returns the number of transactions that this took. Every process
    /// that publishes or consumes also does this periodically.
    ///
    /// # Errors
    /// Fails if the server is unavailable, or the role lacks a privilege.
    pub async fn retain(&self) -> Result<u32, TransportError> {
        self.0.retain().await
    }
}

impl LogInner {
    async fn retain(&self) -> Result<u32, TransportError> {
        let (database, mut steps) = (&self.database, 0);
        let step = |statement| {
            database.call("applying the log's retention", statement, identity, |row| row.try_get::<bool, _>(0))
        };
        while step(&database.sql.compact).await? {}
        while step(&database.sql.retain).await? {
            steps += 1;
        }
        Ok(steps)
    }

    pub(super) async fn retention_state(&self) -> Result<RetentionState, TransportError> {
        let read = |row: &PgRow| {
            let retention = Duration::try_from_secs_f64(row.try_get(0)?).unwrap_or_default();
            let blocking =
                row.try_get::<Vec<String>, _>(2)?.into_iter().zip(row.try_get::<Vec<String>, _>(3)?).collect();
            Ok(RetentionState { retention, is_closed: row.try_get(1)?, blocking })
        };
        self.database.query_one("reading the log's retention", self.database.sql.load_settings.query(), read).await
    }
}

/// Runs until the log is dropped. Logs a problem when it appears or changes.
pub(super) async fn run(log: Weak<LogInner>) {
    let (mut interval, mut reported) = (SHORTEST_INTERVAL, None);
    loop {
        tokio::time::sleep(interval).await;
        let Some(log) = log.upgrade() else { return };
        let problem = match round(&log).await {
            Ok(RetentionState { retention, blocking, .. }) => {
                interval = (retention / 10).clamp(SHORTEST_INTERVAL, LONGEST_INTERVAL);
                (!blocking.is_empty()).then(|| blocked_by(&blocking))
            }
            Err(error) => {
                interval = (2 * interval).min(LONGEST_INTERVAL);
                Some(chain(&error))
            }
        };
        if let Some(problem) = problem.as_ref().filter(|_| problem != reported) {
            tracing::warn!("the log cannot remove expired records: {problem}");
        }
        reported = problem;
    }
}

async fn round(log: &LogInner) -> Result<RetentionState, TransportError> {
    log.retain().await?;
    log.retention_state().await
}

pub(super) fn blocked_by(groups: &[(String, String)]) -> String {
    let names = groups.iter().map(|(group, topic)| format!("{group:?} in {topic}")).collect::<Vec<_>>().join(", ");
    format!(
        "retention is blocked by the backlog of {names}. Start the consumer; if it is retired, run `malote consumer retire GROUP`, and \
         if it no longer reads the topic, add `--topic TOPIC`. `--force` confirms the loss of that backlog"
    )
}
