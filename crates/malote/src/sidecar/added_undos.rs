//! Withholds an empty undo if another release has run its step with a function that needs a real one. See [`AddedUndo`].

use crate::{lock::lock, outbox::Outbox};
use chrono::{DateTime, Utc};
use malote_core::{
    Store as _, StoreError,
    inspect::Inspect,
    internal::document::{AddedUndo, Deployed, Document},
    saga::OperationId,
};
use malote_postgres::Postgres;
use std::{collections::HashMap, sync::Mutex};

pub(super) struct AddedUndos {
    outbox: Outbox<Postgres>,
    deployed: Deployed,
    /// When this process has first run each such step, by the prefix of its settings and the sagas' version.
    first_calls: Mutex<HashMap<(String, u32), DateTime<Utc>>>,
}

impl AddedUndos {
    pub(super) fn new(outbox: Outbox<Postgres>, deployed: Deployed) -> Self {
        Self { outbox, deployed, first_calls: Mutex::default() }
    }

    /// It must precede the call of a step's function.
    pub(super) async fn record(
        &self,
        document: &Document,
        kind: &str,
        operation: &OperationId,
    ) -> Result<(), StoreError> {
        let Some(version) = self.deployed.adds_undo(document, kind) else { return Ok(()) };
        let prefix = AddedUndo::prefix_of(document, &operation.leg.step);
        let last_call = self.outbox.clock().now();
        let first_call = *lock(&self.first_calls).entry((prefix.clone(), document.version())).or_insert(last_call);
        let setting =
            [AddedUndo { older_version: document.version(), version, first_call, last_call }.setting(&prefix)];
        self.outbox.store().keep_settings(&setting[0].0, &setting).await
    }

    /// The version whose undo this call needs, if this release has only an empty one.
    pub(super) async fn needed(
        &self,
        document: &Document,
        kind: &str,
        operation: &OperationId,
    ) -> Result<Option<u32>, StoreError> {
        if !self.deployed.has_empty_undo(document, kind) {
            return Ok(None);
        }
        let (store, prefix) = (self.outbox.store(), AddedUndo::prefix_of(document, &operation.leg.step));
        let periods = Vec::from_iter(store.settings(&prefix).await?.iter().filter_map(|it| AddedUndo::of(&prefix, it)));
        if periods.is_empty() {
            return Ok(None);
        }
        let history = store.saga_log(operation.saga).await?;
        let covering = periods.iter().filter(|period| period.may_cover(document.version(), &operation.leg, &history));
        let Some(version) = covering.map(|period| period.version).max() else { return Ok(None) };
        let step = &operation.leg.step;
        if self.deployed.waives_undo(document, step) {
            tracing::warn!(saga = %operation.saga, "a waiver excuses `undo:{step}`, although version {version} may have run that step");
            return Ok(None);
        }
        Ok(Some(version))
    }
}
