//! Checks that a command really repeats the operation that a participant has stored under its ID.
//!
//! Suppose that order 42 has charged a card, and that the coordinator's database is then restored from an older backup. A new order gets
//! the key 42, and so sends a command with the same operation ID. The stored reply would tell it of a charge that was for the lost order.
//! So each operation is stored with a *fingerprint*: a hash of the command's content, and the *origin* of its saga, which differs between
//! two sagas with one ID. A command that does not fit that fingerprint becomes a dead letter, and an operator reconciles the two.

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

/// The stored fingerprint of an operation that `tx` has read, or *recalled*.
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

/// Puts the stored reply into a new envelope. It carries the origin of the saga that first sent the command, so that a saga which was
/// started again after a restore learns of the lost one.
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
    /// Reads the state of an operation for a command with this fingerprint. Fails if the stored operation is another saga's, or had other
    /// content. Otherwise the fingerprint is kept, and stored when `tx` writes the operation.
    pub(super) async fn recall_for(
        &mut self,
        tx: &mut S::Tx,
        operation: &OperationId,
        fingerprint: Fingerprint,
    ) -> Outcome<OperationState> {
        let mut state = self.recall(tx, operation).await?;
        match fingerprint.repeats(&recalled(self.store, tx, operation)) {
            Repeat::Same => {}
            // the earlier saga has ended so long ago that its ID may be used again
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

    /// Refuses to repeat the reply of a step that was compensated since. Suppose that an order was charged and refunded, and is started
    /// again after a restore has lost it. The stored "charged" would make it go on unpaid.
    pub(super) async fn require_not_undone(
        &mut self,
        tx: &mut S::Tx,
        command: &Envelope,
        operation: &OperationId,
    ) -> Outcome {
        if operation.direction == Direction::Undo {
            return Ok(());
        }
        // An ordinary resend is safe: its saga knows of its own compensations. Only a saga that is unaware of the lost one does not.
        if !recalled(self.store, tx, operation).is_repeated_unaware(command) {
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

/// Checks that a service's command to itself comes from the saga that now has its ID. Both sides share one database, so a restore loses the
/// fingerprint together with the saga. The command's origin is therefore compared with that in the saga's row.
pub(crate) async fn require_own_saga<S: ServiceStore>(
    store: &S,
    tx: &mut S::Tx,
    command: &Envelope,
    address: &Address,
) -> Outcome {
    let saga = address.operation.saga;
    let Some(sent_by) = Origin::of(command) else { return Ok(()) };
    let Some(lookup) = store.internal().and_then(|store| store.signal_target(&mut *tx, saga)) else { return Ok(()) };
    let Some(stored) = lookup.await? else {
        return Err(Wait::NotFound.failure(saga, &address.definition, address.version));
    };
    if stored.origin.is_some_and(|origin| origin.relation(&sent_by) != Relation::Same) {
        let why = format!("{} with the ID {saga}; reconcile that saga, then discard this", Refusal::LostSaga);
        return Err(Failure::reject(why));
    }
    Ok(())
}
