//! Finds the events that a seek or a start position has skipped.

use super::Event;
use malote::{
    StoreError,
    inspect::{HandledRow, Inspect},
};
use malote_core::internal::{operator::Operator, positions::skip_marker_id};
use std::collections::HashMap;

/// Adds a row in the state `skipped` for each, unless its consumer has received it since.
pub(super) async fn add(
    store: &dyn Inspect,
    events: &[Event],
    handled: &mut Vec<HandledRow>,
) -> Result<(), StoreError> {
    let Some(internal) = store.internal().filter(|_| !events.is_empty()) else { return Ok(()) };
    let by_marker: HashMap<_, _> = events.iter().map(|event| (skip_marker_id(event.id), event.id)).collect();
    let (markers, mut skipped) = (Vec::from_iter(by_marker.keys().copied()), Vec::new());
    for row in store.handled(&markers).await? {
        skipped.extend(by_marker.get(&row.event).map(|event| (row.consumer, *event, row.at)));
    }
    for start in Operator::new(internal).type_starts().await? {
        let earlier = events.iter().filter(|event| event.kind == start.subscription && start.excludes(event.at));
        skipped.extend(earlier.map(|event| (start.consumer.clone(), event.id, start.at)));
    }
    for (consumer, event, at) in skipped {
        if !handled.iter().any(|row| row.event == event && row.consumer == consumer) {
            handled.push(HandledRow { consumer, event, source: None, state: "skipped".into(), at });
        }
    }
    Ok(())
}
