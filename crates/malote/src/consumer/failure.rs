//! What a failure means, and what becomes of its message.
//!
//! ```text
//!   conflict ────────────▶ run again at once, a few times     (core::isolation)
//!   store unavailable ───▶ wait, run again                    counts as no attempt
//!   a message failed ────▶ parked with its lane, or a dead letter, as its policy says
//! ```

use super::{Consumer, encoding::storable_notice, releases, route::RoutedMessage, route::Target};
use crate::{any_handler::cause_of, no_connection};
use malote_core::{
    Admitted, BoxFuture, Class, DeadLetter, Envelope, Failure, FailureRecord, RetryState, ServiceStore, Store,
    StoreError, Transaction, cut_reason,
    isolation::Isolation,
    retry::{Next, OnDeadLetter},
};
use std::{ops::ControlFlow, sync::atomic::Ordering, time::Duration};

/// How many crashes a message may cause before it becomes a dead letter.
const MAX_CRASHES: u32 = 3;

/// Why a transaction did not commit.
#[derive(Clone)]
pub(super) enum ExecutionError {
    /// The store is unavailable, or there was a conflict: not the message's fault.
    Store(Class, String),
    /// The transaction was lost after a handler had run in it: the store is unavailable, or the message kills its
    /// connection. If it recurs while the store takes other writes, the message is blamed.
    Lost(HandlerError),
    /// A message's handler failed, or what it returned cannot be written.
    Handler(HandlerError),
}

/// How an attempt at a message failed.
#[derive(Clone, Debug)]
pub(super) struct HandlerError {
    pub(super) class: Class,
    pub(super) why: String,
    /// The delay that the handler asked for. A deferral does not count as an attempt.
    defer: Option<Duration>,
    /// Whether this process lacks code that another one has.
    lacking: bool,
}

/// What becomes of a message that failed.
pub(super) enum FailureAction {
    Retry(RetryState),
    DeadLetter {
        dead: Box<DeadLetter>,
        /// Whether its key waits until a person decides.
        hold: bool,
    },
}

impl From<StoreError> for ExecutionError {
    fn from(error: StoreError) -> Self {
        // a commit of unknown outcome is safe to repeat: the inbox row is its operation id
        Self::Store(error.class, Failure::from(error).to_string())
    }
}

impl ExecutionError {
    /// An error of the store after a handler has run. The message may be to blame: for an event that cannot be
    /// written, or an error that its handler swallowed.
    pub(super) fn after_handler(error: StoreError) -> Self {
        match error.class {
            Class::Final => Self::Handler(error.into()),
            _ => Self::Lost(error.into()),
        }
    }

    /// An error of COMMIT. The message may be to blame: for a constraint that is checked late.
    pub(super) fn at_commit<S: Store>(store: &S, error: StoreError) -> Self {
        match store.blames_rows(&error) {
            true => Self::Handler(error.into()),
            false => Self::Lost(error.into()),
        }
    }

    fn class(&self) -> Class {
        match self {
            Self::Store(class, _) => *class,
            Self::Lost(error) | Self::Handler(error) => error.class,
        }
    }

    pub(super) fn why(&self) -> &str {
        match self {
            Self::Store(_, why) => why,
            Self::Lost(error) | Self::Handler(error) => &error.why,
        }
    }
}

impl From<StoreError> for HandlerError {
    fn from(error: StoreError) -> Self {
        Self::new(error.class, &Failure::from(error).to_string())
    }
}

impl HandlerError {
    pub(super) fn new(class: Class, why: &str) -> Self {
        Self { class, why: cut_reason(why), defer: None, lacking: false }
    }

    /// Classifies the failure that a handler returned.
    pub(super) fn from_failure<S: Store>(store: &S, failure: Failure) -> Self {
        let why = cut_reason(&failure.to_string());
        let lacking = matches!(failure, Failure::Lacking { .. });
        let (class, defer) = match failure {
            Failure::Reject(_) => (Class::Final, None),
            Failure::Defer { after, .. } | Failure::Lacking { after, .. } => (Class::Transient, Some(after)),
            Failure::Error(error) if no_connection::caused(&*error) => {
                (Class::Transient, Some(no_connection::RETRY_AFTER))
            }
            Failure::Error(error) => (store.classify(&*error), None),
            _ => (Class::Transient, None),
        };
        Self { class, why, defer, lacking }
    }

