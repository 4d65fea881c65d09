//! A member's read-ahead buffer.
//!
//! ```text
//!   appended here ──────────┐ at the offset that comes next
//!                           ├──▶ buffer ──▶ next()
//!   log ───read for those ──┘
//!          that are behind
//! ```

use super::{
    MemberState,
    partitions::{Owned, Phase},
};
use crate::{
    event::{RawRecord, RecordOffset},
    transport::Delivery,
};
use bytes::Bytes;
use std::{
    collections::{HashMap, VecDeque},
    ops::Bound,
    sync::Arc,
};

/// What is read ahead at most, over all partitions.
const MAX_RECORDS: usize = 1024;
const MAX_BYTES: usize = 8 << 20;
/// What is read of one partition before the next one has its turn.
pub const READ_BATCH: usize = 256;

/// A record that was read ahead.
pub(super) struct BufferedRecord {
    partition: i64,
    delivery: Delivery,
    size: usize,
}

/// Records of a partition from one offset on.
#[derive(Clone, Copy)]
pub struct ReadRange {
    /// The partition's number in the log.
    pub partition: i64,
    epoch: i64,
    /// The first offset.
    pub from: i64,
}

/// Records that were removed unread. A member that stores no offsets logs this, and continues after them.
#[allow(missing_docs)]
pub struct Loss<'m> {
    pub topic: &'m str,
    pub partition: i32,
    pub first: i64,
    pub last: i64,
}

impl Loss<'_> {
    /// The text to log.
    pub const MESSAGE: &'static str = "records were removed before this group read them; continuing at the oldest remaining \
                                       one. `malote replay` republishes events that are still in the outbox";
}

/// A record that this process has appended.
pub struct Appended {
    /// The partition's number in the log.
    pub partition: i64,
    /// Its offset.
    pub offset: i64,
    /// The record.
    pub record: Arc<RawRecord>,
}

fn size(record: &RawRecord) -> usize {
    let length = |part: &Option<Bytes>| part.as_ref().map_or(0, Bytes::len);
    let headers: usize = record.headers.iter().map(|(name, value)| name.len() + value.len()).sum();
    length(&record.key) + headers + length(&record.payload)
}

impl MemberState {
    /// Takes what is next for the handler.
    pub fn take(&mut self, most: usize) -> Vec<Delivery> {
        let (mut taken, mut paused) = (Vec::new(), VecDeque::new());
        while taken.len() < most
            && let Some(buffered) = self.buffer.pop_front()
        {
            if self.paused.contains(&buffered.partition) {
                paused.push_back(buffered);
                continue;
            }
            self.bytes -= buffered.size;
            if let Some(owned) = self.owned.get_mut(&buffered.partition) {
                (owned.delivered, owned.in_use) = (buffered.delivery.place.offset + 1, true);
            }
            taken.push(buffered.delivery);
        }
        paused.append(&mut self.buffer);
        self.buffer = paused;
        taken
    }

    /// Pauses these partitions and resumes all others.
    pub fn hold(&mut self, partitions: &[(String, i32)]) {
        let is_paused = |owned: &Owned| partitions.iter().any(|(topic, n)| owned.number == *n && owned.topic == *topic);
        self.paused =
            self.owned.iter().filter(|(_, owned)| is_paused(owned)).map(|(partition, _)| *partition).collect();
    }

    /// What waits and may be given, in records and bytes.
    fn waiting(&self) -> (usize, usize) {
        if self.paused.is_empty() {
            return (self.buffer.len(), self.bytes);
        }
        let open = self.buffer.iter().filter(|buffered| !self.paused.contains(&buffered.partition));
        open.fold((0, 0), |(records, bytes), buffered| (records + 1, bytes + buffered.size))
    }

    /// Whether another read fits. Appends leave this much room for lagging partitions.
    fn has_room(records: usize, bytes: usize) -> bool {
        records + READ_BATCH <= MAX_RECORDS && bytes < MAX_BYTES
    }

    /// The partition of which something is to be read next, if there is room: each that is behind in turn.
    pub fn wanted(&self) -> Option<i64> {
        let (records, bytes) = self.waiting();
        if !Self::has_room(records, bytes) {
            return None;
        }
        let behind =
            |(partition, owned): &(&i64, &Owned)| owned.behind && owned.is_open() && !self.paused.contains(partition);
        let after = self.owned.range((Bound::Excluded(self.turn), Bound::Unbounded)).find(behind);
        after.or_else(|| self.owned.range(..=self.turn).find(behind)).map(|(partition, _)| *partition)
    }

