//! Random histories, and what follows a restore.

use crate::{
    shop::DEFINITIONS,
    world::{Move, Start, World},
};
use fastrand::Rng;
use malote_core::{
    internal::restore::ORIGIN_STEP,
    saga::{EntryKind, SagaAction, timer_id},
};
use std::{collections::BTreeSet, ops::Range};
use uuid::Uuid;

/// Bounds the timers of a run, because a check that finds nothing new schedules itself again.
const MAX_TIMERS: usize = 12;

pub const AMOUNT: u32 = 10;
pub const OTHER_AMOUNT: u32 = 99;
pub const START: Start = Start {
    saga: Uuid::from_u128(1),
    definition: DEFINITIONS[0],
    version: 1,
    amount: AMOUNT,
    cause: Uuid::from_u128(2),
    is_direct: true,
};

/// What was restored from the backup.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Restored {
    Coordinator,
    Log,
    /// Both, as when they share a server.
    CoordinatorAndLog,
    Stock,
    Card,
}

/// What the application starts if the backup lacks the saga.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Restart {
    Same,
    Nothing,
    /// Another order gets the key.
    Rival,
    /// The same, before the coordinator has scanned its backlog.
    EarlyRival,
    /// The same order, before that scan.
    EarlySame,
    /// The same order, after the lost saga's messages have expired.
    SameAfterExpiry,
    /// The same event starts the order with another key.
    Twin,
    OtherVersion,
    /// The same event and key, with another amount.
    Repriced,
    /// Another order gets the key, and a second restore brings the first one back.
    RivalThenSame,
}

/// What else happens while the coordinator catches up.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Trouble {
    None,
    /// Deadlines have passed during the outage.
    Deadlines,
    /// The application cancels the order.
    Cancellation,
    /// An operator compensates the saga.
    Compensation,
    /// An operator lets a held saga continue the lost one.
    Continuation,
    /// The parked messages are erased before the saga starts again.
    Erasure,
    /// The restored database has another key, so the cancellations in its backlog are unproven.
    LostKey,
    /// The restored participant decides otherwise.
    OtherAnswer,
}

/// A history with a restore.
pub struct Run<'h> {
    pub restored: Restored,
    pub restart: Restart,
    pub trouble: Trouble,
    pub backup: &'h World,
    /// The state when the restore began.
    pub crash: &'h World,
    /// The state when everything had come to rest, before any new deadline.
    pub rest: World,
    /// The state after all deadlines.
    pub end: World,
    /// Whether a message or a start has preceded the scan.
    pub is_early: bool,
}

/// The histories of these seeds, without those in which the saga has the same experience as in an earlier one.
pub fn histories(seeds: Range<u64>) -> impl Iterator<Item = (u64, Start, Vec<World>)> {
    let mut seen = BTreeSet::new();
    seeds.filter_map(move |seed| {
        let (start, states) = history(&mut Rng::with_seed(seed));
        let end = states.last().unwrap();
        let entries = end.row().unwrap().history.iter().filter(|entry| entry.what != EntryKind::Ignored);
        let mut experience =
            BTreeSet::from_iter(entries.map(|entry| format!("{:?}", (entry.what, &entry.leg, entry.direction))));
        experience.insert(format!(
            "{:?}",
            (
                start.definition,
                end.tables().cancellations.is_empty(),
                end.stock.tables.executions,
                end.fired_timers() == 1
            )
        ));
        seen.insert(experience).then_some((seed, start, states))
    })
}

/// The states of one saga's history, from before its start.
fn history(random: &mut Rng) -> (Start, Vec<World>) {
    let definition = random.choice(DEFINITIONS).unwrap();
    let start = Start { definition, is_direct: random.bool(), ..START };
    let mut world = World::default();
    (world.stock.tables.refuses, world.card.tables.refuses) = (random.u8(..8) == 0, random.u8(..5) == 0);
    let (mut states, mut next) = (vec![world.clone()], Some(Move::Start(start)));
    // each history has one kind of event besides its signal, so that rare orders of events occur
    let (kind, mut events, mut has_signal) = (random.u8(..7), random.u8(1..3), definition == DEFINITIONS[0]);
    while let Some(current) = next {
        world.play(current);
        states.push(world.clone());
        let (mut moves, timers) = (world.work(), world.tables().timers.len());
        let is_open = !world.row().unwrap().instance.status.is_final();
        let event = match kind {
            _ if events == 0 || !is_open => None,
            0 | 1 => random.choice(0..timers).map(Move::Fire),
            2 => Some(Move::Cancel),
            3 => world.skip(random),
            4 => random.choice([SagaAction::Compensate, SagaAction::Abandon]).map(Move::Act),
            5 => moves.iter().find_map(|it| match it {
                Move::Read(topic) if topic.starts_with("order") => Some(Move::Fail(topic)),
                _ => random.bool().then_some(Move::Cancel),
            }),
            _ => None,
        };
        moves.extend((!has_signal && is_open).then_some(Move::Signal));
        next = event.filter(|_| random.u8(..3) == 0).inspect(|_| events -= 1).or_else(|| random.choice(moves));
        has_signal |= matches!(next, Some(Move::Signal));
    }
    (start, states)
}

