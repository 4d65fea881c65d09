//! The store port for saga instances and participants' operations.

use super::{Store, Transaction};
use crate::{
    event::Message,
    port::StoreError,
    saga::{ActionOutcome, Entry, Loaded, OperationId, OperationState, Outline, RequestedAction, SagaChange, Stored},
};
use std::future::Future;
use uuid::Uuid;

/// Stores saga instances, operator actions, and the operations of participants.
pub trait SagaStore: Store {
    /// Inserts an instance with its first history entries. Returns `false` and writes nothing if the id exists, even as
    /// a tombstone.
    fn insert_saga(
        &self,
        tx: &mut Self::Tx,
        instance: &Stored,
        log: &[Entry],
    ) -> impl Future<Output = Result<bool, StoreError>> + Send;

    /// Loads an instance for update. A concurrent writer either waits or fails the revision check when it saves.
    fn load_saga(&self, tx: &mut Self::Tx, id: Uuid) -> impl Future<Output = Result<Loaded, StoreError>> + Send;

    /// Saves an instance, increments its revision and appends to its history.
    ///
    /// Returns `false` and writes nothing if the stored revision is not `instance.revision`, even for a final status.
    /// The transaction must then roll back.
    fn save_saga(
        &self,
        tx: &mut Self::Tx,
        instance: &Stored,
        log: &[Entry],
    ) -> impl Future<Output = Result<bool, StoreError>> + Send;

    /// Records the definitions that this process has code for.
    fn define_sagas(&self, outlines: &[Outline]) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Counts unfinished instances by definition and version.
    fn sagas_under_way(&self) -> impl Future<Output = Result<Vec<(String, u32, u64)>, StoreError>> + Send;

    /// Returns up to `most` ids of pending actions above `after`, oldest first.
    fn open_acts(&self, after: i64, most: u32) -> impl Future<Output = Result<Vec<i64>, StoreError>> + Send;

    /// Locks a pending action for this transaction. `None` if it is finished or locked elsewhere.
    fn take_act(
        &self,
        tx: &mut Self::Tx,
        id: i64,
    ) -> impl Future<Output = Result<Option<RequestedAction>, StoreError>> + Send;

    /// Records an action's outcome for its requester and in `audit`, in this transaction. The audit entry is named
    /// `saga retry`, `saga skip`, …, and its target is the instance and the step, if any.
    fn answer_act(
        &self,
        tx: &mut Self::Tx,
        asked: &RequestedAction,
        outcome: &ActionOutcome,
    ) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Looks up an operation of `consumer`, and locks it until the transaction ends.
    #[doc(alias = "load_operation")]
    fn recall(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        operation: &OperationId,
    ) -> impl Future<Output = Result<OperationState, StoreError>> + Send;

    /// Stores the answer to an operation. The first answer wins.
    fn remember(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        operation: &OperationId,
        answer: &Message,
    ) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// Cancels an operation that has not arrived yet. Does nothing if it was answered.
    #[doc(alias = "cancel_operation")]
    fn call_off(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        operation: &OperationId,
    ) -> impl Future<Output = Result<(), StoreError>> + Send;

    /// [`load_saga`](Self::load_saga) for distinct ids, with a result for each. A store that pays a round trip per
    /// statement overrides this and the next three methods.
    fn load_sagas(
        &self,
        tx: &mut Self::Tx,
        ids: &[Uuid],
    ) -> impl Future<Output = Result<Vec<Loaded>, StoreError>> + Send {
        async move {
            let mut loaded = Vec::with_capacity(ids.len());
            for id in ids {
                loaded.push(self.load_saga(tx, *id).await?);
            }
            Ok(loaded)
        }
    }

    /// [`save_saga`](Self::save_saga) for distinct instances, with their timers. False if any of them has another
    /// revision; the transaction must not commit then.
    fn save_sagas(
        &self,
        tx: &mut Self::Tx,
        changes: &[SagaChange],
    ) -> impl Future<Output = Result<bool, StoreError>> + Send {
        async move {
            for change in changes {
                let trace = std::mem::replace(&mut tx.sealer().cause.trace, change.trace.clone());
                let saved = self.save_saga(tx, &change.instance, &change.log).await;
                tx.sealer().cause.trace = trace;
                if !saved? {
                    return Ok(false);
                }
                for timer in &change.cancelled {
                    tx.cancel(*timer).await?;
                }
                for (after, timer) in &change.scheduled {
                    tx.schedule((*after).into(), timer.clone()).await?;
                }
            }
            Ok(true)
        }
    }

    /// [`recall`](Self::recall) for distinct operations, with a result for each.
    fn recall_all(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        operations: &[OperationId],
    ) -> impl Future<Output = Result<Vec<OperationState>, StoreError>> + Send {
        async move {
            let mut recalled = Vec::with_capacity(operations.len());
            for operation in operations {
                recalled.push(self.recall(tx, consumer, operation).await?);
            }
            Ok(recalled)
        }
    }

    /// [`remember`](Self::remember) for several answers.
    fn remember_all(
        &self,
        tx: &mut Self::Tx,
        consumer: &str,
        answers: &[(OperationId, Message)],
    ) -> impl Future<Output = Result<(), StoreError>> + Send {
        async move {
            for (operation, answer) in answers {
                self.remember(tx, consumer, operation, answer).await?;
            }
            Ok(())
        }
    }
}
