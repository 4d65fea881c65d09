//! malote on SQLite: a store, and a durable log as transport.
//!
//! Neither needs a server. [`Sqlite`] keeps a service's state, outbox and inbox in one file; [`Embedded`] carries
//! envelopes between services in another, for one or more processes on one machine. The guarantees are the same as with
//! PostgreSQL and Kafka.
//!
//! ```text
//!   service ──Tx──▶ its own file (state, outbox, inbox) ──relay──▶ Embedded (one log file) ──▶ services
//! ```

pub mod embedded;
mod fsync;
mod network_fs;
mod rule_source;
mod sql;
mod store;

pub use embedded::Embedded;
#[doc(hidden)]
pub use rule_source::RuleSource;
pub use store::{Builder, Sqlite, Tx};
