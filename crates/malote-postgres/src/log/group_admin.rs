//! See [`GroupAdmin`].

use super::Log;
use chrono::{DateTime, Utc};
use malote_core::{
    BoxFuture, TransportError,
    internal::positions::{GroupAdmin, PartitionBounds},
};
use sqlx::{Row, postgres::PgRow};
use std::time::SystemTime;

impl GroupAdmin for Log {
    fn bounds<'a>(
        &'a self,
        _group: &'a str,
        topics: &'a [String],
        time: SystemTime,
    ) -> BoxFuture<'a, Result<Vec<PartitionBounds>, TransportError>> {
        let query = self.0.database.sql.list_bounds.query().bind(topics).bind(DateTime::<Utc>::from(time));
        Box::pin(self.0.database.query("reading the offsets of topics", query, read_bounds))
    }

    fn has_members<'a>(&'a self, group: &'a str) -> BoxFuture<'a, Result<bool, TransportError>> {
        let query = self.0.database.sql.has_members.query().bind(group);
        Box::pin(self.0.database.query_one("listing the members of a group", query, |row| row.try_get::<bool, _>(0)))
    }

    fn remove<'a>(&'a self, group: &'a str, successor: Option<&'a str>) -> BoxFuture<'a, Result<bool, TransportError>> {
        Box::pin(async move {
            if let Some(successor) = successor {
                let query = self.0.database.sql.rename_group.query().bind(group).bind(successor);
                self.0.database.query("renaming a group", query, |_| Ok(())).await?;
            }
            self.forget_group(group).await.map(|_| true)
        })
    }
}

fn read_bounds(row: &PgRow) -> Result<PartitionBounds, sqlx::Error> {
    let (topic, partition, topic_id, first, at_time, end) = sqlx::FromRow::from_row(row)?;
    Ok(PartitionBounds { topic, partition, topic_id, first, at_time, end })
}
