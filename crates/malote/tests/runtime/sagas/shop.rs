//! A small purchase over three services, whose behaviour a test scripts.

use crate::common::*;
use malote::{
    Envelope, Event, Failure, IdempotencyKey, Message, Outbox, Outcome, Received, Runtime, Service, Transaction,
    Transport,
    retry::Policy,
    saga::{Address, Answer, Direction, Instance, LegId, Never, OperationId, Saga, Sagas, Status, Step, Stored, step},
    with,
};
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, VecDeque},
    fmt,
    sync::{Arc, Mutex},
    time::Duration,
};
use tokio::sync::Semaphore;
use uuid::Uuid;

/// A message about an order; `note` says what it has to say.
macro_rules! messages {
    ($($name:ident = $kind:literal on $topic:literal),+ $(,)?) => { $(
        #[derive(Clone, Debug, Serialize, Deserialize, PartialEq)]
        pub struct $name { pub order: Uuid, #[serde(default)] pub note: String }
        malote::event!($name = $kind on $topic; key = |event| event.order);
        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result { f.write_str(&self.note) }
        }
        impl From<Uuid> for $name {
            fn from(order: Uuid) -> Self { Self { order, note: String::new() } }
        }
    )+ };
}

messages!(
    Open = "order.open.v1" on "shop.local",
    Opened = "order.opened.v1" on "shop.local",
    Cancel = "order.cancel.v1" on "shop.local",
    Cancelled = "order.cancelled.v1" on "shop.local",
    Weigh = "stock.weigh.v1" on "stock.commands",
    Weighed = "stock.weighed.v1" on "shop.replies",
    Reserve = "stock.reserve.v1" on "stock.commands",
    Reserved = "stock.reserved.v1" on "shop.replies",
    NoStock = "stock.refused.v1" on "shop.replies",
    Release = "stock.release.v1" on "stock.commands",
    Released = "stock.released.v1" on "shop.replies",
    NotReleased = "stock.not-released.v1" on "shop.replies",
    Charge = "card.charge.v1" on "card.commands",
    Charged = "card.charged.v1" on "shop.replies",
    Declined = "card.declined.v1" on "shop.replies",
);

malote::command!(
    Open => Opened | Never,
    Cancel => Cancelled | Never,
    Weigh => Weighed | Never,
    Reserve => Reserved | NoStock,
    Release => Released | NotReleased,
    Charge => Charged | Declined,
);

/// What the saga knows.
#[derive(Clone, Debug, Default, Serialize, Deserialize, PartialEq)]
pub struct Order {
    pub id: Uuid,
    #[serde(default)]
    pub charged: bool,
}

/// The saga's deadlines and retry policies.
#[derive(Clone, Copy)]
pub struct Timeouts {
    pub reserve: Duration,
    pub charge: Policy,
    pub undo: Policy,
}

impl Default for Timeouts {
    fn default() -> Self {
        Self {
            reserve: HOUR,
            charge: Policy::default().deadline(HOUR),
            undo: Policy::default()
                .attempts(3)
                .backoff(Duration::from_millis(5), Duration::from_millis(20))
                .deadline(HOUR),
        }
    }
}

/// The first step: the shop does it by itself, and undoes it so.
pub fn open_order() -> Step<Order, Open> {
    step("open order", |o: &Order| Open::from(o.id))
        .local()
        .undone_by(malote::saga::compensation(|o: &Order| Cancel::from(o.id)).local())
}

pub fn purchase(version: u32, timeouts: Timeouts) -> Saga<Order> {
    purchase_with("reserve stock", version, timeouts)
}

/// The purchase, with this name for its second step.
pub fn purchase_with(reserve: &str, version: u32, timeouts: Timeouts) -> Saga<Order> {
    let saga = Saga::named("purchase", version).step(open_order());
    let saga = match version {
        // the third version asks something first, and only it knows the answer
        3 => saga.step(step("weigh parcel", |o: &Order| Weigh::from(o.id)).within(HOUR).nothing_to_undo()),
        _ => saga,
    };
    let saga = saga.step(step(reserve, |o: &Order| Reserve::from(o.id)).within(timeouts.reserve).undone_by(
        malote::saga::compensation(|o: &Order| Release::from(o.id)).retry(timeouts.undo).within(timeouts.undo.deadline),
    ));
    match version {
        // the second version has one step more
        2 => saga
            .step(step("look again", |o: &Order| Open { order: o.id, note: "again".into() }).local().nothing_to_undo()),
        _ => saga,
    }
    .step(
        step("charge card", |o: &Order| Charge::from(o.id))
            .retry(timeouts.charge)
            .within(timeouts.charge.deadline)
            .done(|o, _| o.charged = true)
            .pivot(),
    )
}

/// How a participant handles one command. Without one, it succeeds.
#[derive(Clone, Debug)]
pub enum Behavior {
    Refuses,
    /// It fails for good.
    Rejects,
    /// It fails, and might not the next time.
    Fails,
    Panics,
    /// It succeeds when it gets a permit.
    Held(Arc<Semaphore>),
}

