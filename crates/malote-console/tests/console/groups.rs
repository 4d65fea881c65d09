//! Failure groups: their figures, their lists, and bulk actions.

use crate::{
    browser::{Browser, Page, console},
    shop::*,
};
use axum::http::header::LOCATION;
use malote::{
    inspect::{Filter, Inspect as _},
    saga::Status,
    topology::Topology,
};
use malote_console::{access::Access, pages::router};
use malote_core::{
    Envelope,
    internal::{Incident, IncidentKind, Incidents as _},
};
use malote_testkit::wait::wait_until;
use std::collections::BTreeSet;

/// The browsers of an operator and of a viewer.
async fn browsers(shop: &Shop) -> (Browser, Browser) {
    let ((access, token), flow) =
        (Access::inviting("ana"), Topology { services: sends("till", "paid", "shop").into() });
    let pages = router(console(vec![shop.service()], Some(shop.index.clone()), flow, access));
    (Browser::of(&pages, &token).await, Browser::new(&pages))
}

fn series(count: u32) -> String {
    format!("WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {count})")
}

/// Adds dead letters. `key` and `reason` are SQL expressions of `i`.
fn add_dead(shop: &Shop, count: u32, key: &str, reason: &str) {
    let sql = format!(
        "INSERT INTO malote_dead (by, what, type, topic, key, reason, attempts, record_headers, record_payload, first_at, last_at)
         {} SELECT 'consumer shop', hex(randomblob(8)), 'paid', 'things', {key}, {reason}, 1, '[]', x'00', now, now
              FROM n, malote_clock",
        series(count)
    );
    shop.file().execute_batch(&sql).unwrap();
}

fn add_parked(shop: &Shop, count: u32, key: &str, class: &str, attempts: u32) {
    let sql = format!(
        "INSERT OR IGNORE INTO malote_lane (consumer, topic, key, due_at) {n} SELECT 'shop', 'things', {key}, 1 FROM n;
         INSERT INTO malote_parked (consumer, topic, key, what, type, attempts, class, error, record_headers, parked_at)
         {n} SELECT 'shop', 'things', {key}, printf('%08x-0000-7000-8000-%s', i, lower(hex(randomblob(6)))), 'paid', {attempts},
                    '{class}', 'timeout', '[]', now FROM n, malote_clock;
         UPDATE malote_parked SET event_id = what",
        n = series(count)
    );
    shop.file().execute_batch(&sql).unwrap();
}

#[track_caller]
fn assert_shows(page: &Page, texts: &[&str]) {
    for text in texts {
        assert!(page.text.contains(text), "no {text:?} in {}", page.text);
    }
}

fn values(page: &Page, field: &str) -> Vec<String> {
    let fields = page.elements().into_iter().filter(|(_, of)| of.get("name").is_some_and(|name| name == field));
    fields.map(|(_, of)| of["value"].clone()).collect()
}

/// Confirms an action, and returns the address of its run.
async fn confirm(browser: &Browser, preview: &Page, rate: &str) -> String {
    let started = browser.send(&preview.action(), &[("reason", "repaired"), ("rate", rate)]).await;
    assert_eq!(started.status, 303, "{}", started.text);
    started.headers[LOCATION].to_str().unwrap().to_owned()
}

#[tokio::test]
async fn a_busy_key_hides_no_other_parked_key() {
    let shop = Shop::new().await;
    add_parked(&shop, 250, "'busy'", "transient", 1);
    add_parked(&shop, 300, "'k' || i", "transient", 1);
    add_parked(&shop, 2, "'s' || i", "suspended", 0);
    add_parked(&shop, 5, "'l' || i", "limited", 0);
    let (_, viewer) = browsers(&shop).await;
    assert_shows(&viewer.get("/").await, &["Retrying<strong>303<", "<strong>301 keys<", "<strong>2 keys<"]);
    assert_shows(&viewer.get("/map").await, &["303 retrying<", ">paid</text>"]);
    assert_shows(&viewer.get("/flows?state=retrying").await, &["/flow?id=busy", "/flow?id=k1", "a partial list"]);
}

