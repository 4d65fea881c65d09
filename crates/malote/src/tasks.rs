//! The background tasks of a service: the relay publishes its outbox, the consumer handles incoming messages, and others
//! retry, fire timers, delete old rows and record metrics. `supervise.rs` restarts them when they fail.

use crate::{
    AdoptedRelay, Timing,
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
use malote_core::{ClaimSource, ProcessId, ServiceStore, Store, retry::Backoff};
use std::{sync::Arc, time::Duration};
use tokio::sync::Notify;

/// What the tasks of all services share.
#[derive(Clone, Copy)]
pub(crate) struct TaskContext {
    pub process_id: ProcessId,
    pub stall: Duration,
    pub timing: Timing,
}

// These compile all tasks for each store in this crate, or every program would at each of its builds (decision 29).
#[cfg(feature = "sqlite")]
static _SQLITE: fn(&Arc<Service<crate::sqlite::Sqlite>>, &mut Supervisor, TaskContext) = start;
#[cfg(feature = "postgres")]
static _POSTGRES: fn(&Arc<Service<crate::postgres::Postgres>>, &mut Supervisor, TaskContext) = start;

/// Starts the tasks of a service. Never inlined, so that other crates can link to the precompiled copies.
#[inline(never)]
pub(crate) fn start<S: ServiceStore>(service: &Arc<Service<S>>, tasks: &mut Supervisor, context: TaskContext) {
    let TaskContext { process_id, stall, timing } = context;
    let attempt = attempt_limit(service.longest(), stall);
    // a step of the janitor works through many rows
    let patient = attempt.max(stall * 20);
    let part = |task, limit| Part { service: service.name.clone(), task, limit, backoff: service.settings.backoff };
    let shared_service = || service.clone();
    if service.settings.relay {
        let (service, limit) = (shared_service(), stall.max(service.settings.lease * 2));
        tasks.keep(part("relay", limit), move |heartbeat| relay(service.clone(), process_id, heartbeat));
    }
    let observed = shared_service();
    tasks.keep(part("observer", stall), move |heartbeat| observe(observed.clone(), heartbeat));
    if service.settings.only_relay {
        return;
    }
    if !service.routes.is_empty() {
        let parked = Arc::new(Notify::new());
        let (service, on_parked) = (shared_service(), parked.clone());
        tasks.keep(part("consumer", attempt), move |heartbeat| {
            consume(service.clone(), process_id, heartbeat, on_parked.clone())
        });
        let service = shared_service();
        tasks.keep(part("retries", attempt), move |heartbeat| {
            retry(service.clone(), process_id, heartbeat, parked.clone())
        });
        let service = shared_service();
        tasks.keep(part("backlog", stall), move |heartbeat| monitor_backlog(service.clone(), heartbeat));
    }
    if let Some(sagas) = &service.sagas {
        let (coordinator, limit) = (sagas.coordinator().clone(), service.settings.retry.deadline);
        tasks.keep(part("sagas", stall.max(limit.saturating_mul(2))), move |heartbeat| {
            let worker = ActionWorker::new(coordinator.clone(), limit, timing.saga_poll, heartbeat);
            async move { Ok(worker.run().await?) }
        });
    }
    let service = shared_service();
    tasks.keep(part("timers", stall), move |heartbeat| fire_timers(service.clone(), heartbeat));
    let service = shared_service();
    tasks.keep(part("janitor", patient), move |heartbeat| run_janitor(service.clone(), process_id, heartbeat));
}

/// How long a task that runs handlers may go without a heartbeat. An attempt may use its whole deadline, and then wait as
/// long again to finish.
pub(crate) fn attempt_limit(deadline: Duration, stall: Duration) -> Duration {
    deadline.saturating_mul(2).saturating_add(stall)
}

pub(crate) fn start_claims<C: ClaimSource>(
    name: &Arc<str>,
    relay: &Arc<AdoptedRelay<C>>,
    tasks: &mut Supervisor,
    stall: Duration,
) {
    let part = |task, limit| Part { service: name.clone(), task, limit, backoff: Backoff::default() };
    let (service, publishing) = (name.clone(), relay.clone());
    // a batch may use the transport's whole timeout
    tasks.keep(part("relay", stall + relay.longest()), move |heartbeat| {
        let (service, relay) = (service.clone(), publishing.clone());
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

async fn relay<S: Store>(service: Arc<Service<S>>, process_id: ProcessId, heartbeat: Heartbeat) -> Ended {
    ensure(&service, service.topology().emitted_topics(), &heartbeat).await?;
    Ok(Relay::new(service, process_id, heartbeat).run().await?)
}

async fn consume<S: ServiceStore>(
    service: Arc<Service<S>>,
    process_id: ProcessId,
    heartbeat: Heartbeat,
    parked: Arc<Notify>,
) -> Ended {
    ensure(&service, service.topology().topics(), &heartbeat).await?;
    Ok(Consumer::new(service, process_id, heartbeat, parked).run().await?)
}

async fn retry<S: ServiceStore>(
    service: Arc<Service<S>>,
    process_id: ProcessId,
    heartbeat: Heartbeat,
    parked: Arc<Notify>,
) -> Ended {
    Retrier::new(service, process_id, heartbeat, parked).run().await;
    Ok(())
}

async fn fire_timers<S: ServiceStore>(service: Arc<Service<S>>, heartbeat: Heartbeat) -> Ended {
    TimerTask::new(service, heartbeat).run().await;
    Ok(())
}

async fn run_janitor<S: ServiceStore>(service: Arc<Service<S>>, process_id: ProcessId, heartbeat: Heartbeat) -> Ended {
    let refused = |why: Option<&str>| match why {
        None => heartbeat.working(),
        Some(why) => heartbeat.failing(format!("the inbox is not cleaned up: {why}")),
    };
    Ok(Janitor::new(service, process_id, heartbeat.stop().clone()).run(|| heartbeat.advanced(), refused).await?)
}

async fn monitor_backlog<S: ServiceStore>(service: Arc<Service<S>>, heartbeat: Heartbeat) -> Ended {
    let report_stall = |why: Option<&str>| match why {
        None => heartbeat.working(),
        Some(why) => heartbeat.failing(why),
    };
    // nothing is stalled yet, and the transport may be slow to answer
    heartbeat.working();
    BacklogMonitor::new(service, heartbeat.stop().clone()).run(|| heartbeat.advanced(), report_stall).await;
    Ok(())
}

async fn observe<S: ServiceStore>(service: Arc<Service<S>>, heartbeat: Heartbeat) -> Ended {
    Ok(Observer::new(service, heartbeat.stop().clone()).run(heartbeat.health(), || heartbeat.working()).await?)
}

async fn ensure<S: Store>(service: &Service<S>, topics: Vec<String>, heartbeat: &Heartbeat) -> Ended {
    let there = heartbeat.stop().run_until_cancelled(service.transport.ensure(&topics)).await;
    Ok(there.unwrap_or(Ok(()))?)
}
