//! Why a transaction did not commit, and how an attempt failed.

use crate::time::no_connection;
use chrono::{DateTime, Utc};
use malote_core::{
    Class, Failure, Store, StoreError, cut_reason,
    internal::{
        delivery::{Fault, Symptom},
        failure_details::Exception,
    },
};
use std::{sync::Arc, time::Duration};

/// How many crashes a message may cause before it becomes a dead letter.
const MAX_CRASHES: u32 = 3;
const MOVED: &str = "this command was sent while `give-up --skip` applied to its type. Discard it if its step was skipped since, \
                     or another service may have executed this command; otherwise redrive it";

/// Why a transaction did not commit.
#[derive(Clone)]
pub(in crate::consumer) enum ExecutionError {
    /// The store, or a sidecar's application, is unavailable. No attempt is counted.
    Unavailable(String),
    /// One of malote's statements conflicted with another transaction.
    Conflict(String),
    /// The transaction was lost after a handler had run in it: the store is unavailable, or the message kills its
    /// connection. If it recurs while the store takes other writes, the message is blamed.
    Lost(HandlerError),
    /// A message's handler failed, or what it returned cannot be written.
    Handler(HandlerError),
    /// It exceeded the time limit of a shared transaction.
    TimedOut,
    /// The claim on a lane has expired, or a claimed message is gone.
    Fenced,
    /// A shutdown began before the call.
    Stopped,
    /// A hand-over of its partition began before the call.
    Leaving,
}

/// How an attempt at a message failed.
#[derive(Clone, Debug)]
pub(in crate::consumer) struct HandlerError {
    pub fault: Fault,
    pub why: String,
    /// Kept apart from `why`, which is logged and shown to every viewer.
    pub exception: Option<Arc<Exception>>,
    /// The number of the request that a sidecar's application answered with this failure.
    pub failed_request: Option<i64>,
    /// Whether the response suggests a misconfigured endpoint.
    pub is_refusal: bool,
    /// Whether it has failed because its event is not on its handler's topic.
    pub is_on_other_topic: bool,
    pub symptom: Symptom,
    /// How long its handler or call has run.
    pub duration: Duration,
    /// How many attempts in a row, with this one, have ended with the death of a sidecar's child.
    pub crashes: u32,
    /// Until when this attempt or an earlier one may still run in a sidecar's application.
    pub running_until: Option<DateTime<Utc>>,
}

impl From<StoreError> for ExecutionError {
    fn from(error: StoreError) -> Self {
        // a commit of unknown outcome is safe to repeat: the inbox row is its operation id
        let variant = if error.class == Class::Conflict { Self::Conflict } else { Self::Unavailable };
        variant(Failure::from(error).to_string())
    }
}

impl ExecutionError {
    /// An error of the store after a handler has run. The message may be to blame: for an event that cannot be
    /// written, or an error that its handler swallowed.
    pub fn after_handler(error: StoreError) -> Self {
        match error.class {
            Class::Final => Self::Handler(error.into()),
            _ => Self::Lost(error.into()),
        }
    }

    /// An error of COMMIT. The message may be to blame: for a constraint that is checked late.
    pub fn at_commit<S: Store>(store: &S, error: StoreError) -> Self {
        match store.blames_rows(&error) {
            true => Self::Handler(error.into()),
            false => Self::Lost(error.into()),
        }
    }

    pub fn is_conflict(&self) -> bool {
        match self {
            Self::Lost(error) | Self::Handler(error) => error.is_conflict(),
            _ => matches!(self, Self::Conflict(_)),
        }
    }

    pub fn why(&self) -> &str {
        match self {
            Self::Unavailable(why) | Self::Conflict(why) => why,
            Self::Lost(error) | Self::Handler(error) => &error.why,
            Self::TimedOut => "a shared transaction timed out",
            Self::Fenced => "a claim has expired",
            Self::Stopped => "the process is stopping",
            Self::Leaving => "its partition is being handed over",
        }
    }
}

impl From<StoreError> for HandlerError {
    fn from(error: StoreError) -> Self {
        Self::new(error.class, &Failure::from(error).to_string())
    }
}

