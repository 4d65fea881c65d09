//! A saga that waits for an approval, as users with different rights see it.

use super::{pages::serve, sagas::shows};
use crate::{browser::console, shop::Shop};
use malote::{
    Outcome, Runtime, Service, Timing,
    inspect::Inspect as _,
    saga::{Answer, Never, Saga, Sagas, id_for_key, step, wait_for},
    sqlite::{Embedded, Tx},
    topology::Topology,
};
use malote_console::{
    access::{Access, User},
    pages::router,
};
use malote_testkit::{servers::Chromium, wait::wait_until};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::{sync::Arc, time::Duration};

const HOUR: Duration = Duration::from_secs(3600);
const KEY: &str = "B-1030";
const USERS: &str =
    "vic view the-token-of-user-vic; otto act the-token-of-user-otto; ana payload,act the-token-of-user-ana";
const PRIMARY_BUTTONS: &str = "[...document.querySelectorAll('.button')].filter(a => getComputedStyle(a).fontWeight == 600).map(a => a.innerText)";

#[derive(Clone, Serialize, Deserialize)]
struct Booking {
    id: String,
    guest: String,
    card: String,
}

#[derive(Serialize, Deserialize)]
struct Held {
    id: String,
    room: String,
    pin: String,
}

#[derive(Serialize, Deserialize)]
struct Approved {
    note: String,
}

malote::event!(Booking = "hotel.hold.v1" on "commands"; key = |booking| booking.id);
malote::event!(Held = "hotel.held.v1" on "replies"; key = |held| held.id);
malote::event!(Approved = "trip.approved.v1"; key = |approved| approved.note);
malote::command!(Booking => Held | Never);

async fn hold(booking: Booking, _: &mut Tx) -> Outcome<Answer<Booking>> {
    Ok(Ok(Held { id: booking.id, room: "Garden suite".into(), pin: "canary".into() }))
}

#[tokio::test(flavor = "multi_thread")]
async fn an_approver_sees_the_state_only_with_the_permission() {
    let Some(mut browser) = Chromium::start_or_skip().await else { return };
    let (shop, id) = (Shop::new().await, id_for_key("trip", KEY));
    let log = Arc::new(Embedded::builder().lease(HOUR).open(shop.folder.path().join("log.db")).await.unwrap());
    let trip = Saga::<Booking>::named("trip", 1)
        .step(step("hold hotel", Booking::clone).within(HOUR).nothing_to_undo())
        .step(wait_for::<Booking, Approved>("approval", HOUR));
    let sagas = Sagas::new("shop", shop.store.clone()).define(trip);
    let service = Service::new("shop", shop.store.clone(), log).sagas(sagas.clone()).command(hold);
    let booking = Booking { id: KEY.into(), guest: "<b>Ada Lovelace</b>".into(), card: "canary".into() };
    let mut tx = service.outbox().begin().await.unwrap();
    sagas.start(&mut tx, "trip", id, &booking).await.unwrap();
    tx.commit().await.unwrap();
    let (stop, stopped) = tokio::sync::oneshot::channel::<()>();
    let runtime = Runtime::new().timing(Timing::QUICK).with(service);
    let running = tokio::spawn(async move { runtime.run_until(stopped).await.unwrap() });
    let progress = async || {
        (shop.store.saga(id).await.unwrap().unwrap().legs.len(), shop.store.saga_definitions().await.unwrap().len())
    };
    wait_until("the saga is registered, and waits", progress, |counts| *counts == (2, 1)).await;

    let access = Access::listed(User::read(USERS).unwrap(), None);
    let address = serve(router(console(vec![shop.service()], None, Topology::default(), access))).await;
    let (page, signal) = (format!("{address}/flow?id={KEY}"), "Signal: trip.approved.v1");
    for (user, may_act, may_see) in [("vic", false, false), ("otto", true, false), ("ana", true, true)] {
        browser.open(&format!("{address}/login?token=the-token-of-user-{user}")).await.unwrap();
        browser.follow("Log in").await.unwrap();
        browser.open(&page).await.unwrap();
        let heading = browser.eval("document.querySelector('h1').textContent").await.unwrap();
        assert!(heading.as_str().unwrap().starts_with("B-1030 trip"), "{heading}");
        assert_eq!(browser.eval(PRIMARY_BUTTONS).await.unwrap(), json!(Vec::from_iter(may_act.then_some(signal))));
        let source = browser.eval("document.body.textContent").await.unwrap().to_string();
        assert!(source.contains("malote saga signal B-1030 --signal"), "{source}");
        let closed = browser.text().await.unwrap();
        assert_eq!((closed.contains(&booking.guest), closed.contains("handled hotel")), (may_see, false), "{closed}");

        browser.click("hold hotel").await.unwrap();
        shows(&mut browser, &format!("approval-{user}"), &["shop handled hotel.hold.v1"]).await;
        let html = browser.eval("document.body.innerHTML").await.unwrap().to_string();
        let found = ["Lovelace", "Garden suite", "canary"].map(|text| html.contains(text));
        assert_eq!(found, [may_see, may_see, false], "{html}");
    }
    browser.window(390, false).await.unwrap();
    let layout = "[document.documentElement.scrollWidth <= 390,
                   ...[...document.querySelectorAll('.duration rect')].map(bar => bar.getBBox().width > 0)]";
    assert_eq!(browser.eval(layout).await.unwrap(), json!([true, true, true]));

    browser.follow(signal).await.unwrap();
    for (field, text) in [("answer", r#"{"note": "within budget"}"#), ("reason", "by phone")] {
        let focus =
            format!("(field => {{ field.value = ''; field.focus() }})(document.querySelector('[name={field}]'))");
        browser.eval(&focus).await.unwrap();
        browser.write(text).await.unwrap();
    }
    browser.enter().await.unwrap();
    let status = async || shop.store.saga(id).await.unwrap().unwrap().status;
    wait_until("the saga has ended", status, |status| status.is_final()).await;
    browser.open(&page).await.unwrap();
    browser.eval("document.querySelectorAll('.step')[1].open = true").await.unwrap();
    shows(&mut browser, "approved", &["is completed", "Signal trip.approved.v1", "within budget", "by phone"]).await;
    assert_eq!(browser.faults(), [""; 0]);
    drop(stop);
    running.await.unwrap();
}
