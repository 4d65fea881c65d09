//! Fault injection in front of a real transport.
//!
//! The window between "the broker has it" and "the sender knows" cannot be hit by chance often
//! enough; here a test says, envelope by envelope, what the sender gets to know.

use crate::wait::STALL_LIMIT;
use malote_core::{
    BoxFuture, Delivery, Envelope, PartitionBacklog, PartitionLag, Publisher, RecordOffset, Report, Reports,
    Subscription, TopicRetention, Transport, TransportError,
    internal::{PartitionOwner, Tracked},
};
use std::sync::{
    Arc,
    atomic::{AtomicUsize, Ordering},
};
use tokio::{sync::watch, time::timeout};

/// What happens to one envelope.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fate {
    /// Stored and reported, as if nothing were between.
    Pass,
    /// Stored, and the answer is lost: the report is unknown.
    LoseAnswer,
    /// Not stored, and the report is unknown; and so for all that this publisher is given later,
    /// as a producer without gaps would have it.
    Vanish,
    /// Refused for good, with this reason.
    Refuse(String),
    /// Not stored, and no report ever comes, neither of it nor of the others of its batch.
    Silence,
    /// Not stored again, since the broker knows that it has it, and its answer says so.
    Duplicate,
}

type Decide = dyn Fn(&Envelope) -> Fate + Send + Sync;

/// The answer to a query for a group's backlog.
pub type WaitingRecords<'a> = BoxFuture<'a, Result<Option<Vec<PartitionBacklog>>, TransportError>>;

type ReportBacklog = dyn for<'a> Fn(&'a dyn Transport, &'a str, &'a [String]) -> WaitingRecords<'a> + Send + Sync;

/// A transport whose publishers do to each envelope what a test decides.
#[derive(Clone)]
pub struct Faulty {
    inner: Arc<dyn Transport>,
    decide: Arc<Decide>,
    publishers: Arc<AtomicUsize>,
    /// Acknowledgements wait while it is closed.
    pub gate: Gate,
    /// How far records lie apart.
    apart: i64,
    /// A topic, and where what comes of it waits.
    late: Option<(String, Gate)>,
    report_backlog: Arc<ReportBacklog>,
}

/// Blocks callers while it is closed, and counts those that wait.
#[derive(Clone, Debug)]
pub struct Gate {
    open: watch::Sender<bool>,
    waiting: watch::Sender<usize>,
}

/// An open one.
impl Default for Gate {
    fn default() -> Self {
        Self::new(true)
    }
}

impl Gate {
    fn new(open: bool) -> Self {
        Self { open: watch::Sender::new(open), waiting: watch::Sender::new(0) }
    }

    /// Opens or closes the gate.
    pub fn set_open(&self, open: bool) {
        self.open.send_replace(open);
    }

    /// Resolves when somebody waits.
    pub async fn until_met(&self) {
        // the sender is ours, so it is not gone
        let _ = self.waiting.subscribe().wait_for(|waiting| *waiting > 0).await;
    }

    /// Calls `look` whenever a caller arrives, until it returns a value; `None` if none arrives for [`STALL_LIMIT`].
    pub async fn until<T>(&self, look: impl AsyncFn() -> Option<T>) -> Option<T> {
        let mut waiting = self.waiting.subscribe();
        loop {
            if let Some(found) = look().await {
                return Some(found);
            }
            timeout(STALL_LIMIT, waiting.changed()).await.ok()?.ok()?;
        }
    }

    async fn pass(&self) {
        self.waiting.send_modify(|waiting| *waiting += 1);
        let _ = self.open.subscribe().wait_for(|open| *open).await;
        self.waiting.send_modify(|waiting| *waiting -= 1);
    }
}

impl Faulty {
    /// Puts `decide` between the senders and `inner`; it is asked once for each sending.
    pub fn new(inner: Arc<dyn Transport>, decide: impl Fn(&Envelope) -> Fate + Send + Sync + 'static) -> Self {
        let (decide, gate, report_backlog) = (Arc::new(decide), Gate::default(), Arc::new(real_backlog));
        Self { inner, decide, publishers: Arc::default(), gate, apart: 1, late: None, report_backlog }
    }

    /// Injects no faults. Its gate still shows each acknowledgement.
    pub fn none(inner: Arc<dyn Transport>) -> Self {
        Self::new(inner, |_| Fate::Pass)
    }

