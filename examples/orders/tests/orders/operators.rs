//! Stuck sagas and the operators who resolve them; expiry; the databases' constraints.

use crate::support::{SERVICES, Services, Storage, eventually, one};
use chrono::{DateTime, Utc};
use malote::{inspect::AuditInfo, postgres::Postgres, saga::SagaAction, sqlite::Sqlite};
use malote_test::handler::handle;
use orders::{contracts::ExpireReservation, postgres, saga::Waits, sqlite};
use serde_json::{Value, json};

/// An operator's action, from outside the process that coordinates the order.
async fn act(services: &Services, order: &str, action: SagaAction) {
    let act = AuditInfo { actor: "ana".into(), reason: "the customer called".into() };
    let order = order.parse().expect("an id");
    let location = services.storage.location("order");
    let outcome = match services.storage.is_postgres() {
        false => {
            let db = Sqlite::open(&location).await.expect("opens");
            sqlite::order::sagas(db, Waits::default()).act(&act, order, &action).await
        }
        true => {
            let db = Postgres::connect(&location).await.expect("opens");
            postgres::order::sagas(db, Waits::default()).act(&act, order, &action).await
        }
    };
    let outcome = outcome.expect("it is dealt with");
    assert!(!outcome.denied, "{}", outcome.says);
}

fn step<'a>(order: &'a Value, name: &str) -> &'a Value {
    order["steps"].as_array().expect("steps").iter().find(|step| step["step"] == name).expect("the step")
}

fn time(order: &Value, member: &str) -> DateTime<Utc> {
    order[member].as_str().and_then(|text| text.parse().ok()).expect("a time")
}

