//! Stores the faults for `malote status`.

use crate::{
    check::findings,
    connect::database::DatabaseArgs,
    output::{CommandError, ServiceRow},
};
use malote::inspect::{Finding, Severity};
use malote_console::secrets::redacted;
use malote_core::internal::diagnosis::Kind;
use std::collections::BTreeMap;

/// Checks that `malote status` makes itself.
const LIVE: [&str; 2] = ["broker", "cursor"];
/// After a fault in one of these, a write would fail or do harm.
const PREVENT_WRITES: [&str; 8] =
    ["connection", "server", "pooler", "tables", "rights", "file", "integrity", "write lock"];
/// Checks that run only with a transport.
const OF_BROKER: [&str; 2] = ["topic", "group"];

pub async fn store(database: &DatabaseArgs, all: &[ServiceRow<Finding>]) -> Result<(), CommandError> {
    for (service, url) in database.services().await? {
        let own = Vec::from_iter(all.iter().filter(|of| of.service == service).map(|of| &of.row));
        let mut faults = BTreeMap::<String, String>::new();
        for fault in own.iter().filter(|of| of.grade == Severity::Fault && !LIVE.contains(&&*of.what)) {
            let says = redacted(&fault.says);
            let summary = faults.entry(fault.what.clone()).and_modify(|summary| *summary += &format!("; {says}"));
            summary.or_insert_with(|| format!("the {} check failed: {says}", fault.what));
        }
        if !PREVENT_WRITES.iter().any(|check| faults.contains_key(*check)) {
            let has_topics = own.iter().any(|of| of.what == "topic" || of.what == "log retention");
            let has_passed = |check: &str| has_topics || !OF_BROKER.contains(&check);
            findings::store(&service, &url, Kind::DoctorFault, &faults, &has_passed).await;
        }
    }
    Ok(())
}
