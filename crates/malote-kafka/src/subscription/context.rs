//! The consumer's rebalance and log callbacks.

use super::{
    events::Events,
    shared::{SharedState, TopicPartition},
};
use crate::{lock, log::LogLimiter};
use malote_core::internal::Membership;
use rdkafka::{
    ClientContext, Offset, TopicPartitionList,
    config::RDKafkaLogLevel,
    consumer::{BaseConsumer, CommitMode, Consumer, ConsumerContext, base_consumer::PartitionQueue},
    error::{KafkaError, KafkaResult, RDKafkaErrorCode},
    types::RDKafkaRespErr,
};
use std::{
    collections::HashMap,
    sync::{
        Arc, Mutex, MutexGuard, OnceLock, Weak,
        atomic::{AtomicU32, Ordering::Relaxed},
    },
    thread::Thread,
    time::{Duration, Instant},
};

/// How long a revoke waits for running calls. It is short, because the client fetches no partition meanwhile, and the group
/// cannot rebalance.
pub(super) const HANDOVER: Duration = Duration::from_secs(5);

/// The queues of the partitions that are assigned.
pub(super) type PartitionQueues = HashMap<TopicPartition, Arc<PartitionQueue<GroupContext>>>;

pub(super) struct GroupContext {
    pub(super) group: String,
    pub(super) shared_state: Arc<SharedState>,
    pub(super) limiter: LogLimiter,
    pub(super) events: Events,
    /// The consumer that this is the context of.
    pub(super) consumer: OnceLock<Weak<BaseConsumer<GroupContext>>>,
    /// Held from choosing the offsets of a commit until its end, so that none overtakes another.
    pub(super) committing: Mutex<()>,
    queues: Mutex<PartitionQueues>,
    /// The revoke that the client has no answer to yet, and when it came.
    revoking: Mutex<Option<(Vec<TopicPartition>, Instant)>>,
    /// The number of assignments received, including empty ones.
    assignments: AtomicU32,
    thread: Thread,
}

impl GroupContext {
    /// `thread` is woken when a partition has records.
    pub(super) fn new(group: String, shared_state: Arc<SharedState>, thread: Thread, events: Events) -> Self {
        let (limiter, consumer, committing, queues, revoking, assignments) = Default::default();
        Self { group, shared_state, limiter, events, consumer, committing, queues, revoking, assignments, thread }
    }

    pub(super) fn assignments(&self) -> u32 {
        self.assignments.load(Relaxed)
    }

