//! Decides by which partitioner, and over how many partitions, a topic's keys are distributed.
//!
//! A key that changes its partition can overtake its own earlier records. So a setting applies as it is, then what the publisher's
//! database has stored, and only then what a [`Sample`] of the topic suggests. The result is stored before the first record is sent.
//!
//! The partitioner that is set for all topics is compared with the sample too. Only one that is set for the topic by name says that
//! the operator knows about this topic's keys, so only that overrides a contradiction. The same holds for the partition count.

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
/// Appended to the stored name while a topic waits because the setting for all topics differs from it. If that setting is reverted,
/// only this tells the next process to end the finding.
const CONTESTED: &str = " (contested)";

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
    /// Whether the sample can stop the topic. It cannot once the publisher has used the topic, or the operator has named it.
    may_wait: bool,
    /// Whether the partitioner for all topics would replace a stored one. The sample can stop that too.
    replaces_stored: bool,
    /// Whether the count for all topics would leave partitions unused in a topic that is new to the publisher. The sample can stop that.
    may_wait_for_count: bool,
    /// Whether both parts are set for this very topic.
    is_all_named: bool,
    /// Whether the publisher's database has no placement for the topic, or another one.
    is_new: bool,
}

impl Given {
    pub(super) fn whole(&self) -> Option<Placement> {
        Some(Placement { partitioner: self.partitioner?, partitions: self.partitions? })
    }
}

pub(super) enum Decision {
    Use {
        placement: Placement,
        /// Describes the sampled records that malote's may overtake, unless the count alone explains that.
        contradiction: Option<String>,
        /// Says that another producer uses more partitions, and what to set.
        low_count: Option<String>,
        is_count_uncertain: bool,
    },
    Wait(Wait),
}

/// Nothing may be sent to the topic until a setting changes.
pub(super) struct Wait {
    pub(super) why: String,
    /// Whether only the topic's own setting ends it. Otherwise, a setting for all topics can end it too.
    is_lasting: bool,
}

/// Completes a placement from a sample.
pub(super) fn decide(topic: &str, given: &Given, sample: &Sample) -> Decision {
    let evidence = sample.evidence();
    let partitioner = match (given.partitioner, &evidence) {
        (Some(given), _) => given,
        (None, Evidence::Fits(found)) if given.may_adopt => *found,
        (None, _) => Partitioner::Java,
    };
    let inferred = sample.count_in_use(partitioner, given.may_adopt);
    let placement = Placement { partitioner, partitions: given.partitions.unwrap_or(inferred.count) };
    let has_keys_beyond = !given.is_all_named && sample.keys_beyond(partitioner, placement.partitions) > 0;
    let low_count = has_keys_beyond.then(|| count_differs(topic, sample.count(), placement.partitions));
    let is_only_count_wrong = has_keys_beyond && sample.contradicting(partitioner, sample.count()) == 0;
    let misplaced = if is_only_count_wrong { None } else { misplaced(topic, placement, sample, &evidence) };
    let encoded = encoded(topic, sample);

    let wait = |says: &str, advice: String, is_lasting| {
        let mut why = format!("{says}. Nothing is published to the topic. {advice}");
        why.extend(low_count.iter().map(|says| format!(". Also, {says}")));
        Decision::Wait(Wait { why, is_lasting })
    };
    if let Some(says) = &encoded
        && given.may_wait
        && sample.is_mostly_encoded()
    {
        return wait(says, how_to_choose(topic), true);
    }
    if let Some(says) = &misplaced
        && (given.may_wait || given.replaces_stored)
        && sample.rules_out(partitioner)
    {
        if given.may_wait && evidence == Evidence::FitsNoSingleOne {
            return wait(says, how_to_resolve(topic, sample), true);
        }
        return wait(says, how_to_correct(topic, given, sample), false);
    }
    if let Some(says) = &low_count
        && given.may_wait_for_count
        && sample.rules_out_count(partitioner, placement.partitions)
    {
        let why = format!("{says}. Until then, nothing is published to the topic");
        return Decision::Wait(Wait { why, is_lasting: false });
    }

    let contradiction = joined([misplaced, encoded, structured(topic, sample), keyless(topic, sample)]);
    let is_count_uncertain = inferred.is_uncertain && given.partitions.is_none();
    Decision::Use { placement, contradiction, low_count, is_count_uncertain }
}

fn joined<const N: usize>(statements: [Option<String>; N]) -> Option<String> {
    statements.into_iter().flatten().reduce(|all, next| format!("{all}. Also, {next}"))
}

