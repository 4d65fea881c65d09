//! Plans a seek or a rebuild, or refuses it.

use super::{PartitionBounds, Seek, StartPosition};
use crate::text::count;

/// A seek or a rebuild, as an operator has requested it.
#[derive(Clone, Debug, Default)]
pub struct Request {
    /// The new position.
    pub to: StartPosition,
    /// The keys of the subscriptions that move; empty for all.
    pub types: Vec<String>,
    /// The projection, for a rebuild.
    pub projection: Option<String>,
    /// Whether to accept an incomplete history, or repeated effects.
    pub force: bool,
}

/// A consumer's state in a partition.
#[derive(Clone, Debug, Default)]
pub struct Partition {
    /// Its offsets on the transport.
    pub bounds: PartitionBounds,
    /// The first offset that is not handled.
    pub position: i64,
    /// Whether the position is stored for another topic of the same name.
    pub is_foreign: bool,
    /// The inbox may have forgotten records before this offset.
    pub remembered: i64,
    /// Whether compaction may have removed records.
    pub is_compacted: bool,
    /// An unfinished seek.
    pub pending: Option<Seek>,
}

/// A request that is safe to execute.
#[derive(Clone, Debug)]
pub struct Plan {
    /// The request.
    pub request: Request,
    /// Each partition, with its new seek.
    pub partitions: Vec<(Partition, Seek)>,
    /// The risk that `force` has accepted.
    pub forced: Option<String>,
}

impl Request {
    /// Returns the plan, or the reason for a refusal with its fix.
    pub fn plan(&self, partitions: Vec<Partition>) -> Result<Plan, String> {
        let partitions = partitions.into_iter().map(|partition| self.seek(&partition).map(|seek| (partition, seek)));
        let partitions = partitions.collect::<Result<Vec<_>, _>>()?;
        match partitions.iter().find_map(|(partition, seek)| risk(partition, seek)) {
            _ if partitions.is_empty() => Err("the transport has none of its topics; check --transport".into()),
            Some(risk) if !self.force => Err(format!("{risk}; add --force to accept that")),
            forced => Ok(Plan { request: self.clone(), partitions, forced }),
        }
    }

    fn seek(&self, Partition { bounds, position, is_foreign, pending, .. }: &Partition) -> Result<Seek, String> {
        let topic = bounds.topic.clone();
        if *is_foreign || *position > bounds.end {
            return Err(format!(
                "the stored offsets do not match the topic {topic}; check --transport, or resume the consumer once if the \
                 topic was recreated"
            ));
        }
        if let Some(pending) = pending.as_ref().filter(|pending| !self.replaces(pending)) {
            return Err(format!(
                "the {} on {topic} is unfinished; resume the consumer until it ends",
                pending.describe()
            ));
        }
        let origin = pending.as_ref().map_or(*position, |pending| pending.origin.max(*position));
        let target = match self.to {
            StartPosition::Earliest => bounds.first,
            StartPosition::Now => bounds.end,
            StartPosition::At(_) => bounds.at_time,
        };
        // records beyond the stored offset may be handled too, because transactions commit out of order
        let until = if self.projection.is_some() { bounds.end } else { origin.max(target) };
        let (types, projection) = (self.types.clone(), self.projection.clone());
        Ok(Seek { topic, partition: bounds.partition, types, projection, origin, target, until })
    }

    /// Whether it sets a new position for every type of an unfinished seek.
    fn replaces(&self, pending: &Seek) -> bool {
        let has_all = !pending.types.is_empty() && pending.types.iter().all(|key| self.types.contains(key));
        match &pending.projection {
            Some(_) => pending.projection == self.projection,
            None => self.types.is_empty() || has_all,
        }
    }
}

fn risk(partition: &Partition, seek: &Seek) -> Option<String> {
    let PartitionBounds { topic, partition: number, first, .. } = &partition.bounds;
    match seek.projection {
        Some(_) if *first > 0 => Some(format!(
            "the history is incomplete: partition {number} of {topic} no longer has its first {}",
            count(first.unsigned_abs(), "record")
        )),
        Some(_) if partition.is_compacted => {
            Some(format!("the history may be incomplete: {topic} is compacted, or its settings are unreadable"))
        }
        None if seek.target < seek.origin.min(partition.remembered) => Some(format!(
            "the inbox may have forgotten records of {topic} from that time, so events could take effect twice"
        )),
        _ => None,
    }
}

impl Plan {
    /// The name of the action in the audit log.
    pub fn name(&self) -> &'static str {
        if self.request.projection.is_some() { "consumer rebuild" } else { "consumer seek" }
    }

    /// The number of records that the position moves forward, including those of other types.
    pub fn forward(&self) -> u64 {
        self.partitions.iter().map(|(at, seek)| (seek.target - at.position).max(0).unsigned_abs()).sum()
    }

    /// The number of records that are read again.
    pub fn back(&self) -> u64 {
        self.partitions.iter().map(|(_, seek)| (seek.origin - seek.target).max(0).unsigned_abs()).sum()
    }

    /// One line, for the preview and the audit log.
    pub fn summary(&self) -> String {
        let movement = self.partitions.first().map(|(_, seek)| seek.movement(Some(self.request.to)).to_string());
        let distance = match (self.forward(), self.back()) {
            (0, 0) => "position unchanged".to_owned(),
            (0, back) => format!("{} back", count(back, "record")),
            (forward, 0) => format!("{} forward", count(forward, "record")),
            (forward, back) => format!("{} forward and {back} back", count(forward, "record")),
        };
        let forced = self.forced.as_ref().map(|risk| format!("; forced, although {risk}")).unwrap_or_default();
        format!("{}, {distance}{forced}", movement.unwrap_or_default())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rebuild_needs_the_whole_history_unless_it_is_forced() {
        let request = Request { projection: Some("totals".into()), ..Request::default() };
        for (first, is_compacted) in [(1, false), (0, true)] {
            let bounds = PartitionBounds { first, end: 5, ..PartitionBounds::default() };
            let partitions = vec![Partition { bounds, position: 5, is_compacted, ..Partition::default() }];
            assert!(request.plan(partitions.clone()).unwrap_err().contains("incomplete"));
            assert!(Request { force: true, ..request.clone() }.plan(partitions).unwrap().summary().contains("forced"));
        }
    }
}
