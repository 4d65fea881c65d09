//! Pushes events to an application that shares the service's PostgreSQL database.

use super::{
    Subscriptions,
    functions::{FunctionCall, Functions},
    runs::Runs,
};
use crate::{
    context::ServiceContext,
    handler::{
        application::{Application, Follower, MayFollow, Plan, Push, PushKind, PushReport},
        availability::Availability,
        endpoint::{Endpoint, Exchange, Request, Response, TIMEOUT_ADVICE},
        erased::{CallResult, cause_of, rejected},
    },
    outbox::Outbox,
    saga::{answer_external, begin_external, not_called},
};
use malote_core::{
    Admission, BoxFuture, Causation, Envelope, Failure, Lane, Outcome, StoreError, chain,
    internal::{Incident, IncidentKind, coordinator::seal, delivery::Load, functions::own_key},
    saga::Address,
};
use malote_postgres::{
    Postgres, Tx,
    tokens::{self, Attempt, Follows, TokenKey},
};
use std::{
    collections::HashMap,
    error::Error,
    slice,
    sync::{Arc, OnceLock},
    time::Duration,
};
use tokio::{
    sync::Mutex,
    time::{Instant, timeout_at},
};
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// Many servers refuse a request whose headers exceed 8 KiB.
const MAX_TOKEN_BYTES: usize = 6000;
/// The time for the database beyond the request's timeout. It ends before the attempt's deadline, which counts as a failure.
const STORE_MARGIN: Duration = Duration::from_secs(4);
const STORE_TIMED_OUT: &str = "the database did not respond in time";
const TOO_LONG: &str = "its correlation ID, trace state or command key is too long for a request header";

pub(super) struct PostgresApplication {
    service: Arc<str>,
    original_name: Arc<OnceLock<String>>,
    outbox: Outbox<Postgres>,
    endpoint: Arc<dyn Endpoint>,
    availability: Availability,
    at_least_once: bool,
    timeout: Duration,
    /// Those of single types, each with the advice on changing it.
    timeouts: HashMap<String, (Duration, String)>,
    functions: Functions,
    runs: Runs,
    key: Mutex<Option<TokenKey>>,
}

impl PostgresApplication {
    pub(super) fn new(
        service: &ServiceContext<Postgres>,
        endpoint: Arc<dyn Endpoint>,
        subscriptions: &Subscriptions,
    ) -> Self {
        let Subscriptions { at_least_once, timeout, ref by_type, .. } = *subscriptions;
        Self {
            service: service.name.clone(),
            original_name: service.original_name.clone(),
            outbox: service.outbox(),
            availability: Availability::new(endpoint.clone(), timeout),
            endpoint,
            at_least_once,
            timeout,
            timeouts: by_type
                .iter()
                .map(|(kind, own)| (kind.clone(), (own.timeout, own.timeout_advice.clone())))
                .collect(),
            functions: Functions::new(service, subscriptions.deployed.clone()),
            runs: Runs::new(service, &subscriptions.deployed, subscriptions.runs.clone()),
            key: Mutex::default(),
        }
    }

    async fn token(
        &self,
        mut attempt: Attempt<'_>,
        parked: Option<Admission>,
    ) -> Result<String, Box<dyn Error + Send + Sync>> {
        let store = self.outbox.store();
        if let Some(row) = parked {
            attempt.parked = tokens::renew(store, &self.service, row).await?.map(|at| (row, at));
        }
        Ok(match &mut *self.key.lock().await {
            Some(key) => key.token(&attempt)?,
            none => none.insert(tokens::key(store).await?).token(&attempt)?,
        })
    }

    /// `None` in the at-least-once mode.
    async fn token_by(
        &self,
        deadline: Instant,
        attempt: Attempt<'_>,
        parked: Option<Admission>,
    ) -> Result<Option<String>, String> {
        if self.at_least_once {
            return Ok(None);
        }
        let token = timeout_at(deadline, self.token(attempt, parked)).await.map_err(|_| STORE_TIMED_OUT)?;
        token.map(Some).map_err(|error| chain(&*error))
    }