impl HandlerError {
    pub fn new(class: Class, why: &str) -> Self {
        let fault = Fault { class, defer: None, is_lacking: false };
        Self {
            fault,
            why: cut_reason(why),
            exception: None,
            failed_request: None,
            is_refusal: false,
            is_on_other_topic: false,
            symptom: Symptom::Error,
            duration: Duration::ZERO,
            crashes: 0,
            running_until: None,
        }
    }

    /// `None` for a rejection or a deliberate deferral, which say nothing against the handler.
    pub fn retry_symptom(&self) -> Option<Symptom> {
        (self.fault.is_retryable() || self.symptom == Symptom::Throttled).then_some(self.symptom)
    }

    /// Classifies the failure that a handler returned.
    pub fn from_failure<S: Store>(store: &S, failure: Failure) -> Self {
        let (class, defer) = match &failure {
            Failure::Reject(_) => (Class::Final, None),
            Failure::Defer { after, .. } | Failure::Lacking { after, .. } => (Class::Transient, Some(*after)),
            Failure::Error(error) if no_connection::caused(&**error) => {
                (Class::Transient, Some(no_connection::RETRY_AFTER))
            }
            Failure::Error(error) => (store.classify(&**error), None),
            _ => (Class::Transient, None),
        };
        let fault = Fault { class, defer, is_lacking: matches!(failure, Failure::Lacking { .. }) };
        Self { fault, ..Self::new(class, &failure.to_string()) }
    }

    /// For a call, which is never repeated at once: a conflict counts as a transient failure.
    pub fn without_conflict(self) -> Self {
        let class = if self.is_conflict() { Class::Transient } else { self.fault.class };
        Self { fault: Fault { class, ..self.fault }, ..self }
    }

    /// For a conflict that cannot be resolved by a new transaction: the message is retried at once, and no attempt is counted.
    pub fn deferred(self) -> Self {
        Self { fault: Fault { class: Class::Transient, defer: Some(Duration::ZERO), ..self.fault }, ..self }
    }

    /// This process has no handler for the message, and another one of the service has.
    pub fn unhandled(kind: &str, recheck_after: Duration) -> Self {
        let fault = Fault { class: Class::Unhandled, defer: Some(recheck_after), is_lacking: true };
        Self { fault, ..Self::new(fault.class, &format!("waits for a process that handles {kind}")) }
    }

    /// No process with the handler is awaited any longer.
    pub fn no_handler(service: &str, kind: &str) -> Self {
        Self::new(Class::Unhandled, &format!("{service} has no handler for {kind}"))
    }

    /// Another service may have executed the command. The class is not `Unhandled`, for which `status` advises a redrive.
    pub fn moved() -> Self {
        Self::new(Class::Final, MOVED)
    }

    pub fn is_moved(&self) -> bool {
        self.why == MOVED
    }

    /// The error for a message past the crash limit. `runs` counts its unfinished runs, including the next one.
    pub fn after_crashes(runs: u32) -> Option<Self> {
        let why = || format!("the process crashed or hung {} times while handling this message", runs - 1);
        (runs > MAX_CRASHES).then(|| Self::new(Class::Final, &why()))
    }

    /// For an attempt during which a sidecar's child has died, after so many others. A crash uses no attempt.
    pub fn crashed(self, earlier: u32) -> Self {
        let crashes = earlier + 1;
        match crashes < MAX_CRASHES {
            true => Self { crashes, ..self.deferred() },
            false => Self {
                crashes,
                ..Self::new(
                    Class::Final,
                    &format!("{}; it has crashed {crashes} times while handling this message", self.why),
                )
            },
        }
    }

    pub fn is_conflict(&self) -> bool {
        self.fault.class == Class::Conflict
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_permanent_error_after_a_handler_is_blamed_on_the_message() {
        let after = |class| {
            ExecutionError::after_handler(StoreError { doing: "appending an event".into(), class, source: "no".into() })
        };
        assert!(matches!(after(Class::Final), ExecutionError::Handler(_)));
        assert!(matches!(after(Class::Transient), ExecutionError::Lost(_)));
    }
}
