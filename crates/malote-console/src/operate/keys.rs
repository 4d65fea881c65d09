//! Translates between the keys that people use and those that are stored.
//!
//! A saga's commands and replies wait in the lane `KEY (saga ID)`. Its start, signals and timers have its ID as their key.

use crate::operate::actions::{Selection, matches_saga};
use malote::{
    StoreError,
    inspect::{AuditFilter, AuditRow, Inspect},
    saga::{SagaFilter, SagaRow},
    store_url::bare,
};
use malote_core::internal::{
    LaneKey,
    operator::{Operator, SagaName, SagaSpan},
};
use std::{cmp::Reverse, collections::HashMap};
use uuid::Uuid;

const ID_LENGTH: usize = 36;

/// The ordering key of a lane's messages.
pub fn key_of_lane(lane: &str) -> &str {
    LaneKey::parse(lane).key()
}

/// The ID that a lane's saga has, if the lane belongs to one. Any key that is a UUID may be such an ID.
pub fn saga_of_lane(lane: &str) -> Option<Uuid> {
    LaneKey::parse(lane).saga()
}

/// The saga that an audit entry is about.
pub fn saga_of_entry(entry: &AuditRow) -> Option<Uuid> {
    entry.target.strip_prefix("saga ")?.get(..ID_LENGTH)?.parse().ok()
}

/// The key that [`plain`](crate::text::plain) prints as this text; `None` if the text has no escape.
pub fn unescaped(text: &str) -> Option<String> {
    let mut parts = text.split('\\');
    let mut key = parts.next()?.to_owned();
    for part in parts {
        let (character, rest) = escape(part).unwrap_or(('\\', part));
        key.push(character);
        key.push_str(rest);
    }
    (key != text).then_some(key)
}

/// Reads the escape that follows a backslash.
fn escape(text: &str) -> Option<(char, &str)> {
    match text.split_at_checked(1)? {
        ("n", rest) => Some(('\n', rest)),
        ("r", rest) => Some(('\r', rest)),
        ("t", rest) => Some(('\t', rest)),
        _ => {
            let (digits, rest) = text.strip_prefix("u{")?.split_once('}')?;
            let character = char::from_u32(u32::from_str_radix(digits, 16).ok()?)?;
            (character != '\0' && crate::operate::text::unseen(character)).then_some((character, rest))
        }
    }
}

/// The names of the sagas in a list.
#[derive(Debug, Default)]
pub struct SagaNames(pub HashMap<Uuid, SagaName>);

impl SagaNames {
    /// A custom store has none.
    pub async fn read(store: &dyn Inspect, ids: Vec<Uuid>) -> Result<Self, StoreError> {
        match Operator::of(store) {
            Some(operator) => Box::pin(operator.saga_names(&ids)).await.map(Self),
            None => Ok(Self::default()),
        }
    }

    /// The key to show for a lane or a saga's ID.
    pub fn key<'a>(&'a self, lane: &'a str) -> &'a str {
        let key = key_of_lane(lane);
        Uuid::try_parse(key).ok().and_then(|id| self.0.get(&id)?.key.as_deref()).unwrap_or(key)
    }

    /// The name of the saga of a lane or an ID.
    pub fn definition(&self, lane: &str) -> Option<&str> {
        Some(self.0.get(&saga_of_lane(lane)?)?.definition.as_str())
    }
}

/// The IDs of the sagas that a key from a list stands for, in ascending order. They need not exist.
pub async fn sagas_of_key(store: &dyn Inspect, key: &str) -> Result<Vec<Uuid>, StoreError> {
    let mut ids = Vec::from_iter(saga_of_lane(key));
    if let Some(operator) = Operator::of(store) {
        ids.extend(Box::pin(operator.sagas_by_key(key)).await?);
    }
    ids.sort_unstable();
    Ok(ids)
}

/// The sagas of a key that match a filter, by ID. The filter must not have `older_than`.
pub async fn saga_rows(store: &dyn Inspect, key: &str, filter: &SagaFilter) -> Result<Vec<SagaRow>, StoreError> {
    let Some(operator) = Operator::of(store) else { return Ok(Vec::new()) };
    let SagaFilter { definition, version, statuses: status, step: at_step, .. } = filter.clone();
    let select = Selection { key: Some(key.to_owned()), definition, version, status, at_step, ..Selection::default() };
    let mut rows = Vec::new();
    for id in sagas_of_key(store, key).await? {
        // or else the query would search all later sagas for a match
        if store.saga(id).await?.is_some_and(|saga| matches_saga(&select, &saga)) {
            let from = SagaSpan { after: id.as_u128().checked_sub(1).map(Uuid::from_u128), changed_by: None };
            let found = operator.page_sagas(filter, from, 1).await?.pop();
            rows.extend(found.map(|saga| saga.row).filter(|row| row.id == id));
        }
    }
    Ok(rows)
}

/// Audit entries with ids below `before`, newest first. A business key also finds the entries of its sagas.
pub async fn audit_entries(
    store: &dyn Inspect,
    filter: &AuditFilter,
    before: Option<i64>,
    limit: u32,
) -> Result<Vec<AuditRow>, StoreError> {
    let Some(operator) = Operator::of(store) else { return store.audit_of(filter, limit).await };
    let mut rows = operator.page_audit(filter, before, limit).await?;
    let Some(key) = &filter.key else { return Ok(rows) };
    let mut aliases: Vec<String> = operator.sagas_by_key(key).await?.iter().map(Uuid::to_string).collect();
    aliases.extend(unescaped(key));
    // spaces and quotes may come from pasting
    if bare(key) != key && operator.page_audit(filter, None, 1).await?.is_empty() {
        aliases.push(bare(key).to_owned());
    }
    for alias in aliases {
        let filter = AuditFilter { key: Some(alias), ..filter.clone() };
        rows.extend(operator.page_audit(&filter, before, limit).await?);
    }
    rows.sort_by_key(|row| Reverse(row.id));
    rows.dedup_by_key(|row| row.id);
    rows.truncate(limit as usize);
    Ok(rows)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_sagas_suffix_is_removed() {
        for key in ["", "k", "k (saga 7)", "Njál (saga of Iceland) 2", ")"] {
            let lane = format!("{key} (saga {})", Uuid::max());
            assert_eq!([key_of_lane(key), key_of_lane(&lane)], [key; 2]);
            assert_eq!([saga_of_lane(key), saga_of_lane(&lane)], [None, Some(Uuid::max())]);
        }
    }

    #[test]
    fn an_escaped_key_is_read_back() {
        for key in ["a\nb\r\t", "\u{1b}[2J\u{202e}", "\\\n\\é\\"] {
            assert_eq!(unescaped(&crate::operate::text::plain(key)).as_deref(), Some(key));
        }
        for text in ["", "k", "a\\b", "\\u{41}", "\\u{0}", "\\u{d800}", "\\u{"] {
            assert_eq!(unescaped(text), None, "{text}");
        }
    }
}
