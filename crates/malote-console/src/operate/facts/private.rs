//! What is treated as payload besides the events' own: the states of sagas, and the details of failures.

use super::{Facts, Service, ServiceFacts};
use crate::operate::{
    failure_details::{self, FailureDetail},
    story::{event_label, id_of},
};
use malote::chain;
use serde::Serialize;
use std::collections::BTreeMap;
use uuid::Uuid;

/// The latest failure of one of a flow's messages.
#[derive(Serialize)]
pub struct FlowFailure {
    /// The message's type.
    #[serde(rename = "type")]
    pub kind: String,
    /// Its error message and stack.
    #[serde(flatten)]
    pub detail: FailureDetail,
}

/// Adds the state of each saga. One that cannot be read stays empty, and gets a note.
pub async fn read_states(facts: &mut Facts, services: &[Service], notes: &mut Vec<String>) {
    for known in &mut facts.services {
        let Some(service) = services.iter().find(|service| service.name == known.name) else { continue };
        for of in &mut known.sagas {
            match state(service, of.saga.id).await {
                Ok(state) => of.saga.state = state,
                Err(why) => notes.push(format!("the state of saga {} cannot be read: {why}", of.saga.id)),
            }
        }
    }
}

async fn state(service: &Service, id: Uuid) -> Result<String, String> {
    let store = service.store().await?;
    let saga = store.saga(id).await.map_err(|error| chain(&error))?;
    saga.map(|saga| saga.state).ok_or_else(|| "the saga was removed".to_owned())
}

/// Reads the stored details of the flow's failures. A service that cannot be read gets a note.
pub async fn read_failures(facts: &Facts, services: &[Service], notes: &mut Vec<String>) -> Vec<FlowFailure> {
    let mut failures = Vec::new();
    for known in &facts.services {
        let types = failed_types(known);
        let Some(service) = services.iter().find(|of| of.name == known.name && !types.is_empty()) else { continue };
        let ids = Vec::from_iter(types.keys().copied());
        match failure_details::read(service, &ids).await {
            Ok(details) => failures.extend(details.into_iter().map(|detail| {
                let kind = types.get(&detail.event_id).copied().flatten().map_or("a message", event_label);
                FlowFailure { kind: kind.to_owned(), detail }
            })),
            Err(why) => notes.push(format!("the failure details of {} cannot be read: {why}", known.name)),
        }
    }
    failures
}

/// A service's parked and dead messages, each with its type.
fn failed_types(service: &ServiceFacts) -> BTreeMap<Uuid, Option<&str>> {
    let parked = service.parked.iter().filter_map(|row| Some((id_of(&row.what)?, row.kind.as_deref())));
    let dead = service.dead.iter().filter_map(|row| Some((id_of(&row.what)?, row.kind.as_deref())));
    parked.chain(dead).collect()
}
