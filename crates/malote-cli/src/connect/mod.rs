//! Finds and opens stores and transports.

pub mod database;
pub mod demo;
pub mod retry;
pub mod sources;
pub mod store;
#[cfg(not(files_only))]
pub mod table;
pub mod transport;
