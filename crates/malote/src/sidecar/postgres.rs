//! Pushes events to an application that shares the service's PostgreSQL database.

use super::{Application, Availability, Endpoint, PushReport, Request, Response};
use crate::{
    HandlerLimits, Outbox, Service,
    any_handler::{CallResult, RecordResult, cause_of, rejected},
    saga::begin_external,
};
use malote_core::{
    Admission, BoxFuture, Envelope, EventType, Failure, Lane, Outcome, StoreError, chain,
    internal::{Incident, delivery::Load},
    retry::Policy,
    saga::Address,
    topology::ServiceTopology,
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
use uuid::Uuid;

/// Many servers refuse a request whose headers exceed 8 KiB.
const MAX_TOKEN_BYTES: usize = 6000;
/// The time for the database beyond the request's timeout. It ends before the attempt's deadline, which counts as a failure.
const STORE_MARGIN: Duration = Duration::from_secs(4);
const STORE_TIMED_OUT: &str = "the database did not respond in time";
const TOO_LONG: &str = "its correlation ID, trace state or command key is too long for a request header";

/// What a sidecar delivers, and how.
pub struct Subscriptions {
    /// The events.
    pub events: Vec<EventType>,
    /// The commands, to which the application replies.
    pub commands: Vec<EventType>,
    /// Whether a successful response suffices, without an inbox row.
    pub at_least_once: bool,
    /// The time limit of a request.
    pub timeout: Duration,
    /// The types that have settings of their own.
    pub by_type: HashMap<String, TypeSettings>,
}

/// How a sidecar delivers one type.
pub struct TypeSettings {
    /// The time limit of a request.
    pub timeout: Duration,
    /// The retry policy.
    pub policy: Policy,
    /// The concurrency and rate limits.
    pub limits: HandlerLimits,
}

/// Makes `service` the sidecar of the application at `endpoint`.
pub fn mount(
    service: Service<Postgres>,
    endpoint: Arc<dyn Endpoint>,
    subscriptions: Subscriptions,
) -> Service<Postgres> {
    let Subscriptions { events, commands, at_least_once, timeout, by_type } = subscriptions;
    let application = PostgresApplication {
        service: service.name.clone(),
        original_name: service.original_name.clone(),
        outbox: service.outbox(),
        availability: Availability::new(endpoint.clone(), timeout),
        endpoint,
        at_least_once,
        timeout,
        timeouts: by_type.iter().map(|(kind, settings)| (kind.clone(), settings.timeout)).collect(),
        key: Mutex::default(),
    };
    let mut service = mount_publisher(service).push_to(Arc::new(application), events, commands);
    for (kind, TypeSettings { policy, limits, .. }) in by_type {
        service.routes.get_mut(&kind).into_iter().for_each(|registration| registration.policy = Some(policy));
        service.limits.insert(kind, limits);
    }
    service
}

/// Makes `service` the sidecar of an application that only publishes.
pub fn mount_publisher(mut service: Service<Postgres>) -> Service<Postgres> {
    service.settings.declares_topics = false;
    service
}

/// What a sidecar's settings declare about its application.
pub struct Declaration {
    /// The types that it consumes and emits.
    pub topology: ServiceTopology,
    /// Consumed types that the sidecar does not deliver.
    pub undelivered: Vec<EventType>,
    /// Warnings about the settings, each with its fix.
    pub warnings: Vec<String>,
}

/// Adds a declaration to a mounted sidecar, which stores it. The subscriptions stay those of [`mount`].
pub fn declare(mut service: Service<Postgres>, declaration: Declaration) -> Service<Postgres> {
    let Declaration { topology: declared, undelivered, warnings } = declaration;
    service.is_declared = declared != ServiceTopology::default();
    let topology = &mut service.topology;
    (topology.emits, topology.terminal) = (declared.emits, declared.terminal);
    for route in declared.routes {
        let own = topology.routes.iter_mut().find(|own| own.consumes == route.consumes);
        own.map_or(&mut topology.emits, |own| &mut own.emits).extend(route.emits);
    }
    (service.undelivered, service.warnings) = (undelivered, warnings);
    service
}

/// Sets the start position and the projection of the subscription with this key.
pub fn set_position(
    service: &mut Service<Postgres>,
    key: &str,
    start: Option<crate::StartPosition>,
    projection: Option<String>,
) {
    service.positions.starts.extend(start.map(|start| (key.to_owned(), start)));
    service.positions.projections.extend(projection.map(|name| (key.to_owned(), name)));
}

struct PostgresApplication {
    service: Arc<str>,
    original_name: Arc<OnceLock<String>>,
    outbox: Outbox<Postgres>,
    endpoint: Arc<dyn Endpoint>,
    availability: Availability,
    at_least_once: bool,
    timeout: Duration,
    /// Those of single types.
    timeouts: HashMap<String, Duration>,
    key: Mutex<Option<TokenKey>>,
}

impl PostgresApplication {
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

    /// The stored reply, or none, if the command's operation is answered or compensated already.
    async fn settled(&self, event: &Envelope, address: Option<&Address>) -> Outcome<Option<RecordResult<Postgres>>> {
        let Some(address) = address else { return Ok(None) };
        Ok(begin_external(&self.outbox, &self.service, event, address).await?.err())
    }

    async fn request(
        &self,
        event: &Envelope,
        is_command: bool,
        lane: &Lane,
        parked: Option<Admission>,
        report: &mut PushReport,
    ) -> Outcome<Result<CallResult<Postgres>, String>> {
        let address = if is_command { Address::of(event).map_err(rejected)? } else { None };
        let (address, consumer, cause) = (address.as_ref(), &*self.service, cause_of(event));
        let timeout = self.timeouts.get(&event.kind).copied().unwrap_or(self.timeout);
        let deadline = Instant::now() + timeout + STORE_MARGIN;
        let Ok(settled) = timeout_at(deadline, self.settled(event, address)).await else {
            return Ok(Err(STORE_TIMED_OUT.into()));
        };
        if let Some(result) = settled? {
            return Ok(Ok(CallResult::Settled(result)));
        }
        let (trace, request) = (cause.trace.clone(), fastrand::i64(..));
        let attempt = Attempt { consumer, request, event, lane, parked: None, cause, is_command, address, timeout };
        let token = match self.at_least_once {
            true => None,
            false => {
                match timeout_at(deadline, self.token(attempt, parked)).await.unwrap_or(Err(STORE_TIMED_OUT.into())) {
                    Ok(token) if token.len() > MAX_TOKEN_BYTES => return Err(Failure::reject(TOO_LONG)),
                    Ok(token) => Some(token),
                    Err(error) => return Ok(Err(chain(&*error))),
                }
            }
        };
        // the application would not get its whole timeout
        if Instant::now() + timeout > deadline {
            return Ok(Err(STORE_TIMED_OUT.into()));
        }
        let name = self.original_name.get().map_or(consumer, String::as_str);
        let idempotency_key = match address {
            Some(address) => address.operation.idempotency_key().0,
            None => Uuid::new_v5(&event.id, format!("{name}\n{}", event.source).as_bytes()).to_string(),
        };
        let sent = Instant::now();
        let failure = match self.endpoint.send(Request { event, idempotency_key, token, trace, timeout }).await {
            Response::Success => {
                self.committed();
                report.load = Some(if sent.elapsed() < timeout / 2 { Load::Light } else { Load::Heavy });
                // `admit` refuses a command that another delivery has answered meanwhile
                let accepted = CallResult::Accepted { needs_row: !self.at_least_once };
                return match timeout_at(deadline, self.settled(event, address)).await {
                    Ok(settled) => Ok(Ok(settled?.map_or(accepted, CallResult::Single))),
                    Err(_) => Ok(Err(STORE_TIMED_OUT.into())),
                };
            }
            Response::Failure(failure) => failure,
            Response::Refused(why) => {
                report.is_refusal = true;
                Failure::retry(why)
            }
            Response::Overloaded(delay, why) => {
                report.load = Some(Load::RetryAfter(delay));
                self.availability.overloaded(delay, &why);
                Failure::defer(delay, why)
            }
            Response::TimedOut(why) => {
                report.load = Some(Load::TimedOut);
                self.availability.doubt();
                return Err(Failure::retry(why));
            }
            Response::Lost(why) => {
                self.availability.doubt();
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
        Err(failure)
    }
}

impl Application<Postgres> for PostgresApplication {
    fn push<'a>(
        &'a self,
        event: &'a Envelope,
        is_command: bool,
        lane: &'a Lane,
        parked: Option<Admission>,
        report: &'a mut PushReport,
    ) -> BoxFuture<'a, Outcome<Result<CallResult<Postgres>, String>>> {
        Box::pin(self.request(event, is_command, lane, parked, report))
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

    fn committed(&self) {
        self.availability.alive();
        // `publish` notifies only an idle relay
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
        kind: Incident::FAILURE_COMMITTED.into(),
        service: service.into(),
        topic: Some(event.topic.clone()),
        detail: format!(
            "the application answered events of type {} with a failure, but committed. They count as handled, and their \
             effects may be missing; the sidecar's log has their IDs. The application must roll back when it reports a failure",
            event.kind
        ),
    }
}
