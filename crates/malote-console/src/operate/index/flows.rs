//! Lists the latest flows, one line each.

use super::{Index, IndexError, event, sql};
use crate::operate::facts::Event;
use chrono::{DateTime, Utc};
use rusqlite::{Connection, OptionalExtension as _, params};
use std::{
    cmp::Reverse,
    collections::{BTreeSet, HashMap, HashSet},
};

/// Events that are looked at for each line, at most: one flow may have thousands.
const MAX_EVENTS_PER_FLOW: usize = 20;
/// The events that one query scans for further flows.
const MAX_SCANNED: usize = 20_000;

/// A flow in a list.
pub struct Line {
    /// Its name: its saga, or the key of its first event.
    pub name: String,
    /// The type of its first event.
    pub began_with: String,
    /// Its latest event.
    pub latest: Event,
    /// Its latest events.
    pub events: Vec<Event>,
    /// Its sagas, conversations and keys.
    pub names: BTreeSet<String>,
}

/// An event's time in milliseconds, and its row number.
pub(crate) type Position = (i64, i64);

/// Which flows are listed. One event of a flow must match the type, the source and the period.
#[derive(Clone, Default)]
pub(crate) struct FlowFilter {
    /// Only those of the events and sagas with these ids.
    pub among: Option<Vec<String>>,
    /// Only those with an event of this type, unless it is empty,
    pub kind: String,
    /// and from this source, unless it is empty.
    pub source: String,
    pub since: Option<DateTime<Utc>>,
    /// Exclusive.
    pub until: Option<DateTime<Utc>>,
    /// Continues a list at this position.
    pub from: Option<Position>,
}

impl FlowFilter {
    fn since(&self) -> i64 {
        self.since.map_or(i64::MIN, |at| at.timestamp_millis())
    }

    fn until(&self) -> i64 {
        self.until.map_or(i64::MAX, |at| at.timestamp_millis())
    }

    /// Whether a name has a matching event after a position.
    fn matches_after(&self, connection: &Connection, name: &str, (at, n): Position) -> rusqlite::Result<bool> {
        let mut statement = connection.prepare_cached(sql::statement("check_event_exists"))?;
        statement.exists(params![name, self.kind, self.source, at, n, self.until()])
    }

    /// Whether an earlier page has the flow with these names.
    fn was_listed(&self, connection: &Connection, names: &[String]) -> rusqlite::Result<bool> {
        let Some(from) = self.from else { return Ok(false) };
        names.iter().try_fold(false, |found, name| Ok(found || self.matches_after(connection, name, from)?))
    }
}

/// What a filter found.
pub(crate) struct Found {
    pub lines: Vec<Line>,
    /// The position of each line, in descending order.
    pub positions: Vec<Position>,
    /// Where the list continues.
    pub next: Option<Position>,
    /// The filter's ids of which the index has no event.
    pub unindexed: Vec<String>,
}

impl Index {
    /// The flows that changed last, the latest first, at most `most`; and whether there are more.
    ///
    /// # Errors
    /// When the index cannot be read.
    pub async fn flows(&self, most: usize) -> Result<(Vec<Line>, bool), IndexError> {
        self.flows_of(FlowFilter::default(), most).await.map(|found| (found.lines, found.next.is_some()))
    }

    /// The same for the flows that a filter chooses.
    pub(crate) async fn flows_of(&self, filter: FlowFilter, most: usize) -> Result<Found, IndexError> {
        self.run(false, move |connection| {
            // one snapshot, and one lock of the file for hundreds of statements
            let connection = &connection.transaction()?;
            let mut list = FlowList { most, joins_keys: filter.among.is_none(), ..FlowList::default() };
            let mut unindexed = Vec::new();
            let next = match &filter.among {
                Some(ids) => list.add_among(connection, ids, &filter, &mut unindexed)?,
                None => list.add_matching(connection, &filter)?,
            };
            for line in &mut list.lines {
                begin(connection, line)?;
            }
            Ok(Found { lines: list.lines, positions: list.positions, next, unindexed })
        })
        .await
    }
}

/// Groups events into flows.
#[derive(Default)]
struct FlowList {
    lines: Vec<Line>,
    positions: Vec<Position>,
    /// The line of each saga, conversation and key.
    known: HashMap<String, usize>,
    most: usize,
    /// Whether conversations that share a key are one line.
    joins_keys: bool,
}

