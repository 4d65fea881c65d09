//! The background tasks of a service: the relay publishes its outbox, the consumer handles incoming messages, and others
//! retry, fire timers, delete old rows and record metrics. `health/supervise.rs` restarts them when they fail.

pub(crate) mod backlog;
pub(crate) mod coordinator;
pub(crate) mod janitor;
pub(crate) mod observer;
pub(crate) mod pause;
pub(crate) mod process_findings;
pub(crate) mod routing;
mod stalled_loops;
pub(crate) mod timer;

use crate::{
    consumer::{Consumer, Engine},
    context::ServiceContext,
    handler::availability::Availability,
    health::supervise::{Ended, Heartbeat, Part, StartTask, Supervisor, attempt_limit},
    identity::{IdentityCheck, IdentityGate, Role, Subject},
    relay::{AdoptedRelay, Position, Relay},
    saga::ActionWorker,
    tasks::{backlog::BacklogMonitor, janitor::Janitor, observer::Observer, pause::PauseGate, timer::TimerTask},
    time::timing::Timing,
};
use malote_core::{BoxFuture, ClaimSource, ProcessId, ServiceStore, Store, internal::delivery::Origin, retry::Backoff};
use std::convert::Infallible;
use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering::Relaxed},
    },
    time::Duration,
};
use tokio::sync::Mutex;

/// What the tasks of all services share.
#[derive(Clone, Copy)]
pub(crate) struct TaskContext {
    pub process_id: ProcessId,
    pub stall: Duration,
    pub timing: Timing,
}

// These compile all tasks for each store in this crate, or every program would at each of its builds (docs/design/code.md).
#[cfg(feature = "sqlite")]
static _SQLITE: fn(&Arc<ServiceContext<malote_sqlite::Sqlite>>, &mut Supervisor, TaskContext) = start;
#[cfg(feature = "postgres")]
static _POSTGRES: fn(&Arc<ServiceContext<malote_postgres::Postgres>>, &mut Supervisor, TaskContext) = start;

/// Starts the tasks of a service. Never inlined, so that other crates can link to the precompiled copies.
#[inline(never)]
pub(crate) fn start<S: ServiceStore>(service: &Arc<ServiceContext<S>>, tasks: &mut Supervisor, context: TaskContext) {
    let TaskContext { process_id, stall, timing } = context;
    let attempt = attempt_limit(service.longest(), stall);
    // a step of the janitor works through many rows
    let patient = attempt.max(stall * 20);
    let part = |task, limit| Part { service: service.name.clone(), task, limit, backoff: service.settings.backoff };
    let shared_service = || service.clone();
    let subject = service.store.internal().map(|store| Subject {
        name: service.name.clone(),
        types: service.routes.keys().filter(|_| !service.settings.only_relay).cloned().collect(),
        original_name: service.original_name.clone(),
        store: store.identities(),
        transport: service.transport.clone(),
    });
    let identity = check_identity(tasks, part("identity", stall), subject, timing);
    let consumes = !service.routes.is_empty() && !service.settings.only_relay;
    let engine = consumes.then(|| Engine::new(shared_service(), process_id));
    let pause = PauseGate::new(shared_service(), engine.clone());
    let mut tasks = StoreTasks { tasks, identity, store: &service.store, pause };
    if service.settings.relay {
        let (service, limit) = (shared_service(), stall.max(service.settings.lease * 2));
        let position = Position::new(service.store.clone(), |store| Some(store));
        tasks.keep_gated(part("relay", limit), Role::Relay, move |heartbeat| {
            relay(service.clone(), position.clone(), process_id, heartbeat)
        });
    }
    let observed = shared_service();
    tasks.keep(part("observer", stall), move |heartbeat| observe(observed.clone(), heartbeat));
    if service.settings.only_relay {
        return;
    }
    if !service.formats.is_empty() {
        let service = shared_service();
        // not restarted after a failover, which would undo a later deploy
        tasks.tasks.keep(part("formats", stall), move |heartbeat| store_formats(service.clone(), heartbeat));
    }
    start_consumer(service, &mut tasks, engine, context);
    if let Some(load) = service.load_documents {
        let (service, identity) = (shared_service(), tasks.identity.clone());
        tasks.keep(part("coordinator", stall), move |heartbeat| {
            coordinator::run(service.clone(), load, identity.clone(), context, heartbeat)
        });
    }
    let (service, janitor) = (shared_service(), part("janitor", patient));
    tasks.tasks.mark_auxiliary(&janitor);
    tasks.keep(janitor, move |heartbeat| run_janitor(service.clone(), process_id, heartbeat));
}

