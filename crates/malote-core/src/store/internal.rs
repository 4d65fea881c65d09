//! The internal port, which only malote's own stores implement.

use super::{
    Admissions, AnchoredOutbox, Calls, DeferredReplies, Deliveries, Evidence, HasPolls, Lanes, Offsets, OpenFlows,
    Pauses, Requests, SagaLookups, StoredMessages, TextEncoding, executor::Executor,
};
use crate::{finding::Incidents, identity::Identities, port::Failovers, routing::RoutingStore, transport::Placements};

/// All internal store traits.
pub trait InternalStore:
    Admissions
    + AnchoredOutbox
    + Calls
    + DeferredReplies
    + Evidence
    + Failovers
    + Deliveries
    + HasPolls
    + Identities
    + Incidents
    + Lanes
    + OpenFlows
    + Offsets
    + Executor
    + Pauses
    + Placements
    + Requests
    + RoutingStore
    + SagaLookups
    + StoredMessages
    + TextEncoding
    + Send
    + Sync
{
}
impl<S> InternalStore for S where
    S: Admissions
        + AnchoredOutbox
        + Calls
        + DeferredReplies
        + Evidence
        + Failovers
        + Deliveries
        + HasPolls
        + Identities
        + Incidents
        + Lanes
        + OpenFlows
        + Offsets
        + Executor
        + Pauses
        + Placements
        + Requests
        + RoutingStore
        + SagaLookups
        + StoredMessages
        + TextEncoding
        + Send
        + Sync
{
}
