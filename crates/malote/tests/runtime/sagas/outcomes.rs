//! How sagas end.
use super::shop::*;
use crate::common::*;
use malote::{
    Event,
    inspect::{Filter, Replay},
    saga::{Saga, Status, step},
};
use malote_testkit::conformance::messages::act;

on_each_store!(
    a_saga_is_carried_out_to_its_end,
    a_refusal_undoes_what_came_before,
    a_late_success_is_undone_once,
    a_compensation_that_fails_stops_no_other_and_the_end_tells_the_truth,
    a_second_start_begins_nothing,
    a_restored_coordinator_gets_the_replies_again,
    a_compensation_that_is_refused_is_tried_again_and_then_shown,
    a_command_that_is_given_up_is_known_at_once,
    a_definition_that_cannot_be_meant_is_refused_at_start,
);

async fn a_saga_is_carried_out_to_its_end<S: TestStore>(shop: Shop<S>) {
    let (running, sagas, id) = shop.start_purchase(Timeouts::default()).await;
    let saga = ended(&sagas, id, Status::Completed).await;
    assert!(saga.state.charged);
    for name in ["open order", "reserve stock", "charge card"] {
        assert_eq!(step_of(&saga, name), "done", "{name}");
    }
    // each once; and nothing is left that would fire
    for kind in [Open::TYPE, Reserve::TYPE, Charge::TYPE] {
        assert_eq!(shop.script.times(kind, id), 1, "{kind}");
    }
    shop.order.until_count("select count(*) from malote.scheduled", 0).await;
    let log = shop.order.saga_log(id).await.unwrap();
    let history: Vec<String> = log
        .iter()
        .map(|row| format!("{} {}", row.entry.what.as_str(), row.entry.leg.as_ref().map_or("", |leg| &leg.step)))
        .collect();
    assert_eq!(
        history,
        [
            "started ",
            "asked open order",
            "done open order",
            "asked reserve stock",
            "done reserve stock",
            "asked charge card",
            "done charge card",
            "completed "
        ]
    );
    assert!(log.iter().zip(1..).all(|(row, n)| row.entry.n == n), "without a gap");
    let sent = log.iter().filter(|row| row.entry.leg.as_ref().is_some_and(|leg| leg.step != "open order"));
    assert!(
        sent.clone().all(|row| row.entry.envelope.is_some()),
        "intents and outcomes name their envelopes: {log:#?}"
    );
    running.stop().await;
}

async fn a_refusal_undoes_what_came_before<S: TestStore>(shop: Shop<S>) {
    shop.script.once(Charge::TYPE, Behavior::Refuses);
    let (running, sagas, id) = shop.start_purchase(Timeouts::default()).await;
    let saga = ended(&sagas, id, Status::Compensated).await;
    assert_eq!((step_of(&saga, "reserve stock"), step_of(&saga, "open order")), ("undone", "undone"));
    assert!(saga.reason.as_ref().is_some_and(|why| why.contains("no money")), "{:?}", saga.reason);
    let kinds: Vec<&str> = shop.script.ran.all().iter().map(|(kind, _)| *kind).collect();
    assert_eq!(kinds, [Open::TYPE, Reserve::TYPE, Charge::TYPE, Release::TYPE, Cancel::TYPE]);
    running.stop().await;
}

async fn a_late_success_is_undone_once<S: TestStore>(shop: Shop<S>) {
    let gate = shop.script.hold(1, Reserve::TYPE);
    let (running, sagas, id) = shop.start_purchase(Timeouts::default()).await;
    shop.pass_deadlines().await;
    until(&sagas, id, |saga| saga.status == Status::Compensating).await;
    // now the reservation succeeds, after the saga has turned back
    gate.add_permits(1);
    let saga = ended(&sagas, id, Status::Compensated).await;
    assert_eq!(step_of(&saga, "reserve stock"), "undone");
    let kinds: Vec<&str> = shop.script.ran.all().iter().map(|(kind, _)| *kind).collect();
    assert_eq!(kinds, [Open::TYPE, Reserve::TYPE, Release::TYPE, Cancel::TYPE]);
    running.stop().await;
}

async fn a_compensation_that_fails_stops_no_other_and_the_end_tells_the_truth<S: TestStore>(shop: Shop<S>) {
    let (running, sagas, id) = super::acts::stuck(&shop).await;
    let saga = ended(&sagas, id, Status::Stuck).await;
    assert_eq!((step_of(&saga, "reserve stock"), step_of(&saga, "open order")), ("undo failed", "undone"));
    let open: Vec<String> = saga.open().map(|leg| leg.id.to_string()).collect();
    assert_eq!(open, ["reserve stock"]);
    running.stop().await;
}

