//! Leaves a missing or forbidden topic out of the subscription, so that it stops no other, and takes it in when it is repaired.

use crate::{
    consumer::{Consumer, lock},
    service::Service,
};
use malote_core::{PartitionLag, ServiceStore, Store, TransportError};
use std::{
    collections::BTreeMap,
    convert::Infallible,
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
    reasons: Mutex<BTreeMap<String, String>>,
    /// Whether the last subscription has failed. A check of the rights takes time, so a healthy start has none.
    is_suspected: AtomicBool,
    pub(super) repaired: Notify,
}

impl UnreadableTopics {
    pub(super) fn suspect(&self) {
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

impl<S: Store> Service<S> {
    /// The consumed topics, except those that cannot be read.
    pub(crate) fn readable_topics(&self) -> Vec<String> {
        let mut topics = self.topology().topics();
        let unreadable = lock(&self.unreadable_topics.reasons);
        topics.retain(|topic| !unreadable.contains_key(topic));
        topics
    }
}

impl<S: ServiceStore> Consumer<S> {
    /// Creates the missing topics, and finds those that cannot be read. Fails if none can be.
    pub(super) async fn check_topics(&self) -> crate::health::supervise::Ended {
        let Service { transport, unreadable_topics, .. } = &*self.service;
        let topics = self.service.topology().topics();
        let refusal = match transport.ensure(&topics).await {
            Err(error) if error.transient => return Err(error.into()),
            ensured => ensured.err(),
        };
        let is_suspected = unreadable_topics.is_suspected.swap(false, Relaxed) || unreadable_topics.failure().is_some();
        if refusal.is_none() && !is_suspected {
            return Ok(());
        }
        let reasons = transport.unreadable(&topics).await?;
        let count = reasons.len();
        *lock(&unreadable_topics.reasons) = reasons;
        match unreadable_topics.failure() {
            None => refusal.map_or(Ok(()), |error| Err(error.into())),
            Some(why) if count == topics.len() => Err(why.into()),
            Some(_) => Ok(()),
        }
    }

    /// Notifies `repaired` when a topic can be read again.
    pub(super) async fn watch_unreadable_topics(&self) -> Infallible {
        let Service { transport, unreadable_topics, .. } = &*self.service;
        let topics = Vec::from_iter(lock(&unreadable_topics.reasons).keys().cloned());
        let has_none_repaired = |checked: Result<BTreeMap<_, _>, TransportError>| {
            checked.ok().is_none_or(|reasons| reasons.len() == topics.len())
        };
        if !topics.is_empty() {
            tokio::time::sleep(self.timing().backlog_poll).await;
            while has_none_repaired(transport.unreadable(&topics).await) {
                tokio::time::sleep(self.timing().backlog_poll).await;
            }
            unreadable_topics.repaired.notify_one();
        }
        std::future::pending().await
    }
}
