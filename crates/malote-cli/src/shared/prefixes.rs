//! Expands the prefixes of keys and ids.
//!
//! A prefix has to be unique. An act that nobody reviews (`--yes`) takes it literally:
//! `customer-1` may well be whole, and gone, while `customer-17` is there.

use crate::{
    connect::{database::Service, store::Store},
    output::{CommandError, plain, say},
    shared::confirm::ActionArgs,
};
use malote::{
    Class, StoreError, chain,
    inspect::{Filter, LookupField, RowKind},
};
use std::collections::BTreeSet;

/// How many ids with the same beginning are named at most.
const MAX_LISTED: u32 = 5;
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
    filter: Filter,
    action: &ActionArgs,
) -> Result<Filter, CommandError> {
    let stores: Vec<_> = services.iter().map(|service| &service.store).collect();
    let is_unreviewed = action.is_unreviewed();
    let found = match complete_filter(&stores, rows, filter.clone()).await {
        Err(_) if is_unreviewed => return Ok(filter),
        found => found.map_err(|error| CommandError(chain(&error)))?,
    };
    for (typed, meant) in [(&filter.key, &found.key), (&filter.event, &found.event)] {
        let (Some(typed), Some(meant)) = (typed, meant) else { continue };
        if typed != meant {
            let only = format!("{typed} is a prefix of {meant}; --yes requires the full value");
            say(&format!("malote: {}", plain(&if is_unreviewed { only } else { format!("{typed} matches {meant}") })));
        }
    }
    Ok(if is_unreviewed { filter } else { found })
}

async fn complete_filter(stores: &[&Store], rows: &[RowKind], mut filter: Filter) -> Result<Filter, StoreError> {
    for (named, text) in [(LookupField::Key, &mut filter.key), (LookupField::Event, &mut filter.event)] {
        let Some(typed) = text.as_deref().filter(|typed| !typed.is_empty()) else { continue };
        let mut found = BTreeSet::new();
        for (store, rows) in stores.iter().flat_map(|store| rows.iter().map(move |rows| (store, *rows))) {
            let begin = typed.strip_suffix(ELLIPSIS).unwrap_or(typed);
            found.extend(store.inspect().complete(rows, named, begin, MAX_LISTED).await?);
        }
        if found.contains(typed) {
            continue;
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
