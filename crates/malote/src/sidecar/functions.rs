//! Completes the requests for the function steps of a sidecar's own sagas, so that every library gets the same guarantees.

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

/// On the compensation of an effect: that effect's idempotency key.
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
        /// The type of its refusal, while that could contradict an earlier attempt.
        withheld: Option<String>,
    },
    /// Stores this reply instead of calling it.
    CalledOff(Box<Address>, Message),
    /// It would run on a wrong state. The reason is for its saga.
    Unsafe(String),
    /// It waits for a release with this higher version, and is judged again after this time.
    Lacking(u32, Duration),
}

impl FunctionCall {
    pub(super) const UNCHANGED: Self = Self::Request { event: None, withheld: None };
}

impl Functions {
    pub(super) fn new(service: &ServiceContext<Postgres>, deployed: Deployed) -> Self {
        Self { service: service.name.clone(), outbox: service.outbox(), versions: Versions::new(service, deployed) }
    }

    /// `address` is that of a command. For a compensation, the operation that it undoes must be answered or called off by now.
    pub(super) async fn prepare(&self, push: Push<'_>, address: Option<&Address>) -> Result<FunctionCall, StoreError> {
        let document = match address {
            Some(address) => self.versions.document(&address.definition, address.version).await?,
            None => None,
        };
        let function = document.as_ref().zip(address).and_then(|(document, address)| {
            Some((document.function(&address.operation.leg, &push.event.kind)?, address))
        });
        // a transaction holds its operation's lock until it ends
        let may_overlap = push.may_overlap && !push.is_transactional;
        if let Some((function, address @ Address { operation: OperationId { saga, leg, .. }, .. })) = function
            && function.may_be_called_off(push.is_transactional)
            && let Some(saga) = self.outbox.store().saga(*saga).await?
            && let Some(refusal) = function.called_off(&saga, leg, &push.event.key, may_overlap)
        {
            return Ok(FunctionCall::CalledOff(Box::new(address.clone()), refusal));
        }
        let event = match self.versions.judge(push.event, address).await? {
            Verdict::Run(event) => event,
            Verdict::Unsafe(why) if push.is_transactional || !(push.was_attempted || may_overlap) => {
                return Ok(FunctionCall::Unsafe(StepReason::NotCalled(&why).to_string()));
            }
            Verdict::Unsafe(why) => {
                return Ok(FunctionCall::Unsafe(format!("its function is not called again: {why}")));
            }
            Verdict::Lacking(version, wait) => return Ok(FunctionCall::Lacking(version, wait)),
        };
        let Some((function, address)) = function else { return Ok(FunctionCall::Request { event, withheld: None }) };
        let mut event = event.unwrap_or_else(|| Box::new(push.event.clone()));
        mark_validated(function, &mut event);
        if let Some(undone) = &address.undoes {
            if !push.is_transactional {
                event.headers.push((EFFECT_KEY.into(), own_key(undone, push.event).0));
            }
            if function.reads_result() {
                self.add_result(function, undone, &mut event).await?;
            }
        }
        let withheld = function.refusal().filter(|_| may_overlap);
        Ok(FunctionCall::Request { event: Some(event), withheld: withheld.map(str::to_owned) })
    }

    async fn add_result(
        &self,
        compensation: Function<'_>,
        undone: &OperationId,
        event: &mut Envelope,
    ) -> Result<(), StoreError> {
        let (store, mut tx) = (self.outbox.store(), self.outbox.begin().await?);
        let state = store.recall(&mut tx, &self.service, undone).await?;
        tx.rollback().await?;
        if let OperationState::Answered(reply) = state
            && let Some(saga) = store.saga(undone.saga).await?
            && let Some(payload) = compensation.with_result(&saga, &undone.leg, &reply, &event.payload)
        {
            event.payload = payload.into();
        }
        Ok(())
    }
}

/// Names the fields of a function's input that the application has validated before.
pub(super) fn mark_validated(function: Function<'_>, command: &mut Envelope) {
    if attribute(command, VALIDATED).is_some() {
        command.headers.push((VALIDATED_FIELDS.into(), serde_json::json!(function.own_fields()).to_string()));
    }
}
