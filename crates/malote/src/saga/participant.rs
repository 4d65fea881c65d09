//! The participant's side of a saga: handles commands. An operation takes effect once, however often it is sent, and
//! not at all if its compensation arrived first.
//!
//! ```text
//!   command ─▶ stored for another saga, or with other content? ──▶ a dead letter
//!              answered before? ──▶ the same answer
//!              called off?      ──▶ nothing: its undoing came first; a dead letter if it is replayed
//!              pending?         ──▶ nothing: a later transaction sends the reply
//!              otherwise        ──▶ (an undoing calls off what it undoes) ─▶ handler ─▶ answer or deferral, stored
//! ```

use super::{
    notes::execute,
    repeats::{repeat_reply, require_own_saga},
    seal,
};
use crate::{
    handler::{
        decoder::Decoder,
        erased::{Call, CallResult, Handle, RecordResult, rejected},
        unit_of_work::{Prefetch, UnitOfWork},
    },
    outbox::Outbox,
    time::no_connection,
};
use malote_core::{
    BoxFuture, Causation, Deferrable, Effect, EffectResultHandler, Envelope, Failure, Handler, IdempotencyKey, Message,
    Outcome, ServiceStore, Store, Transaction,
    inspect::ONLY_FOR,
    internal::{
        Deferral, ReplyRoute, check_reference,
        operator::Query,
        reply_attributes,
        restore::{Fingerprint, Origin},
    },
    saga::{Address, Answer, Command, CommandType, OperationState},
};
use std::{marker::PhantomData, sync::Arc, time::Duration};
use tokio::time::timeout;

/// Opens a command, handles it in a transaction, and gives the answer.
pub(crate) trait HandleCommand<S: Store, R = Message>: Send + Sync {
    fn handle_command<'t>(&'t self, envelope: &Envelope, tx: &'t mut S::Tx) -> BoxFuture<'t, Outcome<R>>;
}

/// A command's handler, with a marker for its types.
pub(crate) struct CommandFn<M, H>(pub H, pub Decoder, pub PhantomData<fn(M)>);

impl<S, M, H> HandleCommand<S> for CommandFn<M, H>
where
    S: Store,
    M: 'static,
    H: Handler<S, M, Emits = Answer<<H as Handler<S, M>>::Consumes>>,
    H::Consumes: Command,
{
    fn handle_command<'t>(&'t self, envelope: &Envelope, tx: &'t mut S::Tx) -> BoxFuture<'t, Outcome<Message>> {
        let command = self.1.decode::<H::Consumes>(envelope);
        Box::pin(async move { answer::<H::Consumes>(&self.0.handle(command?, tx).await?) })
    }
}

fn answer<C: Command>(answer: &Answer<C>) -> Outcome<Message> {
    answer.as_ref().map_or_else(Message::of, Message::of).map_err(rejected)
}

/// How a participant has handled a command.
pub(crate) enum Handled {
    Replied(Message),
    Deferred(PendingReply),
}

impl Handled {
    fn of<C: Command>(returned: Deferrable<Answer<C>>) -> Outcome<Self> {
        Ok(match returned {
            Deferrable::Now(now) => Self::Replied(answer::<C>(&now)?),
            Deferrable::Later(reference) => Self::Deferred(PendingReply { reference, types: CommandType::of::<C>() }),
        })
    }
}

impl<S, M, H> HandleCommand<S, Handled> for CommandFn<M, H>
where
    S: Store,
    M: 'static,
    H: Handler<S, M>,
    H::Consumes: Command,
    H::Emits: Into<Deferrable<Answer<H::Consumes>>>,
{
    fn handle_command<'t>(&'t self, envelope: &Envelope, tx: &'t mut S::Tx) -> BoxFuture<'t, Outcome<Handled>> {
        let command = self.1.decode::<H::Consumes>(envelope);
        Box::pin(async move { Handled::of::<H::Consumes>(self.0.handle(command?, tx).await?.into()) })
    }
}

fn seal_reply(
    tx: &mut impl Transaction,
    reply: Message,
    command: &Envelope,
    address: Option<&Address>,
) -> Outcome<Envelope> {
    let attributes = address.map(|address| reply_attributes(address, Origin::of(command).as_ref()));
    seal(tx, reply, attributes.unwrap_or_default())
}

/// A reply that a later transaction sends.
pub(crate) struct PendingReply {
    reference: String,
    types: CommandType,
}

