//! The [`Runtime`]: checks the definitions of its services, starts their background tasks, and stops them gracefully.

pub(crate) mod shutdown;
pub(crate) mod transport;

use crate::{
    health::{
        Health,
        supervise::{Grace, Supervisor},
    },
    relay::AdoptedRelay,
    service::Service,
    tasks::{TaskContext, start, start_claims},
    time::timing::Timing,
};
use futures::{StreamExt, stream::FuturesUnordered};
use malote_core::{
    BoxFuture, ClaimSource, Class, ProcessId, ServiceStore, Store, StoreError,
    topology::{Map, Topology, TopologyError},
};
use std::{
    fmt,
    future::Future,
    panic::{RefUnwindSafe, UnwindSafe},
    sync::Arc,
    time::Duration,
};
use uuid::Uuid;

type Start = Box<dyn FnOnce(&mut Supervisor, &TaskContext) + Send>;
/// Takes the retry interval. The future resolves if the service's database is read-only.
type ReadOnlyCheck = Box<dyn FnOnce(Duration) -> BoxFuture<'static, RuntimeError> + Send>;

/// A task without a heartbeat for this long is restarted.
const DEFAULT_STALL: Duration = Duration::from_secs(30);
/// The longest that a shutdown waits by default for a handler or call without a shorter deadline.
const MAX_DRAIN: Duration = Duration::from_secs(3600);
/// The part of a configured grace period that is not spent waiting for handlers and calls.
const MAX_FINISH: Duration = Duration::from_secs(10);

/// Runs any number of services in one process. They may use different stores.
///
/// ```no_run
/// use malote::{ServiceStore, prelude::*};
///
/// async fn run<S: ServiceStore>(shop: Service<S>, warehouse: Service<S>) -> Outcome {
///     let runtime = Runtime::new().with(shop).with(warehouse);
///     runtime.run_until(shutdown_signal()).await?; // until SIGTERM or Ctrl-C
///     Ok(())
/// }
/// ```
#[derive(Default)]
pub struct Runtime {
    starts: Vec<Start>,
    read_only_checks: Vec<ReadOnlyCheck>,
    map: Map,
    faults: Vec<String>,
    health: Health,
    grace: Option<Duration>,
    stall: Option<Duration>,
    timing: Timing,
}

/// Why the runtime did not start.
#[derive(thiserror::Error)]
#[non_exhaustive]
pub enum RuntimeError {
    /// The service definitions are invalid.
    #[error("invalid service definitions: {}", .0.join("; "))]
    Definition(Vec<String>),
    /// A service's database is read-only.
    #[error("service {0} cannot run: {1}")]
    NoWrites(String, StoreError),
}

/// Same as `Display`, because a `main` that returns the error prints this.
impl fmt::Debug for RuntimeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

// The error is immutable, and so unwind safe; the boxed source of a `StoreError` hides that from the compiler.
impl UnwindSafe for RuntimeError {}
impl RefUnwindSafe for RuntimeError {}

impl Runtime {
    /// Creates a runtime without services.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a service.
    pub fn with<S: ServiceStore>(mut self, mut service: Service<S>) -> Self {
        // a sidecar checks its own declaration, in which a type or pattern may have several topics
        let is_sidecar = !service.context.settings.declares_topics && !service.context.settings.only_relay;
        if !is_sidecar {
            self.map.add(service.topology().clone(), service.context.contracts.clone());
        }
        self.faults.extend(service.mistakes());
        let (name, store) = (service.context.name.clone(), service.context.store.clone());
        self.read_only_checks.push(Box::new(move |retry| Box::pin(fail_if_read_only(name, store, retry))));
        self.starts.push(Box::new(move |tasks, context| {
            service.context.settings.set_timing(context.timing);
            log_start(&service);
            start(&Arc::new(service.context), tasks, *context);
        }));
        self
    }

    /// Adds a relay for an existing outbox table. It appears as `name` in metrics and readiness.
    pub fn with_claim_relay<C: ClaimSource>(mut self, name: &str, relay: AdoptedRelay<C>) -> Self {
        let (name, relay) = (Arc::<str>::from(name), Arc::new(relay));
        self.starts.push(Box::new(move |tasks, context| start_claims(&name, &relay, tasks, *context)));
        self
    }

    /// Limits the time of a graceful shutdown. By default, running handlers and effects may finish within their
    /// [deadlines](crate::retry::Policy::deadline), up to an hour, and the shutdown takes at most 5 s more.
    ///
    /// With a limit, they get all but 5 s of it, and at least half. Work that is unfinished by then is cancelled, released, and
    /// repeated at the next start.
    pub fn grace(mut self, grace: Duration) -> Self {
        self.grace = Some(grace);
        self
    }

