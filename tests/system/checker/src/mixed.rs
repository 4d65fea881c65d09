//! The invariants of the mixed system, whichever implementation of each service has done the work.

use crate::{
    Violations,
    db::{Db, number},
    topics::{each_record, header},
};
use rdkafka::{Message, error::KafkaError};
use std::collections::{BTreeMap, BTreeSet};

/// Fraud rejects larger payments.
pub const FRAUD_LIMIT: i64 = 1_000_000;
/// A receiver without an account.
pub const NOBODY: &str = "nobody";

const APPROVED: &str = "payment.approved.v1";
const REJECTED: &str = "payment.rejected.v1";
const SETTLED: &str = "payment.settled.v1";
const FAILED: &str = "payment.failed.v1";

/// A payment that a customer saw accepted.
#[derive(Clone, Debug)]
pub struct Payment {
    /// Its idempotency key.
    pub id: String,
    /// The sender, who is the key of all its events.
    pub from: String,
    /// The receiver.
    pub to: String,
    /// In cents.
    pub amount: i64,
}

impl Payment {
    fn ending(&self) -> &'static str {
        if self.amount > FRAUD_LIMIT {
            REJECTED
        } else if self.to == NOBODY {
            FAILED
        } else {
            SETTLED
        }
    }

    /// What a service must record, unless the payment never reaches it.
    fn outcome_in(&self, service: &str) -> Option<&'static str> {
        match (service, self.ending()) {
            ("fraud", SETTLED | FAILED) => Some(APPROVED),
            ("ledger", REJECTED) => None,
            (_, ending) => Some(ending),
        }
    }
}

/// The invariants that do not hold in the databases of an idle system, in words.
pub async fn check(databases: &str, accepted: &[Payment]) -> Result<Vec<String>, sqlx::Error> {
    let mut violations = Violations::default();
    let stored = Db::of(databases, "payment").await?.rows(["id"], "payments ORDER BY position").await?;
    let by_id = BTreeMap::from_iter(accepted.iter().map(|payment| (&payment.id, payment)));
    let in_order = Vec::from_iter(stored.iter().filter_map(|[id]| by_id.get(id).copied()));
    violations.check(in_order.len() == accepted.len() && stored.len() == accepted.len(), || {
        format!("the {} payments are not the {} accepted ones", stored.len(), accepted.len())
    });
    for service in ["fraud", "ledger", "payment", "notification"] {
        let rows = Db::of(databases, service).await?.rows(["payment", "outcome"], "outcomes ORDER BY position").await?;
        each_once(service, accepted, &rows, &mut violations);
        in_order_of_keys(service, &in_order, &rows, &mut violations);
    }
    for [name, balance] in Db::of(databases, "ledger").await?.rows(["name", "balance"], "accounts").await? {
        let expected = balance_of(&name, accepted);
        violations.check(number(&balance)? == expected, || format!("{name} has {balance} instead of {expected}"));
    }
    Ok(violations.0)
}

fn each_once(service: &str, accepted: &[Payment], rows: &[[String; 2]], violations: &mut Violations) {
    let mut outcomes: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for [id, outcome] in rows {
        outcomes.entry(id).or_default().push(outcome);
    }
    for payment in accepted {
        let found = outcomes.remove(payment.id.as_str()).unwrap_or_default();
        let expected = Vec::from_iter(payment.outcome_in(service));
        violations.check(found == expected, || format!("{service} has {found:?} for {}, not {expected:?}", payment.id));
    }
    violations.check(outcomes.is_empty(), || format!("{service} has outcomes of unknown payments: {outcomes:?}"));
}

/// Each service has handled a sender's events of one topic in the order in which their payments were accepted.
fn in_order_of_keys(service: &str, in_order: &[&Payment], rows: &[[String; 2]], violations: &mut Violations) {
    let positions = BTreeMap::from_iter(in_order.iter().enumerate().map(|(position, payment)| (&payment.id, position)));
    let mut latest = BTreeMap::new();
    for [id, outcome] in rows {
        let Some(&position) = positions.get(id) else { continue };
        // these two read one topic, and the others one for each outcome
        let topic = if matches!(service, "fraud" | "ledger") { "" } else { outcome };
        if let Some(before) = latest.insert((topic, &in_order[position].from), position) {
            violations
                .check(before <= position, || format!("{service} has handled {id} after {}", in_order[before].id));
        }
    }
}

/// Accounts open with 0, and may be overdrawn, so that no outcome depends on timing.
fn balance_of(account: &str, accepted: &[Payment]) -> i64 {
    let settled = accepted.iter().filter(|payment| payment.ending() == SETTLED);
    settled
        .map(|payment| payment.amount * (i64::from(payment.to == account) - i64::from(payment.from == account)))
        .sum()
}

/// Each record has the header `id`, and each key has stayed in one partition of its topic. Returns the violations.
pub fn check_records(bootstrap: &str) -> Result<Vec<String>, KafkaError> {
    let mut violations = Violations::default();
    let mut partitions: BTreeMap<_, BTreeSet<i32>> = BTreeMap::new();
    each_record(bootstrap, |record| {
        let topic = record.topic().to_owned();
        violations.check(header(record, "id").is_some(), || format!("a record on {topic} lacks the header id"));
        let key = String::from_utf8_lossy(record.key().unwrap_or_default()).into_owned();
        partitions.entry((topic, key)).or_default().insert(record.partition());
    })?;
    for (key, partitions) in partitions {
        violations.check(partitions.len() == 1, || format!("{key:?} is in partitions {partitions:?}"));
    }
    Ok(violations.0)
}
