//! The coordinator's tables, and the part of the runtime that loads and applies. Its decisions are the product's.

use crate::shop::{DEFINITIONS, Order, SERVICE, definition};
use chrono::{DateTime, Utc};
use malote_core::{
    Clock, Envelope, Failure, Outcome, Sealer,
    inspect::AuditInfo,
    internal::{
        IncidentKind,
        coordinator::{Incoming, Turn, TurnOutput, saga_of, seal, timer},
        restore::*,
        signals::{Cancellation, timer_type},
    },
    saga::{
        Entry, EntryKind, ErasedSaga, Input, Loaded, Reply, Saga, SagaAction, SagaChange, Stored, Verdict, timer_id,
    },
};
use std::{
    cell::Cell,
    collections::{BTreeMap, BTreeSet, VecDeque},
    rc::Rc,
    sync::{Arc, LazyLock},
};
use uuid::Uuid;

static CODE: LazyLock<[[Saga<Order>; 2]; 2]> =
    LazyLock::new(|| DEFINITIONS.map(|name| [1, 2].map(|version| definition(name, version))));

pub fn code(definition: &str, version: u32) -> &'static dyn ErasedSaga {
    &CODE[usize::from(definition != DEFINITIONS[0])][version as usize - 1]
}

/// A number that grows across restores, as time does.
pub fn tick() -> u64 {
    thread_local!(static TICKS: Cell<u64> = const { Cell::new(0) });
    TICKS.replace(TICKS.get() + 1) + 1
}

struct Ticks;

impl Clock for Ticks {
    fn now(&self) -> DateTime<Utc> {
        DateTime::UNIX_EPOCH
    }

    fn new_id(&self) -> Uuid {
        Uuid::from_u128(tick().into())
    }
}

pub fn sealer(service: &str) -> Sealer {
    Sealer::new(service, Arc::new(Ticks))
}

#[derive(Clone)]
pub struct Row {
    pub instance: Stored,
    pub origin: Origin,
    pub history: Vec<Rc<Entry>>,
}

#[derive(Clone)]
struct Lost {
    origin: Origin,
    cause: Option<String>,
    inputs: BTreeSet<String>,
}

#[derive(Clone, Default)]
pub struct Coordinator {
    pub sagas: BTreeMap<Uuid, Row>,
    lost: BTreeMap<Uuid, Lost>,
    /// The messages of accepted cancellations, and whether each is proven.
    pub cancellations: Vec<(Rc<Envelope>, bool)>,
    pub timers: Vec<Rc<Envelope>>,
    pub incidents: Vec<(IncidentKind, String)>,
    /// What has yet to be published.
    pub outbox: Vec<Envelope>,
}

/// What the process knows besides its tables.
#[derive(Clone, Copy)]
pub struct Process<'p> {
    pub is_scanned: bool,
    pub parked_topics: &'p [String],
}

/// When a saga has started. None expires in the model, so the horizon is 0.
fn born(origin: &Origin) -> u64 {
    origin.to_string().split('.').next().unwrap().parse().unwrap()
}

impl Coordinator {
    /// Inserts an instance. Its first turn runs at once, or follows from a message, as after a start in SQL.
    pub fn start(&mut self, instance: Stored, cause: Uuid, is_direct: bool, process: Process<'_>) {
        let (saga, hashes) = (instance.id, Origin::hashes(&instance, Some(cause)));
        if self.sagas.contains_key(&saga) {
            return;
        }
        let origin = Origin::parse(&format!("{}.0.{hashes}", tick())).unwrap();
        let (message, attributes) = timer(&timer_type(SERVICE), &instance, Some(&origin), None);
        self.sagas.insert(saga, Row { instance, origin, history: Vec::new() });
        if !is_direct {
            return self.outbox.push(seal(&sealer(SERVICE), message, attributes).unwrap());
        }
        match self.recover(saga, &mut self.facts(saga, process), process, Trigger::Start) {
            Next::Hold(hold) => self.save(hold.apply(self.instance(saga))),
            _ => self.write(self.turn(saga, Input::Started)),
        }
    }

    /// Handles a message in a transaction, and stores what a deferral shows.
    pub fn receive(&mut self, envelope: &Envelope, process: Process<'_>) -> Outcome {
        let (before, saga) = (self.clone(), saga_of(envelope).unwrap());
        let Err(failure) = self.handle(envelope, process) else { return Ok(()) };
        *self = before;
        if Wait::find(saga, &failure.to_string()).is_some_and(Wait::may_show_loss)
            && let Next::Hold(hold) =
                self.recover(saga, &mut Facts::default(), process, Trigger::Deferral { envelope, is_command: false })
        {
            self.save(hold.apply(self.instance(saga)));
        }
        Err(failure)
    }

