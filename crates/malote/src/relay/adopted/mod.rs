//! The relay for an outbox table that malote did not make.
//!
//! ```text
//!   claim (FOR UPDATE SKIP LOCKED) ──▶ send ──▶ reports ──▶ mark what was stored, let the rest go
//!     ▲                                            │
//!     └── not those that wait ◀── refused rows ◀───┘──▶ dead letters
//! ```
//!
//! Any number of claim relays can run at once, each on rows that no other has locked. Ordering is weaker than with
//! malote's own outbox: two relays may hold rows of the same key and reorder them, and a table ordered by timestamp may
//! not reflect commit order. If order matters, run one relay, or one at a time.
//!
//! An unreadable or rejected row blocks no other. It becomes a dead letter if the source stores them, and is otherwise
//! skipped until the relay restarts. A failing topic blocks no other either (`producers`), and a published row that cannot be
//! marked is not sent again (`unsettled`). Rows that the log loses are reported (`losses`).

mod leader_record;
mod losses;
mod producers;
mod refused;
mod unsettled;
mod watch;

use super::{
    counters::Counters,
    sender::{refusal, unreadable},
};
use crate::{health::supervise::Heartbeat, identity::Subject, time::clock::SystemClock};
use leader_record::LeaderRecord;
use losses::Losses;
use malote_core::{
    ClaimExclusions, ClaimSource, DeadLetter, Envelope, Failure, ReadRow, RecordFormat, Report, StoreError, Transport,
    internal::{UnmarkedRows, formats::Formats},
    retry::Backoff,
};
use producers::Producers;
use refused::{AfterRefusal, RefusedRows};
use std::{collections::HashSet, future::Future, sync::Arc, time::Duration};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use unsettled::Unsettled;

const SHORTEST_POLL: Duration = Duration::from_millis(10);
/// The target size of a batch. The row count follows from the average row size so far.
const BATCH_BYTES: usize = 16 << 20;

/// Publishes the rows of an outbox table that malote did not make, and marks them.
pub struct AdoptedRelay<C: ClaimSource> {
    source: C,
    transport: Arc<dyn Transport>,
    batch: u32,
    idle_poll: Duration,
    backoff: Backoff,
    refused: Option<(Backoff, u32)>,
    deadline: Duration,
    formats: Formats,
}

/// The result of one poll of the table.
enum PollOutcome {
    /// Rows were published or refused.
    Moved,
    /// There was nothing to do.
    Idle,
    /// Another relay holds the table.
    Standby,
}

impl<C: ClaimSource> AdoptedRelay<C> {
    /// Creates a relay from `source` to `transport`, with batches of up to 100 rows.
    pub fn new(source: C, transport: Arc<dyn Transport>) -> Self {
        Self {
            source,
            transport,
            batch: 100,
            idle_poll: Duration::from_millis(500),
            backoff: Backoff::default(),
            refused: None,
            deadline: Duration::from_secs(60),
            formats: Formats::new(),
        }
    }

    /// Sets the maximum number of rows in one claim.
    pub fn batch(mut self, max: u32) -> Self {
        self.batch = max.max(1);
        self
    }

    /// Sets the maximum interval between polls of an idle table.
    pub fn idle_poll(mut self, longest: Duration) -> Self {
        self.idle_poll = longest;
        self
    }

    /// Sets the backoff and number of attempts for rows that the transport rejects. After the last attempt, the row
    /// becomes a dead letter.
    ///
    /// Defaults to one attempt, since rejections are permanent. If the source stores no dead letters, the default is 10
    /// attempts with waits of 1 s to 5 min; the relay then logs an error and skips the row until it restarts.
    pub fn refused(mut self, wait: Backoff, attempts: u32) -> Self {
        self.refused = Some((wait, attempts.max(1)));
        self
    }

    /// Sets how long the relay waits for a delivery report before it resends through a new producer. Should exceed the
    /// transport's own timeout. Defaults to 60 s.
    pub fn answered_within(mut self, deadline: Duration) -> Self {
        self.deadline = deadline;
        self
    }

    /// Adds the headers that this format names to the records of a topic, unless a row has them already.
    pub fn topic_format(mut self, topic: impl Into<String>, format: RecordFormat) -> Self {
        self.formats.insert(topic.into(), format);
        self
    }

    /// Runs until `stop` resolves; a batch that is in flight is finished first.
    pub async fn run_until(self, stop: impl Future) {
        let token = CancellationToken::new();
        let run = self.run(self.source.name(), &token, None);
        tokio::pin!(run);
        tokio::select! {
            () = &mut run => {}
            _ = stop => { token.cancel(); run.await; }
        }
    }

