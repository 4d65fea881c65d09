//! Routes a record: finds the handler or effect of its type, and the lane in which it is parked if it fails.

use super::{Consumer, crash_tracking::OwnedPartitions, failure::HandlerError};
use crate::{
    any_handler::{AnyHandler, Call, CallResult, Handle, HandleBatch},
    saga::GIVEN_UP,
    service::{Registration, Service},
    sidecar::{Application, PushState},
};
use malote_core::{
    Admission, Admitted, DeadLetter, Delivery, Envelope, GivenUpBy, History, Identity, Lane, Parked, RawRecord,
    RecordOffset, RetryState, ServiceStore, Store, ToPark, cut_reason, inbox::is_sealed, inspect::ONLY_FOR,
    saga::Address, wire,
};
use std::{
    ops::ControlFlow,
    sync::{Mutex, MutexGuard, PoisonError},
    time::Duration,
};

/// The routed records of one fetch.
pub(super) struct RoutedFetch<'s, S: Store> {
    pub(super) messages: Vec<RoutedMessage<'s, S>>,
    /// Records that are meant for other consumers.
    pub(super) ignored: Vec<RecordOffset>,
}

/// A record, with its handler and its lane.
pub(super) struct RoutedMessage<'s, S: Store> {
    pub(super) target: Target<'s, S>,
    /// Its topic, partition and offset; `None` for a parked message.
    pub(super) place: Option<RecordOffset>,
    /// A parked message's name in the store.
    parked_as: String,
    /// Where it is parked if it fails.
    pub(super) lane: Lane,
    /// Whether it may have crashed its partition's previous owner.
    pub(super) suspect: bool,
    /// Whether it was in flight at a second crash, too: it runs alone.
    pub(super) isolated: bool,
    /// Whether its partition's previous owner still has it in an open transaction.
    pub(super) locked: bool,
    pub(super) attempt: AttemptInfo,
    /// The result of an effect's call, until a transaction takes it.
    call_result: Mutex<Option<CallResult<S>>>,
    pub(super) push: PushState,
    /// The inbox row of a parked message.
    pub(super) admission: Option<Admission>,
    record: RawRecord,
}

