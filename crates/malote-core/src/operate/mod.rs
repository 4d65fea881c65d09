//! What operators see and do: actions, the diagnosis, verification and reconciliation.

pub mod actions;
pub mod diagnosis;
pub mod failure_details;
pub mod reconcile;
#[doc(hidden)]
pub mod verify;
