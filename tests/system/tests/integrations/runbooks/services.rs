//! The processes of a scenario. The publisher creates the load; each side records what it does in a table.

use crate::common::{HOUR, RawSql, TestStore};
use malote::{
    Event, Failure, Message, Outbox, Outcome, Runtime, Service, StartPosition, Timing, Transaction as _, Transport,
    kafka::Kafka,
    postgres::Postgres,
    retry::Policy,
    saga::{Answer, Never, Saga, Sagas, step},
    sqlite::Sqlite,
};
use malote_testkit::child;
use serde::{Deserialize, Serialize};
use std::{
    path::{Path, PathBuf},
    process::Command,
    sync::{Arc, OnceLock},
    time::{Duration, Instant},
};
use uuid::Uuid;

pub const KEYS: i64 = 20;
/// The keys from this number on have only events of the type [`Paid`].
pub const MIXED_KEYS: i64 = 15;
pub const STUCK_SAGAS: i64 = 10;
pub const PARTITIONS: u32 = 2;
/// Files in the working directory: the handlers' bug is fixed; the load is to stop; it has stopped.
pub const FIXED: &str = "fixed";
pub const STOP: &str = "stop";
pub const STOPPED: &str = "stopped";
/// A burst is ten events, or one saga.
const BURST_INTERVAL: Duration = Duration::from_millis(100);
const MAX_BURSTS: i64 = 3000;

/// What a process does.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub enum Role {
    Publisher,
    Coordinator,
    Participant,
    ParticipantWithoutInvoice,
    ParticipantForInvoice,
    /// Records both types in `handled`.
    Consumer,
    /// The same, but fails for some events.
    Faulty,
    /// Handles only [`Placed`].
    OldConsumer,
    /// Starts from now, and handles only [`Placed`].
    NewConsumer,
    /// Records [`Placed`] in the projection `totals`, and [`Paid`] in `handled`.
    Projection,
}

#[derive(Serialize, Deserialize)]
pub struct Settings {
    pub role: Role,
    pub name: String,
    pub store: String,
    pub transport: String,
    /// For events and commands, and for replies.
    pub topics: [String; 2],
    pub folder: PathBuf,
}

static SETTINGS: OnceLock<Settings> = OnceLock::new();

macro_rules! events {
    ($($name:ident = $type:literal on $topic:literal),+) => {
        $(#[derive(Serialize, Deserialize)]
        pub struct $name(i64);
        malote::event!($name = $type on &SETTINGS.get().unwrap().topics[$topic]; key = |event| key(event.0));)+
    };
}

events!(
    Placed = "order.placed.v1" on 0, Paid = "order.paid.v1" on 0,
    Charge = "charge.v1" on 0, Invoice = "invoice.v1" on 0, Refund = "refund.v1" on 0,
    Charged = "charged.v1" on 1, Invoiced = "invoiced.v1" on 1, Refunded = "refunded.v1" on 1
);
malote::command!(Charge => Charged | Never, Invoice => Invoiced | Never, Refund => Refunded | Never);

fn key(n: i64) -> String {
    format!("customer-{}", n % KEYS)
}

pub fn saga_id(n: i64) -> Uuid {
    Uuid::from_u128(n as u128 + 1)
}

impl Settings {
    pub fn command(&self, http: &str) -> Command {
        let mut command = child::command(&[&serde_json::to_string(self).unwrap(), http]);
        command.current_dir(&self.folder);
        command
    }
}

#[tokio::test]
#[ignore = "the entry point of a child process"]
async fn child() {
    let Some(words) = child::told() else { return };
    tracing_subscriber::fmt().with_writer(std::io::stderr).with_ansi(false).init();
    let settings = SETTINGS.get_or_init(|| serde_json::from_str(&words[0]).unwrap());
    match settings.store.starts_with("postgres") {
        true => Box::pin(run(Box::pin(Postgres::connect(&settings.store)).await.unwrap(), settings, &words[1])).await,
        false => Box::pin(run(Sqlite::open(&settings.store).await.unwrap(), settings, &words[1])).await,
    }
}

async fn run<S: TestStore>(store: S, Settings { role, name, transport, .. }: &Settings, http: &str) {
    let transport: Arc<dyn Transport> = match transport.strip_prefix("kafka://") {
        Some(brokers) => Arc::new(
            Kafka::builder(brokers).partitions(PARTITIONS).set("heartbeat.interval.ms", "200").connect().unwrap(),
        ),
        None => Box::pin(malote::connect_transport(transport)).await.unwrap(),
    };
    let sagas = Sagas::new(name.as_str(), store.clone()).define(purchase());
    // only an operator ends a failure
    let policy = Policy::default().backoff(9999 * HOUR, 9999 * HOUR).within(99_999 * HOUR).hold();
    let service = Service::new(name.as_str(), store, transport);
    let service = match role {
        Role::Publisher => service.emits::<Placed>().emits::<Paid>(),
        Role::Coordinator => service.sagas(sagas.clone()),
        Role::Participant => service.command(charge::<S::Tx>).command(invoice::<S::Tx>).command(refund::<S::Tx>),
        Role::ParticipantWithoutInvoice => service.command(charge::<S::Tx>).command(refund::<S::Tx>),
        Role::ParticipantForInvoice => service.command(invoice::<S::Tx>),
        Role::OldConsumer => service.on(placed::<S::Tx>),
        Role::Consumer => service.on(placed::<S::Tx>).on(paid::<S::Tx>),
        Role::Faulty => service.on(faulty::<S::Tx>).on(paid::<S::Tx>).retry(policy),
        Role::NewConsumer => service.on(placed::<S::Tx>).start_from(StartPosition::Now),
        Role::Projection => service.on(total::<S::Tx>).on(paid::<S::Tx>).projection::<Placed>("totals"),
    };
    let outbox = service.outbox();
    let runtime = Runtime::new().with(service).timing(timing());
    let listener = tokio::net::TcpListener::bind(http).await.unwrap();
    tokio::spawn(axum::serve(listener, malote::edge::health_routes(runtime.health())).into_future());
    let load = async {
        match role {
            Role::Publisher => load(&outbox, async |tx, burst| publish(tx, burst).await).await,
            Role::Coordinator => load(&outbox, async |tx, burst| start_saga(&sagas, tx, burst).await).await,
            _ => {}
        }
    };
    // registers the signal handlers before the process is ready
    let shutdown = tokio::spawn(malote::shutdown_signal());
    tokio::join!(Box::pin(runtime.run_until(shutdown)), Box::pin(load)).0.unwrap();
}

