//! Runs a Rust handler of a saga's command, in the consumer's transaction. The service that handles a command is a *participant*.
//!
//! Suppose that an order sends "reserve stock" twice, because the first reply was slow. Both sendings have the same *operation* ID in
//! their `Address`. So the handler runs only if `operations.rs` finds that operation new, and its reply is stored with its writes, for the
//! second sending. A handler may also defer the reply, which a later transaction then sends under a reference of the handler's choice.

use super::{operations::Begun, seal};
use crate::handler::{
    decoder::Decoder,
    erased::{Handle, rejected},
    unit_of_work::{Prefetch, UnitOfWork},
};
use malote_core::{
    BoxFuture, Deferrable, Envelope, Failure, Handler, Message, Outcome, ServiceStore, Store, Transaction,
    internal::{
        Deferral, ReplyRoute, check_reference, reply_attributes,
        restore::{Fingerprint, Origin},
    },
    saga::{Address, Answer, Command, CommandType},
};
use std::marker::PhantomData;

/// Decodes a command, handles it in a transaction, and returns the answer. `R` is `Message` for a *local* step, which runs in the
/// coordinator's transaction and must reply at once. It is [`Handled`] for a participant, which may defer its reply.
pub(crate) trait HandleCommand<S: Store, R = Message>: Send + Sync {
    fn handle_command<'t>(&'t self, envelope: &Envelope, tx: &'t mut S::Tx) -> BoxFuture<'t, Outcome<R>>;
}

/// A command's handler, the decoder of its payload, and a marker for its types.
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

/// Encodes a handler's answer as a message. `Ok` is a success and `Err` a refusal, and both are replies.
fn answer<C: Command>(answer: &Answer<C>) -> Outcome<Message> {
    answer.as_ref().map_or_else(Message::of, Message::of).map_err(rejected)
}

/// How a participant has handled a command.
pub(crate) enum Handled {
    Replied(Message),
    Deferred(PendingReply),
}

impl Handled {
    pub(super) fn of<C: Command>(returned: Deferrable<Answer<C>>) -> Outcome<Self> {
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

/// Puts a reply into an envelope. If a saga has sent the command, the reply gets its *address*, which names the saga and the step, and its
/// *origin*, which tells apart sagas that have had the same ID.
pub(super) fn seal_reply(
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
    /// Stores the reference, with what is needed to send the reply later. It does not wait for the end of the transaction: a reference that
    /// is already in use must fail only this command, and the next handler in the same transaction may send the reply.
    pub(super) async fn save<S: ServiceStore>(
        self,
        store: &S,
        tx: &mut S::Tx,
        consumer: &str,
        command: &Envelope,
    ) -> Outcome {
        let internal =
            store.internal().ok_or_else(|| Failure::reject("this store does not support deferred replies"))?;
        check_reference(&self.reference).map_err(rejected)?;
        let address = Address::of(command).map_err(rejected)?;
        let route = ReplyRoute::new(command, &self.types, address.as_ref(), &tx.sealer().cause);
        let route = serde_json::to_string(&route).map_err(rejected)?;
        // The fingerprint identifies the command's content and saga, so that a later command with this operation ID can be compared.
        let fingerprint = address.as_ref().map(|address| Fingerprint::of(command, &address.operation).to_string());
        let operation = match address {
            Some(address) => address.operation.to_string(),
            // a command from outside a saga has no operation
            None => tx.sealer().clock.new_id().to_string(),
        };
        let deferral = Deferral {
            consumer,
            operation: &operation,
            reference: &self.reference,
            route: &route,
            fingerprint: fingerprint.as_deref(),
        };
        if !internal.defer_reply(tx, deferral).await? {
            return Err(Failure::reject("cannot defer the reply: another unanswered operation has this reference"));
        }
        Ok(())
    }
}

/// Runs a command's handler once per operation.
pub(crate) struct CommandHandler<S: Store>(pub(crate) Box<dyn HandleCommand<S, Handled>>);

impl<S: ServiceStore> Handle<S> for CommandHandler<S> {
    fn prefetch(&self, envelope: &Envelope, rows: &mut Prefetch) {
        // a compensation also needs the stored row of the operation that it undoes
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
            // `Settled` means that the handler must not run: the operation is answered or deferred already, or its compensation came first.
            // It has the messages to publish instead.
            if let Some(address) = &address
                && let Begun::Settled(instead) = unit.begin_operation(tx, &envelope, address).await?
            {
                return Ok(instead);
            }
            let handled = self.0.handle_command(&envelope, tx).await?;
            let answer = match handled {
                Handled::Replied(answer) => answer,
                Handled::Deferred(reply) => {
                    reply.save(unit.store, tx, unit.service, &envelope).await?;
                    return Ok(Vec::new());
                }
            };
            if let Some(address) = &address {
                unit.remember(address.operation.clone(), answer.clone());
            }
            Ok(vec![seal_reply(tx, answer, &envelope, address.as_ref())?])
        })
    }
}