#[tokio::test(flavor = "multi_thread")]
async fn a_refund_that_fails_for_good_needs_attention_until_a_person_mends_it() {
    for storage in Storage::both(SERVICES) {
        let services = Services::run(storage, &[("MALOTE_PAYMENT_ASKS", "2")]).await;
        let id = services.confirmed("globe", "tok_refund_fails").await;
        act(&services, &id, SagaAction::Compensate).await;
        let order = services.order_that(&id, |order| order["outcome"] == "NEEDS_ATTENTION").await;
        assert!(order["now"].as_str().unwrap().contains("capture payment"), "{order}");
        assert_eq!(step(&order, "capture payment")["state"], "undo failed");
        assert_eq!(step(&order, "capture payment")["reason"], "the card's bank takes no refunds");
        assert_eq!(step(&order, "request delivery")["state"], "undone");
        assert_eq!(services.globes().await, "3 0 0");
        // the bank comes round, and a person has it asked again
        services.faults(json!({"cards": false})).await;
        act(&services, &id, SagaAction::Retry { step: Some("capture payment".into()) }).await;
        let refunded = services.order_that(&id, |order| order["outcome"] == "REFUNDED").await;
        assert!(time(&refunded, "changed_at") > time(&order, "changed_at"), "{refunded}, and before {order}");
        assert_eq!(services.effects_for(&id).await, ["authorise", "capture", "refund"]);
        let orders = services.db("order").await;
        eventually("the customer is told, and told that it is over", async || {
            orders.texts("SELECT about FROM notices ORDER BY about").await == ["CONFIRMED", "CORRECTION"]
        })
        .await;
        services.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_order_does_not_say_that_money_was_given_back_where_a_person_skipped_the_refund() {
    for storage in Storage::both(SERVICES) {
        let services = Services::run(storage, &[("MALOTE_PAYMENT_ASKS", "1")]).await;
        let id = services.confirmed("globe", "tok_refund_fails").await;
        act(&services, &id, SagaAction::Compensate).await;
        services.order_that(&id, |order| order["outcome"] == "NEEDS_ATTENTION").await;
        act(&services, &id, SagaAction::Skip { step: "capture payment".into(), answer: None }).await;
        let order = services.order_that(&id, |order| order["outcome"] != "NEEDS_ATTENTION").await;
        assert_eq!((&order["outcome"], &order["now"]), (&json!("WITHDRAWN"), &json!("the order was taken back")));
        assert_eq!(services.effects_for(&id).await, ["authorise", "capture"]);
        services.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_delivery_that_is_refused_after_the_money_was_taken_stands_still_and_is_shown() {
    for storage in Storage::both(SERVICES) {
        let services = Services::run(storage, &[]).await;
        let body = json!({"items": [{"sku": "book", "quantity": 2}], "card": "tok_ok", "address": "Nowhere 1"});
        let id = services.placed(body).await;
        let order = services.settled(&id).await;
        assert_eq!(order["outcome"], "NEEDS_ATTENTION", "{order}");
        assert_eq!(step(&order, "request delivery")["reason"], "nobody delivers there");
        act(&services, &id, SagaAction::Compensate).await;
        services.order_that(&id, |order| order["outcome"] == "REFUNDED").await;
        assert_eq!(services.effects_for(&id).await, ["authorise", "capture", "refund"]);
        services.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn what_the_provider_took_and_billing_never_heard_of_is_in_both_books_once_it_is_refunded() {
    for storage in Storage::both(SERVICES) {
        let services = Services::run(storage, &[]).await;
        let id = services.confirmed("globe", "tok_ok").await;
        // as if the provider's answer had never come
        let billing = services.db("billing").await;
        let captures = "SELECT order_id || ' ' || authorisation || ' ' || amount || ' ' || key FROM captures";
        let taken = billing.texts(captures).await;
        billing.execute("DELETE FROM captures").await.expect("forgotten");
        billing.execute("UPDATE payments SET status = 'AUTHORISED'").await.expect("forgotten");
        act(&services, &id, SagaAction::Compensate).await;
        services.order_that(&id, |order| order["outcome"] == "REFUNDED").await;
        assert_eq!(billing.texts(captures).await, taken);
        assert_eq!(billing.texts("SELECT status FROM payments").await, ["REFUNDED"]);
        assert_eq!(billing.number("SELECT count(*) FROM refunds").await, 1);
        services.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_reservation_expires_by_itself_and_nobody_pays_for_it() {
    for storage in Storage::both(SERVICES) {
        let services = Services::run(storage, &[("MALOTE_RESERVATION_MS", "200")]).await;
        services.faults(json!({"slow_ms": 3_000})).await;
        let id = services.placed(one("globe", "tok_slow")).await;
        let inventory = services.db("inventory").await;
        eventually("it expires", async || inventory.texts("SELECT status FROM reservations").await == ["EXPIRED"])
            .await;
        assert_eq!(services.globes().await, "3 0 0");
        let order = services.settled(&id).await;
        assert_eq!((&order["outcome"], &order["reason"]), (&json!("CANCELLED"), &json!("OUT_OF_STOCK")), "{order}");
        assert_eq!(services.effects_for(&id).await, ["authorise", "void"]);
        let refused = "SELECT status || ' ' || version || ' ' || wanted FROM refused_changes";
        assert_eq!(inventory.texts(refused).await, ["EXPIRED 2 KEPT"]);
        assert_eq!(services.globes().await, "3 0 0");
        services.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_paid_for_does_not_expire_not_even_when_its_time_has_come_already() {
    for storage in Storage::both(SERVICES) {
        let services = Services::run(storage, &[]).await;
        let id = services.confirmed("globe", "tok_ok").await;
        let inventory = services.db("inventory").await;
        assert_eq!(inventory.number("SELECT count(*) FROM malote.scheduled").await, 0);
        // the expiry that was under way when the order was paid
        let (due, location) =
            (ExpireReservation { order: id.parse().unwrap(), version: 1 }, services.storage.location("inventory"));
        let handled = match services.storage.is_postgres() {
            false => handle(&Sqlite::open(&location).await.expect("opens"), sqlite::inventory::expire, due).await,
            true => handle(&Postgres::connect(&location).await.expect("opens"), postgres::inventory::expire, due).await,
        };
        assert!(handled.expect("handled").is_empty());
        let refused = "SELECT status || ' ' || version || ' ' || wanted FROM refused_changes";
        assert_eq!(inventory.texts(refused).await, ["KEPT 2 EXPIRED"]);
        assert_eq!(services.globes().await, "2 0 1");
        services.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn of_many_orders_for_the_last_items_as_many_are_confirmed_as_there_are() {
    for storage in Storage::both(SERVICES) {
        let services = Services::run(storage, &[]).await;
        let orders = futures::future::join_all((0..8).map(|_| services.placed(one("globe", "tok_ok")))).await;
        let mut confirmed = 0;
        for id in &orders {
            let order = services.settled(id).await;
            match order["outcome"].as_str().unwrap() {
                "CONFIRMED" => confirmed += 1,
                outcome => assert_eq!((outcome, &order["reason"]), ("CANCELLED", &json!("OUT_OF_STOCK")), "{order}"),
            }
        }
        assert_eq!(confirmed, 3);
        assert_eq!(services.globes().await, "0 0 3");
        assert_eq!(services.effects().await.iter().filter(|effect| effect["kind"] == "capture").count(), 3);
        services.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_databases_forbid_what_handlers_must_not_do() {
    for storage in Storage::both(SERVICES) {
        let services = Services::run(storage, &[]).await;
        let id = services.confirmed("globe", "tok_ok").await;
        let inventory = services.db("inventory").await;
        for overselling in [
            "UPDATE items SET available = available - 3, reserved = reserved + 3 WHERE sku = 'globe'".to_owned(),
            "UPDATE items SET sold = sold + 1 WHERE sku = 'globe'".to_owned(),
            format!("INSERT INTO reservations (order_id) VALUES ('{id}')"),
            format!("INSERT INTO reservation_lines (order_id, sku, quantity) VALUES ('{id}', 'globe', 1)"),
        ] {
            assert!(inventory.execute(&overselling).await.is_err(), "{overselling}");
        }
        let billing = services.db("billing").await;
        billing
            .execute(
                "INSERT INTO payments (order_id, amount, status, authorisation) VALUES ('o', 1, 'AUTHORISED', 'a')",
            )
            .await
            .expect("fine");
        for twice in [
            format!("INSERT INTO captures (order_id, authorisation, amount, key) VALUES ('{id}', 'b', 1, 'k')"),
            "INSERT INTO captures (order_id, authorisation, amount, key) SELECT 'o', authorisation, 1, 'k' FROM captures".to_owned(),
            "INSERT INTO captures (order_id, authorisation, amount, key) SELECT 'o', 'a', 1, key FROM captures".to_owned(),
            "INSERT INTO refunds (order_id, amount, fee, key) VALUES ('o', 1, 0, 'k')".to_owned(),
            format!("INSERT INTO payments (order_id, amount, status, authorisation) VALUES ('{id}', 1, 'AUTHORISED', 'c')"),
        ] {
            assert!(billing.execute(&twice).await.is_err(), "{twice}");
        }
        services.stop().await;
    }
}
