//! Expands the prefixes of keys and ids.
//!
//! A prefix has to be unique. An act that nobody reviews (`--yes`) takes it literally:
//! `customer-1` may well be whole, and gone, while `customer-17` is there.

use crate::{
    connect::{database::Service, store::Store},
    output::{CommandError, plain, say_verbatim},
    shared::confirm::ActionArgs,
};
use malote::{
    Class, StoreError, chain,
    inspect::{Filter, LookupField, RowKind},
};
use malote_console::keys::{key_of_lane, unescaped};
use malote_core::internal::operator::Operator;
use std::collections::BTreeSet;

/// How many ids with the same beginning are named at most.
const MAX_LISTED: u32 = 5;
/// How many are read. One key may have a lane for each of many sagas.
const MAX_READ: u32 = 10_000;
/// Ends a text that was cut where it was printed.
const ELLIPSIS: char = '…';

/// Expands them in one store, for a listing.
pub async fn expand(store: &Store, rows: RowKind, filter: &Filter) -> Result<Filter, StoreError> {
    complete_filter(&[store], &[rows], filter.clone()).await
}

/// Expands them over all services, for an act.
pub async fn expand_for_act(
    services: &[Service],
    rows: &[RowKind],
    mut filter: Filter,
    action: &ActionArgs,
) -> Result<Filter, CommandError> {
    let stores: Vec<_> = services.iter().map(|service| &service.store).collect();
    let is_unreviewed = action.is_unreviewed();
    let found = match complete_filter(&stores, rows, filter.clone()).await {
        Err(_) if is_unreviewed => return Ok(filter),
        found => found.map_err(|error| CommandError(chain(&error)))?,
    };
    // a key with escaped control characters is whole
    if found.key.as_deref().map(plain) == filter.key {
        filter.key.clone_from(&found.key);
    }
    for (typed, meant) in [(&filter.key, &found.key), (&filter.event, &found.event)] {
        let (Some(typed), Some(meant)) = (typed, meant) else { continue };
        if typed != meant {
            let only = format!("{typed} is a prefix of {meant}; --yes requires the full value");
            say_verbatim(&format!(
                "malote: {}",
                plain(&if is_unreviewed { only } else { format!("{typed} matches {meant}") })
            ));
        }
    }
    Ok(if is_unreviewed { filter } else { found })
}

/// The keys or IDs with a prefix. The lanes of a key's sagas count as that key.
async fn complete(
    stores: &[&Store],
    rows: &[RowKind],
    field: LookupField,
    prefix: &str,
) -> Result<BTreeSet<String>, StoreError> {
    let mut found = BTreeSet::new();
    for store in stores {
        if let (LookupField::Key, Some(operator)) = (field, Operator::of(store.inspect()))
            && !operator.sagas_by_key(prefix).await?.is_empty()
        {
            return Ok(BTreeSet::from([prefix.to_owned()]));
        }
        for kind in rows {
            for name in store.inspect().complete(*kind, field, prefix, MAX_READ).await? {
                let key = key_of_lane(&name);
                found.insert(if key.starts_with(prefix) { key.to_owned() } else { name });
            }
        }
    }
    Ok(found)
}

async fn complete_filter(stores: &[&Store], rows: &[RowKind], mut filter: Filter) -> Result<Filter, StoreError> {
    for (named, text) in [(LookupField::Key, &mut filter.key), (LookupField::Event, &mut filter.event)] {
        let Some(typed) = text.as_deref().filter(|typed| !typed.is_empty()) else { continue };
        let begin = typed.strip_suffix(ELLIPSIS).unwrap_or(typed);
        let mut found = complete(stores, rows, named, begin).await?;
        if found.contains(typed) {
            continue;
        }
        if found.is_empty()
            && let Some(key) = unescaped(begin)
        {
            found = complete(stores, rows, named, &key).await?;
            if found.contains(&key) {
                found = BTreeSet::from([key]);
            }
        }
        match found.len() {
            0 => {}
            1 => *text = found.pop_first(),
            _ => {
                let names =
                    found.iter().take(MAX_LISTED as usize).map(|name| plain(name)).collect::<Vec<_>>().join(", ");
                let source = format!("ambiguous prefix; it matches {names}").into();
                return Err(StoreError { doing: plain(typed), class: Class::Final, source });
            }
        }
    }
    Ok(filter)
}
