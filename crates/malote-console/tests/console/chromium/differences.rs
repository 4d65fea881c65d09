//! A difference, from the overview to its acceptance.

use super::pages::serve;
use crate::reconciliation::{FULL, ONCE, VIEWER, diverged_shop, pages};
use malote_testkit::servers::Chromium;
use std::path::PathBuf;

/// Checks a page's text, and that it fits a phone.
async fn check(browser: &mut Chromium, name: &str, shown: &[&str], hidden: &[&str]) {
    let page = browser.text().await.unwrap();
    assert!(shown.iter().all(|text| page.contains(text)), "{name}: {page}");
    assert!(!hidden.iter().any(|text| page.contains(text)), "{name}: {page}");
    assert_eq!(browser.eval("document.documentElement.scrollWidth <= 390").await.unwrap(), true, "{name}");
    let Some(folder) = std::env::var_os("MALOTE_PICTURES").map(PathBuf::from) else { return };
    for width in [1280, 390] {
        browser.window(width, false).await.unwrap();
        browser.picture(&folder.join(format!("difference-{name}-{width}.png"))).await.unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_difference_shows_its_values_and_is_accepted_only_with_the_rights() {
    let Some(mut browser) = Chromium::start_or_skip().await else { return };
    let shop = diverged_shop().await;
    let address = serve(pages(&shop, ONCE).await).await;
    browser.window(390, false).await.unwrap();
    for (name, token, shown, hidden) in [
        ("viewer", VIEWER, ["order-17", "amount differs", "Values require"], ["EUR", "Accept"]),
        ("operator", FULL, ["EUR 120", "<b>EUR 210", "•••"], ["canary", "Values require"]),
    ] {
        browser.open(&format!("{address}/login?token={token}")).await.unwrap();
        browser.follow("Log in").await.unwrap();
        check(&mut browser, "overview", &["rule charged has 1 difference"], &["EUR"]).await;
        browser.follow("Show result").await.unwrap();
        check(&mut browser, name, &shown, &hidden).await;
    }
    browser.follow("Accept").await.unwrap();
    check(&mut browser, "form", &["order-17", "EUR 120"], &["canary"]).await;
    browser.eval("document.getElementById('reason').focus()").await.unwrap();
    browser.write("refunded by hand").await.unwrap();
    browser.enter().await.unwrap();
    check(&mut browser, "accepted", &["agreed"], &["order-17"]).await;
    browser.follow("Overview").await.unwrap();
    check(&mut browser, "cleared", &[], &["rule charged"]).await;
    browser.open(&format!("{address}/flow?id=order-17")).await.unwrap();
    check(&mut browser, "timeline", &["refunded by hand"], &[]).await;
    assert_eq!(browser.faults(), [""; 0]);
}
