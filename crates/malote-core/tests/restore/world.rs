//! Three services and their log. Each move is one transaction, and a clone is a backup.

use crate::{
    coordinator::{Coordinator, Process, Row, code, sealer, tick},
    participant::Participant,
    shop::{CARD, SERVICE, STOCK},
};
use fastrand::Rng;
use malote_core::{
    Envelope, Failure,
    internal::{
        coordinator::{saga_of, seal, timer},
        signals::{Cancellation, LAST_DELIVERY, Signal, timer_type},
    },
    saga::{Direction, SagaAction, Status, StepState},
};
use serde_json::json;
use std::{collections::BTreeSet, rc::Rc};
use uuid::Uuid;

const TIMERS: &str = "order.saga-timer.v1";
const TOPICS: [&str; 6] =
    [TIMERS, "order.stock", "order.card", "stock.commands", "stock.compensations", "card.commands"];

/// A request of the application to start a saga.
#[derive(Clone, Copy, Debug)]
pub struct Start {
    pub saga: Uuid,
    pub definition: &'static str,
    pub version: u32,
    pub amount: u32,
    pub cause: Uuid,
    /// Whether its transaction takes the first step.
    pub is_direct: bool,
}

#[derive(Clone, Debug)]
pub enum Move {
    Start(Start),
    /// The consumer of a topic handles its next record.
    Read(&'static str),
    /// The coordinator parks the next record, after a transient failure.
    Fail(&'static str),
    /// It tries this parked message again.
    Retry(usize),
    /// This timer fires.
    Fire(usize),
    Signal,
    Cancel,
    Act(SagaAction),
    /// The restored coordinator scans its backlog, and may then read it.
    Scan,
}

#[derive(Clone, Default)]
pub struct Service<T> {
    pub tables: T,
    /// The numbers of the records that it has read.
    pub read: BTreeSet<u64>,
    inbox: BTreeSet<Uuid>,
}

#[derive(Clone)]
pub struct Parked {
    pub message: Rc<Envelope>,
    /// Whether nothing has changed since its last attempt.
    is_stale: bool,
}

/// The coordinator's database.
#[derive(Clone, Default)]
pub struct Order {
    pub service: Service<Coordinator>,
    pub parked: Vec<Parked>,
    pub dead_letters: Vec<String>,
    /// Whether it has handled the reply of a successful charge while the saga was running.
    pub knows_of_payment: bool,
}

#[derive(Clone, Default)]
pub struct World {
    pub order: Order,
    pub stock: Service<Participant>,
    pub card: Service<Participant>,
    /// Each record with its number.
    pub log: Vec<(u64, Rc<Envelope>)>,
    /// The saga that the application and the operator deal with.
    pub saga: Uuid,
    /// Set from a restore until the scan, to whether the coordinator's offsets went back.
    pub pending_scan: Option<bool>,
    /// Whether the coordinator has lost the key that signed the messages in its backlog.
    pub lacks_key: bool,
    /// The moves so far, with `None` for a restore.
    pub moves: Vec<Option<(Move, Rc<str>)>>,
}

fn lane(message: &Envelope) -> (&str, Option<Uuid>, bool) {
    (&message.topic, saga_of(message), Cancellation::of(message).is_some())
}

impl World {
    pub fn tables(&self) -> &Coordinator {
        &self.order.service.tables
    }

    pub fn row(&self) -> Option<&Row> {
        self.tables().sagas.get(&self.saga)
    }

    pub fn fired_timers(&self) -> usize {
        self.moves.iter().filter(|it| matches!(it, Some((Move::Fire(_), _)))).count()
    }

    fn next_record(&self, topic: &str) -> Option<&(u64, Rc<Envelope>)> {
        let read = match topic.split('.').next() {
            Some(SERVICE) => &self.order.service.read,
            Some(STOCK) => &self.stock.read,
            _ => &self.card.read,
        };
        self.log.iter().find(|(number, record)| record.topic == topic && !read.contains(number))
    }

    /// What the services would do without any timer, request or failure.
    pub fn work(&self) -> Vec<Move> {
        let is_open = |topic: &&str| self.pending_scan.is_none() || !topic.starts_with(SERVICE);
        let reads = TOPICS.into_iter().filter(is_open).filter(|topic| self.next_record(topic).is_some());
        let parked = &self.order.parked;
        let is_due = |at: &usize| {
            !parked[*at].is_stale && parked[..*at].iter().all(|it| lane(&it.message) != lane(&parked[*at].message))
        };
        let retries = (0..parked.len()).filter(is_due).map(Move::Retry);
        reads.map(Move::Read).chain(retries).chain(self.pending_scan.map(|_| Move::Scan)).collect()
    }

    /// A skip of a step that waits.
    pub fn skip(&self, random: &mut Rng) -> Option<Move> {
        let step = random.choice(self.row()?.instance.waiting())?.to_string();
        Some(Move::Act(SagaAction::Skip { step, answer: Some(r#"{"amount":0}"#.into()) }))
    }

    pub fn play(&mut self, next: Move) {
        let topics = Vec::from_iter(self.order.parked.iter().map(|parked| parked.message.topic.clone()));
        let process = Process { is_scanned: self.pending_scan.is_none(), parked_topics: &topics };
        let (saga, mut subject, mut is_progress) = (self.saga, Rc::from(""), true);
        let tables = &mut self.order.service.tables;
        match &next {
            Move::Start(start) => {
                let state = json!({ "amount": start.amount }).to_string();
                let instance = code(start.definition, start.version).begin_stored(start.saga, state).unwrap();
                tables.start(instance, start.cause, start.is_direct, process);
                self.saga = start.saga;
            }
            Move::Read(topic) | Move::Fail(topic) => {
                let (number, record) = self.next_record(topic).unwrap().clone();
                subject = describe(&record);
                self.read(number, record, matches!(next, Move::Fail(_)), process);
            }
            Move::Retry(at) => {
                let message = self.order.parked[*at].message.clone();
                (subject, is_progress) = (describe(&message), self.attempt(&message, process));
                self.order.parked[*at].is_stale = true;
                if is_progress {
                    self.order.parked.remove(*at);
                }
            }
            Move::Fire(at) => {
                let timer = tables.timers.remove(*at);
                subject = describe(&timer);
                self.log.push((tick(), timer));
            }
            Move::Signal | Move::Cancel => self.send_to_saga(matches!(next, Move::Cancel)),
            Move::Act(action) => subject = if tables.act(saga, action.clone(), process) { "" } else { "denied" }.into(),
            Move::Scan => self.scan(),
        }
        let published = std::mem::take(&mut self.order.service.tables.outbox);
        self.log.extend(published.into_iter().map(|message| (tick(), Rc::new(message))));
        self.order.parked.iter_mut().for_each(|parked| parked.is_stale &= !is_progress);
        self.moves.push(Some((next, subject)));
    }

    fn read(&mut self, number: u64, record: Rc<Envelope>, fails: bool, process: Process<'_>) {
        if !record.topic.starts_with(SERVICE) {
            let (name, service) =
                if record.topic.starts_with(STOCK) { (STOCK, &mut self.stock) } else { (CARD, &mut self.card) };
            service.read.insert(number);
            let reply = service.inbox.insert(record.id).then(|| service.tables.handle(name, &record)).flatten();
            return self.log.extend(reply.map(|reply| (tick(), Rc::new(reply))));
        }
        self.order.service.read.insert(number);
        let is_blocked = self.order.parked.iter().any(|parked| lane(&parked.message) == lane(&record));
        if self.order.service.inbox.insert(record.id) && (fails || is_blocked || !self.attempt(&record, process)) {
            self.order.parked.push(Parked { message: record, is_stale: false });
        }
    }

    /// Returns `false` if the coordinator defers the message.
    fn attempt(&mut self, message: &Envelope, process: Process<'_>) -> bool {
        let Order { service: Service { tables, .. }, dead_letters, knows_of_payment, .. } = &mut self.order;
        if tables.cancellations.iter().any(|(cancellation, is_proven)| cancellation.id == message.id && !is_proven) {
            dead_letters.push("unproven".into());
            return true;
        }
        match tables.receive(message, process) {
            Ok(()) => {
                let is_running = |row: &Row| row.instance.status == Status::Running;
                *knows_of_payment |= message.kind == "charge.done"
                    && tables.sagas.get(&saga_of(message).unwrap()).is_some_and(is_running);
                true
            }
            Err(Failure::Reject(why)) => {
                let headers = message.headers.iter().cloned().chain([(LAST_DELIVERY.into(), why.clone())]).collect();
                let last =
                    Envelope { id: Uuid::from_u128(tick().into()), topic: TIMERS.into(), headers, ..message.clone() };
                tables.outbox.extend(message.headers.iter().all(|(name, _)| name != LAST_DELIVERY).then_some(last));
                dead_letters.push(why);
                true
            }
            Err(_) => false,
        }
    }

    /// As `signal_saga` and `cancel_saga`.
    fn send_to_saga(&mut self, is_cancellation: bool) {
        let Some(Row { instance, origin, .. }) = self.row() else { return };
        let sealer = sealer(SERVICE);
        if !is_cancellation {
            let outline = code(&instance.definition, instance.version).outline();
            let Ok(signal) = Signal::new(&outline, "approved", br#"{"amount":0}"#, None) else { return };
            let sealed = signal.seal(&sealer, SERVICE, &outline, instance.id, Some(origin)).unwrap();
            return self.order.service.tables.outbox.push(sealed);
        }
        let is_past_pivot =
            instance.legs.iter().any(|leg| leg.id.step == "charge" && !matches!(leg.state, StepState::Refused { .. }));
        let is_accepted = !instance.status.is_final() && (instance.heading == Direction::Undo || !is_past_pivot);
        let (mut message, attributes) = timer(&timer_type(SERVICE), instance, Some(origin), None);
        message.payload =
            json!({"timer": false, "cancel": {"denied": (!is_accepted).then_some("too late")}}).to_string().into();
        let (sealed, tables) = (seal(&sealer, message, attributes).unwrap(), &mut self.order.service.tables);
        tables.cancellations.extend(is_accepted.then(|| (Rc::new(sealed.clone()), true)));
        tables.outbox.push(sealed);
    }

    fn scan(&mut self) {
        let Service { tables, read, .. } = &mut self.order.service;
        let unread =
            self.log.iter().filter(|(number, record)| record.topic.starts_with(SERVICE) && !read.contains(number));
        let unread = Vec::from_iter(unread.map(|(_, record)| record.clone()));
        tables.scan_cancellations(&unread, !self.lacks_key);
        if self.pending_scan.take() == Some(true) {
            tables.scan_losses(&unread);
        }
    }

    pub fn restore_coordinator(&mut self, backup: &Self) {
        self.pending_scan = Some(self.order.service.read != backup.order.service.read);
        self.order = backup.order.clone();
        self.moves.push(None);
    }

    /// The relays publish again what the log has lost, one after the other, except a restored coordinator's.
    pub fn restore_log(&mut self, backup: &Self, with_coordinator: bool, random: &mut Rng) {
        let lost = self.log.split_off(backup.log.len());
        let mut sources = [SERVICE, STOCK, CARD];
        random.shuffle(&mut sources);
        for source in sources.into_iter().filter(|source| !with_coordinator || *source != SERVICE) {
            let own = lost.iter().filter(|(_, record)| record.source == source);
            self.log.extend(own.map(|(_, record)| (tick(), record.clone())));
        }
        self.moves.push(None);
    }

    /// Prints the moves and the final state.
    pub fn describe(&self) -> String {
        let moves = self
            .moves
            .iter()
            .map(|it| it.as_ref().map_or("RESTORE".into(), |(it, subject)| format!("{it:?} {subject}")));
        let saga = self.row().map(|Row { instance, .. }| (instance.status, &instance.reason));
        let parked = Vec::from_iter(self.order.parked.iter().map(|parked| describe(&parked.message)));
        let (effects, incidents) =
            ([&self.stock, &self.card].map(|it| it.tables.effects.values()), &self.tables().incidents);
        format!(
            "  {}\n  {saga:?}, effects {effects:?}, parked {parked:?}, {incidents:?}, {:?}",
            Vec::from_iter(moves).join("\n  "),
            self.order.dead_letters
        )
    }
}

fn describe(message: &Envelope) -> Rc<str> {
    if message.kind == TIMERS { String::from_utf8_lossy(&message.payload).into() } else { message.kind.as_str().into() }
}
