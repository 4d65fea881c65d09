//! The latest flows: what one page tells is one line.

use super::{Index, IndexError, event, named};
use crate::facts::Event;
use rusqlite::{Connection, OptionalExtension as _, params};
use std::{
    cmp::Reverse,
    collections::{BTreeSet, HashMap},
};

/// Events that are looked at for each line, at most: one flow may have thousands.
const LOOKED_AT: usize = 20;

/// A flow in a list.
pub struct Line {
    /// By which its story is found: its saga, or the key of its first event.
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
    /// Only those that these ids or keys lead to.
    pub among: Option<Vec<String>>,
    /// Only those with an event of this type, unless it is empty,
    pub kind: String,
    /// and from this source, unless it is empty.
    pub source: String,
}

impl FlowFilter {
    fn is_empty(&self) -> bool {
        self.among.is_none() && self.kind.is_empty() && self.source.is_empty()
    }

    fn matches(&self, event: &Event) -> bool {
        (self.kind.is_empty() || self.kind == event.kind) && (self.source.is_empty() || self.source == event.source)
    }
}

impl Index {
    /// The flows that changed last, the latest first, at most `most`; and whether there are more.
    ///
    /// # Errors
    /// When the index cannot be read.
    pub async fn flows(&self, most: usize) -> Result<(Vec<Line>, bool), IndexError> {
        self.flows_of(FlowFilter::default(), most).await
    }

    /// The same for the flows that a filter chooses.
    pub(crate) async fn flows_of(&self, filter: FlowFilter, most: usize) -> Result<(Vec<Line>, bool), IndexError> {
        self.run(false, move |connection| {
            let mut list = List { lines: Vec::new(), known: HashMap::new(), most };
            let has_more = match filter.is_empty() {
                true => list.add_latest(connection)?,
                false => list.add_matching(connection, &filter)?,
            };
            for line in &mut list.lines {
                begin(connection, line)?;
            }
            list.lines.sort_by_key(|line| Reverse(line.latest.at));
            Ok((list.lines, has_more))
        })
        .await
    }
}

/// Groups events into flows.
struct List {
    lines: Vec<Line>,
    /// The line of each saga, conversation and key.
    known: HashMap<String, usize>,
    most: usize,
}

impl List {
    /// Returns whether there are more.
    fn add_latest(&mut self, connection: &Connection) -> rusqlite::Result<bool> {
        let mut statement = connection.prepare_cached(include_str!("../../sql/latest.sql"))?;
        let looked_at = self.most * LOOKED_AT;
        for (n, event) in statement.query_map([looked_at as i64], event)?.enumerate() {
            if !self.add(event?) || n + 1 == looked_at {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns whether there are more.
    fn add_matching(&mut self, connection: &Connection, filter: &FlowFilter) -> rusqlite::Result<bool> {
        let looked_at = self.most * LOOKED_AT;
        let names = filter.among.clone().map_or_else(|| matching(connection, filter, looked_at), Ok)?;
        for name in &names {
            if self.known.contains_key(name) {
                continue;
            }
            let events = named(connection, name)?;
            let is_wanted = filter.among.is_none() || events.iter().any(|event| filter.matches(event));
            if is_wanted && !events.into_iter().all(|event| self.add(event)) {
                return Ok(true);
            }
        }
        Ok(names.len() == looked_at)
    }

    /// Returns false if the event needs a new line and the list is full.
    fn add(&mut self, event: Event) -> bool {
        let names = [event.saga_text(), event.correlation.clone(), Some(event.key.clone())].into_iter().flatten();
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

fn matching(connection: &Connection, filter: &FlowFilter, most: usize) -> rusqlite::Result<Vec<String>> {
    let mut statement = connection.prepare_cached(include_str!("../../sql/matching.sql"))?;
    statement.query_map(params![filter.kind, filter.source, most as i64], |row| row.get(0))?.collect()
}

fn begin(connection: &Connection, line: &mut Line) -> rusqlite::Result<()> {
    let mut statement = connection.prepare_cached(include_str!("../../sql/beginning.sql"))?;
    let mut first = None;
    for name in line.names.iter().take(super::FOLLOWED) {
        let found = statement.query_row([name], |row| Ok((row.get(0)?, row.get(1)?, row.get(2)?, row.get(3)?)));
        let found: Option<(i64, String, String, String)> = found.optional()?;
        first = first.into_iter().chain(found).min();
    }
    if let Some((_, _, kind, name)) = first {
        (line.began_with, line.name) = (kind, name);
    }
    Ok(())
}
