//! Pushes events to an application that shares the service's PostgreSQL database.
//!
//! The sidecar sends an event by HTTP, with a signed *token*. The application passes that token to the SQL function `admit`, which writes
//! the event's inbox row in the application's own transaction. So the row, and not the response, says whether the event has taken effect:
//! a lost response repeats nothing. In the at-least-once mode there is no token, and a successful response suffices.
//!
//! `single.rs` sends one event, `first_attempts.rs` several in one request, and `response.rs` interprets the response.

mod first_attempts;
mod response;
mod single;

use super::{Subscriptions, functions::Functions, runs::Runs};
use crate::{
    context::ServiceContext,
    handler::{
        application::{Application, MayFollow, Plan, Push, PushReport},
        availability::Availability,
        endpoint::Endpoint,
        erased::CallResult,
    },
    outbox::Outbox,
};
use malote_core::{
    Admission, BoxFuture, Envelope, Lane, Outcome, StoreError, chain,
    internal::{Incident, IncidentKind},
    saga::Address,
};
use malote_postgres::{
    Postgres, Tx,
    tokens::{self, Attempt, TokenKey},
};
use std::{
    collections::HashMap,
    error::Error,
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
/// The time that database work may take in addition to the request's timeout. It runs out before the consumer's deadline for the attempt
/// does, so that a slow database does not count as a failure of the event.
const STORE_MARGIN: Duration = Duration::from_secs(4);
const STORE_TIMED_OUT: &str = "the database did not respond in time";
const TOO_LONG: &str = "its correlation ID, trace state or command key is too long for a request header";

pub(super) struct PostgresApplication {
    service: Arc<str>,
    /// The service's first name, if it was renamed. Idempotency keys use it, so that a rename does not change them.
    original_name: Arc<OnceLock<String>>,
    outbox: Outbox<Postgres>,
    endpoint: Arc<dyn Endpoint>,
    availability: Availability,
    at_least_once: bool,
    timeout: Duration,
    /// The timeouts of types that have their own, each with the advice on changing it.
    timeouts: HashMap<String, (Duration, String)>,
    /// Prepares the saga steps that are the application's own functions.
    functions: Functions,
    /// Plans *runs*: consecutive steps of a saga that share one request.
    runs: Runs,
    /// The cached key that signs tokens.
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
                .map(|(kind, settings)| (kind.clone(), (settings.timeout, settings.timeout_advice.clone())))
                .collect(),
            functions: Functions::new(service, subscriptions.deployed.clone()),
            runs: Runs::new(service, &subscriptions.deployed, subscriptions.runs.clone()),
            key: Mutex::default(),
        }
    }

    /// Signs the token of an attempt. On a retry, `parked` is the event's inbox row. Renewing that row revokes the tokens of earlier
    /// attempts, whose requests may still be on their way.
    async fn token(
        &self,
        mut attempt: Attempt<'_>,
        parked: Option<Admission>,
    ) -> Result<String, Box<dyn Error + Send + Sync>> {
        let store = self.outbox.store();
        if let Some(row) = parked {
            attempt.parked = tokens::renew(store, &self.service, row).await?.map(|at| (row, at));
        }
        let mut cached = self.key.lock().await;
        let key = match &mut *cached {
            Some(key) => key,
            None => cached.insert(tokens::key(store).await?),
        };
        Ok(key.token(&attempt)?)
    }

    /// Like `token`, but fails at the deadline. `None` in the at-least-once mode.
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

    fn timeout_of(&self, event: &Envelope) -> Duration {
        self.timeouts.get(&event.kind).map_or(self.timeout, |(timeout, _)| *timeout)
    }

    /// The same for every attempt at an event. It differs between services, and between sources that use the same event ID.
    fn idempotency_key(&self, event: &Envelope) -> String {
        let name = self.original_name.get().map_or(&*self.service, String::as_str);
        Uuid::new_v5(&event.id, format!("{name}\n{}", event.source).as_bytes()).to_string()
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

    /// Plans a run for each command. `may_follow` gives the lane (the queue) of a later step's command, or `None` if the consumer would not
    /// send that command at once.
    fn plan<'a>(
        &'a self,
        commands: &'a [&'a Envelope],
        may_follow: MayFollow<'a>,
    ) -> BoxFuture<'a, Result<Vec<Option<Plan>>, StoreError>> {
        Box::pin(async move {
            // A request has one time limit, so a step may join a run only if it has the same timeout as the first.
            let timeout = commands.first().map(|first| self.timeout_of(first));
            let may_follow = |next: &Envelope| {
                let lane = may_follow(next);
                if Some(self.timeout_of(next)) == timeout { lane } else { None }
            };
            // If the application does not support runs, no step may follow.
            self.runs.plan(commands, self.endpoint.takes_runs().then_some(&may_follow as MayFollow<'_>)).await
        })
    }

    /// The end of the request that is executing a run of this command's saga, if this process has one.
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

    /// Records an incident if the request with this number got a failure response, but has committed the event's inbox row.
    fn report_if_committed<'a>(
        &'a self,
        tx: &'a mut Tx,
        event: &'a Envelope,
        request: i64,
    ) -> BoxFuture<'a, Result<(), StoreError>> {
        Box::pin(async move {
            let store = self.outbox.store();
            let service = &*self.service;
            if !tokens::has_committed(store, tx, service, event, request).await? {
                return Ok(());
            }
            let incident = failure_committed(service, event);
            tracing::error!(service, event = %event.id, key = event.key, kind = incident.kind, "{}", incident.detail);
            tokens::record_incident(store, tx, &incident).await
        })
    }

    /// Whether the application calls `admit`.
    fn admits(&self) -> bool {
        !self.at_least_once
    }

    fn wake_relay(&self) {
        // The application may have written to the outbox. Its SQL function `publish` notifies only an idle relay, so wake the relay here.
        if self.admits() {
            tokens::wake_relay(self.outbox.store());
        }
    }

    fn availability(&self) -> &Availability {
        &self.availability
    }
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
