//! A *turn*: an input, and the replies of the local steps that follow from it. It seals the messages that the state machine
//! has decided on, and collects what one transaction writes.

use super::{
    incoming::Incoming,
    messages::{seal, timer},
};
use crate::{
    event::{Envelope, EventType, Sealer},
    failure::{Failure, Outcome},
    finding::IncidentKind,
    saga::{
        Decision, Entry, EntryKind, ErasedSaga, INSTANCE, IgnoredReason, Input, OperationId, Reply, SagaAction,
        SagaChange, Send, Status, Stored, Timer, VERSION, Verdict,
        restore::{Decided, Effect, FIRST, Hold, Origin, Provenance},
        timer_id,
    },
};
use std::time::Duration;
use uuid::Uuid;

/// Lets a timer that has fired cancel its spare.
const SPARE_DELAY: Duration = Duration::from_secs(5);

/// A turn in progress.
pub struct Turn<'a> {
    code: &'a dyn ErasedSaga,
    timers: &'a EventType,
    known: Provenance,
    /// Whether a restored coordinator could not infer its decisions, and the last one before it.
    record: Option<Option<Decided>>,
    /// A command that an operator had skipped before a restore is sent only by a retry that names its step.
    withholds_skipped: bool,
    /// The operations that a run has executed, and that therefore get no command.
    executed: Vec<OperationId>,
    verdict: Option<Verdict>,
    change: SagaChange,
    messages: Vec<Envelope>,
    effects: Vec<Effect>,
}

/// What a turn writes. A denied input changes nothing.
pub struct TurnOutput {
    /// That of its first input.
    pub verdict: Verdict,
    /// The instance, its history and its timers.
    pub change: SagaChange,
    /// The records of decisions, the commands and the end event.
    pub messages: Vec<Envelope>,
    /// What a lost saga with this ID adds.
    pub effects: Vec<Effect>,
}

impl<'a> Turn<'a> {
    /// Prepares the turn whose first input is `input`. `timers` is the type of the coordinator's own messages.
    pub fn new(
        code: &'a dyn ErasedSaga,
        timers: &'a EventType,
        change: SagaChange,
        known: Provenance,
        input: &Input,
    ) -> Self {
        // a restored coordinator reads these inputs again, and decides the same
        let is_repeatable = match input {
            Input::Started | Input::Reply(_) => true,
            Input::Act(_, SagaAction::TurnBack) => known.cancellation.is_some(),
            _ => false,
        };
        // one that is held before its first step has no effect, and its end says nothing about the lost saga
        let instance = &change.instance;
        let is_void =
            || instance.legs.is_empty() && (Hold::of(instance).is_some() || known.conflict(instance).is_some());
        let record = (!is_repeatable && known.origin.is_some() && !is_void()).then(|| Decided::last(instance));
        let withholds_skipped =
            known.lost.is_some() && !matches!(input, Input::Act(_, SagaAction::Retry { step: Some(_) }));
        Self {
            code,
            timers,
            known,
            record,
            withholds_skipped,
            executed: Vec::new(),
            verdict: None,
            change,
            messages: Vec::new(),
            effects: Vec::new(),
        }
    }

    /// Records that the instance has just left this version, since a restore could take it back.
    pub fn record_upgrade(&mut self, from: u32, sealer: &Sealer) -> Outcome {
        let decided = Decided::Upgrade { from, to: self.change.instance.version };
        self.messages.push(self.seal_timer(&decided.to_string(), sealer)?);
        Ok(())
    }

    /// Applies an input, and returns the local steps to run. The reply of each is a further input.
    ///
    /// # Errors
    /// If the state cannot be read, or a message is invalid.
    pub fn apply(&mut self, input: Input, sealer: &Sealer) -> Outcome<Vec<Send>> {
        if let Input::Deadline(name) = &input {
            self.cancel_spare(name);
        }
        let Decision { sends, timers, mut log, verdict, ended } =
            self.code.advance_stored(&mut self.change.instance, input)?;
        self.verdict.get_or_insert(verdict);
        for timer in timers {
            self.change_timer(timer, sealer)?;
        }
        let (local, remote): (Vec<_>, Vec<_>) = sends.into_iter().partition(|send| send.local);
        for send in remote {
            if !self.executed.contains(&send.address.operation) {
                self.send(send, sealer, &mut log)?;
            }
        }
        self.change.log.extend(log);
        if let Some(status) = ended {
            self.announce_end(status, sealer)?;
        }
        Ok(local)
    }

    /// Applies the held replies of a run, and ends the turn. `answered` is an operation whose reply the caller applies next.
    ///
    /// # Errors
    /// As for [`apply`](Self::apply).
    pub fn take_run(
        mut self,
        replies: Vec<Reply>,
        answered: Option<&OperationId>,
        sealer: &Sealer,
    ) -> Outcome<TurnOutput> {
        self.executed = replies.iter().map(|reply| &reply.operation).chain(answered).cloned().collect();
        for reply in replies {
            self.apply(Input::Reply(reply), sealer)?;
        }
        self.finish(sealer)
    }

    /// Ends the turn.
    ///
    /// # Errors
    /// If a message is invalid.
    pub fn finish(mut self, sealer: &Sealer) -> Outcome<TurnOutput> {
        for decided in self.record.iter().flat_map(|before| Decided::of_turn(&self.change, before.as_ref())) {
            // first, so that a relay publishes it no later than what follows from it
            self.messages.insert(0, self.seal_timer(&decided.to_string(), sealer)?);
        }
        let Self { verdict, change, messages, effects, .. } = self;
        Ok(TurnOutput { verdict: verdict.unwrap_or(Verdict::Acted), change, messages, effects })
    }

