//! The implementation of [`Store`].

use super::{Postgres, TxTimeouts};
use crate::{Problem, Tx, error, outbox::unanchored};
use malote_core::{
    Admission, Admitted, Class, DeadLetter, Envelope, Expectation, FlowKey, Lease, LeaseOutcome, ProcessId, Read,
    SaveOutcome, Sealer, Store, StoreError,
    internal::Anchor,
    relay::{Cursor, Window},
};
use sqlx::{Executor, Row};
use std::{collections::BTreeSet, error::Error, time::Duration};

/// More transactions of one consumer at once do not make it faster.
const MAX_PARALLEL: usize = 4;

impl Store for Postgres {
    type Tx = Tx;

    async fn begin(&self, sealer: Sealer) -> Result<Tx, StoreError> {
        Self::begin(self, sealer).await
    }

    async fn begin_bounded(&self, sealer: Sealer, most: Duration) -> Result<Tx, StoreError> {
        Tx::begin_internal(self.inner.clone(), sealer, TxTimeouts::of_work(most)).await
    }

    fn parallel(&self) -> usize {
        let limit = self.inner.sessions.limit() as usize;
        // two from a pool of five on, so that one slow handler does not stop the consumer
        if limit < 5 { 1 } else { (limit / 3).clamp(2, MAX_PARALLEL) }
    }

    fn classify(&self, error: &(dyn Error + Send + Sync + 'static)) -> Class {
        self.inner.learn(error).unwrap_or_else(|| error::classify(error))
    }

    fn blames_rows(&self, error: &StoreError) -> bool {
        error.class == Class::Final || error::blames_rows(error)
    }

    async fn takes_writes(&self) -> Result<(), StoreError> {
        const ASK: &str = "SELECT pg_is_in_recovery()";
        let asked = async { self.inner.session().await?.fetch_one(ASK).await?.try_get(0) };
        match asked.await {
            Ok(false) => Ok(()),
            Ok(true) => Err(Problem::Standby.while_doing("starting")),
            Err(error) => Err(self.inner.failed("asking whether it takes writes", error)),
        }
    }

    async fn admit_events(
        &self,
        tx: &mut Tx,
        consumer: &str,
        events: &[&Envelope],
    ) -> Result<Vec<Admitted>, StoreError> {
        self.inner.admit_events(tx, consumer, events).await
    }

    async fn knows(&self, tx: &mut Tx, consumer: &str, event: &Envelope) -> Result<bool, StoreError> {
        self.inner.knows(tx, consumer, event).await
    }

    async fn admit(&self, tx: &mut Tx, consumer: &str, events: &[Admission]) -> Result<Vec<bool>, StoreError> {
        self.inner.admit(tx, consumer, events).await
    }

    async fn seen(&self, consumer: &str, events: &[Admission]) -> Result<Vec<bool>, StoreError> {
        self.inner.seen(consumer, events).await
    }

    async fn set_aside(&self, tx: &mut Tx, dead: &DeadLetter) -> Result<(), StoreError> {
        self.inner.store_dead_letter(tx, dead, false).await
    }

    fn expect(&self, expectation: Expectation) {
        self.inner.expectations.add(expectation);
    }

    async fn end_flows(&self, tx: &mut Tx, flows: &BTreeSet<FlowKey>) -> Result<(), StoreError> {
        tx.end_flows(flows).await.map_err(|error| self.inner.failed("noting that flows have ended", error))
    }

    async fn take_lease(&self, name: &str, who: ProcessId, lasts: Duration) -> Result<LeaseOutcome, StoreError> {
        self.inner.take_lease(name, who, lasts).await
    }

    async fn release_lease(&self, lease: &Lease) -> Result<(), StoreError> {
        self.inner.release_lease(lease).await
    }

    async fn read(&self, window: &Window) -> Result<Read, StoreError> {
        self.inner.read(window, Anchor::default()).await.map(unanchored)
    }

    async fn save(&self, lease: &Lease, cursor: &Cursor, lasts: Duration) -> Result<SaveOutcome, StoreError> {
        self.inner.save(lease, cursor, lasts, Anchor::default()).await
    }

    async fn woken(&self) {
        self.inner.wake.woken().await;
    }

    async fn upkeep(&self, cursor: &Cursor) -> Result<String, StoreError> {
        self.inner.upkeep(cursor).await
    }

    async fn gap_holders(&self) -> Result<Vec<String>, StoreError> {
        self.inner.gap_holders().await
    }

    async fn keep_settings(&self, prefix: &str, settings: &[(String, i64)]) -> Result<(), StoreError> {
        let kept = self.inner.keep_settings(prefix, settings).await;
        kept.map_err(|error| self.inner.failed("writing down what a process says of itself", error))
    }
}
