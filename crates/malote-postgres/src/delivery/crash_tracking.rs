//! Records partition owners and unfinished runs, to identify messages that crash their process.

use crate::{
    Tx,
    sql::{Statement, record::texts},
    store::Inner,
};
use malote_core::{ProcessId, StoreError};
use sqlx::Row;
use std::collections::{HashMap, HashSet};

impl Inner {
    pub(crate) async fn take_custody(
        &self,
        consumer: &str,
        who: ProcessId,
        partitions: &[(String, i32)],
    ) -> Result<Vec<bool>, StoreError> {
        if partitions.is_empty() {
            return Ok(Vec::new());
        }
        let take = async {
            let (topics, numbers): (Vec<String>, Vec<i32>) = partitions.iter().cloned().unzip();
            let query = self.sql.claim_custody.query().bind(consumer).bind(who.0).bind(topics).bind(numbers);
            let rows = self.fetch_all(query).await?;
            rows.iter()
                .map(|row| Ok((row.try_get("topic")?, row.try_get("partition")?)))
                .collect::<Result<HashSet<(String, i32)>, sqlx::Error>>()
        };
        let left = take.await.map_err(|error| self.failed(format!("acquiring partitions for {consumer}"), error))?;
        Ok(partitions.iter().map(|partition| left.contains(partition)).collect())
    }

    pub(crate) async fn give_back(&self, consumer: &str, who: ProcessId) -> Result<(), StoreError> {
        let released = self.execute(self.sql.release_custody.query().bind(consumer).bind(who.0)).await;
        released.map(drop).map_err(|error| self.failed(format!("releasing the partitions of {consumer}"), error))
    }

    /// Runs a statement that returns unfinished runs, and gives their number for each of `what`.
    pub(crate) async fn count_runs(
        &self,
        sql: &Statement,
        consumer: &str,
        what: &[String],
    ) -> Result<Vec<u32>, StoreError> {
        let names = texts(what);
        let count = async {
            let rows = self.fetch_all(sql.query().bind(consumer).bind(&names)).await?;
            rows.iter()
                .map(|row| Ok((row.try_get("what")?, row.try_get("begun")?)))
                .collect::<Result<HashMap<String, i32>, sqlx::Error>>()
        };
        let begun = count.await.map_err(|error| self.failed(format!("recording handler runs of {consumer}"), error))?;
        Ok(names.iter().map(|name| begun.get(name).map_or(0, |begun| begun.unsigned_abs())).collect())
    }

    pub(crate) async fn runs_ended(&self, tx: &mut Tx, consumer: &str, what: &[String]) -> Result<(), StoreError> {
        let ended = self.sql.end_runs.query().bind(consumer).bind(texts(what)).execute(&mut **tx).await;
        ended.map(drop).map_err(|error| self.failed(format!("clearing handler runs of {consumer}"), error))
    }
}