    /// Leaves gaps between the offsets of records, as a log has that was compacted, or written in transactions.
    #[must_use]
    pub fn apart(mut self, offsets: i64) -> Self {
        self.apart = offsets.max(1);
        self
    }

    /// Keeps back what comes of a topic, until its gate is opened.
    #[must_use]
    pub fn late(mut self, topic: &str) -> (Self, Gate) {
        let gate = Gate::new(false);
        self.late = Some((topic.into(), gate.clone()));
        (self, gate)
    }

    /// Has `ask` answer queries for a group's backlog; it is given the real transport.
    #[must_use]
    pub fn telling(
        mut self,
        ask: impl for<'a> Fn(&'a dyn Transport, &'a str, &'a [String]) -> WaitingRecords<'a> + Send + Sync + 'static,
    ) -> Self {
        self.report_backlog = Arc::new(ask);
        self
    }

    /// How many publishers were taken so far.
    pub fn publishers(&self) -> usize {
        self.publishers.load(Ordering::SeqCst)
    }

    fn wrap(&self, inner: Box<dyn Subscription>) -> Box<dyn Subscription> {
        let late =
            self.late.clone().map(|(topic, gate)| Late { open: gate.open.subscribe(), topic, gate, held: vec![] });
        Box::new(FaultySubscription { inner, gate: self.gate.clone(), apart: self.apart, late })
    }
}

fn real_backlog<'a>(transport: &'a dyn Transport, group: &'a str, topics: &'a [String]) -> WaitingRecords<'a> {
    transport.waiting(group, topics)
}

impl Transport for Faulty {
    fn system(&self) -> &'static str {
        self.inner.system()
    }

    fn ensure<'a>(&'a self, topics: &'a [String]) -> BoxFuture<'a, Result<(), TransportError>> {
        self.inner.ensure(topics)
    }

    fn keeps<'a>(&'a self, topics: &'a [String]) -> BoxFuture<'a, Result<TopicRetention, TransportError>> {
        self.inner.keeps(topics)
    }

    fn unread<'a>(
        &'a self,
        group: &'a str,
        topics: &'a [String],
    ) -> BoxFuture<'a, Result<Option<Vec<PartitionLag>>, TransportError>> {
        Box::pin(async move { Ok(self.waiting(group, topics).await?.map(PartitionBacklog::unread)) })
    }

    fn waiting<'a>(&'a self, group: &'a str, topics: &'a [String]) -> WaitingRecords<'a> {
        Box::pin(async move {
            let mut backlog = (self.report_backlog)(&*self.inner, group, topics).await?;
            backlog.iter_mut().flatten().for_each(|waiting| waiting.unread.offset *= self.apart);
            Ok(backlog)
        })
    }

    fn publisher(&self) -> BoxFuture<'_, Result<Box<dyn Publisher>, TransportError>> {
        self.publishers.fetch_add(1, Ordering::SeqCst);
        Box::pin(async move {
            let inner = self.inner.publisher().await?;
            Ok(Box::new(FaultyPublisher { inner, decide: self.decide.clone(), broken: false }) as Box<dyn Publisher>)
        })
    }

    fn claims(&self) -> Option<&dyn malote_core::internal::identity::ClaimRegistry> {
        self.inner.claims()
    }

    fn subscribe<'a>(
        &'a self,
        group: &'a str,
        topics: &'a [String],
    ) -> BoxFuture<'a, Result<Box<dyn Subscription>, TransportError>> {
        Box::pin(async move { Ok(self.wrap(self.inner.subscribe(group, topics).await?)) })
    }

    fn subscribe_tracked<'a>(
        &'a self,
        group: &'a str,
        topics: &'a [String],
    ) -> BoxFuture<'a, Result<Tracked, TransportError>> {
        Box::pin(async move {
            // offsets that are spread apart cannot be compared with the log's
            if self.apart > 1 {
                return Ok((self.subscribe(group, topics).await?, None));
            }
            let (inner, control) = self.inner.subscribe_tracked(group, topics).await?;
            Ok((self.wrap(inner), control))
        })
    }

    fn owners<'a>(
        &'a self,
        group: &'a str,
        topics: &'a [String],
    ) -> BoxFuture<'a, Result<Option<Vec<PartitionOwner>>, TransportError>> {
        self.inner.owners(group, topics)
    }
}

