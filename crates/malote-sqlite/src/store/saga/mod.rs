//! Saga instances, operator actions, and participants' operations.
//!
//! A transaction holds the write lock from its start, so nothing it reads can change. The revision is still checked,
//! because an instance may have been read in an earlier transaction.

mod act;
mod deferred;
mod instance;
mod operation;

pub(super) use deferred::connection;
pub(super) use instance::{forget_origins, insert_row, leave_tombstones};

use super::{Sqlite, Tx, inspect};
use malote_core::{
    Message, StoreError,
    internal::saga_timers::SagaTimers,
    saga::{
        ActionOutcome, Entry, Loaded, OperationId, OperationState, Outline, RequestedAction, SagaChange, SagaStore,
        Stored,
    },
};
use uuid::Uuid;

impl SagaStore for Sqlite {
    async fn insert_saga(&self, tx: &mut Tx, instance: &Stored, log: &[Entry]) -> Result<bool, StoreError> {
        instance::insert(tx, instance, log).await
    }
    async fn load_saga(&self, tx: &mut Tx, id: Uuid) -> Result<Loaded, StoreError> {
        instance::load(tx, id).await
    }
    async fn save_saga(&self, tx: &mut Tx, instance: &Stored, log: &[Entry]) -> Result<bool, StoreError> {
        instance::save(tx, instance, log, SagaTimers::of(instance, &[])).await
    }
    async fn save_sagas(&self, tx: &mut Tx, changes: &[SagaChange]) -> Result<bool, StoreError> {
        instance::save_changes(tx, changes).await
    }
    async fn define_sagas(&self, outlines: &[Outline]) -> Result<(), StoreError> {
        instance::define(self, outlines).await
    }
    async fn sagas_under_way(&self) -> Result<Vec<(String, u32, u64)>, StoreError> {
        inspect::sagas_under_way(self).await
    }
    async fn open_acts(&self, after: i64, most: u32) -> Result<Vec<i64>, StoreError> {
        act::open(self, after, most).await
    }
    async fn take_act(&self, tx: &mut Tx, id: i64) -> Result<Option<RequestedAction>, StoreError> {
        act::take(tx, id).await
    }
    async fn answer_act(
        &self,
        tx: &mut Tx,
        asked: &RequestedAction,
        outcome: &ActionOutcome,
    ) -> Result<(), StoreError> {
        act::answer(tx, asked, outcome).await
    }
    async fn recall(&self, tx: &mut Tx, consumer: &str, operation: &OperationId) -> Result<OperationState, StoreError> {
        operation::recall(tx, consumer, operation).await
    }
    async fn remember(
        &self,
        tx: &mut Tx,
        consumer: &str,
        operation: &OperationId,
        answer: &Message,
    ) -> Result<(), StoreError> {
        operation::remember(tx, consumer, operation, answer).await
    }
    async fn call_off(&self, tx: &mut Tx, consumer: &str, operation: &OperationId) -> Result<(), StoreError> {
        operation::call_off(tx, consumer, operation).await
    }
}
