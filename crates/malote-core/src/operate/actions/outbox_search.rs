//! Finds outbox rows by name: a key, an event ID or a correlation ID. Indexes on these would slow publishing, so each
//! query scans the outbox, and serves as many names as it can.

use super::Operator;
use crate::{
    port::{Columns, FromRow, StoreError, Unreadable},
    store::{Query, inspect::OutboxRow},
};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Mutex, MutexGuard, PoisonError},
};
use uuid::Uuid;

const DOING: &str = "searching the outbox";

struct Match {
    row: OutboxRow,
    correlation: Option<String>,
}

impl Match {
    fn names(&self) -> impl Iterator<Item = &String> {
        [&self.row.key, &self.row.id].into_iter().chain(&self.correlation)
    }
}

impl FromRow for Match {
    fn from_row(row: &dyn Columns) -> Result<Self, Unreadable> {
        // on SQLite, a header's value need not be text
        Ok(Self { row: OutboxRow::from_row(row)?, correlation: row.get::<String>("correlation_id").ok() })
    }
}

/// The searches of one lookup in one outbox. It remembers each name's rows.
pub struct OutboxSearch<'s> {
    operator: Operator<'s>,
    rows_per_name: usize,
    known: Mutex<BTreeMap<String, Vec<OutboxRow>>>,
}

impl<'s> OutboxSearch<'s> {
    /// Begins a lookup that needs only the first rows of each name.
    pub fn new(operator: Operator<'s>, rows_per_name: usize) -> Self {
        Self { operator, rows_per_name, known: Mutex::default() }
    }

    /// Returns the names that begin with `prefix`. It may stop when it has `enough`, or the prefix itself, which it
    /// never misses.
    pub async fn complete(&self, prefix: &str, enough: usize) -> Result<Vec<String>, StoreError> {
        let (stored, mut names) = (self.operator.0.stored_key(prefix), Vec::<String>::new());
        let (first, last) = (fill_id(prefix, Uuid::nil()), fill_id(prefix, Uuid::max()));
        // one busy key may fill a page
        while names.len() < enough {
            let query = Query::scan("search_outbox_prefix").bind(prefix).bind(first).bind(last).bind(names.clone());
            let query = query.bind(self.rows_per_name as i64).bind(may_be_escaped(prefix));
            let page: Vec<Match> = self.operator.fetch(DOING, query).await?;
            let mut new = by_name(&page);
            new.retain(|name, _| (name.starts_with(prefix) || name.starts_with(&stored)) && !names.contains(name));
            names.extend(new.keys().cloned());
            if page.len() < self.rows_per_name {
                self.known().extend(new);
                return Ok(names);
            }
            if new.is_empty() || new.contains_key(prefix) {
                return Ok(names);
            }
        }
        let exact = vec![prefix.to_owned()];
        let is_name = !self.rows(&exact).await?.is_empty();
        Ok(if is_name { exact } else { names })
    }

    /// Returns the first rows of each name. A row is repeated if it has several of them.
    pub async fn rows(&self, names: &[String]) -> Result<Vec<OutboxRow>, StoreError> {
        let names = BTreeSet::from_iter(names.iter().flat_map(|name| [name.clone(), self.operator.0.stored_key(name)]));
        let mut open = Vec::from_iter(names.iter().filter(|name| !self.known().contains_key(*name)).cloned());
        while !open.is_empty() {
            // so a full page completes at least one name
            let limit = open.len() * self.rows_per_name;
            let ids: Vec<Uuid> = open.iter().filter_map(|name| Uuid::try_parse(name).ok()).collect();
            let query = Query::scan("search_outbox").bind(open.clone()).bind(ids).bind(limit as i64);
            let query = query.bind(open.iter().any(|name| may_be_escaped(name)));
            let page: Vec<Match> = self.operator.fetch(DOING, query).await?;
            open = self.remember(open, &page, page.len() == limit);
        }
        let known = self.known();
        Ok(names.iter().filter_map(|name| known.get(name)).flatten().cloned().collect())
    }

    /// Returns the names whose rows the others may have crowded out of the page.
    fn remember(&self, mut names: Vec<String>, page: &[Match], is_full: bool) -> Vec<String> {
        let (found, asked) = (by_name(page), names.len());
        names.retain(|name| {
            let rows = Vec::from_iter(found.get(name).into_iter().flatten().take(self.rows_per_name).cloned());
            let is_open = is_full && rows.len() < self.rows_per_name;
            self.known().insert(name.clone(), rows);
            is_open
        });
        // the same query would return the same page
        if names.len() < asked { names } else { Vec::new() }
    }

    fn known(&self) -> MutexGuard<'_, BTreeMap<String, Vec<OutboxRow>>> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn by_name(page: &[Match]) -> BTreeMap<String, Vec<OutboxRow>> {
    let mut rows: BTreeMap<String, Vec<OutboxRow>> = BTreeMap::new();
    for found in page {
        for name in BTreeSet::from_iter(found.names()) {
            rows.entry(name.clone()).or_default().push(found.row.clone());
        }
    }
    rows
}

/// Completes the prefix of a lower-case, hyphenated ID with the digits of `rest`.
fn fill_id(prefix: &str, rest: Uuid) -> Option<Uuid> {
    let text = format!("{prefix}{}", rest.to_string().get(prefix.len()..)?);
    Uuid::try_parse(&text).ok().filter(|id| id.to_string() == text)
}

/// Whether a JSON encoder might write it with escapes. Some do so for `/`, `+`, `=` and all that is not ASCII.
fn may_be_escaped(name: &str) -> bool {
    !name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b" -_.:".contains(&byte))
}
