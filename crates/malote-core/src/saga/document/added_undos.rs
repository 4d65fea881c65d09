//! Remembers when a step has run for older sagas whose version lacks its undo.
//!
//! Suppose that version 2 makes "seat" take a deposit, and adds an undo that returns it. An order of version 1 calls the deployed
//! function, and so pays the deposit. After a rollback, its undo is empty again, and the deposit would stay. So each process records the
//! period in which it has run such a step, and an empty undo is withheld if its step has run in such a period.

use super::{Deployed, Document, calls::Role, undos::UNDO_FIELD};
use crate::saga::{Direction, EntryKind, LegId, LogRow};
use chrono::{DateTime, TimeDelta, Utc};
use serde_json::json;

/// A period is recorded by a process's clock, and a saga's history by the database's.
const CLOCK_TOLERANCE: TimeDelta = TimeDelta::seconds(1);

/// A period in which one process has run a step for an older version's sagas, with a function that needs an undo.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AddedUndo {
    /// The version of the sagas.
    pub older_version: u32,
    /// The version that has the undo.
    pub version: u32,
    pub first_call: DateTime<Utc>,
    pub last_call: DateTime<Utc>,
}

impl AddedUndo {
    /// The prefix of the settings for a step, whichever version its sagas have.
    pub fn prefix_of(document: &Document, step: &str) -> String {
        format!("added-undo:{}", json!([document.name(), step]))
    }

    /// Encodes it. The closing `;` keeps its name from being the prefix of another.
    pub fn setting(&self, prefix: &str) -> (String, i64) {
        let name = format!("{prefix}{}>{}@{};", self.older_version, self.version, self.first_call.timestamp_millis());
        (name, self.last_call.timestamp_millis())
    }

    /// Decodes a stored setting.
    pub fn of(prefix: &str, (name, last_call): &(String, i64)) -> Option<Self> {
        let (versions, first_call) = name.strip_prefix(prefix)?.strip_suffix(';')?.split_once('@')?;
        let (older_version, version) = versions.split_once('>')?;
        Some(Self {
            older_version: older_version.parse().ok()?,
            version: version.parse().ok()?,
            first_call: DateTime::from_timestamp_millis(first_call.parse().ok()?)?,
            last_call: DateTime::from_timestamp_millis(*last_call)?,
        })
    }

    /// Whether a leg's function may have been called in this period: between its first sending and its reply. `version` is the saga's.
    pub fn may_cover(&self, version: u32, leg: &LegId, history: &[LogRow]) -> bool {
        if version != self.older_version && history.iter().all(|row| row.entry.what != EntryKind::Upgraded) {
            return false;
        }
        let is_own = |row: &&LogRow| row.entry.leg.as_ref() == Some(leg) && row.entry.direction == Some(Direction::Do);
        let sent = history.iter().find(is_own);
        let done = history.iter().filter(is_own).find(|row| row.entry.what == EntryKind::Done);
        sent.is_none_or(|row| row.at <= self.last_call + CLOCK_TOLERANCE)
            && done.is_none_or(|row| row.at >= self.first_call - CLOCK_TOLERANCE)
    }
}

impl Deployed {
    /// The version whose function runs this step, if it has a real undo where `document` has an empty one.
    pub fn adds_undo(&self, document: &Document, kind: &str) -> Option<u32> {
        let Role::Step((_, step)) = document.model.call(kind)?.role else { return None };
        let undo = document.model.call(step.undo.first()?.command()?)?;
        let (today, today_undo) = self.substitute(document, undo)?;
        let is_added = document.is_real_undo(undo) != Some(true) && today.is_real_undo(today_undo)?;
        (is_added && today.version() > document.version()).then(|| today.version())
    }

    /// Whether this release would answer a message with an empty undo.
    pub fn has_empty_undo(&self, document: &Document, kind: &str) -> bool {
        let answering = document.model.call(kind).and_then(|call| self.answering(document, call));
        answering.is_some_and(|(today, call)| today.is_real_undo(call) == Some(false))
    }

    /// Whether a waiver says that a step of this version's sagas needs no undo.
    pub fn waives_undo(&self, document: &Document, step: &str) -> bool {
        self.waives(document, &format!("{UNDO_FIELD}{step}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::saga::Entry;

    fn at(seconds: i64) -> DateTime<Utc> {
        DateTime::from_timestamp(seconds, 0).unwrap()
    }

    #[test]
    fn a_period_covers_the_steps_that_were_open_in_it() {
        let period = AddedUndo { older_version: 1, version: 2, first_call: at(20), last_call: at(30) };
        assert_eq!(AddedUndo::of("prefix", &period.setting("prefix")).as_ref(), Some(&period));
        let leg = LegId::of("seat");
        let row = |what, seconds| {
            let (leg, direction) = (Some(leg.clone()), Some(Direction::Do));
            let entry = Entry { n: 1, what, leg, direction, attempt: None, envelope: None, reason: None, actor: None };
            LogRow { at: at(seconds), trace: None, entry }
        };
        for (sent, done, is_covered) in
            [(5, Some(10), false), (5, Some(20), true), (30, Some(40), true), (35, Some(40), false), (5, None, true)]
        {
            let rows = [Some(row(EntryKind::Asked, sent)), done.map(|done| row(EntryKind::Done, done))];
            assert_eq!(
                period.may_cover(1, &leg, &Vec::from_iter(rows.into_iter().flatten())),
                is_covered,
                "{sent} {done:?}"
            );
        }
        assert!(!period.may_cover(3, &leg, &[row(EntryKind::Asked, 25)]));
        assert!(period.may_cover(3, &leg, &[row(EntryKind::Asked, 25), row(EntryKind::Upgraded, 50)]));
    }
}
