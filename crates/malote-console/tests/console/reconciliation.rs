//! Findings and acceptance of differences, and their page and API.

use crate::{
    browser::{Browser, console},
    shop::{Shop, envelope},
};
use axum::Router;
use malote::{
    inspect::{AuditInfo, Inspect as _},
    topology::Topology,
};
use malote_console::{
    access::{Access, User},
    pages::router,
    reconcile::{Reconciler, Report, Rule, Side},
    verify::Verifier,
};
use malote_core::internal::Evidence as _;
use malote_sqlite::RuleSource;
use malote_testkit::wait::wait_until;
use serde_json::{Value, json};
use std::{sync::Arc, time::Duration};
use tokio_util::sync::CancellationToken;

pub const VIEWER: &str = "the-token-of-a-viewer";
pub const FULL: &str = "the-token-of-who-may-all";
const OPERATOR: &str = "the-token-of-an-operator";
pub const ONCE: Duration = Duration::from_secs(86_400);

/// A shop that has charged a wrong amount for `order-17`.
pub async fn diverged_shop() -> Shop {
    let shop = Shop::new().await;
    let rows = "CREATE TABLE orders (id TEXT, amount TEXT, email TEXT);
        INSERT INTO orders VALUES ('order-16', 'EUR 5', NULL), ('order-17', 'EUR 120', 'canary');
        CREATE TABLE charges AS SELECT * FROM orders;
        UPDATE charges SET amount = '<b>EUR 210' WHERE id = 'order-17'";
    shop.file().execute_batch(rows).unwrap();
    shop.publish([envelope("order-17")]).await;
    shop
}

fn reconciler(shop: &Shop) -> Reconciler {
    let side = |query: &str| Side::new("shop", query, Arc::new(RuleSource::new(shop.folder.path().join("shop.db"))));
    let rule = Rule::new("charged", side("SELECT * FROM orders"), side("SELECT * FROM charges"));
    let verifier = Verifier::new(vec![shop.service()], Topology::default(), None);
    Reconciler::new(Verifier { recording_interval: Duration::ZERO, ..verifier }, vec![rule])
}

/// A console that has found the difference.
pub async fn pages(shop: &Shop, interval: Duration) -> Router {
    let users = format!("vic view {VIEWER}; ana payload,act {FULL}; otto act {OPERATOR}");
    let access = Access::listed(User::read(&users).unwrap(), None);
    let latest = reconciler(shop).spawn(interval, CancellationToken::new());
    let console = console(vec![shop.service()], Some(shop.index.clone()), Topology::default(), access);
    let pages = router(console.with_reconciliation(Some(latest)));
    let browser = Browser::of(&pages, VIEWER).await;
    let links = async || browser.get("/verify").await.links("/flow?");
    wait_until("the difference is listed", links, |links| *links == ["/flow?id=order-17"]).await;
    pages
}

async fn run(reconciler: &Reconciler, keys: &[String]) -> Report {
    Box::pin(reconciler.reconcile(&reconciler.rules[0], keys, &|_| ())).await
}

async fn accept(reconciler: &Reconciler, report: &Report) {
    let audit = AuditInfo { actor: "ana".into(), reason: "refunded".into() };
    reconciler.accept(&reconciler.rules[0], &report.differences, &audit).await.unwrap();
}

async fn findings(shop: &Shop) -> Vec<String> {
    shop.store.stored_findings().await.unwrap().into_iter().map(|finding| finding.summary).collect()
}

#[tokio::test]
async fn only_a_run_that_decides_its_key_clears_a_finding() {
    let shop = diverged_shop().await;
    let (reconciler, found) = (reconciler(&shop), "rule charged has 1 difference in shop");
    run(&reconciler, &[]).await;
    run(&reconciler, &["order-16".into()]).await;
    assert_eq!(findings(&shop).await, [found]);
    shop.file().execute_batch("DROP TABLE charges").unwrap();
    run(&reconciler, &[]).await;
    assert_eq!(findings(&shop).await, [found, "rule charged is undecided because a read failed"]);
    shop.file().execute_batch("CREATE TABLE charges AS SELECT * FROM orders").unwrap();
    run(&reconciler, &[]).await;
    assert_eq!(findings(&shop).await, [""; 0]);
}

