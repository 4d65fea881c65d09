//! The order saga, with its shipping service in Python.

use malote_testkit::wait::wait_until;
use serde_json::json;
use system_tests::{Backend, Fault, Store, System, Transport, orders::one};

#[tokio::test(flavor = "multi_thread")]
async fn the_order_saga_completes_and_compensates_with_python() {
    let Some(backend) = Backend::new(Store::SharedPostgres, Transport::Postgres) else { return };
    let mut system = System::start(backend, &["provider", "order", "inventory", "billing"], &[]).await;
    system.add_polyglot(&["shipping"], &["--timeout", "1h"]).await;
    let (client, shipping) = (system.client("order"), system.db("shipping").await);

    let id = client.place(one("book", "tok_ok")).await;
    assert_eq!(client.settled_order(&id).await["outcome"], "CONFIRMED");
    assert_eq!(shipping.texts("SELECT status FROM shipments").await, ["REQUESTED"]);

    let mut undeliverable = one("book", "tok_ok");
    undeliverable["address"] = json!("Nowhere 1");
    let id = client.place(undeliverable).await;
    assert_eq!(client.settled_order(&id).await["outcome"], "CANCELLED");

    // The command times out while the application is frozen, and its request is delivered late.
    system.inject(Fault::Freeze("shipping"));
    let (id, order) = (client.place(one("book", "tok_ok")).await, system.db("order").await);
    let sent = async |kind: &str| {
        order.number(&format!("SELECT count(*) FROM malote.outbox WHERE key = '{id}' AND type = '{kind}'")).await
    };
    wait_until("shipping is asked", async || sent("shipment.request.v1").await, |count| *count > 0).await;
    let expire = async || {
        order.execute("UPDATE malote.scheduled SET due_at = now()").await.unwrap();
        sent("shipment.cancel.v1").await
    };
    wait_until("the step is compensated", expire, |count| *count > 0).await;
    system.repair(Fault::Freeze("shipping")).await;
    let open = format!("SELECT count(*) FROM malote.outbox WHERE key = '{id}' AND type = 'shipment.cancelled.v1'");
    wait_until("shipping has compensated", async || shipping.number(&open).await, |count| *count > 0).await;
    assert_eq!(shipping.number("SELECT count(*) FROM shipments WHERE status = 'REQUESTED'").await, 1);

    let stray = format!(r#"SELECT malote.publish('shipment.requested.v1', '{{}}', '{id}', 'order.replies.v1')"#);
    shipping.execute(&stray).await.unwrap();
    let is_counted =
        async || client.get("/metrics").await.text.contains(r#"malote_saga_stray_replies_total{service="order"} 1"#);
    wait_until("a reply without an address is counted", is_counted, |is| *is).await;
    assert!(system.stderr("order").contains("a reply belongs to no saga"));
}
