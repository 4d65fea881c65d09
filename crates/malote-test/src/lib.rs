//! Tools to test services on malote: [`handler`] runs a handler in a real transaction, [`saga`] tests a saga without
//! servers.

pub mod handler;
pub mod saga;