    /// `None` if the table's database has no identity.
    pub(crate) fn identity(&self, name: Arc<str>) -> Option<Subject> {
        let (store, transport) = (self.source.identities()?, self.transport.clone());
        Some(Subject { name, types: Vec::new(), original_name: Arc::default(), store, transport })
    }

    /// How long a batch may take.
    pub(crate) fn longest(&self) -> Duration {
        self.deadline.saturating_mul(2)
    }

    /// Runs until stopped. `service` labels its metrics, and `heartbeat` gets its state.
    pub(crate) async fn run(&self, service: &str, stop: &CancellationToken, heartbeat: Option<&Heartbeat>) {
        let mut state = RelayState::new(self, service);
        let (mut attempt, mut poll) = (0, SHORTEST_POLL);
        while !stop.is_cancelled() {
            state.losses.check_if_due().await;
            let polled = state.poll().await;
            if matches!(polled, Ok(PollOutcome::Moved | PollOutcome::Idle)) {
                state.leader.on_turn(&self.source).await;
            }
            if let Some(heartbeat) = heartbeat {
                match (&polled, state.unsettled.failure().or(state.producers.failure()).or(state.losses.failure())) {
                    (Err(error), _) => heartbeat.failing(malote_core::chain(error)),
                    (Ok(PollOutcome::Standby), _) => heartbeat.standby(),
                    (Ok(_), Some(why)) => heartbeat.failing(why),
                    (Ok(_), None) => heartbeat.working(),
                }
            }
            let wait = match polled {
                Ok(PollOutcome::Moved) => {
                    (attempt, poll) = (0, SHORTEST_POLL);
                    continue;
                }
                Ok(PollOutcome::Idle | PollOutcome::Standby) => {
                    attempt = 0;
                    poll = (poll * 2).min(self.idle_poll);
                    state.producers.next_opening().map_or(poll, |opens| opens.max(SHORTEST_POLL).min(poll))
                }
                Err(error) => {
                    attempt += 1;
                    let wait = self.backoff.wait(attempt, fastrand::f64());
                    tracing::warn!("the relay failed, retrying in {wait:.1?}: {}", Failure::from(error));
                    wait
                }
            };
            let idle = async {
                tokio::select! { () = self.source.woken() => {}, () = tokio::time::sleep(wait) => {} }
            };
            stop.run_until_cancelled(idle).await;
        }
        state.leader.on_stop(&self.source).await;
    }
}

/// The state that a relay keeps between batches.
struct RelayState<'r, C: ClaimSource> {
    relay: &'r AdoptedRelay<C>,
    counters: Counters,
    producers: Producers,
    refused: RefusedRows,
    unsettled: Unsettled,
    losses: Losses<'r>,
    leader: LeaderRecord,
    /// Average size of a row, in bytes.
    row_bytes: usize,
}

impl<'r, C: ClaimSource> RelayState<'r, C> {
    fn new(relay: &'r AdoptedRelay<C>, service: &str) -> Self {
        let (wait, attempts) = relay.refused.unwrap_or_else(|| {
            let attempts = if relay.source.keeps_dead() { 1 } else { 10 };
            (Backoff { first: Duration::from_secs(1), most: Duration::from_secs(300) }, attempts)
        });
        let counters = Counters::new(service.into(), Arc::new(SystemClock));
        Self {
            relay,
            producers: Producers::new(relay, counters.clone()),
            counters,
            refused: RefusedRows::new(wait, attempts, relay.source.keeps_dead()),
            unsettled: Unsettled::default(),
            losses: Losses::new(service, relay.source.name(), relay.transport.receipts(), relay.source.receipt_store()),
            leader: LeaderRecord::new(),
            row_bytes: 1024,
        }
    }

    /// Claims, publishes and marks one batch.
    async fn poll(&mut self) -> Result<PollOutcome, StoreError> {
        let now = Instant::now();
        for (row, report) in self.producers.late_reports() {
            self.unsettled.add(&row, report);
        }
        let Some(unmarked) = self.unsettled.waiting(now) else { return Ok(PollOutcome::Idle) };
        // a retry covers all unmarked rows, or the oldest would starve the rest
        let retried = self.unsettled.unmarked().count() - unmarked.len();
        let except = ClaimExclusions {
            ids: [self.refused.waiting(now), unmarked].concat(),
            topics: self.producers.next_exclusions(now),
        };
        let max = u32::try_from(BATCH_BYTES / self.row_bytes.max(1)).unwrap_or(u32::MAX).clamp(1, self.relay.batch);
        let max = max.max(u32::try_from(retried).unwrap_or(u32::MAX));
        let source = &self.relay.source;
        let claimed = source.claim_each(max, &except).await?;
        self.counters.leads(claimed.is_some());
        let Some((claimed, rows)) = claimed else { return Ok(PollOutcome::Standby) };
        if rows.len() < max as usize {
            // the claim has returned all that it did not exclude, so the rest is gone from the table
            self.unsettled.forget_absent(&rows, &except);
            self.producers.forget_absent(&rows, &except.topics);
        }
        let reports = self.publish(&rows, &except.topics).await;
        self.settle(claimed, &rows, &reports).await?;
        Ok(if reports.iter().any(Option::is_some) { PollOutcome::Moved } else { PollOutcome::Idle })
    }

