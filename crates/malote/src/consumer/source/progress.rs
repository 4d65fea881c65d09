//! Tracks which offsets of each partition may be acknowledged, while records finish out of order.

use malote_core::{RecordOffset, internal::AssignedPartition};
use std::collections::{HashMap, VecDeque};

/// How many records of a partition may overtake a sidecar's unfinished one. Elsewhere a record can crash the process, and must then
/// be among the first of its partition to be found.
const MAX_OVERTAKING: usize = 10_000;

/// The received records of each partition, from the oldest unfinished one on, and how many of them may be overtaking.
#[derive(Default)]
pub(in crate::consumer) struct Progress(HashMap<(String, i32), PartitionRecords>, usize);

#[derive(Default)]
struct PartitionRecords {
    assignment: u64,
    /// In order of their offsets.
    records: VecDeque<TrackedRecord>,
    /// How many of them are done.
    done: usize,
}

struct TrackedRecord {
    offset: i64,
    done: bool,
}

impl Progress {
    pub fn new(is_sidecar: bool) -> Self {
        Self(HashMap::new(), if is_sidecar { MAX_OVERTAKING } else { 0 })
    }

    /// The records of a partition that count against the fetch limits.
    fn counted(&self, tracked: &PartitionRecords) -> usize {
        let is_held_up = tracked.records.front().is_some_and(|first| !first.done);
        tracked.records.len() - if is_held_up { tracked.done.min(self.1) } else { 0 }
    }

    /// Tracks a record. Those of an earlier assignment of its partition are forgotten: they are delivered again.
    pub(super) fn received(&mut self, place: &RecordOffset) {
        let at = (place.topic.clone(), place.partition);
        let assignment = place.assignment;
        let tracked = self.0.entry(at).or_insert_with(|| PartitionRecords { assignment, ..Default::default() });
        let follows = tracked.records.back().is_none_or(|last| last.offset < place.offset);
        if tracked.assignment != assignment || !follows {
            *tracked = PartitionRecords { assignment, ..Default::default() };
        }
        tracked.records.push_back(TrackedRecord { offset: place.offset, done: false });
    }

    /// A record is done; one of a former assignment is ignored.
    pub fn done(&mut self, place: &RecordOffset) {
        let Some(tracked) = self.0.get_mut(&(place.topic.clone(), place.partition)) else { return };
        if tracked.assignment == place.assignment
            && let Ok(at) = tracked.records.binary_search_by_key(&place.offset, |record| record.offset)
        {
            tracked.done += usize::from(!std::mem::replace(&mut tracked.records[at].done, true));
        }
    }

    /// Removes each partition's leading finished records, and returns the last offset of each.
    pub(super) fn take_acknowledgeable(&mut self) -> Vec<RecordOffset> {
        let settled = self.0.iter().filter_map(|((topic, partition), tracked)| {
            let last = tracked.records.iter().take_while(|record| record.done).last();
            let (topic, assignment) = (topic.clone(), tracked.assignment);
            Some(RecordOffset { topic, partition: *partition, offset: last?.offset, assignment })
        });
        let settled = settled.collect();
        for tracked in self.0.values_mut() {
            while tracked.records.pop_front_if(|record| record.done).is_some() {
                tracked.done -= 1;
            }
        }
        self.0.retain(|_, tracked| !tracked.records.is_empty());
        settled
    }

    /// The partitions with unacknowledged records.
    pub(super) fn partitions(&self) -> impl Iterator<Item = AssignedPartition> {
        self.0.iter().map(|((topic, partition), tracked)| AssignedPartition {
            topic: topic.clone(),
            partition: *partition,
            assignment: tracked.assignment,
            rejected: false,
        })
    }

    /// Forgets the unacknowledged records of an assignment, and returns the last one's offset.
    pub(super) fn forget(&mut self, assigned: &AssignedPartition) -> Option<i64> {
        let at = (assigned.topic.clone(), assigned.partition);
        self.0.get(&at).filter(|tracked| tracked.assignment == assigned.assignment)?;
        self.0.remove(&at)?.records.back().map(|last| last.offset)
    }

