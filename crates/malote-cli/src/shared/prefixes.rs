//! Expands the prefixes of keys and ids.
//!
//! A prefix has to be unique. An act that nobody reviews (`--yes`) takes it literally:
//! `customer-1` may well be whole, and gone, while `customer-17` is there.

use crate::{
    connect::{
        database::{DatabaseArgs, Service},
        store::{Store, Url},
    },
    output::{CommandError, plain, say, say_verbatim},
    shared::confirm::ActionArgs,
};
use malote::{
    Class, StoreError, chain,
    inspect::{Filter, LookupField, RowKind},
};
use malote_console::{
    actions::{Action, Request},
    keys::{key_of_lane, unescaped},
};
use malote_core::internal::operator::Operator;
use std::collections::BTreeSet;

/// How many ids with the same beginning are named at most.
const MAX_LISTED: u32 = 5;
/// How many are read. One key may have a lane for each of many sagas.
const MAX_READ: u32 = 10_000;
/// Ends a text that was cut where it was printed.
const ELLIPSIS: char = '…';

/// For a filter with a key: the saga definitions of all services, also those that `--service` leaves out.
pub async fn saga_names(database: &DatabaseArgs, filter: &Filter) -> Result<Vec<String>, CommandError> {
    if filter.key.is_none() {
        return Ok(Vec::new());
    }
    let (all, _) = database.unfiltered().await?;
    if all.services().await?.len() < 2 {
        return Ok(Vec::new());
    }
    let read = async |_: &str, _: &Url, store: &Store| store.inspect().saga_definitions().await;
    let results = Box::pin(all.query_any_version(read)).await?;
    for failed in &results.failed {
        say(&format!(
            "malote: the sagas of {} cannot be read, so a business key may miss their messages",
            failed.service
        ));
    }
    Ok(results.answers.iter().flat_map(|answer| &answer.row).map(|outline| outline.saga.clone()).collect())
}

/// Reads a store for a listing, in which a key also selects the messages of its sagas.
pub fn lists<'a>(store: &'a Store, sagas: &'a [String]) -> Result<Operator<'a>, StoreError> {
    Operator::of(store.inspect()).map(|operator| operator.with_sagas(sagas)).ok_or_else(|| StoreError {
        doing: "listing messages".into(),
        class: Class::Final,
        source: "this store does not support it".into(),
    })
}

/// Expands them in one store, for a listing.
pub async fn expand(store: &Store, rows: RowKind, filter: &Filter, sagas: &[String]) -> Result<Filter, StoreError> {
    complete_filter(&[store], &[rows], filter.clone(), sagas).await
}

/// Expands them over all services, for an act.
pub async fn expand_for_act(
    services: &[Service],
    rows: &[RowKind],
    request: &Request,
    action: &ActionArgs,
) -> Result<Filter, CommandError> {
    let stores: Vec<_> = services.iter().map(|service| &service.store).collect();
    let mut filter = request.select.filter();
    // an erasure also serves keys that have no failed messages
    let is_literal = action.is_unreviewed() || request.action == Action::Erase;
    let cause = if action.is_unreviewed() { "--yes" } else { "erase" };
    let found = match complete_filter(&stores, rows, filter.clone(), &request.select.saga_names).await {
        Err(_) if is_literal => return Ok(filter),
        found => found.map_err(|error| CommandError(chain(&error)))?,
    };
    // a key with escaped control characters is whole
    if found.key.as_deref().map(plain) == filter.key {
        filter.key.clone_from(&found.key);
    }
    for (typed, meant) in [(&filter.key, &found.key), (&filter.event, &found.event)] {
        let (Some(typed), Some(meant)) = (typed, meant) else { continue };
        if typed != meant {
            let only = format!("{typed} is a prefix of {meant}; {cause} requires the full value");
            say_verbatim(&format!(
                "malote: {}",
                plain(&if is_literal { only } else { format!("{typed} matches {meant}") })
            ));
        }
    }
    Ok(if is_literal { filter } else { found })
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

/// In a participant's database, only the lanes of its saga show that a business key is whole.
async fn has_failures(stores: &[&Store], key: &str, sagas: &[String]) -> Result<bool, StoreError> {
    let filter = Filter { key: Some(key.to_owned()), ..Filter::default() };
    for store in stores {
        let lists = lists(store, sagas)?;
        if !lists.parked(&filter, 1).await?.is_empty() || !lists.latest_dead(&filter, 1).await?.is_empty() {
            return Ok(true);
        }
    }
    Ok(false)
}

async fn complete_filter(
    stores: &[&Store],
    rows: &[RowKind],
    mut filter: Filter,
    sagas: &[String],
) -> Result<Filter, StoreError> {
    for (named, text) in [(LookupField::Key, &mut filter.key), (LookupField::Event, &mut filter.event)] {
        let Some(typed) = text.as_deref().filter(|typed| !typed.is_empty()) else { continue };
        let begin = typed.strip_suffix(ELLIPSIS).unwrap_or(typed);
        let mut found = complete(stores, rows, named, begin).await?;
        if found.contains(typed)
            || (matches!(named, LookupField::Key)
                && !found.is_empty()
                && !sagas.is_empty()
                && has_failures(stores, typed, sagas).await?)
        {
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