impl FlowList {
    /// Returns where the list continues.
    fn add_matching(&mut self, connection: &Connection, filter: &FlowFilter) -> rusqlite::Result<Option<Position>> {
        let is_selective = !filter.kind.is_empty() || !filter.source.is_empty();
        let mut matching =
            connection.prepare_cached(match is_selective && connection.table_exists(None, "tally")? {
                true => sql::statement("matching"),
                false => sql::statement("matching_untallied"),
            })?;
        let (at, n) = filter.from.into_iter().fold((filter.until(), 0), Position::min);
        let rows = matching.query_map(params![filter.kind, filter.source, filter.since(), at, n], |row| {
            <(i64, i64, String, Option<String>, Option<String>)>::try_from(row)
        })?;
        let (mut loaded, mut listed_before) = (HashSet::new(), HashSet::new());
        for (scanned, row) in rows.enumerate() {
            let (at, n, key, correlation, saga) = row?;
            if scanned == MAX_SCANNED {
                return Ok(Some((at, n)));
            }
            let names = Vec::from_iter([correlation, saga, Some(key)].into_iter().flatten());
            match names.iter().find_map(|name| self.known.get(name)).map(|line| &mut self.lines[*line]) {
                // a busy key costs no further queries
                Some(line) if line.events.len() >= MAX_EVENTS_PER_FLOW => line.names.extend(names),
                None if names.iter().any(|name| listed_before.contains(name)) => {}
                None if filter.was_listed(connection, &names)? => listed_before.extend(names),
                _ => {
                    if loaded.insert(names[0].clone()) && !self.add_all(newest(connection, &names[0])?, (at, n)) {
                        return Ok(Some((at, n)));
                    }
                }
            }
        }
        Ok(None)
    }

    /// Returns where the list continues. Ids without an event go to `unindexed`.
    fn add_among(
        &mut self,
        connection: &Connection,
        ids: &[String],
        filter: &FlowFilter,
        unindexed: &mut Vec<String>,
    ) -> rusqlite::Result<Option<Position>> {
        let mut by_id = connection.prepare_cached(sql::statement("event"))?;
        let mut last_change = connection.prepare_cached(sql::statement("last_change"))?;
        let mut flows = Vec::new();
        for id in ids {
            match last_change.query_row([id], |row| <(String, i64, i64)>::try_from(row)).optional()? {
                Some((name, at, n)) => flows.push(((at, n), name, id)),
                None => unindexed.push(id.clone()),
            }
        }
        flows.retain(|(position, ..)| filter.from.is_none_or(|from| *position <= from));
        flows.sort_by_key(|(position, ..)| Reverse(*position));
        for (position, name, id) in flows {
            if filter.matches_after(connection, &name, (filter.since(), 0))? {
                let found = by_id.query_row([id], event)?;
                if !self.add_all([found].into_iter().chain(newest(connection, &name)?), position) {
                    return Ok(Some(position));
                }
            }
        }
        Ok(None)
    }

    /// Adds the events of one flow. Returns false if it needs a new line and the list is full.
    fn add_all(&mut self, events: impl IntoIterator<Item = Event>, position: Position) -> bool {
        let lines = self.lines.len();
        let has_room = events.into_iter().all(|event| self.add(event));
        self.positions.resize(self.lines.len(), position);
        has_room || self.lines.len() > lines
    }

    /// Returns false if the event needs a new line and the list is full.
    fn add(&mut self, event: Event) -> bool {
        let key = (self.joins_keys || event.correlation.is_none()).then(|| event.key.clone());
        let names = [event.saga_text(), event.correlation.clone(), key].into_iter().flatten();
        let names: BTreeSet<String> = names.collect();
        let at = match names.iter().find_map(|name| self.known.get(name)) {
            Some(at) => *at,
            None if self.lines.len() == self.most => return false,
            None => {
                let (name, began_with, names) = (event.key.clone(), event.kind.clone(), BTreeSet::new());
                self.lines.push(Line { name, began_with, latest: event.clone(), events: Vec::new(), names });
                self.lines.len() - 1
            }
        };
        self.known.extend(names.iter().map(|name| (name.clone(), at)));
        let line = &mut self.lines[at];
        line.names.extend(names);
        if (event.at, event.id) > (line.latest.at, line.latest.id) {
            line.latest = event.clone();
        }
        if !line.events.iter().any(|known| known.id == event.id && known.source == event.source) {
            line.events.push(event);
        }
        true
    }
}

fn newest(connection: &Connection, name: &str) -> rusqlite::Result<Vec<Event>> {
    let mut statement = connection.prepare_cached(sql::statement("list_events_by_name"))?;
    let (mut rows, mut events, mut last) = (statement.query([name])?, Vec::new(), None);
    while events.len() < MAX_EVENTS_PER_FLOW
        && let Some(row) = rows.next()?
    {
        let n: i64 = row.get(0)?;
        if last.replace(n) != Some(n) {
            events.push(event(row)?);
        }
    }
    Ok(events)
}

fn begin(connection: &Connection, line: &mut Line) -> rusqlite::Result<()> {
    let mut statement = connection.prepare_cached(sql::statement("beginning"))?;
    let mut first = None;
    for name in line.names.iter().take(super::MAX_FOLLOWED) {
        for found in statement.query_map([name], |row| <(i64, String, String, String)>::try_from(row))? {
            first = first.into_iter().chain([found?]).min();
        }
    }
    if let Some((_, _, kind, name)) = first {
        (line.began_with, line.name) = (kind, name);
    }
    Ok(())
}
