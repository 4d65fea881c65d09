//! What a run of the gate prints.

use crate::faults::Kind;
use checker::{orders::Arrival, payments::MAX_HEALTHY_DELAY};
use std::{collections::BTreeMap, fmt::Debug, time::Duration};

pub const SHOWN_VIOLATIONS: usize = 20;

/// The times from the end of each fault until no work was left, by the fault's kind.
pub struct Recoveries<K>(BTreeMap<K, Vec<Duration>>);

impl<K> Default for Recoveries<K> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<K: Debug + Ord> Recoveries<K> {
    pub fn add(&mut self, kind: K, target: &str, took: Duration) {
        println!("{kind:?} {target}: recovered in {took:.1?}");
        self.0.entry(kind).or_default().push(took);
    }

    pub fn of(&self, kind: &K) -> usize {
        self.0.get(kind).map_or(0, Vec::len)
    }

    pub fn count(&self) -> usize {
        self.0.values().flatten().count()
    }

    pub fn print(&mut self) {
        println!("\n{:<18}{:>6}{:>18}{:>10}", "FAULT", "COUNT", "RECOVERY, MEDIAN", "LONGEST");
        for (kind, times) in &mut self.0 {
            times.sort();
            let (kind, median, longest) = (format!("{kind:?}"), times[times.len() / 2], times[times.len() - 1]);
            println!("{kind:<18}{:>6}{median:>18.1?}{longest:>10.1?}", times.len());
        }
    }
}

#[derive(Default)]
pub struct Report {
    seed: u64,
    pub recoveries: Recoveries<Kind>,
    pub signals: BTreeMap<Arrival, usize>,
    /// How many payments of the bad tenant have failed, and how long the others waited meanwhile.
    pub failing_payments: usize,
    pub healthy_delays: Vec<Duration>,
    /// Lines about the runs of `malote reconcile`.
    pub reconciliation: Vec<String>,
    pub violations: Vec<String>,
}

impl Report {
    pub fn new(seed: u64) -> Self {
        Self { seed, ..Self::default() }
    }

    pub fn print(&mut self, payments: usize, orders: usize, events: usize, reported: &BTreeMap<String, u64>) {
        self.recoveries.print();
        let arrivals = [Arrival::Early, Arrival::OnTime, Arrival::Late, Arrival::Repeated];
        let [early, on_time, late, repeated] = arrivals.map(|arrival| self.signals.get(&arrival).copied().unwrap_or(0));
        println!("\nsignals in the histories: {early} early, {on_time} on time, {late} late, {repeated} repeated");
        self.healthy_delays.sort();
        if let Some(longest) = self.healthy_delays.last() {
            let (healthy, failing) = (self.healthy_delays.len(), self.failing_payments);
            let median = self.healthy_delays[healthy / 2];
            println!(
                "delay of {healthy} healthy payments among {failing} of a bad tenant: \
                 median {median:.1?}, longest {longest:.1?}, bound {MAX_HEALTHY_DELAY:?}"
            );
        }
        self.reconciliation.iter().for_each(|line| println!("{line}"));
        println!("reported and repaired: {reported:?}");
        self.violations.iter().take(SHOWN_VIOLATIONS).for_each(|violation| println!("VIOLATION: {violation}"));
        let (faults, violations) = (self.recoveries.count(), self.violations.len());
        println!(
            "seed {}: {faults} faults, {payments} payments, {orders} orders, {events} events, {violations} violations",
            self.seed
        );
    }
}
