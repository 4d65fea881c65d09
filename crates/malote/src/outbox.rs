//! Publishing outside of a handler, such as in an HTTP request or a job.

use crate::{SystemClock, telemetry};
use malote_core::{Causation, Clock, Sealer, Store, StoreError};
use std::sync::Arc;

/// Begins transactions that change a service's own tables and publish events, outside of a handler.
///
/// ```no_run
/// # #[cfg(feature = "sqlite")] mod example {
/// # use malote::{Event, Outbox, sqlite::Sqlite};
/// # async fn pay<E: Event>(outbox: Outbox<Sqlite>, received: E) -> Result<(), Box<dyn std::error::Error>> {
/// let mut tx = outbox.begin().await?;
/// sqlx::query("insert into payments (id) values ($1)").bind("p1").execute(&mut *tx).await?;
/// tx.publish(received).await?;
/// tx.commit().await?;
/// # Ok(()) }
/// # }
/// ```
#[derive(Clone)]
pub struct Outbox<S> {
    store: S,
    source: Arc<str>,
    clock: Arc<dyn Clock>,
}

impl<S: Store> Outbox<S> {
    /// Creates the outbox of the service named `source`, which becomes the `source` of its events.
    pub fn new(source: &str, store: S) -> Self {
        Self { store, source: source.into(), clock: Arc::new(SystemClock) }
    }

    /// Begins a transaction. Its events belong to the trace of the current span.
    pub async fn begin(&self) -> Result<S::Tx, StoreError> {
        self.begin_after(Causation { trace: telemetry::current(), ..Causation::default() }).await
    }

    /// Begins a transaction whose events have this cause, such as a correlation id of your own.
    pub async fn begin_after(&self, cause: Causation) -> Result<S::Tx, StoreError> {
        self.store.begin(self.sealer(cause)).await
    }

    /// The service's database.
    pub fn store(&self) -> &S {
        &self.store
    }

    pub(crate) fn clock(&self) -> &dyn Clock {
        &*self.clock
    }

    pub(crate) fn sealer(&self, cause: Causation) -> Sealer {
        Sealer { source: self.source.clone(), cause, clock: self.clock.clone(), tracer: telemetry::tracer() }
    }
}
