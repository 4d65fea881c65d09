//! Sends one event or command to the application, after the checks that may make the request needless.
//!
//! Suppose that a saga resends "reserve stock", which the application has already executed. The stored reply is then published again,
//! without a request. A command that calls a *function*, a step of the application's own saga, is not sent either if the saga no longer
//! needs it, or if today's function does not fit the saga's version. If the database is too slow for these checks, no attempt is counted.
//!
//! A *push* is one attempt to deliver a message. Its request has a signed *token*, with which the application writes the message's *inbox
//! row* in its own transaction. That row, and not the response, shows that the message has taken effect. With `at_least_once` there is no
//! token, and a successful response suffices. A command's *address* names its saga and its *operation*, one attempt at a step.

use super::{MAX_TOKEN_BYTES, PostgresApplication, STORE_MARGIN, STORE_TIMED_OUT, TOO_LONG};
use crate::sidecar::functions::FunctionCall;
use crate::{
    handler::{
        application::{Push, PushKind, PushReport},
        endpoint::Request,
        erased::{CallResult, cause_of, rejected},
    },
    saga::{answer_external, begin_external, not_called},
};
use malote_core::{
    Envelope, Failure, Outcome, chain,
    internal::{coordinator::seal, functions::own_key},
    saga::Address,
};
use malote_postgres::{Postgres, Tx, tokens::Attempt};
use std::slice;
use tokio::time::{Instant, timeout_at};

/// The result of a push, or the reason why no attempt could be made. An attempt that has failed is instead the error of the `Outcome`
/// around it. The result is `Accepted` by the application, or `Settled` by the sidecar without a request.
type Pushed = Result<CallResult<Postgres>, String>;

/// The result of the checks.
enum Checked {
    Send(Outgoing),
    /// No request is made.
    Ended(Pushed),
}

/// How a request differs from its message.
struct Outgoing {
    /// What is sent instead of the message, if the function's input had to be completed or adapted to its version.
    replacement: Option<Box<Envelope>>,
    /// The type of a refusal that the application must not send yet, because an earlier call of the step could still succeed.
    withheld: Option<String>,
}

impl PostgresApplication {
    /// Checks a message, and sends it unless the checks have settled it.
    pub(super) async fn request(&self, push: Push<'_>, report: &mut PushReport) -> Outcome<Pushed> {
        // The command begins a *run*: the saga's next steps go in the same request. Planning it has included the checks.
        if let Some(plan) = push.run {
            let pushed =
                self.request_first_attempts(&[push.event], &[push.lane], slice::from_ref(plan), report).await?;
            return Ok(pushed.map(|request| CallResult::Accepted { needs_row: true, request }));
        }
        let address = match push.kind {
            PushKind::Event => None,
            PushKind::Command | PushKind::NewCommand => Address::of(push.event).map_err(rejected)?,
        };
        let deadline = Instant::now() + self.timeout_of(push.event) + STORE_MARGIN;
        match self.check(push, address.as_ref(), deadline, report).await? {
            Checked::Send(outgoing) => self.send(push, address.as_ref(), outgoing, deadline, report).await,
            Checked::Ended(pushed) => Ok(pushed),
        }
    }

    /// Decides whether the message needs a request. If not, it returns the result of the push.
    async fn check(
        &self,
        push: Push<'_>,
        address: Option<&Address>,
        deadline: Instant,
        report: &mut PushReport,
    ) -> Outcome<Checked> {
        let event = push.event;
        // A `NewCommand` skips this, because the consumer has just found that it was not executed before.
        if push.kind == PushKind::Command
            && let Some(settled) = self.settle_if_stored(event, address, deadline).await?
        {
            return Ok(Checked::Ended(settled));
        }
        // only the service's own messages call functions
        if event.source != *self.service {
            return Ok(Checked::Send(Outgoing { replacement: None, withheld: None }));
        }
        let call = match timeout_at(deadline, Box::pin(self.functions.prepare(push, address))).await {
            Ok(Ok(call)) => call,
            Ok(Err(error)) => return Ok(Checked::Ended(Err(chain(&error)))),
            Err(_) => return Ok(Checked::Ended(Err(STORE_TIMED_OUT.into()))),
        };
        match call {
            FunctionCall::Request { event, withheld } => Ok(Checked::Send(Outgoing { replacement: event, withheld })),
            // The saga no longer needs this step, so the sidecar refuses it without a request.
            FunctionCall::CalledOff(address, refusal) => {
                let answered = Box::pin(answer_external(&self.outbox, &self.service, (event, &address), refusal));
                Ok(Checked::Ended(match timeout_at(deadline, answered).await {
                    Ok(answered) => Ok(CallResult::Settled(answered?)),
                    Err(_) => Err(STORE_TIMED_OUT.into()),
                }))
            }
            // The application's function does not fit the saga's version, and must not run.
            FunctionCall::Unsafe(why) => {
                // The consumer's check took no lock, so another request may have executed the command since. Its reply then stands.
                if push.kind == PushKind::NewCommand
                    && let Some(settled) = Box::pin(self.settle_if_stored(event, address, deadline)).await?
                {
                    return Ok(Checked::Ended(settled));
                }
                Ok(Checked::Ended(Ok(notify_saga(event, why)?)))
            }
            // Another release has the functions of the saga's version, so the message waits for that one.
            FunctionCall::Lacking(version, wait) => {
                report.lacking = Some((version, wait));
                Err(Failure::retry("this release lacks the function"))
            }
        }
    }

