//! Running sagas: the coordinator, and the participants that carry out its commands.
//!
//! [`Saga::advance`](malote_core::saga::Saga::advance) decides without I/O; this module executes its decisions. A
//! coordinator is an ordinary consumer of answers, timers and notices. For each, one transaction updates the instance
//! and its history, writes commands to the outbox, and sets and cancels timers. So a crash loses nothing, and any
//! number of processes may coordinate the same sagas.
//!
//! ```text
//!   start ─┐                             ┌─▶ saga, saga_log
//!   answer ├─▶ inbox ─▶ load ─▶ advance ─┼─▶ outbox ─▶ a participant ─▶ its answer
//!   timer  │                             └─▶ scheduled ─▶ a timer of its own
//!   person ┘
//! ```

mod action_worker;
mod acts;
#[cfg(any(feature = "postgres", feature = "sqlite"))]
mod caller_tx;
mod coordinator;
mod external;
mod local;
mod notes;
mod notice;
mod operations;
mod participant;
mod proofs;
mod receive;
mod repeats;
mod restore;
mod runs;
mod signal;
mod start;
mod strays;
mod turn;
mod upgrade;
mod versions;

pub(crate) use action_worker::ActionWorker;
pub(crate) use external::ExternalCommand;
#[cfg(feature = "postgres")]
pub(crate) use external::{answer_external, begin_external};
pub(crate) use malote_core::internal::{coordinator::GIVEN_UP, restore::FIRST};
#[cfg(feature = "postgres")]
pub(crate) use notice::not_called;
pub(crate) use notice::{ReplyTo, given_up, refused, timer_type};
pub(crate) use participant::{CommandFn, CommandHandler, HandleCommand};
pub(crate) use receive::CoordinatorHandler;
pub(crate) use repeats::{is_repeat, require_own_saga};
pub(crate) use restore::{
    own_ends::{check_ends, own_end},
    scanner::Scanner,
};

use coordinator::Coordinator;
use malote_core::internal::{LaneKey, coordinator::saga_of, signals::Cancellation};
pub use malote_core::saga::{
    ActionOutcome, Address, Answer, BadDefinition, Command, Compensation, DefinitionError, Direction, Entry, EntryKind,
    ErasedSaga, Group, Instance, Leg, LegId, LogRow, Never, OperationId, Outline, Saga, SagaAction, SagaFilter,
    SagaRow, Sleep, Status, Step, StepKind, StepOutline, StepState, Stored, UnreadableState, Wait, compensation,
    compensation_each, each, id_for_key, sleep, step, wait_for,
};
#[allow(deprecated, reason = "their former names")]
pub use malote_core::saga::{Deed, DeedOutcome};
#[deprecated]
#[doc(hidden)]
pub use malote_core::saga::{Machine, Mistake, What};
use malote_core::{
    Class, Envelope, Handler, Message, Outcome, ServiceStore, Store, StoreError, Transaction, inspect::AuditInfo,
};
pub use malote_core::{Deferrable, ReplyOutcome};
use serde::{Serialize, de::DeserializeOwned};
use std::{marker::PhantomData, sync::Arc};
use uuid::Uuid;

/// The sagas that a service coordinates: their definitions, and the handlers of their local steps.
///
/// ```no_run
/// # #[cfg(feature = "sqlite")] mod example {
/// # use malote::{Outcome, Outbox, Service, Transport, saga::{Saga, Sagas}, sqlite::Sqlite};
/// # use std::sync::Arc;
/// # #[derive(serde::Serialize, serde::Deserialize)] struct Order { id: uuid::Uuid }
/// # fn place_order() -> Saga<Order> { Saga::named("place-order", 1) }
/// # async fn run(store: Sqlite, log: Arc<dyn Transport>, outbox: Outbox<Sqlite>, order: Order) -> Outcome {
/// let sagas = Sagas::new("order", store.clone()).define(place_order());
/// let service = Service::new("order", store, log).sagas(sagas.clone());
/// // at the edge, in the transaction that takes the order
/// let mut tx = outbox.begin().await?;
/// sagas.start(&mut tx, "place-order", order.id, &order).await?;
/// tx.commit().await?;
/// # Ok(()) }
/// # use malote::Transaction;
/// # }
/// ```
#[derive(Clone)]
pub struct Sagas<S: Store>(Arc<Coordinator<S>>);

impl<S: ServiceStore> Sagas<S> {
    /// Creates an empty set of sagas for the coordinating `service`, on its own store.
    pub fn new(service: &str, store: S) -> Self {
        Self(Arc::new(Coordinator::new(service, store)))
    }

    /// Adds a definition. Several versions may coexist: new instances start under the newest, and each finishes under
    /// the version it started with.
    ///
    /// Raise the version when you change the steps, their order, their message types or their compensations. You need
    /// no new version to change a duration, a number of attempts, whether a step is `optional`, or the events of
    /// `on_end`. A deadline or sleep that has already begun keeps its original length.
    ///
    /// Start sagas of a new version only from a running process that defines that version, because such a process
    /// creates the topics that the new sagas need.
    ///
    /// If malote reports *no process has run this version*, you removed a definition too early. Run the old release
    /// beside the new one until the sagas of the removed version have ended. If malote reports that a definition *was
    /// changed without a new version*, restore the previous definition, and give the changed one a new version.
    pub fn define(self, machine: impl ErasedSaga) -> Self {
        self.change(|coordinator| coordinator.define(Box::new(machine)))
    }

