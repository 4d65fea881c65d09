//! The table `malote_pause`.

use crate::store::{
    Sqlite, WriterKind, failed,
    inspect::{end, note},
    record::Query,
};
use malote_core::{
    StoreError,
    inspect::{AuditInfo, InspectFuture},
    internal::{Pause, Pauses},
};
use sqlx::query;

impl Pauses for Sqlite {
    fn pause<'a>(&'a self, audit: &'a AuditInfo, consumer: &'a str, dry: bool) -> InspectFuture<'a, bool> {
        let insert = query(include_str!("../../../sql/insert_pause.sql")).bind(consumer);
        Box::pin(change(self, insert.bind(&audit.actor).bind(&audit.reason), audit, "pause", consumer, dry))
    }

    fn resume<'a>(&'a self, audit: &'a AuditInfo, consumer: &'a str, dry: bool) -> InspectFuture<'a, bool> {
        let remove = query(include_str!("../../../sql/remove_pause.sql")).bind(consumer);
        Box::pin(change(self, remove, audit, "resume", consumer, dry))
    }

    fn pauses(&self) -> InspectFuture<'_, Vec<Pause>> {
        Box::pin(self.find("listing paused consumers", query(include_str!("../../../sql/list_pauses.sql"))))
    }
}

async fn change(
    store: &Sqlite,
    statement: Query<'_>,
    audit: &AuditInfo,
    action: &str,
    consumer: &str,
    dry: bool,
) -> Result<bool, StoreError> {
    let doing = "pausing or resuming a consumer";
    audit.check(doing)?;
    let mut tx = store.lock(WriterKind::Request).await?;
    let changed = statement.execute(&mut *tx).await.map_err(failed(doing))?.rows_affected() > 0;
    let outcome = if changed { format!("{action}d") } else { "no change".to_owned() };
    note(&mut tx, audit, action, &format!("consumer {consumer}"), &outcome).await?;
    end(tx, dry, || ()).await.map(|()| changed)
}
