//! What malote's own crates need from its own stores and transports. No part of the public API: it may change in any release.
//!
//! [`Inspect::internal`](crate::inspect::Inspect::internal) gives access. A store written elsewhere has none of this, and
//! whatever depends on it is reported as unknown.

mod group;
mod incidents;
mod pauses;

pub use group::*;
pub use incidents::*;
pub use pauses::*;

/// All internal store traits.
pub trait InternalStore: Incidents + Pauses + Send + Sync {}
impl<S: Incidents + Pauses + Send + Sync> InternalStore for S {}