/// What a message is given to.
pub(super) enum Target<'s, S: Store> {
    Handler(Envelope, &'s dyn Handle<S>),
    /// Together with its neighbours of the same type.
    Batch(Envelope, &'s dyn HandleBatch<S>),
    Effect(Envelope, &'s dyn Call<S>),
    /// A sidecar's application. A push runs as an effect does.
    Push(Envelope, &'s dyn Application<S>),
    /// There is no handler for it here; another release of the service may have one.
    Unhandled(Envelope),
    /// It cannot be read, for this reason.
    Unreadable(String),
    /// The store cannot hold its key or source, for which the envelope has substitutes.
    Unstorable(Envelope, String),
}

/// The next attempt at a message, and its earlier failures.
pub(super) struct AttemptInfo {
    /// From 1.
    pub(super) number: u32,
    /// How many runs have begun and not ended, this one included; 0 where they are not counted.
    pub(super) begun: u32,
    /// How long ago it failed first.
    pub(super) age: Duration,
    pub(super) history: History,
}

impl<S: ServiceStore> Consumer<S> {
    /// Routes the records of a fetch, and marks crash suspects. Breaks when it is stopped while the store is unavailable.
    pub(super) async fn route<'c>(
        &'c self,
        deliveries: Vec<Delivery>,
        partitions: &mut OwnedPartitions,
    ) -> ControlFlow<(), RoutedFetch<'c, S>> {
        self.claim_partitions(partitions, &deliveries).await?;
        let (mut messages, mut ignored) = (Vec::with_capacity(deliveries.len()), Vec::new());
        for delivery in deliveries {
            let suspect = partitions.is_suspect(&delivery.place);
            match RoutedMessage::delivered(&self.service, delivery) {
                Ok(message) => messages.push(RoutedMessage { suspect, ..message }),
                Err(place) => ignored.push(place),
            }
        }
        if messages.iter().any(|message| message.unhandled().is_some()) {
            self.retry_store(|| Box::pin(self.refresh_releases())).await?;
            let (ours, others): (Vec<_>, Vec<_>) = messages.into_iter().partition(|message| self.is_ours(message));
            others.iter().for_each(|message| self.report_skipped(message));
            ignored.extend(others.into_iter().filter_map(|message| message.place));
            messages = ours;
        }
        messages.iter_mut().for_each(|message| message.check_encoding(&self.service));
        self.examine_suspects(&mut messages).await?;
        ControlFlow::Continue(RoutedFetch { messages, ignored })
    }
}

impl<'s, S: Store> RoutedMessage<'s, S> {
    /// Routes a delivery. Returns only its offset if it is addressed to another consumer.
    fn delivered(service: &'s Service<S>, delivery: Delivery) -> Result<Self, RecordOffset> {
        let Delivery { place, record } = delivery;
        let target = Target::resolve(service, &place.topic, &record);
        let only_for = target.envelope().and_then(|e| e.headers.iter().find(|(name, _)| name == ONLY_FOR));
        if only_for.is_some_and(|(_, consumer)| **consumer != *service.name) {
            return Err(place);
        }
        // an unreadable record has a lane to itself
        let key = target.envelope().map_or_else(|| describe_offset(&place), |envelope| service.lane_key(envelope));
        let lane = Lane { topic: place.topic.clone(), key };
        let attempt = AttemptInfo { number: 1, begun: 0, age: Duration::ZERO, history: History::default() };
        Ok(Self::new(target, Some(place), String::new(), lane, attempt, None, record))
    }

    /// Routes a parked message.
    pub(super) fn parked(service: &'s Service<S>, parked: &Parked) -> Self {
        let Parked { attempts: number, begun, age, .. } = *parked;
        let attempt = AttemptInfo { number, begun, age, history: parked.history.clone() };
        let target = Target::resolve(service, &parked.lane.topic, &parked.record);
        let (name, lane, record) = (parked.what.clone(), parked.lane.clone(), parked.record.clone());
        Self::new(target, None, name, lane, attempt, parked.admission, record)
    }

    fn new(
        target: Target<'s, S>,
        place: Option<RecordOffset>,
        parked_as: String,
        lane: Lane,
        attempt: AttemptInfo,
        admission: Option<Admission>,
        record: RawRecord,
    ) -> Self {
        let (suspect, isolated, locked, call_result, push) = Default::default();
        Self {
            target,
            place,
            parked_as,
            lane,
            suspect,
            isolated,
            locked,
            attempt,
            call_result,
            push,
            admission,
            record,
        }
    }

    /// Its type, if there is no handler for it here.
    pub(super) fn unhandled(&self) -> Option<&str> {
        match &self.target {
            Target::Unhandled(envelope) => Some(&envelope.kind),
            _ => None,
        }
    }

    /// Whether it comes from the retrier rather than from the transport.
    pub(super) fn is_parked(&self) -> bool {
        self.place.is_none()
    }

    pub(super) fn is_effect(&self) -> bool {
        matches!(self.target, Target::Effect(..) | Target::Push(..))
    }

    /// Whether its handler takes many messages at once, or many results of its effect.
    pub(super) fn is_batched(&self) -> bool {
        match self.target {
            Target::Batch(..) => true,
            Target::Effect(_, effect) => effect.batch().is_some(),
            _ => false,
        }
    }

    /// Whether an attempt at it failed before.
    pub(super) fn has_failed(&self) -> bool {
        !self.attempt.history.entries().is_empty()
    }

    /// The result of an effect's call, if it is still to be recorded.
    pub(super) fn call_result(&self) -> MutexGuard<'_, Option<CallResult<S>>> {
        self.call_result.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Its topic and record key, by which shards and work in flight keep order. It is parked under `lane`, which for a saga's
    /// message is narrower.
    pub(super) fn ordering_key(&self) -> (&str, &str) {
        (&self.lane.topic, self.envelope().map_or(&self.lane.key, |envelope| &envelope.key))
    }

    /// Bytes of its payload.
    pub(super) fn size(&self) -> usize {
        self.record.payload.as_ref().map_or(0, |payload| payload.len())
    }

    pub(super) fn envelope(&self) -> Option<&Envelope> {
        self.target.envelope()
    }

    pub(super) fn kind(&self) -> Option<&str> {
        self.envelope().map(|envelope| &*envelope.kind)
    }

    /// Its name if it has no event id.
    fn name(&self) -> String {
        self.place.as_ref().map_or_else(|| self.parked_as.clone(), describe_offset)
    }

    /// Its name before admission, when it is not known whether another source has the same id.
    pub(super) fn message_ref(&self) -> String {
        match self.envelope() {
            Some(envelope) if is_sealed(envelope) => envelope.id.to_string(),
            Some(envelope) => Identity::of(envelope).to_string(),
            None => self.name(),
        }
    }

    /// Its name among parked messages and dead letters.
    fn stored_name(&self, admitted: Option<Admitted>) -> String {
        let event = self.envelope().zip(admitted);
        event.map_or_else(|| self.name(), |(envelope, admitted)| admitted.name(envelope))
    }

    /// The dead letter that it becomes after these attempts.
    pub(super) fn dead_letter(
        &self,
        service: &str,
        admitted: Option<Admitted>,
        error: &HandlerError,
        attempts: u32,
        history: History,
    ) -> DeadLetter {
        let envelope = self.envelope();
        DeadLetter {
            by: GivenUpBy::Consumer(service.to_owned()),
            what: self.stored_name(admitted),
            admission: admitted.map(|admitted| admitted.row).or(self.admission),
            kind: self.kind().map(str::to_owned),
            topic: self.lane.topic.clone(),
            // the lane's key, or the whole key if the store had to shorten it
            key: envelope.map(|e| {
                let is_shortened = !self.lane.key.is_empty() && self.lane.key.len() < e.key.len();
                if is_shortened { e.key.clone() } else { self.lane.key.clone() }
            }),
            partition: self.place.as_ref().map(|place| place.partition),
            offset: self.place.as_ref().map(|place| place.offset),
            class: error.class,
            reason: cut_reason(&error.why),
            attempts,
            history,
            correlation_id: envelope.and_then(|e| e.correlation_id.clone()),
            trace: envelope.and_then(|e| e.trace.as_ref()).map(|t| t.parent.clone()),
            record: self.record.clone(),
        }
    }

    /// The parked message that it becomes; one that did not fail waits behind another.
    pub(super) fn park(&self, admitted: Option<Admitted>, failed: Option<RetryState>) -> ToPark {
        ToPark {
            lane: self.lane.clone(),
            what: self.stored_name(admitted),
            admission: admitted.map(|admitted| admitted.row),
            kind: self.kind().map(str::to_owned),
            record: self.record.clone(),
            setback: failed,
        }
    }
}

impl<'s, S: Store> Target<'s, S> {
    fn resolve(service: &'s Service<S>, topic: &str, record: &RawRecord) -> Self {
        let envelope = match wire::decode(topic, record) {
            Ok(envelope) => envelope,
            Err(malformed) => return Self::Unreadable(malformed.to_string()),
        };
        let entry = service.routes.get(&envelope.kind).or_else(|| unknown_saga_route(service, &envelope));
        match entry.map(|entry| &entry.handler) {
            Some(AnyHandler::Handler(handler)) => Self::Handler(envelope, &**handler),
            Some(AnyHandler::Batch(handler)) => Self::Batch(envelope, &**handler),
            Some(AnyHandler::Effect(effect)) => Self::Effect(envelope, &**effect),
            Some(AnyHandler::Push(application)) => Self::Push(envelope, &**application),
            None => Self::Unhandled(envelope),
        }
    }

    fn envelope(&self) -> Option<&Envelope> {
        match self {
            Self::Handler(envelope, _)
            | Self::Batch(envelope, _)
            | Self::Effect(envelope, _)
            | Self::Push(envelope, _)
            | Self::Unstorable(envelope, _)
            | Self::Unhandled(envelope) => Some(envelope),
            Self::Unreadable(_) => None,
        }
    }
}

fn describe_offset(place: &RecordOffset) -> String {
    format!("{} partition {} offset {}", place.topic, place.partition, place.offset)
}

/// Routes an answer of a saga version that only another process has code for. The coordinator checks whether the saga
/// is its own, and defers the answer to such a process.
fn unknown_saga_route<'s, S: Store>(service: &'s Service<S>, envelope: &Envelope) -> Option<&'s Registration<S>> {
    let address = Address::of(envelope).ok()??;
    let known = service.sagas.as_ref()?.coordinator().machine(&address.definition, address.version).is_some();
    service.routes.get(GIVEN_UP).filter(|_| !known)
}
