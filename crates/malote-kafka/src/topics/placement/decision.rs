//! Completes a topic's placement from a sample of its keys, or decides that the topic must wait.

use super::{
    Placement,
    messages::{
        count_differs, encoded, how_to_choose, how_to_correct, how_to_resolve, joined, keyless, misplaced,
        placed_without_keys, structured, unchecked,
    },
};
use crate::{
    Partitioner,
    topics::sample::{Evidence, Sample},
};

/// The parts of a placement that need no sample.
pub(in crate::topics) struct Given {
    pub(in crate::topics) partitioner: Option<Partitioner>,
    pub(in crate::topics) partitions: Option<u32>,
    /// Whether the publisher is known to have placed no key yet. Otherwise, it may have used Java's hash, and must keep that.
    pub(super) may_adopt: bool,
    /// Whether the sample can stop the topic. It cannot once the publisher has used the topic, or the operator has named it.
    pub(super) may_wait: bool,
    /// Whether the partitioner for all topics would replace a stored one. The sample can stop that too.
    pub(super) replaces_stored: bool,
    /// Whether the count for all topics would leave partitions unused in a topic that is new to the publisher. The sample can stop that.
    pub(super) may_wait_for_count: bool,
    /// Whether the topic's records are sent without a key.
    pub(super) is_keyless: bool,
    /// Whether both parts are set for this very topic.
    pub(super) is_all_named: bool,
    /// Whether the publisher's database has no placement for the topic, or another one.
    pub(super) is_new: bool,
}

impl Given {
    pub(in crate::topics) fn whole(&self) -> Option<Placement> {
        Some(Placement { partitioner: self.partitioner?, partitions: self.partitions? })
    }
}

pub(in crate::topics) enum Decision {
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
pub(in crate::topics) struct Wait {
    pub(in crate::topics) why: String,
    /// Whether only the topic's own setting ends it. Otherwise, a setting for all topics can end it too.
    pub(super) is_lasting: bool,
}

/// Completes a placement from a sample.
pub(in crate::topics) fn decide(topic: &str, given: &Given, sample: &Sample) -> Decision {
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

    // only a new choice can move keys: later, the hidden records may be the publisher's own
    let is_new_choice = given.may_wait || (given.replaces_stored && given.may_adopt);
    let unchecked = (is_new_choice && sample.has_hidden_keys()).then(|| unchecked(topic, partitioner));
    let keyless = match given.is_keyless {
        false => keyless(topic, sample),
        true if given.may_wait => placed_without_keys(topic, sample),
        true => None,
    };
    let contradiction = joined([misplaced, encoded, structured(topic, sample), keyless, unchecked]);
    let is_count_uncertain = inferred.is_uncertain && given.partitions.is_none();
    Decision::Use { placement, contradiction, low_count, is_count_uncertain }
}
