//! Combines concurrent operations into groups, so that they share a statement or a commit.
//!
//! ```text
//!   a ──▶ leads [a]
//!     b ──┐
//!      c ─┴───────▶ b leads [b c], and c gets its result from b
//! ```
//!
//! One group runs at a time, and the next forms meanwhile. Under load its leader also waits briefly for more operations
//! (`gathering.rs`). An operation that comes alone does not wait.

use super::gathering::{Arrivals, Gathering};
use std::{
    collections::BTreeMap,
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};
use tokio::sync::{Notify, oneshot};

/// The operations `T` that wait for a group. Each has a result `R`.
pub(crate) struct Combiner<T, R> {
    waiting: Mutex<Waiting<T, R>>,
    /// Held by the leader of the running group.
    turn: tokio::sync::Mutex<()>,
    /// Ends the wait of a leader whose group is full.
    full: Notify,
}

struct Waiting<T, R> {
    /// By ticket, so the oldest is first.
    operations: BTreeMap<u64, (T, oneshot::Sender<R>, Instant)>,
    tickets: u64,
    gathering: Gathering,
}

/// The bounds of a group.
#[derive(Clone, Copy)]
pub(crate) struct GroupLimits {
    /// The most operations in it.
    pub(crate) size: usize,
    /// How long it waits for the running group. After that it runs beside it.
    pub(crate) wait: Duration,
    /// How long it may wait for further operations, under load.
    pub(crate) gather: Duration,
}

impl<T, R> Default for Combiner<T, R> {
    fn default() -> Self {
        let waiting = Waiting { operations: BTreeMap::new(), tickets: 0, gathering: Gathering::default() };
        Self { waiting: Mutex::new(waiting), turn: Default::default(), full: Notify::new() }
    }
}

impl<T, R> Combiner<T, R> {
    /// Runs an operation in a group. Its leader calls `work`, which returns the results in the order of the operations.
    /// Returns `None` if the leader was dropped meanwhile.
    pub(crate) async fn run<F: Future<Output = Vec<R>>>(
        &self,
        operation: T,
        limits: GroupLimits,
        work: impl FnOnce(Vec<T>) -> F,
    ) -> Option<R> {
        let (reply, mut result) = oneshot::channel();
        let ticket = self.waiting().add(operation, reply);
        if self.waiting().operations.len() >= limits.size {
            self.full.notify_one();
        }
        let turn = tokio::select! {
            biased;
            result = &mut result => return result.ok(),
            turn = tokio::time::timeout(limits.wait, self.turn.lock()) => turn,
        };
        // lets operations join that became ready together with this one
        tokio::task::yield_now().await;
        while let Some(due) = self.gathers_until(ticket, limits) {
            let _ = tokio::time::timeout_at(due.into(), self.full.notified()).await;
        }
        let (operations, replies) = self.waiting().take(ticket, limits.size);
        if !operations.is_empty() {
            let begun = Instant::now();
            self.waiting().gathering.began(operations.len(), begun);
            let results = Box::pin(work(operations)).await;
            self.waiting().gathering.ended(begun.elapsed(), Instant::now());
            replies.into_iter().zip(results).for_each(|(reply, result)| drop(reply.send(result)));
        }
        drop(turn);
        result.await.ok()
    }

    /// Until when a leader waits for further operations, if it still does.
    fn gathers_until(&self, leader: u64, limits: GroupLimits) -> Option<Instant> {
        let Waiting { operations, gathering, .. } = &*self.waiting();
        let ((.., first), (.., last)) = (operations.get(&leader)?, operations.last_key_value()?.1);
        let arrivals = Arrivals { count: operations.len(), first: *first, last: *last };
        Some(gathering.due(arrivals, limits.size, limits.gather)).filter(|due| *due > Instant::now())
    }

