//! The order saga, with its shipping service in Python.

use malote_testkit::wait::wait_until;
use serde_json::json;
use system_tests::{Backend, Store, System, Transport, orders::one};

/// Shipping follows the pivot, so only an operator has it compensated.
async fn compensate(system: &System, order: &str) {
    let mut malote = std::process::Command::new(system_tests::program("malote"));
    malote.args(["saga", "compensate", order, "--reason", "test", "--yes"]);
    let output = malote.args(["--store", &system.backend.location("order")]).output().unwrap();
    // 4: recorded, and not yet executed
    assert!(matches!(output.status.code(), Some(0 | 4)), "{output:?}");
    system.client("order").order_that(order, |order| order["outcome"] == "REFUNDED").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_order_saga_completes_and_compensates_with_python() {
    let Some(backend) = Backend::new(Store::SharedPostgres, Transport::Postgres) else { return };
    let mut system = System::start(backend, &["provider", "order", "inventory", "billing"], &[]).await;
    system.add_polyglot(&["shipping"], &["--timeout", "1h"]).await;
    let (client, shipping) = (system.client("order"), system.db("shipping").await);

    let id = client.place(one("book", "tok_ok")).await;
    assert_eq!(client.settled_order(&id).await["outcome"], "CONFIRMED");
    assert_eq!(shipping.texts("SELECT status FROM shipments").await, ["REQUESTED"]);

    compensate(&system, &id).await;
    assert_eq!(shipping.texts("SELECT status FROM shipments").await, ["CANCELLED"]);

    let mut undeliverable = one("book", "tok_ok");
    undeliverable["address"] = json!("Nowhere 1");
    let id = client.place(undeliverable).await;
    assert_eq!(client.settled_order(&id).await["outcome"], "NEEDS_ATTENTION");
    compensate(&system, &id).await;

    // The command takes a detour, so that its compensation arrives first.
    let order = system.db("order").await;
    for sql in [
        "CREATE FUNCTION divert() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN new.topic = 'detour'; RETURN new; END$$",
        "CREATE TRIGGER divert BEFORE INSERT ON malote.outbox FOR EACH ROW WHEN (new.type = 'shipment.request.v1') EXECUTE FUNCTION divert()",
    ] {
        order.execute(sql).await.unwrap();
    }
    let id = client.place(one("book", "tok_ok")).await;
    let diverted = async || order.texts("SELECT id::text FROM malote.outbox WHERE topic = 'detour'").await;
    let command = wait_until("the command is sent", diverted, |ids| !ids.is_empty()).await.remove(0);
    compensate(&system, &id).await;
    // DROP TRIGGER locks the partition before its parent, and could deadlock with the relay
    order.execute("ALTER TABLE malote.outbox DISABLE TRIGGER divert").await.unwrap();
    let resend = "INSERT INTO malote.outbox (id, type, topic, key, headers, payload)
        SELECT id, type, 'shipping.commands.v1', key, headers, payload FROM malote.outbox WHERE topic = 'detour'";
    order.execute(resend).await.unwrap();
    let handled = format!("SELECT count(*) FROM malote.inbox WHERE event_id = '{command}' AND state = 'done'");
    wait_until("the command has arrived", async || shipping.number(&handled).await, |count| *count > 0).await;
    assert_eq!(shipping.texts("SELECT status FROM shipments").await, ["CANCELLED"]);
    assert_eq!(shipping.number("SELECT count(*) FROM malote.dead").await, 0);

    // one reply for another coordinator, and one without an address
    let other = "00000000-0000-0000-0000-000000000001";
    let replies = format!(
        r#"INSERT INTO malote.outbox (id, type, topic, key, headers, payload)
           SELECT gen_random_uuid(), 'shipment.requested.v1', 'order.replies.v1', '{id}', headers::json, '{{}}' FROM (VALUES ('{{}}'),
           ('{{"malotesaga": "return", "malotesagaversion": "1", "malotesagaid": "{other}", "malotesagaoperation": "{other}:do:1:ship"}}')
           ) AS reply (headers) RETURNING id::text"#
    );
    let ids = shipping.texts(&replies).await.join("', '");
    let handled =
        format!("SELECT count(DISTINCT event_id) FROM malote.inbox WHERE event_id IN ('{ids}') AND state = 'done'");
    wait_until("both replies are skipped", async || order.number(&handled).await, |count| *count == 2).await;
    let metrics = client.get("/metrics").await.text;
    assert!(metrics.contains("malote_saga_stray_replies_total{service=\"order\"} 1\n"), "{metrics}");
    assert!(system.stderr("order").contains("a reply belongs to no saga"));
}
