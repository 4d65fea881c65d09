//! Which rows of the outbox a replay sends again.

use super::{Acted, OutboxRow, Refused, Replay};
use crate::{
    delivery::positions::ONLY_FOR,
    event::Envelope,
    relay::{Window, exchange::Read},
    store::Replayed,
};
use chrono::{DateTime, Utc};
use std::{collections::BTreeSet, mem};

/// A replay on its way through the outbox, a few rows at a time:
///
/// ```text
///   above ──▶ list rows ──▶ look: which are read ──▶ choose: what is sent ──▶ write it, and once more
/// ```
#[derive(Debug)]
pub struct Replaying {
    how: Replay,
    /// Whether unpublished rows are included.
    pending: bool,
    /// The start of the period in which consumers certainly deduplicate; `None` if that is not checked.
    since: Option<DateTime<Utc>>,
    above: i64,
    last: i64,
    sent: Replayed,
    forgotten: BTreeSet<i64>,
    acted: Acted,
}

impl Replaying {
    /// Starts a replay that ends at position `last`, so that the appended copies are not copied again.
    pub fn new(how: Replay, pending: bool, last: i64, since: Option<DateTime<Utc>>) -> Self {
        let (sent, forgotten, acted) = Default::default();
        Self { how, pending, since, above: 0, last, sent, forgotten, acted }
    }

    /// The position after which the next step lists rows; `None` when the replay is complete.
    pub fn above(&self) -> Option<i64> {
        (self.above < self.last && self.done() < u64::from(self.how.most)).then_some(self.above)
    }

    /// How many rows were chosen so far.
    pub fn done(&self) -> u64 {
        self.acted.done
    }

    /// Selects which of the next rows to read: published and `refused` ones, or pending ones if those were requested.
    pub fn look(&mut self, rows: &[OutboxRow], refused: &[i64]) -> Window {
        self.above = rows.last().map_or(self.last, |row| row.seq);
        let mut window = Window { high: i64::MAX, gaps: Default::default(), limit: rows.len() };
        for row in rows.iter().filter(|row| row.seq <= self.last) {
            if !(row.published || self.pending || refused.contains(&row.seq)) {
                continue;
            }
            if self.since.is_some_and(|since| row.created_at < since) {
                self.forgotten.insert(row.seq);
            } else {
                window.gaps.insert(row.seq, row.seq);
            }
        }
        window
    }

    /// Selects the envelopes to send. A copy from an earlier replay has its event's age, and an event that occurs twice
    /// is sent once.
    pub fn choose(&mut self, read: Read) -> Vec<Envelope> {
        if let Some(last) = read.rows.last().filter(|_| read.cut) {
            self.above = last.seq;
        }
        let mut chosen = Vec::new();
        for row in read.rows {
            if self.done() >= u64::from(self.how.most) {
                break;
            }
            match row.envelope {
                Ok(event) if self.since.is_some_and(|since| event.time < since) => {
                    self.forgotten.insert(row.seq);
                }
                Ok(event) if !self.sent.insert(&event) => {}
                Ok(event) => match self.addressed(event) {
                    Ok(event) => {
                        self.acted.done += 1;
                        chosen.push(event);
                    }
                    Err(why) => self.refuse(row.seq, why),
                },
                Err(why) => self.refuse(row.seq, why),
            }
        }
        chosen
    }

    fn refuse(&mut self, id: i64, why: String) {
        self.acted.refused.push(Refused { id, why, stale: false });
    }

    /// Addresses an event to the requested topic and consumer.
    fn addressed(&self, mut event: Envelope) -> Result<Envelope, String> {
        event.headers.retain(|(name, _)| name != ONLY_FOR);
        event.headers.extend(self.how.consumer.clone().map(|consumer| (ONLY_FOR.to_owned(), consumer)));
        event.topic = self.how.topic.clone().unwrap_or(event.topic);
        event.check().map_err(|invalid| invalid.to_string())?;
        Ok(event)
    }

    /// Exchanges the sent events with those of the earlier batches.
    pub(crate) fn swap_sent(&mut self, sent: &mut Replayed) {
        mem::swap(&mut self.sent, sent);
    }

    /// Refuses each row that is too old separately.
    pub(crate) fn itemize_forgotten(&mut self) {
        for row in mem::take(&mut self.forgotten) {
            self.acted.refused.extend(self.since.and_then(|since| Refused::forgotten(&[row], since)));
        }
    }

    /// The audit outcome of one step.
    pub fn outcome(sent: &[Envelope]) -> String {
        format!("{} rows sent again", sent.len())
    }

    /// Returns the result, and the audit text for refused rows.
    pub fn end(self) -> (Acted, Option<String>) {
        let (mut acted, forgotten) = (self.acted, Vec::from_iter(self.forgotten));
        acted.refused.extend(self.since.and_then(|since| Refused::forgotten(&forgotten, since)));
        let refused = acted.refused.len();
        let outcome = (refused > 0 && !self.how.dry).then(|| format!("{refused} rows refused"));
        (acted, outcome)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::relay::{Ranges, exchange::Row};

    fn row(seq: i64) -> OutboxRow {
        let (id, kind, topic, key) = Default::default();
        let created_at = DateTime::UNIX_EPOCH + chrono::Days::new(seq.cast_unsigned());
        OutboxRow { seq, id, kind, topic, key, created_at, payload_bytes: 0, published: seq != 4 }
    }

    /// Of the rows that a read had no room for, none is passed over, and none is counted twice.
    #[test]
    fn large_rows_come_with_the_next_step() {
        let how = Replay { dry: false, topic: None, consumer: None, most: 10, although_forgotten: false };
        let mut replaying = Replaying::new(how, false, 6, Some(row(3).created_at));
        let rows = [1, 2, 3, 4, 5, 6, 7].map(row);
        let window = replaying.look(&rows, &[]);
        assert_eq!(window.gaps, Ranges::from_iter([(3, 3), (5, 6)]), "old ones, pending ones and copies stay");
        let unreadable = |seq| Row { seq, envelope: Err("damaged".into()) };
        replaying.choose(Read { ended_below: 0, rows: vec![unreadable(3)], cut: true });
        assert_eq!(replaying.above(), Some(3));
        assert_eq!(replaying.look(&rows[3..], &[4]).gaps, Ranges::from_iter([(4, 6)]));
        replaying.choose(Read { ended_below: 0, rows: [4, 5, 6].map(unreadable).into(), cut: false });
        assert_eq!(replaying.above(), None);
        let (acted, outcome) = replaying.end();
        assert_eq!(acted.refused.iter().map(|refused| refused.id).collect::<Vec<_>>(), [3, 4, 5, 6, 1]);
        assert_eq!(outcome.as_deref(), Some("5 rows refused"));
    }
}
