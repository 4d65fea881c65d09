//! Commands that are executed outside the consumer's transaction: by a Rust effect, or by a sidecar's application.
//!
//! Suppose that "charge the card" calls a payment provider. No transaction stays open during that call, so the operation is checked
//! twice. Before the call, a short transaction finds a repeated or compensated command (`operations.rs`). After it, the transaction that
//! records the result finds one that another process has recorded first. Both calls then had the operation's idempotency key, so the
//! provider has charged once.
//!
//! An *operation* is all sendings of one command, and the command's `Address` names it. A command that no saga has sent has no address, and
//! gets neither check. An *effect* is a handler that calls an external service.

use super::{
    operations::{Begun, is_deferred},
    participant::{Handled, seal_reply},
    repeats::repeat_reply,
};
use crate::{
    handler::{
        decoder::Decoder,
        erased::{Call, CallResult, RecordResult, rejected},
        unit_of_work::UnitOfWork,
    },
    outbox::Outbox,
    time::no_connection,
};
use malote_core::{
    BoxFuture, Causation, Deferrable, Effect, EffectResultHandler, Envelope, Failure, IdempotencyKey, Outcome,
    ServiceStore, Store, Transaction,
    internal::restore::Fingerprint,
    saga::{Address, Answer, Command, OperationState},
};
use std::{marker::PhantomData, sync::Arc, time::Duration};
use tokio::time::timeout;

/// The check before a call. It has its own transaction, which commits before the command is executed elsewhere. Returns `None` if the call
/// is to be made. Otherwise it returns what takes the place of the call's result: the stored reply, or no message.
pub(crate) async fn begin_external<S: ServiceStore>(
    outbox: &Outbox<S>,
    service: &Arc<str>,
    envelope: &Envelope,
    address: &Address,
) -> Outcome<Option<RecordResult<S>>> {
    // The transaction needs no time limit of its own, because the caller has a deadline.
    let store = outbox.store();
    let mut tx = store.begin_bounded(outbox.sealer(Causation::of(envelope)), Duration::MAX).await?;
    let begun = UnitOfWork::new(store, service).begin_operation(&mut tx, envelope, address).await?;
    tx.commit().await?;
    Ok(match begun {
        Begun::New => None,
        Begun::Settled(instead) => Some(publishing::<S>(instead)),
    })
}

/// Answers a command without calling its handler, unless its operation is stored already. The result publishes this reply or, in that case,
/// the stored one, if any.
#[cfg(feature = "postgres")]
pub(crate) async fn answer_external<S: ServiceStore>(
    outbox: &Outbox<S>,
    service: &Arc<str>,
    (envelope, address): (&Envelope, &Address),
    reply: malote_core::Message,
) -> Outcome<RecordResult<S>> {
    let store = outbox.store();
    let mut tx = store.begin_bounded(outbox.sealer(Causation::of(envelope)), Duration::MAX).await?;
    let events = match UnitOfWork::new(store, service).begin_operation(&mut tx, envelope, address).await? {
        Begun::Settled(instead) => instead,
        Begun::New => {
            store.remember(&mut tx, service, &address.operation, &reply).await?;
            vec![seal_reply(&mut tx, reply, envelope, Some(address))?]
        }
    };
    tx.commit().await?;
    Ok(publishing::<S>(events))
}

/// A result that only publishes these.
fn publishing<S: Store>(envelopes: Vec<Envelope>) -> RecordResult<S> {
    Box::new(move |_| Box::pin(std::future::ready(Ok(envelopes))))
}

/// A command that is executed by calling an external service. The effect `E` makes the call. `R` records its result, and returns the
/// command's answer as an `O`.
pub(crate) struct ExternalCommand<S: Store, M, E, R, O> {
    service: Arc<str>,
    outbox: Outbox<S>,
    effect: E,
    record: Arc<R>,
    decoder: Decoder,
    types: PhantomData<fn(M, O)>,
}

