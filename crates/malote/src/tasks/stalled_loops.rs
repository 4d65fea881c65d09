//! Resumes the loops that release 0.6.0 has left, as after a rollback.
//!
//! That release applies an element's reply, but does not send the next element. The loop then has no timer, so nothing
//! else would move it.

use crate::context::ServiceContext;
use malote_core::{
    ServiceStore, StoreError, chain,
    inspect::AuditInfo,
    internal::{document::Document, operator::Operator},
    saga::{SagaAction, SagaFilter, Status},
};
use std::time::Duration;

/// The most sagas that are examined at one loop. Those that have been idle longest come first.
const MAX_SAGAS: u32 = 20_000;

/// The pause after a database error.
const RETRY_INTERVAL: Duration = Duration::from_secs(10);

/// Requests a retry of each such saga of these documents. After an error, it tries again.
pub(super) async fn resume<S: ServiceStore>(sidecar: &ServiceContext<S>, documents: &[Document]) {
    for document in documents {
        for step in document.loops() {
            while let Err(error) = resume_loop(sidecar, document, step).await {
                tracing::warn!(service = %sidecar.name, "could not search for stalled loops: {}", chain(&error));
                tokio::time::sleep(RETRY_INTERVAL).await;
            }
        }
    }
}

async fn resume_loop<S: ServiceStore>(
    sidecar: &ServiceContext<S>,
    document: &Document,
    step: &str,
) -> Result<(), StoreError> {
    let store = &sidecar.store;
    let Some(operator) = Operator::of(store) else { return Ok(()) };
    let at_loop = SagaFilter {
        definition: Some(document.name().into()),
        version: Some(document.version()),
        statuses: vec![Status::Running],
        older_than: None,
        step: Some(step.into()),
    };
    let ids = Vec::from_iter(store.sagas(&at_loop, MAX_SAGAS).await?.into_iter().map(|row| row.id));
    if ids.len() >= MAX_SAGAS as usize {
        tracing::warn!(service = %sidecar.name, saga = document.name(), step,
            "only the oldest {MAX_SAGAS} sagas at this loop were examined; after a rollback to 0.6.0, retry the others");
    }
    let audit = AuditInfo { actor: "malote".into(), reason: "release 0.6.0 has not continued the loop".into() };
    for id in operator.stalled_loops(&ids).await? {
        // another replica may have requested the retry meanwhile, or have applied it
        let is_requested = !store.open_deeds(id).await?.is_empty();
        if !is_requested && !operator.stalled_loops(&[id]).await?.is_empty() {
            store.ask_deed(&audit, id, &SagaAction::Retry { step: None }).await?;
        }
    }
    Ok(())
}
