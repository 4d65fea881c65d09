//! A store that counts the edge's calls, or shields them from its timeouts.

use malote::{Class, DeadLetter, IdempotencyStore, Store, StoreError};
use malote_core::{
    Admission, Lease, LeaseOutcome, ProcessId, Read, RequestClaim, RequestKey, SaveOutcome, Sealer, StoredResponse,
    relay::{Cursor, Window},
};
use std::{
    error::Error,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering::SeqCst},
    },
    time::Duration,
};
use tokio::{runtime::Handle, task::block_in_place};
use uuid::Uuid;

const UNUSED: &str = "the edge has no use for it";

/// If `shielded`, finishes `work` within one poll. A timeout fires only between polls, so it cannot interrupt that.
pub async fn in_one_poll_if<T>(shielded: bool, work: impl Future<Output = T>) -> T {
    if shielded { block_in_place(|| Handle::current().block_on(work)) } else { work.await }
}

#[derive(Clone)]
pub struct Wrapper<S> {
    inner: S,
    calls: Arc<AtomicUsize>,
    claims_in_one_poll: bool,
}

impl<S> Wrapper<S> {
    pub fn counting(inner: S) -> Self {
        Self { inner, calls: Arc::default(), claims_in_one_poll: false }
    }

    /// Its claims and releases never time out. It needs a runtime with several threads.
    pub fn shielding(inner: S) -> Self {
        Self { claims_in_one_poll: true, ..Self::counting(inner) }
    }

    /// The number of claims and releases.
    pub fn calls(&self) -> usize {
        self.calls.load(SeqCst)
    }
}

impl<S: IdempotencyStore> IdempotencyStore for Wrapper<S> {
    async fn claim(
        &self,
        key: &RequestKey,
        print: &[u8; 32],
        by: Uuid,
        lease: Duration,
    ) -> Result<RequestClaim, StoreError> {
        self.calls.fetch_add(1, SeqCst);
        in_one_poll_if(self.claims_in_one_poll, self.inner.claim(key, print, by, lease)).await
    }
    async fn finish(
        &self,
        tx: &mut S::Tx,
        key: &RequestKey,
        by: Uuid,
        answer: &StoredResponse,
    ) -> Result<bool, StoreError> {
        self.inner.finish(tx, key, by, answer).await
    }
    async fn release(&self, key: &RequestKey, by: Uuid) -> Result<bool, StoreError> {
        self.calls.fetch_add(1, SeqCst);
        in_one_poll_if(self.claims_in_one_poll, self.inner.release(key, by)).await
    }
}

impl<S: Store> Store for Wrapper<S> {
    type Tx = S::Tx;
    async fn begin(&self, sealer: Sealer) -> Result<S::Tx, StoreError> {
        self.inner.begin(sealer).await
    }
    fn classify(&self, error: &(dyn Error + Send + Sync + 'static)) -> Class {
        self.inner.classify(error)
    }
    async fn admit(&self, _: &mut S::Tx, _: &str, _: &[Admission]) -> Result<Vec<bool>, StoreError> {
        unreachable!("{UNUSED}")
    }
    async fn seen(&self, _: &str, _: &[Admission]) -> Result<Vec<bool>, StoreError> {
        unreachable!("{UNUSED}")
    }
    async fn set_aside(&self, _: &mut S::Tx, _: &DeadLetter) -> Result<(), StoreError> {
        unreachable!("{UNUSED}")
    }
    async fn take_lease(&self, _: &str, _: ProcessId, _: Duration) -> Result<LeaseOutcome, StoreError> {
        unreachable!("{UNUSED}")
    }
    async fn release_lease(&self, _: &Lease) -> Result<(), StoreError> {
        unreachable!("{UNUSED}")
    }
    async fn read(&self, _: &Window) -> Result<Read, StoreError> {
        unreachable!("{UNUSED}")
    }
    async fn save(&self, _: &Lease, _: &Cursor, _: Duration) -> Result<SaveOutcome, StoreError> {
        unreachable!("{UNUSED}")
    }
    async fn woken(&self) {
        unreachable!("{UNUSED}")
    }
    async fn upkeep(&self, _: &Cursor) -> Result<String, StoreError> {
        unreachable!("{UNUSED}")
    }
}