    pub(super) fn queues(&self) -> MutexGuard<'_, PartitionQueues> {
        lock(&self.queues)
    }

    /// Each partition gets a queue of its own before its first record comes. Returns the partitions to fetch at once:
    /// none if the consumer decides where they start.
    fn assigned(&self, list: &TopicPartitionList) -> TopicPartitionList {
        self.assignments.fetch_add(1, Relaxed);
        let consumer = self.consumer.get().and_then(Weak::upgrade);
        for element in list.elements() {
            let at = (element.topic().to_owned(), element.partition());
            let Some(consumer) = &consumer else { break };
            self.shared_state.assign(at.clone());
            if let Some(mut queue) = consumer.split_partition_queue(&at.0, at.1) {
                let thread = self.thread.clone();
                queue.set_nonempty_callback(move || thread.unpark());
                self.queues().insert(at, Arc::new(queue));
            }
        }
        self.shared_state.set_membership(Membership::Joined);
        if self.shared_state.tracked { TopicPartitionList::new() } else { list.clone() }
    }

    /// Defers the answer to a revoke while the consumer uses its partitions. The client keeps sending heartbeats.
    fn begin_revoke(&self, consumer: &BaseConsumer<Self>, list: &TopicPartitionList) {
        let partitions: Vec<_> = list.elements().iter().map(|at| (at.topic().to_owned(), at.partition())).collect();
        self.shared_state.begin_leaving(&partitions);
        *lock(&self.revoking) = Some((partitions, Instant::now()));
        let is_closing = self.consumer.get().is_none_or(|client| client.strong_count() == 0);
        if is_closing || consumer.assignment_lost() || !self.shared_state.awaits_release() {
            self.finish_revoke(consumer);
        }
    }

    /// Whether a revoke is pending. The client would take any change of the assignment for its answer.
    pub(super) fn is_revoking(&self) -> bool {
        lock(&self.revoking).is_some()
    }

    /// Answers a pending revoke if it is due.
    pub(super) fn poll_revoke(&self, consumer: &BaseConsumer<Self>) {
        let Some(waited) = lock(&self.revoking).as_ref().map(|(_, since)| since.elapsed()) else { return };
        if self.shared_state.awaits_release() {
            if waited < HANDOVER {
                return;
            }
            self.limiter.warn(
                "hand-over",
                format_args!("calls or transactions outlast {HANDOVER:?}; the next owner may repeat them"),
            );
        }
        self.finish_revoke(consumer);
    }

    /// Answers a pending revoke now.
    pub(super) fn finish_revoke(&self, consumer: &BaseConsumer<Self>) {
        let Some((partitions, _)) = lock(&self.revoking).take() else { return };
        self.check_answer(consumer.incremental_unassign(&self.revoked(consumer, partitions)));
    }

    fn check_answer(&self, answered: KafkaResult<()>) {
        if let Err(error) = answered {
            self.shared_state.fail(format!("rebalancing: {error}"));
        }
    }

    /// What was acknowledged is committed while the partitions are still ours; then they are forgotten. Returns those
    /// that the client was fetching.
    fn revoked(&self, consumer: &BaseConsumer<Self>, partitions: Vec<TopicPartition>) -> TopicPartitionList {
        let is_lost = consumer.assignment_lost();
        let _committing = (!is_lost).then(|| lock(&self.committing));
        let (mut due, mut fetched) = (Vec::new(), TopicPartitionList::new());
        for at in partitions {
            let queue = self.queues().remove(&at);
            drop(queue);
            if self.shared_state.is_reading(&at) {
                fetched.add_partition(&at.0, at.1);
            }
            due.extend(self.shared_state.revoke(&at).map(|offset| (at, offset)));
        }
        if is_lost {
            self.shared_state.set_membership(Membership::Lost);
        } else if !due.is_empty()
            && let Err(error) = consumer.commit(&self.commits(&due), CommitMode::Sync)
        {
            self.limiter.warn("commit on revoke", format_args!("{error}; the next owner handles some records again"));
        }
        fetched
    }

    /// Offsets to commit, marked if the consumer has stored them.
    pub(super) fn commits(&self, due: &[(TopicPartition, i64)]) -> TopicPartitionList {
        let list = offsets(due);
        for (mut element, ((topic, _), offset)) in list.elements().into_iter().zip(due) {
            if let Some(marker) = self.shared_state.marker(topic, *offset) {
                element.set_metadata(marker);
            }
        }
        list
    }
}

/// Positions as the client wants them.
pub(super) fn offsets(due: &[(TopicPartition, i64)]) -> TopicPartitionList {
    let mut list = TopicPartitionList::with_capacity(due.len());
    for ((topic, partition), offset) in due {
        // fails only for offsets that no record has
        let _ = list.add_partition(topic, *partition).set_offset(Offset::Offset(*offset));
    }
    list
}

impl ConsumerContext for GroupContext {
    /// The client needs an answer to each event, also an empty one. It keeps the group's assignment apart from the
    /// partitions that it fetches, so these can be added later.
    fn rebalance(&self, consumer: &BaseConsumer<Self>, event: RDKafkaRespErr, list: &mut TopicPartitionList) {
        self.events.count();
        self.finish_revoke(consumer);
        match event {
            RDKafkaRespErr::RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS => {
                self.check_answer(consumer.incremental_assign(&self.assigned(list)));
            }
            _ => self.begin_revoke(consumer, list),
        }
    }
}

impl ClientContext for GroupContext {
    fn log(&self, level: RDKafkaLogLevel, facility: &str, text: &str) {
        let announced = self.events.on_log(&self.limiter, level, facility, text);
        if let Some((topic, id)) = announced.filter(|_| self.shared_state.tracked) {
            self.shared_state.observe_topic_id(topic, &id);
        }
    }

    fn error(&self, error: KafkaError, why: &str) {
        // the consumer reports what this one means
        if error.rdkafka_error_code() != Some(RDKafkaErrorCode::AutoOffsetReset) {
            self.limiter.on_error(&error, why);
        }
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
