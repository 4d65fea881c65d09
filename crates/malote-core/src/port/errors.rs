//! The errors of stores and transports.

use crate::failure::{Class, chain};
use std::{error::Error, fmt};

/// An error from the transport.
#[derive(Debug, thiserror::Error)]
#[error("{doing}: {source}")]
pub struct TransportError {
    /// What was being attempted, such as `joining group "ledger"`.
    pub doing: String,
    /// Whether trying again may help.
    pub transient: bool,
    /// The transport's own error.
    #[source]
    pub source: Box<dyn Error + Send + Sync>,
}

impl TransportError {
    /// Creates an error that a retry may resolve.
    pub fn transient(doing: impl Into<String>, source: impl Into<Box<dyn Error + Send + Sync>>) -> Self {
        Self { doing: doing.into(), transient: true, source: source.into() }
    }
    /// Creates an error that needs an operator.
    pub fn permanent(doing: impl Into<String>, source: impl Into<Box<dyn Error + Send + Sync>>) -> Self {
        Self { doing: doing.into(), transient: false, source: source.into() }
    }
    /// The former name of [`permanent`](Self::permanent).
    #[deprecated(note = "is called `permanent`")]
    #[doc(hidden)]
    pub fn lasting(doing: impl Into<String>, source: impl Into<Box<dyn Error + Send + Sync>>) -> Self {
        Self::permanent(doing, source)
    }
}

/// An error from the store.
#[derive(thiserror::Error)]
#[error("{doing}: {}", crate::failure::messages(&**source)[0])]
pub struct StoreError {
    /// What was being attempted, such as `admitting 100 events`.
    pub doing: String,
    /// Whether and how to retry.
    pub class: Class,
    /// The database's own error.
    #[source]
    pub source: Box<dyn Error + Send + Sync>,
}

impl StoreError {
    /// Creates the error for a direct commit of a transaction that only `by` may commit; see
    /// [`Transaction::commit_only_by`](crate::Transaction::commit_only_by).
    pub fn only_by(by: &str) -> Self {
        let source = format!("rolled back: {by} commits this transaction, together with the response");
        Self { doing: "committing a transaction".into(), class: Class::Final, source: source.into() }
    }
}

/// Prints the message and its causes, because a `main` that returns the error shows this.
impl fmt::Debug for StoreError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&chain(self))
    }
}