    /// Sets how long a task may go without a heartbeat before it is restarted. Defaults to 30 s; the minimum is 1 s.
    ///
    /// Tasks that run handlers get twice the longest handler deadline in addition.
    pub fn stalled_after(mut self, limit: Duration) -> Self {
        self.stall = Some(limit.max(Duration::from_secs(1)));
        self
    }

    /// Sets the polling intervals and internal time limits of all services. For malote's own tests only.
    #[doc(hidden)]
    pub fn timing(mut self, timing: Timing) -> Self {
        self.timing = timing;
        self
    }

    /// Returns what all services consume and emit. For `malote map`, export [`Runtime::map`] instead.
    pub fn topology(&self) -> &Topology {
        &self.map.flow
    }

    /// The former name of [`topology`](Self::topology).
    #[deprecated(note = "is called `topology`")]
    #[doc(hidden)]
    pub fn flow(&self) -> &Topology {
        self.topology()
    }

    /// Returns the topology together with the services' event contracts.
    ///
    /// `malote map` merges the maps of all programs, checks them and draws them. Keep this program's map as `flow.json`
    /// beside its code, with a test that it is up to date:
    ///
    /// ```
    /// # fn main() -> std::io::Result<()> {
    /// # let (runtime, folder) = (malote::Runtime::new(), tempfile::tempdir()?);
    /// # let file = folder.path().join("flow.json");
    /// std::fs::write(file, runtime.map().json())?;
    /// # Ok(()) }
    /// ```
    pub fn map(&self) -> &Map {
        &self.map
    }

    /// Reports readiness to an existing [`Health`], which other components may share.
    pub fn with_health(mut self, health: Health) -> Self {
        self.health = health;
        self
    }

    /// Returns a handle to the readiness of the runtime's tasks.
    pub fn health(&self) -> Health {
        self.health.clone()
    }

    /// Runs until `stop` resolves. Then stops taking new work, finishes work in flight, releases its leases and
    /// returns.
    ///
    /// # Errors
    /// Fails if a service's definition contradicts itself or another service, or if its database is a standby. An event
    /// without a consumer is not an error, because another process may consume it; see [`Topology::check`].
    pub async fn run_until(self, stop: impl Future) -> Result<(), RuntimeError> {
        let contradicts =
            |fault: &TopologyError| matches!(fault, TopologyError::TwoServices(_) | TopologyError::TwoTopics { .. });
        let contradictions = self.map.flow.check().into_iter().filter(contradicts).map(|fault| fault.to_string());
        let faults: Vec<_> = self.faults.into_iter().chain(contradictions).collect();
        if !faults.is_empty() {
            return Err(RuntimeError::Definition(faults));
        }
        for service in self.map.flow.services.iter().filter(|service| service.name.contains(char::is_whitespace)) {
            tracing::warn!(service = %service.name, "the service name contains whitespace, so CloudEvents libraries for \
                Java will reject its events");
        }
        let (timing, stall) = (self.timing, self.stall.unwrap_or(DEFAULT_STALL));
        let grace = match self.grace {
            Some(total) => Grace::new(total.saturating_sub(MAX_FINISH), total.min(MAX_FINISH)),
            None => Grace::new(MAX_DRAIN.min(timing.handler_grace), timing.grace),
        };
        let context = TaskContext { process_id: ProcessId(Uuid::now_v7()), stall, timing };
        let mut tasks = Supervisor::new(self.health, grace);
        for start in self.starts {
            start(&mut tasks, &context);
        }
        let mut read_only_checks: FuturesUnordered<_> =
            self.read_only_checks.into_iter().map(|check| check(timing.startup_retry)).collect();
        let ended = tokio::select! {
            _ = stop => Ok(()),
            Some(error) = read_only_checks.next() => Err(error),
        };
        if !tasks.stop().await {
            tracing::warn!("graceful shutdown timed out; unfinished work is repeated at the next start");
        }
        ended
    }
}

/// Logs the topics that a service consumes and publishes. A relay alone and a sidecar do not know them all.
fn log_start<S: ServiceStore>(service: &Service<S>) {
    if !service.context.settings.declares_topics {
        return;
    }
    let (topology, transport) = (service.topology(), service.context.transport.system());
    let (consumes, publishes) = (topology.topics(), topology.emitted_topics());
    tracing::info!(service = %service.context.name, transport, ?consumes, ?publishes, "the service now publishes and consumes");
}

/// Resolves if the database turns out to be read-only when it is first reached.
async fn fail_if_read_only<S: Store>(service: Arc<str>, store: S, retry: Duration) -> RuntimeError {
    loop {
        match store.takes_writes().await {
            Err(error) if error.class == Class::Final => {
                return RuntimeError::NoWrites(service.to_string(), error);
            }
            Ok(()) => return std::future::pending().await,
            // unavailable; the service's tasks report that
            Err(_) => tokio::time::sleep(retry).await,
        }
    }
}
