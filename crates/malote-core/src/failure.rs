//! How a handler fails ([`Failure`]), and how errors are classified for retries ([`Class`]).

use std::{error::Error, fmt, time::Duration};

/// What a handler returns.
pub type Outcome<T = ()> = Result<T, Failure>;

/// Why a handler failed. The variant determines what happens to the message.
#[non_exhaustive]
pub enum Failure {
    /// A temporary failure: retry, up to the policy's limits.
    Retry(String),
    /// A permanent failure: the message becomes a dead letter.
    Reject(String),
    /// Retry after a delay, without counting a failed attempt.
    Defer {
        /// The delay. The policy's overall time limit still applies.
        after: Duration,
        /// The reason, shown to operators.
        why: String,
    },
    /// Like `Defer`, but without a time limit: this process lacks code that another process has or will have.
    #[doc(alias = "Unsupported")]
    Lacking {
        /// How long to wait.
        after: Duration,
        /// What is missing, shown to operators.
        why: String,
    },
    /// An error propagated with `?`. The store classifies it.
    Error(Box<dyn Error + Send + Sync>),
}

impl Failure {
    /// Retries the message according to its policy.
    pub fn retry(why: impl Into<String>) -> Self {
        Self::Retry(why.into())
    }
    /// Retries the message after a delay, without counting a failed attempt.
    pub fn defer(after: Duration, why: impl Into<String>) -> Self {
        Self::Defer { after, why: why.into() }
    }
    /// Retries the message after a delay, indefinitely, until a process has the code for it.
    pub fn unsupported(after: Duration, why: impl Into<String>) -> Self {
        Self::Lacking { after, why: why.into() }
    }
    /// The former name of [`unsupported`](Self::unsupported).
    #[deprecated(note = "is called `unsupported`")]
    pub fn lacking(after: Duration, why: impl Into<String>) -> Self {
        Self::unsupported(after, why)
    }
    /// Makes the message a dead letter without further attempts.
    pub fn reject(why: impl Into<String>) -> Self {
        Self::Reject(why.into())
    }
}

impl<E: Error + Send + Sync + 'static> From<E> for Failure {
    fn from(error: E) -> Self {
        Self::Error(Box::new(error))
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Retry(why) | Self::Reject(why) | Self::Defer { why, .. } | Self::Lacking { why, .. } => {
                f.write_str(why)
            }
            Self::Error(error) => f.write_str(&chain(&**error)),
        }
    }
}

/// Formats an error and its sources on one line, omitting text that an error repeats from its source.
pub fn chain(error: &(dyn Error + 'static)) -> String {
    let mut text = error.to_string();
    let mut next = error.source();
    while let Some(inner) = next {
        let message = inner.to_string();
        if !text.ends_with(&message) {
            text.push_str(": ");
            text.push_str(&message);
        }
        next = inner.source();
    }
    text
}

impl fmt::Debug for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = match self {
            Self::Retry(_) => "Retry",
            Self::Reject(_) => "Reject",
            Self::Defer { .. } => "Defer",
            Self::Lacking { .. } => "Lacking",
            Self::Error(_) => "Error",
        };
        write!(f, "{name}({self})")
    }
}

/// Classifies an error by whether and how to retry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Class {
    /// A transaction conflict (40001, 40P01, a busy SQLite): retry at once, without counting an attempt.
    Conflict,
    /// The other side is unavailable, overloaded or slow: retry later.
    Transient,
    /// The outcome of a commit is unknown: retry only if the operation is idempotent.
    Unknown,
    /// Another attempt cannot help.
    Final,
    /// Only another release of the service has a handler for it: it waits for a process of that release.
    Unhandled,
}

impl Class {
    /// Returns the name used in output for operators and scripts.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Conflict => "conflict",
            Self::Transient => "transient",
            Self::Unknown => "unknown",
            Self::Final => "final",
            Self::Unhandled => "unhandled",
        }
    }
}

impl std::str::FromStr for Class {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        [Self::Conflict, Self::Transient, Self::Unknown, Self::Final, Self::Unhandled]
            .into_iter()
            .find(|class| class.as_str() == text)
            .ok_or_else(|| {
                format!("{text:?} is no class of failure: use conflict, transient, unknown, final or unhandled")
            })
    }
}
