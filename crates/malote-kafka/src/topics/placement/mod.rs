//! Decides by which partitioner, and over how many partitions, a topic's keys are distributed.
//!
//! A key that changes its partition can overtake its own earlier records. So a setting applies as it is, then what the publisher's
//! database has stored, and only then what a [`Sample`] of the topic suggests. The result is stored before the first record is sent.
//!
//! The partitioner that is set for all topics is compared with the sample too. Only one that is set for the topic by name says that
//! the operator knows about this topic's keys, so only that overrides a contradiction. The same holds for the partition count.

mod decision;
mod messages;
mod unused;

pub(super) use decision::{Decision, decide};
pub(super) use messages::{how_to_choose, outgrown, unchecked};
pub(super) use unused::UnusedPartitions;

use super::{
    Known, Risk, Topics,
    probe::{self, Probe},
    sample::Sample,
};
use crate::{Partitioner, lock};
use decision::{Given, Wait};
use malote_core::{
    chain,
    internal::{Placements, StoredPlacement, StoredPlacements, diagnosis::Kind},
};
use messages::{joined, too_few, undecided};
use std::sync::Arc;

/// Where a topic's keys go.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Placement {
    pub(crate) partitioner: Partitioner,
    /// How many of the topic's partitions are used.
    pub(crate) partitions: u32,
}

impl Placement {
    pub(crate) fn partition(self, key: &[u8]) -> u32 {
        self.partitioner.hash(key) % self.partitions.max(1)
    }

    fn to_stored(self) -> StoredPlacement {
        StoredPlacement {
            partitioner: Some(self.partitioner.name().to_owned()),
            partitions: self.partitions,
            is_waiting: false,
        }
    }
}

impl Topics {
    /// What the settings and the publisher's database say about a topic that has `count` partitions.
    pub(super) fn given(&self, topic: &str, count: u32, stored: Option<&StoredPlacements>) -> Result<Given, String> {
        let configured_partitioner = self.config.configured_partitioner(topic);
        let is_named = self.config.has_topic_partitioner(topic);
        let row = match stored.and_then(|stored| stored.topics.get(topic)) {
            Some(row) if row.partitioner.is_some() => Some(row),
            Some(_) if !is_named => return Err(undecided(topic)),
            _ => None,
        };
        let stored_name = row.and_then(|row| row.partitioner.as_deref());
        let partitioner = match (configured_partitioner, stored_name) {
            (None, Some(name)) => Some(Partitioner::parse(name).ok_or_else(|| {
                format!(
                    "the topic {topic:?} has the partitioner {name:?} of a later release of malote; deploy that release"
                )
            })?),
            (configured, _) => configured,
        };
        let configured = self.config.configured_partitions(topic);
        if let Some(configured) = configured.filter(|configured| *configured > count) {
            return Err(too_few(topic, count, configured));
        }
        // only a recreated topic has fewer partitions than before
        let partitions = configured.or(row.map(|row| row.partitions).filter(|partitions| *partitions <= count));
        let may_adopt = stored.is_some_and(|stored| !stored.is_inherited);
        let is_first_use = may_adopt && row.is_none();
        let is_count_named = self.config.has_topic_partitions(topic);
        let is_writable = stored.is_some_and(|stored| !stored.is_read_only);
        let differs = stored_name.zip(partitioner).is_some_and(|(name, partitioner)| name != partitioner.name());
        let whole = partitioner.zip(partitions).map(|(partitioner, partitions)| Placement { partitioner, partitions });
        Ok(Given {
            partitioner,
            partitions,
            may_adopt,
            may_wait: is_first_use && !is_named,
            replaces_stored: differs && is_writable && !is_named,
            may_wait_for_count: is_first_use && !is_count_named && configured.is_some_and(|used| used < count),
            is_keyless: self.config.is_keyless(topic),
            is_all_named: is_named && is_count_named,
            is_new: whole.is_none_or(|whole| row != Some(&whole.to_stored())),
        })
    }

    pub(super) async fn sample(&self, topic: &str, count: u32) -> Result<Sample, String> {
        let topic = topic.to_owned();
        let sample = self.probe(probe::GROUP, move |probe: &Probe| Sample::take(probe, &topic, count)).await;
        sample.map_err(|error| chain(&error))?.map_err(|error| error.to_string())
    }

