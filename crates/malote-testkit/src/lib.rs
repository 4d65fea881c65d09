//! Tools to test services on malote: [`handler`] runs a handler in a real transaction, [`saga`] tests a saga without
//! servers.
//!
//! All other modules are what malote tests itself with, the feature `internals`. Leave them out with
//! `default-features = false`.

mod clock;
pub mod handler;
pub mod saga;

#[cfg(feature = "internals")]
pub mod child;
#[cfg(feature = "internals")]
pub mod conformance;
#[cfg(feature = "internals")]
pub mod faults;
#[cfg(feature = "internals")]
pub mod fleet;
#[cfg(feature = "internals")]
pub mod proxy;
#[cfg(feature = "internals")]
pub mod servers;
#[cfg(feature = "internals")]
pub mod soak;
