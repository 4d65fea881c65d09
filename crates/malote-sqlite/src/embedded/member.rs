//! A group member in this process: its partitions and its read-ahead buffer.
//!
//! ```text
//!   appended here ──────────┐ at the offset that comes next
//!                           ├──▶ buffer ──▶ next()
//!   file ──read for those ──┘
//!          that are behind
//! ```

use super::{
    append::Appended,
    groups::{Assignment, Membership},
};
use bytes::Bytes;
use malote_core::{Delivery, RawRecord, RecordOffset, TransportError, internal::AssignedPartition};
use std::{
    collections::{BTreeMap, HashMap, HashSet, VecDeque},
    ops::Bound,
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};
use tokio::sync::Notify;

/// What is read ahead at most, over all partitions.
const MAX_RECORDS: usize = 1024;
const MAX_BYTES: usize = 8 << 20;
/// What is read of one partition before the next one has its turn.
pub(super) const READ_BATCH: usize = 256;

/// What a subscription, the writer and the reader share.
pub(super) struct Member {
    pub(super) group: String,
    pub(super) topics: Vec<String>,
    state: Mutex<MemberState>,
    /// There is something for `next()`.
    pub(super) ready: Notify,
    /// A partition may be waiting for its start.
    pub(super) changed: Notify,
}

#[derive(Default)]
pub(super) struct MemberState {
    /// None before it has joined and after it has left.
    pub(super) who: Option<Membership>,
    /// Whether the consumer stores its offsets, and decides where partitions start.
    pub(super) tracked: bool,
    owned: BTreeMap<i64, Owned>,
    buffer: VecDeque<BufferedRecord>,
    bytes: usize,
    /// Paused partitions.
    paused: HashSet<i64>,
    pub(super) failure: Option<TransportError>,
    /// The partition that was read last.
    turn: i64,
}

/// A record that was read ahead.
struct BufferedRecord {
    partition: i64,
    delivery: Delivery,
    size: usize,
}

/// A partition that the member has.
struct Owned {
    topic: String,
    number: i32,
    epoch: i64,
    /// The offset that comes next into the buffer.
    fetch: i64,
    /// Whether there may be records in the file from there on.
    behind: bool,
    /// Records below are with the handler, or were.
    delivered: i64,
    /// Records below are acknowledged.
    acknowledged: i64,
    /// Since when another member should have it.
    leaving: Option<Instant>,
    phase: Phase,
}

/// Whether a partition is read.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    /// It waits for its start.
    Assigned,
    Reading,
    /// The record at this offset is gone. The partition waits for a new start once the earlier ones are acknowledged.
    Hole(i64),
}

/// A row of the member's assignments.
pub(super) struct Assigned {
    pub(super) partition: i64,
    pub(super) topic: String,
    pub(super) number: i32,
    pub(super) next: i64,
    pub(super) epoch: i64,
    pub(super) leaving: bool,
}

/// Records of a partition from one offset on.
#[derive(Clone, Copy)]
pub(super) struct ReadRange {
    pub(super) partition: i64,
    epoch: i64,
    pub(super) from: i64,
}

fn size(record: &RawRecord) -> usize {
    let length = |part: &Option<Bytes>| part.as_ref().map_or(0, Bytes::len);
    let headers: usize = record.headers.iter().map(|(name, value)| name.len() + value.len()).sum();
    length(&record.key) + headers + length(&record.payload)
}

impl Owned {
    /// Whether more of it may be buffered.
    fn is_open(&self) -> bool {
        self.phase == Phase::Reading && self.leaving.is_none()
    }
}

impl Member {
    pub(super) fn new(group: &str, topics: &[String], tracked: bool) -> Self {
        let (group, topics) = (group.to_owned(), topics.to_vec());
        let state = Mutex::new(MemberState { tracked, ..MemberState::default() });
        Self { group, topics, state, ready: Notify::new(), changed: Notify::new() }
    }

