//! An effect whose results are recorded in batches, with its types erased.

use super::{
    decoder::Decoder,
    erased::{AnyHandler, Call, CallResult, seal_for_each},
};
use malote_core::{BatchResultHandler, BoxFuture, Effect, Envelope, ForEach, IdempotencyKey, Outcome, Store};
use std::{any::Any, marker::PhantomData, sync::Arc, time::Duration};

/// What such an effect has returned.
pub(crate) type AnyResult = Box<dyn Any + Send>;

/// Records the results of an effect's calls together.
pub(crate) trait RecordBatch<S: Store>: Send + Sync {
    /// Returns the envelopes to publish for each. `results` are unchanged afterwards, even if this panics or is cancelled.
    fn record<'t>(
        &'t self,
        envelopes: &'t [&'t Envelope],
        results: &'t mut Vec<AnyResult>,
        tx: &'t mut S::Tx,
    ) -> BoxFuture<'t, Outcome<Vec<Vec<Envelope>>>>;
}

struct BatchEffect<E, R, Marker> {
    effect: E,
    record: R,
    decoder: Decoder,
    marker: PhantomData<fn(Marker)>,
}

pub(crate) fn new<S, M, E, R, O>(effect: E, record: R, decoder: Decoder) -> AnyHandler<S>
where
    S: Store,
    M: 'static,
    E: Effect<M>,
    R: BatchResultHandler<S, E::Yields, O>,
    O: ForEach,
{
    AnyHandler::Effect(Arc::new(BatchEffect { effect, record, decoder, marker: PhantomData::<fn((M, O))> }))
}

impl<S, M, E, R, O> Call<S> for BatchEffect<E, R, (M, O)>
where
    S: Store,
    E: Effect<M>,
    R: BatchResultHandler<S, E::Yields, O>,
    O: ForEach,
{
    fn call<'t>(
        &'t self,
        envelope: &Envelope,
        key: IdempotencyKey,
        _: Duration,
    ) -> BoxFuture<'t, Outcome<CallResult<S>>> {
        let event = self.decoder.decode::<E::Consumes>(envelope);
        Box::pin(async move { Ok(CallResult::Batched(Box::new(self.effect.call(event?, key).await?))) })
    }

    fn batch(&self) -> Option<&dyn RecordBatch<S>> {
        Some(self)
    }
}

impl<S, M, E, R, O> RecordBatch<S> for BatchEffect<E, R, (M, O)>
where
    S: Store,
    E: Effect<M>,
    R: BatchResultHandler<S, E::Yields, O>,
    O: ForEach,
{
    fn record<'t>(
        &'t self,
        envelopes: &'t [&'t Envelope],
        results: &'t mut Vec<AnyResult>,
        tx: &'t mut S::Tx,
    ) -> BoxFuture<'t, Outcome<Vec<Vec<Envelope>>>> {
        Box::pin(async move {
            let borrowed = Borrowed::<E::Yields>::from(results);
            let caused = self.record.record(&borrowed.results, tx).await?;
            seal_for_each(tx, envelopes, caused.each(borrowed.results.len()))
        })
    }
}

/// Results with their own type. They return to their owner when this is dropped.
struct Borrowed<'r, Y: Send + 'static> {
    results: Vec<Y>,
    owner: &'r mut Vec<AnyResult>,
}

impl<'r, Y: Send + 'static> From<&'r mut Vec<AnyResult>> for Borrowed<'r, Y> {
    fn from(owner: &'r mut Vec<AnyResult>) -> Self {
        // a batch has one event type, and so one effect
        let results = owner.drain(..).filter_map(|result| result.downcast().ok()).map(|result| *result).collect();
        Self { results, owner }
    }
}

impl<Y: Send + 'static> Drop for Borrowed<'_, Y> {
    fn drop(&mut self) {
        self.owner.extend(self.results.drain(..).map(|result| Box::new(result) as AnyResult));
    }
}
