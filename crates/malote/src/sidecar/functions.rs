//! Completes the requests for the function steps of a sidecar's own sagas, so that every library gets the same guarantees.

use super::Push;
use crate::{Outbox, Service};
use malote_core::{
    Envelope, Message, StoreError,
    inspect::Inspect,
    internal::{
        document::{Document, Function},
        functions::{VALIDATED, attribute, own_key},
    },
    saga::{Address, OperationId, OperationState, SagaStore},
};
use malote_postgres::Postgres;
use std::sync::Arc;
use tokio::sync::Mutex;

/// On the compensation of an effect: that effect's idempotency key.
const EFFECT_KEY: &str = "maloteeffectkey";
/// The fields of the payload that the application has validated before, as a JSON array.
const VALIDATED_FIELDS: &str = "malotevalidated";

pub(super) struct Functions {
    service: Arc<str>,
    outbox: Outbox<Postgres>,
    /// The stored versions, which never change.
    documents: Mutex<Vec<Document>>,
}

/// How the request for a function differs from that for another command.
#[derive(Default)]
pub(super) struct FunctionCall {
    /// What to send instead of the command.
    pub event: Option<Envelope>,
    /// The type of its refusal, while that could contradict an earlier attempt.
    pub withheld: Option<String>,
    /// The reply to store instead of calling it.
    pub called_off: Option<Message>,
}

impl Functions {
    pub(super) fn new(service: &Service<Postgres>) -> Self {
        Self { service: service.name.clone(), outbox: service.outbox(), documents: Mutex::default() }
    }

    /// For a compensation, the operation that it undoes must be answered or called off by now.
    pub(super) async fn prepare(&self, push: Push<'_>, address: &Address) -> Result<FunctionCall, StoreError> {
        let document = self.document(address).await?;
        let function = document.as_ref().and_then(|it| it.function(&address.operation.leg, &push.event.kind));
        let Some(function) = function else { return Ok(FunctionCall::default()) };
        // a transaction holds its operation's lock until it ends
        let may_overlap = push.may_overlap && !push.is_transactional;
        let OperationId { saga, leg, .. } = &address.operation;
        if function.may_be_called_off(push.is_transactional)
            && let Some(saga) = self.outbox.store().saga(*saga).await?
            && let Some(refusal) = function.called_off(&saga, leg, &push.event.key, may_overlap)
        {
            return Ok(FunctionCall { called_off: Some(refusal), ..FunctionCall::default() });
        }
        let mut event = push.event.clone();
        if attribute(&event, VALIDATED).is_some() {
            event.headers.push((VALIDATED_FIELDS.into(), serde_json::json!(function.own_fields()).to_string()));
        }
        if let Some(undone) = &address.undoes {
            if !push.is_transactional {
                event.headers.push((EFFECT_KEY.into(), own_key(undone, push.event).0));
            }
            if function.reads_result() {
                self.add_result(function, undone, &mut event).await?;
            }
        }
        let withheld = function.refusal().filter(|_| may_overlap);
        Ok(FunctionCall { event: Some(event), withheld: withheld.map(str::to_owned), called_off: None })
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

    async fn document(&self, address: &Address) -> Result<Option<Document>, StoreError> {
        let is_wanted = |it: &&Document| it.name() == address.definition && it.version() == address.version;
        let mut documents = self.documents.lock().await;
        if !documents.iter().any(|document| is_wanted(&document)) {
            *documents = self.outbox.store().saga_documents(&self.service).await?;
        }
        Ok(documents.iter().find(is_wanted).cloned())
    }
}
