//! A participant's checks of a command whose operation it has stored already.

use super::{
    notes::{execute, notes},
    seal,
};
use crate::handler::unit_of_work::UnitOfWork;
use malote_core::{
    Envelope, Failure, Message, Outcome, ServiceStore,
    internal::{
        operator::Query,
        reply_attributes,
        restore::{Fingerprint, Origin, Refusal, Relation, Repeat, Wait},
    },
    saga::{Address, Direction, OperationId, OperationState},
};

/// That of an operation which `tx` has recalled.
fn recalled<S: ServiceStore>(store: &S, tx: &mut S::Tx, operation: &OperationId) -> Fingerprint {
    notes(store, tx).and_then(|notes| notes.recalled.get(operation).cloned()).unwrap_or_default()
}

/// Whether a command repeats its operation, which `tx` has recalled.
pub(crate) fn is_repeat<S: ServiceStore>(
    store: &S,
    tx: &mut S::Tx,
    command: &Envelope,
    operation: &OperationId,
) -> bool {
    Fingerprint::of(command, operation).repeats(&recalled(store, tx, operation)) == Repeat::Same
}

/// Seals the stored reply. It has the origin of the first sending, from which a restarted saga learns what it continues.
pub(super) fn repeat_reply<S: ServiceStore>(
    store: &S,
    tx: &mut S::Tx,
    (command, address): (&Envelope, &Address),
    reply: Message,
) -> Outcome<Envelope> {
    let origin = recalled(store, tx, &address.operation).origin.or_else(|| Origin::of(command));
    seal(tx, reply, reply_attributes(address, origin.as_ref()))
}

impl<S: ServiceStore> UnitOfWork<'_, S> {
    /// Recalls an operation for a command with this fingerprint, which its next write stores. Fails if the stored one is
    /// another saga's, or had other content.
    pub(super) async fn recall_for(
        &mut self,
        tx: &mut S::Tx,
        operation: &OperationId,
        fingerprint: Fingerprint,
    ) -> Outcome<OperationState> {
        let mut state = self.recall(tx, operation).await?;
        match fingerprint.repeats(&recalled(self.store, tx, operation)) {
            Repeat::Same => {}
            Repeat::Expired => {
                let id = self.store.internal().map(|internal| internal.stored_key(&operation.to_string()));
                let query = Query::new("remove_operation").bind(self.service).bind(id);
                Box::pin(execute(self.store, tx, "removing the operation of an expired saga", query)).await?;
                state = OperationState::Unknown;
            }
            Repeat::Refused(why) => {
                return Err(Failure::reject(format!(
                    "this command of saga {} is neither executed nor answered, because {why}. If its coordinator was \
                     restored, reconcile manually, then discard this",
                    operation.saga
                )));
            }
        }
        if let Some(notes) = notes(self.store, tx) {
            notes.to_store.insert(operation.clone(), fingerprint.to_string());
        }
        Ok(state)
    }

    /// A continuation that has found no message of the lost saga does not know of its compensations either.
    pub(super) async fn require_not_undone(
        &mut self,
        tx: &mut S::Tx,
        command: &Envelope,
        operation: &OperationId,
    ) -> Outcome {
        if operation.direction == Direction::Undo || !recalled(self.store, tx, operation).is_repeated_unaware(command) {
            return Ok(());
        }
        let compensation = OperationId { direction: Direction::Undo, attempt: 1, ..operation.clone() };
        if self.recall(tx, &compensation).await? == OperationState::Unknown {
            return Ok(());
        }
        Err(Failure::reject(format!(
            "{} that has compensated it; compensate saga {}, and place the order again with a new key",
            Refusal::LostSaga,
            operation.saga
        )))
    }
}

/// Checks a service's command to itself. A restore loses its operation with its saga, so the saga's row has to decide.
pub(crate) async fn require_own_saga<S: ServiceStore>(
    store: &S,
    tx: &mut S::Tx,
    command: &Envelope,
    address: &Address,
) -> Outcome {
    let (saga, Some(sent_by)) = (address.operation.saga, Origin::of(command)) else { return Ok(()) };
    let Some(target) = store.internal().and_then(|store| store.signal_target(&mut *tx, saga)) else { return Ok(()) };
    match target.await?.map(|target| target.origin) {
        None => Err(Wait::NotFound.failure(saga, &address.definition, address.version)),
        Some(Some(own)) if own.relation(&sent_by) != Relation::Same => Err(Failure::reject(format!(
            "{} with the ID {saga}; reconcile that saga, then discard this",
            Refusal::LostSaga
        ))),
        Some(_) => Ok(()),
    }
}