    fn handle(&mut self, envelope: &Envelope, process: Process<'_>) -> Outcome {
        let mut message = Incoming::read(&timer_type(SERVICE), envelope)?.unwrap();
        let (saga, mut facts) = (message.saga, self.facts(message.saga, process));
        loop {
            match self.recover(saga, &mut facts, process, Trigger::Message(&message)) {
                Next::Advance => {
                    let mut turn = self.turn(saga, message.input.clone());
                    return turn.attribute_to(&message).map(|()| self.write(turn));
                }
                Next::Precede(lost, stage) => {
                    let mut turn = self.turn(saga, lost.clone());
                    if let Input::Deadline(name) = lost {
                        turn.change.cancel(timer_id(saga, &name));
                    }
                    self.write(turn);
                    facts.stage = stage;
                }
                Next::Replace(input) => (message.input, facts.stage) = (input, Stage::Accepted),
                Next::Wait(wait) => return Err(message.defer(wait)),
                Next::Reject(why) => return Err(Failure::reject(why)),
                Next::Hold(_) => panic!("a message holds its saga only after its deferral"),
                Next::Ignore(ignored) => {
                    if let Ignored::Noted(note) = ignored {
                        self.save(note.apply(self.instance(saga)));
                    }
                    return Ok(());
                }
            }
        }
    }

    /// Returns whether an operator's action was executed.
    pub fn act(&mut self, saga: Uuid, action: SagaAction, process: Process<'_>) -> bool {
        let (before, input) =
            (self.clone(), Input::Act(AuditInfo { actor: "ana".into(), reason: "a test".into() }, action));
        let next = self.recover(saga, &mut self.facts(saga, process), process, Trigger::Action(&input));
        let turn = matches!(next, Next::Advance).then(|| self.turn(saga, input));
        let Some(turn) = turn.filter(|turn| !matches!(turn.verdict, Verdict::Denied(_))) else {
            *self = before;
            return false;
        };
        self.write(turn);
        true
    }

    /// Stores the sagas that the unread messages show.
    pub fn scan_losses(&mut self, unread: &[Rc<Envelope>]) {
        let (mut losses, timers) = (Losses::default(), timer_type(SERVICE));
        for envelope in unread {
            losses.add_message(envelope, Some(&Incoming::read(&timers, envelope).unwrap().unwrap().input));
        }
        self.save_lost(losses);
    }

    pub fn scan_cancellations(&mut self, unread: &[Rc<Envelope>], is_proven: bool) {
        for envelope in unread.iter().filter(|it| Cancellation::of(it).is_some_and(|it| it.denied.is_none())) {
            let has_ended =
                self.sagas.get(&saga_of(envelope).unwrap()).is_some_and(|row| row.instance.status.is_final());
            if !has_ended && self.cancellations.iter().all(|(known, _)| known.id != envelope.id) {
                self.cancellations.push((envelope.clone(), is_proven));
            }
        }
    }

    fn instance(&self, saga: Uuid) -> Box<Stored> {
        Box::new(self.sagas[&saga].instance.clone())
    }

