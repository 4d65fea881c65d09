//! The results of `malote doctor`.

use serde::Serialize;

/// The result of one check of the database.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Finding {
    /// Its severity.
    pub grade: Severity,
    /// What was checked, such as `clock`.
    pub what: String,
    /// What was found, and what to do about it where there is something to do.
    pub says: String,
}

/// The severity of a finding.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Severity {
    /// As it should be.
    Fine,
    /// It works, and may cost something some day.
    Warning,
    /// It does not work, or loses something.
    Fault,
}
