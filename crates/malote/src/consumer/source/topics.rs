//! Leaves a missing or forbidden topic out of the subscription, so that it stops no other, and takes it in when it is repaired.

use crate::{consumer::Consumer, context::ServiceContext, lock::lock};
use malote_core::{ServiceStore, TransportError};
use std::{collections::BTreeMap, convert::Infallible, sync::atomic::Ordering::Relaxed};

impl<S: ServiceStore> Consumer<S> {
    /// Creates the missing topics, and finds those that cannot be read. Fails if none can be.
    pub(super) async fn check_topics(&self) -> crate::health::supervise::Ended {
        let ServiceContext { transport, unreadable_topics, .. } = &*self.service;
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
