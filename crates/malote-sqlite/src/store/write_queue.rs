//! Schedules the write lock fairly between requests and background tasks.
//!
//! ```text
//!   requests ──▶ r r r r r r ─┐
//!                             ├──▶ T r r r T r …   after a task, as much time for requests
//!   tasks ─────▶ T T ─────────┘
//! ```
//!
//! In a single queue, more clients would silently starve the tasks that do the work they request. So each kind has its
//! own queue, and under contention gets half of the time. A long batch delays requests once, not repeatedly.

use std::{
    collections::VecDeque,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};
use tokio::sync::oneshot::{self, error::RecvError};

/// Selects the queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum WriterKind {
    /// An external caller: a client or an operator.
    Request,
    /// A background task: consumer, relay, retries or janitor.
    Task,
}

/// The queues of one store.
#[derive(Clone, Default)]
pub(super) struct WriteQueue(Arc<Mutex<Waiters>>);

#[derive(Default)]
struct Waiters {
    taken: bool,
    requests: VecDeque<oneshot::Sender<WritePermit>>,
    tasks: VecDeque<oneshot::Sender<WritePermit>>,
    /// For how long requests go before the next task.
    owed: Duration,
}

/// The right to write, until it is dropped.
pub(super) struct WritePermit {
    who: WriterKind,
    since: Instant,
    /// `None` if the waiter was cancelled.
    write_queue: Option<WriteQueue>,
}

impl WriteQueue {
    /// Waits for a permit. Fails only while the store is being dropped.
    pub(super) async fn take(&self, who: WriterKind) -> Result<WritePermit, RecvError> {
        let (give, permit) = oneshot::channel();
        self.queues().of(who).push_back(give);
        self.pass_on();
        permit.await
    }

    /// Passes the permit to the next waiter, if it is free.
    fn pass_on(&self) {
        loop {
            let Some((who, next)) = self.queues().next() else { return };
            let permit = WritePermit { who, since: Instant::now(), write_queue: Some(self.clone()) };
            // a waiter that was just cancelled has not used the permit
            let Err(mut unwanted) = next.send(permit) else { return };
            unwanted.write_queue = None;
            self.queues().taken = false;
        }
    }

    /// How many wait for a turn.
    #[cfg(test)]
    pub(super) fn waiting(&self) -> usize {
        let queues = self.queues();
        queues.requests.len() + queues.tasks.len()
    }

    fn queues(&self) -> MutexGuard<'_, Waiters> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Waiters {
    fn of(&mut self, who: WriterKind) -> &mut VecDeque<oneshot::Sender<WritePermit>> {
        match who {
            WriterKind::Task => &mut self.tasks,
            WriterKind::Request => &mut self.requests,
        }
    }

    /// Dequeues the next waiter, if the permit is free.
    fn next(&mut self) -> Option<(WriterKind, oneshot::Sender<WritePermit>)> {
        if self.taken {
            return None;
        }
        let first = if self.owed.is_zero() {
            [WriterKind::Task, WriterKind::Request]
        } else {
            [WriterKind::Request, WriterKind::Task]
        };
        let next = first.into_iter().find_map(|who| Some((who, self.of(who).pop_front()?)));
        self.taken = next.is_some();
        next
    }

    fn over(&mut self, who: WriterKind, took: Duration) {
        self.taken = false;
        self.owed = match who {
            WriterKind::Request => self.owed.saturating_sub(took),
            WriterKind::Task => took,
        };
    }
}

impl Drop for WritePermit {
    fn drop(&mut self) {
        if let Some(write_queue) = self.write_queue.take() {
            write_queue.queues().over(self.who, self.since.elapsed());
            write_queue.pass_on();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use WriterKind::{Request as R, Task as T};
    use futures::poll;

    const MS: Duration = Duration::from_millis(1);

    /// Whose turn it is, one after the other, where all came while somebody had it; `takes` is how long a turn takes.
    fn order(requests: usize, tasks: usize, takes: impl Fn(WriterKind) -> Duration) -> Vec<WriterKind> {
        let (mut queues, waiting) = (Waiters::default(), [(R, requests), (T, tasks)]);
        for (who, count) in waiting {
            queues.of(who).extend((0..count).map(|_| oneshot::channel().0));
        }
        let mut order = Vec::new();
        while let Some((who, _)) = queues.next() {
            assert!(queues.next().is_none(), "two had the turn");
            order.push(who);
            queues.over(who, takes(who));
        }
        assert_eq!(order.len(), requests + tasks);
        order
    }

    #[test]
    fn a_task_waits_for_one_request_however_many_wait() {
        for requests in [3, 64, 1_000] {
            assert_eq!(order(requests, 3, |_| MS)[..6], [T, R, T, R, T, R], "{requests}");
        }
    }

    #[test]
    fn requests_have_as_much_time_as_tasks_whose_turns_are_long() {
        let order = order(300, 3, |who| if who == T { 100 * MS } else { MS });
        let tasks: Vec<usize> = (0..order.len()).filter(|at| order[*at] == T).collect();
        assert_eq!(tasks, [0, 101, 202]);
    }

    #[tokio::test]
    async fn whoever_gives_up_keeps_nobody_waiting() {
        let write_queue = WriteQueue::default();
        let first = write_queue.take(R).await.unwrap();
        let mut waiting: Vec<_> =
            (0..10_000).map(|n| Box::pin(write_queue.take(if n % 2 == 0 { T } else { R }))).collect();
        for one in &mut waiting {
            assert!(poll!(one).is_pending());
        }
        let mut last = waiting.pop().unwrap();
        // one of them gets its turn and does not look at it any more
        let given = waiting.remove(0);
        drop(waiting);
        drop(first);
        assert!(poll!(&mut last).is_pending());
        drop(given);
        assert!(poll!(&mut last).is_ready());
    }
}
