//! A restore does not silently undo an operator's skip or abandonment.

use super::{
    continuations::{CONSUMED, INCIDENTS, LOST, assert_cannot_turn_back, until_waiting},
    origins::{begin, order, published, restore},
    shop::*,
};
use crate::common::*;
use malote::{
    Event,
    saga::{Saga, SagaAction, Status, each},
};
use malote_testkit::conformance::messages::act;
use uuid::Uuid;

on_each_store!(
    a_skipped_command_is_not_sent_again,
    a_skipped_wait_does_not_expire,
    a_skip_that_no_restore_has_lost_is_no_incident_however_long_its_name,
    a_compensation_that_succeeds_after_its_skip_is_reported,
    an_abandonment_survives_a_second_restore_that_rewinds_no_offset,
    a_lost_skip_of_a_wait_is_reported_before_its_deadline,
    a_success_after_a_skip_or_an_abandonment_is_reported,
);

async fn a_skipped_command_is_not_sent_again<S: TestStore>(shop: Shop<S>) {
    let (sagas, id) = (shop.sagas([order(false)]), Uuid::now_v7());
    let skip = SagaAction::Skip { step: "charge".into(), answer: Some(format!(r#"{{"order": "{id}"}}"#)) };
    let stock = serve(shop.stock_service()).await;
    for losses in [0, 1] {
        begin(&shop, &sagas, id, false, None).await;
        let running = serve(shop.coordinator(&sagas)).await;
        until(&sagas, id, |saga| saga.legs.len() == 2).await;
        assert_eq!(published(&shop.order, &format!("type = '{}'", Charge::TYPE)).await, 1 - losses);
        shop.order.until_count(&format!("{INCIDENTS} '%had skipped%'"), losses).await;
        sagas.act(&act(), id, &skip).await.unwrap();
        ended(&sagas, id, Status::Completed).await;
        shop.order.until_count(CONSUMED, 2 + 2 * losses).await;
        running.stop().await;
        assert_eq!(shop.order.count(&format!("{INCIDENTS} '%skipped%'")).await, 2 * losses);
        restore(&shop.order, true).await;
    }
    stock.stop().await;
}

async fn a_skip_that_no_restore_has_lost_is_no_incident_however_long_its_name<S: TestStore>(shop: Shop<S>) {
    let parts = |_: &Order| vec!["short".to_owned(), "long".repeat(300)];
    let weigh = each("weigh", parts, |order: &Order, _| Weigh::from(order.id)).within(HOUR).nothing_to_undo();
    let sagas = shop.sagas([Saga::named("purchase", 1).step(weigh)]);
    let (running, id) = (serve(shop.coordinator(&sagas)).await, shop.buy(&sagas).await);
    for part in parts(&Order::default()) {
        let skip = SagaAction::Skip { step: format!("weigh#{part}"), answer: Some(format!(r#"{{"order": "{id}"}}"#)) };
        assert!(!sagas.act(&act(), id, &skip).await.unwrap().denied);
    }
    shop.order.until_count(CONSUMED, 2).await;
    running.stop().await;
    assert_eq!(shop.order.count(&format!("{INCIDENTS} '%'")).await, 0);
}

/// No later reply shows that the lost saga had gone on.
async fn a_skipped_wait_does_not_expire<S: TestStore>(shop: Shop<S>) {
    let (sagas, id) = (shop.sagas([order(true)]), Uuid::now_v7());
    let (stock, running) = (serve(shop.stock_service()).await, serve(shop.coordinator(&sagas)).await);
    begin(&shop, &sagas, id, false, None).await;
    until_waiting(&sagas, id).await;
    let answer = serde_json::to_string(&ping("k", 1)).ok();
    sagas.act(&act(), id, &SagaAction::Skip { step: "approval".into(), answer }).await.unwrap();
    shop.order.until_count(CONSUMED, 2).await;
    running.stop().await;
    restore(&shop.order, true).await;

    begin(&shop, &sagas, id, false, None).await;
    let running = serve(shop.coordinator(&sagas)).await;
    until_waiting(&sagas, id).await;
    shop.pass_deadlines().await;
    shop.order.until_count(&format!("{INCIDENTS} '%or skip that step%'"), 1).await;
    assert_cannot_turn_back(&sagas, id).await;
    stop_all([stock, running]).await;
}

async fn a_compensation_that_succeeds_after_its_skip_is_reported<S: TestStore>(shop: Shop<S>) {
    let (sagas, id) = (shop.sagas([order(false)]), Uuid::now_v7());
    begin(&shop, &sagas, id, false, None).await;
    for action in [SagaAction::Compensate, SagaAction::Skip { step: "reserve".into(), answer: None }] {
        sagas.act(&act(), id, &action).await.unwrap();
    }
    let running = shop.start_all(&sagas).await;
    shop.order.until_count(&format!("{INCIDENTS} '%{}, after an operator had skipped it'", Released::TYPE), 1).await;
    running.stop().await;
}

async fn an_abandonment_survives_a_second_restore_that_rewinds_no_offset<S: TestStore>(shop: Shop<S>) {
    let (sagas, id) = (shop.sagas([order(true)]), Uuid::now_v7());
    let running = shop.start_all(&sagas).await;
    begin(&shop, &sagas, id, false, None).await;
    until_waiting(&sagas, id).await;
    running.stop().await;
    let first = format!(r#"SELECT id, origin, '["{id}:do:1:reserve", "\ud834\udd1e"]', started_at FROM malote.saga"#);
    shop.order.execute(&format!("INSERT INTO malote.saga_lost (saga, origin, inputs, at) {first}")).await;
    shop.order.execute("CREATE TABLE backup AS SELECT * FROM malote.saga").await;
    sagas.act(&act(), id, &SagaAction::Abandon).await.unwrap();
    for table in ["saga_log", "saga"] {
        shop.order.execute(&format!("DELETE FROM malote.{table}")).await;
    }
    shop.order.execute("INSERT INTO malote.saga SELECT * FROM backup").await;

    sagas.signal_now(id, &ping("k", 1)).await.unwrap();
    let running = shop.start_all(&sagas).await;
    ended(&sagas, id, Status::Abandoned).await;
    running.stop().await;
    assert_eq!(published(&shop.order, &format!("type = '{}'", Charge::TYPE)).await, 0);
    assert_eq!(shop.order.count(&format!("{LOST} WHERE inputs LIKE '%reserve%'")).await, 1);
}

async fn a_lost_skip_of_a_wait_is_reported_before_its_deadline<S: TestStore>(shop: Shop<S>) {
    let (sagas, id) = (shop.sagas([order(true)]), Uuid::now_v7());
    let answer = serde_json::to_string(&ping("k", 1)).ok();
    let skip = SagaAction::Skip { step: "approval".into(), answer };
    for losses in [0, 1] {
        begin(&shop, &sagas, id, false, None).await;
        let running = shop.start_all(&sagas).await;
        until_waiting(&sagas, id).await;
        shop.order.until_count(&format!("{INCIDENTS} '%or skip that step%'"), losses).await;
        sagas.act(&act(), id, &skip).await.unwrap();
        ended(&sagas, id, Status::Completed).await;
        running.stop().await;
        restore(&shop.order, true).await;
    }
    assert_eq!(shop.script.times(Charge::TYPE, id), 1);
}

/// As when a participant's restore brings back a discarded command.
async fn a_success_after_a_skip_or_an_abandonment_is_reported<S: TestStore>(shop: Shop<S>) {
    let (sagas, id) = (shop.sagas([order(false)]), Uuid::now_v7());
    let answer = Some(format!(r#"{{"order": "{id}"}}"#));
    let coordinator = serve(shop.coordinator(&sagas)).await;
    let charge = shop.script.hold(1, Charge::TYPE);
    begin(&shop, &sagas, id, false, None).await;
    sagas.act(&act(), id, &SagaAction::Skip { step: "reserve".into(), answer }).await.unwrap();
    until(&sagas, id, |saga| saga.legs.len() == 2).await;
    let (participants, late) =
        (start(shop.participants()).await, "SELECT count(*) FROM malote.incident WHERE kind = 'late-success'");
    shop.order.until_count(late, 1).await;
    sagas.act(&act(), id, &SagaAction::Abandon).await.unwrap();
    ended(&sagas, id, Status::Abandoned).await;
    charge.add_permits(1);
    shop.order.until_count(late, 2).await;
    stop_all([coordinator, participants]).await;
}
