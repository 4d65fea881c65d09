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
//! skipped until the relay restarts.

mod leader_record;
mod producers;
mod refused;
mod watch;

use super::{
    counters::Counters,
    sender::{refusal, unreadable},
};
use crate::{SystemClock, supervise::Heartbeat};
use leader_record::LeaderRecord;
use malote_core::{
    ClaimExclusions, ClaimSource, DeadLetter, Envelope, Failure, ReadRow, Report, StoreError, Transport, retry::Backoff,
};
use producers::Producers;
use refused::{AfterRefusal, RefusedRows};
use std::{future::Future, sync::Arc, time::Duration};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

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

    /// How long a batch may take.
    pub(crate) fn longest(&self) -> Duration {
        self.deadline.saturating_mul(2)
    }

    /// Runs until stopped. `service` labels its metrics, and `heartbeat` gets its state.
    pub(crate) async fn run(&self, service: &str, stop: &CancellationToken, heartbeat: Option<&Heartbeat>) {
        let mut state = RelayState::new(self, service);
        let (mut attempt, mut poll) = (0, SHORTEST_POLL);
        while !stop.is_cancelled() {
            let polled = state.poll().await;
            if matches!(polled, Ok(PollOutcome::Moved | PollOutcome::Idle)) {
                state.leader.on_turn(&self.source).await;
            }
            if let Some(heartbeat) = heartbeat {
                match (&polled, state.producers.failure()) {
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
                    tracing::warn!("the claim relay tries again in {wait:.1?}: {}", Failure::from(error));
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
            leader: LeaderRecord::new(),
            row_bytes: 1024,
        }
    }

    /// Claims, publishes and marks one batch.
    async fn poll(&mut self) -> Result<PollOutcome, StoreError> {
        let now = Instant::now();
        let except = ClaimExclusions { ids: self.refused.waiting(now), topics: self.producers.paused_topics(now) };
        let max = u32::try_from(BATCH_BYTES / self.row_bytes.max(1)).unwrap_or(u32::MAX).clamp(1, self.relay.batch);
        let source = &self.relay.source;
        let claimed = source.claim_each(max, &except).await?;
        self.counters.leads(claimed.is_some());
        let Some((claimed, rows)) = claimed else { return Ok(PollOutcome::Standby) };
        if rows.is_empty() {
            source.settle(claimed, &[], &[]).await?;
            self.producers.on_idle(now);
            return Ok(PollOutcome::Idle);
        }
        let reports = self.publish(&rows).await;
        let stored: Vec<usize> = (0..rows.len()).filter(|at| reports[*at] == Report::Stored).collect();
        let dead = self.given_up(&rows, &reports);
        source.settle(claimed, &stored, &dead).await?;
        // a stored dead letter is not claimed again
        dead.iter().filter(|_| source.keeps_dead()).for_each(|(at, _)| self.refused.forget(&rows[*at].0));
        stored.iter().for_each(|at| self.refused.forget(&rows[*at].0));
        let in_doubt = reports.iter().all(|report| matches!(report, Report::Unknown(_)));
        Ok(if in_doubt { PollOutcome::Idle } else { PollOutcome::Moved })
    }

    /// Returns a report for each row; an unreadable one is refused.
    async fn publish(&mut self, rows: &[ReadRow]) -> Vec<Report> {
        let batch: Vec<Envelope> = rows.iter().filter_map(|(_, row)| row.as_ref().ok()).cloned().collect();
        if let Some(average) = batch.iter().map(Envelope::size).sum::<usize>().checked_div(batch.len()) {
            self.row_bytes = usize::midpoint(self.row_bytes, average);
        }
        let mut sent = self.producers.send(batch).await.into_iter();
        let report = |row: &ReadRow| match &row.1 {
            Ok(_) => sent.next().unwrap_or(Report::Unknown("it was not sent".into())),
            Err(why) => Report::Refused(why.clone()),
        };
        rows.iter().map(report).collect()
    }

    /// Counts the refusals, and returns dead letters for the rows that have used their attempts.
    fn given_up(&mut self, rows: &[ReadRow], reports: &[Report]) -> Vec<(usize, DeadLetter)> {
        let (name, keeps) = (self.relay.source.name(), self.relay.source.keeps_dead());
        let mut dead = Vec::new();
        for (at, ((id, row), report)) in rows.iter().zip(reports).enumerate() {
            let Report::Refused(why) = report else { continue };
            let attempts = match self.refused.record(id, Instant::now(), fastrand::f64()) {
                AfterRefusal::After(wait) => {
                    tracing::warn!(table = name, row = id, "refused, and claimed again in {wait:.1?}: {why}");
                    continue;
                }
                AfterRefusal::GivenUp(attempts) => attempts,
            };
            let consequence = match keeps {
                true => "is now a dead letter",
                false => {
                    "is left alone until the relay is started again (`malote migrate` makes a place for dead letters)"
                }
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