    /// The inbox may have a timer's ID from a lost saga, whose message was erased or given up. An instance with that saga's ID
    /// therefore sets each timer twice, the second time as a *spare* with another ID.
    fn spare_id(&self, name: &str) -> Option<Uuid> {
        self.known.lost.as_ref().map(|_| timer_id(self.change.instance.id, &format!("spare:{name}")))
    }

    fn cancel_spare(&mut self, name: &str) {
        if let Some(spare) = self.spare_id(name) {
            self.change.cancel(spare);
        }
    }

    fn change_timer(&mut self, timer: Timer, sealer: &Sealer) -> Outcome {
        match timer {
            Timer::Cancel { name } => {
                self.change.cancel(timer_id(self.change.instance.id, &name));
                self.cancel_spare(&name);
            }
            Timer::Set { name, after } => {
                let sealed = self.seal_timer(&name, sealer)?;
                if let Some(id) = self.spare_id(&name) {
                    self.change.scheduled.push((after.saturating_add(SPARE_DELAY), Envelope { id, ..sealed.clone() }));
                }
                self.change.scheduled.push((after, sealed));
            }
        }
        Ok(())
    }

    fn seal_timer(&self, name: &str, sealer: &Sealer) -> Outcome<Envelope> {
        let instance = &self.change.instance;
        let (message, attributes) = timer(self.timers, instance, self.known.origin.as_ref(), Some(name));
        Ok(Envelope { id: timer_id(instance.id, name), ..seal(sealer, message, attributes)? })
    }

    /// Seals a command, and records its ID in the history.
    fn send(&mut self, send: Send, sealer: &Sealer, log: &mut [Entry]) -> Outcome {
        let Send { address, message, .. } = send;
        let operation = &address.operation;
        if self.withholds_skipped && self.known.had_decided(&Decided::Skip(operation.direction, operation.leg.clone()))
        {
            let detail = format!(
                "saga {} withholds a command of \"{}\", which was skipped before a restore. Skip that step again, or retry it by name",
                operation.saga, operation.leg
            );
            self.effects.push(Effect::Report(IncidentKind::SagaRewound, detail));
            return Ok(());
        }
        let leg = self.change.instance.legs.iter().rfind(|leg| leg.id == operation.leg);
        // the run may have begun the step that follows its committed ones
        let may_have_begun = self.known.lost.is_some() || !self.executed.is_empty();
        let is_first = address.undoes.is_none() && !may_have_begun && leg.is_some_and(|leg| leg.doing.asks == 1);
        let attributes = address.headers().into_iter().chain(self.known.attributes());
        let attributes = attributes.chain(is_first.then(|| (FIRST.into(), "true".into())));
        // The ID is random. A restored coordinator may have read the reply before it sends the command again, and only a
        // command that passes the participant's inbox gets the stored reply once more.
        let mut sealer = sealer.clone();
        sealer.derive_ids_from(None);
        let command = seal(&sealer, message, attributes.collect())?;
        let is_intent = |entry: &&mut Entry| {
            entry.what == EntryKind::Asked
                && entry.envelope.is_none()
                && entry.operation(operation.saga).as_ref() == Some(operation)
        };
        if let Some(entry) = log.iter_mut().find(is_intent) {
            entry.envelope = Some(command.id);
        }
        self.messages.push(command);
        Ok(())
    }

    fn announce_end(&mut self, status: Status, sealer: &Sealer) -> Outcome {
        let instance: &Stored = &self.change.instance;
        let id = self.known.end_event_id(instance.id, status);
        let names = |origin: &Origin| [(INSTANCE.into(), instance.id.to_string()), origin.attribute()];
        let event = self.code.end_event(instance).map_err(Failure::reject)?.map(|event| (id, event, None));
        let version = (VERSION.to_owned(), instance.version.to_string());
        let call = self.code.end_call(instance).map(|call| (Uuid::new_v5(&id, b"function"), call, Some(version)));
        for (id, event, version) in event.into_iter().chain(call) {
            self.effects.extend(self.known.continued().map(|_| Effect::ReopenEnd(id)));
            let attributes = self.known.origin.iter().flat_map(names).chain(version).collect();
            self.messages.push(Envelope { id, ..seal(sealer, event, attributes)? });
        }
        Ok(())
    }
}

impl TurnOutput {
    /// Names the sender of the signal or cancellation that has caused the turn.
    ///
    /// # Errors
    /// A rejection, for a signal that the saga's version can never use.
    pub fn attribute_to(&mut self, message: &Incoming<'_>) -> Outcome {
        let Some(sender) = &message.sender else { return Ok(()) };
        let is_unusable =
            matches!(self.verdict, Verdict::Ignored(IgnoredReason::InvalidSignal | IgnoredReason::UnknownSignal));
        // An operator is shown the outcome. The last delivery of a dead letter records it in the history.
        if is_unusable
            && sender.actor.is_none()
            && message.given_up.is_none()
            && let Some(why) = self.change.log.first().and_then(|entry| entry.reason.as_deref())
        {
            return Err(Failure::reject(format!("saga {} cannot use this signal: {why}", message.saga)));
        }
        sender.sign(&mut self.change, &self.verdict);
        Ok(())
    }
}