impl<S: ServiceStore, M, E, R, O> ExternalCommand<S, M, E, R, O> {
    pub(crate) fn new(service: &Arc<str>, store: &S, effect: E, record: R, decoder: Decoder) -> Self {
        let outbox = Outbox::new(service, store.clone());
        Self { service: service.clone(), outbox, effect, record: Arc::new(record), decoder, types: PhantomData }
    }
}

impl<S, M, E, R, O> Call<S> for ExternalCommand<S, M, E, R, O>
where
    S: ServiceStore,
    M: 'static,
    E: Effect<M>,
    E::Consumes: Command,
    R: EffectResultHandler<S, E::Yields, O>,
    O: Into<Deferrable<Answer<E::Consumes>>> + Send + 'static,
{
    fn call<'t>(
        &'t self,
        envelope: &Envelope,
        mut key: IdempotencyKey,
        deadline: Duration,
    ) -> BoxFuture<'t, Outcome<CallResult<S>>> {
        let envelope = envelope.clone();
        Box::pin(async move {
            let command = self.decoder.decode::<E::Consumes>(&envelope)?;
            let address = Address::of(&envelope).map_err(rejected)?;
            if let Some(address) = &address {
                // The check gets only half of the time. If a slow database used up the whole deadline, that would count as a failed
                // attempt, although no call was made.
                let check = timeout(deadline / 2, begin_external(&self.outbox, &self.service, &envelope, address));
                let timed_out = |_| Failure::defer(no_connection::RETRY_AFTER, "the database did not respond in time");
                if let Some(instead) = check.await.map_err(timed_out)?? {
                    return Ok(CallResult::Settled(instead));
                }
                key = address.operation.idempotency_key();
            }
            let yielded = self.effect.call(command, key).await?;
            let store = self.outbox.store().clone();
            let service = self.service.clone();
            let record = self.record.clone();
            // The consumer runs this later, in the transaction that records the result. It returns the messages to publish.
            let record_result: RecordResult<S> = Box::new(move |tx| {
                Box::pin(async move {
                    if let Some(address) = &address
                        && let Begun::Settled(instead) = check_again(&store, tx, &service, &envelope, address).await?
                    {
                        return Ok(instead);
                    }
                    // The application's handler replies now, or defers the reply to a later transaction.
                    let answer = match Handled::of::<E::Consumes>(record.record(yielded, tx).await?.into())? {
                        Handled::Replied(answer) => answer,
                        Handled::Deferred(reply) => {
                            reply.save(&store, tx, &service, &envelope).await?;
                            return Ok(Vec::new());
                        }
                    };
                    if let Some(address) = &address {
                        // A repeated command gets this stored reply.
                        store.remember(tx, &service, &address.operation, &answer).await?;
                    }
                    Ok(vec![seal_reply(tx, answer, &envelope, address.as_ref())?])
                })
            });
            Ok(CallResult::Single(record_result))
        })
    }
}

/// The check after a call: another process may have made the same call under the same key, and recorded it first. If only the
/// compensation has arrived meanwhile, the result is still recorded, because the call has had its effect.
async fn check_again<S: ServiceStore>(
    store: &S,
    tx: &mut S::Tx,
    service: &str,
    command: &Envelope,
    address: &Address,
) -> Outcome<Begun> {
    // A stored operation counts only if its *fingerprint* matches: it must be of the same content, and of the same saga.
    let fingerprint = Fingerprint::of(command, &address.operation);
    let state = UnitOfWork::new(store, service).recall_for(tx, &address.operation, fingerprint).await?;
    Ok(match state {
        OperationState::Answered(known) => Begun::Settled(vec![repeat_reply(store, tx, (command, address), known)?]),
        // `CalledOff` stands for any operation without a reply: another process has deferred it, or the compensation came first.
        OperationState::CalledOff if is_deferred(store, tx, service, address).await? => Begun::Settled(Vec::new()),
        OperationState::CalledOff | OperationState::Unknown => Begun::New,
    })
}