    pub(super) fn state(&self) -> MutexGuard<'_, MemberState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Tells the subscription what went wrong; the log goes on trying.
    pub(super) fn fail(&self, error: &dyn std::error::Error) {
        let doing = format!("reading the log for group {:?}", self.group);
        self.state().failure = Some(TransportError::transient(doing, error.to_string()));
        self.ready.notify_one();
    }

    /// Buffers newly appended records that directly follow what was read.
    pub(super) fn offer(&self, records: &[Appended]) {
        let any = self.state().offer(records);
        if any {
            self.ready.notify_one();
        }
    }

    /// Takes what was read from the file. There may be `more`.
    pub(super) fn buffer_rows(&self, range: ReadRange, rows: Vec<(i64, RawRecord)>, more: bool) {
        let any = self.state().buffer_rows(range, rows, more);
        if any {
            self.ready.notify_one();
        }
        self.notify_of_holes();
    }

    /// Stops a partition whose next record, the first of `range`, is gone.
    pub(super) fn removed(&self, range: ReadRange) {
        if let Some(owned) = self.state().owned.get_mut(&range.partition) {
            let is_current = (owned.epoch, owned.fetch, owned.phase) == (range.epoch, range.from, Phase::Reading);
            if is_current {
                owned.phase = Phase::Hole(range.from);
            }
            owned.behind = true;
        }
        self.notify_of_holes();
    }

    /// Takes note of what was acknowledged.
    pub(super) fn acknowledged(&self, handled: &[(Assignment, i64)]) {
        self.state().acknowledged(handled);
        self.notify_of_holes();
    }

    fn notify_of_holes(&self) {
        if self.state().owned.values().any(|owned| matches!(owned.phase, Phase::Hole(_))) {
            self.changed.notify_one();
        }
    }
}

