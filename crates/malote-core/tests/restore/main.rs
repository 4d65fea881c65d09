//! A model that restores the coordinator, the log or a participant at every point of random histories.
//!
//! The coordinator's decisions are the product's: `recover`, `Turn` and the state machine. The tables, the consumers and the
//! participants around them are small models. `laws.rs` says what must hold.
#![allow(missing_docs)]

mod coordinator;
mod laws;
mod participant;
mod runs;
mod shop;
mod world;

use fastrand::Rng;
use laws::LAWS;
use runs::{Restart, Restored, Run, START, Trouble};
use shop::DEFINITIONS;
use std::ops::Range;
use world::{Move, Start, World};

const OTHERS: [Restored; 4] = [Restored::Log, Restored::CoordinatorAndLog, Restored::Stock, Restored::Card];

/// Only the backup at point 0 lacks the saga.
fn restarts(restored: Restored, point: usize) -> &'static [Restart] {
    use Restart::*;
    match (restored, point) {
        (Restored::Coordinator, 0) => {
            &[Same, Nothing, Rival, EarlyRival, EarlySame, SameAfterExpiry, Twin, OtherVersion, Repriced, RivalThenSame]
        }
        _ => &[Same],
    }
}

fn troubles(restored: Restored, point: usize) -> Vec<Trouble> {
    use Trouble::*;
    match restored {
        Restored::Coordinator if point == 0 => {
            vec![Deadlines, Cancellation, Compensation, LostKey, Continuation, Erasure]
        }
        Restored::Coordinator | Restored::CoordinatorAndLog => vec![Deadlines, Cancellation, Compensation, LostKey],
        Restored::Stock | Restored::Card => vec![Deadlines, OtherAnswer],
        Restored::Log => vec![Deadlines],
    }
}

fn assert_laws(run: &Run<'_>, seed: u64) {
    if let Some((law, ..)) = LAWS.iter().find(|(_, applies, holds)| applies(run) && !holds(run)) {
        let case = (run.restored, run.restart, run.trouble, run.backup.moves.len());
        panic!("this run breaks the law: {law}\nseed {seed}, restored to a point: {case:?}\n{}", run.end.describe());
    }
}

/// Restores each history to each of its points, from its end and from a random point between.
fn check(seeds: Range<u64>, kinds: &[Restored]) {
    for (seed, start, states) in runs::histories(seeds) {
        let random = &mut Rng::with_seed(seed);
        let last = states.len() - 1;
        for point in 0..last {
            for (restored, restart) in
                kinds.iter().flat_map(|&kind| restarts(kind, point).iter().map(move |&it| (kind, it)))
            {
                let trouble = random.choice(troubles(restored, point)).unwrap();
                let between = random.usize(point + 1..=last);
                for (crash, trouble) in [
                    (last, Trouble::None),
                    (last, trouble),
                    (between, *random.choice(&[Trouble::None, trouble]).unwrap()),
                ] {
                    assert_laws(
                        &runs::run(start, [&states[point], &states[crash]], (restored, restart, trouble), random),
                        seed,
                    );
                }
            }
        }
    }
}

#[test]
fn the_laws_hold_after_a_restore_of_the_coordinator() {
    check(0..400, &[Restored::Coordinator]);
}

#[test]
fn the_laws_hold_after_a_restore_of_the_log_or_a_participant() {
    check(0..50, &OTHERS);
}

#[test]
#[ignore = "make soak"]
fn soak_the_laws_hold_in_further_histories() {
    for first in (400..6_000).step_by(400) {
        check(first..first + 400, &[Restored::Coordinator]);
        check(first..first + 50, &OTHERS);
    }
}

/// Plays `before`, takes a backup, plays `after`, and restores the coordinator with several schedules.
fn check_history(start: Start, before: &[Move], after: &[Move], trouble: Trouble) {
    let mut world = World::default();
    before.iter().for_each(|next| world.play(next.clone()));
    let backup = world.clone();
    after.iter().for_each(|next| world.play(next.clone()));
    for seed in 0..40 {
        let case = (Restored::Coordinator, Restart::Same, trouble);
        assert_laws(&runs::run(start, [&backup, &world], case, &mut Rng::with_seed(seed)), seed);
    }
}

#[test]
fn a_reply_that_is_parked_after_the_scan_and_then_erased_still_protects_a_paid_order() {
    let start = Start { definition: DEFINITIONS[1], ..START };
    let charging =
        [Move::Read("stock.commands"), Move::Read("order.stock"), Move::Signal, Move::Read("order.saga-timer.v1")];
    check_history(start, &[], &[&[Move::Start(start)], &charging[..]].concat(), Trouble::Erasure);
}

#[test]
fn a_reply_that_was_parked_in_the_backup_waits_for_the_scan_for_cancellations() {
    let parked = [Move::Start(START), Move::Read("stock.commands"), Move::Fail("order.stock")];
    check_history(START, &parked, &[Move::Cancel], Trouble::None);
}
