//! Each sender's task, publisher and backoff state.
//!
//! A sender's first failure ends its task and with it the publisher. What had no report is sent again by
//! a new one, after a pause that grows while nothing is stored.

use super::counters::Counters;
use super::sender::{SenderEvent, SenderMessage, send_all};
use crate::supervise::Heartbeat;
use malote_core::{Row, Transport, retry::Backoff};
use std::{
    collections::{BTreeMap, BTreeSet},
    panic::resume_unwind,
    sync::Arc,
    time::Duration,
};
use tokio::{sync::mpsc, task::JoinSet, time::Instant};

/// What all senders of a relay share.
pub(super) struct SendContext {
    pub service: Arc<str>,
    pub transport: Arc<dyn Transport>,
    pub deadline: Duration,
    pub counts: Counters,
    /// Topics that are made when something is to be sent to them and they are not there; all, where nobody has declared any.
    pub declared: Option<BTreeSet<String>>,
}

/// How long the others wait for a sender that moves nothing.
const PATIENCE: Duration = Duration::from_millis(200);

pub(super) struct TopicSenders<'b> {
    context: Arc<SendContext>,
    heartbeat: &'b Heartbeat,
    backoff: Backoff,
    tasks: JoinSet<()>,
    events: mpsc::UnboundedSender<SenderMessage>,
    senders: BTreeMap<usize, TopicSender>,
}

struct TopicSender {
    /// Where its task takes rows from, while it has one.
    rows: Option<mpsc::UnboundedSender<Vec<Row>>>,
    /// Rows without a report.
    in_flight: usize,
    /// The last time that anything of it was reported, or that it had nothing to do.
    moved: Instant,
    /// Failures since anything was stored.
    failures: u32,
    /// When it may be tried again.
    opens: Option<Instant>,
    /// What is wrong, until something is stored.
    trouble: Option<String>,
}

impl<'b> TopicSenders<'b> {
    pub(super) fn new(
        context: SendContext,
        heartbeat: &'b Heartbeat,
        backoff: Backoff,
    ) -> (Self, mpsc::UnboundedReceiver<SenderMessage>) {
        let (events, receiver) = mpsc::unbounded_channel();
        (
            Self {
                context: Arc::new(context),
                heartbeat,
                backoff,
                tasks: JoinSet::new(),
                events,
                senders: BTreeMap::new(),
            },
            receiver,
        )
    }

    /// Hands rows to a sender; starts its task if it has none.
    pub(super) fn send(&mut self, number: usize, rows: Vec<Row>) {
        let sender = self.senders.entry(number).or_insert_with(TopicSender::new);
        if sender.in_flight == 0 {
            sender.moved = Instant::now();
        }
        sender.in_flight += rows.len();
        let to = sender.rows.get_or_insert_with(|| {
            let (to, from) = mpsc::unbounded_channel();
            self.tasks.spawn(send_all(number, self.context.clone(), from, self.events.clone()));
            to
        });
        // one that has just ended has said so: what it did not take is sent again
        let _ = to.send(rows);
    }

    /// Takes note of rows of a sender that are stored, or refused for good.
    pub(super) fn moved(&mut self, number: usize, rows: usize) {
        let Some(sender) = self.senders.get_mut(&number).filter(|_| rows > 0) else { return };
        sender.in_flight = sender.in_flight.saturating_sub(rows);
        (sender.moved, sender.failures, sender.trouble) = (Instant::now(), 0, None);
        self.report_health();
    }

    /// Reports the relay as healthy unless a sender is failing.
    pub(super) fn report_health(&self) {
        if self.senders.values().all(|sender| sender.trouble.is_none()) {
            self.heartbeat.working();
        }
    }

    /// The task of a sender has ended, after a failure if a reason is given. Then it opens again later.
    pub(super) fn ended(&mut self, number: usize, why: Option<String>) {
        let Some(sender) = self.senders.get_mut(&number) else { return };
        (sender.rows, sender.in_flight) = (None, 0);
        if let Some(why) = why {
            sender.failures += 1;
            let wait = self.backoff.wait(sender.failures, fastrand::f64());
            tracing::warn!(service = %self.context.service, "sending failed; what is not confirmed is sent again in {wait:.1?}: {why}");
            sender.opens = Some(Instant::now() + wait);
            sender.trouble = Some(why.clone());
            self.heartbeat.failing(why);
        }
    }

    /// A sender whose pause is over, once.
    pub(super) fn opens(&mut self, now: Instant) -> Option<usize> {
        let over = |sender: &TopicSender| sender.opens.is_some_and(|at| at <= now);
        let (number, sender) = self.senders.iter_mut().find(|(_, sender)| over(sender))?;
        sender.opens = None;
        Some(*number)
    }

    /// When the next pause is over.
    pub(super) fn next_opening(&self) -> Option<Instant> {
        self.senders.values().filter_map(|sender| sender.opens).min()
    }

    /// Until when the others wait for this sender.
    pub(super) fn waits_until(&self, number: usize) -> Instant {
        self.senders.get(&number).map_or_else(Instant::now, |sender| sender.moved + PATIENCE)
    }

    /// Takes nothing new; each task ends when what it has is reported.
    pub(super) fn close(&mut self) {
        self.senders.values_mut().for_each(|sender| sender.rows = None);
    }

    /// Whether no task is left. A panic of one is the relay's.
    pub(super) fn have_ended(&mut self) -> bool {
        while let Some(ended) = self.tasks.try_join_next() {
            if let Err(ended) = ended
                && let Ok(panic) = ended.try_into_panic()
            {
                resume_unwind(panic)
            }
        }
        self.tasks.is_empty()
    }

    /// Ends all tasks, and waits until none hands over anything any more.
    pub(super) async fn abort(mut self) {
        self.tasks.shutdown().await;
    }
}

impl TopicSender {
    fn new() -> Self {
        Self { rows: None, in_flight: 0, moved: Instant::now(), failures: 0, opens: None, trouble: None }
    }
}

/// Says of which sender it is, also when its task panics.
pub(super) struct Reporter {
    sender: usize,
    events: mpsc::UnboundedSender<SenderMessage>,
    ended: bool,
}

impl Reporter {
    pub(super) fn new(sender: usize, events: mpsc::UnboundedSender<SenderMessage>) -> Self {
        Self { sender, events, ended: false }
    }

    pub(super) fn report(&mut self, what: SenderEvent) {
        self.ended |= matches!(what, SenderEvent::Ended(_));
        // nobody listens any more when the lease is lost; then nothing is to be told
        let _ = self.events.send(SenderMessage { sender: self.sender, what });
    }
}

impl Drop for Reporter {
    fn drop(&mut self) {
        if !self.ended {
            self.report(SenderEvent::Ended(None));
        }
    }
}
