//! A lost saga continues only in its own version.

use super::{
    continuations::{INCIDENTS, LOST, assert_cannot_turn_back, weighed_order},
    origins::{begin, lose, order, published, with_steps},
    shop::*,
};
use crate::common::*;
use malote::{
    Event,
    saga::{Saga, SagaAction, Status},
};
use malote_testkit::conformance::messages::act;

on_each_store!(
    a_version_that_the_backup_lacks_is_reported,
    a_version_that_the_backup_has_is_not_reported,
    a_version_that_lacks_an_executed_step_waits_for_an_operator,
    a_saga_that_was_lost_with_its_version_waits_for_an_operator,
);

async fn a_version_that_the_backup_lacks_is_reported<S: TestStore>(shop: Shop<S>) {
    assert_eq!(reports_of_lost_version(&shop, true).await, 1);
}

async fn a_version_that_the_backup_has_is_not_reported<S: TestStore>(shop: Shop<S>) {
    assert_eq!(reports_of_lost_version(&shop, false).await, 0);
}

async fn reports_of_lost_version<S: TestStore>(shop: &Shop<S>, loses_definition: bool) -> i64 {
    let sagas = shop.sagas([order(false)]);
    lose(shop, &sagas, &[None], true).await;
    shop.order.execute(&format!("DELETE FROM malote.saga_definition WHERE {loses_definition}")).await;
    let running = serve(shop.coordinator(&sagas)).await;
    shop.order.until_count(LOST, 1).await;
    running.stop().await;
    shop.order.count(&format!("{INCIDENTS} '%all sagas of purchase version 1%'")).await
}

async fn a_version_that_lacks_an_executed_step_waits_for_an_operator<S: TestStore>(shop: Shop<S>) {
    let id = lose(&shop, &shop.sagas([weighed_order()]), &[None], true).await[0];
    let sagas = shop.sagas([weighed_order(), with_steps(Saga::named("purchase", 2), false)]);
    let running = shop.start_all(&sagas).await;
    shop.order.until_count(LOST, 1).await;
    begin(&shop, &sagas, id, false, None).await;
    assert!(ended(&sagas, id, Status::Stuck).await.reason.unwrap().ends_with("ran in version 1"));
    assert_cannot_turn_back(&sagas, id).await;
    assert_eq!(published(&shop.order, "true").await, 0);
    sagas.act(&act(), id, &SagaAction::Skip { step: "@origin".into(), answer: None }).await.unwrap();
    until(&sagas, id, |saga| saga.status == Status::Completed).await;
    running.stop().await;
    assert_eq!(shop.script.times(Charge::TYPE, id), 1);
}

async fn a_saga_that_was_lost_with_its_version_waits_for_an_operator<S: TestStore>(shop: Shop<S>) {
    let id = lose(&shop, &shop.sagas([with_steps(Saga::named("purchase", 2), false)]), &[None], true).await[0];
    let sagas = shop.sagas([order(false)]);
    let running = shop.start_all(&sagas).await;
    shop.order.until_count(LOST, 1).await;
    begin(&shop, &sagas, id, false, None).await;
    assert!(ended(&sagas, id, Status::Stuck).await.reason.unwrap().ends_with("ran in version 2"));
    running.stop().await;
}
