//! Sagas whose steps are functions of a sidecar's application, left at each point where one can wait.
//!
//! The Python library of 0.5.0 built the two documents. They are stored in the dumps, so they cannot change.

mod application;
mod fill;
mod finish;
mod hotel;

pub use fill::fill;