/// What the participants do, and what they did.
#[derive(Clone, Default)]
pub struct Script {
    behavior: Arc<Mutex<BTreeMap<&'static str, VecDeque<Behavior>>>>,
    /// Every time a handler ran: the command's type and the order.
    pub ran: Log<(&'static str, Uuid)>,
    /// The keys of calls to the outside.
    pub calls: Log<String>,
}

impl Script {
    pub fn once(&self, kind: &'static str, behavior: Behavior) -> &Self {
        self.repeat(1, kind, behavior);
        self
    }
    pub fn repeat(&self, times: usize, kind: &'static str, behavior: Behavior) {
        self.behavior.lock().unwrap().entry(kind).or_default().extend(vec![behavior; times]);
    }
    /// More often than a test asks.
    pub fn always(&self, kind: &'static str, behavior: Behavior) {
        self.repeat(100, kind, behavior);
    }
    /// Holds so many commands, each until the gate gets a permit.
    pub fn hold(&self, times: usize, kind: &'static str) -> Arc<Semaphore> {
        let gate = Arc::new(Semaphore::new(0));
        self.repeat(times, kind, Behavior::Held(gate.clone()));
        gate
    }
    /// From here on it says yes.
    pub fn recovers(&self, kind: &str) {
        self.behavior.lock().unwrap().remove(kind);
    }
    pub fn times(&self, kind: &str, order: Uuid) -> usize {
        self.ran.all().iter().filter(|(k, o)| *k == kind && *o == order).count()
    }
    async fn behave(&self, kind: &'static str, order: Uuid) -> Outcome<bool> {
        let behavior = self.behavior.lock().unwrap().get_mut(kind).and_then(VecDeque::pop_front);
        let answer = match behavior {
            None => Ok(true),
            Some(Behavior::Refuses) => Ok(false),
            Some(Behavior::Rejects) => Err(Failure::reject("it cannot be done here")),
            Some(Behavior::Fails) => Err(Failure::retry("not now")),
            Some(Behavior::Panics) => panic!("the {kind} of a test panics"),
            Some(Behavior::Held(gate)) => {
                gate.acquire().await?.forget();
                Ok(true)
            }
        };
        self.ran.add((kind, order));
        answer
    }
}

async fn open<T: Transaction>(command: Open, _: &mut T, script: &Script) -> Outcome<Answer<Open>> {
    script.behave(Open::TYPE, command.order).await?;
    Ok(Ok(command.order.into()))
}

async fn cancel<T: Transaction>(command: Cancel, _: &mut T, script: &Script) -> Outcome<Answer<Cancel>> {
    script.behave(Cancel::TYPE, command.order).await?;
    Ok(Ok(command.order.into()))
}

async fn weigh<T: Transaction>(command: Weigh, _: &mut T) -> Outcome<Answer<Weigh>> {
    Ok(Ok(command.order.into()))
}

async fn reserve<T: Transaction>(command: Reserve, _: &mut T, script: &Script) -> Outcome<Answer<Reserve>> {
    Ok(match script.behave(Reserve::TYPE, command.order).await? {
        true => Ok(command.order.into()),
        false => Err(NoStock { order: command.order, note: "none left".into() }),
    })
}

async fn release<T: Transaction>(asked: Received<Release>, _: &mut T, script: &Script) -> Outcome<Answer<Release>> {
    let order = asked.event.order;
    let undoes = asked.address().and_then(|address| address.undoes);
    assert!(undoes.is_some_and(|operation| operation.saga == order), "a compensation knows what it undoes");
    Ok(match script.behave(Release::TYPE, order).await? {
        true => Ok(order.into()),
        false => Err(NotReleased { order, note: "the door is shut".into() }),
    })
}

async fn charge(command: Charge, key: IdempotencyKey, script: &Script) -> Outcome<(Uuid, bool)> {
    script.calls.add(key.0);
    Ok((command.order, script.behave(Charge::TYPE, command.order).await?))
}

async fn charged<T: Transaction>((order, yes): (Uuid, bool), _: &mut T) -> Outcome<Answer<Charge>> {
    Ok(if yes { Ok(order.into()) } else { Err(Declined { order, note: "no money".into() }) })
}

/// The shop's databases and what they run on.
pub struct Shop<S: TestStore> {
    pub order: S,
    pub stock: S,
    pub card: S,
    pub log: Arc<dyn Transport>,
    pub script: Script,
}

impl<S: TestStore> Fixture for Shop<S> {
    async fn create() -> Option<Self> {
        let (order, stock, card) = (S::fresh("order").await?, S::fresh("stock").await?, S::fresh("card").await?);
        Some(Self { order, stock, card, log: log().await, script: Script::default() })
    }
}

/// How messages are tried again: soon, and not often.
pub fn quick() -> Policy {
    Policy::default().attempts(2).backoff(Duration::from_millis(5), Duration::from_millis(20)).deadline(HOUR)
}

impl<S: TestStore> Shop<S> {
    pub fn sagas(&self, definitions: impl IntoIterator<Item = Saga<Order>>) -> Sagas<S> {
        let sagas = Sagas::new("order", self.order.clone())
            .local(with(self.script.clone(), open::<S::Tx>))
            .local(with(self.script.clone(), cancel::<S::Tx>));
        definitions.into_iter().fold(sagas, Sagas::define)
    }

