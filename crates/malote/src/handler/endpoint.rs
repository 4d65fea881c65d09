//! The connection to a sidecar's application. `malote sidecar` supplies the HTTP client.

use malote_core::{BoxFuture, Envelope, Failure, TraceContext, internal::failure_details::Exception};
use std::time::Duration;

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
