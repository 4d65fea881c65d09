//! The search by payload fields, shared by the page and the API. Both check the permission first.

use super::{
    Console,
    flow_list::{self, FlowPage, FlowQuery, ListError},
    live,
};
use crate::index::Matches;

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
        let behind = Box::pin(index.sync(&console.services, console.timeout.unwrap_or(live::TIMEOUT))).await;
        Matches { events, notes } = index.search(value).await?;
        notes.extend(behind);
    } else {
        notes.push("No service has `searchable` fields in this console's malote.toml.".to_owned());
    }
    let query = FlowQuery { among: Some(events), cursor, ..FlowQuery::default() };
    let page = Box::pin(flow_list::list(console, &query, limit)).await?;
    notes.extend(page.stale.as_ref().map(|why| format!("Recent flows may be missing: {why}.")));
    Ok((page, notes))
}
