//! The wake-up: a relay should not have to wait for its next poll.
//!
//! It carries no data and may be lost; polling stays beside it. Inside a process a commit wakes the
//! relay directly, and may hand its rows over (`handover.rs`). Other processes hear a `NOTIFY`, which
//! is sent after the commit and by another
//! connection, one for many commits: inside the inserting transactions it would serialise their
//! commits, and a notification can fail, which a payment must not. While the relay at work is in this
//! very process nobody is notified at all.
//!
//! Transactions that malote does not commit notify by themselves, but only an idle relay (migration 19).

use super::handover::{Handover, Inserted};
use crate::{
    control::{Control, RECONNECT},
    sql::{Statement, identifier::Identifier},
    store::Inner,
};
use malote_core::inspect::{Finding, Severity};
use std::{
    sync::{
        Arc, Mutex, PoisonError, Weak,
        atomic::{AtomicU8, AtomicU64, Ordering},
    },
    time::{Duration, Instant},
};
use tokio::{sync::Notify, task::JoinHandle};

/// Between two notifications, so that a busy writer sends few.
const PAUSE: Duration = Duration::from_millis(2);

const NOTIFY_TIMEOUT: Duration = Duration::from_secs(5);

const UNUSED: u8 = 0;
const LISTENING: u8 = 1;
const LOST: u8 = 2;

pub(crate) struct Wake {
    heard: Arc<Notify>,
    pub(crate) handover: Arc<Handover>,
    channel: String,
    /// Where to `LISTEN`; `None` where a pooler makes that impossible.
    listen: Option<Arc<Control>>,
    listener: Mutex<Option<JoinHandle<()>>>,
    /// Of the connection that listens.
    state: Arc<AtomicU8>,
    start: Instant,
    /// The lease of a relay in this process lasts until then, in microseconds since `start`.
    leads_until: AtomicU64,
    /// Commits that others are still to be notified of.
    unnotified: AtomicU64,
}

impl Wake {
    /// Whether commits of other processes are heard.
    pub(crate) fn finding(&self) -> Finding {
        let (grade, says) = match (self.listen.is_some(), self.state.load(Ordering::Relaxed)) {
            (false, _) => {
                (Severity::Fine, "not possible behind a pooler: commits of other processes are found by polling")
            }
            (_, LISTENING) => (Severity::Fine, "listening: commits of other processes are heard at once"),
            (_, LOST) => (
                Severity::Warning,
                "the connection that listens is lost, and is being made anew; until then commits of other processes are found by polling",
            ),
            _ => (Severity::Fine, "no relay waits in this process"),
        };
        Finding { grade, what: "wake-up".into(), says: says.into() }
    }

    pub(crate) fn new(schema: &Identifier, listen: Option<Arc<Control>>) -> Self {
        Self {
            heard: Arc::new(Notify::new()),
            handover: Arc::default(),
            channel: format!("{}.outbox", schema.as_str()),
            listen,
            listener: Mutex::new(None),
            state: Arc::new(AtomicU8::new(UNUSED)),
            start: Instant::now(),
            leads_until: AtomicU64::new(0),
            unnotified: AtomicU64::new(0),
        }
    }

    pub(crate) fn is_listening(&self) -> bool {
        self.state.load(Ordering::Relaxed) == LISTENING
    }

    /// Records how long a relay of this process holds the lease, if one does.
    pub(crate) fn leads(&self, lasts: Option<Duration>) {
        let until = lasts.map_or(0, |lasts| as_micros(self.start.elapsed() + lasts));
        self.leads_until.store(until, Ordering::Relaxed);
        if lasts.is_none() {
            self.handover.stop();
        }
    }

    /// Something was appended and committed.
    pub(crate) fn appended(&self, inner: &Arc<Inner>) {
        self.committed(inner, None);
    }

