//! Begins a consumer's transaction and admits its events in one round trip.

use crate::{
    delivery::{inbox::Admitted, positions::StoredOffset},
    event::{Envelope, Sealer},
    port::InspectFuture,
};
use std::{any::Any, time::Duration};

/// How long a shared transaction waits for a lock before it gives way: far below PostgreSQL's `deadlock_timeout`, and longer
/// than a usual transaction holds its locks.
pub const SHARED_LOCK_WAIT: Duration = Duration::from_millis(20);

/// The combined start of a transaction.
pub trait Admissions {
    /// Returns `None`, with nothing changed, if the caller has to use separate statements: in an embedded database, or
    /// after a lock wait or a lost connection. The transaction is the store's [`Store::Tx`](crate::Store::Tx).
    fn begin_admitting<'a>(&'a self, _: AdmissionRequest<'a>) -> InspectFuture<'a, Option<AdmittedBatch>> {
        Box::pin(std::future::ready(Ok(None)))
    }

    /// Whether transactions lock rows, rather than the whole database.
    fn has_row_locks(&self) -> bool {
        false
    }

    /// Applies [`AdmissionRequest::lock_wait`] to a transaction that has begun.
    fn limit_lock_waits<'a>(&'a self, _tx: &'a mut (dyn Any + Send), _wait: Duration) -> InspectFuture<'a, ()> {
        Box::pin(std::future::ready(Ok(())))
    }
}

/// The arguments of [`Admissions::begin_admitting`].
pub struct AdmissionRequest<'a> {
    /// The consumer.
    pub consumer: &'a str,
    /// The events, in order.
    pub events: &'a [&'a Envelope],
    /// Seals the events that the transaction publishes.
    pub sealer: Sealer,
    /// The timeout of each statement.
    pub timeout: Duration,
    /// A longer wait for a lock is a conflict, even if a handler catches the error.
    pub lock_wait: Option<Duration>,
    /// Whether to read the stored offsets too.
    pub reads_offsets: bool,
}

/// An open transaction, and the results of its first statements.
pub struct AdmittedBatch {
    /// The transaction.
    pub tx: Box<dyn Any + Send>,
    /// The inbox row of each event.
    pub rows: Vec<Admitted>,
    /// False if the consumer had no lane after the admission, so that all keys are free.
    pub may_have_lanes: bool,
    /// The stored offsets, if requested.
    pub offsets: Vec<StoredOffset>,
}
