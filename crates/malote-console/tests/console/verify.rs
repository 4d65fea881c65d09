//! The background verification, and its page.

use crate::{
    browser::{Browser, console},
    shop::Shop,
};
use malote::{inspect::AuditInfo, topology::Topology};
use malote_console::{access::Access, pages::router, verify::Verifier};
use malote_core::internal::Pauses as _;
use malote_testkit::wait::wait_until;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// Without a transport, so the running consumer's empty backlog decides.
#[tokio::test]
async fn the_page_shows_a_loss_with_its_repair_and_then_that_it_is_repaired() {
    let shop = Shop::new().await;
    assert!(shop.browser(Topology::default()).get("/verify").await.text.contains("verification is off"));
    let lost = r#"
        INSERT INTO malote_outbox (type, topic, key, payload) VALUES ('<b>paid', 'things', 'order-17', '{}');
        INSERT INTO malote_relay (name, incarnation, high, expires_at) VALUES ('shop', 'running', 1, 1e15);
        INSERT INTO malote_release (consumer, id, types, since, seen_at) SELECT 'shop', 'x', '["<b>paid"]', 0, now FROM malote_clock"#;
    shop.file().execute_batch(lost).unwrap();
    let verifier = Verifier::new(vec![shop.service()], Topology::default(), None);
    let stop = CancellationToken::new();
    let verifier = Verifier { recording_interval: Duration::ZERO, ..verifier };
    let latest = verifier.spawn(Duration::from_millis(20), stop.clone());
    let console = console(vec![shop.service()], None, Topology::default(), Access::open());
    let browser = Browser::new(&router(console.with_verification(Some(latest))));
    let shows = async |text: &str| {
        wait_until(text, async || browser.get("/verify").await.text.contains(text), |is_shown| *is_shown).await
    };

    shows("1 event is missing.").await;
    let page = browser.get("/verify").await;
    assert_eq!(page.links("/flow?"), ["/flow?id=order-17"]);
    assert!(
        page.text.contains("malote replay <span>--consumer shop") && page.text.contains(" ago, at "),
        "{}",
        page.text
    );
    assert!(page.elements().iter().all(|(name, _)| name != "b"));

    let overview = browser.get("/").await.text;
    assert!(overview.contains("1 event is missing.") && !overview.contains("All clear"), "{overview}");

    let handled =
        "INSERT INTO malote_inbox (consumer, event_id, day, at) SELECT 'shop', id, '1970-01-01', 0 FROM malote_outbox";
    shop.file().execute_batch(handled).unwrap();
    shows("Nothing is missing").await;
    assert!(browser.get("/").await.text.contains("Nothing is missing"));
    stop.cancel();
}

/// A paused consumer records no backlog.
#[tokio::test]
async fn the_events_of_a_paused_consumer_are_pending() {
    let shop = Shop::new().await;
    let waiting = r#"
        INSERT INTO malote_outbox (type, topic, key, payload) VALUES ('paid', 'things', 'order-17', '{}');
        INSERT INTO malote_relay (name, incarnation, high, expires_at) VALUES ('shop', 'running', 1, 1e15);
        INSERT INTO malote_release (consumer, id, types, since, seen_at) SELECT 'shop', 'x', '["paid"]', 0, now FROM malote_clock"#;
    shop.file().execute_batch(waiting).unwrap();
    let audit = AuditInfo { actor: "ana".into(), reason: "repair".into() };
    shop.store.pause(&audit, "shop", false).await.unwrap();
    let verifier = Verifier::new(vec![shop.service()], Topology::default(), None);
    let verifier = Verifier { recording_interval: Duration::ZERO, wait: Duration::ZERO, ..verifier };
    let total = verifier.verify(&|_| {}).await.total;
    assert_eq!((total.pending, total.missing), (1, 0));
}