impl PendingReply {
    /// Writes at once: a clash must fail this command alone, and the transaction's next handler may send the reply.
    async fn save<S: ServiceStore>(self, store: &S, tx: &mut S::Tx, consumer: &str, command: &Envelope) -> Outcome {
        let internal =
            store.internal().ok_or_else(|| Failure::reject("this store does not support deferred replies"))?;
        check_reference(&self.reference).map_err(rejected)?;
        let address = Address::of(command).map_err(rejected)?;
        let route = ReplyRoute::new(command, &self.types, address.as_ref(), &tx.sealer().cause);
        let route = serde_json::to_string(&route).map_err(rejected)?;
        let fingerprint = address.as_ref().map(|to| Fingerprint::of(command, &to.operation).to_string());
        let operation = address.map_or_else(|| tx.sealer().clock.new_id().to_string(), |to| to.operation.to_string());
        let (reference, fingerprint) = (&self.reference, fingerprint.as_deref());
        let deferral = Deferral { consumer, operation: &operation, reference, route: &route, fingerprint };
        if !internal.defer_reply(tx, deferral).await? {
            return Err(Failure::reject("cannot defer the reply: another unanswered operation has this reference"));
        }
        Ok(())
    }
}

/// Whether an operation that reads as `CalledOff` was executed, with a deferred reply.
async fn is_deferred<S: ServiceStore>(store: &S, tx: &mut S::Tx, service: &str, address: &Address) -> Outcome<bool> {
    let Some(internal) = store.internal() else { return Ok(false) };
    Ok(internal.is_deferred(tx, service, &address.operation).await?)
}

impl<S: ServiceStore> UnitOfWork<'_, S> {
    /// The envelopes to publish for a command whose operation is answered, deferred or called off.
    pub(crate) async fn settle_if_stored(
        &mut self,
        tx: &mut S::Tx,
        command: &Envelope,
    ) -> Outcome<Option<Vec<Envelope>>> {
        let Some(address) = Address::of(command).map_err(rejected)? else { return Ok(None) };
        // Unless the operation is stored, a late `admit` may hold its lock while it waits for this transaction's inbox row.
        let id = self.store.internal().map(|internal| internal.stored_key(&address.operation.to_string()));
        let query = Query::new("load_operations").bind(self.service).bind(Vec::from_iter(id));
        if !execute(self.store, tx, "looking for a command's operation", query).await? {
            return Ok(None);
        }
        Ok(self.begin_operation(tx, command, &address).await?.err())
    }

    /// `Ok` if the operation is to be executed, after cancelling the one that it compensates. Otherwise `Err`, with the
    /// envelopes to publish instead.
    async fn begin_operation(
        &mut self,
        tx: &mut S::Tx,
        command: &Envelope,
        address: &Address,
    ) -> Outcome<Result<(), Vec<Envelope>>> {
        if let Some(undone) = &address.undoes {
            Box::pin(self.prefetch_pair(tx, [&address.operation, undone])).await?;
            // it must not undo what another saga has done
            Box::pin(self.recall_for(tx, undone, Fingerprint::undone_by(command))).await?;
        }
        match self.recall_for(tx, &address.operation, Fingerprint::of(command, &address.operation)).await? {
            OperationState::Answered(known) => {
                Box::pin(self.require_not_undone(tx, command, &address.operation)).await?;
                Ok(Err(vec![repeat_reply(self.store, tx, (command, address), known)?]))
            }
            // it may have been executed in commits that a restore has lost
            OperationState::CalledOff if command.headers.iter().any(|(name, _)| name == ONLY_FOR) => {
                if is_deferred(self.store, tx, self.service, address).await? {
                    return Ok(Err(Vec::new()));
                }
                Err(Failure::reject(format!(
                    "this replayed command of saga {} is not executed, because its compensation was handled first. If this \
                     database was restored, it may lack the records of both: reconcile manually, then discard this",
                    address.operation.saga
                )))
            }
            OperationState::CalledOff => {
                tracing::info!(service = %self.service, operation = %address.operation, "no reply to send: it is deferred, or the compensation arrived first");
                Ok(Err(Vec::new()))
            }
            OperationState::Unknown => {
                if command.source == self.service {
                    Box::pin(require_own_saga(self.store, tx, command, address)).await?;
                }
                if let Some(undone) = &address.undoes {
                    self.call_off(tx, undone).await?;
                }
                Ok(Ok(()))
            }
        }
    }
}

/// Runs a command's handler once per operation.
pub(crate) struct CommandHandler<S: Store>(pub(crate) Box<dyn HandleCommand<S, Handled>>);

impl<S: ServiceStore> Handle<S> for CommandHandler<S> {
    fn prefetch(&self, envelope: &Envelope, rows: &mut Prefetch) {
        if let Ok(Some(Address { operation, undoes, .. })) = Address::of(envelope) {
            rows.operations.extend([operation].into_iter().chain(undoes));
        }
    }

