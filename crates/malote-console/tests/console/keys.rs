//! The lists name their rows by business key and saga.

use crate::{
    browser::{Browser, console},
    shop::{Shop, envelope, letter, saga},
};
use malote::{
    saga::{Leg, LegId, Status, StepState, Stored, id_for_key},
    topology::Topology,
};
use malote_console::{
    access::{Access, User},
    pages::router,
};
use malote_core::{DeadLetter, Envelope, saga::INSTANCE};

#[tokio::test]
async fn lists_lead_with_the_unaltered_key_and_the_sagas_name() {
    let (shop, key) = (Shop::new().await, "sip://ana:pw@host;pwd=1");
    let id = id_for_key("purchase", key);
    shop.add_saga(&Stored { id, ..saga(1, Status::Running) }).await;
    let mut command = Envelope { kind: "hold.v1".into(), source: "shop".into(), ..envelope(key) };
    command.headers.push((INSTANCE.into(), id.to_string()));
    shop.give_up([DeadLetter { key: Some(format!("{key} (saga {id})")), ..letter(&command) }]).await;
    shop.publish([command]).await;
    let browser = shop.browser(Topology::default());
    let group = browser.get("/failures").await.links("/failures?").remove(0);
    for path in ["/", "/flows", "/failures", group.as_str()] {
        let page = browser.get(path).await.text;
        let rest = page.split_once(&format!("/flow?id={id}\">{key}</a>")).map(|(_, rest)| rest);
        assert!(rest.is_some_and(|rest| rest.contains(">purchase<")), "{path}: {page}");
        assert!(!page.contains("(saga ") && !page.contains("canary"), "{path}: {page}");
    }
}

#[tokio::test]
async fn the_list_of_flows_shows_a_sagas_step_or_how_it_ended() {
    let shop = Shop::new().await;
    let leg = Leg { id: LegId::of("approval"), state: StepState::Asked, doing: Default::default(), undoing: None };
    for (saga, state, step) in [
        (Stored { legs: vec![leg], ..saga(1, Status::Running) }, "in progress", "at &quot;approval&quot;"),
        (
            Stored { reason: Some("card declined".into()), ..saga(2, Status::Compensated) },
            "compensated",
            "card declined",
        ),
    ] {
        let id = saga.id.to_string();
        shop.add_saga(&saga).await;
        // only the key of its start names the saga
        shop.publish([Envelope { kind: "shop.saga-timer.v1".into(), source: "shop".into(), ..envelope(&id) }]).await;
        let page = shop.browser(Topology::default()).get("/flows").await.text;
        let row = page.split("<tr>").find(|row| row.contains(&id)).unwrap();
        assert!(row.contains(state) && row.contains(step), "{row}");
    }
}

#[tokio::test]
async fn sagas_are_filtered_by_name_and_status() {
    let shop = Shop::new().await;
    for (n, name, status) in [(1, "trip", Status::Stuck), (2, "trip", Status::Running), (3, "refund", Status::Stuck)] {
        shop.add_saga(&Stored { definition: name.into(), ..saga(n, status) }).await;
    }
    let browser = shop.browser(Topology::default());
    for (query, rows) in [("name=", 3), ("name=trip", 2), ("state=stuck&name=trip", 1), ("name=other", 0)] {
        assert_eq!(browser.get(&format!("/sagas?{query}")).await.links("/flow?").len(), rows, "{query}");
    }
    assert_eq!(browser.get("/sagas?name=trip").await.links("/sagas?state=stuck"), ["/sagas?state=stuck&name=trip"]);
}

#[tokio::test]
async fn a_sagas_page_erases_the_key_in_its_heading() {
    let (shop, id) = (Shop::new().await, id_for_key("purchase", "-1"));
    shop.add_saga(&Stored { id, ..saga(1, Status::Running) }).await;
    let mut command = Envelope { kind: "hold.v1".into(), source: "shop".into(), ..envelope("-1") };
    command.headers.push((INSTANCE.into(), id.to_string()));
    shop.publish([command]).await;
    let access = Access::listed(User::read("ana act,administer the-token-of-user-ana").unwrap(), None);
    let pages = router(console(vec![shop.service()], Some(shop.index.clone()), Topology::default(), access));
    let browser = Browser::of(&pages, "the-token-of-user-ana").await;
    let links = browser.get(&format!("/flow?id={id}")).await.links("/act?");
    let page = browser.get(links.iter().find(|link| link.contains("erase")).unwrap()).await.text;
    assert!(page.contains("TEXT</span> <span>--</span> <span>-1<"), "{page}");
}