    fn facts(&self, saga: Uuid, process: Process<'_>) -> Facts<'static> {
        let code = self.sagas.get(&saga).map(|Row { instance, .. }| code(&instance.definition, instance.version));
        Facts { service: SERVICE, versions: vec![1, 2], code, is_scanned: process.is_scanned, ..Facts::default() }
    }

    /// As `load_saga` of the stores.
    fn provenance(&self, saga: Uuid) -> Provenance {
        let Some(Row { instance, origin, .. }) = self.sagas.get(&saga) else { return Provenance::default() };
        let (lost, text) = (self.lost.get(&saga), origin.to_string());
        let is_twin = |(id, other): &(&Uuid, &Lost)| {
            let Some(cause) = other.cause.as_deref().filter(|cause| text.split('.').nth(3) == Some(cause)) else {
                return false;
            };
            lost.is_none_or(|own| born(&other.origin) < born(&own.origin))
                && self.sagas.get(id).is_none_or(|row| !row.origin.to_string().contains(cause))
        };
        let cancellations = || self.cancellations.iter().filter(|(message, _)| saga_of(message) == Some(saga));
        let is_own = |message: &Envelope| {
            Origin::of(message).unwrap().to_string().split('.').skip(2).any(|hash| text.contains(hash))
        };
        Provenance {
            origin: Some(origin.clone()),
            lost: lost.map(|lost| lost.origin.clone()),
            inputs: lost.iter().flat_map(|lost| &lost.inputs).map(|input| LostInput::parse(input)).collect(),
            twin: self.lost.iter().find(is_twin).map(|(id, _)| *id).filter(|_| instance.legs.is_empty()),
            cancellation: cancellations()
                .find(|(message, is_proven)| *is_proven && is_own(message))
                .map(|_| String::new()),
            has_unproven_cancellation: cancellations().any(|(_, is_proven)| !is_proven),
            ..Provenance::default()
        }
    }

    /// As `save_lost_sagas` of the stores.
    fn save_lost(&mut self, losses: Losses) {
        for row in losses.into_rows() {
            let text = |name: &str| row[name].as_str();
            let (saga, origin) =
                (text("saga").unwrap().parse().unwrap(), Origin::parse(text("origin").unwrap()).unwrap());
            let mut inputs: BTreeSet<String> = serde_json::from_str(text("inputs").unwrap()).unwrap();
            let has_input = inputs.iter().any(|input| !matches!(LostInput::parse(input), LostInput::Version(_)));
            if !has_input && self.sagas.get(&saga).is_some_and(|row| row.origin == origin) {
                continue;
            }
            match self.lost.get(&saga) {
                Some(known) if born(&known.origin) < born(&origin) => continue,
                Some(known) if born(&known.origin) == born(&origin) => inputs.extend(known.inputs.iter().cloned()),
                _ => {}
            }
            self.lost.insert(saga, Lost { origin, cause: text("cause").map(str::to_owned), inputs });
        }
    }

    fn recover(&mut self, saga: Uuid, facts: &mut Facts<'_>, process: Process<'_>, trigger: Trigger<'_>) -> Next {
        let loaded = if self.sagas.contains_key(&saga) { Loaded::Present(self.instance(saga)) } else { Loaded::Absent };
        loop {
            let Recovery { effects, next } = recover(&loaded, self.provenance(saga), facts, trigger).unwrap();
            self.apply(saga, effects);
            match next {
                Ok(next) => return next,
                Err(Fact::EarlierSuccess { operation, reply, .. }) => {
                    let is_skip = |entry: &Rc<Entry>| {
                        entry.what == EntryKind::Skipped
                            && (entry.leg.as_ref(), entry.direction)
                                == (Some(&operation.leg), Some(operation.direction))
                    };
                    let is_skipped = self.sagas[&saga].history.iter().any(is_skip);
                    facts.earlier_success =
                        Some(EarlierSuccess { source: reply.source, is_skipped, other_source: None });
                }
                Err(Fact::BusyLanes(lanes)) => {
                    facts.has_busy_lane = Some(lanes.iter().any(|lane| process.parked_topics.contains(&lane.topic)));
                }
                Err(Fact::AcceptedSignal(_)) => facts.has_accepted_signal = Some(false),
                // no operator redrives or discards it
                Err(Fact::OpenCancellation) => facts.has_open_cancellation = Some(true),
                Err(Fact::Provenance) => facts.stage = Stage::Accepted,
            }
        }
    }

    fn apply(&mut self, saga: Uuid, effects: Vec<Effect>) {
        for effect in effects {
            match effect {
                Effect::Report(kind, detail) => self.incidents.push((kind, detail)),
                Effect::SaveLoss(origin, inputs) => {
                    let mut losses = Losses::default();
                    losses.add(saga, origin, inputs);
                    self.save_lost(losses);
                }
                Effect::SetOrigin(origin) => self.sagas.get_mut(&saga).unwrap().origin = origin,
                Effect::Schedule(name, _) => {
                    let Row { instance, origin, .. } = &self.sagas[&saga];
                    let (message, attributes) = timer(&timer_type(SERVICE), instance, Some(origin), Some(&name));
                    self.timers.push(Rc::new(seal(&sealer(SERVICE), message, attributes).unwrap()));
                }
                // the model's coordinator does not consume its end events
                Effect::ReopenEnd(_) => {}
            }
        }
    }

    /// Every local step succeeds.
    fn turn(&self, saga: Uuid, input: Input) -> TurnOutput {
        let (instance, timers, sealer) = (self.instance(saga), timer_type(SERVICE), sealer(SERVICE));
        let code = code(&instance.definition, instance.version);
        let mut turn = Turn::new(code, &timers, SagaChange::of(instance, None), self.provenance(saga), &input);
        let mut inputs = VecDeque::from([input]);
        while let Some(input) = inputs.pop_front() {
            inputs.extend(turn.apply(input, &sealer).unwrap().into_iter().map(|step| {
                let (kind, payload) = (format!("{}.done", step.message.kind), step.message.payload);
                Input::Reply(Reply { operation: step.address.operation, kind, payload, envelope: None })
            }));
        }
        turn.finish(&sealer).unwrap()
    }

    fn write(&mut self, TurnOutput { change, messages, effects, .. }: TurnOutput) {
        self.apply(change.instance.id, effects);
        self.save(change);
        self.outbox.extend(messages);
    }

    fn save(&mut self, SagaChange { instance, log, cancelled, scheduled, .. }: SagaChange) {
        self.timers
            .retain(|timer| !cancelled.contains(&timer.id) && scheduled.iter().all(|(_, new)| new.id != timer.id));
        self.timers.extend(scheduled.into_iter().map(|(_, timer)| Rc::new(timer)));
        let row = self.sagas.get_mut(&instance.id).unwrap();
        row.history.extend(log.into_iter().map(Rc::new));
        row.instance = *instance;
    }
}
