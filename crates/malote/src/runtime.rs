//! Runs services until shutdown.
//!
//! Each service has background tasks: the relay publishes its outbox, the consumer handles incoming messages, and
//! others retry, fire timers, delete old rows and record metrics. `supervise.rs` restarts them when they fail.

use crate::{
    ClaimRelay, Health,
    backlog::BacklogMonitor,
    consumer::{Consumer, Retrier},
    janitor::Janitor,
    observer::Observer,
    relay::Relay,
    saga::ActionWorker,
    service::Service,
    supervise::{Ended, Heartbeat, Part, Supervisor},
    timer::TimerTask,
};
use futures::{StreamExt, stream::FuturesUnordered};
use malote_core::{
    BoxFuture, ClaimSource, Class, ProcessId, ServiceStore, Store, StoreError,
    retry::Backoff,
    topology::{Fault, Flow, Map},
};
use std::{
    fmt,
    future::Future,
    panic::{RefUnwindSafe, UnwindSafe},
    sync::Arc,
    time::Duration,
};
use tokio::sync::Notify;
use uuid::Uuid;

type Start = Box<dyn FnOnce(&mut Supervisor, &TaskContext) + Send>;

/// A task without a heartbeat for this long is restarted.
const STALL: Duration = Duration::from_secs(30);
const GRACE: Duration = Duration::from_secs(5);
/// The retry interval for a database that is unreachable at startup.
const STARTUP_RETRY: Duration = Duration::from_secs(1);

/// Runs any number of services in one process. They may use different stores.
#[derive(Default)]
pub struct Runtime {
    starts: Vec<Start>,
    /// Each resolves when its service cannot run here.
    refusals: FuturesUnordered<BoxFuture<'static, RuntimeError>>,
    map: Map,
    faults: Vec<String>,
    health: Health,
    grace: Option<Duration>,
    stall: Option<Duration>,
}

/// What the tasks of all services share.
#[derive(Clone, Copy)]
struct TaskContext {
    who: ProcessId,
    stall: Duration,
}

/// Why the runtime did not start.
#[derive(thiserror::Error)]
#[non_exhaustive]
pub enum RuntimeError {
    /// The service definitions are invalid.
    #[error("the services are not well defined: {}", .0.join("; "))]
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
    pub fn with<S: ServiceStore>(mut self, service: Service<S>) -> Self {
        self.map.add(service.flow().clone(), service.contracts.clone());
        self.faults.extend(service.mistakes());
        self.refusals.push(Box::pin(refusal(service.name.clone(), service.store.clone())));
        self.starts.push(Box::new(move |tasks, context| start(&Arc::new(service), tasks, *context)));
        self
    }

    /// Adds a relay for an existing outbox table. It appears as `name` in metrics and readiness.
    pub fn with_claim_relay<C: ClaimSource>(mut self, name: &str, relay: ClaimRelay<C>) -> Self {
        let (name, relay) = (Arc::<str>::from(name), Arc::new(relay));
        self.starts.push(Box::new(move |tasks, context| start_claims(&name, &relay, tasks, context.stall)));
        self
    }

    /// Sets the time allowed for a graceful shutdown. Defaults to 5 s.
    ///
    /// Handlers and effects get half of it. Work that is unfinished by then is cancelled, released, and repeated at the
    /// next start.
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

    /// Returns what all services consume and emit. For `malote map`, export [`Runtime::map`] instead.
    pub fn flow(&self) -> &Flow {
        &self.map.flow
    }

    /// Returns the flow together with the services' event contracts.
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
    /// without a consumer is not an error, because another process may consume it; see [`Flow::check`].
    pub async fn run_until(mut self, stop: impl Future) -> Result<(), RuntimeError> {
        let contradicts = |fault: &Fault| matches!(fault, Fault::TwoServices(_) | Fault::TwoTopics { .. });
        let contradictions = self.map.flow.check().into_iter().filter(contradicts).map(|fault| fault.to_string());
        let faults: Vec<_> = self.faults.into_iter().chain(contradictions).collect();
        if !faults.is_empty() {
            return Err(RuntimeError::Definition(faults));
        }
        for service in self.map.flow.services.iter().filter(|service| service.name.contains(char::is_whitespace)) {
            tracing::warn!(service = %service.name, "a service's name is the source of its events, and with a blank in it \
                CloudEvents' libraries for Java refuse them");
        }
        let grace = self.grace.unwrap_or(GRACE);
        let context = TaskContext { who: ProcessId(Uuid::now_v7()), stall: self.stall.unwrap_or(STALL) };
        let mut tasks = Supervisor::new(self.health, grace);
        for start in self.starts {
            start(&mut tasks, &context);
        }
        let ended = tokio::select! {
            _ = stop => Ok(()),
            Some(refusal) = self.refusals.next() => Err(refusal),
        };
        if !tasks.stop().await {
            tracing::warn!("not everything was finished within {grace:?}; the rest is done again at the next start");
        }
        ended
    }
}

/// Resolves if the database turns out to be read-only when it is first reached.
async fn refusal<S: Store>(service: Arc<str>, store: S) -> RuntimeError {
    loop {
        match store.takes_writes().await {
            Err(error) if error.class == Class::Final => {
                return RuntimeError::NoWrites(service.to_string(), error);
            }
            Ok(()) => return std::future::pending().await,
            // unavailable; the service's tasks report that
            Err(_) => tokio::time::sleep(STARTUP_RETRY).await,
        }
    }
}

