//! The search box finds payload fields only with the permission.

use super::pages::serve;
use crate::{
    search::{SUPPORT, VIEWER, order, start},
    shop::Shop,
};
use malote_testkit::servers::Chromium;
use serde_json::json;

async fn search(browser: &mut Chromium, text: &str) -> String {
    browser.eval("document.querySelector('#q').value = ''; document.querySelector('#q').focus()").await.unwrap();
    browser.write(text).await.unwrap();
    browser.enter().await.unwrap();
    browser.eval("document.querySelector('main').innerText").await.unwrap().as_str().unwrap().to_owned()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_browser_finds_a_customers_flows_only_with_the_permission() {
    let Some(mut browser) = Chromium::start_or_skip().await else { return };
    let mut shop = Shop::new().await;
    let console = serve(start(&mut shop, "index.db", None)).await;
    let orders = [("order-1", "maria"), ("order-2", "maria"), ("order-3", "rui")];
    shop.publish(orders.map(|(key, customer)| order(key, json!({"customer_id": customer})))).await;

    browser.open(&format!("{console}/login?token={SUPPORT}")).await.unwrap();
    browser.follow("Log in").await.unwrap();
    let page = search(&mut browser, "maria").await;
    assert!(page.contains("order-1") && page.contains("order-2") && !page.contains("order-3"), "{page}");
    assert_eq!(browser.faults(), [""; 0]);

    browser.open(&format!("{console}/login?token={VIEWER}")).await.unwrap();
    browser.follow("Log in").await.unwrap();
    let page = search(&mut browser, "maria").await;
    assert!(page.contains("requires the right payload") && !page.contains("order-"), "{page}");
    assert_eq!(page.replace("maria", "nobody"), search(&mut browser, "nobody").await);
}
