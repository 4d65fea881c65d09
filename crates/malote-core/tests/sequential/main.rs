//! A saga of functions has an outcome that the same functions could have produced if they were called in order, or it is stuck.
//!
//! `reference.rs` interprets random programs sequentially, and uses nothing of malote. `world.rs` runs their documents with the
//! product's state machine, in random histories. `versions.rs` does the same for deployments and upgrades.
#![allow(missing_docs)]

mod document;
mod program;
mod reference;
mod versions;
mod world;

use fastrand::Rng;
use program::Program;
use reference::End;
use std::collections::BTreeMap;

#[test]
fn every_outcome_is_that_of_a_sequential_program() {
    let mut ends = BTreeMap::<End, usize>::new();
    for seed in 0..500 {
        let mut random = Rng::with_seed(seed);
        let program = Program::generate(&mut random);
        let document = document::of(&program);
        assert_eq!(document.problems(), [""; 0], "seed {seed}");
        let saga = document.saga();
        for _ in 0..6 {
            let (outcome, faults, trace) = world::run(&program, &document, &saga, &mut random);
            let permitted = reference::outcomes(&program, faults);
            assert!(
                permitted.contains(&outcome),
                "seed {seed}: {outcome:?}\nis none of {permitted:?}\n{program:?}\n{trace:#?}"
            );
            *ends.entry(outcome.end).or_default() += 1;
        }
    }
    // a generator that made every saga stuck would pass too
    assert!([End::Completed, End::Compensated, End::Stuck].iter().all(|end| ends[end] > 300), "{ends:?}");
}
