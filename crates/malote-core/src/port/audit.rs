//! Who has ordered an action, and why.

use super::StoreError;
use crate::failure::Class;

/// The operator behind an action and their reason, for the audit log. This is not authorization; see [`Permission`](crate::inspect::Permission).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuditInfo {
    /// Such as a login name.
    pub actor: String,
    /// In their own words; not empty.
    pub reason: String,
}

impl AuditInfo {
    /// Rejects an empty actor or reason, since the audit log needs both.
    ///
    /// # Errors
    /// [`Class::Final`], with what is lacking.
    pub fn check(&self, doing: &str) -> Result<(), StoreError> {
        let lacking = match (self.actor.trim().is_empty(), self.reason.trim().is_empty()) {
            (true, _) => "an actor",
            (_, true) => "a reason",
            _ => return Ok(()),
        };
        let source = format!("{lacking} is required for the audit log").into();
        Err(StoreError { doing: doing.to_owned(), class: Class::Final, source })
    }
}
