//! The checks of `malote doctor`: a service's topics, and the rights of the transport's principal.

use super::{
    COMPACTED, Layout, Topics, UNREPLICATED,
    placement::{Decision, decide, how_to_choose, outgrown, unchecked},
    retention::Settings,
};
use malote_core::{
    TransportError,
    inspect::{
        Finding,
        Severity::{self, Fault, Fine, Warning},
    },
    internal::StoredPlacements,
};
use std::collections::BTreeSet;

/// A severity and its explanation.
type Verdict = (Severity, String);

impl Topics {
    pub(crate) async fn doctor(
        &self,
        group: &str,
        consumed: &[String],
        published: &[String],
        placements: Option<&StoredPlacements>,
    ) -> Result<Vec<Finding>, TransportError> {
        let topics: Vec<String> =
            consumed.iter().chain(published).cloned().collect::<BTreeSet<_>>().into_iter().collect();
        let (layouts, settings) = (self.layouts().await?, self.settings(&topics).await?);
        let mut findings = Vec::new();
        let mut add = |what: &str, (grade, says): Verdict| findings.push(Finding { grade, what: what.into(), says });
        for topic in &topics {
            let Some(layout) = layouts.get(topic) else {
                add("topic", self.check_missing(topic, consumed.contains(topic)).await?);
                continue;
            };
            let mut verdicts = check_settings(layout, settings.get(topic));
            if layout.is_led && consumed.contains(topic) {
                verdicts.extend(self.check_read(topic).await?);
            }
            if layout.is_led && published.contains(topic) && self.config.configured_partition_header(topic).is_none() {
                verdicts.extend(self.check_placement(topic, layout.count, placements).await);
            }
            if verdicts.is_empty() {
                let Layout { count, replicas, .. } = layout;
                verdicts.push((Fine, format!("{count} partitions, replication factor {replicas}, not compacted")));
            }
            verdicts.into_iter().for_each(|(grade, says)| add("topic", (grade, format!("{topic}: {says}"))));
        }
        if let Some(topic) = consumed.iter().find(|topic| layouts.contains_key(*topic)) {
            add("group", self.check_group(group, topic).await?);
        }
        if !published.is_empty() {
            add("Kafka rights", (Warning, "unknown: Write cannot be checked without publishing".into()));
        }
        Ok(findings)
    }

    async fn check_missing(&self, topic: &str, is_consumed: bool) -> Result<Verdict, TransportError> {
        Ok(match self.is_hidden(topic).await? {
            true => (Fault, format!("{topic}: access denied; grant {}", if is_consumed { "Read" } else { "Write" })),
            false => (Warning, format!("{topic}: missing; the service creates it if it has the right Create")),
        })
    }

    async fn check_read(&self, topic: &str) -> Result<Option<Verdict>, TransportError> {
        Ok(match self.may_read(topic).await? {
            Ok(true) => None,
            Ok(false) => Some((Fault, "cannot be consumed; grant Read".into())),
            Err(error) => Some((Warning, format!("unknown whether it can be consumed: {error}"))),
        })
    }

    /// Predicts the relay's placement, and compares it with the topic's last records.
    async fn check_placement(&self, topic: &str, count: u32, stored: Option<&StoredPlacements>) -> Vec<Verdict> {
        let given = match self.given(topic, count, stored) {
            Ok(given) => given,
            Err(why) => return vec![(Fault, why)],
        };
        let sample = match self.sample(topic, count).await {
            Ok(sample) => sample,
            Err(error) => return vec![(Warning, format!("unknown how its keys are placed: {error}"))],
        };
        let (placement, contradiction, low_count, is_count_uncertain) = match decide(topic, &given, &sample) {
            Decision::Use { placement, contradiction, low_count, is_count_uncertain } => {
                (placement, contradiction, low_count, is_count_uncertain)
            }
            Decision::Wait(wait) => return vec![(Fault, wait.why)],
        };
        let advice = match self.config.has_topic_partitioner(topic) {
            true => "Check the setting, unless those are another producer's keys or precede it".to_owned(),
            false => how_to_choose(topic),
        };
        let mut verdicts = Vec::from_iter(contradiction.map(|says| (Warning, format!("{says}. {advice}"))));
        if verdicts.is_empty() && sample.has_hidden_keys() && !self.config.has_topic_partitioner(topic) {
            let says = unchecked(topic, placement.partitioner);
            verdicts.push(match stored {
                // the records may be the publisher's own; if they were not, the relay has stored a finding
                Some(_) => (Fine, says),
                None => (Warning, format!("{says}. {advice}")),
            });
        }
        if let Some(says) = low_count {
            verdicts.push((Warning, says));
        } else if placement.partitions < count {
            verdicts.push((Warning, outgrown(topic, count, placement.partitions)));
        } else if is_count_uncertain {
            verdicts.push((
                Warning,
                format!("unknown whether partitions were added; grant Read, or set partitions.{topic}"),
            ));
        }
        verdicts
    }

    async fn check_group(&self, group: &str, topic: &str) -> Result<Verdict, TransportError> {
        let topic = topic.to_owned();
        Ok(match self.probe(group, move |probe| probe.may_describe_group(&topic)).await? {
            Ok(true) => (Fine, format!("{group}: Describe is granted; Read cannot be checked without joining")),
            Ok(false) => (Fault, format!("{group}: access denied; grant Read on the group")),
            Err(error) => (Warning, format!("{group}: unknown whether it is accessible: {error}")),
        })
    }
}

fn check_settings(layout: &Layout, settings: Option<&Settings>) -> Vec<Verdict> {
    let (replicas, min_in_sync) = (layout.replicas, settings.and_then(|settings| settings.min_in_sync));
    let checks = [
        (!layout.is_led, Fault, "a partition has no leader"),
        (layout.is_unreplicated, Warning, UNREPLICATED),
        (settings.is_none(), Warning, "unknown retention, compaction and min.insync.replicas; grant DescribeConfigs"),
        (settings.is_some_and(|settings| settings.is_compacted), Warning, COMPACTED),
        (
            replicas > 2 && min_in_sync == Some(1),
            Warning,
            "min.insync.replicas is 1, so an acknowledged event may be on one disk only; set it to 2",
        ),
        (
            min_in_sync.is_some_and(|least| least > replicas),
            Warning,
            "min.insync.replicas exceeds the replication factor, so brokers may reject every record",
        ),
    ];
    checks.into_iter().filter(|(applies, ..)| *applies).map(|(_, grade, says)| (grade, says.to_owned())).collect()
}
