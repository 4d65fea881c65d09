//! A service that does a little of everything, and can be told to fail.

use crate::common::*;
use malote::{
    AdoptedRelay, Envelope, Event, Failure, Message, Outbox, Outcome, Retention, Service, SystemClock, Transaction,
    Transport,
    postgres::{Adoption, Layout, Postgres},
    retry::{Backoff, Policy},
    retrying,
    saga::{
        Answer, Command, Deferrable, Never, ReplyOutcome, Saga, Sagas, Status, compensation, sleep, step, wait_for,
    },
    sqlite::Sqlite,
    with,
};
use malote_core::{Report, Sealer};
use serde::{Deserialize, Serialize};
use std::{
    fmt,
    panic::{RefUnwindSafe, UnwindSafe},
    sync::Arc,
    time::Duration,
};
use uuid::Uuid;

/// An error that crosses `catch_unwind` in a program goes on doing so.
const _: () = {
    const fn crosses<T: UnwindSafe + RefUnwindSafe>() {}
    crosses::<malote::RuntimeError>();
};

/// Longer than any text is kept.
pub const YEARS: Duration = Duration::from_secs(100 * 365 * 24 * 3600);

pub const LONGEST_WAIT: Duration = Duration::from_secs(3650 * 24 * 3600);

/// A message of a key; `n` tells it apart.
macro_rules! messages {
    ($($name:ident = $kind:literal on $topic:literal),+ $(,)?) => { $(
        #[derive(Clone, Debug, Serialize, Deserialize)]
        pub struct $name { pub key: String, pub n: i64 }
        impl Event for $name {
            const TYPE: &'static str = $kind;
            fn topic() -> &'static str { $topic }
            fn key(&self) -> String { self.key.clone() }
        }
        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result { f.write_str(&self.key) }
        }
    )+ };
}

messages!(
    Parcel = "parcel.sent.v1" on "parcels",
    Letter = "letter.sent.v1" on "letters",
    Postcard = "postcard.sent.v1" on "letters",
    Ordered = "parcel.ordered.v1" on "letters",
    Delivered = "parcel.delivered.v1" on "letters",
    Book = "trip.book.v1" on "trip.commands",
    Booked = "trip.booked.v1" on "trip.replies",
    Full = "trip.full.v1" on "trip.replies",
    Pay = "trip.pay.v1" on "trip.commands",
    Paid = "trip.paid.v1" on "trip.replies",
    Refused = "trip.refused.v1" on "trip.replies",
    Free = "trip.free.v1" on "trip.commands",
    Freed = "trip.freed.v1" on "trip.replies",
    Weigh = "parcel.weigh.v1" on "trip.commands",
    Weighed = "parcel.weighed.v1" on "trip.replies",
    Approved = "parcel.approved.v1" on "trip.replies",
);
impl Command for Weigh {
    type Done = Weighed;
    type Refused = Never;
}
impl Command for Book {
    type Done = Booked;
    type Refused = Full;
}
impl Command for Pay {
    type Done = Paid;
    type Refused = Refused;
}
impl Command for Free {
    type Done = Freed;
    type Refused = Never;
}

/// What was done, and whether things go wrong.
#[derive(Clone, Default)]
pub struct Desk {
    pub done: Log<String>,
    pub trouble: bool,
}

impl Desk {
    /// What a key is named after happens to it, while there is trouble.
    async fn take(&self, what: &str, key: &str, n: i64) -> Outcome<bool> {
        match (what, key) {
            _ if !self.trouble => {}
            (_, "waits") => return Err(Failure::retry("the shelf is locked")),
            (_, "given up" | "held") if n % 10 == 0 => return Err(Failure::reject("nobody can read it")),
            (_, "recovers") if !self.done.all().contains(&"failed once".into()) => {
                self.done.add("failed once".into());
                return Err(Failure::retry("the scales are busy"));
            }
            (_, "hangs") => {
                self.done.add("hangs".into());
                std::future::pending::<()>().await;
            }
            ("book", "refused") | ("pay", "unpaid") => return Ok(false),
            ("free", "unpaid") => return Err(Failure::reject("the office is closed")),
            _ => {}
        }
        self.done.add(format!("{what} {key} {n}"));
        Ok(true)
    }
}

