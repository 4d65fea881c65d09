//! The table `malote_consumer_offset`.

use crate::{
    sql,
    store::{Sqlite, WriterKind, failed},
};
use malote_core::{
    StoreError,
    inspect::InspectFuture,
    internal::{OffsetClaim, OffsetSave, Offsets, StoredOffset},
};
use serde_json::{Value, json};
use sqlx::{query, query_as};

impl Offsets for Sqlite {
    fn offsets<'a>(&'a self, consumer: &'a str) -> InspectFuture<'a, Vec<StoredOffset>> {
        let list = query(sql::statement("list_offsets")).bind(consumer);
        Box::pin(self.find("reading the stored offsets", list))
    }

    fn claim_offsets<'a>(
        &'a self,
        consumer: &'a str,
        owner: i64,
        claims: &'a [OffsetClaim],
    ) -> InspectFuture<'a, Vec<(String, i32)>> {
        let row = |c: &OffsetClaim| json!([c.topic, c.partition, c.topic_id, c.offset, c.expected]);
        let sql = sql::statement("claim_offsets");
        Box::pin(self.write_offsets("claiming offsets", sql, consumer, owner, claims.iter().map(row).collect()))
    }

    fn save_offsets<'a>(
        &'a self,
        consumer: &'a str,
        owner: i64,
        saves: &'a [OffsetSave],
    ) -> InspectFuture<'a, Vec<(String, i32)>> {
        let row = |save: &OffsetSave| json!([save.topic, save.partition, save.offset, save.saved]);
        let sql = sql::statement("save_offsets");
        Box::pin(self.write_offsets("saving offsets", sql, consumer, owner, saves.iter().map(row).collect()))
    }

    fn can_fail_over(&self) -> bool {
        false
    }
}

impl Sqlite {
    /// Runs a statement that returns the partitions that it has written. The commit is synced, or a power cut would leave
    /// the group ahead of the database, which looks like a restore.
    async fn write_offsets(
        &self,
        doing: &str,
        sql: &'static str,
        consumer: &str,
        owner: i64,
        rows: Value,
    ) -> Result<Vec<(String, i32)>, StoreError> {
        let mut tx = self.lock(WriterKind::Task).await?;
        let write = query_as(sql).bind(consumer).bind(owner).bind(rows.to_string());
        let written = write.fetch_all(&mut *tx).await.map_err(failed(doing))?;
        tx.commit(doing, || ()).await?;
        Ok(written)
    }
}
