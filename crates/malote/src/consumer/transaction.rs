//! One transaction: the messages that commit together.
//!
//! ```text
//!   [an effect: its call]  BEGIN · admit all · lanes · handlers · write · COMMIT
//!                            │ any failure: ROLLBACK, then what core::isolation says
//!                            ▼
//!                          the same messages again, their halves, or one message whose failure is recorded
//! ```
//!
//! Handlers of many messages share a transaction, and so do the results of many effects (effect_results.rs).

use super::{
    Consumer,
    failure::{ExecutionError, FailureAction, HandlerError},
    handlers::{MessageOutcome, TransactionMember, TransactionPlan},
    reused_ids,
    route::RoutedMessage,
};
use malote_core::{
    Class, DeadLetter, Envelope, FlowKey, Lane, LaneState, ServiceStore, ToPark, Transaction,
    isolation::TransactionSize,
};
use std::{
    collections::{BTreeSet, HashMap},
    time::{Duration, Instant},
};

/// What a transaction writes once its handlers have run.
#[derive(Default)]
struct Writes {
    events: Vec<Envelope>,
    /// The flows that the handled messages end.
    ended: BTreeSet<FlowKey>,
    park: Vec<ToPark>,
    /// Each with whether it holds its key.
    dead: Vec<(DeadLetter, bool)>,
    /// Lanes with a dead letter in which something newer was handled.
    passing: Vec<Lane>,
    handled: u64,
    duplicates: u64,
    messages: usize,
}

impl<S: ServiceStore> Consumer<S> {
    /// Runs messages in one transaction; the call of an effect goes before it. With `failed`, the only message is not run,
    /// and that failure is recorded. Returns how many messages are committed, those of `behind` included.
    pub(super) async fn transaction(
        &self,
        messages: &[RoutedMessage<'_, S>],
        behind: &[RoutedMessage<'_, S>],
        isolate: bool,
        failed: Option<HandlerError>,
    ) -> Result<usize, ExecutionError> {
        if let ([message], None) = (messages, &failed) {
            self.call_effect(message).await?;
        }
        self.run_transaction(messages, behind, isolate, failed).await
    }

    /// The same without the call.
    pub(super) async fn run_transaction(
        &self,
        messages: &[RoutedMessage<'_, S>],
        behind: &[RoutedMessage<'_, S>],
        isolate: bool,
        failed: Option<HandlerError>,
    ) -> Result<usize, ExecutionError> {
        if let Some(application) = &self.service.application {
            application.wake_relay();
        }
        // a timeout would repeat their calls
        let are_effects = messages.iter().any(RoutedMessage::is_effect);
        let timeout = if messages.len() == 1 || are_effects { Duration::MAX } else { self.timing().shared_tx_timeout };
        let (asked, mut in_handlers) = (Instant::now(), Duration::ZERO);
        // the server's timeout is a second longer, and also covers a frozen process
        let mut tx = self.begin_within(timeout.saturating_add(Duration::from_secs(1))).await?;
        // timed from after BEGIN, or waiting for the write lock would shrink the transactions of a busy store
        let begun = self.tx_time();
        let mut suspects = Vec::new();
        let work = async {
            let members = self.admit(&mut tx, messages).await?;
            suspects = reused_ids::suspects(messages, &members);
            let duplicates = (messages.len() - members.len()) as u64;
            // also for a known failure: a message that is parked in a lane which is just ending would never be retried
            let lanes = self.lanes(&mut tx, members.iter().map(|member| member.message)).await?;
            let plan = TransactionPlan { members, lanes, isolate, failed, until: None };
            let handlers_begun = Instant::now();
            let outcomes = self.run_handlers(&mut tx, &plan).await?;
            in_handlers = handlers_begun.elapsed();
            let waiting = if outcomes.first().is_some_and(MessageOutcome::blocks_lane) { behind } else { &[] };
            let mut writes = self.writes_of(&mut tx, plan, outcomes);
            let waits = self.admit(&mut tx, waiting).await?;
            writes.park.extend(waits.iter().map(|member| member.message.park(member.admitted, None)));
            self.write(&mut tx, &mut writes).await?;
            self.record_run_ends(&mut tx, messages.iter().chain(waiting)).await?;
            Ok(Writes { duplicates, messages: messages.len() + waiting.len(), ..writes })
        };
        // dropping the transaction rolls it back once its running statement ends
        let Ok(ran) = tokio::time::timeout(timeout, work).await else {
            *self.transaction_size() = TransactionSize(1);
            let why = "its handlers are slower than those before them".into();
            return Err(ExecutionError::Store(Class::Conflict, why));
        };
        let written = match ran {
            Ok(written) => written,
            Err(error) => {
                // the first error matters more than the rollback's
                let _ = tx.rollback().await;
                return Err(error);
            }
        };
        tx.commit().await.map_err(|error| ExecutionError::at_commit(&self.service.store, error))?;
        self.gathering().ended(asked.elapsed().saturating_sub(in_handlers), Instant::now());
        if !are_effects {
            let size = *self.transaction_size();
            *self.transaction_size() = size.after(messages.len(), self.tx_time() - begun);
        }
        self.count_committed(written.handled, written.duplicates);
        self.report_reused_ids(&suspects).await;
        if !written.park.is_empty() {
            self.parked.notify_one();
        }
        Ok(written.messages)
    }

    /// Admits messages to the inbox, and returns those that are new, or that this process has pushed.
    async fn admit<'m>(
        &self,
        tx: &mut S::Tx,
        messages: &'m [RoutedMessage<'m, S>],
    ) -> Result<Vec<TransactionMember<'m, S>>, ExecutionError> {
        let events: Vec<&Envelope> = messages.iter().filter_map(RoutedMessage::envelope).collect();
        let mut admitted = match events.is_empty() {
            true => Vec::new(),
            false => self.service.store.admit_events(tx, &self.service.name, &events).await?,
        }
        .into_iter();
        let members = messages.iter().map(|message| {
            let admitted = message.envelope().and_then(|_| admitted.next());
            let is_committed = admitted.is_some_and(|row| !row.new) && message.push.has_begun();
            TransactionMember { message, admitted, is_committed }
        });
        let is_new = |member: &TransactionMember<'_, S>| {
            member.is_committed || member.admitted.is_none_or(|admitted| admitted.new)
        };
        Ok(members.filter(is_new).collect())
    }

