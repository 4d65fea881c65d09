//! Limits how many requests claim their keys at once.
//!
//! ```text
//!   requests ──▶ w w w w w w ──the oldest and the newest in turn──▶ 16 at the database
//!                └── time over: 503, and nothing was written
//! ```
//!
//! A started claim must be finished or released, and both cost database time. Under overload, requests therefore queue
//! here, where a timeout costs nothing. The queue is served from both ends: the newest request does not wait behind a
//! stale backlog, and the oldest does not starve.

use std::{
    collections::VecDeque,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};
use tokio::sync::oneshot;

/// More concurrent claims do not raise throughput.
const MAX_CONCURRENT: usize = 16;

/// The queue of one [`Idempotency`](super::Idempotency) layer.
#[derive(Clone)]
pub(super) struct ClaimQueue(Arc<Mutex<Queue>>);

struct Queue {
    free: usize,
    waiting: VecDeque<oneshot::Sender<Permit>>,
    /// Whether the last to be served was the newest.
    newest: bool,
}

/// The right to claim a request, until it is dropped.
pub(super) struct Permit(ClaimQueue);

impl Default for ClaimQueue {
    fn default() -> Self {
        Self(Arc::new(Mutex::new(Queue { free: MAX_CONCURRENT, waiting: VecDeque::new(), newest: false })))
    }
}

impl ClaimQueue {
    /// Waits for a permit. Dropping the future leaves the queue.
    pub(super) async fn permit(&self) -> Permit {
        let (give, given) = oneshot::channel();
        {
            let mut queue = self.queue();
            queue.waiting.retain(|waiting| !waiting.is_closed());
            queue.waiting.push_back(give);
        }
        self.grant_next();
        given.await.expect("the queue gives each of its waiters a permit")
    }

    /// Passes a free permit to the next waiter.
    fn grant_next(&self) {
        let next = self.queue().next();
        if let Some(next) = next {
            // a waiter that has just left drops the permit, which passes it on
            let _ = next.send(Permit(self.clone()));
        }
    }

    fn queue(&self) -> MutexGuard<'_, Queue> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Queue {
    fn next(&mut self) -> Option<oneshot::Sender<Permit>> {
        self.waiting.retain(|waiting| !waiting.is_closed());
        if self.free == 0 || self.waiting.is_empty() {
            return None;
        }
        self.free -= 1;
        self.newest = !self.newest;
        if self.newest { self.waiting.pop_back() } else { self.waiting.pop_front() }
    }
}

impl Drop for Permit {
    fn drop(&mut self) {
        self.0.queue().free += 1;
        self.0.grant_next();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::poll;
    use std::task::Poll;

    #[tokio::test]
    async fn the_newest_and_the_oldest_go_in_turn_and_who_has_left_keeps_nobody_waiting() {
        let queue = ClaimQueue::default();
        let mut taken = Vec::new();
        for _ in 0..MAX_CONCURRENT {
            taken.push(queue.permit().await);
        }
        let mut waiting: Vec<_> = (0..1_000).map(|_| Box::pin(queue.permit())).collect();
        for one in &mut waiting {
            assert!(poll!(one).is_pending());
        }
        let mut came = waiting.drain(..);
        let (oldest, second, gone) = (came.next().unwrap(), came.next().unwrap(), came.next().unwrap());
        let (newest, last_but_one) = (came.next_back().unwrap(), came.next_back().unwrap());
        drop((gone, came));
        let mut served = Vec::new();
        for mut next in [newest, oldest, last_but_one, second] {
            assert!(poll!(&mut next).is_pending());
            taken.pop();
            let Poll::Ready(permit) = poll!(&mut next) else { panic!("it is not its turn after {}", served.len()) };
            served.push(permit);
        }
        assert_eq!(queue.queue().waiting.len(), 0);
        // a waiter that is dropped after the grant passes the permit on
        let (mut given, mut next) = (Box::pin(queue.permit()), Box::pin(queue.permit()));
        assert!(poll!(&mut given).is_pending() && poll!(&mut next).is_pending());
        served.pop();
        drop(given);
        drop(served);
        assert!(poll!(&mut next).is_ready());
    }
}
