//! What a real browser makes of the pages.

use crate::{markup, shop::troubled_shop};
use axum::{Router, response::Html, routing::get};
use malote_console::access::Access;
use malote_testkit::servers::Chromium;
use tokio::net::TcpListener;

/// Serves pages at an address of their own.
pub async fn serve(pages: Router) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(async move { axum::serve(listener, pages).await });
    format!("http://{address}")
}

/// Where pictures are asked for, nobody is in a hurry: then every text is looked at.
fn is_thorough() -> bool {
    std::env::var_os("MALOTE_PICTURES").is_some()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_browser_runs_nothing_that_comes_from_outside() {
    let Some(mut browser) = Chromium::start_or_skip().await else { return };
    // a page that did load something would find only this test's own server
    let other = serve(Router::new()).await;
    let texts = if is_thorough() { markup::all() } else { markup::sample() };
    let texts: Vec<_> = texts.iter().map(|text| text.replace("//evil.example", &other["http:".len()..])).collect();
    let (access, token) = Access::inviting("<script>alert(1)</script>");
    let (_shop, pages) = troubled_shop(&texts, access).await;
    let console = serve(pages).await;
    browser.open(&format!("{console}/login?token={token}")).await.unwrap();
    browser.follow("Log in").await.unwrap();
    for page in
        ["/", "/flows?most=500", "/failures", "/relays", "/sagas?most=500", "/map", "/verify", "/audit?most=500"]
    {
        browser.open(&format!("{console}{page}")).await.unwrap();
        assert_eq!(browser.faults(), [""; 0], "{page}");
    }
    for (n, text) in texts.iter().enumerate().take(if is_thorough() { texts.len() } else { 10 }) {
        let of = |name: &str| serde_urlencoded::to_string([(name, text)]).unwrap();
        let letter = texts.len() + n + 1;
        for page in [
            format!("/flow?{}", of("id")),
            format!("/payload?{}", of("id")),
            format!("/audit?{}", of("key")),
            format!("/act?act=redrive&service=shop&letter={letter}"),
        ] {
            browser.open(&format!("{console}{page}")).await.unwrap();
            assert_eq!(browser.faults(), [""; 0], "{page}");
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_browser_searches_by_a_slash_and_keeps_its_page_fresh() {
    let Some(mut browser) = Chromium::start_or_skip().await else { return };
    let (_shop, pages) = troubled_shop(&[], Access::open()).await;
    let console = serve(pages).await;
    browser.open(&format!("{console}/audit")).await.unwrap();
    for (at, then) in [("[name=text]", "text"), ("main", "q")] {
        let press = format!(
            "document.querySelector('{at}').focus();
             document.activeElement.dispatchEvent(new KeyboardEvent('keydown', {{key: '/', bubbles: true}}));
             document.activeElement.name"
        );
        assert_eq!(browser.eval(&press).await.unwrap(), then, "a slash in {at}");
    }
    // a click on the page's background gives it the focus
    let is_replaced = "(async (old) => { old.focus(); await refresh(); return !old.isConnected })(window.main)";
    assert_eq!(browser.eval(is_replaced).await.unwrap(), true);
    // in one step, because the page also refreshes by itself
    let stale = "history.replaceState(null, '', '/gone'); refresh().then(() => document.body.innerText)";
    assert!(browser.eval(stale).await.unwrap().as_str().unwrap().contains("could not be updated"));
}

/// Another port of the same machine is another origin, but the same site: the browser sends the session along.
#[tokio::test(flavor = "multi_thread")]
async fn a_browser_lets_no_other_site_act() {
    let Some(mut browser) = Chromium::start_or_skip().await else { return };
    let texts = [markup::sample().remove(0)];
    let (access, token) = Access::inviting("ana");
    let (_shop, pages) = troubled_shop(&texts, access).await;
    let console = serve(pages).await;
    let form = format!(
        "<form method=post action='{console}/act?act=discard&service=shop&letter=2'><input name=reason value=why>\
         <button>Win</button></form><a href='{console}/login?token={token}'>See</a>"
    );
    let other = serve(Router::new().route("/", get(move || async move { Html(form) }))).await;
    browser.open(&other).await.unwrap();
    browser.follow("See").await.unwrap();
    let page = browser.text().await.unwrap();
    assert!(page.contains("Log in as ana?") && page.contains("Read-only"), "{page}");
    browser.follow("Log in").await.unwrap();
    assert!(browser.text().await.unwrap().contains("Logged in as ana"));
    browser.open(&other).await.unwrap();
    browser.follow("Win").await.unwrap();
    let refused = browser.text().await.unwrap();
    assert!(refused.contains("sent from another origin"), "{refused}");
    browser.open(&format!("{console}/failures")).await.unwrap();
    assert!(browser.text().await.unwrap().contains("1 dead letter"), "it is still there");
}
