//! Lists the latest flows, one line each.

use super::{Index, IndexError, event};
use crate::facts::Event;
use rusqlite::{Connection, OptionalExtension as _, params};
use std::{
    cmp::Reverse,
    collections::{BTreeSet, HashMap},
};

/// Events that are looked at for each line, at most: one flow may have thousands.
const MAX_EVENTS_PER_FLOW: usize = 20;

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

/// Which flows are listed.
#[derive(Default)]
pub(crate) struct FlowFilter {
    /// Only those of the events and sagas with these ids.
    pub among: Option<Vec<String>>,
    /// Only those with an event of this type, unless it is empty,
    pub kind: String,
    /// and from this source, unless it is empty.
    pub source: String,
}

impl FlowFilter {
    fn takes_any_event(&self) -> bool {
        self.kind.is_empty() && self.source.is_empty()
    }
}

/// What a filter found.
pub(crate) struct Found {
    pub lines: Vec<Line>,
    pub has_more: bool,
    /// The filter's ids of which the index has no event.
    pub unindexed: Vec<String>,
}

impl Index {
    /// The flows that changed last, the latest first, at most `most`; and whether there are more.
    ///
    /// # Errors
    /// When the index cannot be read.
    pub async fn flows(&self, most: usize) -> Result<(Vec<Line>, bool), IndexError> {
        self.flows_of(FlowFilter::default(), most).await.map(|found| (found.lines, found.has_more))
    }

    /// The same for the flows that a filter chooses.
    pub(crate) async fn flows_of(&self, filter: FlowFilter, most: usize) -> Result<Found, IndexError> {
        self.run(false, move |connection| {
            // one snapshot, and one lock of the file for hundreds of statements
            let connection = &connection.transaction()?;
            let mut list = FlowList { lines: Vec::new(), known: HashMap::new(), most, joins_keys: true };
            let mut unindexed = Vec::new();
            let has_more = match &filter.among {
                Some(ids) => {
                    list.joins_keys = false;
                    list.add_among(connection, ids, &filter, &mut unindexed)?
                }
                None if filter.takes_any_event() => list.add_latest(connection)?,
                None => list.add_matching(connection, &filter)?,
            };
            list.lines.sort_by_key(|line| Reverse(line.latest.at));
            for line in &mut list.lines {
                begin(connection, line)?;
                add_earlier(connection, line)?;
            }
            Ok(Found { lines: list.lines, has_more, unindexed })
        })
        .await
    }
}

/// Groups events into flows.
struct FlowList {
    lines: Vec<Line>,
    /// The line of each saga, conversation and key.
    known: HashMap<String, usize>,
    most: usize,
    /// Whether conversations that share a key are one line.
    joins_keys: bool,
}

impl FlowList {
    /// Returns whether there are more.
    fn add_latest(&mut self, connection: &Connection) -> rusqlite::Result<bool> {
        let mut statement = connection.prepare_cached(include_str!("../../sql/list_latest_events.sql"))?;
        let max_events = self.most * MAX_EVENTS_PER_FLOW;
        for (n, event) in statement.query_map([max_events as i64], event)?.enumerate() {
            if !self.add(event?) || n + 1 == max_events {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns whether there are more.
    fn add_matching(&mut self, connection: &Connection, filter: &FlowFilter) -> rusqlite::Result<bool> {
        let max_events = self.most * MAX_EVENTS_PER_FLOW;
        let mut matching = connection.prepare_cached(match connection.table_exists(None, "tally")? {
            true => include_str!("../../sql/matching.sql"),
            false => include_str!("../../sql/matching_untallied.sql"),
        })?;
        let (mut matched, mut kept) = (0, 0);
        for name in matching.query_map(params![filter.kind, filter.source, max_events as i64], |row| row.get(0))? {
            let name: String = name?;
            matched += 1;
            if self.known.contains_key(&name) {
                continue;
            }
            let events = newest(connection, &name)?;
            kept += events.len();
            if kept > max_events || !events.into_iter().all(|event| self.add(event)) {
                return Ok(true);
            }
        }
        Ok(matched == max_events)
    }

    /// Returns whether there are more. Ids without an event go to `unindexed`.
    fn add_among(
        &mut self,
        connection: &Connection,
        ids: &[String],
        filter: &FlowFilter,
        unindexed: &mut Vec<String>,
    ) -> rusqlite::Result<bool> {
        let mut by_id = connection.prepare_cached(include_str!("../../sql/event.sql"))?;
        let mut has = connection.prepare_cached(include_str!("../../sql/check_event_exists.sql"))?;
        let mut last_change = connection.prepare_cached(include_str!("../../sql/last_change.sql"))?;
        let mut flows = Vec::new();
        for id in ids {
            match last_change.query_row([id], |row| <(String, i64)>::try_from(row)).optional()? {
                Some((name, changed)) => flows.push((changed, name, id)),
                None => unindexed.push(id.clone()),
            }
        }
        flows.sort_by_key(|(changed, ..)| Reverse(*changed));
        for (_, name, id) in flows {
            if filter.takes_any_event() || has.exists([&name, &filter.kind, &filter.source])? {
                let found = by_id.query_row([id], event)?;
                let mut events = newest(connection, &name)?;
                events.retain(|event| event.id != found.id);
                if ![found].into_iter().chain(events).all(|event| self.add(event)) {
                    return Ok(true);
                }
            }
        }
        Ok(false)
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
        line.events.push(event);
        true
    }
}

fn newest(connection: &Connection, name: &str) -> rusqlite::Result<Vec<Event>> {
    let mut statement = connection.prepare_cached(include_str!("../../sql/list_events_by_name.sql"))?;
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

/// A list may be full before it reaches a flow's first events, on which the flow's state also depends.
fn add_earlier(connection: &Connection, line: &mut Line) -> rusqlite::Result<()> {
    let has_cause = |event: &Event| event.causation.is_none_or(|id| line.events.iter().any(|cause| cause.id == id));
    if let Some(name) = line.events.iter().find(|event| !has_cause(event)).and_then(|event| event.correlation.clone()) {
        let mut earlier = newest(connection, &name)?;
        earlier.retain(|event| line.events.iter().all(|known| known.id != event.id));
        line.events.extend(earlier);
    }
    Ok(())
}

fn begin(connection: &Connection, line: &mut Line) -> rusqlite::Result<()> {
    let mut statement = connection.prepare_cached(include_str!("../../sql/beginning.sql"))?;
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
