//! Leaves a missing, deleted or forbidden topic out of the subscription, so that it stops no other, and takes it in when it is repaired.

use crate::{consumer::Consumer, context::ServiceContext, lock::lock};
use malote_core::{ServiceStore, TransportError};
use std::{collections::BTreeMap, convert::Infallible, sync::atomic::Ordering::Relaxed};

impl<S: ServiceStore> Consumer<S> {
    /// Creates the missing topics, and finds those that cannot be read. Fails if none can be.
    pub(super) async fn check_topics(&self) -> crate::health::supervise::Ended {
        let ServiceContext { transport, unreadable_topics, .. } = &*self.service;
        let topics = self.service.topology().topics();
        let is_suspected = unreadable_topics.is_suspected.load(Relaxed) || unreadable_topics.failure().is_some();
        // after a failure, this would recreate a deleted topic behind its owner's back
        if !is_suspected {
            match transport.ensure(&topics).await {
                Ok(()) => return Ok(()),
                Err(error) if error.transient => return Err(error.into()),
                Err(_) => {}
            }
        }
        let reasons = transport.unreadable(&topics).await?;
        let count = reasons.len();
        *lock(&unreadable_topics.reasons) = reasons;
        unreadable_topics.is_suspected.store(false, Relaxed);
        match unreadable_topics.failure() {
            // not every transport gives reasons
            None => Ok(transport.ensure(&topics).await?),
            Some(why) if count == topics.len() => Err(why.into()),
            Some(_) => Ok(()),
        }
    }

    /// Notifies `repaired` when a topic can be read again.
    pub(super) async fn watch_unreadable_topics(&self) -> Infallible {
        let ServiceContext { transport, unreadable_topics, .. } = &*self.service;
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