/// Starts the tasks that a sidecar's coordinator does not share with it.
pub(crate) fn start_coordinator<S: ServiceStore>(
    service: &Arc<ServiceContext<S>>,
    tasks: &mut Supervisor,
    identity: IdentityGate,
    context: TaskContext,
) {
    let engine = Some(Engine::new(service.clone(), context.process_id));
    let pause = PauseGate::new(service.clone(), engine.clone());
    let (mut tasks, observed) = (StoreTasks { tasks, identity, store: &service.store, pause }, service.clone());
    let part = Part {
        service: service.name.clone(),
        task: "observer",
        limit: context.stall,
        backoff: service.settings.backoff,
    };
    tasks.keep(part, move |heartbeat| coordinator::observe(observed.clone(), heartbeat));
    start_consumer(service, &mut tasks, engine, context);
}

/// Starts the tasks that handle messages, saga actions and timers.
fn start_consumer<S: ServiceStore>(
    service: &Arc<ServiceContext<S>>,
    tasks: &mut StoreTasks<'_, S>,
    engine: Option<Arc<Engine<S>>>,
    TaskContext { stall, timing, .. }: TaskContext,
) {
    let attempt = attempt_limit(service.longest(), stall);
    let part = |task, limit| Part { service: service.name.clone(), task, limit, backoff: service.settings.backoff };
    let shared_service = || service.clone();
    service.request_cancellation_scan();
    if let Some(engine) = engine {
        let application = service.application.as_ref().map(|application| application.availability().clone());
        if let Some(application) = application.clone() {
            let name = service.name.clone();
            tasks.tasks.keep(part("application", stall), move |heartbeat| {
                application.clone().monitor(name.clone(), heartbeat)
            });
        }
        let shared_engine = engine.clone();
        tasks.keep_delivering(part("consumer", attempt), Role::Consumer, application.clone(), move |heartbeat| {
            consume(shared_engine.clone(), heartbeat)
        });
        tasks.keep_delivering(part("retries", attempt), Role::Local, application, move |heartbeat| {
            retry(engine.clone(), heartbeat)
        });
        let service = shared_service();
        tasks.keep_unless_paused(part("backlog", stall), Role::Local, move |heartbeat| {
            monitor_backlog(service.clone(), heartbeat)
        });
    }
    if let Some(sagas) = &service.sagas {
        let (coordinator, limit) = (sagas.coordinator().clone(), service.settings.retry.deadline);
        let (service, has_run) = (shared_service(), AtomicBool::new(false));
        tasks.keep_gated(part("sagas", stall.max(limit.saturating_mul(2))), Role::Local, move |heartbeat| {
            // a failover restarts this task
            if has_run.swap(true, Relaxed) {
                service.request_cancellation_scan();
            }
            let (service, work) = (service.clone(), service.work.clone());
            let worker = ActionWorker::new(coordinator.clone(), limit, timing.saga_poll, work, heartbeat);
            async move {
                tokio::select! {
                    ended = Box::pin(worker.run()) => Ok(ended?),
                    never = Box::pin(serve_cancellation_scans(&service)) => match never {},
                }
            }
        });
    }
    let service = shared_service();
    tasks.keep_unless_paused(part("timers", stall), Role::Local, move |heartbeat| {
        fire_timers(service.clone(), heartbeat)
    });
}

