//! Sends several messages to a sidecar's application in one HTTP request, to save round trips. Each is a first attempt, not a retry.
//!
//! The request has a batch of events of one type, or of *runs*. A run is a saga's command together with the next steps that are also
//! functions of this application, such as `reserve` and then `price`. A `Plan` lists those *followers*.
//!
//! The application handles the messages in its own transactions, so the sidecar must find out which have committed. Each event and step
//! therefore gets a signed *token* with the request's random number. The application passes it to the SQL function `admit`, which writes
//! the number to the *inbox*, the table of handled messages. The sidecar's consumer later looks for it there.

use super::{MAX_TOKEN_BYTES, PostgresApplication, STORE_MARGIN, TOO_LONG};
use crate::handler::{
    application::{Follower, Plan, PushReport},
    endpoint::Request,
    erased::cause_of,
};
use malote_core::{Causation, Envelope, Failure, Lane, Outcome, internal::functions::own_key, saga::Address};
use malote_postgres::tokens::{Attempt, Follows};
use tokio::time::Instant;

impl PostgresApplication {
    /// Sends `events`. Each has a *lane*, the queue of its topic and key. If they are a saga's commands, each also has a plan.
    ///
    /// Returns the number that shows, in an event's inbox row, that all its work has committed. The outer error is a failed attempt. The
    /// inner one says why the application has not got the request.
    pub(super) async fn request_first_attempts(
        &self,
        events: &[&Envelope],
        lanes: &[&Lane],
        plans: &[Plan],
        report: &mut PushReport,
    ) -> Outcome<Result<i64, String>> {
        let Some(first) = events.first() else { return Ok(Err("the batch is empty".into())) };
        let request_number = fastrand::i64(1..);
        // limits the database work for the tokens, not the request
        let deadline = Instant::now() + STORE_MARGIN;
        let mut requests = Vec::with_capacity(events.len());
        for (index, (event, lane)) in events.iter().zip(lanes).enumerate() {
            // a single event continues the current span's trace, but that of a batch is shared, so there each continues its own
            let cause = if events.len() == 1 { cause_of(event) } else { Causation::of(event) };
            match self.first_attempt((event, lane), cause, plans.get(index), request_number, deadline).await {
                Ok(request) => requests.push(request),
                Err(why) => return Ok(Err(why)),
            }
        }
        // A single token travels in a header, which limits its length. Several are sent as a batch.
        let exchange = match <[_; 1]>::try_from(requests) {
            Ok([single]) if single.token.as_ref().is_some_and(|token| token.len() > MAX_TOKEN_BYTES) => {
                return Err(Failure::reject(TOO_LONG));
            }
            Ok([single]) => self.endpoint.send(single),
            Err(batch) => self.endpoint.send_batch(batch),
        };
        // If a later step of a run has failed, the first has still succeeded. The failure is kept until the saga sends the later step's own
        // command, and counts as that command's first attempt.
        let mut early_end = None;
        let exchange = Box::pin(async {
            let (of_first_step, of_later_step) = self.runs.failures.separate(plans, exchange.await);
            early_end = of_later_step;
            of_first_step
        });
        let has_runs = plans.iter().any(|plan| !plan.followers.is_empty());
        let number_when_complete = if has_runs { replied(request_number) } else { request_number };
        let outcome = self.outcome(&first.kind, exchange, number_when_complete, self.timeout_of(first), report);
        // If the runs outlast their time limit, `during` sends their replies, so that each saga sees which step is slow.
        let sent = if has_runs { self.runs.during(events, plans, outcome).await? } else { outcome.await? };
        report.early_end = early_end;
        Ok(sent.map(|()| number_when_complete))
    }

    /// Builds the part of the request for one event, or for one command with the later steps of its run.
    async fn first_attempt<'a>(
        &self,
        (event, lane): (&'a Envelope, &Lane),
        cause: Causation,
        plan: Option<&'a Plan>,
        request_number: i64,
        deadline: Instant,
    ) -> Result<Request<'a>, String> {
        let consumer = &*self.service;
        let timeout = self.timeout_of(event);
        // only a command has a plan; its *address* names its saga and its operation, which is the step that it executes
        let address = if plan.is_some() { Address::of(event).ok().flatten() } else { None };
        let followers = plan.map_or(&[][..], |plan| &plan.followers);
        let mut earlier = Vec::from_iter(address.iter().map(|address| address.operation.clone()));
        // The content of a token. Step 0 is the event itself, so `followers[step]` is the step after `step`.
        let attempt_at = |step: usize| Attempt {
            consumer,
            request: request_number,
            event,
            lane,
            parked: None,
            cause: cause.clone(),
            is_command: plan.is_some(),
            address: address.as_ref(),
            withheld: None,
            timeout,
            // Each step but the last stores its reply without sending it. The last one's reply makes the saga apply them all.
            holds: followers.get(step).map(|next| (next.after.as_str(), self.runs.time_limit())),
            follows: None,
        };
        let request_of = |event: &'a Envelope, address: Option<&Address>, token| Request {
            event,
            idempotency_key: address
                .map_or_else(|| self.idempotency_key(event), |address| own_key(&address.operation, event).0),
            token,
            trace: cause.trace.clone(),
            timeout,
            followers: Vec::new(),
        };
        let token = self.token_by(deadline, attempt_at(0), None).await?;
        // the plan has the command in the form that its function takes
        let first_event = plan.map_or(event, |plan| &plan.first);
        let mut first = request_of(first_event, address.as_ref(), token);
        for (index, Follower { command, address, lane, .. }) in followers.iter().enumerate() {
            // `admit` lets a later step run only after the `earlier` ones, and only while the saga still has the planned revision.
            let follows = plan.map(|plan| Follows { first: event, earlier: &earlier, revision: plan.revision });
            // The steps of a run share one inbox row. The last step changes its number, to show that the reply has been sent.
            let is_last = index + 1 == followers.len();
            let request_number = if is_last { replied(request_number) } else { request_number };
            let attempt = Attempt {
                request: request_number,
                event: command,
                lane,
                address: Some(address),
                follows,
                ..attempt_at(index + 1)
            };
            let token = self.token_by(deadline, attempt, None).await?;
            first.followers.push(request_of(command, Some(address), token));
            earlier.push(address.operation.clone());
        }
        Ok(first)
    }
}

/// The number in the inbox row of a run that has sent its reply. It differs from that of a run which has ended early.
fn replied(request_number: i64) -> i64 {
    -request_number
}
