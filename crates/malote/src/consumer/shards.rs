//! Splits a batch into shards that run side by side, each with keys of its own, and commits a shard chunk by chunk.
//!
//! A small batch is one shard. A chunk is what shares a transaction; [`Isolation`] makes it smaller after a failure.

use super::{Consumer, route::RoutedMessage};
use malote_core::{
    BoxFuture, ServiceStore, Store,
    isolation::{Isolation, NextPart},
    parallel::Parallel,
};
use std::{
    hash::{BuildHasher, BuildHasherDefault, DefaultHasher},
    ops::ControlFlow,
    sync::{MutexGuard, PoisonError, atomic::Ordering},
};

/// Messages that run in order, in as many transactions as it takes.
pub(super) struct Shard<'m, 'c, S: Store> {
    messages: &'m [RoutedMessage<'c, S>],
    /// Later messages of a single message's lane. If that one is parked, they are parked with it.
    behind: &'m [RoutedMessage<'c, S>],
    isolation: Isolation,
    /// How many are handled, parked or dead letters by now, those of `behind` included.
    pub(super) committed: usize,
}

impl<'m, 'c, S: Store> Shard<'m, 'c, S> {
    pub(super) fn new(messages: &'m [RoutedMessage<'c, S>], behind: &'m [RoutedMessage<'c, S>]) -> Self {
        Self { messages, behind, isolation: Isolation::of(messages.len()), committed: 0 }
    }

    pub(super) fn is_done(&self) -> bool {
        self.committed >= self.messages.len()
    }
}

impl<S: ServiceStore> Consumer<S> {
    pub(super) fn shards<'m, 'c>(&self, messages: &'m mut [RoutedMessage<'c, S>]) -> Vec<Shard<'m, 'c, S>> {
        let transactions = self.parallel().transactions(messages.len(), self.service.store.parallel());
        if transactions == 1 {
            return vec![Shard::new(messages, &[])];
        }
        let part = |message: &RoutedMessage<'c, S>| {
            let hash = BuildHasherDefault::<DefaultHasher>::default().hash_one(message.ordering_key());
            hash % transactions as u64
        };
        messages.sort_by_cached_key(part);
        messages.chunk_by(|one, next| part(one) == part(next)).map(|part| Shard::new(part, &[])).collect()
    }

    /// Runs the next chunk of a shard until a transaction commits, and returns the shard with that chunk. Breaks when it is
    /// stopped while the store is unavailable.
    pub(super) async fn commit_next<'m, 'c>(
        &self,
        mut shard: Shard<'m, 'c, S>,
    ) -> ControlFlow<(), (Shard<'m, 'c, S>, &'m [RoutedMessage<'c, S>])> {
        loop {
            let most = self.transaction_size().0;
            let (chunk, isolate) = match shard.isolation.next(most) {
                NextPart::Done => return ControlFlow::Continue((shard, &[])),
                NextPart::Together(range) => (&shard.messages[range], false),
                NextPart::Apart(range) => (&shard.messages[range], true),
            };
            self.heartbeat.advanced();
            let record = |error| {
                Box::pin(self.transaction(chunk, shard.behind, true, Some(error))) as BoxFuture<'_, Result<usize, _>>
            };
            let committed = match self.transaction(chunk, shard.behind, isolate, None).await {
                Ok(committed) => Some(committed),
                Err(error) => self.recover(error, &mut shard.isolation, record).await?,
            };
            if let Some(committed) = committed {
                shard.isolation.dealt_with();
                shard.committed += committed;
                return ControlFlow::Continue((shard, chunk));
            }
        }
    }

    /// After a batch of this size: more shards next time, or a single one if they conflicted.
    pub(super) fn adapt_shards(&self, messages: usize) {
        let had_conflict = self.had_conflict.swap(false, Ordering::Relaxed);
        let mut parallel = self.parallel();
        *parallel = parallel.after(messages, had_conflict);
    }

    fn parallel(&self) -> MutexGuard<'_, Parallel> {
        self.parallel.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