    /// For an effect's call, which is never repeated at once: a conflict counts as a transient failure.
    pub(super) fn without_conflict(self) -> Self {
        match self.class {
            Class::Conflict => Self { class: Class::Transient, ..self },
            _ => self,
        }
    }

    /// For a conflict that cannot be resolved by a new transaction: the retrier runs the message at once, and no attempt
    /// is counted.
    pub(super) fn deferred(self) -> Self {
        Self { class: Class::Transient, defer: Some(Duration::ZERO), ..self }
    }

    /// This process has no handler for the message, and another one of the service has.
    pub(super) fn unhandled(kind: &str) -> Self {
        let error = Self::new(Class::Unhandled, &format!("waits for a process that handles {kind}"));
        Self { defer: Some(releases::RECHECK_AFTER), lacking: true, ..error }
    }

    /// The error for a message past the crash limit. `begun` counts its unfinished runs, including the next one.
    pub(super) fn after_crashes(begun: u32) -> Option<Self> {
        let why = || format!("the process crashed or hung {} times while handling this message", begun - 1);
        (begun > MAX_CRASHES).then(|| Self::new(Class::Final, &why()))
    }

    pub(super) fn is_conflict(&self) -> bool {
        self.class == Class::Conflict
    }
}

impl FailureAction {
    /// Whether later messages of the lane must wait.
    pub(super) fn blocks_lane(&self) -> bool {
        matches!(self, Self::Retry(_) | Self::DeadLetter { hold: true, .. })
    }
}

impl<S: ServiceStore> Consumer<S> {
    /// The failure of a message that cannot even be attempted.
    pub(super) fn precondition_failure(&self, message: &RoutedMessage<'_, S>) -> Option<HandlerError> {
        match &message.target {
            Target::Unreadable(why) | Target::Unstorable(_, why) => Some(HandlerError::new(Class::Final, why)),
            _ => HandlerError::after_crashes(message.attempt.begun).or_else(|| self.lacks_handler(message)),
        }
    }

