//! The gate for a system on Kafka in which some services are hand-written, and the others have been replaced with malote.

mod faults;

pub use faults::Kind;

use crate::{
    gate::{POLL, STALL_LIMIT},
    kafka::Brokers,
    operator::list,
    postgres::Cluster,
    report::{Recoveries, SHOWN_VIOLATIONS},
};
use checker::mixed::Payment;
use serde_json::Value;
use std::time::Instant;
use system_tests::{
    Load,
    mixed::{Implementation, Mixed, SERVICES},
};
use tokio::time::sleep;

pub struct Gate {
    load: Load<Payment>,
    // before the servers, so that the processes end first
    system: Mixed,
    brokers: Brokers,
    postgres: Cluster,
    pub dice: fastrand::Rng,
    seed: u64,
    recoveries: Recoveries<Kind>,
    violations: Vec<String>,
}

impl Gate {
    /// With two of the four services replaced. `None` if a server is not available.
    pub async fn start(seed: u64) -> Option<Self> {
        let postgres = Cluster::start().await?;
        let brokers = Brokers::start()?;
        let system = Mixed::start(postgres.primary.at(), &postgres.url(), &brokers.bootstrap()).await;
        let mut gate = Self {
            load: system.load(),
            system,
            brokers,
            postgres,
            dice: fastrand::Rng::with_seed(seed),
            seed,
            recoveries: Recoveries::default(),
            violations: Vec::new(),
        };
        for _ in 0..2 {
            gate.inflict(Kind::Replace).await;
        }
        Some(gate)
    }

    /// One fault, the recovery from it, and a check of all payments so far. False after a violation.
    pub async fn round(&mut self, kind: Kind) -> bool {
        let target = Box::pin(self.inflict(kind)).await;
        let ended = Instant::now();
        match self.recover().await {
            Ok(()) => self.recoveries.add(kind, target, ended.elapsed()),
            Err(open) => self.violations.push(format!("no recovery from {kind:?} {target}: {open:#?}")),
        }
        self.violations.extend(self.system.violations(&self.load.served()).await);
        self.violations.is_empty()
    }

    /// Waits until no work is left, and `status --check` passes for each replaced service. Nobody repairs anything.
    async fn recover(&self) -> Result<(), Vec<String>> {
        let mut before = Vec::new();
        let mut changed = Instant::now();
        loop {
            let unserved = self.load.sent() - self.load.served().len();
            let mut open = self.system.pending_work();
            open.extend((unserved > 0).then(|| format!("{unserved} customers wait")));
            if open.is_empty() {
                open.extend(self.services(Implementation::New).into_iter().filter_map(|service| self.alarm(service)));
            }
            if open.is_empty() {
                return Ok(());
            } else if open != before {
                before = open;
                changed = Instant::now();
            } else if changed.elapsed() > STALL_LIMIT {
                return Err(open.into_iter().chain(self.findings()).collect());
            }
            sleep(POLL).await;
        }
    }

    /// The report of `status --check`, unless it passes.
    fn failed_check(&self, service: &str) -> Option<Value> {
        let arguments = ["status", "--check", "--json", "--service", service].map(str::to_owned);
        let output = self.system.processes.malote(service, &arguments);
        let status: Value = serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));
        (!output.status.success()).then(|| status[0].clone())
    }

    /// Only the kinds, because the ages in the texts would count as progress.
    fn alarm(&self, service: &str) -> Option<String> {
        let status = self.failed_check(service)?;
        let reports = list(&status["findings"]).chain(list(&status["incidents"]));
        let kinds = Vec::from_iter(reports.filter_map(|report| report["kind"].as_str()));
        Some(format!("status --check of {service} fails with {kinds:?}"))
    }

    fn findings(&self) -> impl Iterator<Item = String> {
        let failed = self.services(Implementation::New).into_iter().filter_map(|service| self.failed_check(service));
        failed.map(|status| status["findings"].to_string())
    }

    fn services(&self, with: Implementation) -> Vec<&'static str> {
        SERVICES.into_iter().filter(|service| self.system.implementation(service) == with).collect()
    }

    /// How many events have taken effect in one implementation of a service, and then reached the other.
    fn crossed_duplicates(&self, from: Implementation, to: Implementation) -> usize {
        let crossed =
            |service| self.system.handled(service, from).intersection(&self.system.skipped(service, to)).count();
        SERVICES.into_iter().map(crossed).sum()
    }

    /// Prints the report, and fails on a violation.
    pub fn finish(mut self) {
        self.recoveries.print();
        println!(
            "\nduplicates across a switch: {} to malote, {} back",
            self.crossed_duplicates(Implementation::Old, Implementation::New),
            self.crossed_duplicates(Implementation::New, Implementation::Old),
        );
        self.violations.iter().take(SHOWN_VIOLATIONS).for_each(|violation| println!("VIOLATION: {violation}"));
        let violations = self.violations.len();
        let faults = self.recoveries.count();
        println!("seed {}: {faults} faults, {} payments, {violations} violations", self.seed, self.load.sent());
        assert_eq!(violations, 0, "the gate has found violations");
    }
}
