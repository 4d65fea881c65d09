//! Runs that outlive the HTTP request that started them. They are kept in memory; the audit log is their durable record.

use super::{Finished, Options, Report, Request, RunState, run};
use crate::operate::acts::Watched;
use chrono::{DateTime, Utc};
use malote::{
    Clock as _, SystemClock,
    inspect::{AuditInfo, Inspect},
};
use serde::Serialize;
use std::{
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

const MAX_RUNNING: usize = 4;
const MAX_RETAINED: usize = 32;
const MAX_WATCHED: usize = 1_000;

/// The running and the most recent actions of a console. Dropping it stops them.
#[derive(Default)]
pub struct Runs(Mutex<Vec<Entry>>);

struct Entry {
    status: watch::Receiver<RunStatus>,
    stop: CancellationToken,
}

/// A snapshot of a background run.
#[derive(Clone, Debug, Serialize)]
pub struct RunStatus {
    /// The run's ID.
    pub id: Uuid,
    /// The request, without its reply, which is a payload.
    pub request: Request,
    /// Who started it.
    pub actor: String,
    /// Their reason.
    pub reason: String,
    /// When it started.
    pub started_at: DateTime<Utc>,
    /// Its progress or result.
    #[serde(flatten)]
    pub report: Report,
    /// Once it has ended: the first changed rows, whose outcome can be awaited.
    #[serde(skip)]
    pub watched: Arc<Watched>,
}

/// Too many actions are running.
#[derive(Clone, Copy, Debug, thiserror::Error)]
#[error("{} actions are already running; wait for one to finish, or stop one", MAX_RUNNING)]
pub struct Busy;

impl Runs {
    /// Starts a run and returns its ID.
    ///
    /// # Errors
    /// When too many are running.
    pub fn start(&self, store: Arc<dyn Inspect>, request: Request, audit: AuditInfo) -> Result<Uuid, Busy> {
        let mut entries = self.entries();
        if entries.iter().filter(|entry| entry.is_running()).count() >= MAX_RUNNING {
            return Err(Busy);
        }
        if entries.len() >= MAX_RETAINED
            && let Some(oldest) = entries.iter().position(|entry| !entry.is_running())
        {
            entries.remove(oldest);
        }
        let (id, options) = (Uuid::now_v7(), Options { max_watched: MAX_WATCHED, ..Options::default() });
        let (sender, status) = watch::channel(RunStatus {
            id,
            request: Request { reply: None, ..request.clone() },
            actor: audit.actor.clone(),
            reason: audit.reason.clone(),
            started_at: SystemClock.now(),
            report: Report::new(&request, false),
            watched: Arc::default(),
        });
        entries.push(Entry { status, stop: options.stop.clone() });
        tokio::spawn(async move {
            let progress = |report: &Report| sender.send_modify(|status| status.report = report.clone());
            let Finished { report, watched, .. } = run(&*store, &request, &audit, &options, &progress).await;
            sender.send_modify(|status| (status.report, status.watched) = (report, Arc::new(watched)));
        });
        Ok(id)
    }

    /// Returns a run, unless it is unknown or no longer retained.
    pub fn get(&self, id: Uuid) -> Option<RunStatus> {
        self.with(id, |entry| entry.status.borrow().clone())
    }

    /// Like [`get`](Self::get), but first waits up to `timeout` for the run to end.
    pub async fn wait(&self, id: Uuid, timeout: Duration) -> Option<RunStatus> {
        let mut status = self.with(id, |entry| entry.status.clone())?;
        let ended = async { status.wait_for(|status| status.report.state != RunState::Running).await.is_ok() };
        let _ = tokio::time::timeout(timeout, ended).await;
        Some(status.borrow().clone())
    }

    /// Returns all runs, newest first.
    pub fn list(&self) -> Vec<RunStatus> {
        self.entries().iter().rev().map(|entry| entry.status.borrow().clone()).collect()
    }

    /// Stops a run after its current batch. Returns whether the run is known.
    pub fn stop(&self, id: Uuid) -> bool {
        self.with(id, |entry| entry.stop.cancel()).is_some()
    }

    fn with<T>(&self, id: Uuid, read: impl FnOnce(&Entry) -> T) -> Option<T> {
        self.entries().iter().find(|entry| entry.status.borrow().id == id).map(read)
    }

    fn entries(&self) -> MutexGuard<'_, Vec<Entry>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Entry {
    fn is_running(&self) -> bool {
        self.status.borrow().report.state == RunState::Running
    }
}

impl Drop for Entry {
    fn drop(&mut self) {
        self.stop.cancel();
    }
}
