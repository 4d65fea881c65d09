//! The console behind a reverse proxy: under a path, as replicas, and closed to anonymous visitors.

use crate::{
    browser::{Browser, Page, console},
    shop::{Shop, envelope, letter, troubled_console, troubled_shop},
};
use axum::http::header::{LOCATION, SET_COOKIE};
use malote::topology::Topology;
use malote_console::{
    access::{Access, User},
    pages::{paths, router},
};
use std::collections::BTreeSet;

const BASE: &str = "/ops/malote";
const TOKEN: &str = "the-token-of-ana-here";

fn listed() -> Access {
    Access::listed(User::read(&format!("ana payload,act,administer {TOKEN}")).unwrap(), None)
}

/// Follows every URL that the console hands out, and fails on one outside [`BASE`].
struct Crawler {
    browser: Browser,
    strips_prefix: bool,
    found: BTreeSet<String>,
    unvisited: Vec<String>,
}

impl Crawler {
    /// What the proxy forwards.
    fn forwarded<'u>(&self, url: &'u str) -> &'u str {
        if self.strips_prefix { &url[BASE.len()..] } else { url }
    }

    fn read(&mut self, page: &Page) {
        let mut urls = Vec::from_iter(page.headers.get(LOCATION).map(|to| to.to_str().unwrap().to_owned()));
        if page.text.starts_with("<!DOCTYPE") {
            for (name, value) in page.elements().into_iter().flat_map(|(_, attributes)| attributes) {
                // `back` is a form's value, and comes out as a redirect
                let is_url = ["href", "src", "action"].contains(&&*name) || (name != "value" && value.starts_with('/'));
                urls.extend((is_url && !value.starts_with('#')).then_some(value));
            }
        } else {
            // the style sheet and the script name no URL; the script polls the page's own
            let names_url =
                ["url(", "@import", "fetch(\"", "fetch('", "fetch(`"].iter().any(|it| page.text.contains(it));
            assert!(!names_url, "{}", page.text);
        }
        for cookie in page.headers.get_all(SET_COOKIE) {
            assert!(cookie.to_str().unwrap().contains(&format!("; Path={BASE};")), "{cookie:?}");
        }
        for url in urls {
            assert!(url.starts_with(&format!("{BASE}/")) && url.matches(BASE).count() == 1, "{url} in {}", page.text);
            // these forms need their fields
            if self.found.insert(url.clone()) && !url.ends_with("/logout") && !url.ends_with("/act") {
                self.unvisited.push(url);
            }
        }
    }

    async fn get(&mut self, url: &str) -> Page {
        let page = self.browser.get(self.forwarded(url)).await;
        self.read(&page);
        page
    }

    async fn submit(&mut self, url: &str, fields: &[(&str, &str)]) -> Page {
        let page = self.browser.send(self.forwarded(url), fields).await;
        assert_eq!(page.status, 303, "{url}: {}", page.text);
        self.read(&page);
        page
    }

    async fn crawl(&mut self) {
        while let Some(url) = self.unvisited.pop() {
            let page = self.get(&url).await;
            // the fixture has events of a service without a database, where actions answer 503
            assert!(!page.status.is_client_error(), "{url}: {}", page.text);
        }
    }

    fn found(&self, part: &str) -> String {
        self.found.iter().find(|url| url.contains(part)).unwrap_or_else(|| panic!("{part}: {:?}", self.found)).clone()
    }
}

#[tokio::test]
async fn under_a_base_path_nothing_points_outside() {
    for strips_prefix in [false, true] {
        let (_shop, console) = troubled_console(&["order-17".into()], listed()).await;
        let browser = Browser::new(&router(console.with_base_path(BASE.parse().unwrap())));
        let mut crawler = Crawler { browser, strips_prefix, found: BTreeSet::new(), unvisited: Vec::new() };

        // a link from another site leads through the login to its page
        let wanted = format!("{BASE}/flows?q=order-17");
        crawler.browser.headers.push(("sec-fetch-site", "cross-site".into()));
        let login = crawler.get(&wanted).await;
        crawler.browser.headers.pop();
        assert_eq!((login.status.as_u16(), login.links(&wanted).len()), (401, 1));
        let mut fields = login.elements().into_iter().map(|(_, attributes)| attributes);
        let back = fields.find(|field| field.get("name").is_some_and(|name| name == "back")).unwrap()["value"].clone();
        let entered = crawler.submit(&crawler.found("/login"), &[("token", TOKEN), ("back", &back)]).await;
        assert_eq!(entered.headers[LOCATION], wanted);
        let session = entered.headers[SET_COOKIE].to_str().unwrap().split(';').next().unwrap();
        crawler.browser.headers.push(("cookie", format!("city=São Paulo; {session}")));

        crawler.crawl().await;
        for action in ["act=discard", "act=pause"] {
            crawler.submit(&crawler.found(action), &[("reason", "why")]).await;
            crawler.crawl().await;
        }
        for (path, status) in [("/no/such/page", 404), ("/sagas?state=x", 400), ("/done?n=1", 404)] {
            assert_eq!(crawler.get(&format!("{BASE}{path}")).await.status, status);
        }
        assert_eq!(crawler.browser.get(BASE).await.status, 200);
        crawler.submit(&crawler.found("/logout"), &[]).await;

        let reached: BTreeSet<_> = crawler.found.iter().filter_map(|url| url[BASE.len()..].split('?').next()).collect();
        assert_eq!(reached, paths().into_iter().filter(|path| *path != "/health").collect());
    }
}

