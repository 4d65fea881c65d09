//! A bulk repair in a real browser, with a running coordinator.

use super::pages::serve;
use crate::{browser::console, shop::Shop};
use malote::{
    Outcome, Runtime, Service, Timing,
    inspect::Inspect as _,
    retry::Policy,
    saga::{Answer, Never, Saga, Sagas, Status, step},
    sqlite::{Embedded, Tx},
    topology::Topology,
    with,
};
use malote_console::{access::Access, pages::router};
use malote_testkit::{servers::Chromium, wait::wait_until};
use serde::{Deserialize, Serialize};
use std::{
    fmt,
    path::PathBuf,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use uuid::Uuid;

const HOUR: Duration = Duration::from_secs(3600);

macro_rules! messages {
    ($($name:ident = $kind:literal on $topic:literal),+) => {$(
        #[derive(Serialize, Deserialize)]
        struct $name {
            order: String,
        }
        malote::event!($name = $kind on $topic; key = |message| message.order);
    )+};
}

messages!(
    Confirm = "order.confirm.v1" on "commands",
    Confirmed = "order.confirmed.v1" on "replies",
    Ship = "parcel.ship.v1" on "commands",
    Shipped = "parcel.shipped.v1" on "replies",
    Refused = "parcel.refused.v1" on "replies"
);
malote::command!(Confirm => Confirmed | Never, Ship => Shipped | Refused);

impl fmt::Display for Refused {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "no carrier accepts {}", self.order)
    }
}

async fn confirm(Confirm { order }: Confirm, _: &mut Tx) -> Outcome<Answer<Confirm>> {
    Ok(Ok(Confirmed { order }))
}

async fn ship(Ship { order }: Ship, _: &mut Tx, has_carrier: &Arc<AtomicBool>) -> Outcome<Answer<Ship>> {
    Ok(if has_carrier.load(Ordering::Relaxed) { Ok(Shipped { order }) } else { Err(Refused { order }) })
}

fn purchase() -> Saga<String> {
    let once = Policy::default().attempts(1);
    Saga::named("purchase", 1)
        .step(step("confirm order", |order: &String| Confirm { order: order.clone() }).within(HOUR).pivot())
        .step(step("ship parcel", |order: &String| Ship { order: order.clone() }).within(HOUR).retry(once))
}

async fn until_all_are(shop: &Shop, total: u64, status: Status) {
    let count = async || {
        let all = shop.store.status().await.unwrap();
        (all.sagas.iter().filter(|of| of.status == status).map(|of| of.count).sum::<u64>(), all.outbox.last)
    };
    wait_until(&format!("all sagas are {}", status.as_str()), count, |(count, _)| *count == total).await;
}

/// Waits until the page, which refreshes itself, shows these texts.
pub async fn shows(browser: &mut Chromium, name: &str, expected: &[&str]) {
    let read = async || browser.eval("document.querySelector('main').innerText").await.unwrap().to_string();
    wait_until(&format!("{name} shows {expected:?}"), read, |page| expected.iter().all(|text| page.contains(text)))
        .await;
    let Some(folder) = std::env::var_os("MALOTE_PICTURES").map(PathBuf::from) else { return };
    for width in [390, 1024] {
        browser.window(width, false).await.unwrap();
        browser.picture(&folder.join(format!("sagas-{name}-{width}.png"))).await.unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn one_confirmation_retries_a_thousand_stuck_sagas() {
    Box::pin(retry_all(1_000)).await;
}

/// More than a page, a batch of the action, and one of the coordinator.
#[tokio::test(flavor = "multi_thread")]
async fn one_confirmation_retries_several_batches_of_stuck_sagas() {
    Box::pin(retry_all(300)).await;
}

async fn retry_all(total: u64) {
    let Some(mut browser) = Chromium::start_or_skip().await else { return };
    let (shop, has_carrier) = (Shop::new().await, Arc::new(AtomicBool::new(false)));
    let log = Arc::new(Embedded::builder().lease(HOUR).open(shop.folder.path().join("log.db")).await.unwrap());
    let sagas = Sagas::new("shop", shop.store.clone()).define(purchase());
    let service = Service::new("shop", shop.store.clone(), log).sagas(sagas.clone());
    let service = service.command(confirm).command(with(has_carrier.clone(), ship));
    let mut tx = service.outbox().begin().await.unwrap();
    for n in 0..total {
        sagas.start(&mut tx, "purchase", Uuid::now_v7(), &format!("order-{n}")).await.unwrap();
    }
    tx.commit().await.unwrap();
    let (stop, stopped) = tokio::sync::oneshot::channel::<()>();
    let runtime = Runtime::new().timing(Timing::QUICK).with(service);
    let running = tokio::spawn(async move { runtime.run_until(stopped).await.unwrap() });
    until_all_are(&shop, total, Status::Stuck).await;
    has_carrier.store(true, Ordering::Relaxed);

    let (access, token) = Access::inviting("ana");
    let address = serve(router(console(vec![shop.service()], None, Topology::default(), access))).await;
    browser.open(&format!("{address}/login?token={token}")).await.unwrap();
    browser.follow("Log in").await.unwrap();
    shows(&mut browser, "overview", &[&format!("{total} sagas"), "no carrier accepts"]).await;
    browser.follow("Show details").await.unwrap();
    // a refresh must not clear the selection
    browser.eval("document.querySelectorAll('[name=id]')[7].click(); refresh()").await.unwrap();
    shows(&mut browser, "list", &["Next page"]).await;
    browser.follow("Retry selected purchase").await.unwrap();
    shows(&mut browser, "selected", &["Retry 1 saga (purchase)", "order-7 purchase", "sends parcel.ship.v1"]).await;
    browser.follow("Cancel").await.unwrap();

    browser.follow("Retry all purchase").await.unwrap();
    shows(&mut browser, "preview", &[&format!("Retry {total} sagas (purchase)"), &format!("parcel.ship.v1 × {total}")])
        .await;
    for (field, text) in [("rate", "500"), ("reason", "new carrier")] {
        browser.eval(&format!("document.getElementById('{field}').focus()")).await.unwrap();
        browser.write(text).await.unwrap();
    }
    browser.enter().await.unwrap();
    until_all_are(&shop, total, Status::Completed).await;
    shows(&mut browser, "result", &[&format!("Retry: {total} sagas"), ", 0 remaining"]).await;
    assert_eq!(browser.faults(), [""; 0]);
    let sent = "SELECT count(*) FROM malote_outbox WHERE type = 'parcel.ship.v1'";
    assert_eq!(shop.file().query_row(sent, [], |row| row.get::<_, i64>(0)).unwrap(), 2 * total as i64);
    drop(stop);
    running.await.unwrap();
}
