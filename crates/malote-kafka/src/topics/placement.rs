//! Decides by which partitioner, and over how many partitions, a topic's keys are distributed.
//!
//! A key that changes its partition can overtake its own earlier records. So a setting applies as it is, then what the publisher's
//! database has stored, and only then what a [`Sample`] of the topic suggests. The result is stored before the first record is sent.

use super::{
    Known, Risk, Topics,
    probe::{self, Probe},
    sample::{Evidence, Sample},
};
use crate::{Partitioner, lock};
use malote_core::{
    chain,
    internal::{Placements, StoredPlacement, StoredPlacements, diagnosis::Kind},
};
use std::sync::Arc;

/// Stored in place of a partitioner's name while a topic waits for the setting.
const UNDECIDED: &str = "undecided";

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
        StoredPlacement { partitioner: self.partitioner.name().to_owned(), partitions: self.partitions }
    }
}

/// The parts of a placement that need no sample.
pub(super) struct Given {
    pub(super) partitioner: Option<Partitioner>,
    pub(super) partitions: Option<u32>,
    /// Whether the publisher is known to have placed no key yet. Otherwise, it may have used Java's hash, and must keep that.
    may_adopt: bool,
}

impl Given {
    pub(super) fn whole(&self) -> Option<Placement> {
        Some(Placement { partitioner: self.partitioner?, partitions: self.partitions? })
    }
}

pub(super) enum Decision {
    Use {
        placement: Placement,
        /// Describes the sampled keys that are in other partitions.
        contradiction: Option<String>,
        is_count_uncertain: bool,
    },
    /// Nothing may be sent to the topic until its partitioner is set.
    Wait,
}

/// Completes a placement from a sample.
pub(super) fn decide(topic: &str, given: &Given, sample: &Sample) -> Decision {
    let evidence = sample.evidence();
    let partitioner = match (given.partitioner, &evidence) {
        (Some(given), _) => given,
        (None, _) if given.may_adopt && sample.is_mostly_encoded() => return Decision::Wait,
        (None, Evidence::Fits(found)) if given.may_adopt => *found,
        (None, Evidence::FitsNoSingleOne) if given.may_adopt => return Decision::Wait,
        (None, _) => Partitioner::Java,
    };
    let inferred = sample.count_in_use(partitioner, given.may_adopt);
    let placement = Placement { partitioner, partitions: given.partitions.unwrap_or(inferred.count) };
    let contradicting = sample.contradicting(partitioner, placement.partitions);
    let contradiction = (contradicting > 0).then(|| {
        let better = match evidence {
            Evidence::Fits(other) if other != partitioner => format!(". They fit {}", other.name()),
            _ => String::new(),
        };
        format!(
            "malote uses the partitioner {} and {} partitions of the topic {topic}, but {contradicting} of {} sampled keys are in \
             other partitions{better}",
            partitioner.name(),
            placement.partitions,
            sample.keys()
        )
    });
    let encoded = sample.encoded_keys();
    let contradiction = contradiction.or((encoded > 0).then(|| {
        format!("malote writes keys as plain text, but {encoded} of {} sampled keys of the topic {topic} are binary or JSON", sample.keys())
    }));
    Decision::Use { placement, contradiction, is_count_uncertain: inferred.is_uncertain && given.partitions.is_none() }
}

pub(super) fn how_to_choose(topic: &str) -> String {
    format!(
        "Once the topic's consumers have caught up, add partitioner.{topic}=NAME to the transport's URL, and restart. NAME is {}",
        Partitioner::NAMES
    )
}

pub(super) fn undecided(topic: &str) -> String {
    format!(
        "the keys in the topic {topic} fit no single known partitioner, or are binary or JSON instead of plain text, so nothing \
         is published to it. {}",
        how_to_choose(topic)
    )
}

