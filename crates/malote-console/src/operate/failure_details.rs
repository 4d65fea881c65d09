//! Reads the messages and stacks of failures. Show them only where a payload would be shown.

use crate::operate::facts::Service;
use malote::{
    StoreError, chain,
    inspect::{DeadRow, Inspect},
};
pub use malote_core::internal::failure_details::FailureDetail;
use uuid::Uuid;

/// The details of those events that are parked or dead in this service.
pub async fn read(service: &Service, event_ids: &[Uuid]) -> Result<Vec<FailureDetail>, String> {
    let store = service.store().await?;
    FailureDetail::list(store, event_ids).await.map_err(|error| chain(&error))
}

/// The details of these dead letters.
pub async fn of_letters(store: &dyn Inspect, letters: &[DeadRow]) -> Result<Vec<FailureDetail>, StoreError> {
    let ids: Vec<Uuid> = letters.iter().filter_map(|row| row.what.split(' ').next()?.parse().ok()).collect();
    let mut details = FailureDetail::list(store, &ids).await?;
    details.retain(|detail| {
        let by = format!("consumer {}", detail.consumer);
        letters.iter().any(|row| row.by == by && row.what == detail.what)
    });
    Ok(details)
}
