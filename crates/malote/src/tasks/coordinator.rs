//! Coordinates a sidecar's stored saga documents as a second consumer, which does not depend on the application.
//!
//! The consumer is rebuilt whenever the stored documents change. It shares the sidecar's connections, relay, janitor and polls.

use super::{TaskContext, process_findings, routing::RoutingWriter, stalled_loops};
use crate::{
    context::{LoadDocuments, ServiceContext, settings::Settings},
    health::supervise::{Ended, Heartbeat, Part, Supervisor},
    identity::{IdentityGate, Subject},
    saga::{Sagas, timer_type},
    tasks,
};
use malote_core::{
    ServiceStore, StoreError, chain,
    inspect::ConsumerProcess,
    internal::{document::Document, formats::processes_before_0_7, routing::coordinator_name},
    retry::Policy,
};
use std::sync::Arc;
use tokio::{
    sync::watch,
    time::{sleep, timeout},
};

/// The shared poll does not show processes of earlier releases, so a coordinator with loops looks for them this seldom.
const POLLS_PER_RELEASE_CHECK: u32 = 10;

/// Runs the coordinator of the stored documents, if there are any, until the shutdown.
pub(crate) async fn run<S: ServiceStore>(
    sidecar: Arc<ServiceContext<S>>,
    load: LoadDocuments<S>,
    identity: IdentityGate,
    context: TaskContext,
    heartbeat: Heartbeat,
) -> Ended {
    // a sidecar without handlers claims no consumer group, so its coordinator has to
    let mut identity = (!sidecar.routes.is_empty()).then_some(identity);
    let (mut checks, mut running, mut known) = (heartbeat.supervisor(), heartbeat.supervisor(), None);
    let mut resumable = Vec::new();
    loop {
        let next = Box::pin(async {
            // beside the running coordinator, so that a long search delays no saga
            let resume = async {
                stalled_loops::resume(&sidecar, &resumable).await;
                std::future::pending().await
            };
            tokio::select! {
                documents = next_documents(&sidecar, load, &mut known, &heartbeat) => documents,
                never = resume => never,
            }
        });
        let next = heartbeat.idle(heartbeat.stop().run_until_cancelled(next)).await;
        heartbeat.idle(std::mem::replace(&mut running, heartbeat.supervisor()).stop()).await;
        let Some(documents) = next else { break };
        if !documents.is_empty() {
            let gate = identity.get_or_insert_with(|| check_identity(&sidecar, &mut checks, context)).clone();
            tasks::start_coordinator(&Arc::new(build(&sidecar, &documents)), &mut running, gate, context);
        }
        resumable = if known.is_some_and(|known| known.awaits_earlier_release) { Vec::new() } else { documents };
        heartbeat.working();
    }
    checks.stop().await;
    Ok(())
}

/// What the running coordinator was built from.
#[derive(Clone, Copy)]
struct Loaded {
    /// That of the documents.
    hash: i64,
    has_loop: bool,
    /// Whether it begins no loops, because a process of an earlier release may still run. That would not continue them.
    awaits_earlier_release: bool,
}

async fn load_if_changed<S: ServiceStore>(
    sidecar: &ServiceContext<S>,
    load: LoadDocuments<S>,
    known: Option<Loaded>,
) -> Result<Option<(Loaded, Vec<Document>)>, StoreError> {
    // the hash first, so that a later change is noticed
    let hash = sidecar.query_work().await?.1.map_or(0, |work| work.documents);
    if let Some(known) = known
        && known.hash == hash
        && (!known.has_loop || known.awaits_earlier_release == has_earlier_release(sidecar).await?)
    {
        return Ok(None);
    }
    let mut documents = load(&sidecar.store, &sidecar.name).await?;
    let has_loop = documents.iter().any(Document::has_loop);
    let awaits_earlier_release = has_loop && has_earlier_release(sidecar).await?;
    if awaits_earlier_release {
        tracing::warn!(service = %sidecar.name,
            "a process of a release before 0.7.0 may still run, so steps with `each` send all their elements at once until it has stopped");
        documents = documents.into_iter().map(Document::beside_earlier_coordinator).collect();
    }
    Ok(Some((Loaded { hash, has_loop, awaits_earlier_release }, documents)))
}