    /// The lanes of these messages that are not free.
    pub(super) async fn lanes<'m>(
        &self,
        tx: &mut S::Tx,
        messages: impl Iterator<Item = &'m RoutedMessage<'m, S>>,
    ) -> Result<HashMap<Lane, LaneState>, ExecutionError> {
        let lanes: BTreeSet<&Lane> =
            messages.filter(|message| message.envelope().is_some()).map(|message| &message.lane).collect();
        if lanes.is_empty() {
            return Ok(HashMap::new());
        }
        let lanes: Vec<Lane> = lanes.into_iter().cloned().collect();
        let states = self.service.store.lanes(tx, &self.service.name, &lanes).await?;
        Ok(lanes.into_iter().zip(states).filter(|(_, state)| *state != LaneState::Free).collect())
    }

    /// Collects the writes that these outcomes require.
    fn writes_of(&self, tx: &mut S::Tx, plan: TransactionPlan<'_, S>, outcomes: Vec<MessageOutcome>) -> Writes {
        let TransactionPlan { members, mut lanes, .. } = plan;
        let mut writes = Writes::default();
        for (TransactionMember { message, admitted, is_committed }, outcome) in members.into_iter().zip(outcomes) {
            match outcome {
                MessageOutcome::Handled(events) => {
                    writes.events.extend(events);
                    writes.ended.extend(self.ended_by(message));
                    writes.handled += 1;
                    // `admit` counts its own
                    if !is_committed && lanes.get(&message.lane) == Some(&LaneState::Passing) {
                        writes.passing.push(message.lane.clone());
                    }
                }
                MessageOutcome::Behind => writes.park.push(message.park(admitted, None)),
                MessageOutcome::Failed(FailureAction::Retry(failed)) => {
                    writes.park.push(message.park(admitted, Some(failed)));
                }
                MessageOutcome::Failed(FailureAction::DeadLetter { dead, hold }) => {
                    writes.events.extend(self.saga_notice(tx, message, &dead));
                    writes.dead.push((*dead, hold));
                    lanes.insert(message.lane.clone(), LaneState::Passing);
                }
            }
        }
        writes
    }

    /// Writes all of it, with a statement for each kind.
    async fn write(&self, tx: &mut S::Tx, writes: &mut Writes) -> Result<(), ExecutionError> {
        self.lock_lanes(tx, writes).await?;
        let (store, name) = (&self.service.store, &*self.service.name);
        if !writes.park.is_empty() {
            store.park(tx, name, &writes.park).await.map_err(ExecutionError::after_handler)?;
        }
        for (dead, hold) in &writes.dead {
            let written = if *hold { store.hold(tx, dead).await } else { store.set_aside(tx, dead).await };
            written.map_err(ExecutionError::after_handler)?;
        }
        if !writes.passing.is_empty() {
            store.pass(tx, name, &writes.passing).await.map_err(ExecutionError::after_handler)?;
        }
        self.publish(tx, &writes.ended, std::mem::take(&mut writes.events)).await
    }

    /// The flows that end when a message has been handled.
    pub(super) fn ended_by<'m>(&'m self, message: &'m RoutedMessage<'_, S>) -> impl Iterator<Item = FlowKey> + 'm {
        message.envelope().into_iter().flat_map(|event| self.service.ended_by(event))
    }

    /// Ends flows, and writes the events that handlers returned: one of them may begin the next flow of its key.
    pub(super) async fn publish(
        &self,
        tx: &mut S::Tx,
        ended: &BTreeSet<FlowKey>,
        events: Vec<Envelope>,
    ) -> Result<(), ExecutionError> {
        if !ended.is_empty() {
            self.service.store.end_flows(tx, ended).await.map_err(ExecutionError::after_handler)?;
        }
        if !events.is_empty() {
            tx.append(events).await.map_err(ExecutionError::after_handler)?;
        }
        Ok(())
    }

    /// Locks all lanes that are about to change in one order, because separate statements could deadlock. Appending a
    /// message to a lane does not change it.
    async fn lock_lanes(
        &self,
        tx: &mut S::Tx,
        Writes { park, dead, passing, .. }: &Writes,
    ) -> Result<(), ExecutionError> {
        let parked = park.iter().filter(|message| message.setback.is_some()).map(|message| message.lane.clone());
        let dead = dead.iter().filter_map(|(dead, _)| Some(Lane { topic: dead.topic.clone(), key: dead.key.clone()? }));
        let lanes: BTreeSet<Lane> = parked.chain(dead).chain(passing.iter().cloned()).collect();
        if lanes.len() < 2 {
            return Ok(());
        }
        let lanes: Vec<Lane> = lanes.into_iter().collect();
        let locked = self.service.store.lock_lanes(tx, &self.service.name, &lanes).await;
        locked.map_err(ExecutionError::after_handler)
    }
}
