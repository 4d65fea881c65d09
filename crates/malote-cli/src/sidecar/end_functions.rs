//! Finds the end functions that sagas need and this release lacks. Their events have a topic that it does not read.

use crate::output::CommandError;
use malote::{
    StoreError,
    inspect::Inspect,
    postgres::Postgres,
    saga::{SagaFilter, Status},
};
use malote_core::internal::document::Deployed;

/// Returns a warning for each stored version that is affected.
pub(super) async fn check(service: &str, store: &Postgres, deployed: &Deployed) -> Result<Vec<String>, CommandError> {
    let failed = |error: StoreError| CommandError::new(service, malote::chain(&error));
    let mut warnings = Vec::new();
    if deployed.versions().is_empty() {
        return Ok(warnings);
    }
    for document in store.saga_documents(service).await.map_err(failed)? {
        let (saga, version) = (document.name(), document.version());
        let is_lacking = document.end_function().is_some_and(|kind| deployed.ended_by(kind).is_none());
        let Some(highest) = deployed.highest(saga).filter(|_| is_lacking) else { continue };
        // after a rollback, even a saga that has ended may not have had its call
        let statuses = Status::ALL.into_iter().filter(|status| version > highest || !status.is_final()).collect();
        let filter =
            SagaFilter { definition: Some(saga.into()), version: Some(version), statuses, ..Default::default() };
        if !store.sagas(&filter, 1).await.map_err(failed)?.is_empty() {
            warnings.push(format!(
                "the sagas of {saga} version {version} have an end function that this release lacks; it runs only once it is deployed again"
            ));
        }
    }
    warnings.iter().for_each(|warning| tracing::warn!(service, "{warning}"));
    Ok(warnings)
}