async fn a_second_start_begins_nothing<S: TestStore>(shop: Shop<S>) {
    let (running, sagas, id) = shop.start_purchase(Timeouts::default()).await;
    // at once, and at the same time
    let at_once = futures::future::join_all((0..4).map(|_| shop.begin(&sagas, id))).await;
    assert_eq!(at_once, [false; 4]);
    ended(&sagas, id, Status::Completed).await;
    assert!(!shop.begin(&sagas, id).await);
    // and when all but the tombstone is gone
    malote_core::RetentionStore::prune(&shop.order, malote_core::Prune::Sagas(std::time::Duration::ZERO), 10, false)
        .await
        .unwrap();
    assert_eq!(sagas.find(id).await.unwrap(), None);
    assert!(!shop.begin(&sagas, id).await);
    for kind in [Open::TYPE, Reserve::TYPE, Charge::TYPE] {
        assert_eq!(shop.script.times(kind, id), 1, "{kind}");
    }
    // two starts of one id at the same time are one
    let other = uuid::Uuid::now_v7();
    let begun = futures::future::join_all((0..8).map(|_| shop.begin(&sagas, other))).await;
    assert_eq!(begun.iter().filter(|new| **new).count(), 1);
    ended(&sagas, other, Status::Completed).await;
    assert_eq!(shop.script.times(Charge::TYPE, other), 1);
    running.stop().await;
}

async fn a_compensation_that_is_refused_is_tried_again_and_then_shown<S: TestStore>(shop: Shop<S>) {
    shop.script
        .once(Charge::TYPE, Behavior::Refuses)
        .once(Release::TYPE, Behavior::Refuses)
        .once(Release::TYPE, Behavior::Refuses);
    let (running, sagas, id) = shop.start_purchase(Timeouts::default()).await;
    ended(&sagas, id, Status::Compensated).await;
    assert_eq!(shop.script.times(Release::TYPE, id), 3, "refused twice, then done");
    assert_eq!(shop.script.times(Cancel::TYPE, id), 1);
    running.stop().await;
}

async fn a_command_that_is_given_up_is_known_at_once<S: TestStore>(shop: Shop<S>) {
    // once together with others, once alone: and then it is given up
    shop.script.repeat(2, Reserve::TYPE, Behavior::Rejects);
    let (running, sagas, id) = shop.start_purchase(Timeouts::default()).await;
    let saga = ended(&sagas, id, Status::Compensated).await;
    assert!(
        saga.reason.as_ref().is_some_and(|why| why.contains("the command became a dead letter")),
        "{:?}",
        saga.reason
    );
    // the compensation has settled the operation
    shop.stock.until_count("select count(*) from malote.audit where actor = 'consumer stock'", 1).await;
    assert_eq!(shop.stock.count("select count(*) from malote.dead").await, 0);
    running.stop().await;
}

async fn a_definition_that_cannot_be_meant_is_refused_at_start<S: TestStore>(shop: Shop<S>) {
    let no_undo = Saga::named("bad", 1)
        .step(step("reserve", |o: &Order| Reserve::from(o.id)))
        .step(step("charge", |o: &Order| Charge::from(o.id)).pivot());
    let twice = [purchase(1, Timeouts::default()), purchase(1, Timeouts::default())];
    let local = malote::saga::Sagas::new("order", shop.order.clone()).define(purchase(1, Timeouts::default()));
    for (sagas, says) in [
        (shop.sagas([no_undo]), "has no compensation"),
        (shop.sagas(twice), "defined twice"),
        (local, "add one with .local"),
    ] {
        let runtime = malote::Runtime::new().with(shop.coordinator(&sagas));
        let error = runtime.run_until(std::future::pending::<()>()).await.unwrap_err().to_string();
        assert!(error.contains(says), "{error}");
    }
}

/// It reads the second reply before the first, and ignores it as one to a step that it has not reached.
async fn a_restored_coordinator_gets_the_replies_again<S: TestStore>(shop: Shop<S>) {
    let gate = shop.script.hold(1, Reserve::TYPE);
    let (running, sagas, id) = shop.start_purchase(Timeouts::default()).await;
    shop.order.execute("CREATE TABLE backup AS SELECT * FROM malote.saga").await;
    gate.add_permits(1);
    ended(&sagas, id, Status::Completed).await;
    for restore in [
        "DELETE FROM malote.saga_log",
        "DELETE FROM malote.saga",
        "INSERT INTO malote.saga SELECT * FROM backup",
        "DELETE FROM malote.inbox WHERE source = 'stock'",
    ] {
        shop.order.execute(restore).await;
    }
    shop.stock.until_count("SELECT count(*) FROM malote.outbox_status WHERE published", 1).await;
    let how = Replay { dry: false, topic: None, consumer: None, most: 1, although_forgotten: false };
    shop.stock.replay(&act(), &Filter::default(), how).await.unwrap();
    ended(&sagas, id, Status::Completed).await;
    assert_eq!(shop.script.times(Charge::TYPE, id), 1);
    running.stop().await;
}