    async fn send(
        &self,
        push: Push<'_>,
        address: Option<&Address>,
        outgoing: Outgoing,
        deadline: Instant,
        report: &mut PushReport,
    ) -> Outcome<Pushed> {
        let Push { event, lane, parked, .. } = push;
        let timeout = self.timeout_of(event);
        let cause = cause_of(event);
        let trace = cause.trace.clone();
        // The application writes this number to the inbox row, which shows whether this very request has committed.
        let request = fastrand::i64(..);
        let attempt = Attempt {
            consumer: &self.service,
            request,
            event,
            lane,
            parked: None,
            cause,
            is_command: push.kind != PushKind::Event,
            address,
            withheld: outgoing.withheld.as_deref(),
            timeout,
            holds: None,
            follows: None,
        };
        let token = match self.token_by(deadline, attempt, parked).await {
            Ok(Some(token)) if token.len() > MAX_TOKEN_BYTES => return Err(Failure::reject(TOO_LONG)),
            Ok(token) => token,
            Err(why) => return Ok(Err(why)),
        };
        // the application would not get its whole timeout
        if Instant::now() + timeout > deadline {
            return Ok(Err(STORE_TIMED_OUT.into()));
        }
        // All sendings of a saga's command have one key. `own_key` also includes the saga's *seed*, if it has one, which tells apart sagas
        // with the same ID. That is only for the service's own sagas: another service may run a release that ignores the seed, and its keys
        // would change when it is upgraded.
        let idempotency_key = match address {
            Some(address) if event.source == *self.service => own_key(&address.operation, event).0,
            Some(address) => address.operation.idempotency_key().0,
            None => self.idempotency_key(event),
        };
        let event = outgoing.replacement.as_deref().unwrap_or(event);
        // The step may have failed already, as a later step of a run. That failure stands in for its first attempt. A retry (`parked`)
        // makes a real request.
        let earlier_failure = address.and_then(|address| self.runs.failures.take(&address.operation));
        let response = match earlier_failure {
            Some(failure) if parked.is_none() => Box::pin(std::future::ready(failure)),
            _ => self.endpoint.send(Request { event, idempotency_key, token, trace, timeout, followers: Vec::new() }),
        };
        let sent = self.outcome(&event.kind, response, request, timeout, report).await?;
        Ok(sent.map(|()| CallResult::Accepted { needs_row: !self.at_least_once, request }))
    }

    /// Looks up, under a lock, whether the command was handled before or its compensation came first. Returns the result of the push, or
    /// `None` if the command is still to be executed.
    async fn settle_if_stored(
        &self,
        command: &Envelope,
        address: Option<&Address>,
        deadline: Instant,
    ) -> Outcome<Option<Pushed>> {
        let Some(address) = address else { return Ok(None) };
        match timeout_at(deadline, begin_external(&self.outbox, &self.service, command, address)).await {
            Ok(begun) => Ok(begun?.map(|instead| Ok(CallResult::Settled(instead)))),
            Err(_) => Ok(Some(Err(STORE_TIMED_OUT.into()))),
        }
    }
}

/// Tells a saga that its function is not called. If the function is one that handles a saga's end event, there is no saga left to tell, so
/// the event becomes a dead letter.
fn notify_saga(event: &Envelope, why: String) -> Outcome<CallResult<Postgres>> {
    let (notice, attributes) = not_called(event, why.clone()).ok_or_else(|| Failure::reject(why))?;
    Ok(CallResult::Settled(Box::new(move |tx: &mut Tx| {
        Box::pin(std::future::ready(seal(tx.sealer(), notice, attributes).map(|notice| vec![notice])))
    })))
}
