//! The consumer's rebalance and commit callbacks.

use super::shared::{SharedState, TopicPartition};
use crate::{lock, log::LogLimiter};
use rdkafka::{
    ClientContext, Offset, TopicPartitionList,
    config::RDKafkaLogLevel,
    consumer::{BaseConsumer, CommitMode, Consumer, ConsumerContext, Rebalance, base_consumer::PartitionQueue},
    error::{KafkaError, KafkaResult, RDKafkaErrorCode},
};
use std::{
    collections::HashMap,
    sync::{
        Arc, Mutex, MutexGuard, OnceLock, Weak,
        atomic::{AtomicU32, Ordering::Relaxed},
    },
    thread::Thread,
};

/// The queues of the partitions that are assigned.
pub(super) type PartitionQueues = HashMap<TopicPartition, Arc<PartitionQueue<GroupContext>>>;

pub(super) struct GroupContext {
    pub(super) group: String,
    pub(super) shared_state: Arc<SharedState>,
    pub(super) limiter: LogLimiter,
    /// The consumer that this is the context of.
    pub(super) consumer: OnceLock<Weak<BaseConsumer<GroupContext>>>,
    queues: Mutex<PartitionQueues>,
    /// The number of assignments received, including empty ones.
    assignments: AtomicU32,
    thread: Thread,
}

impl GroupContext {
    /// `thread` is woken when a partition has records.
    pub(super) fn new(group: String, shared_state: Arc<SharedState>, thread: Thread) -> Self {
        let (limiter, consumer, queues, assignments) = Default::default();
        Self { group, shared_state, limiter, consumer, queues, assignments, thread }
    }

    pub(super) fn assignments(&self) -> u32 {
        self.assignments.load(Relaxed)
    }

    pub(super) fn queues(&self) -> MutexGuard<'_, PartitionQueues> {
        lock(&self.queues)
    }

    /// Each partition gets a queue of its own before its first record comes.
    fn assigned(&self, list: &TopicPartitionList) {
        self.assignments.fetch_add(1, Relaxed);
        let Some(consumer) = self.consumer.get().and_then(Weak::upgrade) else { return };
        for element in list.elements() {
            let at = (element.topic().to_owned(), element.partition());
            self.shared_state.assign(at.clone());
            if let Some(mut queue) = consumer.split_partition_queue(&at.0, at.1) {
                let thread = self.thread.clone();
                queue.set_nonempty_callback(move || thread.unpark());
                self.queues().insert(at, Arc::new(queue));
            }
        }
    }

    /// What was acknowledged is committed while the partitions are still ours; then they are forgotten.
    fn revoked(&self, consumer: &BaseConsumer<Self>, list: &TopicPartitionList) {
        let mut due = Vec::new();
        for element in list.elements() {
            let at = (element.topic().to_owned(), element.partition());
            let queue = self.queues().remove(&at);
            drop(queue);
            due.extend(self.shared_state.revoke(&at).map(|offset| (at, offset)));
        }
        if due.is_empty() || consumer.assignment_lost() {
            return;
        }
        if let Err(error) = consumer.commit(&offsets(&due), CommitMode::Sync) {
            self.limiter.warn("commit on revoke", format_args!("{error}; the next owner handles some records again"));
        }
    }
}

/// Positions as the client wants them.
pub(super) fn offsets(due: &[(TopicPartition, i64)]) -> TopicPartitionList {
    let mut list = TopicPartitionList::with_capacity(due.len());
    for ((topic, partition), offset) in due {
        // fails only for offsets that no record has
        let _ = list.add_partition_offset(topic, *partition, Offset::Offset(*offset));
    }
    list
}

impl ConsumerContext for GroupContext {
    fn pre_rebalance(&self, consumer: &BaseConsumer<Self>, rebalance: &Rebalance<'_>) {
        match rebalance {
            Rebalance::Assign(list) => self.assigned(list),
            Rebalance::Revoke(list) => self.revoked(consumer, list),
            Rebalance::Error(error) => self.limiter.warn("rebalance", format_args!("{error}")),
        }
    }

    fn commit_callback(&self, result: KafkaResult<()>, list: &TopicPartitionList) {
        let elements = list.elements();
        let failed = elements.iter().filter(|element| result.is_err() || element.error().is_err());
        let failed: Vec<_> = failed.map(|element| (element.topic().to_owned(), element.partition())).collect();
        if !failed.is_empty() {
            let why = result.err().map_or_else(String::new, |error| error.to_string());
            self.limiter.warn("commit", format_args!("{why}; it is tried again"));
            self.shared_state.undo(failed.into_iter());
        }
    }
}

impl ClientContext for GroupContext {
    fn log(&self, level: RDKafkaLogLevel, facility: &str, text: &str) {
        self.limiter.on_log(level, facility, text);
    }

    fn error(&self, error: KafkaError, why: &str) {
        self.limiter.on_error(&error, why);
        let lasting = [
            RDKafkaErrorCode::Fatal,
            RDKafkaErrorCode::FencedInstanceId,
            RDKafkaErrorCode::GroupAuthorizationFailed,
            RDKafkaErrorCode::TopicAuthorizationFailed,
            RDKafkaErrorCode::InvalidSessionTimeout,
        ];
        if error.rdkafka_error_code().is_some_and(|code| lasting.contains(&code)) {
            self.shared_state.fail(why.to_owned());
        }
    }
}
