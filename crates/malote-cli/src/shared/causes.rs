//! Failures by their cause, each with the command for all of it.

use crate::{
    connect::{database::DatabaseArgs, store::Store},
    output::{self, Cell, CommandError, Exit, ServiceRow, ago, plain, say, text},
};
use malote::{
    StoreError,
    inspect::{DeadRow, Filter, Status},
};
use malote_console::{
    failures::{FailureCount, FailureKind, Group, cause, cause_id},
    keys::key_of_lane,
    pages::summary::{Figure, Summary, count_matching},
};
use serde::Serialize;

#[derive(Serialize)]
struct Entry<'s> {
    #[serde(flatten)]
    group: &'s Group,
    /// False if the count is a lower bound.
    exact: bool,
}

async fn count(
    store: &Store,
    kind: FailureKind,
    filter: Filter,
    sagas: &[String],
) -> Result<Vec<FailureCount>, StoreError> {
    let operator = super::prefixes::lists(store, sagas)?;
    count_matching(operator, Some(kind), &filter, Status::COUNTED as u32).await
}

/// Asks every service, and prints the largest groups of all.
pub async fn print(
    database: &DatabaseArgs,
    limit: u32,
    as_json: bool,
    kind: FailureKind,
    sagas: &[String],
    filter: &impl AsyncFn(&Store) -> Result<Filter, StoreError>,
) -> Result<Exit, CommandError> {
    let mut results =
        database.query(async |store: &Store| count(store, kind, filter(store).await?, sagas).await).await?;
    let counted = results.answers.iter_mut().map(|ServiceRow { service, row }| (service.clone(), std::mem::take(row)));
    let summary = Summary::of(&counted.collect());
    let mut groups: Vec<_> =
        summary.groups.iter().map(|group| Entry { group, exact: summary.size(group).is_exact }).collect();
    if summary.is_partial() {
        say("malote: too many failures to count, so causes may be missing; add a filter such as --until");
    }
    if groups.len() > limit as usize {
        groups.truncate(limit as usize);
        say(&format!("malote: showing the first {limit} causes; use --limit N for more"));
    }
    match (as_json, groups.is_empty()) {
        (true, _) => output::json(&groups)?,
        (_, true) if results.answers.is_empty() => {}
        (_, true) if !results.failed.is_empty() => output::print("no failures in the other services\n")?,
        (_, true) => output::print("no failures\n")?,
        _ => output::tell(&table(database, &groups, results.several))?,
    }
    Ok(results.end())
}

fn table(database: &DatabaseArgs, groups: &[Entry<'_>], several: bool) -> String {
    let head: Vec<_> = several.then_some("service").into_iter().chain(["count", "type", "class", "oldest"]).collect();
    let rows = groups.iter().map(|Entry { group, exact }| {
        let service = several.then(|| text(&group.service));
        let cells = [
            Cell::new(Figure { count: group.count, is_exact: *exact }),
            text(&group.what),
            output::optional(group.class.as_deref()),
            Cell::new(format!("{} ago", ago(group.since))),
        ];
        let acts = group.acts(|arguments, service| database.command(arguments, service));
        // one is short enough to be copied, and `malote show` tells the rest
        let sample = group.lanes.first().map(|lane| format!("example: {}", key_of_lane(lane)));
        let details = [output::short_detail(&group.reason)].into_iter().chain(sample);
        let act = acts.last().map(|act| act.command.clone());
        (service.into_iter().chain(cells).collect(), details.chain(act).map(|line| plain(&line)))
    });
    output::table_with_details(&head, rows)
}

/// The numbers of those dead letters that failed for one cause, by the first digits of its name.
pub fn of_cause(rows: &[DeadRow], name: &str) -> Vec<i64> {
    let is_meant = |row: &&DeadRow| cause_id(&cause(&row.reason)).to_string().starts_with(name);
    rows.iter().filter(is_meant).map(|row| row.id).collect()
}