    /// What is to be read for it next.
    pub fn next_read(&mut self) -> Option<ReadRange> {
        let partition = self.wanted()?;
        self.turn = partition;
        let owned = self.owned.get_mut(&partition)?;
        // before it is read: what comes meanwhile is not seen by that read
        owned.behind = false;
        Some(ReadRange { partition, epoch: owned.epoch, from: owned.fetch })
    }

    /// Marks a range as unread again, after a failed read.
    pub fn put_back(&mut self, range: ReadRange) {
        self.owned.get_mut(&range.partition).into_iter().for_each(|owned| owned.behind = true);
    }

    fn push(&mut self, partition: i64, offset: i64, record: RawRecord) {
        let Some(owned) = self.owned.get_mut(&partition) else { return };
        owned.fetch = offset + 1;
        let place = RecordOffset {
            topic: owned.topic.clone(),
            partition: owned.number,
            offset,
            assignment: owned.epoch as u64,
        };
        let size = size(&record);
        self.bytes += size;
        self.buffer.push_back(BufferedRecord { partition, delivery: Delivery { place, record }, size });
    }

    /// Buffers new records that directly follow what was read. Returns whether there were any.
    pub fn offer(&mut self, records: &[Appended]) -> bool {
        let (mut waiting, mut bytes) = self.waiting();
        let mut any = false;
        for Appended { partition, offset, record } in records {
            let is_open = !self.paused.contains(partition) && Self::has_room(waiting, bytes);
            let Some(owned) = self.owned.get_mut(partition).filter(|owned| owned.fetch <= *offset) else { continue };
            if owned.fetch < *offset || !is_open || !owned.is_open() {
                owned.behind = true;
                continue;
            }
            (waiting, bytes, any) = (waiting + 1, bytes + size(record), true);
            self.push(*partition, *offset, RawRecord::clone(record));
        }
        any
    }

    /// Buffers the result of a read, after which there may be `more`. Returns whether any record was new.
    pub fn buffer_rows(&mut self, range: ReadRange, rows: Vec<(i64, RawRecord)>, more: bool) -> bool {
        let Some(owned) = self.owned.get_mut(&range.partition).filter(|owned| owned.epoch == range.epoch) else {
            return false;
        };
        owned.behind |= more;
        // what was read ahead has been dropped meanwhile
        if owned.fetch < range.from || !owned.is_open() {
            owned.behind = true;
            return false;
        }
        // the writer may have given some of them already
        let fetch = owned.fetch;
        let mut any = false;
        for (offset, record) in rows.into_iter().filter(|(offset, _)| *offset >= fetch) {
            if let Some(owned) =
                self.owned.get_mut(&range.partition).filter(|owned| self.tracked && owned.fetch < offset)
            {
                owned.phase = Phase::Hole(owned.fetch);
                break;
            }
            any = true;
            self.push(range.partition, offset, record);
        }
        any
    }