/// Describes the sampled keys that a placement would move, if there are any.
fn misplaced(topic: &str, placement: Placement, sample: &Sample, evidence: &Evidence) -> Option<String> {
    let Placement { partitioner, partitions } = placement;
    let contradicting = sample.contradicting(partitioner, partitions);
    if contradicting == 0 {
        return None;
    }
    let better = match sample.likeliest_partitioner() {
        _ if sample.is_all_in_first_partition() => ". All sampled keys are in partition 0".to_owned(),
        Some(other) if other != partitioner => format!(". They fit {}", other.name()),
        _ if *evidence == Evidence::FitsNoSingleOne => ". They fit no single known partitioner".to_owned(),
        _ => String::new(),
    };
    Some(format!(
        "malote uses the partitioner {} and {partitions} partitions of the topic {topic}, but {contradicting} of {} sampled keys \
         are in other partitions{better}",
        partitioner.name(),
        sample.keys()
    ))
}

/// Describes the sampled keys that are not plain text, if there are any.
fn encoded(topic: &str, sample: &Sample) -> Option<String> {
    let encoded = sample.encoded_keys();
    if encoded == 0 {
        return None;
    }
    Some(format!(
        "{encoded} of {} sampled keys of the topic {topic} are binary or JSON, but `publish` sends only text keys. Those hash \
         differently, and consumers' key deserializers for binary or JSON keys cannot read them, so change those consumers first",
        sample.keys()
    ))
}

/// Describes the sampled keys that are JSON objects or arrays, if there are any. `publish` can send the same text, so they stop nothing.
fn structured(topic: &str, sample: &Sample) -> Option<String> {
    let structured = sample.structured_keys();
    if structured == 0 {
        return None;
    }
    Some(format!(
        "{structured} of {} sampled keys of the topic {topic} are JSON objects or arrays. A key stays in its partition only if you \
         publish exactly that text, with the same spaces and order of fields",
        sample.keys()
    ))
}

/// Describes the sampled records without a key, if they are the majority. Their order may not matter, so they stop nothing.
fn keyless(topic: &str, sample: &Sample) -> Option<String> {
    let keyless = sample.mostly_keyless()?;
    Some(format!(
        "{keyless} of {} sampled records of the topic {topic} have no key, so malote cannot tell how they were placed. If their \
         producer chooses the partition by an entity, malote's events can overtake that entity's earlier records",
        sample.records
    ))
}

/// The advice if the keys fit no partitioner.
fn how_to_resolve(topic: &str, sample: &Sample) -> String {
    if !sample.is_all_in_first_partition() {
        return how_to_choose(topic);
    }
    format!("{}. To keep all keys in partition 0, add partitions.{topic}=1 too, with any NAME", how_to_choose(topic))
}

/// The advice if the keys rule out the default partitioner, or the one that is set for all topics.
fn how_to_correct(topic: &str, given: &Given, sample: &Sample) -> String {
    // a change of the setting for all topics comes last, because other topics may need it
    let advice = match sample.likeliest_partitioner() {
        Some(likeliest) => format!(
            "To keep the keys in their partitions, add partitioner.{topic}={} to the transport's URL, and restart",
            likeliest.name()
        ),
        None => how_to_choose(topic),
    };
    if given.partitioner.is_none() {
        return advice;
    }
    format!("{advice}. If the parameter partitioner is wrong for all topics, correct or remove it instead")
}

pub(super) fn how_to_choose(topic: &str) -> String {
    format!(
        "Once the topic's consumers have caught up, add partitioner.{topic}=NAME to the transport's URL, and restart. NAME is {}",
        Partitioner::NAMES
    )
}

fn undecided(topic: &str) -> String {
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
        let is_named = self.config.has_topic_partitioner(topic);
        let row = match stored.and_then(|stored| stored.topics.get(topic)) {
            Some(row) if row.partitioner != UNDECIDED => Some(row),
            Some(_) if !is_named => return Err(undecided(topic)),
            _ => None,
        };
        let stored_name = row.map(partitioner_name);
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
                if is_named {
                    report(store, topic, None).await;
                }
                self.compare_in_background(topic, count, given, store.placements());
                placement
            }
            _ => match self.infer(topic, count, &given, Some(store)).await? {
                Ok(placement) => placement,
                Err(Wait { why, is_lasting }) => {
                    let row = match before {
                        // a later sample may fit only because a busier producer has hidden the other's records
                        _ if is_lasting => Some(StoredPlacement { partitioner: UNDECIDED.into(), partitions: count }),
                        Some(before) if given.replaces_stored => Some(contested(before)),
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
                let is_unchecked = given.may_adopt && given.partitioner.is_none() && sample.has_hidden_keys();
                let contradiction = contradiction.or(is_unchecked.then(|| unchecked(topic)));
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

fn partitioner_name(row: &StoredPlacement) -> &str {
    row.partitioner.trim_end_matches(CONTESTED)
}

fn contested(row: &StoredPlacement) -> StoredPlacement {
    StoredPlacement { partitioner: format!("{}{CONTESTED}", partitioner_name(row)), partitions: row.partitions }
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
    let differs = |before: &StoredPlacement| (partitioner_name(before), before.partitions) != (partitioner, partitions);
    if before.is_some_and(|before| before.partitioner != UNDECIDED && differs(before)) {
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