    /// These versions of the purchase.
    pub fn purchases<const N: usize>(&self, versions: [u32; N]) -> Sagas<S> {
        self.sagas(versions.map(|version| purchase(version, Timeouts::default())))
    }

    pub fn coordinator(&self, sagas: &Sagas<S>) -> Service<S> {
        Service::new("order", self.order.clone(), self.log.clone()).sagas(sagas.clone())
    }

    pub fn stock_service(&self) -> Service<S> {
        Service::new("stock", self.stock.clone(), self.log.clone())
            .command(weigh::<S::Tx>)
            .command(with(self.script.clone(), reserve::<S::Tx>))
            .command(with(self.script.clone(), release::<S::Tx>))
            .retry(quick())
    }

    pub fn card_service(&self) -> Service<S> {
        Service::new("card", self.card.clone(), self.log.clone())
            .command_effect(with(self.script.clone(), charge), charged::<S::Tx>)
            .retry(quick())
    }

    pub fn participants(&self) -> Runtime {
        Runtime::new().with(self.stock_service()).with(self.card_service())
    }

    /// Starts the participants and a coordinator in one runtime.
    pub async fn start_all(&self, sagas: &Sagas<S>) -> Running {
        start(self.participants().with(self.coordinator(sagas))).await
    }

    /// Starts everything, and one purchase.
    pub async fn start_purchase(&self, timeouts: Timeouts) -> (Running, Sagas<S>, Uuid) {
        let sagas = self.sagas([purchase(1, timeouts)]);
        let (running, id) = (self.start_all(&sagas).await, self.buy(&sagas).await);
        (running, sagas, id)
    }

    pub async fn buy_many(&self, sagas: &Sagas<S>, count: usize) -> Vec<Uuid> {
        let mut ids = Vec::new();
        for _ in 0..count {
            ids.push(self.buy(sagas).await);
        }
        ids
    }

    pub async fn buy(&self, sagas: &Sagas<S>) -> Uuid {
        let id = Uuid::now_v7();
        assert!(self.begin(sagas, id).await);
        id
    }

    pub async fn begin(&self, sagas: &Sagas<S>, id: Uuid) -> bool {
        let outbox = Outbox::new("order", self.order.clone());
        let mut tx = outbox.begin().await.unwrap();
        let new = sagas.start(&mut tx, "purchase", id, &Order { id, charged: false }).await.unwrap();
        tx.commit().await.unwrap();
        new
    }

    /// Makes all deadlines due. A jump of the clock would count as an outage.
    pub async fn pass_deadlines(&self) {
        self.order.execute("update malote.scheduled set due_at = created_at").await;
    }

    /// Moves the clock past the pause of a message that waits for other code.
    pub async fn pass_missing_code_delay(&self) {
        self.order.advance_clock(Duration::from_secs(5)).await;
    }

    /// Publishes an answer to the first attempt at a step of the first version, as the stock would.
    pub async fn answer(&self, saga: Uuid, step: &str, direction: Direction, event: &impl Event) {
        let operation = OperationId { saga, leg: LegId::of(step), direction, attempt: 1 };
        let address = Address { definition: "purchase".into(), version: 1, operation, undoes: None };
        let mut tx = Outbox::new("stock", self.stock.clone()).begin().await.unwrap();
        let sealed = tx.sealer().seal(Message::of(event).unwrap()).unwrap();
        tx.append(vec![Envelope { headers: address.headers(), ..sealed }]).await.unwrap();
        tx.commit().await.unwrap();
    }
}

/// Polls a saga until `what` holds.
pub async fn until<S: TestStore>(sagas: &Sagas<S>, id: Uuid, what: impl Fn(&Stored) -> bool) -> Instance<Order> {
    let saga = async || sagas.find(id).await.unwrap();
    let saga = wait_until("the saga is as expected", saga, |saga| matches!(saga, Some(saga) if what(saga))).await;
    saga.unwrap().into_typed().unwrap()
}

pub async fn ended<S: TestStore>(sagas: &Sagas<S>, id: Uuid, status: Status) -> Instance<Order> {
    let saga = until(sagas, id, |saga| saga.status.is_final() || saga.status == Status::Stuck).await;
    assert_eq!(saga.status, status, "{saga:#?}");
    saga
}

pub fn step_of<'i>(saga: &'i Instance<Order>, name: &str) -> &'i str {
    saga.legs.iter().find(|leg| leg.id.to_string() == name).map_or("waiting", |leg| leg.state.as_str())
}
