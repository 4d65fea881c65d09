//! Resumes the loops that release 0.6.0 has left, as after a rollback.
//!
//! That release applies an element's reply, but does not send the next element. The loop then has no timer, so nothing else would move it.

use malote_core::{
    ServiceStore, StoreError,
    inspect::AuditInfo,
    internal::{document::Document, operator::Operator},
    saga::{SagaAction, SagaFilter, Status},
};

/// The most sagas that are examined at one loop. Those that have been idle longest come first.
const MAX_SAGAS: u32 = 20_000;

/// Requests a retry of each such saga of this version.
pub(super) async fn resume<S: ServiceStore>(store: &S, document: &Document) -> Result<(), StoreError> {
    let Some(operator) = Operator::of(store) else { return Ok(()) };
    let audit = AuditInfo { actor: "malote".into(), reason: "release 0.6.0 has not continued the loop".into() };
    for step in document.loops() {
        let at_loop = SagaFilter {
            definition: Some(document.name().into()),
            version: Some(document.version()),
            statuses: vec![Status::Running],
            older_than: None,
            step: Some(step.into()),
        };
        let ids = Vec::from_iter(store.sagas(&at_loop, MAX_SAGAS).await?.into_iter().map(|row| row.id));
        for id in operator.stalled_loops(&ids).await? {
            // another process may have requested it already
            if store.open_deeds(id).await?.is_empty() {
                store.ask_deed(&audit, id, &SagaAction::Retry { step: None }).await?;
            }
        }
    }
    Ok(())
}