fn start<S: ServiceStore>(service: &Arc<Service<S>>, tasks: &mut Supervisor, context: TaskContext) {
    let (who, stall) = (context.who, context.stall);
    // an attempt may use its whole deadline, and then wait as long again to finish
    let attempt = service.longest().saturating_mul(2).saturating_add(stall);
    // so may a step of the janitor, which works through many rows
    let patient = attempt.max(stall * 20);
    let part = |task, limit| Part { service: service.name.clone(), task, limit, backoff: service.settings.backoff };
    let of = || service.clone();
    if service.settings.relay {
        let (service, limit) = (of(), stall.max(service.settings.lease * 2));
        tasks.keep(part("relay", limit), move |heartbeat| relay(service.clone(), who, heartbeat));
    }
    let seen = of();
    tasks.keep(part("observer", stall), move |heartbeat| observe(seen.clone(), heartbeat));
    if service.settings.only_relay {
        return;
    }
    if !service.routes.is_empty() {
        let parked = Arc::new(Notify::new());
        let (service, told) = (of(), parked.clone());
        tasks.keep(part("consumer", attempt), move |heartbeat| consume(service.clone(), who, heartbeat, told.clone()));
        let service = of();
        tasks.keep(part("retries", attempt), move |heartbeat| retry(service.clone(), who, heartbeat, parked.clone()));
        let service = of();
        tasks.keep(part("backlog", stall), move |heartbeat| watch(service.clone(), heartbeat));
    }
    if let Some(sagas) = &service.sagas {
        let (coordinator, limit) = (sagas.coordinator().clone(), service.settings.retry.deadline);
        tasks.keep(part("sagas", stall.max(limit.saturating_mul(2))), move |heartbeat| {
            let worker = ActionWorker::new(coordinator.clone(), limit, heartbeat);
            async move { Ok(worker.run().await?) }
        });
    }
    let service = of();
    tasks.keep(part("timers", stall), move |heartbeat| fire_timers(service.clone(), heartbeat));
    let service = of();
    tasks.keep(part("janitor", patient), move |heartbeat| run_janitor(service.clone(), who, heartbeat));
}

fn start_claims<C: ClaimSource>(name: &Arc<str>, relay: &Arc<ClaimRelay<C>>, tasks: &mut Supervisor, stall: Duration) {
    let part = |task, limit| Part { service: name.clone(), task, limit, backoff: Backoff::default() };
    let (service, moving) = (name.clone(), relay.clone());
    // a batch may use the transport's whole timeout
    tasks.keep(part("relay", stall + relay.longest()), move |heartbeat| {
        let (service, relay) = (service.clone(), moving.clone());
        async move {
            relay.run(&service, heartbeat.stop(), Some(&heartbeat)).await;
            Ok(())
        }
    });
    let (service, watched) = (name.clone(), relay.clone());
    tasks.keep(part("observer", stall), move |heartbeat| {
        let (service, relay) = (service.clone(), watched.clone());
        async move { Ok(relay.watch(&service, &heartbeat).await?) }
    });
}

async fn relay<S: Store>(service: Arc<Service<S>>, who: ProcessId, heartbeat: Heartbeat) -> Ended {
    ensure(&service, service.flow().emitted_topics(), &heartbeat).await?;
    Ok(Relay::new(service, who, heartbeat).run().await?)
}

async fn consume<S: ServiceStore>(
    service: Arc<Service<S>>,
    who: ProcessId,
    heartbeat: Heartbeat,
    parked: Arc<Notify>,
) -> Ended {
    ensure(&service, service.flow().topics(), &heartbeat).await?;
    Ok(Consumer::new(service, who, heartbeat, parked).run().await?)
}

async fn retry<S: ServiceStore>(
    service: Arc<Service<S>>,
    who: ProcessId,
    heartbeat: Heartbeat,
    parked: Arc<Notify>,
) -> Ended {
    Retrier::new(service, who, heartbeat, parked).run().await;
    Ok(())
}

async fn fire_timers<S: ServiceStore>(service: Arc<Service<S>>, heartbeat: Heartbeat) -> Ended {
    TimerTask::new(service, heartbeat).run().await;
    Ok(())
}

async fn run_janitor<S: ServiceStore>(service: Arc<Service<S>>, who: ProcessId, heartbeat: Heartbeat) -> Ended {
    let refused = |why: Option<&str>| match why {
        None => heartbeat.working(),
        Some(why) => heartbeat.failing(format!("the inbox is not cleaned up: {why}")),
    };
    Ok(Janitor::new(service, who, heartbeat.stop().clone()).run(|| heartbeat.advanced(), refused).await?)
}

async fn watch<S: ServiceStore>(service: Arc<Service<S>>, heartbeat: Heartbeat) -> Ended {
    let stands = |why: Option<&str>| match why {
        None => heartbeat.working(),
        Some(why) => heartbeat.failing(why),
    };
    // nothing is stalled yet, and the transport may be slow to answer
    heartbeat.working();
    BacklogMonitor::new(service, heartbeat.stop().clone()).run(|| heartbeat.advanced(), stands).await;
    Ok(())
}

async fn observe<S: ServiceStore>(service: Arc<Service<S>>, heartbeat: Heartbeat) -> Ended {
    Ok(Observer::new(service, heartbeat.stop().clone()).run(heartbeat.health(), || heartbeat.working()).await?)
}

async fn ensure<S: Store>(service: &Service<S>, topics: Vec<String>, heartbeat: &Heartbeat) -> Ended {
    let there = heartbeat.stop().run_until_cancelled(service.transport.ensure(&topics)).await;
    Ok(there.unwrap_or(Ok(()))?)
}