    fn handle<'t>(
        &'t self,
        envelope: &Envelope,
        tx: &'t mut S::Tx,
        unit: &'t mut UnitOfWork<'_, S>,
    ) -> BoxFuture<'t, Outcome<Vec<Envelope>>> {
        let envelope = envelope.clone();
        Box::pin(async move {
            // outside of a saga, only the inbox deduplicates a command
            let address = Address::of(&envelope).map_err(rejected)?;
            if let Some(address) = &address
                && let Err(instead) = unit.begin_operation(tx, &envelope, address).await?
            {
                return Ok(instead);
            }
            let handled = self.0.handle_command(&envelope, tx).await?;
            let answer = match handled {
                Handled::Replied(answer) => answer,
                Handled::Deferred(reply) => {
                    return reply.save(unit.store, tx, unit.service, &envelope).await.map(|()| Vec::new());
                }
            };
            if let Some(address) = &address {
                unit.remember(address.operation.clone(), answer.clone());
            }
            Ok(vec![seal_reply(tx, answer, &envelope, address.as_ref())?])
        })
    }
}

/// Runs `begin_operation` in its own transaction, which commits before the command is executed elsewhere.
pub(crate) async fn begin_external<S: ServiceStore>(
    outbox: &Outbox<S>,
    service: &Arc<str>,
    envelope: &Envelope,
    address: &Address,
) -> Outcome<Result<(), RecordResult<S>>> {
    // the call as a whole has a deadline
    let store = outbox.store();
    let mut tx = store.begin_bounded(outbox.sealer(Causation::of(envelope)), Duration::MAX).await?;
    let begun = UnitOfWork::new(store, service).begin_operation(&mut tx, envelope, address).await?;
    tx.commit().await?;
    Ok(begun.map_err(|instead| -> RecordResult<S> { Box::new(move |_| Box::pin(std::future::ready(Ok(instead)))) }))
}

/// Stores a reply in place of the handler's, unless the operation is answered already. Returns what publishes the one that stands.
#[cfg(feature = "postgres")]
pub(crate) async fn answer_external<S: ServiceStore>(
    outbox: &Outbox<S>,
    service: &Arc<str>,
    (envelope, address): (&Envelope, &Address),
    reply: Message,
) -> Outcome<RecordResult<S>> {
    let store = outbox.store();
    let mut tx = store.begin_bounded(outbox.sealer(Causation::of(envelope)), Duration::MAX).await?;
    let events = match UnitOfWork::new(store, service).begin_operation(&mut tx, envelope, address).await? {
        Err(instead) => instead,
        Ok(()) => {
            store.remember(&mut tx, service, &address.operation, &reply).await?;
            vec![seal_reply(&mut tx, reply, envelope, Some(address))?]
        }
    };
    tx.commit().await?;
    Ok(Box::new(move |_| Box::pin(std::future::ready(Ok(events)))))
}

/// A command that is executed by calling an external service. `R` records the result and returns an `O`.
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
                // the call's deadline would count an attempt that was never made
                let begun = timeout(deadline / 2, begin_external(&self.outbox, &self.service, &envelope, address));
                let late = |_| Failure::defer(no_connection::RETRY_AFTER, "the database did not respond in time");
                if let Err(instead) = begun.await.map_err(late)?? {
                    return Ok(CallResult::Settled(instead));
                }
                key = address.operation.idempotency_key();
            }
            let yielded = self.effect.call(command, key).await?;
            let (store, service, record) = (self.outbox.store().clone(), self.service.clone(), self.record.clone());
            let record_result: RecordResult<S> = Box::new(move |tx| {
                Box::pin(async move {
                    if let Some(address) = &address {
                        // another process may have made the same call under the same key, and recorded it first
                        let fingerprint = Fingerprint::of(&envelope, &address.operation);
                        let state =
                            UnitOfWork::new(&store, &service).recall_for(tx, &address.operation, fingerprint).await?;
                        if let OperationState::Answered(known) = state {
                            return Ok(vec![repeat_reply(&store, tx, (&envelope, address), known)?]);
                        }
                        if state == OperationState::CalledOff && is_deferred(&store, tx, &service, address).await? {
                            return Ok(Vec::new());
                        }
                    }
                    let handled = Handled::of::<E::Consumes>(record.record(yielded, tx).await?.into())?;
                    let answer = match handled {
                        Handled::Replied(answer) => answer,
                        Handled::Deferred(reply) => {
                            return reply.save(&store, tx, &service, &envelope).await.map(|()| Vec::new());
                        }
                    };
                    if let Some(address) = &address {
                        store.remember(tx, &service, &address.operation, &answer).await?;
                    }
                    Ok(vec![seal_reply(tx, answer, &envelope, address.as_ref())?])
                })
            });
            Ok(CallResult::Single(record_result))
        })
    }
}
