//! Runs services until it is told to stop.
//!
//! Each service has its tasks: the relay publishes what it wrote, the consumer handles what arrives, others
//! retry, send what is due, clean up and measure. `supervise.rs` keeps them at work.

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

/// A task that gives no sign of life for this long is started again.
const STALL: Duration = Duration::from_secs(30);
const GRACE: Duration = Duration::from_secs(5);
/// The pause before a database that does not answer at the start is asked again.
const STARTUP_RETRY: Duration = Duration::from_secs(1);

/// Several services in one process, whatever their stores.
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
    /// The services are not well defined.
    #[error("the services are not well defined: {}", .0.join("; "))]
    Definition(Vec<String>),
    /// A service's database takes no writes.
    #[error("service {0} cannot run: {1}")]
    NoWrites(String, StoreError),
}

/// As its text: this is what a `main` that returns the error shows.
impl fmt::Debug for RuntimeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

// Nobody changes an error that crossed a panic. Only what a store's error keeps as its source hides that from the compiler.
impl UnwindSafe for RuntimeError {}
impl RefUnwindSafe for RuntimeError {}

impl Runtime {
    /// A runtime without services.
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

    /// Adds the relay of an outbox table that exists already; metrics and readiness call it `name`.
    pub fn with_claim_relay<C: ClaimSource>(mut self, name: &str, relay: ClaimRelay<C>) -> Self {
        let (name, relay) = (Arc::<str>::from(name), Arc::new(relay));
        self.starts.push(Box::new(move |tasks, context| start_claims(&name, &relay, tasks, context.stall)));
        self
    }

    /// How long stopping may take (5 s by default). Handlers and calls have half of it; what is not done by
    /// then is cut off, handed back, and done again at the next start.
    pub fn grace(mut self, grace: Duration) -> Self {
        self.grace = Some(grace);
        self
    }

    /// How long a task may give no sign of life before it is started again (30 s by default; not
    /// under a second). Those that handle messages have twice the longest deadline of a handler on top.
    pub fn stalled_after(mut self, limit: Duration) -> Self {
        self.stall = Some(limit.max(Duration::from_secs(1)));
        self
    }

    /// The flow of all services together: who consumes and emits what. [`Runtime::map`] has more, and is what to leave for
    /// `malote map`.
    pub fn flow(&self) -> &Flow {
        &self.map.flow
    }

    /// The flow, with what the services say of their events. `malote map` puts the maps of all programs together, checks
    /// them and draws them. Keep this program's map as `flow.json` beside its code, and a test that it is fresh:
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

    /// Tells in `health` whether every part is at work, beside what others tell there.
    pub fn with_health(mut self, health: Health) -> Self {
        self.health = health;
        self
    }

    /// Tells, while it runs, whether every part is at work.
    pub fn health(&self) -> Health {
        self.health.clone()
    }

    /// Runs until `stop` resolves, then takes nothing new, finishes what is under way, gives back
    /// its leases and returns.
    ///
    /// # Errors
    /// When a service contradicts itself or another one, or its database is a standby. Events that nobody consumes are no
    /// error here, because another process may do it; see [`Flow::check`].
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

/// Resolves when the first answer of a service's database is that it takes no writes.
async fn refusal<S: Store>(service: Arc<str>, store: S) -> RuntimeError {
    loop {
        match store.takes_writes().await {
            Err(error) if error.class == Class::Final => {
                return RuntimeError::NoWrites(service.to_string(), error);
            }
            Ok(()) => return std::future::pending().await,
            // it is away, of which its tasks tell
            Err(_) => tokio::time::sleep(STARTUP_RETRY).await,
        }
    }
}

fn start<S: ServiceStore>(service: &Arc<Service<S>>, tasks: &mut Supervisor, context: TaskContext) {
    let (who, stall) = (context.who, context.stall);
    // an attempt at a message may take all the time that it has, and so may what its end has to wait for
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
    // a batch may take all the time that the transport has for its answer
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
    // nothing stands still yet, and the transport may take its time to answer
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
