//! The sagas' own reads and writes in one transaction, gathered so that many messages share each statement.
//!
//! ```text
//!   prefetch ─▶ message, message, … ─▶ flush
//!   lock, read    in memory            instances, histories, timers, answers
//! ```
//!
//! A prefetched row serves one message. A second message about the same saga or operation flushes and reads it again, so
//! none sees a stale row.

use malote_core::{
    Class, Message, ServiceStore, StoreError,
    saga::{Loaded, OperationId, OperationState, Reply, SagaChange, Stored},
};
use std::{
    collections::{BTreeSet, HashMap},
    time::Instant,
};
use uuid::Uuid;

/// The rows that the messages of a transaction are going to read.
#[derive(Default)]
pub(crate) struct Prefetch {
    pub(crate) sagas: BTreeSet<Uuid>,
    pub(crate) operations: BTreeSet<OperationId>,
}

/// Rows that are read and locked, and changes that are not written yet. It must not outlive a rollback to a savepoint.
pub(crate) struct UnitOfWork<'s, S> {
    pub(crate) store: &'s S,
    pub(crate) service: &'s str,
    pub(crate) begun: Instant,
    /// Whether an operator has redriven the message that is being handled.
    pub(crate) is_redriven: bool,
    /// By saga, the held replies of its run.
    pub(crate) held_replies: HashMap<Uuid, Vec<Reply>>,
    sagas: HashMap<Uuid, Loaded>,
    operations: HashMap<OperationId, OperationState>,
    changes: Vec<SagaChange>,
    answers: Vec<(OperationId, Message)>,
}

impl<'s, S: ServiceStore> UnitOfWork<'s, S> {
    pub(crate) fn new(store: &'s S, service: &'s str) -> Self {
        let (held_replies, sagas, operations, changes, answers) = Default::default();
        let begun = Instant::now();
        Self { store, service, begun, is_redriven: false, held_replies, sagas, operations, changes, answers }
    }

    pub(crate) fn for_message(&mut self, is_redriven: bool) -> &mut Self {
        self.is_redriven = is_redriven;
        self
    }

    /// Reads a compensation's operation and the one that it undoes together, unless that could return a stale row.
    pub(crate) async fn prefetch_pair(&mut self, tx: &mut S::Tx, pair: [&OperationId; 2]) -> Result<(), StoreError> {
        if !self.answers.is_empty() || pair.iter().any(|operation| self.operations.contains_key(operation)) {
            return Ok(());
        }
        self.prefetch(tx, Prefetch { operations: pair.into_iter().cloned().collect(), ..Prefetch::default() }).await
    }

    pub(crate) async fn prefetch(&mut self, tx: &mut S::Tx, rows: Prefetch) -> Result<(), StoreError> {
        let (ids, operations) = (Vec::from_iter(rows.sagas), Vec::from_iter(rows.operations));
        if !ids.is_empty() {
            let loaded = self.store.load_sagas(tx, &ids).await?;
            // an absent saga is not locked, and may exist by the time its message runs
            self.sagas.extend(ids.into_iter().zip(loaded).filter(|(_, loaded)| *loaded != Loaded::Absent));
        }
        if !operations.is_empty() {
            let recalled = self.store.recall_all(tx, self.service, &operations).await?;
            self.operations.extend(operations.into_iter().zip(recalled));
        }
        Ok(())
    }

    pub(crate) async fn load(&mut self, tx: &mut S::Tx, id: Uuid) -> Result<Loaded, StoreError> {
        if let Some(loaded) = self.sagas.remove(&id) {
            return Ok(loaded);
        }
        if self.changes.iter().any(|change| change.instance.id == id) {
            self.flush(tx).await?;
        }
        self.store.load_saga(tx, id).await
    }

    /// The locked sagas whose messages are still to come.
    pub(crate) fn prefetched_sagas(&self) -> impl Iterator<Item = &Stored> {
        self.sagas.values().filter_map(Loaded::instance)
    }

    /// A message can change its saga twice without loading it again.
    pub(crate) fn save_at_flush(&mut self, change: SagaChange) {
        self.held_replies.remove(&change.instance.id);
        match self.changes.last_mut().filter(|earlier| earlier.instance.id == change.instance.id) {
            Some(earlier) => earlier.extend(change),
            None => self.changes.push(change),
        }
    }

    pub(crate) async fn recall(
        &mut self,
        tx: &mut S::Tx,
        operation: &OperationId,
    ) -> Result<OperationState, StoreError> {
        match self.take(tx, operation).await? {
            Some(recalled) => Ok(recalled),
            None => self.store.recall(tx, self.service, operation).await,
        }
    }

    pub(crate) async fn call_off(&mut self, tx: &mut S::Tx, operation: &OperationId) -> Result<(), StoreError> {
        self.take(tx, operation).await?;
        self.store.call_off(tx, self.service, operation).await
    }

    pub(crate) fn remember(&mut self, operation: OperationId, answer: Message) {
        self.answers.push((operation, answer));
    }

    /// Takes an operation's prefetched row, if any. Afterwards the store has its current state.
    async fn take(&mut self, tx: &mut S::Tx, operation: &OperationId) -> Result<Option<OperationState>, StoreError> {
        let prefetched = self.operations.remove(operation);
        if prefetched.is_none() && self.answers.iter().any(|(answered, _)| answered == operation) {
            self.flush(tx).await?;
        }
        Ok(prefetched)
    }

    pub(crate) async fn flush(&mut self, tx: &mut S::Tx) -> Result<(), StoreError> {
        let (changes, answers) = (std::mem::take(&mut self.changes), std::mem::take(&mut self.answers));
        if !changes.is_empty() {
            Box::pin(save_sagas(self.store, tx, &changes)).await?;
        }
        if !answers.is_empty() {
            Box::pin(self.store.remember_all(tx, self.service, &answers)).await?;
        }
        Ok(())
    }
}

/// Writes changes now. An instance with another revision is a conflict.
pub(crate) async fn save_sagas<S: ServiceStore>(
    store: &S,
    tx: &mut S::Tx,
    changes: &[SagaChange],
) -> Result<(), StoreError> {
    if store.save_sagas(tx, changes).await? {
        return Ok(());
    }
    let doing = match changes {
        [change] => format!("saving saga {}", change.instance.id),
        _ => format!("saving one of {} sagas", changes.len()),
    };
    Err(StoreError { doing, class: Class::Conflict, source: "another transaction has changed it".into() })
}