    async fn request(&self, push: Push<'_>, report: &mut PushReport) -> Outcome<Result<CallResult<Postgres>, String>> {
        let Push { event, kind, lane, parked, .. } = push;
        if let Some(plan) = push.run {
            let pushed = self.request_first_attempts(&[event], &[lane], slice::from_ref(plan), report).await?;
            return Ok(pushed.map(|request| CallResult::Accepted { needs_row: true, request }));
        }
        let is_command = kind != PushKind::Event;
        let address = if is_command { Address::of(event).map_err(rejected)? } else { None };
        let (address, consumer, cause) = (address.as_ref(), &*self.service, cause_of(event));
        let timeout = self.timeout_of(event);
        let deadline = Instant::now() + timeout + STORE_MARGIN;
        if kind == PushKind::Command
            && let Some(settled) = self.settle_if_stored(event, address, deadline).await?
        {
            return Ok(settled);
        }
        let call = match event.source == consumer {
            true => timeout_at(deadline, Box::pin(self.functions.prepare(push, address))).await,
            false => Ok(Ok(FunctionCall::UNCHANGED)),
        };
        let (completed, withheld) = match call {
            Ok(Ok(FunctionCall::Request { event, withheld })) => (event, withheld),
            Ok(Ok(FunctionCall::CalledOff(address, refusal))) => {
                let answered = Box::pin(answer_external(&self.outbox, &self.service, (event, &address), refusal));
                let Ok(answered) = timeout_at(deadline, answered).await else { return Ok(Err(STORE_TIMED_OUT.into())) };
                return Ok(Ok(CallResult::Settled(answered?)));
            }
            Ok(Ok(FunctionCall::Unsafe(why))) => {
                // a run may have executed it since the check, which has taken no lock
                let unlocked = address.filter(|_| kind == PushKind::NewCommand);
                let settled = Box::pin(self.settle_if_stored(event, unlocked, deadline)).await?;
                return settled.map_or_else(|| notify_saga(event, why).map(Ok), Ok);
            }
            Ok(Ok(FunctionCall::Lacking(version, wait))) => {
                report.lacking = Some((version, wait));
                return Err(Failure::retry("this release lacks the function"));
            }
            Ok(Err(error)) => return Ok(Err(chain(&error))),
            Err(_) => return Ok(Err(STORE_TIMED_OUT.into())),
        };
        let (trace, request, withheld) = (cause.trace.clone(), fastrand::i64(..), withheld.as_deref());
        let attempt = Attempt {
            consumer,
            request,
            event,
            lane,
            parked: None,
            cause,
            is_command,
            address,
            withheld,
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
        let idempotency_key = match address {
            Some(address) if event.source == consumer => own_key(&address.operation, event).0,
            Some(address) => address.operation.idempotency_key().0,
            None => self.idempotency_key(event),
        };
        let event = completed.as_deref().unwrap_or(event);
        let failure_in_run = address.and_then(|address| self.runs.failures.take(&address.operation));
        let response = match failure_in_run.filter(|_| parked.is_none()) {
            Some(failure) => Box::pin(std::future::ready(failure)),
            None => {
                self.endpoint.send(Request { event, idempotency_key, token, trace, timeout, followers: Vec::new() })
            }
        };
        let sent = self.outcome(&event.kind, response, request, timeout, report).await?;
        Ok(sent.map(|()| CallResult::Accepted { needs_row: !self.at_least_once, request }))
    }

    /// Begins a command's operation under its lock. Returns the result of the push, unless the command is still to be executed.
    async fn settle_if_stored(
        &self,
        command: &Envelope,
        address: Option<&Address>,
        deadline: Instant,
    ) -> Outcome<Option<Result<CallResult<Postgres>, String>>> {
        let Some(address) = address else { return Ok(None) };
        match timeout_at(deadline, begin_external(&self.outbox, &self.service, command, address)).await {
            Ok(begun) => Ok(begun?.err().map(|instead| Ok(CallResult::Settled(instead)))),
            Err(_) => Ok(Some(Err(STORE_TIMED_OUT.into()))),
        }
    }

    /// Sends events in a batch, or planned commands. Returns the number that their inbox rows have if nothing is left to do.
    async fn request_first_attempts(
        &self,
        events: &[&Envelope],
        lanes: &[&Lane],
        plans: &[Plan],
        report: &mut PushReport,
    ) -> Outcome<Result<i64, String>> {
        let Some(first) = events.first() else { return Ok(Err("the batch is empty".into())) };
        let (request, deadline) = (fastrand::i64(1..), Instant::now() + STORE_MARGIN);
        let mut requests = Vec::with_capacity(events.len());
        for (index, (event, lane)) in events.iter().zip(lanes).enumerate() {
            // each event continues its own trace, not the batch's
            let cause = if events.len() == 1 { cause_of(event) } else { Causation::of(event) };
            match self.first_attempt((event, lane), cause, plans.get(index), request, deadline).await {
                Ok(request) => requests.push(request),
                Err(why) => return Ok(Err(why)),
            }
        }
        let exchange = match <[_; 1]>::try_from(requests) {
            Ok([single]) if single.token.as_ref().is_some_and(|token| token.len() > MAX_TOKEN_BYTES) => {
                return Err(Failure::reject(TOO_LONG));
            }
            Ok([single]) => self.endpoint.send(single),
            Err(batch) => self.endpoint.send_batch(batch),
        };
        let mut early_end = None;
        let exchange = Box::pin(async {
            let first;
            (first, early_end) = self.runs.failures.separate(plans, exchange.await);
            first
        });
        let has_runs = plans.iter().any(|plan| !plan.followers.is_empty());
        let complete = if has_runs { replied(request) } else { request };
        let outcome = self.outcome(&first.kind, exchange, complete, self.timeout_of(first), report);
        let sent = if has_runs { self.runs.during(events, plans, outcome).await? } else { outcome.await? };
        report.early_end = early_end;
        Ok(sent.map(|()| complete))
    }

    /// The request of an event, or of a planned command with the later steps of its run.
    async fn first_attempt<'a>(
        &self,
        (event, lane): (&'a Envelope, &Lane),
        cause: Causation,
        plan: Option<&'a Plan>,
        request: i64,
        deadline: Instant,
    ) -> Result<Request<'a>, String> {
        let (consumer, timeout) = (&*self.service, self.timeout_of(event));
        let address = plan.and_then(|_| Address::of(event).ok()?);
        let followers = plan.map_or(&[][..], |plan| &plan.followers);
        let mut earlier = Vec::from_iter(address.iter().map(|address| address.operation.clone()));
        let attempt = |step: usize| Attempt {
            consumer,
            request,
            event,
            lane,
            parked: None,
            cause: cause.clone(),
            is_command: plan.is_some(),
            address: address.as_ref(),
            withheld: None,
            timeout,
            holds: followers.get(step).map(|next| (next.after.as_str(), self.runs.time_limit())),
            follows: None,
        };
        let request_of = |event: &'a Envelope, address: Option<&Address>, token| Request {
            event,
            idempotency_key: address.map_or_else(|| self.idempotency_key(event), |it| own_key(&it.operation, event).0),
            token,
            trace: cause.trace.clone(),
            timeout,
            followers: Vec::new(),
        };
        let token = self.token_by(deadline, attempt(0), None).await?;
        let mut first = request_of(plan.map_or(event, |plan| &plan.first), address.as_ref(), token);
        for (index, Follower { command, address, lane, .. }) in followers.iter().enumerate() {
            let follows = plan.map(|plan| Follows { first: event, earlier: &earlier, revision: plan.revision });
            let request = if index + 1 == followers.len() { replied(request) } else { request };
            let attempt =
                Attempt { request, event: command, lane, address: Some(address), follows, ..attempt(index + 1) };
            let token = self.token_by(deadline, attempt, None).await?;
            first.followers.push(request_of(command, Some(address), token));
            earlier.push(address.operation.clone());
        }
        Ok(first)
    }

    fn timeout_of(&self, event: &Envelope) -> Duration {
        self.timeouts.get(&event.kind).map_or(self.timeout, |(timeout, _)| *timeout)
    }

    fn idempotency_key(&self, event: &Envelope) -> String {
        let name = self.original_name.get().map_or(&*self.service, String::as_str);
        Uuid::new_v5(&event.id, format!("{name}\n{}", event.source).as_bytes()).to_string()
    }

    /// Asks for probes during a long request, so that a frozen application is noticed within the sidecar's own timeout. One with
    /// few workers may only be too busy to answer them.
    async fn watching(&self, mut exchange: BoxFuture<'_, Exchange>) -> Exchange {
        loop {
            match tokio::time::timeout(self.timeout, &mut exchange).await {
                Ok(finished) => return finished,
                Err(_) if self.endpoint.shares_workers() => {}
                Err(_) => self.availability.doubt(),
            }
        }
    }

    /// Awaits a response. The inner error says why the application has not got the request.
    async fn outcome(
        &self,
        kind: &str,
        exchange: BoxFuture<'_, Exchange>,
        request: i64,
        timeout: Duration,
        report: &mut PushReport,
    ) -> Outcome<Result<(), String>> {
        let sent = Instant::now();
        let Exchange { response, is_queued, exception, is_commit_unknown, .. } = self.watching(exchange).await;
        report.exception = exception.map(Arc::new);
        report.load = is_queued.then_some(Load::Queued);
        let failure = match response {
            Response::Success => {
                self.availability.alive(kind);
                report.load.get_or_insert(if sent.elapsed() < timeout / 2 { Load::Light } else { Load::Heavy });
                return Ok(Ok(()));
            }
            Response::Failure(failure) => {
                // it has found a worker, which is all that the limit is for
                report.load = report.load.or(self.endpoint.shares_workers().then_some(Load::Light));
                failure
            }
            Response::Refused(why) => {
                report.is_refusal = true;
                Failure::retry(why)
            }
            Response::Overloaded(delay, why) => {
                report.is_throttled = true;
                self.availability.overloaded(kind, delay, &why);
                Failure::defer(delay, why)
            }
            Response::TimedOut(why) => {
                (report.load, report.is_unanswered) = (Some(Load::TimedOut), true);
                self.availability.doubt();
                let advice = self.timeouts.get(kind).map_or(TIMEOUT_ADVICE, |(_, advice)| advice);
                return Err(Failure::retry(format!("{why}; {advice}")));
            }
            Response::Lost(why) => {
                report.is_unanswered = true;
                self.availability.doubt();
                return Err(Failure::retry(why));
            }
            Response::Crashed(why) => {
                (report.is_unanswered, report.has_crashed) = (true, true);
                return Err(Failure::retry(why));
            }
            Response::Unreachable(why) => {
                self.availability.doubt();
                return Ok(Err(why));
            }
        };
        // a restore may have replaced it
        *self.key.lock().await = None;
        report.failed_request = Some(request);
        report.is_commit_unknown = is_commit_unknown;
        Err(failure)
    }
}

