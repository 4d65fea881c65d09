//! The gate for the README's set-up: a saga of functions in two containers, with the log in the service's own database.

mod containers;
mod deploy;
mod faults;
mod guests;
mod provider;

pub use faults::Kind;

use crate::{gate::POLL, operator::list, postgres::Cluster, report::Recoveries};
use containers::Containers;
use guests::Guests;
use provider::Provider;
use serde_json::Value;
use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};
use tokio::{task::block_in_place, time::sleep};

const DATABASE: &str = "trips";
/// Longer than a refusal is withheld after a timeout, and than the claims of a dead process last.
const STALL_LIMIT: Duration = Duration::from_secs(180);

pub struct Gate {
    guests: Guests,
    // before the servers, so that the processes end first
    containers: Containers,
    provider: Provider,
    postgres: Cluster,
    pub dice: fastrand::Rng,
    seed: u64,
    recoveries: Recoveries<Kind>,
    /// By kind.
    incidents: BTreeMap<String, usize>,
    violations: Vec<String>,
}

impl Gate {
    /// `None` if PostgreSQL is not available.
    pub async fn start(seed: u64) -> Option<Self> {
        let (postgres, provider) = (Cluster::start().await?, Provider::start().await);
        postgres.primary.create_database(DATABASE).expect("a database");
        postgres.sql(DATABASE, include_str!("trips/schema.sql"));
        let containers = Containers::start(&format!("{}/{DATABASE}", postgres.url()), &provider.url).await;
        let (guests, dice) = (Guests::new(containers.edge()), fastrand::Rng::with_seed(seed));
        let (recoveries, incidents, violations) = Default::default();
        Some(Self { guests, containers, provider, postgres, dice, seed, recoveries, incidents, violations })
    }

    /// One fault, the recovery from it, and a check of all bookings so far. False after a violation.
    pub async fn round(&mut self, kind: Kind) -> bool {
        Box::pin(self.inflict(kind)).await;
        let ended = Instant::now();
        match self.recover().await {
            Ok(()) => self.recoveries.add(kind, "trips", ended.elapsed()),
            Err(open) => self.violations.push(format!("no recovery from {kind:?}: {open:#?}")),
        }
        let (restores, reported) = (self.recoveries.of(&Kind::Restore), self.incidents.get("database-restored"));
        if reported.copied().unwrap_or(0) != restores && self.violations.is_empty() {
            self.violations.push(format!("{restores} restores have led to the incidents {:?}", self.incidents));
        }
        let (database, charges) = (self.postgres.primary.url(DATABASE), self.provider.book.charges());
        let wrong = checker::trips::check(&database, &self.guests.bookings, &charges).await.expect("a database");
        self.violations.extend(wrong.into_iter().chain(self.containers.crashes()));
        self.violations.is_empty()
    }

    /// Waits until no work is left, and `status --check` passes.
    async fn recover(&mut self) -> Result<(), Vec<String>> {
        let (mut before, mut changed) = (Vec::new(), Instant::now());
        loop {
            let unserved = self.guests.unserved();
            let mut open =
                checker::trips::pending_work(&self.postgres.primary.url(DATABASE)).await.expect("a database");
            open.extend((unserved > 0).then(|| format!("{unserved} guests wait")));
            if open.is_empty() {
                open = block_in_place(|| self.attend());
            }
            if open.is_empty() {
                return Ok(());
            } else if open != before {
                (before, changed) = (open, Instant::now());
            } else if changed.elapsed() > STALL_LIMIT {
                return Err(open);
            }
            sleep(POLL).await;
        }
    }

    /// The operator only acknowledges incidents. Returns the kinds of the findings, unless the check passes.
    fn attend(&mut self) -> Vec<String> {
        let output = self.containers.command(&["status", "--check", "--json"]);
        let status: Value = serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));
        for incident in list(&status[0]["incidents"]) {
            println!("    {}: {}", incident["kind"], incident["detail"]);
            let id = incident["id"].to_string();
            let resolved = self.containers.command(&["resolve", &id, "--reason", "the gate", "--yes"]);
            assert!(resolved.status.success(), "{resolved:?}");
            *self.incidents.entry(incident["kind"].as_str().expect("a kind").to_owned()).or_default() += 1;
        }
        let findings = Vec::from_iter(list(&status[0]["findings"]).map(|finding| &finding["kind"]));
        Vec::from_iter((!output.status.success()).then(|| format!("status --check fails with {findings:?}")))
    }

    /// Prints the report, and fails on a violation.
    pub fn finish(mut self) {
        self.recoveries.print();
        println!("\nreported: {:?}", self.incidents);
        self.violations.iter().for_each(|violation| println!("VIOLATION: {violation}"));
        let (bookings, charges) = (&self.guests.bookings, self.provider.book.charges().len());
        let lost = bookings.iter().filter(|booking| booking.is_lost).count();
        let (seed, faults, violations) = (self.seed, self.recoveries.count(), self.violations.len());
        let bookings = bookings.len();
        println!(
            "seed {seed}: {faults} faults, {bookings} bookings ({lost} lost), {charges} charges, {violations} violations"
        );
        assert_eq!(violations, 0, "the gate has found violations");
    }
}