    /// The records that are missing before the rows of a read. An operator may have removed them, or retention for a console.
    pub fn loss(&self, range: ReadRange, rows: &[(i64, RawRecord)]) -> Option<Loss<'_>> {
        let Owned { topic, number, .. } = self.owned.get(&range.partition)?;
        let (oldest, _) = rows.first().filter(|(offset, _)| *offset > range.from)?;
        Some(Loss { topic, partition: *number, first: range.from, last: oldest - 1 })
    }

    /// Moves past the missing records from the start of `range` to before `next`, unless the partition has moved on.
    pub fn skip_removed(&mut self, range: ReadRange, next: i64) -> Option<Loss<'_>> {
        let owned = self.owned.get_mut(&range.partition)?;
        if (owned.epoch, owned.fetch) != (range.epoch, range.from) || next <= range.from {
            return None;
        }
        (owned.fetch, owned.behind) = (next, true);
        Some(Loss { topic: &owned.topic, partition: owned.number, first: range.from, last: next - 1 })
    }

    /// Marks partitions as behind that end beyond what was read. Returns whether any was newly marked.
    pub fn update_end_offsets(&mut self, ends: &HashMap<i64, i64>) -> bool {
        let mut news = false;
        for (partition, owned) in &mut self.owned {
            if ends.get(partition).is_some_and(|end| *end > owned.fetch) && !owned.behind {
                (owned.behind, news) = (true, true);
            }
        }
        news
    }

    /// Marks a hole at the start of `range`, unless the partition has moved on since that read began.
    pub fn removed(&mut self, range: ReadRange) {
        if let Some(owned) = self.owned.get_mut(&range.partition) {
            let is_current = (owned.epoch, owned.fetch, owned.phase) == (range.epoch, range.from, Phase::Reading);
            if is_current {
                owned.phase = Phase::Hole(range.from);
            }
            owned.behind = true;
        }
    }

    /// Forgets what was read ahead of a partition and not delivered.
    pub(super) fn drop_buffered(&mut self, partition: i64) {
        let mut freed = 0;
        self.buffer.retain(|b| {
            let stays = b.partition != partition;
            freed += if stays { 0 } else { b.size };
            stays
        });
        self.bytes -= freed;
        if let Some(owned) = self.owned.get_mut(&partition) {
            (owned.fetch, owned.behind) = (owned.delivered, true);
            if matches!(owned.phase, Phase::Hole(_)) {
                owned.phase = Phase::Reading;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::log::Assigned;

    const PARTITIONS: i64 = 3;

    type Rows = Vec<(i64, RawRecord)>;

    /// A log in memory, with one member and the two threads that serve it.
    #[derive(Default)]
    struct Log {
        member: MemberState,
        /// How many records each partition has.
        ends: [i64; PARTITIONS as usize],
        /// What the reader has begun to read, with what it saw.
        reading: Option<(ReadRange, Rows)>,
        given: [Vec<i64>; PARTITIONS as usize],
    }

    impl Log {
        fn assign(&mut self, leaving: impl Fn(i64) -> bool) {
            let assigned = |partition| Assigned {
                partition,
                topic: "t".into(),
                number: partition as i32,
                next: 0,
                epoch: 1,
                leaving: leaving(partition),
            };
            self.member.assign((0..PARTITIONS).map(assigned).collect());
        }

        fn append(&mut self, partition: i64, records: i64) {
            let end = &mut self.ends[partition as usize];
            let record = Arc::new(RawRecord::default());
            let new = (*end..*end + records).map(|offset| Appended { partition, offset, record: record.clone() });
            *end += records;
            self.member.offer(&new.collect::<Vec<_>>());
        }

        fn begin_read(&mut self) {
            if let Some(range) = self.reading.is_none().then(|| self.member.next_read()).flatten() {
                let end = self.ends[range.partition as usize].min(range.from + READ_BATCH as i64);
                let rows = (range.from..end).map(|offset| (offset, RawRecord::default()));
                self.reading = Some((range, rows.collect()));
            }
        }

        fn end_read(&mut self) {
            if let Some((range, rows)) = self.reading.take() {
                let more = rows.len() == READ_BATCH;
                self.member.buffer_rows(range, rows, more);
            }
        }

        fn take(&mut self, most: usize) -> bool {
            let taken = self.member.take(most);
            taken.iter().for_each(|one| self.given[one.place.partition as usize].push(one.place.offset));
            !taken.is_empty()
        }
    }

    /// Whatever is appended, read, held and handed over meanwhile: each record is given once, in order.
    #[test]
    fn every_record_is_given_once_and_in_order() {
        let mut random = fastrand::Rng::with_seed(11);
        for _ in 0..100 {
            let mut log = Log::default();
            log.assign(|_| false);
            for _ in 0..random.usize(1..200) {
                let partition = random.i64(0..PARTITIONS);
                match random.u8(0..12) {
                    0..3 => log.append(partition, random.i64(1..400)),
                    3..5 => log.begin_read(),
                    5..7 => log.end_read(),
                    7..10 => drop(log.take(random.usize(1..300))),
                    10 => log.member.hold(&[("t".into(), partition as i32)][..random.usize(0..2)]),
                    _ => {
                        let leaves = random.bool();
                        log.assign(|one| leaves && one == partition);
                    }
                }
            }
            log.member.hold(&[]);
            log.assign(|_| false);
            while {
                log.end_read();
                log.begin_read();
                log.take(usize::MAX) || log.reading.is_some()
            } {}
            for (given, end) in log.given.iter().zip(log.ends) {
                assert_eq!(*given, (0..end).collect::<Vec<_>>());
            }
        }
    }
}