#[tokio::test]
async fn a_failing_function_repeats_no_card_of_the_overview() {
    let shop = Shop::new().await;
    add_parked(&shop, 2, "'k' || i", "transient", 1);
    let sql = r#"UPDATE malote_parked SET type = 'trip.on-end' WHERE key = 'k1';
        INSERT INTO malote_saga_definition (definition, version, outline, seen_at)
        SELECT 'trip', 1, '{"saga": "trip", "version": 1, "steps": []}', now FROM malote_clock"#;
    shop.file().execute_batch(sql).unwrap();
    let (_, viewer) = browsers(&shop).await;
    assert_eq!(viewer.get("/").await.text.matches("<strong>1 key<").count(), 2);
}

#[tokio::test]
async fn a_figure_is_exact_or_marked_as_a_lower_bound() {
    let shop = Shop::new().await;
    let (_, viewer) = browsers(&shop).await;
    add_dead(&shop, 1, "'quiet'", "'a rare bug'");
    add_dead(&shop, 300, "'busy'", "'no account ' || i");
    let exact = viewer.get("/failures").await;
    assert_shows(&exact, &["<strong>300 dead letters<", "<strong>1 dead letter<"]);
    assert!(!exact.text.contains("Partial list"));
    add_dead(&shop, 5_000, "'busy'", "'no account x' || i");
    let cut = ["Partial list", "at least 4999 dead letters", "a rare bug", "Need an operator<strong>5301<"];
    assert_shows(&viewer.get("/").await, &cut);
    assert_shows(&viewer.get("/map").await, &["5301 dead<"]);
}

#[tokio::test]
async fn each_kind_of_group_is_listed_in_pages_to_select_from() {
    let shop = Shop::new().await;
    add_dead(&shop, 120, "'d' || i", "iif(i % 2, 'no account ', 'no money ') || i");
    add_parked(&shop, 60, "'k' || i", "transient", 1);
    for n in 1..=60 {
        shop.add_saga(&saga(n, Status::Stuck)).await;
    }
    let (ana, viewer) = browsers(&shop).await;
    let (groups, mut all) = (ana.get("/failures").await.links("/failures?"), BTreeSet::new());
    for group in groups {
        let next = |page: &Page| page.links("/failures?").into_iter().find(|link| link.contains("after_"));
        let first = ana.get(&group).await;
        let second = ana.get(&next(&first).unwrap()).await;
        let ids = [values(&first, "id"), values(&second, "id")];
        assert_eq!((ids[0].len(), ids[1].len(), next(&second)), (50, 10, None), "{group}");
        assert!(values(&viewer.get(&group).await, "id").is_empty());
        let fields = ["scope", "service", "act"].map(|field| (field, values(&first, field).remove(0)));
        let none = format!("/act?{}", serde_urlencoded::to_string(fields).unwrap());
        assert_shows(&ana.send(&none, &[("reason", "why")]).await, &["Nothing selected"]);
        let two = ana.get(&format!("{none}&id={}&id={}", ids[0][3], ids[0][7])).await;
        assert!(two.text.contains("<h1>Redrive 2 ") || two.text.contains("<h1>Retry 2 "), "{}", two.text);
        assert_shows(&ana.get(&first.links("/act?")[0]).await, &["And 50 more"]);
        all.extend(ids.concat());
    }
    assert_eq!(all.len(), 240);
    assert!(shop.store.audit(1).await.unwrap().is_empty());
}

