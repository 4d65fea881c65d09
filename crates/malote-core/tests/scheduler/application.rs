//! An application with a fixed number of workers and one queue. It also works on requests that have timed out.

use crate::workload::{Defect, Event, SECOND, Workload};
use malote_core::internal::delivery::{Load, Symptom};
use std::{cmp::Reverse, collections::BinaryHeap};

/// A longer wait for a worker is reported.
const PROMPT: u64 = 200;

pub struct Application<'w> {
    workload: &'w Workload,
    /// When each worker is free.
    workers: BinaryHeap<Reverse<u64>>,
}

#[derive(Clone, Copy, Debug)]
pub struct Response {
    pub sent: u64,
    pub at: u64,
    /// `None` for a success.
    pub symptom: Option<Symptom>,
    pub retry_after: Option<u64>,
    pub load: Option<Load>,
}

impl<'w> Application<'w> {
    pub fn new(workload: &'w Workload) -> Self {
        Self { workload, workers: vec![Reverse(0); workload.workers].into() }
    }

    pub fn has_free_worker(&self, now: u64) -> bool {
        self.workers.peek().unwrap().0 < now + PROMPT
    }

    pub fn call(&mut self, event: &Event, is_retry: bool, sent: u64) -> Response {
        let Workload { timeout, shares_workers, sheds, .. } = *self.workload;
        let mut worker = self.workers.peek_mut().unwrap();
        let start = worker.0.max(sent);
        if start > sent && sheds.is_some() {
            return Response { sent, at: sent + 5, symptom: Some(Symptom::Throttled), retry_after: sheds, load: None };
        }
        let (end, fails, retry_after) = match self.workload.defect(event, start) {
            None => (start + event.work, false, None),
            Some(Defect::Slow(time)) => (start + time, false, None),
            Some(Defect::Fails) => (start + event.work.min(300), true, None),
            Some(Defect::FailsOnce(_)) if is_retry => (start + event.work, false, None),
            Some(Defect::FailsOnce(time)) => (start + time, true, None),
            Some(Defect::Throttled(delay)) => (start + event.work, true, Some(delay)),
            Some(Defect::Hangs) => (start + timeout, true, None),
        };
        worker.0 = end;
        if end >= sent + timeout {
            return Response {
                sent,
                at: sent + timeout,
                symptom: Some(Symptom::Slow),
                retry_after: None,
                load: Some(Load::TimedOut),
            };
        }
        let load = match () {
            () if shares_workers && start > sent + PROMPT => Some(Load::Queued),
            () if fails => shares_workers.then_some(Load::Light),
            () if end < sent + timeout / 2 => Some(Load::Light),
            () => Some(Load::Heavy),
        };
        let error = if end > sent + SECOND { Symptom::Slow } else { Symptom::Error };
        Response {
            sent,
            at: end,
            symptom: fails.then_some(retry_after.map_or(error, |_| Symptom::Throttled)),
            retry_after,
            load,
        }
    }
}
