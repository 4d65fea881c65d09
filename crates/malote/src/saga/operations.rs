//! Decides whether a participant executes a saga's command.
//!
//! Suppose that an order's "charge the card" is delayed. The saga sends it again, then gives up and sends the refund, and these may
//! arrive in any order. All sendings of one command are one *operation*, which the participant stores. So the charge takes effect once,
//! and not at all if the refund came first and has *called it off*.
//!
//! ```text
//!   command ─▶ stored for another saga, or with other content? ──▶ a dead letter (`repeats.rs`)
//!              answered before? ──▶ the same answer
//!              called off?      ──▶ nothing; a dead letter if it is replayed
//!              pending?         ──▶ nothing: a later transaction sends the reply
//!              otherwise        ──▶ it is executed
//! ```

use super::{
    notes::execute,
    repeats::{repeat_reply, require_own_saga},
};
use crate::handler::{erased::rejected, unit_of_work::UnitOfWork};
use malote_core::{
    Envelope, Failure, Outcome, ServiceStore,
    inspect::ONLY_FOR,
    internal::{operator::Query, restore::Fingerprint},
    saga::{Address, OperationState},
};

/// The decision about a command.
pub(super) enum Begun {
    /// Its operation is new, so it is executed.
    New,
    /// It is not executed. These are published instead.
    Settled(Vec<Envelope>),
}

/// Whether an operation is pending. It has no stored reply, so it reads as `CalledOff` too.
pub(super) async fn is_deferred<S: ServiceStore>(
    store: &S,
    tx: &mut S::Tx,
    service: &str,
    address: &Address,
) -> Outcome<bool> {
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
        // First without a lock. If the operation is not stored, a sidecar's application may hold that lock while it waits for this
        // transaction's inbox row.
        let id = self.store.internal().map(|internal| internal.stored_key(&address.operation.to_string()));
        let query = Query::new("load_operations").bind(self.service).bind(Vec::from_iter(id));
        if !execute(self.store, tx, "looking for a command's operation", query).await? {
            return Ok(None);
        }
        Ok(match self.begin_operation(tx, command, &address).await? {
            Begun::New => None,
            Begun::Settled(instead) => Some(instead),
        })
    }

    /// Locks a command's operation, and decides whether to execute it. A new compensation calls off the operation that it undoes.
    pub(super) async fn begin_operation(
        &mut self,
        tx: &mut S::Tx,
        command: &Envelope,
        address: &Address,
    ) -> Outcome<Begun> {
        if let Some(undone) = &address.undoes {
            Box::pin(self.prefetch_pair(tx, [&address.operation, undone])).await?;
            // it must not undo what another saga has done
            Box::pin(self.recall_for(tx, undone, Fingerprint::undone_by(command))).await?;
        }
        let is_replay = || command.headers.iter().any(|(name, _)| name == ONLY_FOR);
        match self.recall_for(tx, &address.operation, Fingerprint::of(command, &address.operation)).await? {
            OperationState::Answered(known) => {
                Box::pin(self.require_not_undone(tx, command, &address.operation)).await?;
                Ok(Begun::Settled(vec![repeat_reply(self.store, tx, (command, address), known)?]))
            }
            // an operator replays it after a restore, and it may have been executed in commits that were lost
            OperationState::CalledOff if is_replay() => {
                if is_deferred(self.store, tx, self.service, address).await? {
                    return Ok(Begun::Settled(Vec::new()));
                }
                Err(Failure::reject(format!(
                    "this replayed command of saga {} is not executed, because its compensation was handled first. If this \
                     database was restored, it may lack the records of both: reconcile manually, then discard this",
                    address.operation.saga
                )))
            }
            OperationState::CalledOff => {
                tracing::info!(service = %self.service, operation = %address.operation, "no reply to send: it is deferred, or the compensation arrived first");
                Ok(Begun::Settled(Vec::new()))
            }
            OperationState::Unknown => {
                if command.source == self.service {
                    Box::pin(require_own_saga(self.store, tx, command, address)).await?;
                }
                if let Some(undone) = &address.undoes {
                    self.call_off(tx, undone).await?;
                }
                Ok(Begun::New)
            }
        }
    }
}
