//! A store's support for signals, cancellations, origins and saga documents.

use super::{AnyTx, Query, executor::RowSink};
use crate::{
    port::InspectFuture,
    saga::{
        OperationId,
        coordinator::{
            proofs::SagaKey,
            signal_claim::{Progress, SignalClaim},
        },
        document::Document,
        restore::{Fingerprint, Origin, Provenance},
    },
};
use std::{any::Any, collections::BTreeMap, future::ready};
use uuid::Uuid;

/// What the sender of a signal needs to know about a saga.
pub struct SignalTarget {
    /// Its definition's name.
    pub definition: String,
    /// Its version.
    pub version: u32,
    /// Whether its status is final.
    pub has_ended: bool,
    /// Whether only its tombstone is left.
    pub is_removed: bool,
    /// The stored outline of that version, as JSON.
    pub outline: Option<String>,
    /// `None` if an earlier release has started it.
    pub origin: Option<Origin>,
    /// Its direction and its legs.
    pub progress: Progress,
}

/// The columns of a transaction's sagas and operations for which the public types have no field. They travel with the
/// statements of [`SagaStore`](crate::saga::SagaStore), and cost none of their own.
#[derive(Default)]
pub struct SagaNotes {
    /// For each saga, as it was last inserted or loaded.
    pub sagas: BTreeMap<Uuid, Provenance>,
    /// For each operation, as it was last recalled.
    pub recalled: BTreeMap<OperationId, Fingerprint>,
    /// What the next write of each operation stores.
    pub to_store: BTreeMap<OperationId, String>,
}

impl SagaNotes {
    /// Notes the column `fingerprint` of an operation; `None` also if it has no row.
    pub fn recall(&mut self, operation: &OperationId, fingerprint: Option<&str>) {
        self.recalled.insert(operation.clone(), fingerprint.map(Fingerprint::parse).unwrap_or_default());
    }
}

/// A row of the table `saga_cancellation`.
pub struct AcceptedCancellation {
    /// The instance.
    pub saga: Uuid,
    /// The ID of its message.
    pub envelope: Uuid,
    /// Why it was requested; possibly empty.
    pub reason: String,
    /// That of the instance for which it was requested.
    pub origin: Option<Origin>,
    /// Without a proof, it only holds the pivot.
    pub is_proven: bool,
}

/// What sagas need beyond [`SagaStore`](crate::saga::SagaStore).
pub trait SagaLookups {
    /// Reads a saga without locking it. Returns `None` if `tx` is not this store's [`Store::Tx`](crate::Store::Tx).
    fn signal_target<'a>(&'a self, tx: &'a mut dyn Any, saga: Uuid) -> Option<InspectFuture<'a, Option<SignalTarget>>>;

    /// Whether a signal is the first for its wait, or repeats that one. Returns `None` if `tx` is not this store's.
    fn claim_signal<'a>(&'a self, tx: &'a mut dyn Any, claim: &'a SignalClaim) -> Option<InspectFuture<'a, bool>>;

    /// Returns `None` if `tx` is not this store's.
    fn saga_notes<'a>(&self, tx: &'a mut dyn Any) -> Option<&'a mut SagaNotes>;

    /// Runs a named statement in a transaction of this store.
    fn query_in<'a>(
        &'a self,
        tx: &'a mut AnyTx,
        doing: &'a str,
        query: Query,
        rows: &'a mut dyn RowSink,
    ) -> InspectFuture<'a, ()>;

    /// Whether the store has `cancel_saga`.
    fn has_cancellations(&self) -> bool {
        false
    }

    /// Stores those that are missing, unless their saga has ended. Returns their number.
    fn restore_cancellations<'a>(&'a self, _all: &'a [AcceptedCancellation]) -> InspectFuture<'a, u64> {
        Box::pin(ready(Ok(0)))
    }

    /// The stored documents of all services.
    fn documents(&self) -> InspectFuture<'_, Vec<Document>> {
        Box::pin(ready(Ok(Vec::new())))
    }

    /// The names and versions of the stored documents.
    fn document_versions(&self) -> InspectFuture<'_, Vec<(String, u32)>> {
        Box::pin(ready(Ok(Vec::new())))
    }
}

impl SagaKey {
    /// Returns the key, or no row before a process has given the store its identity.
    pub fn query() -> Query {
        Query::new("load_saga_key")
    }
}
