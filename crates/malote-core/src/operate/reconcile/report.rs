//! The result of a rule. Its JSON is that of `malote reconcile`.

use crate::text::count;
use serde::Serialize;
use uuid::Uuid;

/// The result of one run of a rule.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Report {
    /// The rule's name.
    pub rule: String,
    /// The verdict.
    pub outcome: Outcome,
    /// The service of the left side.
    pub left: String,
    /// The service of the right side.
    pub right: String,
    /// The compared columns.
    pub columns: Vec<String>,
    /// They also cover the keys that are not listed.
    pub counts: Counts,
    /// Some of the differences that are not accepted.
    pub differences: Vec<Difference>,
    /// Some of the undecided keys.
    pub undecided: Vec<Undecided>,
    /// Why the run is incomplete.
    pub error: Option<String>,
    /// Its limits.
    pub notes: Vec<String>,
    /// Whether both queries were read, and no key was on both sides or had to be.
    #[serde(skip)]
    pub lacks_pairs: bool,
    /// Whether its findings could not be stored, as with a read-only role.
    #[serde(skip)]
    pub is_unstored: bool,
}

/// Ordered by severity.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// Every key agrees, is accepted, or is in flight within the grace period.
    Agreed,
    /// A key is still in flight, or something could not be read.
    #[default]
    Undecided,
    /// A difference is confirmed.
    Different,
}

/// Numbers of keys.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Counts {
    /// On either side.
    pub keys: u64,
    /// On one side only, as the rule allows. Nothing was compared for them.
    pub unmatched: u64,
    /// With a confirmed difference.
    pub different: u64,
    /// With a difference that an operator has accepted.
    pub accepted: u64,
    /// In flight within the grace period, or with a row below the minimum age.
    pub in_flight: u64,
    /// In flight beyond it, or not examined.
    pub undecided: u64,
}

/// A key on which the sides disagree.
#[derive(Clone, Debug, Serialize)]
pub struct Difference {
    /// The key.
    pub key: String,
    /// How they disagree.
    pub kind: DifferenceKind,
    /// The same for people, without values.
    pub summary: String,
    /// The first rows of the left side, with long values shortened. They are payload.
    pub left: Vec<Vec<Option<String>>>,
    /// The same for the right side.
    pub right: Vec<Vec<Option<String>>>,
    /// A hash of the rule's name, the key and all rows.
    #[serde(skip)]
    pub fingerprint: Uuid,
}

/// How the sides disagree.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum DifferenceKind {
    /// The right side lacks the key.
    OnlyLeft,
    /// The left side lacks it.
    OnlyRight,
    /// A side has several rows for it.
    Duplicate,
    /// A value differs.
    Unequal,
}

/// A key whose disagreement may not be final.
#[derive(Clone, Debug, Serialize)]
pub struct Undecided {
    /// The key.
    pub key: String,
    /// Why.
    pub reason: String,
}

impl Report {
    /// Derives the outcome.
    pub fn conclude(&mut self) {
        self.outcome = match self.counts {
            Counts { different: 1.., .. } => Outcome::Different,
            Counts { undecided: 0, .. } if self.error.is_none() => Outcome::Agreed,
            _ => Outcome::Undecided,
        };
    }

    /// What to call the sides.
    pub fn sides(&self) -> [&str; 2] {
        if self.left == self.right { ["left", "right"] } else { [&self.left, &self.right] }
    }

    /// A sentence without keys or values.
    pub fn headline(&self) -> String {
        let Counts { keys, unmatched, different, accepted, in_flight, undecided } = self.counts;
        let others = [
            (undecided, "undecided"),
            (in_flight, "in flight"),
            (accepted, "accepted"),
            (unmatched, "on one side only"),
        ];
        let others = String::from_iter(others.iter().filter(|of| of.0 > 0).map(|(n, what)| format!(", {n} {what}")));
        match (different, &self.error) {
            (1.., Some(_)) => format!("{}{others}. The comparison is incomplete.", count(different, "difference")),
            (1.., _) => format!("{} in {}{others}.", count(different, "difference"), count(keys, "key")),
            _ if self.lacks_pairs => format!("No key was compared{others}."),
            (_, Some(_)) => format!("The comparison is incomplete{others}."),
            _ => {
                let agreed = keys.saturating_sub(unmatched + accepted + in_flight + undecided);
                format!("{} {}{others}.", count(agreed, "key"), if agreed == 1 { "agrees" } else { "agree" })
            }
        }
    }
}
