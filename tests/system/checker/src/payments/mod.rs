//! The invariants of the payment services.

mod delays;
mod snapshot;

use crate::{
    Violations,
    topics::{Event, Topics},
};
use std::collections::BTreeMap;

pub use delays::{Delays, MAX_HEALTHY_DELAY};
pub use snapshot::{Snapshot, pending_work, unfinished};

/// Any payment that waits for a killed service may become overdue; the event causes no other.
const OVERDUE: &str = "payment.overdue.v1";

/// The invariants that do not hold, in words. `accepted` has the payment's id for each key that a client saw accepted.
pub fn check(accepted: &[String], db: &Snapshot, topics: &Topics) -> Vec<String> {
    let mut violations = Violations::default();
    for id in accepted {
        violations.check(db.payments.contains_key(id), || format!("payment {id} was accepted and does not exist"));
    }
    let mut accepted = Vec::from_iter(accepted);
    accepted.sort();
    violations.check(db.payments.keys().eq(accepted.iter().copied()), || {
        format!("the {} payments are not those of the {} accepted keys", db.payments.len(), accepted.len())
    });
    outcomes(db, &mut violations);
    money(db, &mut violations);
    causation(db, topics, &mut violations);
    violations.check(db.dead.is_empty(), || format!("dead letters: {:?}", db.dead));
    violations.0
}

/// Each payment has ended once, and all four services agree on how.
fn outcomes(db: &Snapshot, violations: &mut Violations) {
    for (id, status) in &db.payments {
        let (approved, notices) = (db.decisions.get(id), db.notices.get(id));
        let entries = db.entries.get(id).map_or(0, Vec::len);
        let agree = matches!(
            (status.as_str(), approved, entries),
            ("SETTLED", Some(true), 2) | ("FAILED", Some(true), 0) | ("REJECTED", Some(false), 0)
        );
        violations.check(agree && notices == Some(&1), || {
            format!("payment {id} is {status}: approved {approved:?}, {entries} entries, {notices:?} notifications")
        });
    }
    for id in db.decisions.keys().chain(db.entries.keys()).chain(db.notices.keys()) {
        violations.check(db.payments.contains_key(id), || format!("nobody made the payment {id}"));
    }
    violations.check(db.refused.is_empty(), || format!("a second outcome came for {:?}", db.refused));
}

/// Each payment's entries sum to zero, and they explain each balance: no money came or went.
fn money(db: &Snapshot, violations: &mut Violations) {
    for (id, entries) in &db.entries {
        violations.check(entries.iter().sum::<i64>() == 0, || format!("payment {id} has the entries {entries:?}"));
    }
    for (name, opening, balance, moved) in &db.accounts {
        violations.check(opening + moved == *balance, || format!("{name}: {opening} and {moved} make no {balance}"));
    }
    let made: i64 = db.accounts.iter().map(|(_, opening, balance, _)| balance - opening).sum();
    violations.check(made == 0, || format!("the sum of all balances has changed by {made}"));
}

/// Each payment has the events that its status implies, once, and each was caused by the one before.
fn causation(db: &Snapshot, topics: &Topics, violations: &mut Violations) {
    let mut by_payment: BTreeMap<&String, Vec<(&String, &Event)>> = BTreeMap::new();
    for (id, event) in topics.first.iter().filter(|(_, event)| event.kind != OVERDUE) {
        by_payment.entry(&event.key).or_default().push((id, event));
    }
    for (payment, status) in &db.payments {
        let events = by_payment.remove(payment).unwrap_or_default();
        let chain: &[&str] = match status.as_str() {
            "SETTLED" => &["payment.received.v1", "payment.approved.v1", "payment.settled.v1"],
            "FAILED" => &["payment.received.v1", "payment.approved.v1", "payment.failed.v1"],
            _ => &["payment.received.v1", "payment.rejected.v1"],
        };
        let last = chain.iter().try_fold(None, |cause, kind| {
            let (id, _) = events.iter().find(|(_, event)| event.kind == *kind && event.cause.as_ref() == cause)?;
            Some(Some(*id))
        });
        let is_chain = last.is_some() && events.len() == chain.len();
        violations.check(is_chain, || format!("payment {payment} is {status} after {events:?}"));
    }
}