#[tokio::test]
async fn accepting_the_last_difference_ends_the_finding_until_a_row_changes() {
    let shop = diverged_shop().await;
    let mut reconciler = reconciler(&shop);
    let first = run(&reconciler, &[]).await;
    shop.file().execute_batch("DELETE FROM charges WHERE id = 'order-16'").unwrap();
    accept(&reconciler, &run(&reconciler, &["order-16".into()]).await).await;
    assert_eq!(findings(&shop).await, ["rule charged has 1 difference in shop"]);
    for _ in 0..2 {
        accept(&reconciler, &first).await;
        assert_eq!(findings(&shop).await, [""; 0]);
    }
    let audit = shop.store.audit(9).await.unwrap();
    assert!(audit.len() == 2 && audit.iter().all(|row| row.act == "accept" && !row.target.contains("order-")));
    assert_eq!(run(&reconciler, &[]).await.counts.accepted, 2);

    shop.file().execute_batch("UPDATE orders SET amount = 'EUR 1'").unwrap();
    reconciler.verifier.listed = 1;
    let changed = run(&reconciler, &[]).await;
    assert_eq!(changed.counts.different, 2);
    accept(&reconciler, &changed).await;
    assert_eq!(findings(&shop).await, ["rule charged has 1 difference in shop"]);
}

#[tokio::test]
async fn the_form_accepts_only_the_difference_that_was_shown() {
    let shop = diverged_shop().await;
    let fingerprint = run(&reconciler(&shop), &[]).await.differences[0].fingerprint;
    let pages = pages(&shop, Duration::from_millis(20)).await;
    let (viewer, operator) = (Browser::of(&pages, VIEWER).await, Browser::of(&pages, OPERATOR).await);
    let links = async || operator.get("/verify").await.links("/verify?");
    let (link, reason) = (links().await.remove(0), [("reason", "refunded")]);
    let form = operator.get(&link).await.text.replace('-', "");
    assert!(!form.contains("EUR") && !form.contains(&fingerprint.simple().to_string()), "{form}");
    assert_eq!(viewer.send(&link, &reason).await.status, 403);
    assert_eq!(operator.post(&link, &reason).await.status, 403);
    assert!(operator.send(&link, &[("reason", " ")]).await.text.contains("Give a reason"));

    shop.file().execute_batch("UPDATE charges SET amount = 'EUR 999' WHERE id = 'order-17'").unwrap();
    wait_until("the change is found", links, |links| !links.contains(&link)).await;
    assert_eq!(operator.send(&link, &reason).await.status, 409);
    assert!(shop.store.audit(9).await.unwrap().is_empty());
}

#[tokio::test]
async fn the_api_reports_a_result_that_could_not_be_stored() {
    let shop = diverged_shop().await;
    let refuse = "CREATE TRIGGER refuse BEFORE INSERT ON malote_difference BEGIN SELECT raise(ABORT, 'read-only'); END";
    shop.file().execute_batch(refuse).unwrap();
    let pages = pages(&shop, ONCE).await;
    let get = async |token: &str, path: &str| {
        let mut client = Browser::new(&pages);
        client.headers.push(("authorization", format!("Bearer {token}")));
        serde_json::from_str::<Value>(&client.get(&format!("/api/v1{path}")).await.text).unwrap()
    };
    assert_eq!(findings(&shop).await, [""; 0]);
    let status = get(VIEWER, "/status").await;
    assert!(status["check"] == "critical" && status.to_string().contains("data_differs"), "{status}");

    let hidden = get(VIEWER, "/reconciliation").await;
    assert!(hidden["rules"][0]["outcome"] == "different" && !hidden.to_string().contains("EUR"), "{hidden}");
    assert_eq!(get(VIEWER, "/reconciliation?payload=true").await["status"], 403);
    let rule = get(FULL, "/reconciliation?payload=true").await["rules"][0].take();
    assert_eq!(rule["differences"][0]["left"], json!([["EUR 120", "•••"]]));
    let schemas = get(VIEWER, "/openapi.json").await["components"]["schemas"].take();
    for (name, value) in [("RuleResult", &rule), ("Difference", &rule["differences"][0])] {
        let documented = schemas[name]["properties"].as_object().unwrap();
        assert!(value.as_object().unwrap().keys().all(|field| documented.contains_key(field)), "{value}");
    }
}

#[tokio::test]
async fn the_page_follows_the_results_of_other_runs() {
    let shop = diverged_shop().await;
    let viewer = Browser::of(&pages(&shop, ONCE).await, VIEWER).await;
    for (amount, headline) in [("EUR 120", "2 keys agree"), ("EUR 1", "1 difference in 2 keys")] {
        shop.file().execute("UPDATE charges SET amount = ?1 WHERE id = 'order-17'", [amount]).unwrap();
        run(&reconciler(&shop), &[]).await;
        let page = viewer.get("/verify").await.text;
        assert!(page.contains(headline) && page.contains("other runs"), "{page}");
    }
}
