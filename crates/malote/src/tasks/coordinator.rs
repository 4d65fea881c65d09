//! Coordinates a sidecar's stored saga documents as a second consumer, which does not depend on the application.
//!
//! The consumer is rebuilt whenever the stored documents change. It shares the sidecar's connections, relay, janitor and polls.

use super::{TaskContext, process_findings, routing::RoutingWriter};
use crate::{
    context::{LoadDocuments, ServiceContext, settings::Settings},
    health::supervise::{Ended, Heartbeat, Part, Supervisor},
    identity::{IdentityGate, Subject},
    saga::{Sagas, timer_type},
    tasks,
};
use malote_core::{
    ServiceStore, chain,
    internal::{document::Document, routing::coordinator_name},
    retry::Policy,
};
use std::sync::Arc;
use tokio::{sync::watch, time::sleep};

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
    loop {
        let next = Box::pin(next_documents(&sidecar, load, &mut known, &heartbeat));
        let next = heartbeat.idle(heartbeat.stop().run_until_cancelled(next)).await;
        heartbeat.idle(std::mem::replace(&mut running, heartbeat.supervisor()).stop()).await;
        let Some(documents) = next else { break };
        if !documents.is_empty() {
            let gate = identity.get_or_insert_with(|| check_identity(&sidecar, &mut checks, context)).clone();
            tasks::start_coordinator(&Arc::new(build(&sidecar, &documents)), &mut running, gate, context);
        }
        heartbeat.working();
    }
    checks.stop().await;
    Ok(())
}

/// Waits until the documents differ from those with the hash `known`. After an error, the running ones continue.
async fn next_documents<S: ServiceStore>(
    sidecar: &ServiceContext<S>,
    load: LoadDocuments<S>,
    known: &mut Option<i64>,
    heartbeat: &Heartbeat,
) -> Vec<Document> {
    let (interval, last) = (sidecar.settings.timing.saga_poll, *known);
    loop {
        let changed = async {
            // the hash first, so that a later change is noticed
            let hash = sidecar.query_work().await?.1.map_or(0, |work| work.documents);
            if Some(hash) == last {
                return Ok(None);
            }
            load(&sidecar.store, &sidecar.name).await.map(|documents| Some((hash, documents)))
        };
        match changed.await {
            Ok(Some((hash, documents))) => {
                *known = Some(hash);
                return documents;
            }
            Ok(None) => {
                heartbeat.working();
                sleep(interval).await;
                sidecar.work.wait_for(interval.saturating_mul(2), |work| Some(work.documents) != last).await;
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
