//! Whatever a page shows that comes from outside is text: it runs nothing, and nothing of a password or a masked field is in
//! it. The pages are read by the HTML standard's rules, which is what a browser does before it runs anything; so this holds
//! in all of them, and needs none.

use crate::{
    browser::{Browser, Element},
    markup,
    shop::troubled_shop,
};
use axum::http::header;
use futures::{StreamExt as _, stream};
use malote_console::access::Access;
use uuid::Uuid;

/// Elements and attributes that the pages are made of.
const ELEMENTS: &str = "a article body button circle code dd details div dl dt footer form h1 h2 h3 head header html input kbd \
                        label li line link main meta nav ol option p path pre rect script section select small span strong summary svg \
                        table tbody td text textarea th thead time title tr ul";
const ATTRIBUTES: &str = "action aria-current aria-hidden aria-label autocomplete autofocus charset class content cx cy d \
                          datetime defer for height href id lang maxlength method name placeholder preserveaspectratio r \
                          rel required role rows scope spellcheck src tabindex title type value viewbox width x x1 x2 y y1 \
                          y2 pathlength rx selected stroke-dasharray";

fn is_harmless((name, attributes): &Element) -> bool {
    let is_one_of = |names: &str, name: &str| names.split_whitespace().any(|known| known == name);
    let stays = |value: &str| value.starts_with('#') || (value.starts_with('/') && !value.starts_with("//"));
    let leads = ["href", "src", "action"].iter().filter_map(|name| attributes.get(*name));
    is_one_of(ELEMENTS, name)
        && attributes.keys().all(|name| is_one_of(ATTRIBUTES, name))
        && leads.into_iter().all(|value| stays(value))
        && (name != "script" || attributes["src"] == "/console.js")
}

async fn is_text(browser: &Browser, path: &str) {
    let page = browser.get(path).await;
    if ["/flow?", "/payload?", "/audit?", "/act?"].iter().any(|start| path.starts_with(start)) {
        assert_eq!(page.status, 200, "{path}");
    }
    let policy = page.headers[header::CONTENT_SECURITY_POLICY].to_str().unwrap();
    assert!(policy.contains("default-src 'none'") && !policy.contains("unsafe"), "{path}: {policy}");
    let elements = page.elements();
    assert!(elements.iter().any(|(name, _)| name == "main"), "{path}: {}", page.text);
    assert!(!page.text.contains("canary"), "{path} shows a password or a masked field: {}", page.text);
    assert!(!page.text.chars().any(|c| c == '\u{202e}' || (c.is_control() && c != '\n')), "{path}: {:?}", page.text);
    for element in &elements {
        assert!(is_harmless(element), "{path}: {element:?}");
    }
}

#[tokio::test]
async fn whatever_comes_from_outside_is_text() {
    all_pages_show_as_text(markup::sample()).await;
}

#[tokio::test]
#[ignore = "make soak"]
async fn soak_whatever_comes_from_outside_is_text() {
    all_pages_show_as_text(markup::all()).await;
}

async fn all_pages_show_as_text(texts: Vec<String>) {
    let (access, token) = Access::inviting("<b>ana</b>");
    let (_shop, pages) = troubled_shop(&texts, access).await;
    let browser = Browser::of(&pages, &token).await;
    let mut paths: Vec<String> =
        ["/", "/flows", "/failures", "/relays", "/sagas?most=500", "/map", "/audit", "/nowhere"]
            .map(str::to_owned)
            .into();
    for (n, text) in texts.iter().enumerate() {
        let path = |path: &str, name: &str| format!("{path}?{}", serde_urlencoded::to_string([(name, text)]).unwrap());
        paths.extend([path("/flow", "id"), path("/payload", "id"), path("/audit", "key"), path("/login", "back")]);
        paths.extend([path("/audit", "text"), path("/flows", "type")].into_iter().filter(|_| n % 10 == 0));
        paths.extend([path("/sagas", "state"), format!("/flow?id={}", Uuid::from_u128(n as u128 + 1))]);
        // the letters of the first round are gone
        let letter = texts.len() + n + 1;
        paths.extend([path("/flows", "q") + "x", format!("/act?act=redrive&service=shop&letter={letter}")]);
    }
    let groups = browser.get("/failures").await;
    paths.extend([groups.links("/failures?"), groups.links("/act?service=shop&act=saga_retry")].concat());
    // most of their time is the store's
    stream::iter(&paths).for_each_concurrent(8, |path| is_text(&browser, path)).await;
    let failures = browser.get("/failures").await.text;
    assert!(failures.contains("&lt;script&gt;alert(1)&lt;/script&gt;"), "{failures}");
    let payload = paths.iter().find(|path| path.starts_with("/payload")).unwrap();
    let payload = browser.get(payload).await.text;
    assert!(payload.contains("alert(1)") && payload.contains("•••"), "{payload}");
}