    /// The placement of a topic that has `count` partitions, or why nothing can be sent to it.
    pub(crate) async fn place(
        &self,
        topic: &str,
        count: u32,
        store: Option<&dyn Placements>,
    ) -> Result<Placement, String> {
        let stored = match store {
            Some(store) => store.stored_placements().await.map_err(|error| chain(&error))?,
            None => None,
        };
        // a choice that cannot be stored would not survive a restart
        let stored = stored.filter(|stored| !stored.is_read_only || stored.topics.contains_key(topic));
        let placed = match store.zip(stored) {
            Some((store, stored)) => self.place_and_store(topic, count, store, &stored).await,
            None => self.place_in_memory(topic, count).await,
        };
        if placed.is_err() {
            // the next attempt asks the brokers again
            lock(&self.known).remove(topic);
        }
        placed
    }

    async fn place_and_store(
        &self,
        topic: &str,
        count: u32,
        store: &dyn Placements,
        stored: &StoredPlacements,
    ) -> Result<Placement, String> {
        let (given, before) = (self.given(topic, count, Some(stored))?, stored.topics.get(topic));
        let is_named = self.config.has_topic_partitioner(topic);
        let placement = match given.whole() {
            Some(placement) if (is_named && !given.may_wait_for_count) || !given.is_new => {
                if is_named || given.is_keyless {
                    report(store, topic, None).await;
                    // the finding may have been about the count, which this setting does not settle
                    lock(&self.unused).remove(topic);
                }
                self.compare_in_background(topic, count, given, store.placements());
                placement
            }
            _ => match self.infer(topic, count, &given, Some(store)).await? {
                Ok(placement) => placement,
                Err(Wait { why, is_lasting }) => {
                    let row = match before {
                        // a later sample may fit only because a busier producer has hidden the other's records
                        _ if is_lasting => {
                            Some(StoredPlacement { partitioner: None, partitions: count, is_waiting: true })
                        }
                        Some(before) if given.replaces_stored => {
                            Some(StoredPlacement { is_waiting: true, ..before.clone() })
                        }
                        _ => None,
                    };
                    if let Some(row) = row {
                        store.save_placement(topic, &row, before).await.map_err(|error| chain(&error))?;
                    }
                    return Err(why);
                }
            },
        };
        if before != Some(&placement.to_stored()) {
            save(store, topic, placement, before).await?;
        }
        self.pin(topic, placement.partitions);
        Ok(placement)
    }

    /// For a publisher that lacks malote's tables, or may not write them. Its placement lasts as long as the transport.
    async fn place_in_memory(&self, topic: &str, count: u32) -> Result<Placement, String> {
        let given = self.given(topic, count, None)?;
        let partitioner = given.partitioner.unwrap_or(Partitioner::Java);
        let pinned = lock(&self.known).get(topic).and_then(|known| known.pinned);
        let partitions = match given.partitions.or(pinned) {
            Some(partitions) => partitions,
            None => self.infer(topic, count, &given, None).await?.map_err(|wait| wait.why)?.partitions,
        };
        Ok(Placement { partitioner, partitions: self.pin(topic, partitions) })
    }

    /// Another producer may have begun to write since the placement was stored. So each process samples the topic once, but only
    /// for a finding.
    fn compare_in_background(&self, topic: &str, count: u32, given: Given, store: Arc<dyn Placements>) {
        let is_count_settled = given.partitions == Some(count) || self.config.has_topic_partitions(topic);
        let is_settled = is_count_settled && self.config.has_topic_partitioner(topic);
        if is_settled || !self.is_first(topic, Risk::OtherPartitioner) {
            return;
        }
        let (this, topic) = (self.clone(), topic.to_owned());
        tokio::spawn(async move {
            let _turn = this.comparing.lock().await;
            if let Err(why) = this.infer(&topic, count, &given, Some(&*store)).await {
                tracing::warn!(target: "malote::kafka", topic, "{why}");
            }
        });
    }