    /// Names the consumer that handles their messages, if that is not their service.
    pub(crate) fn consumed_as(self, consumer: &str) -> Self {
        self.change(|coordinator| coordinator.consumer = consumer.into())
    }

    /// Adds a definition that is stored as a JSON document.
    #[doc(hidden)]
    pub fn define_document(self, document: &malote_core::internal::document::Document) -> Self {
        self.change(|coordinator| {
            coordinator.documents.insert((document.name().to_owned(), document.version()), document.clone());
            coordinator.define(Box::new(document.saga()));
        })
    }

    /// Adds the handler of a local step or compensation. It runs in the transaction that advances the saga.
    ///
    /// If it fails, its writes are rolled back and the triggering message is retried. If retrying cannot help, the saga
    /// continues as after a dead-lettered command.
    pub fn local<M, H>(self, handler: H) -> Self
    where
        M: 'static,
        H: Handler<S, M, Emits = Answer<<H as Handler<S, M>>::Consumes>>,
        H::Consumes: Command,
    {
        let handler = CommandFn(handler, Default::default(), PhantomData::<fn(M)>);
        self.change(|coordinator| coordinator.local(<H::Consumes as malote_core::Event>::TYPE, Box::new(handler)))
    }

    fn change(self, change: impl FnOnce(&mut Coordinator<S>)) -> Self {
        let mut coordinator = self.0;
        match Arc::get_mut(&mut coordinator) {
            Some(own) => change(own),
            None => {
                // a clone exists, and would never see this definition
                let mut own = Coordinator::new(&coordinator.service, coordinator.outbox.store().clone());
                own.faults.push("sagas were defined after a clone had been made: define all of them first".into());
                coordinator = Arc::new(own);
            }
        }
        Self(coordinator)
    }

    /// Starts a saga in the caller's transaction, under the newest version of its definition. The instance and its
    /// first commands commit with that transaction.
    ///
    /// Returns `false` and writes nothing if a saga with this id was started before, even if it has ended and been
    /// removed. If a restore has lost a saga with this id, an equal state or the same causing event continues it. Any other
    /// instance becomes stuck, without taking its first step once the restored coordinator has read its backlog.
    ///
    /// # Errors
    /// Fails on a store error, an unknown definition, a state that does not serialize, or a failing local step. The
    /// transaction must then be rolled back.
    pub async fn start<T: Serialize + Sync>(
        &self,
        tx: &mut S::Tx,
        saga: &str,
        id: Uuid,
        state: &T,
    ) -> Result<bool, StoreError> {
        let written = serde_json::to_string(state).map_err(|error| StoreError {
            doing: format!("writing the state of saga {saga} {id}"),
            class: Class::Final,
            source: error.into(),
        });
        self.0.start(tx, saga, id, written?).await
    }

    /// Applies an operator's [`SagaAction`] immediately, and records its outcome in the audit log.
    pub async fn act(&self, act: &AuditInfo, saga: Uuid, action: &SagaAction) -> Result<ActionOutcome, StoreError> {
        self.0.act(act, saga, action).await
    }

    /// Reads a stored instance outside of any transaction. `None` if it does not exist, or has ended and been removed.
    pub async fn find(&self, id: Uuid) -> Result<Option<Stored>, StoreError> {
        self.0.outbox.store().saga(id).await
    }

    /// Like [`find`](Self::find), with the state deserialized.
    pub async fn read<T: DeserializeOwned>(&self, id: Uuid) -> Outcome<Option<Instance<T>>> {
        Ok(self.find(id).await?.map(Stored::into_typed).transpose()?)
    }

    /// The definitions as data.
    pub fn outlines(&self) -> Vec<Outline> {
        self.0.outlines()
    }
}

impl<S: Store> Sagas<S> {
    pub(crate) fn coordinator(&self) -> &Arc<Coordinator<S>> {
        &self.0
    }
}

/// The attributes of an envelope, by name.
type Attributes = Vec<(String, String)>;

/// The key of the lane in which a saga's failed message waits; `None` if that is the message's own key. A *lane* is a
/// queue in which later messages wait behind a failed one.
///
/// Sagas that share a key need no order among each other: each sends a service one command at a time, and a
/// compensation that arrives first cancels its command. So a saga that keeps failing blocks only its own messages.
pub(crate) fn lane_key(envelope: &Envelope) -> Option<String> {
    // A signal or a deadline may be deferred until the saga's cancellation is applied. So the cancellation gets a lane
    // of its own, or it would wait behind them.
    if let Some(saga) = Cancellation::of(envelope).and_then(|_| saga_of(envelope)) {
        return Some(LaneKey::Saga(&saga.to_string(), saga).to_string());
    }
    // Only a saga's commands and replies have an address.
    let Ok(Some(address)) = Address::of(envelope) else { return None };
    let saga = address.operation.saga;
    // The saga gets no separate lane if the key is its ID already, or is too long to be extended.
    let lane = LaneKey::of(&envelope.key, saga);
    matches!(lane, LaneKey::Saga(..)).then(|| lane.to_string())
}

pub(crate) fn is_cancellation(envelope: &Envelope) -> bool {
    Cancellation::of(envelope).is_some()
}

/// Puts a message into an envelope, with an ID and the attributes of its saga.
pub(crate) fn seal(tx: &mut impl Transaction, message: Message, attributes: Attributes) -> Outcome<Envelope> {
    malote_core::internal::coordinator::seal(tx.sealer(), message, attributes)
}
