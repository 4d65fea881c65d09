//! The topics that a consumer cannot read, and leaves out until they are repaired.

use super::ServiceContext;
use crate::lock::lock;
use malote_core::{PartitionLag, Store};
use std::{
    collections::BTreeMap,
    sync::{
        Mutex,
        atomic::{AtomicBool, Ordering::Relaxed},
    },
};
use tokio::sync::Notify;

/// The consumed topics that this process cannot read.
#[derive(Default)]
pub(crate) struct UnreadableTopics {
    /// By topic.
    pub(crate) reasons: Mutex<BTreeMap<String, String>>,
    /// Whether the last subscription has failed. A check of the rights takes time, so a healthy start has none.
    pub(crate) is_suspected: AtomicBool,
    pub(crate) repaired: Notify,
}

impl UnreadableTopics {
    pub(crate) fn suspect(&self) {
        self.is_suspected.store(true, Relaxed);
    }

    /// Why the consumer is not ready, if there is such a topic.
    pub(crate) fn failure(&self) -> Option<String> {
        let reasons = lock(&self.reasons);
        let each = reasons.iter().map(|(topic, why)| format!("the topic {topic} is not consumed: {why}"));
        (!reasons.is_empty()).then(|| Vec::from_iter(each).join("; "))
    }

    /// A backlog that never advances, for each topic. One of them may hold a reply for which a deadline must wait.
    pub(crate) fn assumed_lag(&self) -> Vec<PartitionLag> {
        let lag = |topic: &String| PartitionLag { topic: topic.clone(), partition: 0, offset: 0, records: 1 };
        lock(&self.reasons).keys().map(lag).collect()
    }
}

impl<S: Store> ServiceContext<S> {
    /// The consumed topics, except those that cannot be read.
    pub(crate) fn readable_topics(&self) -> Vec<String> {
        let mut topics = self.topology().topics();
        let unreadable = lock(&self.unreadable_topics.reasons);
        topics.retain(|topic| !unreadable.contains_key(topic));
        topics
    }
}
