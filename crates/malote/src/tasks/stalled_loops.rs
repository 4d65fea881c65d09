//! Resumes the loops that release 0.6.0 has left, as after a rollback.
//!
//! That release applies an element's reply, but does not send the next element. The saga then has no timer, so nothing else would move it.

use malote_core::{
    ServiceStore, StoreError,
    inspect::AuditInfo,
    internal::document::Document,
    saga::{SagaAction, SagaFilter, Status},
};
use std::time::Duration;

/// Loops are resumed only once 0.6.0 has been gone for longer than this, so most healthy sagas need not be read.
const IDLE: Duration = Duration::from_secs(60);
/// The most idle sagas of one version that are examined.
const MAX_SAGAS: u32 = 100_000;

/// Requests a retry of each such saga of this version.
pub(super) async fn resume<S: ServiceStore>(store: &S, document: &Document) -> Result<(), StoreError> {
    let idle = SagaFilter {
        definition: Some(document.name().into()),
        version: Some(document.version()),
        statuses: vec![Status::Running],
        older_than: Some(IDLE),
        step: None,
    };
    let audit = AuditInfo { actor: "malote".into(), reason: "release 0.6.0 has not continued the loop".into() };
    for row in store.sagas(&idle, MAX_SAGAS).await? {
        if row.steps.iter().all(|leg| leg.part.is_none()) {
            continue;
        }
        let is_stalled = store.saga(row.id).await?.is_some_and(|saga| saga.stalled_part().is_some());
        // another process may have requested it already
        if is_stalled && store.open_deeds(row.id).await?.is_empty() {
            store.ask_deed(&audit, row.id, &SagaAction::Retry { step: None }).await?;
        }
    }
    Ok(())
}
