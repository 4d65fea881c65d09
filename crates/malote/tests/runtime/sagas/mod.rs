//! Sagas across real services: run once, compensated when they must be, and repaired by operators.

mod acts;
mod backlog;
mod deadlines;
mod failures;
mod operations;
mod outages;
mod outcomes;
pub mod shop;
mod versions;
