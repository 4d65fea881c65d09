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

/// Whether an operation is *pending*: its handler has run, and has deferred the reply. The store reports any operation without a reply as
/// `CalledOff`, so this tells the two cases apart.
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
    /// The envelopes to publish for a command whose operation is answered, deferred or called off. `None` if it has yet to be executed.
    pub(crate) async fn settle_if_stored(
        &mut self,
        tx: &mut S::Tx,
        command: &Envelope,
    ) -> Outcome<Option<Vec<Envelope>>> {
        let Some(address) = Address::of(command).map_err(rejected)? else { return Ok(None) };
        // Look without locking first. If the operation is not stored, a sidecar's application may be executing the command. It then holds
        // the operation's lock and waits for this transaction's inbox row, so taking that lock here would deadlock.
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
            // After a database restore, two sagas may have had one ID. This fails if the other one has sent the command to be undone.
            Box::pin(self.recall_for(tx, undone, Fingerprint::undone_by(command))).await?;
        }
        // Only an operator's replay addresses a message to a single consumer.
        let is_replay = || command.headers.iter().any(|(name, _)| name == ONLY_FOR);
        match self.recall_for(tx, &address.operation, Fingerprint::of(command, &address.operation)).await? {
            OperationState::Answered(known) => {
                // A saga that was started again after a restore must not be told of a success that has been compensated since.
                Box::pin(self.require_not_undone(tx, command, &address.operation)).await?;
                Ok(Begun::Settled(vec![repeat_reply(self.store, tx, (command, address), known)?]))
            }
            // An operator replays commands after this database was restored. The restore may have lost the command's execution, so that it
            // only seems to be called off. Skipping it silently would hide that.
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
                // If the service sends commands to itself, a restore loses a saga together with its operations. An old command of that saga
                // then looks new, and must not run.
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
