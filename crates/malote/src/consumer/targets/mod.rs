//! The kinds of user code, behind one interface.
//!
//! | target | [`call`](Target::call), outside a transaction | [`apply`](Target::apply), in the transaction |
//! |---|---|---|
//! | handler | | runs it for one message |
//! | batch handler | | runs it for several |
//! | effect | calls an external service | records the result |
//! | push | sends a request to a sidecar's application | checks that the application has committed |

mod batch;
mod effect;
mod handler;
mod push;

use super::{
    Consumer,
    execute::{ExecutionError, HandlerError},
    message::RoutedMessage,
};
use crate::{
    handler::{
        erased::{AnyHandler, CallResult},
        unit_of_work::{Prefetch, UnitOfWork},
    },
    telemetry,
};
use malote_core::{BoxFuture, Causation, Class, Envelope, ServiceStore, Store, StoreError, Transaction};
use std::future::ready;

/// The events that each message causes.
pub(super) type Applied = Result<Vec<Vec<Envelope>>, HandlerError>;

/// The messages of one [`Target::apply`], each with its event. There is at least one, and more only for a batched target.
pub(super) type Messages<'m, 'e, S> = [(&'m RoutedMessage<'e, S>, &'m Envelope)];

/// How the engine runs a target.
#[derive(Clone, Copy, Default)]
pub(super) struct Traits {
    /// Whether it has a call before its transaction.
    pub(super) has_call: bool,
    /// Whether it applies several messages at once.
    pub(super) is_batched: bool,
    /// Whether its call writes the inbox row.
    pub(super) commits_itself: bool,
    /// Whether a repeated call has no effect. It then holds a call slot only during the call, and not until its result has
    /// committed.
    pub(super) is_idempotent: bool,
}

pub(super) trait Target<S: Store>: Send + Sync {
    fn traits(&self) -> Traits;

    /// Makes the call. An error of the store means that no attempt was made.
    fn call<'t>(
        &'t self,
        _consumer: &'t Consumer<S>,
        _message: &'t RoutedMessage<'_, S>,
        _event: &'t Envelope,
    ) -> BoxFuture<'t, Result<CallResult<S>, ExecutionError>> {
        Box::pin(ready(Err(ExecutionError::Handler(not_called()))))
    }

    /// Names the rows that `apply` is going to ask the unit of work for.
    fn prefetch(&self, _event: &Envelope, _rows: &mut Prefetch) {}

    /// Runs the handler, or records the calls' results. Without a shared `unit` of work, it has its own.
    fn apply<'t>(
        &'t self,
        consumer: &'t Consumer<S>,
        tx: &'t mut S::Tx,
        messages: &'t Messages<'_, '_, S>,
        unit: Option<&'t mut UnitOfWork<'_, S>>,
    ) -> BoxFuture<'t, Applied>;

    /// Ends the calls of a parked message, and returns whether one has committed. Only if it [commits itself](Traits).
    fn end_calls<'t>(
        &'t self,
        _consumer: &'t Consumer<S>,
        _tx: &'t mut S::Tx,
        _message: &'t RoutedMessage<'_, S>,
    ) -> BoxFuture<'t, Result<bool, StoreError>> {
        Box::pin(ready(Ok(false)))
    }

    /// Called instead of `apply` for a message whose call has committed.
    fn committed<'t>(
        &'t self,
        _consumer: &'t Consumer<S>,
        _tx: &'t mut S::Tx,
        _message: &'t RoutedMessage<'_, S>,
    ) -> BoxFuture<'t, Result<(), StoreError>> {
        Box::pin(ready(Ok(())))
    }
}

pub(super) fn new<S: ServiceStore>(handler: &AnyHandler<S>) -> Box<dyn Target<S>> {
    match handler.clone() {
        AnyHandler::Handler(handler) => Box::new(handler::HandlerTarget(handler)),
        AnyHandler::Batch(handler) => Box::new(batch::BatchTarget(handler)),
        AnyHandler::Effect(effect) => Box::new(effect::EffectTarget(effect)),
        AnyHandler::Push(application) => Box::new(push::PushTarget(application)),
    }
}

/// What the handler of a batch publishes itself has no single cause.
fn clear_cause(tx: &mut impl Transaction) {
    tx.sealer().cause = Causation { trace: telemetry::current(), ..Causation::default() };
    tx.sealer().derive_ids_from(None);
}

/// The check found the call unnecessary, and the transaction finds otherwise.
fn not_called() -> HandlerError {
    HandlerError::new(Class::Conflict, "its effect has not run yet")
}
