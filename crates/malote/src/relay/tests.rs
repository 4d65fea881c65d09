//! What a leader does while its store does not answer.

use super::Relay;
use crate::{
    Service,
    health::{
        Health, State,
        supervise::{Part, Supervisor},
    },
};
use malote_core::{
    Admission, BoxFuture, Class, DeadLetter, Envelope, Lease, LeaseOutcome, Message, ProcessId, Publisher, Read,
    Report, Reports, Row, SaveOutcome, Sealer, Store, StoreError, Subscription, Transport, TransportError,
    relay::{Cursor, Window},
    retry::Backoff,
};
use malote_sqlite::Tx;
use malote_testkit::wait::{STALL_LIMIT, wait_until};
use std::{
    error::Error,
    future::{pending, poll_fn, ready},
    sync::{
        Arc, Mutex,
        atomic::{AtomicI64, AtomicUsize, Ordering::SeqCst},
    },
    task::Poll,
    time::{Duration, Instant},
};
use tokio::sync::watch;
use uuid::Uuid;

/// The shortest lease. It must run out by the leader's own clock while the store hangs.
const LEASE: Duration = Duration::from_millis(500);
const UNUSED: &str = "a relay has no use for it";

/// A store that grants the lease and can be read. Its other calls hang until the test releases them.
#[derive(Clone)]
struct StalledStore {
    answers: watch::Sender<bool>,
    /// The calls that have hung, and when.
    hung: Arc<Mutex<Vec<(&'static str, Instant)>>>,
    reads: Arc<AtomicUsize>,
    /// The iterations of the leader's loop, each of which polls `woken`.
    turns: Arc<AtomicUsize>,
    rows: Arc<Mutex<Vec<Row>>>,
    /// The highest position that was read.
    read: Arc<AtomicI64>,
}

impl StalledStore {
    fn new(answers: bool) -> Self {
        let answers = watch::Sender::new(answers);
        Self {
            answers,
            hung: Arc::default(),
            reads: Arc::default(),
            turns: Arc::default(),
            rows: Arc::default(),
            read: Arc::default(),
        }
    }

    async fn answer(&self, call: &'static str) {
        let mut answers = self.answers.subscribe();
        if !*answers.borrow_and_update() {
            self.hung.lock().unwrap().push((call, Instant::now()));
        }
        // the sender is ours, so it is not gone
        let _ = answers.wait_for(|answers| *answers).await;
    }

    /// Commits a row, and waits until the relay has read it.
    async fn show(&self, row: Row) {
        let seq = row.seq;
        self.rows.lock().unwrap().push(row);
        wait_until("the row is read", async || self.read.load(SeqCst), |read| *read >= seq).await;
    }

    fn times_hung(&self, call: &str) -> usize {
        self.hung.lock().unwrap().iter().filter(|(hung, _)| *hung == call).count()
    }

    /// Waits until a save has hung for a whole lease, and the relay reports that its lease may have expired.
    async fn until_lease_is_uncertain(&self, health: &Health) {
        let is_over = |(call, at): &(&str, Instant)| *call == "save" && at.elapsed() > LEASE;
        let state = async || (self.hung.lock().unwrap().iter().any(is_over), health.parts().remove("asker relay"));
        wait_until(
            "the lease is uncertain",
            state,
            |state| matches!(state, (true, Some(State::Failing(why))) if why.contains("lease")),
        )
        .await;
    }
}

impl Store for StalledStore {
    type Tx = Tx;
    async fn begin(&self, _: Sealer) -> Result<Tx, StoreError> {
        self.answer("begin").await;
        pending().await
    }
    fn classify(&self, _: &(dyn Error + Send + Sync + 'static)) -> Class {
        Class::Transient
    }
    async fn admit(&self, _: &mut Tx, _: &str, _: &[Admission]) -> Result<Vec<bool>, StoreError> {
        unreachable!("{UNUSED}")
    }
    async fn seen(&self, _: &str, _: &[Admission]) -> Result<Vec<bool>, StoreError> {
        unreachable!("{UNUSED}")
    }
    async fn set_aside(&self, _: &mut Tx, _: &DeadLetter) -> Result<(), StoreError> {
        unreachable!("{UNUSED}")
    }
    async fn take_lease(&self, name: &str, who: ProcessId, _: Duration) -> Result<LeaseOutcome, StoreError> {
        let lease = Lease { name: name.to_owned(), who, epoch: 1 };
        Ok(LeaseOutcome::Mine { lease, cursor: Cursor::default(), last: 0 })
    }
    async fn release_lease(&self, _: &Lease) -> Result<(), StoreError> {
        Ok(())
    }
    async fn read(&self, window: &Window) -> Result<Read, StoreError> {
        self.reads.fetch_add(1, SeqCst);
        let is_wanted = |row: &&Row| row.seq > window.high || window.gaps.contains(row.seq);
        let rows: Vec<Row> = self.rows.lock().unwrap().iter().filter(is_wanted).cloned().collect();
        self.read.fetch_max(rows.last().map_or(0, |row| row.seq), SeqCst);
        Ok(Read { ended_below: 0, rows, cut: false })
    }
    async fn save(&self, _: &Lease, _: &Cursor, _: Duration) -> Result<SaveOutcome, StoreError> {
        self.answer("save").await;
        Ok(SaveOutcome::Kept { bound: 0 })
    }
    async fn woken(&self) {
        poll_fn(|_| {
            self.turns.fetch_add(1, SeqCst);
            Poll::Pending
        })
        .await
    }
    async fn upkeep(&self, _: &Cursor) -> Result<String, StoreError> {
        self.answer("upkeep").await;
        Ok(String::new())
    }
}

/// Stores every batch but the first, which it reports as unknown when the test says so.
#[derive(Clone, Default)]
struct UnconfirmingTransport {
    sent: Arc<Mutex<Vec<Option<i64>>>>,
    doubt: watch::Sender<bool>,
}

impl Transport for UnconfirmingTransport {
    fn system(&self) -> &'static str {
        "doubtful"
    }
    fn ensure<'a>(&'a self, _: &'a [String]) -> BoxFuture<'a, Result<(), TransportError>> {
        Box::pin(ready(Ok(())))
    }
    fn publisher(&self) -> BoxFuture<'_, Result<Box<dyn Publisher>, TransportError>> {
        Box::pin(ready(Ok(Box::new(self.clone()) as Box<dyn Publisher>)))
    }
    fn subscribe<'a>(
        &'a self,
        _: &'a str,
        _: &'a [String],
    ) -> BoxFuture<'a, Result<Box<dyn Subscription>, TransportError>> {
        unreachable!("{UNUSED}")
    }
}

