//! Resolves a text to the IDs and keys that begin with it.

use super::{MAX_ROWS, source::Source};
use crate::operate::{
    index::{Index, IndexError},
    keys::{key_of_lane, unescaped},
};
use futures::future::join_all;
use malote::{
    chain,
    inspect::{AuditFilter, Filter, LookupField, RequestRow, RowKind},
};
use malote_core::internal::operator::Operator;
use std::collections::BTreeSet;
use uuid::Uuid;

/// How many names are listed where several begin alike.
const MAX_MATCHES: usize = 6;
/// How many of an outbox's latest rows are searched, since the index may not have them yet.
pub(super) const LATEST_ROWS: u32 = 200;
/// The shortest prefix of an id that is looked up.
pub const MIN_ID_DIGITS: usize = 4;
/// Digits of an id.
const DIGITS: usize = 32;

/// What a text stands for.
#[derive(Default)]
pub(super) struct Resolved {
    pub names: BTreeSet<String>,
    /// Requests with this idempotency key that name a flow, each with its service.
    pub requests: Vec<(String, RequestRow)>,
    /// Services whose requests could not be searched, and why.
    pub unsearched: Vec<(String, String)>,
}

/// Tries the cheap searches first: names, then idempotency keys, then whole outboxes and audit logs.
pub(super) async fn resolve(text: &str, index: Option<&Index>, sources: &[Source<'_>]) -> Result<Resolved, IndexError> {
    let mut resolved = Resolved { names: names(text, index, sources).await?, ..Resolved::default() };
    if resolved.names.is_empty()
        && let Some(key) = unescaped(text)
    {
        resolved.names = names(&key, index, sources).await?;
    }
    if resolved.names.is_empty() {
        add_requests(text, index, sources, &mut resolved).await?;
    }
    if resolved.names.is_empty() && !text.is_empty() {
        // an event that was lost on its way is in its outbox only
        let indexed = sources.iter().filter(|source| source.is_indexed);
        let found = join_all(indexed.map(|source| outbox_names(source, text))).await;
        resolved.names = best(text, found.into_iter().flatten().collect());
    }
    if !text.is_empty() && !resolved.names.contains(text) && resolved.requests.is_empty() {
        let audited = join_all(sources.iter().map(|source| is_audited(source, text))).await;
        if audited.contains(&true) {
            resolved.names = BTreeSet::from([text.to_owned()]);
        }
    }
    Ok(resolved)
}

/// A discard or an accepted difference may be all that remains of a key. An erased key stays unknown.
async fn is_audited(source: &Source<'_>, key: &str) -> bool {
    let Some(store) = source.store() else { return false };
    // by its hash, which cannot match the prefix of an ID
    let hash = AuditFilter { key: Some(key.to_owned()), ..AuditFilter::default() }.key_hash();
    let filter = AuditFilter { key: hash, ..AuditFilter::default() };
    let rows = source.or_default(store.audit_of(&filter, MAX_ROWS).await);
    let latest =
        rows.iter().filter(|row| matches!(row.act.as_str(), "accept" | "discard" | "erase")).max_by_key(|row| row.id);
    latest.is_some_and(|row| row.act != "erase")
}

/// The names that begin with a text; only the text itself if it is one.
pub(super) async fn names(
    text: &str,
    index: Option<&Index>,
    sources: &[Source<'_>],
) -> Result<BTreeSet<String>, IndexError> {
    let mut names: BTreeSet<String> = match index {
        Some(index) if !text.is_empty() => index.names(text, MAX_MATCHES).await?.into_iter().collect(),
        _ => BTreeSet::new(),
    };
    let is_open = |source: &Source<'_>| names.is_empty() || !(source.is_indexed || names.contains(text));
    let live = join_all(sources.iter().map(|source| live_names(source, text, is_open(source)))).await;
    names.extend(live.into_iter().flatten());
    if !text.is_empty() && !names.contains(text) {
        let unindexed = sources.iter().filter(|source| !source.is_indexed);
        let found = join_all(unindexed.map(|source| outbox_names(source, text))).await;
        names.extend(found.into_iter().flatten());
    }
    Ok(best(text, names))
}

fn best(text: &str, names: BTreeSet<String>) -> BTreeSet<String> {
    if names.contains(text) { BTreeSet::from([text.to_owned()]) } else { names.into_iter().take(MAX_MATCHES).collect() }
}

/// The response to a request names the flow that it began.
async fn add_requests(
    key: &str,
    index: Option<&Index>,
    sources: &[Source<'_>],
    resolved: &mut Resolved,
) -> Result<(), IndexError> {
    for source in sources {
        let Some(store) = source.store() else { continue };
        // a read-only role may lack this right alone, so the source stays usable
        let requests = store.requests(key).await;
        let requests = requests.map_err(|error| resolved.unsearched.push((source.name.to_owned(), chain(&error))));
        for mut request in requests.unwrap_or_default() {
            let mut known = Vec::new();
            for name in std::mem::take(&mut request.names) {
                known.extend(names(&name, index, sources).await?.take(&name));
            }
            if !known.is_empty() {
                resolved.names.extend(known.iter().cloned());
                resolved.requests.push((source.name.to_owned(), RequestRow { names: known, ..request }));
            }
        }
    }
    Ok(())
}

/// Sagas, and with `messages` also what is parked, dead or recent.
async fn live_names(source: &Source<'_>, text: &str, messages: bool) -> Vec<String> {
    let mut names = Vec::new();
    if let Some((store, (first, last))) = source.store().zip(id_range(text)) {
        let ids = source.or_default(store.saga_ids(first, last, MAX_MATCHES as u32).await);
        names.extend(ids.iter().map(Uuid::to_string));
    }
    if let Some(operator) = source.store().and_then(Operator::of) {
        let sagas = source.or_default(operator.sagas_by_key(text).await);
        names.extend(sagas.first().map(|_| text.to_owned()));
    }
    let Some(store) = source.store().filter(|_| messages && !text.is_empty()) else { return names };
    let latest = source.or_default(store.newest(&Filter::default(), LATEST_ROWS).await).into_iter();
    names.extend(latest.flat_map(|row| [row.key, row.id]).filter(|name| name.starts_with(text)));
    names.extend(complete(source, RowKind::Parked, text).await);
    names.extend(complete(source, RowKind::Dead, text).await);
    names
}

/// The IDs of the sagas that have this business key, and the key of the saga that has this ID.
pub(super) async fn saga_aliases(source: &Source<'_>, name: &str) -> Vec<String> {
    let Some(operator) = source.store().and_then(Operator::of) else { return Vec::new() };
    let sagas = source.or_default(operator.sagas_by_key(name).await);
    let mut aliases: Vec<String> = sagas.iter().map(Uuid::to_string).collect();
    if let Some(id) = source.store().and(Uuid::try_parse(name).ok()) {
        aliases.extend(source.or_default(operator.saga_key(id).await));
    }
    aliases
}

async fn outbox_names(source: &Source<'_>, text: &str) -> Vec<String> {
    match source.outbox() {
        Some(outbox) => source.or_default(outbox.complete(text, MAX_MATCHES).await),
        None => complete(source, RowKind::Outbox, text).await,
    }
}

async fn complete(source: &Source<'_>, rows: RowKind, text: &str) -> Vec<String> {
    let mut names = Vec::new();
    for field in [LookupField::Key, LookupField::Event] {
        let Some(store) = source.store() else { break };
        names.extend(source.or_default(store.complete(rows, field, text, MAX_MATCHES as u32).await));
    }
    for name in &mut names {
        if key_of_lane(name).starts_with(text) {
            *name = key_of_lane(name).to_owned();
        }
    }
    names
}

/// The lowest and the highest id with this prefix; none if it is no prefix of an id. Hyphens are ignored.
pub fn id_range(text: &str) -> Option<(Uuid, Uuid)> {
    let digits: String = text.chars().filter(|c| *c != '-').collect();
    let fits = (MIN_ID_DIGITS..=DIGITS).contains(&digits.len()) && digits.bytes().all(|b| b.is_ascii_hexdigit());
    let filled = |with: &str| Uuid::try_parse(&(digits.clone() + &with.repeat(DIGITS - digits.len()))).ok();
    if fits { filled("0").zip(filled("f")) } else { None }
}