    /// Samples the topic, and reports what contradicts the result. The outer error is that of a failed sample.
    async fn infer(
        &self,
        topic: &str,
        count: u32,
        given: &Given,
        store: Option<&dyn Placements>,
    ) -> Result<Result<Placement, Wait>, String> {
        let sample = self.sample(topic, count).await.map_err(|error| {
            format!(
                "cannot read how the keys of the topic {topic:?} are placed: {error}; partitions.{topic}=N together with \
                 partitioner.{topic}=NAME skips this"
            )
        })?;
        self.is_first(topic, Risk::OtherPartitioner);
        let (placement, finding) = match decide(topic, given, &sample) {
            Decision::Wait(wait) => {
                let finding = (Kind::PartitionerUnknown, wait.why.clone());
                (Err(wait), Some(finding))
            }
            Decision::Use { placement, contradiction, low_count, is_count_uncertain } => {
                if is_count_uncertain {
                    tracing::warn!(target: "malote::kafka", topic, count = placement.partitions,
                        "cannot tell which partition count placed the topic's earlier records. If it was another, keys move; \
                         set partitions.{topic} to that count");
                }
                let contradiction = if !self.config.has_topic_partitioner(topic) {
                    contradiction.map(|says| format!("{says}. {}", how_to_choose(topic)))
                } else {
                    // the operator has chosen, so this is no finding
                    if let Some(says) = contradiction {
                        tracing::warn!(target: "malote::kafka", topic, "{says}. partitioner.{topic} accepts that");
                    }
                    None
                };
                let summary = joined([low_count, contradiction]);
                if let Some(summary) = &summary {
                    tracing::warn!(target: "malote::kafka", topic, "{summary}");
                }
                (Ok(placement), summary.map(|summary| (Kind::PartitionerDiffers, summary)))
            }
        };
        // Only a new choice ends a finding: a later sample without a contradiction may just be too short.
        if let Some(store) = store
            && (finding.is_some() || given.is_new)
        {
            report(store, topic, finding.as_ref().map(|(kind, summary)| (*kind, summary.as_str()))).await;
        }
        Ok(placement)
    }

    /// Notes how many partitions are used, unless another publisher was first. Returns the noted count.
    fn pin(&self, topic: &str, partitions: u32) -> u32 {
        let mut known = lock(&self.known);
        let Some(known) = known.get_mut(topic) else { return partitions };
        let pinned = *known.pinned.get_or_insert(partitions);
        self.warn_if_outgrown(topic, *known);
        pinned
    }

    pub(super) fn warn_if_outgrown(&self, topic: &str, Known { count, pinned }: Known) {
        if let Some(pinned) = pinned.filter(|pinned| *pinned < count)
            && self.is_first(topic, Risk::Outgrown(count))
        {
            tracing::warn!(target: "malote::kafka", topic, count, pinned, "{}", outgrown(topic, count, pinned));
        }
    }

    pub(crate) fn outgrown(&self) -> Vec<(String, u32)> {
        let is_outgrown = |(topic, known): &(&String, &Known)| {
            known.pinned.or(self.config.configured_partitions(topic)).is_some_and(|used| used < known.count)
        };
        lock(&self.known).iter().filter(is_outgrown).map(|(topic, known)| (topic.clone(), known.count)).collect()
    }
}

/// Stores a topic's placement in place of `before`.
async fn save(
    store: &dyn Placements,
    topic: &str,
    placement: Placement,
    before: Option<&StoredPlacement>,
) -> Result<(), String> {
    let (partitioner, partitions) = (placement.partitioner.name(), placement.partitions);
    if !store.save_placement(topic, &placement.to_stored(), before).await.map_err(|error| chain(&error))? {
        return Err(format!("another relay has just stored the partitioner of the topic {topic:?}"));
    }
    let differs = |before: &StoredPlacement| {
        before.partitioner.as_deref() != Some(partitioner) || before.partitions != partitions
    };
    if before.is_some_and(|before| before.partitioner.is_some() && differs(before)) {
        tracing::warn!(target: "malote::kafka", topic, partitioner, partitions,
            "the topic's partitioner or partition count has changed, so keys move to other partitions");
    } else {
        tracing::info!(target: "malote::kafka", topic, partitioner, partitions, "stored the topic's partitioner");
    }
    Ok(())
}

/// A relay's role may lack the right to store findings, which must not stop it.
async fn report(store: &dyn Placements, topic: &str, finding: Option<(Kind, &str)>) {
    if let Err(error) = store.report_partitioner(topic, finding).await {
        tracing::warn!(target: "malote::kafka", topic, "cannot update the finding on the topic's partitioner: {}", chain(&error));
    }
}