/// Plays the services' work in a random order, and each of `events` at a random time, in their order.
fn settle(world: &mut World, mut events: Vec<Move>, random: &mut Rng) {
    loop {
        let work = world.work();
        let is_due = |event: &Move| match event {
            Move::Start(_) => world.pending_scan.is_none(),
            _ => true,
        };
        match events.first().filter(|event| is_due(event) && (work.is_empty() || random.u8(..3) == 0)) {
            Some(Move::Fire(_)) => {
                events.remove(0);
                random.choice(0..world.tables().timers.len()).into_iter().for_each(|at| world.play(Move::Fire(at)));
            }
            Some(_) => world.play(events.remove(0)),
            None if work.is_empty() => return,
            None => world.play(random.choice(work).unwrap()),
        }
    }
}

/// Fires timers while nothing else happens: the coordinator's own checks, and with `deadlines` those of steps too.
fn pass_time(world: &mut World, deadlines: bool, random: &mut Rng) {
    for _ in 0..if deadlines { MAX_TIMERS } else { MAX_TIMERS / 3 } {
        let is_check = |timer: &malote_core::Envelope| {
            let name = serde_json::from_slice::<serde_json::Value>(&timer.payload).unwrap()["timer"].take();
            let name = name.as_str().unwrap();
            [name, &format!("spare:{name}")].iter().all(|name| timer.id != timer_id(world.saga, name))
        };
        let Some(at) = world.tables().timers.iter().position(|timer| deadlines || is_check(timer)) else { return };
        world.play(Move::Fire(at));
        settle(world, Vec::new(), random);
    }
}

pub fn run<'h>(
    start: Start,
    [backup, crash]: [&'h World; 2],
    (restored, restart, trouble): (Restored, Restart, Trouble),
    random: &mut Rng,
) -> Run<'h> {
    let mut world = crash.clone();
    match restored {
        Restored::Coordinator | Restored::CoordinatorAndLog => world.restore_coordinator(backup),
        Restored::Stock => world.stock = backup.stock.clone(),
        Restored::Card => world.card = backup.card.clone(),
        Restored::Log => {}
    }
    if matches!(restored, Restored::Log | Restored::CoordinatorAndLog) {
        world.restore_log(backup, restored != Restored::Log, random);
    }
    world.lacks_key = trouble == Trouble::LostKey;
    world.stock.tables.refuses ^= trouble == Trouble::OtherAnswer && restored == Restored::Stock;
    world.card.tables.refuses ^= trouble == Trouble::OtherAnswer && restored == Restored::Card;

    let (other, rival) = (Uuid::from_u128(3), Start { amount: OTHER_AMOUNT, cause: Uuid::from_u128(4), ..start });
    let mut events = Vec::new();
    if world.row().is_none() {
        if trouble == Trouble::Erasure {
            settle(&mut world, Vec::new(), random);
            world.order.parked.clear();
        }
        match restart {
            Restart::Nothing => {}
            Restart::Same => events.push(Move::Start(start)),
            Restart::SameAfterExpiry => {
                world.order.service.read.extend(world.log.iter().map(|(number, _)| number));
                events.push(Move::Start(start));
            }
            Restart::Rival => events.push(Move::Start(rival)),
            Restart::Twin => events.push(Move::Start(Start { saga: other, ..start })),
            Restart::OtherVersion => events.push(Move::Start(Start { version: 2, ..start })),
            Restart::Repriced => events.push(Move::Start(Start { amount: OTHER_AMOUNT, ..start })),
            Restart::EarlyRival => world.play(Move::Start(Start { is_direct: true, ..rival })),
            Restart::EarlySame => world.play(Move::Start(Start { is_direct: true, ..start })),
            Restart::RivalThenSame => {
                settle(&mut world, vec![Move::Start(rival), Move::Signal], random);
                world.restore_coordinator(backup);
                events.push(Move::Start(start));
            }
        }
    }
    let continuation = SagaAction::Skip { step: ORIGIN_STEP.into(), answer: None };
    match trouble {
        Trouble::Deadlines => events.extend([Move::Fire(0), Move::Fire(0)]),
        Trouble::Erasure => events.push(Move::Fire(0)),
        Trouble::Cancellation => events.push(Move::Cancel),
        Trouble::Compensation => events.push(Move::Act(SagaAction::Compensate)),
        _ => {}
    }
    settle(&mut world, events, random);
    if trouble == Trouble::Continuation {
        settle(&mut world, vec![Move::Act(continuation)], random);
    }
    pass_time(&mut world, false, random);
    let rest = world.clone();
    pass_time(&mut world, true, random);

    let since_restore = world.moves.rsplit(Option::is_none).next().unwrap().iter().flatten();
    let mut before_scan = since_restore.take_while(|(it, _)| !matches!(it, Move::Scan));
    let is_early = matches!(restored, Restored::Coordinator | Restored::CoordinatorAndLog)
        && before_scan.any(|(it, _)| !matches!(it, Move::Read(_)));
    Run { restored, restart, trouble, backup, crash, rest, end: world, is_early }
}