async fn has_earlier_release<S: ServiceStore>(sidecar: &ServiceContext<S>) -> Result<bool, StoreError> {
    let settings = sidecar.store.settings(ConsumerProcess::PREFIX).await?;
    Ok(!processes_before_0_7(&settings, sidecar.outbox().clock().now()).is_empty())
}

/// Waits until the coordinator must be built anew. After an error, the running ones continue.
async fn next_documents<S: ServiceStore>(
    sidecar: &ServiceContext<S>,
    load: LoadDocuments<S>,
    known: &mut Option<Loaded>,
    heartbeat: &Heartbeat,
) -> Vec<Document> {
    let interval = sidecar.settings.timing.saga_poll;
    let last = known.map(|known| known.hash);
    loop {
        match load_if_changed(sidecar, load, *known).await {
            Ok(Some((loaded, documents))) => {
                *known = Some(loaded);
                return documents;
            }
            Ok(None) => {
                heartbeat.working();
                sleep(interval).await;
                let change = sidecar.work.wait_for(interval.saturating_mul(2), |work| Some(work.documents) != last);
                if known.is_some_and(|known| known.has_loop) {
                    let _ = timeout(interval.saturating_mul(POLLS_PER_RELEASE_CHECK), change).await;
                } else {
                    change.await;
                }
            }
            Err(error) => {
                heartbeat.failing(chain(&error));
                sleep(interval).await;
            }
        }
    }
}

fn check_identity<S: ServiceStore>(
    sidecar: &ServiceContext<S>,
    checks: &mut Supervisor,
    context: TaskContext,
) -> IdentityGate {
    let name: Arc<str> = coordinator_name(&sidecar.name).into();
    let subject = sidecar.store.internal().map(|store| Subject {
        name: name.clone(),
        types: vec![timer_type(&sidecar.name).name],
        original_name: Arc::default(),
        store: store.identities(),
        transport: sidecar.transport.clone(),
    });
    let part = Part { service: name, task: "identity", limit: context.stall, backoff: sidecar.settings.backoff };
    tasks::check_identity(checks, part, subject, context.timing)
}

/// Its faults are not read: each document was checked before it was stored, and versions may have one reply on two topics.
fn build<S: ServiceStore>(sidecar: &Arc<ServiceContext<S>>, documents: &[Document]) -> ServiceContext<S> {
    let name = coordinator_name(&sidecar.name);
    let versions = Vec::from_iter(documents.iter().map(|of| format!("{} version {}", of.name(), of.version())));
    tracing::info!(service = %name, "coordinates {}", versions.join(", "));
    let sagas = Sagas::new(&sidecar.name, sidecar.store.clone()).consumed_as(&name);
    let mut service = ServiceContext::new(&name, sidecar.store.clone(), sidecar.transport.clone());
    // the sidecar's retry settings are meant for requests
    service.settings = Settings { retry: Policy::default(), ..sidecar.settings };
    service.parent = Some(sidecar.clone());
    let documents = Vec::from_iter(documents.iter().map(|it| it.clone().with_waivers(&sidecar.waivers)));
    service.add_sagas(documents.iter().fold(sagas, Sagas::define_document));
    service
}

/// Stores a coordinator's declaration, traffic and findings, from the polls of its sidecar's observer.
pub(crate) async fn observe<S: ServiceStore>(service: Arc<ServiceContext<S>>, heartbeat: Heartbeat) -> Ended {
    let (Some(sidecar), Some(writer)) = (&service.parent, RoutingWriter::start(&service).await) else { return Ok(()) };
    heartbeat.working();
    let mut shared = sidecar.routing.subscribe();
    let (own, polls) = watch::channel(shared.borrow().clone());
    // the writer ends when `own` is dropped
    let forward = heartbeat.stop().run_until_cancelled(async move {
        while shared.changed().await.is_ok() {
            own.send_replace(shared.borrow_and_update().clone());
        }
    });
    tokio::select! {
        _ = heartbeat.idle(Box::pin(futures::future::join(forward, writer.run(polls)))) => Ok(()),
        never = Box::pin(process_findings::run(&service, heartbeat.health())) => match never {},
    }
}
