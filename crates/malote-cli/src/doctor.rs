//! `malote doctor`: what is wrong with a database, its settings and malote's tables in it.

use crate::{
    End, Unusable,
    database::DatabaseArgs,
    out::{ServiceRow, list},
    secrets::redacted,
    store::Store,
};
use malote::inspect::{Finding, Grade};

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

/// Runs the command.
pub async fn run(args: &Args) -> Result<End, Unusable> {
    let results = args.database.query_any_version(async |store: &Store| store.inspect().doctor().await).await?;
    let unavailable = results.failed.iter().map(|ServiceRow { service, row: why }| {
        let finding = Finding { grade: Grade::Fault, what: "connection".into(), says: redacted(why) };
        ServiceRow { service: service.clone(), row: finding }
    });
    let of_each = results.answers.into_iter().flat_map(|ServiceRow { service, row: findings }| {
        findings.into_iter().map(move |row| ServiceRow { service: service.clone(), row })
    });
    let of_each = of_each.map(|mut of| {
        of.row.says = args.database.advised(&of.row.says, results.several.then_some(of.service.as_str()));
        of
    });
    let mut findings: Vec<_> = unavailable.chain(of_each).collect();
    // the worst first, and otherwise as the services gave them
    findings.sort_by_key(|of| std::cmp::Reverse(of.row.grade));
    let worst = findings.first().map_or(Grade::Fine, |of| of.row.grade);
    list(&args.database, &findings, results.several, true, args.json)?;
    Ok(match worst {
        _ if !results.failed.is_empty() => End::Unusable,
        Grade::Fault => End::Wrong,
        _ => End::Fine,
    })
}
