//! `malote doctor`: what is wrong with a database, its settings and malote's tables in it.

use crate::{
    CommandError, Exit,
    database::DatabaseArgs,
    out::{ServiceRow, list},
    secrets::redacted,
    store::Store,
};
use malote::inspect::{Finding, Severity};

/// Check a database: connection, versions, clock, partitions, poolers, rights, settings
///
/// Ends with 1 if there is a fault, and with 2 if a database cannot be reached.
#[derive(clap::Args)]
pub struct Args {
    /// Print JSON
    #[arg(long)]
    json: bool,
    #[command(flatten)]
    database: DatabaseArgs,
}

pub async fn run(args: &Args) -> Result<Exit, CommandError> {
    let mut results = args.database.query_any_version(async |store: &Store| store.inspect().doctor().await).await?;
    let mut found = results.take_rows();
    for ServiceRow { service, row } in &mut found {
        row.says = args.database.complete_commands(&row.says, results.several.then_some(service.as_str()));
    }
    let unavailable = results.failed.iter().map(|ServiceRow { service, row: why }| {
        let finding = Finding { grade: Severity::Fault, what: "connection".into(), says: redacted(why) };
        ServiceRow { service: service.clone(), row: finding }
    });
    let mut findings: Vec<_> = unavailable.chain(found).collect();
    // the worst first, and otherwise as the services gave them
    findings.sort_by_key(|of| std::cmp::Reverse(of.row.grade));
    let worst = findings.first().map_or(Severity::Fine, |of| of.row.grade);
    list(&args.database, &findings, results.several, true, args.json)?;
    Ok(match worst {
        _ if !results.failed.is_empty() => Exit::Error,
        Severity::Fault => Exit::Wrong,
        _ => Exit::Fine,
    })
}
