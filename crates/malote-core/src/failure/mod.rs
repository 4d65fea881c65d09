//! How a handler fails ([`Failure`]), and how errors are classified for retries ([`Class`]).

#[doc(hidden)]
pub mod outage;
pub mod retry;

use std::{any::Any, error::Error, fmt, iter::successors, time::Duration};

type BoxError = Box<dyn Error + Send + Sync>;

/// What a handler returns.
pub type Outcome<T = ()> = Result<T, Failure>;

/// Why a handler failed. The variant determines what happens to the message.
///
/// `?` converts any error to a failure, including `anyhow::Error` and `Box<dyn Error + Send + Sync>`. It also converts a
/// failure to `anyhow::Error` and `Box<dyn Error>`; for other error types, use [`Failure::into_error`]. The variant and
/// the classification of a database error survive both directions.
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
    #[doc(hidden)]
    pub fn lacking(after: Duration, why: impl Into<String>) -> Self {
        Self::unsupported(after, why)
    }
    /// Makes the message a dead letter without further attempts.
    pub fn reject(why: impl Into<String>) -> Self {
        Self::Reject(why.into())
    }
    /// Converts the failure to a standard error. [`Failure::Error`] yields the original error.
    ///
    /// ```
    /// # use malote_core::Outcome;
    /// fn run(outcome: Outcome) -> Result<(), Box<dyn std::error::Error + Send + Sync>> {
    ///     outcome.map_err(|failure| failure.into_error())
    /// }
    /// ```
    pub fn into_error(self) -> Box<dyn Error + Send + Sync> {
        match self {
            Self::Error(error) => error,
            other => Box::new(FailureError(other)),
        }
    }
}

impl<E: Into<BoxError> + 'static> From<E> for Failure {
    fn from(error: E) -> Self {
        let error = boxed(error);
        let mut causes = successors(Some(&*error as &(dyn Error + 'static)), |&error| error.source());
        let why = || chain(&*error);
        match causes.find_map(|cause| cause.downcast_ref()) {
            Some(FailureError(Self::Retry(_))) => Self::Retry(why()),
            Some(FailureError(Self::Reject(_))) => Self::Reject(why()),
            Some(FailureError(Self::Defer { after, .. })) => Self::Defer { after: *after, why: why() },
            Some(FailureError(Self::Lacking { after, .. })) => Self::Lacking { after: *after, why: why() },
            Some(FailureError(Self::Error(_))) | None => Self::Error(error),
        }
    }
}

/// Boxes an error so that it can still be downcast. anyhow's own conversion hides the type of the outermost error.
fn boxed(error: impl Into<BoxError> + 'static) -> BoxError {
    let mut error = Some(error);
    let of_anyhow = (&mut error as &mut dyn Any).downcast_mut().and_then(Option::<anyhow::Error>::take);
    let of_anyhow = of_anyhow.map(anyhow::Error::reallocate_into_boxed_dyn_error_without_backtrace);
    // exactly one of the two holds the error
    of_anyhow.or(error.map(Into::into)).unwrap_or_else(|| fmt::Error.into())
}

impl From<Failure> for anyhow::Error {
    fn from(failure: Failure) -> Self {
        Self::new(FailureError(failure))
    }
}

impl From<Failure> for Box<dyn Error> {
    fn from(failure: Failure) -> Self {
        failure.into_error()
    }
}

/// A failure as a standard error. `Failure` cannot be one itself: its `From` would overlap with `From<T> for T`.
#[derive(Debug)]
struct FailureError(Failure);

impl fmt::Display for FailureError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.0 {
            Failure::Error(error) => error.fmt(f),
            other => other.fmt(f),
        }
    }
}

impl Error for FailureError {
    fn source(&self) -> Option<&(dyn Error + 'static)> {
        match &self.0 {
            Failure::Error(error) => Some(&**error),
            _ => None,
        }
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
    let join =
        |text: String, message: String| if text.ends_with(&message) { text } else { format!("{text}: {message}") };
    messages(error).into_iter().reduce(join).unwrap_or_default()
}

/// The messages of an error and its sources. sqlx appends a line number in PostgreSQL's C source to a server's message,
/// which readers mistake for a line of their SQL; it is removed.
pub(crate) fn messages(error: &(dyn Error + 'static)) -> Vec<String> {
    let messages: Vec<String> = successors(Some(error), |&error| error.source()).map(ToString::to_string).collect();
    if let [.., driver, server] = &messages[..]
        && driver.strip_prefix("error returned from database: ") == Some(server)
        && let Some((without_line, line)) = server.rsplit_once(" at line ")
        && line.parse::<u32>().is_ok()
    {
        return messages.iter().map(|message| message.replace(server, without_line)).collect();
    }
    messages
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
    /// Only another release of the service has a handler for it: it waits for a process of that release, or is a dead letter
    /// if none is awaited.
    Unhandled,
    /// Its handler's circuit breaker has opened: it waits until the handler works again.
    Suspended,
    /// Its type is paused, or has a concurrency or rate limit: it waits for its turn.
    Limited,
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
            Self::Suspended => "suspended",
            Self::Limited => "limited",
        }
    }
}

impl std::str::FromStr for Class {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        [Self::Conflict, Self::Transient, Self::Unknown, Self::Final, Self::Unhandled, Self::Suspended, Self::Limited]
            .into_iter()
            .find(|class| class.as_str() == text)
            .ok_or_else(|| {
                format!(
                    "{text:?} is no class of failure: use conflict, transient, unknown, final, unhandled, suspended or limited"
                )
            })
    }
}

/// The longest error text that is kept, in bytes, so that a dead letter can be stored however long its error is.
pub const REASON_BYTES: usize = 2048;

/// Truncates an error text on a character boundary, and removes characters that PostgreSQL cannot store.
pub fn cut_reason(text: &str) -> String {
    let end = text.floor_char_boundary(REASON_BYTES);
    text[..end].replace('\0', "\u{fffd}")
}
