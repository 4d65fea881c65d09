//! Handlers and effects with their types erased: each reads its event from the envelope, calls the service's function, and
//! seals what that returns.

use super::{
    batch_effect::{AnyResult, RecordBatch},
    decoder::Decoder,
};
use crate::{
    handler::{
        application::Application,
        unit_of_work::{Prefetch, UnitOfWork},
    },
    telemetry,
};
use malote_core::{
    BatchHandler, BoxFuture, Causation, Effect, EffectResultHandler, Envelope, Events, Failure, Handler,
    IdempotencyKey, Message, Outcome, Store, Transaction,
};
use std::{fmt::Display, marker::PhantomData, sync::Arc, time::Duration};

/// A handler or an effect.
pub(crate) enum AnyHandler<S: Store> {
    Handler(Arc<dyn Handle<S>>),
    Batch(Arc<dyn HandleBatch<S>>),
    Effect(Arc<dyn Call<S>>),
    Push(Arc<dyn Application<S>>),
}

impl<S: Store> Clone for AnyHandler<S> {
    fn clone(&self) -> Self {
        match self {
            Self::Handler(handler) => Self::Handler(handler.clone()),
            Self::Batch(handler) => Self::Batch(handler.clone()),
            Self::Effect(effect) => Self::Effect(effect.clone()),
            Self::Push(application) => Self::Push(application.clone()),
        }
    }
}

/// Opens an envelope and handles it in a transaction.
pub(crate) trait Handle<S: Store>: Send + Sync {
    /// Returns the envelopes to publish.
    fn handle<'t>(
        &'t self,
        envelope: &Envelope,
        tx: &'t mut S::Tx,
        unit: &'t mut UnitOfWork<'_, S>,
    ) -> BoxFuture<'t, Outcome<Vec<Envelope>>>;

    /// Names the rows that `handle` is going to ask the unit of work for.
    fn prefetch(&self, _envelope: &Envelope, _rows: &mut Prefetch) {}
}

/// Opens envelopes and handles them together in a transaction.
pub(crate) trait HandleBatch<S: Store>: Send + Sync {
    /// Returns the envelopes to publish for each.
    fn handle<'t>(
        &'t self,
        envelopes: &'t [&'t Envelope],
        tx: &'t mut S::Tx,
    ) -> BoxFuture<'t, Outcome<Vec<Vec<Envelope>>>>;
}

/// Records the result of an effect.
pub(crate) type RecordResult<S> =
    Box<dyn for<'t> FnOnce(&'t mut <S as Store>::Tx) -> BoxFuture<'t, Outcome<Vec<Envelope>>> + Send>;

/// The result of an effect's call, until it is recorded.
pub(crate) enum CallResult<S: Store> {
    /// Recording consumes it.
    Single(RecordResult<S>),
    /// Like `Single`, for a saga's operation that needs no call: it has a stored reply, or is skipped.
    Settled(RecordResult<S>),
    /// The effect's [`RecordBatch`] borrows it, so it outlasts a rollback.
    Batched(AnyResult),
    /// A sidecar's application has reported success.
    #[cfg_attr(not(feature = "postgres"), allow(dead_code))]
    Accepted {
        /// Whether that counts only with its inbox row.
        needs_row: bool,
        /// The number of the request, which `admit` writes to that row.
        request: i64,
    },
}

/// Opens an envelope and calls an external service with it.
pub(crate) trait Call<S: Store>: Send + Sync {
    /// The caller enforces `deadline`.
    fn call<'t>(
        &'t self,
        envelope: &Envelope,
        key: IdempotencyKey,
        deadline: Duration,
    ) -> BoxFuture<'t, Outcome<CallResult<S>>>;

    /// What records its results, if they are recorded in batches.
    fn batch(&self) -> Option<&dyn RecordBatch<S>> {
        None
    }
}

/// A user's function, with a marker for its types.
struct Typed<M, F>(F, Decoder, PhantomData<fn(M)>);

pub(crate) fn handler<S: Store, M: 'static, H: Handler<S, M>>(handler: H, decoder: Decoder) -> AnyHandler<S> {
    AnyHandler::Handler(Arc::new(Typed(handler, decoder, PhantomData::<fn(M)>)))
}

pub(crate) fn batch_handler<S: Store, M: 'static, H: BatchHandler<S, M>>(
    handler: H,
    decoder: Decoder,
) -> AnyHandler<S> {
    AnyHandler::Batch(Arc::new(Typed(handler, decoder, PhantomData::<fn(M)>)))
}

