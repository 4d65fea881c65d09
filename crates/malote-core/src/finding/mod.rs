//! Findings and incidents: what needs an operator's attention.

mod catalogue;
pub mod doctor;
mod incidents;
mod stored;

pub use catalogue::{Entry, IncidentKind, Kind};
pub use incidents::{Incident, IncidentRow, Incidents, ROW_TIME};
pub use stored::StoredFinding;

use std::time::Duration;

/// Something that needs attention, or that was not checked. Its texts are not escaped.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The service; `None` for the broker.
    pub service: Option<String>,
    /// What it is about.
    pub kind: Kind,
    /// That of its kind, or a warning if it is within the [limits](crate::internal::diagnosis::Limits). Strict mode or an explicit age may raise it.
    pub severity: Severity,
    /// What was found, with its figures.
    pub summary: String,
    /// Likely causes, and what to do.
    pub advice: Option<String>,
    /// The commands to run next, in order.
    pub commands: Vec<Command>,
    /// What an operator can resolve or resume.
    pub subject: Option<Subject>,
}

/// The target of an operator's action.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Subject {
    /// An incident that may be resolved, by its ID.
    Incident(i64),
    /// A paused consumer.
    Consumer(String),
}

/// A suggested `malote` command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Command {
    /// Its arguments, unquoted.
    pub words: Vec<String>,
    /// Whether it applies only to the service of its finding.
    pub is_for_service: bool,
}

/// The severity of a finding, the lowest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    /// Advice, or something that cannot be checked in this setup.
    Info,
    /// It needs attention, but does not fail `status --check`.
    Warning,
    /// Something could not be read. `status --check` exits with 2.
    Unknown,
    /// `status --check` exits with 1.
    Critical,
}

impl Severity {
    /// Its name in JSON and metrics.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Info => "info",
            Self::Warning => "warning",
            Self::Unknown => "unknown",
            Self::Critical => "critical",
        }
    }
}

impl Kind {
    /// How long a stored finding of this kind lasts; `None` if it lasts until its check passes.
    pub fn lifetime(self) -> Option<Duration> {
        match self {
            Self::TaskFailing
            | Self::Overloaded
            | Self::RelayWarning
            | Self::TypeThrottled
            | Self::TopicUnreadable
            | Self::PartitionBlocked => Some(StoredFinding::RENEWAL * 3),
            // each round of the janitor renews it
            Self::PendingReplies => Some(Duration::from_secs(1_800)),
            // the checked release may never be deployed
            Self::ContractViolation => Some(Duration::from_secs(86_400)),
            _ => None,
        }
    }
}

impl Finding {
    pub(crate) fn new(kind: Kind, summary: impl Into<String>) -> Self {
        Self::from_entry(kind, kind.entry(), summary.into())
    }

    pub(crate) fn from_entry(kind: Kind, &Entry { severity, advice, .. }: &Entry, summary: String) -> Self {
        let advice = (!advice.is_empty()).then(|| advice.to_owned());
        Self { service: None, kind, severity, summary, advice, commands: Vec::new(), subject: None }
    }

    /// Replaces the advice of its kind.
    pub(crate) fn advice(self, advice: impl Into<String>) -> Self {
        Self { advice: Some(advice.into()), ..self }
    }

    /// Adds a command for the finding's service.
    pub(crate) fn command(self, words: &[&str]) -> Self {
        self.with_command(words, true)
    }

    /// Adds a command for all services.
    pub(crate) fn global_command(self, words: &[&str]) -> Self {
        self.with_command(words, false)
    }

    fn with_command(mut self, words: &[&str], is_for_service: bool) -> Self {
        self.commands.push(Command { words: words.iter().map(|&word| word.to_owned()).collect(), is_for_service });
        self
    }

    pub(crate) fn critical_if(self, is_strict: bool) -> Self {
        if is_strict { Self { severity: Severity::Critical, ..self } } else { self }
    }

    pub(crate) fn warning_if(self, is_tolerated: bool) -> Self {
        if is_tolerated { Self { severity: Severity::Warning, ..self } } else { self }
    }
}
