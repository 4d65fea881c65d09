//! The consumer's part in runs: it says which steps may follow a command, and publishes the reply of a run that has sent none.

use super::{Consumer, ExecutionError, HandlerError, RoutedMessage, transaction::Member};
use crate::{
    consumer::{message::Suspicion, routes::Route},
    handler::application::{Follower, Plan, PushReport},
};
use malote_core::{
    Envelope, Lane, ServiceStore,
    internal::{
        delivery::{Inbox, Origin},
        functions::attribute,
        restore::FIRST,
    },
};
use std::sync::atomic::Ordering::Relaxed;

impl<S: ServiceStore> Consumer<S> {
    fn is_transactional(&self, message: &RoutedMessage<'_, S>) -> bool {
        message.route.is_some_and(|route| self.service.transactional.contains(&route.kind))
    }

    /// Plans commands of one type, for a batch or else for a run. Only a first attempt whose check has found nothing has a plan.
    pub(in crate::consumer) async fn plan_commands(
        &self,
        messages: &[RoutedMessage<'_, S>],
    ) -> Result<Vec<Option<Plan>>, ExecutionError> {
        let is_plain = |message: &RoutedMessage<'_, S>| {
            (self.origin, message.suspicion) == (Origin::Transport, Suspicion::None)
                && message.is_prechecked.load(Relaxed)
                && self.is_transactional(message)
        };
        let commands = Vec::from_iter(messages.iter().filter(|it| is_plain(it)).filter_map(RoutedMessage::envelope));
        let may_follow = |command: &Envelope| {
            let gate = &self.engine.route(Some(&command.topic), &command.kind)?.gate;
            let is_free = !(gate.is_limited() || gate.is_paused() || gate.is_open());
            is_free.then(|| Lane { topic: command.topic.clone(), key: self.service.lane_key(command) })
        };
        let mut plans = match self.service.application.as_ref().filter(|_| !commands.is_empty()) {
            // waiting for a connection is no stall
            Some(application) => self.heartbeat.idle(application.plan(&commands, &may_follow)).await?.into_iter(),
            None => Vec::new().into_iter(),
        };
        Ok(messages.iter().map(|message| if is_plain(message) { plans.next().flatten() } else { None }).collect())
    }

    /// After a successful response: the circuit breakers of the later steps get their failures with their commands, and their
    /// successes here. Returns the routes of the steps that have committed.
    pub(in crate::consumer) fn credit_followers(&self, plan: &Plan, report: &PushReport) -> Vec<&Route<S>> {
        let committed = plan.followers.iter().take(report.early_end.as_ref().map_or(usize::MAX, |end| end.follower));
        let routes = Vec::from_iter(committed.filter_map(|step| self.route_of(step)));
        routes.iter().for_each(|route| route.gate.succeeded());
        routes
    }

    pub(super) fn route_of(&self, Follower { command, .. }: &Follower) -> Option<&Route<S>> {
        self.engine.route(Some(&command.topic), &command.kind)
    }

    /// Whether the turn that has ended a run may have sent this command. The input of that turn may have settled its step at once.
    pub(super) fn may_follow_run(&self, message: &RoutedMessage<'_, S>, command: &Envelope) -> bool {
        self.is_transactional(message)
            && message.is_prechecked.load(Relaxed)
            && command.source == *self.service.name
            && attribute(command, FIRST).is_none()
    }

    /// A slow run has replied before its end, so its saga has sent the step that still runs. A request for that would be deferred.
    pub(super) async fn await_own_run(&self, message: &RoutedMessage<'_, S>, command: &Envelope) {
        if let Some(end) = self.service.application.as_ref().and_then(|it| it.running_run(command)) {
            let ended = self.heartbeat.idle(self.unless_leaving(message, end.cancelled()));
            self.stop.run_until_cancelled(ended).await;
        }
    }

    /// The replies for runs whose first steps have committed. A duplicate's run may have been that of a process which has crashed.
    pub(super) async fn unsent_replies(
        &self,
        tx: &mut S::Tx,
        members: &[Member<'_, '_, S>],
    ) -> Result<Vec<Envelope>, ExecutionError> {
        let Some(application) = &self.service.application else { return Ok(Vec::new()) };
        let committed = members.iter().filter(|it| it.inbox != Inbox::New && self.is_transactional(it.message));
        let commands = Vec::from_iter(committed.filter_map(|member| member.message.envelope()));
        let replies = application.unsent_replies(tx, &commands).await;
        replies.map_err(|failure| ExecutionError::Handler(HandlerError::from_failure(&self.service.store, failure)))
    }
}