async fn parcel<T: Transaction>(parcel: Parcel, _: &mut T, desk: &Desk) -> Outcome {
    desk.take("parcel", &parcel.key, parcel.n).await.map(drop)
}

async fn letter<T: Transaction>(letter: Letter, _: &mut T, desk: &Desk) -> Outcome {
    desk.take("letter", &letter.key, letter.n).await.map(drop)
}

async fn postcard<T: Transaction>(postcard: Postcard, _: &mut T, desk: &Desk) -> Outcome {
    desk.take("postcard", &postcard.key, postcard.n).await.map(drop)
}

async fn book<T: Transaction>(Book { key, n }: Book, _: &mut T, desk: &Desk) -> Outcome<Answer<Book>> {
    Ok(if desk.take("book", &key, n).await? { Ok(Booked { key, n }) } else { Err(Full { key, n }) })
}

async fn pay<T: Transaction>(Pay { key, n }: Pay, _: &mut T, desk: &Desk) -> Outcome<Answer<Pay>> {
    Ok(if desk.take("pay", &key, n).await? { Ok(Paid { key, n }) } else { Err(Refused { key, n }) })
}

async fn free<T: Transaction>(Free { key, n }: Free, _: &mut T, desk: &Desk) -> Outcome<Answer<Free>> {
    desk.take("free", &key, n).await?;
    Ok(Ok(Freed { key, n }))
}

async fn weigh<T: Transaction>(Weigh { key, n }: Weigh, _: &mut T, desk: &Desk) -> Outcome<Deferrable<Answer<Weigh>>> {
    desk.take("weigh", &key, n).await?;
    Ok(Deferrable::Later(key))
}

/// `send_reply` belongs to each store's transaction, not to a trait.
pub trait ReplyingStore: TestStore {
    /// Sends the deferred reply of [`weigh`].
    async fn report_weight(&self, key: &str) -> ReplyOutcome;
}

macro_rules! replying {
    ($($store:ty),+) => { $(
        impl ReplyingStore for $store {
            async fn report_weight(&self, key: &str) -> ReplyOutcome {
                let mut tx = Outbox::new("desk", self.clone()).begin().await.unwrap();
                let outcome = tx.send_reply(key, Weighed { key: key.into(), n: 1 }).await.unwrap();
                tx.commit().await.unwrap();
                outcome
            }
        }
    )+ };
}
replying!(Sqlite, Postgres);

/// A saga that waits for a deferred reply, and then for a signal.
fn customs() -> Saga<(String, i64)> {
    let weigh = step("weigh", |(key, n): &(String, i64)| Weigh { key: key.clone(), n: *n });
    Saga::named("customs", 1)
        .step(weigh.within(YEARS).nothing_to_undo())
        .step(wait_for::<_, Approved>("approval", LONGEST_WAIT))
}

/// A saga that sleeps.
fn storage() -> Saga<(String, i64)> {
    Saga::named("storage", 1).step(sleep("shelf", LONGEST_WAIT))
}

/// The saga: a seat is booked, and paid for.
fn trip() -> Saga<(String, i64)> {
    let book = step("book", |(key, n): &(String, i64)| Book { key: key.clone(), n: *n }).within(YEARS);
    let pay = step("pay", |(key, n): &(String, i64)| Pay { key: key.clone(), n: *n }).within(YEARS).pivot();
    let free = compensation(|(key, n): &(String, i64)| Free { key: key.clone(), n: *n });
    Saga::named("trip", 1).step(book.undone_by(free.within(YEARS).retry(Policy::default().attempts(1)))).step(pay)
}

pub fn sagas<S: TestStore>(store: &S) -> Sagas<S> {
    Sagas::new("desk", store.clone()).define(trip()).define(customs()).define(storage())
}

/// The saga of a key.
pub fn trip_of(key: &str) -> Uuid {
    Uuid::new_v5(&Uuid::NAMESPACE_OID, key.as_bytes())
}

