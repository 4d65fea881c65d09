//! A service whose application serves its declaration.

use super::{CONSUMES, System};
use axum::http::StatusCode;
use malote_testkit::wait::wait_until;
use serde_json::{Value, json};
use std::fs;

const FILE: &str = "stock/stock.malote.json";
const PLACED: &str = "order.placed.v1";
const PAID: &str = "order.paid.v1";

impl System {
    async fn with_handlers(consumes: Value) -> Option<Self> {
        let system = Self::new().await?;
        system.edit(CONSUMES, &format!("declaration = '{FILE}'"));
        system.deploy(consumes);
        Some(system)
    }

    fn deploy(&self, consumes: Value) {
        self.serve(StatusCode::OK, &json!({ "service": "stock", "consumes": consumes }).to_string());
    }

    fn serve(&self, status: StatusCode, body: &str) {
        self.application.lock().unwrap().declaration = Some((status, body.to_owned()));
    }

    async fn send(&self, kind: &str) {
        self.publish(&format!("'{kind}', '{{}}', 'k'"), 1).await.unwrap();
    }

    async fn until_fine(&self) {
        wait_until("the check passes", async || self.check(), |(code, _)| *code == Some(0)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_file_is_written_only_from_a_valid_declaration_that_differs() {
    let Some(system) = System::with_handlers(json!([{ "type": [PLACED, "a"] }])).await else { return };
    let (cli, content) = (&system.cli, || fs::read_to_string(system.cli.path(FILE)).ok());
    cli.prints(1, "declaration --check", &["out of date", "missing"]);
    assert_eq!(content(), None);
    cli.prints(0, "declaration", &["wrote stock/stock.malote.json"]);
    let reformatted = content().unwrap().replace('\n', "\r\n");
    cli.write(FILE, &reformatted);
    cli.prints(0, "declaration", &["is up to date"]);

    for (status, body, why) in [
        (StatusCode::OK, "<html>", "not valid JSON"),
        (StatusCode::OK, r#"{"status":"ok"}"#, "the key `service`"),
        (StatusCode::OK, r#"{"service":"shop"}"#, r#"the service "shop""#),
        (StatusCode::UNAUTHORIZED, "", "401"),
    ] {
        system.serve(status, body);
        cli.complains(2, "declaration", &[why]);
    }
    system.deploy(json!([{ "type": PLACED, "schema": {} }, { "type": PAID }]));
    cli.prints(1, "declaration --check", &["now consumes order.paid.v1", "no longer consumes a", "different `schema`"]);
    cli.prints(1, "check", &["stock.malote.json is out of date", "now consumes order.paid.v1"]);
    assert_eq!(content(), Some(reformatted));

    cli.write(FILE, "<<<<<<< HEAD");
    cli.ends(0, "declaration --service stock");
    cli.ends(0, "declaration --check");
    assert_eq!(cli.json_of(1, "check")["checks"][0]["checked"], json!(["stock/stock.malote.json is current"]));
    cli.complains(2, "declaration --service shop", &["add declaration ="]);
    cli.complains(2, "declaration --service stok", &["available: stock"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_handler_that_the_file_lacks_is_reported_until_a_sidecar_delivers_it() {
    let Some(system) = System::with_handlers(json!([{ "type": PLACED }])).await else { return };
    // it does not need the other service's file
    let _shop = system.start("shop").await;
    system.cli.ends(0, "declaration");
    let old = system.start("stock").await;
    system.deploy(json!([{ "type": [PLACED, PAID] }]));
    system.send(PAID).await;
    system.send(PLACED).await;
    assert_eq!(system.until_received(1).await, [PLACED]);
    system.until_reported("stock declares order.paid.v1, but its sidecar does not deliver it").await;
    system.until_reported("with the new file. Then replay what was skipped").await;

    system.cli.ends(0, "declaration");
    let _new = system.start("stock").await;
    system.until_fine().await;
    old.stop();
    system.cli.ends(0, "replay --consumer stock --topic orders --reason test --yes");
    assert_eq!(system.until_received(2).await, [PLACED, PAID]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_difference_at_startup_stops_no_delivery_and_clears_after_a_rollback() {
    let Some(system) = System::with_handlers(json!([{ "type": PLACED }])).await else { return };
    system.cli.ends(0, "declaration");
    system.deploy(json!([{ "type": PLACED, "batch": 10 }]));
    let (_shop, _stock) = (system.start("shop").await, system.start("stock").await);
    system.until_reported("it consumes order.placed.v1 with different `batch`").await;
    system.deploy(json!([{ "type": PLACED, "schema": {} }]));
    system.send(PLACED).await;
    system.until_received(1).await;
    system.until_fine().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_first_handler_of_a_publisher_and_a_refused_request_are_reported() {
    let Some(system) = System::with_handlers(json!([])).await else { return };
    system.cli.ends(0, "declaration");
    system.deploy(json!([{ "type": PLACED }]));
    let (_shop, stock) = (system.start("shop").await, system.start("stock").await);
    system.until_reported("stock declares order.placed.v1, but its sidecar does not deliver it").await;
    stock.stop();
    system.serve(StatusCode::UNAUTHORIZED, "");
    let _stock = system.start("stock").await;
    system.until_reported("cannot check the application").await;
}
