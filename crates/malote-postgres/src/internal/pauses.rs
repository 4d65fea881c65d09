//! The table `pause`.

use crate::{Postgres, inspect::end, record::text, sql::Query, store::Inner};
use malote_core::{
    inspect::{AuditInfo, InspectFuture},
    internal::{Pause, Pauses},
};

impl Pauses for Postgres {
    fn pause<'a>(&'a self, audit: &'a AuditInfo, consumer: &'a str, dry: bool) -> InspectFuture<'a, bool> {
        let insert = self.inner.sql.insert_pause.query().bind(text(consumer));
        let insert = insert.bind(text(&audit.actor)).bind(text(&audit.reason));
        self.action(audit, "pausing a consumer", change(&self.inner, insert, audit, "pause", consumer, dry))
    }

    fn resume<'a>(&'a self, audit: &'a AuditInfo, consumer: &'a str, dry: bool) -> InspectFuture<'a, bool> {
        let remove = self.inner.sql.remove_pause.query().bind(text(consumer));
        self.action(audit, "resuming a consumer", change(&self.inner, remove, audit, "resume", consumer, dry))
    }

    fn pauses(&self) -> InspectFuture<'_, Vec<Pause>> {
        self.list("listing paused consumers", self.inner.sql.list_pauses.query())
    }
}

async fn change(
    store: &Inner,
    statement: Query,
    audit: &AuditInfo,
    action: &str,
    consumer: &str,
    dry: bool,
) -> Result<bool, sqlx::Error> {
    let mut tx = store.begin().await?;
    let changed = statement.execute(&mut *tx).await?.rows_affected() > 0;
    let outcome = if changed { format!("{action}d") } else { "no change".to_owned() };
    store.note(&mut tx, audit, action, &format!("consumer {consumer}"), &outcome).await?;
    end(tx, dry).await.map(|()| changed)
}
