//! What the ports to stores and transports share: futures, errors, column decoding and audit information.

mod audit;
mod columns;
mod errors;
mod failover;
mod settings;
mod statements;

pub use audit::AuditInfo;
pub use columns::{Column, Columns, Field, FromRow, Unreadable, Value, text};
pub use errors::{StoreError, TransportError};
pub use failover::Failovers;
pub use settings::{ConsumerProcess, LeaderProcess, RetryLimits};
pub use statements::NamedStatements;

use std::{future::Future, pin::Pin};

/// A boxed future, which keeps the ports dyn compatible.
pub type BoxFuture<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// The future returned by the methods of [`Inspect`](crate::inspect::Inspect).
pub type InspectFuture<'a, T> = BoxFuture<'a, Result<T, StoreError>>;