#[tokio::test]
async fn a_run_is_stopped_and_continued_within_its_preview() {
    let shop = Shop::new().await;
    add_dead(&shop, 1_000, "'d' || i", "'no account'");
    let (ana, viewer) = browsers(&shop).await;
    let preview = ana.get(&ana.get("/failures").await.links("/act?service=shop&act=discard")[0]).await;
    add_dead(&shop, 1, "'later'", "'no account'");
    for rate in ["0", "-1", "fast"] {
        assert_shows(&ana.send(&preview.action(), &[("reason", "why"), ("rate", rate)]).await, &["The rate must be"]);
    }
    let run = confirm(&ana, &preview, "1").await;
    assert_eq!(confirm(&ana, &preview, "1").await, run);
    let left = async || shop.store.dead(&Filter::default(), 2_000).await.unwrap().len() - 1;
    wait_until("the first batch is done", &left, |left| *left < 1_000).await;
    assert_eq!(viewer.send(&run, &[]).await.status, 403);
    assert_shows(&ana.get(&run).await, &["<progress", ">Stop<"]);
    assert_eq!(ana.send(&run, &[]).await.status, 303);
    let stopped = ana.get(&run).await;
    assert_shows(&stopped, &["stopped", &format!(", {} remaining", left().await)]);
    assert_eq!(viewer.get("/").await.links("/done"), [run]);

    // the link needs nothing from the process that ran the action
    let (replica, _) = browsers(&shop).await;
    let rest = confirm(&replica, &replica.get(&stopped.links("/act?")[0]).await, "").await;
    assert_shows(&replica.get(&rest).await, &["finished", ", 0 remaining"]);
    assert_eq!(left().await, 0);
}

#[tokio::test]
async fn a_released_form_discards_only_what_was_seen() {
    let shop = Shop::new().await;
    add_dead(&shop, 3, "'d' || i", "'no account'");
    let (ana, _) = browsers(&shop).await;
    let cause = malote_console::failures::cause_id("no account");
    let link = format!("/act?service=shop&act=discard&by=consumer+shop&of=paid&cause={cause}");
    assert_eq!(ana.send(&format!("{link}&seen=2"), &[("reason", "why")]).await.status, 303);
    shop.file().execute("UPDATE malote_dead SET type = 'other' WHERE id = 3", []).unwrap();
    add_dead(&shop, 1, "'later'", "'no account'");
    confirm(&ana, &ana.get(&link).await, "").await;
    let left = shop.store.dead(&Filter::default(), 9).await.unwrap();
    assert_eq!(Vec::from_iter(left.iter().map(|row| row.id)), [3]);
}

#[tokio::test]
async fn each_button_and_confirmation_names_its_event() {
    let shop = Shop::new().await;
    let events = ["card.charge", "card.void", "card.void"].map(|kind| Envelope { kind: kind.into(), ..envelope("o1") });
    shop.give_up(events.iter().map(letter)).await;
    shop.publish(events.clone()).await;
    let (ana, _) = browsers(&shop).await;
    let flow = ana.get("/flow?id=o1").await;
    for (event, n) in events.iter().zip(1..) {
        for verb in ["Redrive", "Discard"] {
            assert_shows(&flow, &[&format!(">{verb}: {} #{n} in shop<", event.kind)]);
            let link = flow.links(&format!("/act?service=shop&act={}&letter={n}", verb.to_lowercase())).remove(0);
            let button = format!("{verb} 1 dead letter ({})</button>", event.kind);
            assert_shows(&ana.get(&link).await, &[&button, &event.id.to_string()]);
        }
    }
}

#[tokio::test]
async fn incidents_need_an_operator_and_are_resolved_together() {
    let shop = Shop::new().await;
    for (kind, topic) in
        [(IncidentKind::RecordsLost, "a"), (IncidentKind::RecordsLost, "b"), (IncidentKind::OutboxStopped, "c")]
    {
        let detail = format!("run `malote verify` for {topic}");
        let incident = Incident::new(kind, "shop", detail).on(topic);
        shop.store.record_incident(&incident).await.unwrap();
    }
    let (ana, _) = browsers(&shop).await;
    let overview = ana.get("/").await;
    assert_shows(
        &overview,
        &["Need an operator<strong>3<", "<code>malote verify</code>", "<span>--reason TEXT</span>"],
    );
    assert!(!overview.text.contains('`'), "{}", overview.text);
    let preview = ana.get(&overview.links("/act?")[0]).await;
    assert_shows(&preview, &["Resolve 2 incidents", "Refused: 1"]);
    confirm(&ana, &preview, "").await;
    assert_eq!(shop.store.incidents(9).await.unwrap().len(), 1);
}