impl Application<Postgres> for PostgresApplication {
    fn push<'a>(
        &'a self,
        push: Push<'a>,
        report: &'a mut PushReport,
    ) -> BoxFuture<'a, Outcome<Result<CallResult<Postgres>, String>>> {
        Box::pin(self.request(push, report))
    }

    fn push_batch<'a>(
        &'a self,
        events: &'a [&'a Envelope],
        lanes: &'a [&'a Lane],
        plans: &'a [Plan],
        report: &'a mut PushReport,
    ) -> BoxFuture<'a, Outcome<Result<i64, String>>> {
        Box::pin(self.request_first_attempts(events, lanes, plans, report))
    }

    fn plan<'a>(
        &'a self,
        commands: &'a [&'a Envelope],
        may_follow: MayFollow<'a>,
    ) -> BoxFuture<'a, Result<Vec<Option<Plan>>, StoreError>> {
        Box::pin(async move {
            // a request has one time limit
            let timeout = commands.first().map(|first| self.timeout_of(first));
            let may_follow = |next: &Envelope| may_follow(next).filter(|_| Some(self.timeout_of(next)) == timeout);
            self.runs.plan(commands, self.endpoint.takes_runs().then_some(&may_follow as MayFollow<'_>)).await
        })
    }

    fn running_run(&self, command: &Envelope) -> Option<CancellationToken> {
        self.runs.request_of(&Address::of(command).ok()??.operation)
    }

    fn unsent_replies<'a>(
        &'a self,
        tx: &'a mut Tx,
        commands: &'a [&'a Envelope],
    ) -> BoxFuture<'a, Outcome<Vec<Envelope>>> {
        Box::pin(self.runs.unsent_replies(tx, commands))
    }

    fn have_committed<'a>(&'a self, requests: &'a [(&'a Envelope, i64)]) -> BoxFuture<'a, Result<bool, StoreError>> {
        Box::pin(tokens::have_committed(self.outbox.store(), &self.service, requests))
    }

    fn revoke<'a>(&'a self, tx: &'a mut Tx, row: Admission) -> BoxFuture<'a, Result<bool, StoreError>> {
        Box::pin(tokens::revoke(self.outbox.store(), tx, &self.service, row))
    }

    fn report_if_committed<'a>(
        &'a self,
        tx: &'a mut Tx,
        event: &'a Envelope,
        request: i64,
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        Box::pin(async move {
            let (store, service) = (self.outbox.store(), &*self.service);
            if !tokens::has_committed(store, tx, service, event, request).await? {
                return Ok(());
            }
            let incident = failure_committed(service, event);
            tracing::error!(service, event = %event.id, key = event.key, kind = incident.kind, "{}", incident.detail);
            tokens::record_incident(store, tx, &incident).await
        })
    }

    fn admits(&self) -> bool {
        !self.at_least_once
    }

    fn wake_relay(&self) {
        // `publish` notifies only an idle relay
        if self.admits() {
            tokens::wake_relay(self.outbox.store());
        }
    }

    fn availability(&self) -> &Availability {
        &self.availability
    }
}

/// The number in the inbox row of a run that has sent its reply.
fn replied(request: i64) -> i64 {
    -request
}

/// The incident for a failed request that has committed. Frameworks commit when a handler returns an error response.
fn failure_committed(service: &str, event: &Envelope) -> Incident {
    Incident {
        kind: IncidentKind::FailureCommitted.as_str().into(),
        service: service.into(),
        topic: Some(event.topic.clone()),
        detail: format!(
            "the application answered events of type {} with a failure, but committed. They count as handled, and their \
             effects may be missing; the sidecar's log has their IDs. The application must roll back when it reports a failure",
            event.kind
        ),
    }
}

/// Tells a saga that its function is not called. An end function has no saga any more, so its event becomes a dead letter.
fn notify_saga(event: &Envelope, why: String) -> Outcome<CallResult<Postgres>> {
    let (notice, attributes) = not_called(event, why.clone()).ok_or_else(|| Failure::reject(why))?;
    Ok(CallResult::Settled(Box::new(move |tx: &mut Tx| {
        Box::pin(std::future::ready(seal(tx.sealer(), notice, attributes).map(|notice| vec![notice])))
    })))
}