pub async fn start_saga<S: TestStore>(store: &S, saga: &str, key: &str, n: i64) {
    let mut tx = Outbox::new("desk", store.clone()).begin().await.unwrap();
    assert!(sagas(store).start(&mut tx, saga, trip_of(key), &(key, n)).await.unwrap());
    tx.commit().await.unwrap();
}

pub async fn until_status<S: TestStore>(store: &S, key: &str, status: Status) {
    let query =
        format!("SELECT count(*) FROM malote.saga WHERE id = '{}' AND status = '{}'", trip_of(key), status.as_str());
    store.until_count(&query, 1).await;
}

pub fn service<S: TestStore>(store: &S, log: &Arc<dyn Transport>, desk: &Desk) -> Service<S> {
    let patient = Policy::default().attempts(1000).within(YEARS).backoff(HOUR, HOUR);
    Service::new("desk", store.clone(), log.clone())
        .on(with(desk.clone(), parcel::<S::Tx>))
        .on(retrying(patient.hold(), with(desk.clone(), letter::<S::Tx>)))
        .command(with(desk.clone(), book::<S::Tx>))
        .command(with(desk.clone(), pay::<S::Tx>))
        .command(with(desk.clone(), free::<S::Tx>))
        .deferred_command(with(desk.clone(), weigh::<S::Tx>))
        .sagas(sagas(store))
        .emits::<Ordered>()
        .emits::<Delivered>()
        .must_lead_to::<Ordered, Delivered>(Duration::from_millis(1))
        .retry(patient)
        .retention(long_retention())
}

/// Keeps the dumps' rows, however old they become.
pub fn long_retention() -> Retention {
    Retention {
        inbox: 4 * YEARS,
        answers: YEARS,
        audit: YEARS,
        sagas: YEARS,
        tombstones: 4 * YEARS,
        ..Retention::default()
    }
}

/// The next release of the service, which handles one more type.
pub fn with_postcards<S: TestStore>(service: Service<S>, desk: &Desk) -> Service<S> {
    service.on(with(desk.clone(), postcard::<S::Tx>))
}

/// Publishes messages in one transaction.
pub async fn send_messages<S: TestStore>(store: &S, messages: impl IntoIterator<Item = Message>) {
    let mut tx = Outbox::new("desk", store.clone()).begin().await.unwrap();
    let sealed = messages.into_iter().map(|message| tx.sealer().seal(message).unwrap()).collect();
    tx.append(sealed).await.unwrap();
    tx.commit().await.unwrap();
}

pub async fn send<S: TestStore, E: Event>(store: &S, events: impl IntoIterator<Item = E>) {
    send_messages(store, events.into_iter().map(|event| Message::of(&event).unwrap())).await;
}

/// Puts a parcel from another source into the log. All such parcels have the same id, which has no date in it.
pub async fn deliver_from(log: &Arc<dyn Transport>, source: &str, n: i64) {
    let message = Message::of(&Parcel { key: "foreign".into(), n }).unwrap();
    let sealed = Sealer::new(source, Arc::new(SystemClock)).seal(message).unwrap();
    let envelope = Envelope { id: Uuid::new_v5(&Uuid::NAMESPACE_OID, b"foreign"), ..sealed };
    assert_eq!(log.publisher().await.unwrap().send(vec![envelope]).await.unwrap().await, [Report::Stored]);
}

/// Waits until all that was published has been handled.
pub async fn until_all_is_read<S: TestStore>(store: &S, log: &Arc<dyn Transport>) {
    let topics = ["parcels", "letters", "trip.commands", "trip.replies"].map(str::to_owned);
    let open = async || (store.status().await.unwrap().outbox.pending, log.unread("desk", &topics).await.unwrap());
    wait_until("all is sent and read", open, |open| *open == (0, Some(vec![]))).await;
}

/// The relay of `public.outbox`, an outbox table that malote did not make.
pub async fn adopted_relay(store: &Postgres, log: &Arc<dyn Transport>) -> Running {
    let table = Adoption::of(Layout::published_at("outbox")).source("archive").open(store).await.unwrap();
    let relay = AdoptedRelay::new(table, log.clone()).refused(Backoff::default(), 1);
    Running::task(|stopped| relay.idle_poll(Duration::from_millis(20)).run_until(stopped))
}
