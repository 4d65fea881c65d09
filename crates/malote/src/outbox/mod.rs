//! Publishing outside of a handler, such as in an HTTP request or a job.

#[cfg(feature = "postgres")]
mod postgres;
mod sql;
#[cfg(feature = "sqlite")]
mod sqlite;

pub use sql::{OutboxSql, Statement};

use crate::{telemetry, time::clock::SystemClock};
use malote_core::{Causation, Class, Clock, Envelope, Event, InvalidEvent, Message, Sealer, Store, StoreError};
use std::sync::Arc;

/// Publishes events outside of a handler: in a transaction from [`begin`](Self::begin), or with `publish_in` in an sqlx
/// transaction of your own. For other drivers, see [`OutboxSql`].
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
    origin: Origin,
}

impl<S: Store> Outbox<S> {
    /// Creates the outbox of the service named `source`, which becomes the `source` of its events.
    pub fn new(source: &str, store: S) -> Self {
        Self { store, origin: Origin::new(source) }
    }

    /// Returns an outbox whose events have this cause, such as a correlation id of your own. If the cause has no trace,
    /// they belong to the trace of the current span.
    pub fn with_cause(&self, cause: Causation) -> Self {
        Self { store: self.store.clone(), origin: self.origin.with_cause(cause) }
    }

    /// Begins a transaction. Its events belong to the trace of the current span.
    pub async fn begin(&self) -> Result<S::Tx, StoreError> {
        self.store.begin(self.origin.current_sealer()).await
    }

    /// Begins a transaction whose events have exactly this cause.
    pub async fn begin_after(&self, cause: Causation) -> Result<S::Tx, StoreError> {
        self.store.begin(self.sealer(cause)).await
    }

    /// Seals events in the trace of the current span.
    #[cfg(any(feature = "postgres", feature = "sqlite"))]
    pub(crate) fn current_sealer(&self) -> Sealer {
        self.origin.current_sealer()
    }

    /// The service's database.
    pub fn store(&self) -> &S {
        &self.store
    }

    pub(crate) fn clock(&self) -> &dyn Clock {
        &*self.origin.clock
    }

    pub(crate) fn sealer(&self, cause: Causation) -> Sealer {
        self.origin.sealer(cause)
    }
}

/// The source and cause of the events that are published outside of a handler.
#[derive(Clone)]
struct Origin {
    source: Arc<str>,
    clock: Arc<dyn Clock>,
    cause: Causation,
}

impl Origin {
    fn new(source: &str) -> Self {
        Self { source: source.into(), clock: Arc::new(SystemClock), cause: Causation::default() }
    }

    fn with_cause(&self, cause: Causation) -> Self {
        Self { cause, ..self.clone() }
    }

    fn sealer(&self, cause: Causation) -> Sealer {
        Sealer { source: self.source.clone(), cause, clock: self.clock.clone(), tracer: telemetry::tracer() }
    }

    /// A sealer for the trace of the current span.
    fn current_sealer(&self) -> Sealer {
        let cause = self.cause.clone();
        self.sealer(Causation { trace: cause.trace.or_else(telemetry::current), ..cause })
    }

    fn seal<E: Event>(&self, doing: &str, event: &E) -> Result<Envelope, StoreError> {
        let sealed = Message::of(event).and_then(|message| self.current_sealer().seal(message));
        sealed.map_err(|invalid| unfit::<E>(doing, invalid))
    }
}

fn unfit<E: Event>(doing: &str, invalid: InvalidEvent) -> StoreError {
    StoreError { doing: format!("{doing} {}", E::TYPE), class: Class::Final, source: invalid.into() }
}