    /// Decides between a retry and a dead letter, after a failed attempt.
    pub(super) fn decide(
        &self,
        message: &RoutedMessage<'_, S>,
        admitted: Option<Admitted>,
        error: &HandlerError,
    ) -> FailureAction {
        let (service, attempt) = (&self.service, &message.attempt);
        let policy = service.policy(message.kind());
        let attempts = attempt.number.saturating_sub(u32::from(error.defer.is_some()));
        // it does not age while nobody can handle it
        let age = if error.lacking { Duration::ZERO } else { attempt.age };
        let mut history = attempt.history.clone();
        if error.class != Class::Unhandled {
            history.push(FailureRecord::failed(self.now(), attempt.number, error.class, &error.why));
        }
        let (name, event, why) = (&service.name, message.message_ref(), &error.why);
        let (key, r#type) = (&message.lane.key, message.kind());
        let correlation_id = message.envelope().and_then(|envelope| envelope.correlation_id.as_deref());
        match policy.next(error.class, attempts, age, error.defer, fastrand::f64()) {
            Next::Again(wait) => {
                match message.place {
                    Some(_) if error.class == Class::Unhandled => {
                        tracing::debug!(service = %name, event, r#type, key, correlation_id, "{why}");
                    }
                    Some(_) => tracing::warn!(
                        service = %name, event, r#type, key, correlation_id,
                        "parked, retrying in {wait:.1?}: {why}"
                    ),
                    None => tracing::info!(
                        service = %name, event, r#type, key, correlation_id, attempts,
                        "retrying in {wait:.1?}: {why}"
                    ),
                }
                FailureAction::Retry(RetryState { class: error.class, error: why.clone(), attempts, history, wait })
            }
            Next::GiveUp => {
                // crashed runs count here, though not for the policy
                let attempts = attempts.max(attempt.begun.saturating_sub(1)).max(1);
                tracing::warn!(
                    service = %name, event, r#type, key, correlation_id, attempts,
                    "dead letter: {why}"
                );
                let dead = message.dead_letter(name, admitted, error, attempts, history);
                FailureAction::DeadLetter {
                    // a parked message has a key, even if this release cannot read it
                    hold: policy.then == OnDeadLetter::Hold && (dead.key.is_some() || message.is_parked()),
                    dead: Box::new(dead),
                }
            }
        }
    }

    /// The notice that tells a saga that its command is a dead letter, so that no answer will come.
    pub(super) fn saga_notice(
        &self,
        tx: &mut S::Tx,
        message: &RoutedMessage<'_, S>,
        dead: &DeadLetter,
    ) -> Option<Envelope> {
        let envelope = message.envelope()?;
        let reply_to = self.service.routes.get(&envelope.kind)?.reply_to.as_deref();
        let (notice, attributes) = crate::saga::given_up(envelope, reply_to, dead.class, &dead.reason)?;
        tx.sealer().cause = cause_of(envelope);
        // a command that is redriven and given up again needs a second notice
        tx.sealer().derive_ids_from(None);
        storable_notice(&self.service.store, crate::saga::seal(tx, notice, attributes).ok()?)
    }

    /// Recovers from a transaction that did not commit. If one message is to blame, returns what `record` makes of its
    /// failure. Otherwise returns `None`, and `isolation` says what to run next. Breaks when it is stopped while the store
    /// is unavailable.
    pub(super) async fn recover<'a, T>(
        &'a self,
        error: ExecutionError,
        isolation: &mut Isolation,
        record: impl Fn(HandlerError) -> BoxFuture<'a, Result<T, ExecutionError>>,
    ) -> ControlFlow<(), Option<T>> {
        let is_conflict = error.class() == Class::Conflict;
        self.had_conflict.fetch_or(is_conflict, Ordering::Relaxed);
        let unavailable = match error {
            _ if is_conflict && isolation.conflicted() => return ControlFlow::Continue(None),
            ExecutionError::Handler(error) => {
                tracing::debug!(service = %self.service.name, "transaction failed: {}", error.why);
                if isolation.failed() {
                    return ControlFlow::Continue(None);
                }
                return self.retry_store(|| record(error.clone())).await.map_continue(Some);
            }
            ExecutionError::Lost(error) if isolation.lost() => match record(error).await {
                Ok(recorded) => return ControlFlow::Continue(Some(recorded)),
                // this fails too, so the store is to blame
                Err(unavailable) => unavailable,
            },
            unavailable => unavailable,
        };
        let wait = isolation.stalled(&self.service.settings.backoff, fastrand::f64());
        self.stalled(&unavailable, wait).await.map_continue(|()| None)
    }

    /// Retries a store operation until it succeeds. Breaks on shutdown.
    pub(super) async fn retry_store<'a, T>(
        &'a self,
        mut work: impl FnMut() -> BoxFuture<'a, Result<T, ExecutionError>>,
    ) -> ControlFlow<(), T> {
        let mut stalls = 0;
        loop {
            match work().await {
                Ok(done) => return ControlFlow::Continue(done),
                Err(unavailable) => {
                    stalls += 1;
                    let wait = self.service.settings.backoff.wait(stalls, fastrand::f64());
                    self.stalled(&unavailable, wait).await?;
                }
            }
        }
    }

    /// Reports that the store is unavailable, and waits. Breaks on shutdown.
    async fn stalled(&self, unavailable: &ExecutionError, wait: Duration) -> ControlFlow<()> {
        tracing::debug!(service = %self.service.name, "pausing consumption for {wait:.1?}: {}", unavailable.why());
        self.heartbeat.failing(unavailable.why());
        self.doubt_offsets();
        match self.stop.run_until_cancelled(tokio::time::sleep(wait)).await {
            Some(()) => ControlFlow::Continue(()),
            None => ControlFlow::Break(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_a_message_has_broken_is_its_own_trouble_at_once() {
        let after = |class| {
            ExecutionError::after_handler(StoreError { doing: "appending an event".into(), class, source: "no".into() })
        };
        assert!(matches!(after(Class::Final), ExecutionError::Handler(_)));
        assert!(matches!(after(Class::Transient), ExecutionError::Lost(_)));
    }
}
