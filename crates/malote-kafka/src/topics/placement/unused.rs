//! Notices when another producer begins to use the partitions that were added to a topic.
//!
//! That can happen long after the partitions were added. Their offsets are cheap to ask for, so the topic is sampled only when they
//! first have records, and again whenever the number of those has doubled.

use crate::{
    lock,
    topics::{
        Topics,
        probe::{self, Probe},
    },
};
use malote_core::{chain, internal::Placements};
use std::{sync::Arc, time::Instant};

/// What is known about the partitions of a topic that the publisher does not use.
pub(in crate::topics) struct UnusedPartitions {
    /// The topic's partition count.
    count: u32,
    checked_at: Instant,
    /// How many records they had received at the last sample.
    sampled_records: i64,
}

impl Topics {
    /// Checks in the background, if it is due, who writes to the partitions beyond the first `used`.
    pub(crate) fn watch_unused(&self, topic: &str, count: u32, used: u32, store: &Arc<dyn Placements>) {
        if used >= count {
            return;
        }
        let mut unused = lock(&self.unused);
        let sampled_records = match unused.get(topic).filter(|last| last.count == count) {
            Some(last) if last.checked_at.elapsed() <= self.config.watch => return,
            Some(last) => last.sampled_records,
            None => 0,
        };
        unused.insert(topic.to_owned(), UnusedPartitions { count, checked_at: Instant::now(), sampled_records });
        let this = self.clone();
        let topic = topic.to_owned();
        let store = store.clone();
        tokio::spawn(async move {
            let _turn = this.comparing.lock().await;
            if let Err(why) = this.compare_unused(&topic, count, used, &*store).await {
                tracing::warn!(target: "malote::kafka", topic, "cannot check the added partitions: {why}");
            }
        });
    }

    async fn compare_unused(&self, topic: &str, count: u32, used: u32, store: &dyn Placements) -> Result<(), String> {
        let stored = store.stored_placements().await.map_err(|error| chain(&error))?;
        let given = self.given(topic, count, stored.as_ref())?;
        // a placement that is not the stored one has no findings
        if given.is_new || given.is_all_named {
            return Ok(());
        }
        let records = self.records_beyond(topic, count, used).await?;
        let sampled_records = lock(&self.unused).get(topic).map_or(0, |last| last.sampled_records);
        if records == 0 || records < sampled_records.saturating_mul(2) {
            return Ok(());
        }
        // a stored placement never waits
        let _ = self.infer(topic, count, &given, Some(store)).await?;
        if let Some(last) = lock(&self.unused).get_mut(topic).filter(|last| last.count == count) {
            last.sampled_records = records;
        }
        Ok(())
    }

    /// How many records the partitions beyond the first `used` have ever received.
    async fn records_beyond(&self, topic: &str, count: u32, used: u32) -> Result<i64, String> {
        let topic = topic.to_owned();
        let bounds = self.probe(probe::GROUP, move |probe: &Probe| probe.bounds(&topic, count)).await;
        let bounds = bounds.map_err(|error| chain(&error))?.map_err(|error| error.to_string())?;
        Ok(bounds.iter().skip(used as usize).map(|offsets| offsets.end).sum())
    }
}
