//! Saga instances, operator actions, and participants' operations.

mod act;
mod deferred;
mod document;
mod instance;
mod operation;

pub(crate) use deferred::connection;
pub(crate) use operation::id as operation_id;

use crate::{Postgres, Tx, sql::record::column};
use malote_core::{
    Message, StoreError, Transaction,
    internal::saga_timers::SagaTimers,
    saga::{
        ActionOutcome, Entry, Loaded, OperationId, OperationState, Outline, RequestedAction, SagaChange, SagaStore,
        Stored,
    },
};
use std::{fmt::Display, slice};
use uuid::Uuid;

impl SagaStore for Postgres {
    async fn insert_saga(&self, tx: &mut Tx, instance: &Stored, log: &[Entry]) -> Result<bool, StoreError> {
        let trace = tx.sealer().cause.trace.clone();
        let made = self.inner.insert_saga(tx, (instance, log, trace.as_ref())).await;
        made.map_err(|error| self.inner.failed(format!("writing the new saga {}", instance.id), error))
    }
    async fn load_saga(&self, tx: &mut Tx, id: Uuid) -> Result<Loaded, StoreError> {
        Ok(self.load_sagas(tx, &[id]).await?.pop().unwrap_or(Loaded::Absent))
    }
    async fn load_sagas(&self, tx: &mut Tx, ids: &[Uuid]) -> Result<Vec<Loaded>, StoreError> {
        let loaded = self.inner.load_sagas(tx, ids).await;
        loaded.map_err(|error| self.inner.failed(named("reading saga", ids), error))
    }
    async fn save_saga(&self, tx: &mut Tx, instance: &Stored, log: &[Entry]) -> Result<bool, StoreError> {
        let trace = tx.sealer().cause.trace.clone();
        let saved =
            self.inner.save_sagas(tx, &[(instance, log, trace.as_ref())], &[SagaTimers::of(instance, &[])]).await;
        saved.map_err(|error| self.inner.failed(format!("writing saga {}", instance.id), error))
    }
    async fn save_sagas(&self, tx: &mut Tx, changes: &[SagaChange]) -> Result<bool, StoreError> {
        tx.check()?;
        let writes = column(changes, |change| (&*change.instance, &*change.log, change.trace.as_ref()));
        let failed = |error| self.inner.failed(named("writing saga", &column(changes, |one| one.instance.id)), error);
        let timers = column(changes, |change| SagaTimers::of(&change.instance, &change.scheduled));
        if !self.inner.save_sagas(tx, &writes, &timers).await.map_err(failed)? {
            return Ok(false);
        }
        let (mut cancelled, mut scheduled) = (Vec::new(), Vec::new());
        for change in changes {
            cancelled.extend(&change.cancelled);
            scheduled.extend(change.scheduled.iter().map(|(after, timer)| ((*after).into(), timer)));
        }
        self.inner.cancel(tx, &cancelled).await?;
        self.inner.schedule(tx, &scheduled).await.map(|()| true)
    }
    async fn define_sagas(&self, outlines: &[Outline]) -> Result<(), StoreError> {
        let defined = self.inner.define_sagas(outlines).await;
        defined.map_err(|error| self.inner.failed("registering saga definitions", error))
    }
    async fn sagas_under_way(&self) -> Result<Vec<(String, u32, u64)>, StoreError> {
        let under_way = self.inner.sagas_under_way().await;
        under_way.map_err(|error| self.inner.failed("listing active sagas", error))
    }
    async fn open_acts(&self, after: i64, most: u32) -> Result<Vec<i64>, StoreError> {
        let numbers = self.inner.open_acts(after, most).await;
        numbers.map_err(|error| self.inner.failed("polling for saga actions", error))
    }
    async fn take_act(&self, tx: &mut Tx, id: i64) -> Result<Option<RequestedAction>, StoreError> {
        let taken = self.inner.take_act(tx, id).await;
        taken.map_err(|error| self.inner.failed(format!("claiming saga action {id}"), error))
    }
    async fn answer_act(
        &self,
        tx: &mut Tx,
        asked: &RequestedAction,
        outcome: &ActionOutcome,
    ) -> Result<(), StoreError> {
        let answered = self.inner.answer_act(tx, asked, outcome).await;
        answered.map_err(|error| self.inner.failed(format!("recording the outcome of saga action {}", asked.id), error))
    }
    async fn recall(&self, tx: &mut Tx, consumer: &str, operation: &OperationId) -> Result<OperationState, StoreError> {
        Ok(self.recall_all(tx, consumer, slice::from_ref(operation)).await?.pop().unwrap_or(OperationState::Unknown))
    }
    async fn recall_all(
        &self,
        tx: &mut Tx,
        consumer: &str,
        operations: &[OperationId],
    ) -> Result<Vec<OperationState>, StoreError> {
        let recalled = self.inner.recall(tx, consumer, operations).await;
        recalled.map_err(|error| self.inner.failed(named("recalling operation", operations), error))
    }
    async fn remember(
        &self,
        tx: &mut Tx,
        consumer: &str,
        operation: &OperationId,
        answer: &Message,
    ) -> Result<(), StoreError> {
        self.remember_all(tx, consumer, &[(operation.clone(), answer.clone())]).await
    }
    async fn remember_all(
        &self,
        tx: &mut Tx,
        consumer: &str,
        answers: &[(OperationId, Message)],
    ) -> Result<(), StoreError> {
        let doing = || named("storing the reply to operation", &column(answers, |(operation, _)| operation));
        self.inner.remember(tx, consumer, answers).await.map_err(|error| self.inner.failed(doing(), error))
    }
    async fn call_off(&self, tx: &mut Tx, consumer: &str, operation: &OperationId) -> Result<(), StoreError> {
        let called = self.inner.call_off(tx, consumer, operation).await;
        called.map_err(|error| self.inner.failed(format!("cancelling operation {operation}"), error))
    }
}

/// The context of an error: names the first item and counts the others.
fn named(doing: &str, all: &[impl Display]) -> String {
    match all {
        [] => doing.to_owned(),
        [only] => format!("{doing} {only}"),
        [first, others @ ..] => format!("{doing} {first} and {} more", others.len()),
    }
}
