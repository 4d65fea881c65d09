//! A saga of functions has an outcome that the same functions could have produced if they were called in order, or it is stuck.
//!
//! `reference.rs` interprets random programs sequentially, and uses nothing of malote. `world.rs` runs their documents with the
//! product's state machine, in random histories, and `runs.rs` adds the runs. `versions.rs` does the same for deployments and upgrades.
#![allow(missing_docs)]

mod changed_keys;
mod document;
mod program;
mod reference;
mod runs;
mod versions;
mod world;

use fastrand::Rng;
use program::Program;
use reference::End;
use std::collections::BTreeMap;
use world::History;

#[test]
fn every_outcome_is_that_of_a_sequential_program() {
    let (mut ends, mut steps_in_runs) = (BTreeMap::<End, usize>::new(), 0);
    for seed in 0..1000 {
        let mut random = Rng::with_seed(seed);
        let program = Program::generate(&mut random);
        let program = if seed < 500 { program } else { program.with_runs(&mut random) };
        let document = document::of(&program);
        assert_eq!(document.problems(), [""; 0], "seed {seed}");
        let saga = document.saga();
        for _ in 0..6 {
            let History { outcome, faults, later_steps, trace } = world::run(&program, &document, &saga, &mut random);
            steps_in_runs += later_steps;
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
    assert!(steps_in_runs > 300, "{steps_in_runs}");
}
