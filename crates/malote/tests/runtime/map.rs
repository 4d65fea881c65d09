//! The faults and advice that the topology map gives for small, incomplete systems.

use crate::common::*;
use malote::{
    Event, Events, Outcome, Runtime, Service, events,
    sqlite::{Sqlite, Tx},
    topology::{Advice, Map, TopologyError},
};
use serde::{Deserialize, Serialize};

const TYPES: [&str; 4] = ["order.placed.v1", "order.packed.v1", "order.refused.v1", "order.late.v1"];

/// An event of the type with this number.
#[derive(Serialize, Deserialize)]
struct Numbered<const N: usize>;

impl<const N: usize> Event for Numbered<N> {
    const TYPE: &'static str = TYPES[N];
    fn key(&self) -> String {
        "k".into()
    }
    fn keyed_by() -> Option<&'static str> {
        Some("order")
    }
}

type Placed = Numbered<0>;
type Packed = Numbered<1>;
type Refused = Numbered<2>;
type Late = Numbered<3>;

events! { enum Answer { Packed(Packed), Refused(Refused) } }

/// A handler that is never called.
async fn answers<E: Event, O: Events>(_: E, _: &mut Tx) -> Outcome<O> {
    unreachable!("nothing runs")
}

async fn map(services: impl FnOnce(Service<Sqlite>, Service<Sqlite>) -> [Service<Sqlite>; 2]) -> Map {
    let (shop, warehouse) = (Sqlite::fresh("shop").await.unwrap(), Sqlite::fresh("warehouse").await.unwrap());
    let log = log().await;
    let services = services(Service::new("shop", shop, log.clone()), Service::new("warehouse", warehouse, log));
    let runtime = services.into_iter().fold(Runtime::new(), Runtime::with);
    let map = runtime.map();
    assert_eq!(&map.flow, runtime.topology());
    assert_eq!(*map, serde_json::from_str(&map.json()).unwrap());
    map.clone()
}

#[tokio::test]
async fn a_flow_that_can_only_end_well_or_never_is_advised() {
    let only = map(|shop, warehouse| {
        [shop.emits::<Placed>().on(answers::<Packed, ()>), warehouse.on(answers::<Placed, Packed>)]
    });
    let only = only.await;
    assert_eq!(only.check(), []);
    let advice: Vec<_> = only.advice().iter().map(ToString::to_string).collect();
    assert_eq!(advice.len(), 2, "{advice:#?}");
    let no_refusal =
        "warehouse replies to order.placed.v1 only with order.packed.v1, so shop never learns of a failure";
    assert!(advice[0].starts_with(no_refusal) && advice[0].contains(".cannot_fail::<…>() on warehouse"), "{advice:#?}");
    let no_deadline = "shop waits for order.packed.v1 without a deadline";
    assert!(advice[1].starts_with(no_deadline) && advice[1].contains("tx.schedule"), "{advice:#?}");

    // it may be said that there is no such case
    let certain = map(|shop, warehouse| {
        let warehouse = warehouse.on(answers::<Placed, Packed>).cannot_fail::<Placed>();
        [shop.emits::<Placed>().on(answers::<Packed, ()>), warehouse]
    });
    assert_eq!(certain.await.advice(), []);
}

#[tokio::test]
async fn a_flow_with_a_refusal_and_a_deadline_is_not_advised() {
    let refusing = map(|shop, warehouse| {
        let shop = shop.emits::<Placed>().on(answers::<Packed, ()>).on(answers::<Refused, ()>);
        [shop, warehouse.on(answers::<Placed, Option<Answer>>)]
    });
    let endings = vec![Packed::TYPE.to_owned(), Refused::TYPE.to_owned()];
    assert_eq!(refusing.await.advice(), [Advice::NoDeadline { asker: "shop".into(), endings }]);

    let whole = map(|shop, warehouse| {
        let shop = shop.emits::<Placed>().on(answers::<Packed, ()>).on(answers::<Refused, ()>);
        // the refusal may also be published later, by the warehouse's edge
        let warehouse = warehouse.on(answers::<Placed, Packed>).emits::<Refused>();
        [shop.emits::<Late>().on(answers::<Late, ()>), warehouse]
    });
    let whole = whole.await;
    assert_eq!((whole.check(), whole.advice()), (vec![], vec![]));
}

#[tokio::test]
async fn events_that_lead_to_each_other_for_ever_are_refused() {
    let endless = map(|shop, warehouse| {
        [shop.emits::<Placed>().on(answers::<Packed, Placed>), warehouse.on(answers::<Placed, Packed>)]
    });
    let circle = [Packed::TYPE, "shop", Placed::TYPE, "warehouse", Packed::TYPE].map(str::to_owned).to_vec();
    let faults = endless.await.check();
    assert_eq!(faults, [TopologyError::Endless(circle)]);
    let said = "order.packed.v1 → shop → order.placed.v1 → warehouse → order.packed.v1 is an endless cycle";
    assert!(faults[0].to_string().starts_with(said), "{}", faults[0]);

    // whoever may return nothing, or something else, can end it
    let ending = map(|shop, warehouse| {
        [shop.emits::<Placed>().on(answers::<Packed, Option<Placed>>), warehouse.on(answers::<Placed, Packed>)]
    });
    assert_eq!(ending.await.check(), []);
    let refusing = map(|shop, warehouse| {
        let shop = shop.emits::<Placed>().on(answers::<Packed, Placed>).terminal::<Refused>();
        [shop, warehouse.on(answers::<Placed, Answer>)]
    });
    assert_eq!(refusing.await.check(), []);
}

/// The same type as the shop's, with another idea of its key.
#[derive(Serialize, Deserialize)]
struct PlacedByCustomer;

impl Event for PlacedByCustomer {
    const TYPE: &'static str = Placed::TYPE;
    fn key(&self) -> String {
        "c".into()
    }
    fn keyed_by() -> Option<&'static str> {
        Some("customer")
    }
}

/// The same type, of whose key nothing is said.
#[derive(Serialize, Deserialize)]
struct PlacedSomehow;

impl Event for PlacedSomehow {
    const TYPE: &'static str = Placed::TYPE;
    fn key(&self) -> String {
        "?".into()
    }
}

#[tokio::test]
async fn services_that_mean_different_keys_are_refused() {
    let differing = map(|shop, warehouse| [shop.emits::<Placed>(), warehouse.on(answers::<PlacedByCustomer, ()>)]);
    let faults = differing.await.check();
    let said = "order.placed.v1 is keyed by order for shop, but by customer for warehouse";
    assert!(faults.len() == 1 && faults[0].to_string().starts_with(said), "{faults:?}");
    let unknown = map(|shop, warehouse| [shop.emits::<Placed>(), warehouse.on(answers::<PlacedSomehow, ()>)]);
    assert_eq!(unknown.await.check(), []);
}

#[tokio::test]
async fn a_service_on_postgres_is_mapped_without_a_server() {
    use crate::common::{Ping, log, reply};
    use malote::postgres::{Postgres, Tx};

    let service = malote::Service::new("ledger", Postgres::offline().await, log().await).on(reply::<Tx>);
    let outbox = service.outbox();
    let runtime = malote::Runtime::new().with(service);
    assert_eq!(runtime.map().flow.services[0].routes[0].consumes, malote::EventType::of::<Ping>());
    assert!(outbox.begin().await.is_err());
}
