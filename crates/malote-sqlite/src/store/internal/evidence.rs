//! The table `malote_finding`, and the diagnosis's costlier checks.

use crate::{
    sql,
    store::{Sqlite, WriterKind, failed, record::Query},
};
use chrono::{DateTime, Utc};
use malote_core::{
    StoreError, cut_reason,
    inspect::{InspectFuture, Severity},
    internal::{Evidence, ParkedWait, StoredFinding, diagnosis::Kind},
};
use sqlx::query;

impl Evidence for Sqlite {
    fn stored_findings(&self) -> InspectFuture<'_, Vec<StoredFinding>> {
        let list = self.find("listing stored findings", query(sql::statement("list_findings")));
        Box::pin(self.cached_if_empty(&self.0.poll_cache.findings, String::new(), list))
    }

    fn save_finding<'a>(
        &'a self,
        kind: Kind,
        subject: &'a str,
        summary: &'a str,
        since: Option<DateTime<Utc>>,
    ) -> InspectFuture<'a, ()> {
        let save = query(sql::statement("save_finding")).bind(kind.as_str()).bind(subject);
        let since = since.map(|at| at.timestamp_millis());
        let seconds = kind.lifetime().map(|time| time.as_secs().cast_signed());
        Box::pin(write(self, "storing a finding", save.bind(cut_reason(summary)).bind(seconds).bind(since)))
    }

    fn remove_finding<'a>(&'a self, kind: Kind, subject: &'a str) -> InspectFuture<'a, ()> {
        let remove = query(sql::statement("remove_finding")).bind(kind.as_str()).bind(subject);
        Box::pin(write(self, "deleting a finding", remove))
    }

    fn parked_waits(&self, limit: u32) -> InspectFuture<'_, Vec<ParkedWait>> {
        let waits = query(sql::statement("status_waits")).bind(limit);
        Box::pin(self.find("reading what parked keys wait for", waits))
    }

    fn is_disk_full(&self) -> InspectFuture<'_, bool> {
        Box::pin(async move { Ok(crate::store::inspect::doctor::space(self).grade == Severity::Fault) })
    }
}

async fn write(store: &Sqlite, doing: &'static str, statement: Query<'_>) -> Result<(), StoreError> {
    let mut tx = store.lock(WriterKind::Task).await?;
    statement.execute(&mut *tx).await.map_err(failed(doing))?;
    tx.commit(doing, || ()).await
}