    /// Returns a report for each row, or `None` if its topic is excluded: not every source can filter by topic.
    async fn publish(&mut self, rows: &[ReadRow], excluded: &[String]) -> Vec<Option<Report>> {
        let excluded: HashSet<&String> = excluded.iter().collect();
        let (mut reports, mut places, mut batch) = (vec![None; rows.len()], Vec::new(), Vec::new());
        for (at, (id, row)) in rows.iter().enumerate() {
            match row {
                Err(why) => reports[at] = Some(Report::Refused(why.clone())),
                Ok(envelope) => {
                    reports[at] = self.unsettled.take(id, envelope);
                    if reports[at].is_none() && !excluded.contains(&envelope.topic) {
                        places.push(at);
                        batch.push((id.clone(), envelope.clone()));
                    }
                }
            }
        }
        if let Some(average) = batch.iter().map(|(_, row)| Envelope::size(row)).sum::<usize>().checked_div(batch.len())
        {
            self.row_bytes = usize::midpoint(self.row_bytes, average);
        }
        for (at, report) in places.into_iter().zip(self.producers.send(batch).await) {
            reports[at] = Some(report);
        }
        reports
    }

    /// Marks the stored rows and gives up the refused ones. If that fails, remembers the stored rows.
    async fn settle(
        &mut self,
        claimed: C::Claimed,
        rows: &[ReadRow],
        reports: &[Option<Report>],
    ) -> Result<(), StoreError> {
        let source = &self.relay.source;
        let stored: Vec<usize> = (0..rows.len()).filter(|at| reports[*at] == Some(Report::Stored)).collect();
        let dead = self.given_up(rows, reports);
        self.losses.published(stored.iter().filter_map(|at| Some(&*rows[*at].1.as_ref().ok()?.topic)).collect());
        let settled = source.settle(claimed, &stored, &dead).await;
        let stored = stored.iter().map(|at| &rows[*at]);
        stored.clone().for_each(|(id, _)| self.refused.forget(id));
        if let Err(error) = settled {
            let published = stored.filter_map(|(id, row)| Some((id.clone(), row.clone().ok()?)));
            let Some(unmarked) = error.source.downcast_ref::<UnmarkedRows>() else {
                published.for_each(|row| self.unsettled.add(&row, Report::Stored));
                return Err(error);
            };
            let unmarked_rows = published.filter(|(id, _)| unmarked.ids.contains(id));
            self.unsettled.postpone(unmarked_rows, &unmarked.reason, self.relay.backoff);
        }
        // a stored dead letter is not claimed again
        dead.iter().filter(|_| source.keeps_dead()).for_each(|(at, _)| self.refused.forget(&rows[*at].0));
        Ok(())
    }

    /// Counts the refusals, and returns dead letters for the rows that have used their attempts.
    fn given_up(&mut self, rows: &[ReadRow], reports: &[Option<Report>]) -> Vec<(usize, DeadLetter)> {
        let (name, keeps) = (self.relay.source.name(), self.relay.source.keeps_dead());
        let mut dead = Vec::new();
        for (at, ((id, row), report)) in rows.iter().zip(reports).enumerate() {
            let Some(Report::Refused(why)) = report else { continue };
            let attempts = match self.refused.record(id, Instant::now(), fastrand::f64()) {
                AfterRefusal::After(wait) => {
                    tracing::warn!(table = name, row = id, "a row was rejected, retrying in {wait:.1?}: {why}");
                    continue;
                }
                AfterRefusal::GivenUp(attempts) => attempts,
            };
            let consequence = match keeps {
                true => "is now a dead letter",
                false => "is skipped until the relay restarts (`malote migrate` creates the table for dead letters)",
            };
            tracing::error!(table = name, row = id, "a row cannot be published and {consequence}: {why}");
            let letter = match row {
                Ok(envelope) => refusal(name, envelope, why),
                Err(_) => unreadable(name, 0, why),
            };
            dead.push((at, DeadLetter { what: format!("row {id}"), offset: None, attempts, ..letter }));
        }
        dead
    }
}
