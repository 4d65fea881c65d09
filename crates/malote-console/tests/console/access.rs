//! Each page is for those who have the right that it needs, and a form from elsewhere changes nothing.

use crate::{
    browser::{Browser, console},
    shop::Shop,
};
use axum::{Router, http::StatusCode};
use malote::{inspect::Inspect as _, topology::Topology};
use malote_console::{
    access::{Access, User},
    pages::{paths, router},
};

const VIEWER: &str = "the-token-of-a-viewer";
const FULL: &str = "the-token-of-who-may-all";

/// Which of nobody, a viewer and somebody with all rights get an answer.
const TABLE: [(&str, &str, [bool; 3]); 24] = [
    ("GET", "/", [false, true, true]),
    ("GET", "/flows", [false, true, true]),
    ("GET", "/flow?id=x", [false, true, true]),
    ("GET", "/payload?id=x", [false, false, true]),
    ("GET", "/failures", [false, true, true]),
    ("GET", "/sagas", [false, true, true]),
    ("GET", "/map", [false, true, true]),
    ("GET", "/relays", [false, true, true]),
    ("GET", "/verify", [false, true, true]),
    ("GET", "/audit", [false, true, true]),
    ("GET", "/act?act=redrive&service=shop&letter=1", [false, false, true]),
    ("POST", "/act?act=redrive&service=shop&letter=1", [false, false, true]),
    ("POST", "/act?act=erase&service=shop&key=x", [false, false, true]),
    ("GET", "/control?act=pause&service=shop&target=shop", [false, false, true]),
    ("POST", "/control?act=pause&service=shop&target=shop", [false, false, true]),
    ("GET", "/done?n=1", [false, true, true]),
    ("POST", "/done?n=1", [false, false, true]),
    ("GET", "/login", [true; 3]),
    ("POST", "/login", [true; 3]),
    ("POST", "/logout", [true; 3]),
    ("GET", "/health", [true; 3]),
    ("GET", "/console.css", [true; 3]),
    ("GET", "/console.js", [true; 3]),
    ("GET", "/console.svg", [true; 3]),
];

async fn pages() -> (Router, Shop) {
    let shop = Shop::new().await;
    let users = format!("vic view {VIEWER}; ana payload,act,administer {FULL}; otto act the-token-of-an-operator");
    let access = Access::listed(User::read(&users).unwrap(), None);
    (router(console(vec![shop.service()], None, Topology::default(), access)), shop)
}

async fn ask(browser: &Browser, method: &str, path: &str) -> StatusCode {
    match method {
        "GET" => browser.get(path).await.status,
        _ => browser.send(path, &[("reason", "why"), ("token", VIEWER)]).await.status,
    }
}

#[tokio::test]
async fn every_page_asks_for_its_right() {
    let (pages, _shop) = pages().await;
    for path in paths() {
        assert!(TABLE.iter().any(|(_, known, _)| known.split('?').next() == Some(path)), "{path} is not in the table");
    }
    let mut wrong = Browser::new(&pages);
    wrong.headers.push(("cookie", format!("malote_session_8070=until=99999999999&seal={}&name=ana", "0".repeat(64))));
    let known = [Browser::of(&pages, VIEWER).await, Browser::of(&pages, FULL).await];
    for (method, path, [nobody, viewer, full]) in TABLE {
        for (browser, may) in [(&Browser::new(&pages), nobody), (&wrong, nobody)] {
            let status = ask(browser, method, path).await;
            assert_eq!(status != StatusCode::UNAUTHORIZED, may, "{method} {path}, nobody: {status}");
        }
        for (browser, may) in known.iter().zip([viewer, full]) {
            let status = ask(browser, method, path).await;
            assert_eq!(
                status != StatusCode::FORBIDDEN && status != StatusCode::UNAUTHORIZED,
                may,
                "{method} {path}: {status}"
            );
        }
    }
    let login = Browser::new(&pages).send("/login", &[("token", "the-token-of-nobody")]).await;
    assert!(login.status == StatusCode::UNAUTHORIZED && login.headers.get("set-cookie").is_none());
}

/// Otherwise a link on another site could have somebody act under a name that is not theirs.
#[tokio::test]
async fn an_address_with_a_token_logs_in_by_a_press_of_ones_own() {
    let (pages, _shop) = pages().await;
    let browser = Browser::new(&pages);
    let asked = browser.get(&format!("/login?token={FULL}")).await;
    assert!(asked.status == 200 && asked.headers.get("set-cookie").is_none(), "{:?}", asked.headers);
    assert!(asked.text.contains("Log in as ana?"), "{}", asked.text);
    let pressed = browser.send("/login", &[("token", FULL)]).await;
    assert!(pressed.status == 303 && pressed.headers.get("set-cookie").is_some(), "{}", pressed.text);
    let wrong = browser.get("/login?token=the-token-of-nobody").await;
    assert!(wrong.status == 401 && wrong.headers.get("set-cookie").is_none());
}

/// A browser sends no session along with a link on another site.
#[tokio::test]
async fn a_link_from_elsewhere_leads_on() {
    let (pages, _shop) = pages().await;
    let mut browser = Browser::new(&pages);
    assert!(browser.get("/flow?id=x").await.links("/flow?").is_empty());
    browser.headers.push(("sec-fetch-site", "cross-site".into()));
    assert_eq!(browser.get("/flow?id=x").await.links("/flow?"), ["/flow?id=x"]);
}

#[tokio::test]
async fn whom_only_a_proxy_knows_is_asked_for_no_token() {
    let access = Access::listed(User::read("* view").unwrap(), None);
    let page = Browser::new(&router(console(Vec::new(), None, Topology::default(), access))).get("/").await;
    assert!(
        page.status == 401 && page.text.contains("reverse proxy") && !page.text.contains("password"),
        "{}",
        page.text
    );
}

/// One who may act may not erase.
#[tokio::test]
async fn an_act_asks_for_its_own_right() {
    let (pages, _shop) = pages().await;
    let operator = Browser::of(&pages, "the-token-of-an-operator").await;
    for (act, status) in [("redrive", 200), ("erase", 403)] {
        let path = format!("/act?act={act}&service=shop&key=x");
        assert_eq!(operator.get(&path).await.status, status, "{act}");
        assert_eq!(operator.send(&path, &[("reason", "why")]).await.status == 403, status == 403, "{act}");
    }
}

#[tokio::test]
async fn a_form_from_elsewhere_changes_nothing() {
    let (pages, shop) = pages().await;
    let path = "/act?act=erase&service=shop&key=x";
    let mut ana = Browser::of(&pages, FULL).await;
    let (own, others) = (ana.form_token().await, Browser::of(&pages, VIEWER).await.form_token().await);
    for form in ["", "x", &others] {
        assert_eq!(ana.post(path, &[("form", form), ("reason", "why")]).await.status, 403, "{form}");
    }
    assert_eq!(ana.post(path, &[("reason", "why")]).await.status, 403);
    for header in [("origin", "http://evil.example"), ("origin", "null"), ("sec-fetch-site", "cross-site")] {
        ana.headers.push((header.0, header.1.into()));
        assert_eq!(ana.post(path, &[("form", &own), ("reason", "why")]).await.status, 403, "{header:?}");
        ana.headers.pop();
    }
    assert!(shop.store.audit(10).await.unwrap().is_empty());
    ana.headers.push(("origin", "http://localhost:8070".into()));
    assert_eq!(ana.post(path, &[("form", &own), ("reason", "why")]).await.status, 303);
    assert_eq!(shop.store.audit(10).await.unwrap()[0].actor, "ana");
}
