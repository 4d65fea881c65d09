//! The checks of a project: its contracts, routing and sagas. `malote check` runs them all.

#[cfg(feature = "contracts")]
pub mod contracts;
pub mod findings;
pub mod routing;
pub mod sagas;