pub(crate) fn effect<S, M, E, R, O>(effect: E, record: R, decoder: Decoder) -> AnyHandler<S>
where
    S: Store,
    M: 'static,
    E: Effect<M>,
    R: EffectResultHandler<S, E::Yields, O>,
    O: Events,
{
    AnyHandler::Effect(Arc::new(Typed((effect, Arc::new(record)), decoder, PhantomData::<fn((M, O))>)))
}

impl<S: Store, M: 'static, H: Handler<S, M>> Handle<S> for Typed<M, H> {
    fn handle<'t>(
        &'t self,
        envelope: &Envelope,
        tx: &'t mut S::Tx,
        _: &'t mut UnitOfWork<'_, S>,
    ) -> BoxFuture<'t, Outcome<Vec<Envelope>>> {
        let event = self.1.decode::<H::Consumes>(envelope);
        Box::pin(async move {
            let events = self.0.handle(event?, tx).await?;
            seal_events(tx, events)
        })
    }
}

impl<S: Store, M: 'static, H: BatchHandler<S, M>> HandleBatch<S> for Typed<M, H> {
    fn handle<'t>(
        &'t self,
        envelopes: &'t [&'t Envelope],
        tx: &'t mut S::Tx,
    ) -> BoxFuture<'t, Outcome<Vec<Vec<Envelope>>>> {
        Box::pin(async move {
            let events =
                envelopes.iter().map(|envelope| self.1.decode::<H::Consumes>(envelope)).collect::<Outcome<Vec<_>>>()?;
            let caused = self.0.handle(&events, tx).await?;
            seal_for_each(tx, envelopes, caused)
        })
    }
}

impl<S, M, E, R, O> Call<S> for Typed<(M, O), (E, Arc<R>)>
where
    S: Store,
    M: 'static,
    E: Effect<M>,
    R: EffectResultHandler<S, E::Yields, O>,
    O: Events,
{
    fn call<'t>(
        &'t self,
        envelope: &Envelope,
        key: IdempotencyKey,
        _: Duration,
    ) -> BoxFuture<'t, Outcome<CallResult<S>>> {
        let event = self.1.decode::<E::Consumes>(envelope);
        let (effect, record) = &self.0;
        Box::pin(async move {
            let yielded = effect.call(event?, key).await?;
            let record = record.clone();
            let record_result: RecordResult<S> = Box::new(move |tx| {
                Box::pin(async move {
                    let events = record.record(yielded, tx).await?;
                    seal_events(tx, events)
                })
            });
            Ok(CallResult::Single(record_result))
        })
    }
}

/// The cause of what is published because of a message, under the trace of the current span.
pub(crate) fn cause_of(envelope: &Envelope) -> Causation {
    let cause = Causation::of(envelope);
    Causation { trace: telemetry::current().or(cause.trace), ..cause }
}

/// Makes a message the cause of what is published next, which also determines the ids.
pub(crate) fn set_cause(tx: &mut impl Transaction, envelope: &Envelope) {
    tx.sealer().cause = cause_of(envelope);
    tx.sealer().derive_ids_from(Some(envelope));
}

/// A permanent failure, for a message that cannot be read or written: no retry would change that.
pub(crate) fn rejected(invalid: impl Display) -> Failure {
    Failure::reject(invalid.to_string())
}

/// Seals the events that a batch handler returns, each with the message that caused it.
pub(crate) fn seal_for_each<T: Transaction>(
    tx: &mut T,
    envelopes: &[&Envelope],
    caused: Vec<impl Events>,
) -> Outcome<Vec<Vec<Envelope>>> {
    if caused.len() != envelopes.len() {
        let why = format!("its handler returned {} results for {} events", caused.len(), envelopes.len());
        return Err(Failure::reject(why));
    }
    let of_each = envelopes.iter().zip(caused).map(|(envelope, events)| {
        set_cause(tx, envelope);
        seal_events(tx, events)
    });
    of_each.collect()
}

/// Seals the events that a handler returns.
fn seal_events<T: Transaction>(tx: &mut T, events: impl Events) -> Outcome<Vec<Envelope>> {
    let mut messages: Vec<Message> = Vec::new();
    events.write(&mut messages).map_err(rejected)?;
    let sealer = tx.sealer();
    messages.into_iter().map(|message| sealer.seal(message).map_err(rejected)).collect()
}
