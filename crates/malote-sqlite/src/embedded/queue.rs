//! The writer's job queue.

use super::writer::LogTx;
use std::sync::{Arc, mpsc};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, oneshot, watch};

/// As many jobs wait at most, and share a commit.
pub(super) const MAX_JOBS: usize = 4096;

/// Something to be done in a transaction of the writer's.
pub(super) trait Job: Send {
    /// Does it. May be called again after a rollback.
    fn run(&mut self, log: &mut LogTx<'_>) -> rusqlite::Result<()>;
    /// Reports the commit or its failure to the waiting caller.
    fn complete(self: Box<Self>, committed: Result<(), &str>);
    /// Bytes it adds.
    fn size(&self) -> usize {
        0
    }
    /// Whether the commit must be synced before it is reported.
    fn durable(&self) -> bool {
        true
    }
    /// Whether it is the last one.
    fn closes(&self) -> bool {
        false
    }
}

/// A job in the queue, with its place there.
pub(super) struct QueuedJob {
    pub(super) job: Box<dyn Job>,
    _place: Option<OwnedSemaphorePermit>,
}

/// Where jobs are handed over. The writer ends when all queues are gone.
#[derive(Clone)]
pub(super) struct JobQueue {
    jobs: mpsc::Sender<QueuedJob>,
    places: Arc<Semaphore>,
    /// Ends with the writer, after its connection.
    running: watch::Receiver<()>,
}

/// The writer is gone, or could not do it.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(super) struct NotWritten(String);

const STOPPED: &str = "the log's writer has stopped";

pub(super) fn stopped<T>(_: T) -> NotWritten {
    NotWritten(STOPPED.into())
}

impl JobQueue {
    pub(super) fn new(running: watch::Receiver<()>) -> (Self, mpsc::Receiver<QueuedJob>) {
        let (jobs, queue) = mpsc::channel();
        (Self { jobs, places: Arc::new(Semaphore::new(MAX_JOBS)), running }, queue)
    }

    /// Waits for a place in the queue, not for the commit.
    pub(super) async fn hand_over(&self, job: impl Job + 'static) -> Result<(), NotWritten> {
        let place = self.places.clone().acquire_owned().await.map_err(stopped)?;
        self.jobs.send(QueuedJob { job: Box::new(job), _place: Some(place) }).map_err(stopped)
    }

    /// Runs a job and waits for its commit.
    pub(super) async fn ask<T, W>(&self, durable: bool, work: W) -> Result<T, NotWritten>
    where
        T: Send + 'static,
        W: FnMut(&mut LogTx<'_>) -> rusqlite::Result<T> + Send + 'static,
    {
        self.ask_then(durable, work, |done| done).await
    }

    /// Like [`Self::ask`], and runs `then` on the writer's thread right after the commit.
    pub(super) async fn ask_then<T, W, U, D>(&self, durable: bool, work: W, then: D) -> Result<U, NotWritten>
    where
        T: Send + 'static,
        W: FnMut(&mut LogTx<'_>) -> rusqlite::Result<T> + Send + 'static,
        U: Send + 'static,
        D: FnOnce(T) -> U + Send + 'static,
    {
        let (job, answer) = ReplyJob::new(durable, work, then);
        self.hand_over(job).await?;
        answer.await.map_err(stopped)?
    }

    /// Enqueues a job without waiting for it.
    pub(super) fn post<W>(&self, work: W) -> oneshot::Receiver<Result<(), NotWritten>>
    where
        W: FnMut(&mut LogTx<'_>) -> rusqlite::Result<()> + Send + 'static,
    {
        let (job, answer) = ReplyJob::new(false, work, |()| ());
        // if the writer has stopped, the reply channel reports it
        let _ = self.jobs.send(QueuedJob { job: Box::new(job), _place: None });
        answer
    }

    /// Lets the writer end after what was handed over, and waits for that.
    pub(super) async fn close(&self) {
        // that it has ended already is as good
        let _ = self.hand_over(Close).await;
        self.ended().await;
    }

    /// Waits until the writer exits, for any reason.
    pub(super) async fn ended(&self) -> NotWritten {
        let mut running = self.running.clone();
        while running.changed().await.is_ok() {}
        stopped(())
    }
}

/// The last job.
struct Close;

impl Job for Close {
    fn run(&mut self, _: &mut LogTx<'_>) -> rusqlite::Result<()> {
        Ok(())
    }
    fn complete(self: Box<Self>, _: Result<(), &str>) {}
    fn closes(&self) -> bool {
        true
    }
}

/// A job with an answer.
pub(super) struct ReplyJob<T, W, U, D> {
    work: W,
    then: D,
    durable: bool,
    result: Option<T>,
    reply: oneshot::Sender<Result<U, NotWritten>>,
}

impl<T, W, U, D> ReplyJob<T, W, U, D> {
    pub(super) fn new(durable: bool, work: W, then: D) -> (Self, oneshot::Receiver<Result<U, NotWritten>>) {
        let (reply, answer) = oneshot::channel();
        (Self { work, then, durable, result: None, reply }, answer)
    }
}

impl<T, W, U, D> Job for ReplyJob<T, W, U, D>
where
    T: Send,
    W: FnMut(&mut LogTx<'_>) -> rusqlite::Result<T> + Send,
    U: Send,
    D: FnOnce(T) -> U + Send,
{
    fn run(&mut self, log: &mut LogTx<'_>) -> rusqlite::Result<()> {
        self.result = Some((self.work)(log)?);
        Ok(())
    }
    fn complete(self: Box<Self>, committed: Result<(), &str>) {
        let result = match (committed, self.result) {
            (Ok(()), Some(result)) => Ok((self.then)(result)),
            (Err(reason), _) => Err(NotWritten(reason.into())),
            (Ok(()), None) => Err(NotWritten("nothing was done".into())),
        };
        // the caller may be gone
        let _ = self.reply.send(result);
    }
    fn durable(&self) -> bool {
        self.durable
    }
}
