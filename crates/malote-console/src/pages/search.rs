//! The search by payload fields, shared by the page and the API. Both check the permission first.

use super::{
    Console,
    flow_list::{self, FlowPage, FlowQuery, ListError},
    live,
};
use crate::operate::{facts::INDEX_DELAY, index::Matches};
use futures::future::join;
use malote::{
    Clock as _, StoreError, SystemClock,
    inspect::{Filter, Inspect},
};

/// The flows in which a searchable field has this value, and sentences that say what was not searched.
pub(super) async fn flows(
    console: &Console,
    value: &str,
    cursor: String,
    limit: usize,
) -> Result<(FlowPage, Vec<String>), ListError> {
    let index = console.index.as_ref().ok_or(ListError::NoIndex)?;
    let (mut events, mut notes) = (Vec::new(), Vec::new());
    if index.is_searchable() {
        // so that a search finds a saga that has just started, and nothing that has just been erased
        let sync = Box::pin(index.sync(&console.services, console.timeout.unwrap_or(live::TIMEOUT)));
        let outboxes = Box::pin(live::each(console, |name, store| Box::pin(unpublished_note(name, store))));
        let (behind, (unpublished, unreadable)) = join(sync, outboxes).await;
        Matches { events, notes } = index.search(value).await?;
        notes.extend(behind);
        notes.extend(unpublished.into_iter().flatten());
        notes.extend(unreadable.iter().map(|(name, _)| format!("The outbox of {name} could not be read.")));
    } else {
        notes.push("No service has `searchable` fields in this console's malote.toml.".to_owned());
    }
    let query = FlowQuery { among: Some(events), cursor, ..FlowQuery::default() };
    let page = Box::pin(flow_list::list(console, &query, limit)).await?;
    notes.extend(page.stale.as_ref().map(|why| format!("Recent flows may be missing: {why}.")));
    Ok((page, notes))
}

/// A sentence if a service's outbox holds back an event that the index should have by now.
async fn unpublished_note(name: &str, store: &dyn Inspect) -> Result<Option<String>, StoreError> {
    let overdue = Filter { pending: true, until: Some(SystemClock.now() - INDEX_DELAY), ..Filter::default() };
    let oldest = store.outbox(&overdue, 1).await?.pop();
    Ok(oldest.map(|_| format!("The outbox of {name} has unpublished events, which were not searched.")))
}
