//! A faulty transport that records what a relay sends.

use crate::common::*;
use malote::{Envelope, Runtime, Service, Transport, retry::Backoff, with};
use malote_testkit::faults::{Fate, Faulty};
use std::{
    collections::HashMap,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

/// One attempt to send a ping or a pong.
#[derive(Clone, Copy, Debug)]
pub struct Sent {
    pub kind: &'static str,
    pub n: i64,
    pub at: Instant,
}

pub struct Spy {
    pub transport: Arc<Faulty>,
    sent: Log<Sent>,
    times: Arc<Mutex<HashMap<i64, usize>>>,
}

/// The number of a ping or a pong.
pub fn number(envelope: &Envelope) -> i64 {
    match envelope.kind.as_str() {
        "ping.v1" => envelope.open::<Ping>().map_or(-1, |ping| ping.n),
        _ => envelope.open::<Pong>().map_or(-1, |pong| pong.n),
    }
}

impl Spy {
    /// In front of a new log. `decide` gets each envelope, and which attempt with its number this is, from 1.
    pub async fn new(decide: impl Fn(&Envelope, usize) -> Fate + Send + Sync + 'static) -> Self {
        let (sent, times) = (Log::default(), Arc::<Mutex<HashMap<i64, usize>>>::default());
        let (noted, counted) = (sent.clone(), times.clone());
        let transport = Faulty::new(log().await, move |envelope| {
            let n = number(envelope);
            let kind = if envelope.kind == "ping.v1" { "ping.v1" } else { "pong.v1" };
            noted.add(Sent { kind, n, at: Instant::now() });
            let attempt = *counted.lock().unwrap().entry(n).and_modify(|times| *times += 1).or_insert(1);
            decide(envelope, attempt)
        });
        Self { transport: Arc::new(transport), sent, times }
    }

    /// All attempts, in order.
    pub fn sent(&self) -> Vec<Sent> {
        self.sent.all()
    }

    pub fn attempts(&self) -> usize {
        self.times.lock().unwrap().values().sum()
    }

    /// How often each number was sent.
    pub fn times(&self) -> HashMap<i64, usize> {
        self.times.lock().unwrap().clone()
    }

    /// Waits until so many different numbers were sent.
    pub async fn until_sent(&self, count: usize) {
        let sent = async || self.times.lock().unwrap().len();
        wait_until(&format!("{count} rows are sent"), sent, |sent| *sent >= count).await;
    }

    /// Waits until there were more attempts than `before`. Returns during the sending, not at a later poll.
    pub async fn until_attempt_after(&self, before: usize) {
        self.sent.until(|sent| sent.len() > before).await;
    }

    /// A service that only publishes, and soon tries again.
    pub fn asker<S: TestStore>(&self, store: &S) -> Service<S> {
        let quick = Backoff { first: Duration::from_millis(5), most: Duration::from_millis(50) };
        asker(store, &(self.transport.clone() as Arc<dyn Transport>)).emits::<Pong>().backoff(quick)
    }

    /// Starts an asker and a listener in one runtime.
    pub async fn start_both<S: TestStore>(&self, asker: &S, listener: S) -> (Running, Log<Ping>) {
        let heard = Log::default();
        let listener =
            Service::new("listener", listener, self.transport.clone()).on(with(heard.clone(), note::<S::Tx>));
        (start(Runtime::new().with(self.asker(asker)).with(listener)).await, heard)
    }
}