#[tokio::test]
async fn replicas_accept_each_others_logins_and_forms_and_never_confuse_results() {
    let shop = Shop::new().await;
    shop.give_up(["order-1", "order-2"].map(|key| letter(&envelope(key)))).await;
    let replica = |access| router(console(vec![shop.service()], None, Topology::default(), access));
    let shared = || listed().with_secret("0123456789abcdef0123456789abcdef".parse().unwrap());
    let first = Browser::of(&replica(shared()), TOKEN).await;
    let [second, stranger] = [shared(), listed()].map(|access| {
        let mut browser = Browser::new(&replica(access));
        browser.headers = vec![("host", "localhost:8071".into()), first.headers[1].clone()];
        browser
    });
    let form = first.form_token().await;
    let fields = [("form", form.as_str()), ("reason", "why"), ("token", TOKEN)];

    assert_eq!(stranger.get("/audit").await.status, 401);
    let refused = stranger.post("/login", &fields).await;
    assert!(refused.status == 403 && refused.text.contains("--secret-file"), "{}", refused.text);

    let at_first = first.post("/act?act=discard&service=shop&letter=1", &fields).await;
    let at_second = second.post("/act?act=discard&service=shop&letter=2", &fields).await;
    for (acted, own, other) in [(at_first, &first, &second), (at_second, &second, &first)] {
        assert_eq!(acted.status, 303, "{}", acted.text);
        let result = acted.headers[LOCATION].to_str().unwrap();
        assert!(own.get(result).await.text.contains("Discard: 1 dead letter"));
        let elsewhere = other.get(result).await;
        assert!(elsewhere.status == 404 && elsewhere.text.contains("another replica"), "{}", elsewhere.text);
    }
}

#[tokio::test]
async fn health_needs_no_login_and_no_allowed_host() {
    for access in [Access::open(), listed().at_hosts(vec!["ops.example.org".into()])] {
        let console = console(Vec::new(), None, Topology::default(), access).with_base_path(BASE.parse().unwrap());
        let mut probe = Browser::new(&router(console));
        probe.headers = vec![("host", "192.0.2.7:8070".into()), ("x-forwarded-for", "192.0.2.1".into())];
        for base in ["", BASE] {
            let health = probe.get(&format!("{base}/health")).await;
            assert_eq!((health.status.as_u16(), &*health.text), (200, r#"{"status":"alive"}"#));
            assert_eq!(probe.get(&format!("{base}/audit")).await.status, 403);
        }
    }
}

#[tokio::test]
async fn without_users_a_proxied_request_needs_the_login_link() {
    let (access, token) = Access::inviting("ana");
    let (_shop, pages) = troubled_shop(&["order-17".into()], access).await;
    let (mut anonymous, mut ana) = (Browser::new(&pages), Browser::of(&pages, &token).await);
    assert!(anonymous.get("/failures").await.text.contains("order-17"));
    for browser in [&mut anonymous, &mut ana] {
        browser.headers.push(("x-forwarded-for", "192.0.2.1".into()));
    }
    let public = ["/login", "/logout", "/health", "/console.css", "/console.js", "/console.svg"];
    for path in paths().into_iter().filter(|path| !public.contains(path)) {
        let page = anonymous.get(path).await;
        assert!(page.status == 403 && page.text.contains("--users"), "{path}: {}", page.text);
    }
    assert!(ana.get("/failures").await.text.contains("order-17"));
}
