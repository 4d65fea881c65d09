//! What the demonstration costs in SQL statements: a payment, and a while in which nothing happens. Counts, so that a slow
//! machine does not matter. Whoever changes a figure here has made it dearer, or cheaper.
#![allow(missing_docs)]

mod common;

use common::{Demo, until};
use std::{
    io::{BufRead, BufReader},
    ops::RangeInclusive,
    process::{ChildStderr, Stdio},
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    thread,
};

/// Of one payment after the other, through all of its services and the log.
const PAYMENT: f64 = 68.0;
/// Of all eight services and the log, while each relay renews its lease once, which is every two and a half seconds.
const IDLE: f64 = 37.0;
/// How far a count may be off: what happens by the clock happens more often in a payment that takes longer.
const TOLERANCE: RangeInclusive<f64> = 0.7..=1.4;

/// The statements of all files, with those that begin and end transactions.
const STATEMENTS: &str =
    "error,sqlx::query=debug,malote_sqlite::store::statements=debug,malote_sqlite::embedded::statements=debug";
const RELAYS: u64 = 7;

/// What the program has logged so far.
#[derive(Clone, Default)]
struct Counts {
    statements: Arc<AtomicU64>,
    renewals: Arc<AtomicU64>,
}

impl Counts {
    fn listen(&self, log: ChildStderr) {
        let counts = self.clone();
        thread::spawn(move || {
            for line in BufReader::new(log).lines().map_while(Result::ok).filter(|line| line.contains(" DEBUG ")) {
                // a look at a payment is the test's own
                counts.statements.fetch_add(u64::from(!line.contains("SELECT amount, sender")), Relaxed);
                counts.renewals.fetch_add(u64::from(line.contains("Stores the cursor and renews")), Relaxed);
            }
        });
    }

    /// Waits until each relay has renewed its lease so often, and says how many statements there were meanwhile.
    async fn renewals(&self, times: u64) -> f64 {
        let (before, renewed) = (self.statements.load(Relaxed), self.renewals.load(Relaxed));
        let is_over = || self.renewals.load(Relaxed) >= renewed + times * RELAYS;
        until(5, async || is_over().then_some(()).ok_or("the relays renew their leases".into())).await;
        (self.statements.load(Relaxed) - before) as f64 / times as f64
    }
}

fn as_expected(what: &str, cost: f64, expected: f64) {
    eprintln!("{what}: {cost:.1} statements");
    assert!(TOLERANCE.contains(&(cost / expected)), "{what} takes {cost:.1} statements, and {expected} were expected");
}

#[tokio::test]
async fn a_payment_and_doing_nothing_cost_as_many_statements_as_before() {
    let (mut demo, counts) = (Demo::spawn(&[("RUST_LOG", STATEMENTS)], Stdio::piped()), Counts::default());
    counts.listen(demo.child.stderr.take().unwrap());
    demo.client.ready().await;
    let pay = async |payments| {
        for _ in 0..payments {
            assert_eq!(demo.client.outcome(&demo.client.pay(1).await).await, "SETTLED");
        }
    };
    // the first message of a partition costs more
    pay(20).await;
    let before = counts.statements.load(Relaxed);
    pay(50).await;
    as_expected("a payment", (counts.statements.load(Relaxed) - before) as f64 / 50.0, PAYMENT);
    // Each commit has every background task look once more, the slowest after five seconds. So the first windows still
    // count the end of the payments, and a later one may count a clean-up: the cheapest one is the idle one.
    let mut idle = f64::MAX;
    for _ in 0..4 {
        idle = idle.min(counts.renewals(2).await);
    }
    as_expected("doing nothing", idle, IDLE);
}
