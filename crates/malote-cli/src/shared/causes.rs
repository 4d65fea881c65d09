//! Failures by their cause, each with the command for all of it.

use crate::{
    connect::{database::DatabaseArgs, store::Store},
    output::{self, Cell, CommandError, Exit, ServiceRow, ago, plain, say, text},
};
use malote::{
    StoreError,
    inspect::{DeadRow, ParkedRow},
};
use malote_console::failures::{self, Group, cause, cause_id};

/// What failed, of one service.
pub enum Failures {
    Parked(Vec<ParkedRow>),
    Dead(Vec<DeadRow>),
}

/// Asks every service, and prints the largest groups of all.
pub async fn print(
    database: &DatabaseArgs,
    limit: u32,
    as_json: bool,
    fetch: &impl AsyncFn(&Store) -> Result<Failures, StoreError>,
) -> Result<Exit, CommandError> {
    let results = database.query(fetch).await?;
    let mut groups = failures::groups(results.answers.iter().flat_map(|ServiceRow { service, row }| {
        let (parked, dead): (&[_], &[_]) = match row {
            Failures::Parked(rows) => (rows, &[]),
            Failures::Dead(rows) => (&[], rows),
        };
        failures::parked(service, parked).chain(failures::dead(service, dead))
    }));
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

fn table(database: &DatabaseArgs, groups: &[Group], several: bool) -> String {
    let head: Vec<_> = several.then_some("service").into_iter().chain(["count", "type", "class", "oldest"]).collect();
    let rows = groups.iter().map(|group| {
        let service = several.then(|| text(&group.service));
        let cells = [
            Cell::new(group.count),
            text(&group.what),
            output::optional(group.class.as_deref()),
            Cell::new(format!("{} ago", ago(group.since))),
        ];
        let acts = group.acts(|arguments, service| database.command(arguments, service));
        // one is short enough to be copied, and `malote show` tells the rest
        let sample = group.samples.first().map(|key| format!("example: {key}"));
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
