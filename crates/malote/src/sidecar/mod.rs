//! A service whose handlers are in another process: the consumer *pushes* each event to the application, which admits it
//! to the inbox in its own transaction. No part of the public API; `malote sidecar` supplies the HTTP client.
//!
//! ```text
//!   known, or behind? ──neither──▶ request ──▶ BEGIN · is the inbox row there? ─ yes ─▶ handled, whatever the response
//!                                     │                                        └ no ──▶ parked, or a dead letter
//!                  application: BEGIN · admit · its work · publish, reply · COMMIT
//! ```
//!
//! A push is a target of the delivery engine (`consumer/targets/push.rs`). `postgres.rs` makes the request, and `availability.rs` stops
//! the consumer while the application is down. docs/design/sidecar.md has the reasons. `coordinator.rs` runs its sagas, `functions.rs` completes their requests,
//! `versions.rs` withholds those of another version, and `runs.rs` joins consecutive ones.

#![cfg_attr(not(feature = "postgres"), allow(dead_code))]

mod declared;
#[cfg(feature = "postgres")]
mod functions;
#[cfg(feature = "postgres")]
mod mount;
#[cfg(feature = "postgres")]
mod postgres;
#[cfg(feature = "postgres")]
mod run_failures;
#[cfg(feature = "postgres")]
mod runs;
#[cfg(feature = "postgres")]
mod versions;

pub(crate) use crate::handler::availability::Availability;
pub use declared::{must_lead_to, report_drift};
#[cfg(feature = "postgres")]
pub use mount::{
    Declaration, RunSettings, Subscriptions, TypeSettings, declare, mount, mount_publisher, set_batch, set_position,
    set_transactional,
};

use crate::handler::erased::CallResult;
use malote_core::{
    Admission, BoxFuture, Envelope, Failure, Lane, Outcome, Store, StoreError, TraceContext,
    internal::{delivery::Load, failure_details::Exception},
    saga::Address,
};
use std::{sync::Arc, time::Duration};
use tokio_util::sync::CancellationToken;

/// Ends the error of a request that has exceeded the timeout of all types.
pub const TIMEOUT_ADVICE: &str = "the limit is `sidecar.timeout` (--timeout)";

/// The connection to an application.
pub trait Endpoint: Send + Sync + 'static {
    /// Sends one request, within its timeout.
    fn send<'a>(&'a self, request: Request<'a>) -> BoxFuture<'a, Exchange>;
    /// Sends events of one type in one request, within the timeout that they share.
    fn send_batch<'a>(&'a self, _requests: Vec<Request<'a>>) -> BoxFuture<'a, Exchange> {
        Box::pin(async { Response::Failure(Failure::retry("the endpoint takes no batches")).into() })
    }
    /// Returns why the application is down, if it is.
    fn probe(&self) -> BoxFuture<'_, Result<(), FailedProbe>>;
    /// Whether a connection fails. Unlike a probe, this leaves no line in the application's access log.
    fn refuses_connections(&self) -> BoxFuture<'_, bool>;
    /// Whether requests occupy workers of unknown number, which the application's users need too.
    fn shares_workers(&self) -> bool {
        false
    }
    /// Whether the application has said that it handles the [`followers`](Request::followers) of a request.
    fn takes_runs(&self) -> bool {
        false
    }
}

/// Why a probe has failed.
pub struct FailedProbe {
    /// The cause.
    pub why: String,
    /// Whether it has only timed out, as it does behind the requests of a busy application.
    pub is_timeout: bool,
}

/// One attempt at an event.
pub struct Request<'a> {
    /// The event.
    pub event: &'a Envelope,
    /// The same for every attempt.
    pub idempotency_key: String,
    /// The argument of `admit`; `None` in the at-least-once mode.
    pub token: Option<String>,
    /// The trace that the application continues.
    pub trace: Option<TraceContext>,
    /// The time limit.
    pub timeout: Duration,
    /// The later steps of a command's run. The application handles each in a transaction of its own.
    pub followers: Vec<Self>,
}

/// A finished request.
pub struct Exchange {
    /// How it has ended.
    pub response: Response,
    /// Whether it has waited for one of the application's workers.
    pub is_queued: bool,
    /// The details of a failure, if they were asked for.
    pub exception: Option<Exception>,
    /// The index among a run's later steps of the one that the response is about. Those before it have committed.
    pub follower: Option<usize>,
    /// Whether the application has lost its database connection, so that its failure says nothing about the commit.
    pub is_commit_unknown: bool,
}

impl From<Response> for Exchange {
    fn from(response: Response) -> Self {
        Self { response, is_queued: false, exception: None, follower: None, is_commit_unknown: false }
    }
}

/// How a request has ended.
pub enum Response {
    /// The application reports success.
    Success,
    /// The application has failed, rejected or deferred the event.
    Failure(Failure),
    /// It has failed with a status that suggests a wrong URL, or a missing login or header.
    Refused(String),
    /// It is overloaded, and asks for this delay.
    Overloaded(Duration, String),
    /// It has not responded in time.
    TimedOut(String),
    /// It may have got the request, and may be down now.
    Lost(String),
    /// It was the sidecar's child, and has exited during the request.
    Crashed(String),
    /// It has not got the request.
    Unreachable(String),
}

/// What is pushed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum PushKind {
    Event,
    /// A command whose operation a transaction must check before the request.
    Command,
    /// A forward command whose operation was just found to be unknown.
    NewCommand,
}