/// Many processes run at once, so they poll often only where a runbook waits for it.
fn timing() -> Timing {
    let Timing { observer_poll, spill_after, .. } = Timing::default();
    Timing {
        observer_poll,
        spill_after,
        max_gathering: BURST_INTERVAL / 2,
        timer_poll: BURST_INTERVAL * 2,
        ..Timing::QUICK
    }
}

async fn load<S: TestStore>(outbox: &Outbox<S>, write: impl AsyncFn(&mut S::Tx, i64)) {
    for burst in (0..MAX_BURSTS).take_while(|_| !Path::new(STOP).exists()) {
        let begun = Instant::now();
        let mut tx = outbox.begin().await.unwrap();
        write(&mut tx, burst).await;
        tx.commit().await.unwrap();
        // the load follows the machine's speed, so that the consumer can catch up
        tokio::time::sleep(BURST_INTERVAL.max(begun.elapsed() * 3)).await;
    }
    std::fs::write(STOPPED, "").unwrap();
}

/// The types alternate within a mixed key.
async fn publish<T: RawSql>(tx: &mut T, burst: i64) {
    let mut events = Vec::new();
    for n in burst * 10..(burst + 1) * 10 {
        let is_placed = n % KEYS < MIXED_KEYS && n / KEYS % 2 == 0;
        let message = if is_placed { Message::of(&Placed(n)) } else { Message::of(&Paid(n)) };
        let event = tx.sealer().seal(message.unwrap()).unwrap();
        tx.run(format!("INSERT INTO sent VALUES ({n}, '{}', '{}')", key(n), event.kind)).await.unwrap();
        events.push(event);
    }
    tx.append(events).await.unwrap();
}

/// The commands that saga `n` may send have the numbers from `3 * n` on.
async fn start_saga<S: TestStore>(sagas: &Sagas<S>, tx: &mut S::Tx, n: i64) {
    for (number, kind) in (3 * n..).zip([Charge::TYPE, Invoice::TYPE, Refund::TYPE]) {
        tx.run(format!("INSERT INTO sent VALUES ({number}, '{n}', '{kind}')")).await.unwrap();
    }
    sagas.start(tx, "purchase", saga_id(n), &n).await.unwrap();
}

fn purchase() -> Saga<i64> {
    let refund = malote::saga::compensation(|n: &i64| Refund(*n)).within(HOUR).on_request();
    Saga::named("purchase", 1)
        .step(step("charge card", |n: &i64| Charge(*n)).within(HOUR).pivot().undone_by(refund))
        .step(
            step("send invoice", |n: &i64| Invoice(*n))
                .within(HOUR)
                .retry(Policy::default().attempts(1))
                .nothing_to_undo(),
        )
}

async fn record(tx: &mut impl RawSql, table: &str, n: i64) -> Outcome {
    Ok(tx.run(format!("INSERT INTO {table} (n) VALUES ({n})")).await?)
}

async fn placed<T: RawSql>(Placed(n): Placed, tx: &mut T) -> Outcome {
    record(tx, "handled", n).await
}

async fn paid<T: RawSql>(Paid(n): Paid, tx: &mut T) -> Outcome {
    record(tx, "handled", n).await
}

async fn total<T: RawSql>(Placed(n): Placed, tx: &mut T) -> Outcome {
    record(tx, "totals", n).await
}

async fn faulty<T: RawSql>(Placed(n): Placed, tx: &mut T) -> Outcome {
    record(tx, "handled", n).await?;
    match n {
        _ if Path::new(FIXED).exists() => Ok(()),
        0..6 => Err(Failure::reject("the template is missing")),
        6..12 => Err(Failure::retry("the provider is down")),
        _ => Ok(()),
    }
}

async fn charge<T: RawSql>(Charge(n): Charge, tx: &mut T) -> Outcome<Answer<Charge>> {
    record(tx, "handled", 3 * n).await.map(|()| Ok(Charged(n)))
}

async fn invoice<T: RawSql>(Invoice(n): Invoice, tx: &mut T) -> Outcome<Answer<Invoice>> {
    if n < STUCK_SAGAS && !Path::new(FIXED).exists() {
        return Err(Failure::reject("the template is missing"));
    }
    record(tx, "handled", 3 * n + 1).await.map(|()| Ok(Invoiced(n)))
}

async fn refund<T: RawSql>(Refund(n): Refund, tx: &mut T) -> Outcome<Answer<Refund>> {
    record(tx, "handled", 3 * n + 2).await.map(|()| Ok(Refunded(n)))
}
