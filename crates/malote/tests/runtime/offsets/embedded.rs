//! The scenarios of `recovery.rs` on the embedded log.

use super::recovery::{Broker, Worker};
use crate::common::*;
use malote::{Transport, sqlite::Embedded};
use malote_core::internal::IncidentKind;
use sqlx::{AssertSqlSafe, Executor};
use std::sync::Arc;

struct LogFile {
    path: String,
    log: Embedded,
}

impl LogFile {
    async fn new() -> Self {
        let path = temp_path("log.db");
        Self { log: Embedded::builder().partitions(1).lease(HOUR).open(&path).await.unwrap(), path }
    }

    async fn execute(&self, sql: String) {
        connect_to_log(&self.path).await.execute(AssertSqlSafe(sql)).await.unwrap();
    }
}

impl Broker for LogFile {
    fn transport(&self) -> Arc<dyn Transport> {
        Arc::new(self.log.clone())
    }
    async fn committed(&self) -> Option<i64> {
        let query = sqlx::query_scalar("SELECT next FROM assignment WHERE tracked IS next");
        query.fetch_optional(&mut connect_to_log(&self.path).await).await.unwrap()
    }
    async fn delete_group(&self) {
        assert!(self.log.forget_group("worker").await.unwrap());
    }
    async fn reset_group(&self, offset: i64) {
        self.execute(format!("UPDATE assignment SET next = {offset}")).await;
    }
    async fn remove_records(&self, before: i64) {
        self.execute(format!("DELETE FROM record WHERE at < (1 << 40) + {before}")).await;
    }
    async fn recreate_topic(&mut self) {
        *self = Self::new().await;
    }
}

macro_rules! on_the_log {
    ($($scenario:ident),+) => {
        $(async fn $scenario<S: TestStore>(store: S) {
            super::recovery::$scenario(store, LogFile::new().await).await;
        })+
        on_each_store!($($scenario),+, holes_are_noticed_while_reading);
    };
}

on_the_log!(
    a_restored_database_rewinds,
    a_database_that_goes_back_under_its_consumer_rewinds,
    expired_offsets_repeat_nothing_and_resets_are_followed,
    removed_records_are_an_incident_at_once,
    a_recreated_topic_is_read_from_its_start
);

async fn holes_are_noticed_while_reading<S: TestStore>(store: S) {
    let worker = Worker::new(store, LogFile::new().await);
    worker.send(0..9).await;
    worker.broker.execute("DELETE FROM record WHERE at - (1 << 40) IN (2, 3)".into()).await;
    let running = serve(worker.service()).await;
    worker.expect([0..2, 4..9]).await;
    // as if another process had written a record, which is gone before it is read
    worker.broker.execute("UPDATE partition SET next = 10".into()).await;
    let lost = |end| (IncidentKind::RecordsLost, end);
    worker.expect_incidents(&["offsets 2 to 3 (2 records).", "offset 9 (1 record)."].map(lost)).await;
    worker.until_committed(10).await;
    running.stop().await;
}
