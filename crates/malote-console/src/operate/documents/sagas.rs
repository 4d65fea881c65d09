//! Sagas with their business keys and what they wait for.

use crate::operate::story::Story;
use chrono::{DateTime, Utc};
use malote::{StoreError, inspect::Inspect, saga::SagaRow};
use malote_core::internal::operator::{Operator, SagaDetails, SagaWait};
use serde::Serialize;
use std::collections::HashMap;
use uuid::Uuid;

/// A custom store has none.
pub async fn saga_details(store: &dyn Inspect, ids: &[Uuid]) -> Result<HashMap<Uuid, SagaDetails>, StoreError> {
    match Operator::of(store) {
        Some(operator) => Box::pin(operator.saga_details(ids)).await,
        None => Ok(HashMap::new()),
    }
}

/// A saga in a list.
#[derive(Serialize)]
pub struct SagaEntry {
    #[serde(flatten)]
    pub row: SagaRow,
    #[serde(flatten)]
    pub details: SagaDetails,
}

impl SagaEntry {
    pub async fn read(store: &dyn Inspect, rows: Vec<SagaRow>) -> Result<Vec<Self>, StoreError> {
        let ids: Vec<Uuid> = rows.iter().map(|row| row.id).collect();
        let mut details = saga_details(store, &ids).await?;
        Ok(rows.into_iter().map(|row| Self { details: details.remove(&row.id).unwrap_or_default(), row }).collect())
    }

    /// In the future while the saga waits within a long deadline.
    pub fn idle_since(&self) -> DateTime<Utc> {
        self.details.idle_since.max(self.row.changed_at)
    }
}

/// A saga of a flow.
#[derive(Clone, Debug, Serialize)]
pub struct FlowSaga {
    pub service: String,
    pub id: Uuid,
    pub definition: String,
    /// Its key or ID, quoted for a command line.
    #[serde(skip)]
    pub argument: String,
    #[serde(flatten)]
    pub details: SagaDetails,
}

impl FlowSaga {
    /// The waits that [`Story::pending`] leaves out.
    pub fn passive_waits(&self) -> impl Iterator<Item = &SagaWait> {
        self.details.waiting.iter().filter(|wait| !wait.has_command())
    }

    pub fn describe(&self, wait: &SagaWait, now: DateTime<Utc>) -> String {
        format!("the saga {} {}", self.definition, wait.describe(now))
    }
}

/// A flow with its sagas.
#[derive(Serialize)]
pub struct FlowDocument<'a> {
    #[serde(flatten)]
    pub story: &'a Story,
    pub sagas: &'a [FlowSaga],
}
