//! Findings and incidents: what needs an operator's attention.

pub mod doctor;
mod incidents;
mod stored;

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
    /// That of its kind, or a warning if it is within the [limits](super::Limits). Strict mode or an explicit age may raise it.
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

macro_rules! kinds {
    ($($(#[$doc:meta])* $kind:ident = $name:literal, $severity:ident;)+) => {
        /// The kind of a finding. Causes sort before their effects.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Kind {
            $($(#[$doc])* $kind,)+
        }

        impl Kind {
            /// All kinds.
            pub const ALL: &[Self] = &[$(Self::$kind),+];

            /// Its name in JSON and metrics.
            pub fn as_str(self) -> &'static str {
                match self {
                    $(Self::$kind => $name,)+
                }
            }

            /// Its severity under the default limits.
            pub fn severity(self) -> Severity {
                match self {
                    $(Self::$kind => Severity::$severity,)+
                }
            }
        }
    };
}

kinds! {
    /// The broker does not answer.
    BrokerUnreachable = "broker_unreachable", Critical;
    /// The service is held back, because another database uses its identity.
    IdentityConflict = "identity_conflict", Critical;
    /// A new consumer name waits for an operator's choice.
    ConsumerChoice = "consumer_choice", Critical;
    /// The outbox's positions went back, and the relay waits for a reset.
    OutboxStopped = "outbox_stopped", Critical;
    /// An open incident.
    Incident = "incident", Critical;
    /// The last verification found that events are missing.
    MissingEvents = "missing_events", Warning;
    /// The PostgreSQL log takes no records.
    LogClosed = "log_closed", Warning;
    /// A check of `malote doctor` has failed.
    DoctorFault = "doctor_fault", Warning;
    /// A type is published on a topic that its consumer does not read.
    MisroutedEvent = "misrouted_event", Critical;
    /// A sidecar does not deliver a type that its service declares.
    UndeliveredType = "undelivered_type", Critical;
    /// A saga can send a command that no service answers.
    UnansweredCommand = "unanswered_command", Critical;
    /// Two services answer the same command of a saga.
    DuplicateParticipant = "duplicate_participant", Critical;
    /// Events are not published in time.
    OutboxLag = "outbox_lag", Critical;
    /// Scheduled messages are not sent in time.
    ScheduledLate = "scheduled_late", Critical;
    /// A circuit breaker has suspended messages.
    CircuitBreaker = "circuit_breaker", Critical;
    /// There are dead letters.
    DeadLetters = "dead_letters", Critical;
    /// There are stuck sagas.
    StuckSagas = "stuck_sagas", Critical;
    /// Messages wait for sagas that do not exist.
    UnknownSagas = "unknown_sagas", Critical;
    /// There are overdue flows.
    StuckFlows = "stuck_flows", Critical;
    /// A reconciliation rule has differences that are not accepted.
    DataDiffers = "data_differs", Critical;
    /// A reconciliation rule has had no complete run within its `max_age`.
    RuleOverdue = "rule_overdue", Critical;
    /// A service's database could not be read.
    DatabaseUnreadable = "database_unreadable", Unknown;
    /// A part of a service's state could not be read.
    Unreadable = "unreadable", Unknown;
    /// No process of the service runs.
    ServiceDown = "service_down", Warning;
    /// The service is held back, and may still start by itself.
    IdentityPending = "identity_pending", Warning;
    /// Another database waits for this one's identity.
    IdentityContested = "identity_contested", Warning;
    /// Services use different transports.
    DifferentTransports = "different_transports", Warning;
    /// No process publishes the service's events.
    NoRelay = "no_relay", Warning;
    /// A background task of a running process keeps failing.
    TaskFailing = "task_failing", Warning;
    /// A sidecar's application answers 429 or 503 with `Retry-After`.
    Overloaded = "overloaded", Warning;
    /// The relay of an existing table cannot see some rows.
    RelayWarning = "relay_warning", Warning;
    /// The last contract check rejected stored messages.
    ContractViolation = "contract_violation", Warning;
    /// A subscription matches none of the events that it was probably meant for.
    UnmatchedSubscription = "unmatched_subscription", Warning;
    /// A published type or its topic is not declared.
    UndeclaredEvent = "undeclared_event", Warning;
    /// A process has started with questionable settings.
    SettingsWarning = "settings_warning", Warning;
    /// A consumer is paused.
    Paused = "paused", Warning;
    /// An operator has paused a type.
    TypePaused = "type_paused", Warning;
    /// An operator has throttled a type.
    TypeThrottled = "type_throttled", Warning;
    /// No member of the consumer group owns a partition.
    UnownedPartitions = "unowned_partitions", Warning;
    /// A consumer is behind.
    Backlog = "backlog", Warning;
    /// Messages wait for a retry.
    Parked = "parked", Warning;
    /// Messages wait for a process with a handler for their type.
    NoHandler = "no_handler", Warning;
    /// Most recent sagas of a definition turn back because a command fails or gets no reply.
    FailingSagas = "failing_sagas", Warning;
    /// No process has the code of a saga version that is in use.
    NoSagaCode = "no_saga_code", Warning;
    /// Operators' actions on sagas are not executed yet.
    PendingActions = "pending_actions", Warning;
    /// Deferred replies have been pending for long.
    PendingReplies = "pending_replies", Warning;
    /// The last run of a reconciliation rule could not decide every key.
    RuleUndecided = "rule_undecided", Warning;
    /// The PostgreSQL log keeps expired records.
    RetentionBlocked = "retention_blocked", Warning;
    /// A transaction has been open for long.
    OldTransaction = "old_transaction", Warning;
    /// SQLite's write-ahead log is large.
    LargeWal = "large_wal", Warning;
    /// The tables are newer than this program.
    NewerTables = "newer_tables", Warning;
    /// A consumer gets two types of one publisher in any order.
    UnorderedTypes = "unordered_types", Info;
    /// Something cannot be checked in this setup.
    NotChecked = "not_checked", Info;
}

impl Kind {
    /// How long a stored finding of this kind lasts; `None` if it lasts until its check passes.
    pub fn lifetime(self) -> Option<Duration> {
        match self {
            Self::TaskFailing | Self::Overloaded | Self::RelayWarning | Self::TypeThrottled => {
                Some(StoredFinding::RENEWAL * 3)
            }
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
        let (severity, summary) = (kind.severity(), summary.into());
        Self { service: None, kind, severity, summary, advice: None, commands: Vec::new(), subject: None }
    }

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
