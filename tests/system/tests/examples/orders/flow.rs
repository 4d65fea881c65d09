//! Orders from end to end, on both stores, with the provider's real HTTP.

use super::{confirmed, effects_for, globes, start};
use malote_testkit::wait::wait_until;
use serde_json::{Value, json};
use system_tests::{
    Backend, Fault,
    orders::{one, provider_effects, set_provider_faults},
};

#[tokio::test(flavor = "multi_thread")]
async fn a_good_order_is_confirmed_paid_once_and_delivered() {
    for backend in Backend::each_store() {
        let system = start(backend, &[]).await;
        let client = system.client("orders");
        let id = client.place(one("globe", "tok_ok")).await;
        let order = client.settled_order(&id).await;
        assert_eq!(order["outcome"], "CONFIRMED", "{order}");
        assert!(order["steps"].as_array().unwrap().iter().all(|step| step["state"] == "done"), "{order}");
        assert_eq!(effects_for(&system, &id).await, ["authorise", "capture"]);
        assert_eq!(globes(&system).await, "2 0 1");
        let orders = system.db("order").await;
        let notices = async || orders.texts("SELECT about FROM notices").await;
        wait_until("the customer is told", notices, |notices| notices == &["CONFIRMED"]).await;
        system.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_declined_card_rejects_the_order_and_frees_the_stock() {
    for backend in Backend::each_store() {
        let system = start(backend, &[]).await;
        let client = system.client("orders");
        let id = client.place(one("globe", "tok_declined")).await;
        let order = client.settled_order(&id).await;
        assert_eq!((&order["outcome"], &order["reason"]), (&json!("REJECTED"), &json!("DECLINED")), "{order}");
        assert_eq!(globes(&system).await, "3 0 0");
        assert_eq!(effects_for(&system, &id).await, Vec::<String>::new());
        system.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn without_stock_the_order_is_cancelled_and_nobody_pays() {
    for backend in Backend::each_store() {
        let system = start(backend, &[]).await;
        let client = system.client("orders");
        let body = json!({"items": [{"sku": "pen", "quantity": 1}, {"sku": "globe", "quantity": 4}],
                          "card": "tok_ok", "address": "Rua das Flores 1, Porto"});
        let id = client.place(body).await;
        let order = client.settled_order(&id).await;
        assert_eq!((&order["outcome"], &order["reason"]), (&json!("CANCELLED"), &json!("OUT_OF_STOCK")), "{order}");
        assert!(order["steps"].as_array().unwrap().iter().all(|step| step["state"] != "waiting"), "{order}");
        assert_eq!(provider_effects(&system).await, Vec::<Value>::new());
        let inventory = system.db("inventory").await;
        assert_eq!(globes(&system).await, "3 0 0");
        assert_eq!(inventory.number("SELECT count(*) FROM items WHERE available <> total").await, 0);
        system.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn work_whose_answer_is_lost_is_asked_for_by_its_key_and_done_once() {
    for backend in Backend::each_store() {
        let system = start(backend, &[("MALOTE_PROVIDER_MS", "500")]).await;
        let client = system.client("orders");
        set_provider_faults(&system, json!({"timeout_ms": 3_600_000})).await;
        let id = confirmed(&system, "book", "tok_timeout").await;
        assert_eq!(effects_for(&system, &id).await, ["authorise", "capture"]);
        // nor is it told what became of the key
        set_provider_faults(&system, json!({"lose_percent": 100, "mute_percent": 100})).await;
        let id = client.place(one("book", "tok_ok")).await;
        let effects = async || effects_for(&system, &id).await;
        wait_until("it is done, and nobody knows", effects, |effects| !effects.is_empty()).await;
        set_provider_faults(&system, json!({})).await;
        assert_eq!(client.settled_order(&id).await["outcome"], "CONFIRMED");
        assert_eq!(effects_for(&system, &id).await, ["authorise", "capture"]);
        system.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_customer_may_call_an_order_off_until_it_is_paid() {
    for backend in Backend::each_store() {
        let mut system = start(backend, &[]).await;
        let client = system.client("orders");
        system.inject(Fault::Freeze("provider"));
        let id = client.place(one("globe", "tok_ok")).await;
        client.order_that(&id, |order| order["now"] == "payment in progress").await;
        let cancel = format!("/orders/{id}/cancel");
        let answer = client.post(&cancel, None, "").await;
        assert_eq!(answer.status, 202, "{answer:?}");
        system.repair(Fault::Freeze("provider")).await;
        let order = client.settled_order(&id).await;
        assert_eq!((&order["outcome"], &order["reason"]), (&json!("CANCELLED"), &json!("CUSTOMER")), "{order}");
        assert_eq!(globes(&system).await, "3 0 0");
        let held = effects_for(&system, &id).await;
        assert!(held.is_empty() || held == ["authorise", "void"], "{held:?}");
        let again = client.post(&cancel, None, "").await;
        assert_eq!((again.status, &again.json()["outcome"]), (200, &json!("CANCELLED")));
        let id = confirmed(&system, "book", "tok_ok").await;
        let late = client.post(&format!("/orders/{id}/cancel"), None, "").await;
        assert_eq!(late.status, 409, "{late:?}");
        system.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_edge_takes_an_order_once_and_says_what_is_wrong_with_one() {
    for backend in Backend::each_store() {
        let system = start(backend, &[]).await;
        let client = system.client("orders");
        let post = async |key, body: Value| {
            let answer = client.post("/orders", key, &body.to_string()).await;
            (answer.status, answer.json())
        };
        let (status, first) = post(Some("k1"), one("book", "tok_ok")).await;
        assert_eq!(status, 202, "{first}");
        assert_eq!(post(Some("k1"), one("book", "tok_ok")).await, (202, first));
        assert_eq!(post(Some("k1"), one("pen", "tok_ok")).await.0, 422);
        assert_eq!(post(None, one("book", "tok_ok")).await.0, 400);
        let (status, unknown) = post(Some("k2"), one("unicorn", "tok_ok")).await;
        assert!(status == 422 && unknown["detail"].as_str().unwrap().contains("not sold here"), "{unknown}");
        let nobody = uuid::Uuid::nil();
        assert_eq!(client.get(&format!("/orders/{nobody}")).await.status, 404);
        assert_eq!(client.get("/orders/x").await.status, 400);
        assert_eq!(system.db("order").await.number("SELECT count(*) FROM orders").await, 1);
        system.stop().await;
    }
}
