//! See [`SagaLookups`].

use super::{
    super::{Sqlite, Tx, failed, saga::connection},
    operator::{bind, decode},
};
use crate::sql;
use malote_core::{
    StoreError,
    inspect::InspectFuture,
    internal::{
        AnyTx, SagaLookups, SagaNotes, SignalTarget,
        operator::{Query, RowSink},
        restore::Origin,
        signals::{Progress, SignalClaim},
    },
};
use sqlx::SqliteConnection;
use std::any::Any;
use uuid::Uuid;

type TargetRow = (String, u32, bool, bool, Option<String>, Option<String>, String, String);

impl SagaLookups for Sqlite {
    fn signal_target<'a>(&'a self, tx: &'a mut dyn Any, saga: Uuid) -> Option<InspectFuture<'a, Option<SignalTarget>>> {
        let tx = tx.downcast_mut::<Tx>()?;
        Some(Box::pin(self.signal_target_in(tx, saga)))
    }

    fn claim_signal<'a>(&'a self, tx: &'a mut dyn Any, claim: &'a SignalClaim) -> Option<InspectFuture<'a, bool>> {
        let tx = tx.downcast_mut::<Tx>()?;
        Some(Box::pin(self.claim_signal_in(tx, claim)))
    }

    fn saga_notes<'a>(&self, tx: &'a mut dyn Any) -> Option<&'a mut SagaNotes> {
        Some(&mut tx.downcast_mut::<Tx>()?.saga_notes)
    }

    fn query_in<'a>(
        &'a self,
        tx: &'a mut AnyTx,
        doing: &'a str,
        query: Query,
        rows: &'a mut dyn RowSink,
    ) -> InspectFuture<'a, ()> {
        Box::pin(async move {
            let Some(query) = bind(query).map_err(failed(doing))? else { return Ok(()) };
            let tx = connection(tx).map_err(failed(doing))?;
            decode(query.fetch(tx), rows).await.map(drop).map_err(failed(doing))
        })
    }
}

#[doc(hidden)]
impl Sqlite {
    pub async fn signal_target_in(
        &self,
        tx: &mut SqliteConnection,
        saga: Uuid,
    ) -> Result<Option<SignalTarget>, StoreError> {
        let query = sqlx::query_as(sql::statement("find_signal_target")).bind(saga.to_string());
        let row: Option<TargetRow> = query.fetch_optional(tx).await.map_err(failed(format!("reading saga {saga}")))?;
        Ok(row.map(|(definition, version, has_ended, is_removed, outline, origin, heading, legs)| SignalTarget {
            definition,
            version,
            has_ended,
            is_removed,
            outline,
            origin: origin.as_deref().and_then(Origin::parse),
            progress: Progress::parse(&heading, &legs),
        }))
    }

    /// SQLite has one writer, so no other claim can come between the read and the write.
    pub async fn claim_signal_in(&self, tx: &mut SqliteConnection, claim: &SignalClaim) -> Result<bool, StoreError> {
        let SignalClaim { saga, step, attempt, kind, digest, envelope, is_open } = claim;
        let doing = format!("sending {kind} to saga {saga}");
        let find =
            sqlx::query_scalar(sql::statement("find_signal_claim")).bind(saga.to_string()).bind(step).bind(attempt);
        let first: Option<String> = find.fetch_optional(&mut *tx).await.map_err(failed(&*doing))?;
        if let Some(first) = first {
            return Ok(first == *digest);
        }
        if *is_open {
            let save = sqlx::query(sql::statement("save_signal_claim")).bind(saga.to_string()).bind(step).bind(attempt);
            save.bind(digest).bind(envelope.to_string()).execute(tx).await.map_err(failed(doing))?;
        }
        Ok(*is_open)
    }
}