/// Starts the identity check, and returns the gate that it controls.
pub(crate) fn check_identity(
    tasks: &mut Supervisor,
    part: Part,
    subject: Option<Subject>,
    timing: Timing,
) -> IdentityGate {
    let Some(subject) = subject else {
        tracing::info!(service = %part.service, "identity not checked: the identity tables are missing or not accessible");
        return IdentityGate::open();
    };
    let gate = IdentityGate::default();
    let check = Arc::new(Mutex::new(IdentityCheck::new(subject, gate.clone(), timing)));
    tasks.keep(part, move |heartbeat| {
        let check = check.clone();
        async move {
            check.lock().await.run(&heartbeat).await;
            Ok(())
        }
    });
    gate
}

/// Starts tasks that use a store.
struct StoreTasks<'a, S: ServiceStore> {
    tasks: &'a mut Supervisor,
    store: &'a S,
    identity: IdentityGate,
    pause: Arc<PauseGate<S>>,
}

impl<S: ServiceStore> StoreTasks<'_, S> {
    /// Like [`Supervisor::keep`]. Also restarts the task after a failover, since it may be waiting for a server that hangs.
    fn keep<F>(&mut self, part: Part, start: impl Fn(Heartbeat) -> F + Send + 'static)
    where
        F: Future<Output = Ended> + Send + 'static,
    {
        let store = self.store.clone();
        self.tasks.keep(part, move |heartbeat| until_failover(store.clone(), Box::pin(start(heartbeat))));
    }

    /// The same for a task that the identity check can hold back.
    fn keep_gated<F>(&mut self, part: Part, role: Role, start: impl Fn(Heartbeat) -> F + Send + Sync + 'static)
    where
        F: Future<Output = Ended> + Send + 'static,
    {
        let (gate, start): (_, StartTask) = (self.identity.clone(), Arc::new(move |beat| Box::pin(start(beat))));
        self.keep(part, move |heartbeat| gate.clone().run(role, heartbeat, start.clone()));
    }

    /// The same for a task that rests while an operator has paused the consumer.
    fn keep_unless_paused<F>(&mut self, part: Part, role: Role, start: impl Fn(Heartbeat) -> F + Send + Sync + 'static)
    where
        F: Future<Output = Ended> + Send + 'static,
    {
        let (pause, start): (_, StartTask) = (self.pause.clone(), Arc::new(move |beat| Box::pin(start(beat))));
        self.keep_gated(part, role, move |heartbeat| pause.clone().run(heartbeat, start.clone()));
    }

    /// The same for a task that also rests while a sidecar's application is down.
    fn keep_delivering<F>(
        &mut self,
        part: Part,
        role: Role,
        application: Option<Availability>,
        start: impl Fn(Heartbeat) -> F + Send + Sync + 'static,
    ) where
        F: Future<Output = Ended> + Send + 'static,
    {
        let Some(application) = application else { return self.keep_unless_paused(part, role, start) };
        let start: StartTask = Arc::new(move |beat| Box::pin(start(beat)));
        self.keep_unless_paused(part, role, move |heartbeat| application.clone().while_up(heartbeat, start.clone()));
    }
}

async fn until_failover<S: ServiceStore>(store: S, task: BoxFuture<'static, Ended>) -> Ended {
    let Some(store) = store.internal() else { return task.await };
    tokio::select! {
        ended = task => ended,
        () = store.failed_over() => Err("the database server has restarted, or is another".into()),
    }
}

pub(crate) fn start_claims<C: ClaimSource>(
    name: &Arc<str>,
    relay: &Arc<AdoptedRelay<C>>,
    tasks: &mut Supervisor,
    TaskContext { stall, timing, .. }: TaskContext,
) {
    let part = |task, limit| Part { service: name.clone(), task, limit, backoff: Backoff::default() };
    let (service, publishing) = (name.clone(), relay.clone());
    let gate = check_identity(tasks, part("identity", stall), relay.identity(name.clone()), timing);
    let publish: StartTask = Arc::new(move |heartbeat| {
        let (service, relay) = (service.clone(), publishing.clone());
        Box::pin(async move {
            relay.run(&service, heartbeat.stop(), Some(&heartbeat)).await;
            Ok(())
        })
    });
    // a batch may use the transport's whole timeout
    tasks.keep(part("relay", stall + relay.longest()), move |heartbeat| {
        gate.clone().run(Role::Relay, heartbeat, publish.clone())
    });
    let (service, watched) = (name.clone(), relay.clone());
    tasks.keep(part("observer", stall), move |heartbeat| {
        let (service, relay) = (service.clone(), watched.clone());
        async move { Ok(relay.watch(&service, &heartbeat).await?) }
    });
}

async fn relay<S: Store>(
    service: Arc<ServiceContext<S>>,
    position: Position<S>,
    process_id: ProcessId,
    heartbeat: Heartbeat,
) -> Ended {
    if let Err(error) = ensure(&service, service.topology().emitted_topics(), &heartbeat).await {
        // if the broker answers, the fault is a topic's, and holds up only that topic's rows
        ensure(&service, Vec::new(), &heartbeat).await?;
        tracing::warn!(service = %service.name, "events for an unavailable topic stay in the outbox: {error}");
    }
    Ok(Relay::new(service, position, process_id, heartbeat).run().await?)
}

async fn store_formats<S: ServiceStore>(service: Arc<ServiceContext<S>>, heartbeat: Heartbeat) -> Ended {
    service.store_relay_formats().await?;
    heartbeat.working();
    heartbeat.idle(heartbeat.stop().cancelled()).await;
    Ok(())
}

async fn consume<S: ServiceStore>(engine: Arc<Engine<S>>, heartbeat: Heartbeat) -> Ended {
    Consumer::new(engine, Origin::Transport, heartbeat).consume().await
}

async fn retry<S: ServiceStore>(engine: Arc<Engine<S>>, heartbeat: Heartbeat) -> Ended {
    Consumer::new(engine, Origin::Parked, heartbeat).retry().await;
    Ok(())
}

async fn fire_timers<S: ServiceStore>(service: Arc<ServiceContext<S>>, heartbeat: Heartbeat) -> Ended {
    TimerTask::new(service, heartbeat).run().await;
    Ok(())
}

async fn run_janitor<S: ServiceStore>(
    service: Arc<ServiceContext<S>>,
    process_id: ProcessId,
    heartbeat: Heartbeat,
) -> Ended {
    let report = |why: Option<&str>| match why {
        None => heartbeat.working(),
        Some(why) => heartbeat.failing(why),
    };
    Ok(Janitor::new(service, process_id, heartbeat.stop().clone()).run(|| heartbeat.advanced(), report).await?)
}

async fn monitor_backlog<S: ServiceStore>(service: Arc<ServiceContext<S>>, heartbeat: Heartbeat) -> Ended {
    let report_stall = |why: Option<&str>| match why {
        None => heartbeat.working(),
        Some(why) => heartbeat.failing(why),
    };
    // nothing is stalled yet, and the transport may be slow to answer
    heartbeat.working();
    BacklogMonitor::new(service, heartbeat.stop().clone()).run(|| heartbeat.advanced(), report_stall).await;
    Ok(())
}

async fn observe<S: ServiceStore>(service: Arc<ServiceContext<S>>, heartbeat: Heartbeat) -> Ended {
    Ok(Observer::new(service, heartbeat.stop().clone()).run(heartbeat.health(), || heartbeat.working()).await?)
}

async fn ensure<S: Store>(service: &ServiceContext<S>, topics: Vec<String>, heartbeat: &Heartbeat) -> Ended {
    let there = heartbeat.stop().run_until_cancelled(service.transport.ensure(&topics)).await;
    Ok(there.unwrap_or(Ok(()))?)
}

async fn serve_cancellation_scans<S: ServiceStore>(service: &ServiceContext<S>) -> Infallible {
    match service.scanner() {
        Some(scanner) => scanner.serve_cancellation_scans(service.settings.backoff).await,
        None => std::future::pending().await,
    }
}
