//! Prepares the call of a *function step*: a step that a saga's own application executes, and that reaches it as a command.
//!
//! The sidecar does this, so that every library has the same guarantees. Suppose that an order's step `charge` has an undo `refund`:
//!
//! 1. If the order was cancelled before `charge` is called, the step is *called off*: it gets a refusal, and needs no refund.
//! 2. If today's `charge` does not fit the order's version, it is not called (`versions.rs`).
//! 3. The request for `refund` gets the idempotency key of `charge`, and the result that it has returned.
//! 4. While an earlier call of `charge` may still be running, a refusal is *withheld*, because that call could yet succeed.
//!
//! A `Push` is one attempt to send a message to the application. It is *transactional* if its function has no effect outside its database
//! transaction.

use super::versions::{Verdict, Versions};
use crate::{context::ServiceContext, handler::application::Push, outbox::Outbox};
use malote_core::{
    Envelope, Message, StoreError,
    inspect::Inspect,
    internal::{
        document::{Deployed, Function},
        functions::{StepReason, VALIDATED, attribute, own_key},
    },
    saga::{Address, OperationId, OperationState, SagaStore},
};
use malote_postgres::Postgres;
use std::{sync::Arc, time::Duration};

/// On the compensation of an *effect*, a step that acts outside the database: that step's idempotency key.
const EFFECT_KEY: &str = "maloteeffectkey";
/// The fields of the payload that the application has validated before, as a JSON array.
const VALIDATED_FIELDS: &str = "malotevalidated";

pub(super) struct Functions {
    service: Arc<str>,
    outbox: Outbox<Postgres>,
    versions: Versions,
}

/// What to do about a message to the service's own function.
pub(super) enum FunctionCall {
    Request {
        /// What to send instead of the message.
        event: Option<Box<Envelope>>,
        /// The type of the step's refusal, if the application must not send it yet because an earlier call could still succeed.
        withheld: Option<String>,
    },
    /// Stores this reply instead of calling it.
    CalledOff(Box<Address>, Message),
    /// The function is not called, because it does not fit the saga's version. The saga is told this reason.
    Unsafe(String),
    /// The saga has this version, which is newer than the application's. The message is checked again after this time.
    Lacking(u32, Duration),
}

impl Functions {
    pub(super) fn new(service: &ServiceContext<Postgres>, deployed: Deployed) -> Self {
        Self { service: service.name.clone(), outbox: service.outbox(), versions: Versions::new(service, deployed) }
    }

    /// Decides whether to call the function, and completes its input. `address` names a command's saga and step, and is `None` for an
    /// event. For a compensation, the step that it undoes must be answered or called off by now.
    pub(super) async fn prepare(&self, push: Push<'_>, address: Option<&Address>) -> Result<FunctionCall, StoreError> {
        let document = match address {
            Some(address) => self.versions.document(&address.definition, address.version).await?,
            None => None,
        };
        // The function step that the command is for, according to the JSON definition of its saga. `None` for any other message.
        let step = match (&document, address) {
            (Some(document), Some(address)) => {
                document.function(&address.operation.leg, &push.event.kind).map(|function| (function, address))
            }
            _ => None,
        };
        if let Some((function, address)) = step
            && let Some(refusal) = self.refusal_if_called_off(function, address, push).await?
        {
            return Ok(FunctionCall::CalledOff(Box::new(address.clone()), refusal));
        }
        // The result comes first, because it rebuilds inputs in the form of the saga's own version.
        let mut with_result = None;
        if let Some((function, Address { undoes: Some(undone), .. })) = step
            && function.reads_result()
        {
            let event = with_result.insert(Box::new(push.event.clone()));
            self.add_result(function, undone, event).await?;
        }
        // `adapted`, if any, is the message in the form that today's function expects.
        let adapted = match self.versions.judge(with_result.as_deref().unwrap_or(push.event), address).await? {
            Verdict::Run(adapted) => adapted,
            Verdict::Unsafe(why) => return Ok(FunctionCall::Unsafe(reason_for_saga(push, &why))),
            Verdict::Lacking(version, wait) => return Ok(FunctionCall::Lacking(version, wait)),
        };
        let Some((function, address)) = step else {
            return Ok(FunctionCall::Request { event: adapted, withheld: None });
        };
        let mut event = adapted.or(with_result).unwrap_or_else(|| Box::new(push.event.clone()));
        mark_validated(function, &mut event);
        // A compensation must be able to find what its step has done.
        if let Some(undone) = &address.undoes
            && !push.is_transactional
        {
            event.headers.push((EFFECT_KEY.into(), own_key(undone, push.event).0));
        }
        let withheld = if may_overlap(push) { function.refusal().map(str::to_owned) } else { None };
        Ok(FunctionCall::Request { event: Some(event), withheld })
    }

    /// The refusal for a step whose saga has begun to compensate. That applies only if no undo is certain to follow the step: calling it
    /// would then leave an effect that nothing undoes.
    async fn refusal_if_called_off(
        &self,
        function: Function<'_>,
        address: &Address,
        push: Push<'_>,
    ) -> Result<Option<Message>, StoreError> {
        if !function.may_be_called_off(push.is_transactional) {
            return Ok(None);
        }
        let Some(saga) = self.outbox.store().saga(address.operation.saga).await? else { return Ok(None) };
        Ok(function.called_off(&saga, &address.operation.leg, &push.event.key, may_overlap(push)))
    }

    /// Adds the stored result of the `undone` step to the input of its compensation. The saga may not have got that reply.
    async fn add_result(
        &self,
        compensation: Function<'_>,
        undone: &OperationId,
        event: &mut Envelope,
    ) -> Result<(), StoreError> {
        let store = self.outbox.store();
        let mut tx = self.outbox.begin().await?;
        let reply = match store.recall(&mut tx, &self.service, undone).await? {
            // `send_reply` has told the sender of a later one that it must reverse the work itself
            OperationState::Answered(reply) if !store.is_compensated_in(&mut tx, &self.service, undone).await? => {
                Some(reply)
            }
            _ => None,
        };
        tx.rollback().await?;
        if let Some(reply) = reply
            && let Some(saga) = store.saga(undone.saga).await?
            && let Some(payload) = compensation.with_result(&saga, &undone.leg, &reply, &event.payload)
        {
            event.payload = payload.into();
        }
        Ok(())
    }
}

/// Whether an earlier call may still take effect. One in a transaction cannot overlap, because it holds its operation's lock.
fn may_overlap(push: Push<'_>) -> bool {
    push.may_overlap && !push.is_transactional
}

/// The reason for a function that is not called. The saga must also learn whether an earlier call may have had an effect.
fn reason_for_saga(push: Push<'_>, why: &str) -> String {
    let may_have_had_effect = !push.is_transactional && (push.was_attempted || push.may_overlap);
    if may_have_had_effect {
        format!("its function is not called again: {why}")
    } else {
        StepReason::NotCalled(why).to_string()
    }
}

/// If the application has validated the saga's initial state, names the input fields that no other service can have changed since. The
/// application need not validate those again.
pub(super) fn mark_validated(function: Function<'_>, command: &mut Envelope) {
    if attribute(command, VALIDATED).is_some() {
        command.headers.push((VALIDATED_FIELDS.into(), serde_json::json!(function.own_fields()).to_string()));
    }
}