    /// The same, with the rows if they are known.
    pub(crate) fn committed(&self, inner: &Arc<Inner>, inserted: Option<Inserted>) {
        let leads_here = as_micros(self.start.elapsed()) < self.leads_until.load(Ordering::Relaxed);
        match leads_here {
            true => self.handover.offer(inserted),
            false => self.handover.stop(),
        }
        self.heard.notify_one();
        if !leads_here && self.unnotified.fetch_add(1, Ordering::AcqRel) == 0 {
            tokio::spawn(notify(NotifyGuard(Arc::downgrade(inner))));
        }
    }

    /// Waits for a commit here or a notification from elsewhere.
    pub(crate) async fn woken(&self) {
        self.keep_listening();
        self.heard.notified().await;
    }

    fn keep_listening(&self) {
        let Some(control) = &self.listen else { return };
        let mut listener = self.listener.lock().unwrap_or_else(PoisonError::into_inner);
        if listener.as_ref().is_none_or(JoinHandle::is_finished) {
            let (handover, heard) = (self.handover.clone(), self.heard.clone());
            let wake = move || {
                handover.offer(None);
                heard.notify_one();
            };
            *listener = Some(tokio::spawn(listen(control.clone(), self.channel.clone(), wake, self.state.clone())));
        }
    }
}

impl Drop for Wake {
    fn drop(&mut self) {
        if let Some(listener) = self.listener.lock().unwrap_or_else(PoisonError::into_inner).take() {
            listener.abort();
        }
    }
}

/// Resets the count when its task is dropped, so that the next commit starts another task.
struct NotifyGuard(Weak<Inner>);

impl Drop for NotifyGuard {
    fn drop(&mut self) {
        if let Some(inner) = self.0.upgrade() {
            inner.wake.unnotified.store(0, Ordering::Release);
        }
    }
}

/// Notifies until no commit is left unnotified.
async fn notify(unnotified: NotifyGuard) {
    while let Some(inner) = unnotified.0.upgrade() {
        let wake = &inner.wake;
        let commits = wake.unnotified.load(Ordering::Acquire);
        let statement = Statement::of(&format!("NOTIFY \"{}\"", wake.channel), &[]);
        if !matches!(tokio::time::timeout(NOTIFY_TIMEOUT, inner.control_text(statement)).await, Ok(Ok(_))) {
            // polling will find the rows
            tracing::debug!("other processes could not be notified of new rows");
        }
        if wake.unnotified.compare_exchange(commits, 0, Ordering::AcqRel, Ordering::Acquire).is_ok() {
            return;
        }
        drop(inner);
        tokio::time::sleep(PAUSE).await;
    }
}

/// Listens for ever, and while it cannot, polling must do.
async fn listen(control: Arc<Control>, channel: String, wake: impl Fn(), state: Arc<AtomicU8>) {
    let mut attempt = 0;
    loop {
        let error = receive_notifications(&control, &channel, &wake, &state).await;
        // told once, not with each attempt to come back
        if state.swap(LOST, Ordering::Relaxed) != LOST {
            attempt = 0;
            tracing::warn!(%error, "the connection for commit notifications is lost; polling until it is back");
        }
        attempt += 1;
        tokio::time::sleep(RECONNECT.wait(attempt, fastrand::f64())).await;
    }
}

async fn receive_notifications(control: &Control, channel: &str, wake: &impl Fn(), state: &AtomicU8) -> sqlx::Error {
    let mut listener = match control.listen(&[channel.to_owned()]).await {
        Ok(listener) => listener,
        Err(error) => return error,
    };
    if state.swap(LISTENING, Ordering::Relaxed) == LOST {
        tracing::info!("commits of other processes are heard again");
    }
    loop {
        // once for what was said before it listened, and after each reconnection
        wake();
        if let Err(error) = listener.next().await {
            return error;
        }
    }
}

fn as_micros(duration: Duration) -> u64 {
    duration.as_micros().try_into().unwrap_or(u64::MAX)
}
