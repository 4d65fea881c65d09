//! What a confirmation shows.

use super::{Action, Finished, Item, Options, Report, Request, RunState, run};
use malote::{
    StoreError,
    inspect::{AuditInfo, Inspect},
};
use serde::Serialize;
use std::{collections::BTreeMap, sync::OnceLock};

/// A preview checks this many rows, and counts the others.
pub(super) const MAX_CHECKED: u64 = 10_000;

/// What a request would do.
#[derive(Clone, Debug, Serialize)]
pub struct Preview {
    /// A dry run of the first rows; `remaining` counts the others. Its continuation restricts a run to the previewed rows.
    #[serde(flatten)]
    pub report: Report,
    /// The number of rows that a run would change, if it refuses none of the unchecked ones.
    pub count: u64,
    /// The number of rows that were only counted.
    pub unchecked: u64,
    /// The first of them; for a key, also the first of every other lane.
    pub sample: Vec<Item>,
    /// The commands that the checked sagas will send, with the number of each.
    pub commands: BTreeMap<String, u64>,
    /// The type of the reply that skipping the step requires.
    pub reply_type: Option<String>,
}

/// Previews a request without changing anything.
///
/// # Errors
/// When the request is invalid, or the store fails.
pub async fn preview(store: &dyn Inspect, request: &Request) -> Result<Preview, StoreError> {
    // the pages ask for the reply after the preview
    let reply = request.reply.clone().or((request.action == Action::SagaSkip).then(|| "null".to_owned()));
    let request = Request { reply, ..request.clone() };
    let audit = AuditInfo { actor: "preview".into(), reason: "dry run".into() };
    let (options, start) = (Options { dry: true, ..Options::default() }, OnceLock::new());
    let progress = |report: &Report| {
        start.get_or_init(|| report.continuation.clone());
        if report.done + report.refused_total >= MAX_CHECKED {
            options.stop.cancel();
        }
    };
    let Finished { mut report, sample, error, .. } = run(store, &request, &audit, &options, &progress).await;
    error.map_or(Ok(()), Err)?;
    report.continuation = start.into_inner().flatten();
    let unchecked = if report.state == RunState::Stopped { report.remaining } else { 0 };
    let count = (report.done + unchecked).min(request.limit.map_or(u64::MAX, |limit| limit.get()));
    if report.state == RunState::Stopped {
        // only the check was stopped: report how the run would end
        report.state = if count < report.done + unchecked { RunState::Limited } else { RunState::Finished };
    }
    Ok(Preview {
        report,
        count,
        unchecked,
        sample: sample.items,
        commands: sample.commands,
        reply_type: sample.reply_type,
    })
}