impl Publisher for UnconfirmingTransport {
    fn send(&mut self, batch: Vec<Envelope>) -> BoxFuture<'_, Result<Reports, TransportError>> {
        let mut doubt = self.doubt.subscribe();
        let mut sent = self.sent.lock().unwrap();
        let (first, count) = (sent.is_empty(), batch.len());
        sent.extend(batch.iter().map(|envelope| envelope.sequence));
        let reports: Reports = Box::pin(async move {
            if !first {
                return vec![Report::Stored; count];
            }
            let _ = doubt.wait_for(|doubt| *doubt).await;
            vec![Report::Unknown("nobody knows".into()); count]
        });
        Box::pin(ready(Ok(reports)))
    }
}

/// Starts a relay over both.
fn lead(store: &StalledStore, transport: &UnconfirmingTransport) -> (Health, Supervisor) {
    let service = Service::new("asker", store.clone(), Arc::new(transport.clone()));
    let mut service = service.lease(LEASE).upkeep_every(Duration::ZERO);
    service.context.settings.idle_poll = Some(LEASE / 10);
    let (service, health) = (Arc::new(service.context), Health::default());
    let mut tasks = Supervisor::new(health.clone(), crate::health::supervise::Grace::new(Duration::ZERO, LEASE));
    let part = Part { service: "asker".into(), task: "relay", limit: STALL_LIMIT, backoff: Backoff::default() };
    tasks.keep(part, move |heartbeat| {
        let position = super::Position::new(service.store.clone(), |_| None);
        let relay = Relay::new(service.clone(), position, ProcessId(Uuid::now_v7()), heartbeat);
        async move { Ok(relay.run().await?) }
    });
    (health, tasks)
}

fn row(seq: i64) -> Row {
    let message = Message {
        kind: "ping.v1".into(),
        topic: "ping.v1".into(),
        key: "k".into(),
        content_type: "application/json".into(),
        payload: "{}".into(),
    };
    let sealed = Sealer::new("asker", Arc::new(crate::time::clock::SystemClock)).seal(message);
    Row { seq, envelope: sealed.map_err(|invalid| invalid.to_string()) }
}

/// The leader does not spin, is not ready, and starts no work that belongs to the next leader.
#[tokio::test(flavor = "multi_thread")]
async fn a_leader_waits_for_a_silent_store_without_turning_and_says_so() {
    let store = StalledStore::new(false);
    let (health, tasks) = lead(&store, &UnconfirmingTransport::default());
    store.until_lease_is_uncertain(&health).await;
    store.show(Row { seq: 1, envelope: Err("no event".into()) }).await;
    let (turns, reads) = (store.turns.load(SeqCst), store.reads.load(SeqCst));
    wait_until("it polls the outbox", async || store.reads.load(SeqCst) - reads, |reads| *reads >= 6).await;
    let (turns, reads) = (store.turns.load(SeqCst) - turns, store.reads.load(SeqCst) - reads);
    assert!(turns <= 5 * reads, "it turned {turns} times for {reads} reads, and nothing had happened");
    assert_eq!((store.times_hung("save"), store.times_hung("begin")), (1, 0), "it writes no dead letter");
    assert!(store.times_hung("upkeep") <= 1);
    tasks.stop().await;
}

/// A row read while the lease is uncertain goes out after the rows that are unconfirmed by then.
#[tokio::test(flavor = "multi_thread")]
async fn what_waits_for_the_lease_overtakes_nothing_in_doubt() {
    let (store, transport) = (StalledStore::new(true), UnconfirmingTransport::default());
    let (health, tasks) = lead(&store, &transport);
    let sent = async || transport.sent.lock().unwrap().clone();
    store.show(row(1)).await;
    wait_until("the first row is sent", sent, |sent| *sent == [Some(1)]).await;
    store.answers.send_replace(false);
    store.until_lease_is_uncertain(&health).await;
    store.show(row(2)).await;
    transport.doubt.send_replace(true);
    let heard = store.turns.load(SeqCst) + 3;
    wait_until("the leader has heard of it", async || store.turns.load(SeqCst), |turns| *turns >= heard).await;
    store.answers.send_replace(true);
    let sent = wait_until("both rows are sent", sent, |sent| sent.len() >= 3).await;
    assert_eq!(sent, [1, 1, 2].map(Some));
    tasks.stop().await;
}
