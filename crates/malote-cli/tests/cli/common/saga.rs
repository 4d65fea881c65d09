//! A purchase saga in one service, which is its coordinator and all its participants.

use super::{Fixture, HOUR, Running, TestStore, log, start};
use malote::{
    Event, Outbox, Outcome, Runtime, Service, ServiceStore, Transaction, Transport,
    retry::Policy,
    saga::{Answer, Never, Saga, Sagas, Status, compensation, step},
    with,
};
use malote_testkit::wait::wait_until;
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeSet,
    fmt,
    path::Path,
    sync::{Arc, Mutex},
};
use uuid::Uuid;

macro_rules! messages {
    ($($name:ident = $kind:literal on $topic:literal),+ $(,)?) => { $(
        #[derive(Clone, Debug, Serialize, Deserialize)]
        pub struct $name { pub order: Uuid, #[serde(default)] pub note: String }
        malote::event!($name = $kind on $topic; key = |event| event.order);
        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result { f.write_str(&self.note) }
        }
    )+ };
}

messages!(
    Reserve = "stock.reserve.v1" on "stock.commands",
    Reserved = "stock.reserved.v1" on "order.replies",
    NoStock = "stock.refused.v1" on "order.replies",
    Release = "stock.release.v1" on "stock.commands",
    Released = "stock.released.v1" on "order.replies",
    NotReleased = "stock.not-released.v1" on "order.replies",
    Charge = "card.charge.v1" on "card.commands",
    Charged = "card.charged.v1" on "order.replies",
    Declined = "card.declined.v1" on "order.replies",
    Send = "parcel.send.v1" on "parcel.commands",
    Sent = "parcel.sent.v1" on "order.replies",
    Look = "fraud.look.v1" on "fraud.commands",
    Looked = "fraud.looked.v1" on "order.replies",
);

malote::command!(
    Reserve => Reserved | NoStock,
    Release => Released | NotReleased,
    Charge => Charged | Declined,
    Send => Sent | Never,
    Look => Looked | Never,
);

/// What the saga knows.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Order {
    pub id: Uuid,
    pub card: String,
}

macro_rules! ask {
    ($name:ident) => {
        |order: &Order| $name { order: order.id, note: String::new() }
    };
}

/// The first version; the second one begins with a command that nobody here handles.
pub fn purchase(version: u32) -> Saga<Order> {
    let once = Policy::default().attempts(1);
    let saga = Saga::named("purchase", version);
    let saga = match version {
        1 => saga,
        _ => saga.step(step("look for fraud", ask!(Look)).within(HOUR).nothing_to_undo()),
    };
    saga.step(step("reserve stock", ask!(Reserve)).within(HOUR).undone_by(compensation(ask!(Release)).retry(once)))
        .step(step("charge card", ask!(Charge)).within(HOUR).pivot())
        .step(step("send parcel", ask!(Send)).within(HOUR))
}

/// Which commands the participants refuse, by type and order.
#[derive(Clone, Default)]
pub struct Refusals(Arc<Mutex<BTreeSet<(&'static str, Uuid)>>>);

impl Refusals {
    pub fn accept(&self, kind: &'static str, order: Uuid) {
        self.0.lock().expect("whole").remove(&(kind, order));
    }
    fn answer<D, R>(&self, kind: &'static str, order: Uuid, done: D, refused: R) -> Outcome<Result<D, R>> {
        let refuses = self.0.lock().expect("whole").contains(&(kind, order));
        Ok(if refuses { Err(refused) } else { Ok(done) })
    }
}

macro_rules! participant {
    ($handler:ident: $command:ident, $done:ident, $refused:ident, $why:literal) => {
        async fn $handler<T: Transaction>(
            asked: $command,
            _: &mut T,
            refusals: &Refusals,
        ) -> Outcome<Answer<$command>> {
            let order = asked.order;
            let done = $done { order, note: String::new() };
            refusals.answer($command::TYPE, order, done, $refused { order, note: $why.into() })
        }
    };
}

participant!(reserve: Reserve, Reserved, NoStock, "none left");
participant!(release: Release, Released, NotReleased, "the warehouse is closed");
participant!(charge: Charge, Charged, Declined, "the card was declined");

async fn send<T: Transaction>(asked: Send, _: &mut T) -> Outcome<Answer<Send>> {
    Ok(Ok(Sent { order: asked.order, note: String::new() }))
}

/// The service `order`, running with the first version of the saga.
pub struct Orders<S: ServiceStore> {
    pub store: S,
    pub log: Arc<dyn Transport>,
    pub refusals: Refusals,
    pub sagas: Sagas<S>,
    pub running: Running,
}

impl<S: TestStore> Fixture for Orders<S> {
    type Store = S;

    async fn new(store: S, folder: &Path) -> Self {
        let (log, refusals, sagas) = (log(folder).await, Refusals::default(), sagas(&store, 1));
        let running = order(&store, &log, &refusals, &sagas).await;
        Self { store, log, refusals, sagas, running }
    }
}

impl<S: ServiceStore> Orders<S> {
    /// Runs a purchase to its end.
    pub async fn completed(&self, id: Uuid) {
        buy(&self.store, &self.sagas, id).await;
        until(&self.sagas, id, Status::Completed).await;
    }

    /// Runs a purchase until it is stuck: the card is declined, and the stock cannot be released.
    pub async fn stuck(&self, id: Uuid) {
        self.refusals.0.lock().expect("whole").extend([(Charge::TYPE, id), (Release::TYPE, id)]);
        buy(&self.store, &self.sagas, id).await;
        until(&self.sagas, id, Status::Stuck).await;
    }
}

pub fn sagas<S: ServiceStore>(store: &S, version: u32) -> Sagas<S> {
    Sagas::new("order", store.clone()).define(purchase(version))
}

/// Starts a process of the service with these definitions.
pub async fn order<S: ServiceStore>(
    store: &S,
    log: &Arc<dyn Transport>,
    refusals: &Refusals,
    sagas: &Sagas<S>,
) -> Running {
    let service = Service::new("order", store.clone(), log.clone())
        .sagas(sagas.clone())
        .command(with(refusals.clone(), reserve::<S::Tx>))
        .command(with(refusals.clone(), release::<S::Tx>))
        .command(with(refusals.clone(), charge::<S::Tx>))
        .command(send::<S::Tx>);
    start(Runtime::new().with(service)).await
}

pub async fn buy<S: ServiceStore>(store: &S, sagas: &Sagas<S>, id: Uuid) {
    let mut tx = Outbox::new("order", store.clone()).begin().await.expect("begun");
    let order = Order { id, card: "card-canary".into() };
    assert!(sagas.start(&mut tx, "purchase", id, &order).await.expect("started"));
    tx.commit().await.expect("committed");
}

/// Waits until a saga has this status.
pub async fn until<S: ServiceStore>(sagas: &Sagas<S>, id: Uuid, status: Status) {
    let find = async || sagas.find(id).await.expect("read");
    let what = format!("the saga is {}", status.as_str());
    wait_until(&what, find, |saga| saga.as_ref().is_some_and(|saga| saga.status == status)).await;
}
