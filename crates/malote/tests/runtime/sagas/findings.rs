//! Sagas that turn back are a finding only if their commands fail or get no reply.
use super::shop::*;
use crate::{common::*, supervision::metric_sum};
use malote::{
    Event, Service, Transaction,
    saga::{Saga, Sagas, Status, step, wait_for},
};
use malote_core::internal::diagnosis::{Finding, Kind, Severity, Snapshot, diagnose};
use std::time::Duration;
use uuid::Uuid;

on_each_store!(
    rejected_commands_are_a_warning_for_an_hour,
    the_warning_ends_when_half_of_the_sagas_complete,
    commands_without_a_reply_are_a_warning_and_a_metric,
    refusals_are_no_finding,
    expired_waits_are_no_finding,
);

const AT_ONCE: Duration = Duration::from_millis(1);

async fn failing(store: &impl TestStore) -> Option<Finding> {
    let service = malote::snapshot::read_service("order", store).await.unwrap();
    assert!(service.unknown.is_empty(), "{:?}", service.unknown);
    let findings = diagnose(&Snapshot { services: vec![service], ..Snapshot::default() });
    findings.into_iter().find(|finding| finding.kind == Kind::FailingSagas)
}

async fn end_five<S: TestStore>(shop: &Shop<S>, sagas: &Sagas<S>, status: Status) -> Vec<Uuid> {
    let ids = shop.buy_many(sagas, 5).await;
    for id in &ids {
        ended(sagas, *id, status).await;
    }
    ids
}

async fn rejected_commands_are_a_warning_for_an_hour<S: TestStore>(shop: Shop<S>) {
    shop.script.always(Reserve::TYPE, Behavior::Rejects);
    let sagas = shop.purchases([1]);
    let running = shop.start_all(&sagas).await;
    let ids = end_five(&shop, &sagas, Status::Compensated).await;
    running.stop().await;
    let finding = failing(&shop.order).await.expect("a finding");
    assert_eq!(finding.severity, Severity::Warning);
    assert_eq!(
        finding.summary,
        "sagas of purchase are failing: 5 of the last 5 had to compensate because a command failed or got no reply, at reserve stock"
    );
    let command = finding.commands[0].words.join(" ");
    assert!(ids.iter().any(|id| command == format!("show {id}")), "{command}");
    assert!(!finding.commands[0].is_for_service, "the participant has the failure");
    shop.order.advance_clock(2 * HOUR).await;
    assert_eq!(failing(&shop.order).await, None);
}

async fn the_warning_ends_when_half_of_the_sagas_complete<S: TestStore>(shop: Shop<S>) {
    shop.script.always(Reserve::TYPE, Behavior::Rejects);
    let sagas = shop.purchases([1]);
    let running = shop.start_all(&sagas).await;
    end_five(&shop, &sagas, Status::Compensated).await;
    assert!(failing(&shop.order).await.is_some());
    shop.script.recovers(Reserve::TYPE);
    end_five(&shop, &sagas, Status::Completed).await;
    assert_eq!(failing(&shop.order).await, None);
    running.stop().await;
}

/// The compensations get no reply either, so these sagas do not end.
async fn commands_without_a_reply_are_a_warning_and_a_metric<S: TestStore>(shop: Shop<S>) {
    malote::telemetry::metrics::install().expect("a recorder");
    // a process counts its services by name
    let name = format!("unanswered-{}", std::any::type_name::<S>().rsplit("::").next().unwrap());
    let undo = malote::saga::compensation(|id: &Uuid| Release::from(*id)).within(HOUR);
    let ask = step("reserve stock", |id: &Uuid| Reserve::from(*id)).within(AT_ONCE).undone_by(undo);
    let sagas = Sagas::new(&name, shop.order.clone()).define(Saga::named("purchase", 1).step(ask));
    let mut tx = malote::Outbox::new(&name, shop.order.clone()).begin().await.unwrap();
    for _ in 0..5 {
        let id = Uuid::now_v7();
        sagas.start(&mut tx, "purchase", id, &id).await.unwrap();
    }
    tx.commit().await.unwrap();
    let running = serve(Service::new(&name, shop.order.clone(), shop.log.clone()).sagas(sagas)).await;
    let labels = format!("service=\"{name}\",kind=\"failing_sagas\",severity=\"warning\"");
    wait_until("the finding is counted", async || metric_sum("malote_findings", &labels), |sum| *sum >= 1.0).await;
    assert!(failing(&shop.order).await.is_some());
    running.stop().await;
}

async fn refusals_are_no_finding<S: TestStore>(shop: Shop<S>) {
    shop.script.always(Reserve::TYPE, Behavior::Refuses);
    let sagas = shop.purchases([1]);
    let running = shop.start_all(&sagas).await;
    end_five(&shop, &sagas, Status::Compensated).await;
    assert_eq!(failing(&shop.order).await, None);
    running.stop().await;
}

async fn expired_waits_are_no_finding<S: TestStore>(shop: Shop<S>) {
    let approval = wait_for::<Order, Ping>("approval", AT_ONCE);
    let sagas = shop.sagas([Saga::named("purchase", 1).step(open_order()).step(approval)]);
    let running = serve(shop.coordinator(&sagas)).await;
    end_five(&shop, &sagas, Status::Compensated).await;
    assert_eq!(failing(&shop.order).await, None);
    running.stop().await;
}
