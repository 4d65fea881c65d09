//! See [`SagaLookups`].

use super::operator::decode;
use crate::{Postgres, Problem, Tx, error::sqlstate, saga::connection, sql::record::column};
use malote_core::{
    StoreError,
    inspect::InspectFuture,
    internal::{
        AcceptedCancellation, AnyTx, SagaLookups, SagaNotes, SignalTarget,
        document::Document,
        operator::{Query, RowSink},
        restore::Origin,
        signals::{Progress, SignalClaim},
    },
};
use sqlx::{PgConnection, Row, postgres::PgRow};
use std::any::Any;
use uuid::Uuid;

impl SagaLookups for Postgres {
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
        let query = self.inner.bind_query(query);
        self.with_context(doing, async move {
            let (query, tx) = (query?, connection(tx)?);
            decode(&query.fetch_all(tx).await?, rows)
        })
    }

    fn has_cancellations(&self) -> bool {
        true
    }

    fn restore_cancellations<'a>(&'a self, all: &'a [AcceptedCancellation]) -> InspectFuture<'a, u64> {
        let (sagas, envelopes): (Vec<_>, Vec<_>) = all.iter().map(|row| (row.saga, row.envelope)).unzip();
        let reasons = Vec::from_iter(all.iter().map(|row| row.reason.replace('\0', "\u{fffd}")));
        let query = self.inner.sql.restore_cancellations.query().bind(sagas).bind(envelopes).bind(reasons);
        let query = query
            .bind(column(all, |row| row.origin.as_ref().map(Origin::to_string)))
            .bind(column(all, |row| row.is_proven));
        self.with_context("restoring cancellations", async move { Ok(self.inner.fetch_all(query).await?.len() as u64) })
    }

    fn documents(&self) -> InspectFuture<'_, Vec<Document>> {
        Box::pin(async { Ok(self.saga_documents_of(None).await?.into_iter().map(|(_, document)| document).collect()) })
    }

    fn document_versions(&self) -> InspectFuture<'_, Vec<(String, u32)>> {
        self.with_context("listing saga documents", async move {
            match self.inner.fetch_all(self.inner.sql.list_saga_documents.query()).await {
                // the table is not migrated yet
                Err(error) if sqlstate(&error).as_deref() == Some("42P01") => Ok(Vec::new()),
                rows => rows?.iter().map(definition).collect(),
            }
        })
    }
}

#[doc(hidden)]
impl Postgres {
    pub async fn signal_target_in(
        &self,
        tx: &mut PgConnection,
        saga: Uuid,
    ) -> Result<Option<SignalTarget>, StoreError> {
        let query = self.inner.sql.find_signal_target.query().bind(saga).persistent(!self.inner.behind_pooler);
        let found = query.fetch_optional(tx).await.and_then(|row| row.as_ref().map(target).transpose());
        found.map_err(|error| Problem::from(error).while_doing(format!("reading saga {saga}")))
    }

    pub async fn claim_signal_in(&self, tx: &mut PgConnection, claim: &SignalClaim) -> Result<bool, StoreError> {
        let SignalClaim { saga, step, attempt, kind, digest, envelope, is_open } = claim;
        let wait = self.inner.sql.claim_signal.query().bind(*saga).bind(step.as_str()).bind(i64::from(*attempt));
        let query = wait.bind(kind.as_str()).bind(digest.as_str()).bind(*envelope).bind(*is_open);
        let row = query.persistent(!self.inner.behind_pooler).fetch_one(tx).await;
        let counts = row.and_then(|row| row.try_get(0));
        counts.map_err(|error| Problem::from(error).while_doing(format!("sending {kind} to saga {saga}")))
    }
}

fn definition(row: &PgRow) -> Result<(String, u32), sqlx::Error> {
    let version =
        u32::try_from(row.try_get::<i64, _>("version")?).map_err(|error| sqlx::Error::Decode(error.into()))?;
    Ok((row.try_get("definition")?, version))
}

fn target(row: &PgRow) -> Result<SignalTarget, sqlx::Error> {
    let (definition, version) = definition(row)?;
    let (has_ended, is_removed) = (row.try_get("has_ended")?, row.try_get("removed")?);
    let origin = row.try_get::<Option<&str>, _>("origin")?.and_then(Origin::parse);
    let progress = Progress::parse(row.try_get("heading")?, row.try_get("legs")?);
    Ok(SignalTarget { definition, version, has_ended, is_removed, outline: row.try_get("outline")?, origin, progress })
}