/// An attempt at an event.
#[derive(Clone, Copy)]
pub(crate) struct Push<'a> {
    pub(crate) event: &'a Envelope,
    pub(crate) kind: PushKind,
    pub(crate) lane: &'a Lane,
    /// Its inbox row, on a retry.
    pub(crate) parked: Option<Admission>,
    /// Whether its handler has no effect outside its transaction.
    pub(crate) is_transactional: bool,
    /// Whether an earlier attempt may still run.
    pub(crate) may_overlap: bool,
    /// Whether there may have been an earlier attempt.
    pub(crate) was_attempted: bool,
    /// Set if it begins a run.
    pub(crate) run: Option<&'a Plan>,
}

/// How to send the command of a function step that its saga awaits.
pub(crate) struct Plan {
    /// The command, as its function gets it.
    pub(crate) first: Envelope,
    /// The later steps of its run, if it has one.
    pub(crate) followers: Vec<Follower>,
    /// The revision of its saga.
    pub(crate) revision: u64,
}

/// A step of a run after the first.
pub(crate) struct Follower {
    pub(crate) command: Envelope,
    pub(crate) address: Address,
    pub(crate) lane: Lane,
    /// The type of the reply that it follows.
    pub(crate) after: String,
}

/// Returns a command's lane, unless the consumer would not send it at once.
pub(crate) type MayFollow<'a> = &'a (dyn Fn(&Envelope) -> Option<Lane> + Sync);

/// What a push has learned besides its outcome.
#[derive(Default)]
pub(crate) struct PushReport {
    /// The number of the request, if the application has answered it with a failure.
    pub(crate) failed_request: Option<i64>,
    /// Whether that request may have committed all its work, so that a commit is no incident.
    pub(crate) is_commit_unknown: bool,
    /// Whether the response suggests a misconfigured endpoint.
    pub(crate) is_refusal: bool,
    /// Whether the application is overloaded, and has asked for a delay.
    pub(crate) is_throttled: bool,
    /// Whether the application may have got the request, and has not responded.
    pub(crate) is_unanswered: bool,
    /// Whether the application has exited during the request.
    pub(crate) has_crashed: bool,
    /// Set instead of a request if the event calls a function of this higher saga version, with the time until it is judged again.
    pub(crate) lacking: Option<(u32, Duration)>,
    pub(crate) load: Option<Load>,
    pub(crate) exception: Option<Arc<Exception>>,
    pub(crate) early_end: Option<EarlyEnd>,
}

/// The first of a run's later steps that has not committed.
pub(crate) struct EarlyEnd {
    /// Its index among them.
    pub(crate) follower: usize,
    /// `None` if it was not admitted.
    pub(crate) failure: Option<String>,
}

/// An application, as the consumer sees it.
pub(crate) trait Application<S: Store>: Send + Sync {
    /// Pushes an event. The inner error says why no attempt could be made.
    fn push<'a>(
        &'a self,
        push: Push<'a>,
        report: &'a mut PushReport,
    ) -> BoxFuture<'a, Outcome<Result<CallResult<S>, String>>>;

    /// Pushes the first attempts at events of one type, each in its lane, and returns the number of the request.
    /// Commands have a plan each, with followers of the same types.
    fn push_batch<'a>(
        &'a self,
        events: &'a [&'a Envelope],
        lanes: &'a [&'a Lane],
        plans: &'a [Plan],
        report: &'a mut PushReport,
    ) -> BoxFuture<'a, Outcome<Result<i64, String>>>;

    /// Plans the first attempts at transactional commands of one type. Each that needs the checks of a single command has no plan,
    /// and nor has a lone one that cannot begin a run.
    fn plan<'a>(
        &'a self,
        commands: &'a [&'a Envelope],
        may_follow: MayFollow<'a>,
    ) -> BoxFuture<'a, Result<Vec<Option<Plan>>, StoreError>>;

    /// The end of the request in which a run of this command's saga is running, if this process has one.
    fn running_run(&self, command: &Envelope) -> Option<CancellationToken>;

    /// Seals the replies for those of these committed commands whose runs have ended without one.
    fn unsent_replies<'a>(
        &'a self,
        tx: &'a mut S::Tx,
        commands: &'a [&'a Envelope],
    ) -> BoxFuture<'a, Outcome<Vec<Envelope>>>;

    /// Whether each of these requests has committed all inbox rows of its event. It waits for no open transaction.
    fn have_committed<'a>(&'a self, requests: &'a [(&'a Envelope, i64)]) -> BoxFuture<'a, Result<bool, StoreError>>;

    /// Revokes the tokens of a parked event, and returns whether the application has committed it.
    fn revoke<'a>(&'a self, tx: &'a mut S::Tx, row: Admission) -> BoxFuture<'a, Result<bool, StoreError>>;

    /// Records an incident if this request, which got a failure response, has written the event's inbox row.
    fn report_if_committed<'a>(
        &'a self,
        tx: &'a mut S::Tx,
        event: &'a Envelope,
        request: i64,
    ) -> BoxFuture<'a, Result<(), StoreError>>;

    /// Whether it calls `admit`, so that a repeated request has no effect.
    fn admits(&self) -> bool;

    /// It has committed an event, so it may have published.
    fn wake_relay(&self);

    fn availability(&self) -> &Availability;
}
