//! Runs the sequencer against a model of a transaction, and compares the result with running each message alone.

use super::*;
use proptest::{prelude::*, test_runner::RngSeed};
use std::{cell::Cell, collections::HashSet};

/// A message, and what its handler does.
#[derive(Clone, Copy, Debug, Default)]
struct Script {
    lane: usize,
    batch: Option<&'static str>,
    has_failed: bool,
    fails: bool,
    /// Whether its failure is retried, which blocks its lane, or makes a dead letter.
    is_retried: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Outcome {
    Handled,
    Failed,
    Behind,
}

/// Its lane is busy from the start.
const BUSY: usize = 9;

#[derive(Default)]
struct Transaction {
    /// The messages whose writes stand.
    writes: Vec<usize>,
    outcomes: Vec<Outcome>,
    runs: Vec<usize>,
    savepoints: usize,
}

/// Time is up after `calls` calls. `None` if the transaction is aborted.
fn run(scripts: &[Script], isolate: bool, calls: usize) -> Option<Transaction> {
    let lanes: Vec<_> = (0..=BUSY).map(|n| Lane { topic: String::new(), key: n.to_string() }).collect();
    let message = |&Script { lane, batch, has_failed, .. }: &Script| Message {
        lane: &lanes[lane],
        is_lane_busy: lane == BUSY,
        is_parked: false,
        is_effect: false,
        has_failed,
        batch,
    };
    let skip = |n: usize, failure: Option<()>, waits: bool| match failure {
        Some(()) => Some(Skipped { outcome: Outcome::Failed, blocks_lane: scripts[n].is_retried }),
        None => waits.then_some(Skipped { outcome: Outcome::Behind, blocks_lane: true }),
    };
    let mut sequencer = Sequencer::new(scripts.iter().map(message).collect(), isolate, None);
    let (mut tx, mut savepoint) = (Transaction { runs: vec![0; scripts.len()], ..Transaction::default() }, None);
    let called = Cell::new(0);
    loop {
        match sequencer.next(skip, || called.get() >= calls) {
            Step::SetSavepoint => (savepoint, tx.savepoints) = (Some(tx.writes.len()), tx.savepoints + 1),
            Step::RollBack(()) => tx.writes.truncate(savepoint.expect("a savepoint was set")),
            Step::Abort(()) => return None,
            Step::Done => return Some(Transaction { outcomes: sequencer.into_outcomes(), ..tx }),
            Step::Run(range) => {
                let call = &scripts[range.clone()];
                let is_batch =
                    |script: &Script| script.batch.is_some() && script.batch == call[0].batch && !script.has_failed;
                assert!(call.len() == 1 || call.iter().all(is_batch), "{call:?}");
                assert!(called.replace(called.get() + 1) < 20 * scripts.len(), "it does not end");
                // a failing handler may have written, too
                tx.writes.extend(range.clone());
                range.for_each(|n| tx.runs[n] += 1);
                match call.iter().any(|script| script.fails) {
                    true => sequencer.failed((), false),
                    false => sequencer.succeeded(call.iter().map(|_| Outcome::Handled)),
                }
            }
        }
    }
}

/// The outcomes if each message had a transaction of its own.
fn one_by_one(scripts: &[Script]) -> Vec<Outcome> {
    let mut blocked = HashSet::from([BUSY]);
    let outcome = |script: &Script| match script {
        _ if blocked.contains(&script.lane) => Outcome::Behind,
        Script { fails: false, .. } => Outcome::Handled,
        Script { is_retried, lane, .. } => {
            blocked.extend(is_retried.then_some(*lane));
            Outcome::Failed
        }
    };
    scripts.iter().map(outcome).collect()
}

fn scripts() -> impl Strategy<Value = Vec<Script>> {
    let rarely = || prop::bool::weighted(0.1);
    let batch = prop::sample::select(vec![None, None, Some("a"), Some("a"), Some("b")]);
    // stretches of one type, so that batches are long enough to be bisected
    let stretch = (batch, prop::collection::vec((0..=BUSY, rarely(), rarely(), any::<bool>()), 1..20));
    prop::collection::vec(stretch, 0..6).prop_map(|stretches| {
        let scripts = stretches.into_iter().flat_map(|(batch, all)| {
            all.into_iter().map(move |(lane, has_failed, fails, is_retried)| Script {
                lane,
                batch,
                has_failed,
                fails,
                is_retried,
            })
        });
        scripts.collect()
    })
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn the_result_is_that_of_running_each_message_alone(scripts in scripts(), isolate: bool, calls in 0..150_usize) {
        let expected = one_by_one(&scripts);
        let Some(tx) = run(&scripts, isolate, calls) else {
            prop_assert!(!isolate && expected.contains(&Outcome::Failed));
            return Ok(());
        };
        prop_assert_eq!(&tx.outcomes[..], &expected[..tx.outcomes.len()]);
        let handled: Vec<_> = (0..tx.outcomes.len()).filter(|n| expected[*n] == Outcome::Handled).collect();
        prop_assert_eq!(tx.writes, handled);
        prop_assert!(isolate || tx.savepoints == 0);
        prop_assert!(!tx.outcomes.is_empty() || scripts.is_empty(), "the first message always gets an outcome");
        prop_assert_eq!(run(&scripts, true, usize::MAX).map(|tx| tx.outcomes), Some(expected));
    }
}

#[test]
fn a_bad_message_costs_the_good_ones_little() {
    const MESSAGES: usize = 500;
    for every in 1..=MESSAGES {
        let scripts: Vec<_> =
            (0..MESSAGES).map(|n| Script { fails: n % every == every - 1, ..Script::default() }).collect();
        let Transaction { runs, savepoints, .. } = run(&scripts, true, usize::MAX).unwrap();
        let (bad, reruns) = (MESSAGES / every, runs.iter().sum::<usize>() - MESSAGES);
        assert!(runs.iter().all(|runs| (1..=2).contains(runs)), "one in {every} fails: {runs:?}");
        assert!(reruns <= bad * 63, "one in {every} fails: {reruns} run again");
        assert!(savepoints <= 11 + bad * 4, "one in {every} fails: {savepoints} savepoints");
    }
}
