//! The backlogs of adopted tables. Only their relays know how to query them, and report to malote's tables.

use malote_core::{
    StoreError,
    inspect::Inspect,
    internal::diagnosis::{Part, ServiceSnapshot, Unknown},
};
use std::collections::BTreeSet;

/// Adds the pending rows of each adopted table to those of the outbox.
pub(super) async fn add_backlogs(store: &dyn Inspect, service: &mut ServiceSnapshot) -> Result<(), StoreError> {
    let relays = store.table_relays().await?;
    for table in relays.iter().map(|relay| &relay.table).collect::<BTreeSet<_>>() {
        if !relays.iter().any(|relay| relay.table == *table && relay.leads) {
            let why = format!(
                "no relay of {table} is running and able to read it. If the table is retired, delete the rows named 'publishes:{table}:…' from \
                 malote's table setting"
            );
            service.unknown.insert(Part::AdoptedTables, Unknown::Failed(why));
            continue;
        }
        let prefix = format!("table-backlog:{table}:");
        let report = store.settings(&prefix).await?;
        let value =
            |name| report.iter().find(|(key, _)| key.strip_prefix(&prefix) == Some(name)).map(|(_, value)| *value);
        let Some(pending) = value("pending") else {
            service.unknown.entry(Part::AdoptedTables).or_insert(Unknown::Unavailable("its relay has not reported it"));
            continue;
        };
        let outbox = &mut service.status.outbox;
        outbox.pending = outbox.pending.saturating_add(pending.max(0).cast_unsigned());
        let oldest = value("oldest-seconds").map(|seconds| seconds as f64);
        if oldest > outbox.oldest_seconds {
            (outbox.oldest_seconds, outbox.oldest) = (oldest, None);
        }
    }
    Ok(())
}
