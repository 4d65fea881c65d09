//! A sidecar's application, as the consumer sees it. `sidecar` implements it.

#![cfg_attr(not(feature = "postgres"), allow(dead_code))]

use super::availability::Availability;
use crate::handler::erased::CallResult;
use malote_core::{
    Admission, BoxFuture, Envelope, Lane, Outcome, Store, StoreError,
    internal::{delivery::Load, failure_details::Exception},
    saga::Address,
};
use std::{sync::Arc, time::Duration};
use tokio_util::sync::CancellationToken;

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