    fn waiting(&self) -> MutexGuard<'_, Waiting<T, R>> {
        self.waiting.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl<T, R> Waiting<T, R> {
    fn add(&mut self, operation: T, reply: oneshot::Sender<R>) -> u64 {
        self.tickets += 1;
        self.operations.insert(self.tickets, (operation, reply, Instant::now()));
        self.tickets
    }

    /// The leader's operation and the oldest others. Empty if another leader has taken the former.
    fn take(&mut self, leader: u64, size: usize) -> (Vec<T>, Vec<oneshot::Sender<R>>) {
        let Some(own) = self.operations.remove(&leader) else { return Default::default() };
        let others = std::iter::from_fn(|| self.operations.pop_first()).map(|(_, operation)| operation);
        std::iter::once(own).chain(others).take(size.max(1)).map(|(operation, reply, _)| (operation, reply)).unzip()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::future::join_all;

    const HOUR: Duration = Duration::from_secs(3600);

    /// Returns the operation and its group. A group with 0 in it never ends.
    async fn run(combiner: &Combiner<u8, (u8, Vec<u8>)>, n: u8, size: usize, wait: Duration) -> Option<(u8, Vec<u8>)> {
        let work = async |group: Vec<u8>| {
            if group.contains(&0) {
                std::future::pending::<()>().await;
            }
            group.iter().map(|n| (*n, group.clone())).collect()
        };
        combiner.run(n, GroupLimits { size, wait, gather: Duration::ZERO }, work).await
    }

    #[tokio::test]
    async fn operations_are_grouped_in_order_and_each_gets_its_own_result() {
        let combiner = Combiner::default();
        let results = join_all((1..=5).map(|n| run(&combiner, n, 3, HOUR))).await;
        let group = |n| if n <= 3 { vec![1, 2, 3] } else { vec![4, 5] };
        assert_eq!(results, (1..=5).map(|n| Some((n, group(n)))).collect::<Vec<_>>());
    }

    #[tokio::test]
    async fn a_busy_leader_waits_until_its_group_is_full() {
        let combiner = Combiner::<u8, Vec<u8>>::default();
        // a time ahead keeps the stage busy, however slow this test is
        let ahead = Instant::now() + HOUR;
        for _ in 0..20 {
            let gathering = &mut combiner.waiting().gathering;
            gathering.began(30, ahead);
            gathering.ended(HOUR, ahead);
        }
        let limits = GroupLimits { size: 2, wait: HOUR, gather: HOUR };
        let run = |n| Box::pin(combiner.run(n, limits, async |group: Vec<u8>| vec![group; 2]));
        let (mut leader, mut member) = (run(1), run(2));
        let arrive = |at| combiner.waiting().operations.values_mut().for_each(|(.., arrival)| *arrival = at);
        // the leader yields once, and then begins a wait that only the member can end
        assert!(futures::poll!(&mut leader).is_pending());
        arrive(ahead);
        assert!(futures::poll!(&mut leader).is_pending());
        arrive(Instant::now());
        assert!(futures::poll!(&mut member).is_pending());
        assert_eq!(futures::poll!(&mut leader), std::task::Poll::Ready(Some(vec![1, 2])));
    }

    #[tokio::test]
    async fn a_group_that_hangs_delays_the_next_only_by_the_wait() {
        let combiner = Combiner::default();
        tokio::select! {
            biased;
            _ = run(&combiner, 0, 1, HOUR) => unreachable!("it never ends"),
            next = run(&combiner, 1, 1, Duration::from_millis(1)) => assert_eq!(next, Some((1, vec![1]))),
        }
    }

    #[tokio::test]
    async fn a_dropped_leader_releases_its_group_and_the_turn() {
        let combiner = Combiner::default();
        let (mut leader, mut member) = (Box::pin(run(&combiner, 0, 2, HOUR)), Box::pin(run(&combiner, 1, 2, HOUR)));
        assert!(futures::poll!(&mut leader).is_pending() && futures::poll!(&mut member).is_pending());
        assert!(futures::poll!(&mut leader).is_pending());
        drop(leader);
        assert_eq!(member.await, None);
        assert_eq!(run(&combiner, 2, 2, HOUR).await, Some((2, vec![2])));
    }
}
