//! Sagas across real services: run once, compensated when they must be, and repaired by operators.

mod acts;
mod backlog;
mod children;
mod continuations;
mod deadlines;
mod deferred;
mod documents;
mod failures;
mod findings;
mod lost_cancellations;
mod lost_decisions;
mod lost_versions;
mod moves;
mod operations;
mod origins;
mod outages;
mod outcomes;
mod proofs;
mod restored;
pub mod shop;
mod signals;
mod versions;
