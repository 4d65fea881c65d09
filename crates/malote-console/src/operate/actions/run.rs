//! The batch loop, with its rate, limit and progress.

use super::{
    Action, Continuation, Id, Refusal, Report, Request, RunState, Sample,
    continuation::Position,
    existing,
    select::{Page, Source},
};
use crate::operate::acts::Watched;
use malote::{
    Class, StoreError, chain,
    inspect::{AuditInfo, Inspect},
};
use malote_core::{
    BoxFuture,
    internal::operator::{BATCH, KeyOrder, Replayed},
};
use std::time::Duration;
use tokio::time::{Instant, sleep_until};
use tokio_util::sync::CancellationToken;

/// A rate is spread over this many batches per second.
const BATCHES_PER_SECOND: u32 = 10;
/// A larger transaction could leave more gaps among concurrent writes than the relay tracks.
const REPLAY_BATCH: u32 = 200;

/// How a caller runs a request.
#[derive(Clone, Debug)]
pub struct Options {
    /// Checks the rows without changing them, and ignores the rate.
    pub dry: bool,
    /// The number of refusals to list. All are counted.
    pub max_refusals: usize,
    /// The number of rows whose outcome can be awaited afterwards.
    pub max_watched: usize,
    /// Stops the run after its current batch.
    pub stop: CancellationToken,
}

impl Default for Options {
    fn default() -> Self {
        Self { dry: false, max_refusals: 1_000, max_watched: 0, stop: CancellationToken::new() }
    }
}

/// A run that has ended.
#[derive(Debug)]
pub struct Finished {
    /// What it did, and what remains.
    pub report: Report,
    /// Its first rows.
    pub sample: Sample,
    /// The rows whose outcome can be awaited.
    pub watched: Watched,
    /// Why it failed.
    pub error: Option<StoreError>,
}

/// Runs a request, and calls `progress` before each batch. The report is also valid after a failure.
pub fn run<'a>(
    store: &'a dyn Inspect,
    request: &'a Request,
    audit: &'a AuditInfo,
    options: &'a Options,
    progress: &'a (dyn Fn(&Report) + Sync),
) -> BoxFuture<'a, Finished> {
    Box::pin(async move {
        let request = &request.with_default_statuses();
        let (source, report) = (Source { store, request }, Report::new(request, options.dry));
        let sample = Sample::new(options.dry && request.select.key.is_some());
        let (watched, replayed, order) = Default::default();
        let mut run = Run { source, audit, options, report, sample, watched, replayed, order };
        let result = run.execute(progress).await;
        let Run { mut report, sample, watched, .. } = run;
        report.state = *result.as_ref().unwrap_or(&RunState::Failed);
        let error = result.err();
        report.error = error.as_ref().map(|error| chain(error));
        Finished { report, sample, watched, error }
    })
}

pub(super) struct Run<'a> {
    pub source: Source<'a>,
    pub audit: &'a AuditInfo,
    pub options: &'a Options,
    pub report: Report,
    pub sample: Sample,
    pub watched: Watched,
    pub replayed: Replayed,
    pub order: KeyOrder,
}

impl Run<'_> {
    async fn execute(&mut self, progress: &(dyn Fn(&Report) + Sync)) -> Result<RunState, StoreError> {
        let Source { store, request } = self.source;
        let name = request.action.name();
        request.check().map_err(|why| StoreError { doing: name.into(), class: Class::Final, source: why.into() })?;
        self.audit.check(name)?;
        self.report.excluded = Box::pin(self.source.count_excluded()).await?;
        let state = match request.action {
            Action::Erase if self.options.stop.is_cancelled() => return Ok(RunState::Stopped),
            Action::Erase => Box::pin(self.erase()).await.map(|()| RunState::Finished)?,
            _ => self.batches(progress).await?,
        };
        // for a replay, a new count would include earlier copies of the events that were just sent
        let needs_count = self.report.remaining == 0 || !(self.options.dry || request.action == Action::Replay);
        let remaining = match self.report.continuation.as_ref().filter(|_| state != RunState::Finished) {
            Some(from) if needs_count => self.source.count(from).await?,
            Some(_) => self.report.remaining,
            None => 0,
        };
        self.report.close(remaining);
        if self.options.dry && request.action.is_saga() {
            self.sample.find_saga_keys(store).await?;
        } else if self.options.dry {
            self.sample.find_business_keys(store).await?;
        }
        if remaining == 0 {
            return Ok(RunState::Finished);
        }
        if !self.options.dry && self.report.done > 0 {
            let target = request.select.filter().target(&format!("{}s", request.action.noun()));
            let outcome = format!("stopped after {}; {remaining} remaining", self.report.done);
            store.note(self.audit, name, &target, &outcome).await?;
        }
        Ok(state)
    }

    async fn batches(&mut self, progress: &(dyn Fn(&Report) + Sync)) -> Result<RunState, StoreError> {
        let (source, options) = (self.source, self.options);
        let mut from = source.start().await?;
        self.order = KeyOrder::new(from.upto);
        if from.after == Position::Start {
            self.refuse_missing().await?;
        }
        self.report.total = source.count(&from).await? + self.report.refused_total;
        let rate = source.request.rate.filter(|_| !options.dry).map(|rate| rate.get());
        let limit = source.request.limit.map_or(u64::MAX, |limit| limit.get());
        let mut due = None;
        loop {
            let done = self.report.done;
            self.report.remaining = self.report.total.saturating_sub(done + self.report.refused_total);
            self.report.continuation = Some(from.clone());
            progress(&self.report);
            if done >= limit {
                return Ok(RunState::Limited);
            }
            if let Some(due) = due {
                options.stop.run_until_cancelled(sleep_until(due)).await;
            }
            if options.stop.is_cancelled() {
                return Ok(RunState::Stopped);
            }
            let started = Instant::now();
            let Page { rows, next } = source.page(&from, batch_size(source.request.action, rate, limit - done)).await?;
            let rest = next.map(|after| Continuation { after, upto: from.upto });
            self.apply(rows, rest.as_ref()).await?;
            let Some(rest) = rest else { return Ok(RunState::Finished) };
            from = rest;
            // measured from this batch, so that no burst follows a slow one
            due = rate.map(|rate| started + Duration::from_secs(self.report.done - done) / rate);
        }
    }

    async fn refuse_missing(&mut self) -> Result<(), StoreError> {
        let Source { store, request } = self.source;
        let mut seen = existing(store, request.action, &request.select.ids).await?;
        for id in request.select.ids.iter().filter(|id| seen.insert(**id)) {
            self.refuse(*id, request.action.not_found().into(), false);
        }
        Ok(())
    }

    pub fn refuse(&mut self, id: Id, why: String, stale: bool) {
        self.add_refusal(Refusal { service: self.source.request.service.clone(), id, why, stale, too_late: false });
    }

    pub fn add_refusal(&mut self, refusal: Refusal) {
        self.report.refused_total += 1;
        if self.report.refused.len() < self.options.max_refusals {
            self.report.refused.push(refusal);
        }
    }
}

fn batch_size(action: Action, rate: Option<u32>, allowed: u64) -> u32 {
    let max = if matches!(action, Action::Replay | Action::SagaSignal) { REPLAY_BATCH } else { BATCH };
    let size = rate.map_or(max, |rate| (rate / BATCHES_PER_SECOND).clamp(1, max));
    size.min(allowed.try_into().unwrap_or(u32::MAX))
}