impl Topics {
    /// What the settings and the publisher's database say about a topic that has `count` partitions.
    pub(super) fn given(&self, topic: &str, count: u32, stored: Option<&StoredPlacements>) -> Result<Given, String> {
        let configured_partitioner = self.config.configured_partitioner(topic);
        let row = match stored.and_then(|stored| stored.topics.get(topic)) {
            Some(row) if row.partitioner != UNDECIDED => Some(row),
            Some(_) if configured_partitioner.is_none() => return Err(undecided(topic)),
            _ => None,
        };
        let partitioner = match (configured_partitioner, row) {
            (None, Some(StoredPlacement { partitioner: name, .. })) => Some(Partitioner::parse(name).ok_or_else(|| {
                format!("the topic {topic:?} has the partitioner {name:?} of a later release of malote; deploy that release")
            })?),
            (configured, _) => configured,
        };
        let configured = self.config.configured_partitions(topic);
        if let Some(configured) = configured.filter(|configured| *configured > count) {
            return Err(too_few(topic, count, configured));
        }
        // only a recreated topic has fewer partitions than before
        let partitions = configured.or(row.map(|row| row.partitions).filter(|partitions| *partitions <= count));
        Ok(Given { partitioner, partitions, may_adopt: stored.is_some_and(|stored| !stored.is_inherited) })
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
        if self.config.configured_partitioner(topic).is_some() {
            report(store, topic, None).await;
        }
        let placement = match given.whole() {
            Some(placement) => {
                self.compare_in_background(topic, count, given, store.placements());
                placement
            }
            None => match self.infer(topic, count, &given, Some(store)).await? {
                Some(placement) => placement,
                None => {
                    // a later sample may fit only because a busier producer has hidden the other's records
                    let row = StoredPlacement { partitioner: UNDECIDED.into(), partitions: count };
                    store.save_placement(topic, &row, before).await.map_err(|error| chain(&error))?;
                    return Err(undecided(topic));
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
            None => self.infer(topic, count, &given, None).await?.ok_or_else(|| undecided(topic))?.partitions,
        };
        Ok(Placement { partitioner, partitions: self.pin(topic, partitions) })
    }

    /// Another producer may have begun to write since the placement was stored. So each process samples the topic once, but only
    /// for a finding.
    fn compare_in_background(&self, topic: &str, count: u32, given: Given, store: Arc<dyn Placements>) {
        let is_count_settled = given.partitions == Some(count) || self.config.configured_partitions(topic).is_some();
        let is_settled = is_count_settled && self.config.configured_partitioner(topic).is_some();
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

    /// Samples the topic, and reports what contradicts the result. `None` if the topic has to wait.
    async fn infer(
        &self,
        topic: &str,
        count: u32,
        given: &Given,
        store: Option<&dyn Placements>,
    ) -> Result<Option<Placement>, String> {
        let sample = self.sample(topic, count).await.map_err(|error| {
            format!(
                "cannot read how the keys of the topic {topic:?} are placed: {error}; partitions.{topic}=N together with \
                 partitioner.{topic}=NAME skips this"
            )
        })?;
        self.is_first(topic, Risk::OtherPartitioner);
        let (placement, finding) = match decide(topic, given, &sample) {
            Decision::Wait => (None, Some((Kind::PartitionerUnknown, undecided(topic)))),
            Decision::Use { placement, contradiction, is_count_uncertain } => {
                if is_count_uncertain {
                    tracing::warn!(target: "malote::kafka", topic, count = placement.partitions,
                        "cannot tell which partition count placed the topic's earlier records. If it was another, keys move; \
                         set partitions.{topic} to that count");
                }
                let is_unchecked = given.may_adopt && given.partitioner.is_none() && sample.has_hidden_keys();
                let contradiction = contradiction.or(is_unchecked.then(|| unchecked(topic)));
                // with a setting, the operator has chosen
                let summary = if self.config.configured_partitioner(topic).is_none() {
                    contradiction.map(|says| format!("{says}. {}", how_to_choose(topic)))
                } else {
                    let is_open = self.config.configured_partitions(topic).is_none();
                    let differs = is_open && sample.keys_beyond(placement.partitioner, placement.partitions) > 0;
                    differs.then(|| count_differs(topic, count, placement.partitions))
                };
                if let Some(summary) = &summary {
                    tracing::warn!(target: "malote::kafka", topic, "{summary}");
                }
                (Some(placement), summary.map(|summary| (Kind::PartitionerDiffers, summary)))
            }
        };
        // only the setting ends a finding: a sample without a contradiction may just be too short
        if let Some((store, (kind, summary))) = store.zip(finding) {
            report(store, topic, Some((kind, &summary))).await;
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

fn unchecked(topic: &str) -> String {
    format!(
        "malote uses the partitioner java for the topic {topic}, but lacks the right Read to compare it with the earlier records"
    )
}

fn count_differs(topic: &str, count: u32, used: u32) -> String {
    format!(
        "malote uses {used} of the {count} partitions of the topic {topic}, but another producer uses all. Once the topic's consumers \
         have caught up, add partitions.{topic}={count} to the transport's URL, and restart"
    )
}

fn too_few(topic: &str, count: u32, configured: u32) -> String {
    format!(
        "the topic {topic:?} has {count} partitions and {configured} are configured: add partitions, or set \
         partitions.{topic}={count}"
    )
}

pub(super) fn outgrown(topic: &str, count: u32, used: u32) -> String {
    format!(
        "malote uses {used} of the topic's {count} partitions, so that no key moves. To use all, let consumers catch up, \
         then set partitions.{topic}={count}"
    )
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
    if before.is_some_and(|before| before.partitioner != UNDECIDED) {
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
