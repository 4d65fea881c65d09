//! One transaction for a run of messages.
//!
//! ```text
//!   [an effect: its call]  BEGIN · admit all · lanes · handlers · write · COMMIT
//!                            │ any failure: ROLLBACK, then what core::isolation says
//!                            ▼
//!                          the same run again, its halves, or one message whose failure is written down
//! ```
//!
//! Handlers of many messages share a transaction. An effect has one to itself, in which it is written down what its call
//! came to.

use super::{
    Consumer,
    failure::{ExecutionError, FailureAction, HandlerError},
    route::RoutedMessage,
    savepoints::{BatchMember, MessageOutcome, Sequence},
};
use malote_core::{
    BoxFuture, Class, DeadLetter, Envelope, FlowKey, Lane, LaneState, ServiceStore, ToPark, Transaction,
    isolation::{Isolation, NextPart, TransactionSize},
};
use std::{
    collections::{BTreeSet, HashMap},
    ops::ControlFlow,
    time::{Duration, Instant},
};

/// A transaction that many share is given up after this, and few share the next ones: it was made for quicker handlers,
/// and what it has changed is locked meanwhile, on SQLite the whole store.
const TOGETHER: Duration = Duration::from_secs(10);

/// What a transaction writes once its handlers have run.
#[derive(Default)]
struct Writes {
    events: Vec<Envelope>,
    /// Flows that have ended with what was handled.
    ended: BTreeSet<FlowKey>,
    park: Vec<ToPark>,
    /// Each with whether it holds its key.
    dead: Vec<(DeadLetter, bool)>,
    /// Lanes with a dead letter in which something newer was handled.
    passing: Vec<Lane>,
    handled: u64,
    duplicates: u64,
    /// How many messages are dealt with.
    dealt: usize,
}

impl<S: ServiceStore> Consumer<S> {
    /// Runs the next ones of these messages until a transaction commits, and says how many are dealt with by now. Each of
    /// them is handled, parked or given up. What is `behind` a single message in its lane waits if that one does; then it
    /// is dealt with, too. Breaks when told to stop while the store is away.
    pub(super) async fn run_next(
        &self,
        messages: &[RoutedMessage<'_, S>],
        behind: &[RoutedMessage<'_, S>],
        isolation: &mut Isolation,
    ) -> ControlFlow<(), usize> {
        loop {
            let most = self.share().0;
            let (part, isolate) = match isolation.next(most) {
                NextPart::Done => return ControlFlow::Continue(messages.len()),
                NextPart::Together(part) => (part, false),
                NextPart::Apart(part) => (part, true),
            };
            self.heartbeat.advanced();
            let (before, part) = (part.start, &messages[part]);
            let record =
                |error| Box::pin(self.transaction(part, behind, true, Some(error))) as BoxFuture<'_, Result<usize, _>>;
            let dealt = match self.transaction(part, behind, isolate, None).await {
                Ok(dealt) => Some(dealt),
                Err(error) => self.recover(error, isolation, record).await?,
            };
            if let Some(dealt) = dealt {
                isolation.dealt_with();
                return ControlFlow::Continue(before + dealt);
            }
        }
    }

    /// One transaction, and before it the call of an effect. With `failed`, nothing is run: that is how the only message
    /// failed, which is written down. Says how many messages are dealt with.
    pub(super) async fn transaction(
        &self,
        messages: &[RoutedMessage<'_, S>],
        behind: &[RoutedMessage<'_, S>],
        isolate: bool,
        failed: Option<HandlerError>,
    ) -> Result<usize, ExecutionError> {
        if let ([message], None) = (messages, &failed) {
            self.call(message).await?;
        }
        let alone = messages.len() == 1;
        let patience = if alone { Duration::MAX } else { TOGETHER };
        // the store ends later what is given up here, and what nobody gives up because the process stands still
        let mut tx = self.begin_within(patience.saturating_add(Duration::from_secs(1))).await?;
        // who had a turn before is none of its work: else a busy store would have the fewest in each transaction
        let begun = Instant::now();
        let work = async {
            let members = self.admit(&mut tx, messages).await?;
            let duplicates = (messages.len() - members.len()) as u64;
            // nobody would come for what is put into a lane that ends just now
            let lanes = self.lanes(&mut tx, members.iter().map(|member| member.message)).await?;
            let sequence = Sequence { members, lanes, isolate, failed, until: None };
            let outcomes = self.run_messages(&mut tx, &sequence).await?;
            let waiting = if outcomes.first().is_some_and(MessageOutcome::blocks_lane) { behind } else { &[] };
            let mut writes = self.writes_of(&mut tx, sequence, outcomes);
            let waits = self.admit(&mut tx, waiting).await?;
            writes.park.extend(waits.iter().map(|member| member.message.park(member.admitted, None)));
            self.write(&mut tx, &mut writes).await?;
            self.runs_ended(&mut tx, messages.iter().chain(waiting)).await?;
            Ok(Writes { duplicates, dealt: messages.len() + waiting.len(), ..writes })
        };
        // it is rolled back when its last statement has ended, which nobody waits for
        let Ok(ran) = tokio::time::timeout(patience, work).await else {
            *self.share() = TransactionSize(1);
            let why = "its handlers are slower than those before them".into();
            return Err(ExecutionError::Store(Class::Conflict, why));
        };
        let written = match ran {
            Ok(written) => written,
            Err(error) => {
                // what the rollback has to say matters less than why it came to it
                let _ = tx.rollback().await;
                return Err(error);
            }
        };
        tx.commit().await.map_err(|error| ExecutionError::at_commit(&self.service.store, error))?;
        if !messages.iter().any(RoutedMessage::is_effect) {
            let share = *self.share();
            *self.share() = share.after(messages.len(), begun.elapsed());
        }
        self.count(written.handled, written.duplicates);
        if !written.park.is_empty() {
            self.parked.notify_one();
        }
        Ok(written.dealt)
    }

    /// Admits messages to the inbox. Returns those that have not come before.
    async fn admit<'m>(
        &self,
        tx: &mut S::Tx,
        messages: &'m [RoutedMessage<'m, S>],
    ) -> Result<Vec<BatchMember<'m, S>>, ExecutionError> {
        let events: Vec<&Envelope> = messages.iter().filter_map(RoutedMessage::envelope).collect();
        let mut admitted = match events.is_empty() {
            true => Vec::new(),
            false => self.service.store.admit_events(tx, &self.service.name, &events).await?,
        }
        .into_iter();
        let members = messages.iter().map(|message| {
            let admitted = message.envelope().and_then(|_| admitted.next());
            BatchMember { message, admitted }
        });
        let is_new = |member: &BatchMember<'_, S>| member.admitted.is_none_or(|admitted| admitted.new);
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

    /// What is to be written of these outcomes.
    fn writes_of(&self, tx: &mut S::Tx, sequence: Sequence<'_, S>, outcomes: Vec<MessageOutcome>) -> Writes {
        let Sequence { members, mut lanes, .. } = sequence;
        let mut writes = Writes::default();
        for (BatchMember { message, admitted }, outcome) in members.into_iter().zip(outcomes) {
            match outcome {
                MessageOutcome::Handled(events) => {
                    writes.events.extend(events);
                    writes.ended.extend(self.ended_by(message));
                    writes.handled += 1;
                    if lanes.get(&message.lane) == Some(&LaneState::Passing) {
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

    /// Locks the lanes that are about to change, where there are several: each statement locks its own, and in
    /// an order of its own. Lanes that something only goes behind do not change.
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