struct FaultySubscription {
    inner: Box<dyn Subscription>,
    gate: Gate,
    apart: i64,
    late: Option<Late>,
}

/// What is kept back of a topic.
struct Late {
    topic: String,
    gate: Gate,
    open: watch::Receiver<bool>,
    held: Vec<Delivery>,
}

impl Late {
    /// What comes of other topics; and of this one, once the gate is open.
    async fn next(&mut self, from: &mut dyn Subscription, max: usize) -> Result<Vec<Delivery>, TransportError> {
        loop {
            let is_open = *self.open.borrow_and_update();
            if is_open && !self.held.is_empty() {
                return Ok(std::mem::take(&mut self.held));
            }
            let received = tokio::select! {
                received = from.next(max) => received?,
                _ = self.open.changed() => continue,
            };
            let is_late = |delivery: &Delivery| !is_open && delivery.place.topic == self.topic;
            let (late, others): (Vec<_>, Vec<_>) = received.into_iter().partition(is_late);
            self.gate.waiting.send_modify(|waiting| *waiting += late.len());
            self.held.extend(late);
            if !others.is_empty() {
                return Ok(others);
            }
        }
    }
}

impl Subscription for FaultySubscription {
    fn next(&mut self, max: usize) -> BoxFuture<'_, Result<Vec<Delivery>, TransportError>> {
        Box::pin(async move {
            let mut deliveries = match &mut self.late {
                Some(late) => late.next(&mut *self.inner, max).await?,
                None => self.inner.next(max).await?,
            };
            deliveries.iter_mut().for_each(|delivery| delivery.place.offset *= self.apart);
            Ok(deliveries)
        })
    }

    fn hold(&mut self, partitions: &[(String, i32)]) {
        self.inner.hold(partitions);
    }

    fn acknowledge<'a>(&'a mut self, handled: &'a [RecordOffset]) -> BoxFuture<'a, Result<(), TransportError>> {
        Box::pin(async move {
            self.gate.pass().await;
            let mut handled = handled.to_vec();
            handled.iter_mut().for_each(|place| place.offset /= self.apart);
            self.inner.acknowledge(&handled).await
        })
    }

    fn close(self: Box<Self>) -> BoxFuture<'static, ()> {
        self.inner.close()
    }
}

struct FaultyPublisher {
    inner: Box<dyn Publisher>,
    decide: Arc<Decide>,
    broken: bool,
}

impl FaultyPublisher {
    fn fate(&mut self, envelope: &Envelope) -> Fate {
        if self.broken {
            return Fate::Vanish;
        }
        let fate = (self.decide)(envelope);
        self.broken = fate == Fate::Vanish;
        fate
    }
}

impl Publisher for FaultyPublisher {
    fn send(&mut self, batch: Vec<Envelope>) -> BoxFuture<'_, Result<Reports, TransportError>> {
        Box::pin(async move {
            let fates: Vec<Fate> = batch.iter().map(|e| self.fate(e)).collect();
            let stored = |fate: &Fate| matches!(fate, Fate::Pass | Fate::LoseAnswer);
            let passed: Vec<_> =
                batch.into_iter().zip(&fates).filter(|(_, fate)| stored(fate)).map(|(e, _)| e).collect();
            let reports: Reports = match passed.is_empty() {
                true => Box::pin(std::future::ready(Vec::new())),
                false => self.inner.send(passed).await?,
            };
            let reports: Reports = Box::pin(async move {
                if fates.contains(&Fate::Silence) {
                    std::future::pending::<()>().await;
                }
                let mut real = reports.await.into_iter();
                let report = |fate| match fate {
                    Fate::Pass => real.next().unwrap_or_else(|| Report::Unknown("no report came".into())),
                    Fate::LoseAnswer => {
                        real.next();
                        Report::Unknown("the answer was lost".into())
                    }
                    Fate::Vanish | Fate::Silence => Report::Unknown("it never arrived".into()),
                    Fate::Duplicate => Report::Stored,
                    Fate::Refuse(why) => Report::Refused(why),
                };
                fates.into_iter().map(report).collect()
            });
            Ok(reports)
        })
    }
}
