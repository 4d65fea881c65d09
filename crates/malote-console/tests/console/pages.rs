//! The overview, the map and the sagas; and to whom pages are served at all.

use crate::{browser::Browser, shop::*};
use malote::{saga::Status, topology::Topology};
use malote_console::{
    access::{Access, User},
    pages::listen,
};
use malote_core::ParkingStore as _;

/// Nothing need have failed of them.
#[tokio::test]
async fn flows_that_have_not_ended_in_time_are_on_the_first_page() {
    let (_shop, pages) = troubled_shop(&["order-17".into()], Access::open()).await;
    let browser = Browser::new(&pages);
    let page = browser.get("/").await;
    let late =
        page.text.split("<article").find(|card| card.contains("No outcome within the deadline")).expect("a card");
    assert!(late.contains("<strong>1 flow</strong>") && late.contains("/flow?id=order-17"), "{late}");
    assert_eq!(browser.get("/flows?state=overdue").await.links("/flow?"), ["/flow?id=order-17"]);
}

#[tokio::test]
async fn the_map_has_rates_on_its_arrows_and_trouble_only_where_it_is() {
    let (_shop, browser) = busy_shop().await;
    let page = browser.get("/map").await.text;
    assert_eq!([">2/h, 1 dead<", ">2/h<"].map(|label| page.matches(label).count()), [1, 1], "{page}");
}

/// It publishes nothing, so no lease of a relay tells of it.
#[tokio::test]
async fn a_consumer_that_has_stopped_reporting_is_on_the_first_page() {
    let shop = Shop::new().await;
    shop.store.note_release("shop", &["paid".into()]).await.unwrap();
    let browser = shop.browser(Topology::default());
    assert!(browser.get("/").await.text.contains("All clear"));
    shop.file().execute("UPDATE malote_release SET seen_at = seen_at - 600000", []).unwrap();
    let page = browser.get("/").await.text;
    assert!(page.contains("shop: the service is not running") && page.contains("unknown for some services"), "{page}");
}

#[tokio::test]
async fn of_sagas_that_have_ended_the_latest_are_shown() {
    let shop = Shop::new().await;
    let ended = |n| saga(n, Status::Completed);
    let (oldest, newest) = (ended(1), ended(51));
    for saga in (1..=51).map(ended) {
        shop.add_saga(&saga).await;
    }
    let browser = shop.browser(Topology::default());
    let page = browser.get("/sagas?state=completed").await;
    assert!(page.text.contains(&newest.id.to_string()) && !page.text.contains(&oldest.id.to_string()), "{}", page.text);
    // it says so, and goes on
    let [more] = &page.links("/sagas?state=completed&most=")[..] else { panic!("{}", page.text) };
    let all = browser.get(more).await;
    assert!(all.text.contains(&oldest.id.to_string()) && all.links("/sagas?state=completed&most=").is_empty());
}

/// It is refused before anything listens.
#[tokio::test]
async fn pages_without_a_login_are_for_this_machine_only() {
    for address in ["0.0.0.0:0", "[::]:0"] {
        let refused = listen(Some(address), &Access::open()).await.unwrap_err().to_string();
        assert!(refused.contains("requires --users"), "{address}: {refused}");
    }
    assert!(listen(Some("127.0.0.1:0"), &Access::open()).await.unwrap().local_addr().unwrap().ip().is_loopback());
}

#[tokio::test]
async fn other_sites_get_nothing() {
    let listed = || Access::listed(User::read("ana view the-token-of-ana").unwrap(), None);
    let named = || vec!["Console.example.org:443".to_owned()];
    for (access, others) in [
        (Access::open(), ["forbidden", "forbidden"]),
        (Access::open().at_hosts(named()), ["answered", "forbidden"]),
        (listed().at_hosts(named()), ["answered", "forbidden"]),
        (listed(), ["answered", "answered"]),
    ] {
        let (_shop, pages) = troubled_shop(&[], access).await;
        let mut browser = Browser::new(&pages);
        let hosts = ["127.0.0.1:8070", "console.example.org:8070", "evil.example"].into_iter();
        for (host, expected) in hosts.zip([&["answered"][..], &others].concat()) {
            browser.headers = vec![("host", host.into())];
            for path in ["/", "/flows", "/console.css", "/audit"] {
                let is = if browser.get(path).await.status == 403 { "forbidden" } else { "answered" };
                assert_eq!(is, expected, "{host} {path}");
            }
        }
    }
}