impl MemberState {
    /// Takes what is next for the handler.
    pub(super) fn take(&mut self, most: usize) -> Vec<Delivery> {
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
                owned.delivered = buffered.delivery.place.offset + 1;
            }
            taken.push(buffered.delivery);
        }
        paused.append(&mut self.buffer);
        self.buffer = paused;
        taken
    }

    /// Pauses these partitions and resumes all others.
    pub(super) fn hold(&mut self, partitions: &[(String, i32)]) {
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
    pub(super) fn wanted(&self) -> Option<i64> {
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
    pub(super) fn next_read(&mut self) -> Option<ReadRange> {
        let partition = self.wanted()?;
        self.turn = partition;
        let owned = self.owned.get_mut(&partition)?;
        // before it is read: what comes meanwhile is not seen by that read
        owned.behind = false;
        Some(ReadRange { partition, epoch: owned.epoch, from: owned.fetch })
    }

    /// Marks a range as unread again, after a failed read.
    pub(super) fn put_back(&mut self, range: ReadRange) {
        self.owned.get_mut(&range.partition).into_iter().for_each(|owned| owned.behind = true);
    }

    /// The topic and the number of a partition.
    pub(super) fn name(&self, partition: i64) -> Option<(&str, i32)> {
        self.owned.get(&partition).map(|owned| (&*owned.topic, owned.number))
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

    fn offer(&mut self, records: &[Appended]) -> bool {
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

    fn buffer_rows(&mut self, range: ReadRange, rows: Vec<(i64, RawRecord)>, more: bool) -> bool {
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

    /// Marks partitions as behind that end beyond what was read. Returns whether any was newly marked.
    pub(super) fn update_end_offsets(&mut self, ends: &HashMap<i64, i64>) -> bool {
        let mut news = false;
        for (partition, owned) in &mut self.owned {
            if ends.get(partition).is_some_and(|end| *end > owned.fetch) && !owned.behind {
                (owned.behind, news) = (true, true);
            }
        }
        news
    }

    /// Replaces the member's assignments.
    pub(super) fn assign(&mut self, assigned: Vec<Assigned>) {
        let is_kept =
            |partition: i64, epoch: i64| assigned.iter().any(|a| (a.partition, a.epoch) == (partition, epoch));
        let lost: Vec<i64> =
            self.owned.iter().filter(|(at, owned)| !is_kept(**at, owned.epoch)).map(|(at, _)| *at).collect();
        for partition in lost {
            self.drop_buffered(partition);
            self.owned.remove(&partition);
        }
        for a in assigned {
            let owned = self.owned.entry(a.partition).or_insert_with(|| Owned {
                topic: a.topic,
                number: a.number,
                epoch: a.epoch,
                fetch: a.next,
                behind: true,
                delivered: a.next,
                acknowledged: a.next,
                leaving: None,
                phase: if self.tracked { Phase::Assigned } else { Phase::Reading },
            });
            match (a.leaving, owned.leaving) {
                (true, None) => {
                    owned.leaving = Some(Instant::now());
                    self.drop_buffered(a.partition);
                }
                (false, Some(_)) => owned.leaving = None,
                _ => {}
            }
        }
    }

    /// The partitions that wait for their start.
    pub(super) fn unstarted(&self) -> Vec<AssignedPartition> {
        let unstarted = self.owned.values().filter(|owned| match owned.phase {
            Phase::Assigned => true,
            Phase::Reading => false,
            Phase::Hole(offset) => owned.acknowledged >= offset,
        });
        let describe = |Owned { topic, number, epoch, .. }: &Owned| AssignedPartition {
            topic: topic.clone(),
            partition: *number,
            assignment: *epoch as u64,
            rejected: false,
        };
        unstarted.map(describe).collect()
    }

    /// The offset at which a partition has met a hole.
    pub(super) fn hole(&self, partition: i64) -> Option<i64> {
        let Phase::Hole(offset) = self.owned.get(&partition)?.phase else { return None };
        Some(offset)
    }

    /// Starts to read partitions at these offsets.
    pub(super) fn start(&mut self, starts: &[(Assignment, i64)]) {
        for (held, offset) in starts {
            if let Some(owned) = self.owned.get_mut(&held.partition).filter(|owned| owned.epoch == held.epoch) {
                (owned.delivered, owned.acknowledged, owned.phase) = (*offset, *offset, Phase::Reading);
                self.drop_buffered(held.partition);
            }
        }
    }

    /// A partition, if the member has it under this assignment.
    pub(super) fn find(&self, topic: &str, number: i32, assignment: u64) -> Option<Assignment> {
        let is_it = |owned: &Owned| owned.number == number && owned.topic == topic && owned.epoch as u64 == assignment;
        let (partition, owned) = self.owned.iter().find(|(_, owned)| is_it(owned))?;
        Some(Assignment { partition: *partition, epoch: owned.epoch })
    }

    /// Forgets what was read ahead of a partition and not delivered.
    fn drop_buffered(&mut self, partition: i64) {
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

    /// Partitions that another member should have, once nothing of them is with the handler, or for too long.
    pub(super) fn ready_to_transfer(&self, longest: Duration) -> Vec<Assignment> {
        let is_free = |owned: &Owned| {
            let done = owned.acknowledged >= owned.delivered;
            owned.leaving.is_some_and(|since| done || since.elapsed() >= longest)
        };
        let free = self.owned.iter().filter(|(_, owned)| is_free(owned));
        free.map(|(partition, owned)| Assignment { partition: *partition, epoch: owned.epoch }).collect()
    }

    /// The partitions of these places with the offsets behind them; places of partitions that are the
    /// member's no more, or not under that assignment, are passed over.
    pub(super) fn handled(&self, places: &[RecordOffset]) -> Vec<(Assignment, i64)> {
        let mut handled: HashMap<i64, (Assignment, i64)> = HashMap::new();
        for place in places {
            if let Some(held) = self.find(&place.topic, place.partition, place.assignment) {
                let entry = handled.entry(held.partition).or_insert((held, 0));
                entry.1 = entry.1.max(place.offset + 1);
            }
        }
        handled.into_values().collect()
    }

    fn acknowledged(&mut self, handled: &[(Assignment, i64)]) {
        for (held, next) in handled {
            if let Some(owned) = self.owned.get_mut(&held.partition).filter(|owned| owned.epoch == held.epoch) {
                owned.acknowledged = owned.acknowledged.max(*next);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::Arc;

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
