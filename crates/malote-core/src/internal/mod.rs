//! What malote's own crates need from its own stores and transports. No part of the public API: it may change in any release.
//!
//! [`Inspect::internal`](crate::inspect::Inspect::internal) gives access. A store written elsewhere has none of this, and
//! whatever depends on it is reported as unknown.

#[cfg(feature = "schemars")]
mod adjacent_tags;
mod admissions;
mod adopted;
mod calls;
mod checkpoint;
mod deliveries;
pub mod delivery;
pub mod diagnosis;
pub mod document;
mod encoding;
mod evidence;
mod failover;
pub mod failure_details;
mod group;
pub mod identity;
mod incidents;
mod lanes;
mod limits;
pub mod log;
mod offsets;
mod open_flows;
pub mod operator;
mod outbox;
pub mod pattern;
mod pauses;
mod polls;
pub mod positions;
mod receipts;
pub mod reconcile;
mod replies;
mod requests;
pub mod routing;
mod saga_lookups;
pub mod saga_losses;
pub mod saga_origins;
pub mod saga_proofs;
pub mod saga_repeats;
pub mod saga_timers;
pub mod saga_waits;
pub mod schemas;
pub mod signals;
mod start;
mod stored;
pub mod text;

pub use crate::derived_id::id_seed;
pub use admissions::*;
pub use adopted::*;
pub use calls::*;
pub use checkpoint::*;
pub use deliveries::*;
pub use encoding::*;
pub use evidence::*;
pub use failover::*;
pub use group::*;
pub use incidents::*;
pub use lanes::*;
pub use limits::*;
pub use offsets::*;
pub use open_flows::*;
pub use outbox::*;
pub use pauses::*;
pub use polls::*;
pub use receipts::*;
pub use replies::*;
pub use requests::*;
pub use saga_lookups::*;
pub use start::*;
pub use stored::*;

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
    + identity::Identities
    + Incidents
    + Lanes
    + OpenFlows
    + Offsets
    + operator::Executor
    + Pauses
    + Requests
    + routing::RoutingStore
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
        + identity::Identities
        + Incidents
        + Lanes
        + OpenFlows
        + Offsets
        + operator::Executor
        + Pauses
        + Requests
        + routing::RoutingStore
        + SagaLookups
        + StoredMessages
        + TextEncoding
        + Send
        + Sync
{
}
