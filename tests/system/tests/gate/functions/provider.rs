//! A payment provider that honours idempotency keys. It runs in the gate's process, so no restore takes a charge back.

use axum::{
    Router,
    extract::{Path, State},
    http::StatusCode,
    routing::post,
};
use checker::trips::Charge;
use serde_json::Value;
use std::{
    collections::{BTreeMap, btree_map::Entry},
    sync::{
        Arc, Mutex, MutexGuard,
        atomic::{AtomicI64, Ordering::Relaxed},
    },
    time::Duration,
};
use tokio::{net::TcpListener, sync::watch, task::JoinSet, time::sleep};

/// A guest with this suffix can pay the deposit, and nothing more.
pub const POOR: &str = "-poor";
const DEPOSIT: i64 = 5_000;
/// Long enough that faults meet calls in flight.
const LATENCY: Duration = Duration::from_millis(150);

#[derive(Clone, Copy, Default, PartialEq)]
pub enum Mode {
    #[default]
    Healthy,
    /// It answers 503.
    Down,
    /// It charges, and then answers 500.
    LosesResponses,
    /// It finishes the charges that succeed only once the mode has changed.
    Slow,
}

enum Key {
    InUse,
    Charged(Charge),
    /// Declined, or refunded before its charge arrived.
    Closed,
}

type Response = Result<String, StatusCode>;

#[derive(Default)]
pub struct Book {
    keys: Mutex<BTreeMap<String, Key>>,
    last_id: AtomicI64,
    pub mode: watch::Sender<Mode>,
    /// How many charges have met their own key in use.
    pub conflicts: AtomicI64,
}

pub struct Provider {
    pub url: String,
    pub book: Arc<Book>,
    _server: JoinSet<()>,
}

impl Provider {
    pub async fn start() -> Self {
        let (listener, book) = (TcpListener::bind("127.0.0.1:0").await.expect("a port"), Arc::<Book>::default());
        let url = format!("http://{}", listener.local_addr().expect("an address"));
        let routes = Router::new().route("/charges/{key}", post(charge)).route("/refunds/{key}", post(refund));
        let (mut server, routes) = (JoinSet::new(), routes.with_state(book.clone()));
        server.spawn(async { axum::serve(listener, routes).await.expect("it serves") });
        Self { url, book, _server: server }
    }
}

impl Book {
    fn keys(&self) -> MutexGuard<'_, BTreeMap<String, Key>> {
        self.keys.lock().expect("no panic")
    }

    pub fn charges(&self) -> Vec<Charge> {
        self.keys()
            .values()
            .filter_map(|key| if let Key::Charged(it) = key { Some(it.clone()) } else { None })
            .collect()
    }

    pub fn calls_in_flight(&self) -> usize {
        self.keys().values().filter(|key| matches!(key, Key::InUse)).count()
    }

    async fn perform(self: Arc<Self>, key: String, guest: String, cents: i64) -> Response {
        sleep(LATENCY).await;
        if guest.ends_with(POOR) && cents != DEPOSIT {
            self.keys().insert(key, Key::Closed);
            return Err(StatusCode::PAYMENT_REQUIRED);
        }
        let mode = *self.mode.subscribe().wait_for(|mode| *mode != Mode::Slow).await.expect("it has a sender");
        let id = self.last_id.fetch_add(1, Relaxed) + 1;
        self.keys().insert(key, Key::Charged(Charge { id, guest, cents, is_refunded: false }));
        if mode == Mode::LosesResponses { Err(StatusCode::INTERNAL_SERVER_ERROR) } else { Ok(id.to_string()) }
    }
}

/// A known key gets its first response, whoever sends it.
async fn charge(State(book): State<Arc<Book>>, Path(key): Path<String>, body: String) -> Response {
    let body: Value = serde_json::from_str(&body).expect("JSON");
    let (guest, cents) = (body["guest"].as_str().expect("a guest"), body["cents"].as_i64().expect("an amount"));
    if *book.mode.borrow() == Mode::Down {
        return Err(StatusCode::SERVICE_UNAVAILABLE);
    }
    match book.keys().entry(key.clone()) {
        Entry::Vacant(unused) => drop(unused.insert(Key::InUse)),
        Entry::Occupied(used) => {
            return match used.get() {
                Key::Charged(charge) => Ok(charge.id.to_string()),
                Key::Closed => Err(StatusCode::PAYMENT_REQUIRED),
                Key::InUse => {
                    book.conflicts.fetch_add(1, Relaxed);
                    Err(StatusCode::CONFLICT)
                }
            };
        }
    }
    // in a task, so that it continues when its caller dies
    tokio::spawn(book.perform(key, guest.to_owned(), cents)).await.expect("no panic")
}

async fn refund(State(book): State<Arc<Book>>, Path(key): Path<String>) -> Response {
    if *book.mode.borrow() == Mode::Down {
        return Err(StatusCode::SERVICE_UNAVAILABLE);
    }
    match book.keys().entry(key).or_insert(Key::Closed) {
        Key::InUse => return Err(StatusCode::CONFLICT),
        Key::Charged(charge) => charge.is_refunded = true,
        Key::Closed => {}
    }
    Ok("0".into())
}