    /// Returns the partitions with at least `from` unacknowledged records, and the highest count among the others.
    pub(super) fn full(&self, from: usize) -> (Vec<(String, i32)>, usize) {
        let (full, others): (Vec<_>, Vec<_>) = self.0.iter().partition(|(_, tracked)| self.counted(tracked) >= from);
        let mut full: Vec<_> = full.into_iter().map(|(at, _)| at.clone()).collect();
        full.sort_unstable();
        (full, others.into_iter().map(|(_, tracked)| self.counted(tracked)).max().unwrap_or(0))
    }

    /// Whether some partition has at least `from` unacknowledged records, the first of them done.
    pub(super) fn has_acknowledgeable(&self, from: usize) -> bool {
        self.0
            .values()
            .any(|tracked| tracked.records.len() >= from && tracked.records.front().is_some_and(|first| first.done))
    }

    /// The number of unacknowledged records in the partition of this offset.
    pub fn open_in(&self, offset: &RecordOffset) -> usize {
        self.0.get(&(offset.topic.clone(), offset.partition)).map_or(0, |tracked| self.counted(tracked))
    }

    /// The number of unacknowledged records.
    pub fn open(&self) -> usize {
        self.0.values().map(|tracked| self.counted(tracked)).sum()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::{BTreeMap, BTreeSet};

    fn place(partition: i32, offset: i64, assignment: u64) -> RecordOffset {
        RecordOffset { topic: "t".into(), partition, offset, assignment }
    }

    fn settled(progress: &mut Progress) -> BTreeMap<i32, i64> {
        progress.take_acknowledgeable().into_iter().map(|place| (place.partition, place.offset)).collect()
    }

    #[test]
    fn nothing_is_settled_past_the_oldest_that_is_not_done() {
        let mut random = fastrand::Rng::with_seed(7);
        for _ in 0..300 {
            let (mut progress, mut open, mut acknowledged) = (Progress::default(), BTreeSet::new(), BTreeMap::new());
            let mut next = [0, 100];
            for _ in 0..200 {
                let partition = random.i32(0..2);
                let offset = &mut next[partition as usize];
                if random.bool() {
                    *offset += random.i64(1..4); // some offsets hold no record
                    progress.received(&place(partition, *offset, 1));
                    open.insert((partition, *offset));
                } else if let Some(&one) = random.choice(open.iter()) {
                    open.remove(&one);
                    progress.done(&place(one.0, one.1, 1));
                }
                acknowledged.extend(settled(&mut progress));
                for (partition, offset) in &acknowledged {
                    let oldest = open.iter().find(|one| one.0 == *partition);
                    assert!(oldest.is_none_or(|oldest| offset < &oldest.1), "{offset} with {oldest:?} in flight");
                }
            }
            for one in open {
                progress.done(&place(one.0, one.1, 1));
            }
            acknowledged.extend(settled(&mut progress));
            for (partition, last) in acknowledged {
                assert_eq!(last, next[partition as usize], "all done, all settled");
            }
            assert_eq!(progress.open(), 0);
        }
    }

    #[test]
    fn what_a_former_assignment_left_settles_nothing() {
        let mut progress = Progress::default();
        progress.received(&place(0, 5, 1));
        progress.received(&place(0, 6, 1));
        // the partition went and came back: 5 is delivered once more
        progress.received(&place(0, 5, 2));
        progress.done(&place(0, 5, 1));
        progress.done(&place(0, 6, 1));
        assert_eq!(settled(&mut progress), BTreeMap::new());
        progress.done(&place(0, 5, 2));
        assert_eq!(settled(&mut progress), [(0, 5)].into());
    }

    #[test]
    fn records_that_come_again_under_one_assignment_are_open_again() {
        let mut progress = Progress::default();
        for offset in [5, 6, 5] {
            progress.received(&place(0, offset, 1));
        }
        progress.done(&place(0, 6, 1));
        assert_eq!(settled(&mut progress), BTreeMap::new());
        progress.done(&place(0, 5, 1));
        assert_eq!(settled(&mut progress), [(0, 5)].into());
    }
}
