//! Limits on concurrent requests and connections.
//!
//! ```text
//!   accepted ──▶ silent ──request──▶ waiting ──▶ served ──answer taken──▶ silent
//!                  └── closed, the longest silent first, when a newcomer finds no room
//! ```
//!
//! Only requests occupy a slot, so idle connections cannot lock others out. Health probes need no slot, so that a
//! saturated service is not mistaken for a dead one.

use axum::body::{Body, HttpBody};
use bytes::Bytes;
use hyper::body::{Frame, SizeHint};
use std::{
    collections::BTreeMap,
    pin::Pin,
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicBool, Ordering::Relaxed},
    },
    task::{Context, Poll},
};
use tokio::sync::{Notify, OwnedSemaphorePermit, Semaphore};
use tokio_util::sync::CancellationToken;

/// The minimum length of the request queue, and the allowance for idle connections.
const SPARE: usize = 64;

pub(super) struct Capacity {
    served: Arc<Semaphore>,
    waiting: Semaphore,
    room: Arc<Semaphore>,
    idle: Mutex<IdleConnections>,
    became_idle: Notify,
}

/// Idle connections, by when they became idle.
#[derive(Default)]
struct IdleConnections {
    next: u64,
    close: BTreeMap<u64, CancellationToken>,
}

impl Capacity {
    /// For `served` requests at once; as many again may wait.
    pub(super) fn new(served: usize) -> Arc<Self> {
        let waiting = served.max(SPARE);
        let room = served.saturating_add(waiting).saturating_add(SPARE).min(Semaphore::MAX_PERMITS);
        Arc::new(Self {
            served: Arc::new(Semaphore::new(served.min(Semaphore::MAX_PERMITS))),
            waiting: Semaphore::new(waiting.min(Semaphore::MAX_PERMITS)),
            room: Arc::new(Semaphore::new(room)),
            idle: Mutex::default(),
            became_idle: Notify::new(),
        })
    }

    /// Acquires a connection permit, closing an idle connection if necessary. Never `None`: the semaphore is not
    /// closed.
    pub(super) async fn room(&self) -> Option<OwnedSemaphorePermit> {
        loop {
            if let Ok(room) = self.room.clone().try_acquire_owned() {
                return Some(room);
            }
            let became_idle = self.became_idle.notified();
            self.close_longest_idle();
            tokio::select! {
                room = self.room.clone().acquire_owned() => return room.ok(),
                () = became_idle => {}
            }
        }
    }

    pub(super) fn close_longest_idle(&self) {
        if let Some((_, close)) = self.idle().close.pop_first() {
            close.cancel();
        }
    }

    /// Acquires a request slot; `None` if the queue is full.
    pub(super) async fn place(&self) -> Option<OwnedSemaphorePermit> {
        let _waiting = self.waiting.try_acquire().ok()?;
        self.served.clone().acquire_owned().await.ok()
    }

    fn idle(&self) -> MutexGuard<'_, IdleConnections> {
        self.idle.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Tracks whether a connection is idle.
pub(super) struct Connection {
    capacity: Arc<Capacity>,
    close: CancellationToken,
    idle_since: Mutex<Option<u64>>,
    has_had_request: AtomicBool,
}

impl Connection {
    pub(super) fn new(capacity: Arc<Capacity>, close: CancellationToken) -> Arc<Self> {
        let connection =
            Arc::new(Self { capacity, close, idle_since: Mutex::default(), has_had_request: AtomicBool::new(false) });
        connection.mark_idle();
        connection
    }

    fn mark_idle(&self) {
        let mut idle = self.capacity.idle();
        idle.next += 1;
        let now = idle.next;
        idle.close.insert(now, self.close.clone());
        drop(idle);
        *self.since() = Some(now);
        self.capacity.became_idle.notify_waiters();
    }

    /// Whether it has had a request: its last answer may still be on its way.
    pub(super) fn has_had_request(&self) -> bool {
        self.has_had_request.load(Relaxed)
    }

    fn mark_active(&self) {
        if let Some(since) = self.since().take() {
            self.capacity.idle().close.remove(&since);
        }
    }

    fn since(&self) -> MutexGuard<'_, Option<u64>> {
        self.idle_since.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.mark_active();
    }
}

/// A request of a connection, from its header to the end of its answer.
pub(super) struct Request(Arc<Connection>);

impl Request {
    pub(super) fn of(connection: &Arc<Connection>) -> Self {
        connection.mark_active();
        connection.has_had_request.store(true, Relaxed);
        Self(connection.clone())
    }
}

impl Drop for Request {
    fn drop(&mut self) {
        self.0.mark_idle();
    }
}

/// A response body that holds its request's slot until it is sent.
pub(super) struct TrackedBody {
    pub(super) body: Body,
    pub(super) _place: Option<OwnedSemaphorePermit>,
    pub(super) _request: Request,
}

impl HttpBody for TrackedBody {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Option<Result<Frame<Bytes>, Self::Error>>> {
        Pin::new(&mut self.body).poll_frame(cx)
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}
