//! Commits acknowledged offsets, one request at a time and with a pause after each.
//!
//! librdkafka completes a change of its assignment only while no commit is in flight, and sends no heartbeats until a revoke is
//! complete. Overlapping commits therefore stall a rebalance until the broker expels the member. Only a synchronous commit
//! reports its end, and it can wait for a whole rebalance, so it has its own thread.

use super::context::GroupContext;
use crate::lock;
use rdkafka::consumer::{BaseConsumer, CommitMode, Consumer};
use std::{
    sync::mpsc::{Receiver, RecvTimeoutError},
    time::Duration,
};

const SHORTEST_PAUSE: Duration = Duration::from_millis(5);

/// Commits until the sender of `stop` is dropped, and then once more.
pub(super) fn run(consumer: &BaseConsumer<GroupContext>, pause: Duration, stop: &Receiver<()>) {
    while stop.recv_timeout(pause.max(SHORTEST_PAUSE)) == Err(RecvTimeoutError::Timeout) {
        commit(consumer);
    }
    commit(consumer);
}

fn commit(consumer: &BaseConsumer<GroupContext>) {
    let context = consumer.context();
    let _committing = lock(&context.committing);
    let due = context.shared_state.due();
    if !due.is_empty()
        && let Err(error) = consumer.commit(&context.commits(&due), CommitMode::Sync)
    {
        context.limiter.warn("commit", format_args!("{error}; it is tried again"));
        context.shared_state.undo(due.into_iter().map(|(at, _)| at));
    }
}
